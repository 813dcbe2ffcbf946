// Decodes values of AWS Glue's serializers: an 18-byte header, then the payload (Avro, JSON or Protobuf), which may be compressed.
//   03 | 00 (uncompressed) or 05 (zlib) | the UUID of a schema version | payload
// If Glue has returned that schema, the payload is decoded with it. Otherwise the user's schema folder is tried, or the format is detected.
// Besides `decode`, a `Decoder` has `compact` (no added whitespace), `preview` (one line for a table), `check` (validation), `envelope`
// (what the header says), and `recognise`, which returns the reason why the decoder was chosen, to show to the user.
import { oncePer } from '../../base/once.ts'
import { dashedUuid } from '../../base/hex.ts'
import { findDecoderInfo, glueHeaderBytes, hasGlueHeader, type DecoderName } from '../../contract/decoders.ts'
import { runChain } from './chain.ts'
import { decodeCompact, decodeFormatted, detectDecoder, decodePreview, type DecoderChoice } from './decode.ts'
import { DecodeError, type Decoder, type SharedDecoding, type SharedLayout } from './decoder.ts'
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
import { parseRegisteredMessages } from './protobuf/protobuf-typed.ts'
import { structuredDecoder } from './structured.ts'
import { createJsonCheck } from './schemas/json-validator.ts'

const compressionAt = 1
const versionIdAt = 2
/** For a preview in the table of records, a payload may be decompressed to at most this size. */
const previewBytesMax = 1_048_576
/** Decoders are told whether they get a whole value or only its start. Here they always get the whole payload. */
const isWholePayload = true
/** Unlike Confluent's schemas, Glue's cannot refer to other schemas. */
const noReferences = [] as const
const utf8 = new TextDecoder('utf-8')

/**
 * Creates a decoder for this one value, if it has the AWS Glue header. Unless `glueSchemas` has the schema, the value is decoded with
 * `localDecoder`, which uses a schema from the schema folder, or else without a schema.
 */
export function glueDecoder(
  bytes: Uint8Array,
  topic: string,
  glueSchemas: Schemas | undefined,
  localDecoder: Decoder | undefined,
): Decoder | undefined {
  const version = readGlueVersion(bytes)
  if (version === undefined) return undefined
  const withoutSchema = (why: string) =>
    createSchemalessDecoder(bytes, localDecoder, `AWS Glue, schema version ${version} (${why})`)
  if (glueSchemas === undefined) return withoutSchema('to fetch it, name the region of Glue')
  const lookup = glueSchemas.get(glueKey(version, topic))
  if (!isSchema(lookup)) return withoutSchema(explainMissing(lookup))
  try {
    return createSchemaDecoder(bytes, lookup, version)
  } catch (error) {
    return withoutSchema(`the schema is invalid: ${(error as Error).message}`)
  }
}

function explainMissing(lookup: Exclude<SchemaLookup, RegisteredSchema>): string {
  if (lookup === undefined) return 'not fetched yet'
  return lookup === 'missing'
    ? 'Glue does not have it: check the region and the account'
    : `could not be fetched: ${lookup.problem}`
}

/** The id of the schema version, if the bytes have the header of AWS Glue. */
export const readGlueVersion = (bytes: Uint8Array): string | undefined =>
  hasGlueHeader(bytes) ? dashedUuid(bytes.subarray(versionIdAt, glueHeaderBytes)) : undefined

const isCompressed = (bytes: Uint8Array): boolean => bytes[compressionAt] === glueZlib

/** Removes the header, and decompresses the rest if necessary. Throws DecodeError. */
function extractPayload(bytes: Uint8Array, bytesMax?: number): Uint8Array {
  const skipHeader = `skip-${glueHeaderBytes}`
  return runChain(bytes, isCompressed(bytes) ? [skipHeader, 'inflate'] : [skipHeader], bytesMax)
}

/** Describes the header, for display and for writing the value again. */
const readEnvelope = (bytes: Uint8Array): Envelope => ({
  framing: 'glue',
  id: { kind: 'glue-version', value: readGlueVersion(bytes) ?? '' },
  ...(isCompressed(bytes) && { compression: 'zlib' }),
})

