import type { Env } from '../../../kafka/env/env.ts'
import { TokenRefused, type Claims, type KeySet } from '../../../kafka/env/token-keys.ts'
import type { TokenRules } from '../../config/sign-in-config.ts'
import type { SignedInUser } from './exchange.ts'
import { ProviderKeys } from './provider-keys.ts'

type TokenEnv = Pick<Env, 'clock' | 'logger' | 'timers' | 'tokenKeys'>

/**
 * Creates the validator for SASL/OAUTHBEARER tokens (JWTs), and begins to load the identity provider's public keys. The returned function
 * resolves with the token's user, or rejects with the reason why the token is invalid.
 */
export function tokenCheck(rules: TokenRules, env: TokenEnv): (token: string) => Promise<SignedInUser> {
  const { audiences, clockSkewMs, issuer, keysUrl, refreshMs } = rules
  // An empty list of audiences means that a token must have none, which `toUser` checks.
  const expected = { clockSkewMs, issuer, audiences: audiences?.length === 0 ? undefined : audiences }
  const verifyToken = (token: string, keys: KeySet | undefined) =>
    env.tokenKeys.check(token, keys, { ...expected, nowMs: env.clock.nowMs() })
  // Without a key URL, only unsigned tokens are accepted, which is meant for development.
  if (keysUrl === undefined)
    return async token => {
      const claims = await verifyToken(token, undefined)
      assertAlreadyIssued(claims, env.clock.nowMs() + clockSkewMs)
      return toUser(claims, rules)
    }
  const provider = new ProviderKeys(keysUrl, refreshMs, env)
  return async token => {
    const claims = await verifyToken(token, await provider.current()).catch(async (error: unknown) => {
      if (!(error instanceof TokenRefused && error.isKeyUnknown)) throw error
      // The provider may have rotated its keys, so try again with the newest ones.
      return await verifyToken(token, await provider.newest())
    })
    return toUser(claims, rules)
  }
}

/** Rejects a token that was issued after `latestMs`. As in Kafka, only unsigned tokens get this check. */
function assertAlreadyIssued(claims: Claims, latestMs: number): void {
  const issuedAtMs = Number(claims['iat'] ?? 0) * 1000
  if (issuedAtMs > latestMs) throw new TokenRefused('the token was issued in the future: one of the clocks may be wrong')
}

/** Returns the user that the claims name. Throws TokenRefused if the audience or the scopes don't meet the rules. */
function toUser(claims: Claims, { audiences, scopeClaim, scopes, userClaim }: TokenRules): SignedInUser {
  // Without this check, the broker would accept a token that the same provider has issued for another service.
  if (audiences?.length === 0 && claims['aud'] !== undefined)
    throw new TokenRefused('the token has an audience, but this listener expects none: set sasl.oauthbearer.expected.audience')
  const grantedScopes = [claims[scopeClaim]].flat()
  const missing = scopes.find(scope => !grantedScopes.includes(scope))
  if (missing !== undefined) throw new TokenRefused(`the token lacks the scope ${missing}`)
  const name = claims[userClaim]
  if (typeof name !== 'string' || name.trim() === '') throw new TokenRefused(`the token names no user (${userClaim})`)
  return { name, expiresAtMs: Number(claims['exp']) * 1000 }
}
