// Compares two consecutive samples of a group's committed offsets, to find the changes that were not consumption.
// A jump is such a change in one partition. A reset sums up the jumps of one sample, except those caused by deletion.
// Example: orders-0 goes from 900 to 100, and orders-1 from 500 to 520. That is one jump with the cause 'rewind', and a reset
// with `back: 800`. The move to 520 is consumption, unless Brokerbench ("the app") announced with `expect` that it would set that offset.
import type { PartitionOffset } from '../../../broker-core/client/admin/admin-types.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { toPartitionKey } from '../polling/probe.ts'

/** Committed offsets that changed between two samples for a reason other than consumption. */
export interface OffsetReset {
  /** True if the app made the reset. Otherwise the offsets were only seen to move back, which a consumer can also cause. */
  readonly isRequested: boolean
  readonly topics: readonly string[]
  /** The number of partitions whose offset was reset. */
  readonly partitions: number
  /** The total distance by which offsets moved back, and forward. */
  readonly back: number
  readonly forward: number
}

/** A reset as an event, with its group and time. */
export interface NoticedReset extends OffsetReset {
  readonly group: string
  readonly atMs: number
  /** The earliest time at which it may have happened, as in `OffsetJump`. */
  readonly sinceMs: number
}

/** A change of one committed offset that was not consumption, or records that were deleted before the group committed them. */
export interface OffsetJump extends TopicPartition {
  /** 'app': this app set the offset. 'rewind': someone else moved it back. 'deletion': the log start offset overtook it. */
  readonly cause: 'app' | 'rewind' | 'deletion'
  readonly from: number
  /** For a deletion, the new start of the log. */
  readonly to: number
  /** The times of the two samples. */
  readonly fromMs: number
  readonly toMs: number
  /**
   * The earliest time at which the offset may have changed: when the first sample's committed offsets were requested. That is before
   * `fromMs`, because a sample gets its time once the responses have arrived.
   */
  readonly sinceMs: number
  /** The `fromMs` of a deletion's first report, if later samples have reported it again. */
  readonly firstSeenMs?: number
}

/** How many jumps from earlier samples are remembered. */
const jumpsMax = 200

/** `removed` counts the records after the offset that were deleted before the group consumed them. */
type SampledOffset = PartitionOffset & { readonly removed?: number }
type SampleTimes = Pick<OffsetJump, 'sinceMs' | 'fromMs' | 'toMs'>

const unknownTimes: SampleTimes = { sinceMs: 0, fromMs: 0, toMs: 0 }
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
  compareSamples(
    before: readonly (SampledOffset | undefined)[],
    after: readonly SampledOffset[],
    times: SampleTimes = unknownTimes,
  ): OffsetReset | null {
    const jumps: OffsetJump[] = []
    for (const [index, current] of after.entries()) {
      const jump = this.#findJump(before[index], current)
      if (jump !== undefined) jumps.push({ topic: current.topic, partition: current.partition, ...jump, ...times })
    }
    if (jumps.length === 0) return null
    this.#remember(jumps)
    return summarizeMoves(jumps.filter(it => it.cause !== 'deletion'))
  }

  #findJump(before: SampledOffset | undefined, after: SampledOffset): Pick<OffsetJump, 'cause' | 'from' | 'to'> | undefined {
    const from = before?.offset ?? after.offset
    const to = after.offset
    const hasMoved = to !== from
    const isAnnounced = this.#takeAnnouncement(after, hasMoved)
    if (hasMoved) {
      if (isAnnounced) return { cause: 'app', from, to }
      return to < from ? { cause: 'rewind', from, to } : undefined
    }
    // A deletion is reported one sample late. A sample reads the committed offset first, and the log start offset later. The group may have
    // consumed the removed records between the two reads. That is only ruled out when the next sample has the same committed offset.
    const removed = before?.removed ?? 0
    return removed > 0 ? { cause: 'deletion', from, to: from + removed } : undefined
  }

  /** Returns whether this offset was announced. An announcement ends when its offset is reached, or when the offset moves elsewhere. */
  #takeAnnouncement({ topic, partition, offset }: PartitionOffset, hasMoved: boolean): boolean {
    if (this.#announcedOffsets === undefined || this.#announcedOffsets.size === 0) return false
    const key = toPartitionKey(topic, partition)
    const isAnnounced = this.#announcedOffsets.get(key) === offset
    if (hasMoved || isAnnounced) this.#announcedOffsets.delete(key)
    return isAnnounced
  }

  /**
   * Appends the jumps of a sample to at most `jumpsMax` earlier ones. While a group is stuck and retention keeps deleting, each sample
   * reports a deletion from the same offset, which replaces the previous report.
   */
  #remember(jumps: readonly OffsetJump[]): void {
    const toKey = ({ topic, partition, from }: OffsetJump) => `${toPartitionKey(topic, partition)} ${from}`
    const continuedDeletions = new Set(jumps.filter(it => it.cause === 'deletion').map(toKey))
    const isContinued = (jump: OffsetJump) => jump.cause === 'deletion' && continuedDeletions.has(toKey(jump))
    const firstTimes = new Map(this.#jumps.filter(isContinued).map(it => [toKey(it), it.firstSeenMs ?? it.fromMs]))
    const dated = jumps.map(jump => {
      const firstSeenMs = firstTimes.get(toKey(jump))
      return firstSeenMs === undefined ? jump : { ...jump, firstSeenMs }
    })
    this.#jumps = [...this.#jumps.filter(it => !isContinued(it)).slice(-jumpsMax), ...dated]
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
