import { useEffect, useMemo, useState } from 'react'
import { createRowTest } from '../../../../src-main/contract/text/text-search.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { bridge } from '../../../bridge/bridge.ts'
import type { ReadContext } from '../reading/read-context.ts'
import { rowKey } from '../reading/row-window.ts'
import type { ScanFilter } from '../scan/filter-draft.ts'
import { isAfterStart } from './shown-rows.ts'

type TextFilter = Extract<ScanFilter, { kind: 'text' }>

const debounceMs = 300
/** Rows that are far apart, such as matches of a search, would take too long to read again. */
const offsetsMax = 50_000

export const isTruncated = ({ key, value, headers, headerCount }: RecordRow): boolean =>
  headerCount > headers.length || [key, value, ...headers.map(header => header.value)].some(part => part?.truncated === true)

/** Returns each partition's offset range from the first to the last truncated row. Empty if they span too many offsets. */
function truncatedRanges(rows: readonly RecordRow[]) {
  const ranges = new Map<number, { partition: number; fromOffset: number; toOffset: number }>()
  for (const { partition, offset } of rows.filter(isTruncated)) {
    const known = ranges.get(partition) ?? { partition, fromOffset: offset, toOffset: offset + 1 }
    const fromOffset = Math.min(known.fromOffset, offset)
    const toOffset = Math.max(known.toOffset, offset + 1)
    ranges.set(partition, { partition, fromOffset, toOffset })
  }
  const all = [...ranges.values()]
  return all.reduce((sum, it) => sum + it.toOffset - it.fromOffset, 0) > offsetsMax ? [] : all
}

interface MatchingRows {
  readonly rows: readonly RecordRow[]
  /** More rows may still turn out to match. */
  readonly isSearching: boolean
}

/**
 * Filters the loaded rows with the same filter that Enter would submit. Rows hold only a preview of long values, so truncated ones are also
 * scanned, except in the live view, which changes too fast.
 */
export function useMatchingRows(
  context: ReadContext,
  loaded: readonly RecordRow[],
  filter: TextFilter | null,
  isLive: boolean,
): MatchingRows {
  const [scanned, setScanned] = useState<{ readonly filter: TextFilter; readonly keys: ReadonlySet<string> } | null>(null)
  const ranges = useMemo(() => (filter === null || isLive ? [] : truncatedRanges(loaded)), [loaded, filter, isLive])
  useEffect(() => {
    if (filter === null || ranges.length === 0) return undefined
    const abort = new AbortController()
    const timer = setTimeout(() => {
      void scanRanges(context, filter, ranges, abort.signal)
        // If the scan fails, the rows are still filtered by their previews.
        .catch(() => new Set<string>())
        .then(keys => abort.signal.aborted || setScanned({ filter, keys }))
    }, debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [context, ranges, filter])
  const keys = scanned?.filter === filter ? scanned.keys : undefined
  const rows = useMemo(() => {
    if (filter === null) return loaded
    const matches = createRowTest(filter)
    return loaded.filter(row => isAfterStart(row, context.start) && (matches(row) || keys?.has(rowKey(row)) === true))
  }, [loaded, filter, keys, context.start])
  return { rows, isSearching: ranges.length > 0 && keys === undefined }
}

async function scanRanges(
  { connection, topic, isolation, keyDecoder, valueDecoder }: ReadContext,
  filter: TextFilter,
  ranges: ReturnType<typeof truncatedRanges>,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const keys = new Set<string>()
  const request = { connection, topic, isolation, keyDecoder, valueDecoder, filter, ranges, hitsMax: offsetsMax }
  for await (const item of bridge.stream('records.scan', request, signal))
    if (item.kind === 'hits') for (const row of item.rows) keys.add(rowKey(row))
  return keys
}
