// Finds out which of the message table's loaded rows match a filter. A row has only a preview of its record, so the search worker reads the
// records at the rows' offsets again. This is a *scan*. Each row is scanned once per filter.
// Example: with 200 rows loaded, a new filter causes a scan of those 200. If scrolling then loads 200 more, a second scan covers only them.
import { useEffect, useMemo, useState } from 'react'
import { type ExplainedPart, mergeExplanations, noExplanation } from '../../../../src-main/shared/query/explanation.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { OffsetRange } from '../../../../src-main/contract/views/search.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import type { ListContext } from '../reading/read-context.ts'
import { rowKey } from '../reading/row-window.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import { inTopic, toPartitionId } from '../../../../src-main/contract/topic-set.ts'
import { streamScan } from '../scan/scan-runs.ts'

/** A new filter comes after a pause in typing, so its scan waits only briefly. Later scans wait longer, to cover more new rows at once. */
const firstScanDelayMs = 100
const nextScanDelayMs = 300
/** Rows that span more offsets than this, such as the matches of a search, are not scanned, because it would take too long. */
const offsetsMax = 50_000

/** The combined result of all scans for one filter so far. It includes the query's `explanation` and the number of `scanned` records. */
export interface RowScanResult extends ExplainedPart {
  /** The topic, and how its records are read and decoded. */
  readonly context: ListContext
  readonly filter: ScanFilter
  /** Whether a row matches, by row key. A row that has not been scanned has no entry. */
  readonly matches: ReadonlyMap<string, boolean>
  /** After a failure, there are no more scans for this filter. */
  readonly hasFailed: boolean
}

interface RowScanState {
  /** Undefined until the first scan for this filter has ended. */
  readonly result: RowScanResult | undefined
  /** Whether a scan is running or about to start. */
  readonly isScanning: boolean
}

export function useRowScan(context: ListContext, filter: ScanFilter | null, rows: readonly RecordRow[]): RowScanState {
  const [lastResult, setLastResult] = useState<RowScanResult>()
  // A result for another filter or context is ignored.
  const result = lastResult?.filter === filter && lastResult.context === context ? lastResult : undefined
  const isScanning = useMemo(() => needsScan(rows, result), [rows, result])
  // The rows are in a ref, so that rows which arrive during a scan don't restart it. The next scan covers them.
  const latestRows = useLatestValue(rows)
  useEffect(() => {
    if (filter === null || !isScanning) return undefined
    const abort = new AbortController()
    const previous = result ?? createEmptyResult(context, filter)
    const delayMs = result === undefined ? firstScanDelayMs : nextScanDelayMs
    const timer = setTimeout(() => {
      void scanNewRows(previous, latestRows.current, abort.signal)
        .catch(() => markAsFailed(previous))
        .then(scanResult => {
          if (!abort.signal.aborted) setLastResult(scanResult)
        })
    }, delayMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [context, filter, isScanning, result, latestRows])
  return { result, isScanning }
}

function needsScan(rows: readonly RecordRow[], result: RowScanResult | undefined): boolean {
  if (result === undefined) return rows.length > 0
  return !result.hasFailed && rows.some(row => !result.matches.has(rowKey(row)))
}

function createEmptyResult(context: ListContext, filter: ScanFilter): RowScanResult {
  return { context, filter, matches: new Map(), scanned: 0, explanation: noExplanation, hasFailed: false }
}

const markAsFailed = (result: RowScanResult): RowScanResult => ({ ...result, hasFailed: true })

/** Scans the rows that `previous` does not cover, and returns the combined result. */
async function scanNewRows(previous: RowScanResult, rows: readonly RecordRow[], signal: AbortSignal): Promise<RowScanResult> {
  const { context, filter } = previous
  const ranges = findRanges(rows.filter(row => !previous.matches.has(rowKey(row))))
  const offsetCount = ranges.reduce((sum, range) => sum + range.toOffset - range.fromOffset, 0)
  if (offsetCount > offsetsMax) return markAsFailed(previous)
  // A scan stops when it has found `hitsMax` matches. This limit cannot be reached, so the scan reads its ranges to the end.
  const hitsMax = offsetsMax + 1
  const request = { ...context, partitions: null, start: { kind: 'oldest' }, untilMs: null, filter, ranges, hitsMax } as const
  const hits = new Set<string>()
  for await (const item of streamScan(request, signal)) {
    if (item.kind === 'hits') for (const row of item.rows) hits.add(rowKey(row))
    if (item.kind === 'done' && item.reason === 'range-done') {
      // A row that was scanned earlier keeps its result. The others match if this scan has found them.
      const matches = new Map(rows.map(rowKey).map(key => [key, previous.matches.get(key) ?? hits.has(key)]))
      return { ...previous, matches, scanned: previous.scanned + item.scanned, ...mergeExplanations(previous, item) }
    }
  }
  // The scan has stopped before the end of its ranges.
  return markAsFailed(previous)
}

/** Returns each partition's offset range from its first to its last row. */
function findRanges(rows: readonly RecordRow[]): OffsetRange[] {
  const ranges = new Map<number | string, OffsetRange>()
  for (const row of rows) {
    const { topic, partition, offset } = row
    const range = ranges.get(toPartitionId(row)) ?? { fromOffset: offset, toOffset: offset + 1 }
    const fromOffset = Math.min(range.fromOffset, offset)
    const toOffset = Math.max(range.toOffset, offset + 1)
    ranges.set(toPartitionId(row), { ...inTopic(topic), partition, fromOffset, toOffset })
  }
  return [...ranges.values()]
}
