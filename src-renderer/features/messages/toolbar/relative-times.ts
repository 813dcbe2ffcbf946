import { parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import type { StartChoice } from './start-choice.ts'

/** Whether the text can only be parsed with the current time. */
const needsNow = (text: string): boolean => text.trim() !== '' && 'problem' in parseTime(text, { timeZone: 'UTC', nowMs: null })
const isTimeOfDay = (text: string): boolean => /^\s*\d{1,2}:\d\d/.test(text)

/**
 * Returns the relative times, such as `-6h` or `yesterday`, by their timestamp, so that a saved view can keep them as typed. A bare `14:05`
 * counts as a fixed time of today, unless it ends a relative range.
 */
export function findRelativeTimes(
  typed: { readonly from: string; readonly until: string },
  { timestampMs, untilMs }: Pick<StartChoice, 'timestampMs' | 'untilMs'>,
): Record<number, string> {
  const isFromRelative = needsNow(typed.from) && !isTimeOfDay(typed.from)
  const isUntilRelative = needsNow(typed.until) && (isFromRelative || !isTimeOfDay(typed.until))
  const times: Record<number, string> = {}
  if (isFromRelative && timestampMs !== null) times[timestampMs] = typed.from.trim()
  if (isUntilRelative && untilMs !== null) times[untilMs] = typed.until.trim()
  return times
}
