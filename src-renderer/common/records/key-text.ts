import { formatKeyTime } from '../../../src-main/shared/wording/streams-key-text.ts'
import type { StreamsKeyView } from '../../../src-main/contract/views/records.ts'
import { formatTime } from '../../widgets/display/time.ts'

/** Formats the window of a key in the user's time zone. A date is left out if it is today's, or the same as the start's. */
export function formatWindow(key: StreamsKeyView, timeZone: string): string {
  let lastDate = formatTime(Date.now(), timeZone).slice(0, 10)
  return formatKeyTime(key, ms => {
    const text = formatTime(ms, timeZone).replace(/\.000$/, '')
    const isRepeated = text.startsWith(lastDate)
    lastDate = text.slice(0, 10)
    return isRepeated ? text.slice(11) : text
  })
}
