import { dayMs } from '../../../../src-main/shared/time/time-units.ts'
import { isNumberText } from '../../../../src-main/shared/fields/view-order.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { RecordStart } from '../reading/read-context.ts'

/** Scrolling also loads rows from before the start, which a search doesn't cover. */
export function isAfterStart({ partition, offset, timestampMs }: RecordRow, start: RecordStart): boolean {
  if (start.kind === 'time') return timestampMs >= start.timestampMs
  if (start.kind === 'offset') return offset >= start.offset
  return start.kind !== 'offsets' || offset >= (start.offsets.find(one => one.partition === partition)?.offset ?? 0)
}

/** Whether all rows are from today in the chosen time zone. Their times then need no date. */
export function isAllToday(rows: readonly RecordRow[], nowMs: number, offsetMs: number): boolean {
  const day = (ms: number) => Math.floor((ms + offsetMs) / dayMs)
  return rows.length > 0 && rows.every(row => row.damage !== undefined || day(row.timestampMs) === day(nowMs))
}

/** The number of rows checked for numbers. */
const sampleRows = 200

/** Whether all existing values of a field are numbers. */
export function isNumericField(rows: readonly RecordRow[], index: number): boolean {
  const values = rows.slice(0, sampleRows).flatMap(row => row.fields[index] ?? [])
  return values.length > 0 && values.every(isNumberText)
}
