// Decodes values of AWS Glue's serializers: a header with the id of a schema version, then a payload that may be compressed.
import { oncePer } from '../../base/once.ts'
import { dashedUuid } from '../../base/hex.ts'
import { findDecoderInfo, glueHeaderBytes, hasGlueHeader, type DecoderName } from '../../contract/decoders.ts'
import { runChain } from './chain.ts'
import { decodeCompact, decodeFormatted, detectDecoder, decodePreview, type DecoderChoice } from './decode.ts'
import { DecodeError, type Decoder, type SharedLayout } from './decoder.ts'
import { protobufTree } from './protobuf/protobuf-tree.ts'
import { glueKey } from './schemas/schema-keys.ts'
import {
  isSchema,
  type RegisteredSchema,
  type SchemaLookup,
  type Schemas,
  parseRegisteredAvro,
  readByLayout,
} from './schemas/schemas.ts'
import { json } from './json.ts'
import type { Envelope } from '../../contract/envelope.ts'
import { listGlueMessages } from './schemas/glue-messages.ts'
import { glueZlib } from './schemas/write-envelope.ts'
import { ProtobufBytes } from './protobuf/protobuf-bytes.ts'
import { registeredMessages } from './protobuf/protobuf-typed.ts'
import { structuredDecoder } from './structured.ts'
import { createJsonCheck } from './schemas/json-validator.ts'

/** Reads the decompressed payload after the AWS Glue header. */
interface PayloadDecoder extends Decoder {
  /** Throws DecodeError. */
  readonly findLayout?: (payload: Uint8Array) => SharedLayout
}

/** Throws for an invalid schema. */
const glueSchemaDecoder = oncePer(createPayloadDecoder)

function createPayloadDecoder(registered: RegisteredSchema): PayloadDecoder {
  if (registered.type === 'JSON') {
    const check = createJsonCheck(registered.schema, [])
    return { ...json, check: bytes => check(Buffer.from(bytes).toString('utf8')) }
  }
  const name = registered.type === 'AVRO' ? 'avro' : 'protobuf'
  const findLayout = name === 'avro' ? createAvroLookup(registered) : createProtobufLookup(registered)
  const read = (payload: Uint8Array) => readByLayout(findLayout(payload), payload)
  return { ...structuredDecoder({ name, recognise: () => undefined, read }), findLayout }
}

function createAvroLookup(registered: RegisteredSchema): () => SharedLayout {
  const layout = { format: 'avro', type: parseRegisteredAvro(registered), start: 0 } as const
  return () => layout
}

/** A value starts with a varint: the index of its message among the sorted full names of all messages in the schema. */
function createProtobufLookup({ schema }: RegisteredSchema): (payload: Uint8Array) => SharedLayout {
  const messages = registeredMessages(schema, [])
  const names = listGlueMessages(schema)
  return payload => {
    const front = new ProtobufBytes(payload)
    const index = Number(front.unsigned())
    const name = names[index]
    if (name === undefined) throw new DecodeError(`the schema has no message with the index ${index}`)
    return { format: 'protobuf', type: messages.named({ name }).type, start: front.at }
  }
}

/** The output limit for a row. */
const rowBytesMax = 1_048_576

const isJson = (name: DecoderName): boolean => findDecoderInfo(name)?.isJson === true
const textFormats: ReadonlySet<DecoderName> = new Set<DecoderName>(['json', 'xml', 'text'])

interface Payload {
  readonly value: Uint8Array
  readonly choice: DecoderChoice
  /** Why the format was chosen, shown to the user. Set only if the format was detected here. */
  readonly reason?: string
}

/** The id of the schema version, if the bytes have the header of AWS Glue. */
export const readGlueVersion = (bytes: Uint8Array): string | undefined =>
  hasGlueHeader(bytes) ? dashedUuid(bytes.subarray(2, glueHeaderBytes)) : undefined

/**
 * Creates a decoder for this one value, if it has the AWS Glue header. Unless `glue` has the schema, the value is decoded with a schema
 * from the schema folder (`own`), or without one.
 */
export function glueDecoder(
  bytes: Uint8Array,
  topic: string,
  glue: Schemas | undefined,
  own: Decoder | undefined,
): Decoder | undefined {
  const version = readGlueVersion(bytes)
  if (version === undefined) return undefined
  const withoutSchema = (why: string) => schemalessDecoder(bytes, own, `AWS Glue, schema version ${version} (${why})`)
  if (glue === undefined) return withoutSchema('to fetch it, name the region of Glue')
  const found = glue.get(glueKey(version, topic))
  if (!isSchema(found)) return withoutSchema(explainMissing(found))
  try {
    return withSchema(bytes, found, version)
  } catch (error) {
    return withoutSchema(`the schema is invalid: ${(error as Error).message}`)
  }
}

