// Creates the `Workbench`: the services that the API's handlers share. `openWorkbench` loads the settings and connections, sets up a Kafka
// client for each connection, and sets up the monitors, which poll the clusters that are in use and store their lag history and timeline.
// A *connection* is a cluster's entry in the app, named by an id. The *local cluster* is the one whose brokers the app runs itself.
import { join, resolve } from 'node:path'
import { z } from 'zod'
import { createHash } from 'node:crypto'
import type { Notices } from '../base/notices.ts'
import type { AppInfo, ConnectionView } from '../contract/views/app.ts'
import type { ClusterHost } from '../local-cluster/cluster-host.ts'
import { readJsonFile, writeJsonFile } from '../settings/json-file.ts'
import type { SecretStore } from '../settings/secret-store.ts'
import type { AuditLog } from '../connections/audit-log.ts'
import { createWriteGuards } from './write-guards.ts'
import { localConnection, openConnections, openedConnection, type Connections } from '../connections/connections.ts'
import { createPracticeConnection } from './practice-connection.ts'
import type { OpenTarget } from '../connections/open-target.ts'
import { createReplicationThrottles, type ThrottledResources, type ThrottleStore } from '../admin/topics/replication-throttles.ts'
import type { StartWorker } from './workers/worker-process.ts'
import type { Once } from '../base/once.ts'
import type { ClientEnv } from '../../broker-core/client/client-options.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { localSaslCredentials } from '../local-cluster/security/secured-properties.ts'
import { clientSecurity } from '../connections/connection-secrets.ts'
import type { ClientSecurity } from '../connections/authentication/credentials.ts'
import { openClusterIds } from '../settings/cluster-ids.ts'
import { decoderFilesName, openDecoderFiles } from '../settings/decoder-files.ts'
import { openSettings } from '../settings/settings.ts'
import { connectionPins } from '../connections/connection-pins.ts'
import { connectionTunnels, type ConnectionTunnels } from '../connections/tunnels/connection-tunnels.ts'
import { openClusters } from '../connections/clusters.ts'
import { createConnectionMonitors, type ConnectionMonitor, type ConnectionMonitors } from '../sampling/connection-monitor.ts'
import { rebalanceLeadersAfterStart } from '../admin/brokers/preferred-leaders.ts'
import { openLagStore } from '../sampling/lag-history/lag-store.ts'
import { createYielder } from '../base/scheduling/async.ts'
import { createMetadataLogFinder } from '../storage-inspection/directories/known-directories.ts'
import { createTimelines, type Timelines } from '../monitoring/timeline/timelines.ts'
import type { ClusterReplaced } from '../base/cluster-replaced.ts'
import type { PollingLeases } from '../sampling/polling/polling-leases.ts'
import type { Time } from '../base/scheduling/time.ts'

export interface ApiOptions {
  /** Runs the local cluster. Undefined if the app has opened another cluster or a log directory instead. */
  readonly host: ClusterHost | undefined
  /** The URL of the local cluster's schema registry. */
  readonly registryUrl?: string | undefined
  /** Resolves when that registry has read the schemas of the brokers that are running now. */
  readonly waitForRegistry?: () => Promise<void>
  readonly notices: Notices
  /** The cluster or log directory that was named on the command line. */
  readonly open: OpenTarget | undefined
  readonly secrets: SecretStore
  readonly version: string
  /** Whether the UI is running in the desktop app or in a browser. */
  readonly door: AppInfo['door']
  readonly runtime: string
  readonly dataDirectory: string
  readonly startedAtMs: number
  /** The folder of the built entry points. */
  readonly mainFolder: string
  /** Default: worker processes run on the same Node as the app. */
  readonly startWorker?: StartWorker | undefined
  /** Opens the system's folder dialog, if there is one. */
  readonly chooseFolder?: (() => Promise<string | null>) | undefined
  /** The memory of the whole app. Default: that of this process. */
  readonly memoryBytes?: (() => number) | undefined
  /** Replaces the real clock and network of the workbench and its clients. Tunnels are then not used. */
  readonly env?: ClientEnv | undefined
}

