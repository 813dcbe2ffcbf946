import { setInt32 } from './big-endian.ts'
import { joinBytes } from './join-bytes.ts'
import { putUuid } from './uuid.ts'
import { putUnsignedVarint, putVarlong } from './varint.ts'
import { WireFormatError } from './wire-format-error.ts'

const utf8 = new TextEncoder()

/** One buffer serves many small messages. A small chunk that is kept for long keeps at most this much memory alive. */
const SLAB_BYTES = 16 * 1024

/** Longer byte fields are sent by reference instead of being copied. */
const COPY_BYTES_MAX = 4 * 1024

/** Shorter records are copied too: a response in one piece is sent faster than one in three. */
const RECORDS_COPY_BYTES_MAX = 1024

/** The unused ends of the buffers of finished writers, for the next ones. A few are enough, since few writers are open at a time. */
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
 * WireFormatError.
 */
export class Writer {
  private readonly chunks: Uint8Array[] = []
  private buffer: Uint8Array
  /** Start of the part that is not in `chunks` yet. */
  private start = 0
  private position = 0
  private chunkedBytes = 0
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
    if (typeof value !== 'boolean') refuse('a boolean', value)
    const at = this.room(1)
    this.buffer[at] = value ? 1 : 0
  }

  int8(value: number): void {
    if ((value << 24) >> 24 !== value) refuse('an int8', value)
    const at = this.room(1)
    this.buffer[at] = value
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) refuse('an int16', value)
    const at = this.room(2)
    this.buffer[at] = value >> 8
    this.buffer[at + 1] = value
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) refuse('a uint16', value)
    this.int16((value << 16) >> 16)
  }

  int32(value: number): void {
    if ((value | 0) !== value) refuse('an int32', value)
    const at = this.room(4)
    setInt32(this.buffer, at, value)
  }

  /** Refuses a value that a number cannot hold exactly. */
  int64(value: number): void {
    if (!Number.isSafeInteger(value)) refuse('an exact int64', value)
    const at = this.room(8)
    setInt32(this.buffer, at, Math.floor(value / 0x1_0000_0000))
    setInt32(this.buffer, at + 4, value | 0)
  }

  /** All 64 bits. */
  int64Exact(value: bigint): void {
    if (typeof value !== 'bigint' || BigInt.asIntN(64, value) !== value) refuse('an int64', value)
    this.int32(Number(BigInt.asIntN(32, value >> 32n)))
    this.int32(Number(BigInt.asIntN(32, value)))
  }

  float64(value: number): void {
    if (typeof value !== 'number') refuse('a float64', value)
    const at = this.room(8)
    new DataView(this.buffer.buffer, this.buffer.byteOffset + at, 8).setFloat64(0, value)
  }

  unsignedVarint(value: number): void {
    if (value >>> 0 !== value) refuse('an unsigned varint', value)
    const at = this.room(5)
    this.position = putUnsignedVarint(this.buffer, at, value)
  }

  /** Zig-zag, 32 bits. */
  varint(value: number): void {
    if ((value | 0) !== value) refuse('a varint', value)
    this.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0)
  }

  /** Zig-zag, 64 bits, exact numbers only. */
  varlong(value: number): void {
    if (!Number.isSafeInteger(value)) refuse('an exact varlong', value)
    const at = this.room(10)
    this.position = putVarlong(this.buffer, at, value)
  }

  uuid(value: string): void {
    if (typeof value !== 'string') refuse('a uuid', value)
    const at = this.room(16)
    putUuid(this.buffer, at, value)
  }

  /** UTF-8 behind an int16 length. */
  shortString(value: string): void {
    if (typeof value !== 'string') refuse('a string', value)
    const at = this.room(2 + value.length)
    if (!this.putAscii(at + 2, value)) return this.longString(value, at, false)
    if (value.length > 0x7fff) refuse('a string of at most 32767 bytes', `${value.length} characters`)
    this.buffer[at] = value.length >> 8
    this.buffer[at + 1] = value.length
  }

  /** UTF-8 behind an unsigned varint, length plus one. */
  compactString(value: string): void {
    if (typeof value !== 'string') refuse('a string', value)
    // With up to 126 characters the length takes one byte. Above that, its size depends on the text.
    if (value.length > 126) return this.longString(value, this.position, true)
    const at = this.room(1 + value.length)
    if (!this.putAscii(at + 1, value)) return this.longString(value, at, true)
    this.buffer[at] = value.length + 1
  }

  /** Copies the bytes, or refers to them if they are long. The caller writes the length. */
  raw(bytes: Uint8Array): void {
    if (!(bytes instanceof Uint8Array)) refuse('bytes', bytes)
    if (bytes.length > COPY_BYTES_MAX) return this.reference(bytes)
    const at = this.room(bytes.length)
    this.buffer.set(bytes, at)
  }

  /** Like `raw`, for record batches, of which one message may have thousands. */
  records(chunk: Uint8Array): void {
    if (chunk.length > RECORDS_COPY_BYTES_MAX) this.reference(chunk)
    else this.raw(chunk)
  }

  /** The chunk is sent as it is, without a copy. */
  reference(chunk: Uint8Array): void {
    if (chunk.length === 0) return
    this.closeChunk()
    this.chunks.push(chunk)
    this.chunkedBytes += chunk.length
  }

  private longString(value: string, at: number, compact: boolean): void {
    this.position = at
    const bytes = utf8.encode(value)
    if (compact) this.unsignedVarint(bytes.length + 1)
    else if (bytes.length <= 0x7fff) this.int16(bytes.length)
    else refuse('a string of at most 32767 bytes', `${bytes.length} bytes`)
    this.raw(bytes)
  }

  /** False at the first character that is not ASCII. */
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

  private closeChunk(): void {
    if (this.position === this.start) return
    this.chunks.push(this.buffer.subarray(this.start, this.position))
    this.chunkedBytes += this.position - this.start
    this.start = this.position
  }
}

function refuse(wanted: string, value: unknown): never {
  throw new WireFormatError(`${String(value)} is not ${wanted}`)
}
