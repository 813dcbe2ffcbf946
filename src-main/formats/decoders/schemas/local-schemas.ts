// Builds decoders and encoders from the schema folder: the user's Avro, Protobuf and JSON Schema files, which need no registry.
// A file may define several schemas. All can be chosen by name, and its "main" schema is also used for the topic that the file is named
// after. For example, `orders.proto` may define `Order` and `Address`, and `Order` then decodes the values of `orders`.
import type { LocalSchema, SchemaFolderView } from '../../../contract/views/app.ts'
import { readAvroFiles, detectType, type AvroFileSchema, classifyFiles, type SchemaFile } from './schema-files.ts'
import { avroFingerprint, canonicalForm, singleObjectFingerprint } from '../avro/avro-fingerprint.ts'
import { writeUnambiguousAvro } from '../avro/avro-notation.ts'
import { readAvro, locateAvroFields } from '../avro/avro.ts'
import type { Decoder } from '../decoder.ts'
import { json } from '../json.ts'
import { parseProto, type ProtoMessage } from '../protobuf/parsing/proto-source.ts'
import { ProtoTypes, type KnownProto, type MessageType } from '../protobuf/parsing/proto-types.ts'
import { hasKnownField } from '../protobuf/parsing/field-checks.ts'
import { readMessageIndexes } from '../protobuf/message-indexes.ts'
import { readProtobuf } from '../protobuf/protobuf-typed.ts'
import { writeProtobuf } from '../protobuf/protobuf-write.ts'
import { locateProtobufFields } from '../spans/protobuf-spans.ts'
import { avroName } from '../avro/avro-type.ts'
import { localDecoder } from './local-decoder.ts'
import { createTopicLookup, inferTopic, matchesTopic, type SchemaTopic } from './schema-topics.ts'
import { createLazyResolver } from './framed-json.ts'
import { compileIdentity } from './schema-identity.ts'

/** Decoders for the schemas in the schema folder. They are updated when the folder changes. */
export interface LocalSchemas {
  /** What they were read from. */
  readonly files: readonly SchemaFile[]
  /** Finds a schema by the name that the user chose. */
  named(name: string): Decoder | undefined
  /** Finds the schema whose file is named after the topic. */
  ofTopic(topic: string, part: 'key' | 'value'): Decoder | undefined
  /** Encodes JSON; undefined when there is no such schema. */
  encoder(name: string): ((text: string) => Uint8Array) | undefined
  /** Finds an Avro schema by the fingerprint at the start of a value in Avro's single-object encoding. */
  ofFingerprint(bytes: Uint8Array): Decoder | undefined
  /** Finds a Protobuf message by its full name, because an `Any` may contain a message that its schema does not import. */
  message(fullName: string): MessageType | undefined
}

/** The result of reading the folder: the lookups, and the lists that users see. */
export interface ReadSchemas extends LocalSchemas {
  readonly schemas: readonly LocalSchema[]
  readonly problems: SchemaFolderView['problems']
}

/** Further schemas are ignored, and reported as a problem. */
const schemasMax = 5_000

interface FolderSchema extends LocalSchema {
  readonly decoder: Decoder
  readonly fingerprint?: bigint
  readonly encode?: (text: string) => Uint8Array
}

export const noSchemas: ReadSchemas = {
  files: [],
  schemas: [],
  problems: [],
  named: () => undefined,
  ofTopic: () => undefined,
  encoder: () => undefined,
  ofFingerprint: () => undefined,
  message: () => undefined,
}

/** Reads all files together, because they may refer to each other. An invalid file does not affect the others. */
export function readSchemas(files: readonly SchemaFile[]): ReadSchemas {
  const problems: { file: string; message: string }[] = []
  const reportProblem = (file: string, error: unknown) => problems.push({ file, message: (error as Error).message })
  const filesByFormat = classifyFiles(files, reportProblem)
  const avroSchemas = readAvroFiles(filesByFormat.avro, reportProblem).map(createAvroSchema)
  const protobuf = readProtoFiles(filesByFormat.protobuf, (file, message) => problems.push({ file, message }))
  const allSchemas = [...avroSchemas, ...protobuf.schemas, ...filesByFormat.json.map(createJsonSchema)]
  if (allSchemas.length > schemasMax)
    // This problem concerns the whole folder, so it names no file.
    problems.push({ file: '', message: `only the first ${schemasMax} of ${allSchemas.length} schemas are used` })
  return { ...buildLookups(allSchemas.slice(0, schemasMax), problems), files, message: name => protobuf.types.message(name) }
}

function buildLookups(
  schemas: readonly FolderSchema[],
  problems: SchemaFolderView['problems'],
): Omit<ReadSchemas, 'files' | 'message'> {
  const byName = new Map(schemas.map(it => [it.name, it.decoder]))
  const encoders = new Map(schemas.flatMap(it => (it.encode === undefined ? [] : [[it.name, it.encode] as const])))
  const ofTopic = createTopicLookup(schemas)
  const byFingerprint = new Map(
    schemas.flatMap(it => (it.fingerprint === undefined ? [] : [[it.fingerprint, it.decoder] as const])),
  )
  return {
    schemas: schemas.map(({ name, type, file, topic, part }) => ({ name, type, file, topic, part })),
    problems,
    named: name => byName.get(name),
    encoder: name => encoders.get(name),
    ofTopic,
    ofFingerprint(bytes) {
      const fingerprint = byFingerprint.size === 0 ? undefined : singleObjectFingerprint(bytes)
      return fingerprint === undefined ? undefined : byFingerprint.get(fingerprint)
    },
  }
}