/** What handlers can use without opening the workbench. A `Once` is a function that creates its value on the first call. */
export interface ApiContext extends ApiOptions, Time {
  readonly state: {
    /** Without a UI, the workbench only observes the cluster and never moves leaders by itself. */
    hasUi: boolean
    /** The groups that kept running while the last reset of a test cluster deleted their records. */
    emptiedGroups: ReadonlySet<string>
    /** Called when the local cluster's data has been replaced, for example by a reset. Unset until the workbench is open. */
    onReplaced?: (event: ClusterReplaced) => void
  }
  /** Tracks which connections are in use, and therefore have to be polled. */
  readonly leases: PollingLeases
  readonly workbench: Once<Workbench>
  readonly auditLog: Once<AuditLog>
  readonly reportProblem: (problem: string) => void
  /** Throws REFUSED if there is no local cluster. */
  readonly requireHost: () => ClusterHost
  /** Rejects while another change to the local cluster is running, because two could delete the last replicas of a partition. */
  readonly runExclusively: <T>(description: string, change: () => Promise<T>) => Promise<T>
}

/** The services that handlers share: settings, connections, their clients and their monitors. */
export interface Workbench extends ApiContext, Clients {
  readonly timelines: Timelines
  readonly monitors: ConnectionMonitors
  /** The replication throttles that the app has set for reassignments. */
  readonly throttles: ReturnType<typeof createReplicationThrottles>
  readonly nowMs: () => number
  /** Calls `close` when the workbench closes, or immediately if it is already closed. */
  readonly onClose: (close: () => unknown) => void
  /** Stops all running work and saves what has to be kept. */
  close(): Promise<void>
}

/** Creates the shared services, and starts polling the local cluster. A service that only a few handlers need is created by those. */
export async function openWorkbench(context: ApiContext): Promise<Workbench> {
  const { host, dataDirectory, reportProblem } = context
  const clients = openClients(context, await openDirectoryEnv(context.open))
  const { connections, tunnels, clusters } = clients
  const { timelines, monitors } = createMonitoring(context, clients)
  const throttleStore = openThrottleStore(join(dataDirectory, 'replication-throttles.json'), reportProblem)
  const throttles = createReplicationThrottles({ client: clusters.client, memory: throttleStore })
  const closers: (() => unknown)[] = []
  let isClosed = false
  const getOrStartLocalMonitor = () => monitors.of(localConnection)
  if (host !== undefined) getOrStartLocalMonitor()
  context.state.onReplaced = event => {
    // The new brokers may have other addresses, so the connection and its client are renewed.
    connections.localMoved(context.requireHost().bootstrap)
    void clusters.replace(localConnection, event)
    // The UI may have triggered a poll before the new brokers were running, so poll again once they are.
    void event.started.then(() => {
      if (!isClosed) getOrStartLocalMonitor().sampler.sampleNow()
    })
  }
  return {
    ...context,
    ...clients,
    timelines,
    monitors,
    throttles,
    nowMs: () => context.clock.nowMs(),
    onClose(close: () => unknown): void {
      if (isClosed) close()
      else closers.push(close)
    },
    async close(): Promise<void> {
      isClosed = true
      clients.stopWatchingFiles()
      throttles.stop()
      for (const service of [timelines, monitors, tunnels]) service.close()
      await Promise.all(closers.splice(0).map(close => close()))
      await clusters.close()
    },
  }
}

type Clients = ReturnType<typeof openClients>

/**
 * Opens the settings, the connections that are saved in them, and the Kafka clients of those connections (`clusters`). `directoryEnv` is
 * set if the app has opened a log directory. It lets a client read that directory as if it were a cluster.
 */
