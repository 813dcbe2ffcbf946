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

/** Each remembers the keys that it has imported. */
const finders = new WeakMap<KeySet, ReturnType<typeof createLocalJWKSet>>()

/** See TokenKeys. */
export async function checkedClaims(token: string, keys: KeySet | undefined, expected: ExpectedClaims): Promise<Claims> {
  const { audiences, clockSkewMs, issuer, nowMs } = expected
  const isSigned = algorithmOf(token) !== 'none'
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
    return keys === undefined ? UnsecuredJWT.decode(token, options).payload : await verified(token, keys, options)
  } catch (error) {
    throw refusalOf(error)
  }
}

function algorithmOf(token: string): string | undefined {
  try {
    return decodeProtectedHeader(token).alg
  } catch {
    throw new TokenRefused('the token is not a JWT')
  }
}

async function verified(token: string, keys: KeySet, options: JWTVerifyOptions): Promise<Claims> {
  const finder = finders.get(keys) ?? createLocalJWKSet(keys as JSONWebKeySet)
  finders.set(keys, finder)
  try {
    return (await jwtVerify(token, finder, options)).payload
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
    // As in Kafka, a token that does not name its key must be signed with the first one of its kind.
    for await (const key of error) return (await jwtVerify(token, key, options)).payload
    throw error
  }
}

function refusalOf(error: unknown): TokenRefused {
  if (error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWSSignatureVerificationFailed)
    return new TokenRefused('no key of the key set signed this token', true)
  if (error instanceof errors.JWTExpired || error instanceof errors.JWTClaimValidationFailed)
    return new TokenRefused(claimProblem(error.claim, error.reason, error.payload))
  return new TokenRefused(`the token cannot be checked: ${(error as Error).message}`)
}

function claimProblem(claim: string, reason: string, claims: Claims): string {
  if (reason === 'missing') return `the token has no ${claimWords[claim] ?? 'claim'} (${claim})`
  if (claim === 'iss' || claim === 'aud') return `the token has another ${claimWords[claim]} (${claim}) than the expected one`
  const time = new Date(Number(claims[claim]) * 1000)
  if (reason !== 'check_failed' || Number.isNaN(time.getTime())) return `${claim} in the token is not a time`
  if (claim === 'exp') return `the token expired at ${time.toISOString()}`
  return `the token is not valid before ${time.toISOString()}: one of the clocks may be wrong`
}

const claimWords: Readonly<Record<string, string>> = {
  exp: 'time of expiry',
  iat: 'time of issue',
  iss: 'issuer',
  aud: 'audience',
}
