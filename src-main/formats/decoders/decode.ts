import { detailCharsMax, previewCharsMax } from '../../contract/limits.ts'
import { findDecoderInfo, decoders, type DecoderName } from '../../contract/decoders.ts'
import { otherEncodings, type TextEncoding } from '../../shared/text/decode-text.ts'
import type { DecodedPart, Preview } from '../../contract/views/records.ts'
import { avroContainer } from './avro/avro-container.ts'
import { float32, float64Decoder, hex, int16Decoder, int32Decoder, int64Decoder, uuidDecoder } from './binary.ts'
import { bson } from './bson.ts'
import { cbor } from './cbor.ts'
import { DecodeError, detectLanguage, type Decoder } from './decoder.ts'
import { connectDecoder } from './connect.ts'
import { encodedText } from './encoded-text.ts'
import { json } from './json.ts'
import { messagePack } from './message-pack.ts'
import type { PartSpans } from './spans/field-spans.ts'
import { locateJsonFields, locatedBytesMax } from './spans/span-tree.ts'
import { protobufTree } from './protobuf/protobuf-tree.ts'
import { separatedText, textDecoder, xml } from './text.ts'

/** The name of a decoder, the decoder itself, or automatic choice. */
export type DecoderChoice = DecoderName | 'auto' | Decoder

/** The decoders that need no schema. */
const formats: Readonly<Record<Exclude<DecoderName, 'empty' | 'internal' | 'streams' | 'subject' | TextEncoding>, Decoder>> = {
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
const byName: ReadonlyMap<string, Decoder> = new Map([
  ...Object.entries(formats),
  ...otherEncodings.map(name => [name, encodedText(name)] as const),
])

/** The first decoder that recognises the bytes is used; hex recognises all bytes. */
const detectionOrder: readonly Decoder[] = decoders.flatMap(({ name }) =>
  name === 'hex' ? [separatedText, hex] : (byName.get(name) ?? []),
)

/** A row decodes this many bytes: enough to detect the format, and to fill the cell even in hex. */
const previewBytes = 2_048
/** Binary formats can only be decoded whole, which a row does up to this size. */
const wholePreviewBytes = 65_536

/** `extra` has decoders for this topic only, which are tried before the others. */
export function decodePreview(bytes: Uint8Array, choice: DecoderChoice, extra: readonly Decoder[] = []): Preview {
  if (bytes.length === 0) return { text: '', truncated: false, decoder: 'empty', reason: 'no bytes', sizeBytes: 0 }
  const { head, isWhole, decoder, reason } = chooseForRow(bytes, choice, extra)
  const { text, shown, problem } = previewText(decoder, head, isWhole)
  const truncated = !isWhole || text.length > previewCharsMax
  return {
    text: truncate(text, previewCharsMax),
    truncated,
    decoder: shown.name,
    reason: problem ?? reason,
    sizeBytes: bytes.length,
  }
}

/** The first bytes are enough to recognise text formats; all others need the whole value. */
function chooseForRow(bytes: Uint8Array, choice: DecoderChoice, extra: readonly Decoder[]) {
  const isSmall = bytes.length <= previewBytes
  const start = isSmall ? bytes : bytes.subarray(0, previewBytes)
  const first = { head: start, isWhole: isSmall, ...choose(start, isSmall, choice, extra) }
  const isText = ['json', 'xml', 'text'].includes(first.decoder.name)
  if (isSmall || isText || bytes.length > wholePreviewBytes) return first
  return { head: bytes, isWhole: true, ...choose(bytes, true, choice, extra) }
}

/** Decodes the whole value, formatted for reading. `text` is cut to `detailCharsMax`; `decodeFormatted` returns all of it. */
export function decodePart(bytes: Uint8Array, choice: DecoderChoice, extra: readonly Decoder[] = []): DecodedPart {
  const sizeBytes = bytes.length
  const alternatives = listAlternatives(bytes, extra)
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
  const { decoder, reason } = choose(bytes, true, choice, extra)
  const summary = {
    decoder: decoder.name,
    reason,
    sizeBytes,
    language: detectLanguage(decoder, bytes),
    alternatives,
    ...(decoder.schema === undefined ? {} : { schema: decoder.schema }),
    ...describeSchemaUse(decoder, bytes),
  }
  try {
    const text = guardDecoder(decoder, () => decoder.decodeStart?.(bytes, detailCharsMax + 1) ?? decoder.decode(bytes))
    const check = guardDecoder(decoder, () => decoder.check?.(bytes))
    const message = guardDecoder(decoder, () => decoder.message?.(bytes))
    return {
      ...summary,
      text: truncate(text, detailCharsMax),
      truncated: text.length > detailCharsMax,
      failure: null,
      ...check,
      ...(message === undefined ? {} : { message }),
    }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { ...summary, text: null, truncated: false, failure: error.message }
  }
}

/** Leaves out what a malformed value does not reveal. Decoding then reports the error. */
function describeSchemaUse(decoder: Decoder, bytes: Uint8Array): Pick<DecodedPart, 'envelope' | 'schemaGuess'> {
  try {
    const envelope = decoder.envelope?.(bytes)
    const schemaGuess = decoder.describeGuess?.(bytes)
    return { ...(envelope && { envelope }), ...(schemaGuess && { schemaGuess }) }
  } catch {
    return {}
  }
}

/** The whole text, formatted for reading. Throws DecodeError. */
export function decodeFormatted(bytes: Uint8Array, choice: DecoderChoice, extra: readonly Decoder[] = []): string {
  if (bytes.length === 0) return ''
  const { decoder } = choose(bytes, true, choice, extra)
  return guardDecoder(decoder, () => decoder.decode(bytes))
}

/** The whole text in compact form. Throws DecodeError. */
export function decodeCompact(bytes: Uint8Array, choice: DecoderChoice, extra: readonly Decoder[] = []): string {
  if (bytes.length === 0) return ''
  const { decoder } = choose(bytes, true, choice, extra)
  return guardDecoder(decoder, () => (decoder.compact ?? decoder.decode)(bytes))
}

/** Where each field is in the text and in the bytes, or the reason why this is not known. Throws DecodeError. */
export function partSpans(bytes: Uint8Array, choice: DecoderChoice, extra: readonly Decoder[] = []): PartSpans | string {
  if (bytes.length === 0) return 'it is empty'
  if (bytes.length > locatedBytesMax) return `fields are only located in values of up to ${locatedBytesMax / 1_048_576} MiB`
  const { decoder } = choose(bytes, true, choice, extra)
  const byteSpans = guardDecoder(decoder, () => decoder.spans?.(bytes))
  if (byteSpans !== undefined) {
    const text = guardDecoder(decoder, () => decoder.decode(bytes))
    return { characters: locateJsonFields(text), bytes: byteSpans, skipped: 0 }
  }
  if (detectLanguage(decoder, bytes) !== 'json') return 'it has no fields'
  return `its fields cannot be located because it is ${decoder.name === 'avro' ? 'compressed' : 'in another encoding'}`
}

/** The decoder that is chosen automatically. */
export const detectDecoder = (bytes: Uint8Array, extra: readonly Decoder[] = []): DecoderName =>
  bytes.length === 0 ? 'empty' : chooseForRow(bytes, 'auto', extra).decoder.name

function choose(
  bytes: Uint8Array,
  isWhole: boolean,
  choice: DecoderChoice,
  extra: readonly Decoder[],
): { decoder: Decoder; reason: string } {
  const chosen = typeof choice === 'object' ? choice : (extra.find(decoder => decoder.name === choice) ?? byName.get(choice))
  if (chosen !== undefined) return { decoder: chosen, reason: 'chosen for this topic' }
  for (const decoder of [...extra, ...detectionOrder]) {
    const reason = tryRecognise(decoder, bytes, isWhole)
    if (reason !== undefined) return { decoder, reason }
  }
  return { decoder: hex, reason: 'binary data' }
}

/** A bug in a decoder becomes an error of this one value, as if its bytes were malformed, so that other records are still shown. */
function guardDecoder<T>(decoder: Decoder, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw error instanceof DecodeError ? error : new DecodeError(describeFailure(decoder, error))
  }
}

