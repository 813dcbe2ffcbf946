import { findHighest, isContinuedBy, isKnown } from './lag-series.ts'
import { MemorySegment, type YieldPoint, type LagSegment } from './segment.ts'
import { decodeSamples, type StoredSample } from './series-codec.ts'

/** An old day keeps the highest of this many consecutive samples. Likewise, it keeps the per-partition lags of one in this many that have them. */
const samplesPerPeak = 8

/** Merges the hours of a day. Each series is downsampled on its own, and all stalls and restarts are kept. */
export async function downsampleDay(hours: readonly LagSegment[], pause: YieldPoint): Promise<MemorySegment> {
  const day = new MemorySegment()
  const filters = new Map<string | null, PeakFilter>()
  const add = (group: string | null, samples: readonly StoredSample[]) => {
    const filter = filters.get(group) ?? createPeakFilter(sample => day.addSample(group, sample))
    filters.set(group, filter)
    for (const sample of samples) filter.add(sample)
    return pause()
  }
  for (const hour of hours) {
    const partitions = new Map<string, Uint8Array>()
    for await (const { key, bytes } of hour.scan('partitions')) partitions.set(key, bytes)
    for await (const { key, bytes } of hour.scan('group')) await add(key, decodeSamples(bytes, partitions.get(key)))
    for await (const { bytes } of hour.scan('cluster')) await add(null, decodeSamples(bytes))
    for (const kind of ['stalls', 'restarts'] as const) for await (const series of hour.scan(kind)) day.append(kind, series)
  }
  for (const filter of filters.values()) {
    filter.end()
    await pause()
  }
  return day
}

interface PeakFilter {
  add(sample: StoredSample): void
  end(): void
}

/** Keeps the highest sample of each batch, and both ends of each run: a stretch without a gap in which the lag is known, or unknown. */
function createPeakFilter(keep: (sample: StoredSample) => void): PeakFilter {
  let batch: StoredSample[] = []
  /** The time of the last sample that was kept in this run. */
  let keptMs: number | undefined
  let partitionsSkipped = samplesPerPeak
  function flush(endsRun: boolean): void {
    const candidates = batch.filter(it => it.partitions !== undefined)
    partitionsSkipped += candidates.length
    const withPartitions = partitionsSkipped >= samplesPerPeak ? findHighest(candidates) : undefined
    if (withPartitions !== undefined) partitionsSkipped = 0
    const firstOfRun = keptMs === undefined ? batch[0] : undefined
    const lastOfRun = endsRun ? batch.at(-1) : undefined
    const kept = [findHighest(batch), withPartitions, firstOfRun, lastOfRun]
    for (const sample of batch.filter(it => kept.includes(it))) {
      const partitions = sample === withPartitions ? sample.partitions : undefined
      keep({ ...sample, previousMs: keptMs ?? sample.previousMs, partitions })
      keptMs = sample.atMs
    }
    batch = []
    if (endsRun) keptMs = undefined
  }
  return {
    add(sample) {
      const last = batch.at(-1)
      if (last !== undefined && (!isContinuedBy(last, sample) || isKnown(last) !== isKnown(sample))) flush(true)
      else if (batch.length === samplesPerPeak) flush(false)
      batch.push(sample)
    },
    end: () => flush(true),
  }
}
