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

/** A key of Kafka Streams, or the values in an outer join's store. */
export type Unwrapped = StreamsKey | Uint8Array[]

type Context = RecordContext | undefined

const toIso = (ms: number): string => new Date(ms).toISOString()

/** Returns an inner key or value as it would be shown on its own, and as JSON. Throws DecodeError. */
export function decodeInner(part: 'key' | 'value', bytes: Uint8Array, inner: InnerDecoding, context: Context) {
  const text = inner.compact(part, bytes, context)
  const { decoder } = inner.preview(part, bytes, context)
  if (decoder === 'hex' && inner.isBinary(part, bytes, context))
    return { text: bytesJson(bytes).slice(1, -1), json: bytesJson(bytes) }
  const mayBeJson = findDecoderInfo(decoder)?.isJson === true || /^(?:int|float)/.test(decoder)
  return { text, json: mayBeJson && isJson(text) ? minifyJson(text) : JSON.stringify(text) }
}

/** Throws DecodeError. */
export function formatAsJson(unwrapped: Unwrapped, inner: InnerDecoding, context: Context): string {
  if (Array.isArray(unwrapped)) return `[${unwrapped.map(it => decodeInner('value', it, inner, context).json).join(',')}]`
  const { layout, startMs, endMs, sequence, side } = unwrapped
  const times =
    layout === 'join-store' || layout === 'outer-join'
      ? { timestamp: toIso(startMs) }
      : { windowStart: toIso(startMs), windowEnd: endMs === undefined ? undefined : toIso(endMs) }
  const others = JSON.stringify({ ...times, sequence, side })
  return `{"key":${decodeInner('key', unwrapped.inner, inner, context).json},${others.slice(1)}`
}

export function formatPreview(unwrapped: Unwrapped, bytes: Uint8Array, inner: InnerDecoding, context: Context): Preview {
  const about = { decoder: 'streams', sizeBytes: bytes.length } as const
  if (Array.isArray(unwrapped)) {
    const previews = unwrapped.slice(0, valuesShownMax).map(it => inner.preview('value', it, context))
    const { text, truncated } = decodePreview(Buffer.from(`[${previews.map(it => it.text).join(', ')}]`), 'text')
    const isCut = truncated || unwrapped.length > valuesShownMax || previews.some(it => it.truncated)
    return { ...previews[0], ...about, text, truncated: isCut, reason: 'the unmatched values of an outer join' }
  }
  const preview = inner.preview('key', unwrapped.inner, context)
  const streamsKey = { ...unwrapped, inner: preview.truncated ? `${preview.text}…` : preview.text }
  const reason = `${streamsLayouts[unwrapped.layout]}${explainEnd(unwrapped)}; inner key: ${preview.reason}`
  const withTime = `${preview.text} ${formatKeyTime(streamsKey, toIso)}`
  // A truncated row is completed from the inspector's text.
  const truncated = preview.truncated || withTime.length > previewCharsMax
  return { ...preview, ...about, text: truncated ? preview.text : withTime, truncated, reason, streamsKey }
}

const valuesShownMax = 20

function explainEnd({ layout, endMs }: StreamsKey): string {
  if (layout !== 'windowed' && layout !== 'window-store') return ''
  return endMs === undefined ? ', without the end of its window' : ', whose end is the start plus the chosen size'
}

export function decodeWhole(unwrapped: Unwrapped, bytes: Uint8Array, inner: InnerDecoding, context: Context): DecodedPart {
  const { decoder, reason, sizeBytes, streamsKey } = formatPreview(unwrapped, bytes, inner, context)
  const about = { decoder, reason, sizeBytes, alternatives: [], ...(streamsKey && { streamsKey }) }
  try {
    return { ...decodePart(Buffer.from(formatAsJson(unwrapped, inner, context)), 'json'), ...about }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { ...about, text: null, truncated: false, language: 'plaintext', failure: error.message }
  }
}
