import type { ReadRange } from '../../../broker-core/client/reading/read-ranges.ts'
import { SpareBatches } from '../../../broker-core/client/reading/spare-batches.ts'
import type { OffsetRange } from '../../contract/views/search.ts'

export interface SearchPosition {
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
}

export interface RoundsOptions {
  /** At most one range per partition. */
  readonly ranges: readonly OffsetRange[]
  readonly direction: 'newest' | 'oldest'
  /** The number of matches to find. */
  readonly count: number
  readonly nowMs: () => number
}

/** `from` and `to` (exclusive) are the offsets of a partition that earlier rounds haven't read. */
interface PartitionState {
  readonly partition: number
  from: number
  to: number
  /** The window of the current round. The reader advances its `done` offset as it processes records. */
  reading?: ReadRange | undefined
  /** How far the search has come. Unread records are assumed to follow this position in search order. Undefined before the first batch. */
  edge?: SearchPosition
  /** The number of offsets in the last batch. A smaller window would decompress that batch repeatedly. */
  batchOffsets: number
  /** Caches the fetched batches that reach into the next window, so that they are not fetched twice. */
  readonly spare: SpareBatches
}

/** The limits for the first round: the offsets per partition, and the offsets of all partitions together. */
const firstWindowOffsetsMax = 250
const firstRoundOffsetsMax = 50_000
/**
 * The target duration of a round is this `share` of the search's duration so far, between `min` and `max`. Rounds should be short, because
 * matches are only sent after each. But a fixed target would keep the windows tiny if even small rounds are slow, as with many partitions.
 */
const roundMs = { min: 250, max: 4_000, share: 0.5 }

const windowOffsetsMin = 16
const unsplitBatchesMax = 3
/** The memory for the batches at the borders between rounds, of all partitions together. */
const spareBytesMax = 67_108_864

/**
 * Schedules the reads of a search, so that it finds the newest or oldest matches across all partitions first. Kafka can only fetch
 * forward, so it reads a window of every partition, then windows of twice the size, and so on. Once there are enough matches, it
 * continues only in partitions that may still contain better ones.
 * In each round, the caller reads the windows that `next` returns, reports to `passed` and `found`, and then calls `settled`.
 */
export class SearchRounds<T extends SearchPosition> {
  readonly #partitions: ReadonlyMap<number, PartitionState>
  /** 1 searches forward from the oldest records, and -1 backward from the newest. */
  readonly #sign: 1 | -1
  readonly #count: number
  readonly #nowMs: () => number
  /** The number of offsets per partition in the next round. */
  #windowOffsets: number
  readonly #searchStartMs: number
  #roundStartMs: number | undefined
  /** Matches that can't be sent yet, because others may still be found that precede them. */
  readonly #waiting: T[] = []
  #sentCount = 0
  /** For each partition, the offset of the first dropped match in search order. */
  readonly #firstDroppedOffsets = new Map<number, number>()

