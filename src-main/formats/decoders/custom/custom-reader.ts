// Shows keys or values through a user's custom decoder, chosen as `custom:NAME`. That decoder returns JSON, text or bytes. Bytes are
// decoded further with automatic detection: for example, the user's code decrypts a value, and the result is Avro with a schema id.
import { customNameOf } from '../../../contract/decoders.ts'
import type { DecodedPart } from '../../../contract/views/records.ts'
import { decodePart, decodeFormatted, decodePreview } from '../decode.ts'
import { DecodeError } from '../decoder.ts'
import type { DecodingChoice, Part, PartReader } from '../decoding.ts'
import type { RecordContext } from '../../log-record.ts'
import { type CustomDecoder, type CustomResult, createDecoderLookup, customDecoders } from './custom-decoder.ts'

const emptyDecoderLookup = createDecoderLookup([], customDecoders())

/**
 * Decodes keys or values with the custom decoder that `chosen` names. If that decoder returns bytes, `autoReader` decodes them further.
 * If it fails, the table of records shows hex and the reason.
 */
export function customReader(
  { topic, custom: findCustomDecoder = emptyDecoderLookup }: DecodingChoice,
  part: Part,
  chosen: string,
  autoReader: PartReader,
): PartReader {
  const name = customNameOf(chosen) ?? ''
  let loadedDecoder: CustomDecoder | undefined
  const getDecoder = () => (loadedDecoder ??= findCustomDecoder(name))
  const { getOutcome, decodeAndKeep } = cacheOutcomes((bytes, context) =>
    getDecoder().decode(bytes, { topic, part, headers: context?.headers ?? [] }),
  )
  const decodeOrThrow = (bytes: Uint8Array, context: RecordContext | undefined): CustomResult => {
    const decoded = getOutcome(bytes, context)
    if (decoded instanceof DecodeError) throw decoded
    return decoded
  }
  const describeSource = (bytes: Uint8Array) => ({ reason: `decoded by ${getDecoder().fileName}`, sizeBytes: bytes.length })
  return {
    // Returns the bytes in which the caller looks for a schema id.
    preprocess(bytes, context) {
      const decoded = decodeAndKeep(bytes, context)
      return decoded instanceof DecodeError || decoded.kind !== 'bytes' ? undefined : decoded.bytes
    },
    // Returns the reason why there are no field positions.
    spans: () => 'its fields cannot be located because a custom decoder reads it',
    isBinary: () => true,
    preview(bytes, context) {
      const decoded = getOutcome(bytes, context)
      if (decoded instanceof DecodeError) return { ...decodePreview(bytes, 'hex'), reason: decoded.message }
      const preview =
        decoded.kind === 'bytes' ? autoReader.preview(decoded.bytes, context) : decodePreview(decoded.bytes, decoded.kind)
      return { ...preview, ...describeSource(bytes) }
    },
    // Returns the text and metadata for the detail view.
    whole(bytes, context): DecodedPart {
      const decoded = getOutcome(bytes, context)
      if (decoded instanceof DecodeError)
        return { ...decodePart(bytes, 'hex'), reason: decoded.message, text: null, truncated: false, failure: decoded.message }
      // An envelope (such as a schema id) in the decoder's output doesn't describe the stored value, so it is dropped.
      const { envelope: _innerEnvelope, ...content } =
        decoded.kind === 'bytes' ? autoReader.whole(decoded.bytes, context) : decodePart(decoded.bytes, decoded.kind)
      const decodedPart = { ...content, ...describeSource(bytes), alternatives: [] }
      const envelope = bytes.length === 0 ? undefined : getDecoder().envelope?.(bytes)
      // To save an edit, the user's `encode` needs what `decode` returned. If that was bytes, the edited text cannot be passed to it.
      const isEditable = decoded.kind !== 'bytes' && canEncode(getDecoder())
      return isEditable ? { ...decodedPart, encoder: name, ...(envelope && { envelope }) } : decodedPart
    },
    text(bytes, context) {
      const decoded = decodeOrThrow(bytes, context)
      return decoded.kind === 'bytes' ? autoReader.text(decoded.bytes, context) : decodeFormatted(decoded.bytes, decoded.kind)
    },
    compact(bytes, context) {
      const decoded = decodeOrThrow(bytes, context)
      return decoded.kind === 'bytes' ? autoReader.compact(decoded.bytes, context) : Buffer.from(decoded.bytes).toString('utf8')
    },
    isUnreadable(bytes, context) {
      const decoded = getOutcome(bytes, context)
      return decoded instanceof DecodeError || (decoded.kind === 'bytes' && autoReader.isUnreadable(decoded.bytes, context))
    },
  }
}

/** Whether the decoder can encode values. False if its file no longer loads. */
function canEncode(decoder: CustomDecoder): boolean {
  try {
    return decoder.load().canEncode
  } catch {
    return false
  }
}

type Outcome = CustomResult | DecodeError

/** Avoids running the user's decoder twice for the same value. Values are compared by identity, since callers pass the same array again. */
function cacheOutcomes(decode: (bytes: Uint8Array, context: RecordContext | undefined) => CustomResult) {
  // All values of a batch are first decoded to find their schema ids. Each outcome is kept here until it is requested again.
  const keptOutcomes = new WeakMap<Uint8Array, Outcome>()
  // The preview, the columns and a search then request the same value one after another.
  let last: { readonly bytes: Uint8Array; readonly outcome: Outcome } | undefined
  const run = (bytes: Uint8Array, context: RecordContext | undefined): Outcome => {
    try {
      // An empty value is shown as empty in every format, so the decoder is not called for it.
      return bytes.length === 0 ? { kind: 'bytes', bytes } : decode(bytes, context)
    } catch (error) {
      if (error instanceof DecodeError) return error
      throw error
    }
  }
  const getOutcome = (bytes: Uint8Array, context: RecordContext | undefined): Outcome => {
    if (last?.bytes !== bytes) last = { bytes, outcome: keptOutcomes.get(bytes) ?? run(bytes, context) }
    keptOutcomes.delete(bytes)
    return last.outcome
  }
  const decodeAndKeep = (bytes: Uint8Array, context: RecordContext | undefined): Outcome => {
    const outcome = getOutcome(bytes, context)
    keptOutcomes.set(bytes, outcome)
    return outcome
  }
  return { getOutcome, decodeAndKeep }
}
