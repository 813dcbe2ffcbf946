// Turns the bytes of one key, value or header into text, with the chosen decoder or with the first one that recognises the bytes.
// There are several forms of output: a one-line preview for a row of the records table, the detail view, and the full text.
// `topicDecoders` are decoders for this topic only, such as those of its schemas. They are tried before the general ones.
// `guardDecoder` turns any error of a decoder into a DecodeError, so that a bug affects only one value.
import { detailCharsMax, previewCharsMax } from '../../contract/limits.ts'
import { findDecoderInfo, decoders, type DecoderName } from '../../contract/decoders.ts'
import { otherEncodings, type TextEncoding } from '../../contract/text-encodings.ts'
import type { DecodedPart, Preview } from '../../contract/views/records.ts'
import { avroContainer } from './avro/avro-container.ts'
import { float32, float64Decoder, hex, int16Decoder, int32Decoder, int64Decoder, uuidDecoder } from './binary.ts'
import { bson } from './binary-json/bson.ts'
import { cbor } from './binary-json/cbor.ts'
import { DecodeError, detectLanguage, type Decoder } from './decoder.ts'
import { connectDecoder } from './connect.ts'
import { encodedText } from './encoded-text.ts'
import { describeSchemaUse, guardDecoder, previewOrHex, tryRecognise } from './guarded-decoding.ts'
import { json } from './json.ts'
import { messagePack } from './binary-json/message-pack.ts'
import type { FieldPositions } from './spans/field-spans.ts'
import { locateJsonFields, locatedBytesMax } from './spans/span-tree.ts'
import { protobufTree } from './protobuf/protobuf-tree.ts'
import { readText, textWithSeparators, textDecoder, xml } from './text.ts'

/** The name of a decoder, the decoder itself, or automatic choice. */
export type DecoderOrName = DecoderName | 'auto' | Decoder

/** The excluded names are not fixed decoders: they depend on the topic or on a text encoding, or stand for an empty value. */
const schemalessDecoders: Readonly<
  Record<Exclude<DecoderName, 'empty' | 'internal' | 'streams' | 'subject' | TextEncoding>, Decoder>
> = {
  json,
  xml,
  text: textDecoder,
  avro: avroContainer,
  bson,
  cbor,
  msgpack: messagePack,
  uuid: uuidDecoder,
  float32,
  float64: float64Decoder,
  int16: int16Decoder,
  int32: int32Decoder,
  int64: int64Decoder,
  protobuf: protobufTree,
  connect: connectDecoder,
  hex,
}
const decodersByName: ReadonlyMap<string, Decoder> = new Map([
  ...Object.entries(schemalessDecoders),
  ...otherEncodings.map(name => [name, encodedText(name)] as const),
])

/**
 * The first decoder that recognises the bytes is used. The order is that of the imported list `decoders`, with hex as the final fallback.
 * `textWithSeparators` is inserted just before hex: it accepts text with control characters, so it must come after the binary formats.
 */
const detectionOrder: readonly Decoder[] = decoders.flatMap(({ name }) =>
  name === 'hex' ? [textWithSeparators, hex] : (decodersByName.get(name) ?? []),
)

interface SelectedDecoder {
  readonly decoder: Decoder
  /** Why this decoder is used, shown to the user. */
  readonly reason: string
}

/** The `isWhole` argument for bytes that are the entire value, and not only its start. */
const wholeValue = true

/** Returns the chosen decoder. If the choice is `auto`, or names a decoder that this topic lacks, the format is detected. */
function chooseDecoder(
  bytes: Uint8Array,
  isWhole: boolean,
  choice: DecoderOrName,
  topicDecoders: readonly Decoder[],
): SelectedDecoder {
  const chosen =
    typeof choice === 'object' ? choice : (topicDecoders.find(decoder => decoder.name === choice) ?? decodersByName.get(choice))
  if (chosen !== undefined) return { decoder: chosen, reason: 'chosen for this topic' }
  for (const decoder of [...topicDecoders, ...detectionOrder]) {
    const reason = tryRecognise(decoder, bytes, isWhole)
    if (reason !== undefined) return { decoder, reason }
  }
  return { decoder: hex, reason: 'binary data' }
}

