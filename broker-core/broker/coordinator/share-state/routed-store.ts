import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { CoordinatorMetadata } from '../ports.ts'
import { partitionFor } from '../runtime/partitioner.ts'
import { Pauses } from '../runtime/pauses.ts'
import { shareKey, shareStateTopic } from './share-key.ts'
import type { SharePartitionId, ShareStateStore, StoreAnswer } from './store.ts'

interface RoutedStoreOptions {
  readonly clock: Clock
  readonly timers: Timers
  readonly metadata: CoordinatorMetadata
  /** Requests the creation of `__share_group_state`, and waits briefly for it. */
  createTopic(): Promise<unknown>
  /** Returns the store of the share coordinator on the given broker. */
  storeAt(nodeId: number): ShareStateStore
}

const retryTimeoutMs = 10_000
const firstPauseMs = 5
const longestPauseMs = 250
const noCoordinator = -1

const retriableErrors: ReadonlySet<KafkaErrorName> = new Set([
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_COORDINATOR',
])

/**
 * Creates a store for the state of share partitions (KIP-932) that forwards each call to the partition's current share coordinator.
 * A call is retried with exponential backoff until it succeeds, `retryTimeoutMs` has passed, or the store is closed.
 */
export function routedStore(options: RoutedStoreOptions): ShareStateStore & { close(): void } {
  const { clock, metadata, timers } = options
  // Closing `pauses` ends all waits at once, so `pauses.isClosed` also means that this store is closed.
  const pauses = new Pauses(timers)

  async function callWithRetries<Value>(id: SharePartitionId, run: (store: ShareStateStore) => Promise<StoreAnswer<Value>>) {
    const deadlineMs = clock.monotonicMs() + retryTimeoutMs
    for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
      if (!pauses.isClosed && metadata.topic(shareStateTopic) === undefined) await options.createTopic()
      const nodeId = pauses.isClosed ? noCoordinator : findCoordinator(id, metadata)
      const response: StoreAnswer<Value> =
        nodeId < 0 ? { error: 'COORDINATOR_NOT_AVAILABLE' } : await run(options.storeAt(nodeId))
      if (pauses.isClosed || !isRetriable(response.error, id, metadata) || clock.monotonicMs() >= deadlineMs) return response
      await pauses.wait(pauseMs)
    }
  }

  return {
    read: (id, leaderEpoch) => callWithRetries(id, store => store.read(id, leaderEpoch)),
    write: (id, change) => callWithRetries(id, store => store.write(id, change)),
    initialize: (id, start) => callWithRetries(id, store => store.initialize(id, start)),
    summary: id => callWithRetries(id, store => store.summary(id)),
    delete: id => callWithRetries(id, store => store.delete(id)),
    close: () => pauses.close(),
  }
}

/** The coordinator is the leader of the `__share_group_state` partition that the share partition's key hashes to. */
function findCoordinator(id: SharePartitionId, metadata: CoordinatorMetadata): number {
  const topic = metadata.topic(shareStateTopic)
  return (topic && metadata.partitionLeader(shareStateTopic, partitionFor(shareKey(id), topic.partitionCount))) ?? noCoordinator
}

function isRetriable(error: KafkaErrorName, { partition, topicId }: SharePartitionId, metadata: CoordinatorMetadata): boolean {
  // If this broker knows the partition, the coordinator has probably not learned of it yet.
  if (error === 'UNKNOWN_TOPIC_OR_PARTITION') return partition < (metadata.topicById(topicId)?.partitionCount ?? 0)
  return retriableErrors.has(error)
}