/** The decoder is for this one value, so its methods use `bytes` and ignore their argument. Throws for an invalid schema. */
function createSchemaDecoder(bytes: Uint8Array, schema: RegisteredSchema, version: string): Decoder {
  const payloadDecoder = getPayloadDecoder(schema)
  const { registeredAs } = schema
  const schemaName =
    registeredAs === undefined ? `schema version ${version}` : `${registeredAs.subject} version ${registeredAs.version}`
  const reason = `AWS Glue, ${schemaName}`
  return {
    name: payloadDecoder.name,
    language: 'json',
    recognise: () => reason,
    createSharedDecoding: () => createDecodingForHeader(bytes, payloadDecoder, reason),
    decode: () => payloadDecoder.decode(extractPayload(bytes)),
    compact: () => payloadDecoder.compact?.(extractPayload(bytes)) ?? utf8.decode(extractPayload(bytes)),
    envelope: () => ({ ...readEnvelope(bytes), format: schema.type, ...registeredAs, ...readMessageName(bytes, schema) }),
    check: () => payloadDecoder.check?.(extractPayload(bytes)),
    preview: () => payloadDecoder.preview(extractPayload(bytes, previewBytesMax), isWholePayload),
  }
}

/** Decodes a decompressed payload with its schema. */
interface PayloadDecoder extends Decoder {
  /**
   * Returns the payload's "layout": its Avro or Protobuf type, and the position at which its data starts. Throws DecodeError.
   * The decoder for JSON lacks this method.
   */
  readonly findLayout?: (payload: Uint8Array) => SharedLayout
}

/** Creates one decoder per schema, and caches it. Throws for an invalid schema. */
const getPayloadDecoder = oncePer(createPayloadDecoder)

function createPayloadDecoder(registered: RegisteredSchema): PayloadDecoder {
  if (registered.type === 'JSON') {
    const check = createJsonCheck(registered.schema, noReferences)
    return { ...json, check: bytes => check(Buffer.from(bytes).toString('utf8')) }
  }
  const name = registered.type === 'AVRO' ? 'avro' : 'protobuf'
  const findLayout = name === 'avro' ? createAvroLayoutFinder(registered) : createProtobufLayoutFinder(registered)
  const read = (payload: Uint8Array) => readByLayout(findLayout(payload), payload)
  // The Glue header selects this decoder, so it never has to recognize a payload.
  return { ...structuredDecoder({ name, recognise: () => undefined, read }), findLayout }
}

function createAvroLayoutFinder(registered: RegisteredSchema): () => SharedLayout {
  const layout = { format: 'avro', type: parseRegisteredAvro(registered), start: 0 } as const
  return () => layout
}

/** A Protobuf payload starts with a varint: the index of its message among the sorted full names of all messages in the schema. */
function createProtobufLayoutFinder({ schema }: RegisteredSchema): (payload: Uint8Array) => SharedLayout {
  const messages = parseRegisteredMessages(schema, noReferences)
  const names = listGlueMessages(schema)
  return payload => {
    const reader = new ProtobufBytes(payload)
    const index = Number(reader.unsigned())
    const name = names[index]
    if (name === undefined) throw new DecodeError(`the schema has no message with the index ${index}`)
    return { format: 'protobuf', type: messages.findByName({ name }).type, start: reader.at }
  }
}

/**
 * Returns a faster decoder for all values with the same header, which reads the data directly from the record's bytes. That is not
 * possible for compressed values, and is not done for JSON.
 */
function createDecodingForHeader(bytes: Uint8Array, payloadDecoder: PayloadDecoder, reason: string): SharedDecoding | undefined {
  if (isCompressed(bytes) || payloadDecoder.findLayout === undefined) return undefined
  const payloadLayout = payloadDecoder.findLayout(extractPayload(bytes))
  const layout = { ...payloadLayout, start: glueHeaderBytes + payloadLayout.start }
  const read = (value: Uint8Array) => readByLayout(layout, value)
  return { layout, decoder: structuredDecoder({ name: layout.format, recognise: () => reason, read }) }
}

