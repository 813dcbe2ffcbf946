import { endOf, type LogRecord } from '../../formats/log-record.ts'
import type { PartitionSource, ReadLimits } from './partition-source.ts'
import { sortKeyAt, lookAhead } from './row-order.ts'

/** Iterates over the records of one partition in one direction. A page merges the cursors of its partitions. */
export interface PartitionCursor {
  readonly partition: number
  /** The next record in the cursor's direction; undefined when `fill` is needed or the cursor is exhausted. */
  head(): LogRecord | undefined
  /**
   * The sort key of the head record. A merge takes the record with the lowest key first. The key is normally the timestamp, negated when
   * reading backward. It is compared with the next `lookAhead` records, so that a single wrong timestamp does not disturb the order.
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
  /** The number of records read so far, including hidden ones. */
  readonly scanned: number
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
}

/** Most pages need little data, so the first fetch is small. Each further fetch of a cursor may be four times as large. */
const firstReadBytes = 32_768
/** The signs with which `sortKeyAt` multiplies timestamps. */
const forwardSign = 1
const backwardSign = -1

/** Reads forward from `from` (inclusive). `firstWidth` estimates how many records will be needed, since a batch may have thousands. */
export function forwardCursor(options: CursorOptions, from: number, firstWidth = Number.POSITIVE_INFINITY): PartitionCursor {
  let bounds = options.bounds
  let buffered: LogRecord[] = []
  let headIndex = 0
  let fetchOffset = Math.max(from, bounds.startOffset)
  let scanned = 0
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
      bounds = result
      scanned += result.records.length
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
      return hasTaken ? head.offset : from
    },
    get bounds() {
      return bounds
    },
    get scanned() {
      return scanned
    },
  }
}

/**
 * Reads backward from `before` (exclusive). Kafka can only fetch forward, so this reads whole windows [low, high) and returns their
 * records in reverse. The window adapts to the data: it is wide if records are small or compacted away, and a single record if they are
 * large.
 */
export function backwardCursor(options: CursorOptions, before: number, firstWidth: number): PartitionCursor {
  const { partition, source, include } = options
  let bounds = options.bounds
  let buffered: LogRecord[] = []
  let high = Math.min(before, bounds.endOffset)
  let cutOffset = before
  let width = Math.max(1, firstWidth)
  let scanned = 0
  let sortKey: number | undefined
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
    isReady: () => high <= bounds.startOffset || buffered.length > lookAhead,
    async fill(limits) {
      if (high <= bounds.startOffset) return
      const low = Math.max(bounds.startOffset, high - width)
      const window = await readWindow(source, partition, { low, high }, limits)
      bounds = window.bounds
      scanned += window.records.length
      if (!window.isWhole) {
        // The window was too large. The next attempt is half as wide as the part that could be read.
        width = Math.max(1, Math.floor((high - low) * 0.5 * (window.covered / (high - low))))
        return
      }
      buffered = [...window.records.filter(include), ...buffered]
      sortKey = undefined
      // The placeholder for a damaged batch may begin before the window. The next window then ends there, so that it is not shown twice.
      high = Math.max(Math.min(low, window.records[0]?.offset ?? low), bounds.startOffset)
      width = chooseNextWidth(width, window, limits.bytesMax)
    },
    isExhausted: () => buffered.length === 0 && high <= bounds.startOffset,
    cut: () => (buffered.length === 0 && high <= bounds.startOffset ? Math.min(cutOffset, bounds.startOffset) : cutOffset),
    get bounds() {
      return bounds
    },
    get scanned() {
      return scanned
    },
  }
}

interface Window {
  readonly records: LogRecord[]
  readonly bounds: PartitionBounds
  readonly bytes: number
  /** False if the byte limit was reached before `high`. The newest records are then missing, so none of the window can be shown yet. */
  readonly isWhole: boolean
  /** The number of offsets that were read, if the window is incomplete. */
  readonly covered: number
}

async function readWindow(
  source: PartitionSource,
  partition: number,
  range: { readonly low: number; readonly high: number },
  limits: ReadLimits,
): Promise<Window> {
  const records: LogRecord[] = []
  let fetchOffset = range.low
  let bytes = 0
  for (;;) {
    const result = await source.read(partition, fetchOffset, { ...limits, recordsMax: range.high - fetchOffset })
    for (const record of result.records) if (record.offset < range.high) records.push(clampDamage(record, range.high))
    bytes += result.bytes
    const hasAdvanced = result.nextOffset > fetchOffset
    fetchOffset = Math.max(result.nextOffset, result.startOffset)
    const bounds = { startOffset: result.startOffset, endOffset: result.endOffset }
    if (fetchOffset >= range.high || !hasAdvanced)
      return { records, bounds, bytes, isWhole: true, covered: fetchOffset - range.low }
    // A window of a single record is read whatever its size.
    const isFull = bytes >= limits.bytesMax || records.length >= windowRecordsMax
    if (isFull && range.high - range.low > 1)
      return { records: [], bounds, bytes, isWhole: false, covered: Math.max(1, fetchOffset - range.low) }
  }
}

/** Limits a window by its records too, because a few compressed bytes can contain millions of them. */
const windowRecordsMax = 65_536

/** Shortens the placeholder for a damaged batch so that it ends before `high`. Other records are returned unchanged. */
const clampDamage = (record: LogRecord, high: number): LogRecord =>
  record.damage === undefined || endOf(record) <= high
    ? record
    : { ...record, damage: { ...record.damage, lastOffset: high - 1 } }

/** Quadruples the window if it was almost empty, and otherwise sizes it to about half of the fetch limit. */
function chooseNextWidth(width: number, window: Window, bytesMax: number): number {
  if (window.records.length * 8 < width) return Math.min(width * 4, Number.MAX_SAFE_INTEGER)
  const bytesPerOffset = Math.max(1, window.bytes / width)
  return Math.min(Math.max(1, Math.floor((bytesMax * 0.5) / bytesPerOffset)), width * 4)
}

/** Wraps a cursor so that it reports its first read error and then acts as exhausted, which lets the other partitions be shown. */
export function tolerantCursor(cursor: PartitionCursor, onError: (partition: number, error: unknown) => void): PartitionCursor {
  let isBroken = false
  return {
    ...cursor,
    async fill(limits) {
      try {
        await cursor.fill(limits)
      } catch (error) {
        limits.signal.throwIfAborted()
        isBroken = true
        onError(cursor.partition, error)
      }
    },
    isReady: () => isBroken || cursor.isReady(),
    isExhausted: () => (isBroken && cursor.head() === undefined) || cursor.isExhausted(),
    get bounds() {
      return cursor.bounds
    },
    get scanned() {
      return cursor.scanned
    },
  }
}
