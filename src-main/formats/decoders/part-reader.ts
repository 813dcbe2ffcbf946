// Creates the reader for the keys, values or headers (the "parts") of a topic's records, according to the user's choice:
// - `auto`, a decoder such as `int64`, or `schema:NAME` from the schema folder: a single decoder reads the bytes.
// - `custom:NAME`: the user's own code reads them.
// - A chain such as `base64>gunzip>json`: the steps convert the bytes, and the final decoder reads the result.
import { TextDecoder } from 'node:util'
import { otherEncodings } from '../../contract/text-encodings.ts'
import type { DecodedPart, Preview } from '../../contract/views/records.ts'
import { isChain, parseChain } from './chain.ts'
import { createChainReader } from './chain-reader.ts'
import { decodeCompact, decodePart, decodeFormatted, detectDecoder, isHexDump, partSpans, decodePreview } from './decode.ts'
import { isShownAsPlainText } from './detect-plain-text.ts'
import { hasInternalDecoder } from './internal-topics.ts'
import type { RecordContext } from '../log-record.ts'
import { customReader } from './custom/custom-reader.ts'
import { withTextHeaders } from './schemas/framings.ts'
import type { RegistryHints } from './registry-hints.ts'
import { hasSchemaOrGuess, listTopicDecoders, type PartReaderOptions, resolveChosenDecoder } from './topic-decoders.ts'
import type { SampledFormat } from './topic-format/topic-format.ts'
import type { ChosenDecoder, DecodingChoice, Part, PartReader } from './decoding.ts'
import { identifySchema } from './identify-schema.ts'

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

/** A choice without a chain. */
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

/** Keeps a byte order mark, because it is part of the data. */
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/**
 * Reads with a single decoder, chosen or detected: neither a chain nor a custom decoder. A reader returns a value in several forms:
 * - `preview`: one line for a table;
 * - `text`: the whole text, formatted for reading, and `compact`: the same without formatting;
 * - `whole`: the whole text with its metadata;
 * - `spans`: which bytes each field comes from.
 * A value `isBinary` unless it is simply shown as UTF-8 text. It `isUnreadable` if an export has to keep its bytes instead of its text.
 */
function createSingleReader(options: PartReaderOptions): PartReader {
  // An internal topic, such as __consumer_offsets, always has a binary format.
  const isInternalTopic = hasInternalDecoder(options.choice.topic)
  const isText = (bytes: Uint8Array, context: RecordContext | undefined) =>
    !isInternalTopic && !hasSchemaOrGuess(options, bytes, context) && isShownAsPlainText(bytes, resolveChosenDecoder(options))
  return {
    // Only a chain converts the bytes before they are decoded.
    preprocess: bytes => bytes,
    identifySchema: (bytes, context) => identifySchema(options, bytes, context),
    // Each `decode…` function takes the user's choice, and the decoders of the topic's schemas and guesses, which it tries first.
    preview: (bytes, context) =>
      withHint(options, decodePreview(bytes, resolveChosenDecoder(options), listTopicDecoders(options, bytes, context))),
    whole: (bytes, context) =>
      completeEnvelope(
        options,
        decodePart(bytes, resolveChosenDecoder(options), listTopicDecoders(options, bytes, context)),
        context,
      ),
    text: (bytes, context) => decodeFormatted(bytes, resolveChosenDecoder(options), listTopicDecoders(options, bytes, context)),
    spans: (bytes, context) => partSpans(bytes, resolveChosenDecoder(options), listTopicDecoders(options, bytes, context)),
    compact(bytes, context) {
      if (isText(bytes, context)) return utf8.decode(bytes)
      return decodeCompact(bytes, resolveChosenDecoder(options), listTopicDecoders(options, bytes, context))
    },
    isBinary: (bytes, context) => !isText(bytes, context),
    isHexDump: (bytes, context) => isHexDump(bytes, resolveChosenDecoder(options), listTopicDecoders(options, bytes, context)),
    isUnreadable: (bytes, context) =>
      !isText(bytes, context) && (isLossyGuess(options, bytes, context) || isShownAsHex(options, bytes, context)),
  }
}

/** Adds the note that tells the user about a doubtful format, if there is one. */
function withHint({ registryHints, sampledFormat }: PartReaderOptions, preview: Preview): Preview {
  const hint = registryHints?.hint ?? sampledFormat?.hint
  return hint === undefined ? preview : { ...preview, hint }
}

const noHeaders: RecordContext['headers'] = []

/**
 * The envelope describes how a value names its schema, so that an edited value can be written in the same way. This adds what a decoder
 * cannot see in the bytes: the subject of Avro without a schema id, and the record's headers that accompany an id.
 */
function completeEnvelope(
  { part, chosen }: PartReaderOptions,
  decoded: DecodedPart,
  context: RecordContext | undefined,
): DecodedPart {
  if (chosen === 'subject' && decoded.schema !== undefined)
    return { ...decoded, envelope: { framing: 'bare', format: 'AVRO', ...decoded.schema } }
  if (decoded.envelope === undefined || part === 'header') return decoded
  return { ...decoded, envelope: withTextHeaders(decoded.envelope, part, context?.headers ?? noHeaders) }
}

function isShownAsHex(options: PartReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): boolean {
  const chosen = resolveChosenDecoder(options)
  const used = chosen === 'auto' ? detectDecoder(bytes, listTopicDecoders(options, bytes, context)) : chosen
  return used === 'hex'
}

/**
 * Guessed formats whose original bytes would be lost if their text were exported and imported again. They count as unreadable, so that
 * exports keep the bytes. UTF-16 is not among them, because its byte order mark identifies it for certain.
 */
const lossyGuesses: ReadonlySet<unknown> = new Set(['int16', ...otherEncodings.filter(name => !name.startsWith('utf-16'))])

function isLossyGuess(options: PartReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): boolean {
  if (options.sampledFormat?.appliesTo(bytes) !== true) return false
  const isWholeValue = true
  const usedDecoder = listTopicDecoders(options, bytes, context).find(
    decoder => decoder.recognise(bytes, isWholeValue) !== undefined,
  )
  return lossyGuesses.has(usedDecoder?.name)
}
