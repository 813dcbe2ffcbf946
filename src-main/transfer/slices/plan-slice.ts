import { badInput, notFound } from '../../base/failures.ts'
import { isReservedTopic } from '../../base/internal-topics.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { type SliceContext, createNotes, type SliceSource } from './slice-source.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import { findOpenTransactions, lookUpTopicOffsets } from '../../records/reading/offset-lookups.ts'
import { parseHexKey, type SingleFilter } from '../../records/search/record-filter.ts'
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

/** Converts the selection of the contract's slice calls. Throws BAD_INPUT. */
export function toSliceSelection(
  input: Pick<ParsedOf<'slices.preview'>, 'topics' | 'partitions' | 'span' | 'filter'>,
): SliceSelection {
  const { topics, partitions, span, filter = null } = input
  const all = { topics, partitions, filter, start: { kind: 'oldest' }, untilMs: null } as const
  switch (span.kind) {
    case 'all':
      return all
    case 'newest':
      return { ...all, newest: span.records }
    case 'times':
      return {
        ...all,
        start: span.fromMs === null ? all.start : { kind: 'time', timestampMs: span.fromMs },
        untilMs: span.untilMs,
      }
    case 'offsets':
      if ((span.first ?? 0) > (span.last ?? Infinity)) throw badInput('the span of offsets ends before it begins')
      return {
        ...all,
        start: { kind: 'offset', offset: span.first ?? 0 },
        untilOffset: span.last === null ? null : span.last + 1,
      }
    case 'key': {
      const key: SingleFilter = span.encoding === 'hex' ? parseHexKey(span.key) : { kind: 'key', text: span.key }
      const others = filter === null ? [] : filter.kind === 'all' ? filter.filters : [filter]
      return { ...all, filter: { kind: 'all', filters: [key, ...others] } }
    }
  }
}

/** A slice keeps offsets, so each partition is one unbroken range. It ends at the last stable offset. */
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
  const internal = requested?.find(isReservedTopic)
  if (internal !== undefined)
    throw badInput(`${internal} is an internal topic`, 'A slice takes the positions of groups and the schemas by itself.')
  const { topics } = await client.refresh(requested, { signal })
  if (requested === null) return [...topics.keys()].filter(topic => !isReservedTopic(topic)).sort()
  const missing = requested.find(
    topic => (topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION') === 'UNKNOWN_TOPIC_OR_PARTITION',
  )
  if (missing !== undefined) throw notFound(`${name} has no topic ${missing}`)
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
  const absent = selection.partitions?.find(partition => planned.every(({ ranges }) => partition >= ranges.length))
  if (absent !== undefined)
    throw badInput(`there is no partition ${absent} in ${topics.length === 1 ? topics[0] : 'these topics'}`)
  return planned
}

async function planTopic(context: SliceContext, name: string, sliceSelection: SliceSelection): Promise<PlannedTopic> {
  const { client, signal, directory, note } = context
  const metadata = (await client.topic(name, { signal })).partitions
  const hasLeader = (partition: number) => (metadata[partition]?.leaderId ?? -1) >= 0
  const all = [...metadata.keys()]
  const selected = all.filter(partition => sliceSelection.partitions?.includes(partition) ?? true)
  // In a cluster, the lookups wait for a leader. In a directory, a partition without one just isn't there.
  const partitions = selected.filter(partition => directory === null || hasLeader(partition))
  if (partitions.length < selected.length)
    note(`These partitions of ${name} are not in the directory, and empty: ${selected.filter(it => !hasLeader(it)).join(', ')}.`)
  const selection = selectionIn(name, { ...sliceSelection, partitions })
  const open = await findOpenTransactions(context, name, partitions)
  const { ranges, known, unreadable } = await resolveSelection(selection, {
    client,
    signal,
    decoding: context.decodingOf?.(name),
  })
  if (unreadable !== null) throw new FailureError({ code: 'UNREACHABLE', message: `${name} ${unreadable}` })
  const planned = new Map(ranges.map(({ partition, fromOffset: from, toOffset: to }) => [partition, { partition, from, to }]))
  for (const { partition, offset } of open)
    if (planned.get(partition)?.to === offset && (sliceSelection.untilOffset ?? Infinity) > offset)
      note(`${name}-${partition} ends before offset ${formatCount(offset)}, where a transaction begins that is still open.`)
  // The other partitions are empty, but keep their end offsets.
  const others = all.filter(partition => !planned.has(partition) && hasLeader(partition))
  const ends = await lookUpTopicOffsets(context, selection, others, 'latest')
  for (const [index, partition] of others.entries())
    planned.set(partition, { partition, from: ends[index] ?? 0, to: ends[index] ?? 0 })
  return { name, topicId: known.id, ranges: all.map(partition => planned.get(partition) ?? { partition, from: 0, to: 0 }) }
}

/** Estimates what a slice would contain. The caller fills in `takenNames`, which depends on the local cluster. */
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
  const groups = (await readGroups(context, names, null)).map(({ name, kind }) => ({ name, kind }))
  return { topics, groups, takenNames: [], notes: notes.all() }
}

const sampleBytes = 65_536

/** Samples the middle of the largest range, because compaction thins out the start the most. */
async function estimateBytes({ client, signal }: SliceContext, { name: topic, ranges }: PlannedTopic): Promise<number | null> {
  const [largest] = ranges.toSorted((a, b) => b.to - b.from - (a.to - a.from))
  if (largest === undefined || largest.from === largest.to) return 0
  const offset = Math.floor((largest.from + largest.to) / 2)
  try {
    const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
    const { batches, nextOffset } = await reader.readBatches(largest.partition, offset, { bytesMax: sampleBytes, signal })
    const [first] = batches
    if (first === undefined) return null
    const firstOffset = Math.min(offset, 'header' in first ? first.header.baseOffset : first.firstOffset)
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0)
    return Math.round((bytes / (nextOffset - firstOffset)) * offsetsIn(ranges))
  } catch (error) {
    if (signal.aborted || !(error instanceof KafkaClientError)) throw error
    return null
  }
}
