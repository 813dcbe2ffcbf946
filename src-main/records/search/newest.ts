import type { RangeReading, ReadRange } from '../../../broker-core/client/reading/read-ranges.ts'
import { badInput } from '../../base/failures.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordSearch } from './record-search.ts'
import { type SearchPosition, SearchRounds } from './search-rounds.ts'

interface ReadableRanges {
  /** At most one range per partition. */
  readonly ranges: readonly OffsetRange[]
  readonly read: (ranges: readonly ReadRange[], onChunk: RangeReading['onChunk']) => Promise<void>
}

/** Searches backward for the newest `count` matches, and returns them newest first. `toMatch` returns undefined to ignore a record. */
export async function findNewestMatches<Match extends SearchPosition>(
  { ranges, read }: ReadableRanges,
  search: RecordSearch,
  count: number,
  toMatch: (partition: number, record: LogRecord) => Match | undefined,
): Promise<Match[]> {
  const filled = ranges.filter(it => it.fromOffset < it.toOffset)
  const rounds = new SearchRounds<Match>({ ranges: filled, direction: 'newest', count, nowMs: () => performance.now() })
  const settled: (readonly Match[])[] = []
  for (let round = rounds.next(); round.length > 0; round = rounds.next()) {
    await read(round, chunk =>
      search.read(chunk, {
        passed: ({ header }) => rounds.passed(chunk.partition, header),
        found(record) {
          const match = toMatch(chunk.partition, record)
          if (match !== undefined) rounds.found(match)
        },
      }),
    )
    settled.push(rounds.settled())
  }
  return settled.flat()
}

/** The position of every match is held in memory. */
const newestMatchesMax = 1_000_000

/**
 * Narrows ranges to their newest `count` matches. If timestamps are out of order, an older match can lie between two newer ones;
 * the range is then split around it, unless it must stay contiguous.
 */
export async function newestMatchRanges(
  source: ReadableRanges,
  search: RecordSearch,
  count: number,
  isContiguous: boolean,
  isCounted: (partition: number, record: LogRecord) => boolean = () => true,
) {
  if (count > newestMatchesMax)
    throw badInput(
      `at most the newest ${formatCount(newestMatchesMax)} records can be selected`,
      'Select by time or offsets instead.',
    )
  const matches: SearchPosition[] = []
  const newest = new Set(
    await findNewestMatches(source, search, count, (partition, record) => {
      if (record.damage !== undefined || !isCounted(partition, record)) return undefined
      matches.push({ partition, offset: record.offset, timestampMs: record.timestampMs })
      return matches.at(-1)
    }),
  )
  const failure = search.failure()
  if (failure !== null) throw badInput(failure)
  const ranges: { partition: number; fromOffset: number; toOffset: number }[] = []
  let current: (typeof ranges)[number] | undefined
  for (const match of matches.sort((a, b) => a.partition - b.partition || a.offset - b.offset)) {
    const { partition, offset } = match
    if (!newest.has(match)) current = isContiguous ? current : undefined
    else if (current?.partition === partition) current.toOffset = offset + 1
    else ranges.push((current = { partition, fromOffset: offset, toOffset: offset + 1 }))
  }
  return ranges
}

/** In the year 2248. Records with a later timestamp count as equally new. */
const timeMaxMs = 2 ** 43

/**
 * Narrows ranges to their newest `count` offsets in total, without reading any record. It bisects for the time at which the ranges
 * have that many, which takes about 40 lookups. Records from the same millisecond are taken from the first ranges. `offsetsAt`
 * returns each range's first offset at or after a time, or Infinity.
 */
export async function newestOffsets(
  ranges: readonly OffsetRange[],
  count: number,
  offsetsAt: (timestampMs: number) => Promise<readonly number[]>,
): Promise<OffsetRange[]> {
  const countFrom = (offsets: readonly number[]) =>
    ranges.reduce((sum, { toOffset }, index) => sum + toOffset - (offsets[index] ?? toOffset), 0)
  let enough = { timeMs: 0, offsets: ranges.map(({ fromOffset, toOffset }) => Math.max(fromOffset, toOffset - count)) }
  let tooFew = { timeMs: timeMaxMs, offsets: ranges.map(({ toOffset }) => toOffset) }
  while (countFrom(enough.offsets) > count && tooFew.timeMs - enough.timeMs > 1) {
    const timeMs = Math.floor((enough.timeMs + tooFew.timeMs) / 2)
    const found = await offsetsAt(timeMs)
    const highs = tooFew.offsets
    const offsets = enough.offsets.map((low, index) => Math.min(Math.max(found[index] ?? low, low), highs[index] ?? low))
    if (countFrom(offsets) >= count) enough = { timeMs, offsets }
    else tooFew = { timeMs, offsets }
  }
  let missing = count - countFrom(tooFew.offsets)
  return ranges.map((range, index) => {
    const high = tooFew.offsets[index] ?? range.toOffset
    const extra = Math.min(missing, high - (enough.offsets[index] ?? high))
    missing -= extra
    return { ...range, fromOffset: high - extra }
  })
}
