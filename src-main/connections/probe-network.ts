// The steps of a connection test that come before Kafka's protocol: the tunnel, DNS, TCP and TLS. Each step tries all bootstrap addresses,
// and passes if one of them works. It returns a sentence for the user, returns undefined if it does not apply, or throws.
// A connection may use a tunnel, such as SSH or kubectl, and mappings, which replace an address with one that this computer can reach.
import { lookup } from 'node:dns/promises'
import { reachableEndpoint } from '../../broker-core/kafka/env/address-mapping.ts'
import { appendHint, NetworkError, type Endpoint, type NetworkErrorKind } from '../../broker-core/kafka/env/network.ts'
import type { ClientTunnel } from './tunnels/client-tunnel.ts'
import { type Tunnel, TunnelError } from './tunnels/tunnel.ts'
import type { ClientSecurity } from './authentication/credentials.ts'
import type { Env } from '../../broker-core/kafka/env/env.ts'

/** What every step of one connection test needs. */
export interface ProbeContext {
  /** The bootstrap addresses. */
  readonly endpoints: readonly Endpoint[]
  readonly security: ClientSecurity
  readonly tunnel: Tunnel | undefined
  /** How clients reach the brokers: the mappings, and the local socket of the tunnel (`relay`). Undefined for a direct connection. */
  readonly routing: ClientTunnel | undefined
  /** Its network uses the tunnel and the mappings. */
  readonly env: Env
}

export const testStepTimeoutMs = 5_000

export const applyMappings = ({ routing }: ProbeContext, endpoint: Endpoint): Endpoint =>
  reachableEndpoint(routing?.mappings ?? [], endpoint)

/** Fails only if the tunnel itself fails. A later step checks whether anything is listening behind it. */
export async function testTunnel(tunnel: Tunnel, context: ProbeContext): Promise<string> {
  const { endpoints, routing } = context
  const tryOpen = async (endpoint: Endpoint): Promise<void> => {
    const stream = await tunnel.open(applyMappings(context, endpoint))
    stream.destroy()
  }
  const results = await Promise.allSettled(endpoints.map(tryOpen))
  const failures = results.flatMap(it => (it.status === 'rejected' && it.reason instanceof TunnelError ? [it.reason] : []))
  if (failures[0] !== undefined && failures.length === endpoints.length) throw failures[0]
  return `through ${routing?.relay?.tunnelName}`
}

export async function testDns(context: ProbeContext): Promise<string | undefined> {
  // A tunnel resolves the names at its other end.
  if (context.tunnel !== undefined) return undefined
  const hosts = [...new Set(context.endpoints.map(it => applyMappings(context, it).host))]
  const found = await Promise.allSettled(hosts.map(host => lookup(host, { all: true })))
  const sentences = found.map((result, index) =>
    result.status === 'fulfilled'
      ? `${hosts[index]} is ${result.value.map(({ address }) => address).join(' and ')}`
      : `${hosts[index]} was not found`,
  )
  if (found.every(({ status }) => status === 'rejected')) throw new Error(sentences.join(', '))
  return sentences.join(', ')
}

export async function testTcp(context: ProbeContext): Promise<string> {
  const { endpoints } = context
  const results = await Promise.allSettled(endpoints.map(it => probeTcp(it, context)))
  const working = endpoints.filter((_, index) => results[index]?.status === 'fulfilled')
  const failed = results.find(it => it.status === 'rejected')
  if (working.length === 0) throw failed?.reason ?? new Error('no address was given')
  return `${working.length} of ${endpoints.length} addresses accept connections`
}

/** These texts follow the address in an error message. */
const networkErrorTexts: Readonly<Partial<Record<NetworkErrorKind, string>>> = {
  refused: 'refuses connections: nothing is listening there, or a firewall rejects them',
  timeout: `did not respond within ${testStepTimeoutMs / 1_000} s: a firewall may be blocking it`,
  unreachable: 'cannot be reached from this network',
  'not-found': 'cannot be found: check the host name',
  reset: 'closed the connection immediately',
}

/** Opens a TCP connection. Rejects with a sentence that contains the address. */
export async function probeTcp({ host, port }: Endpoint, { env, routing }: ProbeContext): Promise<void> {
  try {
    const socket = await env.network.connect({ host, port }, { timeoutMs: testStepTimeoutMs })
    socket.destroy()
  } catch (error) {
    // With a tunnel or mappings, the original error is more useful, because it names the hop that failed.
    if (!(error instanceof NetworkError) || routing !== undefined) throw error
    const sentence = networkErrorTexts[error.kind]
    throw sentence === undefined ? error : new Error(appendHint(`${host}:${port} ${sentence}`, error.hint), { cause: error })
  }
}

/** Does the TLS handshake in the same way as the client. */
export async function testTls({
  endpoints,
  security: { tls: options },
  env: { network },
}: ProbeContext): Promise<string | undefined> {
  if (options === undefined) return undefined
  const tryHandshake = async (endpoint: Endpoint) =>
    (await network.connect(endpoint, { timeoutMs: testStepTimeoutMs, tls: options })).destroy()
  const results = await Promise.allSettled(endpoints.map(tryHandshake))
  const working = results.filter(it => it.status === 'fulfilled')
  if (working.length === 0) throw results.find(it => it.status === 'rejected')?.reason ?? new Error('no address was given')
  const trust = options.rejectUnauthorized === false ? 'certificates are not verified' : 'the certificate is trusted'
  return `TLS works on ${working.length} of ${endpoints.length} addresses; ${trust}`
}
