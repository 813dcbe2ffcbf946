import { noChallenge, type ServerExchange, type SignedInUser, SignInRefused } from './exchange.ts'

const separator = '\u0001'
const header = /^n,(?:a=([^,]*))?,$/
const bearer = /^auth=Bearer (.+)$/i
const invalidToken = '{"status":"invalid_token"}'

/**
 * OAUTHBEARER (RFC 7628, SEC-05). A token that is refused is answered with JSON; the client confirms that with one byte, and gets
 * the refusal then. `check` rejects with the reason.
 */
export function oauthServer(check: (token: string) => Promise<SignedInUser>): ServerExchange {
  let refused: SignInRefused | undefined
  return {
    async next(message) {
      if (refused !== undefined) throw refused
      const [start = '', ...pairs] = new TextDecoder().decode(message).split(separator)
      const [isHeader, authorizationId = ''] = header.exec(start) ?? []
      const token = isHeader === undefined ? undefined : pairs.flatMap(pair => bearer.exec(pair)?.[1] ?? [])[0]
      if (token === undefined) throw new SignInRefused('Invalid OAUTHBEARER client first message', '', 'malformed message')
      try {
        const user = await check(token)
        if (authorizationId !== '' && authorizationId !== user.name) throw new Error('another authorization id')
        return { answer: noChallenge, user }
      } catch (error) {
        refused = new SignInRefused(invalidToken, '', (error as Error).message)
        return { answer: new TextEncoder().encode(invalidToken) }
      }
    },
  }
}
