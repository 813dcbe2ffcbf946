// Repeats a broker's search for an offset or a timestamp on the log files, and records each step, so that the UI can show how it works.
// A span is one part of a segment file: a batch, messages in a format from before Kafka 0.11 (`old`), or damaged bytes.
import { createYielder } from '../../base/scheduling/async.ts'
import type { SeekExplanation, SeekTarget, StoredRecord } from '../../contract/views/storage.ts'
import { type BatchSpan, type SegmentFile, getMaxTimestamp } from '../../log-files/batch-spans.ts'
import { offsetEntries, searchEntries, timeEntries, isValidTimeEntry, findLastValidEntry } from '../../log-files/index-files.ts'
import { batchView, scanSpans } from './batch-window.ts'
import { newestTimeMs } from './stored-segments.ts'
import { oldBatchView, oldRecords } from './old-batch.ts'
import { visitRecords } from './stored-batch.ts'

const nothingFound: SeekExplanation = {
  segmentCount: 0,
  segment: null,
  furtherSegments: 0,
  timeIndex: null,
  offsetIndex: null,
  scannedBytes: 0,
  scannedBatches: 0,
  batch: null,
  record: null,
  problem: null,
}

/** Finds an offset or a time as a broker does: segment, index, batch headers, record. */
export async function explainSeek(
  segments: readonly SegmentFile[],
  to: SeekTarget,
  signal: AbortSignal,
): Promise<SeekExplanation> {
  const firstIndex =
    'offset' in to ? Math.max(0, findSegmentByOffset(segments, to.offset)) : await findSegmentByTime(segments, to.timestampMs)
  let explanation = { ...nothingFound, segmentCount: segments.length }
  // If compaction has removed the end of the first candidate, the record is in a later segment.
  for (const [index, segment] of segments.slice(firstIndex).entries()) {
    const start = findStart(segment, to)
    explanation = { ...explanation, ...start, segment: segment.baseOffset, furtherSegments: index }
    const { scannedBytes, scannedBatches, ...found } = await scanSegment(segment, to, start.offsetIndex.position, signal)
    explanation = {
      ...explanation,
      ...found,
      // If no later segment has a match, the record may be in the data that could not be read.
      problem: found.problem ?? (found.record === null ? explanation.problem : null),
      scannedBytes: explanation.scannedBytes + scannedBytes,
      scannedBatches: explanation.scannedBatches + scannedBatches,
    }
    if (isSearchOver(explanation, to)) return explanation
  }
  return explanation
}

/** Unreadable data ends the search for an offset, which must be in that data. The search for a timestamp continues after it. */
const isSearchOver = ({ record, problem }: Pick<SeekExplanation, 'record' | 'problem'>, to: SeekTarget): boolean =>
  record !== null || (problem !== null && 'offset' in to)

/** Returns the index of the last segment that starts at or before the offset, or -1 if there is none. */
const findSegmentByOffset = (segments: readonly SegmentFile[], offset: number): number =>
  searchEntries(segments.length, index => (segments[index]?.baseOffset ?? 0) <= offset).found - 1

/**
 * Returns the index of the first segment whose largest timestamp is not before the target, or else that of the last segment.
 * Timestamps need not ascend from segment to segment, so brokers check one segment after the other.
 */
async function findSegmentByTime(segments: readonly SegmentFile[], timestampMs: number): Promise<number> {
  const yieldToEventLoop = createYielder()
  for (const [index, segment] of segments.entries()) {
    if (segment.nextOffset === undefined) return index
    if ((newestTimeMs(segment) ?? timestampMs) >= timestampMs) return index
    await yieldToEventLoop()
  }
  return Math.max(0, segments.length - 1)
}

type Start = Pick<SeekExplanation, 'timeIndex'> & { readonly offsetIndex: NonNullable<SeekExplanation['offsetIndex']> }

