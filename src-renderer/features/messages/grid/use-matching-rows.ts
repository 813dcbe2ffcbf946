import { useEffect, useMemo, useState } from 'react'
import { type ExplainedPart, mergeExplanations, noExplanation } from '../../../../src-main/shared/query/explanation.ts'
import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { createRowTest } from '../../../../src-main/shared/text/text-search.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { OffsetRange, QueryExplanation } from '../../../../src-main/contract/views/search.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { useLast } from '../../../widgets/use-debounced.ts'
import type { ReadContext } from '../reading/read-context.ts'
import { rowKey } from '../reading/row-window.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import { isAfterStart } from './shown-rows.ts'

/**
 * Filters the rows that are already loaded while the user types a query. A row only has a preview of its record: the beginning of
 * the key, value and headers. Whatever the previews can't decide is decided by a scan, in which the search worker reads the same
 * offsets again. The scan also returns an explanation of how the query was understood.
 * Example: `timeout` at once matches the rows that show this word. Rows that have it further into a long value follow after the scan.
 */

const debounceMs = 300
/** Rows that span more offsets than this, such as the matches of a search, are not scanned, because it would take too long. */
const offsetsMax = 50_000

export const hasTruncatedPreview = ({ key, value, headers, headerCount }: RecordRow): boolean =>
  headerCount > headers.length || [key, value, ...headers.map(header => header.value)].some(part => part?.truncated === true)

interface MatchingRows {
  readonly rows: readonly RecordRow[]
  readonly state:
    | 'done'
    /** These are still the rows of the previous query. */
    | 'outdated'
    /** More rows may turn out to match. */
    | 'scanning'
    /** The rows could not be scanned, so all of them are shown. */
    | 'unfiltered'
  /** Whether the query consists of words, which are applied to the rows' previews. */
  readonly usesPreviews: boolean
  /** Until the rows have been scanned, this is the explanation of the previous query. */
  readonly explanation: QueryExplanation | undefined
  readonly isExplanationOutdated: boolean
}

/** Filters the loaded rows with the same filter that Enter would submit. */
export function useMatchingRows(
  context: ReadContext,
  loadedRows: readonly RecordRow[],
  filter: ScanFilter | null,
  isLive: boolean,
): MatchingRows {
  const matchesPreview = useMemo(() => createPreviewTest(filter), [filter])
  const usesPreviews = matchesPreview !== undefined
  const { scope, rowsToScan } = useMemo(
    () => planScan(loadedRows, filter, { usesPreviews, isLive }),
    [loadedRows, filter, usesPreviews, isLive],
  )
  const { result: scanResult, isScanning } = useRowScan(context, filter, rowsToScan)
  const state = chooseState(usesPreviews, scanResult, isScanning)
  const isUnfiltered = state === 'unfiltered'
  const matchingRows = useMemo(() => {
    if (filter === null || isUnfiltered) return loadedRows
    const matches = (row: RecordRow) => matchesPreview?.(row) === true || scanResult?.matches.get(rowKey(row)) === true
    // Scrolling up loads rows from before the start position that the user chose. A submitted search would skip them, and so does this.
    return loadedRows.filter(row => isAfterStart(row, context.start) && matches(row))
  }, [loadedRows, filter, isUnfiltered, matchesPreview, scanResult, context.start])
  const rows = useRowsOnScreen(matchingRows, loadedRows, state === 'outdated')
  const scansAllRows = scope === 'all' && loadedRows.length > 0
  const { explanation, isExplanationOutdated } = useExplanation(scanResult, scansAllRows)
  return { rows, state, usesPreviews, explanation, isExplanationOutdated }
}

/** Chooses the rows that the search worker scans. */
function planScan(
  loadedRows: readonly RecordRow[],
  filter: ScanFilter | null,
  { usesPreviews, isLive }: { readonly usesPreviews: boolean; readonly isLive: boolean },
): { readonly scope: 'none' | 'truncated' | 'all'; readonly rowsToScan: readonly RecordRow[] } {
  // In the live view, words are only matched against the previews.
  if (filter === null || (usesPreviews && isLive)) return { scope: 'none', rowsToScan: [] }
  // For a single word, a complete preview decides, so only truncated rows need a scan.
  if (isOneWord(filter)) return { scope: 'truncated', rowsToScan: loadedRows.filter(hasTruncatedPreview) }
  // Only the worker can evaluate a condition such as `status:PAID`. Several plain words may be a mistyped condition, which the scan's
  // explanation then points out.
  return { scope: 'all', rowsToScan: loadedRows }
}

function chooseState(usesPreviews: boolean, scanResult: RowScan | undefined, isScanning: boolean): MatchingRows['state'] {
  const dependsOnScan = !usesPreviews
  if (dependsOnScan && isScanning && scanResult === undefined) return 'outdated'
  if (dependsOnScan && scanResult?.hasFailed === true) return 'unfiltered'
  return isScanning ? 'scanning' : 'done'
}

/** While the first scan for a new query is running, the previous query's rows stay on screen. */
function useRowsOnScreen(matchingRows: readonly RecordRow[], loadedRows: readonly RecordRow[], isOutdated: boolean) {
  // `useLast` returns the last value that was not undefined.
  const previousRows = useLast(isOutdated ? undefined : matchingRows)
  return useMemo(
    () => (isOutdated ? keepLoaded(previousRows ?? [], loadedRows) : matchingRows),
    [isOutdated, previousRows, loadedRows, matchingRows],
  )
}

