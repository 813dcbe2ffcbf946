import { setInt32 } from './big-endian.ts'
import { joinBytes } from './join-bytes.ts'
import { putUuid } from './uuid.ts'
import { putUnsignedVarint, putVarlong } from './varint.ts'
import { WireFormatError } from './wire-format-error.ts'

const utf8 = new TextEncoder()

/**
 * A slab is a buffer that many small messages share: each writer continues where the previous one finished. Keeping one message alive
 * keeps its whole slab alive, so slabs are small.
 */
const SLAB_BYTES = 16 * 1024

/** Longer byte fields are sent by reference instead of being copied. */
const COPY_BYTES_MAX = 4 * 1024

/** Record batches up to this size are copied, because a response in one chunk is sent faster than one in three. */
const RECORDS_COPY_BYTES_MAX = 1024

/** The unused ends of finished writers' slabs, which the next writers reuse. A few are enough, since few writers are open at a time. */
const spareSlabs: Uint8Array[] = []
const SPARE_SLABS_MAX = 4
const SLAB_REST_BYTES_MIN = 256

function takeSlab(bytesMin: number): Uint8Array {
  const spare = spareSlabs.pop()
  if (spare !== undefined && spare.length >= bytesMin) return spare
  return new Uint8Array(bytesMin > SLAB_BYTES ? bytesMin : SLAB_BYTES)
}

function giveBackSlab(rest: Uint8Array): void {
  if (rest.length >= SLAB_REST_BYTES_MIN && spareSlabs.length < SPARE_SLABS_MAX) spareSlabs.push(rest)
}

/**
 * Writes big-endian bytes into a list of chunks. Small values are collected in a buffer. Large ones (`reference`, long byte
 * fields) join the list as they are and must not change until they are sent. Integers out of range and missing values throw
 * WireFormatError. To write a value, a method calls `room(n)`, which reserves n bytes in `buffer` and returns their position.
 */
export class Writer {
  private readonly chunks: Uint8Array[] = []
  private buffer: Uint8Array
  /** The bytes of `buffer` from `start` to `position` are written, but are not in `chunks` yet. */
  private start = 0
  private position = 0
  /** The total size of `chunks`. */
  private chunkedBytes = 0
  /** The buffer that starts with the message's size prefix, if `startFrame` was called. */
  private frameBuffer: Uint8Array | undefined

  constructor() {
    this.buffer = takeSlab(SLAB_REST_BYTES_MIN)
  }

  sizeBytes(): number {
    return this.chunkedBytes + this.position - this.start
  }

  /** Call it first: reserves an int32 at the front, which `finish` sets to the number of bytes after it. */
  startFrame(): void {
    this.frameBuffer = this.buffer
    this.position = 4
  }

  /** Ends the writer and returns the chunks. */
  finish(): Uint8Array[] {
    this.closeChunk()
    if (this.frameBuffer !== undefined) setInt32(this.frameBuffer, 0, this.chunkedBytes - 4)
    giveBackSlab(this.buffer.subarray(this.position))
    return this.chunks
  }

  /** Ends the writer and returns everything in one array; a new one if there was more than one chunk. */
  finishBytes(): Uint8Array {
    const chunks = this.finish()
    return chunks.length === 1 ? (chunks[0] as Uint8Array) : joinBytes(chunks)
  }

  bool(value: boolean): void {
    if (typeof value !== 'boolean') throwInvalid('a boolean', value)
    const at = this.room(1)
    this.buffer[at] = value ? 1 : 0
  }

