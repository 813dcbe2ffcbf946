import type { CommitReply, OffsetInCommit } from '../../coordinator/groups/commands.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetCommit } from '../../../kafka/protocol/messages/08-offset-commit.ts'
import { handler, type Handler } from '../handler.ts'
import { findTopic, hasPartition, type TopicFinder } from '../topic-address.ts'

type TopicRequest = RequestOf<typeof offsetCommit>['topics'][number]
type TopicResponse = ResponseOf<typeof offsetCommit>['topics'][number]

/** By topic and partition, in the order of the request. Undefined for a partition that exists. */
type AddressErrors = readonly (readonly (KafkaErrorName | undefined)[])[]

/** From this version on topics have ids (OFF-07). */
const topicIdsSince = 10

/** OffsetCommit v2-10: OFF-01, OFF-02, OFF-05, OFF-07, OFF-08. */
export function offsetCommitHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets'>
  readonly topics: TopicFinder
}): Handler<typeof offsetCommit> {
  return handler(offsetCommit, async (request, { apiVersion }) => {
    const { offsets, errors } = offsetsToCommit(deps.topics, request.topics, apiVersion >= topicIdsSince)
    const areAllUnknown = offsets.length === 0 && request.topics.length > 0
    const reply: CommitReply = areAllUnknown ? [] : await deps.groups.commitOffsets({ ...request, apiVersion, offsets })
    return { throttleTimeMs: 0, topics: commitResults(request.topics, errors, reply) }
  })
}

/** Separates the offsets of existing partitions from the errors of unknown ones. Also used for TxnOffsetCommit. */
export function offsetsToCommit(
  topics: TopicFinder,
  wanted: readonly TopicRequest[],
  byId: boolean,
): { readonly offsets: readonly OffsetInCommit[]; readonly errors: AddressErrors } {
  const offsets: OffsetInCommit[] = []
  const errors = wanted.map(address => {
    const topic = findTopic(topics, address, byId)
    return address.partitions.map((partition): KafkaErrorName | undefined => {
      if (typeof topic === 'string') return topic
      if (!hasPartition(topic, partition.partitionIndex)) return 'UNKNOWN_TOPIC_OR_PARTITION'
      offsets.push({
        topic: topic.name,
        topicId: topic.topicId,
        partition: partition.partitionIndex,
        offset: partition.committedOffset,
        leaderEpoch: partition.committedLeaderEpoch,
        metadata: partition.committedMetadata ?? '',
      })
      return undefined
    })
  })
  return { offsets, errors }
}

/** Results in the form of the request. The reply covers the partitions that have no entry in `errors`. */
export function commitResults(
  wanted: readonly TopicRequest[],
  errors: AddressErrors,
  reply: CommitReply,
): readonly TopicResponse[] {
  let next = 0
  return wanted.map(({ name, topicId, partitions }, at) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }, index) => {
      const addressError = errors[at]?.[index]
      if (addressError !== undefined) return { partitionIndex, errorCode: errorCode(addressError) }
      const error = typeof reply === 'string' ? reply : reply[next]
      next += 1
      return { partitionIndex, errorCode: errorCode(error ?? 'UNKNOWN_SERVER_ERROR') }
    }),
  }))
}
