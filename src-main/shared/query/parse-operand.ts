// Parses the operand of a search condition, which is what follows the field and the operator, into a test for the field's values:
// - `status:NEW,PAID` is a list of values, each of which may have `*` as a wildcard.
// - `total:10..20` and `total:[10 TO 20]` are ranges, `id:/^A-/` is a regular expression, and `total>100` is a comparison.
//
// A comma is ambiguous. It may separate values, group the digits of a number, or be part of a value. It is read as follows:
//   name:Smith,John   "Smith", "John" or "Smith,John"
//   total:1,500       1, 500 or "1,500", with a hint that 1500 may have been meant
//   total:1,000       1000 or "1,000", because nobody would write `000` in a list
//   total!=1,500      none of the values that the colon would match
//   offset!=1,500     not 1500. After `!=`, the fields that we display with thousands separators take one number.
//   total>1,500       greater than 1500. After `<`, `>` and `=`, a comma never separates values.
//
// An *item* is the text between two commas, split at its wildcards into `Pieces`: `a*b,c` has the items ['a', 'b'] and ['c'].
// A *span* is the operand's position in the query, to which an error points.
import { parseSizeBytes } from '../text/amounts.ts'
import { parseTime } from '../time/parse-time.ts'
import type { RecordField } from '../fields/record-field.ts'
import { type Pieces, takeItems } from './operand-items.ts'
import { type QueryCursor, QueryError } from './query-cursor.ts'
import type { ComparisonOperator, QuerySpan, ValueTest } from './query-node.ts'
import { ungroupDigits } from '../text/typed-number.ts'

export type Operator = ':' | '!=' | '<>' | ComparisonOperator

/** One end of a range: a number such as `-5` or `1,000.5`, a date such as `2024-03-01`, or `*`. */
const rangeEnd = String.raw`-?(?:\d+|\d{1,3}(?:,\d{3})+)(?:\.\d+)?|\d{4}-\d\d-\d\d|\*`
/** `10..20`, where either end may be missing. */
const dottedRange = new RegExp(String.raw`^(?<low>${rangeEnd})?\.\.(?<high>${rangeEnd})?$`)
/** Lucene's `[10 TO 20]`, where a brace instead of a bracket excludes that end. */
const bracketRange = /(?<open>[[{])(?<low>"[^"]*"|[^\s\]}]+) TO (?<high>"[^"]*"|[^\s\]}]+)(?<close>[\]}])/y
/** We display these fields with thousands separators, and they are always numbers. A field's `root` is the first part of its name. */
const groupedNumberFields = ['offset', 'size', 'producerId', 'timestamp']
/** As in `1,000` or `12,050`. Such a comma groups the digits of one number, because nobody would write `000` as an item of a list. */
const zeroPaddedGroup = /,0\d\d/

/** Times are only validated here, not used, so an arbitrary date can stand for the current time. */
const validationTime = { timeZone: 'UTC', nowMs: 2 ** 41 }

export function parseOperand(cursor: QueryCursor, field: RecordField, operator: Operator): ValueTest {
  if (operator !== ':') return parseComparison(cursor, field, operator)
  const pattern = cursor.takeRegex()
  if (pattern !== undefined) return { kind: 'regex', pattern }
  return parseBracketRange(cursor, field) ?? parseValues(cursor, field)
}

/** Parses the operand of any operator but the colon. Asterisks are literal there. */
function parseComparison(cursor: QueryCursor, field: RecordField, operator: Exclude<Operator, ':'>): ValueTest {
  const from = cursor.at
  const items = takeItems(cursor, operator).map(toItemText)
  const span = { from, to: cursor.at }
  const isExclusion = operator === '!=' || operator === '<>'
  if (!isExclusion) return createComparison(field, operator, items.join(','), span)
  const excludedValues = listExcluded(field, cursor.text.slice(from, cursor.at), items)
  const tests = excludedValues.map(operand => createComparison(field, '=', operand, span))
  // As in SQL, `<>` does not match null, whereas `!=` does.
  return { kind: 'none', test: combineAny(tests), skipsNull: operator === '<>' }
}

