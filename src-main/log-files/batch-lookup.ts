// Finds a batch in the segment files of a partition, by offset or by timestamp, and reads it. Like a broker, it starts at an entry of the
// segment's sparse index, and then scans the batch headers. The files may be damaged, so an index entry is validated before it is used.
// A span is a range of bytes in a segment file: a batch, messages in a format from before Kafka 0.11, or damaged bytes. Only a batch has a
// `header`. `readBatchHeaders` lists the spans from a position on, and `asBatches` converts a span's bytes to batches, skipping damaged
// ones.
import { closeSync, openSync, readSync } from 'node:fs'
import { batchMaxTimestamp } from '../../broker-core/kafka/records/batch-header.ts'
import type { TimeEntry } from '../contract/views/storage.ts'
import { asBatches, type BatchSpan, readBatchHeaders, fileSizeOf, getMaxTimestamp, type SegmentFile } from './batch-spans.ts'
import {
  findLastValidEntry,
  type IndexEntries,
  isValidTimeEntry,
  offsetEntries,
  searchEntries,
  timeEntries,
} from './index-files.ts'

const batchBytesMax = 104_857_600
/** How many damaged bytes are returned at most. */
const damagedBytesMax = 1_048_576
/** Kafka's value for a missing timestamp. Damaged bytes have it too. */
const noTimestamp = -1

interface SegmentSpan {
  readonly segment: SegmentFile
  readonly span: BatchSpan
}

/** An entry of a segment's offset index, from which a scan starts. */
export interface IndexPosition {
  /** The number of entries in the index. */
  readonly entries: number
  /** Starts at 1. 0 means that no entry is before the offset, so that reading starts with the segment. */
  readonly entry: number
  readonly offset: number
  readonly position: number
}

/** Returns the last valid entry of the offset index at or before the offset. */
export function findIndexEntry(segment: SegmentFile, offset: number): IndexPosition {
  const entries = offsetEntries(segment)
  return { entries: entries.count, ...findLastValidEntry(segment, entries, it => it.offset <= offset).used }
}

/** Lists the segments from the one that contains the offset, or all of them if the offset is before the first one. */
export function listSegmentsFrom(segments: readonly SegmentFile[], offset: number): SegmentFile[] {
  const firstIndex = segments.findLastIndex(segment => segment.baseOffset <= offset)
  return segments.slice(Math.max(0, firstIndex))
}

/** Finds the span that contains the offset, or else the next one. */
export function findSpanAtOffset(segments: readonly SegmentFile[], offset: number): SegmentSpan | undefined {
  for (const segment of listSegmentsFrom(segments, offset))
    for (const span of readBatchHeaders(segment, findIndexEntry(segment, offset).position))
      if (span.lastOffset >= offset) return { segment, span }
  return undefined
}

/** Finds the first intact batch that has a record at or after the time. */
export function findBatchAtTime(segments: readonly SegmentFile[], timestampMs: number): Uint8Array | undefined {
  for (const segment of segments) {
    const timeIndex = timeEntries(segment)
    const isClosed = segment !== segments.at(-1)
    if (isClosed && endsBefore(segment, timeIndex, timestampMs)) continue
    const batch = scanForTime(segment, findScanStart(segment, timeIndex, timestampMs), timestampMs)
    if (batch !== undefined) return batch
  }
  return undefined
}

/** Whether all records of a closed segment are older than the time. The last entry of its time index has its largest timestamp. */
function endsBefore(segment: SegmentFile, timeIndex: IndexEntries<TimeEntry>, timestampMs: number): boolean {
  if (timeIndex.count === 0) return false
  const lastEntry = timeIndex.at(timeIndex.count - 1)
  return lastEntry.timestampMs < timestampMs && isValid(segment, lastEntry)
}

/** Returns the position for the last index entry that is older than the time. Without a valid one, returns the start of the segment. */
function findScanStart(segment: SegmentFile, timeIndex: IndexEntries<TimeEntry>, timestampMs: number): number {
  const { found: olderEntryCount } = searchEntries(timeIndex.count, index => timeIndex.at(index).timestampMs < timestampMs)
  if (olderEntryCount === 0) return 0
  const lastOlderEntry = timeIndex.at(olderEntryCount - 1)
  return isValid(segment, lastOlderEntry) ? findIndexEntry(segment, lastOlderEntry.offset).position : 0
}

const isValid = (segment: SegmentFile, entry: TimeEntry): boolean =>
  isValidTimeEntry(segment, entry, findIndexEntry(segment, entry.offset).position)

function scanForTime(segment: SegmentFile, startPosition: number, timestampMs: number): Uint8Array | undefined {
  for (const span of readBatchHeaders(segment, startPosition)) {
    if (getMaxTimestamp(span) < timestampMs) continue
    const batch = readIntactBatches({ segment, span }).find(it => batchMaxTimestamp(it, 0) >= timestampMs)
    if (batch !== undefined) return batch
  }
  return undefined
}

/** Finds the intact batch with the highest timestamp. */
export function findNewestBatch(
  listSegments: () => readonly SegmentFile[],
): { readonly batch: Uint8Array; readonly timestampMs: number } | undefined {
  // The newest span is found by headers alone. If its records turn out to be damaged, it is excluded, and the search is repeated.
  const damagedSpans = new Set<string>()
  for (;;) {
    const newestSpan = findNewestSpan(listSegments(), damagedSpans)
    if (newestSpan === undefined) return undefined
    const { timestampMs } = newestSpan
    const batch = readIntactBatches(newestSpan).find(it => batchMaxTimestamp(it, 0) === timestampMs)
    if (batch !== undefined) return { batch, timestampMs }
    damagedSpans.add(toSpanKey(newestSpan))
  }
}

type TimedSpan = SegmentSpan & { readonly timestampMs: number }

function findNewestSpan(segments: readonly SegmentFile[], damagedSpans: ReadonlySet<string>): TimedSpan | undefined {
  let newestSpan: TimedSpan | undefined
  for (const segment of segments)
    for (const span of readBatchHeaders(segment, 0)) {
      const timestampMs = getMaxTimestamp(span)
      const isNewer = timestampMs > (newestSpan?.timestampMs ?? noTimestamp)
      if (!isNewer || damagedSpans.has(toSpanKey({ segment, span }))) continue
      newestSpan = { segment, span, timestampMs }
    }
  return newestSpan
}

const toSpanKey = ({ segment, span }: SegmentSpan): string => `${segment.path} ${span.position}`

const readIntactBatches = (found: SegmentSpan): Uint8Array[] => asBatches(readFromSpan(found, /* bytesMax */ 0), found.span)

/** Reads the span even if it is larger than `bytesMax`. If it is smaller, continues in the same segment up to a total of `bytesMax`. */
export function readFromSpan({ segment, span }: SegmentSpan, bytesMax: number): Uint8Array {
  const isBatch = span.header !== undefined
  const spanBytes = Math.min(span.sizeBytes, isBatch ? batchBytesMax : damagedBytesMax)
  const wantedBytes = Math.max(spanBytes, bytesMax)
  const bytesLeftInFile = fileSizeOf(segment.path) - span.position
  const length = Math.min(wantedBytes, bytesLeftInFile)
  const bytes = new Uint8Array(length)
  const file = openSync(segment.path, 'r')
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, span.position))
  } finally {
    closeSync(file)
  }
}
