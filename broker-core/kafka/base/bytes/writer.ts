// Writes the primitive types of Kafka's wire protocol: big-endian integers, varints, strings, UUIDs and raw bytes.
// A message is written as a list of *chunks*, so that large values need not be copied. Example: a Fetch response with one large record
// batch has three chunks: the fields before the batch, the batch itself, and the fields after it.

import { setInt32 } from './big-endian.ts'
import { joinBytes } from './join-bytes.ts'
import { putUuid } from './uuid.ts'
import { putUnsignedVarint, putVarlong } from './varint.ts'
import { WireFormatError } from './wire-format-error.ts'

const utf8 = new TextEncoder()

/**
 * A *slab* is a buffer that many small messages share, which saves an allocation for each of them: a finished writer gives back the unused
 * rest of its slab, and the next writer continues there. Keeping one message alive keeps its whole slab alive, so slabs are small.
 */
const SLAB_BYTES = 16 * 1024
/** A smaller rest is not worth giving back. */
const SLAB_REST_BYTES_MIN = 256
/** A few spare slabs are enough, since few writers are open at a time. */
const SPARE_SLABS_MAX = 4
const spareSlabs: Uint8Array[] = []

function takeSlab(bytesMin: number): Uint8Array {
  const spare = spareSlabs.pop()
  if (spare !== undefined && spare.length >= bytesMin) return spare
  return new Uint8Array(bytesMin > SLAB_BYTES ? bytesMin : SLAB_BYTES)
}

function giveBackSlab(rest: Uint8Array): void {
  if (rest.length >= SLAB_REST_BYTES_MIN && spareSlabs.length < SPARE_SLABS_MAX) spareSlabs.push(rest)
}

/** A longer byte field becomes a chunk of its own, instead of being copied. */
const COPY_BYTES_MAX = 4 * 1024

/** A longer record batch becomes a chunk of its own. Shorter ones are copied, because a message with fewer chunks is sent faster. */
const RECORDS_COPY_BYTES_MAX = 1024

const FRAME_PREFIX_BYTES = 4
const SHORT_STRING_BYTES_MAX = 0x7fff
/** A compact string starts with its length plus one, as a varint. Up to this length, that varint is a single byte. */
const ONE_BYTE_COMPACT_LENGTH_MAX = 126

/**
 * Bytes that become a chunk of their own are not copied, so they must not change until the message is sent. Integers out of range and
 * missing values throw WireFormatError.
 */
export class Writer {
  private readonly chunks: Uint8Array[] = []
  /** The slab that small values are currently written into. */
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

  /** Reserves an int32 size prefix, which `finish` sets to the number of bytes after it. Must be called before anything is written. */
  startFrame(): void {
    this.frameBuffer = this.buffer
    this.position = FRAME_PREFIX_BYTES
  }

  /** Ends the writer and returns the chunks. */
  finish(): Uint8Array[] {
    this.closeChunk()
    if (this.frameBuffer !== undefined) setInt32(this.frameBuffer, 0, this.chunkedBytes - FRAME_PREFIX_BYTES)
    giveBackSlab(this.buffer.subarray(this.position))
    return this.chunks
  }

  /** Ends the writer and returns all bytes in one array. They are copied only if there are several chunks. */
  finishBytes(): Uint8Array {
    const chunks = this.finish()
    return chunks.length === 1 ? (chunks[0] as Uint8Array) : joinBytes(chunks)
  }

  /** Reserves `count` bytes in `buffer`, and returns their position. If they don't fit, `buffer` is first replaced by a new slab. */
  private reserve(count: number): number {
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

  bool(value: boolean): void {
    if (typeof value !== 'boolean') throwInvalid('a boolean', value)
    const at = this.reserve(1)
    this.buffer[at] = value ? 1 : 0
  }

  int8(value: number): void {
    // Shifting left and back keeps only the low bits and their sign, so it changes any value that does not fit.
    if ((value << 24) >> 24 !== value) throwInvalid('an int8', value)
    const at = this.reserve(1)
    this.buffer[at] = value
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) throwInvalid('an int16', value)
    const at = this.reserve(2)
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
    const at = this.reserve(4)
    setInt32(this.buffer, at, value)
  }

