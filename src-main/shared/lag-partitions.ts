import type { LagHistory } from '../contract/views/groups.ts'

/** A lag history lists at most this many partitions, and at most this many lags in all its samples together. */
const partitionsMax = 5_000
const lagsMax = 500_000

export const countPartitionsAllowed = (sampleCount: number): number => Math.min(partitionsMax, Math.floor(lagsMax / sampleCount))

/** Given the peak lag of each partition, returns the ascending indexes of those that a history with this many samples lists. */
export function selectPartitions(peaks: readonly number[], sampleCount: number): number[] {
  const allowed = countPartitionsAllowed(sampleCount)
  if (peaks.length <= allowed) return [...peaks.keys()]
  const highest = new Float64Array(peaks).sort().subarray(peaks.length - allowed)
  const lowest = highest[0] ?? 0
  // Several partitions may share the lowest selected peak. Only as many of them as fit are taken.
  let tiesLeft = highest.lastIndexOf(lowest) + 1
  const selected: number[] = []
  peaks.forEach((peak, index) => {
    if (peak > lowest) selected.push(index)
    else if (peak === lowest && tiesLeft > 0) {
      selected.push(index)
      tiesLeft -= 1
    }
  })
  return selected
}

/** Returns the highest lag of each partition. */
export function findPartitionPeaks({ partitions, samples }: LagHistory): number[] {
  const peaks = partitions.map(() => 0)
  for (const { lags } of samples) for (let at = 0; at < peaks.length; at += 1) peaks[at] = Math.max(peaks[at] ?? 0, lags[at] ?? 0)
  return peaks
}

/** Keeps only the partitions with the highest lag if the history is too large. The totals still cover all of them. */
export function limitPartitions(history: LagHistory): LagHistory {
  const { partitions, samples } = history
  if (partitions.length <= countPartitionsAllowed(samples.length)) return history
  const selected = selectPartitions(findPartitionPeaks(history), samples.length)
  return {
    ...history,
    partitions: selected.flatMap(at => partitions[at] ?? []),
    samples: samples.map(sample => ({ ...sample, lags: selected.map(at => sample.lags[at] ?? null) })),
    omittedPartitions: (history.omittedPartitions ?? 0) + partitions.length - selected.length,
  }
}
