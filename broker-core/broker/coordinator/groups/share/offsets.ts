// Describes, alters and deletes the start offsets of share groups (KIP-932). The group coordinator knows which partitions a group has
// state for, and the share coordinator (`shareStore`) stores that state.
// Of the `ShareParts`, `shards` holds the groups, `ports` gives access to the rest of the broker, and `work` changes a group's share
// state. `shareGroupsOff` and `shareRequestRefusal` return an error for the whole request, or undefined if it may proceed.
import { zeroUuid } from '../../../../kafka/base/bytes/uuid.ts'
import type { CoordinatorMetadata } from '../../ports.ts'
import type { ShareStateSummary, StoreAnswer } from '../../share-state/store.ts'
import { shareGroupIn } from '../state.ts'
import type { NamedPartition, ShareRefusal, StartOfPartition } from './commands.ts'
import { shareGroupsOff, type ShareParts, shareRequestRefusal } from './members.ts'
import { callForEach, toShareErrorResult } from './state-work.ts'

export interface ShareTopic<Partition> {
  readonly topicName: string
  readonly partitions: readonly Partition[]
}

/** An error for the whole request, or a result for each topic. A topic that does not exist has the zero UUID as its id. */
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

const findTopicId = (metadata: CoordinatorMetadata, name: string): string => metadata.topic(name)?.topicId ?? zeroUuid

function findPartition(metadata: CoordinatorMetadata, name: string, partition: number): NamedPartition | undefined {
  const topic = metadata.topic(name)
  return topic && partition >= 0 && partition < topic.partitionCount ? { topicId: topic.topicId, name, partition } : undefined
}

/** Handles DescribeShareGroupOffsets. If `requestedTopics` is null, describes all partitions that the group has state for. */
export async function describeShareOffsets(
  parts: ShareParts,
  groupId: string,
  requestedTopics: readonly ShareTopic<number>[] | null,
): Promise<PartitionsAnswer<SharePosition>> {
  const { metadata } = parts.ports
  const groupTopicsOrError = shareGroupsOff(parts) ?? (await listInitializedTopics(parts, groupId))
  if ('error' in groupTopicsOrError) return groupTopicsOrError
  const topics = []
  for (const { topicName, partitions } of requestedTopics ?? groupTopicsOrError) {
    const topicId = findTopicId(metadata, topicName)
    topics.push({ topicName, topicId, partitions: await readPositions(parts, groupId, { topicName, partitions }) })
  }
  return { error: 'NONE', topics }
}

/** Lists the partitions whose share state the group has initialized, except those of deleted topics. */
function listInitializedTopics({ shards, ports }: ShareParts, groupId: string) {
  return shards.query<ShareTopic<number>[] | ShareRefusal>(
    groupId,
    state =>
      [...(shareGroupIn(state, groupId)?.ledger.initialized ?? [])]
        .filter(([topicId]) => ports.metadata.topicById(topicId) !== undefined)
        .map(([, { name, partitions }]) => ({ topicName: name, partitions: [...partitions].toSorted((a, b) => a - b) })),
    toShareErrorResult,
  )
}

async function readPositions({ ports }: ShareParts, groupId: string, { topicName, partitions }: ShareTopic<number>) {
  const existingPartitions = [...new Set(partitions)].flatMap(
    partition => findPartition(ports.metadata, topicName, partition) ?? [],
  )
  const summaries = await callForEach(existingPartitions, ({ topicId, partition }) =>
    ports.shareStore.summary({ groupId, topicId, partition }),
  )
  const summariesByIndex = new Map([...summaries].map(([{ partition }, summary]) => [partition, summary]))
  // End offsets are requested after the start offsets, so that an end offset is never the older of the two.
  const endOffsets = await ports.partitionEnds(topicName, [...summariesByIndex.keys()])
  return partitions.map(partitionIndex => {
    const summary = summariesByIndex.get(partitionIndex)
    if (summary === undefined) return { partitionIndex, ...noPosition }
    if (summary.error !== 'NONE') return { partitionIndex, ...summary }
    const { error, startOffset, leaderEpoch } = summary
    return { partitionIndex, error, startOffset, leaderEpoch, lag: computeLag(summary, endOffsets.get(partitionIndex)) }
  })
}

