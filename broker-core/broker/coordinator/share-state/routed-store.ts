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
  /** Requests `__share_group_state`, and waits a moment for it. */
  createTopic(): Promise<unknown>
  storeAt(nodeId: number): ShareStateStore
}

const retryTimeoutMs = 10_000
const firstPauseMs = 5
const longestPauseMs = 250

const passingErrors: ReadonlySet<KafkaErrorName> = new Set([
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_COORDINATOR',
])

/** Sends each call to the broker that coordinates its share partition now. */
export function routedStore(options: RoutedStoreOptions): ShareStateStore & { close(): void } {
  const { clock, metadata, timers } = options
  const pauses = new Pauses(timers)

  async function call<Value>(id: SharePartitionId, run: (store: ShareStateStore) => Promise<StoreAnswer<Value>>) {
    const deadlineMs = clock.monotonicMs() + retryTimeoutMs
    for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
      if (!pauses.isClosed && metadata.topic(shareStateTopic) === undefined) await options.createTopic()
      const nodeId = pauses.isClosed ? -1 : coordinatorOf(id, metadata)
      const answer: StoreAnswer<Value> = nodeId < 0 ? { error: 'COORDINATOR_NOT_AVAILABLE' } : await run(options.storeAt(nodeId))
      if (pauses.isClosed || !mayPass(answer.error, id, metadata) || clock.monotonicMs() >= deadlineMs) return answer
      await pauses.wait(pauseMs)
    }
  }

  return {
    read: (id, leaderEpoch) => call(id, store => store.read(id, leaderEpoch)),
    write: (id, change) => call(id, store => store.write(id, change)),
    initialize: (id, start) => call(id, store => store.initialize(id, start)),
    summary: id => call(id, store => store.summary(id)),
    delete: id => call(id, store => store.delete(id)),
    close: () => pauses.close(),
  }
}

function coordinatorOf(id: SharePartitionId, metadata: CoordinatorMetadata): number {
  const topic = metadata.topic(shareStateTopic)
  return (topic && metadata.partitionLeader(shareStateTopic, partitionFor(shareKey(id), topic.partitionCount))) ?? -1
}

/** The coordinator may learn of a new partition later than this broker. */
function mayPass(error: KafkaErrorName, { partition, topicId }: SharePartitionId, metadata: CoordinatorMetadata): boolean {
  if (error === 'UNKNOWN_TOPIC_OR_PARTITION') return partition < (metadata.topicById(topicId)?.partitionCount ?? 0)
  return passingErrors.has(error)
}
