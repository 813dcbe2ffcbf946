import type { ParsedOf } from '../../contract/contract.ts'
import type { OtherEncoding } from '../../shared/text/decode-text.ts'
import { writeEncodedText } from '../../formats/decoders/encoded-text.ts'
import { writeCbor, writeMessagePack } from '../../formats/decoders/typed-json-write.ts'
import { badInput } from '../../base/failures.ts'
import type { PartEncoder, RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { SchemaMismatch } from '../../formats/decoders/decoder.ts'
import { declareContentType, isSpringSchemaHeader, springTypesHeader } from '../../formats/decoders/schemas/spring-header.ts'
import { findEnvelopePart } from '../../contract/envelope.ts'

type ProduceRequest = Pick<ParsedOf<'records.produce'>, 'key' | 'value' | 'headers'>

type Encode = (text: string) => Uint8Array

/** A record that is ready to be sent. */
export interface EncodedRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[]
}

/** The encoders for the parts of one request that use a schema or a custom decoder. */
export interface PartEncoders {
  /** `where` is `key`, `value` or `headers.N.value`. */
  get(where: string): PartEncoder | undefined
  /** The schema that encodes a part with the encoding `registry`. Generated values must match it. */
  registeredSchema(part: TypedPart): RegisteredSchema | undefined
}

/** Encodes a record as the user typed it. Throws BAD_INPUT with the name of the field. */
export const encodeTypedRecord = (request: ProduceRequest, encoders?: PartEncoders): EncodedRecord => ({
  key: encodePart(request.key, 'key', encoders),
  value: encodePart(request.value, 'value', encoders),
  headers: withEnvelopeHeaders(
    request.headers.map(({ name, value }, index) => ({
      key: name,
      value: encodePart(value, `headers.${index}.value`, encoders),
    })),
    encoders,
  ),
})

/** Replaces the headers of each encoded part's envelope, because deserializers prefer a schema id in a header to the one in the payload. */
export function withEnvelopeHeaders(
  headers: EncodedRecord['headers'],
  encoders: PartEncoders | undefined,
): EncodedRecord['headers'] {
  let result = headers
  for (const part of ['key', 'value'] as const) {
    const own = encoders?.get(part)?.headers
    if (own === undefined) continue
    const isReplaced = ({ key, value }: EncodedRecord['headers'][number]) =>
      findEnvelopePart(key) === part ||
      own.some(({ name }) => name === key) ||
      (part === 'value' && isSpringSchemaHeader({ name: key, value }))
    const at = result.findIndex(isReplaced)
    if (at < 0 && own.length === 0) continue
    const others = result.filter(header => !isReplaced(header))
    result = others.toSpliced(at < 0 ? others.length : at, 0, ...own.map(({ name, value }) => ({ key: name, value })))
    if (own.some(isSpringSchemaHeader)) result = withSpringTypes(result)
  }
  return result
}

function withSpringTypes(headers: EncodedRecord['headers']): EncodedRecord['headers'] {
  const at = headers.findLastIndex(({ key }) => key === springTypesHeader)
  const types = { key: springTypesHeader, value: declareContentType(headers[at]?.value) }
  return at < 0 ? [...headers, types] : headers.with(at, types)
}

export const typedParts = ({ key, value, headers }: ProduceRequest): readonly (TypedPart | null)[] => [
  key,
  value,
  ...headers.map(header => header.value),
]

const formatEncodings: ReadonlySet<TypedPart['encoding']> = new Set<TypedPart['encoding']>([
  'msgpack',
  'cbor',
  'schema',
  'registry',
  'custom',
])

/** Whether encoding may take long or need much memory for a short text. */
export const isEncodedByFormat = (request: ProduceRequest): boolean =>
  typedParts(request).some(typed => typed !== null && formatEncodings.has(typed.encoding))

export type TypedPart = NonNullable<ParsedOf<'records.produce'>['key']>

