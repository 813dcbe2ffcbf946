// Compares a JSON value with the operand that the user typed, without rounding long numbers. A `token` is the JSON text of the value.
// Example: in the filter `id > 9007199254740993`, the operator is `>` and the operand is that number, which a double cannot hold.
// Whatever needs no special care is left to `matchesOperand`, which compares two numbers as doubles, and anything else as text.
import { badInput } from '../../../base/failures.ts'
import { parseTime } from '../../../shared/time/parse-time.ts'
import { minifyJson } from '../../../shared/json/json-scanner.ts'
import { oneLine } from '../../../formats/decoders/text.ts'
import { matchesOperand, type PathOperator } from '../../../formats/json/json-path.ts'

/** A decimal number in JSON or JavaScript. It captures the sign, the whole part, the fraction and the exponent. */
const decimalPattern = /^\s*(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?\s*$/
/** A double holds this many decimal digits exactly. */
const exactDigitsMax = 15
/** A number that is short enough for a double to hold all its digits. */
const shortDecimalPattern = /^(?=.{1,15}$)-?\d+(?:\.\d+)?$/
/** Numbers with a larger exponent are compared as floating-point numbers. */
const exponentMax = 400

/** Compiles a filter's comparison into a test of a value's JSON text. Throws BAD_INPUT for an ambiguous date. */
export function createPathComparison(filter: Comparison): (token: string) => boolean {
  const { operator, operand } = filter
  const compareAsTime = createTimeComparison(filter)
  if (compareAsTime === undefined) return token => matchesToken(token, operator, operand)
  return token => {
    const value: unknown = JSON.parse(token)
    return compareAsTime(value) ?? matchesValue(value, operator, operand)
  }
}

interface Comparison {
  readonly operator: PathOperator
  readonly operand: string
  /** Applies to times without a time zone, on both sides. */
  readonly timeZone?: string | undefined
}

/**
 * If the operand is a time, such as an ISO 8601 text or a date from a spreadsheet, returns a function that compares a value with it.
 * That function also accepts a number since 1970, and returns undefined for a value that is not a time.
 * If the operand is not a time, there is no such function. Throws BAD_INPUT for an ambiguous date.
 */
function createTimeComparison({
  operator,
  operand,
  timeZone = 'UTC',
}: Comparison): ((value: unknown) => boolean | undefined) | undefined {
  if (operator === 'contains' || operator === 'exists') return undefined
  const isEmptyOrNumber = operand.trim() === '' || !Number.isNaN(Number(operand))
  if (isEmptyOrNumber) return undefined
  const parseOptions = { timeZone, nowMs: null }
  const operandTime = parseTime(operand, parseOptions)
  if ('problem' in operandTime) {
    // An ambiguous date such as 01/02/2026 can still be tested for equality as text, but it cannot be ordered.
    const isOrdering = operator !== '=' && operator !== '!='
    if (operandTime.isUnclear === true && isOrdering) throw badInput(`operand: ${operandTime.problem}`)
    return undefined
  }
  return value => {
    if (typeof value !== 'string' && typeof value !== 'number') return undefined
    const valueTime = parseTime(String(value), parseOptions)
    return 'problem' in valueTime ? undefined : matchesOrder(valueTime.timestampMs - operandTime.timestampMs, operator)
  }
}

/** Applies an operator to an `order`, which is negative if the value is less than the operand: `a < b` is `order < 0`. */
const matchesOrder = (order: number, operator: PathOperator): boolean => matchesOperand(order, operator, '0')

/**
 * Compares a parsed value with the operand. Strings have two special rules: a numeric string such as a price is ordered as a number, and
 * `contains` also searches multiline text as a single line.
 */
function matchesValue(value: unknown, operator: PathOperator, operand: string): boolean {
  if (typeof value !== 'string') return matchesOperand(value, operator, operand)
  if (operator === 'contains') return value.includes(operand) || (operand.includes(' ') && oneLine(value).includes(operand))
  const isOrdering = operator.startsWith('<') || operator.startsWith('>')
  const order = isOrdering ? compareDecimals(value, operand) : undefined
  return order === undefined ? matchesOperand(value, operator, operand) : matchesOrder(order, operator)
}

/** True when a number in text has more digits than a JavaScript number can keep. */
export function losesDigits(text: string): boolean {
  const match = decimalPattern.exec(text)
  if (match === null) return false
  const [, _sign, whole, fraction = ''] = match
  const significantDigits = `${whole}${fraction}`.replace(/^0+/, '')
  return significantDigits.length > exactDigitsMax
}

/** Like `matchesValue`, but works on the JSON text of a value, so that numbers keep all their digits. */
function matchesToken(token: string, operator: PathOperator, operand: string): boolean {
  if (operator === 'exists') return true
  const isNested = token.startsWith('{') || token.startsWith('[')
  // An object or array that differs from the operand only in white space counts as equal to it.
  if (isNested && minifyJson(token) === operand) return acceptsEqualValue(operator, operand)
  const isString = token.startsWith('"')
  if (operator === 'contains' && !isString)
    return token.includes(operand) || (isNested && containsWhenReformatted(token, operand))
  const order = compareDecimals(token, operand)
  return order === undefined ? matchesValue(JSON.parse(token), operator, operand) : matchesOrder(order, operator)
}

/** Returns the operator's result for a value that equals the operand: true for `=` or `<=`, false for `!=` or `<`, and so on. */
const acceptsEqualValue = (operator: PathOperator, operand: string): boolean => matchesOperand(operand, operator, operand)

/** The user may have copied the operand from a view that shows JSON without its spaces, or without unnecessary escapes. */
const containsWhenReformatted = (json: string, operand: string): boolean =>
  [minifyJson(json), JSON.stringify(JSON.parse(json))].some(text => text.includes(operand))

/** Compares two decimal numbers: negative, zero or positive. Undefined when one of them cannot be compared exactly. */
export function compareDecimals(left: string, right: string): number | undefined {
  if (shortDecimalPattern.test(left) && shortDecimalPattern.test(right)) return Math.sign(Number(left) - Number(right))
  const a = parseExactDecimal(left)
  const b = parseExactDecimal(right)
  if (a === undefined || b === undefined) return undefined
  const scale = Math.max(a.scale, b.scale)
  const difference = a.digits * 10n ** BigInt(scale - a.scale) - b.digits * 10n ** BigInt(scale - b.scale)
  if (difference === 0n) return 0
  return difference < 0n ? -1 : 1
}

/** The number `digits / 10^scale`. */
export interface Decimal {
  readonly digits: bigint
  readonly scale: number
}

/** Formats a number without an exponent or trailing zeros. */
export function formatExactDecimal({ digits, scale }: Decimal): string {
  const sign = digits < 0n ? '-' : ''
  const text = String(digits < 0n ? -digits : digits).padStart(scale + 1, '0')
  const pointAt = text.length - scale
  const whole = text.slice(0, pointAt)
  const fraction = text.slice(pointAt).replace(/0+$/, '')
  return fraction === '' ? `${sign}${whole}` : `${sign}${whole}.${fraction}`
}

/** Returns undefined if the text is not a number, or has an extreme exponent. */
export function parseExactDecimal(text: string): Decimal | undefined {
  const match = decimalPattern.exec(text)
  if (match === null) return undefined
  const [, sign, whole, fraction = '', exponent = '0'] = match
  const scale = fraction.length - Number(exponent)
  if (Math.abs(scale) > exponentMax || fraction.length > exponentMax) return undefined
  const digits = BigInt(`${sign}${whole}${fraction}`)
  return scale < 0 ? { digits: digits * 10n ** BigInt(-scale), scale: 0 } : { digits, scale }
}
