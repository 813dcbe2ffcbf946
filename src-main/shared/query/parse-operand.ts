// Parses the operand of a search condition, which is what follows the field and the operator, into a test for the field's values:
// - `status:NEW,PAID` is a list of two items. Each item is split into pieces at its wildcards, so `a*b` has the pieces `a` and `b`.
// - `total:10..20` and `total:[10 TO 20]` are ranges, `id:/^A-/` is a regular expression, and `total>100` is a comparison.
// A comma is ambiguous. It may separate items, group the digits of a number (`1,000`), or be part of a value (`Smith,John`).
// Where several readings are plausible, the test accepts all of them. `source` is always the operand as it was typed.
import { parseSizeBytes } from '../text/amounts.ts'
import { parseString } from '../json/json-scanner.ts'
import { parseTime } from '../time/parse-time.ts'
import type { RecordField } from '../fields/record-field.ts'
import { type QueryCursor, QueryError } from './query-cursor.ts'
import type { ComparisonOperator, QuerySpan, ValueTest } from './query-node.ts'
import { ungroupDigits } from '../text/typed-number.ts'

export type Operator = ':' | '!=' | '<>' | ComparisonOperator

const doubleQuoted = /"(?:\\.|[^"\\])*"/sy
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
const groupedNumberFields = ['offset', 'size', 'producerId', 'timestamp']
/** As in `1,000` or `12,050`. Such a comma groups the digits of one number, because nobody would write `000` as an item of a list. */
const zeroPaddedGroup = /,0\d\d/

/** Only the format of a time is checked here, so any current time will do. */
const anyMoment = { timeZone: 'UTC', nowMs: 2 ** 41 }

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
  // Joining the pieces restores the asterisks.
  const items = takeItems(cursor, operator).map(pieces => pieces.join('*'))
  const span = { from, to: cursor.at }
  const isExclusion = operator === '!=' || operator === '<>'
  if (!isExclusion) return createComparison(field, operator, items.join(','), span)
  const excludedValues = listExcluded(field, cursor.text.slice(from, cursor.at), items)
  const tests = excludedValues.map(operand => createComparison(field, '=', operand, span))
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
  // `total:1,000` matches the text "1,000" and the number 1000.
  if (ungrouped !== undefined && zeroPaddedGroup.test(source)) return matchAnyItem([[source], [ungrouped]])
  if (items.length === 1) return matchAnyItem(items)
  const nonEmptyItems = items.filter(pieces => pieces.length > 1 || pieces[0] !== '')
  const hasQuoteOrWildcard = /["'*]/.test(source)
  // The comma may also be part of one value, so `name:Smith,John` matches "Smith", "John" and "Smith,John".
  return matchAnyItem(hasQuoteOrWildcard ? nonEmptyItems : [...nonEmptyItems, [items.join(',')]])
}

