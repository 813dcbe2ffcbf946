import type { LocalSchema, SchemaFolderView } from '../../../contract/views/app.ts'
import { readAvroFiles, detectType, type AvroFileSchema, classifyFiles, type SchemaFile } from './schema-files.ts'
import { avroFingerprint, canonicalForm, singleObjectFingerprint } from '../avro/avro-fingerprint.ts'
import { writeAvro } from '../avro/avro-write.ts'
import { readAvro, locateAvroFields } from '../avro/avro.ts'
import { type Decoder, DecodeError, type ValueLayout, SchemaMismatch } from '../decoder.ts'
import { json } from '../json.ts'
import { parseProto, type ProtoMessage } from '../protobuf/proto-source.ts'
import { ProtoTypes, type KnownProto, type MessageType } from '../protobuf/proto-types.ts'
import { hasKnownField, readMessageIndexes, readProtobuf } from '../protobuf/protobuf-typed.ts'
import { writeProtobuf } from '../protobuf/protobuf-write.ts'
import { locateProtobufFields } from '../spans/protobuf-spans.ts'
import type { SpanTree } from '../spans/span-tree.ts'
import { structuredDecoder } from '../structured.ts'
import type { Envelope } from '../../../contract/envelope.ts'
import { avroName } from '../avro/avro-type.ts'
import { framedSchemaId, prefixBytes } from './framings.ts'

export const fingerprintBytes = 10

interface BareFormat {
  readonly name: 'avro' | 'protobuf'
  readonly read: (bytes: Uint8Array) => string
  readonly spans: (bytes: Uint8Array, from: number) => SpanTree
  readonly layout: (bytes: Uint8Array, start: number) => ValueLayout
  /** The name under which the encoder for these bytes is found. */
  readonly nameSchema: (bytes: Uint8Array) => string
  readonly fingerprint?: bigint
  /** The number of bytes between a registry's schema id and the value. */
  readonly indexBytes?: (bytes: Uint8Array) => number
  /** Whether decodable bytes are likely to be of this schema. Used only for automatic detection. */
  readonly isLikely?: (bytes: Uint8Array) => boolean
}

/** Decodes bytes with a schema from the schema folder. A registry's framing at their start is skipped. */
function localDecoder(path: string, format: BareFormat): Decoder {
  const { name, read: readBare, spans, layout, indexBytes, isLikely } = format
  const read = (bytes: Uint8Array): { readonly text: string; readonly how: string; readonly from: number } => {
    const fingerprint = singleObjectFingerprint(bytes)
    const inner = fingerprint === undefined ? undefined : attempt(() => readBare(bytes.subarray(fingerprintBytes)))
    if (typeof inner === 'string') return { text: inner, how: ', after its fingerprint', from: fingerprintBytes }
    const bare = attempt(() => readBare(bytes))
    if (typeof bare === 'string') return { text: bare, how: '', from: 0 }
    if (framedSchemaId(bytes) === undefined) throw new DecodeError(`does not match the schema in ${path}: ${describeError(bare)}`)
    const from = prefixBytes + (indexBytes?.(bytes.subarray(prefixBytes)) ?? 0)
    return { text: readBare(bytes.subarray(from)), how: ', after a 5-byte header', from }
  }
  const decoder = structuredDecoder({
    name,
    recognise(bytes) {
      const { text, how, from } = read(bytes)
      if (isLikely?.(bytes.subarray(from)) === false) return undefined
      return { reason: `${name === 'avro' ? 'Avro' : 'Protobuf'}, schema ${path}${how}`, text }
    },
    read: bytes => read(bytes).text,
    spans: bytes => spans(bytes, read(bytes).from),
  })
  return {
    ...decoder,
    layout: bytes => (decoder.recognise(bytes, true) === undefined ? undefined : layout(bytes, read(bytes).from)),
    envelope: bytes => readEnvelope(format, bytes, read(bytes).from),
  }
}

/** Undefined for the fingerprint of another schema, which this one must not be written under. */
function readEnvelope({ name, nameSchema, fingerprint }: BareFormat, bytes: Uint8Array, from: number): Envelope | undefined {
  const localSchema = nameSchema(bytes.subarray(from))
  const about = { format: name === 'avro' ? 'AVRO' : 'PROTOBUF', localSchema } as const
  if (from === 0) return { framing: 'bare', ...about }
  const id = framedSchemaId(bytes)
  if (id === undefined) {
    const isOwn = singleObjectFingerprint(bytes) === fingerprint
    return isOwn ? { framing: 'single-object', id: { kind: 'fingerprint', value: String(fingerprint) }, ...about } : undefined
  }
  const framed: Envelope = { framing: 'confluent', id: { kind: 'id', value: String(id) }, ...about }
  if (name === 'avro') return framed
  const indexes = readMessageIndexes(bytes.subarray(prefixBytes)).path
  return { ...framed, message: { name: localSchema, indexes }, messageNaming: 'indexes' }
}

function attempt(read: () => string): string | Error {
  try {
    return read()
  } catch (error) {
    return error as Error
  }
}

