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
import { repeatEvery, type Time } from '../base/scheduling/time.ts'

/** The clients, sampler and caches of a connection that is in use. */
export interface ConnectionMonitor {
  readonly client: KafkaClient
  /** The client for repeated requests that may be partly denied. It caches denials, and has a budget for Fetch requests. */
  readonly polling: KafkaClient
  /** The client for histograms, which get a smaller part of the budget for Fetch requests. */
  readonly histogramClient: KafkaClient
  readonly refusals: DenialCache
  readonly sampler: ClusterSampler
  /** The configs, sizes and start offsets of the topics. */
  readonly facts: TopicDetailsCache
  readonly lagStore: LagStore
}

export interface ConnectionMonitors {
  /** Starts sampling the connection, unless that is already running. Throws NOT_FOUND. */
  of(connection: string): ConnectionMonitor
  /** Returns the monitor if it is already running. */
  find(connection: string): ConnectionMonitor | undefined
  /** Clears the cached denials of all connections, because several may point to the same cluster. */
  forgetRefusals(): void
  close(): void
}

interface MonitorOptions extends Time {
  readonly clusters: Clusters
  readonly lagStoreOf: (connection: string) => LagStore
  /** True while the user has stopped the cluster of this connection. */
  readonly isStopped: (connection: string) => boolean
  readonly hasFaults: (connection: string) => boolean
  readonly connections: Pick<Connections, 'get' | 'list'>
  readonly leases: Pick<PollingLeases, 'isHeld'>
  /** Called when sampling starts for a connection. */
  readonly onBegin: (connection: string, monitor: ConnectionMonitor) => void
}

const demandCheckMs = 2_000

export function createConnectionMonitors(options: MonitorOptions): ConnectionMonitors {
  const { clusters, clock, timers, lagStoreOf, isStopped, hasFaults, connections, onBegin } = options
  const monitors = new Map<string, ConnectionMonitor>()
  const stopMonitor = (connection: string) => {
    monitors.get(connection)?.sampler.stop()
    monitors.delete(connection)
  }
  clusters.onClosed(stopMonitor)
  const all: ConnectionMonitors = {
    of(connection) {
      const known = monitors.get(connection)
      if (known !== undefined) return known
      const { kind } = connections.get(connection)
      const client = clusters.client(connection)
      const refusals = createDenialCache(() => clock.nowMs())
      const background = kind === 'foreign' ? createBackgroundClients(client) : () => client
      const polling = createPollingClient(background('monitoring'), refusals)
      const budget = new PollingBudget(clock)
      const sampler = startSampler({
        probe: createKafkaProbe(() => polling, refusals, budget),
        budget,
        clock,
        timers,
        isStopped: () => isStopped(connection),
        hasFaults: () => hasFaults(connection),
      })
      const lagStore = lagStoreOf(connection)
      sampler.onSample(lagStore.add)
      sampler.stopped.addEventListener('abort', lagStore.close)
      const facts = createTopicDetailsCache({ client: polling, sampler, clock, timers, hasConfigs: kind !== 'directory' })
      const monitor = { client, polling, histogramClient: background('histogram'), refusals, sampler, facts, lagStore }
      monitors.set(connection, monitor)
      onBegin(connection, monitor)
      return monitor
    },
    find: connection => monitors.get(connection),
    forgetRefusals() {
      for (const { refusals, facts, sampler } of monitors.values()) {
        refusals.forget()
        facts.expire()
        sampler.sampleNow()
      }
    },
    close() {
      stopChecking()
      for (const connection of [...monitors.keys()]) stopMonitor(connection)
    },
  }
  const stopChecking = repeatEvery(timers, demandCheckMs, createDemandCheck(options, all, stopMonitor))
  return all
}

/**
 * Another cluster is polled only while it is in use, or if it has background lag history. Its monitor is discarded in between, so that no
 * rate or line can span the pause.
 */
function createDemandCheck(
  { clusters, connections, leases }: MonitorOptions,
  monitors: ConnectionMonitors,
  stopMonitor: (connection: string) => void,
): () => void {
  // Retrying a wrong password unattended could lock the account.
  const rejected = new Set<string>()
  clusters.onClosed(connection => rejected.delete(connection))
  return () => {
    for (const { id, kind, backgroundLagHistory } of connections.list.value) {
      const sample = monitors.find(id)?.sampler.now.value
      if (sample?.failure?.kafkaError === 'SASL_AUTHENTICATION_FAILED') rejected.add(id)
      else if (sample !== undefined && sample.asOfMs > 0) rejected.delete(id)
      if (kind !== 'foreign' || leases.isHeld(id)) continue
      if (backgroundLagHistory === true && !rejected.has(id)) monitors.of(id)
      else stopMonitor(id)
    }
  }
}
