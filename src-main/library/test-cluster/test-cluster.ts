import { join, resolve } from 'node:path'
import type { ContinuedOffset } from '../../../broker-core/broker/cluster/broker.ts'
import type { TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import type { FaultStatus } from '../../../broker-core/traffic/faults/fault-list.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { BrokerThreads } from '../../local-cluster/broker-thread.ts'
import { isHostName } from '../../local-cluster/security/host-name.ts'
import type { InternalConnections } from '../../local-cluster/security/internal-connections.ts'
import { securedListenerOf } from '../../local-cluster/security/secured-listener.ts'
import { localSaslCredentials } from '../../local-cluster/security/secured-properties.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { versionOf } from '../../base/installation.ts'
import { openApp, type RunningApp } from '../../app/running-app.ts'
import { sessionSecrets } from '../../settings/secret-store.ts'
import { removeOrphanedData, temporaryData, type TemporaryData } from '../../local-cluster/temporary-data.ts'
import { localPin } from '../../connections/connection-pins.ts'
import type { WebServer } from '../../api/web/web-server.ts'
import type { ClusterOptions, TopicOptions, Fault as PublishedFault, FaultStatus as PublishedStatus } from './index.ts'
import { createAll, type CreatedTopic } from './create-topics.ts'
import { Baseline } from './baseline.ts'
import { firstPortOf, refuseOwnProperties, withOptionNames } from './option-errors.ts'
import { propertiesForTests } from './test-properties.ts'
import { hasReason } from '../../base/failures.ts'
import type { ClusterAddresses, ClusterThread } from './connect-thread.ts'
import { createContext } from '../../base/calls/handlers.ts'
import { toDetailedFailure } from '../../api/control/run-operation.ts'

interface TestCluster extends Omit<ClusterThread, 'ready'> {
  readonly addresses: SameTypes<[Required<Fault>, FaultStatus], [Required<PublishedFault>, PublishedStatus], ClusterAddresses>
}

/** `Then` if the types are equal, and `never` otherwise. The published types are copies, and this keeps them from drifting. */
type SameTypes<Own, Published, Then> = [Own, Published] extends [Published, Own] ? Then : never

/** Another program may take a port between the check that it is free and the start of the broker. */
const attemptsMax = 5

/** Starts a cluster in a temporary directory. Rejects with a one-sentence error for the user. */
export async function startTestCluster(options: ClusterOptions, runtime: Runtime): Promise<TestCluster> {
  refuseOwnProperties(options)
  for (let attempt = 1; ; attempt += 1)
    try {
      return await startOnce(options, runtime)
    } catch (error) {
      if (attempt === attemptsMax || !isPortTaken(error)) throw withOptionNames(error)
    }
}

/** Brokers report a taken port as a failure, and the HTTP servers as Node's own error. */
const isPortTaken = (error: unknown): boolean =>
  hasReason(error, 'PORT_UNAVAILABLE') || (error as NodeJS.ErrnoException).code === 'EADDRINUSE'

interface Runtime {
  readonly mainFolder: string
  readonly threads: BrokerThreads
  /** Shared with `threads`. */
  readonly internal: InternalConnections
}

interface Parts {
  readonly data: TemporaryData
  readonly app: RunningApp
  readonly host: ClusterHost
  readonly server: WebServer
  readonly client: KafkaClient
  /** For clients whose connections are internal. */
  readonly env: Env
  readonly faultsUrl: string
  readonly threads: BrokerThreads
}

async function startOnce(requested: ClusterOptions, runtime: Runtime): Promise<TestCluster> {
  const bundle = requested.from === undefined ? undefined : await loadBundle(requested.from)
  const options = { schemaRegistry: bundle?.hasSchemas === true, ...requested }
  const data = temporaryData()
  try {
    const topics = (options.topics ?? [])
      .map(topic => topicToCreate(typeof topic === 'string' ? { name: topic } : topic))
      .filter(topic => bundle?.topics.has(topic.name) !== true)
    const cluster = createTestCluster(await startParts(options, runtime, data), topics, bundle)
    await cluster.prepare().catch(async (error: unknown) => {
      await cluster.stop()
      throw error
    })
    void removeOrphanedData()
    return cluster
  } catch (error) {
    data.remove()
    throw error
  }
}

function securityOf({ security = false }: ClusterOptions): { names: readonly string[] } | undefined {
  if (security === false) return undefined
  const names = security === true ? [] : (security.names ?? [])
  const wrong = names.find(name => !isHostName(name))
  if (wrong !== undefined) throw new Error(`security.names must be host names or addresses, not ${JSON.stringify(wrong)}`)
  return { names }
}

async function startParts(
  options: ClusterOptions,
  { mainFolder, threads, internal }: Runtime,
  data: TemporaryData,
): Promise<Parts> {
  const outside = nodeEnv()
  const env = { ...outside, network: internal.wrap(outside.network) }
  const app = await openApp({
    brokers: options.brokers ?? 1,
    port: firstPortOf(options),
    ...(options.schemaRegistry === true ? { registryPort: 0, registryNetwork: env.network } : {}),
    dataDirectory: data.folder,
    overrides: { ...propertiesForTests, ...textsOf(options.properties ?? {}) },
    security: securityOf(options),
    open: undefined,
    door: 'browser',
    version: versionOf(mainFolder),
    runtime: `Node ${process.versions.node}`,
    mainFolder,
    secrets: sessionSecrets(),
    threads,
  })
  try {
    const host = app.cluster?.host as ClusterHost
    const starting = app.startCluster()
    starting.catch(() => undefined)
    // Loaded while the brokers start.
    const { startWebServer } = await import('../../api/web/web-server.ts')
    const server = await startWebServer({
      root: join(mainFolder, '..', 'renderer'),
      port: 0,
      onPort: app.serveUi,
      report: () => undefined,
    })
    await starting
    const pin = localPin(() => host.shape.clusterId)
    const client = createClient({ bootstrap: host.bootstrap, clientId: 'brokerbench', pin }, env)
    return { data, app, host, server, client, env, threads, faultsUrl: (await app.faultsUrl()) ?? '' }
  } catch (error) {
    await app.close()
    throw error
  }
}

const textsOf = (values: Readonly<Record<string, string | number | boolean>>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]))

