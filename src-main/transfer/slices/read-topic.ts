// Reads the records of one topic for a slice, which is a copy of a range of each partition that keeps the original offsets and batches.
// A range may end in the middle of a transaction. If the source committed that transaction later, a commit marker is appended to the
// slice, because its records would otherwise count as aborted.
import { setImmediate } from 'node:timers/promises'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { type FetchedBatch, type FetchedOrDamagedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { isOtherTopic, topicRecreated } from '../../../broker-core/client/reading/read-partition.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { batchIsControl, batchRecordCount } from '../../../broker-core/kafka/records/batch-header.ts'
import { refused } from '../../base/failures.ts'
import type { SlicedTopic } from '../../contract/slice-contents.ts'
import { createGap } from '../../shared/gaps.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { PlannedRange, PlannedTopic } from './plan-slice.ts'
import { reportUnreadableTopic, type SliceContext } from './slice-source.ts'
import { lookUpTopicOffsets } from '../../records/reading/offset-lookups.ts'
import type { RecordSearch } from '../../records/search/record-search.ts'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import { CorruptRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import { PartitionSlice, type TimeTest } from './partition-slice.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'

export interface TopicReadOptions {
  /** Applies the slice's filter, if it has one. */
  readonly search: RecordSearch | undefined
  /** Undefined if the slice has no time range. */
  readonly isInTimeRange?: TimeTest | undefined
  /** Reading fails if the source doesn't respond for this long. */
  readonly timeoutMs: number
  /** Receives the selected batches of one fetch response, and resolves with the number of records written. Calls don't overlap. */
  readonly keep: (taken: TakenBatches) => Promise<number>
}

export interface TakenBatches {
  readonly topic: string
  readonly partition: number
  readonly batches: readonly Uint8Array[]
  /** The offsets and bytes that were read to obtain these batches. */
  readonly readOffsets: number
  readonly readBytes: number
}

interface TopicReadResult extends Pick<SlicedTopic, 'partitions'> {
  /** The number of offsets in damaged batches. */
  readonly damaged: number
  readonly damagedPartitions: readonly number[]
}

interface PartitionState {
  readonly range: PlannedRange
  /** Trims and filters the batches, and tracks their transactions. */
  readonly slice: PartitionSlice
  /** The first offset that hasn't been read yet. */
  next: number
  /** The number of records written so far. */
  records: number
  /** The number of offsets in damaged batches so far. */
  damaged: number
  /** Set if reading has failed, and the slice keeps what it has so far. */
  hasFailed?: true
}

/** Reads one topic of a slice. Rejects if deleted records would leave a hole, or were named. Never settles while `keep` is running. */
export async function readTopic(context: SliceContext, topic: PlannedTopic, options: TopicReadOptions): Promise<TopicReadResult> {
  const { client } = context
  const states = topic.ranges.map((range): PartitionState => {
    return {
      range,
      slice: new PartitionSlice(range, client.env, options.isInTimeRange),
      next: range.from,
      records: 0,
      damaged: 0,
    }
  })
  await readPartitions(context, topic, states, options).catch((error: unknown) => {
    // After any other error, a batch may have been written only in part.
    if (!(error instanceof KafkaClientError)) throw error
    reportUnreadableTopic(context, topic.name, error)
    for (const state of states) state.hasFailed = true
  })
  const partitions: TopicReadResult['partitions'] = []
  for (const state of states) partitions.push(await finishPartition(context, topic, state, options))
  const damaged = states.reduce((sum, state) => sum + state.damaged, 0)
  const damagedPartitions = states.filter(state => state.damaged > 0).map(state => state.range.partition)
  return { partitions, damaged, damagedPartitions }
}

async function readPartitions(
  context: SliceContext,
  topic: PlannedTopic,
  states: readonly PartitionState[],
  options: TopicReadOptions,
): Promise<void> {
  await readChunks(context, topic, options.timeoutMs, async chunk => {
    const state = states[chunk.partition] as PartitionState
    if (chunk.from > state.next) await assertNotDeleted(context, topic.name, state)
    state.records += await options.keep(await selectBatches(chunk, topic.name, state, options.search))
    // Keep reading until the ranges end.
    return true
  })
  await assertNotRecreated(context, topic)
  for (const state of states) if (state.next < state.range.to) await assertNotDeleted(context, topic.name, state)
}

/**
 * Passes on the chunks of the topic's ranges one at a time, although several leaders respond concurrently. A chunk has the batches of one
 * partition from one fetch response. Reading stops when `onChunk` returns false.
 */
export async function readChunks(
  { client, signal }: SliceContext,
  topic: PlannedTopic,
  timeoutMs: number,
  onChunk: (chunk: FetchedChunk) => Promise<boolean>,
): Promise<void> {
  const { name, isolation = 'read-committed', topicId } = topic
  const finished = new AbortController()
  // Each delivery is chained to the one before it, and resolves with whether to continue.
  let lastDelivery = Promise.resolve(true)
  async function deliver(chunk: FetchedChunk): Promise<boolean> {
    // Yield to the event loop. Processing all chunks of a response in one go can take so long that the worker thread counts as stuck.
    await setImmediate()
    return !finished.signal.aborted && (await onChunk(chunk))
  }
  try {
    await new TopicReader(client, { topic: name, isolation, topicId }).readRanges({
      ranges: topic.ranges.map(range => ({ ...range, next: range.from, done: range.from })),
      signal: AbortSignal.any([signal, finished.signal]),
      idleTimeoutMs: timeoutMs,
      onChunk: chunk => {
        lastDelivery = lastDelivery.then(shouldContinue => shouldContinue && deliver(chunk))
        return lastDelivery
      },
    })
  } finally {
    // Skip the deliveries that have not started, and wait for the one that is running.
    finished.abort()
    await lastDelivery.catch(() => undefined)
  }
}

/** Returns the parts of a chunk that belong to the slice, and advances `state.next` past the chunk. */
async function selectBatches(
  chunk: FetchedChunk,
  topic: string,
  state: PartitionState,
  search: RecordSearch | undefined,
): Promise<TakenBatches> {
  const { partition, batches, bytes, to } = chunk
  const matchesByBatch = search === undefined ? undefined : await findMatches(chunk, search)
  const next = Math.min(to, (batches.at(-1)?.lastOffset ?? to) + 1)
  const readOffsets = next - state.next
  state.next = next
  const selected = batches.flatMap(batch => {
    const matches = matchesByBatch === undefined ? undefined : (matchesByBatch.get(batch) ?? new Set<number>())
    return selectFromBatch(batch, matches, state) ?? []
  })
  return { topic, partition, batches: selected, readOffsets, readBytes: bytes }
}

/**
 * Returns the offsets of the records that match the filter, for each batch. A batch that can't be decompressed counts as a match, so that
 * `selectFromBatch` opens it and counts it as damaged.
 */
async function findMatches(chunk: FetchedChunk, search: RecordSearch): Promise<Map<FetchedOrDamagedBatch, Set<number>>> {
  const matchesByBatch = new Map<FetchedBatch, Set<number>>()
  const offsets: number[] = []
  await search.read(chunk, {
    passed: batch => void matchesByBatch.set(batch, new Set()),
    found: ({ offset }) => void offsets.push(offset),
  })
  // Batches and matches are both in offset order. A corrupt batch is found without being passed, so its offset belongs to no batch.
  let index = 0
  for (const [{ header, lastOffset }, matches] of matchesByBatch)
    for (; index < offsets.length && (offsets[index] as number) <= lastOffset; index++)
      if ((offsets[index] as number) >= header.baseOffset) matches.add(offsets[index] as number)
  return matchesByBatch
}

/** Returns the part of a batch that belongs to the slice, if any, and counts damaged offsets. `matches` is undefined without a filter. */
function selectFromBatch(
  batch: FetchedOrDamagedBatch,
  matches: ReadonlySet<number> | undefined,
  state: PartitionState,
): Uint8Array | undefined {
  const firstOffset = isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset
  const offsetsInRange = Math.min(batch.lastOffset + 1, state.range.to) - Math.max(firstOffset, state.range.from)
  if (offsetsInRange <= 0) return undefined
  try {
    if (!isDamaged(batch)) return state.slice.take(batch, matches)
  } catch (error) {
    if (!isUnreadable(error)) throw error
  }
  // The batch either arrived damaged, or its records turned out to be unreadable.
  state.damaged += offsetsInRange
  return undefined
}

/** Old brokers identify topics in a fetch only by name, so a recreated topic would otherwise go unnoticed. */
async function assertNotRecreated({ client, signal }: SliceContext, topic: PlannedTopic): Promise<void> {
  await client.refresh([topic.name], { signal })
  const { topicId: currentId } = await client.topic(topic.name, { signal })
  if (isOtherTopic({ id: topic.topicId }, currentId)) throw topicRecreated(topic.name)
}

const lookUpLogOffset = async (
  context: SliceContext,
  topic: string,
  partition: number,
  at: 'earliest' | 'latest',
): Promise<number> => (await lookUpTopicOffsets(context, { topic, isolation: 'read-uncommitted' }, [partition], at))[0] ?? 0

/** Called when a fetch skipped offsets, which is harmless if compaction removed them, or if the slice can simply start later. */
async function assertNotDeleted(context: SliceContext, topic: string, { range, next, records }: PartitionState): Promise<void> {
  const start = await lookUpLogOffset(context, topic, range.partition, 'earliest')
  const end = await lookUpLogOffset(context, topic, range.partition, 'latest')
  const name = `${topic}-${range.partition}`
  if (start > next && records === 0 && range.isStartRequired !== true) {
    const expired = { topic, partitions: [range.partition], records: Math.min(start, range.to) - next }
    context.addGap(createGap('deleted', { ...expired, isRoutine: true }), { isRecoverable: false })
  } else if (start > next)
    throw refused(
      `records of ${name} were deleted at the source before they were read: it now begins at offset ${formatCount(start)}`,
      'Start at a later time, so that the records do not expire so soon.',
    )
  if (end < range.to)
    throw refused(`${name} lost records at the source while it was read: it now ends at offset ${formatCount(end)}`)
}

/** Appends commit markers for transactions that the source committed after the end of the range. */
async function finishPartition(context: SliceContext, topic: PlannedTopic, state: PartitionState, options: TopicReadOptions) {
  const { range, slice, records } = state
  const producersWithoutMarker = slice.listProducersWithoutMarker()
  // Before the last stable offset of a cluster, these transactions are known to be committed. Anywhere else, that must be checked.
  const mayBeOpen = context.directory !== null || topic.isolation === 'read-uncommitted'
  const mustLookAhead = mayBeOpen && producersWithoutMarker.length > 0
  const findCommitted = async () =>
    mustLookAhead
      ? await findLaterCommits(context, topic, range, producersWithoutMarker, options.timeoutMs)
      : producersWithoutMarker
  const committed = state.hasFailed ? [] : await findCommitted()
  if (committed.length < producersWithoutMarker.length) {
    const open = plural(producersWithoutMarker.length - committed.length, 'transaction')
    context.note(`${topic.name}-${range.partition} has ${open} without an end, whose records count as aborted.`)
  }
  const batches = slice.createCommitMarkers(committed)
  if (batches.length > 0)
    await options.keep({ topic: topic.name, partition: range.partition, batches, readOffsets: 0, readBytes: 0 })
  return { from: range.from, to: slice.endOffset + batches.length, records }
}

/** Looks ahead for the markers of the producers' transactions, and returns those that were committed. */
async function findLaterCommits(
  context: SliceContext,
  topic: PlannedTopic,
  { partition, to: from }: PlannedRange,
  producers: readonly number[],
  timeoutMs: number,
): Promise<number[]> {
  const to = await lookUpLogOffset(context, topic.name, partition, 'latest')
  const open = new Set(producers)
  const committed: number[] = []
  await readChunks(context, { ...topic, ranges: [{ partition, from, to }] }, timeoutMs, async chunk => {
    for (const batch of chunk.batches) {
      if (isDamaged(batch) || !batchIsControl(batch.bytes, 0)) continue
      const endsOpenTransaction = open.delete(batch.header.producerId)
      if (endsOpenTransaction && batch.outcome === 'committed') committed.push(batch.header.producerId)
    }
    const shouldContinue = open.size > 0
    return await Promise.resolve(shouldContinue)
  })
  return committed
}

export const isUnreadable = (error: unknown): boolean => error instanceof CorruptRecords || error instanceof CompressionError

export const countDataRecords = (batch: Uint8Array): number => (batchIsControl(batch, 0) ? 0 : batchRecordCount(batch, 0))
