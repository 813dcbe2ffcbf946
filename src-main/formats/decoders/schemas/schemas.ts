// Creates the decoders and encoders for keys and values whose schema is in a registry.
import { minifyJson } from '../../../shared/json/json-scanner.ts'
import type { SchemaKey } from './schema-keys.ts'
import type { SubjectVersion } from '../../../contract/views/registry.ts'
import { type Decoder, type ValueLayout, type SchemaCheck, type SharedLayout, DecodeError, SchemaMismatch } from '../decoder.ts'
import { detectDecoder } from '../decode.ts'
import { type Framing, readMessageName } from './framings.ts'
import type { Envelope, ProtobufMessage } from '../../../contract/envelope.ts'
import { listGlueMessages } from './glue-messages.ts'
import { rejectForRules, type WriteRule } from './schema-rules.ts'
import { createEnvelopeWriter, type EnvelopeWriter } from './write-envelope.ts'
import { readAvro, locateAvroFields } from '../avro/avro.ts'
import { AvroCursor } from '../avro/avro-cursor.ts'
import { AvroOutput } from '../avro/avro-output.ts'
import { parseSchemaJson, parseAvroType, type AvroNames } from '../avro/avro-schema.ts'
import type { AvroType } from '../avro/avro-type.ts'
import { writeAvro } from '../avro/avro-write.ts'
import { hex, int64Decoder, uuidDecoder } from '../binary.ts'
import { json } from '../json.ts'
import { createJsonCheck } from './json-validator.ts'
import { resolveJsonSchema, type ResolvedJsonSchema } from './resolve-json-schema.ts'
import {
  findWireTypeMismatch,
  readMessageIndexes,
  readProtobuf,
  registeredMessages,
  type FindMessage,
  type RegisteredMessages,
} from '../protobuf/protobuf-typed.ts'
import { writeProtobuf } from '../protobuf/protobuf-write.ts'
import type { MessageType } from '../protobuf/proto-types.ts'
import type { ReferencedSchema } from './schema-references.ts'
import { leaf, shiftSpans, type SpanTree } from '../spans/span-tree.ts'
import { locateProtobufFields } from '../spans/protobuf-spans.ts'
import { createLayoutPrinter } from '../../fields/layout-printer.ts'
import { structuredDecoder } from '../structured.ts'

/** A schema from a registry. */
export interface RegisteredSchema {
  readonly type: 'AVRO' | 'PROTOBUF' | 'JSON'
  readonly schema: string
  /** The referenced schemas, in dependency order. */
  readonly references: readonly ReferencedSchema[]
  /** Undefined if the registry does not report it. */
  readonly registeredAs?: SubjectVersion | undefined
  readonly rules?: readonly WriteRule[]
  /** Apicurio's prefix may hold either kind of id. This is the kind under which the schema was found. */
  readonly idKind?: 'content-id' | 'global-id'
  /** The schema that Apicurio has under the same number as the other kind of id, if the record is just as likely to mean that one. */
  readonly rival?: RegisteredSchema
}

/** Why a schema cannot be used. `isRegistered` is true if the registry does have it. */
export interface SchemaProblem {
  readonly problem: string
  readonly isRegistered: boolean
}

/** `missing` if the registry does not have the schema; undefined if it has not been requested yet. */
export type SchemaLookup = RegisteredSchema | SchemaProblem | 'missing' | undefined

/** Schemas that were loaded from a registry. */
export interface Schemas {
  get(schema: SchemaKey): SchemaLookup
  /** Loads schemas that are not known yet, the most frequent first. Never rejects. */
  load(schemas: Iterable<SchemaKey>): Promise<void>
  /** True for Apicurio, which also uses ids of eight bytes. */
  readonly hasGlobalIds?: boolean
}

/** Caches decoders by the framing and by the message that the headers name. */
const decoders = new WeakMap<RegisteredSchema, Map<string, Decoder>>()
const messagesMax = 1_000

export const isSchema = (found: SchemaLookup): found is RegisteredSchema => typeof found === 'object' && 'schema' in found

