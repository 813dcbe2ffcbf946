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

/** The part of a partition that hasn't been read yet. */
interface PartitionState {
  readonly partition: number
  from: number
  to: number
  reading?: ReadRange | undefined
  /** How far reading has progressed. Undefined until a record with a timestamp has been read. */
  edge?: SearchPosition
  /** The number of offsets in the last batch. A smaller window would decompress that batch repeatedly. */
  batchOffsets: number
  readonly spare: SpareBatches
}

/** The number of offsets per partition in the first round. */
const firstOffsets = 250
const firstOffsetsOfAll = 50_000
/**
 * Matches are sent after each round, so rounds grow only until they take a share of the elapsed time, within these limits. A fixed
 * duration would keep them tiny if even small rounds are slow, as with many partitions or a remote cluster.
 */
const roundMs = { min: 250, max: 4_000, share: 0.5 }

const slicesMin = 16
const unsplitBatchesMax = 3
/** The memory for the batches at the borders between rounds, of all partitions together. */
const spareBytesMax = 67_108_864

/**
 * Schedules the reads of a search, so that it finds the newest or oldest matches across all partitions first. Kafka can only fetch
 * forward, so it reads a window of every partition, then windows of twice the size, and so on. Once there are enough matches, it
 * continues only in partitions that may still contain better ones.
 */
export class SearchRounds<T extends SearchPosition> {
  readonly #partitions: ReadonlyMap<number, PartitionState>
  readonly #sign: 1 | -1
  readonly #count: number
  readonly #nowMs: () => number
  #size: number
  readonly #beganMs: number
  #startedMs: number | undefined
  /** Matches that can't be sent yet, because others may still be found that precede them. */
  readonly #waiting: T[] = []
  #settled = 0
  /** For each partition, the offset of the first dropped match in search order. */
  readonly #leftOut = new Map<number, number>()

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
    this.#beganMs = nowMs()
    this.#size = Math.max(slicesMin, Math.min(firstOffsets, Math.floor(firstOffsetsOfAll / Math.max(1, ranges.length))))
  }

  /** Returns the ranges to read next, or none if the search is complete. */
  next(): readonly ReadRange[] {
    this.#adaptSize()
    const missing = this.#count - this.#settled
    if (missing <= 0) return []
    const last = this.#waiting[missing - 1]
    const open = [...this.#partitions.values()].filter(isOpen)
    return open.filter(state => last === undefined || this.#mayPrecede(state, last)).map(state => this.#startReading(state))
  }

  /** Records that a batch was read. */
  passed(partition: number, { baseTimestampMs, maxTimestampMs, lastOffsetDelta }: BatchFacts): void {
    const state = this.#partitions.get(partition)
    if (state?.reading === undefined) return
    const { from, to } = state.reading
    state.batchOffsets = lastOffsetDelta + 1
    // When searching backward, the first batch of a window is the last one in search order.
    if (this.#sign === 1) state.edge = { partition, offset: to, timestampMs: baseTimestampMs }
    else if (state.edge?.offset !== from) state.edge = { partition, offset: from, timestampMs: maxTimestampMs }
  }

  found(match: T): void {
    this.#waiting.push(match)
    if (this.#waiting.length > this.#count * 2 + 1_000) this.#leaveOutLast()
  }

  /** Ends a round. Returns, in order, the matches that no undiscovered match can precede. */
  settled(): readonly T[] {
    for (const state of this.#partitions.values()) this.#endReading(state)
    this.#leaveOutLast()
    const open = [...this.#partitions.values()].filter(isOpen)
    const next = this.#waiting.findIndex(match => open.some(state => this.#mayPrecede(state, match)))
    const ready = this.#waiting.splice(0, next === -1 ? this.#waiting.length : next)
    this.#settled += ready.length
    return ready
  }

  /** Returns the ranges that contain all matches that `settled` hasn't returned yet. */
  remaining(): readonly OffsetRange[] {
    const again = new Map(this.#leftOut)
    for (const match of this.#waiting) this.#extend(again, match)
    return [...this.#partitions.values()]
      .flatMap(state => this.#remainingOf(state, again.get(state.partition)))
      .filter(({ fromOffset, toOffset }) => fromOffset < toOffset)
  }

  /** `again` is the offset of the first match that must be found again. */
  #remainingOf({ partition, from, to, reading }: PartitionState, again: number | undefined): readonly OffsetRange[] {
    if (this.#sign === 1)
      return [{ partition, fromOffset: Math.min(reading?.done ?? from, again ?? Number.POSITIVE_INFINITY), toOffset: to }]
    if (again !== undefined) return [{ partition, fromOffset: from, toOffset: Math.max(to, again + 1) }]
    if (reading === undefined) return [{ partition, fromOffset: from, toOffset: to }]
    return [
      { partition, fromOffset: reading.done, toOffset: reading.to },
      { partition, fromOffset: from, toOffset: reading.from },
    ]
  }

  /** Orders by timestamp, but by offset alone if only one partition is searched. */
  #order(a: SearchPosition, b: SearchPosition): number {
    const byTime = this.#partitions.size === 1 ? 0 : a.timestampMs - b.timestampMs
    return this.#sign * (byTime || a.partition - b.partition || a.offset - b.offset)
  }

  #mayPrecede({ edge }: PartitionState, match: T): boolean {
    return edge === undefined || this.#order(edge, match) < 0
  }

  #adaptSize(): void {
    const nowMs = this.#nowMs()
    const targetMs = Math.min(roundMs.max, Math.max(roundMs.min, (nowMs - this.#beganMs) * roundMs.share))
    const tookMs = this.#startedMs === undefined ? targetMs : nowMs - this.#startedMs
    if (tookMs < targetMs) this.#size *= tookMs < targetMs / 4 ? 4 : 2
    else if (tookMs > targetMs * 4) this.#size = Math.max(slicesMin, Math.floor(this.#size / 2))
    this.#startedMs = nowMs
  }

  #startReading(state: PartitionState): ReadRange {
    // Each border between two windows may cost a part of a batch, so a rest of a few batches is not split.
    const rest = state.to - state.from
    const size = Math.max(this.#size, rest <= unsplitBatchesMax * state.batchOffsets ? rest : state.batchOffsets)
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
  #leaveOutLast(): void {
    this.#waiting.sort((a, b) => this.#order(a, b))
    for (const match of this.#waiting.splice(this.#count - this.#settled)) this.#extend(this.#leftOut, match)
  }

  #extend(offsets: Map<number, number>, { partition, offset }: SearchPosition): void {
    const known = offsets.get(partition)
    if (known === undefined || (offset - known) * this.#sign < 0) offsets.set(partition, offset)
  }
}

interface BatchFacts {
  readonly lastOffsetDelta: number
  readonly baseTimestampMs: number
  readonly maxTimestampMs: number
}

const isOpen = ({ from, to }: PartitionState): boolean => from < to
