import type { LocatedProblem, SchemaField } from '../../../src-main/contract/views/registry.ts'
import type { ComparedField } from './field-changes.ts'
import { texts } from './texts.ts'
import styles from './subject.module.css'

const words = texts.changes
/** Generated schemas can have thousands of fields. Above this count, only changed fields are listed. */
const rowsMax = 300
const indentPx = 16

interface ChangesTableProps {
  /** One entry per field, changed or not: the field `before` and `after`, and their `difference` in words, which is empty if none. */
  readonly changes: readonly ComparedField[]
  /** The numbers of the two versions. `before` is undefined for the first version of a subject. */
  readonly before: number | undefined
  readonly after: number
  /** The incompatibilities between the versions, each with the path of its `field`. */
  readonly problems?: readonly LocatedProblem[]
  /** Whether `problems` is exhaustive, so that every other field is known to be compatible. */
  readonly isComplete?: boolean
  /** If set, the later version's field names become buttons. */
  readonly onOpen?: (field: SchemaField) => void
}

export const problemAppliesTo = ({ before, after }: ComparedField, { field }: LocatedProblem): boolean =>
  after?.path === field || before?.path === field

/** Shows the fields of two versions side by side. Fields that break compatibility are red. */
export function ChangesTable({ changes, before, after, problems = [], isComplete = false, onOpen }: ChangesTableProps) {
  const findProblem = (change: ComparedField) => problems.find(problem => problemAppliesTo(change, problem))
  const isRelevant = (change: ComparedField) => change.difference !== '' || findProblem(change) !== undefined
  const rows = (changes.length > rowsMax ? changes.filter(isRelevant) : changes).slice(0, rowsMax)
  // A field within a parent that has a problem is not called compatible.
  const isKnownCompatible = ({ field }: ComparedField) =>
    isComplete && !problems.some(it => field.path.startsWith(`${it.field}.`))
  return (
    <table className={styles.changes} aria-label={words.label}>
      {rows.length < changes.length && <caption className="muted">{words.more(changes.length - rows.length)}</caption>}
      <thead>
        <tr>
          <th scope="col">{words.field}</th>
          {before !== undefined && <th scope="col">{texts.subject.version(before)}</th>}
          <th scope="col">{texts.subject.version(after)}</th>
          <th scope="col">
            <span className="visually-hidden">{words.difference}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {rows.map((change, index) => (
          // oxlint-disable-next-line react/no-array-index-key -- a draft may contain duplicate fields
          <tr key={index} data-blamed={findProblem(change) !== undefined}>
            <Name change={change} onOpen={onOpen} />
            {before !== undefined && <td className="mono muted">{formatFieldType(change.before)}</td>}
            <td className="mono">{formatFieldType(change.after)}</td>
            <td>
              {before !== undefined && (
                <Difference change={change} problem={findProblem(change)} isKnownCompatible={isKnownCompatible(change)} />
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

const Name = ({ change, onOpen }: { readonly change: ComparedField; readonly onOpen: ChangesTableProps['onOpen'] }) => (
  <th scope="row" style={{ paddingLeft: 10 + change.level * indentPx }}>
    {onOpen === undefined || change.after === undefined ? (
      change.field.name
    ) : (
      <button type="button" title={words.open} onClick={() => onOpen(change.field)}>
        {change.field.name}
      </button>
    )}
  </th>
)

interface DifferenceProps {
  readonly change: ComparedField
  readonly problem: LocatedProblem | undefined
  readonly isKnownCompatible: boolean
}

function Difference({ change: { difference }, problem, isKnownCompatible }: DifferenceProps) {
  if (problem === undefined)
    return <span className="muted">{isKnownCompatible && difference !== '' ? words.compatible(difference) : difference}</span>
  const lacksDefault = problem.rule === 'READER_FIELD_MISSING_DEFAULT_VALUE' && difference !== ''
  return (
    <b className="bad" title={`${problem.message} (${problem.rule})`}>
      {lacksDefault ? words.withoutDefault(difference) : difference || problem.message}
    </b>
  )
}

/** Such as `int = 0`. After the `=` comes the field number in Protobuf, and otherwise the default value. */
function formatFieldType(field: SchemaField | undefined): string {
  if (field === undefined) return '–'
  const { type, values: enumSymbols, number: fieldNumber, fallback: defaultValue } = field
  // Omit a null default, because a type such as `string or null` already implies it.
  const value = fieldNumber ?? (defaultValue === 'null' ? null : defaultValue)
  const symbolsText = enumSymbols.length === 0 ? '' : `: ${texts.fields.values(enumSymbols)}`
  const valueText = value === null ? '' : ` = ${value}`
  return `${type}${symbolsText}${valueText}`
}
