// Masks one Avro value that contains no other values, such as a string, a number or an enum. The value is read as text and passed to the
// `node` of its field. `node.visitValue` returns a pseudonym, or undefined to keep the value. A pseudonym is then encoded in the same type.
// A boolean or an enum gets no pseudonym: it is masked by resetting it to `false` or its first symbol.
import { dashedUuid } from '../../base/hex.ts'
import type { AvroCursor } from '../../formats/decoders/avro/avro-cursor.ts'
import { encodeDecimal } from '../../formats/decoders/avro/avro-decimal.ts'
import type { AvroFixed, AvroType } from '../../formats/decoders/avro/avro-type.ts'
import { connectTimeUnits, type TimeUnit } from '../pseudonyms/dates.ts'
import { smallInteger } from '../survey/connect-schemas.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { encodeVarint, encodeZigzag, maskFloat } from './binary-numbers.ts'
import { maskBytes, maskText } from './mask-json.ts'
import type { Piece } from './splices.ts'

/** A zero byte is the encoding of both `false` and the first symbol of an enum. */
const falseOrFirstSymbol = Uint8Array.of(0)

/** Avro writes counts and lengths in zigzag encoding, which doubles a positive number. */
export const encodeAvroCount = (count: number): Uint8Array => encodeVarint(count * 2)
/** Puts the length in front of a string or bytes. */
export const withAvroLength = (piece: Piece): readonly Piece[] => [encodeAvroCount(Buffer.byteLength(piece)), piece]
const toPieces = (bytes: Uint8Array | undefined): readonly Piece[] | undefined => (bytes === undefined ? undefined : [bytes])

/**
 * Reads the value at the cursor, and returns the pieces (strings or bytes) that replace it, or undefined to keep it. `depth` is the nesting
 * level, which limits the masking of JSON inside a string. `cursor.skip` advances by a number of bytes, and `cursor.sized` advances past
 * content that has a length prefix. Both return the position at which the content starts.
 */
export function maskAvroScalar(cursor: AvroCursor, type: AvroType, node: FieldNode, depth: number): readonly Piece[] | undefined {
  const { bytes } = cursor
  switch (type.kind) {
    case 'boolean': {
      const isTrue = bytes[cursor.skip(1)] !== 0
      const isMasked = node.visitEnumOrBoolean(String(isTrue), 'false')
      return isMasked ? [falseOrFirstSymbol] : undefined
    }
    case 'enum': {
      const symbol = type.symbols[cursor.index(type.symbols.length, 'symbol')] as string
      const isMasked = node.visitEnumOrBoolean(symbol, type.symbols[0] as string)
      return isMasked ? [falseOrFirstSymbol] : undefined
    }
    case 'int':
    case 'long': {
      const number = cursor.long()
      return toPieces(maskInteger(String(number), type, node))
    }
    case 'float':
    case 'double': {
      const from = cursor.skip(type.kind === 'float' ? Float32Array.BYTES_PER_ELEMENT : Float64Array.BYTES_PER_ELEMENT)
      return toPieces(maskFloat(bytes.subarray(from, cursor.at), node))
    }
    case 'string': {
      const from = cursor.sized()
      const masked = maskText(bytes.toString('utf8', from, cursor.at), node, depth)
      return masked === undefined ? undefined : withAvroLength(masked)
    }
    case 'bytes': {
      const from = cursor.sized()
      const content = bytes.subarray(from, cursor.at)
      const masked = isDecimal(type, content) ? maskDecimal(content, type, node) : maskBytes(content, node, depth)
      return masked === undefined ? undefined : withAvroLength(masked)
    }
    case 'fixed': {
      const from = cursor.skip(type.sizeBytes)
      return toPieces(maskFixed(bytes.subarray(from, cursor.at), type, node))
    }
    default:
      return undefined
  }
}

type IntegerType = AvroType & { kind: 'int' | 'long' }

/** Returns the unit of a date or time, from its logical type in Avro or in Kafka Connect. */
function findTimeUnit({ logical, attributes }: IntegerType): TimeUnit | undefined {
  if (logical === undefined) return connectTimeUnits.get(attributes['connect.name'])
  const logicalType = String(attributes['logicalType'])
  // The name of a timestamp type ends with its unit, as in `timestamp-millis` and `local-timestamp-micros`.
  return logicalType === 'date' ? 'days' : (logicalType.replace(/^.*timestamp-/, '') as TimeUnit)
}

function maskInteger(text: string, type: IntegerType, node: FieldNode): Uint8Array | undefined {
  // Avro has no int8 or int16, so Kafka Connect marks them with `connect.type`.
  const isSmallInteger = type.attributes['connect.type'] !== undefined
  // A pseudonym may have more digits than the original, which could overflow such a type. The constraint prevents that.
  const constraint = isSmallInteger ? smallInteger : undefined
  const masked = node.visitValue(text, findTimeUnit(type) ?? 'number', constraint)
  if (masked === undefined) return undefined
  const bits = type.kind === 'int' ? 32 : 64
  return encodeZigzag(BigInt.asIntN(bits, BigInt(masked)))
}

type BytesType = AvroType & { kind: 'bytes' | 'fixed' }

/** Whether the type is a decimal and the bytes are valid for it. `logical.show` returns the text of a valid value, or undefined. */
const isDecimal = (type: BytesType, bytes: Buffer): boolean =>
  /^(?:big-)?decimal$/.test(String(type.attributes['logicalType'])) && type.logical?.show(bytes) !== undefined

/** Masks a decimal as text, such as `12.50`, so that it gets the same pseudonym as it would in JSON. */
function maskDecimal(bytes: Buffer, type: BytesType, node: FieldNode): Buffer | undefined {
  const masked = node.visitValue(type.logical?.show(bytes) as string, 'number')
  if (masked === undefined) return undefined
  // A `big-decimal` includes its scale, so `parse` can encode the text as it is. If that fails, the value is replaced with 0.
  if (type.attributes['logicalType'] === 'big-decimal') return type.logical?.parse(masked) ?? type.logical?.parse(0)
  const precision = BigInt(type.attributes['precision'] as number)
  // A `decimal` is stored without its point, so 12.50 is 1250. Leading digits beyond the schema's precision are dropped.
  const unscaled = BigInt(masked.replace('.', '')) % 10n ** precision
  if (type.kind !== 'fixed') return encodeDecimal(unscaled)
  // In a `fixed`, the number must also fit into its bytes.
  return encodeDecimal(BigInt.asIntN(type.sizeBytes * 8, unscaled), type.sizeBytes)
}

const uuidBytes = 16

/** Apart from decimals, fixed bytes are masked as hex digits. Sixteen bytes are treated as a UUID. */
function maskFixed(bytes: Buffer, type: AvroFixed, node: FieldNode): Buffer | undefined {
  if (isDecimal(type, bytes)) return maskDecimal(bytes, type, node)
  const masked = node.visitValue(bytes.length === uuidBytes ? dashedUuid(bytes) : bytes.toString('hex'), 'hex')
  return masked === undefined ? undefined : Buffer.from(masked.replaceAll('-', ''), 'hex')
}
