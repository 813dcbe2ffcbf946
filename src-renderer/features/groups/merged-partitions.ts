// Gives a group's stored lag history and its live one the same list of partitions, so that their samples can be merged.
// In a sample, `lags[i]` is the lag of `partitions[i]` of its history. For example, stored lags `[5, 7]` for the partitions `b-0` and `a-0`
// become `[7, 5, null]` if the live history has `a-0`, `b-0` and `c-0`.
import type { LagHistory, LagSample } from '../../../src-main/contract/views/groups.ts'
import { countPartitionsAllowed, findPartitionPeaks, selectPartitions } from '../../../src-main/shared/lag-partitions.ts'
import { partitionName } from '../../common/topics/partition-name.ts'

interface PartitionChoice {
  readonly partitions: LagHistory['partitions']
  /** The number of the group's partitions that are not listed. */
  readonly omittedPartitions: number
}

/**
 * Chooses the partitions of the merged history. These are the live history's, or the stored history's if the live one has none.
 * The number of samples times the number of partitions is limited, so a long stored history allows fewer partitions. If there are too
 * many, the partitions with the highest peak lag are kept, and the others are counted as omitted.
 */
export function chooseMergedPartitions(stored: LagHistory | null, live: LagHistory | null): PartitionChoice {
  if (live === null || live.partitions.length === 0)
    return { partitions: stored?.partitions ?? [], omittedPartitions: stored?.omittedPartitions ?? 0 }
  const omittedPartitions = live.omittedPartitions ?? 0
  if (stored === null || live.partitions.length <= countPartitionsAllowed(stored.samples.length))
    return { partitions: live.partitions, omittedPartitions }
  const selectedIndexes = selectPartitions(findCombinedPeaks(stored, live), stored.samples.length)
  const partitions = selectedIndexes.flatMap(index => live.partitions[index] ?? [])
  return { partitions, omittedPartitions: omittedPartitions + live.partitions.length - partitions.length }
}

/** For each live partition, returns its highest lag in either history. */
function findCombinedPeaks(stored: LagHistory, live: LagHistory): number[] {
  const storedPeaks = findPartitionPeaks(stored)
  const storedPeaksByName = new Map(stored.partitions.map((partition, index) => [partitionName(partition), storedPeaks[index]]))
  const livePeaks = findPartitionPeaks(live)
  return live.partitions.map((partition, index) =>
    Math.max(livePeaks[index] ?? 0, storedPeaksByName.get(partitionName(partition)) ?? 0),
  )
}

/** Reorders each sample's lags to match the given partitions. */
export function alignLagSamples(history: LagHistory | null, partitions: LagHistory['partitions']): readonly LagSample[] {
  if (history === null || history.partitions === partitions) return history?.samples ?? []
  const positions = new Map(history.partitions.map(({ topic, partition }, index) => [`${topic}/${partition}`, index]))
  const sourceIndexes = partitions.map(({ topic, partition }) => positions.get(`${topic}/${partition}`))
  const hasSameOrder =
    sourceIndexes.length === history.partitions.length && sourceIndexes.every((sourceIndex, index) => sourceIndex === index)
  if (hasSameOrder) return history.samples
  return history.samples.map(sample => ({
    ...sample,
    lags: sourceIndexes.map(sourceIndex => (sourceIndex === undefined ? null : (sample.lags[sourceIndex] ?? null))),
  }))
}