/**
 * Finds where reading starts. The time index names an offset, which the offset index turns into a position. A damaged time index entry
 * could lead past the record, so reading then starts at the beginning of the segment.
 */
function findStart(segment: SegmentFile, to: SeekTarget): Start {
  if ('offset' in to) return { timeIndex: null, offsetIndex: searchOffsetIndex(segment, to.offset) }
  const { count, at: readEntry } = timeEntries(segment)
  const { found: earlierCount, comparisons } = searchEntries(count, index => readEntry(index).timestampMs < to.timestampMs)
  const segmentStart = { entry: 0, timestampMs: 0, offset: segment.baseOffset }
  const lastEarlierEntry = earlierCount === 0 ? segmentStart : readEntry(earlierCount - 1)
  const offsetIndex = searchOffsetIndex(segment, lastEarlierEntry.offset)
  if (earlierCount === 0 || isValidTimeEntry(segment, lastEarlierEntry, offsetIndex.position))
    return { timeIndex: { count, comparisons, ...lastEarlierEntry }, offsetIndex }
  return {
    timeIndex: { count, comparisons, ...segmentStart, isDamaged: true },
    offsetIndex: searchOffsetIndex(segment, segmentStart.offset),
  }
}

function searchOffsetIndex(segment: SegmentFile, target: number): Start['offsetIndex'] {
  const offsets = offsetEntries(segment)
  const { used: usedEntry, comparisons, isDamaged } = findLastValidEntry(segment, offsets, it => it.offset <= target)
  return { count: offsets.count, comparisons, ...usedEntry, ...(isDamaged ? { isDamaged } : {}) }
}

type Scan = Pick<SeekExplanation, 'scannedBytes' | 'scannedBatches' | 'batch' | 'record' | 'problem'>

/** Reads batch headers until the right batch is found, then its records one by one. */
async function scanSegment(segment: SegmentFile, to: SeekTarget, from: number, signal: AbortSignal): Promise<Scan> {
  let scannedBatches = 0
  let scanEnd = from
  let lastProblem: string | null = null
  for await (const span of scanSpans(segment, from, signal)) {
    scannedBatches += 1
    scanEnd = span.position + span.sizeBytes
    if (!mayContainTarget(span, to)) continue
    const { record, problem } = findFirstRecord(segment, span, to)
    if (isSearchOver({ record, problem }, to))
      return { scannedBytes: span.position - from, scannedBatches, batch: describeBatch(segment, span), record, problem }
    lastProblem = problem ?? lastProblem
  }
  return { scannedBytes: scanEnd - from, scannedBatches, record: null, batch: null, problem: lastProblem }
}

const describeBatch = (segment: SegmentFile, span: BatchSpan) =>
  span.old === undefined ? batchView(span) : oldBatchView(segment, span)

const mayContainTarget = (span: BatchSpan, to: SeekTarget): boolean =>
  'offset' in to ? span.lastOffset >= to.offset : getMaxTimestamp(span) >= to.timestampMs

/** Returns the span's first record at or after the target. `problem` says why its records could not be read. */
function findFirstRecord(
  segment: SegmentFile,
  span: BatchSpan,
  to: SeekTarget,
): { readonly record: StoredRecord | null; readonly problem: string | null } {
  const isBefore = (record: StoredRecord) => ('offset' in to ? record.offset < to.offset : record.timestampMs < to.timestampMs)
  if (span.old !== undefined) {
    const { records, problem } = oldRecords(segment, span)
    const record = records.find(it => !isBefore(it)) ?? null
    return { record, problem: record === null ? problem : null }
  }
  if (span.header === undefined) return { record: null, problem: span.problem ?? 'these bytes are not a batch' }
  let found: StoredRecord | null = null
  // The visit continues while the callback returns true.
  const problem = visitRecords(segment, span.position, record => {
    if (isBefore(record)) return true
    found = record
    return false
  })
  return { record: found, problem }
}
