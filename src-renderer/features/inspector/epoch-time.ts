import { detectOddTime } from '../../../src-main/shared/time/record-time.ts'

const timeWord =
  /^(?:at|on|ts|time|timestamp|date|datetime|epoch|since|until|deadline|created|updated|modified|expires|expiry|expiration|exp|iat|nbf)$/
/** Followed by `time`, these words name a duration. A duration must not be shown as a date, although it can be just as large a number. */
const durationWord = /^(?:elapsed|duration|latency|cpu|wait|total|response|processing|execution|run|up)$/

/** Words that may follow a time's name, and the unit that each implies. `long` is the branch of an Avro union. */
const suffixes = new Map([
  ...['s', 'sec', 'secs', 'seconds'].map(word => [word, 'seconds'] as const),
  ...['ms', 'millis', 'milliseconds'].map(word => [word, 'milliseconds'] as const),
  ...['us', 'micros', 'microseconds'].map(word => [word, 'microseconds'] as const),
  ...['ns', 'nano', 'nanos', 'nanoseconds'].map(word => [word, 'nanoseconds'] as const),
  ...['utc', 'unix', 'long'].map(word => [word, undefined] as const),
])

/**
 * Recognizes a timestamp in a record's field, such as `createdAtMs: 1700000000000`, and returns it in epoch milliseconds. The field must be
 * named like a time, and the date must be between 2000 and 2100. The range alone would also match ids, phone numbers and amounts.
 */
export function detectEpochMs(path: string, text: string): number | undefined {
  // Timestamps have between 9 digits (seconds) and 19 (nanoseconds), and may have a fraction.
  if (!/^\d{9,19}(?:\.\d+)?$/.test(text)) return undefined
  const words = splitIntoWords(path)
  // In `createdAtMs`, the last word of the name is `at`, and `ms` is a suffix.
  const lastNameIndex = words.findLastIndex(word => !suffixes.has(word))
  if (!isTimeName(words[lastNameIndex - 1] ?? '', words[lastNameIndex] ?? '')) return undefined
  const { unit, atMs } = guessUnit(Number(text))
  const unitsInName = words.slice(lastNameIndex + 1).flatMap(word => suffixes.get(word) ?? [])
  if (unitsInName.some(unitInName => unitInName !== unit)) return undefined
  return atMs >= Date.UTC(2000, 0) && atMs < Date.UTC(2100, 0) ? atMs : undefined
}

const acronym = /[A-Z]+(?![a-z])/u
const asciiWord = /[A-Z]?[a-z]+/u
/** A run of letters outside ASCII. */
const otherWord = /[^\P{L}A-Za-z]+/u
const anyWord = new RegExp([acronym, asciiWord, otherWord].map(it => it.source).join('|'), 'gu')

/** Splits `order.createdAtUTC` into `order`, `created`, `at` and `utc`. */
const splitIntoWords = (path: string): string[] => (path.match(anyWord) ?? []).map(word => word.toLowerCase())

function isTimeName(previousWord: string, lastWord: string): boolean {
  const isDuration = lastWord === 'time' && durationWord.test(previousWord)
  return timeWord.test(lastWord) && !isDuration
}

/** `detectOddTime` recognizes seconds, microseconds and nanoseconds by their magnitude. Any other number is taken as milliseconds. */
const guessUnit = (number: number) => detectOddTime(number)?.likely ?? { unit: 'milliseconds', atMs: number }