function openClients(context: ApiContext, directoryEnv: ClientEnv | undefined) {
  const { host, dataDirectory, open: openTarget, reportProblem } = context
  const settings = openSettings(join(dataDirectory, 'settings.json'), reportProblem, chooseOpenTabsKey(openTarget))
  const localAddresses = { localBootstrap: host?.bootstrap, localRegistry: context.registryUrl }
  const connections = openConnections({ settings, store: context.secrets, opened: openTarget, ...localAddresses })
  const securityOf = createSecurityLookup(connections, host)
  const tunnels = connectionTunnels(connections)
  const storedClusterIds = openClusterIds(dataDirectory, reportProblem)
  // Each connection is pinned to a cluster id, so that it cannot reach another cluster at the same address unnoticed.
  const pins = connectionPins({ connections, stored: storedClusterIds, localClusterId: () => host?.shape.clusterId })
  // The write guards reject changes on read-only connections, and record the others in the audit log.
  const writeGuards = createWriteGuards(connections, { add: entry => void context.auditLog().then(log => log.add(entry)) })
  const clusters = openClusters(
    connections,
    createClientEnvLookup(context.env, directoryEnv, tunnels),
    securityOf,
    pins,
    writeGuards.get,
  )
  // A client is closed when its connection has changed. The connection's tunnel may then be outdated too.
  clusters.onClosed(tunnels.refresh)
  // Another instance of the app may edit a connection, or accept a new cluster id for it.
  const stopWatchingSettings = settings.follow(() => {
    const changedConnections = connections.refresh()
    // `forget` closes the client, so that the next request creates one with the new settings.
    for (const connection of changedConnections) void clusters.forget(connection)
  })
  const stopWatchingClusterIds = storedClusterIds.watch(clusters.adoptAccepted)
  const stopWatchingFiles = () => {
    stopWatchingSettings()
    stopWatchingClusterIds()
  }
  const decoders = openDecoderFiles(join(dataDirectory, decoderFilesName), reportProblem)
  // The practice cluster is a second, temporary cluster that the app runs for learning.
  const practice = createPracticeConnection(connections, clusters)
  /** The brokers of a connection, if they run in this app, so that their files and requests can be read. */
  const hostOf = (connection: string) => (connection === localConnection ? host : practice.hostOf(connection))
  return {
    practice,
    hostOf,
    settings,
    decoders,
    connections,
    securityOf,
    tunnels,
    pins,
    writeGuards,
    clusters,
    stopWatchingFiles,
  }
}

const throttleFile = z.record(
  z.string().max(64),
  z.object({ topics: z.array(z.string().max(249)).max(10_000), brokers: z.array(z.number().int().min(0)).max(10_000) }),
)

/** Saves replication throttles to a file, so that the app can still remove them after a restart. Otherwise they would stay forever. */
function openThrottleStore(path: string, reportProblem: (problem: string) => void): ThrottleStore {
  let resources: ThrottledResources = readJsonFile(path, throttleFile, {}, reportProblem)
  return {
    read: () => resources,
    write(newResources) {
      resources = newResources
      writeJsonFile(path, newResources)
    },
  }
}

