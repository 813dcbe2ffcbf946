import { shortestFloat32 } from '../float32.ts'
import type { ProtobufBytes } from './protobuf-bytes.ts'
import type { ScalarType } from './proto-scalars.ts'
import { base64Text } from './protobuf-base64.ts'
import { numberText } from '../value-text.ts'

/** The next value as JSON. Throws DecodeError. */
export function scalarText(type: ScalarType, reader: ProtobufBytes): string {
  switch (type) {
    case 'string': {
      const to = reader.end()
      return JSON.stringify(reader.text(to - reader.at))
    }
    case 'bytes': {
      const to = reader.end()
      return base64Text(reader.part(to - reader.at))
    }
    case 'double':
      return numberText(reader.view.getFloat64(reader.take(8), true))
    case 'float':
      return numberText(shortestFloat32(reader.view.getFloat32(reader.take(4), true)))
    case 'bool':
      return Number(reader.unsigned()) === 0 ? 'false' : 'true'
    case 'fixed32':
      return String(reader.view.getUint32(reader.take(4), true))
    case 'sfixed32':
      return String(reader.view.getInt32(reader.take(4), true))
    case 'fixed64':
      return String(reader.view.getBigUint64(reader.take(8), true))
    case 'sfixed64':
      return String(reader.view.getBigInt64(reader.take(8), true))
    default:
      return String(integer(type, reader.unsigned()))
  }
}

/** Reads a varint. If it is too long for the type, its upper bits are dropped, as in Google's readers. */
function integer(type: ScalarType, value: number | bigint): number | bigint {
  if (type.startsWith('sint')) {
    if (typeof value === 'number' && value < 2 ** 31) return (value >>> 1) ^ -(value & 1)
    const wide = type === 'sint32' ? BigInt.asUintN(32, BigInt(value)) : BigInt(value)
    return (wide >> 1n) ^ -(wide & 1n)
  }
  if (typeof value === 'number' && (value < 2 ** 31 || type.endsWith('64'))) return value
  const bits = type.endsWith('32') ? 32 : 64
  return type.startsWith('u') ? BigInt.asUintN(bits, BigInt(value)) : BigInt.asIntN(bits, BigInt(value))
}
