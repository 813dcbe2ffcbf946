// Reads a KRaft metadata log from disk, so that the UI can list its records and show the cluster's state at any offset. As in Kafka,
// that state is a `MetadataImage`. For example, if the record at offset 7 creates a topic, `imageBefore(8)` has the topic, and
// `imageBefore(7)` doesn't. An image's `offset` is the first offset that it does not include.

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

/** At most this many records are kept. Older ones are applied to the `start` image, and then dropped. */
const defaultRecordsMax = 50_000
const chunkBytes = 8_388_608
/** The position of a batch within its byte array. Here, each batch has an array of its own. */
const batchStart = 0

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
  let startImage = readStartImage(directory)
  const records: StoredMetadataRecord[] = []
  let endOffset = startImage.offset
  /** The next read starts in this segment, at `bytePosition`. */
  let segmentBaseOffset = listSegments(directory).findLast(baseOffset => baseOffset <= endOffset) ?? 0
  let bytePosition = 0

  function addBatch(batch: Uint8Array): void {
    const isNew = batchLastOffset(batch, batchStart) >= endOffset
    if (!isNew) return
    endOffset = batchLastOffset(batch, batchStart) + 1
    if (batchIsControl(batch, batchStart)) return
    const epoch = batchLeaderEpoch(batch, batchStart)
    for (const { offset, timestampMs, value } of recordsOf(batch, nodeCompression)) {
      const isAlreadyInStartImage = offset < startImage.offset
      if (value === null || isAlreadyInStartImage) continue
      const record = decodeMetadataRecord(Uint8Array.from(value))
      if (record.type !== 'NoOpRecord') records.push({ offset, epoch, atMs: timestampMs, record })
    }
  }

  function evictOldest(): void {
    if (records.length <= recordsMax) return
    const evictedRecords = records.splice(0, records.length - recordsMax)
    startImage = applyRecords(startImage, evictedRecords)
  }

  /** Reads the rest of a segment. Returns false if the file is gone or has shrunk, or if its batches don't continue from `endOffset`. */
  function readSegment(path: string): boolean {
    const size = statSync(path, { throwIfNoEntry: false })?.size
    if (size === undefined || size < bytePosition) return false
    for (;;) {
      const bytes = readRange(path, bytePosition, Math.min(chunkBytes, size - bytePosition))
      let consumedBytes = 0
      for (const batch of batchesIn(bytes)) {
        const hasReadRecords = endOffset > startImage.offset
        const leavesGap = batchBaseOffset(batch, batchStart) > endOffset
        if (hasReadRecords && leavesGap) return false
        addBatch(batch)
        consumedBytes += batch.length
      }
      // No complete batch is left. A batch that is still being written is read next time.
      if (consumedBytes === 0) return true
      bytePosition += consumedBytes
      evictOldest()
    }
  }

  return {
    get start() {
      return startImage
    },
    get records() {
      return records
    },
    get endOffset() {
      return endOffset
    },
    imageBefore: createImageBuilder(() => ({ start: startImage, records })),
    advance() {
      for (const baseOffset of listSegments(directory).filter(it => it >= segmentBaseOffset)) {
        if (baseOffset !== segmentBaseOffset) bytePosition = 0
        segmentBaseOffset = baseOffset
        if (!readSegment(join(directory, segmentFileName(baseOffset, '.log')))) return false
      }
      return true
    },
  }
}

/** One image is cached for every 1,000 records. That takes little memory, because images share their unchanged parts. */
const recordsPerImage = 1_000

/**
 * Returns `imageBefore`, which builds an image by applying records to the nearest earlier one. It remembers two kinds of images:
 * - its last result, because the UI polls for the latest state every few seconds;
 * - images at regular intervals, because a user may step back through the log one record at a time.
 */
function createImageBuilder(readLog: () => Pick<MetadataHistory, 'start' | 'records'>): MetadataHistory['imageBefore'] {
  /** In order of their offsets. */
  let cachedImages: MetadataImage[] = []
  let lastResult: MetadataImage | undefined

  /** Returns the newest known image that has no records from `offset` on. */
  function findBaseImage(start: MetadataImage, offset: number): MetadataImage {
    const isUsable = (image: MetadataImage) => image.offset >= start.offset && image.offset <= offset
    const nearestCached = cachedImages.findLast(isUsable) ?? start
    if (lastResult === undefined || !isUsable(lastResult)) return nearestCached
    return lastResult.offset > nearestCached.offset ? lastResult : nearestCached
  }

  return offset => {
    const { start, records } = readLog()
    cachedImages = cachedImages.filter(it => it.offset > start.offset)
    let image = findBaseImage(start, offset)
    let index = findRecordIndex(records, image.offset)
    const endIndex = findRecordIndex(records, offset)
    // Records are applied in steps that end at multiples of `recordsPerImage`, where the image can be cached.
    while (index < endIndex) {
      const nextCacheIndex = (Math.floor(index / recordsPerImage) + 1) * recordsPerImage
      const nextIndex = Math.min(endIndex, nextCacheIndex)
      image = applyRecords(image, records.slice(index, nextIndex))
      const isNewerThanCache = image.offset > (cachedImages.at(-1)?.offset ?? start.offset)
      if (nextIndex === nextCacheIndex && isNewerThanCache) cachedImages.push(image)
      index = nextIndex
    }
    // The image's offset is the one after its last record. The requested one may be higher, because `records` has gaps.
    const noMoreRecords: MetadataRecord[] = []
    lastResult = evolveImage(image, noMoreRecords, { offset, epoch: image.epoch })
    return lastResult
  }
}

/** Returns a new image that also includes these records. There must be at least one. */
function applyRecords(image: MetadataImage, entries: readonly StoredMetadataRecord[]): MetadataImage {
  const last = entries.at(-1) as StoredMetadataRecord
  const records = entries.map(it => it.record)
  return evolveImage(image, records, { offset: last.offset + 1, epoch: last.epoch })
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

/** Returns an empty image if the log starts at offset 0. Otherwise loads the oldest snapshot from which the log continues. */
function readStartImage(directory: string): MetadataImage {
  const unknownClusterId = ''
  const empty = emptyImage(unknownClusterId)
  const [firstOffset = 0] = listSegments(directory)
  if (firstOffset === 0) return empty
  const snapshots = readdirSync(directory).flatMap(name => parseCheckpointFileName(name) ?? [])
  const [oldestSnapshot] = snapshots.filter(it => it.endOffset >= firstOffset).sort((a, b) => a.endOffset - b.endOffset)
  if (oldestSnapshot === undefined)
    throw notFound(`the metadata log in ${directory} begins at offset ${firstOffset}, and the snapshot before that is missing`)
  const values = snapshotValues(readFileSync(join(directory, checkpointFileName(oldestSnapshot))), {
    compression: nodeCompression,
    crc32c,
  })
  return evolveImage(empty, values.map(decodeMetadataRecord), { offset: oldestSnapshot.endOffset, epoch: oldestSnapshot.epoch })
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
