// Reads and writes the zigzag varints inside records (WIRE-05). Zigzag maps 0, -1, 1, -2 … to 0, 1, 2, 3 …. Each byte then holds seven
// bits of that number, lowest first, and is 128 or more if another byte follows. Larger numbers are divided instead of shifted, because
// JavaScript's bit operators have only 32 bits. Reading a value beyond 2^53 throws instead of rounding it.

export class CorruptRecords extends Error {
  override readonly name = 'CorruptRecords'
}

/** Length in bytes of the varint of an int32 or a safe int64. */
export function varintBytes(value: number): number {
  let rest = zigZag(value)
  let count = 1
  while (rest >= 128) {
    rest = Math.floor(rest / 128)
    count++
  }
  return count
}

/** Writes the value and returns the position after it. */
export function writeVarint(into: Uint8Array, at: number, value: number): number {
  let rest = zigZag(value)
  while (rest >= 128) {
    into[at++] = (rest % 128) | 128
    rest = Math.floor(rest / 128)
  }
  into[at++] = rest
  return at
}

const zigZag = (value: number): number => (value >= 0 ? value * 2 : -value * 2 - 1)

/** Reads the varints between `at` and `limit`. `next()` returns one and advances `at`, so no result object is allocated per number. */
export class VarintReader {
  readonly bytes: Uint8Array
  at: number
  readonly limit: number

  constructor(bytes: Uint8Array, at: number, limit: number) {
    this.bytes = bytes
    this.at = at
    this.limit = limit
  }

  next(): number {
    const { bytes, limit } = this
    let at = this.at
    if (at >= limit) throw new CorruptRecords('varint cut off')
    let byte = bytes[at++]!
    // Fast paths for one and two bytes, which cover nearly all numbers in records. `(n >>> 1) ^ -(n & 1)` reverses the zigzag mapping.
    if (byte < 128) {
      this.at = at
      return (byte >>> 1) ^ -(byte & 1)
    }
    if (at < limit && bytes[at]! < 128) {
      const twoByteValue = (byte & 127) | (bytes[at]! << 7)
      this.at = at + 1
      return (twoByteValue >>> 1) ^ -(twoByteValue & 1)
    }
    let unsigned = byte & 127
    let scale = 128
    while (byte >= 128) {
      if (at >= limit) throw new CorruptRecords('varint cut off')
      byte = bytes[at++]!
      unsigned += (byte & 127) * scale
      if (unsigned > Number.MAX_SAFE_INTEGER) throw new CorruptRecords('varint beyond 2^53')
      scale *= 128
      if (scale > 2 ** 70) throw new CorruptRecords('varint longer than ten bytes')
    }
    this.at = at
    return unsigned % 2 === 0 ? unsigned / 2 : -(unsigned + 1) / 2
  }
}
