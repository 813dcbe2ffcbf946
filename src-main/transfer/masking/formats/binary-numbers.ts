// The number encodings that Avro and Protobuf have in common.
import { shortestFloat32 } from '../../../formats/decoders/value-text.ts'
import type { FieldNode } from '../survey/field-node.ts'

/** A varint has seven bits in each byte, the lowest first. A negative number takes 64 bits. */
export function encodeVarint(value: number | bigint): Uint8Array {
  if (typeof value === 'number' && value < 0x80) return Uint8Array.of(value)
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Uint8Array.of(...bytes, Number(rest))
}

export const encodeZigzag = (value: bigint): Uint8Array => encodeVarint((value << 1n) ^ (value >> 63n))

/** Masks a little-endian float of four or eight bytes, as Avro and Protobuf write them. Undefined keeps it. */
export function maskFloat(bytes: Buffer, node: FieldNode): Buffer | undefined {
  const isShort = bytes.length === 4
  const number = isShort ? shortestFloat32(bytes.readFloatLE()) : bytes.readDoubleLE()
  const masked = Number.isFinite(number) ? node.visitValue(String(number), 'number') : undefined
  if (masked === undefined) return undefined
  const written = Buffer.allocUnsafe(bytes.length)
  if (isShort) written.writeFloatLE(Number(masked))
  else written.writeDoubleLE(Number(masked))
  return written
}
