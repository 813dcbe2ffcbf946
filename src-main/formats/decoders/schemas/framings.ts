import { dashedUuid } from '../../../base/hex.ts'
import { glueHeaderBytes, hasGlueHeader } from '../../../contract/decoders.ts'
import { type Envelope, envelopeHeaders, type EnvelopeId, findEnvelopePart } from '../../../contract/envelope.ts'
import { eitherIdKey, globalIdKey, guidKey, idKey, type SchemaKey } from './schema-keys.ts'
import type { LogHeader } from '../../log-record.ts'

/** How a key or value refers to its schema in a registry: as much of its envelope as is known without the schema. */
export interface Framing {
  readonly kind: 'confluent' | 'confluent-header' | 'apicurio' | 'apicurio-headers' | 'spring'
  /** Apicurio's prefix doesn't say which kind of id it has, so this is the default kind. `RegisteredSchema.idKind` is the actual one. */
  readonly id: EnvelopeId
  /** Identifies the schema in requests to the registry. */
  readonly schema: SchemaKey
  /** Shown to users, such as `schema 5`. */
  readonly name: string
  readonly isInHeaders: boolean
  /** The position at which the value itself begins. */
  readonly start: number
  /** The message of a Protobuf schema, if Confluent's header names it. */
  readonly messageIndexes?: Uint8Array
  /** The message of a Protobuf schema, if Apicurio's headers name it. */
  readonly messageName?: string | undefined
}

/** A zero byte and four bytes of id. */
export const prefixBytes = 5
/** A zero byte and eight bytes of id. */
const longPrefixBytes = 9
const idMax = 2_147_483_647

const readUint32 = (bytes: Uint8Array, at: number): number =>
  (bytes[at] as number) * 0x1_00_00_00 +
  (((bytes[at + 1] as number) << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number))

/** Exact up to 2^53, which no registry reaches. */
const readUint64 = (bytes: Uint8Array, at: number): number => readUint32(bytes, at) * 2 ** 32 + readUint32(bytes, at + 4)

const isId = (id: number): boolean => id > 0 && id <= idMax

/** The schema id at the start of a value in the Confluent wire format (a zero byte and four bytes of id); undefined for other bytes. */
export const framedSchemaId = (bytes: Uint8Array): number | undefined =>
  bytes.length < prefixBytes || bytes[0] !== 0 ? undefined : readUint32(bytes, 1)

/** Returns how a key or value seems to refer to a schema. A header takes precedence. Allocates nothing if there is no framing. */
export function readFraming(
  part: 'key' | 'value',
  bytes: Uint8Array,
  headers: readonly LogHeader[],
  topic: string,
  hasGlobalIds: boolean,
): Framing | undefined {
  if (bytes[0] !== 0 && !hasEnvelopeHeader(part, headers)) return undefined
  const subject = `${topic}-${part}`
  return readHeaderFraming(part, headers, subject, hasGlobalIds) ?? readPrefixFraming(bytes, subject, hasGlobalIds)
}

/**
 * Detects the prefixes of Confluent (a zero byte and a 4-byte id) and Apicurio (the same, or an 8-byte id). Other data may start with
 * a zero byte too, so the id must still be looked up in the registry. Ids start at 1, so small 64-bit integers are not mistaken for
 * framed values.
 */
export function readPrefixFraming(bytes: Uint8Array, subject: string, hasGlobalIds: boolean): Framing | undefined {
  const id = framedSchemaId(bytes)
  if (id === undefined) return undefined
  if (isId(id))
    return {
      kind: 'confluent',
      id: { kind: 'id', value: String(id) },
      schema: hasGlobalIds ? eitherIdKey(idKey(id, subject)) : idKey(id, subject),
      name: `schema ${id}`,
      isInHeaders: false,
      start: prefixBytes,
    }
  const longId = hasGlobalIds && id === 0 && bytes.length > longPrefixBytes ? readUint64(bytes, 1) : 0
  if (longId === 0) return undefined
  return {
    kind: 'apicurio',
    id: { kind: 'global-id', value: String(longId), sizeBytes: 8 },
    schema: eitherIdKey(globalIdKey(longId, subject)),
    name: `global id ${longId}`,
    isInHeaders: false,
    start: longPrefixBytes,
  }
}

/** The size of what looks like the prefix of a registry, or 0. It is for values whose schema is unknown, so it expects a small id. */
export function measurePrefix(bytes: Uint8Array, hasGlobalIds: boolean): number {
  if (hasGlueHeader(bytes)) return glueHeaderBytes
  const id = framedSchemaId(bytes)
  if (id === undefined || bytes[1] !== 0) return 0
  const hasLongId = hasGlobalIds && id === 0 && bytes.length > longPrefixBytes && bytes[5] === 0
  return hasLongId ? longPrefixBytes : prefixBytes
}

