// Reads a window of a segment file for the storage inspector: a few consecutive batches, and the index entries that point into them.
// A span is a range of bytes in the file that holds one batch, or damaged data. A span without a `header` is damaged, or has messages
// in a format from before Kafka 0.11 (`old`).
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import {
  batchCompression,
  batchCrcIsValid,
  batchIsControl,
  batchIsTransactional,
  batchMaxTimestamp,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import type { BatchView, BatchWindow } from '../../contract/views/storage.ts'
import { readBatchHeaders, fileSizeOf, type BatchSpan, type SegmentFile } from '../../log-files/batch-spans.ts'
import { findLastValidEntry, offsetEntries, searchEntries, timeEntries, type IndexEntries } from '../../log-files/index-files.ts'
import { readIfExists } from '../../log-files/partition-files.ts'
import { oldBatchView } from './old-batch.ts'
import { bytesAt } from './stored-batch.ts'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { CorruptRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import { transactionMarkerIn } from '../../../broker-core/broker/storage/producers/log-producers.ts'
import { abortedOverlapping, decodeTransactionIndex } from '../../../broker-core/broker/storage/segments/transaction-index.ts'

/** At most this many bytes of a window are checksummed. */
const checkedBytesMax = 4_194_304
/** The transaction indexes of at most this many segments are searched for aborted transactions. */
const segmentsReadMax = 50

/** Yields the batches from a position, which must be the start of a batch. Pauses regularly so as not to block the event loop. */
export async function* scanSpans(segment: SegmentFile, from: number, signal: AbortSignal): AsyncGenerator<BatchSpan> {
  const pause = createYielder(signal)
  for (const span of readBatchHeaders(segment, from)) {
    yield span
    await pause()
  }
}

/**
 * Reads up to `count` batches of the first segment, starting with the one that contains the byte `at`. The following segments are needed
 * only to find out which transactions were aborted, because a transaction can end in a later segment than its records.
 */
export async function readBatchWindow(
  [segment, ...following]: readonly [SegmentFile, ...SegmentFile[]],
  { at, count }: { readonly at: number; readonly count: number },
  signal: AbortSignal,
): Promise<BatchWindow> {
  const offsetIndex = offsetEntries(segment)
  // The scan starts at the last batch that the offset index lists at or before `at`.
  const { used: startEntry } = findLastValidEntry(segment, offsetIndex, it => it.position <= at)
  const spans: BatchSpan[] = []
  for await (const span of scanSpans(segment, startEntry.position, signal)) {
    const isBeforeWindow = span.position + span.sizeBytes <= at
    if (isBeforeWindow) continue
    spans.push(span)
    if (spans.length === count) break
  }
  const batches = markAborted(toCheckedViews(segment, spans), [segment, ...following])
  const first = batches[0]
  const last = batches.at(-1)
  const isInWindow = (offset: number) => first !== undefined && offset >= first.baseOffset && offset <= (last?.lastOffset ?? -1)
  return {
    segmentBytes: fileSizeOf(segment.path),
    batches,
    offsetEntries: listEntriesInWindow(offsetIndex, isInWindow, first?.baseOffset ?? 0),
    timeEntries: listEntriesInWindow(timeEntries(segment), isInWindow, first?.baseOffset ?? 0),
  }
}

/** Converts the spans for display. Those in the first `checkedBytesMax` bytes are also checked, so that the list already shows damage. */
function toCheckedViews(segment: SegmentFile, spans: readonly BatchSpan[]): BatchView[] {
  const first = spans[0]
  const last = spans.at(-1)
  if (first === undefined || last === undefined) return []
  const windowStart = first.position
  const windowSize = last.position + last.sizeBytes - windowStart
  const checkedBytes = bytesAt(segment.path, windowStart, Math.min(checkedBytesMax, windowSize))
  return spans.map(span => {
    if (span.old !== undefined) return oldBatchView(segment, span)
    const view = batchView(span)
    const at = span.position - windowStart
    const canBeChecked = span.header !== undefined && at + span.sizeBytes <= checkedBytes.length
    return canBeChecked ? { ...view, ...checkBatch(checkedBytes, at, span.sizeBytes) } : view
  })
}

/** Returns the `problem` of a damaged batch, or the `outcome` of a transaction marker. `storedBytes` is the batch's size in the file. */
function checkBatch(bytes: Uint8Array, at: number, storedBytes: number): Pick<BatchView, 'problem' | 'outcome'> {
  const declaredBytes = batchSizeBytes(bytes, at)
  if (declaredBytes > storedBytes) return { problem: 'the file ends before the batch does' }
  if (!batchCrcIsValid(bytes, at, crc32c)) return { problem: 'the checksum does not match the content' }
  const outcome = readMarkerOutcome(bytes, at)
  return outcome === undefined ? {} : { outcome }
}

/** Returns the index entries for the window's offsets. A binary search finds the first one, at or after `firstOffset`. */
function listEntriesInWindow<Entry extends { readonly offset: number }>(
  entries: IndexEntries<Entry>,
  isInWindow: (offset: number) => boolean,
  firstOffset: number,
): Entry[] {
  const windowEntries: Entry[] = []
  const { found: countBeforeWindow } = searchEntries(entries.count, index => entries.at(index).offset < firstOffset)
  for (let index = countBeforeWindow; index < entries.count && isInWindow(entries.at(index).offset); index += 1)
    windowEntries.push(entries.at(index))
  return windowEntries
}

/** Converts a span for display, without checking its content. */
export function batchView({ position, sizeBytes, firstOffset, lastOffset, header, problem }: BatchSpan): BatchView {
  return {
    position,
    sizeBytes,
    baseOffset: firstOffset,
    lastOffset,
    ...(header === undefined ? { problem: problem ?? 'these bytes are not a batch' } : {}),
    header: header === undefined ? null : toHeaderView(header),
  }
}

/** The argument 0 is the position of the batch within the `header` bytes. */
const toHeaderView = (header: Uint8Array): BatchView['header'] => ({
  codec: batchCompression(header, 0) ?? 'unknown',
  recordCount: batchRecordCount(header, 0),
  maxTimestampMs: batchMaxTimestamp(header, 0),
  producerId: batchProducerId(header, 0),
  isTransactional: batchIsTransactional(header, 0),
  isControl: batchIsControl(header, 0),
})

/** Returns a transaction marker's outcome, or undefined for other batches. The batch must be complete, with a valid checksum. */
function readMarkerOutcome(bytes: Uint8Array, at: number): BatchView['outcome'] {
  try {
    const marker = transactionMarkerIn(bytes, at, nodeCompression)
    return marker && (marker.isAbort ? 'aborted' : 'committed')
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return undefined
    throw error
  }
}

/** Marks the batches of aborted transactions. `segments` begins with the one that contains the batches. */
function markAborted(batches: readonly BatchView[], segments: readonly SegmentFile[]): readonly BatchView[] {
  const transactionalBatches = batches.filter(({ header }) => header?.isTransactional === true && !header.isControl)
  const first = transactionalBatches[0]
  const last = transactionalBatches.at(-1)
  if (first === undefined || last === undefined) return batches
  const aborted = abortedOverlapping(
    readTransactionIndexes(segments.slice(0, segmentsReadMax)),
    first.baseOffset,
    last.lastOffset + 1,
  )
  if (aborted.length === 0) return batches
  return batches.map(batch => {
    const { header, baseOffset, lastOffset } = batch
    if (header?.isTransactional !== true || header.isControl) return batch
    const isAborted = aborted.some(
      it => it.producerId === header.producerId && it.firstOffset <= baseOffset && it.lastOffset >= lastOffset,
    )
    return isAborted ? { ...batch, outcome: 'aborted' } : batch
  })
}

function* readTransactionIndexes(segments: readonly SegmentFile[]) {
  for (const { path } of segments) yield decodeTransactionIndex(readIfExists(path.replace(/\.log$/, '.txnindex')))
}
