import type { SavedSearch, SavedView } from '../../contract/calls/saved.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { parseOffset } from '../text/offset-text.ts'
import { parseEndTime, parseTime, type TimeParseOptions } from '../time/parse-time.ts'

/** What a saved view means, for the UI and the CLI alike. */

/** A view that sets nothing. */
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

/** Whether a view is only a query, which is all that the `searches` of the saved file can hold. */
export const isOnlyQuery = (view: SavedView): boolean =>
  view.query !== '' && Object.entries(defaults).every(([name, value]) => view[name as keyof SavedView] === value)

export type ViewRange = Pick<SavedView, 'from' | 'until' | 'offset'>

export const hasRange = ({ from, until, offset }: ViewRange): boolean => (from ?? until ?? offset) !== null

export interface ResolvedRange {
  readonly start: ParsedOf<'records.open'>['start']
  readonly untilMs: number | null
}

interface RangeProblem {
  readonly field: keyof ViewRange
  readonly problem: string
}

/** Relative times refer to `nowMs`. The range may be empty, for example from `today 14:00` until `now` in the morning. */
export function resolveViewRange({ from, until, offset }: ViewRange, options: TimeParseOptions): ResolvedRange | RangeProblem {
  if (offset !== null) {
    if (from !== null || until !== null) return { field: 'offset', problem: 'give either an offset or times, not both' }
    const parsedOffset = parseOffset(offset)
    return 'problem' in parsedOffset
      ? { field: 'offset', problem: parsedOffset.problem }
      : { start: parsedOffset.choice, untilMs: null }
  }
  const startTime = from === null || from === 'earliest' ? undefined : parseTime(from, options)
  if (startTime !== undefined && 'problem' in startTime) return { field: 'from', problem: startTime.problem }
  const endTime = until === null ? undefined : parseEndTime(until, options, from ?? '')
  if (endTime !== undefined && 'problem' in endTime) return { field: 'until', problem: endTime.problem }
  const untilMs = endTime?.timestampMs ?? null
  if (startTime !== undefined) return { start: { kind: 'time', timestampMs: startTime.timestampMs }, untilMs }
  const hasTimes = from !== null || until !== null
  return { start: { kind: hasTimes ? 'oldest' : 'newest' }, untilMs }
}
