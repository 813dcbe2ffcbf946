// The columns of the Keys view, which has one row per key. A row's `record` is the key's latest record. If the user compares with an
// earlier time (`isCompared`), the row also has the record from `before`, the `changes` of its fields, and a `state` such as `added`.
// Most columns are adapted from the Messages view, including the field columns, each of which shows one field of the record.
import type { StreamsLayout } from '../../../../src-main/contract/decoders.ts'
import type { FieldChange, KeyRow } from '../../../../src-main/contract/views/keys.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { formatWindow } from '../../../common/records/key-text.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { messageColumns, type MessageColumnOptions } from '../grid/columns.tsx'
import { Marked } from '../grid/highlight.tsx'
import { previewText, ValueCell } from '../grid/value-cell.tsx'
import { comparedNames } from './keys-strip.tsx'
import { texts } from './texts.ts'
import styles from './keys.module.css'

const words = texts.columns

export interface KeyColumnOptions extends Omit<MessageColumnOptions, 'order' | 'firstFields'> {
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
export const sortedColumns = ['key', 'time', 'versions', 'partition', 'offset', 'state'] as const
export type SortedColumn = (typeof sortedColumns)[number]

export function keyColumns(options: KeyColumnOptions): readonly Column<KeyRow>[] {
  const { isCompared, fieldsReplaceValue, layout } = options
  // The Keys view has no automatic field columns (`firstFields`). `order` is the tooltip of the time column.
  const messageColumnsById = new Map(
    messageColumns({ ...options, firstFields: [], order: words.timeHint }).map(column => [column.id, column]),
  )
  /** Returns a list, which is empty if the Messages view has no such column. */
  const adaptMessageColumn = (id: string, overrides: Partial<Column<KeyRow>>): Column<KeyRow>[] => {
    const column = messageColumnsById.get(id)
    return column === undefined ? [] : [{ ...toKeyColumn(column), ...overrides }]
  }
  return [
    ...adaptMessageColumn('key', { widthPx: 150, render: row => <KeyName row={row} highlight={options.keyHighlight} /> }),
    ...(layout === null ? [] : [windowColumn(layout, options.timeZone)]),
    ...(isCompared ? createComparisonColumns(options) : []),
    ...options.fields.flatMap((path, index) => adaptMessageColumn(`field ${path}`, createFieldOverrides(options, path, index))),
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
    stateColumn(options.mayLackEarlierValues),
    changeColumn(options),
    createValueColumn(options, 'before', words.before, row => row.before),
  ]
}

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
    render: row => <FieldCell row={row} path={path} index={index} marksAddedKeys={!mayLackEarlierValues} highlight={highlight} />,
  }
}

/** Adapts a record column to show a key's latest record. */
function toKeyColumn({ value, render, ...column }: Column<RecordRow>): Column<KeyRow> {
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

/** If earlier values may be missing, an `added` key is only known to have been written, so it gets a neutral style. */
function stateColumn(mayLackEarlierValues: boolean): Column<KeyRow> {
  const names = comparedNames(mayLackEarlierValues)
  return {
    id: 'state',
    title: words.state,
    widthPx: 104,
    value: ({ state }) => names[state],
    render: ({ state }) => (
      <span className={styles.state} data-state={state === 'added' && mayLackEarlierValues ? 'written' : state}>
        {names[state]}
      </span>
    ),
  }
}

interface FieldCellProps {
  readonly row: KeyRow
  readonly path: string
  /** The position of this field in a record's `fields`. */
  readonly index: number
  /** Whether the cell of an `added` key is marked as new. */
  readonly marksAddedKeys: boolean
  readonly highlight: RegExp | null
}

/** Shows one field, with its earlier and its latest value if they differ. */
function FieldCell({ row: { state, record, before, changes }, path, index, marksAddedKeys, highlight }: FieldCellProps) {
  const earlierText = before?.fields[index] ?? null
  const latestText = record.fields[index] ?? null
  if (state === 'removed') return <del className={styles.before}>{earlierText}</del>
  const nestedChanges = changes?.filter(change => change.path.startsWith(`${path}.`) || change.path.startsWith(`${path}[`)) ?? []
  // The texts are truncated, so a change in a long field may show up only in `changes`.
  const isFieldDifferent = earlierText !== latestText || changes?.some(change => change.path === path) === true
  const isChanged = state === 'changed' && before !== null && isFieldDifferent
  if (nestedChanges.length > 0 || isChanged)
    return (
      <span data-cell="changed">
        {nestedChanges.length > 0 ? <Changes changes={nestedChanges} /> : <Change before={earlierText} now={latestText} />}
      </span>
    )
  return (
    <span data-cell={state === 'added' && marksAddedKeys ? 'new' : undefined}>
      <Marked text={latestText ?? ''} highlight={highlight} />
    </span>
  )
}

const changeColumn = ({ fieldsReplaceValue, highlight }: KeyColumnOptions): Column<KeyRow> => ({
  id: 'change',
  title: words.change,
  hint: words.sortHint,
  widthPx: 320,
  grows: true,
  mono: true,
  value: changeText,
  hiddenAtFirst: fieldsReplaceValue,
  render: row => <ChangeCell row={row} highlight={highlight} />,
})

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
  render: ({ versions, record, isGone }) =>
    isGone || record.key === null ? (
      formatCount(versions)
    ) : (
      <button type="button" className={styles.versions} tabIndex={-1} title={words.history} onClick={() => onHistory(record)}>
        {formatCount(versions)}
      </button>
    ),
})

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

interface ChangeCellProps {
  readonly row: KeyRow
  readonly highlight: RegExp | null
}

/** Shows how a key changed: the fields that differ, or the value that was added or removed. */
function ChangeCell({ row, highlight }: ChangeCellProps) {
  const { state, record, before, changes } = row
  if (state === 'removed' && before !== null)
    return (
      <del className={styles.before}>
        <ValueCell row={before} highlight={highlight} />
      </del>
    )
  if (state !== 'changed' || before === null) return <ValueCell row={record} highlight={highlight} />
  // There are no `changes` unless both values are JSON objects.
  if (changes === undefined) return <Change before={readValueText(before)} now={readValueText(record)} />
  if (changes.length === 0) return <span className="faint">{words.sameFields}</span>
  return <Changes changes={changes} />
}

const Changes = ({ changes }: { readonly changes: readonly FieldChange[] }) =>
  changes.map(change => (
    <span key={change.path} className={styles.field}>
      <span className="muted">{change.path}</span> <Change {...change} />
    </span>
  ))

const Change = ({ before, now }: Pick<FieldChange, 'before' | 'now'>) => (
  <>
    {before !== null && <del className={styles.before}>{before}</del>}
    {before !== null && now !== null && <span className="faint"> → </span>}
    {now !== null && <ins className={styles.now}>{now}</ins>}
  </>
)

const readValueText = ({ value }: RecordRow): string => value?.text ?? ''

/** Describes a key's change as plain text, for copying. */
function changeText({ state, record, before, changes }: KeyRow): string | null {
  if (state !== 'changed' || before === null) return (before ?? record).value?.text ?? null
  if (changes === undefined) return `${readValueText(before)} → ${readValueText(record)}`
  return changes.map(({ path, before: old, now }) => `${path}: ${old ?? '—'} → ${now ?? '—'}`).join(', ')
}
