// A copy transfers records from one topic to another. This file reads the source topic, and hands the selected records over in rounds:
// portions that are written together. With each round come the remaining offset ranges, so that an interrupted copy can resume there.
// Example: of the range 0 to 12,000, the first round has 5,000 records, and the range 5,000 to 12,000 remains. If retention
// then deletes everything before 6,000, the second round reports 1,000 offsets as expired.
import { listHintMessages, withoutValues } from '../../shared/query/explanation.ts'
import type { QueryExplanation } from '../../contract/views/search.ts'
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { badInput, refused, stalePreview } from '../../base/failures.ts'
import type { Coverage } from '../../contract/coverage.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { newDecoding } from '../../formats/decoders/decoding.ts'
import { endOf, sizeOf } from '../../formats/log-record.ts'
import type { RecordSearch } from '../../records/search/record-search.ts'
import {
  createSearch,
  groupRangesForFetch,
  toReadRange,
  type RecordSelection,
  resolveSelection,
} from '../../records/search/record-selection.ts'
import type { CopyContext, CopyRanges, CopyRequest, SourceRecord } from './copy-context.ts'
import { requestedOffset } from '../../records/reading/start-offsets.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'

const toSelection = ({ request }: CopyContext): RecordSelection => ({
  ...request,
  isolation: request.isolation ?? 'read-committed',
  areRangesNamed: true,
})

/** Turns the user's selection into offset ranges. `coverage` lists what was selected but cannot be read, such as deleted records. */
export async function resolveCopyRanges(context: CopyContext): Promise<CopyRanges & { readonly coverage: Coverage }> {
  const { source, request } = context
  const resolvedSelection = await resolveSelection(toSelection(context), { ...context, client: source.client })
  const { ranges, known: topicMetadata, unreadable: unreadablePartitionsText, coverage } = resolvedSelection
  if (unreadablePartitionsText !== null)
    throw refused(`${request.topic} ${unreadablePartitionsText}`, 'Wait for a leader, or copy the other partitions.')
  const sourceId = topicMetadata.id ?? null
  const { reviewed } = request
  if (reviewed !== undefined && reviewed.sourceId !== sourceId) throw stalePreview(`${request.topic} has been recreated`)
  return { sourceId, ranges: mergeRanges(reviewed?.ranges ?? ranges), coverage: coverage() }
}

/** Sorts ranges and merges overlapping ones, so that no record is copied twice. */
function mergeRanges(ranges: readonly OffsetRange[]): OffsetRange[] {
  const mergedRanges: OffsetRange[] = []
  const sorted = ranges
    .filter(it => it.fromOffset < it.toOffset)
    .sort((a, b) => a.partition - b.partition || a.fromOffset - b.fromOffset)
  for (const range of sorted) {
    const lastRange = mergedRanges.at(-1)
    const overlapsLast = lastRange?.partition === range.partition && lastRange.toOffset >= range.fromOffset
    if (overlapsLast)
      mergedRanges[mergedRanges.length - 1] = { ...lastRange, toOffset: Math.max(lastRange.toOffset, range.toOffset) }
    else mergedRanges.push(range)
  }
  return mergedRanges
}

/** The last offset that was read from a partition, with its leader epoch. A resumed copy uses it to detect a truncated log. */
type LastReadOffset = NonNullable<CopyPosition['lastRead']>[number]

/** Records that are written together. */
export interface Round {
  /** In offset order within each partition. A record with `damage` represents a range that can't be read. */
  readonly records: readonly SourceRecord[]
  /** The ranges that remain to be read after this round. */
  readonly ranges: readonly OffsetRange[]
  /** The number of offsets, since the last round, that were deleted before they could be read, unless they were free to expire. */
  readonly expired: number
  /** One entry for each partition that has been read from so far. */
  readonly lastRead: readonly LastReadOffset[]
}

/** A round ends at the first of these three limits. Reading pauses until the round has been processed. */
const roundRecordsMax = 5_000
const roundBytesMax = 8_388_608
const roundMs = 250

interface ReadOutcome {
  readonly coverage: Coverage
  /** Explains what the filter matched, with hints about possible mistakes in it. */
  readonly explanation: QueryExplanation
  /** The hints of the explanation, as sentences. */
  readonly filterNotes: readonly string[]
}

/** Passes the selected records to `onRound`, one round at a time, until it returns false. */
export async function readRounds(
  context: CopyContext,
  from: CopyRanges,
  onRound: (round: Round) => Promise<boolean>,
): Promise<ReadOutcome> {
  const reader = new SourceReader(context, from, new RoundBuilder(from.ranges, onRound))
  // A fetch can read each partition at only one offset, so several ranges of one partition are read in separate groups.
  for (const group of groupRangesForFetch(from.ranges)) await reader.read(group)
  return await reader.end()
}

