// Reads one partition record by record, forward or backward. A page of the record list merges one cursor per partition by timestamp.
// A cursor buffers records and fetches only on request: call `fill` until `isReady`, then look at `head` and remove it with `take`.
// A batch that cannot be decoded appears as one placeholder record, which covers all of the batch's offsets.
import type { LogRecord } from '../../formats/log-record.ts'
import { chooseNextWidth, readOffsetWindow } from './offset-window.ts'
import type { PartitionSource, ReadLimits } from './partition-source.ts'
import { sortKeyAt, lookAhead } from '../../shared/fields/view-order.ts'

export interface PartitionCursor {
  readonly partition: number
  /** The next record in the cursor's direction; undefined when `fill` is needed or the cursor is exhausted. */
  head(): LogRecord | undefined
  /**
   * The sort key of the head record: its timestamp, negated when reading backward. A merge takes the record with the lowest key first.
   * If the next few records (`lookAhead`) show that the timestamp is an outlier, one of their timestamps is used instead.
   */
  due(): number
  /** Removes and returns the head record. */
  take(): LogRecord
  /** Whether enough records are buffered to compute `due`. If not, call `fill`. */
  isReady(): boolean
  /** Fetches once more: at most `bytesMax`, or one batch. */
  fill(limits: ReadLimits): Promise<void>
  /** True when there are no more records in this direction at present. */
  isExhausted(): boolean
  /** The offset that separates the records already taken from the remaining ones. */
  cut(): number
  /** Bounds as of the last read. */
  readonly bounds: PartitionBounds
}

export interface PartitionBounds {
  readonly startOffset: number
  readonly endOffset: number
}

export interface CursorOptions {
  readonly partition: number
  readonly source: PartitionSource
  readonly bounds: PartitionBounds
  /** Selects the records to show; control records, for example, may be hidden. */
  readonly include: (record: LogRecord) => boolean
  /** Limits the first fetch of each backward window. In the middle of a log, a fetch returns as much as it may, far past the window. */
  readonly firstBytesMax?: number | undefined
}

/** Most pages need little data, so the first fetch is small. Each further fetch of a cursor may be four times as large. */
const firstReadBytes = 32_768
/** The signs with which `sortKeyAt` multiplies timestamps. */
const forwardSign = 1
const backwardSign = -1

/** Reads forward from `from` (inclusive). The first fetch decodes at most `firstWidth` records, since one batch may have thousands. */
export function forwardCursor(options: CursorOptions, from: number, firstWidth = Number.POSITIVE_INFINITY): PartitionCursor {
  let bounds = options.bounds
  let buffered: LogRecord[] = []
  let headIndex = 0
  let fetchOffset = Math.max(from, bounds.startOffset)
  let isAtEnd = false
  let hasTaken = false
  let fetchSizeFactor = 1
  let sortKey: number | undefined
  return {
    partition: options.partition,
    head: () => buffered[headIndex],
    due: () => (sortKey ??= sortKeyAt(buffered, headIndex, forwardSign)),
    take() {
      sortKey = undefined
      hasTaken = true
      headIndex += 1
      return buffered[headIndex - 1] as LogRecord
    },
    isReady: () => isAtEnd || buffered.length - headIndex > lookAhead,
    async fill(limits) {
      if (isAtEnd) return
      const bytesMax = Math.min(limits.bytesMax, firstReadBytes * fetchSizeFactor)
      const recordsMax = firstWidth * fetchSizeFactor
      fetchSizeFactor *= 4
      const result = await options.source.read(options.partition, fetchOffset, { ...limits, bytesMax, recordsMax })
      // Each result also has the partition's current start and end offset.
      bounds = result
      // A placeholder for a damaged batch can begin before the requested offset. It is moved up, so that the cursor never goes back.
      const read = result.records.map(record => (record.offset < fetchOffset ? { ...record, offset: fetchOffset } : record))
      buffered = [...buffered.slice(headIndex), ...read.filter(options.include)]
      headIndex = 0
      sortKey = undefined
      // Retention may have moved the start past this cursor.
      const nextFetchOffset = Math.max(result.nextOffset, result.startOffset)
      isAtEnd = nextFetchOffset === fetchOffset || nextFetchOffset >= result.endOffset
      fetchOffset = nextFetchOffset
    },
    isExhausted: () => isAtEnd && headIndex >= buffered.length,
    cut() {
      const head = buffered[headIndex]
      if (head === undefined) return fetchOffset
      // Hidden records may precede the head. They only count as passed once a record has been taken.
      return hasTaken ? head.offset : from
    },
    get bounds() {
      return bounds
    },
  }
}

/**
 * Reads backward from `before` (exclusive). Kafka can only fetch forward, so each `fill` reads a window of offsets [low, high), and the
 * cursor returns its records in reverse. The first window has `firstWidth` offsets, and later ones adapt to the size of the records.
 */
export function backwardCursor(options: CursorOptions, before: number, firstWidth: number): PartitionCursor {
  const { partition, source, include, firstBytesMax } = options
  let bounds = options.bounds
  let buffered: LogRecord[] = []
  let high = Math.min(before, bounds.endOffset)
  let cutOffset = before
  let width = Math.max(1, firstWidth)
  let sortKey: number | undefined
  const isAtStart = (): boolean => high <= bounds.startOffset
  const isExhausted = (): boolean => buffered.length === 0 && isAtStart()
  return {
    partition,
    head: () => buffered.at(-1),
    due: () => (sortKey ??= sortKeyAt(buffered, buffered.length - 1, backwardSign)),
    take() {
      sortKey = undefined
      const record = buffered.pop() as LogRecord
      cutOffset = record.offset
      return record
    },
    isReady: () => isAtStart() || buffered.length > lookAhead,
    async fill(limits) {
      if (isAtStart()) return
      const low = Math.max(bounds.startOffset, high - width)
      const window = await readOffsetWindow(source, partition, { low, high }, { ...limits, firstBytesMax })
      bounds = window.bounds
      if (window.kind === 'too-wide') {
        width = window.narrowerWidth
        return
      }
      buffered = [...window.records.filter(include), ...buffered]
      sortKey = undefined
      // The placeholder for a damaged batch may begin before the window. The next window then ends there, so that it is not shown twice.
      const lowestOffsetRead = Math.min(low, window.records[0]?.offset ?? low)
      high = Math.max(lowestOffsetRead, bounds.startOffset)
      width = chooseNextWidth(width, window, limits.bytesMax)
    },
    isExhausted,
    // Once nothing is left, any hidden records at the start of the log count as passed too.
    cut: () => (isExhausted() ? Math.min(cutOffset, bounds.startOffset) : cutOffset),
    get bounds() {
      return bounds
    },
  }
}

/** Wraps a cursor so that it reports its first read error and then acts as exhausted, which lets the other partitions be shown. */
export function tolerantCursor(cursor: PartitionCursor, onError?: (partition: number, error: unknown) => void): PartitionCursor {
  let isBroken = false
  return {
    ...cursor,
    async fill(limits) {
      try {
        await cursor.fill(limits)
      } catch (error) {
        limits.signal.throwIfAborted()
        isBroken = true
        onError?.(cursor.partition, error)
      }
    },
    isReady: () => isBroken || cursor.isReady(),
    isExhausted: () => (isBroken && cursor.head() === undefined) || cursor.isExhausted(),
    // Spreading `cursor` has only copied the current value of this getter.
    get bounds() {
      return cursor.bounds
    },
  }
}
