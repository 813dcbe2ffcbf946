import { parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import type { StartChoice } from './start-choice.ts'

/** Whether the text can only be parsed with the current time. */
const needsNow = (text: string): boolean => text.trim() !== '' && 'problem' in parseTime(text, { timeZone: 'UTC', nowMs: null })
const isTimeOfDay = (text: string): boolean => /^\s*\d{1,2}:\d\d/.test(text)

/**
 * Finds which of a range's typed times are relative, such as `-6h` or `yesterday`, so that a saved view can keep them as typed.
 * Returns each such text under the timestamp that it was parsed to.
 */
export function findRelativeTimes(
  typed: { readonly from: string; readonly until: string },
  { timestampMs, untilMs }: Pick<StartChoice, 'timestampMs' | 'untilMs'>,
): Record<number, string> {
  // A bare `14:05` means a fixed time of today. At the end of a relative range, as in `yesterday 13:00` to `14:05`, it is relative too.
  const isFromRelative = needsNow(typed.from) && !isTimeOfDay(typed.from)
  const isUntilRelative = needsNow(typed.until) && (isFromRelative || !isTimeOfDay(typed.until))
  const times: Record<number, string> = {}
  if (isFromRelative && timestampMs !== null) times[timestampMs] = typed.from.trim()
  if (isUntilRelative && untilMs !== null) times[untilMs] = typed.until.trim()
  return times
}