/** A preview usually decodes only this many bytes: enough to detect the format, and to fill the cell even in hex. */
const previewBytes = 2_048
/** Binary formats can only be decoded whole. A preview does that for values up to this size. */
const wholePreviewBytesMax = 65_536

/** Decodes the value, or only its start, into one line for a row. */
export function decodePreview(bytes: Uint8Array, choice: DecoderOrName, topicDecoders: readonly Decoder[] = []): Preview {
  if (bytes.length === 0) return { text: '', truncated: false, decoder: 'empty', reason: 'no bytes', sizeBytes: 0 }
  const { bytesToDecode, isWhole, decoder, reason } = chooseForPreview(bytes, choice, topicDecoders)
  const { text, usedDecoder, problem } = previewOrHex(decoder, bytesToDecode, isWhole)
  const truncated = !isWhole || text.length > previewCharsMax
  const isCollapsed = !truncated && usedDecoder.name === 'text' && /[^\S ]| {2}|^ | $/.test(readText(bytes, true) ?? '')
  return {
    text: truncate(text, previewCharsMax),
    ...(isCollapsed && { isCollapsed }),
    truncated,
    decoder: usedDecoder.name,
    reason: problem ?? reason,
    sizeBytes: bytes.length,
  }
}

/**
 * Returns the decoder for a preview, and the bytes to pass to it. The first bytes are enough to recognise text formats. All other
 * formats need the whole value, so the choice is repeated with all bytes unless there are too many.
 */
function chooseForPreview(bytes: Uint8Array, choice: DecoderOrName, topicDecoders: readonly Decoder[]) {
  const isSmall = bytes.length <= previewBytes
  const start = isSmall ? bytes : bytes.subarray(0, previewBytes)
  const choiceFromStart = { bytesToDecode: start, isWhole: isSmall, ...chooseDecoder(start, isSmall, choice, topicDecoders) }
  const isText = ['json', 'xml', 'text'].includes(choiceFromStart.decoder.name)
  if (isSmall || isText || bytes.length > wholePreviewBytesMax) return choiceFromStart
  return { bytesToDecode: bytes, isWhole: true, ...chooseDecoder(bytes, wholeValue, choice, topicDecoders) }
}

/** The decoder that is chosen automatically. */
export const detectDecoder = (bytes: Uint8Array, topicDecoders: readonly Decoder[] = []): DecoderName =>
  bytes.length === 0 ? 'empty' : chooseForPreview(bytes, 'auto', topicDecoders).decoder.name

/** Decodes the whole value, formatted for reading. `text` is cut to `detailCharsMax`; `decodeFormatted` returns all of it. */
export function decodePart(bytes: Uint8Array, choice: DecoderOrName, topicDecoders: readonly Decoder[] = []): DecodedPart {
  const sizeBytes = bytes.length
  const alternatives = listAlternatives(bytes, topicDecoders)
  if (sizeBytes === 0)
    return {
      decoder: 'empty',
      reason: 'no bytes',
      sizeBytes,
      text: '',
      truncated: false,
      language: 'plaintext',
      failure: null,
      alternatives,
    }
  const { decoder, reason } = chooseDecoder(bytes, wholeValue, choice, topicDecoders)
  return {
    decoder: decoder.name,
    reason,
    sizeBytes,
    language: detectLanguage(decoder, bytes),
    alternatives,
    ...(decoder.schema === undefined ? {} : { schema: decoder.schema }),
    ...describeSchemaUse(decoder, bytes),
    ...decodeAndValidate(decoder, bytes),
  }
}