/** Returns the decoder for a framed value. Without a schema, it decodes on a best-effort basis, or shows hex with the reason. */
export function framedDecoder(framing: Framing, found: SchemaLookup, bytes: Uint8Array, elsewhere?: FindMessage): Decoder {
  if (!isSchema(found)) {
    const numberDecoder = hasNoSchema(found) ? numberOrUuid(bytes) : undefined
    return numberDecoder ?? fallbackDecoder(framing, found)
  }
  const known = decoders.get(found) ?? new Map<string, Decoder>()
  decoders.set(found, known)
  const cacheKey = `${framing.kind} ${framing.id.sizeBytes} ${framing.messageName ?? framing.messageIndexes?.join(' ')}`
  const decoder = known.get(cacheKey) ?? withRival(newFramedDecoder(framing, found, elsewhere), framing, found)
  if (known.size < messagesMax) known.set(cacheKey, decoder)
  return decoder
}

/** The choice of a schema is a guess only for values that its rival reads too, and differently. */
function withRival(decoder: Decoder, framing: Framing, { rival, idKind }: RegisteredSchema): Decoder {
  if (rival === undefined) return decoder
  const [taken, other] = idKind === 'global-id' ? ['global', 'content'] : ['content', 'global']
  const describeGuess = (bytes: Uint8Array) => {
    const tryDecode = (getDecoder: () => Decoder) => {
      try {
        return getDecoder().decode(bytes)
      } catch {
        return undefined
      }
    }
    const rivalText = tryDecode(() => framedDecoder(framing, rival, bytes))
    if (rivalText === undefined || rivalText === tryDecode(() => decoder)) return undefined
    return `The schema is a guess: ${framing.id.value} was read as Apicurio’s ${taken} id, but the schema with this ${other} id also fits.`
  }
  return {
    ...decoder,
    describeGuess: bytes => describeGuess(bytes) ?? decoder.describeGuess?.(bytes),
    share(bytes) {
      const shared = decoder.share?.(bytes)
      return shared && { ...shared, hasRival: true }
    },
  }
}

/** With a content id, Apicurio's 4-byte prefix is the same as Confluent's, unless a message name follows. */
function toEnvelope({ kind, id }: Framing, registered: RegisteredSchema, message: MessageInEnvelope = {}): Envelope {
  const { type: format, registeredAs, idKind } = registered
  const isApicurio = idKind === 'global-id' || message.messageNaming === 'name' || message.messageNaming === 'full-name'
  const about = { format, ...registeredAs, ...message }
  if (kind === 'apicurio' || (kind === 'confluent' && isApicurio))
    return { framing: 'apicurio', id: { kind: idKind ?? 'content-id', value: id.value, sizeBytes: id.sizeBytes ?? 4 }, ...about }
  return { framing: kind, id, ...about }
}

type MessageInEnvelope = Pick<Envelope, 'message' | 'messageNaming'>

function fallbackDecoder({ name, isInHeaders }: Framing, found: Exclude<SchemaLookup, RegisteredSchema>): Decoder {
  const named = isInHeaders ? `uses ${name} (named in the headers)` : `uses ${name}`
  if (typeof found === 'object') {
    const reason = `${named}, which could not be fetched: ${found.problem}`
    return { ...hex, recognise: bytes => (found.isRegistered || detectDecoder(bytes) === 'hex' ? reason : undefined) }
  }
  const why = found === 'missing' ? `the registry has no ${name}` : `${name} has not been fetched yet`
  return { ...hex, recognise: bytes => (detectDecoder(bytes) === 'hex' ? `binary data; ${why}` : undefined) }
}

const hasNoSchema = (found: Exclude<SchemaLookup, RegisteredSchema>): boolean => typeof found !== 'object' || !found.isRegistered

/** Decoders to try for a value without a schema that begins with a zero byte. */
const numberOrUuid = (bytes: Uint8Array): Decoder | undefined =>
  bytes[0] === 0 ? [uuidDecoder, int64Decoder].find(decoder => decoder.recognise(bytes, true) !== undefined) : undefined

/** For example `framed with schema 5 of the registry: orders-value version 2`. */
function describeFraming(framing: Framing, { idKind, registeredAs }: RegisteredSchema): string {
  const name = idKind === undefined ? framing.name : `${idKind.replace('-', ' ')} ${framing.id.value}`
  const subject = registeredAs === undefined ? '' : `: ${registeredAs.subject} version ${registeredAs.version}`
  return framing.isInHeaders
    ? `with ${name} of the registry (named in the headers)${subject}`
    : `framed with ${name} of the registry${subject}`
}

const newFramedDecoder = (framing: Framing, registered: RegisteredSchema, elsewhere?: FindMessage): Decoder =>
  registered.type === 'JSON' ? createJsonDecoder(framing, registered) : createBinaryDecoder(framing, registered, elsewhere)

