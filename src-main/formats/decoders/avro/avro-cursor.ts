import type { AvroField, AvroType } from './avro-type.ts'
import { decodeBudget, type DecodeBudget, DecodeError } from '../decoder.ts'
import { StringQuoter, toBuffer } from '../value-text.ts'

/** Deeper values are rejected, to avoid a stack overflow. */
const depthMax = 500
/** A few bytes can decode to long text if the schema has many fields, so the text limit grows with the size of the value. */
const charsPerByteMax = 1_000
const charsMin = 1_048_576
const charsMax = 268_435_456

/** A long is read in two halves of 28 bits, because JavaScript's bit operators have only 32. */
const highHalfFactor = 2 ** 28

/** Limits the text that comes from the schema instead of the bytes: names, and elements that take no bytes. */
export class TextBudget {
  #charsMax = charsMin
  #chars = 0

  /** Raises the limit to account for `sizeBytes` more bytes of input. */
  allow(sizeBytes: number): void {
    this.#charsMax = Math.min(charsMax, this.#charsMax + sizeBytes * charsPerByteMax)
  }

  /** Must be called before the text is created. Throws DecodeError if the limit is exceeded. */
  claim(chars: number): void {
    this.#chars += chars
    if (this.#chars > this.#charsMax) throw new DecodeError('the decoded text would be too long')
  }

  /** Claims room for optional text, which may use only half of the limit. Returns false if there is no room. */
  spare(chars: number): boolean {
    if (this.#chars + chars > this.#charsMax / 2) return false
    this.#chars += chars
    return true
  }
}

/** Reads the next value as compact JSON. */
export type AvroReader = (cursor: AvroCursor) => string

/** A record's field, an array's index or a map's key. Undefined for a union's branch and for the root value. */
export type AvroStep = AvroField | number | string | undefined

/** Follows the decoder through a value, to locate or replace its parts. */
export interface AvroVisitor {
  /** Must consume the value, and returns its JSON. Calling `read` visits its children. `from` is the start of its map key, if any. */
  value(type: AvroType, read: AvroReader, step: AvroStep, from: number): string
  /** Called after a branch that is shown with its name, as in `{"long": 5}`. */
  namedBranch?(name: string): void
  /** Called after the header of each block of an array or map. */
  block?(from: number, count: number): void
}

/** Reads Avro data from the first byte to the last. Checks every length and count before using it. Throws DecodeError. */
export class AvroCursor {
  readonly bytes: Buffer
  at: number
  /** The key of the last object that was read, if it has exactly one. */
  onlyKey: string | undefined
  visitor: AvroVisitor | undefined
  readonly text: TextBudget
  readonly #elements: DecodeBudget
  #depth = 0
  #quoter: StringQuoter | undefined

  /** All cursors over the same value share `text`. */
  constructor(bytes: Uint8Array, from = 0, text = new TextBudget()) {
    this.bytes = toBuffer(bytes)
    this.at = from
    this.#elements = decodeBudget(bytes.length, { hasEmptyElements: true })
    this.text = text
    text.allow(bytes.length)
  }

  /** Skips this many bytes, and returns where they begin. */
  skip(count: number): number {
    const from = this.at
    if (!(count >= 0 && count <= this.bytes.length - from)) throw new DecodeError('the value ends too early')
    this.at = from + count
    return from
  }

  /** An integer of up to 64 bits; a bigint if a number would lose digits. */
  long(): number | bigint {
    const { bytes } = this
    const from = this.at
    let at = from
    let low = 0
    let high = 0
    let byte = 0
    for (let shift = 0; shift < 28; shift += 7) {
      byte = bytes[at++] ?? this.#throwTruncated()
      low |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        this.at = at
        return (low >>> 1) ^ -(low & 1)
      }
    }
    for (let shift = 0; shift < 28; shift += 7) {
      byte = bytes[at++] ?? this.#throwTruncated()
      high |= (byte & 0x7f) << shift
      if (byte < 0x80) break
    }
    if (byte >= 0x80 || high >= 2 ** 25) return this.#wideLong(from)
    this.at = at
    const isNegative = (low & 1) === 1
    const half = (high * highHalfFactor + low - (isNegative ? 1 : 0)) / 2
    return isNegative ? -half - 1 : half
  }

  #wideLong(from: number): bigint {
    let value = 0n
    for (let index = 0; index < 10; index += 1) {
      const byte = this.bytes[from + index] ?? this.#throwTruncated()
      value |= BigInt(byte & 0x7f) << BigInt(index * 7)
      if (byte >= 0x80) continue
      this.at = from + index + 1
      const number = BigInt.asUintN(64, value)
      return (number >> 1n) ^ -(number & 1n)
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

  /** Reads a string as JSON. */
  quoted(): string {
    const from = this.sized()
    this.#quoter ??= new StringQuoter(this.bytes)
    return this.#quoter.quote(from, this.at)
  }

  /** Reads the index of a union branch or enum symbol, which must be below `count`. */
  index(count: number, noun: 'branch' | 'symbol'): number {
    const index = Number(this.long())
    if (!(index >= 0 && index < count)) throw new DecodeError(`${noun} ${index} does not exist: the schema has ${count}`)
    return index
  }

  /** The number of elements in the next block of an array or map; 0 after the last block. */
  block(): number {
    const from = this.at
    const count = Number(this.long())
    // A negative count is followed by the size in bytes, for readers that skip the block.
    if (count < 0) this.long()
    const size = Math.abs(count)
    this.#elements.claim(size)
    this.text.claim(size)
    if (size > 0) this.visitor?.block?.(from, size)
    return size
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
