// Decides whether a record matches a text search. Each word must occur in its key, value or headers, or match something else that the
// record's row in the table shows: its offset, its time, its size, or a label such as "tombstone".
// The UI applies these tests to the shortened texts (previews) of the loaded rows while the user types. A scan of the topic applies the
// same tests to the previews and to the full records, so it finds at least the rows that the UI has found.
import { dayMs, minuteMs } from '../time/time-units.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import { bytesText } from './amounts.ts'
import { parseIsoMs } from '../time/parse-date.ts'
import { detectOddTime } from '../time/record-time.ts'
import { zoneOffsetMs } from '../time/time-zone.ts'
import { ungroupDigits } from './typed-number.ts'
import { foldCase, needsFolding } from './fold-case.ts'
import { formatSpacedHex, type HexBytes, includesHexForm, parseHexId } from './hex-bytes.ts'

export type SearchScope = 'key' | 'value' | 'headers' | 'any'

export interface TextSearch {
  readonly text: string
  readonly in?: SearchScope | undefined
  readonly caseSensitive?: boolean | undefined
  /** Each word of the text is a term of its own. */
  readonly byWords?: boolean | undefined
  /** The words and phrases of the text, if a query has already split it. */
  readonly words?: readonly string[] | undefined
  readonly timeZone?: string | undefined
}

/** The properties of a record from which its row's size and labels are derived. */
interface LabelledRecord extends Pick<RecordRow, 'transaction' | 'sizeBytes'> {
  readonly key: object | null
  readonly value: object | null
}

/** A word or phrase of a search. A record matches it if it passes any of these tests, and must match all terms. */
export interface SearchTerm {
  readonly text: string
  /** The bytes that the term also finds, if it is an id in hex. */
  readonly hexId: HexBytes | undefined
  /** Tests a key, a value or a header. */
  readonly matchesText: (text: string) => boolean
  /** Tests a record's offset and timestamp. Undefined unless the term looks like a number, a date or a time of day. */
  readonly matchesPosition: ((offset: number, timestampMs: number) => boolean) | undefined
  /** Tests a record's labels and size. Undefined unless the term is part of a label such as `tombstone`, or of a size such as `12 kB`. */
  readonly matchesTraits: ((record: LabelledRecord) => boolean) | undefined
}

export function parseSearchTerms(search: TextSearch): SearchTerm[] {
  const { in: scope = 'any', caseSensitive = false, timeZone = 'UTC' } = search
  const isSplit = search.byWords === true
  const words = isSplit ? (search.words ?? splitWords(search.text)) : [search.text]
  const searchesMetadata = isSplit && scope === 'any'
  return words.map((text, index) => {
    const normalize = createNormalizer(text, caseSensitive)
    const normalizedTerm = normalize(text)
    const hexId = parseHexId(text)
    return {
      text,
      hexId,
      matchesText: given => normalize(given).includes(normalizedTerm) || (hexId !== undefined && includesHexForm(given, hexId)),
      matchesPosition: searchesMetadata ? createOffsetOrTimeTest(text, timeZone) : undefined,
      matchesTraits: searchesMetadata ? findLabelTest(text, words[index - 1], words[index + 1]) : undefined,
    }
  })
}

