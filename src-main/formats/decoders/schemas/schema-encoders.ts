// Creates the encoders for keys and values whose schema is in a registry. An encoder turns JSON text into the payload (Avro, Protobuf or
// JSON), and then adds the "envelope": the prefix or the headers that name the schema, such as Confluent's zero byte and 4-byte id.
// An envelope's `framing` says whose convention it follows. A Protobuf schema may define several messages, so there the envelope also says
// which `message` the payload is, and how that is written into the record (`messageNaming`).
import type { Envelope, ProtobufMessage } from '../../../contract/envelope.ts'
import { minifyJson } from '../../../shared/json/json-scanner.ts'
import { isCompactJson } from '../../json/json-bytes.ts'
import { AvroCursor } from '../avro/avro-cursor.ts'
import { binaryToAvroJson } from '../avro/avro-json.ts'
import { writeUnambiguousAvro } from '../avro/avro-notation.ts'
import type { AvroType } from '../avro/avro-type.ts'
import { SchemaMismatch } from '../decoder.ts'
import { parseRegisteredMessages, type RegisteredMessages } from '../protobuf/protobuf-typed.ts'
import { acceptsMember, writeProtobuf } from '../protobuf/protobuf-write.ts'
import { listGlueMessages } from './glue-messages.ts'
import { createJsonCheck } from './json-validator.ts'
import { rejectForRules } from './schema-rules.ts'
import { type MessageInEnvelope, parseRegisteredAvro, type RegisteredSchema } from './schemas.ts'
import { createEnvelopeWriter, type EnvelopeWriter } from './write-envelope.ts'

/** Encodes JSON text as a key or value. */
export interface PartEncoder {
  /**
   * Throws DecodeError, or SyntaxError. The encoder of a registered schema calls `onDoubt` unless the payload is certain to be readable with
   * that schema, as for a string that is not the UUID that its type demands.
   */
  readonly encode: (text: string, onDoubt?: () => void) => Uint8Array
  /** False if a JSON object with a member of this name cannot be encoded. */
  readonly mayHaveField?: ((name: string) => boolean) | undefined
  readonly headers?: EnvelopeWriter['headers']
  readonly envelope?: Envelope | undefined
}

/** Throws DecodeError. Throws REFUSED if the schema has data contract rules, such as encryption, because we cannot apply them. */
export function createSchemaEncoder(
  requestedEnvelope: Envelope,
  registered: RegisteredSchema,
  part: 'key' | 'value',
): PartEncoder {
  if (registered.rules !== undefined)
    throw rejectForRules(registered.rules, requestedEnvelope.subject ?? registered.registeredAs?.subject)
  const { write, mayHaveField, ...protobufMessageFields } = createPayloadWriter(requestedEnvelope, registered)
  const envelope = {
    ...requestedEnvelope,
    format: registered.type,
    // Only Protobuf has these two fields, so they are cleared here, and set again by the next line if the schema is Protobuf.
    message: undefined,
    messageNaming: undefined,
    ...protobufMessageFields,
  }
  const { wrap, headers } = createEnvelopeWriter(envelope, part)
  return { encode: (text, onDoubt) => write(text, onDoubt, wrap), mayHaveField, headers, envelope }
}

/** Encodes JSON in the Confluent wire format. Throws like `createSchemaEncoder`. */
export const framedEncoder = (id: number, registered: RegisteredSchema, message?: ProtobufMessage): PartEncoder['encode'] =>
  createSchemaEncoder({ framing: 'confluent', id: { kind: 'id', value: String(id) }, message }, registered, 'value').encode

/** `wrap` adds the envelope while it copies the payload from the encoder's buffer. */
type WritePayload = (text: string, onDoubt: (() => void) | undefined, wrap: EnvelopeWriter['wrap']) => Uint8Array

/** For Protobuf, it also says which message it writes. */
type PayloadWriter = MessageInEnvelope & Pick<PartEncoder, 'mayHaveField'> & { readonly write: WritePayload }

