import { TokenUnavailable } from '../../../broker-core/kafka/wire/connection-errors.ts'
import { tokenFromFile } from './credential-file.ts'
import { type FreshToken, tokenFromCommand } from './token-command.ts'
import { ProviderUnavailable, tokenFromEndpoint, tokenFromManagedIdentity, type OauthCredentials } from './token-endpoint.ts'

/** A token is renewed after this fraction of its lifetime, as in Kafka's clients. */
const renewAfter = 0.8
/** The lifetime of tokens that do not state one. */
const lifetimeMsDefault = 300_000

/** Returns a function that provides a cached token. When it has to be renewed, concurrent callers share one request. */
export function tokenSource(
  credentials: OauthCredentials,
  fetchToken: (credentials: OauthCredentials) => Promise<FreshToken> = newToken,
  nowMs: () => number = Date.now,
): () => Promise<string> {
  let cached: { readonly token: string; readonly untilMs: number; readonly expiresAtMs: number } | undefined
  let inFlight: Promise<string> | undefined
  const renew = async (): Promise<string> => {
    const requestedAtMs = nowMs()
    try {
      const fresh = await fetchToken(credentials)
      const validForMs = lifetimeMs(fresh, requestedAtMs)
      cached = { token: fresh.token, untilMs: requestedAtMs + renewAfter * validForMs, expiresAtMs: requestedAtMs + validForMs }
      return fresh.token
    } catch (error) {
      // If the first request fails, the settings are probably wrong. Rejected credentials are never retried.
      if (cached === undefined || !(error instanceof ProviderUnavailable)) throw error
      if (nowMs() < cached.expiresAtMs) return cached.token
      throw new TokenUnavailable(error, true)
    }
  }
  return () => {
    if (cached !== undefined && nowMs() < cached.untilMs) return Promise.resolve(cached.token)
    inFlight ??= renew().finally(() => (inFlight = undefined))
    return inFlight
  }
}

/** A JSON web token contains its expiry time, which takes precedence. */
function lifetimeMs({ token, expiresInSeconds }: FreshToken, nowMs: number): number {
  const endsAtSeconds = claimsOf(token)?.['exp']
  if (typeof endsAtSeconds === 'number') return Math.max(endsAtSeconds * 1_000 - nowMs, 0)
  return expiresInSeconds === undefined ? lifetimeMsDefault : expiresInSeconds * 1_000
}

function claimsOf(token: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString('utf8'))
    return typeof claims === 'object' && claims !== null ? (claims as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

async function newToken(credentials: OauthCredentials): Promise<FreshToken> {
  const { method, command, tokenUrl, file, oauthSecret } = credentials
  if (method === 'access-token')
    return checkUnexpired(file ? await tokenFromFile(file) : { token: oauthSecret ?? '', expiresInSeconds: undefined })
  if (command !== null) return await tokenFromCommand(command)
  if (tokenUrl === null) throw new Error('OAUTHBEARER needs a token endpoint or a command that prints a token')
  if (method === 'managed-identity') return await tokenFromManagedIdentity(credentials, new URL(tokenUrl))
  return tokenUrl.startsWith('file:') ? await tokenFromFile(tokenUrl) : await tokenFromEndpoint(credentials, new URL(tokenUrl))
}

/** A broker would only report `invalid_token`. */
function checkUnexpired(fresh: FreshToken): FreshToken {
  if (lifetimeMs(fresh, Date.now()) === 0) throw new Error('the access token has expired: replace it with a new one')
  return fresh
}
