import type { Timers } from '../../../kafka/env/clock.ts'
import { isInternalTopic } from '../../../kafka/model/internal-topics.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { deleteRecords } from '../../../kafka/protocol/messages/21-delete-records.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { Partition } from '../../replication/partition.ts'
import { handler, type Handler } from '../handler.ts'
import { findReplica, type PartitionDirectory } from '../partition-access.ts'

interface DeleteRecordsDeps extends PartitionDirectory {
  readonly timers: Timers
  /** The effective `cleanup.policy`. */
  cleanupPolicy(topic: string): readonly string[]
}

type PartitionResult = ResponseOf<typeof deleteRecords>['topics'][number]['partitions'][number]

/** A partition whose log start offset has moved to `offset` at the leader. The request waits until the live followers have caught up. */
interface PendingDeletion {
  readonly replica: Partition
  readonly leaderEpoch: number
  readonly offset: number
}

/** DeleteRecords v0-2 (RET-08, REPL-09). The `state` of each partition is a pending deletion, or a string: the name of an error. */
export function deleteRecordsHandler(deps: DeleteRecordsDeps): Handler<typeof deleteRecords> {
  return handler(deleteRecords, request => {
    const requested = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, offset }) => ({
        partitionIndex,
        state: startDeletion(deps, name, partitionIndex, offset),
      })),
    }))
    const allPartitions = requested.flatMap(topic => topic.partitions)
    // Store the new log start offsets, so that the records stay deleted after a crash.
    for (const partition of allPartitions) {
      if (typeof partition.state === 'string') continue
      const isFlushed = partition.state.replica.flushLogStartOffset()
      if (!isFlushed) partition.state = 'KAFKA_STORAGE_ERROR'
    }
    const pendingDeletions = allPartitions.flatMap(({ state }) => (typeof state === 'string' ? [] : [state]))
    const buildResponse = () => ({
      throttleTimeMs: 0,
      topics: requested.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, state }) => toPartitionResult(partitionIndex, state)),
      })),
    })
    if (pendingDeletions.length === 0) return buildResponse()
    const isFinished = () => pendingDeletions.every(deletion => checkDeletion(deletion) !== 'REQUEST_TIMED_OUT')
    const watchLists = pendingDeletions.map(deletion => deletion.replica.lowWatermarkMoved)
    return waitForPartitions(isFinished, watchLists, request.timeoutMs, deps.timers).then(buildResponse)
  })
}

function startDeletion(
  deps: DeleteRecordsDeps,
  topic: string,
  partition: number,
  offset: number,
): PendingDeletion | KafkaErrorName {
  const replica = findReplica(deps, { topic, topicId: '', partition, byId: false })
  if (replica === 'UNKNOWN_TOPIC_OR_PARTITION') return replica
  // Internal topics hold the state of the coordinators, so they are protected whatever their cleanup policy is.
  if (isInternalTopic(topic)) return 'INVALID_TOPIC_EXCEPTION'
  if (typeof replica === 'string') return replica
  // Only the leader may delete: -1 skips the check of the leader epoch, and `false` rules out followers.
  const refusal = replica.accessRefusal(-1, false)
  if (refusal !== undefined) return refusal
  if (isCompactedOnly(deps.cleanupPolicy(topic))) return 'POLICY_VIOLATION'
  const newStartOffset = replica.deleteRecordsBefore(offset)
  return typeof newStartOffset === 'string'
    ? newStartOffset
    : { replica, leaderEpoch: replica.leaderEpoch, offset: newStartOffset }
}

/** An empty policy does not count as compacted, because DeleteRecords is then the only way to make the log smaller. */
const isCompactedOnly = (policy: readonly string[]): boolean => policy.includes('compact') && !policy.includes('delete')

/** REQUEST_TIMED_OUT means that the deletion is still pending. The low watermark is the lowest log start offset of the live replicas. */
function checkDeletion({ replica, leaderEpoch, offset }: PendingDeletion): KafkaErrorName {
  if (replica.isOffline) return 'KAFKA_STORAGE_ERROR'
  if (!replica.isLeader || replica.leaderEpoch !== leaderEpoch) return 'NOT_LEADER_OR_FOLLOWER'
  return replica.lowWatermark >= offset ? 'NONE' : 'REQUEST_TIMED_OUT'
}

function toPartitionResult(partitionIndex: number, state: PendingDeletion | KafkaErrorName): PartitionResult {
  const error = typeof state === 'string' ? state : checkDeletion(state)
  const isDone = error === 'NONE' && typeof state !== 'string'
  return { partitionIndex, errorCode: errorCode(error), lowWatermark: isDone ? state.replica.lowWatermark : -1 }
}
