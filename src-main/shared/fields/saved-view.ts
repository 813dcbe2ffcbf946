// A saved view is a named way to show a topic: a range of records, a query, columns and an order. This file interprets saved views for
// the UI and the CLI alike. A saved search is a view that consists only of a query.
import type { SavedSearch, SavedView } from '../../contract/calls/saved.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { parseOffset } from '../text/offset-text.ts'
import { parseEndTime, parseTime, type TimeParseOptions } from '../time/parse-time.ts'

const defaults = {
  topic: null,
  from: null,
  until: null,
  offset: null,
  partitions: null,
  isolation: 'read-committed',
  columns: null,
  order: null,
  keyDecoder: 'auto',
  valueDecoder: 'auto',
} as const satisfies Omit<SavedView, keyof SavedSearch>

export const searchToView = ({ name, query, caseSensitive }: SavedSearch): SavedView => ({
  ...defaults,
  name,
  query,
  caseSensitive,
})

/** Whether a view sets nothing but its query, so that it can be stored as a saved search. */
export const isOnlyQuery = (view: SavedView): boolean =>
  view.query !== '' && Object.entries(defaults).every(([name, value]) => view[name as keyof SavedView] === value)

export type ViewRange = Pick<SavedView, 'from' | 'until' | 'offset'>

export const hasRange = ({ from, until, offset }: ViewRange): boolean => from !== null || until !== null || offset !== null

export interface ResolvedRange {
  readonly start: ParsedOf<'records.open'>['start']
  readonly untilMs: number | null
}

interface RangeProblem {
  readonly field: keyof ViewRange
  readonly problem: string
}

/**
 * Parses the typed range of a view, and returns where to start and stop reading. Relative times refer to `options.nowMs`. An empty range,
 * such as from `today 14:00` until `now` in the morning, is not an error.
 */
export function resolveViewRange(range: ViewRange, options: TimeParseOptions): ResolvedRange | RangeProblem {
  if (!hasRange(range)) return { start: { kind: 'newest' }, untilMs: null }
  const { from, until, offset } = range
  if (offset === null) return resolveTimeRange(range, options)
  if (from !== null || until !== null) return { field: 'offset', problem: 'give either an offset or times, not both' }
  const parsedOffset = parseOffset(offset)
  if ('problem' in parsedOffset) return { field: 'offset', problem: parsedOffset.problem }
  return { start: parsedOffset.choice, untilMs: null }
}

function resolveTimeRange({ from, until }: ViewRange, options: TimeParseOptions): ResolvedRange | RangeProblem {
  let start: ResolvedRange['start'] = { kind: 'oldest' }
  if (from !== null && from !== 'earliest') {
    const startTime = parseTime(from, options)
    if ('problem' in startTime) return { field: 'from', problem: startTime.problem }
    start = { kind: 'time', timestampMs: startTime.timestampMs }
  }
  if (until === null) return { start, untilMs: null }
  // An end such as `14:30` is on the day of the start, so it is parsed together with the start.
  const endTime = parseEndTime(until, options, from ?? '')
  return 'problem' in endTime ? { field: 'until', problem: endTime.problem } : { start, untilMs: endTime.timestampMs }
}
