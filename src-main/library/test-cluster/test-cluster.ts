// Starts a throwaway cluster for automated tests: the whole app without a window, with its brokers in threads and its data in a temporary
// directory.
import { join } from 'node:path'
import { skipDiskSyncs } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import type { HttpApiOptions } from '../../api/control/http-api.ts'
import type { WebServer } from '../../api/web/web-server.ts'
import { type ResolvedProject, resolveProject } from '../../startup/project-options.ts'
import { openApp, type RunningApp } from '../../startup/running-app.ts'
import type { ServeOptions } from '../../startup/serve-options.ts'
import { openWebServer } from '../../startup/web-server.ts'
import { versionOf } from '../../base/process/installation.ts'
import { brokersInThreads, brokerThreadEntry } from '../../local-cluster/brokers/broker-thread.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { InternalConnections } from '../../local-cluster/security/internal-connections.ts'
import { removeOrphanedData, startInTemporaryData, type TemporaryData } from '../../local-cluster/data/temporary-data.ts'
import { sessionSecrets } from '../../settings/secret-store.ts'
import type { ExtraListener } from '../../local-cluster/extra-listeners.ts'
import { requirePlaintextListener } from './option-errors.ts'
import { testHandlers } from './test-handlers.ts'
import { propertiesForTests } from './test-properties.ts'
import { TestState } from './test-state.ts'

/** A free port is chosen for each port that is undefined. */
export interface TestClusterOptions
  extends Pick<ServeOptions, 'brokers' | 'topics' | 'overrides' | 'ui'>,
    Partial<Pick<ServeOptions, 'port' | 'uiPort' | 'registryPort' | 'security' | 'containers' | 'file' | 'from'>> {
  /** If undefined, a schema registry is started only if the file or the bundle has schemas. */
  readonly hasRegistry?: boolean | undefined
  readonly httpApi?: HttpApiOptions
  readonly registryHost?: string | undefined
  readonly extraListeners?: readonly ExtraListener[]
}

export interface TestRuntime {
  /** The build folder that contains the entry points of the threads. */
  readonly mainFolder: string
  /** Cancels the startup, and kills the brokers. */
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

const anyFreePort = 0

/**
 * Starts the cluster of `startCluster` or `serve --ephemeral`, in a temporary directory and a thread of its own. Rejects with a
 * one-sentence error for the user.
 */
export async function startTestCluster(requested: TestClusterOptions, runtime: TestRuntime): Promise<TestCluster> {
  skipDiskSyncs()
  const options = await resolveProject({ ...requested, isEphemeral: true })
  const isRegistryRequested = options.hasRegistry === true || options.registryPort !== undefined
  // Each of these options makes Brokerbench connect to the brokers itself, which it does without credentials.
  const needsOwnClient = options.contents?.isEmpty === false || isRegistryRequested || options.security !== undefined
  if (needsOwnClient) requirePlaintextListener(options.overrides)
  return await startInTemporaryData(data => startOnce(options, runtime, data))
}

/** One attempt to start. It is repeated in a new directory if a port was taken. */
async function startOnce(options: TestClusterOptions & ResolvedProject, runtime: TestRuntime, data: TemporaryData) {
  const { mainFolder, signal, exit } = runtime
  // The brokers recognize the cluster's own connections, so that a test's ACLs and quotas do not apply to them.
  const internalConnections = new InternalConnections()
  const threads = brokersInThreads(join(mainFolder, brokerThreadEntry), internalConnections)
  const env = createInternalEnv(internalConnections)
  const app = await openApp({
    brokers: options.brokers,
    port: options.port ?? anyFreePort,
    registryPort: options.registryPort ?? (options.hasRegistry ? anyFreePort : undefined),
    registryHost: options.registryHost,
    registryNetwork: env.network,
    dataDirectory: data.folder,
    project: options.project,
    contents: options.contents,
    isEphemeral: true,
    overrides: { ...propertiesForTests, ...options.overrides },
    security: options.security,
    containers: options.containers,
    extraListeners: options.extraListeners,
    httpApi: { ...options.httpApi, isTestCluster: true },
    open: undefined,
    // The UI, if there is one, runs in a browser rather than in the desktop app.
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
  const state = new TestState({ app, host, env, contents: options.contents })
  // Restoring a snapshot needs new broker threads. After a save or a restore, they are started in advance to make the next restore fast.
  const prepareThreads = () => threads.prepare(host.shape.ports.length)
  app.api.attachTestCluster({
    handlers: testHandlers({ app, host, state, exit }),
    // These hooks run after the named calls. A restarted broker must be told again at which offsets the last reset left the partitions.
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
    // The promise is awaited below. This only prevents an unhandled rejection while the web server is opening.
    starting.catch(() => undefined)
    if (options.ui) server = await openWebServer(options.uiPort ?? anyFreePort, mainFolder, app)
    await starting
    await state.prepare()
  } catch (error) {
    await stop()
    throw error
  }
  // Cleans up the temporary directories that earlier processes have left behind.
  void removeOrphanedData()
  return { app, host, server, stop }
}

/** Returns an environment whose connections count as the cluster's own. */
function createInternalEnv(internalConnections: InternalConnections) {
  const env = nodeEnv()
  return { ...env, network: internalConnections.wrap(env.network) }
}
