import { type FetchedOrDamagedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchCompression, batchHeaderBytes } from '../../../broker-core/kafka/records/batch-header.ts'

/** These two limits bound the memory use. A batch that expands beyond `decompressedBytesMax` is decompressed only when it is needed. */
const batchesAhead = 4
const decompressedBytesMax = 4_194_304
/** For a smaller batch, the call to another thread costs more than it saves. */
const batchBytesMin = 8_192

/** Decompresses the next batches of a fetch response on the thread pool, while the current one is being searched. */
export class DecompressAhead {
  readonly #batches: readonly FetchedOrDamagedBatch[]
  readonly #compression: Compression
  /** The batches that are being decompressed in the background, by index. A result of undefined means that it did not work. */
  readonly #resultsByIndex = new Map<number, Promise<Uint8Array | undefined>>()
  #nextIndex = 0
  /** The first batch is never decompressed in the background, because it is needed at once. */
  #nextIndexToStart = 1

  constructor(batches: readonly FetchedOrDamagedBatch[], compression: Compression) {
    this.#batches = batches
    this.#compression = compression
  }

  /**
   * Call this once for each batch, in order. Returns the codecs with which to open it. If the batch was decompressed in the background,
   * they just return that result. Otherwise they are the normal codecs, which also report any error.
   */
  takeNext(): Promise<Compression> | Compression {
    const index = this.#nextIndex
    this.#nextIndex += 1
    this.#startUpTo(index + batchesAhead)
    const normalCodecs = this.#compression
    const pendingResult = this.#resultsByIndex.get(index)
    this.#resultsByIndex.delete(index)
    if (pendingResult === undefined) return normalCodecs
    return pendingResult.then(decompressedBytes =>
      decompressedBytes === undefined ? normalCodecs : { ...normalCodecs, decompress: () => decompressedBytes },
    )
  }

  #startUpTo(lastIndex: number): void {
    while (this.#nextIndexToStart <= lastIndex && this.#nextIndexToStart < this.#batches.length) {
      const pendingResult = this.#tryInBackground(this.#batches[this.#nextIndexToStart] as FetchedOrDamagedBatch)
      if (pendingResult !== undefined) this.#resultsByIndex.set(this.#nextIndexToStart, pendingResult)
      this.#nextIndexToStart += 1
    }
  }

  /** Starts to decompress a batch. Returns undefined if it is damaged, small or uncompressed, or its codec cannot run in the background. */
  #tryInBackground(batch: FetchedOrDamagedBatch): Promise<Uint8Array | undefined> | undefined {
    if (isDamaged(batch) || batch.bytes.length < batchBytesMin) return undefined
    const codec = batchCompression(batch.bytes, 0)
    return codec && this.#compression.tryInBackground?.(codec, batch.bytes.subarray(batchHeaderBytes), decompressedBytesMax)
  }
}
