// Chooses how many bytes to request for an offset range. A Fetch request cannot name the offset at which to stop, so only its size limit
// keeps the broker from sending much more than the range. The limit is estimated from the batches that were received so far.
import { type FetchedOrDamagedBatch, isDamaged } from './fetched-batch.ts'
import type { KnownTopic } from './read-partition.ts'
import type { SpareBatches } from './spare-batches.ts'

const partitionBytesMin = 16_384
export const partitionBytesMax = 1_048_576
export const fetchResponseBytesMax = 8_388_608
/** The estimate until a batch has been received. */
const initialBytesPerOffset = 1_024
/**
 * Apache Kafka fills a partition's size limit to the last byte, and the batch that it cuts off has to be fetched again. To keep that
 * waste small, the limit may grow to this many of the largest batches.
 */
const batchesPerFetchMax = 16

/** The totals of the batches received so far. */
export interface BatchSizes {
  bytes: number
  offsets: number
  batches: number
  batchBytesMax: number
}

const sizesByTopic = new WeakMap<KnownTopic, BatchSizes>()

/** Reads that pass the same `topic` object, such as the rounds of one search, share what they have learned about its batches. */
export function getSharedSizes(topic: KnownTopic): BatchSizes {
  const sizes = sizesByTopic.get(topic) ?? { bytes: 0, offsets: 0, batches: 0, batchBytesMax: 0 }
  sizesByTopic.set(topic, sizes)
  return sizes
}

/** Adds the batches to the totals in `sizes`. */
export function noteSizes(sizes: BatchSizes, batches: readonly FetchedOrDamagedBatch[]): void {
  for (const batch of batches) {
    if (isDamaged(batch)) continue
    sizes.bytes += batch.bytes.length
    sizes.batches += 1
    sizes.offsets += batch.header.lastOffsetDelta + 1
    sizes.batchBytesMax = Math.max(sizes.batchBytesMax, batch.bytes.length)
  }
}

interface RangeToFetch {
  readonly from: number
  /** Exclusive. */
  readonly to: number
  /** The offset of the next request. */
  readonly next: number
  /** Brokers send whole batches, so reading an adjacent range may already have delivered some batches of this one. They are kept here. */
  readonly spare?: SpareBatches
}

/** Returns the size limit for the next request of a range. */
export function chooseFetchBytes(range: RangeToFetch, sizes: BatchSizes): number {
  const { next, to, spare } = range
  const { batchBytesMax } = sizes
  // The request only has to reach the next spare batch.
  const fetchEnd = spare === undefined ? to : Math.min(to, spare.firstAfter(next))
  // If a spare batch follows, the size of its records gives a better estimate than the topic's averages.
  const expectedBytes = spare?.estimateBytesBefore(range) ?? estimateBytes(fetchEnd - next, sizes)
  // Without a margin, a batch that is cut off by a few bytes would be received twice.
  const marginBytes = Math.min(expectedBytes / 10, batchBytesMax)
  const bytesMax = Math.min(fetchResponseBytesMax, Math.max(partitionBytesMax, batchesPerFetchMax * batchBytesMax))
  return Math.min(bytesMax, Math.max(partitionBytesMin, Math.ceil(expectedBytes + marginBytes)))
}

/** Estimates the bytes of this many offsets, rounded up to whole batches of the average size, and at least the largest batch. */
function estimateBytes(offsetCount: number, { bytes, offsets, batches, batchBytesMax }: BatchSizes): number {
  if (batches === 0) return offsetCount * initialBytesPerOffset
  const batchCount = Math.ceil((offsetCount * batches) / offsets)
  const averageBatchBytes = bytes / batches
  return Math.max(batchBytesMax, batchCount * averageBatchBytes)
}
