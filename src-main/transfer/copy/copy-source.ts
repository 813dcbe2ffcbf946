import { listHintMessages, withoutValues } from '../../shared/query/explanation.ts'
import type { QueryExplanation } from '../../contract/views/search.ts'
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { badInput, refused } from '../../base/failures.ts'
import { type Coverage, toSentence } from '../../contract/coverage.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { endOf, sizeOf } from '../../formats/log-record.ts'
import type { RecordSearch } from '../../records/search/record-search.ts'
import {
  createSearch,
  rangeGroups,
  readRange,
  type RecordSelection,
  resolveSelection,
} from '../../records/search/record-selection.ts'
import type { CopyContext, CopyRanges, SourceRecord } from './copy-context.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'

/** A copy reads committed records only. */
const toSelection = ({ request }: CopyContext): RecordSelection => ({ ...request, isolation: 'read-committed' })

/** Resolves the offsets to copy, and which selected records can't be copied. */
export async function resolveCopyRanges(context: CopyContext): Promise<CopyRanges & { readonly coverage: Coverage }> {
  const { source, request } = context
  const { ranges, known, unreadable, coverage } = await resolveSelection(toSelection(context), {
    ...context,
    client: source.client,
  })
  if (unreadable !== null) throw refused(`${request.topic} ${unreadable}`, 'Wait for a leader, or copy the other partitions.')
  return { sourceId: known.id ?? null, ranges: mergeRanges(ranges), coverage: coverage() }
}

/** Sorts ranges and merges overlapping ones, so that no record is copied twice. */
function mergeRanges(ranges: readonly OffsetRange[]): OffsetRange[] {
  const all: OffsetRange[] = []
  const sorted = ranges
    .filter(it => it.fromOffset < it.toOffset)
    .sort((a, b) => a.partition - b.partition || a.fromOffset - b.fromOffset)
  for (const range of sorted) {
    const last = all.at(-1)
    if (last?.partition !== range.partition || last.toOffset < range.fromOffset) all.push(range)
    else all[all.length - 1] = { ...last, toOffset: Math.max(last.toOffset, range.toOffset) }
  }
  return all
}

type BatchMark = NonNullable<CopyPosition['lastRead']>[number]

/** Records that are written together. */
export interface Round {
  /** In offset order within each partition. A record with `damage` represents a range that can't be read. */
  readonly records: readonly SourceRecord[]
  /** The ranges that remain to be read after this round. */
  readonly ranges: readonly OffsetRange[]
  /** The number of offsets, since the last round, that were deleted before they could be read. */
  readonly expired: number
  readonly lastRead: readonly BatchMark[]
}

/** A round ends at the first of these three limits. Reading pauses until the round has been processed. */
const roundRecordsMax = 5_000
const roundBytesMax = 8_388_608
const roundMs = 250

interface ReadOutcome {
  readonly coverage: Coverage
  /** Its hints are among the notes. */
  readonly explanation: QueryExplanation
  readonly filterNotes: readonly string[]
}

/** Passes the selected records to `take`, one round at a time, until it returns false. Returns what could not be read. */
export async function readRounds(
  context: CopyContext,
  from: CopyRanges,
  take: (round: Round) => Promise<boolean>,
): Promise<ReadOutcome> {
  const reader = new RoundReader(context, from, take)
  for (const group of rangeGroups(from.ranges)) await reader.read(group)
  return await reader.end()
}

class RoundReader {
  readonly #context: CopyContext
  readonly #reader: TopicReader
  readonly #take: (round: Round) => Promise<boolean>
  readonly #search: RecordSearch
  /** For each range, the first offset that isn't part of a round yet. */
  readonly #next: Map<OffsetRange, number>
  readonly #lastRead = new Map<number, BatchMark>()
  #round = newRound()
  #isOver = false

  constructor(context: CopyContext, { sourceId, ranges }: CopyRanges, take: (round: Round) => Promise<boolean>) {
    this.#context = context
    this.#reader = new TopicReader(context.source.client, { ...toSelection(context), topicId: sourceId ?? undefined })
    this.#take = take
    this.#search = createSearch(toSelection(context), { ...context, client: context.source.client }, [])
    this.#next = new Map(ranges.map(it => [it, it.fromOffset]))
  }

