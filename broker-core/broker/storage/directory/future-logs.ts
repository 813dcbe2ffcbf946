// A replica moves to another log directory of its broker by being copied (KIP-113, REPL-18). The copy, in a `…-future` directory, is the
// *future* log, and the original is the *current* log. The caller opens the future log, copies until it has caught up, and then promotes
// it, which makes it the partition's log.
import { assert } from '../../../kafka/base/assert.ts'
import { isBusy } from '../../../kafka/env/disk.ts'
import type { DirectoryFiles } from './directory-files.ts'
import { partitionDirectoryName, suffixedDirectoryName } from '../../../kafka/model/file-names.ts'
import { agreedEnd, copyStep } from './future-copy.ts'
import { Log } from '../log.ts'
import type { LogContext } from '../log-context.ts'
import { loadLog } from '../recovery/log-loading.ts'
import { StorageFailure, type LogConfigInput, type PartitionLog } from '../partition-log.ts'

export interface PartitionIdentity {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
}

/** What the future logs need from the log directory that contains them. */
interface OwningDirectory {
  readonly path: string
  readonly files: DirectoryFiles
  readonly context: LogContext
  /** Returns the unique part of a directory's name. */
  uniqueHex(): string
  /** Creates the partition's directory with its `partition.metadata`. */
  makePartitionDirectory(directory: string, identity: PartitionIdentity): void
  /** Writes the log directory's checkpoint files, which are durable when this returns. */
  writeCheckpoints(): void
  /** Renames the directory to `…-delete`; its files are removed soon. */
  discard(log: Log): void
}

/** The future logs of one log directory. */
export class FutureLogs {
  readonly #owner: OwningDirectory
  readonly #logs = new Map<string, Log>()

  constructor(owner: OwningDirectory) {
    this.#owner = owner
  }

  all(): Iterable<Log> {
    return this.#logs.values()
  }

  get(topic: string, partition: number): Log | undefined {
    return this.#logs.get(partitionDirectoryName(topic, partition))
  }

  /** Registers a future log that was found on disk or has just been created. */
  found(log: Log): void {
    this.#logs.set(partitionDirectoryName(log.topic, log.partition), log)
  }

  /** Returns the future log for a move. Resumes an existing one, unless it belongs to another topic of the same name. */
  open(currentLog: PartitionLog, config: LogConfigInput): Log {
    const current = asLog(currentLog)
    const existingFuture = this.get(current.topic, current.partition)
    if (existingFuture?.topicId === current.topicId) {
      truncateToAgreement(existingFuture, current)
      // From now on, the current log remembers its truncations, so that the copy can repeat them.
      current.copying.begin(existingFuture, this.#owner.files)
      return existingFuture
    }
    if (existingFuture !== undefined) this.delete(current.topic, current.partition)
    return this.#create(current, config)
  }

  #create(current: Log, config: LogConfigInput): Log {
    const { context, path } = this.#owner
    const { topic, partition, topicId } = current
    const directory = `${path}/${suffixedDirectoryName(topic, partition, this.#owner.uniqueHex(), '-future')}`
    this.#owner.makePartitionDirectory(directory, { topic, partition, topicId })
    const emptyLogState = { recoveryPoint: 0, logStartOffset: 0, highWatermark: 0, wasClean: false, isNew: true }
    // The future log keeps the current log's first dirty offset of this moment. If the cleaner advances during the move, some of the
    // records that it removes may already have been copied, so that range must stay dirty in the copy.
    const initialState = { ...emptyLogState, firstDirtyOffset: current.firstDirtyOffset }
    const log = loadLog({ topic, partition, topicId, config, directory, ...initialState }, context)
    current.copying.begin(log, context.files)
    this.found(log)
    return log
  }

  /** Copies about `maxBytes`. Returns the number of bytes copied, which is 0 once the future log has caught up. */
  copy(currentLog: PartitionLog, maxBytes: number): number {
    const current = asLog(currentLog)
    const future = this.get(current.topic, current.partition)
    assert(future !== undefined, 'a move has its future log')
    return copyStep(current, future, maxBytes)
  }

  /** Starts to sync the copied records to disk, so that `promote` has little to wait for. */
  flushAhead(topic: string, partition: number): void {
    this.get(topic, partition)
      ?.segments.active.syncInBackground()
      .catch((error: unknown) => {
        // Two errors can be ignored: an offline directory has already reported its failure, and `promote` syncs a file that is locked now.
        if (!(error instanceof StorageFailure || isBusy(error))) throw error
      })
  }

  /**
   * Makes the future log the partition's log. Its content and the checkpoints are made durable before its directory is renamed.
   * `current` is omitted if only the future log is left, after a crash or the loss of a disk.
   */
  promote(spec: { topic: string; partition: number; config: LogConfigInput; current?: PartitionLog }): Log {
    const { context, files, path } = this.#owner
    const { topic, partition, config } = spec
    const future = this.get(topic, partition)
    assert(future !== undefined, 'a move has its future log')
    const current = spec.current === undefined ? undefined : asLog(spec.current)
    assert(current === undefined || current.logEndOffset === future.logEndOffset, 'only a whole copy takes the place')
    if (current !== undefined) {
      // Open the files first, so that a locked file cannot stop the next step halfway. `inherit` copies the epochs and the producer state.
      future.openFiles()
      future.inherit(current)
    }
    // The future log is closed here, and is loaded again below as a new `Log`, from the renamed directory.
    future.close()
    this.#owner.writeCheckpoints()
    const directory = `${path}/${partitionDirectoryName(topic, partition)}`
    files.renameDirectory(future.directory, directory)
    files.syncDirectory(path)
    this.#logs.delete(partitionDirectoryName(topic, partition))
    const { topicId, recoveryPoint, logStartOffset, highWatermark, firstDirtyOffset } = future
    const offsets = { recoveryPoint, logStartOffset, highWatermark, firstDirtyOffset }
    const log = loadLog({ topic, partition, topicId, config, directory, ...offsets, wasClean: true, isNew: false }, context)
    // The files do not have all of the inherited state: they lack transactions that ended above the high watermark, and leader epochs
    // without records. So the loaded log takes over the producer state and the epochs once more.
    if (current !== undefined) {
      log.producerStates = current.producerStates
      log.epochs.replaceWith(current.epochs.entries)
    }
    return log
  }

  delete(topic: string, partition: number): void {
    const log = this.get(topic, partition)
    if (log === undefined) return
    this.#logs.delete(partitionDirectoryName(topic, partition))
    this.#owner.discard(log)
  }
}

/**
 * The two logs may have diverged since the future log was written. Like a follower, it is truncated until all of it agrees with the
 * current log. That can take several steps, because each step only compares the last leader epoch that is left.
 */
function truncateToAgreement(future: Log, current: Log): void {
  let agreedEndOffset = agreedEnd(current, future)
  while (agreedEndOffset < future.logEndOffset) {
    future.truncateTo(agreedEndOffset)
    agreedEndOffset = agreedEnd(current, future)
  }
}

function asLog(log: PartitionLog): Log {
  assert(log instanceof Log, 'logs of this storage only')
  return log
}
