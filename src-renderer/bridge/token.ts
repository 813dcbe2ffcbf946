// The token that authenticates a browser tab. It is stored only in session storage, and other tabs get it over a broadcast channel. Both
// are private to this host and port. A cookie would go to every web server on this computer, and local storage would stay on the disk.

/** The key in session storage, and the name of the broadcast channel. */
const tokenKey = 'brokerbench.token'

/** Generous, because background tabs respond slowly. */
const responseTimeoutMs = 1_000

type TokenMessage = { readonly kind: 'wanted' } | { readonly kind: 'offered'; readonly token: string }

/** Moves the token from the URL to session storage, so that it survives a reload but is not part of a copied URL. */
export function takeToken(): string {
  const tokenInUrl = /(?:^|[#&])token=([^&]+)/.exec(location.hash)?.[1]
  if (tokenInUrl !== undefined) {
    sessionStorage.setItem(tokenKey, tokenInUrl)
    // Removes `token=…` from the hash, and then any `#` or `&` that is left at its end.
    const hashWithoutToken = location.hash.replace(/(^#|&)token=[^&]*/, '$1').replace(/[#&]+$/, '')
    history.replaceState(null, '', `${location.pathname}${hashWithoutToken}`)
  }
  return sessionStorage.getItem(tokenKey) ?? ''
}

const post = (channel: BroadcastChannel, message: TokenMessage): void => channel.postMessage(message)

/** Shares the token with other tabs on request, until the returned function is called. Call it only after the server accepted the token. */
export function offerToken(token: string): () => void {
  const channel = new BroadcastChannel(tokenKey)
  channel.addEventListener('message', ({ data }: MessageEvent<TokenMessage>) => {
    if (data.kind === 'wanted') post(channel, { kind: 'offered', token })
  })
  return () => channel.close()
}

/** Requests the token from the app's other tabs and stores it. Resolves to undefined if no tab responds. */
export async function requestTokenFromOtherTabs(): Promise<string | undefined> {
  const channel = new BroadcastChannel(tokenKey)
  const token = await new Promise<string | undefined>(resolve => {
    channel.addEventListener('message', ({ data }: MessageEvent<TokenMessage>) => data.kind === 'offered' && resolve(data.token))
    setTimeout(() => resolve(undefined), responseTimeoutMs)
    post(channel, { kind: 'wanted' })
  })
  channel.close()
  if (token !== undefined) sessionStorage.setItem(tokenKey, token)
  return token
}
