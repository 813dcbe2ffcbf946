// Log compaction for one batch: removes the records that are no longer needed. A batch that keeps a tombstone or an obsolete transaction
// marker gets a delete horizon (KIP-534), the time after which those may be removed too. It is stored in place of the base timestamp.
import {
  attributesWithDeleteHorizon,
  batchBaseTimestamp,
  batchCompression,
  batchHasDeleteHorizon,
  batchHeaderBytes,
  batchIsLogAppendTime,
  batchMaxTimestamp,
  readBatchHeader,
  stampCrc,
  writeBatchHeader,
} from '../../../kafka/records/batch-header.ts'
import type { BatchCodecs } from '../../../kafka/records/batch-writer.ts'
import { openRecords, type RecordCursor } from '../../../kafka/records/record-reader.ts'
import { varintBytes, writeVarint } from '../../../kafka/records/record-varint.ts'

export interface FilterRules {
  readonly codecs: BatchCodecs
  /** The topic's codec and its level. A batch with another codec is compressed at that codec's default level. */
  readonly compressionLevel: { readonly codec: string; readonly level: number | undefined }
  /** The delete horizon for a batch that has none yet: now + delete.retention.ms. */
  readonly newHorizonMs: number
  /** Whether the current record of the cursor stays. */
  keeps(record: RecordCursor): boolean
}

/**
 * Returns what remains of a batch: the same bytes if nothing changes, or else a new batch with the original offsets and sequences
 * (DISK-04). If no record remains, returns an empty batch with `keepsEmpty`, and otherwise undefined.
 * `isMarkerOfEmptyTransaction` says that the batch is the marker of a transaction whose records have all been removed.
 */
export function filterBatch(
  batch: Uint8Array,
  rules: FilterRules,
  options: { readonly keepsEmpty: boolean; readonly isMarkerOfEmptyTransaction: boolean },
): Uint8Array | undefined {
  const cursor = openRecords(batch, 0, rules.codecs.compression)
  const kept: KeptRecord[] = []
  let originalCount = 0
  let hasTombstone = false
  while (cursor.next()) {
    originalCount++
    if (!rules.keeps(cursor)) continue
    if (cursor.valueLength < 0) hasTombstone = true
    kept.push(toKeptRecord(cursor))
  }
  if (kept.length === 0) return options.keepsEmpty ? createEmptyBatch(batch, rules.codecs) : undefined
  const needsHorizon = !batchHasDeleteHorizon(batch, 0) && (hasTombstone || options.isMarkerOfEmptyTransaction)
  if (kept.length === originalCount && !needsHorizon) return batch
  return rebuildBatch(batch, cursor.bytes, kept, needsHorizon ? rules.newHorizonMs : undefined, rules)
}

/** A record's position in the uncompressed bytes of its batch. */
interface KeptRecord {
  readonly start: number
  readonly end: number
  readonly timestampDelta: number
  /** Position of offsetDelta, after length, attributes and timestampDelta. */
  readonly restAt: number
}

const toKeptRecord = (cursor: RecordCursor): KeptRecord => ({
  start: cursor.start,
  end: cursor.end,
  timestampDelta: cursor.timestampDelta,
  restAt: cursor.offsetDeltaAt,
})

/** Builds a batch of the kept records. `recordBytes` has all records, uncompressed. `horizonMs` is the delete horizon to set, if any. */
function rebuildBatch(
  batch: Uint8Array,
  recordBytes: Uint8Array,
  kept: readonly KeptRecord[],
  horizonMs: number | undefined,
  rules: FilterRules,
): Uint8Array {
  const header = readBatchHeader(batch)
  const records =
    horizonMs === undefined
      ? concatRecords(recordBytes, kept)
      : rebaseTimestamps(recordBytes, kept, header.baseTimestampMs - horizonMs)
  const codec = batchCompression(batch, 0) ?? 'none'
  const level = codec === rules.compressionLevel.codec ? rules.compressionLevel.level : undefined
  const compressed = codec === 'none' ? records : rules.codecs.compression.compress(codec, records, level)
  const bytes = new Uint8Array(batchHeaderBytes + compressed.length)
  bytes.set(compressed, batchHeaderBytes)
  const baseTimestampMs = horizonMs ?? header.baseTimestampMs
  writeBatchHeader(bytes, 0, {
    ...header,
    sizeBytes: bytes.length,
    attributes: horizonMs === undefined ? header.attributes : attributesWithDeleteHorizon(header.attributes),
    baseTimestampMs,
    maxTimestampMs: findMaxTimestamp(batch, kept),
    recordCount: kept.length,
  })
  stampCrc(bytes, 0, rules.codecs.crc32c)
  return bytes
}

function findMaxTimestamp(batch: Uint8Array, kept: readonly KeptRecord[]): number {
  if (batchIsLogAppendTime(batch, 0)) return batchMaxTimestamp(batch, 0)
  const base = batchBaseTimestamp(batch, 0)
  return kept.reduce((max, record) => Math.max(max, base + record.timestampDelta), -1)
}

/** Copies the records unchanged, for a batch that keeps its base timestamp. */
function concatRecords(recordBytes: Uint8Array, kept: readonly KeptRecord[]): Uint8Array {
  const bytes = new Uint8Array(kept.reduce((sum, record) => sum + record.end - record.start, 0))
  let at = 0
  for (const { start, end } of kept) {
    bytes.set(recordBytes.subarray(start, end), at)
    at += end - start
  }
  return bytes
}

/** Copies the records, and adds `shiftMs` to each timestamp delta, for a batch that gets a new base timestamp. */
function rebaseTimestamps(recordBytes: Uint8Array, kept: readonly KeptRecord[], shiftMs: number): Uint8Array {
  // A record consists of its length, one byte of attributes (always 0), the timestamp delta, and the rest.
  const bodyBytes = (record: KeptRecord) => 1 + varintBytes(record.timestampDelta + shiftMs) + record.end - record.restAt
  const total = kept.reduce((sum, record) => sum + varintBytes(bodyBytes(record)) + bodyBytes(record), 0)
  const bytes = new Uint8Array(total)
  let at = 0
  for (const record of kept) {
    at = writeVarint(bytes, at, bodyBytes(record))
    bytes[at++] = 0
    at = writeVarint(bytes, at, record.timestampDelta + shiftMs)
    bytes.set(recordBytes.subarray(record.restAt, record.end), at)
    at += record.end - record.restAt
  }
  return bytes
}

/** CLEAN-06: returns a batch with only a header, which preserves its producer's last sequence number. */
function createEmptyBatch(batch: Uint8Array, codecs: BatchCodecs): Uint8Array {
  const header = readBatchHeader(batch)
  const bytes = new Uint8Array(batchHeaderBytes)
  writeBatchHeader(bytes, 0, {
    ...header,
    sizeBytes: batchHeaderBytes,
    attributes: header.attributes & ~compressionMask,
    baseTimestampMs: batchHasDeleteHorizon(batch, 0) ? header.baseTimestampMs : -1,
    recordCount: 0,
  })
  stampCrc(bytes, 0, codecs.crc32c)
  return bytes
}

const compressionMask = 0x07
