/** Smaller buffers are cheap, and larger ones are rare. Both are left to the garbage collector. */
const POOLED_BYTES_MIN = 4 * 1024
const POOLED_BYTES_MAX = 16 * 1024 * 1024

/** The most memory that the pool keeps in unused buffers. A returned buffer that would exceed this is dropped. */
const SPARE_BYTES_MAX = 16 * 1024 * 1024

/**
 * Reuses large buffers, because allocating them is slow: each is filled with zeros, and many allocations make V8 run full garbage
 * collections. Sizes are rounded up to a power of two. A buffer that is never given back is collected like any other.
 */
export class BufferPool {
  /** The unused buffers by size class: `#spare[n]` holds those of 2 ** n bytes. */
  readonly #spare: ArrayBuffer[][] = []
  readonly #lent = new WeakSet<ArrayBufferLike>()
  #spareBytes = 0

  /** The buffer is not cleared and may contain old data, so overwrite every byte that you pass on. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes < POOLED_BYTES_MIN || sizeBytes > POOLED_BYTES_MAX) return new Uint8Array(sizeBytes)
    const sizeClass = ceilLog2(sizeBytes)
    const spare = this.#spare[sizeClass]?.pop()
    this.#spareBytes -= spare?.byteLength ?? 0
    const buffer = spare ?? new ArrayBuffer(2 ** sizeClass)
    this.#lent.add(buffer)
    return new Uint8Array(buffer, 0, sizeBytes)
  }

  /** Nobody may use any view on this memory afterwards. Bytes that did not come from `take` are ignored. */
  giveBack(bytes: Uint8Array): void {
    if (bytes.length < POOLED_BYTES_MIN || !this.#lent.delete(bytes.buffer)) return
    const buffer = bytes.buffer as ArrayBuffer
    if (this.#spareBytes + buffer.byteLength > SPARE_BYTES_MAX) return
    this.#spareBytes += buffer.byteLength
    ;(this.#spare[ceilLog2(buffer.byteLength)] ??= []).push(buffer)
  }
}

const ceilLog2 = (sizeBytes: number): number => 32 - Math.clz32(sizeBytes - 1)
