// Lists the records of one record batch, a page at a time, with their offsets, timestamps and sizes.
import { useEffect, useRef } from 'react'
import type { BatchDetail, StoredRecord } from '../../../../src-main/contract/views/storage.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../../widgets/table/column.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { recordTime } from '../../../widgets/display/time.ts'
import { batchTexts } from './batch-texts.ts'
import styles from '../storage.module.css'

const words = batchTexts.batch

export const batchRecordsPerPage = 200

interface BatchRecordListProps {
  /** `batch.records` has only the records of the page, whereas `batch.recordCount` counts all of them. */
  readonly batch: BatchDetail
  /** The first page is 0. */
  readonly page: number
  /** The index of the selected record within the batch. */
  readonly record: number | null
  readonly onRecord: (record: number) => void
  readonly onPage: (page: number) => void
}

export function BatchRecordList({ batch, page, record, onRecord, onPage }: BatchRecordListProps) {
  const timeZone = useTimeZone()
  const { records, problem, recordCount } = batch
  const recordsBeforePage = page * batchRecordsPerPage
  const listRef = useRef<HTMLDivElement>(null)
  useEffect(() => scrollToSelected(listRef.current), [record, records])
  return (
    <>
      {problem !== null && <p className="bad">{words.problem(problem)}</p>}
      {problem === null && recordCount === 0 && <p className={styles.note}>{words.noRecords}</p>}
      {records.length > 0 && (
        <div ref={listRef} className={styles.table}>
          <DataTable
            name={words.records}
            rowNoun={words.record}
            rows={records}
            columns={recordColumns(timeZone)}
            rowKey={row => String(row.index)}
            storageKey="storage-records"
            isFitted
            selectedKey={record === null ? null : String(record)}
            onSelect={row => onRecord(row.index)}
            empty={null}
          />
        </div>
      )}
      {recordCount > batchRecordsPerPage && (
        <div className={styles.pager}>
          <Button disabled={page === 0} onClick={() => onPage(page - 1)}>
            {words.previous}
          </Button>
          {words.more(recordsBeforePage + 1, recordsBeforePage + records.length, recordCount)}
          <Button disabled={recordsBeforePage + batchRecordsPerPage >= recordCount} onClick={() => onPage(page + 1)}>
            {words.next}
          </Button>
        </div>
      )}
    </>
  )
}

/** Scrolls the record list to the selected row, without scrolling the page. */
function scrollToSelected(listElement: HTMLElement | null): void {
  const row = listElement?.querySelector('[aria-selected="true"]')
  if (!listElement || !row) return
  const listRect = listElement.getBoundingClientRect()
  const rowRect = row.getBoundingClientRect()
  // The table's header covers about one row at the top.
  const isVisible = rowRect.top >= listRect.top + rowRect.height && rowRect.bottom <= listRect.bottom
  const distanceFromMiddlePx = rowRect.top - listRect.top - listRect.height / 2
  if (!isVisible) listElement.scrollTop += distanceFromMiddlePx
}

interface NumberColumn {
  readonly id: string
  readonly title: string
  /** The tooltip of the title. By default, it repeats the title. */
  readonly hint?: string
  /** Null is the size of a null key or value. */
  readonly value: (row: StoredRecord) => number | null
}

const numberColumn = ({ id, title, hint = title, value }: NumberColumn): Column<StoredRecord> => ({
  id,
  title,
  hint,
  value,
  widthPx: 82,
  align: 'end',
  mono: true,
  render: row => {
    const count = value(row)
    return count === null ? <span className="faint">{words.isNull}</span> : formatCount(count)
  },
})

const recordColumns = (timeZone: string): readonly Column<StoredRecord>[] => [
  numberColumn({ id: 'offset', title: words.columns.offset, value: row => row.offset }),
  {
    id: 'time',
    title: words.columns.time,
    widthPx: 170,
    grows: true,
    mono: true,
    value: row => row.timestampMs,
    render: row => recordTime(row.timestampMs, timeZone).text,
  },
  numberColumn({ id: 'key', title: words.columns.key, hint: words.bytesHint, value: row => row.keyBytes }),
  numberColumn({ id: 'value', title: words.columns.value, hint: words.bytesHint, value: row => row.valueBytes }),
  numberColumn({ id: 'headers', title: words.columns.headers, value: row => row.headerCount }),
  numberColumn({ id: 'size', title: words.columns.size, hint: words.bytesHint, value: row => row.sizeBytes }),
  // `at` is the record's byte position in the batch's uncompressed records.
  numberColumn({ id: 'at', title: words.columns.at, hint: words.atHint, value: row => row.at }),
]
