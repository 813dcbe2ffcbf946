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

type Target = Pick<Committed, 'topic' | 'partition' | 'offset'>
type Sampled = Target & { readonly removed?: number }
type SampleTimes = Pick<OffsetJump, 'fromMs' | 'toMs'>

const noJumps: readonly OffsetJump[] = []

/** Notices when a group's committed offsets change for a reason other than consumption. */
export class ResetDetector {
  #expected: Map<string, number> | undefined
  #jumps = noJumps

  /** The most recent jumps, oldest first. */
  get jumps(): readonly OffsetJump[] {
    return this.#jumps
  }

  /** Announces offsets that the app is about to set. Otherwise, a jump forward would look like consumption. */
  expect(targets: readonly Target[]): void {
    this.#expected ??= new Map()
    for (const { topic, partition, offset } of targets) this.#expected.set(toPartitionKey(topic, partition), offset)
  }

  /** `before` has the previous sample of each partition in `after`, at the same index. */
  between(
    before: readonly (Sampled | undefined)[],
    after: readonly Sampled[],
    times: SampleTimes = { fromMs: 0, toMs: 0 },
  ): OffsetReset | null {
    const jumps: OffsetJump[] = []
    for (const [index, { topic, partition, offset }] of after.entries()) {
      const from = before[index]?.offset ?? offset
      const removed = before[index]?.removed ?? 0
      const isExpected = this.#takeExpected({ topic, partition, offset }, offset !== from)
      // The start offset is read after the committed one, so only a second sample proves that the group had not moved on by then.
      if (offset === from && removed > 0) jumps.push({ topic, partition, cause: 'deletion', from, to: from + removed, ...times })
      if (offset < from || (offset > from && isExpected))
        jumps.push({ topic, partition, cause: isExpected ? 'app' : 'rewind', from, to: offset, ...times })
    }
    if (jumps.length === 0) return null
    this.#remember(jumps)
    return summarizeMoves(jumps.filter(it => it.cause !== 'deletion'))
  }

  /** Returns whether this offset was announced. An announcement ends when its offset is reached, or when the offset moves elsewhere. */
  #takeExpected({ topic, partition, offset }: Target, hasMoved: boolean): boolean {
    if (this.#expected === undefined || this.#expected.size === 0) return false
    const key = toPartitionKey(topic, partition)
    const isExpected = this.#expected.get(key) === offset
    if (hasMoved || isExpected) this.#expected.delete(key)
    return isExpected
  }

  /** A deletion that continues replaces its earlier entry. All jumps of the newest sample are kept, however many partitions it has. */
  #remember(jumps: readonly OffsetJump[]): void {
    const toKey = ({ topic, partition, from }: OffsetJump) => `${toPartitionKey(topic, partition)} ${from}`
    const continued = new Set(jumps.filter(it => it.cause === 'deletion').map(toKey))
    const earlier = this.#jumps.filter(it => it.cause !== 'deletion' || !continued.has(toKey(it)))
    this.#jumps = earlier.slice(-jumpsMax).concat(jumps)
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
