import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Clusters } from './clusters.ts'
import { startSampler } from '../sampling/cluster-sampler.ts'
import type { ClusterSampler } from '../sampling/cluster-sampler.ts'
import { kafkaProbe } from '../sampling/kafka-probe.ts'
import type { LagStore } from '../sampling/lag-store.ts'
import { topicFacts } from '../sampling/topic-facts.ts'
import type { CachedTopicFacts } from '../sampling/topic-facts.ts'

/** What is kept for a connection that is in use. */
export interface ConnectionMonitor {
  readonly client: KafkaClient
  readonly sampler: ClusterSampler
  readonly facts: CachedTopicFacts
  readonly lagStore: LagStore
}

export interface ConnectionMonitors {
  /** Starts sampling at the first call for a connection. Throws NOT_FOUND. */
  of(connection: string): ConnectionMonitor
  /** Starts nothing. */
  find(connection: string): ConnectionMonitor | undefined
  close(): void
}

interface MonitorOptions {
  readonly clusters: Clusters
  readonly nowMs: () => number
  readonly lagStoreOf: (connection: string) => LagStore
  /** True while the user has stopped the cluster of this connection. */
  readonly isStopped: (connection: string) => boolean
  /** Whether it is a log directory, which has no configurations. */
  readonly isDirectory: (connection: string) => boolean
  /** Called when sampling starts for a connection. */
  readonly onBegin: (connection: string, monitor: ConnectionMonitor) => void
}

export function connectionMonitors(options: MonitorOptions): ConnectionMonitors {
  const { clusters, nowMs, lagStoreOf, isStopped, isDirectory, onBegin } = options
  const monitors = new Map<string, ConnectionMonitor>()
  const leave = (connection: string) => {
    monitors.get(connection)?.sampler.stop()
    monitors.delete(connection)
  }
  clusters.onClosed(leave)
  return {
    of(connection) {
      const known = monitors.get(connection)
      if (known !== undefined) return known
      const client = clusters.client(connection)
      const sampler = startSampler({ probe: kafkaProbe(() => client), nowMs, isStopped: () => isStopped(connection) })
      const lagStore = lagStoreOf(connection)
      sampler.onSample(lagStore.add)
      const monitor = { client, sampler, facts: topicFacts(() => client, nowMs, !isDirectory(connection)), lagStore }
      monitors.set(connection, monitor)
      onBegin(connection, monitor)
      return monitor
    },
    find: connection => monitors.get(connection),
    close() {
      for (const connection of [...monitors.keys()]) leave(connection)
    },
  }
}
