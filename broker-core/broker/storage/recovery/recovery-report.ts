import type { Clock } from '../../../kafka/env/clock.ts'
import type { RecoveryProgress } from '../directory/log-directory-port.ts'

/** Recovery works in blocks of milliseconds, but people only need a few figures a second. */
const reportEveryMs = 250

export interface PartitionToScan {
  readonly partition: string
  readonly bytes: number
}

/** Adds up the recovery progress of a directory's partitions and reports it at a limited rate. */
export class RecoveryReport {
  readonly #directory: string
  readonly #clock: Clock
  readonly #tell: (progress: RecoveryProgress) => void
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
    this.#tell = report
    this.#totalBytes = toScan.reduce((sum, one) => sum + one.bytes, 0)
  }

  /** `bytes` of the present partition have been checked so far. */
  scanned({ partition, bytes }: PartitionToScan, doneBytes: number): void {
    this.#say(partition, this.#finishedBytes + Math.min(doneBytes, bytes))
  }

  /** Removed bytes count as finished, because they are never read again. */
  finished({ partition, bytes }: PartitionToScan): void {
    this.#finishedBytes += bytes
    this.#say(partition, this.#finishedBytes)
  }

  #say(partition: string, doneBytes: number): void {
    if (this.#totalBytes === 0) return
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#reportedMs < reportEveryMs && doneBytes < this.#totalBytes) return
    this.#reportedMs = nowMs
    this.#tell({ directory: this.#directory, doneBytes, totalBytes: this.#totalBytes, partition })
  }
}
