// The columns of the Keys view, which has one row per key. A row's `record` is the key's latest record. If the user compares with an
// earlier time (`isCompared`), the row also has the key's record from that time (`before`), and a `state` such as `added`.
// Most columns are adapted from the Messages view, including the field columns, each of which shows one field of the record.
import type { StreamsLayout } from '../../../../src-main/contract/decoders.ts'
import type { KeyRow } from '../../../../src-main/contract/views/keys.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { formatWindow } from '../../../common/records/key-text.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { messageColumns, type MessageColumnOptions } from '../grid/columns/columns.tsx'
import { Marked } from '../grid/highlight.tsx'
import { previewText, ValueCell } from '../grid/value-cell.tsx'
import { ComparedFieldCell, createKeyChangeColumn, createKeyStateColumn } from './comparison-columns.tsx'
import { toStoredColumnId } from '../grid/columns/column-keys.ts'
import { texts } from './texts.ts'
import styles from './keys.module.css'

const words = texts.columns

export interface KeyColumnOptions extends Omit<MessageColumnOptions, 'order' | 'automaticFields'> {
  readonly isCompared: boolean
  /** Whether the field columns cover the whole value, whose column is then hidden by default. */
  readonly fieldsReplaceValue: boolean
  /** Older records were removed, so a key without an earlier value is not necessarily new. */
  readonly mayLackEarlierValues: boolean
  /** Highlights the filtered text in keys. */
  readonly keyHighlight: RegExp | null
  /** The format of the keys, if Kafka Streams wrote them. */
  readonly layout: StreamsLayout | null
  readonly onHistory: (record: RecordRow) => void
}

/** The columns by which the whole table can be sorted. */
export const sortableColumns = ['key', 'time', 'versions', 'partition', 'offset', 'state'] as const

export function keyColumns(options: KeyColumnOptions): readonly Column<KeyRow>[] {
  const { isCompared, fieldsReplaceValue, layout } = options
  // The Keys view has no automatic field columns. `order` is the tooltip of the time column.
  const messageColumnsById = new Map(
    messageColumns({ ...options, automaticFields: [], order: words.timeHint }).map(column => [column.id, column]),
  )
  /** Returns a list with the adapted column. It is empty if the Messages view has no column with this id. */
  const adaptMessageColumn = (id: string, overrides: Partial<Column<KeyRow>>): Column<KeyRow>[] => {
    const column = messageColumnsById.get(id)
    return column === undefined ? [] : [{ ...toKeyColumn(column), ...overrides }]
  }
  return [
    ...adaptMessageColumn('key', { widthPx: 150, render: row => <KeyName row={row} highlight={options.keyHighlight} /> }),
    ...(layout === null ? [] : [windowColumn(layout, options.timeZone)]),
    ...(isCompared ? createComparisonColumns(options) : []),
    ...options.fields.flatMap((path, index) =>
      adaptMessageColumn(toStoredColumnId(path), createFieldOverrides(options, path, index)),
    ),
    createValueColumn(options, 'value', isCompared ? words.now : words.value, row => row.record),
    versionsColumn(options.onHistory),
    ...adaptMessageColumn('time', { title: words.time, hint: words.timeHint }),
    partitionColumn,
    ...adaptMessageColumn('offset', { hiddenAtFirst: isCompared || fieldsReplaceValue }),
  ]
}

/** The columns that only a comparison has: the key's state, what has changed, and the earlier value. */
function createComparisonColumns(options: KeyColumnOptions): Column<KeyRow>[] {
  return [
    createKeyStateColumn(options.mayLackEarlierValues),
    createKeyChangeColumn({ hiddenAtFirst: options.fieldsReplaceValue, highlight: options.highlight }),
    createValueColumn(options, 'before', words.before, row => row.before),
  ]
}

/** Creates the column for a key's latest value or for its earlier one, depending on `selectRecord`. */
function createValueColumn(
  { isCompared, fieldsReplaceValue, highlight }: KeyColumnOptions,
  id: string,
  title: string,
  selectRecord: (row: KeyRow) => RecordRow | null,
): Column<KeyRow> {
  return {
    id,
    title,
    hint: words.sortHint,
    widthPx: 220,
    grows: true,
    mono: true,
    hiddenAtFirst: isCompared || fieldsReplaceValue,
    value: row => selectRecord(row)?.value?.text ?? null,
    render: row => <KeyValueCell row={row} record={selectRecord(row)} highlight={highlight} />,
  }
}

