import { texts } from '../texts.ts'
import { formatTime } from '../display/time.ts'
import type { Column } from './column.ts'

/** A column for the time of day, or for date and time. It is sorted and copied in milliseconds since 1970. */
export function timeColumn<Row extends { readonly atMs: number }>(timeZone: string, withDate = false): Column<Row> {
  return {
    id: 'time',
    title: texts.table.time,
    widthPx: withDate ? 186 : 108,
    mono: true,
    value: row => row.atMs,
    render: ({ atMs }) =>
      withDate ? (
        formatTime(atMs, timeZone)
      ) : (
        <span title={formatTime(atMs, timeZone)}>{formatTime(atMs, timeZone, 'time')}</span>
      ),
  }
}
