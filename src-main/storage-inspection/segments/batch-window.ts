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
import { batchSpans, fileSizeOf, type BatchSpan, type SegmentFile } from '../../log-files/batch-spans.ts'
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
  for (const span of batchSpans(segment, from)) {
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
  const offsets = offsetEntries(segment)
  const { used } = findLastValidEntry(segment, offsets, it => it.position <= at)
  const spans: BatchSpan[] = []
  for await (const span of scanSpans(segment, used.position, signal)) {
    if (span.position + span.sizeBytes <= at) continue
    spans.push(span)
    if (spans.length === count) break
  }
  const batches = withAborted(checkedBatches(segment, spans), [segment, ...following])
  const first = batches[0]
  const last = batches.at(-1)
  const isInside = (offset: number) => first !== undefined && offset >= first.baseOffset && offset <= (last?.lastOffset ?? -1)
  return {
    segmentBytes: fileSizeOf(segment.path),
    batches,
    offsetEntries: entriesFrom(offsets, isInside, first?.baseOffset ?? 0),
    timeEntries: entriesFrom(timeEntries(segment), isInside, first?.baseOffset ?? 0),
  }
}

/** Verifies the checksums of the first batches, so that damage is visible before a batch is opened. */
function checkedBatches(segment: SegmentFile, spans: readonly BatchSpan[]): BatchView[] {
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
    const outcome = markerOutcome(bytes, from)
    return outcome === undefined ? view : { ...view, outcome }
  })
}

function entriesFrom<Entry extends { readonly offset: number }>(
  entries: IndexEntries<Entry>,
  isInside: (offset: number) => boolean,
  firstOffset: number,
): Entry[] {
  const inside: Entry[] = []
  const { found } = searchEntries(entries.count, index => entries.at(index).offset < firstOffset)
  for (let index = found; index < entries.count && isInside(entries.at(index).offset); index += 1) inside.push(entries.at(index))
  return inside
}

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

/** What a marker does, or undefined for other batches. The batch must be complete, with a valid checksum. */
function markerOutcome(bytes: Uint8Array, at: number): BatchView['outcome'] {
  try {
    const marker = transactionMarkerIn(bytes, at, nodeCompression)
    return marker && (marker.isAbort ? 'aborted' : 'committed')
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return undefined
    throw error
  }
}

/** Marks the batches of aborted transactions. `segments` begins with the one that contains the batches. */
function withAborted(batches: readonly BatchView[], segments: readonly SegmentFile[]): readonly BatchView[] {
  const inTransactions = batches.filter(({ header }) => header?.isTransactional === true && !header.isControl)
  const first = inTransactions[0]
  const last = inTransactions.at(-1)
  if (first === undefined || last === undefined) return batches
  const aborted = abortedOverlapping(
    transactionIndexes(segments.slice(0, segmentsReadMax)),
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

function* transactionIndexes(segments: readonly SegmentFile[]) {
  for (const { path } of segments) yield decodeTransactionIndex(readIfExists(path.replace(/\.log$/, '.txnindex')))
}
