import { formatKeyTime } from '../../../src-main/shared/wording/streams-key-text.ts'
import type { StreamsKeyView } from '../../../src-main/contract/views/records.ts'
import { formatTime } from '../../widgets/display/time.ts'

const dateLength = 'YYYY-MM-DD'.length

/**
 * Formats the time window that Kafka Streams appends to a key, such as `[14:03:00, 14:04:00)`. The start has a date only if that is not
 * today, and the end only if its date differs from the start's.
 */
export function formatWindow(key: StreamsKeyView, timeZone: string): string {
  let previousDate = formatTime(Date.now(), timeZone).slice(0, dateLength)
  // The callback formats the start and then the end, so the start is compared with today, and the end with the start.
  return formatKeyTime(key, ms => {
    // The text is like `2026-11-01 14:03:07.250`. Milliseconds of zero are left out.
    const text = formatTime(ms, timeZone).replace(/\.000$/, '')
    const isDateRepeated = text.startsWith(previousDate)
    previousDate = text.slice(0, dateLength)
    return isDateRepeated ? text.slice(dateLength + 1) : text
  })
}
