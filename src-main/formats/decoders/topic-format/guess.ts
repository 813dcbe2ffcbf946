// Types and helpers for guessing a topic's format from a sample of its records. One value is often not enough: eight bytes could be a
// long, a double or a short text. A sample of the topic can settle that.
import type { DecoderName } from '../../../contract/decoders.ts'
import type { LogRecord } from '../../log-record.ts'
import type { Decoder } from '../decoder.ts'

export type RecordToDecode = Pick<LogRecord, 'key' | 'value' | 'headers'> & { readonly timestampMs?: number }

/** A key or value of a topic's sample. */
export interface SampledValue {
  /** The value, or only an excerpt if it is long. */
  readonly bytes: Buffer
  /** The format that is detected from this value alone. */
  readonly format: DecoderName
  /** Whether it could be text in another encoding than UTF-8. */
  readonly isEncodedText: boolean
  /** How many of the sampled records have this value. */
  count: number
}

/** The format that a sample suggests for values whose own bytes don't reveal one, such as plain numbers. */
export interface Guess {
  /** It is used for every value that it recognises. If there is none, the format of each value is detected separately. */
  readonly decoder?: Decoder
  readonly ambiguity?: Ambiguity
}

/** The sample fits several formats. `current` is the one that is used, and `others` are the alternatives. */
export interface Ambiguity {
  readonly current: DecoderName
  readonly others: readonly DecoderName[]
  /** Describes another format that fits the sample, but for which the app has no decoder. */
  readonly unsupported?: string
}

const textFormats: ReadonlySet<DecoderName> = new Set(['json', 'xml', 'text'])
/** Formats that can be recognised by marks in their bytes, such as a magic number or type tags. */
const taggedFormats: ReadonlySet<DecoderName> = new Set(['avro', 'bson', 'cbor', 'msgpack', 'utf-16le', 'utf-16be'])

export const isTextName = (format: DecoderName): boolean => textFormats.has(format)

/** Whether the format can be told from one value, apart from coincidences. */
export const isSelfDescribing = (format: DecoderName): boolean => textFormats.has(format) || taggedFormats.has(format)

/** The fraction of a sample that counts as nearly all. It allows for a few stray records. */
export const nearlyAll = 0.9
/** With fewer distinct values, a pattern may be a coincidence. */
export const convincingCount = 6

/** Returns why a complete value looks like the decoder's format, or undefined if it doesn't. */
export const recogniseWhole = (decoder: Decoder, bytes: Uint8Array): string | undefined => {
  const isWhole = true
  return decoder.recognise(bytes, isWhole)
}

/** Returns the fraction of the items that pass the test. */
export const measureFraction = <T>(items: readonly T[], test: (item: T) => boolean): number =>
  items.filter(test).length / Math.max(1, items.length)

export const countRecords = (values: readonly SampledValue[]): number => values.reduce((sum, { count }) => sum + count, 0)

/**
 * Whether the value is evidence that the topic has a binary format. Text in any encoding is no evidence. Neither is a value that starts
 * with a zero byte: that is probably a schema id or a small integer, and those also occur in topics of other formats.
 */
export const isOtherBinary = ({ bytes, format, isEncodedText }: SampledValue): boolean =>
  bytes[0] !== 0 && !isEncodedText && !isTextName(format)

/** Matches `{"`, `[{"` and `["`, with optional white space. */
const jsonStart = /^\s*(?:(?:\[\s*)?\{\s*"|\[\s*")/
/** Matches the start of `<?xml` or `<order`. */
const xmlStart = /^\s*<[?\w]{2}/

/** Whether the bytes start like JSON or XML. Such a value counts as text, whatever else the topic contains. */
export const isMarkup = (bytes: Uint8Array): boolean => {
  const start = String.fromCharCode(...bytes.subarray(0, 16))
  return jsonStart.test(start) || xmlStart.test(start)
}
