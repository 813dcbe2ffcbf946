// Creates the reader for the keys, values or headers (the "parts") of a topic's records, according to the user's choice:
// - `auto`, a decoder such as `int64`, or `schema:NAME` from the schema folder: a single decoder reads the bytes.
// - `custom:NAME`: the user's own code reads them.
// - A chain such as `base64>gunzip>json`: the steps convert the bytes, and the final decoder reads the result.
import { TextDecoder } from 'node:util'
import { otherEncodings } from '../../shared/text/decode-text.ts'
import type { DecodedPart, Preview } from '../../contract/views/records.ts'
import { isChain, parseChain } from './chain.ts'
import { createChainReader } from './chain-reader.ts'
import { decodeCompact, decodePart, decodeFormatted, detectDecoder, partSpans, decodePreview } from './decode.ts'
import type { DecoderChoice } from './decode.ts'
import { hex } from './binary.ts'
import { withConnectTypes } from './connect-avro.ts'
import { DecodeError, type Decoder } from './decoder.ts'
import { hasInternalDecoder } from './internal-topics.ts'
import { openBrace, openBracket } from '../json/json-bytes.ts'
import type { RecordContext } from '../log-record.ts'
import type { LocalSchemas } from './schemas/local-schemas.ts'
import { customReader } from './custom/custom-reader.ts'
import { findSchemaDecoders, isNamedInHeaders } from './schemas/find-decoders.ts'
import { withTextHeaders } from './schemas/framings.ts'
import type { RegistryHints } from './registry-hints.ts'
import { declaredAvro, declaresAvro } from './topic-format/declared-avro.ts'
import type { SampledFormat } from './topic-format/topic-format.ts'
import type { ChosenDecoder, DecodingChoice, Part, PartReader } from './decoding.ts'

/**
 * `choice` has the topic, the decoders that the user has chosen for it, and the available schemas. `sampledFormat` is the format that was
 * guessed from a sample of the topic's records. It is passed only if the user left the decoder at `auto`.
 */
export function createPartReader(
  choice: DecodingChoice,
  part: Part,
  registryHints: RegistryHints | undefined,
  sampledFormat?: SampledFormat,
): PartReader {
  const chosen = part === 'header' ? 'auto' : choice[part]
  if (sampledFormat !== undefined) return createSingleReader({ choice, part, chosen: 'auto', registryHints, sampledFormat })
  if (!isChain(chosen)) return createFinalReader(choice, part, chosen, registryHints)
  const { steps, last } = parseChain<SingleDecoder>(chosen)
  return createChainReader(createFinalReader(choice, part, last, registryHints), steps)
}

type SingleDecoder = Exclude<ChosenDecoder, `${string}>${string}`>

const isCustom = (chosen: string): chosen is `custom:${string}` => chosen.startsWith('custom:')

/** The reader for the final decoder of a chain, or for a choice without a chain. */
const createFinalReader = (
  choice: DecodingChoice,
  part: Part,
  chosen: SingleDecoder,
  registryHints: RegistryHints | undefined,
): PartReader => {
  if (!isCustom(chosen)) return createSingleReader({ choice, part, chosen, registryHints })
  const builtInReader = createSingleReader({ choice, part, chosen: 'auto', registryHints })
  return customReader(choice, part, chosen, builtInReader)
}

interface ReaderOptions {
  readonly choice: DecodingChoice
  readonly part: Part
  readonly chosen: Exclude<SingleDecoder, `custom:${string}`>
  /** Collects warnings to the user about doubtful schemas. Also holds the schemas of the topic's `subject`. Undefined for headers. */
  readonly registryHints: RegistryHints | undefined
  readonly sampledFormat?: SampledFormat
}

/**
 * Reads with a single decoder, chosen or detected: neither a chain nor a custom decoder. A reader returns a value in several forms:
 * - `preview`: one line for a table;
 * - `text`: the whole text, formatted for reading, and `compact`: the same without formatting;
 * - `whole`: the whole text with its metadata;
 * - `spans`: which bytes each field comes from.
 * A value `isBinary` unless it is simply shown as UTF-8 text. It `isUnreadable` if an export has to keep its bytes instead of its text.
 */
