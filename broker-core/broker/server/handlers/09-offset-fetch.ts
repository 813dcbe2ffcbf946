import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { type FetchedOffset, noOffset, type OffsetsToFetch } from '../../coordinator/groups/offsets/fetch.ts'
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetFetch } from '../../../kafka/protocol/messages/09-offset-fetch.ts'
import { handler, type Handler } from '../handler.ts'
import { findTopic, type TopicFinder } from '../topic-address.ts'

type Request = RequestOf<typeof offsetFetch>
type Response = ResponseOf<typeof offsetFetch>
type GroupRequest = Request['groups'][number]
type GroupResponse = Response['groups'][number]

// The first version of the API that has each feature.
const multipleGroupsVersion = 8
const groupErrorVersion = 2
const topicIdsVersion = 10

interface Deps {
  readonly groups: Pick<GroupCoordinator, 'fetchOffsets'>
  readonly topics: TopicFinder
}

/** Handles OffsetFetch v1-10 (OFF-03, OFF-04, OFF-07, OFF-08). `response.zero` supplies the fields that a version does not use. */
export function offsetFetchHandler(deps: Deps): Handler<typeof offsetFetch> {
  return handler(offsetFetch, async (request, { apiVersion }) => {
    const { requireStable } = request
    if (apiVersion >= multipleGroupsVersion) {
      const options = { requireStable, byId: apiVersion >= topicIdsVersion }
      const groups = await Promise.all(request.groups.map(group => fetchGroup(deps, group, options)))
      return { ...offsetFetch.response.zero, groups }
    }
    // Older requests are about one group, and are converted to the newer form.
    const topics = request.topics?.map(topic => ({ ...topic, topicId: zeroUuid })) ?? null
    const requested: GroupRequest = { groupId: request.groupId, memberId: null, memberEpoch: -1, topics }
    return toSingleGroupResponse(requested, await fetchGroup(deps, requested, { requireStable, byId: false }), apiVersion)
  })
}

interface FetchOptions {
  readonly requireStable: boolean
  /** Whether the request identifies topics by id instead of by name. */
  readonly byId: boolean
}

/** If `group.topics` is null, all committed offsets of the group are returned. */
async function fetchGroup(deps: Deps, group: GroupRequest, { requireStable, byId }: FetchOptions): Promise<GroupResponse> {
  const requestedTopics = new Map<string, RequestedTopic>()
  const unknownTopicResponses: GroupResponse['topics'][number][] = []
  for (const { name, topicId, partitionIndexes } of group.topics ?? []) {
    const topicOrError = byId ? findTopic(deps.topics, { name, topicId }, byId) : { name, topicId }
    if (typeof topicOrError === 'string') {
      const partitions = partitionIndexes.map(index => toWire(noOffset(index, topicOrError)))
      unknownTopicResponses.push({ name, topicId, partitions })
    } else requestedTopics.set(topicOrError.name, { name: topicOrError.name, topicId, partitions: partitionIndexes })
  }
  const offsetsToFetch: OffsetsToFetch = {
    groupId: group.groupId,
    memberId: group.memberId,
    memberEpoch: group.memberEpoch,
    topics: group.topics && [...requestedTopics.values()].map(({ name, partitions }) => ({ topic: name, partitions })),
    requireStable,
    // The coordinator ignores offsets that were committed for an earlier topic with the same name, but another id.
    topicIdOf: name => (byId ? requestedTopics.get(name)?.topicId : undefined) ?? deps.topics.topic(name)?.topicId,
  }
  const fetched = await deps.groups.fetchOffsets(offsetsToFetch)
  const topics = fetched.topics.flatMap(({ topic, partitions }) => {
    const topicId = requestedTopics.get(topic)?.topicId ?? deps.topics.topic(topic)?.topicId
    // A deleted topic has no id any more, so a response that identifies topics by id leaves it out.
    if (byId && topicId === undefined) return []
    return [{ name: topic, topicId: topicId ?? zeroUuid, partitions: partitions.map(toWire) }]
  })
  return { groupId: group.groupId, topics: [...topics, ...unknownTopicResponses], errorCode: errorCode(fetched.error) }
}

interface RequestedTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly number[]
}

const toWire = ({ partition, offset, leaderEpoch, metadata, error }: FetchedOffset) => ({
  partitionIndex: partition,
  committedOffset: offset,
  committedLeaderEpoch: leaderEpoch,
  metadata,
  errorCode: errorCode(error),
})

/** Before version 8 there is one group, and before version 2 its error is repeated in every partition. */
function toSingleGroupResponse(requested: GroupRequest, group: GroupResponse, apiVersion: number): Response {
  const isFailed = group.errorCode !== errorCode('NONE')
  const toFailedPartition = (index: number) => ({ ...toWire(noOffset(index, 'NONE')), errorCode: group.errorCode })
  const topics =
    isFailed && apiVersion < groupErrorVersion
      ? (requested.topics ?? []).map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map(toFailedPartition),
        }))
      : group.topics.map(({ name, partitions }) => ({ name, partitions }))
  return { ...offsetFetch.response.zero, topics, errorCode: group.errorCode }
}
