import { type ComparisonOperator, listBasicTests, type ValueTest } from '../../shared/query/query-node.ts'
import { escapeRegExp } from '../../shared/query/query-text.ts'
import { forEachChild, minifyJson, parseString, valueEnd } from '../../shared/json/json-scanner.ts'
import { parseEndTime, parseTime, type ParsedTime } from '../../shared/time/parse-time.ts'
import type { RecordField } from '../../shared/fields/record-field.ts'
import { createFolding } from '../../shared/text/text-search.ts'
import { minuteMs } from '../../shared/time/time-units.ts'
import { decimalOf, decimalOrder, losesDigits } from './exact-compare.ts'
import { compileRegex } from './text-filter.ts'

/** Decides whether one value of a field passes the test of a condition. */

export interface QuerySettings {
  readonly caseSensitive: boolean
  readonly timeZone: string
  readonly nowMs: number
}

/** JSON text, or a number that a double holds exactly. */
type Value = string | number
type Passes = (value: Value) => boolean

/** Whether the test depends on how a number is written, as `price:*.50` does. */
export const needsDigits = (test: ValueTest): boolean =>
  listBasicTests(test).some(it => it.kind === 'regex' || it.kind === 'like' || (it.kind === 'match' && it.pieces.length > 1))

/** An array passes if one of its elements does. */
export function compileValueTest(test: ValueTest, field: RecordField, settings: QuerySettings): Passes {
  const passes = compileTest(test, field, settings)
  if (test.kind === 'none' || test.kind === 'absent') return passes
  return value => passes(value) || (typeof value === 'string' && value.startsWith('[') && listElements(value).some(passes))
}

export function listElements(array: string): string[] {
  const elements: string[] = []
  forEachChild(array, 0, (_, from) => {
    const to = valueEnd(array, from)
    elements.push(array.slice(from, to))
    return to
  })
  return elements
}

function compileTest(test: ValueTest, field: RecordField, settings: QuerySettings): Passes {
  switch (test.kind) {
    // Avro shows an absent field as null or an empty array, where Protobuf and most JSON omit it.
    case 'exists':
      return isPresent
    case 'absent':
      return value => !isPresent(value)
    case 'match':
      return test.pieces.length > 1
        ? compileWildcards(test.pieces, settings)
        : compileMatch(test.pieces.join(''), field, settings)
    case 'like':
      return compileLike(test.pieces, settings)
    case 'none': {
      const passes = compileValueTest(test.test, field, settings)
      return value => !passes(value) && !(test.skipsNull && value === 'null')
    }
    case 'regex': {
      const pattern = compileRegex(test.pattern, settings.caseSensitive)
      return value => value !== 'null' && pattern.test(toText(value))
    }
    case 'compare':
      if (test.operator === '=') return compileEquals(test.operand, true)
      return compileOrder(test.operator, test.operand, field, settings)
    case 'any':
    case 'all': {
      const tests = test.tests.map(it => compileTest(it, field, settings))
      const isAny = test.kind === 'any'
      return value => {
        // `any` is decided by the first test that passes, and `all` by the first that fails.
        for (const passes of tests) if (passes(value) === isAny) return isAny
        return !isAny
      }
    }
  }
}

const isPresent: Passes = value => typeof value === 'number' || (value !== 'null' && !/^\[\s*\]$/.test(value))

const isString = (value: Value): value is string => typeof value === 'string' && value.startsWith('"')

export function toText(value: Value): string {
  if (typeof value === 'number') return String(value)
  return value.startsWith('{') || value.startsWith('[') ? minifyJson(value) : (parseString(value) ?? value)
}

/** Returns a function that compares a number, or the text of one, with the operand. Undefined if the operand is not a number. */
function compileNumberOrder(operand: string): ((number: string | number) => number | undefined) | undefined {
  if (decimalOf(operand) === undefined) return undefined
  const exactDouble = losesDigits(operand) || /e/i.test(operand) ? undefined : Number(operand)
  return number =>
    typeof number === 'number' && exactDouble !== undefined ? number - exactDouble : decimalOrder(String(number), operand)
}

/** A number equals another in any notation, but the string `007` is not 7. */
function compileEquals(operand: string, caseSensitive: boolean): Passes {
  const order = compileNumberOrder(operand)
  const fold = createFolding(operand, caseSensitive)
  const folded = fold(operand)
  return value => {
    const byNumber = isString(value) ? undefined : order?.(value)
    return byNumber === undefined ? fold(toText(value)) === folded : byNumber === 0
  }
}

const datePattern = /^(?:yesterday|today|\d{4}-\d\d-\d\d)(?:[ T]\d\d?:\d\d(?<seconds>:\d\d)?)?$/i

export const isDate = (operand: string): boolean => datePattern.test(operand)

/** A date matches every time on that day, and a date with a time its minute or second. */
function compileMatch(operand: string, field: RecordField, settings: QuerySettings): Passes {
  const equals = compileEquals(operand, settings.caseSensitive)
  const date = datePattern.exec(operand)
  const fromMs = date === null ? undefined : toMs(parseTime(operand, settings))
  if (date === null || fromMs === undefined) return equals
  const spanMs = date.groups?.seconds === undefined ? minuteMs : 1_000
  const untilMs = operand.includes(':') ? fromMs + spanMs : (toMs(parseEndTime(operand, settings)) ?? fromMs)
  const readTime = createTimeReader(field, settings)
  return value => {
    const timeMs = readTime(value)
    return timeMs === undefined ? equals(value) : timeMs >= fromMs && timeMs < untilMs
  }
}

