// The Keys view lists the latest value of each key. The backend reads the topic into a table (`progress.table` is its id), and this hook
// loads the rows that are on screen from there, even while the table is still growing.
import { useEffect, useMemo, useState } from 'react'
import type { ParsedOf } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { KeyPage, KeyRow, KeysProgress } from '../../../../src-main/contract/views/keys.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'

/** What the list shows, and in which order. */
export type KeyQuery = Pick<ParsedOf<'keys.page'>, 'find' | 'caseSensitive' | 'states' | 'sort' | 'descending' | 'fields'>

export interface KeyList extends Pick<KeyPage, 'total' | 'counts'> {
  /** The loaded rows by their position. */
  readonly rows: ReadonlyMap<number, KeyRow>
  /** The fields that the rows have. */
  readonly fields: readonly string[]
  /** True if the rows belong to an earlier query. */
  readonly isStale: boolean
}

interface QueryList extends Omit<KeyList, 'isStale'> {
  /** Identifies the query, so that rows of different queries are not mixed. */
  readonly queryId: string
}

const rowsCachedMax = 2_000
/** While the topic is being read, the rows are polled at this interval, or at four times the duration of the last request. */
const refreshMs = 400

export interface RowRange {
  readonly from: number
  readonly count: number
}

const stepRows = 20
const countMax = 200

/** The rows to load: at least twice those on screen. The range moves in steps, so that it is stable during small scrolls. */
export const rangeAround = (firstRow: number, rowsVisible: number): RowRange => ({
  from: Math.max(0, Math.floor(firstRow / stepRows) * stepRows - stepRows),
  count: Math.min(countMax, (Math.ceil(rowsVisible / stepRows) + 2) * stepRows * 2),
})

/** Loads the rows of the keys table around a position. The previous query's rows are retained until the new ones arrive. */
export function useKeyRows(progress: KeysProgress | null, query: KeyQuery, { from, count }: RowRange) {
  const [list, setList] = useState<QueryList | null>(null)
  const [failure, setFailure] = useState<Failure | null>(null)
  // Incrementing this reruns the effect, which loads the rows again.
  const [pollCount, setPollCount] = useState(0)
  const { table, isDone = false, records = 0 } = progress ?? {}
  const queryId = JSON.stringify([table, isDone, query])
  const latestQuery = useLatestValue(query)
  const hasRows = isDone || records > 0
  useEffect(() => {
    if (table === undefined || !hasRows) return undefined
    const abort = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const load = async () => {
      const startMs = performance.now()
      const request = latestQuery.current
      // Loading rows pauses the read of the topic, so until the read is done, only half of the range is loaded.
      const rowCount = isDone ? count : count / 2
      const page = await bridge.call('keys.page', { ...request, table, from, count: rowCount }, abort.signal)
      setFailure(null)
      setList(previous => withPage(previous, { queryId, from, page, isDone, fields: request.fields ?? [] }))
      const tookMs = performance.now() - startMs
      if (!isDone) timer = setTimeout(() => setPollCount(previous => previous + 1), Math.max(refreshMs, tookMs * 4))
    }
    load().catch((error: unknown) => {
      if (!abort.signal.aborted) setFailure(failureOf(error))
    })
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [table, hasRows, isDone, queryId, from, count, pollCount, latestQuery])
  const shown = useMemo((): KeyList | null => list && { ...list, isStale: list.queryId !== queryId }, [list, queryId])
  return { list: shown, failure }
}

interface LoadedPage {
  readonly queryId: string
  readonly from: number
  readonly page: KeyPage
  readonly isDone: boolean
  readonly fields: readonly string[]
}

/** Adds a page to the list. Earlier rows are kept only for the same query on a complete table, since their positions change otherwise. */
function withPage(previous: QueryList | null, { queryId, from, page, isDone, fields }: LoadedPage): QueryList {
  const { total, counts } = page
  const newRows = page.rows.map((row, index) => [from + index, row] as const)
  const keptRowsMax = rowsCachedMax - newRows.length
  const keptRows = isDone && previous?.queryId === queryId ? [...previous.rows].slice(-keptRowsMax) : []
  return { queryId, fields, total, counts, rows: new Map([...keptRows, ...newRows]) }
}
