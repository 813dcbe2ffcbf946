import type { DecoderName } from '../../../contract/decoders.ts'
import type { LogRecord } from '../../log-record.ts'
import type { Decoder } from '../decoder.ts'

export type RecordToDecode = Pick<LogRecord, 'key' | 'value' | 'headers'> & { readonly timestampMs?: number }

/** A key or value of a topic's sample. */
export interface SampledValue {
  /** Of a long value, only an excerpt. */
  readonly bytes: Buffer
  /** What the value would be taken for on its own. */
  readonly format: DecoderName
  /** Whether it could be text in another encoding than UTF-8. */
  readonly isEncodedText: boolean
  /** How many of the sampled records have this value. */
  count: number
}

/** What a sample says about values that don't describe themselves. */
export interface Guess {
  /** Recognises the values that it applies to. Without one, they are detected one by one. */
  readonly decoder?: Decoder
  readonly ambiguity?: Ambiguity
}

export interface Ambiguity {
  readonly current: DecoderName
  readonly others: readonly DecoderName[]
  /** Describes a possible format that no decoder in the menu reads. */
  readonly unsupported?: string
}

const textFormats: ReadonlySet<DecoderName> = new Set(['json', 'xml', 'text'])
const taggedFormats: ReadonlySet<DecoderName> = new Set(['avro', 'bson', 'cbor', 'msgpack', 'utf-16le', 'utf-16be'])

export const isTextName = (format: DecoderName): boolean => textFormats.has(format)

/** Whether the format can be told from one value, apart from coincidences. */
export const isSelfDescribing = (format: DecoderName): boolean => textFormats.has(format) || taggedFormats.has(format)

/** The fraction of a sample that counts as nearly all. It allows for a few stray records. */
export const nearlyAll = 0.9
/** With fewer distinct values, a pattern may be a coincidence. */
export const convincingCount = 6

/** Returns why a complete value looks like the decoder's format, or undefined if it doesn't. */
export const recogniseWhole = (decoder: Decoder, bytes: Uint8Array): string | undefined => decoder.recognise(bytes, true)

export const measureShare = <T>(items: readonly T[], test: (item: T) => boolean): number =>
  items.filter(test).length / Math.max(1, items.length)

export const countRecords = (values: readonly SampledValue[]): number => values.reduce((sum, { count }) => sum + count, 0)

/** A leading zero byte is a schema id or a small integer, both of which occur beside other formats. */
export const isOtherBinary = ({ bytes, format, isEncodedText }: SampledValue): boolean =>
  bytes[0] !== 0 && !isEncodedText && !isTextName(format)

/** JSON and XML are text whatever else the topic contains. */
export const isMarkup = (bytes: Uint8Array): boolean =>
  /^\s*(?:(?:\[\s*)?\{\s*"|\[\s*"|<[?\w]{2})/.test(String.fromCharCode(...bytes.subarray(0, 16)))
