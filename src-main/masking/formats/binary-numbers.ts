// The number encodings that Avro and Protobuf have in common.
import { shortestFloat32 } from '../../formats/decoders/value-text.ts'
import type { FieldNode } from '../survey/field-node.ts'

const moreBytesFlag = 0x80

/**
 * A varint has seven bits in each byte, the lowest first. The eighth bit (0x80) says that more follow. A negative value must be passed as a
 * bigint, and is written as its 64-bit two's complement.
 */
export function encodeVarint(value: number | bigint): Uint8Array {
  if (typeof value === 'number' && value < 0x80) return Uint8Array.of(value)
  const bytes: number[] = []
  let remainingBits = BigInt.asUintN(64, BigInt(value))
  while (remainingBits >= 0x80n) {
    const lowSevenBits = Number(remainingBits & 0x7fn)
    bytes.push(lowSevenBits | moreBytesFlag)
    remainingBits >>= 7n
  }
  return Uint8Array.of(...bytes, Number(remainingBits))
}

/** Zigzag encoding maps 0, -1, 1, -2 and so on to 0, 1, 2, 3, so that small negative numbers stay short. */
export const encodeZigzag = (value: bigint): Uint8Array => encodeVarint((value << 1n) ^ (value >> 63n))

/**
 * Masks a little-endian float of four or eight bytes, as Avro and Protobuf write them. `node` is its field, whose `visitValue` returns
 * the replacement for a value. Returns undefined if the value is to stay unchanged.
 */
export function maskFloat(bytes: Buffer, node: FieldNode): Buffer | undefined {
  const isFloat32 = bytes.length === 4
  const number = isFloat32 ? shortestFloat32(bytes.readFloatLE()) : bytes.readDoubleLE()
  const masked = Number.isFinite(number) ? node.visitValue(String(number), 'number') : undefined
  if (masked === undefined) return undefined
  const maskedBytes = Buffer.allocUnsafe(bytes.length)
  if (isFloat32) maskedBytes.writeFloatLE(Number(masked))
  else maskedBytes.writeDoubleLE(Number(masked))
  return maskedBytes
}
