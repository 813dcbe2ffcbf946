// Compiles the terms of a query that treat a record as text: words and regular expressions.
// A term matches if it occurs in any form in which the app shows the record: its raw text, its one-line row, or its decoded and
// pretty-printed text. Example: `PAID` finds an Avro record with that enum value, although its bytes hold only an index.
//
// Decoding is slow, so a filter first checks a record's raw bytes, and decodes only the records that pass. That check is its `screen`.
// A screen may pass too many records, but never too few. An undefined screen passes all of them.
//
// The usual screen searches the bytes for a piece of the term, its `needle`. The whole term would not do: a user who sees
// `"status": "SHIPPED"` must also find `"status":"SHIPPED"`. So the needle is the longest piece that formatting cannot change: `SHIPPED`.
import { badInput } from '../../../base/failures.ts'
import {
  formatHeader,
  hasTwoForms,
  parseSearchTerms,
  type SearchScope,
  type SearchTerm,
  type TextSearch,
} from '../../../shared/text/text-search.ts'
import type { Decoding, Part } from '../../../formats/decoders/decoding.ts'
import { type LogRecord, sizeOf } from '../../../formats/log-record.ts'
import type { RecordFilter } from './combine-filters.ts'
import { compileKeyMatcher } from './key-matcher.ts'
import type { RecordFields } from '../record-fields.ts'
import { anyScreen, everyScreen, type Screen } from '../screens/raw-screen.ts'
import { requiredText } from '../screens/required-text.ts'
import { createAbsenceTest, createHexDumpScreen, createShownTextMatcher, createValueScreen, type TextTest } from './shown-text.ts'
import { foldPattern } from '../../../shared/text/fold-case.ts'
import { hasHexPrefix, type HexBytes } from '../../../shared/text/hex-bytes.ts'

interface Scope {
  readonly in: SearchScope
  readonly caseSensitive: boolean
}

const partsByScope: Readonly<Record<SearchScope, readonly Part[]>> = {
  key: ['key'],
  value: ['value'],
  headers: ['header'],
  any: ['key', 'value', 'header'],
}

/** A filter's `parts` say whether it may have to decode the key, the value or both. Headers are not listed there. */
const listKeyAndValueParts = (scope: SearchScope) => partsByScope[scope].filter(part => part !== 'header')

