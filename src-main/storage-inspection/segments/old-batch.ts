// Lets the segment inspector show messages in the formats from before Kafka 0.11 (magic 0 and 1) as if they were record batches.
// A span is a byte range of a segment file. Here it holds one or more such messages, which are shown as one batch.
import { getInt32, getInt64, getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { crc32, crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { oldMessageHeader, openOldMessages, type OldMessage } from '../../../broker-core/kafka/records/old-messages.ts'
import { hexOf } from '../../base/hex.ts'
import type { BatchDetail, BatchView, BytesField, RecordBytes, StoredRecord } from '../../contract/views/storage.ts'
import { notFound } from '../../base/failures.ts'
import { readBatchHeaders, type BatchSpan, type SegmentFile } from '../../log-files/batch-spans.ts'
import { bytesAt } from './stored-batch.ts'

const codecs = { crc32c, compression: nodeCompression }
const recordsPerPage = 200
const shownBytesMax = 4_096
/** A message's CRC follows its offset and size, and covers everything after itself. */
const crcAt = 12
const crcCoversFrom = 16

/** Returns the names and lengths of the fields that precede the key and the value. Magic 0 has no timestamp. */
const listHeaderFields = (magic: 0 | 1): readonly (readonly [name: string, length: number])[] => [
  ...([
    ['offset', 8],
    ['messageSize', 4],
    ['crc', 4],
    ['magic', 1],
    ['attributes', 1],
  ] as const),
  ...(magic === 0 ? [] : ([['timestamp', 8]] as const)),
]

/** Returns the span of old messages that begins at this position, or undefined if anything else is there. */
export function oldSpanAt(segment: SegmentFile, position: number): BatchSpan | undefined {
  const [span] = readBatchHeaders(segment, position)
  return span?.old === undefined || span.position !== position ? undefined : span
}

/** Reads and decompresses the messages of a span, up to the first that cannot be read. `problem` says why it cannot. */
const readMessages = ({ path }: SegmentFile, { position, sizeBytes }: BatchSpan) =>
  openOldMessages(bytesAt(path, position, sizeBytes), codecs)

/** Presents old messages as a batch. A compressed message has no record count, so it has to be decompressed. */
export function oldBatchView(segment: SegmentFile, span: BatchSpan): BatchView {
  const { position, sizeBytes, firstOffset, lastOffset, old } = span
  const { messages, problem } = readMessages(segment, span)
  return {
    position,
    sizeBytes,
    baseOffset: messages[0]?.offset ?? firstOffset,
    lastOffset,
    ...(problem === null ? {} : { problem }),
    header: {
      codec: old?.codec ?? 'unknown',
      recordCount: messages.length,
      maxTimestampMs: old?.newestMs ?? -1,
      producerId: -1,
      isTransactional: false,
      isControl: false,
    },
  }
}

/** The records in a span, up to the first that cannot be read. */
export function oldRecords(
  segment: SegmentFile,
  span: BatchSpan,
): { readonly records: readonly StoredRecord[]; readonly problem: string | null } {
  const { messages, problem } = readMessages(segment, span)
  return { records: messages.map((message, index) => toStoredRecord(message, index, messages[0] as OldMessage)), problem }
}

const toStoredRecord = (
  { offset, timestampMs, bytes, key, value }: OldMessage,
  index: number,
  first: OldMessage,
): StoredRecord => ({
  index,
  offset,
  timestampMs,
  at: bytes.byteOffset - first.bytes.byteOffset,
  sizeBytes: bytes.length,
  keyBytes: key?.length ?? null,
  valueBytes: value?.length ?? null,
  headerCount: 0,
})

/** Returns the header fields of the span's first message, and one page of its records, starting at index `fromRecord`. */
export function oldBatchDetail(segment: SegmentFile, span: BatchSpan, fromRecord: number): BatchDetail {
  const { position, sizeBytes, old } = span
  const { records, problem } = oldRecords(segment, span)
  const bytes = bytesAt(segment.path, position, sizeBytes)
  const first = oldMessageHeader(bytes, 0)
  if (first === undefined || old === undefined) throw notFound(`no batch begins at byte ${position}`)
  const fields = readIntegerFields(bytes, listHeaderFields(first.magic))
  const header = bytes.subarray(0, sumLengths(fields))
  return {
    position,
    sizeBytes,
    problem,
    recordCount: records.length,
    codec: old.codec,
    lastSequence: -1,
    fields,
    header: hexOf(header),
    crc: { stored: getUint32(bytes, crcAt), computed: crc32(bytes.subarray(crcCoversFrom, first.sizeBytes)) },
    flags: first.isAppendTime ? ['log-append-time'] : [],
    uncompressedBytes: records.reduce((sum, record) => sum + record.sizeBytes, 0),
    records: records.slice(fromRecord, fromRecord + recordsPerPage),
  }
}

/** Returns a record's bytes in hexadecimal, with the position of each field. Throws NOT_FOUND if there is no such record. */
export function oldRecordBytes(segment: SegmentFile, span: BatchSpan, index: number): RecordBytes {
  const { messages, problem } = readMessages(segment, span)
  const message = messages[index]
  if (message === undefined) throw notFound(problem ?? `the messages at byte ${span.position} have no record ${index}`)
  const { offset, bytes, magic, key, value } = message
  const fields = readIntegerFields(bytes, listHeaderFields(magic))
  // The key and the value follow the header. Each is preceded by its length, in four bytes.
  let at = sumLengths(fields)
  for (const [name, content] of [
    ['key', key],
    ['value', value],
  ] as const) {
    fields.push({ name: `${name}Length`, at, length: 4, value: getInt32(bytes, at) })
    at += 4
    if (content !== null && content.length > 0) fields.push({ name, at, length: content.length, value: null })
    at += content?.length ?? 0
  }
  return { offset, sizeBytes: bytes.length, bytes: hexOf(bytes.subarray(0, shownBytesMax)), fields }
}

const sumLengths = (fields: readonly BytesField[]): number => fields.reduce((sum, { length }) => sum + length, 0)

/** Reads consecutive integer fields of 8, 4 or 1 bytes from the start of `bytes`. */
function readIntegerFields(bytes: Uint8Array, fields: readonly (readonly [name: string, length: number])[]): BytesField[] {
  let nextAt = 0
  return fields.map(([name, length]) => {
    const at = nextAt
    nextAt += length
    const value = length === 8 ? getInt64(bytes, at) : length === 4 ? getUint32(bytes, at) : (bytes[at] ?? 0)
    return { name, at, length, value }
  })
}
