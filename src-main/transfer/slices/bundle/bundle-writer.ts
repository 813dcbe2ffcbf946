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
import { contentsBytesMax, contentsPath, formatContents, mayUnpackTo, type BundlePiece, piecesMax } from './table-of-contents.ts'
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

/** The real time of an entry would reveal how far anonymizing has moved the timestamps. */
const mtime = new Date(Date.UTC(2000, 0, 2))

class BundleWriter implements SliceWriter {
  readonly #path: string
  readonly #file: WriteStream
  readonly #codecs = { compression: nodeCompression, crc32c }
  readonly #zip = new ZipFile()
  readonly #collector = new PieceCollector((...piece) => this.#store(...piece))
  readonly #pieces: BundlePiece[] = []
  /** The topics so far, by their name in lower case. */
  readonly #spellings = new Map<string, string[]>()
  readonly #sizes = { stored: 0, unpacked: 0 }
  /** The pieces that are being compressed or written, in order. Each one rejects if an earlier one failed. */
  readonly #storing: Promise<void>[] = []
  readonly #written: Promise<void>
  /** Rejects the piece that is currently waiting for the file. */
  #onFailure: (error: unknown) => void = () => undefined

  constructor(path: string, file: WriteStream) {
    this.#path = path
    this.#file = file
    this.#written = pipeline(this.#zip.outputStream, file)
    this.#written.catch((error: unknown) => this.#onFailure(error))
  }

  write(topic: string, partition: number, batches: readonly Uint8Array[]): Promise<void> {
    return writingTo(this.#path, () => this.#collector.add(topic, partition, plainBatches(batches, this.#codecs)))
  }

  finish(contents: SliceContents): Promise<void> {
    return writingTo(this.#path, async () => {
      await this.#collector.storeAll()
      await this.#storing.at(-1)
      const text = Buffer.from(formatContents(contents, this.#pieces))
      if (text.length > contentsBytesMax) throw tooManyPieces()
      this.#zip.addBuffer(text, contentsPath, { mtime })
      this.#zip.end()
      await this.#written
      await renamePath(`${this.#path}.part`, this.#path)
    })
  }

  async abandon(): Promise<void> {
    this.#file.destroy()
    await finished(this.#file).catch(() => undefined)
    await discardPath(`${this.#path}.part`)
  }

  async #store(topic: string, partition: number, bytes: Uint8Array, release: () => void): Promise<void> {
    const before = this.#storing.at(-1)
    const stored = Promise.all([zstdInBackground(bytes), before])
      .then(([packed]) => this.#put(topic, partition, bytes, packed))
      .then(release)
    // The rejection is handled when the promise is awaited later.
    stored.catch(() => undefined)
    if (this.#storing.push(stored) > pendingPiecesMax) await this.#storing.shift()
  }

  async #put(topic: string, partition: number, bytes: Uint8Array, packed: Uint8Array): Promise<void> {
    if (this.#pieces.length === piecesMax) throw tooManyPieces()
    this.#sizes.unpacked += bytes.length
    // Highly repetitive records are stored uncompressed, or the bundle would be rejected as a zip bomb.
    const isPacked = mayUnpackTo(this.#sizes.stored + packed.length, this.#sizes.unpacked)
    // The file may still be reading a piece after it was added.
    const stored = isPacked ? packed : bytes.slice()
    this.#sizes.stored += stored.length
    const name = `${String(batchBaseOffset(bytes, 0)).padStart(20, '0')}.log${isPacked ? '.zst' : ''}`
    const path = `${this.#folderPrefixOf(topic)}-${partition}/${name}`
    this.#pieces.push({ path, topic, partition, bytes: bytes.length })
    await this.#add(path, streamOf(stored))
  }

  /** Numbers topics that differ only in case, as in `Orders~2`. Otherwise, extracting the bundle on Windows or macOS would merge them. */
  #folderPrefixOf(topic: string): string {
    const spellings = this.#spellings.get(topic.toLowerCase()) ?? []
    if (!spellings.includes(topic)) spellings.push(topic)
    this.#spellings.set(topic.toLowerCase(), spellings)
    return spellings[0] === topic ? topic : `${topic}~${spellings.indexOf(topic) + 1}`
  }

  /** Adds the content as a stream, because the zip library retains every buffer until the archive is finished. */
  async #add(path: string, content: Readable): Promise<void> {
    if (this.#file.destroyed) await this.#written
    await new Promise((resolve, reject) => {
      this.#onFailure = reject
      this.#zip.addReadStream(content.once('end', resolve), path, { compress: false, mtime })
    })
  }
}

/** Pushes small chunks, so that the stream ends only once most of it has been written to the file. */
function streamOf(bytes: Uint8Array): Readable {
  const stepBytes = 262_144
  const stream = new Readable({ read: () => undefined, highWaterMark: stepBytes })
  for (let at = 0; at < bytes.length; at += stepBytes) stream.push(bytes.subarray(at, at + stepBytes))
  stream.push(null)
  return stream
}

const tooManyPieces = () => refused('this slice has too many parts for one bundle', 'Take fewer topics or a shorter span.')
