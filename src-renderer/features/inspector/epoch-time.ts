import { detectOddTime } from '../../../src-main/shared/time/record-time.ts'

const timeWord =
  /^(?:at|on|ts|time|timestamp|date|datetime|epoch|since|until|deadline|created|updated|modified|expires|expiry|expiration|exp|iat|nbf)$/
/** 1.5 s in nanoseconds looks like a date in 2017. */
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
 * Returns the time that a number stands for, if the field is named like a time and the date is between 2000 and 2100. The range alone
 * would also date ids, phone numbers and amounts.
 */
export function detectEpochMs(path: string, text: string): number | undefined {
  if (!/^\d{9,19}(?:\.\d+)?$/.test(text)) return undefined
  const words = (path.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|[^\P{L}A-Za-z]+/gu) ?? []).map(word => word.toLowerCase())
  const nameEnd = words.findLastIndex(word => !suffixes.has(word))
  if (!timeWord.test(words[nameEnd] ?? '') || durationWord.test(words[nameEnd - 1] ?? '')) return undefined
  const number = Number(text)
  const { unit, atMs } = detectOddTime(number)?.likely ?? { unit: 'milliseconds', atMs: number }
  const hasOtherUnit = words.slice(nameEnd + 1).some(word => (suffixes.get(word) ?? unit) !== unit)
  return hasOtherUnit || atMs < Date.UTC(2000, 0) || atMs >= Date.UTC(2100, 0) ? undefined : atMs
}
