import { DecodeError } from './decoder.ts'
import { StringQuoter, toBuffer } from './value-text.ts'

/** Reads bytes one after another. Throws DecodeError on an attempt to read past their end. */
export class ByteReader {
  readonly bytes: Uint8Array
  /** The position of the next byte to read. */
  at: number
  #view: DataView | undefined
  #quoter: StringQuoter | undefined

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes
    this.at = at
  }

  /** Created on first use, because that takes longer than reading a small value. */
  get view(): DataView {
    const { bytes } = this
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    return this.#view
  }

  isAtEnd(): boolean {
    return this.at >= this.bytes.length
  }

  skip(count: number): void {
    // This is false for a negative count, and for NaN.
    const isAvailable = count >= 0 && count <= this.bytes.length - this.at
    if (!isAvailable) throw new DecodeError('incomplete')
    this.at += count
  }

  /** Skips the next bytes, and returns where they begin. */
  take(count: number): number {
    const from = this.at
    this.skip(count)
    return from
  }

  /** Returns the next bytes, without copying them. */
  part(count: number): Uint8Array {
    const from = this.take(count)
    return this.bytes.subarray(from, this.at)
  }

  /** Reads an unsigned big-endian integer of `size` bytes. */
  uint(size: 1 | 2 | 4 | 8): number {
    const from = this.at
    this.skip(size)
    if (size === 1) return this.view.getUint8(from)
    if (size === 2) return this.view.getUint16(from)
    if (size === 4) return this.view.getUint32(from)
    return Number(this.view.getBigUint64(from))
  }

  /** Reads an unsigned varint of up to ten bytes. Each byte holds seven bits, lowest first; its top bit is set if another byte follows. */
  varint(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.uint(1)
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asUintN(64, value)
    }
    throw new DecodeError('a number longer than ten bytes')
  }

  /** Reads a signed varint in zigzag encoding, in which 0, 1, 2, 3 stand for 0, -1, 1, -2. */
  zigzag(): number {
    const number = this.varint()
    return Number((number >> 1n) ^ -(number & 1n))
  }

  /** Reads `length` bytes of text, and returns it quoted and escaped as a JSON string. */
  quoted(length: number): string {
    const from = this.take(length)
    this.#quoter ??= new StringQuoter(toBuffer(this.bytes))
    return this.#quoter.quote(from, this.at)
  }

  text(length: number): string {
    const from = this.take(length)
    return toBuffer(this.bytes).toString('utf8', from, this.at)
  }
}