const newRound = () => ({ records: [] as SourceRecord[], bytes: 0, expired: 0, startMs: performance.now() })

/** Collects records into rounds, and tracks how far each range has been read. */
class RoundBuilder {
  readonly #onRound: (round: Round) => Promise<boolean>
  /** For each range, the first offset that isn't part of a round yet. */
  readonly #nextOffsets: Map<OffsetRange, number>
  readonly #lastRead = new Map<number, LastReadOffset>()
  #round = newRound()
  #hasStopped = false

  constructor(ranges: readonly OffsetRange[], onRound: (round: Round) => Promise<boolean>) {
    this.#onRound = onRound
    this.#nextOffsets = new Map(ranges.map(it => [it, it.fromOffset]))
  }

  /** True once `onRound` has returned false, or `stop` was called. */
  get hasStopped(): boolean {
    return this.#hasStopped
  }

  stop(): void {
    this.#hasStopped = true
  }

  getNextOffset(range: OffsetRange): number | undefined {
    return this.#nextOffsets.get(range)
  }

  /** Moves past offsets that have no selected records. */
  advance(range: OffsetRange, nextOffset: number): void {
    this.#nextOffsets.set(range, nextOffset)
  }

  addExpired(offsetCount: number): void {
    this.#round.expired += offsetCount
  }

  /** A chunk has the fetched batches of one partition, for the offsets from `from` up to `to`. */
  updateLastRead({ partition, batches, to }: FetchedChunk): void {
    const lastBatch = batches.findLast((it): it is FetchedBatch => !isDamaged(it) && it.header.baseOffset < to)
    if (lastBatch === undefined) return
    const offset = Math.min(lastBatch.lastOffset, to - 1)
    this.#lastRead.set(partition, { partition, offset, leaderEpoch: lastBatch.header.leaderEpoch })
  }

  /** Ends the round whenever it is full. Returns false if reading must stop. */
  async add(range: OffsetRange, records: readonly SourceRecord[]): Promise<boolean> {
    for (const sourceRecord of records) {
      this.#round.records.push(sourceRecord)
      this.#round.bytes += sizeOf(sourceRecord.record)
      this.#nextOffsets.set(range, Math.min(range.toOffset, endOf(sourceRecord.record)))
      const isFull = this.#round.records.length >= roundRecordsMax || this.#round.bytes >= roundBytesMax
      if (!isFull) continue
      const shouldContinue = await this.endRound()
      if (!shouldContinue) return false
    }
    return true
  }

  isRoundOverdue(): boolean {
    return performance.now() - this.#round.startMs >= roundMs
  }

  /** Passes the round to `onRound`, and begins the next. Returns false if reading must stop. */
  async endRound(): Promise<boolean> {
    const { records, expired } = this.#round
    const remainingRanges = [...this.#nextOffsets].map(([range, fromOffset]) => ({ ...range, fromOffset }))
    const ranges = remainingRanges.filter(it => it.fromOffset < it.toOffset)
    const shouldContinue = await this.#onRound({ records, expired, ranges, lastRead: [...this.#lastRead.values()] })
    this.#hasStopped ||= !shouldContinue
    this.#round = newRound()
    return !this.#hasStopped
  }
}

/** Fetches and filters the records of the source, and adds them to the rounds. */
class SourceReader {
  readonly #context: CopyContext
  readonly #reader: TopicReader
  readonly #rounds: RoundBuilder
  /** Applies the user's filter and time range to the fetched records. */
  readonly #search: RecordSearch

  constructor(context: CopyContext, { sourceId, ranges }: CopyRanges, rounds: RoundBuilder) {
    this.#context = context
    this.#reader = new TopicReader(context.source.client, { ...toSelection(context), topicId: sourceId ?? undefined })
    this.#rounds = rounds
    for (const { partition, fromOffset } of ranges)
      if (isStartRequired(context.request, partition)) this.#reader.requireFrom(partition, fromOffset)
    // A copy passes on the raw bytes, so it decodes neither the key nor the value of a match.
    const partsToDecode = [] as const
    const { topic, filter = null, masking } = context.request
    // A decoding samples every record to detect the topic's format, unless its decoders are fixed.
    const needsFormat = filter !== null || masking !== undefined
    const decoding = needsFormat ? context.decoding : newDecoding({ topic, key: 'hex', value: 'hex' })
    this.#search = createSearch(toSelection(context), { ...context, decoding, client: context.source.client }, partsToDecode)
  }

