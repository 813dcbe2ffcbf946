import { formatAgo } from '../../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../../widgets/table/column.ts'
import { texts } from '../texts.ts'

const words = texts.updated

/** From this age on, a figure no longer counts as current. The rows on screen are polled again within this time. */
export const staleAfterMs = 30_000

/** Shows the age of a row's oldest figure. It is used for large clusters, which are polled a part at a time. */
export const updatedColumn = <Row,>(nowMs: number, findAsOfMs: (row: Row) => number | null): Column<Row> => ({
  id: 'updated',
  title: words.title,
  hint: words.hint,
  widthPx: 116,
  align: 'end',
  isUnfiltered: true,
  value: findAsOfMs,
  render(row) {
    const asOfMs = findAsOfMs(row)
    if (asOfMs !== null && nowMs - asOfMs >= staleAfterMs) return formatAgo(asOfMs, nowMs)
    return <span className="faint">{asOfMs === null ? words.notRead : words.now}</span>
  },
})
