/** Smaller buffers are cheap, and larger ones are rare. Both are left to the garbage collector. */
const POOLED_BYTES_MIN = 4 * 1024
const POOLED_BYTES_MAX = 16 * 1024 * 1024

/** At this limit, buffers that come back are dropped. */
const SPARE_BYTES_MAX = 16 * 1024 * 1024

/**
 * Large buffers that are used again and again. A new one is filled with zeros page by page, and V8 answers a stream of them with full
 * garbage collections. A buffer that nobody gives back is collected like any other.
 */
export class BufferPool {
  /** By the power of two that is their size. */
  readonly #spare: ArrayBuffer[][] = []
  readonly #lent = new WeakSet<ArrayBufferLike>()
  #spareBytes = 0

  /** The bytes may be those of an earlier user: overwrite all that you pass on. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes < POOLED_BYTES_MIN || sizeBytes > POOLED_BYTES_MAX) return new Uint8Array(sizeBytes)
    const power = powerOf(sizeBytes)
    const spare = this.#spare[power]?.pop()
    this.#spareBytes -= spare?.byteLength ?? 0
    const buffer = spare ?? new ArrayBuffer(2 ** power)
    this.#lent.add(buffer)
    return new Uint8Array(buffer, 0, sizeBytes)
  }

  /** Nobody may use any view on this memory afterwards. Bytes that did not come from `take` are ignored. */
  giveBack(bytes: Uint8Array): void {
    if (bytes.length < POOLED_BYTES_MIN || !this.#lent.delete(bytes.buffer)) return
    const buffer = bytes.buffer as ArrayBuffer
    if (this.#spareBytes + buffer.byteLength > SPARE_BYTES_MAX) return
    this.#spareBytes += buffer.byteLength
    ;(this.#spare[powerOf(buffer.byteLength)] ??= []).push(buffer)
  }
}

const powerOf = (sizeBytes: number): number => 32 - Math.clz32(sizeBytes - 1)
