// Finds out which security protocol a broker expects, by connecting to it with and without TLS and requesting its SASL mechanisms. When a
// connection test fails, this can turn a vague error, such as a closed connection, into advice such as "this port uses TLS".
import type { Endpoint, TlsOptions } from '../../broker-core/kafka/env/network.ts'
import type { Env } from '../../broker-core/kafka/env/env.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import type { ConnectionTestStep } from '../contract/views/app.ts'
import { type ProbeContext, testStepTimeoutMs } from './probe-network.ts'

const anyCertificate: TlsOptions = { rejectUnauthorized: false }

interface ProtocolMismatch extends Pick<ConnectionTestStep, 'required'> {
  /** The step of the connection test whose settings are wrong. */
  readonly step: 'tls' | 'sasl'
  readonly detail: string
}

/** Compares the connection's security protocol with what the broker expects. Returns undefined if it finds no mismatch. */
export async function findProtocolMismatch(endpoint: Endpoint, context: ProbeContext): Promise<ProtocolMismatch | undefined> {
  return (await findTlsMismatch(endpoint, context)) ?? (await findMissingSasl(endpoint, context))
}

/** Tries the opposite of the connection's TLS setting. */
async function findTlsMismatch(endpoint: Endpoint, { security, env }: ProbeContext): Promise<ProtocolMismatch | undefined> {
  const usesSasl = security.sasl !== undefined
  if (security.tls === undefined) {
    if (!(await acceptsTls(endpoint, env))) return undefined
    const mechanisms = (await probeSaslMechanisms(endpoint, anyCertificate, env)) ?? []
    const needsSasl = usesSasl || mechanisms.length > 0
    return {
      step: 'tls',
      detail: `this port uses TLS: choose ${needsSasl ? 'SASL over ' : ''}TLS as the security protocol`,
      required: { protocol: needsSasl ? 'sasl-tls' : 'tls', mechanisms },
    }
  }
  const withoutTls = undefined
  const respondsWithoutTls = (await probeSaslMechanisms(endpoint, withoutTls, env)) !== undefined
  if (!respondsWithoutTls) return undefined
  return { step: 'tls', detail: `this port does not use TLS: choose ${usesSasl ? 'SASL' : 'PLAINTEXT'} as the security protocol` }
}

/** Returns a mismatch if the broker offers SASL mechanisms, but the connection has no SASL settings. */
async function findMissingSasl(
  endpoint: Endpoint,
  { security: { tls, sasl }, env }: ProbeContext,
): Promise<ProtocolMismatch | undefined> {
  if (sasl !== undefined) return undefined
  const offered = await probeSaslMechanisms(endpoint, tls, env)
  if (offered === undefined || offered.length === 0) return undefined
  const protocol = tls === undefined ? 'SASL' : 'SASL over TLS'
  return {
    step: 'sasl',
    detail: `the broker requires authentication with ${offered.join(', ')}: choose ${protocol} as the security protocol`,
    required: { protocol: tls === undefined ? 'sasl-plaintext' : 'sasl-tls', mechanisms: offered },
  }
}

/** Whether the broker requires TLS or SASL that the connection lacks. TLS is only tried on a port that does not respond without it. */
export async function isSecurityMissing(endpoint: Endpoint, { security: { tls, sasl }, env }: ProbeContext): Promise<boolean> {
  if (sasl !== undefined) return false
  const offered = await probeSaslMechanisms(endpoint, tls, env)
  return offered === undefined ? tls === undefined && (await acceptsTls(endpoint, env)) : offered.length > 0
}

async function acceptsTls(endpoint: Endpoint, env: Env): Promise<boolean> {
  try {
    const socket = await env.network.connect(endpoint, { timeoutMs: testStepTimeoutMs, tls: anyCertificate })
    socket.destroy()
    return true
  } catch {
    return false
  }
}

/**
 * Returns the SASL mechanisms that a broker offers, or undefined if it is not a Kafka broker. An empty list means that no
 * authentication is needed. Some brokers offer mechanisms without requiring them.
 */
async function probeSaslMechanisms(
  endpoint: Endpoint,
  tls: TlsOptions | undefined,
  env: Env,
): Promise<readonly string[] | undefined> {
  const options = { clientId: 'brokerbench', requestTimeoutMs: testStepTimeoutMs, ...(tls === undefined ? {} : { tls }) }
  try {
    const connection = await openConnection(endpoint, options, env)
    try {
      // The broker rejects this made-up mechanism, and lists those that it supports.
      return (await connection.call(saslHandshake, 1, { mechanism: 'NONE' })).mechanisms
    } catch {
      return []
    } finally {
      connection.close()
    }
  } catch {
    return undefined
  }
}
