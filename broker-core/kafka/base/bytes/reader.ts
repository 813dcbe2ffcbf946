// Reads the primitive types of Kafka's wire protocol: big-endian integers, varints, strings, UUIDs and raw bytes.

import { decodeShortText, SHORT_TEXT_BYTES_MAX } from './short-text.ts'
import { uuidText } from './uuid.ts'
import { WireFormatError } from './wire-format-error.ts'

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/**
 * The number of elements that all arrays of one message may have together, so that a frame of tiny elements cannot use many times
 * its size in memory.
 */
const ELEMENTS_MAX = 4_000_000

/**
 * Reads big-endian bytes. Every read is checked against the remaining length before anything is allocated. Byte fields are views
 * on the input, which must not change while they are in use. Throws WireFormatError.
 */
export class Reader {
  readonly bytes: Uint8Array
  readonly end: number
  position: number
  private elementsLeft = ELEMENTS_MAX

  constructor(bytes: Uint8Array, position = 0, end = bytes.length) {
    this.bytes = bytes
    this.position = position
    this.end = end
  }

  remaining(): number {
    return this.end - this.position
  }

  /** Skips `count` bytes and returns their position. */
  advance(count: number): number {
    const start = this.position
    if (count < 0 || count > this.end - start) this.fail(`${count} bytes needed, ${this.end - start} left`)
    this.position = start + count
    return start
  }

  bool(): boolean {
    return this.bytes[this.advance(1)] !== 0
  }

  int8(): number {
    // Shifting a byte to the top of 32 bits and back extends its sign.
    return ((this.bytes[this.advance(1)] as number) << 24) >> 24
  }

  uint8(): number {
    return this.bytes[this.advance(1)] as number
  }

  int16(): number {
    const at = this.advance(2)
    // The first byte is sign-extended as in `int8`, but shifted back by only 16 bits, so that it becomes the high byte.
    return (((this.bytes[at] as number) << 24) >> 16) | (this.bytes[at + 1] as number)
  }

  uint16(): number {
    return this.int16() & 0xffff
  }

  int32(): number {
    const at = this.advance(4)
    const bytes = this.bytes
    return (
      ((bytes[at] as number) << 24) |
      ((bytes[at + 1] as number) << 16) |
      ((bytes[at + 2] as number) << 8) |
      (bytes[at + 3] as number)
    )
  }

  /** Throws for a value that a JavaScript number cannot hold exactly. */
  int64(): number {
    const high = this.int32()
    // `>>> 0` reinterprets 32 bits as an unsigned number.
    const low = this.int32() >>> 0
    const value = high * 2 ** 32 + low
    if (value > Number.MAX_SAFE_INTEGER || value < Number.MIN_SAFE_INTEGER) this.fail('int64 beyond 2^53')
    return value
  }

  /** Reads all 64 bits, as a bigint. */
  int64Exact(): bigint {
    const high = this.int32()
    return (BigInt(high) << 32n) | BigInt(this.int32() >>> 0)
  }

  /** Like `int64Exact`, but only peeks: the position does not change. */
  int64ExactAhead(): bigint {
    const at = this.position
    const value = this.int64Exact()
    this.position = at
    return value
  }

  float64(): number {
    const at = this.advance(8)
    return new DataView(this.bytes.buffer, this.bytes.byteOffset + at, 8).getFloat64(0)
  }

  /** Reads up to five bytes. Each has seven bits of the value, lowest first, and its top bit (0x80) is set if another byte follows. */
  unsignedVarint(): number {
    const first = this.uint8()
    if (first < 0x80) return first
    let value = first & 0x7f
    for (let shift = 7; shift < 28; shift += 7) {
      const next = this.uint8()
      if (next < 0x80) return value | (next << shift)
      value |= (next & 0x7f) << shift
    }
    const last = this.uint8()
    // Only four of the 32 bits are left for the fifth byte.
    if (last > 0x0f) this.fail('varint beyond 32 bits')
    return (value | (last << 28)) >>> 0
  }

  /** A signed 32-bit varint in zig-zag encoding, where 0, 1, 2, 3 stand for 0, -1, 1, -2. */
  varint(): number {
    return decodeZigZag(this.unsignedVarint())
  }

  /** A signed 64-bit varint in zig-zag encoding. Throws for a value beyond 2^53. */
  varlong(): number {
    // Bit operators work on only 32 bits, so the value is collected in two parts. `low` gets the 28 bits of the first four bytes.
    let low = 0
    for (let shift = 0; shift < 28; shift += 7) {
      const next = this.uint8()
      low |= (next & 0x7f) << shift
      if (next < 0x80) return decodeZigZag(low)
    }
    let high = 0
    // `high` gets the bits of up to six more bytes. Multiplying by `scale` takes the place of a shift.
    for (let scale = 1; scale < 2 ** 42; scale *= 128) {
      const next = this.uint8()
      high += (next & 0x7f) * scale
      if (next < 0x80) return this.decodeLongZigZag(high, low)
    }
    return this.fail('varlong beyond 64 bits')
  }

  /** Undoes the zig-zag encoding of the number `high * 2^28 + low`. */
  private decodeLongZigZag(high: number, low: number): number {
    // The lowest bit is the sign. Dropping it halves the number.
    const magnitude = high * 2 ** 27 + (low >>> 1)
    if (magnitude > Number.MAX_SAFE_INTEGER) this.fail('varlong beyond 2^53')
    return (low & 1) === 1 ? -magnitude - 1 : magnitude
  }

  /** Decodes `length` bytes of UTF-8. Invalid sequences become U+FFFD, as in Kafka. Short strings are cached. */
  text(length: number): string {
    const start = this.advance(length)
    const bytes = this.bytes
    return length > SHORT_TEXT_BYTES_MAX
      ? utf8.decode(bytes.subarray(start, start + length))
      : decodeShortText(bytes, start, length)
  }

  /** A view of `length` bytes. */
  view(length: number): Uint8Array {
    const start = this.advance(length)
    return this.bytes.subarray(start, start + length)
  }

  uuid(): string {
    return uuidText(this.bytes, this.advance(16))
  }

  /** Called before an array is allocated. Throws if its elements cannot fit into the remaining bytes, or if the message has too many. */
  checkCount(count: number, elementBytesMin: number): void {
    if (count > this.remaining() / Math.max(elementBytesMin, 1)) {
      this.fail(`${count} elements claimed, ${this.remaining()} bytes left`)
    }
    this.elementsLeft -= count
    if (this.elementsLeft < 0) this.fail(`more than ${ELEMENTS_MAX} elements`)
  }

  fail(what: string): never {
    throw new WireFormatError(`${what} (at byte ${this.position} of ${this.end})`)
  }
}

const decodeZigZag = (encoded: number): number => (encoded >>> 1) ^ -(encoded & 1)
