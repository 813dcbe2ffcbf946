// Estimates how a topic's records are distributed over time, from the timestamps of a few evenly spaced records. This is needed when
// timestamps don't ascend with offsets, because Kafka's lookup of offsets by timestamp is then unreliable.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { nextRecordTime } from './next-record-time.ts'

/** A range of offsets to sample. */
export interface PartitionPart {
  readonly partition: number
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

/** A sampled record. It represents all records from its own offset up to the next sample. */
export interface SampledTime {
  readonly timestampMs: number
  /** The number of offsets that the sample represents. */
  readonly offsets: number
}

const readsMax = 240
const readsAtOnce = 8
/** The start of each range is read before any other position. */
const startPriority = Number.MAX_SAFE_INTEGER

interface SampleOptions {
  readonly samples: number
  readonly signal: AbortSignal
  readonly onError?: (error: unknown) => void
}

/** Reads up to about `samples` evenly spaced records per partition, or none if there are too many partitions. */
export async function sampleTimestamps(
  client: KafkaClient,
  topic: string,
  parts: readonly PartitionPart[],
  { samples, signal, onError }: SampleOptions,
): Promise<ReadonlyMap<number, readonly SampledTime[]>> {
  const samplesPerPartition = Math.min(samples, Math.floor(readsMax / Math.max(1, parts.length)))
  // The client may limit how many bytes it reads. Widely spaced positions come first, so that even a partial sample covers every range.
  const positions = parts.flatMap(part => choosePositions(part, samplesPerPartition)).sort((a, b) => b.priority - a.priority)
  const times = await mapConcurrently(positions, readsAtOnce, async position => {
    const timestampMs = await nextRecordTime(client, { topic, ...position }, signal).catch(error => void onError?.(error))
    return timestampMs === null || timestampMs === undefined ? [] : [{ ...position, timestampMs }]
  })
  signal.throwIfAborted()
  const timesByPartition = groupedBy(
    times.flat().sort((a, b) => a.offset - b.offset),
    it => it.partition,
  )
  return new Map(
    [...timesByPartition].map(([partition, partitionTimes]) => [
      partition,
      partitionTimes.map(({ timestampMs, offset, endOffset }, index) => ({
        timestampMs,
        offsets: (partitionTimes[index + 1]?.offset ?? endOffset) - offset,
      })),
    ]),
  )
}

/**
 * Returns the offsets to sample: the start, and the multiples of a power of two. These mostly stay the same while a partition grows, so
 * their batches have often been fetched before. Every 8th multiple has a higher priority than every 4th, and so on.
 * Example: 8 samples of the offsets 100 to 999 are 128 apart. By priority, they are 100, then 512, then 256 and 768, then the other four.
 */
function choosePositions({ partition, start, end }: PartitionPart, samples: number) {
  if (samples === 0) return []
  const positions = [{ partition, offset: start, endOffset: end, priority: startPriority }]
  if (samples === 1) return positions
  const step = roundUpToPowerOfTwo((end - start) / samples)
  const firstMultipleAfterStart = Math.floor(start / step) + 1
  for (let multiple = firstMultipleAfterStart; multiple * step < end; multiple += 1)
    positions.push({ partition, offset: multiple * step, endOffset: end, priority: findPowerOfTwoFactor(multiple) })
  return positions
}

/** The result is at least 1. */
const roundUpToPowerOfTwo = (value: number): number => 2 ** Math.max(0, Math.ceil(Math.log2(value)))

/** Returns the largest power of two that divides an integer: 4 for 12, and 1 for any odd number. */
const findPowerOfTwoFactor = (integer: number): number => integer & -integer

/** Whether the samples ascend. `toleranceMs` allows for the small inversions that concurrent producers cause. */
export function areTimestampsAscending(samples: readonly SampledTime[], toleranceMs: number): boolean {
  let newestMs = Number.NEGATIVE_INFINITY
  return samples.every(({ timestampMs }) => {
    newestMs = Math.max(newestMs, timestampMs)
    return newestMs - timestampMs <= toleranceMs
  })
}

/** Samples that are further apart than this many buckets are assumed to have a gap without records between them. */
const spreadBucketsMax = 4

export interface Buckets {
  readonly fromMs: number
  readonly bucketMs: number
  readonly count: number
}

/**
 * Spreads each sample's offsets over the time until the next sample. Offsets outside the buckets are ignored.
 * Example: a sample of 10 offsets is at the start of bucket 2, and the next at the start of bucket 5. Buckets 2 to 4 get 3, 3 and 4.
 */
export function sampledCounts(samples: readonly SampledTime[], { fromMs, bucketMs, count }: Buckets): number[] {
  const counts = Array.from({ length: count }, () => 0)
  // A position is a time, measured in buckets since `fromMs`: 2.5 is the middle of bucket 2.
  const toPosition = (sample: SampledTime) => (sample.timestampMs - fromMs) / bucketMs
  for (const [index, sample] of samples.entries()) {
    const nextSample = samples[index + 1]
    const position = toPosition(sample)
    // The distance is negative if the next sample has an earlier timestamp.
    const distanceToNext = nextSample === undefined ? 0 : toPosition(nextSample) - position
    const isNextClose = Math.abs(distanceToNext) <= spreadBucketsMax
    const spreadDistance = isNextClose ? distanceToNext : 0
    // One share for each bucket of the distance. Without a distance, the sample's own bucket gets all offsets.
    const shareCount = Math.max(1, Math.ceil(Math.abs(spreadDistance)))
    for (let shareIndex = 0; shareIndex < shareCount; shareIndex += 1) {
      const bucket = Math.floor(position + (spreadDistance * shareIndex) / shareCount)
      if (bucket >= 0 && bucket < count)
        counts[bucket] = (counts[bucket] ?? 0) + computeShare(sample.offsets, shareIndex, shareCount)
    }
  }
  return counts
}

/** Returns one of `shareCount` whole numbers that are nearly equal, and add up to exactly `total`. */
function computeShare(total: number, shareIndex: number, shareCount: number): number {
  const sumBefore = Math.floor((total * shareIndex) / shareCount)
  const sumAfter = Math.floor((total * (shareIndex + 1)) / shareCount)
  return sumAfter - sumBefore
}
