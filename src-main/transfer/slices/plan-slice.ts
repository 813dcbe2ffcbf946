// Plans a slice, which is an extract of a cluster or a log directory that keeps the original offsets. Planning turns the user's selection,
// such as "the newest 1,000 records", into one offset range for each partition.
import { badInput, notFound } from '../../base/failures.ts'
import { isReservedTopic } from '../../base/internal-topics.ts'
import { createGap } from '../../shared/gaps.ts'
import { type Gap, listGaps, toSentence } from '../../contract/coverage.ts'
import type { Isolation } from '../../records/reading/partition-source.ts'
import { reportUnreadableTopic, type SliceContext, createNotes, type SliceSource } from './slice-source.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { lookUpTopicOffsets } from '../../records/reading/offset-lookups.ts'
import { type Filter, parseHexKey, type SingleFilter } from '../../records/search/filters/record-filter.ts'
import { type RecordSelection, resolveSelection } from '../../records/search/record-selection.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import type { SlicePreview } from '../../contract/views/slices.ts'
import { splitLogEnds } from '../../records/topic-set/selected-topics.ts'
import type { LogEnds, OffsetRange } from '../../contract/views/search.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { readGroups } from './slice-groups.ts'

/** Applies one record selection to several topics. */
export interface SliceSelection extends Omit<RecordSelection, 'topic' | 'isolation' | 'ranges' | 'untilOffset'> {
  /** Null selects all topics except internal ones. */
  readonly topics: readonly string[] | null
  readonly untilOffset?: number | null
  /** Aborted records keep their markers at either level. With read_uncommitted, the slice goes beyond open transactions. */
  readonly isolation?: Isolation | undefined
}

/** Converts the input of a slice call. Its `span` says which part of each partition to take. Throws BAD_INPUT. */
export function toSliceSelection(
  input: Pick<ParsedOf<'slices.preview'>, 'topics' | 'partitions' | 'span' | 'filter' | 'after' | 'before'>,
): SliceSelection {
  const { topics, partitions, span, filter = null, after, before } = input
  const wholeLog = { topics, partitions, filter, after, before, start: { kind: 'oldest' }, untilMs: null } as const
  switch (span.kind) {
    case 'all':
      return wholeLog
    case 'newest':
      return { ...wholeLog, newest: span.records }
    case 'times':
      return {
        ...wholeLog,
        start: span.fromMs === null ? wholeLog.start : { kind: 'time', timestampMs: span.fromMs },
        untilMs: span.untilMs,
      }
    case 'offsets':
      if ((span.first ?? 0) > (span.last ?? Infinity)) throw badInput('the span of offsets ends before it begins')
      return {
        ...wholeLog,
        start: span.first === null ? wholeLog.start : { kind: 'offset', offset: span.first },
        untilOffset: span.last === null ? null : span.last + 1,
      }
    case 'key': {
      const key: SingleFilter = span.encoding === 'hex' ? parseHexKey(span.key) : { kind: 'key', text: span.key }
      return { ...wholeLog, filter: { kind: 'all', filters: [key, ...listConjuncts(filter)] } }
    }
  }
}

/** Returns the filters that must all match. A filter of the kind `all` is the AND of its parts. */
function listConjuncts(filter: Filter | null): readonly SingleFilter[] {
  if (filter === null) return []
  return filter.kind === 'all' ? filter.filters : [filter]
}

/** Narrows the selection to one topic. */
export const selectionIn = (topic: string, selection: SliceSelection): RecordSelection => ({
  ...selection,
  topic,
  isolation: selection.isolation ?? 'read-committed',
  after: findBound(topic, selection.after),
  before: findBound(topic, selection.before),
})

function findBound(topic: string, bounds: LogEnds | undefined): LogEnds | undefined {
  const bound = splitLogEnds(bounds)(topic)
  return bound.offsets.length === 0 ? undefined : bound
}

/** The offsets from `from` (inclusive) to `to` (exclusive). */
export interface PlannedRange {
  readonly partition: number
  readonly from: number
  readonly to: number
  /** Where the slice's log ends unless a record is selected at or after it. The offsets up to `to` are read only to find late records. */
  readonly timeEnd?: number
  /** Set if the user has named the offsets, so that the first records must not expire. */
  readonly isStartRequired?: boolean
  /** If set, only these parts are selected, in ascending order: `newest` excludes the older records between them. */
  readonly parts?: readonly OffsetRange[]
}

