import { unlessBusy } from '../../kafka/env/disk.ts'
import { replyMemory } from '../../kafka/wire/inbound-memory.ts'
import type { Partition } from '../replication/partition.ts'
import type { Acquisition } from './acquisition.ts'
import type { ShareSettings } from './settings.ts'

const readBytesMin = 4 * 1024
const readBytesMax = 1024 * 1024
/** The most reads in one `readInto`. A long stretch of aborted records must not block the thread, so the fetch continues later. */
const readsMax = 32
/** Read a little more than estimated, in case the next records are larger. */
const estimateMargin = 1.25
/** This many doublings lead from `readBytesMin` to `readBytesMax`. */
const doublingsMax = 8

/** Reads a partition's log for one share group (KIP-932), with that group's isolation level and offset reset strategy. */
export class ShareLog {
  readonly #replica: Partition
  /**
   * The average record size in the last read, from which the size of the next read is estimated. The client's byte limit is no guide:
   * it typically allows 50 MB, but wants only 500 records.
   */
  #bytesPerRecord = 0

  constructor(replica: Partition) {
    this.#replica = replica
  }

  get startOffset(): number {
    return this.#replica.log.logStartOffset
  }

  /** The offset below which the group may read (SH-06). */
  readableEnd({ readsCommitted }: ShareSettings): number {
    const { log } = this.#replica
    return readsCommitted ? log.lastStableOffset : log.highWatermark
  }

  /**
   * Returns the offset at which a new group starts, according to `share.auto.offset.reset` (SH-06). Undefined if it is not known yet:
   * a new leader's high watermark is still catching up, or another process has locked a log file.
   */
  firstOffsetOf({ offsetReset }: ShareSettings, nowMs: number): number | undefined {
    const { log } = this.#replica
    if (offsetReset === 'earliest') return log.logStartOffset
    if (this.#replica.isCatchingUpHighWatermark) return undefined
    if (offsetReset === 'latest') return log.highWatermark
    // The remaining strategy is `by_duration`.
    const timestampMs = Math.max(0, nowMs - offsetReset.backMs)
    return unlessBusy(() => log.offsetForTime(timestampMs, log.highWatermark)?.offset ?? log.highWatermark)
  }

  /** Returns how many readable bytes follow `fromOffset`. Returns `bytesMax` if one read does not reach the end, or fails. */
  bytesFrom(fromOffset: number, bytesMax: number, settings: ShareSettings): number {
    const belowOffset = this.readableEnd(settings)
    const maxBytes = Math.min(bytesMax, readBytesMax)
    const read = this.#replica.read({ fromOffset, belowOffset, maxBytes, atLeastOneBatch: true })
    return read === undefined || read.nextOffset < belowOffset ? bytesMax : read.sizeBytes
  }

  /**
   * Offers batches to `acquisition`, which takes records for one ShareFetch and advances its `nextOffset`, until it is full or the log
   * ends. If a disk operation fails, for example on a locked file, the replica returns undefined and reading stops for now.
   */
  readInto(acquisition: Acquisition, settings: ShareSettings): void {
    const belowOffset = this.readableEnd(settings)
    for (let reads = 0; reads < readsMax && acquisition.nextOffset < belowOffset; reads++) {
      const fromOffset = acquisition.nextOffset
      const estimatedBytes = Math.ceil(acquisition.recordsLeft * this.#bytesPerRecord * estimateMargin)
      // The minimum size doubles with each read that was not enough.
      const minBytes = readBytesMin << Math.min(reads, doublingsMax)
      const maxBytes = Math.min(Math.max(estimatedBytes, minBytes), readBytesMax)
      const read = this.#replica.read({ fromOffset, belowOffset, maxBytes, atLeastOneBatch: true, allocate: replyMemory })
      if (read === undefined || read.sizeBytes === 0) return
      this.#bytesPerRecord = read.sizeBytes / (read.nextOffset - read.firstBatchBaseOffset)
      const aborted = settings.readsCommitted ? this.#replica.abortedTransactions(fromOffset, read.nextOffset) : []
      if (aborted === undefined) return
      for (const chunk of read.chunks) acquisition.offer(chunk, aborted)
    }
  }
}
