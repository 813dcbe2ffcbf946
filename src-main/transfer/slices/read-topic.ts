// Reads the records of one topic for a slice, which is a copy of a range of each partition that keeps the original offsets and batches.
// A range may end in the middle of a transaction. If the source committed that transaction later, a commit marker is appended to the
// slice, because its records would otherwise count as aborted.
import { setImmediate } from 'node:timers/promises'
import { type FetchedOrDamagedBatch, isDamaged, type FetchedBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import { isOtherTopic, topicRecreated } from '../../../broker-core/client/reading/read-partition.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import {
  batchIsControl,
  batchIsTransactional,
  batchRecordCount,
  stampOffsetAndEpoch,
  type BatchHeader,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { refused } from '../../base/failures.ts'
import type { SlicedTopic } from '../../contract/slice-contents.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { PlannedRange, PlannedTopic } from './plan-slice.ts'
import type { SliceContext } from './slice-source.ts'
import { lookUpTopicOffsets } from '../../records/reading/offset-lookups.ts'
import type { RecordSearch } from '../../records/search/record-search.ts'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import type { BatchCodecs } from '../../../broker-core/kafka/records/batch-writer.ts'
import { encodeTransactionMarker } from '../../../broker-core/kafka/records/control-records.ts'
import { CorruptRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import { cutBatch, rewriteBatch } from './rewrite-batch.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'

export interface TopicReadOptions {
  /** Applies the slice's filter, if it has one. */
  readonly search: RecordSearch | undefined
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
}

interface PartitionState {
  readonly range: PlannedRange
  readonly slice: PartitionSlice
  /** The first offset that hasn't been read yet. */
  next: number
  /** The number of records written so far. */
  records: number
}

/** Reads one topic of a slice. Rejects if records are deleted before they are read. Never settles while `keep` is running. */
export async function readTopic(context: SliceContext, topic: PlannedTopic, options: TopicReadOptions): Promise<TopicReadResult> {
  const { client, signal } = context
  const states = topic.ranges.map(range => {
    return { range, slice: new PartitionSlice(range, client.env), next: range.from, records: 0 }
  })
  await readChunks(context, topic, options.timeoutMs, async chunk => {
    const state = states[chunk.partition] as PartitionState
    if (chunk.from > state.next) await assertNotDeleted(context, topic.name, state)
    state.records += await options.keep(await selectBatches(chunk, topic.name, state, options.search))
    return true
  })
  // Old brokers identify topics in a fetch only by name, so a recreated topic would otherwise go unnoticed.
  await client.refresh([topic.name], { signal })
  if (isOtherTopic({ id: topic.topicId }, (await client.topic(topic.name, { signal })).topicId)) throw topicRecreated(topic.name)
  for (const state of states) if (state.next < state.range.to) await assertNotDeleted(context, topic.name, state)
  const partitions: TopicReadResult['partitions'] = []
  for (const state of states) partitions.push(await finishPartition(context, topic, state, options))
  return { partitions, damaged: states.reduce((sum, { slice }) => sum + slice.damaged, 0) }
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
  const finished = new AbortController()
  let lastDelivery = Promise.resolve(true)
  async function deliver(chunk: FetchedChunk): Promise<boolean> {
    // Masking all chunks of a response in one go can take so long that the worker counts as stuck.
    await setImmediate()
    return !finished.signal.aborted && (await onChunk(chunk))
  }
  try {
    await new TopicReader(client, { topic: topic.name, isolation: 'read-committed', topicId: topic.topicId }).readRanges({
      ranges: topic.ranges.map(range => ({ ...range, next: range.from, done: range.from })),
      signal: AbortSignal.any([signal, finished.signal]),
      idleTimeoutMs: timeoutMs,
      onChunk: chunk => {
        lastDelivery = lastDelivery.then(shouldContinue => shouldContinue && deliver(chunk))
        return lastDelivery
      },
    })
  } finally {
    finished.abort()
    await lastDelivery.catch(() => undefined)
  }
}

/** Returns the parts of a chunk that belong to the slice, and advances `state.next` past the chunk. */
async function selectBatches(chunk: FetchedChunk, topic: string, state: PartitionState, search: RecordSearch | undefined) {
  const { partition, batches, bytes, to } = chunk
  const matches = new Map<FetchedOrDamagedBatch, Set<number>>()
  let batchMatches = new Set<number>()
  let batchLastOffset = -1
  // The search calls `passed` at the start of each batch, and then `found` for each of its records that matches the filter.
  await search?.read(chunk, {
    passed(batch) {
      batchMatches = new Set()
      batchLastOffset = batch.lastOffset
      matches.set(batch, batchMatches)
    },
    // `found` is also called for a batch that can't be decompressed. It counts as a match, so that `take` opens it and sees the damage.
    found({ offset }) {
      if (offset <= batchLastOffset) batchMatches.add(offset)
    },
  })
  const next = Math.min(to, (batches.at(-1)?.lastOffset ?? to) + 1)
  const readOffsets = next - state.next
  state.next = next
  const selected = batches.flatMap(batch => {
    const matchingOffsets = search === undefined ? undefined : (matches.get(batch) ?? new Set<number>())
    return state.slice.take(batch, matchingOffsets) ?? []
  })
  return { topic, partition, batches: selected, readOffsets, readBytes: bytes }
}

const lookUpLogOffset = async (
  context: SliceContext,
  topic: string,
  partition: number,
  at: 'earliest' | 'latest',
): Promise<number> => (await lookUpTopicOffsets(context, { topic, isolation: 'read-committed' }, [partition], at))[0] ?? 0

/** Called when a fetch skipped offsets, which is harmless only if compaction removed them. */
async function assertNotDeleted(context: SliceContext, topic: string, { range, next }: PartitionState): Promise<void> {
  const start = await lookUpLogOffset(context, topic, range.partition, 'earliest')
  const end = await lookUpLogOffset(context, topic, range.partition, 'latest')
  const name = `${topic}-${range.partition}`
  if (start > next)
    throw refused(
      `records of ${name} were deleted at the source before they were read: it now begins at offset ${formatCount(start)}`,
      'Choose a span that does not expire so soon, or a higher rate.',
    )
  if (end < range.to)
    throw refused(`${name} lost records at the source while it was read: it now ends at offset ${formatCount(end)}`)
}

/** Appends commit markers for transactions that the source committed after the end of the range. */
async function finishPartition(context: SliceContext, topic: PlannedTopic, state: PartitionState, options: TopicReadOptions) {
  const { range, slice, records } = state
  const producersWithoutMarker = slice.unendedProducers()
  // A cluster is read with read_committed, so these transactions are known to be committed. For a log directory, that must be checked.
  const mustLookAhead = context.directory !== null && producersWithoutMarker.length > 0
  const committed = mustLookAhead
    ? await findLaterCommits(context, topic, range, producersWithoutMarker, options.timeoutMs)
    : producersWithoutMarker
  if (committed.length < producersWithoutMarker.length) {
    const open = plural(producersWithoutMarker.length - committed.length, 'transaction')
    context.note(`${topic.name}-${range.partition} has ${open} without an end, whose records count as aborted.`)
  }
  const batches = slice.commitMarkers(committed)
  if (batches.length > 0)
    await options.keep({ topic: topic.name, partition: range.partition, batches, readOffsets: 0, readBytes: 0 })
  return { from: range.from, to: range.to + batches.length, records }
}

/** A log directory has no last stable offset, so a transaction that wasn't aborted may still be open. Looks ahead for its marker. */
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
    return await Promise.resolve(open.size > 0)
  })
  return committed
}