  async read(group: readonly OffsetRange[]): Promise<void> {
    if (this.#isOver) return
    const ranges = new Map(group.map(range => [range.partition, range]))
    // Several leaders respond concurrently, so chunks are serialized into the one round.
    let last = Promise.resolve(true)
    try {
      await this.#reader.readRanges({
        ranges: group.map(readRange),
        signal: this.#context.signal,
        onChunk: chunk => {
          last = last.then(() => this.#readChunk(ranges.get(chunk.partition) as OffsetRange, chunk))
          return last
        },
      })
    } catch (error) {
      this.#isOver = true
      await last.catch(() => undefined)
      throw error
    }
    for (const range of group) if (!this.#isOver) await this.#skip(range, range.toOffset)
  }

  async end(): Promise<ReadOutcome> {
    if (!this.#isOver) await this.#endRound()
    const failure = this.#search.failure()
    if (failure !== null) throw badInput(failure)
    // Damaged and deleted records have counts of their own in a copy's progress.
    const gaps = this.#search.filter.gaps().map(gap => toSentence(gap.message))
    const { explanation: whole } = this.#search.explain(!this.#isOver)
    const explanation = this.#context.masker === undefined ? whole : withoutValues(whole)
    const filterNotes = [...gaps, ...listHintMessages(explanation)]
    return { coverage: this.#reader.coverage(this.#search.gaps()), explanation, filterNotes }
  }

  async #readChunk(range: OffsetRange, chunk: FetchedChunk): Promise<boolean> {
    if (this.#isOver) return false
    await this.#skip(range, chunk.from)
    const last = chunk.batches.findLast((it): it is FetchedBatch => !isDamaged(it) && it.header.baseOffset < chunk.to)
    if (last !== undefined) {
      const offset = Math.min(last.lastOffset, chunk.to - 1)
      this.#lastRead.set(chunk.partition, { partition: chunk.partition, offset, leaderEpoch: last.header.leaderEpoch })
    }
    const found: SourceRecord[] = []
    const flush = async () => {
      for (const one of found.splice(0)) {
        this.#round.records.push(one)
        this.#round.bytes += sizeOf(one.record)
        this.#next.set(range, Math.min(range.toOffset, endOf(one.record)))
        const isFull = this.#round.records.length >= roundRecordsMax || this.#round.bytes >= roundBytesMax
        if (!isFull) continue
        const goesOn = await this.#endRound()
        if (!goesOn) return false
      }
      return true
    }
    const isChunkRead = await this.#search.read(chunk, {
      found: record => found.push({ partition: chunk.partition, record }),
      flush,
    })
    if (!isChunkRead) return false
    this.#next.set(range, Math.min(chunk.to, (chunk.batches.at(-1)?.lastOffset ?? chunk.to) + 1))
    const isDue = performance.now() - this.#round.startMs >= roundMs
    return isDue ? await this.#endRound() : true
  }

  /** Accounts for offsets that a fetch skipped. They count as expired only if they are no longer within the log. */
  async #skip(range: OffsetRange, to: number): Promise<void> {
    const from = this.#next.get(range) ?? to
    if (from >= to) return
    const { source, request, signal } = this.#context
    const [bounds] = await offsetRanges(source.client, [{ topic: request.topic, partition: range.partition }], { signal })
    const kept = Math.min(to, bounds?.endOffset ?? 0) - Math.max(from, bounds?.startOffset ?? 0)
    this.#round.expired += to - from - Math.max(0, kept)
    this.#next.set(range, to)
  }

  /** Passes the round to `take`, and begins the next. Returns false if reading must stop. */
  async #endRound(): Promise<boolean> {
    const { records, expired } = this.#round
    const left = [...this.#next].map(([range, fromOffset]) => ({ ...range, fromOffset }))
    const ranges = left.filter(it => it.fromOffset < it.toOffset)
    const goesOn = await this.#take({ records, expired, ranges, lastRead: [...this.#lastRead.values()] })
    this.#isOver ||= !goesOn
    this.#round = newRound()
    return !this.#isOver
  }
}

const newRound = () => ({ records: [] as SourceRecord[], bytes: 0, expired: 0, startMs: performance.now() })
