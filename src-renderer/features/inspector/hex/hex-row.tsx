// One row of a hex dump: the offset of its first byte, its bytes in hex, and the same bytes as characters.
// Example: `00000010  7b 22 69 64  {"id`. It highlights the selected bytes, the caret, and the bytes of one decoded field.
import { memo } from 'react'
import type { Span } from '../../../../src-main/contract/views/records.ts'
import { classes } from '../../../widgets/classes.ts'
import { byteCharacter, byteHex, hexPositionText } from './hex-layout.ts'
import styles from './hex-pane.module.css'

/** All offsets count from the start of the dump. In a `Span`, `to` is exclusive. */
interface HexRowProps {
  readonly rowIndex: number
  /** The bytes that this row shows. */
  readonly span: Span
  /** Returns undefined for a byte that is still loading. */
  readonly readByte: (offset: number) => number | undefined
  readonly selected: Span
  /** The offset of the byte at the caret. */
  readonly caret: number
  /** The bytes of the field to highlight, if any. */
  readonly field: Span | undefined
}

const noBytes: Span = { from: 0, to: 0 }
/** Shown instead of the two hex digits of a byte that is still loading. */
const loadingDigits = '--'

/** Reduces the props to strings and numbers that concern only this row, so that a change in another row does not render it again. */
export function HexRow({ rowIndex, span, readByte, selected, caret, field = noBytes }: HexRowProps) {
  const bytes = Array.from({ length: span.to - span.from }, (_, index) => readByte(span.from + index))
  const selectedInRow = intersect(selected, span)
  const fieldInRow = intersect(field, span)
  return (
    <MemoizedRow
      rowIndex={rowIndex}
      start={span.from}
      hexDigits={bytes.map(byte => (byte === undefined ? loadingDigits : byteHex(byte))).join('')}
      selectedFrom={selectedInRow.from}
      selectedTo={selectedInRow.to}
      fieldFrom={fieldInRow.from}
      fieldTo={fieldInRow.to}
      caret={caret >= span.from && caret < span.to ? caret : undefined}
    />
  )
}

function intersect(one: Span, other: Span): Span {
  const from = Math.max(one.from, other.from)
  const to = Math.min(one.to, other.to)
  return from < to ? { from, to } : noBytes
}

interface MemoizedRowProps {
  readonly rowIndex: number
  /** The offset of the row's first byte. */
  readonly start: number
  /** Two digits for each byte, such as `7b226964`. */
  readonly hexDigits: string
  readonly selectedFrom: number
  readonly selectedTo: number
  readonly fieldFrom: number
  readonly fieldTo: number
  /** Undefined if the caret is in another row. */
  readonly caret: number | undefined
}

/** A row of 16 bytes has a wider gap after the first half. */
const halfRowBytes = 8

const MemoizedRow = memo(function MemoizedRow(props: MemoizedRowProps) {
  const { rowIndex, start, hexDigits, selectedFrom, selectedTo, fieldFrom, fieldTo, caret } = props
  const digitPairs = hexDigits.match(/../g) ?? []
  const renderByte = (offset: number, text: string) => (
    <span
      key={`${offset}`}
      data-at={offset}
      className={classes(
        offset >= fieldFrom && offset < fieldTo && styles.field,
        offset >= selectedFrom && offset < selectedTo && styles.selected,
        offset === caret && styles.caret,
        offset === start + halfRowBytes && styles.half,
      )}
    >
      {text}
    </span>
  )
  return (
    <div role="row" aria-rowindex={rowIndex + 1} className={styles.row}>
      <span role="rowheader" className="faint">
        {hexPositionText(start)}
      </span>
      <span role="gridcell" className={styles.bytes}>
        {digitPairs.map((digits, index) => renderByte(start + index, digits))}
      </span>
      <span role="gridcell" className={styles.characters}>
        {digitPairs.map((digits, index) => renderByte(start + index, toCharacter(digits)))}
      </span>
    </div>
  )
})

const toCharacter = (digits: string): string => (digits === loadingDigits ? ' ' : byteCharacter(Number.parseInt(digits, 16)))
