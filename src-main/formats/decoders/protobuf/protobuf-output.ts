import type { WireType } from './parsing/proto-source.ts'

const varintBytesMax = 10

/** Writes Protobuf's wire format. */
export class ProtobufOutput {
  #bytes = Buffer.allocUnsafe(256)
  #at = 0

  /** Returns a copy of the bytes written so far. */
  written(): Uint8Array {
    return Uint8Array.from(this.#bytes.subarray(0, this.#at))
  }

  /** Writes a field's tag, whose three lowest bits are the wire type. Wire type 4 ends a group. */
  tag(fieldNumber: number, wireType: WireType | 4): void {
    this.varint(fieldNumber * 8 + wireType)
  }

  /** Writes seven bits per byte, lowest first. The top bit (0x80) says that another byte follows. `value` must not be negative. */
  varint(value: number | bigint): void {
    let at = this.#reserve(varintBytesMax)
    let rest = value
    // A large bigint is shifted until the rest fits a number.
    for (; typeof rest === 'bigint' && rest > 0x7fffffffn; rest >>= 7n) this.#bytes[at++] = Number(rest & 0x7fn) | 0x80
    let restAsNumber = Number(rest)
    // This divides instead of shifting, because `>>` would cut the number to 32 bits.
    for (; restAsNumber >= 0x80; restAsNumber = Math.floor(restAsNumber / 128)) this.#bytes[at++] = (restAsNumber % 128) | 0x80
    this.#bytes[at++] = restAsNumber
    this.#at = at
  }

  fixed(value: bigint, size: 4 | 8): void {
    const at = this.#reserve(size)
    if (size === 4) this.#bytes.writeUInt32LE(Number(BigInt.asUintN(32, value)), at)
    else this.#bytes.writeBigUInt64LE(BigInt.asUintN(64, value), at)
    this.#at = at + size
  }

  float(value: number, size: 4 | 8): void {
    const at = this.#reserve(size)
    if (size === 4) this.#bytes.writeFloatLE(value, at)
    else this.#bytes.writeDoubleLE(value, at)
    this.#at = at + size
  }

  /** Writes the length, then the bytes. */
  sized(value: Uint8Array): void {
    this.varint(value.length)
    this.raw(value)
  }

  raw(value: Uint8Array): void {
    const at = this.#reserve(value.length)
    this.#bytes.set(value, at)
    this.#at = at + value.length
  }

  /** Reserves `size` bytes and returns where they begin. This may replace the buffer, so call it before accessing the buffer. */
  #reserve(size: number): number {
    if (this.#at + size > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(this.#at + size, this.#bytes.length * 2))
      larger.set(this.#bytes.subarray(0, this.#at))
      this.#bytes = larger
    }
    return this.#at
  }
}