function createJsonDecoder(framing: Framing, registered: RegisteredSchema): Decoder {
  const { start } = framing
  const reason = `JSON ${describeFraming(framing, registered)}`
  const payload = (bytes: Uint8Array) => bytes.subarray(start)
  const check = createJsonCheck(registered.schema, registered.references)
  let resolved: ReturnType<typeof tryResolve> | undefined
  const resolveOnce = () => {
    resolved ??= tryResolve(registered)
    return resolved.schema
  }
  return {
    ...json,
    schema: registered.registeredAs,
    envelope: () => toEnvelope(framing, registered),
    check: bytes => check(Buffer.from(payload(bytes)).toString('utf8')),
    recognise: () => reason,
    layout: () => ({ format: 'json', start, schema: resolveOnce }),
    decode: bytes => json.decode(payload(bytes)),
    decodeStart: (bytes, charsMax) => json.decodeStart?.(payload(bytes), charsMax) ?? json.decode(payload(bytes)),
    spans(bytes) {
      const spans = json.spans?.(payload(bytes))
      return spans === undefined ? undefined : shiftSpans(spans, start)
    },
    preview: (bytes, isWhole) => json.preview(payload(bytes), isWhole),
  }
}

/** For Avro and Protobuf. */
function createBinaryDecoder(framing: Framing, registered: RegisteredSchema, elsewhere?: FindMessage): Decoder {
  const { type, registeredAs: schema } = registered
  const { isInHeaders, start } = framing
  const { read, spans, findSharedLayout, ...others } =
    type === 'AVRO' ? avroReader(registered, start) : protobufReader(registered, framing, elsewhere)
  const reason = `${type === 'AVRO' ? 'Avro' : 'Protobuf'} ${describeFraming(framing, registered)}`
  const createDecoder = (readValue: FramedReader['read']) =>
    structuredDecoder({
      name: type === 'AVRO' ? 'avro' : 'protobuf',
      recognise(bytes) {
        // A number may start like a schema id by chance. The remaining bytes then don't match that schema.
        const mayBeNumber = !isInHeaders && numberOrUuid(bytes) !== undefined
        return mayBeNumber && !canRead(readValue, bytes) ? undefined : reason
      },
      read: readValue,
      spans,
    })
  const share = (bytes: Uint8Array) => {
    const layout = findSharedLayout?.(bytes)
    if (layout === undefined) return undefined
    const print = createLayoutPrinter(layout)
    return { layout, decoder: createDecoder(value => print(value) ?? readByLayout(layout, value)) }
  }
  return { ...createDecoder(read), schema, share, envelope: () => toEnvelope(framing, registered), ...others }
}

/** Returns compact JSON. Throws DecodeError. */
export function readByLayout(layout: SharedLayout, bytes: Uint8Array): string {
  const payload = bytes.subarray(layout.start)
  return layout.format === 'avro' ? readAvro(layout.type, payload) : readProtobuf(layout.type, payload)
}

function tryResolve({ schema, references }: RegisteredSchema): { readonly schema?: ResolvedJsonSchema } {
  try {
    return { schema: resolveJsonSchema(schema, references) }
  } catch {
    return {}
  }
}

function canRead(read: FramedReader['read'], bytes: Uint8Array): boolean {
  try {
    read(bytes)
    return true
  } catch {
    return false
  }
}

/** Reads values with their framing. */
interface FramedReader {
  readonly read: (bytes: Uint8Array) => string
  readonly spans: (bytes: Uint8Array) => SpanTree
  readonly layout: (bytes: Uint8Array) => ValueLayout
  readonly findSharedLayout?: (bytes: Uint8Array) => SharedLayout | undefined
  readonly check?: (bytes: Uint8Array) => SchemaCheck
  readonly message?: (bytes: Uint8Array) => ProtobufMessage
  readonly describeGuess?: (bytes: Uint8Array) => string | undefined
  readonly envelope?: (bytes: Uint8Array) => Envelope
}

function avroReader(registered: RegisteredSchema, start: number): FramedReader {
  const type = parseRegisteredAvro(registered)
  if (type.kind === 'bytes')
    return {
      read: bytes => readAvro(type, withLength(bytes.subarray(start))),
      spans: bytes => leaf(start, bytes.length),
      layout: () => ({ format: 'bytes', start }),
    }
  return {
    read: bytes => readAvro(type, bytes.subarray(start)),
    spans: bytes => locateAvroFields(type, bytes, start),
    layout: () => ({ format: 'avro', type, start }),
    findSharedLayout: () => ({ format: 'avro', type, start }),
  }
}