  constructor({ ranges, direction, count, nowMs }: RoundsOptions) {
    const toState = ({ partition, fromOffset: from, toOffset: to }: OffsetRange): PartitionState => ({
      partition,
      from,
      to,
      batchOffsets: 0,
      spare: new SpareBatches(spareBytesMax / ranges.length),
    })
    this.#partitions = new Map(ranges.map(range => [range.partition, toState(range)]))
    this.#sign = direction === 'newest' ? -1 : 1
    this.#count = count
    this.#nowMs = nowMs
    this.#searchStartMs = nowMs()
    this.#windowOffsets = Math.max(
      windowOffsetsMin,
      Math.min(firstWindowOffsetsMax, Math.floor(firstRoundOffsetsMax / Math.max(1, ranges.length))),
    )
  }

  /** Returns the ranges to read next, or none if the search is complete. */
  next(): readonly ReadRange[] {
    this.#adaptWindowSize()
    const missing = this.#count - this.#sentCount
    if (missing <= 0) return []
    // Undefined while there are too few matches.
    const lastNeededMatch = this.#waiting[missing - 1]
    const unfinished = [...this.#partitions.values()].filter(hasUnreadOffsets)
    return unfinished
      .filter(state => lastNeededMatch === undefined || this.#mayPrecede(state, lastNeededMatch))
      .map(state => this.#startReading(state))
  }

  /** Records that a batch was read. */
  passed(partition: number, { baseTimestampMs, maxTimestampMs, lastOffsetDelta }: BatchHeader): void {
    const state = this.#partitions.get(partition)
    if (state?.reading === undefined) return
    const { from, to } = state.reading
    state.batchOffsets = lastOffsetDelta + 1
    // When searching backward, only the first batch of a window sets the edge, because it is the last one in search order.
    if (this.#sign === 1) state.edge = { partition, offset: to, timestampMs: baseTimestampMs }
    else if (state.edge?.offset !== from) state.edge = { partition, offset: from, timestampMs: maxTimestampMs }
  }

  found(match: T): void {
    this.#waiting.push(match)
    // Trimming sorts the matches, so it is only done once there are far too many.
    if (this.#waiting.length > this.#count * 2 + 1_000) this.#dropSurplusMatches()
  }

  /** Ends a round. Returns, in order, the matches that no undiscovered match can precede. */
  settled(): readonly T[] {
    for (const state of this.#partitions.values()) this.#endReading(state)
    this.#dropSurplusMatches()
    const unfinished = [...this.#partitions.values()].filter(hasUnreadOffsets)
    const firstUncertain = this.#waiting.findIndex(match => unfinished.some(state => this.#mayPrecede(state, match)))
    const ready = this.#waiting.splice(0, firstUncertain === -1 ? this.#waiting.length : firstUncertain)
    this.#sentCount += ready.length
    return ready
  }

  /** Returns the ranges that contain all matches that `settled` hasn't returned yet. */
  remaining(): readonly OffsetRange[] {
    const firstUnsentOffsets = new Map(this.#firstDroppedOffsets)
    for (const match of this.#waiting) this.#keepFirstOffset(firstUnsentOffsets, match)
    return [...this.#partitions.values()]
      .flatMap(state => this.#listRemainingRanges(state, firstUnsentOffsets.get(state.partition)))
      .filter(({ fromOffset, toOffset }) => fromOffset < toOffset)
  }

  /** `unsentOffset` is the partition's first match, in search order, that was found but not sent. The ranges must include it. */
  #listRemainingRanges(
    { partition, from, to, reading }: PartitionState,
    unsentOffset: number | undefined,
  ): readonly OffsetRange[] {
    if (this.#sign === 1)
      return [{ partition, fromOffset: Math.min(reading?.done ?? from, unsentOffset ?? Number.POSITIVE_INFINITY), toOffset: to }]
    if (unsentOffset !== undefined) return [{ partition, fromOffset: from, toOffset: Math.max(to, unsentOffset + 1) }]
    if (reading === undefined) return [{ partition, fromOffset: from, toOffset: to }]
    // A backward search reads each window forward, so the rest of the window is separate from the older offsets.
    return [
      { partition, fromOffset: reading.done, toOffset: reading.to },
      { partition, fromOffset: from, toOffset: reading.from },
    ]
  }

  /** Orders by timestamp, but by offset alone if only one partition is searched. */
  #compare(a: SearchPosition, b: SearchPosition): number {
    const byTime = this.#partitions.size === 1 ? 0 : a.timestampMs - b.timestampMs
    return this.#sign * (byTime || a.partition - b.partition || a.offset - b.offset)
  }

  /** Whether the unread part of a partition may have a match that comes before this one in search order. */
  #mayPrecede({ edge }: PartitionState, match: T): boolean {
    return edge === undefined || this.#compare(edge, match) < 0
  }

  /** Grows the windows after a round that was faster than the target, and halves them after a much slower one. */
  #adaptWindowSize(): void {
    const nowMs = this.#nowMs()
    const targetMs = Math.min(roundMs.max, Math.max(roundMs.min, (nowMs - this.#searchStartMs) * roundMs.share))
    const tookMs = this.#roundStartMs === undefined ? targetMs : nowMs - this.#roundStartMs
    if (tookMs < targetMs) this.#windowOffsets *= tookMs < targetMs / 4 ? 4 : 2
    else if (tookMs > targetMs * 4) this.#windowOffsets = Math.max(windowOffsetsMin, Math.floor(this.#windowOffsets / 2))
    this.#roundStartMs = nowMs
  }

  #startReading(state: PartitionState): ReadRange {
    // A window has at least one batch. If only a few batches are left, it takes them all, because a batch on a border may be read twice.
    const unreadOffsets = state.to - state.from
    const sizeMin = unreadOffsets <= unsplitBatchesMax * state.batchOffsets ? unreadOffsets : state.batchOffsets
    const size = Math.max(this.#windowOffsets, sizeMin)
    const from = this.#sign === 1 ? state.from : Math.max(state.from, state.to - size)
    const to = this.#sign === 1 ? Math.min(state.to, state.from + size) : state.to
    state.reading = { partition: state.partition, from, to, next: from, done: from, spare: state.spare }
    return state.reading
  }

  #endReading(state: PartitionState): void {
    if (state.reading === undefined) return
    if (this.#sign === 1) state.from = state.reading.to
    else state.to = state.reading.from
    state.reading = undefined
    state.spare.narrow(state)
  }

  /** Drops the matches beyond the requested count. */
  #dropSurplusMatches(): void {
    this.#waiting.sort((a, b) => this.#compare(a, b))
    for (const match of this.#waiting.splice(this.#count - this.#sentCount))
      this.#keepFirstOffset(this.#firstDroppedOffsets, match)
  }

  /** Updates `offsets`, which has the first offset of each partition in search order, if this position comes earlier. */
  #keepFirstOffset(offsets: Map<number, number>, { partition, offset }: SearchPosition): void {
    const known = offsets.get(partition)
    if (known === undefined || (offset - known) * this.#sign < 0) offsets.set(partition, offset)
  }
}

interface BatchHeader {
  readonly lastOffsetDelta: number
  readonly baseTimestampMs: number
  readonly maxTimestampMs: number
}

const hasUnreadOffsets = ({ from, to }: PartitionState): boolean => from < to
