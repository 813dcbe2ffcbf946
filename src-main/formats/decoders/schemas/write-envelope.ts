import { deflateSync } from 'node:zlib'
import { type Envelope, envelopeHeaders, type EnvelopeId } from '../../../contract/envelope.ts'
import type { LogHeader } from '../../log-record.ts'
import { DecodeError } from '../decoder.ts'
import { ProtobufOutput } from '../protobuf/protobuf-output.ts'
import { indexBytes } from '../protobuf/protobuf-typed.ts'
import { writeSpringHeader } from './spring-header.ts'

/** Puts encoded keys or values into one envelope. */
export interface EnvelopeWriter {
  readonly wrap: (payload: Uint8Array) => Uint8Array
  /** These replace the record's envelope headers for this part. Undefined if the record's headers stay as they are. */
  readonly headers: readonly LogHeader[] | undefined
}

/** The second byte of the header of AWS Glue, if the value is compressed. */
export const glueZlib = 5

const noBytes = Buffer.of()

/** Throws DecodeError if the envelope lacks something that its framing needs. */
export function createEnvelopeWriter(envelope: Envelope, part: 'key' | 'value'): EnvelopeWriter {
  const message = writeMessageReference(envelope)
  const prefixWith = (...front: readonly Uint8Array[]) => {
    const prefix = Buffer.concat(front)
    return (payload: Uint8Array) => join(prefix, payload)
  }
  switch (envelope.framing) {
    case 'confluent':
    case 'apicurio':
      return { wrap: prefixWith(writeSchemaId(requireId(envelope)), message), headers: [] }
    case 'confluent-header': {
      const value = join(writeSchemaId(requireId(envelope)), message)
      return { wrap: prefixWith(), headers: [{ name: envelopeHeaders[part].confluentId, value }] }
    }
    case 'apicurio-headers':
      return { wrap: prefixWith(message), headers: writeApicurioHeaders(envelope, part) }
    case 'glue': {
      const isCompressed = envelope.compression === 'zlib'
      const wrap = prefixWith(Buffer.of(3, isCompressed ? glueZlib : 0), writeUuid(requireId(envelope)))
      return { wrap: payload => wrap(isCompressed ? deflateSync(join(message, payload)) : join(message, payload)), headers: [] }
    }
    case 'spring': {
      const { subject, version, format } = envelope
      if (subject === undefined || version === undefined || format !== 'AVRO' || part === 'key')
        throw new DecodeError('Spring’s contentType header can only name a version of an Avro subject, for a value')
      return { wrap: prefixWith(), headers: [writeSpringHeader(subject, version)] }
    }
    case 'single-object':
      return { wrap: prefixWith(Buffer.of(0xc3, 0x01), writeNumber(requireId(envelope), 8).reverse()), headers: undefined }
    case 'bare':
      return { wrap: prefixWith(), headers: undefined }
  }
}

function join(front: Uint8Array, rest: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(front.length + rest.length)
  bytes.set(front)
  bytes.set(rest, front.length)
  return bytes
}

function requireId({ id, framing }: Envelope): EnvelopeId {
  if (id === undefined) throw new DecodeError(`the framing ${framing} needs the id of a schema`)
  return id
}

/** A zero and the id, or a 1 and a GUID. */
export const writeSchemaId = (id: EnvelopeId): Uint8Array =>
  id.kind === 'guid' ? join(Buffer.of(1), writeUuid(id)) : join(Buffer.of(0), writeNumber(id, id.sizeBytes ?? 4))

function writeUuid({ value }: EnvelopeId): Buffer {
  const bytes = Buffer.from(value.replaceAll('-', ''), 'hex')
  if (bytes.length !== 16) throw new DecodeError(`the schema id ${value} is not a UUID`)
  return bytes
}

function writeNumber({ value }: EnvelopeId, sizeBytes: 4 | 8): Buffer {
  if (!/^\d+$/.test(value) || BigInt(value) >> BigInt(sizeBytes * 8) !== 0n)
    throw new DecodeError(`the schema id ${value} is not a number of ${sizeBytes} bytes`)
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64BE(BigInt(value))
  return bytes.subarray(8 - sizeBytes)
}

export const toSimpleName = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1)

/** The bytes that say which Protobuf message follows. */
function writeMessageReference({ message, messageNaming }: Envelope): Uint8Array {
  if (message === undefined) return noBytes
  const indexes = message.indexes ?? [0]
  if (messageNaming === 'indexes') return indexBytes(indexes)
  if (messageNaming === 'position') return writeVarint(indexes[0] ?? 0)
  if (messageNaming !== 'name' && messageNaming !== 'full-name') return noBytes
  const name = Buffer.from(messageNaming === 'name' ? toSimpleName(message.name) : message.name)
  const field = Buffer.concat([Buffer.of(0x0a), writeVarint(name.length), name])
  return join(writeVarint(field.length), field)
}

function writeVarint(value: number): Uint8Array {
  const out = new ProtobufOutput()
  out.varint(value)
  return out.written()
}

function writeApicurioHeaders(envelope: Envelope, part: 'key' | 'value'): LogHeader[] {
  const { message, messageNaming, headers = [] } = envelope
  const names = envelopeHeaders[part]
  const id = requireId(envelope)
  const texts = new Map(headers.map(({ name, text }) => [name, text]))
  const namesMessage = messageNaming === 'header' || texts.has(names.message)
  // A header that already has the message's full name is kept.
  if (message !== undefined && namesMessage && texts.get(names.message) !== message.name)
    texts.set(names.message, toSimpleName(message.name))
  return [
    { name: id.kind === 'global-id' ? names.globalId : names.contentId, value: writeNumber(id, id.sizeBytes ?? 8) },
    ...Array.from(texts, ([name, text]) => ({ name, value: Buffer.from(text) })),
  ]
}
