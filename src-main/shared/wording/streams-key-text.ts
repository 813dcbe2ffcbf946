import type { StreamsKeyView } from '../../contract/views/records.ts'

/**
 * Kafka Streams appends a window or a timestamp to the keys of some state stores.
 * This formats that suffix: `[14:03:00, 14:04:00)` for a time window, `[14:03:00, …)` if its end is unknown,
 * `[14:03:07, 14:03:21]` for a session, which includes its end, and `@ 14:03:07 #2` or `@ 14:03:07 left` for a record in a join store.
 */
export function formatKeyTime(key: StreamsKeyView, formatTime: (ms: number) => string): string {
  const start = formatTime(key.startMs)
  const end = key.endMs === undefined ? '…' : formatTime(key.endMs)
  switch (key.layout) {
    case 'session':
      return `[${start}, ${end}]`
    case 'join-store':
      return `@ ${start} #${key.sequence}`
    case 'outer-join':
      return `@ ${start} ${key.side}`
    default:
      return `[${start}, ${end})`
  }
}