function createSingleReader(options: ReaderOptions): PartReader {
  // An internal topic, such as __consumer_offsets, always has a binary format.
  const isInternalTopic = hasInternalDecoder(options.choice.topic)
  const isText = (bytes: Uint8Array, context: RecordContext | undefined) =>
    !isInternalTopic && !hasSchemaOrGuess(options, bytes, context) && isTextFormat(bytes, resolveDecoder(options))
  return {
    // Only a chain converts the bytes before they are decoded.
    preprocess: bytes => bytes,
    preview: (bytes, context) =>
      withHint(options, decodePreview(bytes, resolveDecoder(options), listTopicDecoders(options, bytes, context))),
    whole: (bytes, context) =>
      completeEnvelope(options, decodePart(bytes, resolveDecoder(options), listTopicDecoders(options, bytes, context)), context),
    text: (bytes, context) => decodeFormatted(bytes, resolveDecoder(options), listTopicDecoders(options, bytes, context)),
    spans: (bytes, context) => partSpans(bytes, resolveDecoder(options), listTopicDecoders(options, bytes, context)),
    compact(bytes, context) {
      if (isText(bytes, context)) return utf8.decode(bytes)
      return decodeCompact(bytes, resolveDecoder(options), listTopicDecoders(options, bytes, context))
    },
    isBinary: (bytes, context) => !isText(bytes, context),
    isUnreadable: (bytes, context) =>
      !isText(bytes, context) && (isLossyGuess(options, bytes, context) || isShownAsHex(options, bytes, context)),
  }
}

/** Looks up a choice such as `schema:Order` in the schema folder. This runs for each value, because the folder may change. */
const resolveDecoder = ({ choice, chosen }: ReaderOptions): DecoderChoice =>
  isLocalSchema(chosen) ? findLocalSchemaDecoder(choice.local, chosen.slice('schema:'.length)) : chosen

/** The decoders to try before the general ones: those of schemas, and those guessed from the topic's sample. */
function listTopicDecoders(options: ReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): readonly Decoder[] {
  const { choice, part, chosen, registryHints, sampledFormat } = options
  // `subject` reads Avro without a schema id, using the topic's subject in the registry.
  if (chosen === 'subject' && registryHints !== undefined) return [registryHints.subject.findDecoder(bytes)]
  const schemaDecoders = findSchemaDecoders(choice, part, bytes, context)
  warnIfSchemaIsAmbiguous(options, schemaDecoders[0], bytes)
  // `connect` reads Avro, and also converts Kafka Connect's logical types.
  if (chosen === 'connect') return schemaDecoders.map(decoder => withConnectTypes(decoder, bytes))
  // If a content-type header says Avro, the decoder `declaredAvro` is tried instead of the guesses.
  if (hasAvroContentType(options, context)) return [...schemaDecoders, declaredAvro]
  const hasGuesses = sampledFormat !== undefined && sampledFormat.decoders.length > 0
  return hasGuesses ? [...schemaDecoders, ...sampledFormat.decoders] : schemaDecoders
}

/** Records a hint for the user if the value is decoded with a schema, and another schema or Protobuf message would fit too. */
function warnIfSchemaIsAmbiguous(
  { chosen, registryHints }: ReaderOptions,
  schemaDecoder: Decoder | undefined,
  bytes: Uint8Array,
): void {
  const isSchemaUsed = chosen === 'auto' || chosen === schemaDecoder?.name
  if (isSchemaUsed) registryHints?.checkAmbiguity(schemaDecoder, bytes)
}

const hasAvroContentType = ({ part, chosen }: ReaderOptions, context: RecordContext | undefined): boolean =>
  part === 'value' && chosen === 'auto' && context !== undefined && declaresAvro(context.headers)

/** Whether a schema or a guessed format applies. The bytes are then decoded even if they look like text. */
function hasSchemaOrGuess(options: ReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): boolean {
  const { choice, part, chosen, sampledFormat } = options
  if (chosen !== 'auto') return false
  const hasLocalSchema = part !== 'header' && choice.local?.ofTopic(choice.topic, part) !== undefined
  return hasLocalSchema || isNamedInHeaders(choice, part, context) || sampledFormat?.appliesTo(bytes) === true
}

/** Adds the note that tells the user about a doubtful format, if there is one. */
function withHint({ registryHints, sampledFormat }: ReaderOptions, preview: Preview): Preview {
  const hint = registryHints?.hint ?? sampledFormat?.hint
  return hint === undefined ? preview : { ...preview, hint }
}

