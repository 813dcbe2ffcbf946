// Writes a *slice* (selected records of some topics) as a *bundle*: a ZIP file with a table of contents and many *pieces*. A piece is up
// to about 4 MiB of record batches from one partition, compressed with zstd, such as `orders-0/00000000000000000042.log.zst`.
// Batches flow from `write` to the collector, which calls `#enqueuePiece` for each full piece.
import { once } from 'node:events'
import { createWriteStream, type WriteStream } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Readable } from 'node:stream'
import { finished, pipeline } from 'node:stream/promises'
import { ZipFile } from 'yazl'
import { crc32c } from '../../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { zstdInBackground } from '../../../../broker-core/kafka/env/node/codecs/zstd.ts'
import { batchBaseOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import { refused } from '../../../base/failures.ts'
import type { SliceContents } from '../../../contract/slice-contents.ts'
import { PieceCollector } from './piece-collector.ts'
import { plainBatches } from './plain-batches.ts'
import type { SliceWriter } from './slice.ts'
import {
  contentsBytesMax,
  contentsPath,
  formatContents,
  mayUnpackTo,
  type BundlePiece,
  bundleFilesMax,
} from './table-of-contents.ts'
import { writingTo } from '../../../base/files/file-errors.ts'
import { discardPath, renamePath } from '../../../base/files/file-operations.ts'

/** Writes a bundle to `PATH.part`, and renames it to `PATH` once it is complete, replacing any existing file. Throws FailureError. */
export function createBundleWriter(path: string): Promise<SliceWriter> {
  return writingTo(path, async () => {
    await mkdir(dirname(path), { recursive: true })
    const file = createWriteStream(`${path}.part`, { flush: true })
    await once(file, 'open')
    return new BundleWriter(path, file)
  })
}

/** Backpressure: `write` waits while more pieces than this are pending. */
const pendingPiecesMax = 2

/** All ZIP entries get this fixed time. The real time would reveal how far anonymizing has shifted the record timestamps. */
const mtime = new Date(Date.UTC(2000, 0, 2))

class BundleWriter implements SliceWriter {
  readonly #path: string
  readonly #file: WriteStream
  readonly #codecs = { compression: nodeCompression, crc32c }
  readonly #zip = new ZipFile()
  readonly #collector = new PieceCollector((...piece) => this.#enqueuePiece(...piece))
  readonly #pieces: BundlePiece[] = []
  /** The topics written so far, grouped by their name in lower case. */
  readonly #topicsByLowerCaseName = new Map<string, string[]>()
  /** The total bytes of all pieces so far: as stored in the file, and when decompressed. */
  readonly #sizes = { stored: 0, unpacked: 0 }
  /** The pieces that are being compressed or written, in order. Each one rejects if an earlier one failed. */
  readonly #pendingPieces: Promise<void>[] = []
  readonly #fileWritten: Promise<void>
  /** Called if writing the file fails, so that `#addZipEntry` does not wait forever. */
  #rejectCurrentEntry: (error: unknown) => void = () => undefined

  constructor(path: string, file: WriteStream) {
    this.#path = path
    this.#file = file
    this.#fileWritten = pipeline(this.#zip.outputStream, file)
    this.#fileWritten.catch((error: unknown) => this.#rejectCurrentEntry(error))
  }

  write(topic: string, partition: number, batches: readonly Uint8Array[]): Promise<void> {
    // `plainBatches` decompresses the batches, and `writingTo` turns file errors into messages for the user.
    return writingTo(this.#path, () => this.#collector.add(topic, partition, plainBatches(batches, this.#codecs)))
  }

  finish(contents: SliceContents): Promise<void> {
    return writingTo(this.#path, async () => {
      await this.#collector.storeAll()
      await this.#pendingPieces.at(-1)
      const text = Buffer.from(formatContents(contents, this.#pieces))
      if (text.length > contentsBytesMax) throw createTooManyPiecesError()
      this.#zip.addBuffer(text, contentsPath, { mtime })
      this.#zip.end()
      await this.#fileWritten
      await renamePath(`${this.#path}.part`, this.#path)
    })
  }

  async abandon(): Promise<void> {
    this.#file.destroy()
    await finished(this.#file).catch(() => undefined)
    await discardPath(`${this.#path}.part`)
  }

  /** Compresses a piece at once, and writes it after the previous one. `release` then lets the collector reuse the memory of `bytes`. */
  async #enqueuePiece(topic: string, partition: number, bytes: Uint8Array, release: () => void): Promise<void> {
    const previousPiece = this.#pendingPieces.at(-1)
    const stored = Promise.all([zstdInBackground(bytes), previousPiece])
      .then(([compressed]) => this.#writePiece(topic, partition, bytes, compressed))
      .then(release)
    // The rejection is handled when the promise is awaited later.
    stored.catch(() => undefined)
    this.#pendingPieces.push(stored)
    if (this.#pendingPieces.length > pendingPiecesMax) await this.#pendingPieces.shift()
  }

  async #writePiece(topic: string, partition: number, bytes: Uint8Array, compressed: Uint8Array): Promise<void> {
    if (this.#pieces.length === bundleFilesMax) throw createTooManyPiecesError()
    this.#sizes.unpacked += bytes.length
    // Highly repetitive records are stored uncompressed, or the bundle would be rejected as a zip bomb.
    const isCompressed = mayUnpackTo(this.#sizes.stored + compressed.length, this.#sizes.unpacked)
    // `bytes` must be copied, because the collector may reuse its memory while the file stream is still writing it.
    const stored = isCompressed ? compressed : bytes.slice()
    this.#sizes.stored += stored.length
    const name = `${String(batchBaseOffset(bytes, 0)).padStart(20, '0')}.log${isCompressed ? '.zst' : ''}`
    const path = `${this.#chooseFolderPrefix(topic)}-${partition}/${name}`
    this.#pieces.push({ path, topic, partition, bytes: bytes.length })
    await this.#addZipEntry(path, createChunkStream(stored))
  }

  /** Numbers topics that differ only in case, as in `Orders~2`. Otherwise, extracting the bundle on Windows or macOS would merge them. */
  #chooseFolderPrefix(topic: string): string {
    const spellings = this.#topicsByLowerCaseName.get(topic.toLowerCase()) ?? []
    if (!spellings.includes(topic)) spellings.push(topic)
    this.#topicsByLowerCaseName.set(topic.toLowerCase(), spellings)
    return spellings[0] === topic ? topic : `${topic}~${spellings.indexOf(topic) + 1}`
  }

  /** Adds the content as a stream, because the zip library retains every buffer until the archive is finished. */
  async #addZipEntry(path: string, content: Readable): Promise<void> {
    // If the file has already failed, this throws its error.
    if (this.#file.destroyed) await this.#fileWritten
    await new Promise((resolve, reject) => {
      this.#rejectCurrentEntry = reject
      this.#zip.addReadStream(content.once('end', resolve), path, { compress: false, mtime })
    })
  }
}

/** Pushes small chunks, so that the stream ends only once most of it has been written to the file. */
function createChunkStream(bytes: Uint8Array): Readable {
  const chunkBytes = 262_144
  const stream = new Readable({ read: () => undefined, highWaterMark: chunkBytes })
  for (let at = 0; at < bytes.length; at += chunkBytes) stream.push(bytes.subarray(at, at + chunkBytes))
  stream.push(null)
  return stream
}

const createTooManyPiecesError = () =>
  refused('this slice has too many parts for one bundle', 'Take fewer topics or a shorter span.')
