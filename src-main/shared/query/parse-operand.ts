import { parseSizeBytes } from '../text/amounts.ts'
import { parseString } from '../json/json-scanner.ts'
import { parseTime } from '../time/parse-time.ts'
import type { RecordField } from '../fields/record-field.ts'
import { type QueryCursor, QueryError } from './query-cursor.ts'
import type { ComparisonOperator, Span, ValueTest } from './query-node.ts'
import { ungroupDigits } from '../text/typed-number.ts'

/** Parses what follows the field of a condition: a value, a list, a range, a wildcard pattern or a regular expression. */

export type Operator = ':' | '!=' | '<>' | ComparisonOperator

const quoted = /"(?:\\.|[^"\\])*"/sy
const singleQuoted = /'((?:[^']|'')*)'/y
const rangeEnd = String.raw`-?(?:\d+|\d{1,3}(?:,\d{3})+)(?:\.\d+)?|\d{4}-\d\d-\d\d|\*`
const dottedRange = new RegExp(String.raw`^(${rangeEnd})?\.\.(${rangeEnd})?$`)
const bracketRange = /([[{])("[^"]*"|[^\s\]}]+) TO ("[^"]*"|[^\s\]}]+)([\]}])/y
/** People don't quote `yesterday 13:30`, and the time of day must not become a word of its own. */
const dateAndTime = /(?:yesterday|today|\d{4}-\d\d-\d\d) \d\d?:\d\d(?::\d\d(?:\.\d+)?)?/iy
const timeAgo = /(?:\d+(?:\.\d+)? ?|an? )[a-z]+ ago/iy
export const spacedTime = new RegExp(`${dateAndTime.source}|${timeAgo.source}`, 'iy')
/** We display these fields with thousands separators, and they are always numbers. */
const groupedFields = ['offset', 'size', 'producerId', 'timestamp']
/** No list has an item such as 000. */
const paddedGroup = /,0\d\d/