function createAvroSchema(schema: AvroFileSchema): FolderSchema {
  const { file, type, isMain } = schema
  const { base: fileStem, topic, part } = inferTopic(file)
  const fingerprint = avroFingerprint(canonicalForm(type))
  // If the file defines several types, `detectType` picks the one to use for each value.
  // `spans` finds the byte range of each field, and `layout` gives the payload's type and start, for rewriting it in place.
  const decoder = localDecoder(file.path, {
    name: 'avro',
    fingerprint,
    findSchemaName: bytes => avroName(detectType(schema, bytes)) ?? fileStem,
    read: bytes => readAvro(detectType(schema, bytes), bytes),
    spans: (bytes, from) => locateAvroFields(detectType(schema, bytes.subarray(from)), bytes, from),
    layout: (bytes, start) => ({ format: 'avro', type: detectType(schema, bytes.subarray(start)), start }),
  })
  return {
    name: schema.name ?? fileStem,
    type: 'AVRO',
    file: file.path,
    topic: isMain ? topic : null,
    part: isMain ? part : null,
    decoder,
    fingerprint,
    encode: text => writeUnambiguousAvro(type, text),
  }
}

/** JSON needs no schema to be decoded, so this is the plain JSON decoder. It only adds the file to the reason for choosing it. */
function createJsonSchema(file: SchemaFile): FolderSchema {
  const { path } = file
  const { base: fileStem, topic, part } = inferTopic(file)
  const layout = { format: 'json', start: 0, schema: createLazyResolver({ schema: file.text, references: [] }) } as const
  const decoder: Decoder = {
    ...json,
    identify: bytes => compileIdentity({ framing: 'bare' }, layout)(bytes, 0, bytes.length),
    recognise(bytes, isWhole) {
      const reason = json.recognise(bytes, isWhole)
      return reason === undefined ? undefined : `${reason}; ${path} describes it`
    },
  }
  return { name: fileStem, type: 'JSON', file: path, topic, part, decoder, encode: encodeJson }
}

/** Throws SyntaxError. */
function encodeJson(text: string): Uint8Array {
  JSON.parse(text)
  return new TextEncoder().encode(text)
}

/** A message defined in the schema folder. */
interface LocalMessage extends LocalSchema {
  readonly decoder: Decoder
  readonly encode: (text: string) => Uint8Array
}

/**
 * Reads the messages of all files, which may import each other in any order. An invalid file does not affect the others. If a type is
 * missing, only the fields of that type are shown as bytes.
 */
function readProtoFiles(
  files: readonly SchemaFile[],
  reportProblem: (file: string, problem: string) => void,
): { readonly schemas: readonly LocalMessage[]; readonly types: ProtoTypes } {
  const protos = files.flatMap((source): (KnownProto & { readonly source: SchemaFile })[] => {
    const { path, text } = source
    try {
      return [{ path, file: parseProto(text), source }]
    } catch (error) {
      reportProblem(path, `not a Protobuf schema: ${(error as Error).message}`)
      return []
    }
  })
  const types = new ProtoTypes(protos)
  for (const proto of protos) {
    const missingTypeWarnings = types.missingIn(proto)
    for (const warning of missingTypeWarnings) reportProblem(proto.path, warning)
  }
  // Copies of Google's standard imports, such as `timestamp.proto`, are not schemas of topics.
  const userProtos = protos.filter(({ file }) => !/^google(\.|$)/.test(file.fullName))
  return { schemas: userProtos.flatMap(proto => listFileMessages(proto, types, inferTopic(proto.source))), types }
}

/** The main message is the one that is named after the topic, or else the first of the file. */
function listFileMessages(proto: KnownProto, types: ProtoTypes, { topic, part }: SchemaTopic): LocalMessage[] {
  const { messages } = proto.file
  const mainMessage = messages.find(message => matchesTopic(message, topic)) ?? messages[0]
  return [...withNested(messages)].map(message => {
    const type = types.messageOf(proto, message)
    const topicAndPart = message === mainMessage ? { topic, part } : { topic: null, part: null }
    return { name: message.fullName, type: 'PROTOBUF', file: proto.path, ...topicAndPart, ...createCodec(proto.path, type) }
  })
}

function createCodec(path: string, type: MessageType): Pick<LocalMessage, 'decoder' | 'encode'> {
  const decoder = localDecoder(path, {
    name: 'protobuf',
    findSchemaName: () => type.fullName,
    read: bytes => readProtobuf(type, bytes),
    spans: (bytes, from) => locateProtobufFields(bytes, type, from),
    layout: (_bytes, start) => ({ format: 'protobuf', type, start }),
    // In the Confluent wire format, message indexes come between the schema id and the payload.
    measureIndexes: bytes => readMessageIndexes(bytes).size,
    isLikelyMatch: bytes => hasKnownField(type, bytes),
  })
  return { decoder, encode: text => writeProtobuf(type, text) }
}

/** Lists each message before those nested in it. */
function* withNested(messages: readonly ProtoMessage[]): Generator<ProtoMessage> {
  for (const message of messages) {
    yield message
    yield* withNested(message.messages)
  }
}