/** An explanation is only shown if it covers all loaded rows. Until the scan has a result, the previous query's explanation stays. */
function useExplanation(scanResult: RowScan | undefined, scansAllRows: boolean) {
  const hasExplanation = scansAllRows && scanResult?.hasFailed !== true
  const lastExplanation = useLast(hasExplanation ? scanResult?.explanation : noExplanation)
  if (!hasExplanation) return { explanation: undefined, isExplanationOutdated: false }
  return { explanation: lastExplanation, isExplanationOutdated: scanResult === undefined }
}

/** Whether the query is a single word of letters, digits, `_` and `-`, which cannot be mistaken for a condition. */
const isOneWord = (filter: ScanFilter): boolean => filter.kind === 'query' && /^[\p{L}\p{N}][\p{L}\p{N}_-]*$/u.test(filter.text)

/** Returns undefined unless the query consists only of plain words. */
function createPreviewTest(filter: ScanFilter | null): ((row: RecordRow) => boolean) | undefined {
  if (filter?.kind !== 'query') return undefined
  const { root: query } = parseQuery(filter.text)
  return query?.kind === 'words' ? createRowTest({ ...filter, words: query.words, byWords: true }) : undefined
}

/** Returns those of `rows` that are still loaded. */
function keepLoaded(rows: readonly RecordRow[], loaded: readonly RecordRow[]): RecordRow[] {
  const keys = new Set(rows.map(rowKey))
  return loaded.filter(row => keys.has(rowKey(row)))
}

/** The combined result of all scans for one filter so far, with its `explanation` and the number of `scanned` records. */
interface RowScan extends ExplainedPart {
  readonly context: ReadContext
  readonly filter: ScanFilter
  /** For each row that was scanned, whether it matches. */
  readonly matches: ReadonlyMap<string, boolean>
  readonly hasFailed: boolean
}

/** Scans each row once per filter. Rows that arrive during a scan don't restart it, but are covered by the next one. */
function useRowScan(context: ReadContext, filter: ScanFilter | null, rows: readonly RecordRow[]) {
  const [lastScan, setLastScan] = useState<RowScan>()
  // A scan for another filter or context is ignored.
  const result = lastScan?.filter === filter && lastScan.context === context ? lastScan : undefined
  // Scanning goes on for as long as a row has no result, unless a scan has failed.
  const isScanning = useMemo(
    () => result?.hasFailed !== true && rows.some(row => result?.matches.has(rowKey(row)) !== true),
    [rows, result],
  )
  const latestRows = useLatestValue(rows)
  useEffect(() => {
    if (filter === null || !isScanning) return undefined
    const abort = new AbortController()
    const previousScan = result ?? {
      context,
      filter,
      matches: new Map(),
      scanned: 0,
      explanation: noExplanation,
      hasFailed: false,
    }
    const timer = setTimeout(() => {
      void scanNewRows(previousScan, latestRows.current, abort.signal)
        .catch(() => ({ ...previousScan, hasFailed: true }))
        .then(scan => (abort.signal.aborted ? undefined : setLastScan(scan)))
    }, debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [context, filter, isScanning, result, latestRows])
  return { result, isScanning }
}

async function scanNewRows(previousScan: RowScan, rows: readonly RecordRow[], signal: AbortSignal): Promise<RowScan> {
  const { context, filter } = previousScan
  const { connection, topic, isolation, keyDecoder, valueDecoder } = context
  const ranges = findRanges(rows.filter(row => !previousScan.matches.has(rowKey(row))))
  const failedScan = { ...previousScan, hasFailed: true }
  const offsetCount = ranges.reduce((sum, range) => sum + range.toOffset - range.fromOffset, 0)
  if (offsetCount > offsetsMax) return failedScan
  // A scan stops when it has found `hitsMax` matches. This limit cannot be reached, so the scan reads its ranges to the end.
  const hitsMax = offsetsMax + 1
  const request = { connection, topic, isolation, keyDecoder, valueDecoder, filter, ranges, hitsMax }
  const hits = new Set<string>()
  for await (const item of bridge.stream('records.scan', request, signal)) {
    if (item.kind === 'hits') for (const row of item.rows) hits.add(rowKey(row))
    const isComplete = item.kind === 'done' && item.reason === 'range-done'
    if (!isComplete) continue
    // Rows keep their earlier result. The others match if this scan has found them.
    const matches = new Map(rows.map(rowKey).map(key => [key, previousScan.matches.get(key) ?? hits.has(key)]))
    return { ...previousScan, matches, scanned: previousScan.scanned + item.scanned, ...mergeExplanations(previousScan, item) }
  }
  return failedScan
}

/** Returns each partition's offset range from its first to its last row. */
function findRanges(rows: readonly RecordRow[]): OffsetRange[] {
  const ranges = new Map<number, OffsetRange>()
  for (const { partition, offset } of rows) {
    const range = ranges.get(partition) ?? { partition, fromOffset: offset, toOffset: offset + 1 }
    const fromOffset = Math.min(range.fromOffset, offset)
    const toOffset = Math.max(range.toOffset, offset + 1)
    ranges.set(partition, { partition, fromOffset, toOffset })
  }
  return [...ranges.values()]
}