export function parseOperand(cursor: QueryCursor, field: RecordField, operator: Operator): ValueTest {
  const from = cursor.at
  const getSpan = (): Span => ({ from, to: cursor.at })
  if (operator !== ':') {
    const items = takeItems(cursor, operator).map(pieces => pieces.join('*'))
    if (operator !== '!=' && operator !== '<>') return createComparison(field, operator, items.join(','), getSpan())
    const excluded = listExcluded(field, cursor.text.slice(from, cursor.at), items)
    const tests = excluded.map(operand => createComparison(field, '=', operand, getSpan()))
    return { kind: 'none', test: combineAny(tests), skipsNull: operator === '<>' }
  }
  const pattern = cursor.takeRegex()
  if (pattern !== undefined) return { kind: 'regex', pattern }
  const brackets = cursor.peek(bracketRange)
  if (brackets !== null) {
    cursor.take('value', from + brackets[0].length)
    const [, open, low, high, close] = brackets.map(part => part.replaceAll('"', ''))
    return createRange(field, { low, high, excludesLow: open === '{', excludesHigh: close === '}' }, getSpan())
  }
  const items = takeItems(cursor, operator)
  const source = cursor.text.slice(from, cursor.at)
  const range = source === '..' ? null : dottedRange.exec(source)
  if (range !== null) return createRange(field, { low: range[1], high: range[2] }, getSpan())
  const ungrouped = ungroupDigits(source)
  if (ungrouped !== undefined && paddedGroup.test(source)) return anyOf([[source], [ungrouped]])
  if (items.length === 1) return anyOf(items)
  const listed = items.filter(pieces => pieces.length > 1 || pieces[0] !== '')
  // The comma may also be part of the value, as in `name:Smith,John`.
  return anyOf(/["'*]/.test(source) ? listed : [...listed, [items.join(',')]])
}

/** Throws QueryError if no value could ever be ordered against the operand. */
export function createComparison(field: RecordField, operator: ComparisonOperator, operand: string, span: Span): ValueTest {
  const checked = checkOperand(field, operator, operand)
  if (typeof checked !== 'string') throw new QueryError(checked.problem, span.from, span.to)
  return { kind: 'compare', operator, operand: checked }
}

/** An end that is missing or `*` is open. */
interface RangeEnds {
  readonly low: string | undefined
  readonly high: string | undefined
  readonly excludesLow?: boolean
  readonly excludesHigh?: boolean
}

export function createRange(field: RecordField, ends: RangeEnds, span: Span): ValueTest {
  const { low = '*', high = '*', excludesLow = false, excludesHigh = false } = ends
  const tests: ValueTest[] = [{ kind: 'exists' }]
  if (low !== '*') tests.push(createComparison(field, excludesLow ? '>' : '>=', low, span))
  if (high !== '*') tests.push(createComparison(field, excludesHigh ? '<' : '<=', high, span))
  return { kind: 'all', tests }
}

/** The values after `!=`. As after a colon, a comma may separate them, group digits, or be part of one value. */
function listExcluded(field: RecordField, source: string, items: readonly string[]): readonly string[] {
  const ungrouped = ungroupDigits(source)
  if (items.length === 1) return items
  if (ungrouped !== undefined && isOneNumber(field, source)) return [source, ungrouped]
  const listed = items.filter(item => item !== '')
  return /["']/.test(source) ? listed : [...listed, items.join(',')]
}

const isOneNumber = (field: RecordField, source: string): boolean =>
  groupedFields.includes(field.root) || paddedGroup.test(source)

/** Returns a hint with both readings if a list, such as `1,500`, also looks like one number. `subject` is as typed, such as `total:`. */
export function describeAmbiguousList(field: RecordField, subject: string, source: string): string | undefined {
  const ungrouped = ungroupDigits(source)
  const isNeverGrouped = field.root === 'partition' || field.root === 'leaderEpoch'
  if (ungrouped === undefined || isNeverGrouped || /^-?0/.test(source) || paddedGroup.test(source)) return undefined
  const isExcluded = !subject.endsWith(':')
  if (isExcluded && isOneNumber(field, source)) return undefined
  const list = isExcluded ? source.replaceAll(',', ', ') : `${subject}(${source.replaceAll(',', ' OR ')})`
  return `${subject}${source} was read as the list ${list}. For one number, write ${subject}${ungrouped}.`
}

function anyOf(items: readonly (readonly string[])[]): ValueTest {
  const tests = items.map(
    (pieces): ValueTest => (pieces.length > 1 && pieces.join('') === '' ? { kind: 'exists' } : { kind: 'match', pieces }),
  )
  return combineAny(tests)
}

const combineAny = (tests: readonly ValueTest[]): ValueTest =>
  tests.length === 1 && tests[0] !== undefined ? tests[0] : { kind: 'any', tests }

/** Splits an operand at its commas, and each item at its wildcards. Quotes and backslashes make both literal. */
function takeItems(cursor: QueryCursor, operator: Operator): string[][] {
  const { text } = cursor
  const time = cursor.peek(/^[<>]=?$/.test(operator) ? spacedTime : dateAndTime)?.[0]
  if (time !== undefined && cursor.isBoundary(cursor.at + time.length)) return [[cursor.take('value', cursor.at + time.length)]]
  const items: string[][] = []
  let pieces: string[] = []
  let piece = ''
  let at = cursor.at
  for (let end = cursor.findWordEnd(at); at < end; ) {
    const char = text.charAt(at)
    const quote = piece === '' ? readQuoted(cursor, at) : undefined
    if (quote !== undefined) {
      piece = quote.text
      at = quote.end
      end = cursor.findWordEnd(at)
      continue
    }
    const isEscape = char === '\\' && /[*,: ]/.test(text.charAt(at + 1))
    if (char === '*' || char === ',') {
      pieces.push(piece)
      piece = ''
    } else piece += isEscape ? text.charAt(at + 1) : char
    if (char === ',') {
      items.push(pieces)
      pieces = []
    }
    at += isEscape ? 2 : 1
    if (at > end) end = cursor.findWordEnd(at)
  }
  cursor.take('value', at)
  return [...items, [...pieces, piece]]
}

/** Double quotes take JSON's escapes. Any other backslash is literal. */
export function readQuoted(cursor: QueryCursor, at: number): { readonly text: string; readonly end: number } | undefined {
  const single = cursor.peek(singleQuoted, at)
  if (single !== null) return { text: (single[1] ?? '').replaceAll("''", "'"), end: at + single[0].length }
  if (cursor.text[at] !== '"') return undefined
  const source = cursor.peek(quoted, at)?.[0]
  if (source === undefined) throw cursor.unclosedQuote(at)
  const text = source.slice(1, -1).replaceAll(/\\(?:u[\da-fA-F]{4}|.)/gs, written => parseString(`"${written}"`) ?? written)
  return { text, end: at + source.length }
}

/** Returns the operand in its plain form, or why no value could ever be ordered against it. */
function checkOperand(field: RecordField, operator: ComparisonOperator, operand: string): string | { readonly problem: string } {
  const plain = ungroupDigits(operand) ?? operand
  if (operator === '=') return groupedFields.includes(field.root) ? plain : operand
  const isNumber = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(plain)
  if (field.root === 'size' && !isNumber) {
    const { value: bytes, ambiguity } = parseSizeBytes(plain, 'decimal')
    return bytes === undefined
      ? { problem: ambiguity ?? "size is the record's size, such as 10KB; for a field, write value.size" }
      : String(bytes)
  }
  if (['partition', 'offset', 'leaderEpoch', 'producerId'].includes(field.root) && !isNumber)
    return { problem: `${field.root} is a number; for a field, write value.${field.root}` }
  // Any current time will do, because only the format is checked.
  const time = parseTime(plain, { timeZone: 'UTC', nowMs: 2 ** 41 })
  if (!('problem' in time)) return plain
  return (field.root === 'timestamp' && !isNumber) || (time.isUnclear === true && !isNumber) ? time : plain
}