const describeError = (error: Error): string => (error instanceof SchemaMismatch ? error.detail : error.message)

/** Decoders for the schemas in the schema folder. They are updated when the folder changes. */
export interface LocalSchemas {
  /** Finds a schema by the name that the user chose. */
  named(name: string): Decoder | undefined
  /** Finds the schema whose file is named after the topic. */
  ofTopic(topic: string, part: 'key' | 'value'): Decoder | undefined
  /** Encodes JSON; undefined when there is no such schema. */
  encoder(name: string): ((text: string) => Uint8Array) | undefined
  /** Finds the schema by the fingerprint at the start of the bytes. */
  ofFingerprint(bytes: Uint8Array): Decoder | undefined
  /** Finds a Protobuf message by its full name, because an `Any` may contain a message that its schema does not import. */
  message(fullName: string): MessageType | undefined
}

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
  const { avro, protobuf, json: described } = classifyFiles(files, reportProblem)
  const records = readAvroFiles(avro, reportProblem).map(avroSchema)
  const messages = localMessages(protobuf, (file, message) => problems.push({ file, message }))
  const all = [...records, ...messages.schemas, ...described.map(jsonSchema)]
  if (all.length > schemasMax)
    problems.push({ file: '', message: `only the first ${schemasMax} of ${all.length} schemas are used` })
  return { ...buildLookups(all.slice(0, schemasMax), problems), message: name => messages.types.message(name) }
}