/** Returns how a field column differs from the one in the Messages view. In a comparison, its cells also show the earlier value. */
function createFieldOverrides(
  { isCompared, mayLackEarlierValues, highlight }: KeyColumnOptions,
  path: string,
  index: number,
): Partial<Column<KeyRow>> {
  const overrides = { hint: words.sortHint, grows: true }
  if (!isCompared) return overrides
  return {
    ...overrides,
    widthPx: 140,
    render: row => (
      <ComparedFieldCell row={row} path={path} index={index} marksAddedKeys={!mayLackEarlierValues} highlight={highlight} />
    ),
  }
}

/** Adapts a record column to show a key's latest record. */
function toKeyColumn({ value, render, comparison: _comparison, ...column }: Column<RecordRow>): Column<KeyRow> {
  return { ...column, value: row => value(row.record), ...(render === undefined ? {} : { render: row => render(row.record) }) }
}

function KeyName({ row, highlight }: { readonly row: KeyRow; readonly highlight: RegExp | null }) {
  const { key } = row.record
  if (key === null)
    return (
      <span className="faint" title={words.noKeyHint}>
        ∅ {words.noKey}
      </span>
    )
  if (key.sizeBytes === 0) return <span className="faint">{words.emptyKey}</span>
  // For a windowed key of Kafka Streams, `inner` is the key without its window.
  return (
    <b className={styles.key}>
      <Marked text={key.streamsKey?.inner ?? previewText(key)} highlight={highlight} />
    </b>
  )
}

interface KeyValueCellProps {
  readonly row: KeyRow
  readonly record: RecordRow | null
  readonly highlight: RegExp | null
}

/** Shows the value of `record`, which is either the row's latest record or its earlier one. */
function KeyValueCell({ row, record, highlight }: KeyValueCellProps) {
  if (record === null) return <span className="faint">{row.state === 'added' ? words.absent : ''}</span>
  // `isGone` means that the latest record was deleted after the table was read.
  if (row.isGone && record === row.record)
    return (
      <span className="faint" title={words.goneHint}>
        {words.gone}
      </span>
    )
  return <ValueCell row={record} highlight={highlight} />
}

/** The time window that Kafka Streams has appended to the key. The keys of a join's store have a single time instead. */
const windowColumn = (layout: StreamsLayout, timeZone: string): Column<KeyRow> => ({
  id: 'window',
  title: layout === 'join-store' || layout === 'outer-join' ? words.joinTime : words.window,
  hint: words.windowHint,
  widthPx: layout === 'session' ? 320 : 260,
  mono: true,
  value: ({ record: { key } }) => (key?.streamsKey === undefined ? null : formatWindow(key.streamsKey, timeZone)),
})

/** The number of records that the topic has for the key. A click opens the key's history. */
const versionsColumn = (onHistory: KeyColumnOptions['onHistory']): Column<KeyRow> => ({
  id: 'versions',
  title: words.versions,
  hint: words.versionsHint,
  widthPx: 78,
  align: 'end',
  mono: true,
  value: ({ versions }) => versions,
  // There is no history to open for a null key, or if the latest record has been deleted.
  render: ({ versions, record, isGone }) =>
    isGone || record.key === null ? (
      formatCount(versions)
    ) : (
      <button type="button" className={styles.versions} tabIndex={-1} title={words.history} onClick={() => onHistory(record)}>
        {formatCount(versions)}
      </button>
    ),
})

/** Warns if the same key also occurs in other partitions. */
const partitionColumn: Column<KeyRow> = {
  id: 'partition',
  title: words.partition,
  widthPx: 104,
  value: ({ record }) => record.partition,
  render: ({ record, otherPartitions }) => (
    <>
      <PartitionBadge partition={record.partition} />
      {otherPartitions.length > 0 && (
        <span className="warn" title={words.alsoHint(otherPartitions)}>
          {' '}
          {words.also(otherPartitions)}
        </span>
      )}
    </>
  ),
}