function explainMissing(found: Exclude<SchemaLookup, RegisteredSchema>): string {
  if (found === undefined) return 'not fetched yet'
  return found === 'missing'
    ? 'Glue does not have it: check the region and the account'
    : `could not be fetched: ${found.problem}`
}

function withSchema(bytes: Uint8Array, schema: RegisteredSchema, version: string): Decoder {
  const inner = glueSchemaDecoder(schema)
  const { registeredAs: named } = schema
  const reason = `AWS Glue, ${named === undefined ? `schema version ${version}` : `${named.subject} version ${named.version}`}`
  return {
    name: inner.name,
    language: 'json',
    recognise: () => reason,
    share() {
      const found = bytes[1] === glueZlib ? undefined : inner.findLayout?.(extractPayload(bytes))
      if (found === undefined) return undefined
      const layout = { ...found, start: glueHeaderBytes + found.start }
      return { layout, decoder: createSharedDecoder(layout, reason) }
    },
    decode: () => inner.decode(extractPayload(bytes)),
    compact: () => inner.compact?.(extractPayload(bytes)) ?? utf8.decode(extractPayload(bytes)),
    envelope: () => ({ ...readEnvelope(bytes), format: schema.type, ...named, ...readMessage(bytes, schema) }),
    check: () => inner.check?.(extractPayload(bytes)),
    preview: () => inner.preview(extractPayload(bytes, rowBytesMax), true),
  }
}

const createSharedDecoder = (layout: SharedLayout, reason: string): Decoder =>
  structuredDecoder({ name: layout.format, recognise: () => reason, read: bytes => readByLayout(layout, bytes) })

const readEnvelope = (bytes: Uint8Array): Envelope => ({
  framing: 'glue',
  id: { kind: 'glue-version', value: readGlueVersion(bytes) ?? '' },
  ...(bytes[1] === glueZlib && { compression: 'zlib' }),
})

function readMessage(bytes: Uint8Array, { type, schema }: RegisteredSchema): Pick<Envelope, 'message' | 'messageNaming'> {
  if (type !== 'PROTOBUF') return {}
  const name = listGlueMessages(schema)[Number(new ProtobufBytes(extractPayload(bytes)).unsigned())]
  return name === undefined ? {} : { message: { name }, messageNaming: 'position' }
}

function schemalessDecoder(bytes: Uint8Array, own: Decoder | undefined, about: string): Decoder {
  const extra = own === undefined ? [] : [own]
  const payload = (bytesMax?: number): Payload => detectPayload(extractPayload(bytes, bytesMax), own)
  const createPreview = () => {
    const { value, choice, reason } = payload(rowBytesMax)
    const preview = decodePreview(value, choice, extra)
    return reason === undefined ? preview : { ...preview, reason }
  }
  const name = readNameOrHex(() => createPreview().decoder)
  return {
    name,
    language: isJson(name) ? 'json' : 'plaintext',
    recognise: () => `${about}; content: ${readReason(createPreview)}`,
    decode() {
      const { value, choice } = payload()
      return decodeFormatted(value, choice, extra)
    },
    compact() {
      const { value, choice } = payload()
      return textFormats.has(name) ? utf8.decode(value) : decodeCompact(value, choice, extra)
    },
    preview: () => createPreview().text,
    envelope: () => readEnvelope(bytes),
  }
}

const utf8 = new TextDecoder('utf-8')

const extractPayload = (bytes: Uint8Array, bytesMax?: number): Uint8Array =>
  runChain(bytes, bytes[1] === glueZlib ? [`skip-${glueHeaderBytes}`, 'inflate'] : [`skip-${glueHeaderBytes}`], bytesMax)

/** Skips the message index before a Protobuf message, which is useless without a schema. */
function detectPayload(value: Uint8Array, own: Decoder | undefined): Payload {
  const message = value.length > 1 && (value[0] as number) < 0x80 ? value.subarray(1) : value
  if (own !== undefined) return { value: own.name === 'protobuf' ? message : value, choice: 'auto' }
  const name = detectDecoder(value)
  if (isJson(name) || textFormats.has(name)) return { value, choice: 'auto' }
  // Schemas are not registered for plain numbers, so short values are not of this format.
  const reason = protobufTree.recognise(message, true)
  return reason === undefined
    ? { value, choice: 'hex', reason: 'binary data that needs its schema' }
    : { value: message, choice: protobufTree, reason }
}

function readNameOrHex(read: () => DecoderName): DecoderName {
  try {
    return read()
  } catch {
    return 'hex'
  }
}

/** Returns the error message instead if the compressed value is corrupt. */
function readReason(createPreview: () => { readonly reason: string }): string {
  try {
    return createPreview().reason
  } catch (error) {
    if (error instanceof DecodeError) return error.message
    throw error
  }
}
