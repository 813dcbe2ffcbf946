// Creates the decoders for keys and values whose schema is in a registry. `framedDecoder` is the entry point. It picks the decoder for the
// schema's format (JSON, Avro or Protobuf), which skips the prefix with the schema id and reads the payload after it.
//
// A `Framing` is how a value refers to its schema: a prefix or a header with an id. For example, `00 00 00 00 05 …` is framed with
// schema 5, and its payload starts at position 5. A value's *layout* is its type together with that position, and its *spans* are the byte
// ranges of its fields. A *shared decoding* is a fast decoder that can be reused for all values with the same prefix and headers.
import type { SchemaKey } from './schema-keys.ts'
import type { SubjectVersion } from '../../../contract/views/registry.ts'
import { type Decoder, type ValueLayout, type SchemaCheck, type SharedLayout, DecodeError } from '../decoder.ts'
import { findFallbackDecoder, findNumberOrUuidDecoder } from './fallback-decoder.ts'
import { type Framing, messageNameTag } from './framings.ts'
import type { Envelope, ProtobufMessage } from '../../../contract/envelope.ts'
import { type IdentifiedMessage, identifyMessage } from './identify-message.ts'
import type { WriteRule } from './schema-rules.ts'
import { readAvro, locateAvroFields } from '../avro/avro.ts'
import { AvroOutput } from '../avro/avro-output.ts'
import { parseSchemaJson, parseAvroType, type AvroNames } from '../avro/avro-schema.ts'
import type { AvroType } from '../avro/avro-type.ts'
import { json } from '../json.ts'
import { createJsonCheck } from './json-validator.ts'
import { resolveJsonSchema, type ResolvedJsonSchema } from './resolve-json-schema.ts'
import { findWireTypeMismatch } from '../protobuf/field-checks.ts'
import { readProtobuf, parseRegisteredMessages, type FindMessage } from '../protobuf/protobuf-typed.ts'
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
  /**
   * A second schema that the same id may mean. In Apicurio, content id 5 and global id 5 can be different schemas, and a record does not
   * say which kind of id it has. Set only if both are equally likely.
   */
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

/** Caches each schema's decoders by the framing and by the Protobuf message that the headers name. */
const decodersBySchema = new WeakMap<RegisteredSchema, Map<string, Decoder>>()
const decodersPerSchemaMax = 1_000

export const isSchema = (lookup: SchemaLookup): lookup is RegisteredSchema => typeof lookup === 'object' && 'schema' in lookup

/**
 * Returns the decoder for a framed value. Without a schema, the value is shown as a number or UUID if it may be one, and otherwise as hex
 * with the reason. `findExternalMessage` finds the type of a Protobuf `Any` that the schema does not import.
 */
export function framedDecoder(
  framing: Framing,
  lookup: SchemaLookup,
  bytes: Uint8Array,
  findExternalMessage?: FindMessage,
): Decoder {
  if (!isSchema(lookup)) return findFallbackDecoder(framing, lookup, bytes)
  const cache = decodersBySchema.get(lookup) ?? new Map<string, Decoder>()
  decodersBySchema.set(lookup, cache)
  const protobufMessageKey = framing.messageName ?? framing.messageIndexes?.join(' ')
  const cacheKey = `${framing.kind} ${framing.id.sizeBytes} ${protobufMessageKey}`
  const decoder =
    cache.get(cacheKey) ?? withAmbiguityWarning(newFramedDecoder(framing, lookup, findExternalMessage), framing, lookup)
  if (cache.size < decodersPerSchemaMax) cache.set(cacheKey, decoder)
  return decoder
}

/** If the id may mean a second schema, makes the decoder warn about each value that both schemas decode, but to different text. */
function withAmbiguityWarning(decoder: Decoder, framing: Framing, { rival: otherSchema, idKind }: RegisteredSchema): Decoder {
  if (otherSchema === undefined) return decoder
  const chosenKind = idKind === 'global-id' ? 'global' : 'content'
  const otherKind = idKind === 'global-id' ? 'content' : 'global'
  const describeGuess = (bytes: Uint8Array) => {
    const otherText = tryDecode(() => framedDecoder(framing, otherSchema, bytes).decode(bytes))
    if (otherText === undefined || otherText === tryDecode(() => decoder.decode(bytes))) return undefined
    return `The schema is a guess: ${framing.id.value} was read as Apicurio’s ${chosenKind} id, but the schema with this ${otherKind} id also fits.`
  }
  return {
    ...decoder,
    describeGuess: bytes => describeGuess(bytes) ?? decoder.describeGuess?.(bytes),
    createSharedDecoding(bytes) {
      const sharedDecoding = decoder.createSharedDecoding?.(bytes)
      return sharedDecoding && { ...sharedDecoding, isIdAmbiguous: true }
    },
  }
}

