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
  const { isCompared, highlight, fieldsReplaceValue, mayLackEarlierValues } = options
  const messageColumnsById = new Map(
    messageColumns({ ...options, firstFields: [], order: words.timeHint }).map(column => [column.id, column]),
  )
  const adaptMessageColumn = (id: string, overrides: Partial<Column<KeyRow>> = {}): Column<KeyRow>[] => {
    const column = messageColumnsById.get(id)
    return column === undefined ? [] : [{ ...toKeyColumn(column), ...overrides }]
  }
  const createValueColumn = (id: string, title: string, selectRecord: (row: KeyRow) => RecordRow | null): Column<KeyRow> => ({
    id,
    title,
    hint: words.sortHint,
    widthPx: 220,
    grows: true,
    mono: true,
    hiddenAtFirst: isCompared || fieldsReplaceValue,
    value: row => selectRecord(row)?.value?.text ?? null,
    render: row => <KeyValueCell row={row} record={selectRecord(row)} highlight={highlight} />,
  })
  const changeCellColumn = {
    ...changeColumn,
    hiddenAtFirst: fieldsReplaceValue,
    render: (row: KeyRow) => <ChangeCell row={row} highlight={highlight} />,
  }
  const createFieldOverrides = (path: string, index: number): Partial<Column<KeyRow>> =>
    isCompared
      ? {
          widthPx: 140,
          render: row => <FieldCell row={row} path={path} index={index} isNew={!mayLackEarlierValues} highlight={highlight} />,
        }
      : {}
  return [
    ...adaptMessageColumn('key', { widthPx: 150, render: row => <KeyName row={row} highlight={options.keyHighlight} /> }),
    ...(options.layout === null ? [] : [windowColumn(options.layout, options.timeZone)]),
    ...(isCompared
      ? [stateColumn(mayLackEarlierValues), changeCellColumn, createValueColumn('before', words.before, row => row.before)]
      : []),
    ...options.fields.flatMap((path, index) =>
      adaptMessageColumn(`field ${path}`, { hint: words.sortHint, grows: true, ...createFieldOverrides(path, index) }),
    ),
    createValueColumn('value', isCompared ? words.now : words.value, row => row.record),
    versionsColumn(options.onHistory),
    ...adaptMessageColumn('time', { title: words.time, hint: words.timeHint }),
    partitionColumn,
    ...adaptMessageColumn('offset', { hiddenAtFirst: isCompared || fieldsReplaceValue }),
  ]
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

interface FieldCellProps extends ChangeCellProps {
  readonly path: string
  readonly index: number
  /** Whether a key without an earlier value is known to be new. */
  readonly isNew: boolean
}

/** Shows one field, with its earlier and its latest value if they differ. */
function FieldCell({ row: { state, record, before, changes }, path, index, isNew, highlight }: FieldCellProps) {
  const old = before?.fields[index] ?? null
  const now = record.fields[index] ?? null
  if (state === 'removed') return <del className={styles.before}>{old}</del>
  // Cell texts are truncated, so a change in a long field may show up only in `changes`.
  const nestedChanges = changes?.filter(change => change.path.startsWith(`${path}.`) || change.path.startsWith(`${path}[`)) ?? []
  const isChanged =
    state === 'changed' && before !== null && (old !== now || changes?.some(change => change.path === path) === true)
  if (nestedChanges.length > 0 || isChanged)
    return (
      <span data-cell="changed">
        {nestedChanges.length > 0 ? <Changes changes={nestedChanges} /> : <Change before={old} now={now} />}
      </span>
    )
  return (
    <span data-cell={state === 'added' && isNew ? 'new' : undefined}>
      <Marked text={now ?? ''} highlight={highlight} />
    </span>
  )
}

const changeColumn: Column<KeyRow> = {
  id: 'change',
  title: words.change,
  hint: words.sortHint,
  widthPx: 320,
  grows: true,
  mono: true,
  value: changeText,
}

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
