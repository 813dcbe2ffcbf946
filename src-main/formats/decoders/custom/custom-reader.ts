import { customNameOf } from '../../../contract/decoders.ts'
import type { DecodedPart } from '../../../contract/views/records.ts'
import { decodePart, decodeFormatted, decodePreview } from '../decode.ts'
import { DecodeError } from '../decoder.ts'
import type { DecodingChoice, Part, PartReader } from '../decoding.ts'
import type { RecordContext } from '../../log-record.ts'
import { type CustomDecoder, type CustomResult, createDecoderLookup, customDecoders } from './custom-decoder.ts'

const noDecoders = createDecoderLookup([], customDecoders())

/** Decodes keys or values with a custom decoder. If it fails, the row shows hex and the reason. `auto` reads the bytes that it returns. */
export function customReader(
  { topic, custom = noDecoders }: DecodingChoice,
  part: Part,
  chosen: string,
  auto: PartReader,
): PartReader {
  const name = customNameOf(chosen) ?? ''
  let found: CustomDecoder | undefined
  const decoder = () => (found ??= custom(name))
  const { outcome, decodeAhead } = cacheOutcomes((bytes, context) =>
    decoder().decode(bytes, { topic, part, headers: context?.headers ?? [] }),
  )
  const result = (bytes: Uint8Array, context: RecordContext | undefined): CustomResult => {
    const decoded = outcome(bytes, context)
    if (decoded instanceof DecodeError) throw decoded
    return decoded
  }
  const about = (bytes: Uint8Array) => ({ reason: `decoded by ${decoder().fileName}`, sizeBytes: bytes.length })
  return {
    framed(bytes, context) {
      const decoded = decodeAhead(bytes, context)
      return decoded instanceof DecodeError || decoded.kind !== 'bytes' ? undefined : decoded.bytes
    },
    spans: () => 'its fields cannot be located because a custom decoder reads it',
    isBinary: () => true,
    preview(bytes, context) {
      const decoded = outcome(bytes, context)
      if (decoded instanceof DecodeError) return { ...decodePreview(bytes, 'hex'), reason: decoded.message }
      const shown = decoded.kind === 'bytes' ? auto.preview(decoded.bytes, context) : decodePreview(decoded.bytes, decoded.kind)
      return { ...shown, ...about(bytes) }
    },
    whole(bytes, context): DecodedPart {
      const decoded = outcome(bytes, context)
      if (decoded instanceof DecodeError)
        return { ...decodePart(bytes, 'hex'), reason: decoded.message, text: null, truncated: false, failure: decoded.message }
      // The envelope inside the returned bytes is not the value's own.
      const { envelope: _innerEnvelope, ...inner } =
        decoded.kind === 'bytes' ? auto.whole(decoded.bytes, context) : decodePart(decoded.bytes, decoded.kind)
      const shown = { ...inner, ...about(bytes), alternatives: [] }
      const envelope = bytes.length === 0 ? undefined : decoder().envelope?.(bytes)
      // `encode` gets what `decode` returned, and bytes cannot be typed as JSON.
      return decoded.kind !== 'bytes' && canEncode(decoder()) ? { ...shown, encoder: name, ...(envelope && { envelope }) } : shown
    },
    text(bytes, context) {
      const decoded = result(bytes, context)
      return decoded.kind === 'bytes' ? auto.text(decoded.bytes, context) : decodeFormatted(decoded.bytes, decoded.kind)
    },
    compact(bytes, context) {
      const decoded = result(bytes, context)
      return decoded.kind === 'bytes' ? auto.compact(decoded.bytes, context) : Buffer.from(decoded.bytes).toString('utf8')
    },
    isUnreadable(bytes, context) {
      const decoded = outcome(bytes, context)
      return decoded instanceof DecodeError || (decoded.kind === 'bytes' && auto.isUnreadable(decoded.bytes, context))
    },
  }
}

/** Also false if the file no longer loads. */
function canEncode(decoder: CustomDecoder): boolean {
  try {
    return decoder.load().canEncode
  } catch {
    return false
  }
}

type Outcome = CustomResult | DecodeError

/**
 * Runs the decoder once for each value. A row, its columns and a search decode the same value in turn, and before that, all values of a
 * batch are decoded ahead to find their schema ids. As in every format, empty values are not decoded.
 */
function cacheOutcomes(decode: (bytes: Uint8Array, context: RecordContext | undefined) => CustomResult) {
  const ahead = new WeakMap<Uint8Array, Outcome>()
  let last: { readonly bytes: Uint8Array; readonly outcome: Outcome } | undefined
  const run = (bytes: Uint8Array, context: RecordContext | undefined): Outcome => {
    try {
      return bytes.length === 0 ? { kind: 'bytes', bytes } : decode(bytes, context)
    } catch (error) {
      if (error instanceof DecodeError) return error
      throw error
    }
  }
  const outcome = (bytes: Uint8Array, context: RecordContext | undefined): Outcome => {
    if (last?.bytes !== bytes) last = { bytes, outcome: ahead.get(bytes) ?? run(bytes, context) }
    ahead.delete(bytes)
    return last.outcome
  }
  const decodeAhead = (bytes: Uint8Array, context: RecordContext | undefined): Outcome => {
    const found = outcome(bytes, context)
    ahead.set(bytes, found)
    return found
  }
  return { outcome, decodeAhead }
}
