import {
  baseOffsetsIn,
  checkpointFileName,
  parseCheckpointFileName,
  segmentFileName,
} from '../../../broker-core/kafka/model/file-names.ts'
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { evolveImage } from '../../../broker-core/broker/controller/image-draft.ts'
import { emptyImage, type MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import { decodeMetadataRecord } from '../../../broker-core/broker/controller/metadata-record-codec.ts'
import type { MetadataRecord } from '../../../broker-core/broker/controller/metadata-records.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { snapshotValues } from '../../../broker-core/broker/metadata-log/raft-snapshot-files.ts'
import {
  batchBaseOffset,
  batchIsControl,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { notFound } from '../../base/failures.ts'

export interface StoredMetadataRecord {
  readonly offset: number
  readonly epoch: number
  readonly atMs: number
  readonly record: MetadataRecord
}

/** The metadata log as it is on disk. Its last records may not be committed yet. */
export interface MetadataHistory {
  /** The state before the first record in `records`. */
  readonly start: MetadataImage
  readonly records: readonly StoredMetadataRecord[]
  readonly endOffset: number
  imageBefore(offset: number): MetadataImage
}

/** Older records are dropped; only the state that they led to is kept. */
const defaultRecordsMax = 50_000
const readAtOnceBytes = 8_388_608

/** Reads a metadata log. Later calls read only what was added since. */
export function openMetadataHistory(directory: string, recordsMax = defaultRecordsMax): { read(): MetadataHistory } {
  let log = openLog(directory, recordsMax)
  return {
    read() {
      const isContinued = log.advance()
      if (!isContinued) {
        // The log was truncated or replaced.
        log = openLog(directory, recordsMax)
        log.advance()
      }
      return log
    },
  }
}

interface GrowingLog extends MetadataHistory {
  /** Reads what was added. Returns false if the earlier content is no longer there. */
  advance(): boolean
}

function openLog(directory: string, recordsMax: number): GrowingLog {
  let start = readStartImage(directory)
  const records: StoredMetadataRecord[] = []
  let endOffset = start.offset
  /** Where the next read starts. */
  let segment = listSegments(directory).findLast(baseOffset => baseOffset <= endOffset) ?? 0
  let position = 0

  function addBatch(batch: Uint8Array): void {
    const isNew = batchLastOffset(batch, 0) >= endOffset
    if (!isNew) return
    endOffset = batchLastOffset(batch, 0) + 1
    if (batchIsControl(batch, 0)) return
    const epoch = batchLeaderEpoch(batch, 0)
    for (const { offset, timestampMs, value } of recordsOf(batch, nodeCompression)) {
      if (value === null || offset < start.offset) continue
      const record = decodeMetadataRecord(Uint8Array.from(value))
      if (record.type !== 'NoOpRecord') records.push({ offset, epoch, atMs: timestampMs, record })
    }
  }

  function evictOldest(): void {
    if (records.length <= recordsMax) return
    const old = records.splice(0, records.length - recordsMax)
    const last = old.at(-1) as StoredMetadataRecord
    const evicted = old.map(it => it.record)
    start = evolveImage(start, evicted, { offset: last.offset + 1, epoch: last.epoch })
  }

  /** Returns false if the file has shrunk, or if its batches don't continue from `endOffset`. */
  function readSegment(path: string): boolean {
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? -1
    if (size < position) return false
    for (;;) {
      const bytes = readRange(path, position, Math.min(readAtOnceBytes, size - position))
      let used = 0
      for (const batch of batchesIn(bytes)) {
        if (batchBaseOffset(batch, 0) > endOffset && endOffset > start.offset) return false
        addBatch(batch)
        used += batch.length
      }
      if (used === 0) return true
      position += used
      evictOldest()
    }
  }

  return {
    get start() {
      return start
    },
    get records() {
      return records
    },
    get endOffset() {
      return endOffset
    },
    imageBefore: createImageBuilder(() => ({ start, records })),
    advance() {
      for (const baseOffset of listSegments(directory).filter(it => it >= segment)) {
        if (baseOffset !== segment) position = 0
        segment = baseOffset
        if (!readSegment(join(directory, segmentFileName(baseOffset, '.log')))) return false
      }
      return true
    },
  }
}

/** An image is cached every this many records. Images share their unchanged parts. */
const recordsPerImage = 1_000

/**
 * Builds images incrementally from the nearest earlier one. The UI polls for the latest state every few seconds, and a user who steps
 * back through the log requests one earlier state after another.
 */
function createImageBuilder(log: () => Pick<MetadataHistory, 'start' | 'records'>): MetadataHistory['imageBefore'] {
  /** In order of their offsets. */
  let cached: MetadataImage[] = []
  let latest: MetadataImage | undefined
  return offset => {
    const { start, records } = log()
    cached = cached.filter(it => it.offset > start.offset)
    const isUsable = (image: MetadataImage) => image.offset >= start.offset && image.offset <= offset
    const nearest = cached.findLast(isUsable) ?? start
    let image = latest !== undefined && isUsable(latest) && latest.offset > nearest.offset ? latest : nearest
    const to = findRecordIndex(records, offset)
    for (let from = findRecordIndex(records, image.offset); from < to; ) {
      // Stops at each multiple of `recordsPerImage`, to cache the image there.
      const next = Math.min(to, from - (from % recordsPerImage) + recordsPerImage)
      const last = records[next - 1] as StoredMetadataRecord
      const added = records.slice(from, next).map(it => it.record)
      image = evolveImage(image, added, { offset: last.offset + 1, epoch: last.epoch })
      if (next % recordsPerImage === 0 && image.offset > (cached.at(-1)?.offset ?? start.offset)) cached.push(image)
      from = next
    }
    latest = evolveImage(image, [], { offset, epoch: image.epoch })
    return latest
  }
}

/** The index of the first record at or after an offset. */
export function findRecordIndex(records: readonly StoredMetadataRecord[], offset: number): number {
  let from = 0
  let to = records.length
  while (from < to) {
    const middle = (from + to) >> 1
    if ((records[middle] as StoredMetadataRecord).offset < offset) from = middle + 1
    else to = middle
  }
  return from
}

const listSegments = (directory: string): number[] => baseOffsetsIn(readdirSync(directory), '.log')

/** Empty if the log still has its first record, otherwise the oldest snapshot from which the log continues. */
function readStartImage(directory: string): MetadataImage {
  const empty = emptyImage('')
  const [first = 0] = listSegments(directory)
  if (first === 0) return empty
  const snapshots = readdirSync(directory).flatMap(name => parseCheckpointFileName(name) ?? [])
  const [oldest] = snapshots.filter(it => it.endOffset >= first).sort((a, b) => a.endOffset - b.endOffset)
  if (oldest === undefined)
    throw notFound(`the metadata log in ${directory} begins at offset ${first}, and the snapshot before that is missing`)
  const values = snapshotValues(readFileSync(join(directory, checkpointFileName(oldest))), {
    compression: nodeCompression,
    crc32c,
  })
  return evolveImage(empty, values.map(decodeMetadataRecord), { offset: oldest.endOffset, epoch: oldest.epoch })
}

function readRange(path: string, position: number, length: number): Uint8Array {
  if (length === 0) return new Uint8Array(0)
  const file = openSync(path, 'r')
  try {
    const bytes = new Uint8Array(length)
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, position))
  } finally {
    closeSync(file)
  }
}
