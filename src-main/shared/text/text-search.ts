import { dayMs, minuteMs } from '../time/time-units.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import { bytesText } from './amounts.ts'
import { detectOddTime } from '../time/record-time.ts'
import { zoneOffsetMs } from '../time/time-zone.ts'
import { ungroupDigits } from './typed-number.ts'

/**
 * The one rule of a text search. The UI applies it to the previews of the loaded rows while the user types. A scan applies it to the
 * same previews and to the full records, so it finds every row that typing found.
 */

export type SearchScope = 'key' | 'value' | 'headers' | 'any'

export interface TextSearch {
  readonly text: string
  readonly in?: SearchScope | undefined
  readonly caseSensitive?: boolean | undefined
  /** The text must equal a whole key, value or header. */
  readonly isWhole?: boolean | undefined
  /** Each word of the text is a term of its own. Ignored with `isWhole`. */
  readonly byWords?: boolean | undefined
  /** The words and phrases of the text, if a query has already split it. */
  readonly words?: readonly string[] | undefined
  readonly timeZone?: string | undefined
}

/** What a row says about a record, apart from its position and payload. */
interface RecordTraits extends Pick<RecordRow, 'transaction' | 'sizeBytes'> {
  readonly key: object | null
  readonly value: object | null
}

/** A record matches a search if each of its terms passes one of these tests. */
export interface SearchTerm {
  readonly text: string
  /** Tests a key, a value or a header. */
  readonly matchesText: (text: string) => boolean
  /** Set if the term looks like an offset, a date or a time of day. */
  readonly matchesPosition: ((offset: number, timestampMs: number) => boolean) | undefined
  /** Set if the term is part of a label such as `tombstone`, or of a size. */
  readonly matchesTraits: ((record: RecordTraits) => boolean) | undefined
}

export function parseSearchTerms(search: TextSearch): SearchTerm[] {
  const { in: scope = 'any', caseSensitive = false, isWhole = false, timeZone = 'UTC' } = search
  const isSplit = search.byWords === true && !isWhole
  const words = isSplit ? (search.words ?? splitWords(search.text)) : [search.text]
  const searchesMetadata = isSplit && scope === 'any'
  return words.map((text, index) => {
    const fold = createFolding(text, caseSensitive)
    const folded = fold(text)
    // A label or a size can have two words, as in `no key`, so the word is also tried together with each neighbour.
    const phrases = [text, `${text} ${words[index + 1]}`, `${words[index - 1]} ${text}`]
    return {
      text,
      matchesText: isWhole ? given => fold(given) === folded : given => fold(given).includes(folded),
      matchesPosition: searchesMetadata ? createPositionTest(text, timeZone) : undefined,
      matchesTraits: searchesMetadata ? phrases.map(createTraitTest).find(test => test !== undefined) : undefined,
    }
  })
}

