// Carries out the renames and removals ("changes") in one log directory. On Windows, a change is *blocked* while another program, such
// as a virus scanner, has the file open. A blocked change can be postponed: it is then added to a queue, noted in a journal file so that
// it survives a crash, and retried in the background until it succeeds or times out.
import { DiskError, isBusy } from '../disk.ts'
import type { Env } from '../env.ts'
import type { ChangeJournal } from './change-journal.ts'
import type { Change, ChangeQueue } from './change-queue.ts'
import type { FileHandles } from './file-handles.ts'
import { RetryTimer } from './retry-timer.ts'
import { findUnnotedChanges } from './settled-view.ts'

type RunnerEnv = Pick<Env, 'disk' | 'timers' | 'logger'>

/** Renames `from` to `to`. Without `to`, it removes `from`. */
type RenameOrRemoval = Pick<Change, 'from' | 'to'>

interface RunnerOptions {
  /** The postponed changes, in order. */
  readonly queue: ChangeQueue
  readonly journal: ChangeJournal
  /** The broker's own open files. `withDescriptor` retries a call that runs out of file descriptors. */
  readonly handles: FileHandles
  /** A change that stays blocked for this long has failed. */
  readonly blockedMsMax: number
  /** Syncs a directory, which may itself be waiting for its rename. */
  syncDirectory(path: string): void
  /** Called if a retry in the background fails. The runner has been closed by then. */
  readonly onFailure: (error: DiskError) => void
}

/** A warning is logged when a change has been blocked for this long. */
const warningAfterMs = 10_000
/** The most changes that can be postponed at a time. */
const changesMax = 4_096
/** Each finished change costs two syncs, so a long queue is worked off in rounds, between which the broker serves requests. */
const changesPerRoundMax = 16

export const getParentDirectory = (path: string): string => path.slice(0, path.lastIndexOf('/'))

export class ChangeRunner {
  readonly #env: RunnerEnv
  readonly #options: RunnerOptions
  readonly #timer: RetryTimer
  /** For how long each postponed change has been blocked. */
  readonly #blockedMs = new WeakMap<Change, number>()
  /** After one warning, no other is logged until the queue has been empty. */
  #hasWarned = false
  #isClosed = false

  constructor(env: RunnerEnv, options: RunnerOptions) {
    this.#env = env
    this.#options = options
    this.#timer = new RetryTimer(env.timers, waitedMs => this.#retryOrReportFailure(waitedMs))
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get #hasPostponedChanges(): boolean {
    return this.#options.queue.changes.length > 0
  }

