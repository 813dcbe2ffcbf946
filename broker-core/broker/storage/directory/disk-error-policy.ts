// Decides what a disk error means for a log directory. As in Kafka, the first error takes the whole directory offline, and from then on
// every operation throws StorageFailure (DISK-38 in docs/rules). Two errors are tolerated if the caller can repeat its work later. They
// are thrown as DiskError, and the directory stays online:
// - `busy`: another program has locked a file, as virus scanners do on Windows. It is tolerated inside `toleratingLocks`.
// - `no-space`: the disk is full. It is tolerated for writes inside `toleratingFullDisk`, and for all writes to scratch files.

import { DiskError, isDiskFull } from '../../../kafka/env/disk.ts'
import { StorageFailure } from '../partition-log.ts'

/** Scratch files are written by compaction and by periodic checkpoints. Nothing depends on them until they are renamed. */
const scratchFilePattern = /\.(cleaned|next\.tmp)$/

interface DiskErrorListeners {
  /** Called once, when the directory goes offline. */
  onFailure(failure: StorageFailure): void
  /** Called whenever a locked file is tolerated. */
  onLocked(path: string): void
}

interface FailedOperation {
  readonly toleratesLocks: boolean
  /** The file that the operation was writing. Undefined for other operations, such as reads and renames. */
  readonly writtenPath: string | undefined
}

export class DiskErrorPolicy {
  readonly #directory: string
  readonly #listeners: DiskErrorListeners
  #toleratesLocks = false
  #toleratesFullDisk = false
  #failure: StorageFailure | undefined

  constructor(directory: string, listeners: DiskErrorListeners) {
    this.#directory = directory
    this.#listeners = listeners
  }

  /** Why the directory is offline; undefined while it is online. */
  get failure(): StorageFailure | undefined {
    return this.#failure
  }

  /** Runs a disk operation, unless the directory is offline, and handles its error. A write passes its file as `writtenPath`. */
  guard<T>(operation: () => T, writtenPath?: string): T {
    if (this.#failure !== undefined) throw this.#failure
    try {
      return operation()
    } catch (error) {
      throw this.handleError(error, { toleratesLocks: this.#toleratesLocks, writtenPath })
    }
  }

  /** Takes the directory offline unless the error is tolerated. Returns the error to throw. */
  handleError(error: unknown, { toleratesLocks, writtenPath }: FailedOperation): unknown {
    if (!(error instanceof DiskError)) return error
    const toleratesFullDisk = writtenPath !== undefined && (this.#toleratesFullDisk || scratchFilePattern.test(writtenPath))
    if (toleratesFullDisk && isDiskFull(error)) return error
    if (toleratesLocks && error.kind === 'busy') {
      this.#listeners.onLocked(error.path)
      return error
    }
    return this.goOffline(error)
  }

  /** Returns the directory's first failure, even if it was already offline. */
  goOffline(cause: unknown): StorageFailure {
    if (this.#failure !== undefined) return this.#failure
    const detail = cause instanceof Error ? cause.message : String(cause)
    this.#failure = new StorageFailure(this.#directory, detail, { cause })
    this.#listeners.onFailure(this.#failure)
    return this.#failure
  }

  toleratingLocks<T>(work: () => T): T {
    const previousSetting = this.#toleratesLocks
    this.#toleratesLocks = true
    try {
      return work()
    } finally {
      this.#toleratesLocks = previousSetting
    }
  }

  toleratingFullDisk(work: () => void): void {
    this.#toleratesFullDisk = true
    try {
      work()
    } finally {
      this.#toleratesFullDisk = false
    }
  }
}