const describeFailure = ({ name }: Decoder, error: unknown): string =>
  `the ${name} decoder failed: ${error instanceof Error ? error.message : String(error)}`

/** A decoder that throws here does not recognise the bytes, and the next one is tried. */
function tryRecognise(decoder: Decoder, bytes: Uint8Array, isWhole: boolean): string | undefined {
  try {
    return decoder.recognise(bytes, isWhole)
  } catch {
    return undefined
  }
}

interface PreviewText {
  readonly text: string
  readonly shown: Decoder
  readonly problem: string | undefined
}

/** If the decoder fails, the bytes are shown in hex, so that a row always shows something. */
function previewText(decoder: Decoder, head: Uint8Array, isWhole: boolean): PreviewText {
  try {
    return { text: decoder.preview(head, isWhole), shown: decoder, problem: undefined }
  } catch (error) {
    const problem = error instanceof DecodeError ? 'does not match the chosen format' : describeFailure(decoder, error)
    return { text: hex.preview(head, isWhole), shown: hex, problem }
  }
}

/** The topic's own decoders come first. */
function listAlternatives(bytes: Uint8Array, extra: readonly Decoder[]): DecoderName[] {
  const suited = detectionOrder.filter(({ name }) => (findDecoderInfo(name)?.sizeBytes ?? bytes.length) === bytes.length)
  return [...new Set([...extra, ...suited].map(({ name }) => name))]
}

/** Never splits a surrogate pair. */
function truncate(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text
  const last = text.charCodeAt(charsMax - 1)
  return text.slice(0, last >= 0xd800 && last <= 0xdbff ? charsMax - 1 : charsMax)
}