export function hasEnvelopeHeader(part: 'key' | 'value', headers: readonly LogHeader[]): boolean {
  for (const { name } of headers) if (findEnvelopePart(name) === part) return true
  return false
}

function findHeader(headers: readonly LogHeader[], name: string): Uint8Array | undefined {
  for (let at = headers.length - 1; at >= 0; at -= 1) if (headers[at]?.name === name) return headers[at]?.value ?? undefined
  return undefined
}

const utf8 = new TextDecoder()

function readTextHeader(headers: readonly LogHeader[], name: string): string | undefined {
  const value = findHeader(headers, name)
  return value && utf8.decode(value)
}

/** Producers can be configured to name the schema in a header instead of the value. */
export function readHeaderFraming(
  part: 'key' | 'value',
  headers: readonly LogHeader[],
  subject: string,
  hasGlobalIds: boolean,
): Framing | undefined {
  if (!hasEnvelopeHeader(part, headers)) return undefined
  const confluent = findHeader(headers, envelopeHeaders[part].confluentId)
  return (confluent && readConfluentHeader(confluent, subject)) ?? readApicurioHeaders(part, headers, subject, hasGlobalIds)
}

export const isApicurioHeader = ({ kind }: Framing): boolean => kind === 'apicurio-headers'

/** A 1 and the 16 bytes of a GUID, or a 0 and four bytes of id. For Protobuf, the message indexes follow. */
function readConfluentHeader(header: Uint8Array, subject: string): Framing | undefined {
  const isGuid = header[0] === 1 && header.length >= 17
  const id = framedSchemaId(header) ?? 0
  if (!isGuid && !isId(id)) return undefined
  const value = isGuid ? dashedUuid(header.subarray(1, 17)) : String(id)
  return {
    kind: 'confluent-header',
    id: { kind: isGuid ? 'guid' : 'id', value },
    schema: isGuid ? guidKey(value, subject) : idKey(id, subject),
    name: `schema ${value}`,
    isInHeaders: true,
    start: 0,
    messageIndexes: header.subarray(isGuid ? 17 : prefixBytes),
  }
}

/** Returns 0 if the header is missing or holds no id. */
function readIdHeader(header: Uint8Array | undefined): number {
  if (header?.length === 8) return readUint64(header, 0)
  return header?.length === 4 ? readUint32(header, 0) : 0
}

/** Avro in its JSON encoding needs no schema. */
function readApicurioHeaders(
  part: 'key' | 'value',
  headers: readonly LogHeader[],
  subject: string,
  hasGlobalIds: boolean,
): Framing | undefined {
  const names = envelopeHeaders[part]
  if (readTextHeader(headers, names.avroEncoding) === 'JSON') return undefined
  const isContentId = isId(readIdHeader(findHeader(headers, names.contentId)))
  const header = findHeader(headers, isContentId ? names.contentId : names.globalId)
  const id = isContentId || hasGlobalIds ? readIdHeader(header) : 0
  if (id === 0) return undefined
  return {
    kind: 'apicurio-headers',
    id: { kind: isContentId ? 'content-id' : 'global-id', value: String(id), sizeBytes: header?.length === 4 ? 4 : 8 },
    schema: isContentId ? idKey(id, subject) : globalIdKey(id, subject),
    name: `${isContentId ? 'schema' : 'global id'} ${id}`,
    isInHeaders: true,
    start: 0,
    messageName: readTextHeader(headers, names.message),
  }
}

/** Completes an envelope with the headers that accompany its id. */
export function withTextHeaders(envelope: Envelope, part: 'key' | 'value', headers: readonly LogHeader[]): Envelope {
  if (envelope.framing !== 'apicurio-headers') return envelope
  const { avroEncoding, javaClass, message } = envelopeHeaders[part]
  const found = [avroEncoding, javaClass, message].flatMap(name => {
    const text = readTextHeader(headers, name)
    return text === undefined ? [] : [{ name, text }]
  })
  return { ...envelope, headers: found }
}

/** Apicurio puts a Protobuf message before the value, with the name as its only field: length, tag, length of the name, name. */
export function readMessageName(bytes: Uint8Array): { readonly name: string; readonly rest: Uint8Array } | undefined {
  const length = bytes[0] ?? 0
  const isLengthValid = length >= 3 && length <= 127 && length < bytes.length
  const isOnlyName = bytes[1] === 0x0a && bytes[2] === length - 2
  if (!isLengthValid || !isOnlyName) return undefined
  return { name: utf8.decode(bytes.subarray(3, 1 + length)), rest: bytes.subarray(1 + length) }
}
