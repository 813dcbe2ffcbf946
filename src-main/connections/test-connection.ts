// Tests the settings of a connection step by step, and explains the first failure. Each step returns a sentence for the user, returns
// undefined if it does not apply, or throws. A connection may use a tunnel, such as SSH or kubectl, and mappings, which replace a
// broker's advertised address with one that this computer can reach.
import { describeFeatures } from '../../broker-core/client/admin/cluster.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { parseBootstrap } from '../../broker-core/client/client-options.ts'
import { isOtherCluster } from '../../broker-core/client/connections/cluster-guard.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import type { Endpoint } from '../../broker-core/kafka/env/network.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { closeQuietly } from '../base/scheduling/async.ts'
import { badInput } from '../base/failures.ts'
import type { ConnectionTestStep } from '../contract/views/app.ts'
import { tunneledNetwork } from './tunnels/client-tunnel.ts'
import type { OpenTunnel } from './tunnels/open-tunnel.ts'
import { securityOptions, type ClientSecurity } from './authentication/credentials.ts'
import { testAdvertisedAddresses } from './probe-advertised.ts'
import { explainStepFailure } from './probe-failure.ts'
import { type ProbeContext, testStepTimeoutMs, testDns, testTcp, testTls, testTunnel } from './probe-network.ts'
import { isSecurityMissing } from './probe-protocol.ts'

interface PlannedStep {
  readonly step: ConnectionTestStep['step']
  readonly run: () => Promise<string | undefined>
}

/** Tests the tunnel → DNS → TCP → TLS → SASL → ApiVersions → Metadata → advertised addresses, and stops at the first step that fails. */
export async function testConnection(
  bootstrap: readonly string[],
  signal: AbortSignal,
  security: ClientSecurity = {},
  tunnelAndMappings?: OpenTunnel,
): Promise<ConnectionTestStep[]> {
  const endpoints = parseEndpoints(bootstrap)
  const routing = tunnelAndMappings?.forClients
  const env = { ...nodeEnv(), network: tunneledNetwork(routing) }
  const context: ProbeContext = { endpoints, security, tunnel: tunnelAndMappings?.tunnel, routing, env }
  const client = createClient(
    {
      bootstrap: bootstrap.join(','),
      clientId: 'brokerbench',
      connectTimeoutMs: testStepTimeoutMs,
      apiTimeoutMs: testStepTimeoutMs,
      ...securityOptions(security),
    },
    env,
  )
  const results: ConnectionTestStep[] = []
  try {
    for (const planned of planSteps(client, context, signal)) {
      const hasFailed = results.some(it => it.state === 'failed')
      if (hasFailed) results.push({ step: planned.step, state: 'skipped', detail: '', durationMs: 0 })
      else results.push(await runStep(planned, context))
    }
  } finally {
    await closeQuietly(client)
  }
  return results
}

function parseEndpoints(bootstrap: readonly string[]): readonly Endpoint[] {
  try {
    return parseBootstrap(bootstrap.join(','))
  } catch (error) {
    throw badInput(`bootstrap: ${(error as Error).message}`)
  }
}

function planSteps(client: KafkaClient, context: ProbeContext, signal: AbortSignal): PlannedStep[] {
  const { tunnel, endpoints } = context
  const steps: PlannedStep[] = [
    { step: 'dns', run: () => testDns(context) },
    { step: 'tcp', run: () => testTcp(context) },
    { step: 'tls', run: () => testTls(context) },
    { step: 'sasl', run: () => testSasl(client, context, signal) },
    { step: 'api-versions', run: async () => testApiVersions(client, signal, await chooseTimeoutMs(context)) },
    { step: 'metadata', run: () => testMetadata(client, endpoints) },
    { step: 'advertised', run: () => testAdvertisedAddresses(client, context) },
  ]
  return tunnel === undefined ? steps : [{ step: 'tunnel', run: () => testTunnel(tunnel, context) }, ...steps]
}

async function runStep({ step, run }: PlannedStep, context: ProbeContext): Promise<ConnectionTestStep> {
  const startMs = performance.now()
  const durationMs = () => Math.round(performance.now() - startMs)
  try {
    const detail = await run()
    return { step, state: detail === undefined ? 'skipped' : 'ok', detail: detail ?? 'not used', durationMs: durationMs() }
  } catch (error) {
    // The explanation may blame another step, such as TLS for a failed request.
    return { ...(await explainStepFailure(step, error, context)), state: 'failed', durationMs: durationMs() }
  }
}

async function testSasl(client: KafkaClient, context: ProbeContext, signal: AbortSignal): Promise<string | undefined> {
  const { sasl } = context.security
  if (sasl === undefined) return undefined
  const user = 'username' in sasl ? sasl.username : await testKerberos(context)
  // The client authenticates when it sends its first request.
  await testApiVersions(client, signal)
  return `signed in with ${sasl.mechanism}${user === undefined ? '' : ` as ${user}`}`
}

/**
 * Requests Kerberos tickets for the bootstrap addresses, and returns the user's principal, or undefined for another mechanism.
 * This is done before the client connects, because waiting for the KDC may take longer than the client's timeout in this test.
 * One ticket is enough, because an address may be an alias for which the KDC has no principal.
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

/** A broker that expects TLS or SASL closes a connection that lacks it. Retries are futile then, so the timeout is short. */
async function chooseTimeoutMs(context: ProbeContext): Promise<number> {
  const [endpoint] = context.endpoints
  const isFutile = endpoint !== undefined && (await isSecurityMissing(endpoint, context))
  return isFutile ? testStepTimeoutMs / 10 : testStepTimeoutMs
}

/** Queries a bootstrap address, so that problems with the advertised addresses are reported in their own step. */
async function testApiVersions(client: KafkaClient, signal: AbortSignal, timeoutMs = testStepTimeoutMs): Promise<string> {
  if (client.cluster().brokers.size === 0) await client.refresh([], { signal, timeoutMs })
  // `givenBy` lists the bootstrap addresses that have responded with the cluster id.
  const [endpoint] = client.identity()?.givenBy ?? []
  const destination = endpoint === undefined ? ({ to: 'any' } as const) : ({ to: 'address', endpoint } as const)
  const features = await describeFeatures(client, destination, { signal, timeoutMs })
  return `${features.apis.length} APIs supported`
}

async function testMetadata(client: KafkaClient, bootstrap: readonly Endpoint[]): Promise<string> {
  const { brokers, clusterId } = client.cluster()
  await assertSameCluster(client, bootstrap)
  return `cluster ${clusterId ?? 'without id'} with ${brokers.size} ${brokers.size === 1 ? 'broker' : 'brokers'}`
}

/** Throws if another cluster responds at one of the addresses. Other errors are ignored, because the earlier steps have reported them. */
async function assertSameCluster(client: KafkaClient, endpoints: readonly Endpoint[]): Promise<void> {
  // `versionsOf` only serves to open a connection, on which the client checks the cluster id.
  const results = await Promise.allSettled(endpoints.map(endpoint => client.versionsOf(metadata, { to: 'address', endpoint })))
  const failures = results.flatMap(it => (it.status === 'rejected' ? [it.reason] : []))
  const otherCluster = failures.find(isOtherCluster)
  if (otherCluster !== undefined) throw otherCluster
}
