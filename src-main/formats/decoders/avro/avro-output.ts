/** Writes the primitives of Avro's binary encoding to a buffer that grows as needed. */
export class AvroOutput {
  #bytes = Buffer.allocUnsafe(256)
  #at = 0

  /** The number of bytes written. Setting a smaller length truncates the output. */
  get length(): number {
    return this.#at
  }
  set length(value: number) {
    this.#at = value
  }

  /** Returns a copy of the bytes written so far. */
  written(): Uint8Array {
    return Uint8Array.from(this.#bytes.subarray(0, this.#at))
  }

  byte(value: number): void {
    const at = this.#reserve(1)
    this.#bytes[at] = value
  }

  /**
   * Writes an `int` or `long` as a zigzag varint. Zigzag moves the sign to the lowest bit, so 0, -1, 1, -2 become 0, 1, 2, 3. The result
   * is written 7 bits at a time, lowest first, and the top bit of a byte (0x80) says that another one follows.
   */
  long(value: number | bigint): void {
    // The fast path: the zigzag form of a small number fits into the 32 bits of JavaScript's bit operators.
    if (typeof value === 'number' && value >= -(2 ** 30) && value < 2 ** 30) {
      let remainingBits = ((value << 1) ^ (value >> 31)) >>> 0
      for (; remainingBits >= 0x80; remainingBits >>>= 7) this.byte((remainingBits & 0x7f) | 0x80)
      this.byte(remainingBits)
      return
    }
    const bigValue = BigInt(value)
    let remainingBits = BigInt.asUintN(64, (bigValue << 1n) ^ (bigValue >> 63n))
    for (; remainingBits >= 0x80n; remainingBits >>= 7n) this.byte(Number(remainingBits & 0x7fn) | 0x80)
    this.byte(Number(remainingBits))
  }

  float(value: number): void {
    const at = this.#reserve(4)
    this.#bytes.writeFloatLE(value, at)
  }

  double(value: number): void {
    const at = this.#reserve(8)
    this.#bytes.writeDoubleLE(value, at)
  }

  /** Writes raw bytes, without a length prefix. */
  bytes(value: Uint8Array): void {
    const at = this.#reserve(value.length)
    this.#bytes.set(value, at)
  }

  /** Writes a string as UTF-8, preceded by its length in bytes. */
  text(value: string): void {
    const size = Buffer.byteLength(value)
    this.long(size)
    const at = this.#reserve(size)
    this.#bytes.write(value, at, 'utf8')
  }

  /** Reserves `size` bytes and returns where they begin. This may replace the buffer, so call it before accessing the buffer. */
  #reserve(size: number): number {
    const from = this.#at
    this.#at += size
    if (this.#at > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(this.#at, this.#bytes.length * 2))
      larger.set(this.#bytes.subarray(0, from))
      this.#bytes = larger
    }
    return from
  }
}
