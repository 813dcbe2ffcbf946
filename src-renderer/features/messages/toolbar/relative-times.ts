import { classifyTypedTime } from '../../../../src-main/shared/time/pasted-time.ts'
import type { StartChoice } from './start-choice.ts'

/**
 * Finds which of a range's typed times are relative, such as `-6h` or `yesterday`, so that a saved view can keep them as typed.
 * `timestampMs` and `untilMs` are the parsed times of `from` and `until`. The result maps them to the texts: `{ 1763730000000: '-6h' }`.
 */
export function findRelativeTimes(
  typed: { readonly from: string; readonly until: string },
  { timestampMs, untilMs }: Pick<StartChoice, 'timestampMs' | 'untilMs'>,
): Record<number, string> {
  // A bare `14:05` means a fixed time of today. At the end of a relative range, as in `yesterday 13:00` to `14:05`, it is relative too.
  const isFromRelative = classifyTypedTime(typed.from, Date.now()) === 'day'
  const untilKind = classifyTypedTime(typed.until, Date.now())
  const isUntilRelative = untilKind === 'day' || (isFromRelative && untilKind === 'time-of-day')
  const times: Record<number, string> = {}
  if (isFromRelative && timestampMs !== null) times[timestampMs] = typed.from.trim()
  if (isUntilRelative && untilMs !== null) times[untilMs] = typed.until.trim()
  return times
}
