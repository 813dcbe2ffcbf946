// Reads the files of a KRaft metadata log: the snapshot from which it starts, and then the batches of its segments. A controller may be
// appending to the log meanwhile, so a reader remembers its position, and each call continues where the previous one stopped.
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { evolveImage } from '../../../broker-core/broker/controller/image-draft.ts'
import { emptyImage, type MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import { decodeMetadataRecord } from '../../../broker-core/broker/controller/metadata-record-codec.ts'
import { snapshotValues } from '../../../broker-core/broker/metadata-log/raft-snapshot-files.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import {
  baseOffsetsIn,
  checkpointFileName,
  parseCheckpointFileName,
  segmentFileName,
} from '../../../broker-core/kafka/model/file-names.ts'
import { wholeBatchesBytes } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { notFound } from '../../base/failures.ts'

const chunkBytes = 8_388_608

/** Returns the base offsets of the segments, in order. */
const listSegments = (directory: string): number[] => baseOffsetsIn(readdirSync(directory), '.log')

/** Returns the cluster's state at the start of the log. It is empty at offset 0, and otherwise comes from the oldest usable snapshot. */
export function readStartImage(directory: string): MetadataImage {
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

export class MetadataLogReader {
  readonly #directory: string
  /** The next read starts in this segment, at `#bytePosition`. */
  #segmentBaseOffset: number
  #bytePosition = 0

  /** Starts at the beginning of the segment that contains `startOffset`. */
  constructor(directory: string, startOffset: number) {
    this.#directory = directory
    this.#segmentBaseOffset = listSegments(directory).findLast(baseOffset => baseOffset <= startOffset) ?? 0
  }

  /**
   * Yields the bytes that have not been read yet, in chunks of whole batches. Yields `'truncated'` if a segment is gone or has shrunk.
   * The caller must then stop, and use a new reader.
   */
  *readNewChunks(): Generator<Uint8Array | 'truncated'> {
    for (const baseOffset of listSegments(this.#directory).filter(it => it >= this.#segmentBaseOffset)) {
      if (baseOffset !== this.#segmentBaseOffset) this.#bytePosition = 0
      this.#segmentBaseOffset = baseOffset
      const path = join(this.#directory, segmentFileName(baseOffset, '.log'))
      const size = statSync(path, { throwIfNoEntry: false })?.size
      if (size === undefined || size < this.#bytePosition) yield 'truncated'
      else yield* this.#readRestOfSegment(path, size)
    }
  }

  *#readRestOfSegment(path: string, size: number): Generator<Uint8Array> {
    for (;;) {
      const bytes = readRange(path, this.#bytePosition, Math.min(chunkBytes, size - this.#bytePosition))
      const wholeBytes = wholeBatchesBytes(bytes)
      // No whole batch is left. A batch that is still being written is read next time.
      if (wholeBytes === 0) return
      yield bytes.subarray(0, wholeBytes)
      this.#bytePosition += wholeBytes
    }
  }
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