const spaceOrJsonPunctuation = /[\s{}[\],"]/
/**
 * A colon that may separate a JSON name from its value: one at the start of the text, or after white space, JSON's punctuation or a
 * backslash. Any other colon, as in `12:30`, can only be inside a string.
 */
const structuralColon = /(?<![^\s{}[\],:"\\]):/
/** Matches the characters at which compact and pretty-printed JSON, its two layouts, may differ. */
const jsonLayout = new RegExp(`${spaceOrJsonPunctuation.source}|${structuralColon.source}`)
/** The characters that end a needle: those of `jsonLayout`, and the backslash, because JSON may escape it. */
const needleEnd = new RegExp(`${jsonLayout.source}|\\\\`)
const needleEndOrNonAscii = new RegExp(`${needleEnd.source}|[\\u0080-\\uffff]`)

/** Returns one filter for each word. */
export const listWordFilters = (search: TextSearch & Scope, fields: RecordFields): RecordFilter[] =>
  parseSearchTerms(search).map(term => compileTermFilter(term, search, fields))

/** A word can match a record in four ways. The filter accepts any of them, so its screen must pass all of them. */
function compileTermFilter(term: SearchTerm, search: TextSearch & Scope, fields: RecordFields): RecordFilter {
  const { decoding } = fields
  const needleScreen = textOrBytesScreen(term.text, term.hexId, search)

  // 1. In the text of the key, the value or a header.
  const matchesPayload = createShownTextMatcher(search.in, decoding, {
    test: term.matchesText,
    hexId: term.hexId,
    dependsOnLayout: jsonLayout.test(term.text),
    // A shortcut: a key or value need not be decoded if neither its bytes nor any of its fields contain the needle.
    provesAbsence: createAbsenceTest(needleScreen, fields),
    rulesOutValue: createValueScreen(needleScreen, fields),
    rulesOutHexDump: createHexDumpScreen(needleScreen),
  })

  // 2. As another encoding of the key, such as the integer 42 for the word `42`.
  const encodedKey = compileEncodedKeyTest(term.text, search, decoding)
  const screens = [encodedKey.widenScreen(needleScreen)]

  // 3. Across a header's name and value. A row shows them as `name=value`, with ∅ for null, but the bytes have neither character.
  const spansHeader = search.byWords === true && partsByScope[search.in].includes('header') && /[=∅]/.test(term.text)
  if (spansHeader) screens.push(createHeaderScreen(term.text, search.caseSensitive))

  // 4. In the other columns of a row: the offset or time, or the size or a label such as `tombstone`.
  const { matchesPosition: matchesOffsetOrTime, matchesTraits: matchesSizeOrLabel } = term
  // Each of these two tests is undefined if the term does not look like the content of those columns.
  if (matchesOffsetOrTime !== undefined)
    screens.push({ kind: 'position', test: (_partition, offset, timeMs) => matchesOffsetOrTime(offset, timeMs) })

  return {
    // A term that may match a size or a label has no screen, because it can match without occurring in the bytes.
    screen: matchesSizeOrLabel === undefined ? anyScreen(screens) : undefined,
    parts: listKeyAndValueParts(search.in),
    matches: (partition, record) =>
      matchesOffsetOrTime?.(record.offset, record.timestampMs) === true ||
      matchesSizeOrLabel?.({ ...record, sizeBytes: sizeOf(record) }) === true ||
      (spansHeader && matchesWholeHeader(term, record, decoding)) ||
      encodedKey.matches(record) ||
      matchesPayload(partition, record),
  }
}

interface EncodedKeyTest {
  readonly matches: (record: LogRecord) => boolean
  /** Extends a screen so that it also passes the keys that `matches` accepts. */
  readonly widenScreen: (screen: Screen | undefined) => Screen | undefined
}

/** Matches the keys that are another encoding of the text, such as the four bytes of the integer 42 for `42`. */
function compileEncodedKeyTest(text: string, { in: scope, caseSensitive }: Scope, decoding: Decoding): EncodedKeyTest {
  const searchesKeys = partsByScope[scope].includes('key')
  if (!searchesKeys) return { matches: () => false, widenScreen: screen => screen }
  const keyMatcher = compileKeyMatcher([text], decoding, caseSensitive)
  // A search that is limited to keys tries every key.
  if (scope === 'key') return { matches: record => keyMatcher.matches(record.key), widenScreen: keyMatcher.widen }
  // A search of the whole record tries only binary keys, and not those that are shown as text.
  return {
    matches: record => record.key !== null && keyMatcher.matches(record.key) && decoding.isBinary('key', record.key, record),
    // Binary keys without a schema pass every screen for text anyway, so it is enough to add those with a schema.
    widenScreen: keyMatcher.widenForSchemaKeys,
  }
}

const matchesWholeHeader = ({ matchesText }: SearchTerm, record: LogRecord, decoding: Decoding): boolean =>
  record.headers.some(({ name, value }) => {
    const valueText = value === null ? undefined : decoding.preview('header', value, record).text
    return matchesText(formatHeader(name, valueText))
  })

/**
 * Creates a screen from the longest piece of the text whose bytes don't depend on JSON formatting. Non-ASCII characters end a piece too,
 * if their bytes may vary with letter case or Unicode normalization. Returns undefined if the text has no such piece.
 * `decodedParts` names the parts in which decoding may reveal the needle although their bytes lack it, as with an Avro enum.
 */
export function textScreen(text: string, { caseSensitive, in: scope }: Scope): Extract<Screen, { kind: 'needle' }> | undefined {
  // A text has two forms if Unicode can write it composed or decomposed, as it can `é`.
  const hasFixedBytes = caseSensitive && !hasTwoForms(text)
  const pieces = hasFixedBytes ? text.split(needleEnd) : text.normalize('NFC').split(needleEndOrNonAscii)
  const longest = pieces.reduce((a, b) => (b.length > a.length ? b : a), '')
  return longest === ''
    ? undefined
    : { kind: 'needle', bytes: Buffer.from(longest), caseSensitive, decodedParts: partsByScope[scope] }
}

/** Like `textScreen`. If the text is hex, the screen also passes its bytes, and their other forms. */
export function textOrBytesScreen(text: string, hex: HexBytes | undefined, scope: Scope): ReturnType<typeof textScreen> {
  if (hex === undefined) return textScreen(text, scope)
  const needle = hasHexPrefix(text) ? hex.digits : text.toLowerCase()
  const otherForms = hex.forms.filter(form => !form.includes(needle)).map(form => Buffer.from(form))
  const screen = textScreen(needle, { ...scope, caseSensitive: false })
  return screen && { ...screen, alternatives: [Buffer.from(hex.bytes), ...otherForms] }
}

/** For a text such as `source=web`, requires both `source` and `web` in the headers. */
function createHeaderScreen(text: string, caseSensitive: boolean): Screen | undefined {
  const needles = text.split(/[=∅]/).flatMap(piece => textScreen(piece, { in: 'headers', caseSensitive }) ?? [])
  return everyScreen(needles.map(needle => ({ ...needle, isInHeaders: true })))
}

/** Letters, digits, groups, alternatives, quantifiers, and punctuation that is not part of JSON's syntax. */
const harmlessCharacter = /[\w|()*+?/@#%&=;<>~'-]/
/** `\d`, `\w`, or escaped punctuation such as `\.`. */
const harmlessEscape = /\\[dw./+*?()|-]/
/** Matches a user's pattern that can match neither white space nor JSON's punctuation, such as `order-\d+`. */
const layoutIndependentPattern = new RegExp(`^(?:${harmlessCharacter.source}|${harmlessEscape.source})+$`)

export function regexFilter(pattern: string, scope: Scope, fields: RecordFields): RecordFilter {
  // `requiredText` is a literal that every match of the pattern contains.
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
    // An error must quote the pattern as it was typed.
    const typed = new RegExp(pattern, caseSensitive ? 'u' : 'iu')
    return caseSensitive ? typed : new RegExp(foldPattern(pattern), typed.flags)
  } catch (error) {
    throw badInput(`pattern: ${(error as Error).message}`)
  }
}
