// Builds the dead-letter records for offsets that a share group has given up on, because they were rejected or reached the delivery
// limit. The *original* is the record at such an offset. Ids such as SH-07 refer to docs/rules.
import { type Compression, CompressionError } from '../../../kafka/env/codec.ts'
import { batchHeaderBytes, batchIsControl, batchLastOffset } from '../../../kafka/records/batch-header.ts'
import { batchesIn } from '../../../kafka/records/batch-iterator.ts'
import { type RecordToWrite, recordSizeBytes } from '../../../kafka/records/batch-writer.ts'
import { CorruptRecords, recordsOf, type RecordView } from '../../../kafka/records/record-reader.ts'
import type { GivenUp } from '../dead-letter-port.ts'

/** The log in which the records were given up. */
export interface SourceLog {
  readonly topic: string
  /** Whole batches from this offset or the next one that is left; none at the end of the log, or if the disk has failed. */
  read(fromOffset: number): { readonly chunks: readonly Uint8Array[]; readonly nextOffset: number }
}

interface PlannedRange extends GivenUp {
  readonly cause: keyof typeof causeTexts
}

export interface LettersPlan {
  /** In offset order, and not empty. */
  readonly ranges: readonly PlannedRange[]
  readonly groupId: string
  readonly partition: number
  readonly source: SourceLog
  /** errors.deadletterqueue.copy.record.enable */
  readonly copiesRecords: boolean
  /** The size limit of a batch with a single dead-letter record. */
  readonly letterBytesMax: number
  /** The size limit of a batch with several. */
  readonly batchBytesMax: number
  readonly nowMs: number
}

/** Kafka's texts, which applications compare. */
const causeTexts = { rejected: 'Offset rejected by client.', 'delivery-limit': 'Offset delivery count exceeded the threshold.' }

/**
 * SH-07: the dead-letter records for the first offsets of the plan, as many as fit in one batch and at least one. Such a record has
 * only its headers if the original is gone, unreadable, or too large for the topic.
 */
export function nextLetters(plan: LettersPlan, compression: Compression): { records: RecordToWrite[]; lastOffset: number } {
  const originals = readOriginals(plan, compression)
  const records: RecordToWrite[] = []
  let bytes = batchHeaderBytes
  let lastOffset = -1
  let original = plan.copiesRecords ? originals.next().value : undefined
  for (const range of plan.ranges) {
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) {
      while (original !== undefined && original.offset < offset) original = originals.next().value
      const record = buildDeadLetterRecord(plan, range, offset, original?.offset === offset ? original : undefined)
      bytes += recordSizeBytes(record, records.length)
      if (bytes > plan.batchBytesMax && records.length > 0) return { records, lastOffset }
      records.push(record)
      lastOffset = offset
    }
  }
  return { records, lastOffset }
}

const encoder = new TextEncoder()

function buildDeadLetterRecord(
  plan: LettersPlan,
  range: PlannedRange,
  offset: number,
  original: RecordView | undefined,
): RecordToWrite {
  const headerValues = {
    topic: plan.source.topic,
    partition: plan.partition,
    offset,
    group: plan.groupId,
    'delivery.count': range.deliveryCount,
    message: causeTexts[range.cause],
  }
  const headers = Object.entries(headerValues).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: encoder.encode(`${value}`),
  }))
  const headersOnly = { timestampMs: plan.nowMs, key: null, value: null, headers }
  if (original === undefined) return headersOnly
  const withPayload = { ...headersOnly, key: original.key, value: original.value }
  if (batchHeaderBytes + recordSizeBytes(withPayload, 0) > plan.letterBytesMax) return headersOnly
  // Copied, because a view would keep its whole decompressed batch in memory while later batches are read.
  return {
    ...headersOnly,
    key: withPayload.key && new Uint8Array(withPayload.key),
    value: withPayload.value && new Uint8Array(withPayload.value),
  }
}

/** Yields the records of every batch that overlaps a range. Each such batch is decompressed once, and no other batch is. */
function* readOriginals({ ranges, source }: LettersPlan, compression: Compression): Generator<RecordView, undefined> {
  let rangeIndex = 0
  let offset = 0
  while (rangeIndex < ranges.length) {
    const fromOffset = Math.max(offset, ranges[rangeIndex]!.firstOffset)
    const { chunks, nextOffset } = source.read(fromOffset)
    if (nextOffset <= fromOffset) return
    for (const batch of chunks.flatMap(chunk => [...batchesIn(chunk)])) {
      const lastOffset = batchLastOffset(batch, 0)
      const reachesRange = (ranges[rangeIndex]?.firstOffset ?? Infinity) <= lastOffset
      if (reachesRange) yield* readableRecords(batch, compression)
      // Move past the ranges that end within this batch.
      while ((ranges[rangeIndex]?.lastOffset ?? Infinity) <= lastOffset) rangeIndex++
    }
    offset = nextOffset
  }
}

function* readableRecords(batch: Uint8Array, compression: Compression): Generator<RecordView> {
  try {
    if (!batchIsControl(batch, 0)) yield* recordsOf(batch, compression)
  } catch (error) {
    // A damaged batch is skipped. Its damage may be the very reason why the records were given up.
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
  }
}
