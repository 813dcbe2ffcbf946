// Collects the state of each topic for the diagnosis: its min.insync.replicas, and the leader, replicas and ISR of its partitions.
// Replicas that a reassignment is adding are left out, because they are not expected to be in sync yet.
// Example: orders-0 has the replicas 1, 2 and 4, of which 4 is being added, and the ISR 1 and 2. Its state has the replicas 1 and 2.
import { listReassignments } from '../../../broker-core/client/admin/reassignments.ts'
import {
  type ClusterMetadata,
  isStoredOnOtherBroker,
  type TopicMetadata,
} from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { ConnectionView } from '../../contract/views/app.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { toPartitionKey } from '../../sampling/polling/probe.ts'
import { countReplicas } from '../../sampling/topics/replica-counts.ts'
import type { TopicState } from '../cluster/cluster-state.ts'
import { cachedRequest } from './cached-request.ts'

interface Sources {
  /** The kind `directory` is log files that were opened without a broker. */
  readonly kind: ConnectionView['kind']
  /** Polls the cluster in the background, and caches topic configs. */
  readonly monitor: ConnectionMonitor
  readonly nowMs: () => number
}

/** The ids of the replicas that reassignments are adding, by partition key. */
type AddingReplicas = ReadonlyMap<string, readonly number[]>

/** In a large cluster, the states are reused for this long, unless the metadata changes. */
const topicsFreshMs = 30_000

export class TopicStateCollector {
  readonly #sources: Sources
  readonly #fetchAddingReplicas: () => Promise<AddingReplicas>
  /** The last result of `collect`, and the metadata that it was built from. */
  #last:
    | { readonly metadata: ClusterMetadata['topics']; readonly atMs: number; readonly states: readonly TopicState[] }
    | undefined

  constructor(sources: Sources) {
    const { client, polling: pollingClient, sampler } = sources.monitor
    const signal = sampler.stopped
    this.#sources = sources
    this.#fetchAddingReplicas = cachedRequest<AddingReplicas>(
      { time: client.env, maxAgeMs: 2_000, fallback: new Map() },
      async () => {
        const reassignments = await listReassignments(pollingClient, { signal, timeoutMs: 3_000 })
        return new Map(reassignments.map(it => [toPartitionKey(it.topic, it.partition), it.addingReplicas]))
      },
    )
  }

  async collect({ topics }: ClusterMetadata): Promise<readonly TopicState[]> {
    const { kind, monitor, nowMs } = this.#sources
    const last = this.#last
    const isLargeCluster = monitor.sampler.budget.isLimited
    const isReusable = isLargeCluster && last?.metadata === topics && Math.abs(nowMs() - last.atMs) < topicsFreshMs
    if (isReusable) return last.states
    // A replica that is being added is out of sync. So if all replicas are in sync, the reassignments need not be requested.
    const mayBeReassigning = countReplicas(topics).underReplicated > 0 && kind !== 'directory'
    const addingByPartition = mayBeReassigning ? await this.#fetchAddingReplicas() : undefined
    const states = [...topics.values()].map(topic => this.#toTopicState(topic, addingByPartition))
    this.#last = { metadata: topics, atMs: nowMs(), states }
    return states
  }

  #toTopicState({ name, partitions }: TopicMetadata, addingByPartition: AddingReplicas | undefined): TopicState {
    const { topicDetails } = this.#sources.monitor
    // An opened log directory has only the partitions of its own broker.
    const presentPartitions = partitions.some(isStoredOnOtherBroker)
      ? partitions.filter(it => !isStoredOnOtherBroker(it))
      : partitions
    const withoutAddingReplicas = (state: (typeof presentPartitions)[number]) => {
      const addingIds = addingByPartition?.get(toPartitionKey(name, state.partition))
      return addingIds === undefined ? state : { ...state, replicas: state.replicas.filter(id => !addingIds.includes(id)) }
    }
    return {
      name,
      minInSync: topicDetails.minInSync(name),
      isMinIsrCapped: topicDetails.isMinIsrCapped,
      partitions: (addingByPartition?.size ?? 0) === 0 ? presentPartitions : presentPartitions.map(withoutAddingReplicas),
    }
  }
}
