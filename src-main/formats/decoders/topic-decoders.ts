// Finds the decoders that apply to one key, value or header (a "part") of a topic, beyond the general decoders such as JSON and int64.
// They come from the schema that the value names, from the user's schema folder, or from the format that was guessed from a sample.
import type { RecordContext } from '../log-record.ts'
import { hex } from './binary.ts'
import { withConnectTypes } from './connect-avro.ts'
import type { DecoderOrName } from './decode.ts'
import { DecodeError, type Decoder } from './decoder.ts'
import type { ChosenDecoder, DecodingChoice, Part } from './decoding.ts'
import type { RegistryHints } from './registry-hints.ts'
import { findSchemaDecoders, isNamedInHeaders } from './schemas/find-decoders.ts'
import type { LocalSchemas } from './schemas/local-schemas.ts'
import { declaredAvro, declaresAvro } from './topic-format/declared-avro.ts'
import type { SampledFormat } from './topic-format/topic-format.ts'

/** Which part of which topic is read, and with which decoder. */
export interface PartReaderOptions {
  /** The topic and the available schemas. */
  readonly choice: DecodingChoice
  readonly part: Part
  /** The user's decoder for this part, such as `auto`, `int64` or `schema:Order`. It is neither a chain nor a custom decoder. */
  readonly chosen: Exclude<ChosenDecoder, `${string}>${string}` | `custom:${string}`>
  /** Collects warnings to the user about doubtful schemas. Also holds the schemas of the topic's subject. Undefined for headers. */
  readonly registryHints: RegistryHints | undefined
  /** The format that was guessed from a sample of the topic. Present only if `chosen` is `auto`. */
  readonly sampledFormat?: SampledFormat
}

/**
 * Turns a choice such as `schema:Order` into the decoder of that schema, and returns any other choice unchanged. This runs for each value,
 * because the schema folder may change.
 */
export const resolveChosenDecoder = ({ choice, chosen }: PartReaderOptions): DecoderOrName =>
  isLocalSchema(chosen) ? findLocalSchemaDecoder(choice.local, chosen.slice('schema:'.length)) : chosen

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

/** Returns the decoders to try before the general ones. Also warns the user, through `registryHints`, if the schema is ambiguous. */
export function listTopicDecoders(
  options: PartReaderOptions,
  bytes: Uint8Array,
  context: RecordContext | undefined,
): readonly Decoder[] {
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
  { chosen, registryHints }: PartReaderOptions,
  schemaDecoder: Decoder | undefined,
  bytes: Uint8Array,
): void {
  const isSchemaUsed = chosen === 'auto' || chosen === schemaDecoder?.name
  if (isSchemaUsed) registryHints?.checkAmbiguity(schemaDecoder, bytes)
}

const hasAvroContentType = ({ part, chosen }: PartReaderOptions, context: RecordContext | undefined): boolean =>
  part === 'value' && chosen === 'auto' && context !== undefined && declaresAvro(context.headers)

/** Whether a schema or a guessed format applies. The bytes are then decoded even if they look like text. */
export function hasSchemaOrGuess(options: PartReaderOptions, bytes: Uint8Array, context: RecordContext | undefined): boolean {
  const { choice, part, chosen, sampledFormat } = options
  if (chosen !== 'auto') return false
  const hasLocalSchema = part !== 'header' && choice.local?.ofTopic(choice.topic, part) !== undefined
  return hasLocalSchema || isNamedInHeaders(choice, part, context) || sampledFormat?.appliesTo(bytes) === true
}
