import { join, resolve } from 'node:path'
import { skipDiskSyncs } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import type { HttpApiOptions } from '../../api/control/http-api.ts'
import type { WebServer } from '../../api/web/web-server.ts'
import { openApp, type RunningApp } from '../../app/running-app.ts'
import type { ServeOptions } from '../../app/serve-options.ts'
import { openWebServer } from '../../app/web-server.ts'
import { versionOf } from '../../base/process/installation.ts'
import { brokersInThreads, brokerThreadEntry } from '../../local-cluster/brokers/broker-thread.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { InternalConnections } from '../../local-cluster/security/internal-connections.ts'
import { removeOrphanedData, startInTemporaryData, type TemporaryData } from '../../local-cluster/data/temporary-data.ts'
import { sessionSecrets } from '../../settings/secret-store.ts'
import { type ExtraListener, withExtraListeners } from './extra-listeners.ts'
import { requirePlaintextListener } from './option-errors.ts'
import { testHandlers } from './test-handlers.ts'
import { propertiesForTests } from './test-properties.ts'
import { type TestBundle, TestState } from './test-state.ts'
import { toTopicToCreate } from './topics.ts'

/** Ports that are undefined are chosen freely. */
export interface TestClusterOptions
  extends Pick<ServeOptions, 'brokers' | 'topics' | 'overrides' | 'ui'>,
    Partial<Pick<ServeOptions, 'port' | 'uiPort' | 'registryPort' | 'security' | 'from'>> {
  /** Undefined starts a schema registry only for a bundle with schemas. */
  readonly hasRegistry?: boolean | undefined
  readonly httpApi?: HttpApiOptions
  readonly extraListeners?: readonly ExtraListener[]
}

export interface TestRuntime {
  readonly mainFolder: string
  /** Abandons the start. */
  readonly signal?: AbortSignal
  /** Ends the process, if the cluster has one of its own. */
  readonly exit?: () => void
}

export interface TestCluster {
  readonly app: RunningApp
  readonly host: ClusterHost
  readonly server: WebServer | undefined
  /** Stops the cluster and removes its files. */
  stop(): Promise<void>
}

/**
 * Starts the cluster of `startCluster` or `serve --ephemeral`, in a temporary directory and a thread of its own. Rejects with a
 * one-sentence error for the user.
 */
export async function startTestCluster(options: TestClusterOptions, runtime: TestRuntime): Promise<TestCluster> {
  skipDiskSyncs()
  const bundle = options.from === undefined ? undefined : await loadBundle(options.from)
  const hasRegistry = options.hasRegistry === true || options.registryPort !== undefined
  if (options.topics.length > 0 || hasRegistry || bundle !== undefined || options.security !== undefined)
    requirePlaintextListener(options.overrides)
  return await startInTemporaryData(data => startOnce(options, runtime, data, bundle))
}

async function startOnce(options: TestClusterOptions, runtime: TestRuntime, data: TemporaryData, bundle: TestBundle | undefined) {
  const { mainFolder, signal, exit } = runtime
  const internal = new InternalConnections()
  const threads = withExtraListeners(
    brokersInThreads(join(mainFolder, brokerThreadEntry), internal),
    options.extraListeners ?? [],
  )
  const outside = nodeEnv()
  const env = { ...outside, network: internal.wrap(outside.network) }
  const app = await openApp({
    brokers: options.brokers,
    port: options.port ?? 0,
    registryPort: options.registryPort ?? ((options.hasRegistry ?? bundle?.hasSchemas) ? 0 : undefined),
    registryNetwork: env.network,
    dataDirectory: data.folder,
    overrides: { ...propertiesForTests, ...options.overrides },
    security: options.security,
    httpApi: { ...options.httpApi, isTestCluster: true },
    open: undefined,
    door: 'browser',
    version: versionOf(mainFolder),
    runtime: `Node ${process.versions.node}`,
    mainFolder,
    secrets: sessionSecrets(),
    threads,
  }).catch((error: unknown) => {
    threads.discard()
    throw error
  })
  const host = app.cluster?.host as ClusterHost
  const state = new TestState({ app, host, env, bundle })
  // A restore is likely to follow a snapshot or another restore, so its broker threads load their code during the test.
  const prepareThreads = () => threads.prepare(host.shape.ports.length)
  app.api.attachTestCluster({
    handlers: testHandlers({ app, host, state, exit }),
    after: {
      'local.restartBroker': () => state.continueOffsets(),
      'snapshots.save': prepareThreads,
      'snapshots.restore': prepareThreads,
    },
  })
  let server: WebServer | undefined
  // The data is discarded, so the brokers need no clean shutdown.
  const kill = () => Promise.all([state.close(), host.kill()])
  async function stop(): Promise<void> {
    await kill()
    await Promise.all([server?.close(), app.close()])
    data.remove()
  }
  try {
    signal?.throwIfAborted()
    signal?.addEventListener('abort', () => void kill().catch(() => undefined))
    const starting = app.startCluster()
    starting.catch(() => undefined)
    if (options.ui) server = await openWebServer(options.uiPort ?? 0, mainFolder, app)
    await starting
    await state.prepare(options.topics.map(toTopicToCreate))
  } catch (error) {
    await stop()
    throw error
  }
  void removeOrphanedData()
  return { app, host, server, stop }
}

/** Loads the code for bundles lazily, so that other clusters start without it. Rejects with a one-line message for the user. */
async function loadBundle(from: string): Promise<TestBundle> {
  const path = resolve(from)
  const { readBundleContents, importBundle } = await import('../../app/import-bundle.ts')
  const { schemas, topics } = await readBundleContents(path)
  return {
    topics: new Set(topics.map(topic => topic.name)),
    hasSchemas: schemas.length > 0,
    import: (host, registryUrl, env) => importBundle(path, host, registryUrl, env),
  }
}
