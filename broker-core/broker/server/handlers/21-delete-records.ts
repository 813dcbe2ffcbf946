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

/** A partition whose start has moved here, and must also move at the live followers. */
interface Waiting {
  readonly replica: Partition
  readonly leaderEpoch: number
  readonly offset: number
}

/** DeleteRecords v0-2: RET-08, REPL-09. */
export function deleteRecordsHandler(deps: DeleteRecordsDeps): Handler<typeof deleteRecords> {
  return handler(deleteRecords, request => {
    const requested = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, offset }) => ({
        partitionIndex,
        state: begin(deps, name, partitionIndex, offset),
      })),
    }))
    const all = requested.flatMap(topic => topic.partitions)
    for (const one of all)
      if (typeof one.state !== 'string' && !one.state.replica.flushLogStartOffset()) one.state = 'KAFKA_STORAGE_ERROR'
    const waiting = all.flatMap(({ state }) => (typeof state === 'string' ? [] : [state]))
    const answer = () => ({
      throttleTimeMs: 0,
      topics: requested.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, state }) => resultOf(partitionIndex, state)),
      })),
    })
    if (waiting.length === 0) return answer()
    const isOver = () => waiting.every(one => checkDeletion(one) !== 'REQUEST_TIMED_OUT')
    const lists = waiting.map(one => one.replica.lowWatermarkMoved)
    return waitForPartitions(isOver, lists, request.timeoutMs, deps.timers).then(answer)
  })
}

function begin(deps: DeleteRecordsDeps, topic: string, partition: number, offset: number): Waiting | KafkaErrorName {
  const replica = findReplica(deps, { topic, topicId: '', partition, byId: false })
  if (replica === 'UNKNOWN_TOPIC_OR_PARTITION') return replica
  // Coordinators store their state there, whatever the topic's policy says.
  if (isInternalTopic(topic)) return 'INVALID_TOPIC_EXCEPTION'
  if (typeof replica === 'string') return replica
  const refusal = replica.accessRefusal(-1, false)
  if (refusal !== undefined) return refusal
  if (isCompactedOnly(deps.cleanupPolicy(topic))) return 'POLICY_VIOLATION'
  const target = replica.deleteRecordsBefore(offset)
  return typeof target === 'string' ? target : { replica, leaderEpoch: replica.leaderEpoch, offset: target }
}

/** Without any policy, only this request can make the log smaller. */
const isCompactedOnly = (policy: readonly string[]): boolean => policy.includes('compact') && !policy.includes('delete')

function checkDeletion({ replica, leaderEpoch, offset }: Waiting): KafkaErrorName {
  if (replica.isOffline) return 'KAFKA_STORAGE_ERROR'
  if (!replica.isLeader || replica.leaderEpoch !== leaderEpoch) return 'NOT_LEADER_OR_FOLLOWER'
  return replica.lowWatermark >= offset ? 'NONE' : 'REQUEST_TIMED_OUT'
}

function resultOf(partitionIndex: number, state: Waiting | KafkaErrorName): PartitionResult {
  const error = typeof state === 'string' ? state : checkDeletion(state)
  const isDone = error === 'NONE' && typeof state !== 'string'
  return { partitionIndex, errorCode: errorCode(error), lowWatermark: isDone ? state.replica.lowWatermark : -1 }
}