function buildLookups(found: readonly FolderSchema[], problems: SchemaFolderView['problems']): Omit<ReadSchemas, 'message'> {
  const byName = new Map(found.map(it => [it.name, it.decoder]))
  const encoders = new Map(found.flatMap(it => (it.encode === undefined ? [] : [[it.name, it.encode] as const])))
  const ofTopic = createTopicLookup(found)
  const byFingerprint = new Map(
    found.flatMap(it => (it.fingerprint === undefined ? [] : [[it.fingerprint, it.decoder] as const])),
  )
  return {
    schemas: found.map(({ name, type, file, topic, part }) => ({ name, type, file, topic, part })),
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

function avroSchema(schema: AvroFileSchema): FolderSchema {
  const { file, type, isMain } = schema
  const { base, topic, part } = inferTopic(file)
  const fingerprint = avroFingerprint(canonicalForm(type))
  const decoder = localDecoder(file.path, {
    name: 'avro',
    fingerprint,
    nameSchema: bytes => avroName(detectType(schema, bytes)) ?? base,
    read: bytes => readAvro(detectType(schema, bytes), bytes),
    spans: (bytes, from) => locateAvroFields(detectType(schema, bytes.subarray(from)), bytes, from),
    layout: (bytes, start) => ({ format: 'avro', type: detectType(schema, bytes.subarray(start)), start }),
  })
  return {
    name: schema.name ?? base,
    type: 'AVRO',
    file: file.path,
    topic: isMain ? topic : null,
    part: isMain ? part : null,
    decoder,
    fingerprint,
    encode: text => writeAvro(type, text),
  }
}

function jsonSchema(file: SchemaFile): FolderSchema {
  const { path } = file
  const { base, topic, part } = inferTopic(file)
  const decoder: Decoder = {
    ...json,
    recognise(bytes, isWhole) {
      const reason = json.recognise(bytes, isWhole)
      return reason === undefined ? undefined : `${reason}; ${path} describes it`
    },
  }
  return { name: base, type: 'JSON', file: path, topic, part, decoder, encode: text => new TextEncoder().encode(text) }
}

/** A message defined in the schema folder. */
interface LocalMessage extends LocalSchema {
  readonly decoder: Decoder
  readonly encode: (text: string) => Uint8Array
}

/**
 * Reads the messages of all files, which may import each other in any order. An invalid file does not affect the others. If a type is missing,
 * only the fields of that type are shown as bytes.
 */
function localMessages(
  files: readonly SchemaFile[],
  reportProblem: (file: string, problem: string) => void,
): { readonly schemas: readonly LocalMessage[]; readonly types: ProtoTypes } {
  const known = files.flatMap((source): (KnownProto & { readonly source: SchemaFile })[] => {
    const { path, text } = source
    try {
      return [{ path, file: parseProto(text), source }]
    } catch (error) {
      reportProblem(path, `not a Protobuf schema: ${(error as Error).message}`)
      return []
    }
  })
  const types = new ProtoTypes(known)
  for (const from of known) for (const problem of types.missingIn(from)) reportProblem(from.path, problem)
  // Copies of the standard imports are not schemas of topics.
  const own = known.filter(({ file }) => !/^google(\.|$)/.test(file.fullName))
  return { schemas: own.flatMap(from => listFileMessages(from, types, inferTopic(from.source))), types }
}

function listFileMessages(from: KnownProto, types: ProtoTypes, { topic, part }: SchemaTopic): LocalMessage[] {
  const { messages } = from.file
  const main = messages.find(message => matchesTopic(message, topic)) ?? messages[0]
  return [...withNested(messages)].map(message => {
    const type = types.messageOf(from, message)
    const own = message === main ? { topic, part } : { topic: null, part: null }
    return { name: message.fullName, type: 'PROTOBUF', file: from.path, ...own, ...createCodec(from.path, type) }
  })
}

function createCodec(path: string, type: MessageType): Pick<LocalMessage, 'decoder' | 'encode'> {
  const decoder = localDecoder(path, {
    name: 'protobuf',
    nameSchema: () => type.fullName,
    read: bytes => readProtobuf(type, bytes),
    spans: (bytes, from) => locateProtobufFields(bytes, type, from),
    layout: (_bytes, start) => ({ format: 'protobuf', type, start }),
    indexBytes: bytes => readMessageIndexes(bytes).size,
    isLikely: bytes => hasKnownField(type, bytes),
  })
  return { decoder, encode: text => writeProtobuf(type, text) }
}

/** Finds `Order` for `orders` and `OrderEvent` for `order-events`, also if the topic has a prefix and a version, as in `shop.orders.v1`. */
function matchesTopic({ fullName }: ProtoMessage, topic: string): boolean {
  const name = normalizeName(fullName.slice(fullName.lastIndexOf('.') + 1))
  const bare = topic.replace(/[._-]?(key|value)$/i, '').replace(/[._-]v?\d+$/i, '')
  return [topic, bare, bare.split('.').at(-1) ?? bare].map(normalizeName).some(word => word === name || word === `${name}s`)
}

/** Lists each message before those nested in it. */
function* withNested(messages: readonly ProtoMessage[]): Generator<ProtoMessage> {
  for (const message of messages) {
    yield message
    yield* withNested(message.messages)
  }
}

type Part = 'key' | 'value'

/** The topic of a schema, as its file name suggests. */
interface SchemaTopic {
  /** The file name without its extension. */
  readonly base: string
  readonly topic: string
  readonly part: Part
}

/**
 * `orders-value.avsc`, `orders.avsc` and `orders/value.avsc` are all for the values of the topic `orders`. If the name of a file downloaded from
 * a registry does not say this, its subject does.
 */
function inferTopic({ path, subject }: { readonly path: string; readonly subject?: string }): SchemaTopic {
  const segments = path.split('/')
  const base = (segments.at(-1) ?? path).replace(/\.[^.]*$/, '')
  const folder = segments.at(-2)
  if (folder !== undefined && (base === 'key' || base === 'value')) return { base, topic: folder, part: base }
  // Confluent's web interface names downloads like `schema-orders-value-v3.avsc`.
  const downloaded = /^schema-(?<subject>.+-(?:key|value))-v\d+$/.exec(base)?.groups?.subject
  if (downloaded !== undefined) return { ...parseSubject(downloaded), base }
  if (subject === undefined || /.-(key|value)$/.test(base)) return parseSubject(base)
  const withoutContext = subject.replace(/^:[^:]*:/, '')
  return { ...parseSubject(withoutContext), base }
}

/** The subject `orders-value` is for the values of `orders`. */
function parseSubject(subject: string): SchemaTopic {
  const groups = /^(?<topic>.+)-(?<part>key|value)$/.exec(subject)?.groups
  return { base: subject, topic: groups?.topic ?? subject, part: groups?.part === 'key' ? 'key' : 'value' }
}

/**
 * Finds the schemas of a topic. An exact match of the name comes first. Otherwise, `Orders_Value.proto` matches `orders` too, and so does
 * `orders-shop.Order.avsc`, which combines the names of topic and record.
 */
function createTopicLookup(schemas: readonly FolderSchema[]): LocalSchemas['ofTopic'] {
  const exact = new Map<string, Decoder>()
  const loose = new Map<string, Decoder>()
  for (const schema of schemas) {
    if (schema.topic === null) continue
    exact.set(`${schema.part ?? 'value'} ${schema.topic}`, schema.decoder)
    for (const [topic, part] of looseNames(schema.topic, schema.part ?? 'value', schema.name)) {
      const key = `${part} ${normalizeName(topic)}`
      if (!loose.has(key)) loose.set(key, schema.decoder)
    }
  }
  // This has to be fast, because it runs for every record of a search.
  return (topic, part) =>
    loose.size === 0 ? undefined : (exact.get(`${part} ${topic}`) ?? loose.get(`${part} ${normalizeName(topic)}`))
}

const separatedPart = /^(?<topic>.+)[._-](?<part>key|value)$/i
const camelCasePart = /^(?<topic>.*[a-z0-9])(?<part>Key|Value)$/

function* looseNames(topic: string, part: Part, record: string): Generator<readonly [string, Part]> {
  yield [topic, part]
  const match = separatedPart.exec(topic) ?? camelCasePart.exec(topic)
  if (match !== null) {
    const groups = match.groups as Record<'topic' | 'part', string>
    yield [groups.topic, groups.part.toLowerCase() as Part]
  }
  if (topic.endsWith(`-${record}`)) yield [topic.slice(0, -record.length - 1), part]
}

/** Ignores case and the separators between words. */
const normalizeName = (name: string): string => name.toLowerCase().replace(/[._-]/g, '')
