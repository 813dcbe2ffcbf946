import { parseString, tokenize } from '../../../../src-main/shared/json/json-scanner.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { firstFieldText, hasJsonObject } from './first-fields.ts'

/**
 * Decides what the value column shows when some fields of a JSON value have columns of their own. It shows the remaining fields,
 * without quotes, colons and commas. Example: if `id` has a column, `{"id":7,"to":{"city":"Lyon"}}` is shown as `to {city Lyon}`.
 */

/** A value, labelled with the field names and brackets that precede it. */
interface ShownField {
  /** The position of the value in the JSON text. */
  readonly at: number
  readonly label: string
  readonly text: string
}

export interface RemainingFields {
  readonly fields: readonly ShownField[]
  /** Whether the fields before the first match were left out, so that the match is on screen. */
  readonly isShifted: boolean
}

/**
 * Returns the fields of a row's value that have no column of their own, starting at the first match. Returns null if the raw text is more useful:
 * if no field has a column, or if the match spans several fields. `redundantFields` are left out too, unless they match.
 */
export function remainingFields(
  row: RecordRow,
  inColumns: readonly string[],
  highlight: RegExp | null,
  redundantFields: readonly string[] = [],
): RemainingFields | null {
  if (row.value === null || inColumns.length === 0 || !hasJsonObject(row)) return null
  const cellText = (name: string) => firstFieldText(row, name)
  const matches = (text: string | null | undefined) => highlight !== null && (text ?? '').search(highlight) >= 0
  // A cell has an ellipsis if its field may lie beyond the end of the preview.
  const filledColumns = inColumns.filter(name => cellText(name) !== null && cellText(name) !== '…')
  const omittedFields = redundantFields.filter(name => cellText(name) !== null && !matches(name) && !matches(cellText(name)))
  const isRepeated = (name: string) =>
    filledColumns.includes(name) || omittedFields.includes(name) || cellText(name) === row.key?.text
  const fields = flattenFields(row.value.text, isRepeated)
  const firstMatchIndex = fields.findIndex(({ label, text }) => matches(label) || matches(text))
  const hasMatchInColumn = matches(row.key?.text) || filledColumns.some(name => matches(cellText(name)))
  const matchSpansFields = firstMatchIndex < 0 && !hasMatchInColumn && matches(row.value.text)
  if (matchSpansFields) return null
  return { fields: fields.slice(Math.max(0, firstMatchIndex)), isShifted: firstMatchIndex > 0 }
}

/**
 * Lists the scalar values of a JSON object, which may be cut off. Each is labelled with the names and brackets since the previous
 * value. Numbers stay as they were written.
 * For example, `{"id":7,"to":{"city":"Lyon"}}` has the labels `id`, `to {city` and `}`, with the texts `7`, `Lyon` and an empty one.
 */
function flattenFields(json: string, isLeftOut: (name: string) => boolean): ShownField[] {
  const tokens = tokenize(json)
  const fields: ShownField[] = []
  let depth = 0
  let label = ''
  let isInLeftOutField = false
  for (const [index, { token, at }] of tokens.entries()) {
    const isName = tokens[index + 1]?.token === ':'
    const isTopLevelName = isName && depth === 1
    if (isTopLevelName) isInLeftOutField = isLeftOut(unquote(token))
    const isOpeningBracket = '{['.includes(token)
    const isClosingBracket = '}]'.includes(token)
    const isOutermostBrace = depth === (isClosingBracket ? 1 : 0)
    if (isOpeningBracket) depth += 1
    else if (isClosingBracket) depth -= 1
    if (isInLeftOutField || isOutermostBrace || ':,'.includes(token)) continue
    if (isClosingBracket) label += token
    else if (isOpeningBracket) label += spaceAfter(label) + token
    else if (isName) label += `${spaceAfter(label)}${unquote(token)} `
    else {
      fields.push({ at, label: label + spaceAfter(label), text: unquote(token) })
      label = ''
    }
    if (isClosingBracket && tokens[index + 1]?.token === ',') label += ' '
  }
  // What is left of the label is closing brackets, or a name whose value was cut off.
  return label.trim() === '' ? fields : [...fields, { at: json.length, label: label.trimEnd(), text: '' }]
}

/** An empty label follows a value, which needs a space after it. */
const spaceAfter = (label: string): string => (label === '' ? ' ' : '')

/** Removes the quotes of a string, which may be cut off. Empty strings and other tokens stay as they are. */
function unquote(token: string): string {
  if (!token.startsWith('"') || token === '""') return token
  const text = parseString(token) ?? token.slice(1)
  return text.replaceAll(/\s+/g, ' ')
}