/** Sets up the monitors, which poll the clusters that are in use, and the timelines, which record their events. */
function createMonitoring(
  context: ApiContext,
  clients: Clients,
): { readonly timelines: Timelines; readonly monitors: ConnectionMonitors } {
  const { host, dataDirectory, open: openTarget, state, leases, clock, timers, reportProblem } = context
  const { clusters, connections, practice } = clients
  const nowMs = () => clock.nowMs()
  const findHistoryFolder = (folderName: string, connection: string) => {
    // A practice cluster keeps its history in its temporary directory, so that both are deleted together.
    const practiceDirectory = practice.hostOf(connection)?.shape.dataDirectory
    return practiceDirectory === undefined
      ? join(dataDirectory, folderName, historyName(connections.get(connection)))
      : join(practiceDirectory, folderName, connection)
  }
  // The timeline reads the files of the KRaft metadata log only for an opened log directory, and not for the local cluster.
  const noLocalCluster = undefined
  const timelines = createTimelines({
    folderOf: connection => findHistoryFolder('timeline', connection),
    hostOf: connection => (connection === localConnection ? host : undefined),
    metadataLogOf: createMetadataLogFinder(noLocalCluster, openTarget),
    nowMs,
    timers,
    reportProblem,
  })
  const monitors = createConnectionMonitors({
    clusters,
    clock,
    timers,
    lagStoreOf: connection =>
      openLagStore({ folder: findHistoryFolder('lag-history', connection), nowMs, reportProblem, pause: createYielder() }),
    isStopped: connection => connection === localConnection && isStopped(host),
    hasFaults: connection => connection === localConnection && hasActiveFaults(host),
    connections,
    leases,
    // Called when a connection's monitor starts.
    onBegin(connection, monitor) {
      timelines.begin(connection, monitor)
      if (connection !== localConnection || host === undefined) return
      pollWhenFaultsChange(host, monitor)
      if (state.hasUi) void rebalanceLeadersAfterStart(host, monitor)
    },
  })
  return { timelines, monitors }
}

/** Makes the effect of an injected fault visible without waiting for the next poll. */
function pollWhenFaultsChange(host: ClusterHost, { sampler }: ConnectionMonitor): void {
  const stopWatchingFaults = host.faults.watch(sampler.sampleNow)
  sampler.stopped.addEventListener('abort', stopWatchingFaults)
}

const hasActiveFaults = (host: ClusterHost | undefined): boolean => host?.faults.list().some(it => it.ended === null) === true

const isStopped = (host: ClusterHost | undefined): boolean => {
  const state = host?.view.value.state
  return state === 'stopping' || state === 'stopped'
}

/**
 * Returns the name under which a connection's history is stored. That is its id, except for a connection that was opened on the command
 * line: it has no permanent id, so a hash of its address or path is used.
 */
export function historyName({ id, kind, name, bootstrap }: Pick<ConnectionView, 'id' | 'kind' | 'name' | 'bootstrap'>): string {
  const address = kind === 'directory' ? name : bootstrap.join(',')
  return id.startsWith(openedConnection) ? createHash('sha256').update(address).digest('hex').slice(0, 16) : id
}

/**
 * A log directory is read with an ordinary Kafka client, through a simulated network that responds from the files. That code is large, so
 * it is imported on demand. Throws LogDirectoryError.
 */
async function openDirectoryEnv(openTarget: OpenTarget | undefined): Promise<ClientEnv | undefined> {
  if (openTarget?.kind !== 'directory') return undefined
  const { createDirectoryNetwork } = await import('../log-files/directory-network.ts')
  const env = nodeEnv()
  return { ...env, network: createDirectoryNetwork(openTarget.path, env) }
}

function createClientEnvLookup(
  injectedEnv: ClientEnv | undefined,
  directoryEnv: ClientEnv | undefined,
  tunnels: ConnectionTunnels,
): (connection: string) => ClientEnv {
  if (injectedEnv !== undefined) return () => injectedEnv
  const env = nodeEnv()
  return connection => {
    if (connection === openedConnection && directoryEnv !== undefined) return directoryEnv
    return { ...env, network: tunnels.network(connection) }
  }
}

/** Returns the key under which the UI's open tabs are saved. It depends on what the app was started with, so that each has its own tabs. */
function chooseOpenTabsKey(openTarget: OpenTarget | undefined): string {
  if (openTarget === undefined) return 'cluster'
  return openTarget.kind === 'directory' ? `folder ${resolve(openTarget.path)}` : 'other clusters'
}

/** The local cluster has its own SASL credentials if it requires authentication. Otherwise a connection's saved settings apply. */
const createSecurityLookup =
  (connections: Connections, host: ClusterHost | undefined) =>
  (id: string): ClientSecurity => {
    const sasl = id === localConnection ? localSaslCredentials(host?.shape.security) : undefined
    return sasl === undefined ? clientSecurity(connections.get(id).security, connections.secrets(id)) : { sasl }
  }