/** Matches several words in double quotes, such as `"out of stock"`, or else a single word. */
const phraseOrWord = /"(?<phrase>[^"\s]+\s[^"]*)"(?!\S)|\S+/g

/** Double quotes keep several words together. Around a single word they are literal, so that `"A-1"` finds exactly that JSON string. */
export const splitWords = (text: string): string[] =>
  Array.from(text.matchAll(phraseOrWord), match => match.groups?.['phrase'] ?? match[0])

/** Returns a function that normalizes Unicode forms and, unless `caseSensitive`, letter case, as far as a search for `text` needs it. */
export function createNormalizer(text: string, caseSensitive: boolean): (text: string) => string {
  // An accent may be a separate code point, as in macOS file names.
  const compose = hasTwoForms(text) ? (given: string) => given.normalize('NFC') : (given: string) => given
  if (caseSensitive) return compose
  return needsFolding(text) ? given => foldCase(compose(given)) : given => given.toLowerCase()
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
function createOffsetOrTimeTest(word: string, timeZone: string): SearchTerm['matchesPosition'] {
  const digits = ungroupDigits(word) ?? word
  if (/^\d+$/.test(digits)) {
    const number = Number(digits)
    return (offset, timestampMs) => offset === number || timestampMs === number
  }
  const isDate = datePattern.test(word)
  const spanMs = isDate ? dayMs : measureTimeOfDayMs(word)
  if (spanMs === undefined) return undefined
  // For a date, this is its midnight. For a time of day, it is the time since midnight, which is the same as its timestamp on 1970-01-01.
  const fromMs = parseIsoMs(isDate ? `${word}T00:00Z` : `1970-01-01T${word}Z`)
  if (Number.isNaN(fromMs)) return undefined
  return (_offset, timestampMs) => {
    // A timestamp that is missing, or is not in milliseconds, is not shown as a date.
    if (timestampMs < 0 || detectOddTime(timestampMs) !== undefined) return false
    const localMs = timestampMs + zoneOffsetMs(timestampMs, timeZone)
    const sinceMs = (isDate ? localMs : localMs % dayMs) - fromMs
    return sinceMs >= 0 && sinceMs < spanMs
  }
}

const labelTests = new Map<string, (record: LabelledRecord) => boolean>([
  ['tombstone', ({ value }) => value === null],
  ['no key', ({ key }) => key === null],
  ['∅', ({ key, value }) => key === null || value === null],
  ['aborted', ({ transaction }) => transaction === 'aborted'],
  ['open transaction', ({ transaction }) => transaction === 'open'],
])

/** A label or a size can have two words, as in `no key`, so the word is also tried together with the next and the previous one. */
function findLabelTest(word: string, previous: string | undefined, next: string | undefined): SearchTerm['matchesTraits'] {
  const phrases = [word]
  if (next !== undefined) phrases.push(`${word} ${next}`)
  if (previous !== undefined) phrases.push(`${previous} ${word}`)
  return phrases.map(createLabelTest).find(test => test !== undefined)
}

function createLabelTest(phrase: string): SearchTerm['matchesTraits'] {
  const label = phrase.toLowerCase()
  const isSize = /^[\d.]+ [km]?b$/.test(label)
  return isSize ? ({ sizeBytes }) => bytesText(sizeBytes).toLowerCase() === label : labelTests.get(label)
}

/** A header as a row shows it. */
export const formatHeader = (name: string, preview: string | undefined): string => `${name}=${preview ?? '∅'}`

/** Tests a preview as it is, and also with JSON's escapes resolved, which is how the column of a field shows it. */
export const matchesPreview = (test: (text: string) => boolean, preview: string): boolean =>
  test(preview) || (preview.includes('\\') && test(withoutEscapes(preview)))

/** Resolves JSON escapes such as `\n` and `\u00e9`. Invalid ones stay as they are. */
export function withoutEscapes(text: string): string {
  return text.replaceAll(/\\(?:u[\da-fA-F]{4}|.)/g, sequence => {
    try {
      return String(JSON.parse(`"${sequence}"`))
    } catch {
      return sequence
    }
  })
}

const showsBytes = (preview: RecordRow['value'], hexId: HexBytes | undefined): boolean =>
  hexId !== undefined && preview?.decoder === 'hex' && preview.text.includes(formatSpacedHex(hexId))

/** Applies a search to what a row holds. Like a scan, it never matches transaction markers or damaged records. */
export function createRowTest(search: TextSearch): (row: RecordRow) => boolean {
  const terms = parseSearchTerms(search)
  const covers = (part: SearchScope) => [part, 'any'].includes(search.in ?? 'any')
  const parts = (['value', 'key'] as const).filter(covers)
  const coversHeaders = covers('headers')
  const matchesKeyOrValue = (row: RecordRow, { matchesText, hexId }: SearchTerm) =>
    parts.some(part => row[part] !== null && (matchesPreview(matchesText, row[part].text) || showsBytes(row[part], hexId)))
  const matchesHeader = (row: RecordRow, { matchesText, hexId }: SearchTerm) =>
    coversHeaders &&
    row.headers.some(({ name, value }) => matchesText(formatHeader(name, value?.text)) || showsBytes(value, hexId))
  const matchesMetadata = (row: RecordRow, { matchesPosition, matchesTraits }: SearchTerm) =>
    matchesPosition?.(row.offset, row.timestampMs) === true || matchesTraits?.(row) === true
  const matchesTerm = (row: RecordRow, term: SearchTerm) =>
    matchesKeyOrValue(row, term) || matchesHeader(row, term) || matchesMetadata(row, term)
  return row => row.control === null && row.damage === undefined && terms.every(term => matchesTerm(row, term))
}
