// Converts record batches between the form in which a scan receives them and the form in which the scan cache stores them.
// A "chunk" is the result of one fetch from a partition, with one object for each batch. A "span" is a run of consecutive batches in a
// single buffer, with a list of their transaction outcomes, such as `aborted`.
import { type FetchedOrDamagedBatch, type FetchedBatch, isDamaged } from '../../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk, ReadRange } from '../../../../broker-core/client/reading/read-ranges.ts'
import { batchLastOffset, readBatchHeader } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import type { CachedBatchSpan } from './scan-cache.ts'

/** Returns the cached batches from the offset that the range needs `next`, as if they had been fetched. */
export function toFetchedChunk(range: ReadRange, spans: readonly CachedBatchSpan[]): FetchedChunk {
  const { partition, next: from, to } = range
  const batches: FetchedBatch[] = []
  for (const span of spans) {
    for (const [index, bytes] of [...batchesIn(span.bytes)].entries()) {
      const lastOffset = batchLastOffset(bytes, 0)
      const transactionOutcome = span.outcomes[index] ?? 'none'
      if (lastOffset >= from) batches.push({ header: readBatchHeader(bytes), lastOffset, bytes, outcome: transactionOutcome })
    }
  }
  // A chunk's `bytes` counts what was received from the broker.
  const fetchedBytes = 0
  return { partition, from, to, batches, bytes: fetchedBytes }
}

/** Whether a batch is intact, and not part of a transaction whose outcome is still open or unknown. */
const isFinal = (batch: FetchedOrDamagedBatch): batch is FetchedBatch =>
  !isDamaged(batch) && batch.outcome !== 'open' && batch.outcome !== 'unknown'

/** Returns the chunk's batches up to the first one that is not final, since that one may look different when it is fetched again. */
export function toCacheableSpan({ from, batches }: FetchedChunk): CachedBatchSpan | undefined {
  const finalBatches: FetchedBatch[] = []
  for (const batch of batches) {
    if (!isFinal(batch)) break
    finalBatches.push(batch)
  }
  const lastBatch = finalBatches.at(-1)
  if (lastBatch === undefined) return undefined
  return {
    from,
    to: lastBatch.lastOffset + 1,
    bytes: Buffer.concat(finalBatches.map(it => it.bytes)),
    outcomes: finalBatches.map(it => it.outcome),
  }
}
