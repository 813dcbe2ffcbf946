import { badInput } from '../../base/failures.ts'
import {
  formatHeader,
  hasTwoForms,
  matchesPreview,
  parseSearchTerms,
  type SearchScope,
  type SearchTerm,
  type TextSearch,
  withoutEscapes,
} from '../../shared/text/text-search.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { createPlainTextTest, oneLine } from '../../formats/decoders/text.ts'
import { Needles } from '../../formats/fields/needles.ts'
import { type LogHeader, type LogRecord, sizeOf } from '../../formats/log-record.ts'
import type { RecordFilter } from './combine-filters.ts'
import { compileKeyReadings } from './key-readings.ts'
import type { Needle } from './needle-search.ts'
import type { RecordFields } from './record-fields.ts'
import { anyScreen, everyScreen, type Screen } from './raw-screen.ts'

/** The terms of a query that look at a record as text: words and regular expressions. */

interface Scope {
  readonly in: SearchScope
  readonly caseSensitive: boolean
}

/** Returns one filter for each word. */
export const listWordFilters = (search: TextSearch & Scope, fields: RecordFields): RecordFilter[] =>
  parseSearchTerms(search).map(term => termFilter(term, search, fields))

function termFilter(term: SearchTerm, search: TextSearch & Scope, fields: RecordFields): RecordFilter {
  const { decoding } = fields
  const { matchesText, matchesPosition, matchesTraits } = term
  const dependsOnLayout = search.isWhole === true || jsonLayout.test(term.text)
  const inText = textScreen(term.text, search)
  const inPayload = inShownText(search.in, decoding, {
    test: matchesText,
    dependsOnLayout,
    lacks: createAbsenceTest(inText, fields),
  })
  // A row shows a header as `name=value`, which its bytes don't contain.
  const spansHeader = search.byWords === true && partsByScope[search.in].includes('header') && /[=∅]/.test(term.text)
  const inHeader = ({ name, value }: LogHeader, record: LogRecord) =>
    matchesText(formatHeader(name, value === null ? undefined : decoding.preview('header', value, record).text))
  const readings = compileKeyReadings(partsByScope[search.in].includes('key') ? [term.text] : [], decoding, search.caseSensitive)
  // A word that may be anywhere in a record is no reason to read a text key as a number.
  const isKey = (record: LogRecord) =>
    record.key !== null && readings.matches(record.key) && (search.in === 'key' || decoding.isBinary('key', record.key, record))
  const screens: (Screen | undefined)[] = [search.in === 'key' ? readings.widen(inText) : readings.widenForEnvelopes(inText)]
  if (spansHeader) screens.push(headerScreen(term.text, search.caseSensitive))
  if (matchesPosition !== undefined)
    screens.push({ kind: 'position', test: (_, offset, timeMs) => matchesPosition(offset, timeMs) })
  return {
    screen: matchesTraits === undefined ? anyScreen(screens) : undefined,
    parts: listParts(search.in),
    matches: (partition, record) =>
      matchesPosition?.(record.offset, record.timestampMs) === true ||
      matchesTraits?.({ ...record, sizeBytes: sizeOf(record) }) === true ||
      (spansHeader && record.headers.some(header => inHeader(header, record))) ||
      isKey(record) ||
      inPayload(partition, record),
  }
}

/** White space, and the characters around which JSON may have white space. A colon after a letter can only be inside a string. */
const jsonLayout = /[\s{}[\],"]|(?<![^\s{}[\],:"\\]):/
const separator = new RegExp(`${jsonLayout.source}|\\\\`)
const separatorOrNonAscii = new RegExp(`${separator.source}|[\\u0080-\\uffff]`)

const partsByScope: Readonly<Record<SearchScope, readonly Part[]>> = {
  key: ['key'],
  value: ['value'],
  headers: ['header'],
  any: ['key', 'value', 'header'],
}

const listParts = (scope: SearchScope) => partsByScope[scope].filter(part => part !== 'header')

/** Creates a screen from the longest part of the text whose bytes don't depend on JSON formatting. Non-ASCII letters vary with case and Unicode form. */
export function textScreen(text: string, { caseSensitive, in: scope }: Scope): Extract<Screen, { kind: 'needle' }> | undefined {
  const isExact = caseSensitive && !hasTwoForms(text)
  const pieces = isExact ? text.split(separator) : text.normalize('NFC').split(separatorOrNonAscii)
  const longest = pieces.reduce((a, b) => (b.length > a.length ? b : a), '')
  return longest === ''
    ? undefined
    : { kind: 'needle', bytes: Buffer.from(longest), caseSensitive, decodedParts: partsByScope[scope] }
}

function headerScreen(text: string, caseSensitive: boolean): Screen | undefined {
  const needles = text.split(/[=∅]/).flatMap(piece => textScreen(piece, { in: 'headers', caseSensitive }) ?? [])
  return everyScreen(needles.map(needle => ({ ...needle, isInHeaders: true })))
}

export function regexFilter(pattern: string, scope: Scope, fields: RecordFields): RecordFilter {
  const screen = textScreen(requiredText(pattern), scope)
  const compiled = compileRegex(pattern, scope.caseSensitive)
  const test: TextTest = {
    test: text => compiled.test(text),
    dependsOnLayout: !withoutLayout.test(pattern),
    lacks: createAbsenceTest(screen, fields),
  }
  return {
    screen,
    parts: listParts(scope.in),
    matches: inShownText(scope.in, fields.decoding, test),
  }
}

