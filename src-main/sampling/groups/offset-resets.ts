// Compares two consecutive samples of a group's committed offsets, to find the changes that were not consumption.
// A jump is such a change in one partition. A reset sums up the jumps of one sample, except those caused by deletion.
// Example: orders-0 goes from 900 to 100, and orders-1 from 500 to 520. That is one jump with the cause 'rewind', and a reset
// with `back: 800`. The move to 520 is consumption, unless the app announced that offset with `expect`.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { toPartitionKey, type Committed } from '../polling/probe.ts'

/** Committed offsets that changed between two samples for a reason other than consumption. */
export interface OffsetReset {
  /** True if the app made the reset. Otherwise the offsets were only seen to move back, which a consumer can also cause. */
  readonly isRequested: boolean
  readonly topics: readonly string[]
  readonly partitions: number
  /** Offsets, summed over the partitions that moved in this direction. */
  readonly back: number
  readonly forward: number
}

export interface NoticedReset extends OffsetReset {
  readonly group: string
  readonly atMs: number
  /** The time of the previous sample. */
  readonly sinceMs: number
}

/** A change of one committed offset that was not consumption, or records that were deleted before the group committed them. */
export interface OffsetJump extends TopicPartition {
  readonly cause: 'app' | 'rewind' | 'deletion'
  readonly from: number
  /** For a deletion, the new start of the log. */
  readonly to: number
  /** The times of the two samples. */
  readonly fromMs: number
  readonly toMs: number
}

const jumpsMax = 200

type PartitionOffset = Pick<Committed, 'topic' | 'partition' | 'offset'>
/** `removed` counts the records after the offset that were deleted before the group consumed them. */
type SampledOffset = PartitionOffset & { readonly removed?: number }
type SampleTimes = Pick<OffsetJump, 'fromMs' | 'toMs'>

const noJumps: readonly OffsetJump[] = []

/** Notices when a group's committed offsets change for a reason other than consumption. */
export class ResetDetector {
  /** The offsets that the app is about to set, by partition key. */
  #announcedOffsets: Map<string, number> | undefined
  #jumps = noJumps

  /** The most recent jumps, oldest first. */
  get jumps(): readonly OffsetJump[] {
    return this.#jumps
  }

  /** Announces offsets that the app is about to set. Otherwise, a jump forward would look like consumption. */
  expect(targets: readonly PartitionOffset[]): void {
    this.#announcedOffsets ??= new Map()
    for (const { topic, partition, offset } of targets) this.#announcedOffsets.set(toPartitionKey(topic, partition), offset)
  }

  /**
   * Records the jumps between two samples, and returns their summary, or null if no offset was reset. `before` has the previous
   * sample of each partition in `after`, at the same index.
   */
  between(
    before: readonly (SampledOffset | undefined)[],
    after: readonly SampledOffset[],
    times: SampleTimes = { fromMs: 0, toMs: 0 },
  ): OffsetReset | null {
    const jumps: OffsetJump[] = []
    for (const [index, { topic, partition, offset }] of after.entries()) {
      const from = before[index]?.offset ?? offset
      const removed = before[index]?.removed ?? 0
      const hasMoved = offset !== from
      const isAnnounced = this.#takeAnnouncement({ topic, partition, offset }, hasMoved)
      // The start offset is read after the committed one, so only a second sample proves that the group had not moved on by then.
      if (!hasMoved && removed > 0) jumps.push({ topic, partition, cause: 'deletion', from, to: from + removed, ...times })
      const isReset = offset < from || (offset > from && isAnnounced)
      if (isReset) jumps.push({ topic, partition, cause: isAnnounced ? 'app' : 'rewind', from, to: offset, ...times })
    }
    if (jumps.length === 0) return null
    this.#remember(jumps)
    return summarizeMoves(jumps.filter(it => it.cause !== 'deletion'))
  }

  /** Returns whether this offset was announced. An announcement ends when its offset is reached, or when the offset moves elsewhere. */
  #takeAnnouncement({ topic, partition, offset }: PartitionOffset, hasMoved: boolean): boolean {
    if (this.#announcedOffsets === undefined || this.#announcedOffsets.size === 0) return false
    const key = toPartitionKey(topic, partition)
    const isAnnounced = this.#announcedOffsets.get(key) === offset
    if (hasMoved || isAnnounced) this.#announcedOffsets.delete(key)
    return isAnnounced
  }

  /** A deletion that continues replaces its earlier entry. All jumps of the newest sample are kept, however many partitions it has. */
  #remember(jumps: readonly OffsetJump[]): void {
    const toKey = ({ topic, partition, from }: OffsetJump) => `${toPartitionKey(topic, partition)} ${from}`
    const continuedDeletions = new Set(jumps.filter(it => it.cause === 'deletion').map(toKey))
    const earlierJumps = this.#jumps.filter(it => it.cause !== 'deletion' || !continuedDeletions.has(toKey(it)))
    this.#jumps = earlierJumps.slice(-jumpsMax).concat(jumps)
  }
}

function summarizeMoves(moves: readonly OffsetJump[]): OffsetReset | null {
  if (moves.length === 0) return null
  return {
    isRequested: moves.some(it => it.cause === 'app'),
    topics: [...new Set(moves.map(it => it.topic))],
    partitions: moves.length,
    back: moves.reduce((sum, { from, to }) => sum + Math.max(0, from - to), 0),
    forward: moves.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0),
  }
}
