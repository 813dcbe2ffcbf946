// Writes snapshots of the metadata image (KIP-630), so that the metadata log stays small. A snapshot is due when enough bytes have been
// applied since the last one, or when an interval has passed. The interval starts with the first batch after the last snapshot, so an
// idle cluster writes none.
import type { Logger } from '../../kafka/env/logger.ts'
import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import type { RaftNode } from '../consensus/raft-node.ts'
import type { MetadataImage } from './image.ts'
import { metadataVersionOf } from './feature-levels.ts'
import { eachImageRecord } from './image-records.ts'
import { encodeMetadataRecord } from './metadata-record-codec.ts'

interface SnapshotWriterOptions {
  /** The log to which the snapshots are written. */
  readonly raft: RaftNode
  readonly timers: Timers
  readonly logger: Logger
  readonly bytesBetweenSnapshots: number
  readonly intervalMs: number
  /** Returns the current metadata. */
  image(): MetadataImage
  /** Returns the size of the records that were applied to the image since the last snapshot. */
  bytesSinceSnapshot(): number
  /** Called when a snapshot begins. It must reset the count of `bytesSinceSnapshot`. */
  onSnapshotStarted(): void
}

/** Encoding a large image at once would block the broker for half a second, so each turn of the event loop encodes only this many. */
const recordsPerStep = 500

export class MetadataSnapshotWriter {
  readonly #options: SnapshotWriterOptions
  #hasIntervalElapsed = false
  #isWriting = false
  #cancelInterval: CancelTimer | undefined

  constructor(options: SnapshotWriterOptions) {
    this.#options = options
  }

  /** Call this after each batch of metadata records that was applied to the image. */
  writeIfDue(): void {
    this.#startIntervalUnlessRunning()
    const image = this.#options.image()
    const isDue = this.#hasIntervalElapsed || this.#options.bytesSinceSnapshot() >= this.#options.bytesBetweenSnapshots
    if (isDue && !this.#isWriting && this.#isNewerThanLastSnapshot(image)) this.#startWriting(image)
  }

  #startIntervalUnlessRunning(): void {
    this.#cancelInterval ??= this.#options.timers.after(this.#options.intervalMs, () => {
      this.#hasIntervalElapsed = true
      this.writeIfDue()
    })
  }

  #isNewerThanLastSnapshot(image: MetadataImage): boolean {
    return image.offset > this.#options.raft.snapshotEndOffset
  }

  #startWriting(image: MetadataImage): void {
    this.#isWriting = true
    this.#hasIntervalElapsed = false
    this.#cancelInterval?.()
    this.#cancelInterval = undefined
    this.#options.onSnapshotStarted()
    this.#encodeAndWrite(image)
  }

  /** Encodes the image over several turns of the event loop. The image is immutable, so new batches may be applied meanwhile. */
  #encodeAndWrite(image: MetadataImage): void {
    const records = eachImageRecord(image)
    const values: Uint8Array[] = []
    const encodeNextRecords = (): void => {
      for (let count = 0; count < recordsPerStep; count++) {
        const next = records.next()
        if (next.done === true) return this.#write(image, values)
        values.push(encodeMetadataRecord(next.value, metadataVersionOf(image)))
      }
      this.#options.timers.soon(encodeNextRecords)
    }
    encodeNextRecords()
  }

  #write(image: MetadataImage, values: readonly Uint8Array[]): void {
    this.#isWriting = false
    // Meanwhile the leader may have sent a newer snapshot, or the node may have stopped.
    if (!this.#isNewerThanLastSnapshot(image) || this.#options.raft.isStopped()) return
    this.#options.raft.writeSnapshot(image.offset, values)
    this.#options.logger.write('info', 'metadata.snapshot', { endOffset: image.offset, epoch: image.epoch })
  }
}