/** Throws BAD_INPUT. */
export function compileRegex(pattern: string, caseSensitive: boolean): RegExp {
  try {
    return new RegExp(pattern, caseSensitive ? 'u' : 'iu')
  } catch (error) {
    throw badInput(`pattern: ${(error as Error).message}`)
  }
}

/** Matches patterns that whitespace can't affect: they consist only of words, digits, escaped punctuation, groups and quantifiers. */
const withoutLayout = /^(?:[\w|()*+?/@#%&=;<>~'-]|\\[dw./+*?()|-])+$/

/** Matches a header with this name that contains the text, if one is given. */
export function headerFilter(requested: string, text: string | null, decoding: Decoding): RecordFilter {
  const shown = { test: (given: string) => text !== null && given.includes(text), dependsOnLayout: true }
  return {
    screen: { kind: 'needle', bytes: Buffer.from(requested), caseSensitive: true, decodedParts: [] },
    parts: [],
    matches: (_partition, record) =>
      record.headers.some(
        ({ name, value }) => name === requested && (text === null || isShown('header', value, record, decoding, shown)),
      ),
  }
}

/** A text predicate, which is tried on every form in which a row, a column or the inspector may display a record. */
interface TextTest {
  readonly test: (text: string) => boolean
  /** Whether the result may depend on whitespace, which differs between those forms. */
  readonly dependsOnLayout: boolean
  readonly lacks?: AbsenceTest | undefined
}

/** Proves, without decoding a key or value, that no decoded form of it can match. `raw` is its bytes as UTF-8. */
type AbsenceTest = (part: 'key' | 'value', record: LogRecord, raw: string) => boolean

function createAbsenceTest(needle: Needle | undefined, fields: RecordFields): AbsenceTest | undefined {
  if (needle === undefined) return undefined
  const text = Buffer.from(needle.bytes).toString()
  const bits = { key: fields.key.addNeedle(text), value: fields.value.addNeedle(text) }
  const own = new Needles()
  own.add(text)
  return (part, record, raw) => fields[part].read(record) && !fields[part].mayShow(bits[part]) && own.findIn(raw) === 0
}

const utf8Decoder = new TextDecoder('utf-8')

/** The returned predicate throws DecodeError if nothing matched and some part couldn't be decoded. */
function inShownText(where: SearchScope, decoding: Decoding, requested: TextTest): RecordFilter['matches'] {
  return (_partition, record) => {
    let problem: unknown
    const found = (part: Part, bytes: Uint8Array | null): boolean => {
      try {
        return isShown(part, bytes, record, decoding, requested)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        problem ??= error
        return false
      }
    }
    if ((where === 'value' || where === 'any') && found('value', record.value)) return true
    if ((where === 'key' || where === 'any') && found('key', record.key)) return true
    const searchesHeaders = where === 'headers' || where === 'any'
    if (searchesHeaders && record.headers.some(({ name, value }) => requested.test(name) || found('header', value))) return true
    if (problem !== undefined) throw problem
    return false
  }
}

/** Whether any displayed form of a key, value or header matches. */
function isShown(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
  { test, dependsOnLayout, lacks }: TextTest,
): boolean {
  if (bytes === null || bytes.length === 0) return false
  const raw = utf8Decoder.decode(bytes)
  if (test(raw)) return true
  const isShownAsIs = !dependsOnLayout && !decoding.isBinary(part, bytes, record) && createPlainTextTest(bytes)(0, bytes.length)
  if (isShownAsIs) return false
  if (part !== 'header' && lacks?.(part, record, raw) === true) return false
  if (matchesPreview(test, decoding.preview(part, bytes, record).text)) return true
  const text = decoding.text(part, bytes, record)
  if (test(text)) return true
  // A column shows a JSON string on one line, without quotes and escapes.
  const unescaped = text.includes('\\') ? withoutEscapes(text) : text
  return (unescaped !== text && test(unescaped)) || (dependsOnLayout && test(oneLine(unescaped)))
}

/** Tokenizes a regular expression with the `u` flag into escapes, character classes, quantifiers and single characters. */
const regexTokens = /\\[pPu]\{[^}]*\}|\\u....|\\x..|\\c.|\\k<[^>]*>|\\\d+|\\.|\[(?:\\.|[^\]\\])*\]|\{[^}]*\}|./gsu

/** Returns the longest run of ASCII letters, digits, `_` and `-` that every match of a valid pattern contains, or an empty string. */
export function requiredText(pattern: string): string {
  const parts = pattern.match(regexTokens) ?? []
  let longest = ''
  let run = ''
  let depth = 0
  for (const [at, part] of parts.entries()) {
    if (part === '|' && depth === 0) return ''
    if (part === '(') depth += 1
    if (part === ')') depth -= 1
    const isOptional = /^[?*{]/.test(parts[at + 1] ?? '')
    const isRequiredCharacter = depth === 0 && !isOptional && /^[\w-]$/.test(part)
    run = isRequiredCharacter ? run + part : ''
    if (run.length > longest.length) longest = run
  }
  return longest
}
