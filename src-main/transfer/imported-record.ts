import { parseTime } from '../shared/time/parse-time.ts'
import type { DateOrder } from '../shared/time/parse-date.ts'

/** A record to produce, read from a file or from another topic. */
export interface ImportedRecord {
  readonly partition: number | undefined
  readonly timestampMs: number | undefined
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly ImportedHeader[]
  /** The envelopes that an export wrote beside the key and value, as JSON. */
  readonly envelopes?: Readonly<Record<'key' | 'value', string | undefined>>
}

export interface ImportedHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)

export const isBase64 = (text: string): boolean => /^[A-Za-z0-9+/]*={0,2}$/.test(text)

/** Throws for text that is not Base64. */
export function base64Bytes(text: string): Uint8Array {
  if (!isBase64(text)) throw new Error('not valid Base64')
  return Uint8Array.from(Buffer.from(text, 'base64'))
}

/** Parses a partition number, which spreadsheets may write as `3.0`, `3,0` or `3E+00`. Returns undefined for an empty string and for -1. */
export function partitionNumber(text: string): number | undefined {
  const typed = text.trim()
  if (typed === '' || typed === '-1') return undefined
  const partition = /^\d+(?:[.,]\d+)?(?:E\+?\d+)?$/i.test(typed) ? Number(typed.replace(',', '.')) : Number.NaN
  if (!Number.isInteger(partition) || partition > 1_000_000) throw new Error(`“${typed.slice(0, 40)}” is not a partition number`)
  return partition
}

/** How to parse the timestamps in a file. */
export interface TimesOfFile {
  /** Applies to times without a time zone. */
  readonly timeZone: string
  readonly dateOrder: DateOrder | null
  /** Notes for the user on how timestamps were interpreted. */
  readonly notes: Set<string>
}

/** Parses a timestamp. Returns undefined for an empty string and for -1, Kafka's value for no timestamp. Throws if it is invalid. */
export function importedTime(text: string, areMilliseconds: boolean, times: TimesOfFile): number | undefined {
  const typed = text.trim()
  if (typed === '' || typed === '-1') return undefined
  if (/^\d+$/.test(typed) && (areMilliseconds || typed.length < 9)) return milliseconds(typed)
  const parsed = parseTime(typed, { timeZone: times.timeZone, nowMs: null, dateOrder: times.dateOrder })
  if ('problem' in parsed) throw new Error(`invalid time “${typed.slice(0, 40)}”: ${parsed.problem}`)
  if (parsed.note !== null && times.notes.size < 10) times.notes.add(`The time ${typed.slice(0, 40)}: ${parsed.note}.`)
  return parsed.timestampMs
}

function milliseconds(digits: string): number {
  const ms = Number(digits)
  if (!Number.isSafeInteger(ms))
    throw new Error(`the time ${digits} is too large to be in milliseconds. Import without keeping the timestamps`)
  return ms
}
