// Shows keys or values through a user's custom decoder, chosen as `custom:NAME`. That decoder returns JSON, text or bytes. Bytes are
// decoded further with automatic detection: for example, the user's code decrypts a value, and the result is Avro with a schema id.
// The *outcome* of running the user's decoder is either its result or a DecodeError. A `PartReader` presents a key or value in several
// forms: `preview` is one line for the table, `whole` is for the detail view, and `text` and `compact` are the full text.
import { customNameOf } from '../../../contract/decoders.ts'
import type { DecodedPart } from '../../../contract/views/records.ts'
import { decodePart, decodeFormatted, decodePreview } from '../decode.ts'
import { DecodeError } from '../decoder.ts'
import type { DecodingChoice, Part, PartReader } from '../decoding.ts'
import type { RecordContext } from '../../log-record.ts'
import { type CustomDecoder, type CustomResult, createDecoderLookup, customDecoders } from './custom-decoder.ts'
import { unknownSchema } from '../schemas/schema-identity.ts'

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
    // This is called first, so that the caller can find a schema id in the decoded bytes, and load that schema.
    preprocess(bytes, context) {
      const decoded = decodeAndKeep(bytes, context)
      return decoded instanceof DecodeError || decoded.kind !== 'bytes' ? undefined : decoded.bytes
    },
    identifySchema(bytes, context) {
      const decoded = getOutcome(bytes, context)
      if (decoded instanceof DecodeError) return unknownSchema
      if (decoded.kind === 'bytes') return autoReader.identifySchema(decoded.bytes, context)
      return decoded.identify?.() ?? autoReader.identifySchema(bytes, context)
    },
    // Other readers return the byte range of each field here. This one can only return the reason why it has none.
    spans: () => 'its fields cannot be located because a custom decoder reads it',
    // The decoded text is never just the stored bytes read as UTF-8.
    isBinary: () => true,
    preview(bytes, context) {
      const decoded = getOutcome(bytes, context)
      if (decoded instanceof DecodeError) return { ...decodePreview(bytes, 'hex'), reason: decoded.message }
      const preview =
        decoded.kind === 'bytes' ? autoReader.preview(decoded.bytes, context) : decodePreview(decoded.bytes, decoded.kind)
      return { ...preview, ...describeSource(bytes) }
    },
    whole(bytes, context): DecodedPart {
      const decoded = getOutcome(bytes, context)
      if (decoded instanceof DecodeError)
        return { ...decodePart(bytes, 'hex'), reason: decoded.message, text: null, truncated: false, failure: decoded.message }
      // An envelope says how a stored value names its schema, so that an edit can be saved in the same way. One that is found in the
      // decoder's output does not describe the stored value, so it is dropped. Only the custom decoder knows the real one.
      const { envelope: _innerEnvelope, ...content } =
        decoded.kind === 'bytes' ? autoReader.whole(decoded.bytes, context) : decodePart(decoded.bytes, decoded.kind)
      const decodedPart = { ...content, ...describeSource(bytes), alternatives: [] }
      const storedEnvelope = bytes.length === 0 ? undefined : getDecoder().envelope?.(bytes)
      // An edit is saved with the user's `encode`, which expects the kind of data that `decode` returned. The user edits text, so that
      // does not work if `decode` returned bytes.
      const isEditable = decoded.kind !== 'bytes' && canEncode(getDecoder())
      return isEditable ? { ...decodedPart, encoder: name, ...(storedEnvelope && { envelope: storedEnvelope }) } : decodedPart
    },
    text(bytes, context) {
      const decoded = decodeOrThrow(bytes, context)
      return decoded.kind === 'bytes' ? autoReader.text(decoded.bytes, context) : decodeFormatted(decoded.bytes, decoded.kind)
    },
    compact(bytes, context) {
      const decoded = decodeOrThrow(bytes, context)
      return decoded.kind === 'bytes' ? autoReader.compact(decoded.bytes, context) : Buffer.from(decoded.bytes).toString('utf8')
    },
    isHexDump: () => false,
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
  // First, `decodeAndKeep` is called for all values of a batch, to find their schema ids. Each outcome waits here for its next use.
  const keptOutcomes = new WeakMap<Uint8Array, Outcome>()
  // Later, `getOutcome` is called several times in a row for each value: for its preview, its columns and a search.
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
