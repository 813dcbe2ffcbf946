import { previewCharsMax } from '../../contract/limits.ts'
import { isCompactJson, isJsonText } from '../json/json-bytes.ts'
import { describeJsonError, findJsonError, startOfText } from '../json/json-error.ts'
import { DecodeError, checkShownChars, shownCharsMax, type Decoder } from './decoder.ts'
import { forEachToken, createTextBuilder, isJson, minifyJson } from '../../shared/json/json-scanner.ts'
import { toByteSpans, locateJsonFields } from './spans/span-tree.ts'
import { readText } from './text.ts'

const indent = '  '
/** Deeper levels are not indented any further. */
const indentLevelMax = 100

/** Values that have been validated as JSON, so that formatting them does not validate them again. */
const validated = new WeakSet<Uint8Array>()

/**
 * The decoder for JSON. It formats the text without parsing it into values, so that large numbers, trailing zeros, duplicate keys and the
 * order of keys stay as they were written. If `isWhole` is false, the bytes are only the start of a longer value.
 */
export const json: Decoder = {
  name: 'json',
  language: 'json',
  /** Returns why the bytes look like JSON, or undefined if they do not. */
  recognise(bytes, isWhole) {
    const characters = readText(bytes, isWhole)?.trim()
    const first = characters?.[0]
    if (characters === undefined || (first !== '{' && first !== '[')) return undefined
    // `isJsonText` is the fast check. It gives up on very deep nesting, which `isJson` then handles.
    const isRecognised = isWhole ? isJsonText(bytes) || isJson(characters) : looksLikeJson(characters)
    if (!isRecognised) return undefined
    if (isWhole) validated.add(bytes)
    return `starts with ${first}`
  },
  decode: bytes => prettyPrintJson(readValidJson(bytes)),
  decodeStart: (bytes, charsMax) => prettyPrintJson(readValidJson(bytes), charsMax),
  preview(bytes, isWhole) {
    const characters = readText(bytes, isWhole) ?? ''
    const needsNoChanges = isWhole && !characters.includes('\\') && isCompactJson(bytes)
    return needsNoChanges ? characters : minifyJson(characters, previewCharsMax + 1, unescapeVisible)
  },
  /** Returns the byte range of each field, for highlighting. */
  spans(bytes) {
    const characters = readValidJson(bytes)
    return toByteSpans(locateJsonFields(characters), characters, startOfText(bytes))
  },
}

function readValidJson(bytes: Uint8Array): string {
  const characters = readText(bytes, true)
  const error = validated.has(bytes) ? undefined : findJsonError(bytes)
  if (error !== undefined) throw new DecodeError(`not JSON ${describeJsonError(bytes, error).message}`)
  return characters ?? ''
}

/** True when the beginning of a long value looks like JSON: an opening bracket and a valid next character. */
const looksLikeJson = (characters: string): boolean => /^(\{\s*"|\[\s*[[{"\d\-tfn]|\{\s*$|\[\s*$)/.test(characters)

/**
 * Formats valid JSON on several lines, up to about `charsMax` characters. It does not use recursion, so that deep nesting cannot overflow
 * the call stack. Throws DecodeError when the result would be longer than `shownMax`.
 */
export function prettyPrintJson(characters: string, charsMax = Number.POSITIVE_INFINITY, shownMax = shownCharsMax): string {
  const out = createTextBuilder()
  let depth = 0
  let previousToken = ''
  forEachToken(characters, token => {
    const isOpening = token === '{' || token === '['
    const isClosing = token === '}' || token === ']'
    const followsOpening = previousToken === '{' || previousToken === '['
    if (isClosing) depth -= 1
    // A line break follows an opening bracket and precedes a closing one, except in `{}` and `[]`.
    if (isClosing ? !followsOpening : followsOpening) out.append(getLineBreak(depth))
    out.append(token === ',' ? `,${getLineBreak(depth)}` : token === ':' ? ': ' : unescapeVisible(token))
    if (isOpening) depth += 1
    previousToken = token
    // With deep nesting, one character can become two hundred.
    checkShownChars(out.length(), shownMax)
    // Returning false ends the iteration.
    return out.length() < charsMax
  })
  return out.text()
}

/**
 * Unescapes slashes and non-ASCII characters, which some libraries always escape. Invisible characters, quotes and backslashes stay
 * escaped, and the JSON value does not change.
 */
const unescapeVisible = (token: string): string =>
  token.includes('\\')
    ? token.replaceAll(escapePattern, sequence => (sequence === '\\/' ? '/' : unescapeIfVisible(sequence)))
    : token

/**
 * Matches a surrogate pair such as `\ud83d\ude00`, a single `\uXXXX`, or a short escape such as `\n`. Matching the short ones keeps the
 * second backslash of `\\` from being taken for the start of an escape.
 */
const escapePattern = /\\u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|\\u[\da-fA-F]{4}|\\[^u]/g

function unescapeIfVisible(sequence: string): string {
  if (sequence[1] !== 'u') return sequence
  const character = String.fromCharCode(
    ...sequence
      .split('\\u')
      .slice(1)
      .map(digits => Number.parseInt(digits, 16)),
  )
  return visibleCharacter.test(character) ? character : sequence
}

/**
 * Matches any character except control characters (`\p{C}`), separators (`\p{Z}`), quotes and backslashes. The space counts as visible,
 * and so do the two zero-width joiners, which are part of emoji and of some scripts.
 */
const visibleCharacter = /^(?:[^\p{C}\p{Z}"\\]|[ \u200c\u200d])$/u

const lineBreaksByLevel: string[] = []
/** Returns a line break with the indentation of a nesting level. */
function getLineBreak(depth: number): string {
  const level = Math.min(depth, indentLevelMax)
  return (lineBreaksByLevel[level] ??= `\n${indent.repeat(level)}`)
}