const phraseOrWord = /"(?<phrase>[^"\s]+\s[^"]*)"(?!\S)|\S+/g

/** Double quotes keep several words together. Around a single word they are literal, so that `"A-1"` finds exactly that JSON string. */
export const splitWords = (text: string): string[] =>
  Array.from(text.matchAll(phraseOrWord), match => match.groups?.['phrase'] ?? match[0])

/** Returns a function that normalizes Unicode forms and, unless the search is case sensitive, letter case. */
export function createFolding(text: string, caseSensitive: boolean): (text: string) => string {
  // An accent may be a separate code point, as in macOS file names.
  const composed = hasTwoForms(text) ? (given: string) => given.normalize('NFC') : (given: string) => given
  if (caseSensitive) return composed
  // The lowercase form of Σ depends on whether it ends a word.
  if (/[σς]/i.test(text)) return given => composed(given).toLowerCase().replaceAll('ς', 'σ')
  return given => composed(given).toLowerCase()
}

/** Whether Unicode can spell the text in two ways, as with `é` and `e` plus an accent. */
export const hasTwoForms = (text: string): boolean => text.normalize('NFC') !== text.normalize('NFD')

const datePattern = /^\d{4}-\d\d-\d\d$/
const timeOfDayPattern = /^\d\d:\d\d(?::(?<seconds>\d\d)(?:\.(?<fraction>\d{1,3}))?)?$/
const secondMs = 1_000

/** Returns how long a time of day lasts: `12:30` a minute, `12:30:05` a second, `12:30:05.1` 100 ms. Undefined for other words. */
function measureTimeOfDayMs(word: string): number | undefined {
  const match = timeOfDayPattern.exec(word)
  if (match === null) return undefined
  const { seconds, fraction = '' } = match.groups ?? {}
  return seconds === undefined ? minuteMs : secondMs / 10 ** fraction.length
}

/** Offsets and times must match as a whole. Otherwise a search for `12` would find nearly every record. */
function createPositionTest(word: string, timeZone: string): SearchTerm['matchesPosition'] {
  const digits = ungroupDigits(word) ?? word
  if (/^\d+$/.test(digits)) {
    const number = Number(digits)
    return (offset, timestampMs) => offset === number || timestampMs === number
  }
  const isDate = datePattern.test(word)
  const spanMs = isDate ? dayMs : measureTimeOfDayMs(word)
  if (spanMs === undefined) return undefined
  const fromMs = Date.parse(isDate ? `${word}T00:00Z` : `1970-01-01T${word}Z`)
  return (_offset, timestampMs) => {
    if (timestampMs < 0 || detectOddTime(timestampMs) !== undefined) return false
    const localMs = timestampMs + zoneOffsetMs(timestampMs, timeZone)
    const sinceMs = (isDate ? localMs : localMs % dayMs) - fromMs
    return sinceMs >= 0 && sinceMs < spanMs
  }
}

const labelTests = new Map<string, (record: RecordTraits) => boolean>([
  ['tombstone', ({ value }) => value === null],
  ['no key', ({ key }) => key === null],
  ['∅', ({ key, value }) => key === null || value === null],
  ['aborted', ({ transaction }) => transaction === 'aborted'],
  ['open transaction', ({ transaction }) => transaction === 'open'],
])

function createTraitTest(phrase: string): SearchTerm['matchesTraits'] {
  const label = phrase.toLowerCase()
  const isSize = /^[\d.]+ [km]?b$/.test(label)
  return isSize ? ({ sizeBytes }) => bytesText(sizeBytes).toLowerCase() === label : labelTests.get(label)
}

/** A header as a row shows it. */
export const formatHeader = (name: string, preview: string | undefined): string => `${name}=${preview ?? '∅'}`

/** Tests a preview as it is, and without JSON's escapes, as a column shows it. */
export const matchesPreview = (test: (text: string) => boolean, preview: string): boolean =>
  test(preview) || (preview.includes('\\') && test(withoutEscapes(preview)))

export function withoutEscapes(text: string): string {
  return text.replaceAll(/\\(?:u[\da-fA-F]{4}|.)/g, written => {
    try {
      return String(JSON.parse(`"${written}"`))
    } catch {
      return written
    }
  })
}

/** Applies a search to what a row holds. Like a scan, it never matches transaction markers or damaged records. */
export function createRowTest(search: TextSearch): (row: RecordRow) => boolean {
  const terms = parseSearchTerms(search)
  const covers = (part: SearchScope) => [part, 'any'].includes(search.in ?? 'any')
  const parts = (['value', 'key'] as const).filter(covers)
  const coversHeaders = covers('headers')
  const matchesTerm = (row: RecordRow, { matchesText, matchesPosition, matchesTraits }: SearchTerm) =>
    parts.some(part => row[part] !== null && matchesPreview(matchesText, row[part].text)) ||
    (coversHeaders && row.headers.some(({ name, value }) => matchesText(formatHeader(name, value?.text)))) ||
    matchesPosition?.(row.offset, row.timestampMs) === true ||
    matchesTraits?.(row) === true
  return row => row.control === null && row.damage === undefined && terms.every(term => matchesTerm(row, term))
}
