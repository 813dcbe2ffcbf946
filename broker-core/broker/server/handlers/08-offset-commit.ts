import type { CommitReply, OffsetInCommit } from '../../coordinator/groups/commands.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetCommit } from '../../../kafka/protocol/messages/08-offset-commit.ts'
import { handler, type Handler } from '../handler.ts'
import { findTopic, hasPartition, type TopicFinder } from '../topic-address.ts'

type TopicRequest = RequestOf<typeof offsetCommit>['topics'][number]
type TopicResponse = ResponseOf<typeof offsetCommit>['topics'][number]

/** The error for each unknown topic or partition, indexed like the request. Undefined for a partition that exists. */
type LookupErrors = readonly (readonly (KafkaErrorName | undefined)[])[]

/** From this version on topics have ids (OFF-07). */
const topicIdsSince = 10

/** OffsetCommit v2-10: OFF-01, OFF-02, OFF-05, OFF-07, OFF-08. */
export function offsetCommitHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets'>
  readonly topics: TopicFinder
}): Handler<typeof offsetCommit> {
  return handler(offsetCommit, async (request, { apiVersion }) => {
    const byId = apiVersion >= topicIdsSince
    const { offsets, errors } = offsetsToCommit(deps.topics, request.topics, byId)
    const areAllUnknown = offsets.length === 0 && request.topics.length > 0
    const reply: CommitReply = areAllUnknown ? [] : await deps.groups.commitOffsets({ ...request, apiVersion, offsets })
    return { throttleTimeMs: 0, topics: commitResults(request.topics, errors, reply) }
  })
}

/** Separates the offsets of existing partitions from the errors of unknown ones. Also used for TxnOffsetCommit. */
export function offsetsToCommit(
  topics: TopicFinder,
  requestedTopics: readonly TopicRequest[],
  byId: boolean,
): { readonly offsets: readonly OffsetInCommit[]; readonly errors: LookupErrors } {
  const offsets: OffsetInCommit[] = []
  const errors = requestedTopics.map(requestedTopic => {
    const topic = findTopic(topics, requestedTopic, byId)
    return requestedTopic.partitions.map((partition): KafkaErrorName | undefined => {
      // A string is the name of the error for an unknown topic.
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

/**
 * Merges both kinds of results in the order of the request. `reply` is the coordinator's: one error for all offsets, or one for
 * each partition that has no lookup error.
 */
export function commitResults(
  requestedTopics: readonly TopicRequest[],
  errors: LookupErrors,
  reply: CommitReply,
): readonly TopicResponse[] {
  let replyIndex = 0
  return requestedTopics.map(({ name, topicId, partitions }, topicIndex) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }, index) => {
      const lookupError = errors[topicIndex]?.[index]
      if (lookupError !== undefined) return { partitionIndex, errorCode: errorCode(lookupError) }
      const error = typeof reply === 'string' ? reply : reply[replyIndex]
      replyIndex += 1
      return { partitionIndex, errorCode: errorCode(error ?? 'UNKNOWN_SERVER_ERROR') }
    }),
  }))
}
