// Starts and stops the background polling of each connection. A "monitor" bundles a connection's sampler, which polls its offsets and
// groups, with its clients and caches. A connection of the kind `foreign` is a real remote cluster, as opposed to the built-in one or an
// opened log directory, so its background traffic is limited.
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import type { Clusters } from '../connections/clusters.ts'
import { startSampler, type ClusterSampler } from './cluster-sampler.ts'
import { createKafkaProbe } from './polling/kafka-probe.ts'
import type { LagStore } from './lag-history/lag-store.ts'
import { PollingBudget } from './polling/polling-budget.ts'
import { createPollingClient } from './polling/polling-client.ts'
import { createDenialCache, type DenialCache } from './polling/denial-cache.ts'
import { createTopicDetailsCache, type TopicDetailsCache } from './topics/topic-details-cache.ts'
import type { Connections } from '../connections/connections.ts'
import type { PollingLeases } from './polling/polling-leases.ts'
import { createBackgroundClients } from '../records/reading/background-reads.ts'
import { toFailure } from '../base/failures.ts'
import { repeatEvery, type Time } from '../base/scheduling/time.ts'

/** The clients, sampler and caches of a connection that is in use. */
export interface ConnectionMonitor {
  readonly client: KafkaClient
  /** The client for repeated requests. It leaves out the resources that ACLs have recently denied, and limits its Fetch traffic. */
  readonly polling: KafkaClient
  /** The client for histograms. Its limit on Fetch traffic is lower than that of `polling`. */
  readonly histogramClient: KafkaClient
  /** The requests that ACLs have denied, so that they are not repeated at every poll. */
  readonly denials: DenialCache
  readonly sampler: ClusterSampler
  /** The configs, sizes and start offsets of the topics. */
  readonly topicDetails: TopicDetailsCache
  /** The stored lag history. */
  readonly lagStore: LagStore
}

export interface ConnectionMonitors {
  /** Starts sampling the connection, unless that is already running. Throws NOT_FOUND. */
  of(connection: string): ConnectionMonitor
  /** Returns the monitor if it is already running. */
  find(connection: string): ConnectionMonitor | undefined
  /** Clears the cached denials of all connections, because several may point to the same cluster. */
  forgetDenials(): void
  close(): void
}

interface MonitorOptions extends Time {
  readonly clusters: Clusters
  readonly lagStoreOf: (connection: string) => LagStore
  /** True while the user has stopped the cluster of this connection. */
  readonly isStopped: (connection: string) => boolean
  /** True while the user is injecting faults, such as slow responses, into the cluster of this connection. */
  readonly hasFaults: (connection: string) => boolean
  readonly connections: Pick<Connections, 'get' | 'list'>
  /** Each call or stream that uses a connection holds a lease on it. */
  readonly leases: Pick<PollingLeases, 'isHeld'>
  /** Called when sampling starts for a connection. */
  readonly onBegin: (connection: string, monitor: ConnectionMonitor) => void
}

/** How often the monitors of remote clusters are checked, to stop those that nobody needs. */
const demandCheckMs = 2_000

export function createConnectionMonitors(options: MonitorOptions): ConnectionMonitors {
  const { clusters, timers, onBegin } = options
  const monitors = new Map<string, ConnectionMonitor>()
  const stopMonitor = (connection: string) => {
    monitors.get(connection)?.sampler.stop()
    monitors.delete(connection)
  }
  clusters.onClosed(stopMonitor)
  const connectionMonitors: ConnectionMonitors = {
    of(connection) {
      const runningMonitor = monitors.get(connection)
      if (runningMonitor !== undefined) return runningMonitor
      const monitor = startMonitor(connection, options)
      monitors.set(connection, monitor)
      onBegin(connection, monitor)
      return monitor
    },
    find: connection => monitors.get(connection),
    forgetDenials() {
      for (const { denials, topicDetails, sampler } of monitors.values()) {
        denials.forget()
        topicDetails.expire()
        sampler.sampleNow()
      }
    },
    close() {
      stopDemandChecks()
      for (const connection of [...monitors.keys()]) stopMonitor(connection)
    },
  }
  const stopDemandChecks = repeatEvery(timers, demandCheckMs, createDemandCheck(options, connectionMonitors, stopMonitor))
  return connectionMonitors
}

/** Creates the clients and caches of a connection, and starts its sampler. */
function startMonitor(connection: string, options: MonitorOptions): ConnectionMonitor {
  const { clusters, clock, timers, lagStoreOf, isStopped, hasFaults, connections } = options
  const { kind } = connections.get(connection)
  const isRemote = kind === 'foreign'
  const isLogDirectory = kind === 'directory'

  const client = clusters.client(connection)
  const denials = createDenialCache(() => clock.nowMs())
  // A background client limits the bytes that it fetches. Only a remote cluster needs that, so the others use their normal client.
  const getBackgroundClient = isRemote ? createBackgroundClients(client) : () => client
  const pollingClient = createPollingClient(getBackgroundClient('monitoring'), denials)

  const pollingBudget = new PollingBudget(clock)
  const sampler = startSampler({
    probe: createKafkaProbe(() => pollingClient, denials, pollingBudget),
    budget: pollingBudget,
    clock,
    timers,
    isStopped: () => isStopped(connection),
    hasFaults: () => hasFaults(connection),
  })
  const lagStore = lagStoreOf(connection)
  sampler.onSample(lagStore.add)
  sampler.stopped.addEventListener('abort', lagStore.close)

  const topicDetails = createTopicDetailsCache({ client: pollingClient, sampler, clock, timers, hasConfigs: !isLogDirectory })
  return {
    client,
    polling: pollingClient,
    histogramClient: getBackgroundClient('histogram'),
    denials,
    sampler,
    topicDetails,
    lagStore,
  }
}

/**
 * Returns a periodic check that starts and stops monitors. A remote cluster is polled only while it is in use, or if background lag
 * history is turned on for it. Otherwise its monitor is discarded, so that no rate or chart can span a time without polls.
 */
function createDemandCheck(
  { clusters, connections, leases }: MonitorOptions,
  monitors: ConnectionMonitors,
  stopMonitor: (connection: string) => void,
): () => void {
  // These connections are not polled in the background, because retrying a wrong password unattended could lock the account.
  const failedAuthentications = new Set<string>()
  clusters.onClosed(connection => failedAuthentications.delete(connection))
  const trackAuthentication = (connection: string) => {
    const latestSample = monitors.find(connection)?.sampler.now.value
    if (latestSample === undefined) return
    // `asOfMs` is the time of the last successful poll, or 0 if there has been none.
    const hasEverSucceeded = latestSample.asOfMs > 0
    if (latestSample.failure?.kafkaError === 'SASL_AUTHENTICATION_FAILED') failedAuthentications.add(connection)
    else if (hasEverSucceeded) failedAuthentications.delete(connection)
  }
  const tryStartMonitor = (connection: string) => {
    try {
      // `of` starts the monitor unless it is already running.
      monitors.of(connection)
    } catch (error) {
      // The password is missing, or the keychain has not released it yet. The next check tries again.
      if (toFailure(error).code === 'BUG') throw error
    }
  }
  return () => {
    for (const { id, kind, backgroundLagHistory } of connections.list.value) {
      trackAuthentication(id)
      const isUnusedRemoteCluster = kind === 'foreign' && !leases.isHeld(id)
      if (!isUnusedRemoteCluster) continue
      const needsBackgroundPolling = backgroundLagHistory === true && !failedAuthentications.has(id)
      if (needsBackgroundPolling) tryStartMonitor(id)
      else stopMonitor(id)
    }
  }
}
