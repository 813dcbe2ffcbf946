import { createHash, timingSafeEqual } from 'node:crypto'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { AuthenticationFailed } from '../../../broker-core/kafka/wire/connection-errors.ts'
import { openConnection } from '../../../broker-core/kafka/wire/outbound-connection.ts'
import type { PasswordCredentials } from '../../../broker-core/kafka/wire/sasl-client.ts'
import type { ClusterShape } from '../cluster-shape.ts'
import type { ClusterUser } from './client-files.ts'
import type { ClusterSecurity } from './cluster-security.ts'
import { localSaslCredentials } from './secured-properties.ts'

const timeoutMs = 10_000

/**
 * Authentication for the local schema registry. `signIn` returns its own SASL properties for the local cluster, and `users` checks the
 * passwords of its HTTP clients. Both read `cluster.shape`, the cluster's current configuration, on every call.
 */
export const registryAccess = (cluster: { readonly shape: ClusterShape }) => ({
  signIn: () => saslProperties(cluster.shape.security),
  users: {
    // The registry requires authentication whenever the brokers' plaintext listener does.
    isSignInRequired: () => cluster.shape.security?.isPlainClosed === true,
    hasPassword: (user: ClusterUser) => hasPassword(cluster.shape, user),
  },
})

/** Returns the credentials as properties for `brokerbench/client`. */
function saslProperties(security: ClusterSecurity | undefined): Readonly<Record<string, string>> {
  const sasl = localSaslCredentials(security)
  if (sasl === undefined) return {}
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': sasl.mechanism,
    'sasl.username': sasl.username,
    'sasl.password': sasl.password,
  }
}

/** Only the brokers know the passwords, so this authenticates at the first broker that responds. Rejects if none does. */
async function hasPassword({ host, security }: ClusterShape, user: ClusterUser): Promise<boolean> {
  if (security === undefined) return false
  // Brokerbench's own user needs no broker. The passwords are hashed, because `timingSafeEqual` needs inputs of equal length.
  if (user.name === security.own.name && timingSafeEqual(sha256(user.password), sha256(security.own.password))) return true
  let lastError: unknown
  for (const port of Object.values(security.ports))
    try {
      const login = { username: user.name, password: user.password }
      for (const mechanism of ['SCRAM-SHA-512', 'SCRAM-SHA-256'] as const)
        if (await canAuthenticate({ host, port }, security, { mechanism, ...login })) return true
      return false
    } catch (error) {
      lastError = error
    }
  throw lastError
}

const sha256 = (text: string): Buffer => createHash('sha256').update(text).digest()

/**
 * The broker's certificate is not verified, because the user may have injected an invalid one as a fault. SCRAM authenticates the
 * broker anyway, which has to prove that it knows the user's credentials.
 */
async function canAuthenticate(endpoint: Endpoint, { listener }: ClusterSecurity, sasl: PasswordCredentials): Promise<boolean> {
  const encryption = listener.protocol === 'SASL_SSL' ? { tls: { rejectUnauthorized: false } } : {}
  const options = { clientId: 'schema-registry', requestTimeoutMs: timeoutMs, ...encryption, sasl }
  try {
    const connection = await openConnection(endpoint, options, nodeEnv({ logger: { write: () => undefined } }))
    connection.close()
    return true
  } catch (error) {
    if (error instanceof AuthenticationFailed) return false
    throw error
  }
}
