// The columns and cells that the Keys view shows when it compares each key's latest record with the one from an earlier time.
// A row has the latest `record`, the earlier one (`before`), and a `state` such as `added`, `changed` or `removed`. If both values are
// JSON objects, it also lists the `changes` of their fields. A change from `{"total":10}` to `{"total":12}` is shown as `total 10 → 12`.
import type { FieldChange, KeyRow } from '../../../../src-main/contract/views/keys.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { Column } from '../../../widgets/table/column.ts'
import { Marked } from '../grid/highlight.tsx'
import { ValueCell } from '../grid/value-cell.tsx'
import { comparedNames } from './keys-strip.tsx'
import { texts } from './texts.ts'
import styles from './keys.module.css'

const words = texts.columns

/** If earlier values may have been deleted from the topic, an `added` key is not necessarily new. It is then shown as just written. */
export function createKeyStateColumn(mayLackEarlierValues: boolean): Column<KeyRow> {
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

interface ChangeColumnOptions {
  readonly hiddenAtFirst: boolean
  readonly highlight: RegExp | null
}

export const createKeyChangeColumn = ({ hiddenAtFirst, highlight }: ChangeColumnOptions): Column<KeyRow> => ({
  id: 'change',
  title: words.change,
  hint: words.sortHint,
  widthPx: 320,
  grows: true,
  mono: true,
  value: formatChange,
  hiddenAtFirst,
  render: row => <ChangeCell row={row} highlight={highlight} />,
})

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

const readValueText = ({ value }: RecordRow): string => value?.text ?? ''

/** Describes a key's change as plain text, for copying. */
function formatChange({ state, record, before, changes }: KeyRow): string | null {
  if (state !== 'changed' || before === null) return (before ?? record).value?.text ?? null
  if (changes === undefined) return `${readValueText(before)} → ${readValueText(record)}`
  return changes.map(({ path, before: old, now }) => `${path}: ${old ?? '—'} → ${now ?? '—'}`).join(', ')
}

interface ComparedFieldCellProps {
  readonly row: KeyRow
  readonly path: string
  /** The position of this field in a record's `fields`. */
  readonly index: number
  /** Whether the cell of an `added` key is marked as new. */
  readonly marksAddedKeys: boolean
  readonly highlight: RegExp | null
}

/** The cell of a column that shows one field of the records. If the field has changed, the cell shows what it has changed from. */
export function ComparedFieldCell({ row, path, index, marksAddedKeys, highlight }: ComparedFieldCellProps) {
  const { state, record, before, changes = [] } = row
  const earlierText = before?.fields[index] ?? null
  const latestText = record.fields[index] ?? null
  if (state === 'removed') return <del className={styles.before}>{earlierText}</del>
  // For a field that is an object or an array, only the changes inside it are shown: `address.city` for the field `address`.
  const nestedChanges = changes.filter(change => change.path.startsWith(`${path}.`) || change.path.startsWith(`${path}[`))
  if (nestedChanges.length > 0)
    return (
      <span data-cell="changed">
        <Changes changes={nestedChanges} />
      </span>
    )
  // The texts are truncated, so a change in a long field may show up only in `changes`.
  const isFieldDifferent = earlierText !== latestText || changes.some(change => change.path === path)
  if (state === 'changed' && before !== null && isFieldDifferent)
    return (
      <span data-cell="changed">
        <Change before={earlierText} now={latestText} />
      </span>
    )
  return (
    <span data-cell={state === 'added' && marksAddedKeys ? 'new' : undefined}>
      <Marked text={latestText ?? ''} highlight={highlight} />
    </span>
  )
}

const Changes = ({ changes }: { readonly changes: readonly FieldChange[] }) =>
  changes.map(change => (
    <span key={change.path} className={styles.field}>
      <span className="muted">{change.path}</span> <Change {...change} />
    </span>
  ))

/** `before` is null for a field that was added, and `now` for one that was removed. */
const Change = ({ before, now }: Pick<FieldChange, 'before' | 'now'>) => (
  <>
    {before !== null && <del className={styles.before}>{before}</del>}
    {before !== null && now !== null && <span className="faint"> → </span>}
    {now !== null && <ins className={styles.now}>{now}</ins>}
  </>
)
