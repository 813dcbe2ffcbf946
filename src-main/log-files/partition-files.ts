import { closeSync, openSync, readFileSync, readSync } from 'node:fs'
import { batchLastOffset, batchMaxTimestamp } from '../../broker-core/kafka/records/batch-header.ts'
import { decodeTransactionIndex } from '../../broker-core/broker/storage/segments/transaction-index.ts'
import {
  batchSpans,
  fileSizeOf,
  type BatchSpan,
  type SegmentFile,
  asBatches,
  newestMsOf,
  readValidBatches,
} from './batch-spans.ts'
import { offsetEntries, searchEntries, timeEntries, isValidTimeEntry, findLastValidEntry } from './index-files.ts'
import type { TimeEntry } from '../contract/views/storage.ts'
import { listSegments, segmentStats } from './segment-list.ts'

const batchBytesMax = 104_857_600
/** How many damaged bytes are returned at most. */
const damagedBytesMax = 1_048_576

/** The files of one partition, read-only. A broker may be writing them at the same time. */
export interface PartitionFiles {
  readonly directory: string
  startOffset(): number
  /** The offset after the last batch on disk, even if that is incomplete. */
  endOffset(): number
  sizeBytes(): number
  /**
   * Reads from the batch that contains `offset`: at least that batch, otherwise up to `bytesMax`, damaged or not. Empty at the
   * end of the log.
   */
  read(offset: number, bytesMax: number): Uint8Array
  /** Finds the batch that contains the offset and how the index leads to it; undefined if there is none. */
  locate(offset: number): BatchPosition | undefined
  /** Finds the batch with the first record at or after the time. The caller has to find the record in it. */
  batchAt(timestampMs: number): Uint8Array | undefined
  /** The batch with the newest timestamp; undefined without records. */
  newest(): { readonly batch: Uint8Array; readonly timestampMs: number } | undefined
  /** Yields the valid batches, starting with the one that contains `offset`. Each buffer is only usable until the next is read. */
  batches(offset: number): Generator<Uint8Array>
  aborted(from: number, to: number): readonly { readonly producerId: number; readonly firstOffset: number }[]
}

/** The position of a batch, found as a broker would: through the index, then header by header. */
export interface BatchPosition {
  readonly segmentPath: string
  readonly segmentBytes: number
  readonly isLastSegment: boolean
  readonly segmentCount: number
  readonly position: number
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  readonly index: IndexPosition
  /** The number of headers that were read after the index entry, including that of the batch. */
  readonly scannedBatches: number
}

/** The entry of the offset index that was used. */
interface IndexPosition {
  readonly entries: number
  /** Starts at 1. 0 means that no entry is before the offset, so that reading starts with the segment. */
  readonly entry: number
  readonly offset: number
  readonly position: number
}

interface FoundBatch {
  readonly segment: SegmentFile
  readonly span: BatchSpan
}

export function partitionFiles(directory: string, logStartOffset: () => number | undefined): PartitionFiles {
  const segments = () => listSegments(directory).segments
  /** Recomputed when the last segment has grown. */
  let knownEnd: { readonly path: string; readonly size: number; readonly end: number } | undefined
  const find = (offset: number): FoundBatch | undefined => {
    const all = segments()
    const first = all.findLastIndex(segment => segment.baseOffset <= offset)
    for (const segment of all.slice(Math.max(0, first)))
      for (const span of batchSpans(segment, indexedPosition(segment, offset).position))
        if (span.lastOffset >= offset) return { segment, span }
    return undefined
  }
  return {
    directory,
    startOffset: () => Math.max(logStartOffset() ?? 0, segments()[0]?.baseOffset ?? 0),
    endOffset() {
      const last = segments().at(-1)
      if (last === undefined) return 0
      const sizeNow = fileSizeOf(last.path)
      if (knownEnd?.path === last.path && knownEnd.size === sizeNow) return knownEnd.end
      let end = last.baseOffset
      for (const { lastOffset } of batchSpans(last, indexedPosition(last, Number.MAX_SAFE_INTEGER).position)) end = lastOffset + 1
      knownEnd = { path: last.path, size: sizeNow, end }
      return end
    },
    sizeBytes: () => segments().reduce((sum, segment) => sum + (segmentStats(segment)?.sizeBytes ?? 0), 0),
    read(offset, bytesMax) {
      const found = find(offset)
      return found === undefined ? new Uint8Array(0) : readFrom(found, bytesMax)
    },
    locate: offset => locate(segments(), offset),
    batchAt(timestampMs) {
      const all = segments()
      for (const [index, segment] of all.entries()) {
        const start = startByTime(segment, timestampMs, index === all.length - 1)
        if (start === undefined) continue
        for (const span of batchSpans(segment, start)) {
          if (newestMsOf(span) < timestampMs) continue
          const batches = asBatches(readFrom({ segment, span }, 0), span)
          const found = batches.find(batch => batchMaxTimestamp(batch, 0) >= timestampMs)
          if (found !== undefined) return found
        }
      }
      return undefined
    },
    newest() {
      const damaged = new Set<string>()
      for (;;) {
        const best = newestSpan(segments(), damaged)
        if (best === undefined) return undefined
        const { timestampMs, span } = best
        const batch = asBatches(readFrom(best, 0), span).find(it => batchMaxTimestamp(it, 0) === timestampMs)
        if (batch !== undefined) return { batch, timestampMs }
        damaged.add(positionOf(best))
      }
    },
    batches: offset => batchesFrom(segments(), offset),
    aborted: (from, to) =>
      segments()
        .flatMap(segment => decodeTransactionIndex(readIfExists(segment.path.replace(/\.log$/, '.txnindex'))))
        .filter(it => it.lastOffset >= from && it.firstOffset < to)
        .map(({ producerId, firstOffset }) => ({ producerId, firstOffset })),
  }
}