/** SH-11: the lag does not count records after the start offset whose delivery is already complete. Returns -1 if it is unknown. */
function computeLag({ startOffset, deliveryCompleteCount }: ShareStateSummary, endOffset: number | undefined): number {
  if (endOffset === undefined || startOffset < 0 || deliveryCompleteCount < 0) return -1
  return Math.max(endOffset - startOffset - deliveryCompleteCount, 0)
}

/** Handles AlterShareGroupOffsets (SH-11). The lowest valid start offset is -1, which means that the partition has none. */
export async function handleAlterShareOffsets(
  parts: ShareParts,
  groupId: string,
  requestedTopics: readonly ShareTopic<WantedStart>[],
): Promise<PartitionsAnswer> {
  const { metadata } = parts.ports
  // If the request has a partition twice, the last offset counts.
  const starts = new Map<string, StartOfPartition>()
  for (const { topicName, partitions } of requestedTopics) {
    for (const { partitionIndex, startOffset } of partitions) {
      const partition = findPartition(metadata, topicName, partitionIndex)
      if (partition !== undefined && startOffset >= -1)
        starts.set(`${partitionIndex} ${topicName}`, { ...partition, startOffset })
    }
  }
  const stateChange = { kind: 'alter-offsets', partitions: [...starts.values()] } as const
  const result = shareRequestRefusal(parts, groupId) ?? (await parts.work.change(groupId, stateChange))
  if (result.error !== 'NONE') return result
  const findResult = (topicName: string, { partitionIndex, startOffset }: WantedStart): StoreAnswer => {
    if (startOffset < -1) return { error: 'INVALID_REQUEST', message: `A start offset cannot be ${startOffset}.` }
    const start = starts.get(`${partitionIndex} ${topicName}`)
    if (start === undefined) return unknownPartition
    // A partition gets no result if the offsets of its topic are still being deleted.
    return result.answers.get(start) ?? stillDeletingError
  }
  const topics = requestedTopics.map(({ topicName, partitions }) => ({
    topicName,
    topicId: findTopicId(metadata, topicName),
    partitions: partitions.map(start => ({ partitionIndex: start.partitionIndex, ...findResult(topicName, start) })),
  }))
  return { error: 'NONE', topics }
}

const stillDeletingError = {
  error: 'COORDINATOR_NOT_AVAILABLE',
  message: 'The offsets of this topic are still being deleted.',
} as const

/** Handles DeleteShareGroupOffsets (SH-11). */
export async function handleDeleteShareOffsets(
  parts: ShareParts,
  groupId: string,
  topicNames: readonly string[],
): Promise<ShareTopicsAnswer<StoreAnswer>> {
  const namedTopics = topicNames.map(topicName => ({ topicName, topicId: findTopicId(parts.ports.metadata, topicName) }))
  const stateChange = { kind: 'delete-offsets', topicIds: [...new Set(namedTopics.map(({ topicId }) => topicId))] } as const
  const result = shareRequestRefusal(parts, groupId) ?? (await parts.work.change(groupId, stateChange))
  if (result.error !== 'NONE') return result
  // The results are per partition, and any error becomes that of the topic. All unknown topics share the zero UUID.
  const resultsByTopicId = new Map<string, StoreAnswer>([[zeroUuid, unknownPartition]])
  for (const [{ topicId }, answer] of result.answers) {
    if (answer.error !== 'NONE' || !resultsByTopicId.has(topicId)) resultsByTopicId.set(topicId, answer)
  }
  const noOffsets = { ...unknownPartition, message: 'The group has no offsets in this topic.' }
  return {
    error: 'NONE',
    topics: namedTopics.map(topic => ({ ...topic, ...(resultsByTopicId.get(topic.topicId) ?? noOffsets) })),
  }
}
