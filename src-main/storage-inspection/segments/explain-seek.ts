import { createYielder } from '../../base/scheduling/async.ts'
import type { SeekExplanation, SeekTarget, StoredRecord } from '../../contract/views/storage.ts'
import { type BatchSpan, type SegmentFile, newestMsOf } from '../../log-files/batch-spans.ts'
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
  const first = 'offset' in to ? Math.max(0, segmentByOffset(segments, to.offset)) : await segmentByTime(segments, to.timestampMs)
  let explained = { ...nothingFound, segmentCount: segments.length }
  for (const [index, segment] of segments.slice(first).entries()) {
    const start = startIn(segment, to)
    explained = { ...explained, ...start, segment: segment.baseOffset, furtherSegments: index }
    const { scannedBytes, scannedBatches, ...found } = await scan(segment, to, start.offsetIndex.position, signal)
    explained = {
      ...explained,
      ...found,
      scannedBytes: explained.scannedBytes + scannedBytes,
      scannedBatches: explained.scannedBatches + scannedBatches,
    }
    if (explained.record !== null || (explained.problem !== null && 'offset' in to)) return explained
  }
  return explained
}

const segmentByOffset = (segments: readonly SegmentFile[], offset: number): number =>
  searchEntries(segments.length, index => (segments[index]?.baseOffset ?? 0) <= offset).found - 1

/**
 * The first segment whose largest timestamp is not before the target. Timestamps need not ascend from segment to segment, so
 * brokers check one segment after the other.
 */
async function segmentByTime(segments: readonly SegmentFile[], timestampMs: number): Promise<number> {
  const pause = createYielder()
  for (const [index, segment] of segments.entries()) {
    if (segment.nextOffset === undefined) return index
    if ((newestTimeMs(segment) ?? timestampMs) >= timestampMs) return index
    await pause()
  }
  return 0
}

type Start = Pick<SeekExplanation, 'timeIndex'> & { readonly offsetIndex: NonNullable<SeekExplanation['offsetIndex']> }

/**
 * Where reading starts. The time index names an offset, which the offset index turns into a position. An entry that is wrong would
 * lead past the record, so reading then starts earlier.
 */
function startIn(segment: SegmentFile, to: SeekTarget): Start {
  if ('offset' in to) return { timeIndex: null, offsetIndex: searchOffsets(segment, to.offset) }
  const { count, at } = timeEntries(segment)
  const { found, comparisons } = searchEntries(count, index => at(index).timestampMs < to.timestampMs)
  const start = { entry: 0, timestampMs: 0, offset: segment.baseOffset }
  const before = found === 0 ? start : at(found - 1)
  const offsetIndex = searchOffsets(segment, before.offset)
  if (found === 0 || isValidTimeEntry(segment, before, offsetIndex.position))
    return { timeIndex: { count, comparisons, ...before }, offsetIndex }
  return { timeIndex: { count, comparisons, ...start, isDamaged: true }, offsetIndex: searchOffsets(segment, start.offset) }
}

function searchOffsets(segment: SegmentFile, target: number): Start['offsetIndex'] {
  const offsets = offsetEntries(segment)
  const { used, comparisons, isDamaged } = findLastValidEntry(segment, offsets, it => it.offset <= target)
  return { count: offsets.count, comparisons, ...used, ...(isDamaged ? { isDamaged } : {}) }
}

type Scan = Pick<SeekExplanation, 'scannedBytes' | 'scannedBatches' | 'batch' | 'record' | 'problem'>

/** Reads batch headers until the right batch is found, then its records one by one. */
async function scan(segment: SegmentFile, to: SeekTarget, from: number, signal: AbortSignal): Promise<Scan> {
  let scannedBatches = 0
  let scanEnd = from
  let last: Pick<Scan, 'batch' | 'problem'> = { batch: null, problem: null }
  for await (const span of scanSpans(segment, from, signal)) {
    scannedBatches += 1
    scanEnd = span.position + span.sizeBytes
    if (!mayHold(span, to)) continue
    const { record, problem } = firstRecord(segment, span, to)
    const isEnd = record !== null || (problem !== null && 'offset' in to)
    if (isEnd) return { scannedBytes: span.position - from, scannedBatches, batch: viewOf(segment, span), record, problem }
    last = { batch: null, problem: problem ?? last.problem }
  }
  return { scannedBytes: scanEnd - from, scannedBatches, record: null, ...last }
}

const viewOf = (segment: SegmentFile, span: BatchSpan) => (span.old === undefined ? batchView(span) : oldBatchView(segment, span))

const mayHold = (span: BatchSpan, to: SeekTarget): boolean =>
  'offset' in to ? span.lastOffset >= to.offset : newestMsOf(span) >= to.timestampMs

function firstRecord(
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
  const problem = visitRecords(segment, span.position, record => {
    if (isBefore(record)) return true
    found = record
    return false
  })
  return { record: found, problem }
}
