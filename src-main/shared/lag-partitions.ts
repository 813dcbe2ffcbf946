// Limits the size of a group's lag history, in which every sample has one lag for each partition. If there are too many partitions,
// only those with the highest peak lag are kept.
import type { LagHistory } from '../contract/views/groups.ts'

/** A lag history lists at most this many partitions, and at most this many lags in all its samples together. */
const partitionsMax = 5_000
const lagsMax = 500_000

export const countPartitionsAllowed = (sampleCount: number): number => Math.min(partitionsMax, Math.floor(lagsMax / sampleCount))

/** Keeps only the partitions with the highest lag if the history is too large. The totals still cover all of them. */
export function limitPartitions(history: LagHistory): LagHistory {
  const { partitions, samples } = history
  if (partitions.length <= countPartitionsAllowed(samples.length)) return history
  const selectedIndexes = selectPartitions(findPartitionPeaks(history), samples.length)
  return {
    ...history,
    partitions: selectedIndexes.flatMap(index => partitions[index] ?? []),
    samples: samples.map(sample => ({ ...sample, lags: selectedIndexes.map(index => sample.lags[index] ?? null) })),
    omittedPartitions: (history.omittedPartitions ?? 0) + partitions.length - selectedIndexes.length,
  }
}

/**
 * Takes the peak lag of each partition, and returns the ascending indexes of the highest ones that fit into a history with this
 * many samples. For example, if two fit, the peaks [5, 9, 5, 1] give [0, 1].
 */
export function selectPartitions(peaks: readonly number[], sampleCount: number): number[] {
  const allowedCount = countPartitionsAllowed(sampleCount)
  if (peaks.length <= allowedCount) return [...peaks.keys()]
  const peaksHighestFirst = new Float64Array(peaks).sort().reverse()
  const selectedPeaks = peaksHighestFirst.subarray(0, allowedCount)
  const lowestSelectedPeak = selectedPeaks.at(-1) ?? 0
  // Several partitions may share the lowest selected peak. Only as many of them as fit are taken.
  let tiesLeft = selectedPeaks.filter(peak => peak === lowestSelectedPeak).length
  const selectedIndexes: number[] = []
  peaks.forEach((peak, index) => {
    if (peak > lowestSelectedPeak) selectedIndexes.push(index)
    else if (peak === lowestSelectedPeak && tiesLeft > 0) {
      selectedIndexes.push(index)
      tiesLeft -= 1
    }
  })
  return selectedIndexes
}

/** Returns the highest lag of each partition. */
export function findPartitionPeaks({ partitions, samples }: LagHistory): number[] {
  const peaks = partitions.map(() => 0)
  for (const { lags } of samples)
    for (let index = 0; index < peaks.length; index += 1) peaks[index] = Math.max(peaks[index] ?? 0, lags[index] ?? 0)
  return peaks
}
