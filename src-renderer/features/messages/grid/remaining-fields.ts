import { parseString, tokenize } from '../../../../src-main/shared/json/json-scanner.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { firstFieldText, hasJsonObject } from './first-fields.ts'

/** A value, labelled with the field names and brackets that precede it. */
interface ShownField {
  /** The position of the value in the JSON text. */
  readonly at: number
  readonly label: string
  readonly text: string
}

export interface RemainingFields {
  readonly fields: readonly ShownField[]
  /** Fields are left out at the start, so that the match is on screen. */
  readonly isShifted: boolean
}

/**
 * Returns the fields of a row's value that have no column of their own, starting at the first match. Returns null if the raw text is more useful:
 * if no field has a column, or if the match spans several fields. The `redundant` fields are left out too, unless they match.
 */
export function remainingFields(
  row: RecordRow,
  inColumns: readonly string[],
  highlight: RegExp | null,
  redundant: readonly string[] = [],
): RemainingFields | null {
  const columns = inColumns.filter(name => ![null, '…'].includes(firstFieldText(row, name)))
  if (row.value === null || inColumns.length === 0 || !hasJsonObject(row)) return null
  const matches = (text: string | null | undefined) => highlight !== null && (text ?? '').search(highlight) >= 0
  const omitted = redundant.filter(
    name => firstFieldText(row, name) !== null && !matches(name) && !matches(firstFieldText(row, name)),
  )
  const isRepeated = (name: string) =>
    columns.includes(name) || omitted.includes(name) || firstFieldText(row, name) === row.key?.text
  const fields = flatFields(row.value.text, isRepeated)
  const first = fields.findIndex(({ label, text }) => matches(label) || matches(text))
  const isInColumn = matches(row.key?.text) || columns.some(name => matches(firstFieldText(row, name)))
  if (first < 0 && !isInColumn && matches(row.value.text)) return null
  return { fields: fields.slice(Math.max(0, first)), isShifted: first > 0 }
}

/** A JSON object, which may be cut off, without quotes, colons and commas. Numbers stay as they were written. */
function flatFields(json: string, isLeftOut: (name: string) => boolean): ShownField[] {
  const tokens = tokenize(json)
  const fields: ShownField[] = []
  let depth = 0
  let label = ''
  let isSkipping = false
  for (const [index, { token, at }] of tokens.entries()) {
    const isName = tokens[index + 1]?.token === ':'
    if (isName && depth === 1) isSkipping = isLeftOut(textOf(token))
    const opens = '{['.includes(token)
    const closes = '}]'.includes(token)
    const isOuter = depth === (closes ? 1 : 0)
    depth += opens ? 1 : closes ? -1 : 0
    if (isSkipping || isOuter || ':,'.includes(token)) continue
    if (closes) label += token
    else if (opens) label += spaceAfter(label) + token
    else if (isName) label += `${spaceAfter(label)}${textOf(token)} `
    else {
      fields.push({ at, label: label + spaceAfter(label), text: textOf(token) })
      label = ''
    }
    if (closes && tokens[index + 1]?.token === ',') label += ' '
  }
  return label.trim() === '' ? fields : [...fields, { at: json.length, label: label.trimEnd(), text: '' }]
}

/** An empty label follows a value, which needs a space after it. */
const spaceAfter = (label: string): string => (label === '' ? ' ' : '')

/** A string without its quotes, unless it is empty. It may be cut off. */
const textOf = (token: string): string =>
  token.startsWith('"') && token !== '""' ? (parseString(token) ?? token.slice(1)).replaceAll(/\s+/g, ' ') : token
