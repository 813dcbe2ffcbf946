// Handles OffsetCommit. Unknown topics and partitions get their errors here, and the other offsets go to the group coordinator. The
// response has both kinds of results, in the order of the request.

import type { CommitReply, OffsetInCommit } from '../../coordinator/groups/commands.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetCommit } from '../../../kafka/protocol/messages/08-offset-commit.ts'
import { handler, type Handler } from '../handler.ts'
import { findTopic, hasPartition, type TopicFinder } from '../topic-address.ts'

type TopicRequest = RequestOf<typeof offsetCommit>['topics'][number]
type TopicResponse = ResponseOf<typeof offsetCommit>['topics'][number]

/** `errors[t][p]` is the error for the p-th partition of the request's t-th topic, or undefined if that partition exists. */
type LookupErrors = readonly (readonly (KafkaErrorName | undefined)[])[]

/** From this version on, a request identifies topics by id instead of by name (OFF-07). */
const topicIdsSince = 10

/** OffsetCommit v2-10: OFF-01, OFF-02, OFF-05, OFF-07, OFF-08. */
export function offsetCommitHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets'>
  readonly topics: TopicFinder
}): Handler<typeof offsetCommit> {
  return handler(offsetCommit, async (request, { apiVersion }) => {
    const byId = apiVersion >= topicIdsSince
    const { offsets, errors } = splitOffsetsAndErrors(deps.topics, request.topics, byId)
    const areAllUnknown = offsets.length === 0 && request.topics.length > 0
    const reply: CommitReply = areAllUnknown ? [] : await deps.groups.commitOffsets({ ...request, apiVersion, offsets })
    return { throttleTimeMs: 0, topics: mergeCommitResults(request.topics, errors, reply) }
  })
}

/** Separates the offsets of existing partitions from the errors of unknown ones. Also used for TxnOffsetCommit. */
export function splitOffsetsAndErrors(
  topics: TopicFinder,
  requestedTopics: readonly TopicRequest[],
  byId: boolean,
): { readonly offsets: readonly OffsetInCommit[]; readonly errors: LookupErrors } {
  const offsets: OffsetInCommit[] = []
  const errors = requestedTopics.map(requestedTopic => {
    const topicOrError = findTopic(topics, requestedTopic, byId)
    return requestedTopic.partitions.map((partition): KafkaErrorName | undefined => {
      if (typeof topicOrError === 'string') return topicOrError
      const topic = topicOrError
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

/** Builds the response from the errors of unknown partitions, and the coordinator's reply for the others. */
export function mergeCommitResults(
  requestedTopics: readonly TopicRequest[],
  lookupErrors: LookupErrors,
  reply: CommitReply,
): readonly TopicResponse[] {
  const nextCoordinatorResult = iterateResults(reply)
  return requestedTopics.map(({ name, topicId, partitions }, topicPosition) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }, partitionPosition) => {
      const error = lookupErrors[topicPosition]?.[partitionPosition] ?? nextCoordinatorResult()
      return { partitionIndex, errorCode: errorCode(error) }
    }),
  }))
}

/** The coordinator replies with either one error for all offsets, or one result for each offset in the order of the request. */
function iterateResults(reply: CommitReply): () => KafkaErrorName {
  if (typeof reply === 'string') return () => reply
  let nextIndex = 0
  return () => reply[nextIndex++] ?? 'UNKNOWN_SERVER_ERROR'
}
