// Validates the bearer tokens (JWTs) that clients send with SASL/OAUTHBEARER, and words the reason for a rejection.
import {
  createLocalJWKSet,
  decodeProtectedHeader,
  errors,
  jwtVerify,
  UnsecuredJWT,
  type JSONWebKeySet,
  type JWTVerifyOptions,
} from 'jose'
import { TokenRefused, type Claims, type ExpectedClaims, type KeySet } from '../../token-keys.ts'

/** Caches jose's key resolver for each key set, because a resolver remembers the keys that it has imported. */
const keyResolvers = new WeakMap<KeySet, ReturnType<typeof createLocalJWKSet>>()

/** Returns the claims of a token that one of the `keys` has signed. Without `keys`, the token must be unsigned. Throws TokenRefused. */
export async function checkedClaims(token: string, keys: KeySet | undefined, expected: ExpectedClaims): Promise<Claims> {
  const { audiences, clockSkewMs, issuer, nowMs } = expected
  const isSigned = readAlgorithm(token) !== 'none'
  if (keys !== undefined && !isSigned) throw new TokenRefused('the token is not signed')
  if (keys === undefined && isSigned)
    throw new TokenRefused('the token is signed, but this listener has no keys: set sasl.oauthbearer.jwks.endpoint.url')
  const options: JWTVerifyOptions = {
    currentDate: new Date(nowMs),
    clockTolerance: clockSkewMs / 1000,
    requiredClaims: isSigned ? ['exp', 'iat'] : ['exp'],
    ...(issuer === undefined ? {} : { issuer }),
    ...(audiences === undefined ? {} : { audience: [...audiences] }),
  }
  try {
    return keys === undefined ? UnsecuredJWT.decode(token, options).payload : await verifySignedToken(token, keys, options)
  } catch (error) {
    throw toRejection(error)
  }
}

function readAlgorithm(token: string): string | undefined {
  try {
    return decodeProtectedHeader(token).alg
  } catch {
    throw new TokenRefused('the token is not a JWT')
  }
}

async function verifySignedToken(token: string, keys: KeySet, options: JWTVerifyOptions): Promise<Claims> {
  const keyResolver = keyResolvers.get(keys) ?? createLocalJWKSet(keys as JSONWebKeySet)
  keyResolvers.set(keys, keyResolver)
  try {
    return (await jwtVerify(token, keyResolver, options)).payload
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
    // As in Kafka, a token that does not name its key must be signed with the first one of its kind.
    // jose's error is iterable, and yields the matching keys.
    for await (const key of error) return (await jwtVerify(token, key, options)).payload
    throw error
  }
}

function toRejection(error: unknown): TokenRefused {
  // An unknown key is flagged, because reloading the key set may help.
  const isKeyUnknown = error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWSSignatureVerificationFailed
  if (isKeyUnknown) return new TokenRefused('no key of the key set signed this token', isKeyUnknown)
  if (error instanceof errors.JWTExpired || error instanceof errors.JWTClaimValidationFailed)
    return new TokenRefused(describeClaimProblem(error.claim, error.reason, error.payload))
  return new TokenRefused(`the token cannot be checked: ${(error as Error).message}`)
}

function describeClaimProblem(claim: string, reason: string, claims: Claims): string {
  if (reason === 'missing') return `the token has no ${claimDescriptions[claim] ?? 'claim'} (${claim})`
  if (claim === 'iss' || claim === 'aud')
    return `the token has another ${claimDescriptions[claim]} (${claim}) than the expected one`
  // The remaining claims are times in seconds. The reason `check_failed` means that the value is well formed, but not acceptable.
  const time = new Date(Number(claims[claim]) * 1000)
  if (reason !== 'check_failed' || Number.isNaN(time.getTime())) return `${claim} in the token is not a time`
  if (claim === 'exp') return `the token expired at ${time.toISOString()}`
  return `the token is not valid before ${time.toISOString()}: one of the clocks may be wrong`
}

const claimDescriptions: Readonly<Record<string, string>> = {
  exp: 'time of expiry',
  iat: 'time of issue',
  iss: 'issuer',
  aud: 'audience',
}