/** Serializers write a value whose whole schema is `"bytes"` without Avro's length in front of it. */
function withLength(bytes: Uint8Array): Uint8Array {
  const out = new AvroOutput()
  out.long(bytes.length)
  out.bytes(bytes)
  return out.written()
}

function withoutLength(bytes: Uint8Array): Uint8Array {
  const cursor = new AvroCursor(bytes)
  return bytes.subarray(cursor.sized())
}

/** Parses the referenced schemas first, so that their types can be used by name. Throws DecodeError. */
export function parseRegisteredAvro({ schema, references }: RegisteredSchema): AvroType {
  const names: AvroNames = new Map()
  for (const { name, schema: referenced } of references) {
    try {
      parseAvroType(parseSchemaJson(referenced), names)
    } catch (error) {
      throw new DecodeError(`reference "${name}": ${(error as Error).message}`)
    }
  }
  return parseAvroType(parseSchemaJson(schema), names)
}

/**
 * Finds the message type, and the bytes of the message. The id is followed by message indexes: a count and that many numbers, all as zigzag
 * varints; a single zero means `[0]`. Apicurio writes the name of the message instead.
 */
function protobufReader(registered: RegisteredSchema, framing: Framing, elsewhere?: FindMessage): FramedReader {
  const messages = registeredMessages(registered.schema, registered.references, elsewhere)
  const readMessage = (bytes: Uint8Array) => findMessage(messages, framing, bytes.subarray(framing.start))
  const describeGuess = (bytes: Uint8Array) => {
    const { path, rest } = readMessage(bytes)
    return path && messages.describeAmbiguity(path, rest)
  }
  return {
    ...(messages.hasAmbiguousIndexes && { describeGuess }),
    read(bytes) {
      const { type, rest } = readMessage(bytes)
      return readProtobuf(type, rest)
    },
    spans(bytes) {
      const { type, rest } = readMessage(bytes)
      return locateProtobufFields(bytes, type, bytes.length - rest.length)
    },
    layout(bytes) {
      const { type, rest } = readMessage(bytes)
      return { format: 'protobuf', type, start: bytes.length - rest.length }
    },
    findSharedLayout(bytes) {
      const { type, rest, path } = readMessage(bytes)
      const start = bytes.length - rest.length
      // Two or more indexes may begin like the name of a message, and then the following bytes decide.
      const mayBeName = start > framing.start + 1 && bytes[framing.start + 1] === 0x0a
      if (path !== undefined && (mayBeName || messages.isAmbiguous(path))) return undefined
      return { format: 'protobuf', type, start }
    },
    check(bytes) {
      const { type, rest } = readMessage(bytes)
      const misfit = findWireTypeMismatch(type, rest)
      return misfit === undefined ? undefined : { misfit }
    },
    message: bytes => describeMessage(readMessage(bytes)),
    envelope(bytes) {
      const found = readMessage(bytes)
      return toEnvelope(framing, registered, { message: describeMessage(found), messageNaming: found.naming })
    },
  }
}

const describeMessage = ({ type, path }: ReadMessage): ProtobufMessage => ({
  name: type.fullName,
  ...(path && { indexes: path }),
})

function findMessage(messages: RegisteredMessages, framing: Framing, payload: Uint8Array): ReadMessage {
  const named = readMessageName(payload)
  const type = named && findMessageByName(messages.at([0]), named.name)
  if (named && type) return { type, rest: named.rest, naming: named.name.includes('.') ? 'full-name' : 'name' }
  const { messageName, messageIndexes } = framing
  if (messageName !== undefined) {
    const inHeader = findMessageByName(messages.at([0]), messageName)
    if (inHeader === undefined) throw new DecodeError(`the schema has no message ${messageName}`)
    return { type: inHeader, rest: payload, naming: 'header' }
  }
  // A message starts with a tag, which is at least 8. Indexes start with their count, doubled.
  const isUnnamed = framing.kind === 'apicurio-headers' ? (payload[0] ?? 8) >= 8 : messageIndexes?.length === 0
  if (isUnnamed) return { type: messages.at([0]), rest: payload, path: [0], naming: 'none' }
  const { path, size } = readMessageIndexes(messageIndexes ?? payload)
  const rest = messageIndexes === undefined ? payload.subarray(size) : payload
  return { type: messages.at(path, rest), rest, path, naming: 'indexes' }
}

