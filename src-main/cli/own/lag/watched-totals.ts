import { liveHistoryMs } from '../../../contract/limits.ts'
import type { GroupDetail } from '../../../contract/views/groups.ts'
import type { LagTotal } from '../../../monitoring/diagnosis/groups/lag-points.ts'

/** This many totals are kept however old they are. */
const totalsMin = 8

/**
 * The history of a group's total lag and commit rate, as the CLI samples it. It is as long as the app's, so that both judge the same trend.
 */
export class WatchedTotals {
  #totals: LagTotal[] = []
  /** The sum of the committed offsets in the previous sample. */
  #committed = 0

  add({ asOfMs: atMs, summary: { lag, lagMs }, partitions }: GroupDetail): void {
    const committedSum = partitions.reduce((sum, it) => sum + (it.committed ?? 0), 0)
    // Offsets that have moved back were reset, so the history starts again.
    const earlierTotals = committedSum < this.#committed ? [] : this.#totals
    const stepMs = atMs - (earlierTotals.at(-1)?.atMs ?? atMs)
    const committedPerSecond = stepMs > 0 ? ((committedSum - this.#committed) * 1_000) / stepMs : null
    const retainedTotals = earlierTotals.filter(
      (it, index) => atMs - it.atMs <= liveHistoryMs || index > earlierTotals.length - totalsMin,
    )
    this.#totals = [...retainedTotals, { atMs, lag, lagMs, committedPerSecond }]
    this.#committed = committedSum
  }

  list(): readonly LagTotal[] {
    return this.#totals
  }
}
