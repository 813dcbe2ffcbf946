import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import { type FetchedChunk, readRanges } from '../../../broker-core/client/reading/read-ranges.ts'
import { badInput, refused } from '../../base/failures.ts'
import { formatCount } from '../../contract/text/numbers.ts'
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
import { findOpenTransactions, lookUpOffsets } from '../../records/reading/offset-lookups.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'

/** A copy reads committed records only. */
const toSelection = ({ request }: CopyContext): RecordSelection => ({ ...request, isolation: 'read-committed' })

/** Resolves the offsets to copy, with notes about selected records that can't be copied. */
export async function resolveCopyRanges(context: CopyContext): Promise<CopyRanges & { readonly notes: readonly string[] }> {
  const { source, request } = context
  const { ranges, known, unreadable, notes } = await resolveSelection(toSelection(context), { ...context, client: source.client })
  if (unreadable !== null) throw refused(`${request.topic} ${unreadable}`, 'Wait for a leader, or copy the other partitions.')
  const caveats = [...notes.map(note => `The ${note}.`), ...(await describeUnavailable(context))]
  return { sourceId: known.id ?? null, ranges: mergeRanges(ranges), notes: caveats }
}

/** Sorts ranges and merges overlapping ones, so that no record is copied twice. */
function mergeRanges(ranges: readonly OffsetRange[]): OffsetRange[] {
  const all: OffsetRange[] = []
  for (const range of ranges
    .filter(it => it.fromOffset < it.toOffset)
    .sort((a, b) => a.partition - b.partition || a.fromOffset - b.fromOffset)) {
    const last = all.at(-1)
    if (last?.partition !== range.partition || last.toOffset < range.fromOffset) all.push(range)
    else all[all.length - 1] = { ...last, toOffset: Math.max(last.toOffset, range.toOffset) }
  }
  return all
}

/** Returns notes about selected offsets that were deleted, or that are behind an open transaction. */
async function describeUnavailable({ source: { client }, request, signal }: CopyContext): Promise<string[]> {
  const { topic, start, untilOffset } = request
  const all = request.partitions ?? (await client.topic(topic, { signal })).partitions.map(it => it.partition)
  const fromOffset = start.kind === 'offset' ? start.offset : Infinity
  const requested = (
    request.ranges ?? all.map(partition => ({ partition, fromOffset, toOffset: untilOffset ?? Infinity }))
  ).filter(it => all.includes(it.partition))
  const partitions = [...new Set(requested.map(it => it.partition))]
  const starts = await lookUpOffsets({ client, signal }, { topic, isolation: 'read-uncommitted' }, partitions, 'earliest')
  const startOf = (partition: number) => starts[partitions.indexOf(partition)] ?? 0
  const gone = requested.find(it => it.fromOffset < startOf(it.partition))?.partition
  const open = (await findOpenTransactions({ client, signal }, topic, partitions)).find(({ partition, offset }) =>
    requested.some(it => it.partition === partition && offset < it.toOffset),
  )
  const notes: string[] = []
  if (gone !== undefined)
    notes.push(`Partition ${gone} now begins at offset ${formatCount(startOf(gone))}: earlier records are gone.`)
  if (open !== undefined)
    notes.push(
      `Partition ${open.partition} has an open transaction at offset ${formatCount(open.offset)}: records from there on are not copied.`,
    )
  return notes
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

/** Passes the selected records to `take`, one round at a time, until it returns false. Returns notes about filter errors. */
export async function readRounds(
  context: CopyContext,
  from: CopyRanges,
  take: (round: Round) => Promise<boolean>,
): Promise<string[]> {
  const reader = new RoundReader(context, from, take)
  for (const group of rangeGroups(from.ranges)) await reader.read(group)
  return await reader.end()
}

class RoundReader {
  readonly #context: CopyContext
  readonly #sourceId: string | undefined
  readonly #take: (round: Round) => Promise<boolean>
  readonly #search: RecordSearch
  /** For each range, the first offset that isn't part of a round yet. */
  readonly #next: Map<OffsetRange, number>
  readonly #lastRead = new Map<number, BatchMark>()
  #round = newRound()
  #isOver = false

  constructor(context: CopyContext, { sourceId, ranges }: CopyRanges, take: (round: Round) => Promise<boolean>) {
    this.#context = context
    this.#sourceId = sourceId ?? undefined
    this.#take = take
    this.#search = createSearch(toSelection(context), { ...context, client: context.source.client })
    this.#next = new Map(ranges.map(it => [it, it.fromOffset]))
  }

  async read(group: readonly OffsetRange[]): Promise<void> {
    if (this.#isOver) return
    const { source, request, signal } = this.#context
    const ranges = new Map(group.map(range => [range.partition, range]))
    // Several leaders respond concurrently, so chunks are serialized into the one round.
    let last = Promise.resolve(true)
    try {
      await readRanges({
        client: source.client,
        topic: request.topic,
        isolation: 'read_committed',
        ranges: group.map(readRange),
        known: { id: this.#sourceId },
        signal,
        onChunk: chunk => (last = last.then(() => this.#readChunk(ranges.get(chunk.partition) as OffsetRange, chunk))),
      })
    } catch (error) {
      this.#isOver = true
      await last.catch(() => undefined)
      throw error
    }
    for (const range of group) if (!this.#isOver) await this.#skip(range, range.toOffset)
  }

  async end(): Promise<string[]> {
    if (!this.#isOver) await this.#pass()
    const failure = this.#search.failure()
    if (failure !== null) throw badInput(failure)
    const { undecodable, firstProblem } = this.#search
    return undecodable === 0
      ? []
      : [`The filter failed on ${formatCount(undecodable)} of the records, which do not match: ${firstProblem}`]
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
        if (isFull && !(await this.#pass())) return false
      }
      return true
    }
    if (!(await this.#search.read(chunk, { found: record => found.push({ partition: chunk.partition, record }), flush })))
      return false
    this.#next.set(range, Math.min(chunk.to, (chunk.batches.at(-1)?.lastOffset ?? chunk.to) + 1))
    return performance.now() - this.#round.startMs < roundMs || (await this.#pass())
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

  async #pass(): Promise<boolean> {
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