const toMs = (time: ParsedTime): number | undefined => ('problem' in time ? undefined : time.timestampMs)

export function createTimeReader(field: RecordField, { timeZone }: QuerySettings): (value: Value) => number | undefined {
  if (field.root === 'timestamp') return Number
  const options = { timeZone, nowMs: null }
  return value => {
    const text = toText(value)
    return text.length > timeCharsMax ? undefined : toMs(parseTime(text, options))
  }
}

const timeCharsMax = 80

/** Finds the pieces from left to right, which never backtracks. */
function compileWildcards(given: readonly string[], { caseSensitive }: QuerySettings): Passes {
  const fold = createFolding(given.join(''), caseSensitive)
  const middle = given.map(fold)
  const first = middle.shift() ?? ''
  const last = middle.pop() ?? ''
  return value => {
    if (value === 'null') return false
    const text = fold(toText(value))
    if (!text.startsWith(first)) return false
    let at = first.length
    for (const piece of middle) {
      const foundAt = text.indexOf(piece, at)
      if (foundAt === -1) return false
      at = foundAt + piece.length
    }
    return text.length - last.length >= at && text.endsWith(last)
  }
}

/** Compiles each piece of a LIKE pattern separately. The patterns have no quantifiers, so they never backtrack. */
function compileLike(pieces: readonly (readonly (string | null)[])[], { caseSensitive }: QuerySettings): Passes {
  const patterns = pieces.map((characters, index) => {
    const source = characters.map(it => (it === null ? '.' : escapeRegExp(it))).join('')
    const start = index === 0 ? '^' : ''
    const end = index === pieces.length - 1 ? '$' : ''
    return new RegExp(start + source + end, caseSensitive ? 'gsu' : 'gisu')
  })
  return value => {
    if (value === 'null') return false
    const text = toText(value)
    let at = 0
    for (const pattern of patterns) {
      pattern.lastIndex = at
      if (!pattern.test(text)) return false
      at = pattern.lastIndex
    }
    return true
  }
}

const clockPattern = /^\d\d:\d\d/
/** The start of an ISO 8601 date, such as `2026-01`, is in alphabetical order with whole ones. */
const isoPrefix = /^\d{4}-\d\d(?:-\d\d(?:[T ][\d:]*)?)?$/
/** Such as `2026-01-31` and `31.01.2026`. */
const numericDate = /^\d{4}[-/]\d\d[-/]\d\d|^\d\d?[./]\d\d?[./]\d{4}/
/** Such as `Sat, 31 Jan 2026` and `Jan 31, 2026`. */
const namedDate = /^(?:[a-z]{3},? )?(?:\d\d?[ /][a-z]{3}[ /]|[a-z]{3} \d\d?,? )\d\d/i

/** Much faster than parsing the text as a date. */
export const looksLikeDate = (text: string): boolean => numericDate.test(text) || namedDate.test(text)

/** Returns the time that a bound stands for, or undefined if it is no time. After `<=`, a date includes its whole day. */
export function parseBound(operator: ComparisonOperator, operand: string, settings: QuerySettings): number | undefined {
  const startMs = toMs(parseTime(operand, settings))
  const endMs = operator === '<=' ? toMs(parseEndTime(operand, settings)) : startMs
  return endMs === undefined || endMs === startMs ? startMs : endMs - 1
}

/** Numbers are ordered against numbers, times against times, and text against text. A value of another kind never passes. */
function compileOrder(operator: ComparisonOperator, operand: string, field: RecordField, settings: QuerySettings): Passes {
  const operandMs = parseBound(operator, operand, settings)
  const byNumber = field.root === 'timestamp' && operandMs !== undefined ? undefined : compileNumberOrder(operand)
  const readTime = createTimeReader(field, settings)
  const fold = createFolding(operand, settings.caseSensitive)
  const folded = fold(operand)
  const isTextOperand = byNumber === undefined && operandMs === undefined
  const isClock = clockPattern.test(operand)
  const isDatePrefix = isoPrefix.test(operand)
  const skipsDates = isTextOperand && !isDatePrefix
  function compare(value: Value): number | undefined {
    const order = byNumber?.(isString(value) ? toText(value) : value)
    if (order !== undefined) return order
    const timeMs = operandMs === undefined ? undefined : readTime(value)
    if (timeMs !== undefined && operandMs !== undefined) return timeMs - operandMs
    if (!isString(value)) return undefined
    const text = fold(toText(value))
    const areComparable = isTextOperand || (isClock && clockPattern.test(text))
    if (!areComparable) return undefined
    if (skipsDates && looksLikeDate(text)) return undefined
    // At the end of a range, 2026-01 includes that month.
    if (operator === '<=' && isDatePrefix && text.startsWith(folded)) return 0
    if (text === folded) return 0
    return text < folded ? -1 : 1
  }
  const ifLess = operator.startsWith('<')
  const ifEqual = operator.endsWith('=')
  return value => {
    const order = compare(value)
    if (order === undefined) return false
    if (order === 0) return ifEqual
    return order < 0 ? ifLess : !ifLess
  }
}
