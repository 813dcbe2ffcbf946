import { numberText } from '../decoders/value-text.ts'
import { backslash, quote } from '../json/json-bytes.ts'

/** Far below the limits of the plain decoders, so that they would reject no value that fits. */
const capacityBytes = 65_536
const zero = 0x30
const point = 0x2e

/** Builds compact JSON as UTF-8, which is several times faster than joining strings. Throws RangeError when it is full. */
export class JsonOutput {
  length = 0
  readonly #bytes = Buffer.allocUnsafe(capacityBytes)

  toText(): string {
    return this.#bytes.toString('utf8', 0, this.length)
  }

  addByte(byte: number): void {
    this.#bytes[this.#reserve(1)] = byte
  }

  addBytes(source: Uint8Array): void {
    const bytes = this.#bytes
    const start = this.#reserve(source.length)
    for (let at = 0; at < source.length; at += 1) bytes[start + at] = source[at] as number
  }

  addJson(json: string): void {
    const start = this.#reserve(json.length * 3)
    this.length = start + this.#bytes.write(json, start)
  }

  /** Adds a range of UTF-8 as a string. */
  addString(source: Uint8Array, from: number, to: number): void {
    const bytes = this.#bytes
    const start = this.#reserve(to - from + 2)
    bytes[start] = quote
    for (let at = from, next = start + 1; at < to; at += 1, next += 1) {
      const byte = source[at] as number
      if (byte < 0x20 || byte === quote || byte === backslash) {
        this.length = start
        return this.addJson(JSON.stringify(Buffer.from(source.subarray(from, to)).toString()))
      }
      bytes[next] = byte
    }
    bytes[this.length - 1] = quote
  }

  /** Has fast paths for counts, and for amounts with up to two decimals. Their digits are the same as those of `String(value)`. */
  addNumber(value: number): void {
    const isCount = (value > 0 && Number.isSafeInteger(value)) || Object.is(value, 0)
    if (isCount) return this.#addInteger(value)
    const hundredths = Math.round(value * 100)
    const isAmount = value > 0 && value < 1e7 && hundredths / 100 === value
    if (!isAmount) return this.addJson(numberText(value))
    const fraction = (hundredths | 0) % 100
    this.#addDigits(((hundredths | 0) / 100) | 0, 1)
    this.addByte(point)
    if (fraction % 10 === 0) this.#addDigits((fraction / 10) | 0, 1)
    else this.#addDigits(fraction, 2)
  }

  #addInteger(value: number): void {
    if (value < 1e9) return this.#addDigits(value | 0, 1)
    // Two halves, because `#addDigits` uses 32-bit arithmetic.
    const low = value % 1e9
    this.#addDigits(((value - low) / 1e9) | 0, 1)
    this.#addDigits(low | 0, 9)
  }

  #addDigits(value: number, countMin: number): void {
    let count = 1
    for (let power = 10; power <= value; power *= 10) count += 1
    const start = this.#reserve(Math.max(count, countMin))
    for (let at = this.length - 1, rest = value; at >= start; at -= 1, rest = (rest / 10) | 0)
      this.#bytes[at] = zero + (rest % 10)
  }

  #reserve(count: number): number {
    const start = this.length
    if (start + count > capacityBytes) throw new RangeError('the text is too long')
    this.length = start + count
    return start
  }
}