function tryDecode(decode: () => string): string | undefined {
  try {
    return decode()
  } catch {
    return undefined
  }
}

/** A value's *envelope* is all that is needed to serialize it in the same way again: its framing, format, subject and Protobuf message. */
function toEnvelope({ kind, id }: Framing, registered: RegisteredSchema, message: MessageInEnvelope = {}): Envelope {
  const { type: format, registeredAs, idKind } = registered
  // Apicurio's 4-byte prefix looks like Confluent's. It counts as Apicurio's only if the id is a global id, or if a message name follows.
  const hasMessageName = message.messageNaming === 'name' || message.messageNaming === 'full-name'
  const showsSignsOfApicurio = idKind === 'global-id' || hasMessageName
  const schemaFields = { format, ...registeredAs, ...message }
  if (kind === 'apicurio' || (kind === 'confluent' && showsSignsOfApicurio))
    return {
      framing: 'apicurio',
      id: { kind: idKind ?? 'content-id', value: id.value, sizeBytes: id.sizeBytes ?? 4 },
      ...schemaFields,
    }
  return { framing: kind, id, ...schemaFields }
}

export type MessageInEnvelope = Pick<Envelope, 'message' | 'messageNaming'>

/** For example `framed with schema 5 of the registry: orders-value version 2`. */
function describeFraming(framing: Framing, { idKind, registeredAs }: RegisteredSchema): string {
  const name = idKind === undefined ? framing.name : `${idKind.replace('-', ' ')} ${framing.id.value}`
  const subject = registeredAs === undefined ? '' : `: ${registeredAs.subject} version ${registeredAs.version}`
  return framing.isInHeaders
    ? `with ${name} of the registry (named in the headers)${subject}`
    : `framed with ${name} of the registry${subject}`
}

const newFramedDecoder = (framing: Framing, registered: RegisteredSchema, findExternalMessage?: FindMessage): Decoder =>
  registered.type === 'JSON'
    ? createJsonDecoder(framing, registered)
    : createBinaryDecoder(framing, registered, findExternalMessage)

