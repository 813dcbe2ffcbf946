import { zeroUuid } from '../../../../kafka/base/bytes/uuid.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { Group, GroupsState } from '../state.ts'
import type { StoredOffset } from './offset-store.ts'

export interface OffsetsToFetch {
  readonly groupId: string
  readonly memberId: string | null
  readonly memberEpoch: number
  /** Null requests all partitions for which the group has an offset. */
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[] | null
  /** If true, a partition with an offset in an open transaction gets UNSTABLE_OFFSET_COMMIT (OFF-04). */
  readonly requireStable: boolean
  /** Returns a topic's current id, so that offsets of a deleted topic with the same name are ignored (OFF-06). Without an id, all count. */
  readonly topicIdOf?: (topic: string) => string | undefined
}

export interface FetchedOffset {
  readonly partition: number
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
  readonly error: KafkaErrorName
}

export interface FetchedOffsets {
  readonly error: KafkaErrorName
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly FetchedOffset[] }[]
}

/** Handles OffsetFetch for one group. A partition without a committed offset gets -1 and no error (OFF-03). */
export function fetchOffsetsIn(state: GroupsState, request: OffsetsToFetch): FetchedOffsets {
  const memberError = validateMember(state.groups.get(request.groupId), request)
  if (memberError !== undefined) return { error: memberError, topics: [] }
  const topics = request.topics ?? listCommittedPartitions(state, request)
  return {
    error: 'NONE',
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(partition => fetchOffset(state, request, topic, partition)),
    })),
  }
}

/** OFF-08: a request that names a member must come from a current member and have its epoch. Classic groups are not checked. */
function validateMember(group: Group | undefined, { memberEpoch, memberId }: OffsetsToFetch): KafkaErrorName | undefined {
  if (group?.type !== 'consumer' && group?.type !== 'streams') return undefined
  if (memberEpoch < 0 && (memberId === null || memberId === '')) return undefined
  const member = group.members.get(memberId ?? '')
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  return member.epoch === memberEpoch ? undefined : 'STALE_MEMBER_EPOCH'
}

function listCommittedPartitions(state: GroupsState, request: OffsetsToFetch): NonNullable<OffsetsToFetch['topics']> {
  const { groupId } = request
  return [...state.offsets.topicsOf(groupId)].flatMap(topic => {
    const partitions = [...state.offsets.partitionsOf(groupId, topic)].flatMap(([partition, stored]) =>
      belongsToDeletedTopic(request, topic, stored) ? [] : [partition],
    )
    return partitions.length === 0 ? [] : [{ topic, partitions }]
  })
}

function belongsToDeletedTopic({ topicIdOf }: OffsetsToFetch, topic: string, { topicId }: StoredOffset): boolean {
  const currentTopicId = topicIdOf?.(topic)
  return currentTopicId !== undefined && topicId !== zeroUuid && topicId !== currentTopicId
}

function fetchOffset(state: GroupsState, request: OffsetsToFetch, topic: string, partition: number): FetchedOffset {
  const { groupId, requireStable } = request
  if (requireStable && state.offsets.isPending(groupId, topic, partition)) return noOffset(partition, 'UNSTABLE_OFFSET_COMMIT')
  const stored = state.offsets.get(groupId, topic, partition)
  if (stored === undefined || belongsToDeletedTopic(request, topic, stored)) return noOffset(partition, 'NONE')
  return { partition, offset: stored.offset, leaderEpoch: stored.leaderEpoch, metadata: stored.metadata, error: 'NONE' }
}

export const noOffset = (partition: number, error: KafkaErrorName): FetchedOffset => ({
  partition,
  offset: -1,
  leaderEpoch: -1,
  metadata: '',
  error,
})
