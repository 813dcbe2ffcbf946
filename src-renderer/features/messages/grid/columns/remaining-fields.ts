import { parseString, tokenize } from '../../../../../src-main/shared/json/json-scanner.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import { firstFieldText, unknownCellText } from './first-fields.ts'
import { readTopLevelFields } from './top-level-fields.ts'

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
  readonly omitsLeadingFields: boolean
}

/**
 * Returns the fields of a row's value that no other column shows. During a search, they start at the first field that matches `highlight`.
 * `redundantFields` are those that the caller has found to be empty, or to repeat a column.
 *
 * Returns null if the column should show the raw text instead. That is the case if the value is not a JSON object, if no field has a
 * column, or if the search's match spans several fields.
 */
export function remainingFields(
  row: RecordRow,
  fieldsWithColumns: readonly string[],
  highlight: RegExp | null,
  redundantFields: readonly string[] = [],
): RemainingFields | null {
  if (row.value === null || fieldsWithColumns.length === 0 || readTopLevelFields(row) === null) return null
  // The text of a top-level field, or null if the value lacks it. A row has only the start of a long value, so a field may lie beyond
  // the cut. Its text is then `unknownCellText`.
  const cellText = (name: string) => firstFieldText(row, name)
  const matches = (text: string | null | undefined) => highlight !== null && (text ?? '').search(highlight) >= 0

  // A field is left out if its own column shows it, if it repeats the record's key, or if it is redundant and does not match the search.
  const fieldsShownInColumns = fieldsWithColumns.filter(name => cellText(name) !== null && cellText(name) !== unknownCellText)
  const fieldMatches = (name: string) => matches(name) || matches(cellText(name))
  const unmatchedRedundantFields = redundantFields.filter(name => cellText(name) !== null && !fieldMatches(name))
  const repeatsKey = (name: string) => cellText(name) === row.key?.text
  const isLeftOut = (name: string) =>
    fieldsShownInColumns.includes(name) || unmatchedRedundantFields.includes(name) || repeatsKey(name)
  const fields = flattenFields(row.value.text, isLeftOut)

  const firstMatchIndex = fields.findIndex(({ label, text }) => matches(label) || matches(text))
  const hasMatchInColumn = matches(row.key?.text) || fieldsShownInColumns.some(name => matches(cellText(name)))
  // If the raw text matches although no single field does, the match must span several of them.
  const matchSpansFields = firstMatchIndex < 0 && !hasMatchInColumn && matches(row.value.text)
  if (matchSpansFields) return null
  return { fields: fields.slice(Math.max(0, firstMatchIndex)), omitsLeadingFields: firstMatchIndex > 0 }
}

/**
 * Lists the scalar values of a JSON object, which may be cut off. Each is labelled with the names and brackets since the previous
 * value. For example, `{"id":7,"to":{"city":"Lyon"}}` gives three entries: `id` with `7`, `to {city` with `Lyon`, and `}` without text.
 */
function flattenFields(json: string, isLeftOut: (name: string) => boolean): ShownField[] {
  const tokens = tokenize(json)
  const isShown = createTokenFilter(isLeftOut)
  const fields: ShownField[] = []
  let label = ''
  for (const [index, { token, at }] of tokens.entries()) {
    const nextToken = tokens[index + 1]?.token
    const isName = nextToken === ':'
    if (!isShown(token, isName)) continue
    // Brackets and names accumulate in the label, until a value completes the entry.
    if (isClosingBracket(token)) label += nextToken === ',' ? `${token} ` : token
    else if (isOpeningBracket(token)) label = labelOrSpace(label) + token
    else if (isName) label = `${labelOrSpace(label)}${unquote(token)} `
    else {
      fields.push({ at, label: labelOrSpace(label), text: unquote(token) })
      label = ''
    }
  }
  // What is left of the label is closing brackets, or a name whose value was cut off.
  return label.trim() === '' ? fields : [...fields, { at: json.length, label: label.trimEnd(), text: '' }]
}

/**
 * Returns a test that must be given all tokens of a JSON object in order. It rejects the outermost braces, colons, commas, and
 * every token of the top-level fields that are left out.
 */
function createTokenFilter(isLeftOut: (name: string) => boolean): (token: string, isName: boolean) => boolean {
  let depth = 0
  let isInLeftOutField = false
  return (token, isName) => {
    const startsTopLevelField = isName && depth === 1
    if (startsTopLevelField) isInLeftOutField = isLeftOut(unquote(token))
    if (isClosingBracket(token)) depth -= 1
    const isOutermostBrace = depth === 0
    if (isOpeningBracket(token)) depth += 1
    return !isInLeftOutField && !isOutermostBrace && !':,'.includes(token)
  }
}

const isOpeningBracket = (token: string): boolean => '{['.includes(token)
const isClosingBracket = (token: string): boolean => '}]'.includes(token)

/** A new label starts with a space, which separates it from the previous value. */
const labelOrSpace = (label: string): string => (label === '' ? ' ' : label)

/** Removes the quotes of a string, which may be cut off. Empty strings and other tokens stay as they are. */
function unquote(token: string): string {
  if (!token.startsWith('"') || token === '""') return token
  const text = parseString(token) ?? token.slice(1)
  return text.replaceAll(/\s+/g, ' ')
}
