import { parseSizeBytes } from '../text/amounts.ts'
import { parseString } from '../json/json-scanner.ts'
import { parseTime } from '../time/parse-time.ts'
import type { RecordField } from '../fields/record-field.ts'
import { type QueryCursor, QueryError } from './query-cursor.ts'
import type { ComparisonOperator, QuerySpan, ValueTest } from './query-node.ts'
import { ungroupDigits } from '../text/typed-number.ts'

/** Parses what follows the field of a condition: a value, a list, a range, a wildcard pattern or a regular expression. */

export type Operator = ':' | '!=' | '<>' | ComparisonOperator

const quoted = /"(?:\\.|[^"\\])*"/sy
const singleQuoted = /'(?<content>(?:[^']|'')*)'/y
const rangeEnd = String.raw`-?(?:\d+|\d{1,3}(?:,\d{3})+)(?:\.\d+)?|\d{4}-\d\d-\d\d|\*`
/** `10..20`, where either end may be missing. */
const dottedRange = new RegExp(String.raw`^(?<low>${rangeEnd})?\.\.(?<high>${rangeEnd})?$`)
/** Lucene's `[10 TO 20]`, where a brace instead of a bracket excludes that end. */
const bracketRange = /(?<open>[[{])(?<low>"[^"]*"|[^\s\]}]+) TO (?<high>"[^"]*"|[^\s\]}]+)(?<close>[\]}])/y
/** People don't quote `yesterday 13:30`, and the time of day must not become a word of its own. */
const dateAndTime = /(?:yesterday|today|\d{4}-\d\d-\d\d) \d\d?:\d\d(?::\d\d(?:\.\d+)?)?/iy
const timeAgo = /(?:\d+(?:\.\d+)? ?|an? )[a-z]+ ago/iy
export const spacedTime = new RegExp(`${dateAndTime.source}|${timeAgo.source}`, 'iy')
/** We display these fields with thousands separators, and they are always numbers. */
const groupedFields = ['offset', 'size', 'producerId', 'timestamp']
/** A comma before digits such as 000 groups the digits of one number, because nobody would write that item in a list. */
const paddedGroup = /,0\d\d/

/** An item of an operand, split at its wildcards: `a*b` is `['a', 'b']`. */
type Pieces = readonly string[]

export function parseOperand(cursor: QueryCursor, field: RecordField, operator: Operator): ValueTest {
  if (operator !== ':') return parseComparison(cursor, field, operator)
  const pattern = cursor.takeRegex()
  if (pattern !== undefined) return { kind: 'regex', pattern }
  return parseBracketRange(cursor, field) ?? parseValues(cursor, field)
}

/** Parses the operand of any operator but the colon. Asterisks are literal there. */
function parseComparison(cursor: QueryCursor, field: RecordField, operator: Exclude<Operator, ':'>): ValueTest {
  const from = cursor.at
  const items = takeItems(cursor, operator).map(pieces => pieces.join('*'))
  const span = { from, to: cursor.at }
  if (operator !== '!=' && operator !== '<>') return createComparison(field, operator, items.join(','), span)
  const excluded = listExcluded(field, cursor.text.slice(from, cursor.at), items)
  const tests = excluded.map(operand => createComparison(field, '=', operand, span))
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
  const source = cursor.text.slice(from, cursor.at)
  const range = source === '..' ? undefined : dottedRange.exec(source)?.groups
  if (range !== undefined) return createRange(field, { low: range.low, high: range.high }, { from, to: cursor.at })
  const ungrouped = ungroupDigits(source)
  if (ungrouped !== undefined && paddedGroup.test(source)) return matchAnyItem([[source], [ungrouped]])
  if (items.length === 1) return matchAnyItem(items)
  const nonEmpty = items.filter(pieces => pieces.length > 1 || pieces[0] !== '')
  const hasQuoteOrWildcard = /["'*]/.test(source)
  // The comma may also be part of the value, as in `name:Smith,John`.
  return matchAnyItem(hasQuoteOrWildcard ? nonEmpty : [...nonEmpty, [items.join(',')]])
}

/** Throws QueryError if no value could ever be ordered against the operand. */
export function createComparison(field: RecordField, operator: ComparisonOperator, operand: string, span: QuerySpan): ValueTest {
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

export function createRange(field: RecordField, ends: RangeEnds, span: QuerySpan): ValueTest {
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

function matchItem(pieces: Pieces): ValueTest {
  const isOnlyWildcards = pieces.length > 1 && pieces.join('') === ''
  return isOnlyWildcards ? { kind: 'exists' } : { kind: 'match', pieces }
}

const matchAnyItem = (items: readonly Pieces[]): ValueTest => combineAny(items.map(matchItem))

const combineAny = (tests: readonly ValueTest[]): ValueTest =>
  tests.length === 1 && tests[0] !== undefined ? tests[0] : { kind: 'any', tests }

/** Splits an operand at its commas, and each item at its wildcards. Quotes and backslashes make both literal. */
function takeItems(cursor: QueryCursor, operator: Operator): Pieces[] {
  const { text } = cursor
  const isOrdering = /^[<>]=?$/.test(operator)
  const time = cursor.peek(isOrdering ? spacedTime : dateAndTime)?.[0]
  if (time !== undefined && cursor.isBoundary(cursor.at + time.length)) return [[cursor.take('value', cursor.at + time.length)]]
  const items: Pieces[] = []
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
    // An escaped space doesn't end the word.
    if (at > end) end = cursor.findWordEnd(at)
  }
  cursor.take('value', at)
  return [...items, [...pieces, piece]]
}

/** Double quotes take JSON's escapes. Any other backslash is literal. */
export function readQuoted(cursor: QueryCursor, at: number): { readonly text: string; readonly end: number } | undefined {
  const single = cursor.peek(singleQuoted, at)
  if (single !== null) return { text: (single.groups?.content ?? '').replaceAll("''", "'"), end: at + single[0].length }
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
  if (isNumber || !('problem' in time)) return plain
  return field.root === 'timestamp' || time.isUnclear === true ? time : plain
}
