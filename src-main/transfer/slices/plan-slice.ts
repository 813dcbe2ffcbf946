// Plans a slice, which is an extract of a cluster or a log directory that keeps the original offsets. Planning turns the user's selection,
// such as "the newest 1,000 records", into one offset range for each partition.
import { badInput, notFound } from '../../base/failures.ts'
import { isReservedTopic } from '../../base/internal-topics.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { type SliceContext, createNotes, type SliceSource } from './slice-source.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import { findOpenTransactions, lookUpTopicOffsets } from '../../records/reading/offset-lookups.ts'
import { type Filter, parseHexKey, type SingleFilter } from '../../records/search/record-filter.ts'
import { type RecordSelection, resolveSelection } from '../../records/search/record-selection.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import type { SlicePreview } from '../../contract/views/slices.ts'
import { readGroups } from './slice-groups.ts'

/** Applies one record selection to several topics. */
export interface SliceSelection extends Omit<RecordSelection, 'topic' | 'isolation' | 'ranges' | 'isContiguous' | 'untilOffset'> {
  /** Null selects all topics except internal ones. */
  readonly topics: readonly string[] | null
  readonly untilOffset?: number | null
}

/** Converts the input of a slice call. Its `span` says which part of each partition to take. Throws BAD_INPUT. */
export function toSliceSelection(
  input: Pick<ParsedOf<'slices.preview'>, 'topics' | 'partitions' | 'span' | 'filter'>,
): SliceSelection {
  const { topics, partitions, span, filter = null } = input
  const wholeLog = { topics, partitions, filter, start: { kind: 'oldest' }, untilMs: null } as const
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
        start: { kind: 'offset', offset: span.first ?? 0 },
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

/**
 * Narrows the selection to one topic. A slice keeps offsets, so each partition is one unbroken range, up to the last stable offset at
 * most.
 */
export const selectionIn = (topic: string, selection: SliceSelection): RecordSelection => ({
  ...selection,
  topic,
  isolation: 'read-committed',
  isContiguous: true,
})

/** The offsets from `from` (inclusive) to `to` (exclusive). */
export interface PlannedRange {
  readonly partition: number
  readonly from: number
  readonly to: number
}

export interface PlannedTopic {
  readonly name: string
  /** Undefined if the source has no topic ids. */
  readonly topicId: string | undefined
  /** One range per partition, indexed by partition. Unselected partitions have an empty range. */
  readonly ranges: readonly PlannedRange[]
}

export const offsetsIn = (ranges: readonly PlannedRange[]): number => ranges.reduce((sum, { from, to }) => sum + to - from, 0)

/** Returns the names of the selected topics. Throws if one is internal or doesn't exist. */
export async function resolveSliceTopics(
  { client, name, signal }: SliceContext,
  requested: SliceSelection['topics'],
): Promise<string[]> {
  const internalTopic = requested?.find(isReservedTopic)
  if (internalTopic !== undefined)
    throw badInput(`${internalTopic} is an internal topic`, 'A slice takes the positions of groups and the schemas by itself.')
  const { topics } = await client.refresh(requested, { signal })
  if (requested === null) return [...topics.keys()].filter(topic => !isReservedTopic(topic)).sort()
  const missingTopic = requested.find(
    topic => (topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION') === 'UNKNOWN_TOPIC_OR_PARTITION',
  )
  if (missingTopic !== undefined) throw notFound(`${name} has no topic ${missingTopic}`)
  return [...new Set(requested)]
}

/** Resolves the offsets to read in each topic. */
export async function planTopics(
  context: SliceContext,
  topics: readonly string[],
  selection: SliceSelection,
): Promise<PlannedTopic[]> {
  const planned: PlannedTopic[] = []
  for (const topic of topics) planned.push(await planTopic(context, topic, selection))
  const unknownPartition = selection.partitions?.find(partition => planned.every(({ ranges }) => partition >= ranges.length))
  if (unknownPartition !== undefined)
    throw badInput(`there is no partition ${unknownPartition} in ${topics.length === 1 ? topics[0] : 'these topics'}`)
  return planned
}

async function planTopic(context: SliceContext, name: string, sliceSelection: SliceSelection): Promise<PlannedTopic> {
  const { client, signal, directory, note } = context
  const metadata = (await client.topic(name, { signal })).partitions
  const hasLeader = (partition: number) => (metadata[partition]?.leaderId ?? -1) >= 0
  const allPartitions = [...metadata.keys()]
  const selectedPartitions = allPartitions.filter(partition => sliceSelection.partitions?.includes(partition) ?? true)
  // In a log directory, a partition without a leader has no files, and is skipped. In a cluster, the lookups wait for a leader.
  const partitions = selectedPartitions.filter(partition => directory === null || hasLeader(partition))
  if (partitions.length < selectedPartitions.length)
    note(
      `These partitions of ${name} are not in the directory, and empty: ${selectedPartitions.filter(it => !hasLeader(it)).join(', ')}.`,
    )
  const selection = selectionIn(name, { ...sliceSelection, partitions })
  const openTransactions = await findOpenTransactions(context, name, partitions)
  const {
    ranges,
    known: knownTopic,
    unreadable: readProblem,
  } = await resolveSelection(selection, {
    client,
    signal,
    decoding: context.decodingOf?.(name),
  })
  if (readProblem !== null) throw new FailureError({ code: 'UNREACHABLE', message: `${name} ${readProblem}` })
  const planned = new Map(ranges.map(({ partition, fromOffset: from, toOffset: to }) => [partition, { partition, from, to }]))
  for (const { partition, offset } of openTransactions) {
    const endsAtTransaction = planned.get(partition)?.to === offset
    const wasMoreRequested = (sliceSelection.untilOffset ?? Infinity) > offset
    if (endsAtTransaction && wasMoreRequested)
      note(`${name}-${partition} ends before offset ${formatCount(offset)}, where a transaction begins that is still open.`)
  }
  // Each remaining partition gets an empty range at its end offset, so that the slice preserves that offset.
  const unplannedPartitions = allPartitions.filter(partition => !planned.has(partition) && hasLeader(partition))
  const endOffsets = await lookUpTopicOffsets(context, selection, unplannedPartitions, 'latest')
  for (const [index, partition] of unplannedPartitions.entries())
    planned.set(partition, { partition, from: endOffsets[index] ?? 0, to: endOffsets[index] ?? 0 })
  return {
    name,
    topicId: knownTopic.id,
    ranges: allPartitions.map(partition => planned.get(partition) ?? { partition, from: 0, to: 0 }),
  }
}

/** Estimates what a slice would contain. The caller fills in `takenNames`, the topics that already exist in the local cluster. */
export async function previewSlice(selection: SliceSelection, source: SliceSource, signal: AbortSignal): Promise<SlicePreview> {
  const notes = createNotes()
  const context = { ...source, signal, note: notes.add }
  const names = await resolveSliceTopics(context, selection.topics)
  const topics: SlicePreview['topics'][number][] = []
  for (const topic of await planTopics(context, names, selection)) {
    const { name, ranges } = topic
    topics.push({
      name,
      partitions: ranges.length,
      recordsAbout: offsetsIn(ranges),
      bytesAbout: await estimateBytes(context, topic),
    })
  }
  // Without a list of names (null), this finds all groups that have committed offsets in these topics.
  const groups = (await readGroups(context, names, null)).map(({ name, kind }) => ({ name, kind }))
  return { topics, groups, takenNames: [], notes: notes.all() }
}

const sampleBytes = 65_536

/**
 * Estimates the size of a topic's ranges from a sample, or returns null if that cannot be read. The sample is from the middle of the
 * largest range, because compaction thins out the start the most.
 */
async function estimateBytes({ client, signal }: SliceContext, { name: topic, ranges }: PlannedTopic): Promise<number | null> {
  const [largestRange] = ranges.toSorted((a, b) => b.to - b.from - (a.to - a.from))
  if (largestRange === undefined || largestRange.from === largestRange.to) return 0
  const offset = Math.floor((largestRange.from + largestRange.to) / 2)
  try {
    const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
    const { batches, nextOffset } = await reader.readBatches(largestRange.partition, offset, { bytesMax: sampleBytes, signal })
    const [firstBatch] = batches
    if (firstBatch === undefined) return null
    // The first batch may start before the requested offset. A corrupt batch has no header.
    const firstOffset = Math.min(offset, 'header' in firstBatch ? firstBatch.header.baseOffset : firstBatch.firstOffset)
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
    return Math.round((bytes / (nextOffset - firstOffset)) * offsetsIn(ranges))
  } catch (error) {
    if (signal.aborted || !(error instanceof KafkaClientError)) throw error
    return null
  }
}