/** Returns the text for the detail view, any violation of the schema, and the Protobuf message type. Malformed bytes give a `failure`. */
function decodeAndValidate(decoder: Decoder, bytes: Uint8Array) {
  try {
    // One character more than is shown reveals whether the text is truncated.
    const text = guardDecoder(decoder, () => decoder.decodeStart?.(bytes, detailCharsMax + 1) ?? decoder.decode(bytes))
    const schemaViolation = guardDecoder(decoder, () => decoder.check?.(bytes))
    const messageType = guardDecoder(decoder, () => decoder.message?.(bytes))
    return {
      text: truncate(text, detailCharsMax),
      truncated: text.length > detailCharsMax,
      failure: null,
      ...schemaViolation,
      ...(messageType === undefined ? {} : { message: messageType }),
    }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { text: null, truncated: false, failure: error.message }
  }
}

/** The whole text, formatted for reading. Throws DecodeError. */
export function decodeFormatted(bytes: Uint8Array, choice: DecoderOrName, topicDecoders: readonly Decoder[] = []): string {
  if (bytes.length === 0) return ''
  const { decoder } = chooseDecoder(bytes, wholeValue, choice, topicDecoders)
  return guardDecoder(decoder, () => decoder.decode(bytes))
}

/** Whether `decodeFormatted` would return a hex dump. */
export const isHexDump = (bytes: Uint8Array, choice: DecoderOrName, topicDecoders: readonly Decoder[]): boolean =>
  chooseDecoder(bytes, wholeValue, choice, topicDecoders).decoder === hex

/** The whole text in compact form. Throws DecodeError. */
export function decodeCompact(bytes: Uint8Array, choice: DecoderOrName, topicDecoders: readonly Decoder[] = []): string {
  if (bytes.length === 0) return ''
  const { decoder } = chooseDecoder(bytes, wholeValue, choice, topicDecoders)
  return guardDecoder(decoder, () => (decoder.compact ?? decoder.decode)(bytes))
}

/**
 * Locates each field, both in the decoded text and in the raw bytes. A *span* is the range of characters or bytes that one field occupies.
 * If the fields cannot be located, this returns the reason as a string. Throws DecodeError.
 */
export function partSpans(
  bytes: Uint8Array,
  choice: DecoderOrName,
  topicDecoders: readonly Decoder[] = [],
): FieldPositions | string {
  if (bytes.length === 0) return 'it is empty'
  if (bytes.length > locatedBytesMax) return `fields are only located in values of up to ${locatedBytesMax / 1_048_576} MiB`
  const { decoder } = chooseDecoder(bytes, wholeValue, choice, topicDecoders)
  const byteSpans = guardDecoder(decoder, () => decoder.spans?.(bytes))
  if (byteSpans !== undefined) {
    const text = guardDecoder(decoder, () => decoder.decode(bytes))
    // The byte spans count from the start of the value, so no prefix is `skipped`.
    return { characters: locateJsonFields(text), bytes: byteSpans, skipped: 0 }
  }
  if (detectLanguage(decoder, bytes) !== 'json') return 'it has no fields'
  // The text is JSON, but the decoder cannot map it to the bytes. That happens with compressed Avro, and with encodings such as UTF-16.
  const isCompressed = decoder.name === 'avro' && decoder.layout?.(bytes)?.format !== 'avro-json'
  return `its fields cannot be located because it is ${isCompressed ? 'compressed' : 'in another encoding'}`
}

/** Lists the decoders that the user may switch to, the topic's own first. A decoder such as int32 is listed only if the size fits. */
function listAlternatives(bytes: Uint8Array, topicDecoders: readonly Decoder[]): DecoderName[] {
  const acceptsSize = ({ name }: Decoder) => {
    const fixedSize = findDecoderInfo(name)?.sizeBytes
    return fixedSize === undefined || fixedSize === bytes.length
  }
  const decodersForSize = detectionOrder.filter(acceptsSize)
  return [...new Set([...topicDecoders, ...decodersForSize].map(({ name }) => name))]
}

/** Never splits a surrogate pair. */
function truncate(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text
  const last = text.charCodeAt(charsMax - 1)
  const endsWithHighSurrogate = last >= 0xd800 && last <= 0xdbff
  return text.slice(0, endsWithHighSurrogate ? charsMax - 1 : charsMax)
}
