// Parses and writes the JSON text of schemas exactly as the Java libraries of a schema registry do. Java and JavaScript differ in how
// they write numbers and escapes: for example, JavaScript turns the default value `1.0` into `1`.
import { minifyJson } from '../../shared/json/json-scanner.ts'
import { parseKeepingNumbers } from '../json/exact-json.ts'

/** Keeps the text of a number that JavaScript would write differently, such as `1.0` or one with too many digits. */
class VerbatimNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/**
 * Parses JSON. `formatNumber` tells how Java would write each number. If JavaScript would write it differently, the number is parsed to a
 * `VerbatimNumber` with Java's text, which `writeJson` later uses. Throws SyntaxError.
 */
export function parseJson(text: string, formatNumber: (token: string) => string = formatAsDouble): unknown {
  const differsFromJava = (token: string) => String(Number(token)) !== formatNumber(token)
  return parseKeepingNumbers(text, differsFromJava, token => new VerbatimNumber(formatNumber(token)))
}

/** Formats a number like Java's `double`, as in the text of an Avro schema: `2.5` for `2.50`, `1.0E10` for `1e10`. */
function formatAsDouble(token: string): string {
  const isIntegerLiteral = /^-?\d+$/.test(token)
  if (isIntegerLiteral) return token
  const value = Number(token)
  const magnitude = Math.abs(value)
  const isWrittenWithoutExponent = value === 0 || (magnitude >= 1e-3 && magnitude < 1e7)
  if (isWrittenWithoutExponent) return Number.isInteger(value) ? `${value}.0` : String(value)
  const [digits = '', exponent = ''] = value.toExponential().split('e')
  return `${digits.includes('.') ? digits : `${digits}.0`}E${exponent.replace('+', '')}`
}

const numberParts = /^(?<sign>-?)(?<whole>\d+)(?:\.(?<fraction>\d+))?(?:[eE](?<exponent>[+-]?\d+))?$/
/** Below this exponent, `BigDecimal` switches to scientific notation: it writes 0.000001, but 1E-7. */
const plainExponentMin = -6

/** Formats a number like Java's `BigDecimal`, as in the text of a JSON schema: `2.50` as it is, `1E+10` for `1e10`. */
export function formatAsDecimal(token: string): string {
  const { sign = '', whole = '', fraction = '', exponent = '0' } = numberParts.exec(token)?.groups ?? {}
  const digits = `${whole}${fraction}`.replace(/^0+(?=\d)/, '')
  const isZero = !/[1-9]/.test(digits)
  const scale = fraction.length - Number(exponent)
  return `${isZero ? '' : sign}${formatScaledDigits(digits, scale)}`
}

/** Follows `BigDecimal.toString`. The value is `digits` × 10^-`scale`, so the digits 250 with a scale of 2 are 2.50. */
function formatScaledDigits(digits: string, scale: number): string {
  if (scale === 0) return digits
  const exponent = digits.length - 1 - scale
  if (scale > 0 && exponent >= plainExponentMin) {
    const padded = digits.padStart(scale + 1, '0')
    return `${padded.slice(0, -scale)}.${padded.slice(-scale)}`
  }
  const mantissa = digits.length > 1 ? `${digits[0]}.${digits.slice(1)}` : digits
  return exponent === 0 ? mantissa : `${mantissa}E${exponent > 0 ? '+' : ''}${exponent}`
}

/** The text of a parsed number, and undefined for everything else. */
export function numberTextOf(value: unknown): string | undefined {
  if (typeof value === 'number') return String(value)
  return value instanceof VerbatimNumber ? value.text : undefined
}

/** Writes JSON without spaces, as registries store schemas. Undefined members are left out. */
export function writeJson(value: unknown, isSorted = false): string {
  if (value instanceof VerbatimNumber) return value.text
  if (Array.isArray(value)) return `[${value.map(item => writeJson(item, isSorted)).join(',')}]`
  if (typeof value === 'string') return quoteString(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const members = Object.entries(value).filter(([, member]) => member !== undefined)
  if (isSorted) members.sort(([a], [b]) => (a < b ? -1 : 1))
  return `{${members.map(([name, member]) => `${quoteString(name)}:${writeJson(member, isSorted)}`).join(',')}}`
}

/**
 * Writes the text of a JSON schema as Confluent's registry stores it: without spaces and needless escapes. It works on the text
 * rather than on parsed objects, because JavaScript would reorder members whose names are numbers.
 */
export function formatStoredJson(json: string): string {
  const charsMax = Number.POSITIVE_INFINITY
  return minifyJson(json, charsMax, formatStoredToken)
}

function formatStoredToken(token: string): string {
  if (token[0] === '"') return quoteString(JSON.parse(token) as string)
  return /^-?\d/.test(token) ? formatAsDecimal(token) : token
}

/**
 * Captures the hex digits of a control character's escape, if they end with a letter. It also matches every other escape. Otherwise, the
 * second backslash of `\\u001f` would be mistaken for the start of one.
 */
const escapePattern = /\\(?:u(?<controlHex>00[01][a-f])|.)/g

/** Java writes the hex digits of escaped control characters in upper case: `\u001F`. */
const quoteString = (value: string): string =>
  JSON.stringify(value).replace(escapePattern, (escape, controlHex: string | undefined) =>
    controlHex === undefined ? escape : `\\u${controlHex.toUpperCase()}`,
  )

/** Matches a string, a block comment or a line comment. Matching strings keeps a `//` inside one from starting a comment. */
const stringOrComment = /(?<quoted>"(?:[^"\\]|\\.)*")|\/\*[^]*?\*\/|\/\/[^\n]*/g

/** Replaces each comment, which Avro's own parser allows, with a space. */
export const stripComments = (json: string): string =>
  json.replace(stringOrComment, (_match, quoted: string | undefined) => quoted ?? ' ')

/** Sorts the members of all objects. */
export function withSortedNames(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedNames)
  if (typeof value !== 'object' || value === null || value instanceof VerbatimNumber) return value
  const members = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(members.map(([name, member]) => [name, withSortedNames(member)]))
}