function createJsonDecoder(framing: Framing, registered: RegisteredSchema): Decoder {
  const { start } = framing
  // The UI shows this as the reason why the decoder was chosen.
  const choiceReason = `JSON ${describeFraming(framing, registered)}`
  const payload = (bytes: Uint8Array) => bytes.subarray(start)
  const check = createJsonCheck(registered.schema, registered.references)
  // Resolving the schema's references is put off until a caller needs them.
  let resolution: ReturnType<typeof tryResolve> | undefined
  const resolveOnce = () => {
    resolution ??= tryResolve(registered)
    return resolution.schema
  }
  return {
    ...json,
    schema: registered.registeredAs,
    envelope: () => toEnvelope(framing, registered),
    check: bytes => check(Buffer.from(payload(bytes)).toString('utf8')),
    recognise: () => choiceReason,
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

/** Creates the decoder for an Avro or Protobuf schema. */
function createBinaryDecoder(framing: Framing, registered: RegisteredSchema, findExternalMessage?: FindMessage): Decoder {
  const isAvro = registered.type === 'AVRO'
  const { read, spans, findSharedLayout, ...otherDecoderMethods } = isAvro
    ? createAvroReader(registered, framing.start)
    : createProtobufReader(registered, framing, findExternalMessage)
  const choiceReason = `${isAvro ? 'Avro' : 'Protobuf'} ${describeFraming(framing, registered)}`
  const createDecoder = (readValue: FramedReader['read']) =>
    structuredDecoder({
      name: isAvro ? 'avro' : 'protobuf',
      recognise: bytes => (isNumberInsteadOfId(framing, readValue, bytes) ? undefined : choiceReason),
      read: readValue,
      spans,
    })
  return {
    ...createDecoder(read),
    schema: registered.registeredAs,
    createSharedDecoding(bytes) {
      const layout = findSharedLayout?.(bytes)
      return layout && { layout, decoder: createDecoder(createFastReader(layout)) }
    },
    envelope: () => toEnvelope(framing, registered),
    ...otherDecoderMethods,
  }
}

/** A number or UUID may start like a schema id by chance. The remaining bytes then don't match that schema. */
function isNumberInsteadOfId({ isInHeaders }: Framing, read: FramedReader['read'], bytes: Uint8Array): boolean {
  const mayBeNumber = !isInHeaders && findNumberOrUuidDecoder(bytes) !== undefined
  return mayBeNumber && !canRead(read, bytes)
}

/** Reads values with a JSON printer that is compiled once for their type. Values that it cannot handle are left to the general reader. */
function createFastReader(layout: SharedLayout): FramedReader['read'] {
  const print = createLayoutPrinter(layout)
  return bytes => print(bytes) ?? readByLayout(layout, bytes)
}

/** Decodes a value whose type and payload position are known. Returns compact JSON. Throws DecodeError. */
export function readByLayout(layout: SharedLayout, bytes: Uint8Array): string {
  const payload = bytes.subarray(layout.start)
  return layout.format === 'avro' ? readAvro(layout.type, payload) : readProtobuf(layout.type, payload)
}

/** The result is wrapped in an object, so that a failure can be cached too. */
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

/** The format-specific methods of an Avro or Protobuf decoder. Each takes the whole value, including its prefix. */
interface FramedReader {
  /** Returns compact JSON. */
  readonly read: (bytes: Uint8Array) => string
  /** Returns the byte range of each field. */
  readonly spans: (bytes: Uint8Array) => SpanTree
  /** Returns the payload's type, and the position at which it starts. */
  readonly layout: (bytes: Uint8Array) => ValueLayout
  /** Returns the layout if every value with the same prefix and headers has it too. */
  readonly findSharedLayout?: (bytes: Uint8Array) => SharedLayout | undefined
  readonly check?: (bytes: Uint8Array) => SchemaCheck
  readonly message?: (bytes: Uint8Array) => ProtobufMessage
  readonly describeGuess?: (bytes: Uint8Array) => string | undefined
  readonly envelope?: (bytes: Uint8Array) => Envelope
}

function createAvroReader(registered: RegisteredSchema, start: number): FramedReader {
  const type = parseRegisteredAvro(registered)
  // If the whole schema is `"bytes"`, the payload is just those bytes, and has no fields.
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

/** Serializers omit Avro's length before a value whose whole schema is `"bytes"`. This adds it, so that the value can be read as Avro. */
function withLength(bytes: Uint8Array): Uint8Array {
  const out = new AvroOutput()
  out.long(bytes.length)
  out.bytes(bytes)
  return out.written()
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
 * A Protobuf schema can have several message types, so a value must also say which one it is. Confluent writes a list of indexes after the
 * schema id, and Apicurio writes the type's name. `identifyMessage` reads either, and returns the `type`, the remaining `messageBytes`,
 * and the indexes (`path`) if there are any. Indexes are *ambiguous* if they can mean more than one type.
 */
function createProtobufReader(registered: RegisteredSchema, framing: Framing, findExternalMessage?: FindMessage): FramedReader {
  const messages = parseRegisteredMessages(registered.schema, registered.references, findExternalMessage)
  const identify = (bytes: Uint8Array) => identifyMessage(messages, framing, bytes.subarray(framing.start))
  const describeGuess = (bytes: Uint8Array) => {
    const { path: indexes, messageBytes } = identify(bytes)
    return indexes && messages.describeAmbiguity(indexes, messageBytes)
  }
  return {
    ...(messages.hasAmbiguousIndexes && { describeGuess }),
    read(bytes) {
      const { type, messageBytes } = identify(bytes)
      return readProtobuf(type, messageBytes)
    },
    spans(bytes) {
      const { type, messageBytes } = identify(bytes)
      return locateProtobufFields(bytes, type, bytes.length - messageBytes.length)
    },
    layout(bytes) {
      const { type, messageBytes } = identify(bytes)
      return { format: 'protobuf', type, start: bytes.length - messageBytes.length }
    },
    findSharedLayout(bytes) {
      const { type, messageBytes, path: indexes } = identify(bytes)
      const start = bytes.length - messageBytes.length
      // Values with the same indexes can have different types if the indexes are ambiguous, or if those bytes may be the start of a name.
      const mayDifferPerValue =
        indexes !== undefined && (indexesResembleName(bytes, framing.start, start) || messages.isAmbiguous(indexes))
      return mayDifferPerValue ? undefined : { format: 'protobuf', type, start }
    },
    check(bytes) {
      const { type, messageBytes } = identify(bytes)
      const misfit = findWireTypeMismatch(type, messageBytes)
      return misfit === undefined ? undefined : { misfit }
    },
    message: bytes => describeMessage(identify(bytes)),
    envelope(bytes) {
      const identifiedMessage = identify(bytes)
      return toEnvelope(framing, registered, {
        message: describeMessage(identifiedMessage),
        messageNaming: identifiedMessage.naming,
      })
    },
  }
}

/** Apicurio writes the message's name where Confluent writes its indexes. A name is recognised by the tag in its second byte. */
const indexesResembleName = (bytes: Uint8Array, indexesFrom: number, indexesTo: number): boolean =>
  indexesTo - indexesFrom >= 2 && bytes[indexesFrom + 1] === messageNameTag

const describeMessage = ({ type, path }: IdentifiedMessage): ProtobufMessage => ({
  name: type.fullName,
  ...(path && { indexes: path }),
})
