// Bookkeeping for the consumer lab, an interactive lesson that runs a consumer group and shows what its rebalances do.
import type { OwnerChange, RebalanceEffects } from '../../../contract/views/lab-consumer.ts'

/** A range of record numbers that were skipped. */
interface Hole {
  readonly from: number
  /** The first number after the hole. */
  readonly to: number
}

/**
 * Tracks which records of a partition were processed, by their numbers 0, 1, 2, …, and counts those that were repeated or missed.
 * It remembers only the holes, so it stays small however many records there are.
 */
export class ProcessedRecords {
  /** One more than the highest number processed so far. */
  #endNumber = 0
  #position = 0
  #repeated = 0
  #holes: readonly Hole[] = []

  /** Notes that a record was processed. A number below the highest one either fills a hole or is a repeat. */
  take(number: number): void {
    this.#position = number + 1
    if (number >= this.#endNumber) {
      if (number > this.#endNumber) this.#holes = [...this.#holes, { from: this.#endNumber, to: number }]
      this.#endNumber = number + 1
      return
    }
    const hole = this.#holes.find(({ from, to }) => from <= number && number < to)
    if (hole === undefined) this.#repeated += 1
    else this.#holes = this.#holes.flatMap(other => (other === hole ? splitHole(hole, number) : [other]))
  }

  /** The number of the next record for the partition's current owner. */
  get position(): number {
    return this.#position
  }
  get repeated(): number {
    return this.#repeated
  }
  get missed(): number {
    return this.#holes.reduce((sum, { from, to }) => sum + to - from, 0)
  }
}

/** Returns what remains of a hole on either side of `number`. */
const splitHole = ({ from, to }: Hole, number: number): readonly Hole[] =>
  [
    { from, to: number },
    { from: number + 1, to },
  ].filter(part => part.from < part.to)

/** Debounces a counter: reports its change only once it has been stable for a while. */
export class DebouncedCount {
  readonly #debounceMs: number
  #reported = 0
  #count = 0
  #changedAtMs = 0

  constructor(debounceMs: number) {
    this.#debounceMs = debounceMs
  }

  /** Takes the current count, and returns its difference from the last reported one. Returns 0 until the count is stable. */
  changed(count: number, atMs: number): number {
    if (count !== this.#count) {
      this.#count = count
      this.#changedAtMs = atMs
    }
    if (atMs - this.#changedAtMs < this.#debounceMs) return 0
    const difference = count - this.#reported
    this.#reported = count
    return difference
  }
}

/** The number of buffered changes. Beyond it, the oldest are dropped. */
const changesMax = 5_000
/** A rebalance is over when every partition has an owner and none has moved for this long. */
const settledMs = 400
/** A partition that has no owner for less than this shows no visible gap in the lab's chart. */
const noticeableMs = 100

/** What has happened to one partition in the current rebalance. */
interface Handover {
  /** The partition's owner before the rebalance; null if it had none. */
  readonly before: number | null
  /** When the partition was revoked. Null once it has an owner again. */
  freeSinceMs: number | null
  /** The longest time for which it had no owner. */
  gapMs: number
}

/** Tracks the owner of each partition, as the members report it, and what each rebalance changed. */
export class PartitionOwners {
  /** The number of the member that owns each partition, or null. */
  readonly #owners: (number | null)[]
  /** Partitions affected by the current rebalance. */
  readonly #handovers = new Map<number, Handover>()
  #changes: OwnerChange[] = []
  #movedAtMs = 0
  #isFirstAssignment = true

  constructor(partitions: number) {
    this.#owners = Array.from({ length: partitions }, () => null)
  }

  /** Notes that the partitions were assigned to the member. */
  take(member: number, partitions: readonly number[], atMs: number): void {
    for (const partition of partitions) if (this.#owners[partition] !== member) this.#setOwner(partition, member, atMs)
  }

  /** Notes that the partitions were revoked from the member. Skips partitions that already belong to another member. */
  giveUp(member: number, partitions: readonly number[], atMs: number): void {
    for (const partition of partitions) if (this.#owners[partition] === member) this.#setOwner(partition, null, atMs)
  }

  #setOwner(partition: number, member: number | null, atMs: number): void {
    const handover = this.#handovers.get(partition) ?? {
      before: this.#owners[partition] ?? null,
      freeSinceMs: null,
      gapMs: 0,
    }
    this.#handovers.set(partition, handover)
    if (member === null) handover.freeSinceMs = atMs
    else if (handover.freeSinceMs !== null) {
      handover.gapMs = Math.max(handover.gapMs, atMs - handover.freeSinceMs)
      handover.freeSinceMs = null
    }
    this.#owners[partition] = member
    this.#movedAtMs = atMs
    this.#changes.push({ atMs, partition, member })
    if (this.#changes.length > changesMax) this.#changes.shift()
  }

  /** Returns the changes of ownership since the last call. */
  takeChanges(): readonly OwnerChange[] {
    const changes = this.#changes
    this.#changes = []
    return changes
  }

  /** Whether the partitions have been assigned at least once. */
  get hasBegun(): boolean {
    return !this.#isFirstAssignment
  }

  /** Returns the effects of a rebalance once, when it is over; undefined at all other times. */
  settled(members: readonly number[], atMs: number): RebalanceEffects | undefined {
    if (this.#handovers.size === 0 || atMs - this.#movedAtMs < settledMs || this.#owners.includes(null)) return undefined
    const handovers = [...this.#handovers]
    const moved = handovers
      .filter(([partition, { before }]) => this.#owners[partition] !== before)
      .map(([, handover]) => handover)
    const returnedToSameOwner = handovers
      .filter(([partition, { before }]) => this.#owners[partition] === before)
      .map(([, handover]) => handover)
    this.#handovers.clear()
    const isFirst = this.#isFirstAssignment
    this.#isFirstAssignment = false
    return {
      isFirst,
      moved: moved.length,
      interrupted: returnedToSameOwner.length,
      // The number of moved partitions that nobody consumed for a noticeable time.
      unread: moved.filter(({ gapMs }) => gapMs >= noticeableMs).length,
      gapMs: findLongestGapMs(moved),
      pauseMs: findLongestGapMs(returnedToSameOwner),
      idle: members.filter(member => !this.#owners.includes(member)).length,
    }
  }
}

const findLongestGapMs = (handovers: readonly Handover[]): number => Math.max(0, ...handovers.map(handover => handover.gapMs))
