import { toBase64 } from '../../kafka/base/bytes/base64.ts'
import type { HashName } from '../../kafka/env/digest.ts'
import type { Env } from '../../kafka/env/env.ts'
import { configNumber, type BrokerConfig } from '../config/broker-config.ts'
import { protocolOf } from '../config/security-protocol.ts'
import type { DelegationTokenRules } from '../controller/decisions/delegation-tokens.ts'
import type { MetadataImage } from '../controller/image.ts'
import type { TokenGate } from '../server/handlers/38-create-delegation-token.ts'
import { storedPassword, type StoredScramUser } from './sign-in/scram-server.ts'

/** Delegation tokens of one node (KIP-48). All nodes of a cluster need the same `delegation.token.secret.key`. */
export interface Tokens extends DelegationTokenRules, TokenGate {
  userOf(tokenId: string, hash: HashName): StoredScramUser | undefined
}

const iterations = 4096

export function delegationTokens(config: BrokerConfig, image: () => MetadataImage, env: Pick<Env, 'clock' | 'digest'>): Tokens {
  const secret = () => new TextEncoder().encode(config.given.get('delegation.token.secret.key') ?? '')
  const keyOf = (tokenId: string) => env.digest.hmac('sha-512', secret(), new TextEncoder().encode(tokenId))
  return {
    isEnabled: () => secret().length > 0,
    maxLifetimeMs: configNumber(config, 'delegation.token.max.lifetime.ms'),
    renewalMs: configNumber(config, 'delegation.token.expiry.time.ms'),
    keyOf,
    equals: (left, right) => env.digest.equals(left, right),
    nowMs: () => env.clock.nowMs(),
    mayAsk({ isByToken, listener, principal }) {
      const protocol = protocolOf(config.given, listener)
      return isByToken !== true && protocol !== 'PLAINTEXT' && !(protocol === 'SSL' && principal === 'User:ANONYMOUS')
    },
    userOf(tokenId, hash) {
      const token = secret().length === 0 ? undefined : image().delegationTokens.get(tokenId)
      if (token === undefined || token.expirationTimestamp < env.clock.nowMs()) return undefined
      const salt = env.digest.hmac('sha-256', secret(), new TextEncoder().encode(`salt of ${tokenId}`))
      return {
        password: storedPassword(hash, toBase64(keyOf(tokenId)), { salt, iterations }, env),
        user: { name: token.owner.slice(token.owner.indexOf(':') + 1), isByToken: true, expiresAtMs: token.expirationTimestamp },
      }
    },
  }
}
