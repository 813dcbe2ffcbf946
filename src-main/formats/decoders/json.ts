import { previewCharsMax } from '../../contract/limits.ts'
import { isCompactJson, isJsonText } from '../json/json-bytes.ts'
import { describeJsonError, findJsonError, startOfText } from '../json/json-error.ts'
import { DecodeError, checkShownChars, shownCharsMax, type Decoder } from './decoder.ts'
import { forEachToken, createTextBuilder, isJson, minifyJson } from '../../shared/json/json-scanner.ts'
import { toByteSpans, locateJsonFields } from './spans/span-tree.ts'
import { readText } from './text.ts'

const indent = '  '

/**
 * Formats JSON text without parsing it into values, so that large numbers, trailing zeros, duplicate keys and the order of keys stay as they
 * were written.
 */
export const json: Decoder = {
  name: 'json',
  language: 'json',
  recognise(bytes, isWhole) {
    const characters = readText(bytes, isWhole)?.trim()
    const first = characters?.[0]
    if (characters === undefined || (first !== '{' && first !== '[')) return undefined
    // A large value is validated without creating objects, which takes a third of the time and no memory.
    if (!(isWhole ? isJsonText(bytes) || isJson(characters) : looksLikeJson(characters))) return undefined
    if (isWhole) validated.add(bytes)
    return `starts with ${first}`
  },
  decode: bytes => prettyPrintJson(checkedText(bytes)),
  decodeStart: (bytes, charsMax) => prettyPrintJson(checkedText(bytes), charsMax),
  preview(bytes, isWhole) {
    const characters = readText(bytes, isWhole) ?? ''
    return isWhole && !characters.includes('\\') && isCompactJson(bytes)
      ? characters
      : minifyJson(characters, previewCharsMax + 1, unescapeVisible)
  },
  spans(bytes) {
    const characters = checkedText(bytes)
    return toByteSpans(locateJsonFields(characters), characters, startOfText(bytes))
  },
}

/** Values that have been validated as JSON, so that formatting them does not validate them again. */
const validated = new WeakSet<Uint8Array>()

function checkedText(bytes: Uint8Array): string {
  const characters = readText(bytes, true)
  const error = validated.has(bytes) ? undefined : findJsonError(bytes)
  if (error !== undefined) throw new DecodeError(`not JSON ${describeJsonError(bytes, error).message}`)
  return characters ?? ''
}

/** True when the beginning of a long value looks like JSON: an opening bracket and a valid next character. */
const looksLikeJson = (characters: string): boolean => /^(\{\s*"|\[\s*[[{"\d\-tfn]|\{\s*$|\[\s*$)/.test(characters)

/**
 * Formats valid JSON on several lines, up to about `charsMax` characters. It does not use recursion, so that deep nesting cannot overflow the
 * call stack. Throws DecodeError when the result would be too long.
 */
export function prettyPrintJson(characters: string, charsMax = Number.POSITIVE_INFINITY, shownMax = shownCharsMax): string {
  const out = createTextBuilder()
  let depth = 0
  let last = ''
  forEachToken(characters, token => {
    const isOpening = token === '{' || token === '['
    const isClosing = token === '}' || token === ']'
    const followsOpening = last === '{' || last === '['
    if (isClosing) depth -= 1
    if (isClosing ? !followsOpening : followsOpening) out.append(lineAt(depth))
    out.append(token === ',' ? `,${lineAt(depth)}` : token === ':' ? ': ' : unescapeVisible(token))
    if (isOpening) depth += 1
    last = token
    // With deep nesting, one character can become two hundred.
    checkShownChars(out.length(), shownMax)
    return out.length() < charsMax
  })
  return out.text()
}

/**
 * Unescapes slashes and non-ASCII characters, which some libraries always escape. Invisible characters, quotes and backslashes stay
 * escaped, and the JSON value does not change.
 */
const unescapeVisible = (token: string): string =>
  token.includes('\\') ? token.replaceAll(escapes, written => (written === '\\/' ? '/' : unescaped(written))) : token

/** A pair of surrogates is one character. Other escapes are matched too, so that the second half of `\\` does not begin one. */
const escapes = /\\u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|\\u[\da-fA-F]{4}|\\[^u]/g

function unescaped(written: string): string {
  if (written[1] !== 'u') return written
  const character = String.fromCharCode(
    ...written
      .split('\\u')
      .slice(1)
      .map(digits => Number.parseInt(digits, 16)),
  )
  return isVisible.test(character) ? character : written
}

/** Joiners are part of emoji and of some scripts. */
const isVisible = /^(?:[^\p{C}\p{Z}"\\]|[ \u200c\u200d])$/u

const lines: string[] = []
/** A line break with the indentation of a nesting level, at most that of level 100. */
function lineAt(depth: number): string {
  const level = Math.min(depth, 100)
  return (lines[level] ??= `\n${indent.repeat(level)}`)
}