/**
 * The envelope describes how a value names its schema, so that an edited value can be written in the same way. This adds what a decoder
 * cannot see in the bytes: the subject of Avro without a schema id, and the record's headers that accompany an id.
 */
function completeEnvelope(
  { part, chosen }: ReaderOptions,
  decoded: DecodedPart,
  context: RecordContext | undefined,
): DecodedPart {
  if (chosen === 'subject' && decoded.schema !== undefined)
    return { ...decoded, envelope: { framing: 'bare', format: 'AVRO', ...decoded.schema } }
  if (decoded.envelope === undefined || part === 'header') return decoded
  return { ...decoded, envelope: withTextHeaders(decoded.envelope, part, context?.headers ?? noHeaders) }
}

function isShownAsHex(options: ReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): boolean {
  const decoder = resolveDecoder(options)
  return (decoder === 'auto' ? detectDecoder(bytes, listTopicDecoders(options, bytes, context)) : decoder) === 'hex'
}

/**
 * Guessed formats whose original bytes would be lost if their text were exported and imported again. They count as unreadable, so that
 * exports keep the bytes. UTF-16 is not among them, because its byte order mark identifies it for certain.
 */
const lossyGuesses: ReadonlySet<unknown> = new Set(['int16', ...otherEncodings.filter(name => !name.startsWith('utf-16'))])

function isLossyGuess(options: ReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): boolean {
  if (options.sampledFormat?.appliesTo(bytes) !== true) return false
  const isWholeValue = true
  const usedDecoder = listTopicDecoders(options, bytes, context).find(
    decoder => decoder.recognise(bytes, isWholeValue) !== undefined,
  )
  return lossyGuesses.has(usedDecoder?.name)
}

const isLocalSchema = (chosen: string): chosen is `schema:${string}` => chosen.startsWith('schema:')

/** Finds a schema in the schema folder. If there is none, the returned decoder throws an error that says so. */
function findLocalSchemaDecoder(local: LocalSchemas | undefined, name: string): Decoder {
  const decoder = local?.named(name)
  if (decoder !== undefined) return decoder
  const throwMissingSchema = () => {
    throw new DecodeError(`the schema folder has no schema ${name}`)
  }
  // This decoder never returns any text, so it just borrows the name and language of `hex`.
  return {
    name: 'hex',
    language: hex.language,
    recognise: () => undefined,
    decode: throwMissingSchema,
    preview: throwMissingSchema,
  }
}

const noHeaders: RecordContext['headers'] = []

/** Keeps a byte order mark, because it is part of the data. */
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

const textDecoders: ReadonlySet<DecoderChoice> = new Set<DecoderChoice>(['text', 'json', 'xml', 'empty'])

const confluentMagicByte = 0
const glueMagicByte = 3
const jsonProbeBytes = 16
const tab = 0x09
const lineFeed = 0x0a
const carriageReturn = 0x0d
const space = 0x20
const deleteCharacter = 0x7f

/** Whether the bytes are shown as UTF-8 text. Format detection is slow, so the common cases are decided without it. */
function isTextFormat(bytes: Uint8Array, decoder: DecoderChoice): boolean {
  if (decoder !== 'auto') return textDecoders.has(decoder)
  // No text starts like a schema id or the header of AWS Glue.
  if (bytes[0] === confluentMagicByte || bytes[0] === glueMagicByte) return false
  // Most values are JSON, which can be told from binary formats by its first bytes. Other values are scanned in full.
  const startsLikeJson = bytes[0] === openBrace || bytes[0] === openBracket
  const bytesToCheck = startsLikeJson ? Math.min(bytes.length, jsonProbeBytes) : bytes.length
  return startsWithAsciiText(bytes, bytesToCheck) || textDecoders.has(detectDecoder(bytes))
}

/** Whether the first `count` bytes are printable ASCII, tabs or line breaks. */
function startsWithAsciiText(bytes: Uint8Array, count: number): boolean {
  for (let at = 0; at < count; at += 1) {
    const byte = bytes[at] as number
    const isControl = byte < space && byte !== tab && byte !== lineFeed && byte !== carriageReturn
    if (byte >= deleteCharacter || isControl) return false
  }
  return true
}
