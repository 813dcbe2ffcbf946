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
  const positions = parts.flatMap(part => choosePositions(part, samplesPerPartition)).sort((a, b) => b.spacing - a.spacing)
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
 * their batches have often been fetched before. `spacing` is the priority: every 8th position outranks every 4th, and so on.
 */
function choosePositions({ partition, start, end }: PartitionPart, samples: number) {
  if (samples === 0) return []
  const step = 2 ** Math.max(0, Math.ceil(Math.log2((end - start) / samples)))
  const positions = [{ partition, offset: start, endOffset: end, spacing: Number.MAX_SAFE_INTEGER }]
  if (samples === 1) return positions
  // `index & -index` is the largest power of two that divides `index`.
  for (let index = Math.floor(start / step) + 1; index * step < end; index += 1)
    positions.push({ partition, offset: index * step, endOffset: end, spacing: index & -index })
  return positions
}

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

/** Spreads each sample's offsets over the time until the next sample. Offsets outside the buckets are ignored. */
export function sampledCounts(samples: readonly SampledTime[], { fromMs, bucketMs, count }: Buckets): number[] {
  const counts = Array.from({ length: count }, () => 0)
  for (const [index, { timestampMs, offsets }] of samples.entries()) {
    // These three are times, measured in buckets since `fromMs`.
    const spreadStart = (timestampMs - fromMs) / bucketMs
    const nextSample = ((samples[index + 1]?.timestampMs ?? timestampMs) - fromMs) / bucketMs
    const spreadEnd = Math.abs(nextSample - spreadStart) <= spreadBucketsMax ? nextSample : spreadStart
    const steps = Math.max(1, Math.ceil(Math.abs(spreadEnd - spreadStart)))
    for (let step = 0; step < steps; step += 1) {
      const bucket = Math.floor(spreadStart + ((spreadEnd - spreadStart) * step) / steps)
      // Divides the offsets into whole numbers that add up exactly.
      const offsetsInStep = Math.floor((offsets * (step + 1)) / steps) - Math.floor((offsets * step) / steps)
      if (bucket >= 0 && bucket < count) counts[bucket] = (counts[bucket] ?? 0) + offsetsInStep
    }
  }
  return counts
}
