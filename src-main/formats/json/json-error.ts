// Says why bytes are not JSON, and where. JSON.parse gives no position for a truncated text or an unexpected word, and cannot see
// the encoding. Example: `{"price":NaN}` gives "at line 1, column 10: expected a value, found NaN".
// The `skip…` functions return either the position at which to continue, or the error.
import { isUtf8 } from 'node:buffer'
import { formatCount } from '../../shared/text/numbers.ts'
import {
  afterScalar,
  skipSpace,
  backslash,
  closeBrace,
  closeBracket,
  colon,
  comma,
  isJsonText,
  openBrace,
  openBracket,
  skipPlainChars,
  quote,
} from './json-bytes.ts'

export interface JsonError {
  /** `trailing`: a complete value is followed by more. `encoding`: the syntax is valid, but the text is not UTF-8. */
  readonly kind: 'syntax' | 'trailing' | 'encoding'
  /** The index of the first invalid byte. */
  readonly at: number
  /** What should have been there. */
  readonly expected: string
}

const lineFeed = 0x0a

/** The position after a byte order mark, if there is one. */
export const startOfText = (bytes: Uint8Array): number => (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0)

/** Returns undefined if the bytes are one JSON value, or, with `allowsLines`, several that each start on a new line. */
export function findJsonError(bytes: Uint8Array, { allowsLines = false } = {}): JsonError | undefined {
  const error = isJsonText(bytes) ? undefined : findSyntaxError(bytes, allowsLines)
  if (error !== undefined || isUtf8(bytes)) return error
  return { kind: 'encoding', at: findInvalidUtf8(bytes), expected: 'UTF-8' }
}

function findSyntaxError(bytes: Uint8Array, allowsLines: boolean): JsonError | undefined {
  let at = skipSpace(bytes, startOfText(bytes))
  for (;;) {
    const end = skipValue(bytes, at)
    if (isError(end)) return end
    at = skipSpace(bytes, end)
    if (at === bytes.length) return undefined
    const startsNewLine = allowsLines && bytes.subarray(end, at).includes(lineFeed)
    if (!startsNewLine) return { kind: 'trailing', at, expected: 'the end' }
  }
}

const isError = (result: number | JsonError): result is JsonError => typeof result !== 'number'
const syntaxError = (expected: string, at: number): JsonError => ({ kind: 'syntax', at, expected })

/** Returns the position after a value. Doesn't recurse, so that deep nesting cannot overflow the call stack. */
function skipValue(bytes: Uint8Array, from: number): number | JsonError {
  // The closing bracket of each open object or array, innermost last.
  const closers: number[] = []
  let at = from
  for (;;) {
    // Step 1: read one scalar or opening bracket. In an object, a field name comes before it.
    const isInObject = closers.at(-1) === closeBrace
    const valueAt = isInObject ? skipName(bytes, at) : at
    if (isError(valueAt)) return valueAt
    const closer = findCloser(bytes[valueAt])
    if (closer === undefined) {
      const end = skipScalar(bytes, valueAt)
      if (isError(end)) return end
      at = end
    } else {
      closers.push(closer)
      at = skipSpace(bytes, valueAt + 1)
      // The next pass reads the first element. An empty object or array has none, and is closed in step 2.
      const hasElements = bytes[at] !== closer
      if (hasElements) continue
    }
    // Step 2: close every object and array that ends here.
    while (closers.length > 0 && bytes[skipSpace(bytes, at)] === closers.at(-1)) {
      at = skipSpace(bytes, at) + 1
      closers.pop()
    }
    if (closers.length === 0) return at
    // Step 3: an object or array is still open, so a comma must follow.
    at = skipSpace(bytes, at)
    if (bytes[at] !== comma) return syntaxError(`a comma or ${closers.at(-1) === closeBrace ? '}' : ']'}`, at)
    at = skipSpace(bytes, at + 1)
  }
}

function findCloser(opener: number | undefined): number | undefined {
  if (opener === openBrace) return closeBrace
  return opener === openBracket ? closeBracket : undefined
}

/** Skips a field name and its colon, and returns the position of the field's value. */
function skipName(bytes: Uint8Array, from: number): number | JsonError {
  if (bytes[from] !== quote) return syntaxError('a field name in double quotes', from)
  const end = skipScalar(bytes, from)
  if (isError(end)) return end
  const at = skipSpace(bytes, end)
  return bytes[at] === colon ? skipSpace(bytes, at + 1) : syntaxError('a colon', at)
}

const escapeBytesMax = 6
const validEscape = /^\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/

function skipScalar(bytes: Uint8Array, from: number): number | JsonError {
  const end = afterScalar(bytes, from)
  const isValid = end >= 0
  if (isValid) return end
  return bytes[from] === quote ? findErrorInString(bytes, from) : syntaxError('a value', from)
}

/** Locates the error in a string that is known to be invalid, by going from one escape to the next. `from` is the opening quote. */
function findErrorInString(bytes: Uint8Array, from: number): JsonError {
  // Plain characters are all but quotes, backslashes and control characters.
  let at = skipPlainChars(bytes, from + 1)
  while (bytes[at] === backslash) {
    const escape = String.fromCharCode(...bytes.subarray(at, at + escapeBytesMax))
    if (!validEscape.test(escape)) return syntaxError('a valid escape', at)
    // Skips the backslash and the character after it. The hex digits of a `\u` escape are ordinary characters.
    at = skipPlainChars(bytes, at + 2)
  }
  return syntaxError('a closing quote', at)
}

function findInvalidUtf8(bytes: Uint8Array): number {
  let at = 0
  while (at < bytes.length) {
    const size = measureUtf8Char(bytes[at] as number)
    if (size > 1 && !isUtf8(bytes.subarray(at, at + size))) break
    at += size
  }
  return at
}

/** Returns the size of a character in bytes, from its first byte. */
function measureUtf8Char(first: number): number {
  if (first < 0x80) return 1
  if (first < 0xe0) return 2
  return first < 0xf0 ? 3 : 4
}

interface LocatedError {
  /** `at line 1, column 9: expected a value, found NaN` */
  readonly message: string
  /** The index of the error in the decoded text. */
  readonly charIndex: number
}

/** Lines and columns start at 1, and count as an editor does. */
export function describeJsonError(bytes: Uint8Array, { at, expected }: JsonError): LocatedError {
  const before = new TextDecoder().decode(bytes.subarray(0, at))
  let line = 1
  for (let index = before.indexOf('\n'); index >= 0; index = before.indexOf('\n', index + 1)) line += 1
  const column = before.length - before.lastIndexOf('\n')
  const message = `at line ${formatCount(line)}, column ${formatCount(column)}: expected ${expected}, ${describeFound(bytes, at)}`
  return { message, charIndex: before.length }
}

const wordCharsMax = 20
/** Matches a word like `NaN` or `\x`, or else one printable ASCII character. */
const wordOrSymbol = /^(?:\\?[\w+.-]+|[!-~])/

function describeFound(bytes: Uint8Array, at: number): string {
  const byte = bytes[at]
  if (byte === undefined) return 'but the text ends'
  if (byte === lineFeed) return 'found a line break'
  const following = String.fromCharCode(...bytes.subarray(at, at + wordCharsMax))
  const word = wordOrSymbol.exec(following)?.[0]
  return `found ${word ?? `the byte 0x${byte.toString(16).padStart(2, '0')}`}`
}