function createTestCluster(parts: Parts, topics: readonly TopicToCreate[], bundle: TestBundle | undefined) {
  const { data, app, host, server, client, env, threads } = parts
  let created: readonly CreatedTopic[] = []
  const baseline = new Baseline(host)
  let continued: readonly ContinuedOffset[] = []
  /** Brokers keep these offsets only in memory, so they have to be sent again after a restart. */
  const continueOffsets = async (offsets: readonly ContinuedOffset[]): Promise<void> => {
    continued = offsets
    await Promise.all(host.view.value.brokers.map(({ brokerId }) => sendOffsets(host, brokerId, offsets)))
  }
  async function reset(restartOffsets: boolean): Promise<void> {
    const { resetCluster } = await import('./reset-cluster.ts')
    await host.faults.clear()
    const hasRegistry = app.registryUrl !== undefined
    const authenticated = createAuthenticatedClient(host, env)
    try {
      const runningGroups = await resetCluster({
        client: authenticated ?? client,
        host,
        topics: created,
        baseline,
        continueOffsets,
        hasRegistry,
        restartOffsets: restartOffsets || bundle !== undefined,
      })
      await app.schemasRead()
      await bundle?.place(host, app.registryUrl, env)
      await app.api.resetFindings(runningGroups)
    } finally {
      await authenticated?.close()
    }
  }
  host.onReplaced(() => {
    continued = []
  })
  // A restore is likely to follow a snapshot or another restore, so its broker threads load their code during the test.
  const prepareThreads = () => threads.prepare(host.shape.ports.length)
  app.api.attachTestCluster({
    handlers: {
      'testCluster.reset': ({ restartOffsets }) => reset(restartOffsets).then(() => null),
      'testCluster.setBaseline': () => baseline.set().then(() => null),
    },
    after: {
      'local.restartBroker': () => continueOffsets(continued),
      'snapshots.save': prepareThreads,
      'snapshots.restore': prepareThreads,
    },
  })
  return {
    addresses: listAddresses(parts),
    call: createLibraryTransport(app),
    async prepare() {
      created = await createAll(client, topics)
      await bundle?.place(host, app.registryUrl, env)
    },
    async stop() {
      // The data is discarded, so the brokers need no clean shutdown.
      await Promise.all([client.close(), host.kill()])
      await Promise.all([server.close(), app.close()])
      data.remove()
    },
  }
}

const listAddresses = ({ app, host, server, faultsUrl }: Parts): ClusterAddresses => ({
  bootstrap: host.bootstrap,
  schemaRegistryUrl: app.registryUrl,
  secured: securedListenerOf(host.shape),
  workbenchUrl: server.url,
  faultsUrl,
})

function createLibraryTransport({ api }: RunningApp): ClusterThread['call'] {
  const dispatcher = api.dispatcher('library')
  return (name, input) =>
    dispatcher.call(name, input, createContext('library')).catch((error: unknown) => {
      const { code, message } = toDetailedFailure(error)
      throw Object.assign(new Error(message), { code })
    })
}

/** Does not wait for a broker that is paused or has a slow disk. It receives the offsets when the fault ends. */
async function sendOffsets(host: ClusterHost, brokerId: number, offsets: readonly ContinuedOffset[]): Promise<void> {
  const own = host.faults.list().filter(({ ended, fault }) => ended === null && fault.broker === brokerId)
  const sent = host.broker(brokerId).continueOffsets(offsets)
  if (own.some(({ fault }) => fault.pause === true || fault.disk === 'slow')) sent.catch(() => undefined)
  else await sent
}

/** Returns a client with credentials if the plain listener has been closed in the UI since the cluster started. */
function createAuthenticatedClient({ bootstrap, shape }: ClusterHost, env: Env): KafkaClient | undefined {
  const sasl = localSaslCredentials(shape.security)
  return sasl && createClient({ bootstrap, clientId: 'brokerbench', sasl }, env)
}

const topicToCreate = ({ configs, ...topic }: TopicOptions): TopicToCreate => ({
  ...topic,
  configs: Object.fromEntries(Object.entries(configs ?? {}).map(([name, value]) => [name, String(value)])),
})

/** The bundle of the option `from`. */
interface TestBundle {
  readonly topics: ReadonlySet<string>
  readonly hasSchemas: boolean
  place(host: ClusterHost, registryUrl: string | undefined, env: Env): Promise<unknown>
}

/** Loads the code for bundles lazily, so that other clusters start without it. Rejects with a one-line message for the user. */
async function loadBundle(from: unknown): Promise<TestBundle> {
  if (typeof from !== 'string' || from === '') throw new Error('from must be the path of a bundle, as a string')
  const path = resolve(from)
  const { readBundleContents, importBundle } = await import('../../app/import-bundle.ts')
  const { schemas, topics } = await readBundleContents(path)
  return {
    topics: new Set(topics.map(topic => topic.name)),
    hasSchemas: schemas.length > 0,
    place: (host, registryUrl, env) => importBundle(path, host, registryUrl, env),
  }
}
