import { isUtf8 } from 'node:buffer'
import { formatCount } from '../../shared/text/numbers.ts'
import {
  afterScalar,
  afterSpace,
  backslash,
  closeBrace,
  closeBracket,
  colon,
  comma,
  isJsonText,
  openBrace,
  openBracket,
  plainEnd,
  quote,
} from './json-bytes.ts'

/** Says why bytes are not JSON, and where. JSON.parse gives no position for a truncated text or an unexpected word, and cannot see the encoding. */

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
  for (let at = afterSpace(bytes, startOfText(bytes)); ; ) {
    const end = skipValue(bytes, at)
    if (typeof end !== 'number') return end
    at = afterSpace(bytes, end)
    if (at === bytes.length) return undefined
    if (!allowsLines || !bytes.subarray(end, at).includes(lineFeed)) return { kind: 'trailing', at, expected: 'the end' }
  }
}

const expect = (expected: string, at: number): JsonError => ({ kind: 'syntax', at, expected })

/** Doesn't recurse, so that deep nesting cannot overflow the call stack. */
function skipValue(bytes: Uint8Array, from: number): number | JsonError {
  const closers: number[] = []
  for (let at = from; ; ) {
    const start = closers.at(-1) === closeBrace ? skipName(bytes, at) : at
    if (typeof start !== 'number') return start
    const closer = bytes[start] === openBrace ? closeBrace : bytes[start] === openBracket ? closeBracket : undefined
    const next = closer === undefined ? skipScalar(bytes, start) : afterSpace(bytes, start + 1)
    if (typeof next !== 'number') return next
    at = next
    if (closer !== undefined) closers.push(closer)
    if (closer !== undefined && bytes[at] !== closer) continue
    for (; closers.length > 0 && bytes[afterSpace(bytes, at)] === closers.at(-1); closers.pop()) at = afterSpace(bytes, at) + 1
    if (closers.length === 0) return at
    at = afterSpace(bytes, at)
    if (bytes[at] !== comma) return expect(`a comma or ${closers.at(-1) === closeBrace ? '}' : ']'}`, at)
    at = afterSpace(bytes, at + 1)
  }
}

/** Returns the position of the member's value. */
function skipName(bytes: Uint8Array, from: number): number | JsonError {
  const end = bytes[from] === quote ? skipScalar(bytes, from) : expect('a field name in double quotes', from)
  if (typeof end !== 'number') return end
  const at = afterSpace(bytes, end)
  return bytes[at] === colon ? afterSpace(bytes, at + 1) : expect('a colon', at)
}

const validEscape = /^\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/

function skipScalar(bytes: Uint8Array, from: number): number | JsonError {
  const end = afterScalar(bytes, from)
  if (end >= 0) return end
  if (bytes[from] !== quote) return expect('a value', from)
  for (let at = plainEnd(bytes, from + 1); ; at = plainEnd(bytes, at + 2)) {
    if (bytes[at] !== backslash) return expect('a closing quote', at)
    if (!validEscape.test(String.fromCharCode(...bytes.subarray(at, at + 6)))) return expect('a valid escape', at)
  }
}

function findInvalidUtf8(bytes: Uint8Array): number {
  let at = 0
  while (at < bytes.length) {
    const byte = bytes[at] as number
    const size = byte < 0x80 ? 1 : byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4
    if (size > 1 && !isUtf8(bytes.subarray(at, at + size))) break
    at += size
  }
  return at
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

function describeFound(bytes: Uint8Array, at: number): string {
  const byte = bytes[at]
  if (byte === undefined) return 'but the text ends'
  if (byte === lineFeed) return 'found a line break'
  const word = /^(?:\\?[\w+.-]+|[!-~])/.exec(String.fromCharCode(...bytes.subarray(at, at + wordCharsMax)))?.[0]
  return `found ${word ?? `the byte 0x${byte.toString(16).padStart(2, '0')}`}`
}
