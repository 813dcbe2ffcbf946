import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { nextRecordTime } from './next-record-time.ts'

/** A range of offsets to sample. Lookups by timestamp only work if timestamps ascend with offsets; otherwise samples are used. */
export interface PartitionPart {
  readonly partition: number
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

/** The timestamp of a sampled record, which represents `offsets` offsets starting at its own. */
export interface SampledTime {
  readonly timestampMs: number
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
  const each = Math.min(samples, Math.floor(readsMax / Math.max(1, parts.length)))
  // The coarsest samples come first, so that they span the partitions even if the client's budget runs out.
  const positions = parts.flatMap(part => samplePositions(part, each)).sort((a, b) => b.spacing - a.spacing)
  const times = await mapConcurrently(positions, readsAtOnce, async position => {
    const timestampMs = await nextRecordTime(client, { topic, ...position }, signal).catch(error => void onError?.(error))
    return timestampMs === null || timestampMs === undefined ? [] : [{ ...position, timestampMs }]
  })
  signal.throwIfAborted()
  const found = groupedBy(
    times.flat().sort((a, b) => a.offset - b.offset),
    it => it.partition,
  )
  return new Map(
    [...found].map(([partition, some]) => [
      partition,
      some.map(({ timestampMs, offset, endOffset }, index) => ({
        timestampMs,
        offsets: (some[index + 1]?.offset ?? endOffset) - offset,
      })),
    ]),
  )
}

/** The start, and the multiples of a power of two. While a partition grows, they stay in batches that have already been fetched. */
function samplePositions({ partition, start, end }: PartitionPart, samples: number) {
  if (samples === 0) return []
  const step = 2 ** Math.max(0, Math.ceil(Math.log2((end - start) / samples)))
  const positions = [{ partition, offset: start, endOffset: end, spacing: Number.MAX_SAFE_INTEGER }]
  if (samples === 1) return positions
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
const stretchBuckets = 4

export interface Buckets {
  readonly fromMs: number
  readonly bucketMs: number
  readonly count: number
}

/** Spreads each sample's offsets over the time until the next sample. Offsets outside the buckets are ignored. */
export function sampledCounts(samples: readonly SampledTime[], { fromMs, bucketMs, count }: Buckets): number[] {
  const counts = Array.from({ length: count }, () => 0)
  for (const [index, { timestampMs, offsets }] of samples.entries()) {
    const at = (timestampMs - fromMs) / bucketMs
    const next = ((samples[index + 1]?.timestampMs ?? timestampMs) - fromMs) / bucketMs
    const to = Math.abs(next - at) <= stretchBuckets ? next : at
    const steps = Math.max(1, Math.ceil(Math.abs(to - at)))
    for (let step = 0; step < steps; step += 1) {
      const bucket = Math.floor(at + ((to - at) * step) / steps)
      const share = Math.floor((offsets * (step + 1)) / steps) - Math.floor((offsets * step) / steps)
      if (bucket >= 0 && bucket < count) counts[bucket] = (counts[bucket] ?? 0) + share
    }
  }
  return counts
}
