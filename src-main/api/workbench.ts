// The *workbench* is the set of services that the API's handlers share. A *connection* is a cluster or log directory that the app can show,
// such as `local` for the built-in cluster, which `host` runs. A connection that is in use has a *monitor*, whose sampler polls the cluster.
// The *practice* connection belongs to a second, temporary cluster in this app.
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
import { createConnectionMonitors, type ConnectionMonitors } from '../sampling/connection-monitor.ts'
import { rebalanceLeadersAfterStart } from '../admin/brokers/preferred-leaders.ts'
import { openLagStore } from '../sampling/lag-history/lag-store.ts'
import { createYielder } from '../base/scheduling/async.ts'
import { metadataDirectory } from '../storage-inspection/directories/known-directories.ts'
import { createTimelines, type Timelines } from '../monitoring/timeline/timelines.ts'
import type { ClusterReplaced } from '../base/cluster-replaced.ts'
import type { PollingLeases } from '../sampling/polling/polling-leases.ts'
import type { Time } from '../base/scheduling/time.ts'

export interface ApiOptions {
  /** The local cluster. Undefined if the app has opened another cluster or a log directory instead. */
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
  /** The time and the network of the workbench and its clients, which then use no tunnels. Default: the real ones. */
  readonly env?: ClientEnv | undefined
}