function parseBracketRange(cursor: QueryCursor, field: RecordField): ValueTest | undefined {
  const from = cursor.at
  const match = cursor.peek(bracketRange)
  if (match === null) return undefined
  cursor.take('value', from + match[0].length)
  const { open, low, high, close } = match.groups as Record<'open' | 'low' | 'high' | 'close', string>
  const ends = {
    low: low.replaceAll('"', ''),
    high: high.replaceAll('"', ''),
    excludesLow: open === '{',
    excludesHigh: close === '}',
  }
  return createRange(field, ends, { from, to: cursor.at })
}

/** Parses a dotted range, one value or a list after a colon. */
function parseValues(cursor: QueryCursor, field: RecordField): ValueTest {
  const from = cursor.at
  const items = takeItems(cursor, ':')
  const operandText = cursor.text.slice(from, cursor.at)
  const range = operandText === '..' ? undefined : dottedRange.exec(operandText)?.groups
  if (range !== undefined) return createRange(field, { low: range.low, high: range.high }, { from, to: cursor.at })
  return matchList(items, operandText)
}

/** Matches any of the items, and the other values that their commas could stand for. */
function matchList(items: readonly Pieces[], operandText: string): ValueTest {
  // `ungroupDigits` turns `1,000` into `1000`. It returns undefined unless the text is a number with thousands separators.
  const ungrouped = ungroupDigits(operandText)
  // `total:1,000` matches the text "1,000" and the number 1000.
  if (ungrouped !== undefined && zeroPaddedGroup.test(operandText))
    return matchAnyItem([toLiteralItem(operandText), toLiteralItem(ungrouped)])
  if (items.length === 1) return matchAnyItem(items)
  const nonEmptyItems = items.filter(item => toItemText(item) !== '')
  // In `a*,b*` and `"a","b"`, the commas are only read as separators.
  const hasQuoteOrWildcard = /["'*]/.test(operandText)
  if (hasQuoteOrWildcard) return matchAnyItem(nonEmptyItems)
  // The comma may also be part of one value, so `name:Smith,John` matches "Smith", "John" and "Smith,John".
  const wholeOperand = items.map(toItemText).join(',')
  return matchAnyItem([...nonEmptyItems, toLiteralItem(wholeOperand)])
}

/** Throws QueryError if the operand does not suit the field, as in `offset>abc`. */
export function createComparison(field: RecordField, operator: ComparisonOperator, operand: string, span: QuerySpan): ValueTest {
  const normalizedOperand = normalizeOperand(field, operator, operand)
  if (typeof normalizedOperand !== 'string') throw new QueryError(normalizedOperand.problem, span.from, span.to)
  return { kind: 'compare', operator, operand: normalizedOperand }
}

/** An end that is missing or `*` is open. */
interface RangeEnds {
  readonly low: string | undefined
  readonly high: string | undefined
  readonly excludesLow?: boolean
  readonly excludesHigh?: boolean
}

export function createRange(field: RecordField, ends: RangeEnds, span: QuerySpan): ValueTest {
  const { low = '*', high = '*', excludesLow = false, excludesHigh = false } = ends
  // If both ends are open, this test remains, so `[* TO *]` matches the records that have the field.
  const tests: ValueTest[] = [{ kind: 'exists' }]
  if (low !== '*') tests.push(createComparison(field, excludesLow ? '>' : '>=', low, span))
  if (high !== '*') tests.push(createComparison(field, excludesHigh ? '<' : '<=', high, span))
  return { kind: 'all', tests }
}

/** Returns the values that `!=` excludes. This follows `matchList`, except that there are no wildcards, and that `isOneNumber` applies. */
function listExcluded(field: RecordField, operandText: string, items: readonly string[]): readonly string[] {
  const ungrouped = ungroupDigits(operandText)
  if (items.length === 1) return items
  if (ungrouped !== undefined && isOneNumber(field, operandText)) return [operandText, ungrouped]
  const nonEmptyItems = items.filter(item => item !== '')
  const hasQuotes = /["']/.test(operandText)
  return hasQuotes ? nonEmptyItems : [...nonEmptyItems, items.join(',')]
}

/** Whether the commas in an operand such as `1,500` can only be meant as thousands separators. */
const isOneNumber = (field: RecordField, operandText: string): boolean =>
  groupedNumberFields.includes(field.root) || zeroPaddedGroup.test(operandText)

/**
 * Returns a hint for the user if an operand such as `1,500` is read as a list, but may have been meant as one number. `fieldAndOperator` is
 * the text before the operand, such as `total:` or `total!=`.
 */
export function describeAmbiguousList(field: RecordField, fieldAndOperator: string, operandText: string): string | undefined {
  const ungrouped = ungroupDigits(operandText)
  // `partition:1,200` and `code:01,200` are clearly lists, and `total:1,000` is clearly one number.
  const isNeverGrouped = field.root === 'partition' || field.root === 'leaderEpoch'
  const hasLeadingZero = /^-?0/.test(operandText)
  const hasOnlyOneReading = isNeverGrouped || hasLeadingZero || zeroPaddedGroup.test(operandText)
  if (ungrouped === undefined || hasOnlyOneReading) return undefined
  const isExclusion = !fieldAndOperator.endsWith(':')
  // `offset!=1,500` is read as one number and not as a list, so it needs no hint.
  if (isExclusion && isOneNumber(field, operandText)) return undefined
  const list = isExclusion ? operandText.replaceAll(',', ', ') : `${fieldAndOperator}(${operandText.replaceAll(',', ' OR ')})`
  return `${fieldAndOperator}${operandText} was read as the list ${list}. For one number, write ${fieldAndOperator}${ungrouped}.`
}

const toLiteralItem = (text: string): Pieces => [text]

/** Puts the asterisks of an item back: ['a', 'b'] becomes `a*b`. */
const toItemText = (item: Pieces): string => item.join('*')

function matchItem(pieces: Pieces): ValueTest {
  const isOnlyWildcards = pieces.length > 1 && pieces.join('') === ''
  return isOnlyWildcards ? { kind: 'exists' } : { kind: 'match', pieces }
}

const matchAnyItem = (items: readonly Pieces[]): ValueTest => combineAny(items.map(matchItem))

const combineAny = (tests: readonly ValueTest[]): ValueTest =>
  tests.length === 1 && tests[0] !== undefined ? tests[0] : { kind: 'any', tests }

/** An operand in its normal form, or the reason why it does not suit its field. */
type CheckedOperand = string | { readonly problem: string }

/** Matches `5`, `-1.5` and `2e10`. */
const plainNumber = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i
/** `<` and `>` can compare these fields only with a number. */
const numberOnlyFields = ['partition', 'offset', 'leaderEpoch', 'producerId']

/** Removes thousands separators and converts a size to bytes. Returns a problem if the operand does not suit the field. */
function normalizeOperand(field: RecordField, operator: ComparisonOperator, operand: string): CheckedOperand {
  const ungroupedOperand = ungroupDigits(operand) ?? operand
  // `=` accepts any operand. Its commas are kept if the field may contain text, such as "1,000".
  if (operator === '=') return groupedNumberFields.includes(field.root) ? ungroupedOperand : operand
  return plainNumber.test(ungroupedOperand) ? ungroupedOperand : normalizeNonNumber(field, ungroupedOperand)
}

/** Checks an operand of `<` or `>` that is not a number, as in `size>10KB`, `timestamp>yesterday` or `name>M`. */
function normalizeNonNumber(field: RecordField, operand: string): CheckedOperand {
  if (field.root === 'size') return convertSizeToBytes(operand)
  if (numberOnlyFields.includes(field.root))
    return { problem: `${field.root} is a number; for a field, write value.${field.root}` }
  const time = parseTime(operand, validationTime)
  if (!('problem' in time)) return operand
  // Text that is not a time is still a valid operand, unless the field needs a time, or the text is an ambiguous date such as 03/04/2024.
  const mustBeValidTime = field.root === 'timestamp' || time.isUnclear === true
  return mustBeValidTime ? time : operand
}

function convertSizeToBytes(operand: string): CheckedOperand {
  const { value: bytes, ambiguity } = parseSizeBytes(operand, 'decimal')
  if (bytes !== undefined) return String(bytes)
  return { problem: ambiguity ?? "size is the record's size, such as 10KB; for a field, write value.size" }
}