const positionOf = ({ segment, span }: FoundBatch): string => `${segment.path} ${span.position}`

function* batchesFrom(segments: readonly SegmentFile[], offset: number): Generator<Uint8Array> {
  const first = segments.findLastIndex(segment => segment.baseOffset <= offset)
  for (const segment of segments.slice(Math.max(0, first)))
    for (const batch of readValidBatches(segment, indexedPosition(segment, offset).position))
      if (batchLastOffset(batch, 0) >= offset) yield batch
}

function newestSpan(
  segments: readonly SegmentFile[],
  damaged: ReadonlySet<string>,
): (FoundBatch & { readonly timestampMs: number }) | undefined {
  let best: (FoundBatch & { readonly timestampMs: number }) | undefined
  for (const segment of segments)
    for (const span of batchSpans(segment, 0)) {
      const timestampMs = newestMsOf(span)
      if (timestampMs <= (best?.timestampMs ?? -1) || damaged.has(positionOf({ segment, span }))) continue
      best = { segment, span, timestampMs }
    }
  return best
}

export function readIfExists(path: string): Uint8Array {
  try {
    return readFileSync(path)
  } catch {
    return new Uint8Array(0)
  }
}

function locate(segments: readonly SegmentFile[], offset: number): BatchPosition | undefined {
  const at = segments.findLastIndex(segment => segment.baseOffset <= offset)
  const segment = segments[at]
  if (segment === undefined) return undefined
  const index = indexedPosition(segment, offset)
  let scannedBatches = 0
  for (const { position, sizeBytes, firstOffset, lastOffset } of batchSpans(segment, index.position)) {
    scannedBatches += 1
    if (lastOffset < offset) continue
    return {
      segmentPath: segment.path,
      segmentBytes: fileSizeOf(segment.path),
      isLastSegment: at === segments.length - 1,
      segmentCount: segments.length,
      position,
      sizeBytes,
      baseOffset: firstOffset,
      lastOffset,
      index,
      scannedBatches,
    }
  }
  return undefined
}

/** The last index entry at or before the offset. */
function indexedPosition(segment: SegmentFile, offset: number): IndexPosition {
  const entries = offsetEntries(segment)
  return { entries: entries.count, ...findLastValidEntry(segment, entries, it => it.offset <= offset).used }
}

/**
 * The position in the segment at which to start looking for a time. Undefined if all records are older, which is only known for a
 * closed segment: the last entry of its index is its largest timestamp.
 */
function startByTime(segment: SegmentFile, timestampMs: number, isActive: boolean): number | undefined {
  const times = timeEntries(segment)
  const isValid = (entry: TimeEntry) => isValidTimeEntry(segment, entry, indexedPosition(segment, entry.offset).position)
  const newest = times.count === 0 ? undefined : times.at(times.count - 1)
  if (!isActive && newest !== undefined && newest.timestampMs < timestampMs && isValid(newest)) return undefined
  const { found } = searchEntries(times.count, index => times.at(index).timestampMs < timestampMs)
  const before = found === 0 ? undefined : times.at(found - 1)
  return before === undefined || !isValid(before) ? 0 : indexedPosition(segment, before.offset).position
}

/** Reads the batch and what follows it in the same segment. */
function readFrom({ segment, span }: FoundBatch, bytesMax: number): Uint8Array {
  const first = Math.min(span.sizeBytes, span.header === undefined ? damagedBytesMax : batchBytesMax)
  const length = Math.min(Math.max(first, bytesMax), fileSizeOf(segment.path) - span.position)
  const bytes = new Uint8Array(length)
  const file = openSync(segment.path, 'r')
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, span.position))
  } finally {
    closeSync(file)
  }
}
