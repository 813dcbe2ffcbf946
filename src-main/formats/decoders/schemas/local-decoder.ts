// Decodes Avro and Protobuf values with a schema from a file instead of a registry. A value may have one of three forms, which are tried
// in this order: Avro's single-object encoding (a marker and the schema's fingerprint, then the payload), the bare payload, and the
// Confluent wire format, whose schema id is skipped.
import type { Envelope } from '../../../contract/envelope.ts'
import { singleObjectFingerprint } from '../avro/avro-fingerprint.ts'
import { type Decoder, DecodeError, SchemaMismatch, type ValueLayout } from '../decoder.ts'
import { readMessageIndexes } from '../protobuf/protobuf-typed.ts'
import type { SpanTree } from '../spans/span-tree.ts'
import { structuredDecoder } from '../structured.ts'
import { framedSchemaId, prefixBytes } from './framings.ts'

/** The size of the single-object prefix: a 2-byte marker and an 8-byte fingerprint. */
export const fingerprintBytes = 10

/** How to read the payloads of one schema. */
interface BareFormat {
  readonly name: 'avro' | 'protobuf'
  readonly read: (bytes: Uint8Array) => string
  readonly spans: (bytes: Uint8Array, from: number) => SpanTree
  readonly layout: (bytes: Uint8Array, start: number) => ValueLayout
  /** Returns the name of the payload's schema, under which its encoder is found. */
  readonly nameSchema: (bytes: Uint8Array) => string
  readonly fingerprint?: bigint
  /** Measures Protobuf's message indexes, which are between Confluent's schema id and the payload. */
  readonly indexBytes?: (bytes: Uint8Array) => number
  /** Whether decodable bytes are likely to be of this schema. Used only for automatic detection. */
  readonly isLikely?: (bytes: Uint8Array) => boolean
}

interface DecodedValue {
  readonly text: string
  /** Is appended to the reason that users see. Empty for a bare payload. */
  readonly prefixNote: string
  readonly payloadStart: number
}

/** `path` is the schema's file, as shown to users. */
export function localDecoder(path: string, format: BareFormat): Decoder {
  const { name, spans, layout, isLikely } = format
  const decode = (bytes: Uint8Array) => decodeAnyForm(path, format, bytes)
  const decoder = structuredDecoder({
    name,
    recognise(bytes) {
      const { text, prefixNote, payloadStart } = decode(bytes)
      if (isLikely?.(bytes.subarray(payloadStart)) === false) return undefined
      return { reason: `${name === 'avro' ? 'Avro' : 'Protobuf'}, schema ${path}${prefixNote}`, text }
    },
    read: bytes => decode(bytes).text,
    spans: bytes => spans(bytes, decode(bytes).payloadStart),
  })
  return {
    ...decoder,
    layout(bytes) {
      const isWhole = true
      const isRecognised = decoder.recognise(bytes, isWhole) !== undefined
      return isRecognised ? layout(bytes, decode(bytes).payloadStart) : undefined
    },
    envelope: bytes => readEnvelope(format, bytes, decode(bytes).payloadStart),
  }
}

/** Throws if the bytes match the schema in none of the three forms. */
function decodeAnyForm(path: string, { read, indexBytes }: BareFormat, bytes: Uint8Array): DecodedValue {
  if (singleObjectFingerprint(bytes) !== undefined) {
    const textOrError = attempt(() => read(bytes.subarray(fingerprintBytes)))
    if (typeof textOrError === 'string')
      return { text: textOrError, prefixNote: ', after its fingerprint', payloadStart: fingerprintBytes }
  }
  const bareTextOrError = attempt(() => read(bytes))
  if (typeof bareTextOrError === 'string') return { text: bareTextOrError, prefixNote: '', payloadStart: 0 }
  if (framedSchemaId(bytes) === undefined)
    throw new DecodeError(`does not match the schema in ${path}: ${describeError(bareTextOrError)}`)
  const payloadStart = prefixBytes + (indexBytes?.(bytes.subarray(prefixBytes)) ?? 0)
  return { text: read(bytes.subarray(payloadStart)), prefixNote: ', after a 5-byte header', payloadStart }
}

/**
 * Describes the value's form, so that an edited value can be written in the same form. Undefined if the value has the fingerprint of
 * another schema, because a payload of this schema must not be written with that fingerprint.
 */
function readEnvelope(
  { name, nameSchema, fingerprint }: BareFormat,
  bytes: Uint8Array,
  payloadStart: number,
): Envelope | undefined {
  const localSchema = nameSchema(bytes.subarray(payloadStart))
  const schemaFields = { format: name === 'avro' ? 'AVRO' : 'PROTOBUF', localSchema } as const
  if (payloadStart === 0) return { framing: 'bare', ...schemaFields }
  const id = framedSchemaId(bytes)
  if (id === undefined) {
    if (singleObjectFingerprint(bytes) !== fingerprint) return undefined
    return { framing: 'single-object', id: { kind: 'fingerprint', value: String(fingerprint) }, ...schemaFields }
  }
  const confluentEnvelope: Envelope = { framing: 'confluent', id: { kind: 'id', value: String(id) }, ...schemaFields }
  if (name === 'avro') return confluentEnvelope
  const indexes = readMessageIndexes(bytes.subarray(prefixBytes)).path
  return { ...confluentEnvelope, message: { name: localSchema, indexes }, messageNaming: 'indexes' }
}

function attempt(read: () => string): string | Error {
  try {
    return read()
  } catch (error) {
    return error as Error
  }
}

const describeError = (error: Error): string => (error instanceof SchemaMismatch ? error.detail : error.message)