function createPayloadWriter(envelope: Envelope, registered: RegisteredSchema): PayloadWriter {
  if (registered.type === 'PROTOBUF') return createProtobufWriter(envelope, registered)
  if (registered.type === 'JSON') return { write: createJsonWriter(registered) }
  const type = parseRegisteredAvro(registered)
  const fieldNames = type.kind === 'record' ? new Set(type.fields.map(it => it.name)) : undefined
  return { write: createAvroWriter(envelope, type), mayHaveField: fieldNames && (name => fieldNames.has(name)) }
}

function createJsonWriter({ schema, references }: RegisteredSchema): WritePayload {
  const check = createJsonCheck(schema, references)
  return (text, onDoubt, wrap) => {
    const checkResult = check(text)
    // Only a violation of the schema is rejected. Text that could not be validated is written anyway.
    if (checkResult !== undefined && 'misfit' in checkResult) throw new SchemaMismatch('JSON', checkResult.misfit)
    if (checkResult !== undefined && 'unchecked' in checkResult) onDoubt?.()
    const bytes = Buffer.from(text)
    if (isCompactJson(bytes)) return wrap(bytes)
    JSON.parse(text)
    // Serializers write JSON without whitespace.
    return wrap(Buffer.from(minifyJson(text)))
  }
}

function createAvroWriter({ framing }: Envelope, type: AvroType): WritePayload {
  if (framing === 'apicurio-json')
    return (text, onDoubt, wrap) => wrap(binaryToAvroJson(type, writeUnambiguousAvro(type, text, onDoubt)))
  // If the whole schema is `"bytes"`, all serializers except that of AWS Glue omit Avro's length before the bytes.
  const omitsLength = type.kind === 'bytes' && framing !== 'glue'
  if (omitsLength) return (text, onDoubt, wrap) => wrap(withoutLength(writeUnambiguousAvro(type, text, onDoubt)))
  return (text, onDoubt, wrap) => writeUnambiguousAvro(type, text, onDoubt, wrap)
}

function withoutLength(bytes: Uint8Array): Uint8Array {
  const cursor = new AvroCursor(bytes)
  const length = Number(cursor.long())
  const contentStart = cursor.skip(length)
  return bytes.subarray(contentStart)
}

/**
 * How the serializers of each framing say which Protobuf message a value is:
 * - `indexes`: by its position in the file. For example, [1, 0] is the first message nested in the second top-level one.
 * - `name` and `header`: by its name, which is written before the payload or in a header.
 * - `position`: by its position among the sorted names of all messages.
 * - `none`: not at all.
 */
const defaultNamings: Readonly<Record<Envelope['framing'], Envelope['messageNaming']>> = {
  confluent: 'indexes',
  'confluent-header': 'indexes',
  apicurio: 'name',
  'apicurio-headers': 'header',
  'apicurio-json': 'name',
  glue: 'position',
  spring: 'none',
  'single-object': 'none',
  bare: 'none',
}

function createProtobufWriter({ framing, message, messageNaming }: Envelope, registered: RegisteredSchema): PayloadWriter {
  const { type, path: indexesInFile } = registeredMessage(registered, message)
  const name = type.fullName
  const isFirstMessage = indexesInFile.length === 1 && indexesInFile[0] === 0
  // A value that does not name its message is read as the first one, so `none` cannot be used for any other message.
  const canUseRequestedNaming = messageNaming !== undefined && (messageNaming !== 'none' || isFirstMessage)
  const naming = canUseRequestedNaming ? messageNaming : defaultNamings[framing]
  const indexes = naming === 'position' ? [listGlueMessages(registered.schema).indexOf(name)] : indexesInFile
  return {
    write: (text, onDoubt, wrap) => writeProtobuf(type, text, onDoubt, wrap),
    mayHaveField: field => acceptsMember(type, field),
    message: { name, indexes },
    messageNaming: naming,
  }
}

/**
 * Returns the type of the chosen message, and its indexes in the file (`path`). The default is the first message, which is what producers
 * usually send. Throws DecodeError.
 */
export function registeredMessage(
  { schema, references }: RegisteredSchema,
  chosenMessage?: ProtobufMessage,
): ReturnType<RegisteredMessages['findByName']> {
  const messages = parseRegisteredMessages(schema, references)
  return chosenMessage === undefined ? { type: messages.findByIndexes([0]), path: [0] } : messages.findByName(chosenMessage)
}
