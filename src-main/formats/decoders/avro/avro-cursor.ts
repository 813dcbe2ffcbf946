// Reads the primitives of Avro's binary encoding for the decoder that turns Avro into JSON text. The bytes are untrusted, so the cursor
// limits the nesting depth, the number of elements and the length of the text.
//
// Integers, lengths and counts are zigzag varints. Each byte holds 7 bits, the lowest first, and its top bit says that another byte
// follows. The lowest bit of the result is the sign. For example, the bytes 01, 02 and 80 01 are the numbers -1, 1 and 64.
import type { AvroField, AvroType } from './avro-type.ts'
import { decodeBudget, type DecodeBudget, DecodeError } from '../decoder.ts'
import { StringQuoter, toBuffer } from '../value-text.ts'

/** The limit on the text starts at `initialCharsLimit`, and grows by `charsPerByteMax` for each byte of input, up to `charsMax`. */
const initialCharsLimit = 1_048_576
const charsPerByteMax = 1_000
const charsMax = 268_435_456

/**
 * Limits the text that comes from the schema instead of the bytes, such as field names. Without a limit, a few bytes could decode to
 * gigabytes: a null takes no bytes, so an array of nulls needs only its count.
 */
export class TextBudget {
  #charsLimit = initialCharsLimit
  #claimedChars = 0

  /** Raises the limit to account for `sizeBytes` more bytes of input. */
  allow(sizeBytes: number): void {
    this.#charsLimit = Math.min(charsMax, this.#charsLimit + sizeBytes * charsPerByteMax)
  }

  /** Must be called before the text is created. Throws DecodeError if the limit is exceeded. */
  claim(chars: number): void {
    this.#claimedChars += chars
    if (this.#claimedChars > this.#charsLimit) throw new DecodeError('the decoded text would be too long')
  }

  /** Like `claim`, for text that can be left out. Returns false if the total would exceed half the limit, to leave room for the rest. */
  claimOptional(chars: number): boolean {
    if (this.#claimedChars + chars > this.#charsLimit / 2) return false
    this.#claimedChars += chars
    return true
  }
}

/** Reads the next value as compact JSON. */
export type AvroReader = (cursor: AvroCursor) => string

/** How a value is reached from its parent: a record's field, an array's index or a map's key. Undefined for a union branch or the root. */
export type AvroStep = AvroField | number | string | undefined

/** An optional hook into decoding, for callers that need the byte position of each nested value, or that replace some of them. */
export interface AvroVisitor {
  /**
   * Called for each value in place of `read`. It must move the cursor past the value and return its JSON, usually by calling `read`, which
   * visits the children. `from` is the byte position of the value, or of its key if the value is in a map.
   */
  value(type: AvroType, read: AvroReader, step: AvroStep, from: number): string
  /** Called after a union value that is wrapped in the name of its branch, as in `{"long": 5}`. */
  namedBranch?(name: string): void
  /** Called after the header of each block of an array or map. */
  block?(from: number, count: number): void
}

/** Deeper values are rejected, to avoid a stack overflow. */
const depthMax = 500

const payloadBits = 7
const payloadMask = 0x7f
const continuationBit = 0x80
const varintBytesMax = 10

/** JavaScript's bit operators have only 32 bits. So a varint of up to eight bytes is read in two halves, each with 4 × 7 bits. */
const halfBits = 28
const highHalfFactor = 2 ** halfBits
/** A JavaScript number is exact up to 53 bits. After the 28 bits of the low half, that leaves 25 for the high half. */
const highHalfLimit = 2 ** 25

/** Reads Avro data from the first byte to the last. Checks every length and count before using it. Throws DecodeError. */
export class AvroCursor {
  readonly bytes: Buffer
  /** The position of the next byte to read. */
  at: number
  /**
   * The key of the record or map that was read last, if it had exactly one key. The readers of records and maps set it for the union
   * reader. In JSON, `{"long": 5}` stands for the branch `long` of a union, so a map with only the key `long` would be ambiguous.
   */
  onlyKey: string | undefined
  visitor: AvroVisitor | undefined
  /** Readers claim characters from this budget before they add text from the schema. */
  readonly text: TextBudget
  /** Limits the total number of elements in arrays and maps. */
  readonly #elementBudget: DecodeBudget
  #depth = 0
  /** Turns ranges of the bytes into JSON strings. Created on first use. */
  #quoter: StringQuoter | undefined

  /** If one value is read with several cursors, pass the same `text` budget to all of them. */
  constructor(bytes: Uint8Array, from = 0, text = new TextBudget()) {
    this.bytes = toBuffer(bytes)
    this.at = from
    // Some elements, such as nulls, take no bytes, so there can be more elements than bytes.
    this.#elementBudget = decodeBudget(bytes.length, { hasEmptyElements: true })
    this.text = text
    text.allow(bytes.length)
  }

  /** Skips this many bytes, and returns where they begin. */
  skip(count: number): number {
    const from = this.at
    const isAvailable = count >= 0 && count <= this.bytes.length - from
    if (!isAvailable) throw new DecodeError('the value ends too early')
    this.at = from + count
    return from
  }

  /**
   * Reads an `int` or `long`. Bigints are slow, so this has three tiers: up to 28 bits are decoded with bit operators, up to 53 bits with
   * arithmetic on two halves, and only longer varints are returned as a bigint.
   */
  long(): number | bigint {
    const { bytes } = this
    const from = this.at
    let at = from
    let low = 0
    let high = 0
    let byte = 0
    // The first four bytes form the low half.
    for (let shift = 0; shift < halfBits; shift += payloadBits) {
      byte = bytes[at++] ?? this.#throwTruncated()
      low |= (byte & payloadMask) << shift
      if (byte < continuationBit) {
        this.at = at
        // The common case: the number fits into the low half, so bit operators can undo the zigzag encoding.
        return (low >>> 1) ^ -(low & 1)
      }
    }
    // The next four bytes form the high half.
    for (let shift = 0; shift < halfBits; shift += payloadBits) {
      byte = bytes[at++] ?? this.#throwTruncated()
      high |= (byte & payloadMask) << shift
      if (byte < continuationBit) break
    }
    const hasMoreBytes = byte >= continuationBit
    if (hasMoreBytes || high >= highHalfLimit) return this.#readBigLong(from)
    this.at = at
    // Undoes the zigzag encoding with arithmetic, because the number may have more than 32 bits.
    const isNegative = (low & 1) === 1
    const withoutSignBit = (high * highHalfFactor + low - (isNegative ? 1 : 0)) / 2
    return isNegative ? -withoutSignBit - 1 : withoutSignBit
  }

  /** The slow path of `long`: reads the varint again from its first byte, as a bigint. */
  #readBigLong(from: number): bigint {
    let value = 0n
    for (let index = 0; index < varintBytesMax; index += 1) {
      const byte = this.bytes[from + index] ?? this.#throwTruncated()
      value |= BigInt(byte & payloadMask) << BigInt(index * payloadBits)
      if (byte >= continuationBit) continue
      this.at = from + index + 1
      const zigzag = BigInt.asUintN(64, value)
      return (zigzag >> 1n) ^ -(zigzag & 1n)
    }
    throw new DecodeError('a number is longer than ten bytes')
  }

  #throwTruncated(): never {
    throw new DecodeError('the value ends too early')
  }