/** What handlers can use without opening the workbench. */
export interface ApiContext extends ApiOptions, Time {
  readonly state: {
    /** Without a UI, the workbench only observes the cluster and never moves leaders by itself. */
    hasUi: boolean
    /** The groups that were running during the last reset of a test cluster. */
    emptiedGroups: ReadonlySet<string>
    /** Set by the workbench, which passes the event on to its services. */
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
export interface Workbench extends ApiContext, ReturnType<typeof openClients> {
  readonly timelines: Timelines
  readonly monitors: ConnectionMonitors
  readonly throttles: ReturnType<typeof createReplicationThrottles>
  readonly nowMs: () => number
  /** Calls `close` when the workbench closes, or immediately if it is already closed. */
  readonly onClose: (close: () => unknown) => void
  /** Stops all running work and saves what has to be kept. */
  close(): Promise<void>
}

/** Starts sampling the local cluster. Services that only some handlers need are created by those handlers, with `oncePer`. */
export async function openWorkbench(context: ApiContext): Promise<Workbench> {
  const { host, dataDirectory, reportProblem } = context
  const clients = openClients(context, await openDirectoryEnv(context.open))
  const { connections, tunnels, clusters } = clients
  const { timelines, monitors } = watchClusters(context, clients)
  const throttleStore = openThrottleStore(join(dataDirectory, 'replication-throttles.json'), reportProblem)
  const throttles = createReplicationThrottles({ client: clusters.client, memory: throttleStore })
  const closers: (() => unknown)[] = []
  let isClosed = false
  // The first access to a monitor starts it.
  if (host !== undefined) monitors.of(localConnection)
  context.state.onReplaced = event => {
    connections.localMoved(context.requireHost().bootstrap)
    void clusters.replace(localConnection, event)
    // A window may have started the new monitor while the brokers were still starting.
    void event.started.then(() => {
      if (!isClosed) monitors.of(localConnection).sampler.sampleNow()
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
      clients.stopFollowing()
      throttles.stop()
      for (const service of [timelines, monitors, tunnels]) service.close()
      await Promise.all(closers.splice(0).map(close => close()))
      await clusters.close()
    },
  }
}

const throttleFile = z.record(
  z.string().max(64),
  z.object({ topics: z.array(z.string().max(249)).max(10_000), brokers: z.array(z.number().int().min(0)).max(10_000) }),
)

/** Stores the throttles of all connections, because a forgotten one would slow replication down forever. */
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

/** Samples the clusters that are in use, and stores their lag history and timeline. */
function watchClusters(
  { host, dataDirectory, open: openTarget, state, leases, clock, timers, reportProblem }: ApiContext,
  { clusters, connections, practice }: ReturnType<typeof openClients>,
): { readonly timelines: Timelines; readonly monitors: ConnectionMonitors } {
  const nowMs = () => clock.nowMs()
  const folderOf = (folderName: string, connection: string) => {
    // The history of a practice cluster is deleted with its temporary directory.
    const practiceDirectory = practice.hostOf(connection)?.shape.dataDirectory
    return practiceDirectory === undefined
      ? join(dataDirectory, folderName, historyName(connections.get(connection)))
      : join(practiceDirectory, folderName, connection)
  }
  const timelines = createTimelines({
    folderOf: connection => folderOf('timeline', connection),
    hostOf: connection => (connection === localConnection ? host : undefined),
    metadataLogOf: metadataDirectory(undefined, openTarget),
    nowMs,
    timers,
    reportProblem,
  })
  const monitors = createConnectionMonitors({
    clusters,
    clock,
    timers,
    lagStoreOf: connection =>
      openLagStore({ folder: folderOf('lag-history', connection), nowMs, reportProblem, pause: createYielder() }),
    isStopped: connection => connection === localConnection && isStopped(host),
    hasFaults: connection => connection === localConnection && hasActiveFaults(host),
    connections,
    leases,
    onBegin(connection, monitor) {
      timelines.begin(connection, monitor)
      if (connection !== localConnection || host === undefined) return
      const stopWatchingFaults = host.faults.watch(monitor.sampler.sampleNow)
      monitor.sampler.stopped.addEventListener('abort', stopWatchingFaults)
      if (state.hasUi) void rebalanceLeadersAfterStart(host, monitor)
    },
  })
  return { timelines, monitors }
}

const hasActiveFaults = (host: ClusterHost | undefined): boolean => host?.faults.list().some(it => it.ended === null) === true

const isStopped = (host: ClusterHost | undefined): boolean => {
  const state = host?.view.value.state
  return state === 'stopping' || state === 'stopped'
}

/** A connection that was opened on the command line has no permanent id, so its history is stored under a hash of its address or path. */
export function historyName({ id, kind, name, bootstrap }: Pick<ConnectionView, 'id' | 'kind' | 'name' | 'bootstrap'>): string {
  const address = kind === 'directory' ? name : bootstrap.join(',')
  return id.startsWith(openedConnection) ? createHash('sha256').update(address).digest('hex').slice(0, 16) : id
}

/** Opens the settings, the connections in them and their clients. All three pick up changes that other running instances save. */
function openClients(context: ApiContext, directoryEnv: ClientEnv | undefined) {
  const { host, dataDirectory, open: openTarget, reportProblem } = context
  const settings = openSettings(join(dataDirectory, 'settings.json'), reportProblem, nameTabStore(openTarget))
  const localAddresses = { localBootstrap: host?.bootstrap, localRegistry: context.registryUrl }
  const connections = openConnections({ settings, store: context.secrets, opened: openTarget, ...localAddresses })
  const securityOf = createSecurityLookup(connections, host)
  const tunnels = connectionTunnels(connections)
  const storedClusterIds = openClusterIds(dataDirectory, reportProblem)
  // A pin is the cluster id that a connection must stay on.
  const pins = connectionPins({ connections, stored: storedClusterIds, localClusterId: () => host?.shape.clusterId })
  const writeGuards = createWriteGuards(connections, { add: entry => void context.auditLog().then(log => log.add(entry)) })
  const clusters = openClusters(
    connections,
    createClientEnvLookup(context.env, directoryEnv, tunnels),
    securityOf,
    pins,
    writeGuards.get,
  )
  clusters.onClosed(tunnels.refresh)
  const stopFollowingSettings = settings.follow(() => {
    for (const id of connections.refresh()) void clusters.forget(id)
  })
  const stopFollowingIds = storedClusterIds.watch(clusters.adoptAccepted)
  const stopFollowing = () => {
    stopFollowingSettings()
    stopFollowingIds()
  }
  const decoders = openDecoderFiles(join(dataDirectory, decoderFilesName), reportProblem)
  const practice = createPracticeConnection(connections, clusters)
  /** The brokers of a connection, if they run in this app, so that their files and requests can be read. */
  const hostOf = (connection: string) => (connection === localConnection ? host : practice.hostOf(connection))
  return { practice, hostOf, settings, decoders, connections, securityOf, tunnels, pins, writeGuards, clusters, stopFollowing }
}

/** A log directory is read through a simulated network, whose code includes the coordinators. Throws LogDirectoryError. */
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

/** Instances of the app that show different targets store their tabs separately. */
function nameTabStore(openTarget: OpenTarget | undefined): string {
  if (openTarget === undefined) return 'cluster'
  return openTarget.kind === 'directory' ? `folder ${resolve(openTarget.path)}` : 'other clusters'
}

const createSecurityLookup =
  (connections: Connections, host: ClusterHost | undefined) =>
  (id: string): ClientSecurity => {
    const sasl = id === localConnection ? localSaslCredentials(host?.shape.security) : undefined
    return sasl === undefined ? clientSecurity(connections.get(id).security, connections.secrets(id)) : { sasl }
  }
