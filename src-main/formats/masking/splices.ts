import { shortestFloat32 } from '../decoders/float32.ts'
import type { Place } from './place.ts'

/** A copy of some bytes in which parts are replaced, from the first to the last. */
export class Splices {
  readonly #bytes: Buffer
  readonly #parts: Uint8Array[] = []
  #copiedTo: number

  constructor(bytes: Buffer, from: number) {
    this.#bytes = bytes
    this.#copiedTo = from
  }

  put(from: number, to: number, ...parts: readonly Uint8Array[]): void {
    this.#parts.push(this.#bytes.subarray(this.#copiedTo, from), ...parts)
    this.#copiedTo = to
  }

  /** Undefined if nothing was replaced. */
  until(to: number): Buffer | undefined {
    return this.#parts.length === 0 ? undefined : Buffer.concat([...this.#parts, this.#bytes.subarray(this.#copiedTo, to)])
  }
}

/** Seven bits a byte, the lowest first. A negative number takes 64 bits. */
export function varintBytes(value: number | bigint): Uint8Array {
  if (typeof value === 'number' && value < 0x80) return Uint8Array.of(value)
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Uint8Array.of(...bytes, Number(rest))
}

export const zigzagBytes = (value: bigint): Uint8Array => varintBytes((value << 1n) ^ (value >> 63n))

/** Masks a little-endian float of four or eight bytes, as Avro and Protobuf write them. Undefined keeps it. */
export function maskFloat(bytes: Buffer, place: Place): Buffer | undefined {
  const isShort = bytes.length === 4
  const number = isShort ? shortestFloat32(bytes.readFloatLE()) : bytes.readDoubleLE()
  const masked = Number.isFinite(number) ? place.leaf(String(number), 'number') : undefined
  if (masked === undefined) return undefined
  const written = Buffer.allocUnsafe(bytes.length)
  if (isShort) written.writeFloatLE(Number(masked))
  else written.writeDoubleLE(Number(masked))
  return written
}
