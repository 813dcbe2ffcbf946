// A *trace* follows a record into downstream topics: from an order in `orders` to the record with the same key in `payments`, for example.
// These are its searches. They read uncommitted records too, so that an output in an open or aborted transaction is found.
import { searchCalls } from '../../contract/calls/search.ts'
import type { InputOf, ParsedOf } from '../../contract/contract.ts'
import { listGaps } from '../../contract/coverage.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { OffsetRange, ScanItem } from '../../contract/views/search.ts'
import type { RecordLink } from './record-link.ts'

const scannedRecordsMax = 200_000
/**
 * Searches start this much before the traced record's timestamp, because the producers' clocks may differ. A match within that margin
 * proves nothing, since it may be an older record with the same key.
 */
export const clockSkewMs = 60_000

export interface Scanner {
  readonly scan: (request: ParsedOf<'records.scan'>) => AsyncIterable<ScanItem>
  readonly connection: string
  /** What connects a record with those that it caused: its trace ID, its key or a field. Each row gets the values of its `columns`. */
  readonly link: RecordLink
}

const matchAllQuery = 'offset>=0'

/** Reads the record at a position and this many neighbours on each side, as far as they match the query. */
export async function readAround(
  context: Scanner,
  { topic, partition, offset }: PartitionPosition,
  { neighbours, query = matchAllQuery }: { readonly neighbours: number; readonly query?: string },
) {
  const ranges = [{ partition, fromOffset: Math.max(0, offset - neighbours), toOffset: offset + neighbours + 1 }]
  const neverStopEarly = () => false
  return (await search(context, query, { topic, ranges, partitions: [partition] }, neverStopEarly)).rows
}

/** Searches a topic from `sinceMs` on, with a margin for clock skew. */
export const searchSince = (
  context: Scanner,
  topic: string,
  query: string,
  sinceMs: number,
  isEnough: (row: RecordRow) => boolean,
) => search(context, query, { topic, start: { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMs) } }, isEnough)

export interface SearchResult {
  readonly rows: readonly RecordRow[]
  /** The offsets that were scanned. Empty if the search was stopped early. */
  readonly ranges: readonly OffsetRange[]
  /** Why matches may be missing. Undefined if the whole range was read. */
  readonly incompleteReason: string | undefined
}

/** Scans until the range ends, `isEnough` accepts a match, or `scannedRecordsMax` is exceeded. */
export async function search(
  { scan, connection, link }: Scanner,
  query: string,
  selection: Omit<InputOf<'records.scan'>, 'connection' | 'filter'>,
  isEnough: (row: RecordRow) => boolean,
): Promise<SearchResult> {
  const filter = { kind: 'query', text: query, caseSensitive: true }
  const input = { ...selection, connection, filter, fields: link.columns, isolation: 'read-uncommitted' }
  // Parsing fills in the defaults of the other options.
  const request = searchCalls['records.scan'].input.parse(input)
  const rows: RecordRow[] = []
  // The scan streams matches (`hits`) and progress reports, and ends with `done`.
  for await (const item of scan(request)) {
    if (item.kind === 'done') return { rows, ranges: item.partitions, incompleteReason: findIncompleteReason(item) }
    if (item.kind === 'hits') {
      rows.push(...item.rows.filter(row => row.damage === undefined))
      if (rows.some(isEnough)) break
    } else if (item.scanned > scannedRecordsMax) break
  }
  return { rows, ranges: [], incompleteReason: `the search stopped after ${plural(scannedRecordsMax, 'record')}` }
}

/** A finished scan is incomplete if it has a gap, such as a partition that could not be read, or did not reach the end of its range. */
function findIncompleteReason({ coverage, reason }: Extract<ScanItem, { kind: 'done' }>): string | undefined {
  const [firstGapText] = listGaps(coverage)
  return firstGapText ?? (reason === 'range-done' ? undefined : 'the search ended early')
}