  /** Skips length-prefixed bytes, and returns where they begin. */
  sized(): number {
    return this.skip(Number(this.long()))
  }

  string(): string {
    const from = this.sized()
    return this.bytes.toString('utf8', from, this.at)
  }

  /** Reads a string, and returns it quoted and escaped for JSON. */
  quoted(): string {
    const from = this.sized()
    this.#quoter ??= new StringQuoter(this.bytes)
    return this.#quoter.quote(from, this.at)
  }

  /** Reads the index of a union branch or enum symbol, which must be below `count`. */
  index(count: number, noun: 'branch' | 'symbol'): number {
    const index = Number(this.long())
    const exists = index >= 0 && index < count
    if (!exists) throw new DecodeError(`${noun} ${index} does not exist: the schema has ${count}`)
    return index
  }

  /** Avro writes arrays and maps in blocks. Reads the next block's header, and returns its number of elements; 0 marks the end. */
  block(): number {
    const from = this.at
    const signedCount = Number(this.long())
    // A negative count is followed by the block's size in bytes, which is not needed here.
    if (signedCount < 0) this.long()
    const count = Math.abs(signedCount)
    this.#elementBudget.claim(count)
    // Each element produces at least one character.
    this.text.claim(count)
    if (count > 0) this.visitor?.block?.(from, count)
    return count
  }

  /** Called before reading a record, array or map, to limit the depth. */
  enter(): void {
    this.#depth += 1
    if (this.#depth > depthMax) throw new DecodeError(`it is nested more than ${depthMax} levels deep`)
  }

  leave(): void {
    this.#depth -= 1
  }
}
