import { zeroUuid } from '../../../../kafka/base/bytes/uuid.ts'
import type { CoordinatorMetadata } from '../../ports.ts'
import type { ShareStateSummary, StoreAnswer } from '../../share-state/store.ts'
import { shareGroupIn } from '../state.ts'
import type { NamedPartition, ShareRefusal, StartOfPartition } from './commands.ts'
import { shareGroupsOff, type ShareParts, shareRequestRefusal } from './members.ts'
import { answersFor, shareRefusal } from './state-work.ts'

export interface ShareTopic<Partition> {
  readonly topicName: string
  readonly partitions: readonly Partition[]
}

/** The id is zero for a topic that does not exist. */
export type ShareTopicsAnswer<Topic> =
  | ShareRefusal
  | { readonly error: 'NONE'; readonly topics: readonly (Topic & { readonly topicName: string; readonly topicId: string })[] }

export type PartitionsAnswer<Value = object> = ShareTopicsAnswer<
  ShareTopic<{ readonly partitionIndex: number } & StoreAnswer<Value>>
>

/** Offset and lag are -1 if unknown. */
export interface SharePosition {
  readonly startOffset: number
  readonly leaderEpoch: number
  readonly lag: number
}

export interface WantedStart {
  readonly partitionIndex: number
  readonly startOffset: number
}

const noPosition = { error: 'NONE', startOffset: -1, leaderEpoch: 0, lag: -1 } as const
const unknownPartition = { error: 'UNKNOWN_TOPIC_OR_PARTITION' } as const

const topicIdOf = (metadata: CoordinatorMetadata, name: string): string => metadata.topic(name)?.topicId ?? zeroUuid

function existing(metadata: CoordinatorMetadata, name: string, partition: number): NamedPartition | undefined {
  const topic = metadata.topic(name)
  return topic && partition >= 0 && partition < topic.partitionCount ? { topicId: topic.topicId, name, partition } : undefined
}

/** DescribeShareGroupOffsets. Without `wanted`, all partitions that the group has a state for. */
export async function describeShareOffsets(
  parts: ShareParts,
  groupId: string,
  wanted: readonly ShareTopic<number>[] | null,
): Promise<PartitionsAnswer<SharePosition>> {
  const { metadata } = parts.ports
  const known = shareGroupsOff(parts) ?? (await initializedTopics(parts, groupId))
  if ('error' in known) return known
  const topics = []
  for (const { topicName, partitions } of wanted ?? known) {
    const topicId = topicIdOf(metadata, topicName)
    topics.push({ topicName, topicId, partitions: await positionsIn(parts, groupId, { topicName, partitions }) })
  }
  return { error: 'NONE', topics }
}

function initializedTopics({ shards, ports }: ShareParts, groupId: string) {
  return shards.query<ShareTopic<number>[] | ShareRefusal>(
    groupId,
    state =>
      [...(shareGroupIn(state, groupId)?.ledger.initialized ?? [])]
        .filter(([topicId]) => ports.metadata.topicById(topicId) !== undefined)
        .map(([, { name, partitions }]) => ({ topicName: name, partitions: [...partitions].toSorted((a, b) => a - b) })),
    shareRefusal,
  )
}

async function positionsIn({ ports }: ShareParts, groupId: string, { topicName, partitions }: ShareTopic<number>) {
  const present = [...new Set(partitions)].flatMap(partition => existing(ports.metadata, topicName, partition) ?? [])
  const summaries = await answersFor(present, ({ topicId, partition }) =>
    ports.shareStore.summary({ groupId, topicId, partition }),
  )
  const byIndex = new Map([...summaries].map(([{ partition }, summary]) => [partition, summary]))
  // End offsets are requested after the start offsets, so that an end offset is never the older of the two.
  const ends = await ports.partitionEnds(topicName, [...byIndex.keys()])
  return partitions.map(partitionIndex => {
    const summary = byIndex.get(partitionIndex)
    if (summary?.error !== 'NONE') return { partitionIndex, ...(summary ?? noPosition) }
    const { error, startOffset, leaderEpoch } = summary
    return { partitionIndex, error, startOffset, leaderEpoch, lag: lagOf(summary, ends.get(partitionIndex)) }
  })
}

/** SH-11 */
function lagOf({ startOffset, deliveryCompleteCount }: ShareStateSummary, endOffset: number | undefined): number {
  if (endOffset === undefined || startOffset < 0 || deliveryCompleteCount < 0) return -1
  return Math.max(endOffset - startOffset - deliveryCompleteCount, 0)
}

/** AlterShareGroupOffsets: SH-11. */
export async function alterShareOffsets(
  parts: ShareParts,
  groupId: string,
  wanted: readonly ShareTopic<WantedStart>[],
): Promise<PartitionsAnswer> {
  const { metadata } = parts.ports
  // Of two offsets for one partition the last one counts.
  const starts = new Map<string, StartOfPartition>()
  for (const { topicName, partitions } of wanted) {
    for (const { partitionIndex, startOffset } of partitions) {
      const partition = existing(metadata, topicName, partitionIndex)
      if (partition !== undefined && startOffset >= -1)
        starts.set(`${partitionIndex} ${topicName}`, { ...partition, startOffset })
    }
  }
  const purpose = { kind: 'alter-offsets', partitions: [...starts.values()] } as const
  const result = shareRequestRefusal(parts, groupId) ?? (await parts.work.change(groupId, purpose))
  if (result.error !== 'NONE') return result
  const answerFor = (topicName: string, { partitionIndex, startOffset }: WantedStart): StoreAnswer => {
    if (startOffset < -1) return { error: 'INVALID_REQUEST', message: `A start offset cannot be ${startOffset}.` }
    const start = starts.get(`${partitionIndex} ${topicName}`)
    return start === undefined ? unknownPartition : (result.answers.get(start) ?? stillDeleting)
  }
  const topics = wanted.map(({ topicName, partitions }) => ({
    topicName,
    topicId: topicIdOf(metadata, topicName),
    partitions: partitions.map(start => ({ partitionIndex: start.partitionIndex, ...answerFor(topicName, start) })),
  }))
  return { error: 'NONE', topics }
}

const stillDeleting = {
  error: 'COORDINATOR_NOT_AVAILABLE',
  message: 'The offsets of this topic are still being deleted.',
} as const

/** DeleteShareGroupOffsets: SH-11. */
export async function deleteShareOffsets(
  parts: ShareParts,
  groupId: string,
  topicNames: readonly string[],
): Promise<ShareTopicsAnswer<StoreAnswer>> {
  const named = topicNames.map(topicName => ({ topicName, topicId: topicIdOf(parts.ports.metadata, topicName) }))
  const purpose = { kind: 'delete-offsets', topicIds: [...new Set(named.map(({ topicId }) => topicId))] } as const
  const result = shareRequestRefusal(parts, groupId) ?? (await parts.work.change(groupId, purpose))
  if (result.error !== 'NONE') return result
  const byTopic = new Map<string, StoreAnswer>([[zeroUuid, unknownPartition]])
  for (const [{ topicId }, answer] of result.answers) {
    if (answer.error !== 'NONE' || !byTopic.has(topicId)) byTopic.set(topicId, answer)
  }
  const noOffsets = { ...unknownPartition, message: 'The group has no offsets in this topic.' }
  return { error: 'NONE', topics: named.map(topic => ({ ...topic, ...(byTopic.get(topic.topicId) ?? noOffsets) })) }
}
