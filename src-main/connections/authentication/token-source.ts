// Obtains and caches the tokens for SASL/OAUTHBEARER.
import { TokenUnavailable } from '../../../broker-core/kafka/wire/connection-errors.ts'
import { tokenFromFile } from './credential-file.ts'
import { type FreshToken, tokenFromCommand } from './token-command.ts'
import { ProviderUnavailable, tokenFromEndpoint, tokenFromManagedIdentity, type OauthCredentials } from './token-endpoint.ts'

/** A token is renewed after this fraction of its lifetime, as in Kafka's clients. */
const renewalFraction = 0.8
/** The lifetime of tokens that do not state one. */
const lifetimeMsDefault = 300_000

/** Returns a function that provides a cached token. When it has to be renewed, concurrent callers share one request. */
export function tokenSource(
  credentials: OauthCredentials,
  fetchToken: (credentials: OauthCredentials) => Promise<FreshToken> = fetchNewToken,
  nowMs: () => number = Date.now,
): () => Promise<string> {
  // The token is used without renewal until `untilMs`, and as a fallback until `expiresAtMs`.
  let cached: { readonly token: string; readonly untilMs: number; readonly expiresAtMs: number } | undefined
  let inFlight: Promise<string> | undefined
  const renew = async (): Promise<string> => {
    const requestedAtMs = nowMs()
    try {
      const fresh = await fetchToken(credentials)
      const validForMs = computeLifetimeMs(fresh, requestedAtMs)
      cached = {
        token: fresh.token,
        untilMs: requestedAtMs + renewalFraction * validForMs,
        expiresAtMs: requestedAtMs + validForMs,
      }
      return fresh.token
    } catch (error) {
      // Only an outage of a provider that has worked before counts as temporary. Any other failure probably means wrong settings.
      if (cached === undefined || !(error instanceof ProviderUnavailable)) throw error
      if (nowMs() < cached.expiresAtMs) return cached.token
      const isTemporary = true
      throw new TokenUnavailable(error, isTemporary)
    }
  }
  return () => {
    if (cached !== undefined && nowMs() < cached.untilMs) return Promise.resolve(cached.token)
    inFlight ??= renew().finally(() => (inFlight = undefined))
    return inFlight
  }
}

/** If the token is a JSON web token with an `exp` claim, that claim takes precedence over the lifetime that the provider reported. */
function computeLifetimeMs({ token, expiresInSeconds }: FreshToken, nowMs: number): number {
  const endsAtSeconds = parseJwtClaims(token)?.['exp']
  if (typeof endsAtSeconds === 'number') return Math.max(endsAtSeconds * 1_000 - nowMs, 0)
  return expiresInSeconds === undefined ? lifetimeMsDefault : expiresInSeconds * 1_000
}

function parseJwtClaims(token: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString('utf8'))
    return typeof claims === 'object' && claims !== null ? (claims as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

async function fetchNewToken(credentials: OauthCredentials): Promise<FreshToken> {
  const { method, command, tokenUrl, file, oauthSecret } = credentials
  if (method === 'access-token')
    return checkUnexpired(file ? await tokenFromFile(file) : { token: oauthSecret ?? '', expiresInSeconds: undefined })
  if (command !== null) return await tokenFromCommand(command)
  if (tokenUrl === null) throw new Error('OAUTHBEARER needs a token endpoint or a command that prints a token')
  if (method === 'managed-identity') return await tokenFromManagedIdentity(credentials, new URL(tokenUrl))
  return tokenUrl.startsWith('file:') ? await tokenFromFile(tokenUrl) : await tokenFromEndpoint(credentials, new URL(tokenUrl))
}

/** Throws a clear error for an expired token, for which a broker would only report `invalid_token`. */
function checkUnexpired(fresh: FreshToken): FreshToken {
  if (computeLifetimeMs(fresh, Date.now()) === 0) throw new Error('the access token has expired: replace it with a new one')
  return fresh
}
