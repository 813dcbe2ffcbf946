// Compiles the terms of a query that treat a record as text: words and regular expressions.
// A term matches if it occurs in any form in which the app shows the record: its raw text, its one-line row, or its decoded and
// pretty-printed text. Example: `PAID` finds an Avro record with that enum value, although its bytes hold only an index.
// Each filter also has a "screen": a quick check of the raw bytes that rules out records before they are decoded. Usually it looks for a
// "needle", a piece of the term that does not depend on JSON formatting: for `"status": "SHIPPED"`, that is `SHIPPED`.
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

interface Scope {
  readonly in: SearchScope
  readonly caseSensitive: boolean
}

/** Returns one filter for each word. */
export const listWordFilters = (search: TextSearch & Scope, fields: RecordFields): RecordFilter[] =>
  parseSearchTerms(search).map(term => compileTermFilter(term, search, fields))

function compileTermFilter(term: SearchTerm, search: TextSearch & Scope, fields: RecordFields): RecordFilter {
  const { decoding } = fields
  // A word can also match the rest of a row: its offset or time (position), or its size or a label such as `tombstone` (traits).
  const { matchesText, matchesPosition, matchesTraits } = term
  const dependsOnLayout = search.isWhole === true || jsonLayout.test(term.text)
  const needleScreen = textScreen(term.text, search)
  const matchesPayload = createShownTextMatcher(search.in, decoding, {
    test: matchesText,
    dependsOnLayout,
    provesAbsence: createAbsenceTest(needleScreen, fields),
  })
  // A row shows a header as `name=value`, with ∅ for null. The bytes contain neither of these characters.
  const spansHeader = search.byWords === true && partsByScope[search.in].includes('header') && /[=∅]/.test(term.text)
  const matchesHeader = ({ name, value }: LogHeader, record: LogRecord) =>
    matchesText(formatHeader(name, value === null ? undefined : decoding.preview('header', value, record).text))
  // The readings of a key are the other ways to decode it, such as the integer 42 for the word `42`.
  const readings = compileKeyReadings(partsByScope[search.in].includes('key') ? [term.text] : [], decoding, search.caseSensitive)
  // A key that is shown as text is only read as a number if the search is limited to keys.
  const matchesKeyReading = (record: LogRecord) =>
    record.key !== null && readings.matches(record.key) && (search.in === 'key' || decoding.isBinary('key', record.key, record))
  // Widening a screen also lets those records pass whose key may match in another reading.
  const screens: (Screen | undefined)[] = [
    search.in === 'key' ? readings.widen(needleScreen) : readings.widenForEnvelopes(needleScreen),
  ]
  if (spansHeader) screens.push(createHeaderScreen(term.text, search.caseSensitive))
  if (matchesPosition !== undefined)
    screens.push({ kind: 'position', test: (_, offset, timeMs) => matchesPosition(offset, timeMs) })
  return {
    // A term that may match a size or a label has no screen, because it can match without occurring in the bytes.
    screen: matchesTraits === undefined ? anyScreen(screens) : undefined,
    parts: listKeyAndValueParts(search.in),
    matches: (partition, record) =>
      matchesPosition?.(record.offset, record.timestampMs) === true ||
      matchesTraits?.({ ...record, sizeBytes: sizeOf(record) }) === true ||
      (spansHeader && record.headers.some(header => matchesHeader(header, record))) ||
      matchesKeyReading(record) ||
      matchesPayload(partition, record),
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

const listKeyAndValueParts = (scope: SearchScope) => partsByScope[scope].filter(part => part !== 'header')

/**
 * Creates a screen from the longest piece of the text whose bytes don't depend on JSON formatting. Non-ASCII characters end a piece too,
 * if their bytes may vary with letter case or Unicode normalization.
 */
export function textScreen(text: string, { caseSensitive, in: scope }: Scope): Extract<Screen, { kind: 'needle' }> | undefined {
  const hasFixedBytes = caseSensitive && !hasTwoForms(text)
  const pieces = hasFixedBytes ? text.split(separator) : text.normalize('NFC').split(separatorOrNonAscii)
  const longest = pieces.reduce((a, b) => (b.length > a.length ? b : a), '')
  return longest === ''
    ? undefined
    : { kind: 'needle', bytes: Buffer.from(longest), caseSensitive, decodedParts: partsByScope[scope] }
}

/** For a text such as `source=web`, requires both `source` and `web` in the headers. */
function createHeaderScreen(text: string, caseSensitive: boolean): Screen | undefined {
  const needles = text.split(/[=∅]/).flatMap(piece => textScreen(piece, { in: 'headers', caseSensitive }) ?? [])
  return everyScreen(needles.map(needle => ({ ...needle, isInHeaders: true })))
}

export function regexFilter(pattern: string, scope: Scope, fields: RecordFields): RecordFilter {
  const screen = textScreen(requiredText(pattern), scope)
  const regex = compileRegex(pattern, scope.caseSensitive)
  const textTest: TextTest = {
    test: text => regex.test(text),
    dependsOnLayout: !layoutIndependentPattern.test(pattern),
    provesAbsence: createAbsenceTest(screen, fields),
  }
  return {
    screen,
    parts: listKeyAndValueParts(scope.in),
    matches: createShownTextMatcher(scope.in, fields.decoding, textTest),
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
const layoutIndependentPattern = /^(?:[\w|()*+?/@#%&=;<>~'-]|\\[dw./+*?()|-])+$/

/** Matches a header with this name that contains the text, if one is given. */
export function headerFilter(headerName: string, text: string | null, decoding: Decoding): RecordFilter {
  const textTest = { test: (headerText: string) => text !== null && headerText.includes(text), dependsOnLayout: true }
  return {
    screen: { kind: 'needle', bytes: Buffer.from(headerName), caseSensitive: true, decodedParts: [] },
    parts: [],
    matches: (_partition, record) =>
      record.headers.some(
        ({ name, value }) =>
          name === headerName && (text === null || matchesAnyShownForm('header', value, record, decoding, textTest)),
      ),
  }
}

/** A text predicate, which is tried on every form in which a row, a column or the inspector may display a record. */
interface TextTest {
  readonly test: (text: string) => boolean
  /** Whether the result may depend on whitespace, which differs between those forms. */
  readonly dependsOnLayout: boolean
  /** An optional shortcut that avoids decoding. */
  readonly provesAbsence?: AbsenceTest | undefined
}

/** Proves, without decoding a key or value, that no decoded form of it can match. `raw` is its bytes as UTF-8. */
type AbsenceTest = (part: 'key' | 'value', record: LogRecord, raw: string) => boolean

function createAbsenceTest(needle: Needle | undefined, fields: RecordFields): AbsenceTest | undefined {
  if (needle === undefined) return undefined
  const text = Buffer.from(needle.bytes).toString()
  const needleBits = { key: fields.key.addNeedle(text), value: fields.value.addNeedle(text) }
  const rawSearch = new Needles()
  rawSearch.add(text)
  const isAbsentFromRaw = (raw: string) => rawSearch.findIn(raw) === 0
  return (part, record, raw) =>
    fields[part].read(record) && !fields[part].mayContainWhenDecoded(needleBits[part]) && isAbsentFromRaw(raw)
}

const utf8Decoder = new TextDecoder('utf-8')

/** The returned predicate throws DecodeError if nothing matched and some part couldn't be decoded. */
function createShownTextMatcher(scope: SearchScope, decoding: Decoding, textTest: TextTest): RecordFilter['matches'] {
  return (_partition, record) => {
    let problem: unknown
    const matchesPart = (part: Part, bytes: Uint8Array | null): boolean => {
      try {
        return matchesAnyShownForm(part, bytes, record, decoding, textTest)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        problem ??= error
        return false
      }
    }
    if ((scope === 'value' || scope === 'any') && matchesPart('value', record.value)) return true
    if ((scope === 'key' || scope === 'any') && matchesPart('key', record.key)) return true
    const searchesHeaders = scope === 'headers' || scope === 'any'
    if (searchesHeaders && record.headers.some(({ name, value }) => textTest.test(name) || matchesPart('header', value)))
      return true
    if (problem !== undefined) throw problem
    return false
  }
}

/** Whether any displayed form of a key, value or header matches. */
function matchesAnyShownForm(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
  { test, dependsOnLayout, provesAbsence }: TextTest,
): boolean {
  if (bytes === null || bytes.length === 0) return false
  const raw = utf8Decoder.decode(bytes)
  if (test(raw)) return true
  // Plain text has no other form that could match, unless the test depends on white space.
  const isShownAsIs = !dependsOnLayout && !decoding.isBinary(part, bytes, record) && createPlainTextTest(bytes)(0, bytes.length)
  if (isShownAsIs) return false
  if (part !== 'header' && provesAbsence?.(part, record, raw) === true) return false
  if (matchesPreview(test, decoding.preview(part, bytes, record).text)) return true
  const text = decoding.text(part, bytes, record)
  if (test(text)) return true
  // A column shows a JSON string on one line, without quotes and escapes.
  const unescaped = text.includes('\\') ? withoutEscapes(text) : text
  return (unescaped !== text && test(unescaped)) || (dependsOnLayout && test(oneLine(unescaped)))
}

/** Tokenizes a regular expression with the `u` flag into escapes, character classes, quantifiers and single characters. */
const regexTokens = /\\[pPu]\{[^}]*\}|\\u....|\\x..|\\c.|\\k<[^>]*>|\\\d+|\\.|\[(?:\\.|[^\]\\])*\]|\{[^}]*\}|./gsu

/**
 * Returns the longest run of ASCII letters, digits, `_` and `-` that every match of a valid pattern contains, or an empty string.
 * Example: `ORD-\d+` → `ORD-`.
 */
export function requiredText(pattern: string): string {
  const tokens = pattern.match(regexTokens) ?? []
  let longest = ''
  let run = ''
  let depth = 0
  for (const [index, token] of tokens.entries()) {
    if (token === '|' && depth === 0) return ''
    if (token === '(') depth += 1
    if (token === ')') depth -= 1
    const isOptional = /^[?*{]/.test(tokens[index + 1] ?? '')
    const isRequiredCharacter = depth === 0 && !isOptional && /^[\w-]$/.test(token)
    run = isRequiredCharacter ? run + token : ''
    if (run.length > longest.length) longest = run
  }
  return longest
}
