import { shortestFloat32 } from '../../../formats/decoders/value-text.ts'
import { backslash, quote } from '../../../formats/json/json-bytes.ts'
import type { FieldNode } from '../survey/field-node.ts'

/** Text is written as UTF-8. */
export type Piece = Uint8Array | string

/**
 * Results are written one after the other into a buffer that holds about a batch of them. It is never overwritten, because callers keep
 * their results, and replaced when it is full.
 */
const slabBytes = 262_144
const slab = { bytes: Buffer.alloc(0), usedBytes: 0 }

/** A copy of some bytes in which parts are replaced, from the first to the last. */
export class Splices {
  readonly #bytes: Buffer
  /** The result is between `#start` and `#end`, and may grow up to `#limit`. */
  #result: Buffer | undefined
  #start = 0
  #end = 0
  #limit = 0
  #copiedTo = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  put(from: number, to: number, ...pieces: readonly Piece[]): void {
    this.#skip(from, to)
    for (const piece of pieces) {
      const result = this.#reserve(typeof piece === 'string' ? piece.length * 3 : piece.length)
      const at = this.#end
      this.#end = typeof piece === 'string' ? writeText(piece, result, at) : copy(piece, 0, piece.length, result, at)
    }
  }

  putRange(from: number, to: number, source: Buffer, sourceFrom: number, sourceTo: number): void {
    const result = this.#reserve(from - this.#copiedTo + sourceTo - sourceFrom)
    const at = copy(this.#bytes, this.#copiedTo, from, result, this.#end)
    this.#end = copy(source, sourceFrom, sourceTo, result, at)
    this.#copiedTo = to
  }

  putJsonString(from: number, to: number, text: string): void {
    this.#skip(from, to)
    const result = this.#reserve(text.length + 2)
    let at = this.#end
    result[at++] = quote
    for (let index = 0; index < text.length; index += 1) {
      const code = text.charCodeAt(index)
      if (code < 0x20 || code > 0x7e || code === quote || code === backslash) return this.put(to, to, JSON.stringify(text))
      result[at++] = code
    }
    result[at++] = quote
    this.#end = at
  }

  /** Undefined if nothing was replaced. */
  result(): Buffer | undefined {
    if (this.#result === undefined) return undefined
    const result = this.#skip(this.#bytes.length, this.#bytes.length)
    if (result === slab.bytes && this.#limit === slab.usedBytes) slab.usedBytes = this.#limit = this.#end
    return result.subarray(this.#start, this.#end)
  }

  /** Copies the bytes before `from`, and continues after `to`. */
  #skip(from: number, to: number): Buffer {
    const result = this.#reserve(from - this.#copiedTo)
    this.#end = copy(this.#bytes, this.#copiedTo, from, result, this.#end)
    this.#copiedTo = to
    return result
  }

  #reserve(sizeBytes: number): Buffer {
    return this.#result !== undefined && this.#end + sizeBytes <= this.#limit ? this.#result : this.#grow(sizeBytes)
  }

  #grow(sizeBytes: number): Buffer {
    const length = this.#end - this.#start
    const roomBytes = Math.ceil(Math.max(length + sizeBytes, this.#bytes.length) * 1.25) + 64
    if (slab.usedBytes + roomBytes > slab.bytes.length && roomBytes <= slabBytes) {
      slab.bytes = Buffer.allocUnsafeSlow(slabBytes)
      slab.usedBytes = 0
    }
    const larger = roomBytes > slabBytes ? Buffer.allocUnsafeSlow(roomBytes) : slab.bytes
    const start = larger === slab.bytes ? slab.usedBytes : 0
    if (larger === slab.bytes) slab.usedBytes += roomBytes
    this.#result?.copy(larger, start, this.#start, this.#end)
    this.#start = start
    this.#end = start + length
    this.#limit = start + roomBytes
    return (this.#result = larger)
  }
}

/** Returns the position after the text. For ASCII, a loop is faster than a call into Node. */
export function writeText(text: string, target: Buffer, at: number): number {
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index)
    if (code >= 0x80) return at + target.write(text, at)
    target[at + index] = code
  }
  return at + text.length
}

/** Returns the position after the copy. For a few bytes, a loop is faster than a view. */
function copy(source: Uint8Array, from: number, to: number, target: Uint8Array, at: number): number {
  if (to - from > 100) target.set(new Uint8Array(source.buffer, source.byteOffset + from, to - from), at)
  else for (let index = from; index < to; index += 1) target[at + index - from] = source[index] as number
  return at + to - from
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
export function maskFloat(bytes: Buffer, node: FieldNode): Buffer | undefined {
  const isShort = bytes.length === 4
  const number = isShort ? shortestFloat32(bytes.readFloatLE()) : bytes.readDoubleLE()
  const masked = Number.isFinite(number) ? node.leaf(String(number), 'number') : undefined
  if (masked === undefined) return undefined
  const written = Buffer.allocUnsafe(bytes.length)
  if (isShort) written.writeFloatLE(Number(masked))
  else written.writeDoubleLE(Number(masked))
  return written
}