/** Encodes what the user typed. Null stays null (no key, or a tombstone). `where` is the name of the field for error messages. */
export function encodePart(typed: TypedPart | null, where: string, encoders?: PartEncoders): Uint8Array | null {
  if (typed === null) return null
  const { text } = typed
  switch (typed.encoding) {
    case 'hex':
      return hexBytes(text, where)
    case 'base64':
      return base64Bytes(text, where)
    case 'json':
      checkJson(text, where)
      return new TextEncoder().encode(text)
    case 'text':
      return new TextEncoder().encode(text)
    case 'int32':
      return numberBytes(4, parseInteger(text, 32n, where), (view, value) => view.setInt32(0, Number(value)))
    case 'int64':
      return numberBytes(8, parseInteger(text, 64n, where), (view, value) => view.setBigInt64(0, value))
    case 'float32':
    case 'float64':
      return floatBytes(text, typed.encoding === 'float32' ? 4 : 8, where)
    case 'uuid':
      return uuidBytes(text, where)
    case 'msgpack':
      return encodeStructured(text, where, writeMessagePack)
    case 'cbor':
      return encodeStructured(text, where, writeCbor)
    case 'schema':
      return encodeWithSchema(text, where, encoders?.get(where)?.encode, `the schema folder has no schema ${toSchemaName(typed)}`)
    case 'registry':
      return encodeWithSchema(text, where, encoders?.get(where)?.encode, 'choose a subject of the schema registry')
    case 'custom':
      return encodeWithSchema(text, where, encoders?.get(where)?.encode, 'choose a custom decoder')
    default:
      return encodeInCharset(text, typed.encoding, where)
  }
}

function encodeInCharset(text: string, encoding: OtherEncoding, where: string): Uint8Array {
  try {
    return writeEncodedText(encoding, text)
  } catch (error) {
    throw badInput(`${where} ${(error as Error).message}`)
  }
}

const toSchemaName = ({ schema }: TypedPart): string => (schema ?? '').replace(/^schema:/, '')

function encodeWithSchema(text: string, where: string, encode: Encode | undefined, missing: string): Uint8Array {
  if (encode === undefined) throw badInput(`${where}: ${missing}`)
  checkJson(text, where)
  try {
    return encode(text)
  } catch (error) {
    const { message } = error as Error
    throw badInput(`${where}${error instanceof SchemaMismatch ? ' ' : ': '}${message}`)
  }
}

function parseInteger(text: string, bits: bigint, where: string): bigint {
  if (!/^\s*-?\d{1,20}\s*$/.test(text)) throw badInput(`${where} is not a whole number`)
  const value = BigInt(text.trim())
  if (BigInt.asIntN(Number(bits), value) !== value) throw badInput(`${where} does not fit into ${bits} bits`)
  return value
}

function numberBytes(size: 4 | 8, value: bigint, write: (view: DataView, value: bigint) => void): Uint8Array {
  const bytes = new Uint8Array(size)
  write(new DataView(bytes.buffer), value)
  return bytes
}

function floatBytes(text: string, size: 4 | 8, where: string): Uint8Array {
  const value = Number(text)
  if (text.trim() === '' || (Number.isNaN(value) && text.trim() !== 'NaN')) throw badInput(`${where} is not a number`)
  if (size === 4 && Number.isFinite(value) && !Number.isFinite(Math.fround(value)))
    throw badInput(`${where} does not fit into a 32-bit float`)
  const bytes = new Uint8Array(size)
  const view = new DataView(bytes.buffer)
  if (size === 4) view.setFloat32(0, value)
  else view.setFloat64(0, value)
  return bytes
}

function uuidBytes(text: string, where: string): Uint8Array {
  const digits = text.trim().replaceAll('-', '')
  if (!/^[0-9a-f]{32}$/i.test(digits)) throw badInput(`${where} is not a UUID: it must have 32 hex digits`)
  return Uint8Array.from(Buffer.from(digits, 'hex'))
}

/** Encodes JSON in a binary format. Integers keep all their digits if the format allows it. */
function encodeStructured(text: string, where: string, encode: Encode): Uint8Array {
  checkJson(text, where)
  try {
    return encode(text)
  } catch (error) {
    throw badInput(`${where} cannot be encoded: ${(error as Error).message}`)
  }
}

/** Only validates the JSON, which is then sent exactly as typed, with its whitespace and numbers. */
function checkJson(text: string, where: string): void {
  try {
    JSON.parse(text)
  } catch (error) {
    throw badInput(`${where} is not JSON: ${(error as Error).message}`, 'Correct it, or send it as text.')
  }
}

function hexBytes(text: string, where: string): Uint8Array {
  const digits = text.replace(/0x|[\s:,-]/gi, '')
  if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits))
    throw badInput(`${where} is not hex: use pairs of the digits 0-9 and a-f`)
  return Uint8Array.from(Buffer.from(digits, 'hex'))
}

function base64Bytes(text: string, where: string): Uint8Array {
  const compact = text.replace(/\s/g, '')
  if (!/^[A-Za-z0-9+/_-]*={0,2}$/.test(compact) || compact.replace(/=+$/, '').length % 4 === 1)
    throw badInput(`${where} is not Base64`)
  return Uint8Array.from(Buffer.from(compact, 'base64'))
}