  /** Reads ranges that are all in different partitions. */
  async read(rangeGroup: readonly OffsetRange[]): Promise<void> {
    if (this.#rounds.hasStopped) return
    const ranges = new Map(rangeGroup.map(range => [range.partition, range]))
    // Several leaders respond concurrently, but their chunks must be added to the round one at a time, so the reads form a promise chain.
    // `lastChunkRead` is the end of that chain, and resolves with whether to continue.
    let lastChunkRead = Promise.resolve(true)
    try {
      await this.#reader.readRanges({
        ranges: rangeGroup.map(toReadRange),
        signal: this.#context.signal,
        onChunk: chunk => {
          lastChunkRead = lastChunkRead.then(() => this.#readChunk(ranges.get(chunk.partition) as OffsetRange, chunk))
          return lastChunkRead
        },
      })
    } catch (error) {
      this.#rounds.stop()
      await lastChunkRead.catch(() => undefined)
      throw error
    }
    // A range may end in offsets for which no fetch has returned anything.
    for (const range of rangeGroup) if (!this.#rounds.hasStopped) await this.#skipTo(range, range.toOffset)
  }

  async end(): Promise<ReadOutcome> {
    if (!this.#rounds.hasStopped) await this.#rounds.endRound()
    const failure = this.#search.failure()
    if (failure !== null) throw badInput(failure)
    const hasReadEverything = !this.#rounds.hasStopped
    const { explanation: fullExplanation } = this.#search.explain(hasReadEverything)
    // The explanation of the query may quote values, which a masked copy must not reveal.
    const explanation = this.#context.masker === undefined ? fullExplanation : withoutValues(fullExplanation)
    const filterNotes = listHintMessages(explanation)
    return { coverage: this.#reader.coverage(this.#search.gaps()), explanation, filterNotes }
  }

  /** Adds the selected records of a fetched chunk to the round. Returns false if reading must stop. */
  async #readChunk(range: OffsetRange, chunk: FetchedChunk): Promise<boolean> {
    if (this.#rounds.hasStopped) return false
    await this.#skipTo(range, chunk.from)
    this.#rounds.updateLastRead(chunk)
    const matches: SourceRecord[] = []
    const takeMatches = () => matches.splice(0)
    // The search reports each match to `found`, and calls `flush` whenever the matches so far should be processed.
    const shouldContinue = await this.#search.read(chunk, {
      found: record => matches.push({ partition: chunk.partition, record }),
      flush: () => {
        // From the first copied record on, an expired one would leave a hole in the target.
        if (matches[0] !== undefined) this.#reader.requireFrom(chunk.partition, matches[0].record.offset)
        return this.#rounds.add(range, takeMatches())
      },
    })
    if (!shouldContinue) return false
    this.#rounds.advance(range, findOffsetAfter(chunk))
    if (this.#rounds.isRoundOverdue()) return await this.#rounds.endRound()
    return true
  }

  /**
   * Advances a range over offsets that a fetch has skipped. Those beyond the log's end count as expired, and so do required ones before
   * its start. Those within the log simply have no record, for example because of compaction.
   */
  async #skipTo(range: OffsetRange, to: number): Promise<void> {
    const from = this.#rounds.getNextOffset(range) ?? to
    if (from >= to) return
    const { source, request, signal } = this.#context
    const [bounds] = await offsetRanges(source.client, [{ topic: request.topic, partition: range.partition }], { signal })
    const { startOffset: logStart, endOffset: logEnd } = bounds ?? { startOffset: 0, endOffset: 0 }
    const deletedCount = this.#reader.isRequired(range.partition, from) ? Math.max(0, Math.min(to, logStart) - from) : 0
    const truncatedCount = Math.max(0, to - Math.max(from, logEnd))
    this.#rounds.addExpired(deletedCount + truncatedCount)
    this.#rounds.advance(range, to)
  }
}

/** Whether the user has named the partition's first offset, or an earlier run may have copied some of its records. */
function isStartRequired({ start, ranges = null, continueFrom }: CopyRequest, partition: number): boolean {
  if (ranges !== null || requestedOffset(start, partition) !== undefined) return true
  if (continueFrom === undefined) return false
  const { lastRead, written } = continueFrom
  return lastRead?.some(it => it.partition === partition) ?? written.partitions.some(it => it.records > 0)
}

/** Returns the offset after a chunk's last batch. That batch may extend beyond the requested range, so the result is at most `to`. */
function findOffsetAfter({ batches, to }: FetchedChunk): number {
  const lastBatch = batches.at(-1)
  return lastBatch === undefined ? to : Math.min(to, lastBatch.lastOffset + 1)
}
