// Tests the settings of a connection step by step, and explains the first failure. Each step returns a sentence for the user, returns
// undefined if it does not apply, or throws. A connection may use a tunnel, such as SSH or kubectl, and mappings, which replace a
// broker's advertised address with one that this computer can reach.
import { lookup } from 'node:dns/promises'
import { describeFeatures } from '../../broker-core/client/admin/cluster.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { parseBootstrap } from '../../broker-core/client/client-options.ts'
import { isOtherCluster } from '../../broker-core/client/connections/cluster-guard.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { reachableEndpoint } from '../../broker-core/kafka/env/address-mapping.ts'
import { NetworkError, type Endpoint, type NetworkErrorKind, type TlsOptions } from '../../broker-core/kafka/env/network.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { closeQuietly } from '../base/scheduling/async.ts'
import { badInput, causesOf } from '../base/failures.ts'
import type { ConnectionTestStep } from '../contract/views/app.ts'
import type { TunnelSuggestion } from '../contract/views/tunnels.ts'
import { tunneledNetwork } from './tunnels/client-tunnel.ts'
import type { OpenTunnel } from './tunnels/open-tunnel.ts'
import { TunnelError } from './tunnels/tunnel.ts'
import { findMappings } from './find-mappings.ts'
import { securityOptions, type ClientSecurity } from './authentication/credentials.ts'
import type { Env } from '../../broker-core/kafka/env/env.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'

/** What every step of one connection test needs. */
interface ProbeContext {
  /** The bootstrap addresses. */
  readonly endpoints: readonly Endpoint[]
  readonly security: ClientSecurity
  /** The connection's tunnel and mappings. Its field `tunnel` is undefined if there are only mappings. */
  readonly route: OpenTunnel | undefined
  /** Its network uses the tunnel and the mappings. */
  readonly env: Env
}

const probeTimeoutMs = 5_000
const anyCertificate: TlsOptions = { rejectUnauthorized: false }

/** These texts follow the address in an error message. */
const networkErrorTexts: Readonly<Partial<Record<NetworkErrorKind, string>>> = {
  refused: 'refuses connections: nothing is listening there, or a firewall rejects them',
  timeout: `did not respond within ${probeTimeoutMs / 1_000} s: a firewall may be blocking it`,
  unreachable: 'cannot be reached from this network',
  'not-found': 'cannot be found: check the host name',
  reset: 'closed the connection immediately',
}

/** Opens a TCP connection. Rejects with a sentence that contains the address. */
async function probeTcp({ host, port }: Endpoint, { env, route: tunnel }: ProbeContext): Promise<void> {
  try {
    const socket = await env.network.connect({ host, port }, { timeoutMs: probeTimeoutMs })
    socket.destroy()
  } catch (error) {
    // With a tunnel or mappings, the original error is more useful, because it names the hop that failed.
    const sentence = error instanceof NetworkError && tunnel === undefined ? networkErrorTexts[error.kind] : undefined
    throw sentence === undefined ? error : new Error(`${host}:${port} ${sentence}`, { cause: error })
  }
}

/** The real cause of a failure, which the failed step of the test cannot know. */
interface Diagnosis {
  readonly step: ConnectionTestStep['step']
  readonly detail: string
}

/** Tries other security protocols to find out what the broker expects. Undefined if none of them works either. */
async function diagnoseProtocol(
  endpoint: Endpoint,
  { security: { tls, sasl }, env }: ProbeContext,
): Promise<Diagnosis | undefined> {
  const withSasl = sasl === undefined ? '' : 'SASL over '
  if (tls === undefined && (await acceptsTls(endpoint, env)))
    return { step: 'tls', detail: `this port uses TLS: choose ${withSasl}TLS as the security protocol` }
  if (tls !== undefined && (await probeSaslMechanisms(endpoint, undefined, env)) !== undefined)
    return {
      step: 'tls',
      detail: `this port does not use TLS: choose ${sasl === undefined ? 'PLAINTEXT' : 'SASL'} as the security protocol`,
    }
  const offered = sasl === undefined ? await probeSaslMechanisms(endpoint, tls, env) : undefined
  if (offered === undefined || offered.length === 0) return undefined
  const protocol = tls === undefined ? 'SASL' : 'SASL over TLS'
  return {
    step: 'sasl',
    detail: `the broker requires authentication with ${offered.join(', ')}: choose ${protocol} as the security protocol`,
  }
}

