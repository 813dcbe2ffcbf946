// Formats Protobuf's scalar values as JSON text, and parses the text of a `bytes` value.
import { shortestFloat32, numberText } from '../value-text.ts'
import type { ProtobufBytes } from './protobuf-bytes.ts'
import type { ScalarType } from './parsing/proto-source.ts'
import type { EnumType, FieldType } from './parsing/proto-types.ts'

/** Returns the JSON of a type's default value, which a field has if it is absent from the message. */
export function defaultText(type: FieldType['type']): string {
  if (typeof type === 'object') {
    if (type.kind === 'enum') return enumText(type, 0)
    return type.kind === 'message' ? '{}' : 'null'
  }
  if (type === 'string' || type === 'bytes') return '""'
  return type === 'bool' ? 'false' : '0'
}

/** The name of an enum value, or its number if it has none. The value of `google.protobuf.NullValue` is null. */
export function enumText({ fullName, names }: EnumType, number: number): string {
  const name = names.get(number)
  if (name === undefined) return String(number)
  return fullName === nullValueName ? 'null' : `"${name}"`
}

export const nullValueName = 'google.protobuf.NullValue'

/** Bytes written as `0x…`, as in the other formats. */
const hexPattern = /^0x(?:[0-9a-f]{2})*$/i

/** Formats bytes as Base64, like Protobuf's JSON mapping. The rare Base64 that looks like hex is written as hex, to stay unambiguous. */
function formatProtobufBytes(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const text = buffer.toString('base64')
  return text.startsWith('0x') && hexPattern.test(text) ? `"0x${buffer.toString('hex')}"` : `"${text}"`
}

/** Reads hex, and Base64 of either alphabet, with or without padding. Undefined for other text. */
export function parseProtobufBytes(text: string): Buffer | undefined {
  if (hexPattern.test(text)) return Buffer.from(text.slice(2), 'hex')
  const digits = text.replace(/=+$/, '')
  // A last group of one digit has only 6 bits, which is less than a byte.
  const isBase64 = /^[A-Za-z0-9+/_-]*$/.test(digits) && digits.length % 4 !== 1
  return isBase64 ? Buffer.from(digits, 'base64') : undefined
}

const littleEndian = true

/** Reads the length prefix of a value. `reader.end()` moves past the prefix, so `reader.at` is then the start of the value. */
function readLengthPrefix(reader: ProtobufBytes): number {
  const valueEnd = reader.end()
  return valueEnd - reader.at
}

/** Reads the next value as JSON. Throws DecodeError. `reader.take(n)` moves past n bytes, and returns where they start. */
export function readScalarJson(type: ScalarType, reader: ProtobufBytes): string {
  switch (type) {
    case 'string':
      return reader.quoted(readLengthPrefix(reader))
    case 'bytes':
      return formatProtobufBytes(reader.part(readLengthPrefix(reader)))
    case 'double':
      return numberText(reader.view.getFloat64(reader.take(8), littleEndian))
    case 'float':
      return numberText(shortestFloat32(reader.view.getFloat32(reader.take(4), littleEndian)))
    case 'bool':
      return Number(reader.unsigned()) === 0 ? 'false' : 'true'
    case 'fixed32':
      return String(reader.view.getUint32(reader.take(4), littleEndian))
    case 'sfixed32':
      return String(reader.view.getInt32(reader.take(4), littleEndian))
    case 'fixed64':
      return String(reader.view.getBigUint64(reader.take(8), littleEndian))
    case 'sfixed64':
      return String(reader.view.getBigInt64(reader.take(8), littleEndian))
    default:
      return String(interpretVarint(type, reader.unsigned()))
  }
}

/** Converts an unsigned varint to a value of its type. Bits that don't fit the type are dropped, as in Google's readers. */
function interpretVarint(type: ScalarType, value: number | bigint): number | bigint {
  if (type === 'sint32' || type === 'sint64') return decodeZigzag(type, value)
  const bits = type.endsWith('32') ? 32 : 64
  // Most values fit their type as they are, and need no slow bigint arithmetic.
  const fitsType = typeof value === 'number' && (bits === 64 || value < 2 ** 31)
  if (fitsType) return value
  const isUnsigned = type.startsWith('uint')
  return isUnsigned ? BigInt.asUintN(bits, BigInt(value)) : BigInt.asIntN(bits, BigInt(value))
}

/** In zigzag encoding, the lowest bit is the sign: 0, 1, 2, 3 stand for 0, -1, 1, -2. Small values avoid bigints here too. */
function decodeZigzag(type: 'sint32' | 'sint64', value: number | bigint): number | bigint {
  if (typeof value === 'number' && value < 2 ** 31) return (value >>> 1) ^ -(value & 1)
  const zigzag = type === 'sint32' ? BigInt.asUintN(32, BigInt(value)) : BigInt(value)
  return (zigzag >> 1n) ^ -(zigzag & 1n)
}
