import { getInt32, getInt64, getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { crc32, crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { oldMessageHeader, openOldMessages, type OldMessage } from '../../../broker-core/kafka/records/old-messages.ts'
import { hexOf } from '../../base/hex.ts'
import type { BatchDetail, BatchView, BytesField, RecordBytes, StoredRecord } from '../../contract/views/storage.ts'
import { notFound } from '../../base/failures.ts'
import { batchSpans, type BatchSpan, type SegmentFile } from '../../log-files/batch-spans.ts'
import { bytesAt } from './stored-batch.ts'

const codecs = { crc32c, compression: nodeCompression }
const recordsMax = 200
const shownBytesMax = 4_096
/** The checksum covers everything from this byte on. */
const checkedFrom = 16

/** Kafka's names of the fields before key and value. Format 0 has no time. */
const fieldsOf = (magic: 0 | 1): readonly (readonly [name: string, length: number])[] => [
  ...([
    ['offset', 8],
    ['messageSize', 4],
    ['crc', 4],
    ['magic', 1],
    ['attributes', 1],
  ] as const),
  ...(magic === 0 ? [] : ([['timestamp', 8]] as const)),
]

/** The messages in a format from before Kafka 0.11 that begin at this position; undefined if anything else is there. */
export function oldSpanAt(segment: SegmentFile, position: number): BatchSpan | undefined {
  const [span] = batchSpans(segment, position)
  return span?.old === undefined || span.position !== position ? undefined : span
}

const opened = ({ path }: SegmentFile, { position, sizeBytes }: BatchSpan) =>
  openOldMessages(bytesAt(path, position, sizeBytes), codecs)

/** Presents old messages as a batch. A compressed message has no record count, so it has to be decompressed. */
export function oldBatchView(segment: SegmentFile, span: BatchSpan): BatchView {
  const { position, sizeBytes, firstOffset, lastOffset, old } = span
  const { messages, problem } = opened(segment, span)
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
  const { messages, problem } = opened(segment, span)
  return { records: messages.map((message, index) => recordOf(message, index, messages[0] as OldMessage)), problem }
}

const recordOf = ({ offset, timestampMs, bytes, key, value }: OldMessage, index: number, first: OldMessage): StoredRecord => ({
  index,
  offset,
  timestampMs,
  at: bytes.byteOffset - first.bytes.byteOffset,
  sizeBytes: bytes.length,
  keyBytes: key?.length ?? null,
  valueBytes: value?.length ?? null,
  headerCount: 0,
})

/** The header of the first message, and the records of all. */
export function oldBatchDetail(segment: SegmentFile, span: BatchSpan, fromRecord: number): BatchDetail {
  const { position, sizeBytes, old } = span
  const { records, problem } = oldRecords(segment, span)
  const bytes = bytesAt(segment.path, position, sizeBytes)
  const first = oldMessageHeader(bytes, 0)
  if (first === undefined || old === undefined) throw notFound(`no batch begins at byte ${position}`)
  const fields = numbersIn(bytes, fieldsOf(first.magic))
  const header = bytes.subarray(
    0,
    fields.reduce((sum, { length }) => sum + length, 0),
  )
  return {
    position,
    sizeBytes,
    problem,
    recordCount: records.length,
    codec: old.codec,
    lastSequence: -1,
    fields,
    header: hexOf(header),
    crc: { stored: getUint32(bytes, 12), computed: crc32(bytes.subarray(checkedFrom, first.sizeBytes)) },
    flags: first.isAppendTime ? ['log-append-time'] : [],
    uncompressedBytes: records.reduce((sum, record) => sum + record.sizeBytes, 0),
    records: records.slice(fromRecord, fromRecord + recordsMax),
  }
}

/** Throws NOT_FOUND if there is no such record. */
export function oldRecordBytes(segment: SegmentFile, span: BatchSpan, index: number): RecordBytes {
  const { messages, problem } = opened(segment, span)
  const message = messages[index]
  if (message === undefined) throw notFound(problem ?? `the messages at byte ${span.position} have no record ${index}`)
  const { offset, bytes, magic, key, value } = message
  const fields = numbersIn(bytes, fieldsOf(magic))
  let at = fields.reduce((sum, { length }) => sum + length, 0)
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

function numbersIn(bytes: Uint8Array, fields: readonly (readonly [name: string, length: number])[]): BytesField[] {
  let next = 0
  return fields.map(([name, length]) => {
    const at = next
    next += length
    const value = length === 8 ? getInt64(bytes, at) : length === 4 ? getUint32(bytes, at) : (bytes[at] ?? 0)
    return { name, at, length, value }
  })
}