/** Throws QueryError if no value could ever be ordered against the operand. */
export function createComparison(field: RecordField, operator: ComparisonOperator, operand: string, span: QuerySpan): ValueTest {
  const checkedOperand = checkOperand(field, operator, operand)
  if (typeof checkedOperand !== 'string') throw new QueryError(checkedOperand.problem, span.from, span.to)
  return { kind: 'compare', operator, operand: checkedOperand }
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
  const nonEmptyItems = items.filter(item => item !== '')
  const hasQuotes = /["']/.test(source)
  return hasQuotes ? nonEmptyItems : [...nonEmptyItems, items.join(',')]
}

const isOneNumber = (field: RecordField, source: string): boolean =>
  groupedNumberFields.includes(field.root) || zeroPaddedGroup.test(source)

/** Returns a hint with both readings if a list, such as `1,500`, also looks like one number. `subject` is as typed, such as `total:`. */
export function describeAmbiguousList(field: RecordField, subject: string, source: string): string | undefined {
  const ungrouped = ungroupDigits(source)
  const isNeverGrouped = field.root === 'partition' || field.root === 'leaderEpoch'
  const hasLeadingZero = /^-?0/.test(source)
  const hasOnlyOneReading = isNeverGrouped || hasLeadingZero || zeroPaddedGroup.test(source)
  if (ungrouped === undefined || hasOnlyOneReading) return undefined
  const isExclusion = !subject.endsWith(':')
  if (isExclusion && isOneNumber(field, source)) return undefined
  const list = isExclusion ? source.replaceAll(',', ', ') : `${subject}(${source.replaceAll(',', ' OR ')})`
  return `${subject}${source} was read as the list ${list}. For one number, write ${subject}${ungrouped}.`
}

function matchItem(pieces: Pieces): ValueTest {
  const isOnlyWildcards = pieces.length > 1 && pieces.join('') === ''
  return isOnlyWildcards ? { kind: 'exists' } : { kind: 'match', pieces }
}

const matchAnyItem = (items: readonly Pieces[]): ValueTest => combineAny(items.map(matchItem))

const combineAny = (tests: readonly ValueTest[]): ValueTest =>
  tests.length === 1 && tests[0] !== undefined ? tests[0] : { kind: 'any', tests }

/** Consumes an operand, and returns its items. An unquoted time with a space, such as `yesterday 13:30`, is one item. */
function takeItems(cursor: QueryCursor, operator: Operator): Pieces[] {
  const isOrdering = /^[<>]=?$/.test(operator)
  const time = cursor.peek(isOrdering ? spacedTime : dateAndTime)?.[0]
  if (time !== undefined && cursor.isBoundary(cursor.at + time.length)) return [[cursor.take('value', cursor.at + time.length)]]
  const { items, end } = splitOperand(cursor)
  cursor.take('value', end)
  return items
}

/**
 * Splits the operand at the cursor at its commas, and each item at its wildcards: `a*b,c` gives `[['a', 'b'], ['c']]`. Quotes and
 * backslashes make both characters literal. Consumes nothing.
 */
function splitOperand(cursor: QueryCursor): { readonly items: Pieces[]; readonly end: number } {
  const { text } = cursor
  const items: Pieces[] = []
  let pieces: string[] = []
  let piece = ''
  let at = cursor.at
  let wordEnd = cursor.findWordEnd(at)
  while (at < wordEnd) {
    // A quote only counts at the start of a piece. The quoted text may have spaces, so the end of the word is found again.
    const quotedPiece = piece === '' ? readQuoted(cursor, at) : undefined
    if (quotedPiece !== undefined) {
      piece = quotedPiece.text
      at = quotedPiece.end
      wordEnd = cursor.findWordEnd(at)
      continue
    }
    const char = text.charAt(at)
    const isEscape = char === '\\' && /[*,: ]/.test(text.charAt(at + 1))
    if (char === '*') {
      pieces.push(piece)
      piece = ''
    } else if (char === ',') {
      items.push([...pieces, piece])
      pieces = []
      piece = ''
    } else piece += isEscape ? text.charAt(at + 1) : char
    at += isEscape ? 2 : 1
    // An escaped space doesn't end the word.
    if (at > wordEnd) wordEnd = cursor.findWordEnd(at)
  }
  return { items: [...items, [...pieces, piece]], end: at }
}

/** Returns the quoted text at a position, if any. Double quotes take JSON's escapes, and single quotes are doubled, as in SQL. */
export function readQuoted(cursor: QueryCursor, at: number): { readonly text: string; readonly end: number } | undefined {
  const singleQuotedMatch = cursor.peek(singleQuoted, at)
  if (singleQuotedMatch !== null)
    return { text: (singleQuotedMatch.groups?.content ?? '').replaceAll("''", "'"), end: at + singleQuotedMatch[0].length }
  if (cursor.text[at] !== '"') return undefined
  const source = cursor.peek(doubleQuoted, at)?.[0]
  if (source === undefined) throw cursor.unclosedQuote(at)
  const text = source.slice(1, -1).replaceAll(/\\(?:u[\da-fA-F]{4}|.)/gs, written => parseString(`"${written}"`) ?? written)
  return { text, end: at + source.length }
}

/** Returns the operand in its plain form, or why no value could ever be ordered against it. */
function checkOperand(field: RecordField, operator: ComparisonOperator, operand: string): string | { readonly problem: string } {
  const ungroupedOperand = ungroupDigits(operand) ?? operand
  if (operator === '=') return groupedNumberFields.includes(field.root) ? ungroupedOperand : operand
  const isNumber = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(ungroupedOperand)
  if (field.root === 'size' && !isNumber) {
    const { value: bytes, ambiguity } = parseSizeBytes(ungroupedOperand, 'decimal')
    return bytes === undefined
      ? { problem: ambiguity ?? "size is the record's size, such as 10KB; for a field, write value.size" }
      : String(bytes)
  }
  if (['partition', 'offset', 'leaderEpoch', 'producerId'].includes(field.root) && !isNumber)
    return { problem: `${field.root} is a number; for a field, write value.${field.root}` }
  const time = parseTime(ungroupedOperand, anyMoment)
  const isValidTime = !('problem' in time)
  if (isNumber || isValidTime) return ungroupedOperand
  // Other text is still a valid operand, unless the field needs a time, or the text is an ambiguous date such as 03/04/2024.
  const mustBeValidTime = field.root === 'timestamp' || time.isUnclear === true
  return mustBeValidTime ? time : ungroupedOperand
}
