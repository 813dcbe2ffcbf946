// A hex dump of a batch header or a record, in which each field has its own colour.
import { useMemo, useState, type CSSProperties } from 'react'
import type { BytesField } from '../../../../src-main/contract/views/storage.ts'
import { classes } from '../../../widgets/classes.ts'
import { batchTexts } from './batch-texts.ts'
import type { FieldMeanings } from './field-meanings.ts'
import styles from './bytes.module.css'

const bytesPerRow = 16
/** The field index of a byte that belongs to no field. */
const noField = -1
const addressDigits = 8
const colourCount = 6

/** Bytes arrive as hex strings, with two digits per byte. */
export const countBytes = (hex: string): number => hex.length / 2
const isPrintableAscii = (code: number): boolean => code >= 32 && code < 127

interface BytesViewProps {
  readonly name: string
  readonly hex: string
  readonly fields: readonly BytesField[]
  readonly firstAddress: number
  /** An explanation of each field, by its name. */
  readonly meanings: FieldMeanings
  readonly formatValue: (field: BytesField) => string
  /** Whether to also show the bytes as characters. */
  readonly hasText?: boolean
}

const toColourStyle = (field: number): CSSProperties => ({
  color: field === noField ? undefined : `var(--p${field % colourCount})`,
})

/** Describes a field, for example `crc, 4 bytes from byte 17 on: the checksum of everything after it`. */
function describeField({ name, at, length }: BytesField, meanings: FieldMeanings): string {
  const meaning = meanings[name]
  return `${name}, ${batchTexts.bytes.position(at, length)}${meaning === undefined ? '' : `: ${meaning}`}`
}

/** A hex dump next to the list of its fields. Hovering over either, or focusing a field, highlights both. */
export function BytesView({ name, hex, fields, firstAddress, meanings, formatValue, hasText = false }: BytesViewProps) {
  const [highlightedIndex, setHighlightedIndex] = useState(noField)
  const rows = useMemo(() => splitIntoByteRows(hex, fields), [hex, fields])
  const highlightedField = fields[highlightedIndex]
  return (
    <div className={styles.bytesView} role="group" aria-label={name} onPointerLeave={() => setHighlightedIndex(noField)}>
      <div className={styles.hex} aria-hidden>
        {rows.map(({ at, runs, characters }) => (
          <div key={at} className={styles.hexRow}>
            <span className="faint">{(firstAddress + at).toString(16).padStart(addressDigits, '0')}</span>
            <span className={styles.hexBytes}>
              {runs.map(({ field, text }, index) => (
                <span
                  key={`${index}`}
                  className={classes(field === highlightedIndex && field !== noField && styles.marked)}
                  style={toColourStyle(field)}
                  onPointerEnter={() => setHighlightedIndex(field)}
                >
                  {text}
                </span>
              ))}
            </span>
            {hasText && <span className="faint">{characters}</span>}
          </div>
        ))}
        <p className={styles.fieldHint}>
          {highlightedField === undefined ? batchTexts.bytes.pointAtOne : describeField(highlightedField, meanings)}
        </p>
      </div>
      <ul className={styles.fields} aria-label={batchTexts.bytes.fields}>
        {fields.map((field, index) => (
          <li key={field.name}>
            <button
              type="button"
              className={classes(styles.fieldButton, index === highlightedIndex && styles.marked)}
              title={describeField(field, meanings)}
              onPointerEnter={() => setHighlightedIndex(index)}
              onFocus={() => setHighlightedIndex(index)}
              onBlur={() => setHighlightedIndex(noField)}
            >
              <span style={toColourStyle(index)}>{field.name}</span>
              <span className="mono">{formatValue(field)}</span>
            </button>
          </li>
        ))}
      </ul>
    </div>
  )
}

/** Adjacent bytes in a row that belong to the same field. */
interface ByteRun {
  /** The index of the field, or `noField`. */
  readonly field: number
  /** Two hex digits per byte. */
  readonly text: string
}

interface ByteRow {
  /** The index of the row's first byte. */
  readonly at: number
  readonly runs: readonly ByteRun[]
  /** The bytes as ASCII, with dots for other characters. */
  readonly characters: string
}

/** Splits a hex string into rows, and each row at field boundaries. */
export function splitIntoByteRows(hex: string, fields: readonly BytesField[]): ByteRow[] {
  const fieldByByte = new Int32Array(countBytes(hex)).fill(noField)
  fields.forEach(({ at, length }, index) => fieldByByte.fill(index, at, at + length))
  const rows: ByteRow[] = []
  for (let at = 0; at < countBytes(hex); at += bytesPerRow) rows.push(buildByteRow(hex, fieldByByte, at))
  return rows
}

function buildByteRow(hex: string, fieldByByte: Int32Array, at: number): ByteRow {
  const runs: { field: number; text: string }[] = []
  let characters = ''
  for (let byte = at; byte < Math.min(at + bytesPerRow, fieldByByte.length); byte += 1) {
    const digits = hex.slice(byte * 2, byte * 2 + 2)
    const field = fieldByByte[byte] ?? noField
    const lastRun = runs.at(-1)
    if (lastRun?.field === field) lastRun.text += ` ${digits}`
    else runs.push({ field, text: digits })
    const code = Number.parseInt(digits, 16)
    characters += isPrintableAscii(code) ? String.fromCharCode(code) : '·'
  }
  return { at, runs, characters }
}