  /** Rejects a value that a number cannot hold exactly. */
  int64(value: number): void {
    if (!Number.isSafeInteger(value)) throwInvalid('an exact int64', value)
    const at = this.reserve(8)
    const highBits = Math.floor(value / 0x1_0000_0000)
    const lowBits = value | 0
    setInt32(this.buffer, at, highBits)
    setInt32(this.buffer, at + 4, lowBits)
  }

  /** Writes a bigint, which may use all 64 bits. */
  int64Exact(value: bigint): void {
    if (typeof value !== 'bigint' || BigInt.asIntN(64, value) !== value) throwInvalid('an int64', value)
    this.int32(Number(BigInt.asIntN(32, value >> 32n)))
    this.int32(Number(BigInt.asIntN(32, value)))
  }

  float64(value: number): void {
    if (typeof value !== 'number') throwInvalid('a float64', value)
    const at = this.reserve(8)
    new DataView(this.buffer.buffer, this.buffer.byteOffset + at, 8).setFloat64(0, value)
  }

  unsignedVarint(value: number): void {
    if (value >>> 0 !== value) throwInvalid('an unsigned varint', value)
    // Reserves the maximum size, then moves the position back to the varint's actual end.
    const at = this.reserve(5)
    this.position = putUnsignedVarint(this.buffer, at, value)
  }

  /** Writes an int32 as a varint in zigzag encoding, where 0, -1, 1, -2 become 0, 1, 2, 3. */
  varint(value: number): void {
    if ((value | 0) !== value) throwInvalid('a varint', value)
    this.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0)
  }

  /** Writes a safe integer as a 64-bit zigzag varint. */
  varlong(value: number): void {
    if (!Number.isSafeInteger(value)) throwInvalid('an exact varlong', value)
    const at = this.reserve(10)
    this.position = putVarlong(this.buffer, at, value)
  }

  uuid(value: string): void {
    if (typeof value !== 'string') throwInvalid('a uuid', value)
    const at = this.reserve(16)
    putUuid(this.buffer, at, value)
  }

  /** Writes an int16 length and the UTF-8 bytes. ASCII is copied directly, and other text takes the slower path of `encodeString`. */
  shortString(value: string): void {
    if (typeof value !== 'string') throwInvalid('a string', value)
    const at = this.reserve(2 + value.length)
    if (!this.tryPutAscii(at + 2, value)) return this.encodeString(value, at, 'short')
    if (value.length > SHORT_STRING_BYTES_MAX) throwInvalid('a string of at most 32767 bytes', `${value.length} characters`)
    this.buffer[at] = value.length >> 8
    this.buffer[at + 1] = value.length
  }

  /** Writes the length plus one as an unsigned varint, and then the UTF-8 bytes. */
  compactString(value: string): void {
    if (typeof value !== 'string') throwInvalid('a string', value)
    if (value.length > ONE_BYTE_COMPACT_LENGTH_MAX) return this.encodeString(value, this.position, 'compact')
    const at = this.reserve(1 + value.length)
    if (!this.tryPutAscii(at + 1, value)) return this.encodeString(value, at, 'compact')
    this.buffer[at] = value.length + 1
  }

  /** Copies the bytes, or adds them as a chunk if they are long. The caller writes the length. */
  raw(bytes: Uint8Array): void {
    if (!(bytes instanceof Uint8Array)) throwInvalid('bytes', bytes)
    if (bytes.length > COPY_BYTES_MAX) return this.reference(bytes)
    const at = this.reserve(bytes.length)
    this.buffer.set(bytes, at)
  }

  /** Like `raw`, but copies less, because one message may have thousands of record batches. */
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

  /** Writes any string with its length, starting at position `at`. That overwrites what a failed `tryPutAscii` has left there. */
  private encodeString(value: string, at: number, format: 'short' | 'compact'): void {
    this.position = at
    const bytes = utf8.encode(value)
    if (format === 'compact') this.unsignedVarint(bytes.length + 1)
    else if (bytes.length <= SHORT_STRING_BYTES_MAX) this.int16(bytes.length)
    else throwInvalid('a string of at most 32767 bytes', `${bytes.length} bytes`)
    this.raw(bytes)
  }

  /** Copies a string into the buffer. Stops and returns false at the first character that is not ASCII. */
  private tryPutAscii(at: number, value: string): boolean {
    const buffer = this.buffer
    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i)
      if (code > 0x7f) return false
      buffer[at + i] = code
    }
    return true
  }
}

function throwInvalid(expected: string, value: unknown): never {
  throw new WireFormatError(`${String(value)} is not ${expected}`)
}
