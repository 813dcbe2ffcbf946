// Measures how much gzip would save for a producer that does not compress. While the client is producing, the start of one batch is only
// copied, which is cheap. The copy is compressed when the result is first read.
import type { Compression } from '../../kafka/env/codec.ts'
import { batchHeaderBytes } from '../../kafka/records/batch-header.ts'

/** The size of the start of a batch, before and after gzip. Both include the batch header, which is never compressed. */
export interface GzipTrialResult {
  readonly bytes: number
  readonly gzipBytes: number
}

interface BatchCopy {
  readonly atMs: number
  /** The size of the batch header plus that of the copied records. */
  readonly bytes: number
  /** Once the records have been compressed, only their compressed size is kept. */
  content: { readonly records: Uint8Array } | { readonly compressedBytes: number }
}

const copiedBytesMax = 16 * 1024
const copyIntervalMs = 5_000
/** Compression is not worth evaluating for a client that has produced less. */
const producedBytesMin = 32 * 1024

export class GzipTrial {
  #copy: BatchCopy | undefined

  get hasCopy(): boolean {
    return this.#copy !== undefined
  }

  /** Copies an uncompressed batch if the current copy is old, or much smaller. `producedBytes` is the client's total in the topic. */
  offer(batch: Uint8Array, producedBytes: number, nowMs: number): void {
    if (producedBytes < producedBytesMin) return
    const bytes = Math.min(batch.length, copiedBytesMax)
    const current = this.#copy
    const isDue = current === undefined || nowMs - current.atMs >= copyIntervalMs || bytes > 2 * current.bytes
    if (isDue) this.#copy = { atMs: nowMs, bytes, content: { records: new Uint8Array(batch.subarray(batchHeaderBytes, bytes)) } }
  }

  /** Returns null if no batch has been copied. */
  run(compression: Compression): GzipTrialResult | null {
    const copy = this.#copy
    if (copy === undefined) return null
    const { content } = copy
    const compressedBytes = 'records' in content ? compression.compress('gzip', content.records).length : content.compressedBytes
    copy.content = { compressedBytes }
    return { bytes: copy.bytes, gzipBytes: batchHeaderBytes + compressedBytes }
  }
}
