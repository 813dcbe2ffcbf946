import type { CanonicalValue } from '../search/record-field.ts'
import { detach, toCountKey } from './value-counts.ts'

/** The bitmap is only built for a set of at least this size. Its 32 KB are then small next to the set itself. */
const bitmapFromSize = 2_048
const bitCount = 262_144

/** Whether the key is an integer from 0 to `bitCount - 1`. `bitCount` is a power of two, so only those survive the mask unchanged. */
const fitsBitmap = (key: CanonicalValue): key is number => typeof key === 'number' && (key & (bitCount - 1)) === key

/**
 * The distinct values that one field of the records has had. Each value is first converted to a key by `toCountKey`: a number with up to
 * two decimals becomes an integer of hundredths, so 12.99 has the key 1299. All keys are stored in a Set.
 * A lookup in a large Set is slow, because it misses the CPU cache. So small integer keys are also marked in a bitmap, which `has` uses.
 */
export class DistinctValues {
  readonly #keys = new Set<CanonicalValue>()
  #bits: Uint8Array | undefined

  get size(): number {
    return this.#keys.size
  }

  has(value: CanonicalValue): boolean {
    const key = toCountKey(value)
    if (this.#bits === undefined || !fitsBitmap(key)) return this.#keys.has(key)
    return hasBit(this.#bits, key)
  }

  add(value: CanonicalValue): void {
    // `detach` copies a string, which would otherwise keep the text of its whole record in memory.
    const key = toCountKey(detach(value))
    this.#keys.add(key)
    if (this.#bits !== undefined) return setBit(this.#bits, key)
    if (this.#keys.size < bitmapFromSize) return
    // The set has just become large, so build the bitmap.
    this.#bits = new Uint8Array(bitCount / 8)
    for (const existingKey of this.#keys) setBit(this.#bits, existingKey)
  }
}

// Each byte of the bitmap holds eight keys.
const toByteIndex = (key: number): number => key >> 3
const toBitMask = (key: number): number => 1 << (key & 7)

const hasBit = (bits: Uint8Array, key: number): boolean => ((bits[toByteIndex(key)] as number) & toBitMask(key)) !== 0

function setBit(bits: Uint8Array, key: CanonicalValue): void {
  if (!fitsBitmap(key)) return
  const byteIndex = toByteIndex(key)
  bits[byteIndex] = (bits[byteIndex] as number) | toBitMask(key)
}
