// Builds OffsetFetch requests for a client that is not a member of the group. The API has two layouts. Before version 8, a request is for
// one group, whose id and topics are at the top level. From version 8 on, it has a list of groups.

import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { RequestOf } from '../../kafka/protocol/api.ts'
import { offsetFetch } from '../../kafka/protocol/messages/09-offset-fetch.ts'
import { groupByTopic } from './group-by-topic.ts'

type OffsetFetchRequest = RequestOf<typeof offsetFetch>

/** The first version of OffsetFetch that supports each feature. */
export const offsetFetchVersions = { allTopics: 2, requireStable: 7, severalGroups: 8 } as const

const asNonMember = { memberId: null, memberEpoch: -1 } as const

interface RequestedOffsets {
  /** Default: all partitions that have a committed offset. */
  readonly partitions?: readonly TopicPartition[]
  /** Asks for an error instead of an offset that an open transaction is about to change (KIP-447). Ignored by older versions. */
  readonly requireStable?: boolean
}

/** Builds the request for one group, in the layout of `version`. */
export function buildSingleGroupFetch(groupId: string, requested: RequestedOffsets, version: number): OffsetFetchRequest {
  const topics = toRequestedTopics(requested.partitions)
  const body = {
    // `zero` has the default value of every field.
    ...offsetFetch.request.zero,
    requireStable: version >= offsetFetchVersions.requireStable && (requested.requireStable ?? false),
  }
  if (version < offsetFetchVersions.severalGroups) return { ...body, groupId, topics }
  return { ...body, groups: [{ groupId, ...asNonMember, topics }] }
}

/** Builds a request for the same partitions in several groups. It must be sent with `offsetFetchVersions.severalGroups` or later. */
export function buildMultiGroupFetch(
  groupIds: readonly string[],
  requested: Pick<RequestedOffsets, 'partitions'>,
): OffsetFetchRequest {
  const topics = toRequestedTopics(requested.partitions)
  return { ...offsetFetch.request.zero, groups: groupIds.map(groupId => ({ groupId, ...asNonMember, topics })) }
}

/** Returns the `topics` field, in which null requests all committed offsets. */
function toRequestedTopics(partitions: readonly TopicPartition[] | undefined) {
  if (partitions === undefined) return null
  return groupByTopic(partitions).map(([name, topicPartitions]) => ({
    name,
    topicId: zeroUuid,
    partitionIndexes: topicPartitions.map(it => it.partition),
  }))
}
