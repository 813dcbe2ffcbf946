import { type AnswerBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchCompression, batchHeaderBytes } from '../../../broker-core/kafka/records/batch-header.ts'

/** Together these bound the memory of one reader. A batch that expands beyond `blockBytesMax` is decompressed when it is needed. */
const batchesAhead = 4
const blockBytesMax = 4_194_304
/** For a smaller batch, the call to another thread costs more than it saves. */
const batchBytesMin = 8_192

/** Decompresses the next batches of a chunk on the thread pool, while the current one is being searched. */
export class DecompressAhead {
  readonly #batches: readonly AnswerBatch[]
  readonly #compression: Compression
  /** One entry for each batch from `#nextIndex` on. Undefined for a batch that is not decompressed in the background. */
  readonly #pending: (Promise<Uint8Array | undefined> | undefined)[] = []
  #nextIndex = 0

  constructor(batches: readonly AnswerBatch[], compression: Compression) {
    this.#batches = batches
    this.#compression = compression
  }

  /**
   * Call this once for each batch, in order. Returns the codecs with which to open it. If the batch was decompressed in the background,
   * they just return that result. Otherwise they are the normal codecs, which also report any error.
   */
  takeNext(): Promise<Compression> | Compression {
    // The first batch is needed at once, and a short search may need no other.
    if (this.#nextIndex === 0) this.#pending.push(undefined)
    const firstUnstarted = this.#nextIndex + this.#pending.length
    this.#nextIndex += 1
    const end = Math.min(this.#batches.length, this.#nextIndex + batchesAhead)
    for (let index = firstUnstarted; index < end; index += 1) this.#pending.push(this.#start(this.#batches[index] as AnswerBatch))
    const normalCodecs = this.#compression
    const decompressing = this.#pending.shift()
    if (decompressing === undefined) return normalCodecs
    return decompressing.then(decompressedBytes =>
      decompressedBytes === undefined ? normalCodecs : { ...normalCodecs, decompress: () => decompressedBytes },
    )
  }

  #start(batch: AnswerBatch): Promise<Uint8Array | undefined> | undefined {
    if (isDamaged(batch) || batch.bytes.length < batchBytesMin) return undefined
    const codec = batchCompression(batch.bytes, 0)
    return codec && this.#compression.tryInBackground?.(codec, batch.bytes.subarray(batchHeaderBytes), blockBytesMax)
  }
}