/** Returns the name of the Protobuf message that the payload's index selects. Returns no fields for other formats. */
function readMessageName(bytes: Uint8Array, { type, schema }: RegisteredSchema): Pick<Envelope, 'message' | 'messageNaming'> {
  if (type !== 'PROTOBUF') return {}
  const names = listGlueMessages(schema)
  const messageIndex = Number(new ProtobufBytes(extractPayload(bytes)).unsigned())
  const name = names[messageIndex]
  return name === undefined ? {} : { message: { name }, messageNaming: 'position' }
}

const isJson = (name: DecoderName): boolean => findDecoderInfo(name)?.isJson === true
const textFormats: ReadonlySet<DecoderName> = new Set<DecoderName>(['json', 'xml', 'text'])

/** Decodes one value without Glue's schema. `headerDescription` tells the user which schema version is missing, and why. */
function createSchemalessDecoder(bytes: Uint8Array, localDecoder: Decoder | undefined, headerDescription: string): Decoder {
  const localDecoders = localDecoder === undefined ? [] : [localDecoder]
  const readPayload = (bytesMax?: number): DetectedPayload => detectPayload(extractPayload(bytes, bytesMax), localDecoder)
  const createPreview = () => {
    const { payload, choice, reason } = readPayload(previewBytesMax)
    const preview = decodePreview(payload, choice, localDecoders)
    return reason === undefined ? preview : { ...preview, reason }
  }
  const name = readNameOrHex(() => createPreview().decoder)
  return {
    name,
    language: isJson(name) ? 'json' : 'plaintext',
    recognise: () => `${headerDescription}; content: ${readReason(createPreview)}`,
    decode() {
      const { payload, choice } = readPayload()
      return decodeFormatted(payload, choice, localDecoders)
    },
    compact() {
      const { payload, choice } = readPayload()
      return textFormats.has(name) ? utf8.decode(payload) : decodeCompact(payload, choice, localDecoders)
    },
    preview: () => createPreview().text,
    envelope: () => readEnvelope(bytes),
  }
}

/** The bytes to decode when Glue's schema is not available, and the decoder to use for them. */
interface DetectedPayload {
  readonly payload: Uint8Array
  /** `auto` leaves the choice to the general detection, which tries the local decoder first. */
  readonly choice: DecoderChoice
  /** Why the format was chosen, shown to the user. Not set for `auto`. */
  readonly reason?: string
}

/** Chooses a decoder for a payload whose Glue schema is not available. */
function detectPayload(payload: Uint8Array, localDecoder: Decoder | undefined): DetectedPayload {
  if (localDecoder !== undefined)
    return { payload: localDecoder.name === 'protobuf' ? skipMessageIndex(payload) : payload, choice: 'auto' }
  const name = detectDecoder(payload)
  if (isJson(name) || textFormats.has(name)) return { payload, choice: 'auto' }
  // Any other detected format, such as int32, is a coincidence. The payload is Protobuf, or else Avro, which needs its schema.
  const protobufMessage = skipMessageIndex(payload)
  const reason = protobufTree.recognise(protobufMessage, isWholePayload)
  return reason === undefined
    ? { payload, choice: 'hex', reason: 'binary data that needs its schema' }
    : { payload: protobufMessage, choice: protobufTree, reason }
}

/** A varint below this value takes a single byte. */
const oneByteVarintLimit = 0x80

/** Drops the message index at the start of a Protobuf payload, because it is useless without Glue's schema. */
function skipMessageIndex(payload: Uint8Array): Uint8Array {
  const mayStartWithIndex = payload.length > 1 && (payload[0] as number) < oneByteVarintLimit
  return mayStartWithIndex ? payload.subarray(1) : payload
}

/** Falls back to hex if the payload cannot be read, for example because its compressed data is corrupt. */
function readNameOrHex(read: () => DecoderName): DecoderName {
  try {
    return read()
  } catch {
    return 'hex'
  }
}

/** Returns why the payload's format was chosen, or the error message if the compressed data is corrupt. */
function readReason(createPreview: () => { readonly reason: string }): string {
  try {
    return createPreview().reason
  } catch (error) {
    if (error instanceof DecodeError) return error.message
    throw error
  }
}
