import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetForLeaderEpoch } from '../../../kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { handler, type Handler } from '../handler.ts'
import { findReplica, type PartitionDirectory } from '../partition-access.ts'

type PartitionRequest = RequestOf<typeof offsetForLeaderEpoch>['topics'][number]['partitions'][number]
type EpochEnd = ResponseOf<typeof offsetForLeaderEpoch>['topics'][number]['partitions'][number]

/**
 * OffsetForLeaderEpoch v2-4 (REPL-12, REPL-17, FETCH-06): returns the offset at which a leader epoch ends, so that a client can detect
 * log truncation. Only the leader responds, because only its log is authoritative. The request's replica id is ignored.
 */
export function offsetForLeaderEpochHandler(deps: PartitionDirectory): Handler<typeof offsetForLeaderEpoch> {
  return handler(offsetForLeaderEpoch, request => ({
    throttleTimeMs: 0,
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(partitionRequest => findEpochEnd(deps, topic, partitionRequest)),
    })),
  }))
}

function findEpochEnd(deps: PartitionDirectory, topic: string, partitionRequest: PartitionRequest): EpochEnd {
  const { partition, currentLeaderEpoch, leaderEpoch } = partitionRequest
  const replica = findReplica(deps, { topic, topicId: '', partition, byId: false })
  // A string is the name of an error.
  if (typeof replica === 'string') return toErrorResult(partition, replica)
  const leadershipError = replica.accessRefusal(currentLeaderEpoch, /* mayReadAtFollower */ false)
  if (leadershipError !== undefined) return toErrorResult(partition, leadershipError)
  const end = replica.log.endOffsetOfEpoch(leaderEpoch)
  return { errorCode: 0, partition, leaderEpoch: end.epoch, endOffset: end.endOffset }
}

const toErrorResult = (partition: number, error: KafkaErrorName): EpochEnd => ({
  errorCode: errorCode(error),
  partition,
  leaderEpoch: -1,
  endOffset: -1,
})
