import { toBase64 } from '../../kafka/base/bytes/base64.ts'
import type { HashName } from '../../kafka/env/digest.ts'
import type { Env } from '../../kafka/env/env.ts'
import { configNumber, type BrokerConfig } from '../config/broker-config.ts'
import { protocolOf } from '../config/security-protocol.ts'
import type { DelegationTokenRules } from '../controller/decisions/delegation-tokens.ts'
import type { MetadataImage } from '../controller/image.ts'
import type { TokenGate } from '../server/handlers/38-create-delegation-token.ts'
import { storedPassword, type StoredScramUser } from './sign-in/scram-server.ts'

/**
 * One node's support for delegation tokens (KIP-48). A client authenticates over SCRAM, with the token id as its user name and the token's
 * HMAC as its password. The HMAC is derived from `delegation.token.secret.key`, which must be the same on all nodes.
 */
export interface Tokens extends DelegationTokenRules, TokenGate {
  /** Returns the SCRAM credential of a token, and its owner as the user. Undefined if the token is unknown or has expired. */
  userOf(tokenId: string, hash: HashName): StoredScramUser | undefined
}

const scramIterations = 4096

export function createDelegationTokens(
  config: BrokerConfig,
  image: () => MetadataImage,
  env: Pick<Env, 'clock' | 'digest'>,
): Tokens {
  const readSecret = () => new TextEncoder().encode(config.given.get('delegation.token.secret.key') ?? '')
  const computeHmac = (tokenId: string) => env.digest.hmac('sha-512', readSecret(), new TextEncoder().encode(tokenId))
  return {
    isEnabled: () => readSecret().length > 0,
    maxLifetimeMs: configNumber(config, 'delegation.token.max.lifetime.ms'),
    renewalMs: configNumber(config, 'delegation.token.expiry.time.ms'),
    keyOf: computeHmac,
    equals: (left, right) => env.digest.equals(left, right),
    nowMs: () => env.clock.nowMs(),
    // Token requests are only accepted from authenticated clients, and not from those that have authenticated with a token.
    mayAsk({ isByToken, listener, principal }) {
      const protocol = protocolOf(config.given, listener)
      const isAnonymous = protocol === 'PLAINTEXT' || (protocol === 'SSL' && principal === 'User:ANONYMOUS')
      return isByToken !== true && !isAnonymous
    },
    userOf(tokenId, hash) {
      const token = readSecret().length === 0 ? undefined : image().delegationTokens.get(tokenId)
      if (token === undefined || token.expirationTimestamp < env.clock.nowMs()) return undefined
      const salt = env.digest.hmac('sha-256', readSecret(), new TextEncoder().encode(`salt of ${tokenId}`))
      // The owner is a principal, such as `User:alice`.
      const ownerName = token.owner.slice(token.owner.indexOf(':') + 1)
      return {
        password: storedPassword(hash, toBase64(computeHmac(tokenId)), { salt, iterations: scramIterations }, env),
        user: { name: ownerName, isByToken: true, expiresAtMs: token.expirationTimestamp },
      }
    },
  }
}
