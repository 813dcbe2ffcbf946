// Reads a KRaft metadata log from disk, so that the UI can list its records and show the cluster's state at any offset. As in Kafka,
// that state is a `MetadataImage`. For example, if the record at offset 7 creates a topic, `imageBefore(8)` has the topic, and
// `imageBefore(7)` doesn't. An image's `offset` is the first offset that it does not include.

import { evolveImage } from '../../../broker-core/broker/controller/image-draft.ts'
import type { MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import { decodeMetadataRecord } from '../../../broker-core/broker/controller/metadata-record-codec.ts'
import type { MetadataRecord } from '../../../broker-core/broker/controller/metadata-records.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import {
  batchBaseOffset,
  batchIsControl,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { MetadataLogReader, readStartImage } from './metadata-log-reader.ts'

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
  /** Control records and no-op records are left out, so the offsets have gaps. */
  readonly records: readonly StoredMetadataRecord[]
  readonly endOffset: number
  imageBefore(offset: number): MetadataImage
}

/** At most this many records are kept. Older ones are applied to the `start` image, and then dropped. */
const defaultRecordsMax = 50_000
/** The position of a batch within its byte array. Here, each batch has an array of its own. */
const batchStart = 0

/** Reads a metadata log. Later calls read only what was added since. */
export function openMetadataHistory(directory: string, recordsMax = defaultRecordsMax): { read(): MetadataHistory } {
  let history = new GrowingHistory(directory, recordsMax)
  return {
    read() {
      const outcome = history.readNewRecords()
      if (outcome === 'log replaced') {
        history = new GrowingHistory(directory, recordsMax)
        history.readNewRecords()
      }
      return history
    },
  }
}

class GrowingHistory implements MetadataHistory {
  start: MetadataImage
  readonly records: StoredMetadataRecord[] = []
  endOffset: number
  readonly #recordsMax: number
  readonly #reader: MetadataLogReader
  readonly #imageBuilder = new ImageBuilder()

  constructor(directory: string, recordsMax: number) {
    this.start = readStartImage(directory)
    this.endOffset = this.start.offset
    this.#recordsMax = recordsMax
    this.#reader = new MetadataLogReader(directory, this.endOffset)
  }

  imageBefore(offset: number): MetadataImage {
    return this.#imageBuilder.buildImageBefore(offset, this)
  }

  /** Returns `'log replaced'` if the files no longer continue what has been read so far, for example after a truncation. */
  readNewRecords(): 'up to date' | 'log replaced' {
    for (const chunk of this.#reader.readNewChunks()) {
      if (chunk === 'truncated') return 'log replaced'
      for (const batch of batchesIn(chunk)) {
        if (this.#isAfterGap(batch)) return 'log replaced'
        this.#addBatch(batch)
      }
      this.#evictOldest()
    }
    return 'up to date'
  }

  /** Whether offsets are missing between the batches that have been read and this batch. */
  #isAfterGap(batch: Uint8Array): boolean {
    const hasReadBatches = this.endOffset > this.start.offset
    return hasReadBatches && batchBaseOffset(batch, batchStart) > this.endOffset
  }

  #addBatch(batch: Uint8Array): void {
    const isNew = batchLastOffset(batch, batchStart) >= this.endOffset
    if (!isNew) return
    this.endOffset = batchLastOffset(batch, batchStart) + 1
    if (batchIsControl(batch, batchStart)) return
    const epoch = batchLeaderEpoch(batch, batchStart)
    for (const { offset, timestampMs, value } of recordsOf(batch, nodeCompression)) {
      const isAlreadyInStartImage = offset < this.start.offset
      if (value === null || isAlreadyInStartImage) continue
      const record = decodeMetadataRecord(Uint8Array.from(value))
      if (record.type !== 'NoOpRecord') this.records.push({ offset, epoch, atMs: timestampMs, record })
    }
  }

  #evictOldest(): void {
    const excessCount = this.records.length - this.#recordsMax
    if (excessCount <= 0) return
    const evictedRecords = this.records.splice(0, excessCount)
    this.start = applyRecords(this.start, evictedRecords)
  }
}

/** One image is cached for every 1,000 records. That takes little memory, because images share their unchanged parts. */
const recordsPerImage = 1_000

/** Builds an image by applying records to the nearest earlier image that it remembers. */
class ImageBuilder {
  /** Images at regular intervals, in order of their offsets. They help a user who steps back through the log one record at a time. */
  #cachedImages: MetadataImage[] = []
  /** The last result helps the UI, which polls for the latest state every few seconds. */
  #lastResult: MetadataImage | undefined

  buildImageBefore(offset: number, { start, records }: Pick<MetadataHistory, 'start' | 'records'>): MetadataImage {
    this.#cachedImages = this.#cachedImages.filter(it => it.offset > start.offset)
    let image = this.#findBaseImage(start, offset)
    let index = findRecordIndex(records, image.offset)
    const endIndex = findRecordIndex(records, offset)
    // Records are applied in steps that end at multiples of `recordsPerImage`, where the image can be cached.
    while (index < endIndex) {
      const nextCacheIndex = (Math.floor(index / recordsPerImage) + 1) * recordsPerImage
      const nextIndex = Math.min(endIndex, nextCacheIndex)
      image = applyRecords(image, records.slice(index, nextIndex))
      if (nextIndex === nextCacheIndex) this.#cacheIfNewest(image, start)
      index = nextIndex
    }
    // The image now ends after its last record. The requested offset may be higher, so it is set without applying any more records.
    const noMoreRecords: MetadataRecord[] = []
    this.#lastResult = evolveImage(image, noMoreRecords, { offset, epoch: image.epoch })
    return this.#lastResult
  }

  /** Returns the newest known image that has no records from `offset` on. */
  #findBaseImage(start: MetadataImage, offset: number): MetadataImage {
    const isUsable = (image: MetadataImage) => image.offset >= start.offset && image.offset <= offset
    const nearestCached = this.#cachedImages.findLast(isUsable) ?? start
    const lastResult = this.#lastResult
    if (lastResult === undefined || !isUsable(lastResult)) return nearestCached
    return lastResult.offset > nearestCached.offset ? lastResult : nearestCached
  }

  #cacheIfNewest(image: MetadataImage, start: MetadataImage): void {
    const newestImage = this.#cachedImages.at(-1) ?? start
    if (image.offset > newestImage.offset) this.#cachedImages.push(image)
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
