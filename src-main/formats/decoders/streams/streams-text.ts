// Formats data that Kafka Streams has wrapped, such as a windowed key. The *inner* key or value is what the application serialized, and
// Streams adds window times or a sequence number to it. The *layout* names which of these additions a key has.
// Example: a windowed key becomes `{"key":"alice","windowStart":"2026-01-01T00:00:00.000Z"}`.
import { findDecoderInfo, streamsLayouts } from '../../../contract/decoders.ts'
import { previewCharsMax } from '../../../contract/limits.ts'
import { isJson, minifyJson } from '../../../shared/json/json-scanner.ts'
import { formatKeyTime } from '../../../shared/wording/streams-key-text.ts'
import type { DecodedPart, Preview } from '../../../contract/views/records.ts'
import { decodePart, decodePreview } from '../decode.ts'
import { DecodeError } from '../decoder.ts'
import type { InnerDecoding } from '../decoding.ts'
import type { RecordContext } from '../../log-record.ts'
import { bytesJson } from '../value-text.ts'
import type { StreamsKey } from './streams-key.ts'

/** A key split into its inner key and the additions. Or an array: the inner values in one record of an outer join's store. */
export type Unwrapped = StreamsKey | Uint8Array[]

type Context = RecordContext | undefined

const valuesShownMax = 20

const toIso = (ms: number): string => new Date(ms).toISOString()

/** Returns an inner key or value as it would be shown on its own, and as JSON. Throws DecodeError. */
export function decodeInner(part: 'key' | 'value', bytes: Uint8Array, innerDecoding: InnerDecoding, context: Context) {
  const text = innerDecoding.compact(part, bytes, context)
  const { decoder } = innerDecoding.preview(part, bytes, context)
  if (decoder === 'hex' && innerDecoding.isBinary(part, bytes, context))
    // The text is the JSON string without its quotes.
    return { text: bytesJson(bytes).slice(1, -1), json: bytesJson(bytes) }
  const mayBeJson = findDecoderInfo(decoder)?.isJson === true || /^(?:int|float)/.test(decoder)
  return { text, json: mayBeJson && isJson(text) ? minifyJson(text) : JSON.stringify(text) }
}

/** Returns a JSON object for a key, and a JSON array for values. Throws DecodeError. */
export function formatAsJson(unwrapped: Unwrapped, innerDecoding: InnerDecoding, context: Context): string {
  if (Array.isArray(unwrapped)) return `[${unwrapped.map(it => decodeInner('value', it, innerDecoding, context).json).join(',')}]`
  const { layout, startMs, endMs, sequence, side } = unwrapped
  const times =
    layout === 'join-store' || layout === 'outer-join'
      ? { timestamp: toIso(startMs) }
      : { windowStart: toIso(startMs), windowEnd: endMs === undefined ? undefined : toIso(endMs) }
  const otherFieldsJson = JSON.stringify({ ...times, sequence, side })
  // The inner key is already JSON, so it is spliced in as text. `slice(1)` drops the opening brace of the other fields.
  return `{"key":${decodeInner('key', unwrapped.inner, innerDecoding, context).json},${otherFieldsJson.slice(1)}`
}

/** Builds the short text for a table row. Its `reason` tells the user how the bytes were interpreted. */
export function formatPreview(unwrapped: Unwrapped, bytes: Uint8Array, innerDecoding: InnerDecoding, context: Context): Preview {
  const commonFields = { decoder: 'streams', sizeBytes: bytes.length } as const
  if (Array.isArray(unwrapped)) {
    const previews = unwrapped.slice(0, valuesShownMax).map(it => innerDecoding.preview('value', it, context))
    const { text, truncated } = decodePreview(Buffer.from(`[${previews.map(it => it.text).join(', ')}]`), 'text')
    const isTruncated = truncated || unwrapped.length > valuesShownMax || previews.some(it => it.truncated)
    return { ...previews[0], ...commonFields, text, truncated: isTruncated, reason: 'the unmatched values of an outer join' }
  }
  const preview = innerDecoding.preview('key', unwrapped.inner, context)
  const streamsKey = { ...unwrapped, inner: preview.truncated ? `${preview.text}…` : preview.text }
  const reason = `${streamsLayouts[unwrapped.layout]}${explainWindowEnd(unwrapped)}; inner key: ${preview.reason}`
  const withTime = `${preview.text} ${formatKeyTime(streamsKey, toIso)}`
  // If the text is too long, the preview omits the time and is marked as truncated. The UI then gets the full text from `decodeWhole`.
  const truncated = preview.truncated || withTime.length > previewCharsMax
  return { ...preview, ...commonFields, text: truncated ? preview.text : withTime, truncated, reason, streamsKey }
}

function explainWindowEnd({ layout, endMs }: StreamsKey): string {
  if (layout !== 'windowed' && layout !== 'window-store') return ''
  return endMs === undefined ? ', without the end of its window' : ', whose end is the start plus the chosen size'
}

/** Builds the full text for the record inspector. */
export function decodeWhole(
  unwrapped: Unwrapped,
  bytes: Uint8Array,
  innerDecoding: InnerDecoding,
  context: Context,
): DecodedPart {
  const { decoder, reason, sizeBytes, streamsKey } = formatPreview(unwrapped, bytes, innerDecoding, context)
  const commonFields = { decoder, reason, sizeBytes, alternatives: [], ...(streamsKey && { streamsKey }) }
  try {
    return { ...decodePart(Buffer.from(formatAsJson(unwrapped, innerDecoding, context)), 'json'), ...commonFields }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { ...commonFields, text: null, truncated: false, language: 'plaintext', failure: error.message }
  }
}