  /** Continues with the changes that an earlier run has left in the journal. Throws DiskError. */
  resumeEarlierRun(): void {
    try {
      // The earlier run may have made changes without marking them as done. They leave the queue first, or it would locate files wrongly.
      for (const change of findUnnotedChanges(this.#options.queue, this.#env.disk)) this.#retryChange(change, 0)
      this.#retryRound(0)
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** Makes the change at once, unless a file is in use, or a postponed change concerns one of its paths and has to come first. */
  attempt(change: RenameOrRemoval): 'done' | 'blocked' {
    const { queue } = this.#options
    if (queue.affects(change.from) || queue.affects(change.to)) return 'blocked'
    const busyError = this.#applyToDisk(change)
    return busyError === undefined ? 'done' : 'blocked'
  }

  postpone({ from, to }: RenameOrRemoval): void {
    const { queue, journal, handles } = this.#options
    if (this.#isClosed) throw new DiskError('busy', from, 'the file is in use, and its log directory is closed')
    if (queue.changes.length >= changesMax)
      throw new DiskError('busy', from, `${changesMax} changes are waiting for files in use`)
    // The journal must never name a file that a loss of power can still take away.
    this.#options.syncDirectory(getParentDirectory(from))
    queue.add(handles.withDescriptor(() => journal.add(from, to)))
    if (!this.#timer.isScheduled) this.#timer.resetBackoff()
    this.#timer.schedule()
  }

  /** Retries the postponed changes without waiting for the timer. */
  retryNow(): void {
    if (this.#hasPostponedChanges && !this.#isClosed) this.#retryOrReportFailure(0)
  }

  /** Resolves after the next round of retries, with the delay that has preceded that round. */
  waitForNextRetry(): Promise<number> {
    return this.#isClosed ? Promise.resolve(0) : this.#timer.waitForNextRetry()
  }

  /** Resolves when no change is postponed any more, or after about `timeoutMs`. */
  async settle(timeoutMs: number): Promise<void> {
    this.#timer.resetBackoff()
    let waitedMs = 0
    while (waitedMs < timeoutMs && this.#hasPostponedChanges && !this.#isClosed) waitedMs += await this.waitForNextRetry()
  }

  /** Changes that are still postponed stay in the journal for the next run. */
  close(): void {
    this.#isClosed = true
    this.#timer.cancel()
    this.#options.journal.close()
    this.#timer.wakeWaiters(0)
  }

  #retryOrReportFailure(waitedMs: number): void {
    try {
      this.#retryRound(waitedMs)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.close()
      this.#options.onFailure(error)
    }
  }

  /** Retries the changes that don't depend on an earlier one. `waitedMs` is the pause before this round, and counts as blocked time. */
  #retryRound(waitedMs: number): void {
    const { queue, journal, handles } = this.#options
    const countBefore = queue.changes.length
    for (const change of queue.changes) {
      if (queue.isIndependent(change)) this.#retryChange(change, waitedMs)
      const finishedCount = countBefore - queue.changes.length
      if (finishedCount >= changesPerRoundMax) {
        this.#timer.resetBackoff()
        break
      }
    }
    if (this.#hasPostponedChanges) return this.#timer.schedule()
    this.#hasWarned = false
    // All changes are done, so the journal is deleted. Its files can be in use too, which calls for another round.
    const isJournalDeleted = handles.withDescriptor(() => journal.clear())
    if (!isJournalDeleted) this.#timer.schedule()
  }

  #retryChange(change: Change, waitedMs: number): void {
    const { queue, journal, handles } = this.#options
    const { disk } = this.#env
    const { from, to } = change
    // Our own open files would block the change too, so they are closed. They reopen on their next use.
    handles.release(openPath => queue.isWithin(openPath, from) || (to !== undefined && queue.isWithin(openPath, to)))
    // If the file is gone, an earlier run made the change and ended before it could mark it as done.
    const busyError = disk.exists(from) ? this.#applyToDisk(change) : undefined
    if (busyError !== undefined) return this.#addBlockedTime(change, waitedMs, busyError)
    handles.withDescriptor(() => {
      const directory = getParentDirectory(from)
      if (disk.exists(directory)) disk.syncDirectory(directory)
      journal.markDone(change)
    })
    queue.delete(change)
  }

  /** Returns the error if a file is in use, and undefined on success. Throws any other error. */
  #applyToDisk({ from, to }: RenameOrRemoval): DiskError | undefined {
    try {
      if (to === undefined) this.#env.disk.remove(from, { waits: false })
      else this.#env.disk.rename(from, to, { waits: false })
      return undefined
    } catch (error) {
      if (isBusy(error)) return error
      throw error
    }
  }

  /** Logs a warning after `warningAfterMs`, and throws `busyError` after `blockedMsMax`. */
  #addBlockedTime(change: Change, waitedMs: number, busyError: DiskError): void {
    const blockedMs = (this.#blockedMs.get(change) ?? 0) + waitedMs
    this.#blockedMs.set(change, blockedMs)
    if (blockedMs >= warningAfterMs && !this.#hasWarned) {
      // The error doesn't say which side of a rename is in use. An existing target is the likely one.
      const path = change.to !== undefined && this.#env.disk.exists(change.to) ? change.to : change.from
      this.#env.logger.write('warn', 'log-directory.file-in-use', { path })
      this.#hasWarned = true
    }
    if (blockedMs >= this.#options.blockedMsMax) throw busyError
  }
}
