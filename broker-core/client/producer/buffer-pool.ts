/** Buffer sizes are rounded up to a multiple of this, so that batches of similar sizes can reuse each other's buffers. */
const sizeStepBytes = 2_048
const pooledBytesMax = 4_194_304

/** Reuses the buffers of a producer's delivered batches, because new buffers have to be zeroed and garbage-collected. */
export class BatchMemoryPool {
  readonly #free: Uint8Array[] = []
  #freeBytes = 0

  /** Returns a buffer of at least this size, which may contain old data. */
  take(bytes: number): Uint8Array {
    const pooled = this.#free.pop()
    if (pooled !== undefined) {
      this.#freeBytes -= pooled.length
      // A buffer that does not fit is discarded. A much larger one would hold memory that does not count towards `buffer.memory`.
      if (pooled.length >= bytes && pooled.length <= bytes + 2 * sizeStepBytes) return pooled
    }
    return new Uint8Array(Math.ceil(bytes / sizeStepBytes) * sizeStepBytes)
  }

  /** Returns a buffer to the pool. It is discarded if the pool is full. */
  give(buffer: Uint8Array): void {
    if (this.#freeBytes + buffer.length > pooledBytesMax) return
    this.#free.push(buffer)
    this.#freeBytes += buffer.length
  }
}
