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

/** Yields the batches from a position, which must be the start of a batch. Pauses regularly so as not to block the event loop. */
export async function* scanSpans(segment: SegmentFile, from: number, signal: AbortSignal): AsyncGenerator<BatchSpan> {
  const pause = createYielder(signal)
  for (const span of readBatchHeaders(segment, from)) {
    yield span
    await pause()
  }
}

/**
 * Reads batches of the first segment, starting with the one that contains the byte `at`. The following segments are only searched for
 * aborts.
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
    if (span.position + span.sizeBytes <= at) continue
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

/** Verifies the checksums of the first batches, so that damage is visible before a batch is opened. */
function toCheckedViews(segment: SegmentFile, spans: readonly BatchSpan[]): BatchView[] {
  const first = spans[0]
  const last = spans.at(-1)
  if (first === undefined || last === undefined) return []
  const start = first.position
  const bytes = bytesAt(segment.path, start, Math.min(checkedBytesMax, last.position + last.sizeBytes - start))
  return spans.map(span => {
    if (span.old !== undefined) return oldBatchView(segment, span)
    const view = batchView(span)
    const from = span.position - start
    const to = span.position + span.sizeBytes - start
    if (span.header === undefined || to > bytes.length) return view
    if (batchSizeBytes(bytes, from) > span.sizeBytes) return { ...view, problem: 'the file ends before the batch does' }
    if (!batchCrcIsValid(bytes, from, crc32c)) return { ...view, problem: 'the checksum does not match the content' }
    const outcome = readMarkerOutcome(bytes, from)
    return outcome === undefined ? view : { ...view, outcome }
  })
}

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

/** Converts a span for display. The argument 0 is the position of the batch within the `header` bytes. */
export function batchView({ position, sizeBytes, firstOffset, lastOffset, header, problem }: BatchSpan): BatchView {
  return {
    position,
    sizeBytes,
    baseOffset: firstOffset,
    lastOffset,
    ...(header === undefined ? { problem: problem ?? 'these bytes are not a batch' } : {}),
    header:
      header === undefined
        ? null
        : {
            codec: batchCompression(header, 0) ?? 'unknown',
            recordCount: batchRecordCount(header, 0),
            maxTimestampMs: batchMaxTimestamp(header, 0),
            producerId: batchProducerId(header, 0),
            isTransactional: batchIsTransactional(header, 0),
            isControl: batchIsControl(header, 0),
          },
  }
}

/** A transaction can end in a later segment than its records. At most this many segments are searched for its end. */
const segmentsReadMax = 50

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
