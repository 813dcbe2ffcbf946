import type { Clock } from '../../../kafka/env/clock.ts'
import type { RecoveryProgress } from '../directory/log-directory-port.ts'

/** Recovery makes progress every few milliseconds, but a progress display needs only a few updates a second. */
const reportEveryMs = 250

export interface PartitionToScan {
  readonly partition: string
  /** How many bytes of its log have to be scanned. */
  readonly bytes: number
}

/** Adds up the recovery progress of a directory's partitions and reports it at a limited rate. */
export class RecoveryReport {
  readonly #directory: string
  readonly #clock: Clock
  readonly #onProgress: (progress: RecoveryProgress) => void
  readonly #totalBytes: number
  /** Bytes of the partitions that are finished. */
  #finishedBytes = 0
  #reportedMs = Number.NEGATIVE_INFINITY

  constructor(
    directory: string,
    toScan: readonly PartitionToScan[],
    clock: Clock,
    report: (progress: RecoveryProgress) => void = () => undefined,
  ) {
    this.#directory = directory
    this.#clock = clock
    this.#onProgress = report
    this.#totalBytes = toScan.reduce((sum, it) => sum + it.bytes, 0)
  }

  /** Records that `doneBytes` of the current partition have been scanned so far. */
  scanned({ partition, bytes }: PartitionToScan, doneBytes: number): void {
    this.#reportIfDue(partition, this.#finishedBytes + Math.min(doneBytes, bytes))
  }

  /** Counts all bytes of the partition as done, including any that recovery has truncated instead of scanning them. */
  finished({ partition, bytes }: PartitionToScan): void {
    this.#finishedBytes += bytes
    this.#reportIfDue(partition, this.#finishedBytes)
  }

  #reportIfDue(partition: string, doneBytes: number): void {
    if (this.#totalBytes === 0) return
    const nowMs = this.#clock.monotonicMs()
    // The completion is always reported.
    if (nowMs - this.#reportedMs < reportEveryMs && doneBytes < this.#totalBytes) return
    this.#reportedMs = nowMs
    this.#onProgress({ directory: this.#directory, doneBytes, totalBytes: this.#totalBytes, partition })
  }
}