  int8(value: number): void {
    // Shifting left and back keeps only the low bits and their sign, so it changes any value that does not fit.
    if ((value << 24) >> 24 !== value) throwInvalid('an int8', value)
    const at = this.room(1)
    this.buffer[at] = value
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) throwInvalid('an int16', value)
    const at = this.room(2)
    this.buffer[at] = value >> 8
    this.buffer[at + 1] = value
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) throwInvalid('a uint16', value)
    // Writes the signed number that has the same 16 bits.
    this.int16((value << 16) >> 16)
  }

  int32(value: number): void {
    if ((value | 0) !== value) throwInvalid('an int32', value)
    const at = this.room(4)
    setInt32(this.buffer, at, value)
  }

  /** Rejects a value that a number cannot hold exactly. */
  int64(value: number): void {
    if (!Number.isSafeInteger(value)) throwInvalid('an exact int64', value)
    const at = this.room(8)
    setInt32(this.buffer, at, Math.floor(value / 0x1_0000_0000))
    setInt32(this.buffer, at + 4, value | 0)
  }

  /** Writes a bigint, which may use all 64 bits. */
  int64Exact(value: bigint): void {
    if (typeof value !== 'bigint' || BigInt.asIntN(64, value) !== value) throwInvalid('an int64', value)
    this.int32(Number(BigInt.asIntN(32, value >> 32n)))
    this.int32(Number(BigInt.asIntN(32, value)))
  }

  float64(value: number): void {
    if (typeof value !== 'number') throwInvalid('a float64', value)
    const at = this.room(8)
    new DataView(this.buffer.buffer, this.buffer.byteOffset + at, 8).setFloat64(0, value)
  }

  unsignedVarint(value: number): void {
    if (value >>> 0 !== value) throwInvalid('an unsigned varint', value)
    // Reserves the maximum size, then moves the position back to the varint's actual end.
    const at = this.room(5)
    this.position = putUnsignedVarint(this.buffer, at, value)
  }

  /** Writes an int32 as a zigzag varint. */
  varint(value: number): void {
    if ((value | 0) !== value) throwInvalid('a varint', value)
    this.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0)
  }

  /** Writes a safe integer as a 64-bit zigzag varint. */
  varlong(value: number): void {
    if (!Number.isSafeInteger(value)) throwInvalid('an exact varlong', value)
    const at = this.room(10)
    this.position = putVarlong(this.buffer, at, value)
  }

  uuid(value: string): void {
    if (typeof value !== 'string') throwInvalid('a uuid', value)
    const at = this.room(16)
    putUuid(this.buffer, at, value)
  }

  /** Writes an int16 length and the UTF-8 bytes. ASCII is copied directly, and other text takes the slower path of `longString`. */
  shortString(value: string): void {
    if (typeof value !== 'string') throwInvalid('a string', value)
    const at = this.room(2 + value.length)
    if (!this.putAscii(at + 2, value)) return this.longString(value, at, 'short')
    if (value.length > 0x7fff) throwInvalid('a string of at most 32767 bytes', `${value.length} characters`)
    this.buffer[at] = value.length >> 8
    this.buffer[at + 1] = value.length
  }

  /** Writes the length plus one as an unsigned varint, and then the UTF-8 bytes. */
  compactString(value: string): void {
    if (typeof value !== 'string') throwInvalid('a string', value)
    // With up to 126 characters the length takes one byte. Above that, its size depends on the text.
    if (value.length > 126) return this.longString(value, this.position, 'compact')
    const at = this.room(1 + value.length)
    if (!this.putAscii(at + 1, value)) return this.longString(value, at, 'compact')
    this.buffer[at] = value.length + 1
  }

  /** Copies the bytes, or refers to them if they are long. The caller writes the length. */
  raw(bytes: Uint8Array): void {
    if (!(bytes instanceof Uint8Array)) throwInvalid('bytes', bytes)
    if (bytes.length > COPY_BYTES_MAX) return this.reference(bytes)
    const at = this.room(bytes.length)
    this.buffer.set(bytes, at)
  }

  /** Like `raw`, for record batches, of which one message may have thousands. */
  records(chunk: Uint8Array): void {
    if (chunk.length > RECORDS_COPY_BYTES_MAX) this.reference(chunk)
    else this.raw(chunk)
  }

  /** Adds the chunk as it is, without copying it. */
  reference(chunk: Uint8Array): void {
    if (chunk.length === 0) return
    this.closeChunk()
    this.chunks.push(chunk)
    this.chunkedBytes += chunk.length
  }

  /** Writes any string with its length. It starts again at `at`, which discards an attempt to write the string as ASCII. */
  private longString(value: string, at: number, format: 'short' | 'compact'): void {
    this.position = at
    const bytes = utf8.encode(value)
    if (format === 'compact') this.unsignedVarint(bytes.length + 1)
    else if (bytes.length <= 0x7fff) this.int16(bytes.length)
    else throwInvalid('a string of at most 32767 bytes', `${bytes.length} bytes`)
    this.raw(bytes)
  }

  /** Copies a string into the buffer. Stops and returns false at the first character that is not ASCII. */
  private putAscii(at: number, value: string): boolean {
    const buffer = this.buffer
    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i)
      if (code > 0x7f) return false
      buffer[at + i] = code
    }
    return true
  }

  /** Reserves `count` bytes and returns their position. `this.buffer` may be a new one afterwards. */
  private room(count: number): number {
    if (this.position + count > this.buffer.length) {
      this.closeChunk()
      this.buffer = takeSlab(count)
      this.start = 0
      this.position = 0
    }
    const at = this.position
    this.position = at + count
    return at
  }

  /** Moves the bytes written since `start` to `chunks`. */
  private closeChunk(): void {
    if (this.position === this.start) return
    this.chunks.push(this.buffer.subarray(this.start, this.position))
    this.chunkedBytes += this.position - this.start
    this.start = this.position
  }
}

function throwInvalid(expected: string, value: unknown): never {
  throw new WireFormatError(`${String(value)} is not ${expected}`)
}
