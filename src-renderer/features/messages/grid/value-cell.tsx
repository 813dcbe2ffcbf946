import type { DamagedRecords, Preview, RecordRow } from '../../../../src-main/contract/views/records.ts'
import { formatPoison } from '../../../../src-main/shared/wording/poison-text.ts'
import { damagedOffsets, damagedPosition } from '../../../common/records/damage-text.ts'
import { Chip } from '../../../widgets/display/marks.tsx'
import { texts } from '../texts.ts'
import { firstVisibleIndex, Marked } from './highlight.tsx'
import { remainingFields } from './remaining-fields.ts'

const words = texts.grid

export const previewText = (preview: Preview): string => (preview.truncated ? `${preview.text}…` : preview.text)

const transactionText = (transaction: NonNullable<RecordRow['transaction']>): string =>
  transaction === 'aborted' ? words.aborted : words.openTransaction

interface ValueCellProps {
  readonly row: RecordRow
  readonly highlight: RegExp | null
  /** The fields that have columns, and are left out here. */
  readonly fieldsWithColumns?: readonly string[]
  /** The fields whose columns are hidden because they add nothing. */
  readonly redundantFields?: readonly string[]
}

/** Shows a row's value, after badges for an open or aborted transaction and for a poison record. A control record shows only its type. */
export function ValueCell(props: ValueCellProps) {
  const { row } = props
  if (row.damage !== undefined) return <DamageCell offset={row.offset} damage={row.damage} />
  return (
    <>
      {row.transaction !== null && (
        <>
          <Chip>{transactionText(row.transaction)}</Chip>{' '}
        </>
      )}
      <PoisonMark row={row} part="value" />
      {row.control === null ? <ValueText {...props} /> : <Chip>{words.marker(row.control)}</Chip>}
    </>
  )
}

/** Marks a key or value that breaks its topic's usual format. */
export function PoisonMark({ row, part }: { readonly row: RecordRow; readonly part: 'key' | 'value' }) {
  const poison = row[part]?.poison
  if (poison === undefined) return null
  return (
    <>
      <Chip tone="bad" title={formatPoison(part, poison)}>
        {words.poison}
      </Chip>{' '}
    </>
  )
}

function DamageCell({ offset, damage }: { readonly offset: number; readonly damage: DamagedRecords }) {
  const text = [`${damagedOffsets(offset, damage)}: ${damage.reason}`, damagedPosition(damage)].filter(Boolean).join(' · ')
  return (
    <span title={text}>
      <Chip>{words.damaged}</Chip> {text}
    </span>
  )
}

/** More fields do not fit on a screen, and each one costs time while scrolling. */
const fieldsShownMax = 16

/** The first label may start with brackets that close fields which are not shown. */
const trimClosingBrackets = (label: string): string => label.replace(/^[\]} ]+/, '')

/** Shows the fields that have no column of their own, or else the raw text. The data attributes locate a click within that text. */
function ValueText({ row, highlight, fieldsWithColumns, redundantFields }: ValueCellProps) {
  if (row.value === null)
    return (
      <span className="faint" title={words.tombstoneHint}>
        {words.tombstone}
      </span>
    )
  const remaining = fieldsWithColumns === undefined ? null : remainingFields(row, fieldsWithColumns, highlight, redundantFields)
  if (remaining === null)
    return (
      <span data-text={firstVisibleIndex(previewText(row.value), highlight)}>
        <Marked text={previewText(row.value)} highlight={highlight} />
      </span>
    )
  const { fields, omitsLeadingFields } = remaining
  return (
    <>
      {omitsLeadingFields && <span className="muted">…</span>}
      {fields.slice(0, fieldsShownMax).map(({ at, label, text }, index) => (
        <span key={at} data-at={at}>
          <span className="muted">
            <Marked text={index === 0 ? trimClosingBrackets(label) : label} highlight={highlight} />
          </span>
          <Marked text={text} highlight={highlight} />
        </span>
      ))}
      {(row.value.truncated || fields.length > fieldsShownMax) && '…'}
    </>
  )
}