export const isUnreadable = (error: unknown): boolean => error instanceof CorruptRecords || error instanceof CompressionError

/** Selects the batches of one partition for a slice. Only batches at the edges of the range or with filtered records are rewritten. */
class PartitionSlice {
  /** The number of offsets in the range whose batches are unreadable. */
  damaged = 0
  readonly #range: PlannedRange
  readonly #codecs: BatchCodecs
  /** For each producer with a transaction whose marker hasn't been seen yet, its last included batch. */
  readonly #unended = new Map<number, Pick<FetchedBatch, 'header' | 'outcome'>>()

  constructor(range: PlannedRange, codecs: BatchCodecs) {
    this.#range = range
    this.#codecs = codecs
  }

  /** Returns the part of a batch that belongs to the slice, if any. With a filter, `matches` has the offsets that passed it. */
  take(batch: FetchedOrDamagedBatch, matches: ReadonlySet<number> | undefined): Uint8Array | undefined {
    const { from, to } = this.#range
    const firstOffset = isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset
    const offsetsInRange = Math.min(batch.lastOffset + 1, to) - Math.max(firstOffset, from)
    if (offsetsInRange <= 0) return undefined
    try {
      if (!isDamaged(batch))
        return batchIsControl(batch.bytes, 0) ? this.#takeMarker(batch, matches !== undefined) : this.#takeRecords(batch, matches)
    } catch (error) {
      if (!isUnreadable(error)) throw error
    }
    this.damaged += offsetsInRange
    return undefined
  }

  /** The producers whose transactions were not aborted, but have no marker in the range. */
  unendedProducers(): number[] {
    return [...this.#unended].flatMap(([producerId, { outcome }]) => (outcome === 'committed' ? [producerId] : []))
  }

  /** Creates commit markers at the offsets after the range. A transaction without a marker counts as aborted. */
  commitMarkers(producers: readonly number[]): Uint8Array[] {
    const headers = producers.flatMap(producerId => this.#unended.get(producerId)?.header ?? [])
    return headers.map((header, index) => encodeCommitMarker(header, this.#range.to + index, this.#codecs))
  }

  /** A filtered slice only keeps the markers of transactions from which it has records. */
  #takeMarker({ header, bytes }: FetchedBatch, isFiltered: boolean): Uint8Array | undefined {
    const endsIncludedTransaction = this.#unended.delete(header.producerId)
    return endsIncludedTransaction || !isFiltered ? bytes : undefined
  }

  #takeRecords({ header, bytes, outcome }: FetchedBatch, matches: ReadonlySet<number> | undefined): Uint8Array | undefined {
    if (matches?.size === 0) return undefined
    const inRange = cutBatch(bytes, this.#range, this.#codecs)
    const taken =
      matches === undefined ? inRange : rewriteBatch(inRange, it => (matches.has(it.offset) ? 'same' : 'dropped'), this.#codecs)
    if (batchIsTransactional(bytes, 0)) this.#unended.set(header.producerId, { header, outcome })
    return taken
  }
}

function encodeCommitMarker(
  { producerId, producerEpoch, maxTimestampMs, leaderEpoch }: BatchHeader,
  offset: number,
  codecs: BatchCodecs,
) {
  const marker = { producerId, producerEpoch, coordinatorEpoch: 0, committed: true, timestampMs: maxTimestampMs }
  const bytes = encodeTransactionMarker(marker, codecs)
  stampOffsetAndEpoch(bytes, 0, offset, leaderEpoch)
  return bytes
}

export const countDataRecords = (batch: Uint8Array): number => (batchIsControl(batch, 0) ? 0 : batchRecordCount(batch, 0))
