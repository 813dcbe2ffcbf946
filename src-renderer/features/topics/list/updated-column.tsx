import { formatAgo } from '../../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../../widgets/table/column.ts'
import { texts } from '../texts.ts'

const words = texts.updated

/** The rows on screen are read again within this time. */
export const currentMs = 30_000

/** Shows the age of a row's oldest figure, in a cluster that is sampled in turns. */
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
    if (asOfMs !== null && nowMs - asOfMs >= currentMs) return formatAgo(asOfMs, nowMs)
    return <span className="faint">{asOfMs === null ? words.notRead : words.now}</span>
  },
})