interface ReadMessage {
  readonly naming: Envelope['messageNaming']
  readonly type: MessageType
  /** The bytes of the message. */
  readonly rest: Uint8Array
  /** Undefined where the value names its message. */
  readonly path?: readonly number[]
}

/** Finds a message in the same package, or by its full name. */
const findMessageByName = (sibling: MessageType, name: string): MessageType | undefined =>
  sibling.types.message(sibling.fullName.replace(/[^.]*$/, name)) ?? sibling.types.message(name)

/** The chosen message, or the first of the file, which is what producers usually send. Throws DecodeError. */
export function registeredMessage(
  { schema, references }: RegisteredSchema,
  chosen?: ProtobufMessage,
): ReturnType<RegisteredMessages['named']> {
  const messages = registeredMessages(schema, references)
  return chosen === undefined ? { type: messages.at([0]), path: [0] } : messages.named(chosen)
}

/** Encodes JSON text as a key or value. */
export interface PartEncoder {
  /** Throws DecodeError. */
  readonly encode: (text: string) => Uint8Array
  readonly headers?: EnvelopeWriter['headers']
  readonly envelope?: Envelope | undefined
}

/** Throws DecodeError, and REFUSED for a schema with rules. */
export function createSchemaEncoder(given: Envelope, registered: RegisteredSchema, part: 'key' | 'value'): PartEncoder {
  if (registered.rules !== undefined) throw rejectForRules(registered.rules, given.subject ?? registered.registeredAs?.subject)
  const { write, ...message } = createPayloadWriter(given, registered)
  const envelope = { ...given, format: registered.type, message: undefined, messageNaming: undefined, ...message }
  const { wrap, headers } = createEnvelopeWriter(envelope, part)
  return { encode: text => wrap(write(text)), headers, envelope }
}

/** Encodes JSON in the Confluent wire format. Throws like `createSchemaEncoder`. */
export const framedEncoder = (id: number, registered: RegisteredSchema, message?: ProtobufMessage): PartEncoder['encode'] =>
  createSchemaEncoder({ framing: 'confluent', id: { kind: 'id', value: String(id) }, message }, registered, 'value').encode

/** Encodes a value without its envelope. For Protobuf, it also says which message it writes. */
type PayloadWriter = MessageInEnvelope & { readonly write: PartEncoder['encode'] }

function createPayloadWriter(envelope: Envelope, registered: RegisteredSchema): PayloadWriter {
  if (registered.type === 'PROTOBUF') return createProtobufWriter(envelope, registered)
  return { write: registered.type === 'AVRO' ? createAvroWriter(envelope, registered) : createJsonWriter(registered) }
}

function createJsonWriter({ schema, references }: RegisteredSchema): PartEncoder['encode'] {
  const check = createJsonCheck(schema, references)
  return text => {
    const found = check(text)
    if (found !== undefined && 'misfit' in found) throw new SchemaMismatch('JSON', found.misfit)
    // Serializers write JSON without whitespace.
    return new TextEncoder().encode(minifyJson(text))
  }
}

function createAvroWriter({ framing }: Envelope, registered: RegisteredSchema): PartEncoder['encode'] {
  const type = parseRegisteredAvro(registered)
  return type.kind === 'bytes' && framing !== 'glue'
    ? text => withoutLength(writeAvro(type, text))
    : text => writeAvro(type, text)
}

const defaultNamings: Readonly<Record<Envelope['framing'], Envelope['messageNaming']>> = {
  confluent: 'indexes',
  'confluent-header': 'indexes',
  apicurio: 'name',
  'apicurio-headers': 'header',
  glue: 'position',
  spring: 'none',
  'single-object': 'none',
  bare: 'none',
}

function createProtobufWriter({ framing, message, messageNaming }: Envelope, registered: RegisteredSchema): PayloadWriter {
  const { type, path } = registeredMessage(registered, message)
  const name = type.fullName
  // Only the first message can go unnamed.
  const isKept = messageNaming !== undefined && (messageNaming !== 'none' || path.join() === '0')
  const naming = isKept ? messageNaming : defaultNamings[framing]
  const indexes = naming === 'position' ? [listGlueMessages(registered.schema).indexOf(name)] : path
  return { write: (text: string) => writeProtobuf(type, text), message: { name, indexes }, messageNaming: naming }
}