async function acceptsTls(endpoint: Endpoint, env: Env): Promise<boolean> {
  try {
    const socket = await env.network.connect(endpoint, { timeoutMs: probeTimeoutMs, tls: anyCertificate })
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
  const options = { clientId: 'brokerbench', requestTimeoutMs: probeTimeoutMs, ...(tls === undefined ? {} : { tls }) }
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

type StepName = ConnectionTestStep['step']

/** Tests the tunnel → DNS → TCP → TLS → SASL → ApiVersions → Metadata → advertised addresses, and stops at the first step that fails. */
export async function testConnection(
  bootstrap: readonly string[],
  signal: AbortSignal,
  security: ClientSecurity = {},
  tunnel?: OpenTunnel,
): Promise<ConnectionTestStep[]> {
  const endpoints = parseEndpoints(bootstrap)
  const env = { ...nodeEnv(), network: tunneledNetwork(tunnel?.forClients) }
  const context = { endpoints, security, route: tunnel, env }
  const steps: ConnectionTestStep[] = []
  const client = createClient(
    {
      bootstrap: bootstrap.join(','),
      clientId: 'brokerbench',
      connectTimeoutMs: probeTimeoutMs,
      apiTimeoutMs: probeTimeoutMs,
      ...securityOptions(security),
    },
    env,
  )
  const plan: [StepName, () => Promise<string | undefined>][] = [
    ['dns', () => resolveNames(context)],
    ['tcp', () => testTcp(context)],
    ['tls', () => testTls(context)],
    ['sasl', () => testSasl(client, context, signal)],
    ['api-versions', async () => testApiVersions(client, signal, await chooseTimeoutMs(context))],
    ['metadata', () => testMetadata(client, endpoints)],
    ['advertised', () => testAdvertisedAddresses(client, context)],
  ]
  if (tunnel?.tunnel !== undefined) plan.unshift(['tunnel', () => testTunnel(context)])
  const explain = (step: StepName, error: unknown) => explainFailure(step, error, context)
  try {
    for (const [step, run] of plan) {
      if (steps.some(it => it.state === 'failed')) steps.push({ step, state: 'skipped', detail: '', durationMs: 0 })
      else steps.push(await runStep(step, run, explain))
    }
  } finally {
    await closeQuietly(client)
  }
  return steps
}

type Explain = (step: StepName, error: unknown) => Promise<Pick<ConnectionTestStep, 'step' | 'detail' | 'offer'>>

async function runStep(step: StepName, run: () => Promise<string | undefined>, explain: Explain): Promise<ConnectionTestStep> {
  const startMs = performance.now()
  const durationMs = () => Math.round(performance.now() - startMs)
  try {
    const detail = await run()
    return { step, state: detail === undefined ? 'skipped' : 'ok', detail: detail ?? 'not used', durationMs: durationMs() }
  } catch (error) {
    return { ...(await explain(step, error)), state: 'failed', durationMs: durationMs() }
  }
}

/**
 * Returns the step to blame and the explanation, perhaps with an `offer` of settings that would fix it. That step can differ from the one
 * that failed, because every request also has to pass the tunnel, TLS and SASL.
 */
async function explainFailure(step: StepName, error: unknown, context: ProbeContext) {
  const detail = error instanceof NetworkError ? error.detail : (error as Error).message
  const offer = error instanceof TunnelError || error instanceof MappingsNeeded ? error.offer : undefined
  if (offer !== undefined) return { step, detail, offer }
  // Some tunnels accept a connection first and only then notice that they are broken, so the tunnel is tested again.
  const tunnelProblem =
    step === 'tunnel'
      ? undefined
      : await testTunnel(context).then(
          () => undefined,
          (failure: TunnelError) => failure.detail,
        )
  if (tunnelProblem !== undefined) return { step: 'tunnel' as const, detail: tunnelProblem }
  if (['tunnel', 'dns', 'tcp', 'advertised'].includes(step) || isOtherCluster(error)) return { step, detail }
  const code = error instanceof KafkaClientError ? error.code : undefined
  if (code === 'SASL_AUTHENTICATION_FAILED') return { step: 'sasl' as const, detail: (error as KafkaClientError).detail }
  // A certificate error is already a clear explanation, so nothing else is tried.
  const isCertificateError = causesOf(error).some(it => it instanceof NetworkError && it.isAboutCertificate)
  const [endpoint] = context.endpoints
  const diagnosis = isCertificateError || endpoint === undefined ? undefined : await diagnoseProtocol(endpoint, context)
  return diagnosis ?? { step: code === 'TLS_FAILED' ? ('tls' as const) : step, detail }
}

function parseEndpoints(bootstrap: readonly string[]): readonly Endpoint[] {
  try {
    return parseBootstrap(bootstrap.join(','))
  } catch (error) {
    throw badInput(`bootstrap: ${(error as Error).message}`)
  }
}

const applyMappings = ({ route: tunnel }: ProbeContext, endpoint: Endpoint): Endpoint =>
  reachableEndpoint(tunnel?.forClients.mappings ?? [], endpoint)

/** Fails only if the tunnel itself fails. A later step checks whether anything is listening behind it. */
async function testTunnel(context: ProbeContext): Promise<string> {
  const { endpoints, route: tunnel } = context
  const results = await Promise.allSettled(
    endpoints.map(async it => (await tunnel?.tunnel?.open(applyMappings(context, it)))?.destroy()),
  )
  const failures = results.flatMap(it => (it.status === 'rejected' && it.reason instanceof TunnelError ? [it.reason] : []))
  if (failures[0] !== undefined && failures.length === endpoints.length) throw failures[0]
  return `through ${tunnel?.forClients.relay?.tunnelName}`
}

/** One resolved name is enough to continue. The names that were not found are reported. A tunnel resolves them at its other end. */
async function resolveNames(context: ProbeContext): Promise<string | undefined> {
  if (context.route?.tunnel !== undefined) return undefined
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

async function testTcp(context: ProbeContext): Promise<string> {
  const { endpoints } = context
  const results = await Promise.allSettled(endpoints.map(it => probeTcp(it, context)))
  const working = endpoints.filter((_, index) => results[index]?.status === 'fulfilled')
  const failed = results.find(it => it.status === 'rejected')
  if (working.length === 0) throw failed?.reason ?? new Error('no address was given')
  return `${working.length} of ${endpoints.length} addresses accept connections`
}

/** Does the TLS handshake in the same way as the client. */
async function testTls({ endpoints, security: { tls: options }, env: { network } }: ProbeContext): Promise<string | undefined> {
  if (options === undefined) return undefined
  const tryHandshake = async (endpoint: Endpoint) =>
    (await network.connect(endpoint, { timeoutMs: probeTimeoutMs, tls: options })).destroy()
  const results = await Promise.allSettled(endpoints.map(tryHandshake))
  const working = results.filter(it => it.status === 'fulfilled')
  if (working.length === 0) throw results.find(it => it.status === 'rejected')?.reason ?? new Error('no address was given')
  const trust = options.rejectUnauthorized === false ? 'certificates are not verified' : 'the certificate is trusted'
  return `TLS works on ${working.length} of ${endpoints.length} addresses; ${trust}`
}

async function testSasl(client: KafkaClient, context: ProbeContext, signal: AbortSignal): Promise<string | undefined> {
  const { sasl } = context.security
  if (sasl === undefined) return undefined
  const user = 'username' in sasl ? sasl.username : await testKerberos(context)
  await testApiVersions(client, signal)
  return `signed in with ${sasl.mechanism}${user === undefined ? '' : ` as ${user}`}`
}

/**
 * Returns the user's principal. Kerberos waits longer for a KDC than this test waits for a broker, so the ticket is requested first.
 * One address is enough, because a bootstrap alias may have no principal.
 */
async function testKerberos({ endpoints, security }: ProbeContext): Promise<string | undefined> {
  const { sasl } = securityOptions(security)
  if (sasl?.mechanism !== 'GSSAPI') return undefined
  const results = await Promise.allSettled(endpoints.map(endpoint => sasl.createContext(endpoint)))
  const contexts = results.flatMap(it => (it.status === 'fulfilled' ? [it.value] : []))
  for (const kerberosContext of contexts) kerberosContext.close()
  const failure = results.find(it => it.status === 'rejected')?.reason as Error | undefined
  if (contexts.length === 0) throw new KafkaClientError('SASL_AUTHENTICATION_FAILED', {}, failure?.message ?? null)
  return contexts[0]?.principal
}

/** Returns a short timeout if the broker offers SASL but the settings have none. It then closes the connection, so retries are futile. */
async function chooseTimeoutMs({ endpoints: [endpoint], security: { tls, sasl }, env }: ProbeContext): Promise<number> {
  const offered = sasl === undefined && endpoint !== undefined ? await probeSaslMechanisms(endpoint, tls, env) : undefined
  return offered === undefined || offered.length === 0 ? probeTimeoutMs : probeTimeoutMs / 10
}

/** Queries a bootstrap address, so that problems with the advertised addresses are reported in their own step. */
async function testApiVersions(client: KafkaClient, signal: AbortSignal, timeoutMs = probeTimeoutMs): Promise<string> {
  if (client.cluster().brokers.size === 0) await client.refresh([], { signal, timeoutMs })
  // `givenBy` lists the bootstrap addresses that have responded with the cluster id.
  const [endpoint] = client.identity()?.givenBy ?? []
  const destination = endpoint === undefined ? ({ to: 'any' } as const) : ({ to: 'address', endpoint } as const)
  const features = await describeFeatures(client, destination, { signal, timeoutMs })
  return `${features.apis.length} APIs supported`
}

async function testMetadata(client: KafkaClient, bootstrap: readonly Endpoint[]): Promise<string> {
  const { brokers, clusterId } = client.cluster()
  // An unresponsive address is not an error here, because the earlier steps have reported it.
  await connectAndListErrors(client, bootstrap)
  return `cluster ${clusterId ?? 'without id'} with ${brokers.size} ${brokers.size === 1 ? 'broker' : 'brokers'}`
}

/** Connects to each address as the client does. Throws if another cluster answers at one of them, and returns all other errors. */
async function connectAndListErrors(client: KafkaClient, endpoints: readonly Endpoint[]): Promise<readonly unknown[]> {
  const results = await Promise.allSettled(endpoints.map(endpoint => client.versionsOf(metadata, { to: 'address', endpoint })))
  const failures = results.flatMap(it => (it.status === 'rejected' ? [it.reason] : []))
  const otherCluster = failures.find(isOtherCluster)
  if (otherCluster !== undefined) throw otherCluster
  return failures
}

/** The brokers are unreachable at their advertised addresses, but reachable with these mappings. */
class MappingsNeeded extends Error {
  readonly offer: TunnelSuggestion
  constructor(problem: string, mappings: readonly string[]) {
    super(problem)
    this.offer = { kind: 'mappings', mappings }
  }
}

/** Clients connect to the advertised addresses of the brokers, not to the bootstrap addresses. */
async function testAdvertisedAddresses(client: KafkaClient, context: ProbeContext): Promise<string> {
  const { clusterId, brokers: byId } = client.cluster()
  const brokers = [...byId.values()]
  const [tcpResults, apiResults] = await Promise.all([
    Promise.allSettled(brokers.map(it => probeTcp(it, context))),
    Promise.allSettled(brokers.map(endpoint => client.versionsOf(metadata, { to: 'address', endpoint }))),
  ])
  const failedBrokers = brokers.filter((_, index) =>
    [tcpResults, apiResults].some(results => results[index]?.status === 'rejected'),
  )
  if (failedBrokers.length === 0) return brokers.map(({ host, port }) => `${host}:${port}`).join(', ')
  const unreachable = brokers.filter((_, index) => tcpResults[index]?.status === 'rejected')
  const problem = explainAdvertisedFailure(unreachable, [...tcpResults, ...apiResults], context)
  const mappings =
    clusterId === null
      ? []
      : await findMappings(failedBrokers, { ...createMappingSearch(context), clusterId, brokerCount: byId.size })
  throw mappings.length === 0 ? problem : new MappingsNeeded(problem.message, mappings)
}

/** Passes on the original error if another cluster responded or all brokers accepted TCP. Otherwise names the unreachable brokers. */
function explainAdvertisedFailure(
  unreachable: readonly (Endpoint & { readonly nodeId: number })[],
  results: readonly PromiseSettledResult<unknown>[],
  { route: tunnel }: ProbeContext,
): Error {
  const failures = results.flatMap(it => (it.status === 'rejected' ? [it.reason as Error] : []))
  const failure = failures.find(isOtherCluster) ?? failures[0]
  if (failure !== undefined && (unreachable.length === 0 || isOtherCluster(failure))) return failure
  const names = unreachable.map(({ nodeId, host, port }) => `broker ${nodeId} at ${host}:${port}`).join(', ')
  if (tunnel !== undefined && failure instanceof NetworkError)
    return new Error(`the tunnel does not reach ${names}: ${failure.detail}`)
  return new Error(`this computer cannot reach ${names}: advertised.listeners may name an address of another network`)
}

/** `findMappings` looks for the brokers on the bootstrap hosts. It connects through the tunnel, but without the existing mappings. */
const createMappingSearch = (context: ProbeContext) => ({
  typed: context.endpoints,
  reachable: (endpoint: Endpoint) => applyMappings(context, endpoint),
  security: context.security,
  env: { ...context.env, network: tunneledNetwork(context.route && { ...context.route.forClients, mappings: [] }) },
})
