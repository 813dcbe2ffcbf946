// Shrinks the stored lag history of an old day to about an eighth, without losing its peaks or gaps.
// A run is a sequence of samples without a gap, in which the lag is always known or always unknown. Each run is cut into
// batches of 8 samples. The highest sample of each batch is kept, and so are the first and last sample of the run.
// Example: a run with the lags 1 2 9 3 1 0 0 2 | 4 7 5 keeps 1, 9, 7 and 5.
import { findHighest, isContinuedBy, hasKnownLag } from './lag-series.ts'
import { MemorySegment, type YieldPoint, type LagSegment } from './segment.ts'
import { decodeSamples, type StoredSample } from './series-codec.ts'

/** The cluster's total lag is stored like the lag of a group, with this in place of the group id. */
const clusterTotal = null
const batchSize = 8
/** Some samples also have the lag of each partition, which takes much more space. Only about one in this many keeps those lags. */
const keepPartitionsEvery = 8

/**
 * Merges the segments of a day into one. A segment stores one hour, as encoded series: the lag of each group, the lag of the whole
 * cluster, and the stalls and restarts of consumers. Only the lags are downsampled. Awaiting `pause` lets other tasks run.
 */
export async function downsampleDay(hours: readonly LagSegment[], pause: YieldPoint): Promise<MemorySegment> {
  const day = new MemorySegment()
  const filtersByGroup = new Map<string | null, PeakFilter>()
  const addSamples = (group: string | null, samples: readonly StoredSample[]) => {
    const filter = filtersByGroup.get(group) ?? createPeakFilter(sample => day.addSample(group, sample))
    filtersByGroup.set(group, filter)
    for (const sample of samples) filter.add(sample)
    return pause()
  }
  for (const hour of hours) {
    // A segment stores a group's total lags and its per-partition lags as two series, which are joined when they are decoded.
    const partitionSeriesByGroup = new Map<string, Uint8Array>()
    for await (const { key: group, bytes } of hour.scan('partitions')) partitionSeriesByGroup.set(group, bytes)
    for await (const { key: group, bytes } of hour.scan('group'))
      await addSamples(group, decodeSamples(bytes, partitionSeriesByGroup.get(group)))
    for await (const { bytes } of hour.scan('cluster')) await addSamples(clusterTotal, decodeSamples(bytes))
    for await (const series of hour.scan('stalls')) day.append('stalls', series)
    for await (const series of hour.scan('restarts')) day.append('restarts', series)
  }
  for (const filter of filtersByGroup.values()) {
    filter.end()
    await pause()
  }
  return day
}

interface PeakFilter {
  add(sample: StoredSample): void
  end(): void
}

/** Takes the samples of one series in order, and calls `keep` with those that remain. */
function createPeakFilter(keep: (sample: StoredSample) => void): PeakFilter {
  let batch: StoredSample[] = []
  /** The time of the last sample that was kept in this run. Undefined at the start of a run. */
  let lastKeptMs: number | undefined
  /** How many samples have had per-partition lags since those were last kept. Starts at the limit, so the first batch keeps some. */
  let partitionSampleCount = keepPartitionsEvery

  /** Counts the batch's samples with per-partition lags. If the count reaches the limit, resets it and returns the highest of them. */
  function takeSampleWithPartitions(): StoredSample | undefined {
    const candidates = batch.filter(it => it.partitions !== undefined)
    partitionSampleCount += candidates.length
    if (candidates.length === 0 || partitionSampleCount < keepPartitionsEvery) return undefined
    partitionSampleCount = 0
    return findHighest(candidates)
  }

  function flushBatch({ endsRun }: { readonly endsRun: boolean }): void {
    const sampleWithPartitions = takeSampleWithPartitions()
    const firstOfRun = lastKeptMs === undefined ? batch[0] : undefined
    const lastOfRun = endsRun ? batch.at(-1) : undefined
    const keptSamples = [findHighest(batch), sampleWithPartitions, firstOfRun, lastOfRun]
    for (const sample of batch.filter(it => keptSamples.includes(it))) {
      const partitions = sample === sampleWithPartitions ? sample.partitions : undefined
      // `previousMs` is the time of the preceding sample. It must name one that was kept, or else a chart would show a gap.
      keep({ ...sample, previousMs: lastKeptMs ?? sample.previousMs, partitions })
      lastKeptMs = sample.atMs
    }
    batch = []
    if (endsRun) lastKeptMs = undefined
  }

  return {
    add(sample) {
      const last = batch.at(-1)
      if (last !== undefined && !areInSameRun(last, sample)) flushBatch({ endsRun: true })
      else if (batch.length === batchSize) flushBatch({ endsRun: false })
      batch.push(sample)
    },
    end: () => flushBatch({ endsRun: true }),
  }
}

const areInSameRun = (previous: StoredSample, next: StoredSample): boolean =>
  isContinuedBy(previous, next) && hasKnownLag(previous) === hasKnownLag(next)
