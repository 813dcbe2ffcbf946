// Tells offset resets from consumption: a reset moves backwards, or is committed while the group has no members.
import type { PastGroupEvent, TimeRange } from '../../../contract/views/past-lag.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { staggerMs } from '../moments.ts'
import type { CommitStep } from './group-past.ts'
import type { MemberChange } from './member-changes.ts'

interface Step extends CommitStep {
  isReset?: true
}

export class PastResets {
  readonly #emptyPeriods: readonly TimeRange[]
  readonly #movesByTime = new Map<number, { partitions: number; back: number; forward: number }>()

  constructor(changes: readonly MemberChange[]) {
    this.#emptyPeriods = changes.flatMap(({ count, atMs }, index) =>
      count === 0 ? [{ fromMs: atMs, toMs: changes[index + 1]?.atMs ?? Number.POSITIVE_INFINITY }] : [],
    )
  }

  /** The steps that move backwards already have `isReset`. This also sets it on those from outside the group. */
  addPartition(steps: readonly Step[]): void {
    const outside = markOutsideCommits(steps, this.#emptyPeriods)
    for (const [index, step] of steps.entries())
      if (step.isReset && (outside.has(step) || !isOutOfOrder(steps, index))) this.#addMove(step, steps[index - 1])
  }

  describe(): PastGroupEvent[] {
    return [...this.#movesByTime].map(([atMs, move]) => {
      const parts = (['back', 'forward'] as const).filter(it => move[it] > 0).map(it => `${it} by ${plural(move[it], 'record')}`)
      return { atMs, kind: 'reset', summary: `Offsets moved ${parts.join(' and ')} in ${plural(move.partitions, 'partition')}` }
    })
  }

  #addMove({ atMs, offset }: Step, previous: Step | undefined): void {
    if (typeof offset !== 'number' || typeof previous?.offset !== 'number') return
    const move = this.#movesByTime.get(atMs) ?? { partitions: 0, back: 0, forward: 0 }
    this.#movesByTime.set(atMs, move)
    move.partitions++
    move[offset < previous.offset ? 'back' : 'forward'] += Math.abs(offset - previous.offset)
  }
}

/** More changes than this while a group is empty come from a consumer that assigns its own partitions. */
export const resetsInARowMax = 3

/** Marks and returns the commits that were made while the group had no members. */
function markOutsideCommits(steps: readonly Step[], emptyPeriods: readonly TimeRange[]): Set<Step> {
  const outside = new Set<Step>()
  let index = 0
  for (const { fromMs, toMs } of emptyPeriods) {
    const changed: Step[] = []
    for (let step = steps[index]; step !== undefined && step.atMs < toMs; step = steps[++index])
      if (step.atMs > fromMs && typeof step.offset === 'number' && typeof steps[index - 1]?.offset === 'number')
        changed.push(step)
    if (changed.length <= resetsInARowMax) for (const step of changed) outside.add(step)
  }
  for (const step of outside) step.isReset = true
  return outside
}

/** Asynchronous commits can overtake each other. The late one is still progress, compared with an offset of the last commit interval. */
function isOutOfOrder(steps: readonly Step[], index: number): boolean {
  const { atMs, offset } = steps[index] as Step
  for (let next = index; next > 0 && atMs - (steps[next] as Step).atMs <= staggerMs; next--) {
    const earlier = (steps[next - 1] as Step).offset
    if (typeof earlier === 'number' && earlier < Number(offset)) return true
  }
  return false
}
