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

const debounceMs = 300
/** Rows that are far apart, such as matches of a search, would take too long to read again. */
const offsetsMax = 50_000

export const hasTruncatedPreview = ({ key, value, headers, headerCount }: RecordRow): boolean =>
  headerCount > headers.length || [key, value, ...headers.map(header => header.value)].some(part => part?.truncated === true)

interface MatchingRows {
  readonly rows: readonly RecordRow[]
  /**
   * `waiting`: these are still the rows of the previous query. `scanning`: more rows may turn out to match. `skipped`: the rows are not
   * filtered, because they could not be scanned.
   */
  readonly state: 'done' | 'waiting' | 'scanning' | 'skipped'
  /** Whether the query consists of words, which are applied to the rows' previews. */
  readonly usesPreviews: boolean
  /** Until the rows have been scanned, this is the explanation of the previous query. */
  readonly explanation: QueryExplanation | undefined
  readonly isExplanationOutdated: boolean
}

/**
 * Filters the loaded rows with the same filter that Enter would submit. Plain words are matched against the rows' previews at once. In
 * addition, the search worker scans:
 * - for a single word, the rows whose preview is truncated;
 * - for other words, all rows, because only the worker can explain a query that may have been misread;
 * - for conditions, all rows, because only the worker evaluates them.
 * In the live view, words are only matched against the previews.
 */
export function useMatchingRows(
  context: ReadContext,
  loaded: readonly RecordRow[],
  filter: ScanFilter | null,
  isLive: boolean,
): MatchingRows {
  const matchesPreview = useMemo(() => createPreviewTest(filter), [filter])
  const usesPreviews = matchesPreview !== undefined
  const candidates = useMemo(() => {
    if (filter === null || (usesPreviews && isLive)) return []
    return isOneWord(filter) ? loaded.filter(hasTruncatedPreview) : loaded
  }, [loaded, filter, usesPreviews, isLive])
  const { result, isScanning } = useRowScan(context, filter, candidates)
  const isWaiting = !usesPreviews && isScanning && result === undefined
  const isSkipped = !usesPreviews && result?.hasFailed === true
  const current = useMemo(() => {
    if (filter === null || isSkipped) return loaded
    const matches = (row: RecordRow) => matchesPreview?.(row) === true || result?.matches.get(rowKey(row)) === true
    return loaded.filter(row => isAfterStart(row, context.start) && matches(row))
  }, [loaded, filter, isSkipped, matchesPreview, result, context.start])
  const last = useLast(isWaiting ? undefined : current)
  const rows = useMemo(() => (isWaiting ? keepLoaded(last ?? [], loaded) : current), [isWaiting, last, loaded, current])
  const state = chooseState({ isWaiting, isSkipped, isScanning })
  const isExplained = candidates.length > 0 && candidates === loaded && result?.hasFailed !== true
  const lastExplanation = useLast(isExplained ? result?.explanation : noExplanation)
  const explanation = isExplained ? (result?.explanation ?? lastExplanation) : undefined
  return { rows, state, usesPreviews, explanation, isExplanationOutdated: isExplained && result === undefined }
}

function chooseState(flags: Readonly<Record<'isWaiting' | 'isSkipped' | 'isScanning', boolean>>): MatchingRows['state'] {
  if (flags.isWaiting) return 'waiting'
  if (flags.isSkipped) return 'skipped'
  return flags.isScanning ? 'scanning' : 'done'
}

const isOneWord = (filter: ScanFilter): boolean => filter.kind === 'query' && /^[\p{L}\p{N}][\p{L}\p{N}_-]*$/u.test(filter.text)

function createPreviewTest(filter: ScanFilter | null): ((row: RecordRow) => boolean) | undefined {
  if (filter?.kind !== 'query') return undefined
  const { root } = parseQuery(filter.text)
  return root?.kind === 'words' ? createRowTest({ ...filter, words: root.words, byWords: true }) : undefined
}

function keepLoaded(rows: readonly RecordRow[], loaded: readonly RecordRow[]): RecordRow[] {
  const keys = new Set(rows.map(rowKey))
  return loaded.filter(row => keys.has(rowKey(row)))
}

interface RowScan extends ExplainedPart {
  readonly context: ReadContext
  readonly filter: ScanFilter
  /** For each row that was scanned, whether it matches. */
  readonly matches: ReadonlyMap<string, boolean>
  readonly hasFailed: boolean
}

/** Scans each row once per filter. Rows that arrive during a scan don't restart it, but are covered by the next one. */
function useRowScan(context: ReadContext, filter: ScanFilter | null, rows: readonly RecordRow[]) {
  const [last, setLast] = useState<RowScan>()
  const result = last?.filter === filter && last.context === context ? last : undefined
  const isScanning = useMemo(
    () => result?.hasFailed !== true && rows.some(row => result?.matches.has(rowKey(row)) !== true),
    [rows, result],
  )
  const latestRows = useLatestValue(rows)
  useEffect(() => {
    if (filter === null || !isScanning) return undefined
    const abort = new AbortController()
    const before = result ?? { context, filter, matches: new Map(), scanned: 0, explanation: noExplanation, hasFailed: false }
    const timer = setTimeout(() => {
      void scanNewRows(before, latestRows.current, abort.signal)
        .catch(() => ({ ...before, hasFailed: true }))
        .then(scan => (abort.signal.aborted ? undefined : setLast(scan)))
    }, debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [context, filter, isScanning, result, latestRows])
  return { result, isScanning }
}

async function scanNewRows(before: RowScan, rows: readonly RecordRow[], signal: AbortSignal): Promise<RowScan> {
  const { context, filter } = before
  const { connection, topic, isolation, keyDecoder, valueDecoder } = context
  const ranges = findRanges(rows.filter(row => !before.matches.has(rowKey(row))))
  const failed = { ...before, hasFailed: true }
  const offsetCount = ranges.reduce((sum, range) => sum + range.toOffset - range.fromOffset, 0)
  if (offsetCount > offsetsMax) return failed
  const request = { connection, topic, isolation, keyDecoder, valueDecoder, filter, ranges, hitsMax: offsetsMax + 1 }
  const hits = new Set<string>()
  for await (const item of bridge.stream('records.scan', request, signal)) {
    if (item.kind === 'hits') for (const row of item.rows) hits.add(rowKey(row))
    if (item.kind !== 'done' || item.reason !== 'range-done') continue
    const matches = new Map(rows.map(rowKey).map(key => [key, before.matches.get(key) ?? hits.has(key)]))
    return { ...before, matches, scanned: before.scanned + item.scanned, ...mergeExplanations(before, item) }
  }
  return failed
}

/** Returns each partition's offset range from its first to its last row. */
function findRanges(rows: readonly RecordRow[]): OffsetRange[] {
  const ranges = new Map<number, OffsetRange>()
  for (const { partition, offset } of rows) {
    const known = ranges.get(partition) ?? { partition, fromOffset: offset, toOffset: offset + 1 }
    const fromOffset = Math.min(known.fromOffset, offset)
    const toOffset = Math.max(known.toOffset, offset + 1)
    ranges.set(partition, { partition, fromOffset, toOffset })
  }
  return [...ranges.values()]
}
