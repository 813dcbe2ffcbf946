import { liveHistoryMs } from '../../../src-main/contract/limits.ts'
import type { GroupDetail } from '../../../src-main/contract/views/groups.ts'
import type { LagTotal } from '../../../src-main/diagnosis/groups/trend/lag-points.ts'

/** The newest samples are kept however old they are, so that a long refresh interval still shows a trend. */
const keptSamplesMin = 8

/**
 * The history of a group's total lag and commit rate, from a test's readings. It covers the same time as the app's history, so that both
 * report the same trend.
 */
export class WatchedTotals {
  #totals: LagTotal[] = []
  /** The sum of the committed offsets of all partitions in the previous sample. */
  #previousOffsetSum = 0

  add({ asOfMs: atMs, summary: { lag, lagMs }, partitions }: GroupDetail): void {
    const offsetSum = partitions.reduce((sum, it) => sum + (it.committed ?? 0), 0)
    const committedRecords = offsetSum - this.#previousOffsetSum
    const wereOffsetsReset = committedRecords < 0
    const history = wereOffsetsReset ? [] : this.#totals
    const previousTotal = history.at(-1)
    const elapsedMs = previousTotal === undefined ? 0 : atMs - previousTotal.atMs
    const committedPerSecond = elapsedMs > 0 ? (committedRecords * 1_000) / elapsedMs : null
    this.#totals = dropOldTotals([...history, { atMs, lag, lagMs, committedPerSecond }], atMs)
    this.#previousOffsetSum = offsetSum
  }

  list(): readonly LagTotal[] {
    return this.#totals
  }
}

function dropOldTotals(totals: readonly LagTotal[], nowMs: number): LagTotal[] {
  const olderTotals = totals.slice(0, -keptSamplesMin)
  const newestTotals = totals.slice(-keptSamplesMin)
  return [...olderTotals.filter(it => nowMs - it.atMs <= liveHistoryMs), ...newestTotals]
}
