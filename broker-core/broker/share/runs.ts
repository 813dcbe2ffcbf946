// Stores the delivery state of a share partition's in-flight records (KIP-932) as *runs*: ranges of offsets that have the same state.
// Example: offsets 0 to 4 are acknowledged, 5 to 9 are acquired by one member, and 10 to 19 are available. That makes three runs.
import type { RecordState } from '../../kafka/model/records-in-flight.ts'
import type { GivenUp } from './dead-letter-port.ts'

/** The acquisition lock on the records that one fetch has acquired. Its timeout starts only when they are sent to the member. */
export interface Lock {
  readonly memberId: string
  /** When the timeout started. */
  sinceMs: number
  /** When the lock expires. Infinity until the timeout has started. */
  endMs: number
}

/** Consecutive records with the same state, delivery count, lock and cause. */
export interface StateRun {
  firstOffset: number
  lastOffset: number
  state: RecordState
  deliveryCount: number
  /** Set only in the state `acquired`. */
  lock: Lock | undefined
  /** Why the records go to the dead-letter topic. Set only in the state `archiving`. */
  cause: GivenUp['cause'] | undefined
}

export interface InclusiveOffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

export const countOffsetsInRange = ({ firstOffset, lastOffset }: InclusiveOffsetRange): number => lastOffset - firstOffset + 1

/** Returns the parts of the ranges at or after `offset`. */
export const rangesFrom = <Range extends InclusiveOffsetRange>(ranges: readonly Range[], offset: number): Range[] =>
  ranges
    .filter(range => range.lastOffset >= offset)
    .map(range => ({ ...range, firstOffset: Math.max(range.firstOffset, offset) }))

/** Returns the parts of the ranges at or before `offset`. */
export const rangesUpTo = (ranges: readonly InclusiveOffsetRange[], offset: number): InclusiveOffsetRange[] =>
  ranges
    .filter(range => range.firstOffset <= offset)
    .map(({ firstOffset, lastOffset }) => ({ firstOffset, lastOffset: Math.min(lastOffset, offset) }))

export const isDone = ({ state }: Pick<StateRun, 'state'>): boolean => state === 'acknowledged' || state === 'archived'

const canMerge = (one: StateRun, other: StateRun): boolean =>
  one.state === other.state && one.deliveryCount === other.deliveryCount && one.lock === other.lock && one.cause === other.cause

/** A sorted list of runs that covers `startOffset` to `endOffset` without gaps. Adjacent runs with the same state are always merged. */
export class Runs {
  readonly #runs: StateRun[] = []
  #startOffset: number

  constructor(startOffset: number) {
    this.#startOffset = startOffset
  }

  get startOffset(): number {
    return this.#startOffset
  }
  get endOffset(): number {
    const last = this.#runs.at(-1)
    return last === undefined ? this.#startOffset : last.lastOffset + 1
  }
  get all(): readonly Readonly<StateRun>[] {
    return this.#runs
  }

  /** Finds the first run that contains or follows `offset`, by binary search. */
  indexOf(offset: number): number {
    let low = 0
    let high = this.#runs.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#runs[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Returns the runs that overlap the range. They are not trimmed to it. */
  overlapping({ firstOffset, lastOffset }: InclusiveOffsetRange): readonly Readonly<StateRun>[] {
    return this.#runs.slice(this.indexOf(firstOffset), this.indexOf(lastOffset) + 1).filter(run => run.firstOffset <= lastOffset)
  }

  /** Adds the offsets from `endOffset` up to and including `lastOffset`. */
  append(lastOffset: number, state: RecordState, deliveryCount: number, lock?: Lock): void {
    const firstOffset = this.endOffset
    if (lastOffset < firstOffset) return
    const last = this.#runs.at(-1)
    // A run only starts out as `archiving` when it is loaded from the stored state, which does not include the cause.
    const cause = state === 'archiving' ? 'unknown' : undefined
    const run: StateRun = { firstOffset, lastOffset, state, deliveryCount, lock, cause }
    if (last !== undefined && canMerge(last, run)) last.lastOffset = lastOffset
    else this.#runs.push(run)
  }

  /** Splits the runs at both ends of the range, and calls `change` for each run inside it. `change` must not modify the offsets. */
  change({ firstOffset, lastOffset }: InclusiveOffsetRange, change: (run: StateRun) => void): void {
    const from = this.#splitAt(firstOffset)
    const to = this.#splitAt(lastOffset + 1)
    for (let index = from; index < to; index++) change(this.#runs[index]!)
    // The changed runs may now also match their two neighbours outside the range.
    this.#mergeAdjacent(Math.max(from - 1, 0), Math.min(to + 1, this.#runs.length))
  }

  /** SH-02: moves the start offset past the records at the front that are done. */
  dropDone(): void {
    let count = 0
    while (count < this.#runs.length && isDone(this.#runs[count]!)) count++
    if (count === 0) return
    this.#startOffset = this.#runs[count - 1]!.lastOffset + 1
    this.#runs.splice(0, count)
  }

  /** Splits the run that contains `offset`, unless it already begins there. Returns the index of the first run from `offset` on. */
  #splitAt(offset: number): number {
    const index = this.indexOf(offset)
    const run = this.#runs[index]
    if (run === undefined || run.firstOffset >= offset) return index
    this.#runs.splice(index + 1, 0, { ...run, firstOffset: offset })
    run.lastOffset = offset - 1
    return index + 1
  }

  /** Merges neighbouring runs that have the same state, from index `from` up to but excluding `to`. */
  #mergeAdjacent(from: number, to: number): void {
    let lastKeptIndex = from
    for (let index = from + 1; index < to; index++) {
      const last = this.#runs[lastKeptIndex]!
      const run = this.#runs[index]!
      if (canMerge(last, run)) last.lastOffset = run.lastOffset
      else {
        lastKeptIndex += 1
        this.#runs[lastKeptIndex] = run
      }
    }
    // The remaining runs have been moved to the front, which leaves stale entries behind them.
    const firstStaleIndex = lastKeptIndex + 1
    if (firstStaleIndex < to) this.#runs.splice(firstStaleIndex, to - firstStaleIndex)
  }
}