export interface PlannedTopic {
  readonly name: string
  /** Undefined if the source has no topic ids. */
  readonly topicId: string | undefined
  /** Default: read-committed. */
  readonly isolation?: Isolation
  /** One range per partition, indexed by partition. Unselected partitions have an empty range. */
  readonly ranges: readonly PlannedRange[]
}

/** Counts the offsets in the ranges. */
export const offsetsIn = (ranges: readonly PlannedRange[]): number => ranges.reduce((sum, { from, to }) => sum + to - from, 0)

/** Counts the offsets in the ranges, without those that are read only to find late records. */
export const estimateRecords = (ranges: readonly PlannedRange[]): number =>
  ranges.reduce((sum, { from, to, timeEnd = to }) => sum + timeEnd - from, 0)

/** Returns the names of the selected topics. Throws if one is internal or doesn't exist. */
export async function resolveSliceTopics(
  { client, name: sourceName, signal }: SliceContext,
  requested: SliceSelection['topics'],
): Promise<string[]> {
  const internalTopic = requested?.find(isReservedTopic)
  if (internalTopic !== undefined)
    throw badInput(`${internalTopic} is an internal topic`, 'A slice takes the positions of groups and the schemas by itself.')
  const { topics } = await client.refresh(requested, { signal })
  if (requested === null) return [...topics.keys()].filter(topic => !isReservedTopic(topic)).sort()
  const missingTopic = requested.find(topic => !topics.has(topic) || topics.get(topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
  if (missingTopic !== undefined) throw notFound(`${sourceName} has no topic ${missingTopic}`)
  return [...new Set(requested)]
}

/** Resolves the offsets to read in each topic. */
export async function planTopics(
  context: SliceContext,
  topics: readonly string[],
  selection: SliceSelection,
): Promise<PlannedTopic[]> {
  const planned: PlannedTopic[] = []
  for (const topic of topics)
    planned.push(await planTopic(context, topic, selection).catch((error: unknown) => skipTopic(context, topic, error)))
  const existsInAnyTopic = (partition: number) => planned.some(({ ranges }) => partition < ranges.length)
  const unknownPartition = selection.partitions?.find(partition => !existsInAnyTopic(partition))
  if (unknownPartition !== undefined)
    throw badInput(`there is no partition ${unknownPartition} in ${topics.length === 1 ? topics[0] : 'these topics'}`)
  return planned
}

function skipTopic(context: SliceContext, name: string, error: unknown): PlannedTopic {
  const partitions = context.client.cluster().topics.get(name)?.partitions ?? []
  if (partitions.length === 0) throw error
  reportUnreadableTopic(context, name, error)
  return { name, topicId: undefined, ranges: partitions.map((_, partition) => emptyRangeAt(partition, 0)) }
}

async function planTopic(context: SliceContext, name: string, sliceSelection: SliceSelection): Promise<PlannedTopic> {
  const { client, signal } = context
  const metadata = (await client.topic(name, { signal })).partitions
  const allPartitions = [...metadata.keys()]
  const hasLeader = (partition: number) => (metadata[partition]?.leaderId ?? -1) >= 0
  const selectedPartitions = allPartitions.filter(partition => sliceSelection.partitions?.includes(partition) ?? true)
  const partitions = skipPartitionsWithoutFiles(context, name, selectedPartitions, hasLeader)
  const selection = selectionIn(name, { ...sliceSelection, partitions })
  const { topicId, ranges: selectedRanges } = await planSelectedRanges(context, selection)
  const planned = new Map(selectedRanges.map(range => [range.partition, range]))

  // Each remaining partition gets an empty range at its end offset, so that the slice preserves that offset.
  const remainingPartitions = allPartitions.filter(partition => !planned.has(partition) && hasLeader(partition))
  const endOffsets = await lookUpTopicOffsets(context, selection, remainingPartitions, 'latest')
  for (const [index, partition] of remainingPartitions.entries())
    planned.set(partition, emptyRangeAt(partition, endOffsets[index] ?? 0))
  // The end offset of a partition without a leader is unknown, so its empty range is at 0.
  const ranges = allPartitions.map(partition => planned.get(partition) ?? emptyRangeAt(partition, 0))
  return { name, topicId, isolation: selection.isolation, ranges }
}

const emptyRangeAt = (partition: number, offset: number): PlannedRange => ({ partition, from: offset, to: offset })

/** In a log directory, a partition has no leader if it has no files. In a cluster, nothing is skipped, since lookups wait for a leader. */
function skipPartitionsWithoutFiles(
  { directory, addGap }: SliceContext,
  topic: string,
  partitions: number[],
  hasLeader: (partition: number) => boolean,
): number[] {
  if (directory === null) return partitions
  const skipped = partitions.filter(partition => !hasLeader(partition))
  if (skipped.length > 0)
    addGap(createGap('unreachable', { topic, partitions: skipped, detail: 'not in the directory' }), { isRecoverable: false })
  return partitions.filter(hasLeader)
}

async function planSelectedRanges(
  context: SliceContext,
  selection: RecordSelection,
): Promise<{ topicId: PlannedTopic['topicId']; ranges: PlannedRange[] }> {
  const { client, signal } = context
  const { topic } = selection
  const resolved = await resolveSelection(selection, { client, signal, decoding: context.decodingOf?.(topic) })
  for (const gap of resolved.coverage().gaps) context.addGap(createGap(gap.reason, { ...gap, topic }), { isRecoverable: true })
  const ranges = [...groupedBy(resolved.ranges, it => it.partition)].map(([partition, parts]): PlannedRange => {
    const from = parts[0]?.fromOffset ?? 0
    const to = parts.at(-1)?.toOffset ?? 0
    const timeEnd = Math.max(from, Math.min(to, resolved.timeEnds.get(partition) ?? to))
    return {
      partition,
      from,
      to,
      timeEnd,
      isStartRequired: resolved.isRequired(partition, from),
      ...(parts.length > 1 && { parts }),
    }
  })
  return { topicId: resolved.known.id, ranges }
}

/** Estimates what a slice would contain. The caller fills in `takenNames`, the topics that already exist in the local cluster. */
export async function previewSlice(selection: SliceSelection, source: SliceSource, signal: AbortSignal): Promise<SlicePreview> {
  const notes = createNotes()
  const gaps: Gap[] = []
  const context = { ...source, signal, note: notes.add, addGap: (gap: Gap) => void gaps.push(gap) }
  const names = await resolveSliceTopics(context, selection.topics)
  const topics: SlicePreview['topics'][number][] = []
  for (const topic of await planTopics(context, names, { ...selection, countsOffsets: selection.untilMs === null })) {
    const { name, ranges } = topic
    topics.push({
      name,
      partitions: ranges.length,
      recordsAbout: estimateRecords(ranges),
      bytesAbout: await estimateBytes(context, topic),
    })
  }
  // Without a list of names (null), this finds all groups that have committed offsets in these topics.
  const groups = (await readGroups(context, names, null)).map(({ name, kind }) => ({ name, kind }))
  return { topics, groups, takenNames: [], notes: [...listGaps({ gaps }).map(toSentence), ...notes.all()] }
}

const sampleBytes = 65_536

/**
 * Estimates the size of a topic's ranges from a sample, or returns null if that cannot be read. The sample is from the middle of the
 * largest range, because compaction thins out the start the most.
 */
async function estimateBytes({ client, signal }: SliceContext, { name: topic, ranges }: PlannedTopic): Promise<number | null> {
  const size = ({ from, to }: PlannedRange) => to - from
  const [largestRange] = ranges.toSorted((a, b) => size(b) - size(a))
  if (largestRange === undefined || size(largestRange) === 0) return 0
  const offset = Math.floor((largestRange.from + largestRange.to) / 2)
  try {
    const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
    const { batches, nextOffset } = await reader.readBatches(largestRange.partition, offset, { bytesMax: sampleBytes, signal })
    const [firstBatch] = batches
    if (firstBatch === undefined) return null
    // The first batch may start before the requested offset. A corrupt batch has no header.
    const firstOffset = Math.min(offset, 'header' in firstBatch ? firstBatch.header.baseOffset : firstBatch.firstOffset)
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
    const bytesPerOffset = bytes / (nextOffset - firstOffset)
    return Math.round(bytesPerOffset * estimateRecords(ranges))
  } catch (error) {
    if (signal.aborted || !(error instanceof KafkaClientError)) throw error
    return null
  }
}
