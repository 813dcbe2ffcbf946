// On Windows, a file cannot be renamed, removed or written while another program, such as a virus scanner, has it open. This disk hides
// such refusals from the broker by postponing the change. A `Change` renames `from` to `to`, or removes `from` if `to` is undefined.
// Callers use paths as if all changes were done. `locate` translates such a path to where the file really is at the moment, and
// `queue.locate` returns undefined if the pending changes leave nothing at that path.
import type { CancelTimer } from '../clock.ts'
import { type Disk, type DiskFile, type DiskLock, DiskError, isBusy, type LockWait, withLockWait } from '../disk.ts'
import type { Env } from '../env.ts'
import { ignoresCase } from '../ignores-case.ts'
import { ChangeJournal, readJournal } from './change-journal.ts'
import { type Change, ChangeQueue } from './change-queue.ts'
import { FileHandles } from './file-handles.ts'
import { findUnnotedChanges, SettledView } from './settled-view.ts'

type PostponingEnv = Pick<Env, 'disk' | 'timers' | 'random' | 'logger'>

const firstRetryMs = 10
const retryMsMax = 1_000
/** A refusal is logged when it has lasted this long. */
const warningAfterMs = 10_000
/** A refusal that lasts this long is a failure. Only time spent retrying counts, so a computer that was asleep has used none. */
export const lastingRefusalMs = 600_000
/** With more postponed changes than this, a refusal is a failure. */
const changesMax = 4_096
/** Each finished change costs two syncs, so a long queue is worked off in rounds, between which the broker serves requests. */
const changesPerRoundMax = 16
/** The share of the process's file descriptors that one directory may use. Other brokers in the process and sockets need the rest. */
const descriptorShare = 1 / 8
const copyBlockBytes = 1_048_576

const getParentPath = (path: string): string => path.slice(0, path.lastIndexOf('/'))

/**
 * The disk of one log directory, on which a file in use never stops a rename, a removal or a write (DISK-39). A refused change is noted
 * in a journal and retried in the background. Callers see it as done, also after a crash, so they need not know about such refusals.
 */
export class PostponingDisk extends SettledView implements Disk {
  readonly #env: PostponingEnv
  readonly #journal: ChangeJournal
  /** The open files, which it can close and reopen unnoticed. `withDescriptor` retries a call that runs out of file descriptors. */
  readonly #handles: FileHandles
  readonly #onFailure: (error: DiskError) => void
  /** For how long each change has been refused. */
  readonly #refusedMs = new WeakMap<Change, number>()
  /** Called after the next round of retries. */
  #waiters: ((waitedMs: number) => void)[] = []
  #retryMs = firstRetryMs
  #cancelRetry: CancelTimer | undefined
  /** Whether the changes that are waiting now have caused a warning. */
  #hasWarned = false
  #isClosed = false

  /** Continues with the changes of an earlier run. `onFailure` is called if a postponed change fails. Throws DiskError. */
  constructor(root: string, env: PostponingEnv, onFailure: (error: DiskError) => void) {
    const { disk } = env
    const stored = readJournal(root, disk)
    super(disk, new ChangeQueue(stored.pending, ignoresCase(root, disk)))
    this.#env = env
    this.#onFailure = onFailure
    this.#journal = new ChangeJournal(root, disk, stored)
    this.#handles = new FileHandles(
      {
        open: (path, mode) => this.#openAt(this.locate(path), mode),
        replaceByCopy: path => this.#replaceByCopy(path),
        // A background sync has just closed its file. Retry right now, because the next sync may open it again before a timer fires.
        closedAfterSync: () => {
          if (this.hasPostponedChanges && !this.#isClosed) this.#retryOrFail(0)
        },
      },
      Math.ceil((disk.openFilesLimit?.() ?? Number.POSITIVE_INFINITY) * descriptorShare),
    )
    try {
      // An earlier run may have made changes without marking them as done. That is caught up first, or `locate` would be wrong.
      for (const change of findUnnotedChanges(this.queue, disk)) this.#retryChange(change, 0)
      this.#retryChanges(0)
    } catch (error) {
      this.close()
      throw error
    }
  }

  override open(path: string, mode: 'read' | 'write' | 'create'): DiskFile {
    if (mode === 'read') return this.#handles.create(path, mode, this.#openAt(this.locate(path), mode))
    return this.#handles.create(path, 'write', this.#openForWriting(path, mode))
  }

  override list(path: string): string[] {
    return this.#handles.withDescriptor(() => super.list(path))
  }

  sizeOf(path: string): number {
    return this.disk.sizeOf(this.locate(path))
  }

  isShared(path: string): boolean {
    return this.disk.isShared(this.locate(path))
  }

  modifiedMs(path: string): number {
    return this.disk.modifiedMs(this.locate(path))
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.disk.setModifiedMs(this.locate(path), modifiedMs)
  }

  makeDirectory(path: string): void {
    const location = this.queue.locate(path)
    if (location !== undefined) return this.disk.makeDirectory(location)
    // The name is still taken by something whose rename or removal is pending, so the directory gets a temporary name for now.
    this.makeDirectory(getParentPath(path))
    const temporary = this.#createTemporaryPath(path)
    this.disk.makeDirectory(this.locate(temporary))
    this.#postpone(temporary, path)
  }

  rename(from: string, to: string): void {
    if (this.#changeNow(from, to)) return
    if (!this.exists(from)) throw new DiskError('not-found', from, 'there is nothing to rename')
    this.#postpone(from, to)
  }

  remove(path: string): void {
    if (!this.#changeNow(path, undefined) && this.exists(path)) this.#postpone(path, undefined)
  }

  /** Needs no journal and never fails because of a file in use: the next start removes such files by their suffix. */
  async removeInBackground(path: string): Promise<void> {
    for (let waitedMs = 0; waitedMs < lastingRefusalMs && !this.#isClosed; waitedMs += await this.#waitForNextRetry()) {
      if (this.queue.affects(path)) continue
      try {
        return await this.disk.removeInBackground(path)
      } catch (error) {
        if (!isBusy(error) && !(error instanceof DiskError && error.kind === 'too-many-open')) throw error
      }
    }
  }

  syncDirectory(path: string): void {
    this.#handles.withDescriptor(() => this.disk.syncDirectory(this.locate(path)))
  }

  space(path: string): { totalBytes: number; freeBytes: number } {
    return this.disk.space(path)
  }

  lock(path: string): DiskLock | undefined {
    return this.disk.lock(path)
  }

  withLockWait<T>(wait: LockWait, work: () => T): T {
    return withLockWait(this.disk, wait, work)
  }

  /** Resolves when no change is postponed any more, or after about `timeoutMs`. */
  async settle(timeoutMs: number): Promise<void> {
    this.#retryMs = firstRetryMs
    let waitedMs = 0
    while (waitedMs < timeoutMs && this.hasPostponedChanges && !this.#isClosed) waitedMs += await this.#waitForNextRetry()
  }

  /** Changes that are still postponed stay in the journal for the next run. */
  close(): void {
    this.#isClosed = true
    this.#cancelRetry?.()
    this.#journal.close()
    for (const wake of this.#waiters.splice(0)) wake(0)
  }

  #openAt(location: string, mode: 'read' | 'write' | 'create'): DiskFile {
    return this.#handles.withDescriptor(() => this.disk.open(location, mode))
  }

  /** Returns undefined if another program has the file open and lets nobody write. */
  #openForWriting(path: string, mode: 'write' | 'create'): DiskFile | undefined {
    if (mode === 'create' && this.queue.locate(path) === undefined) return this.#createUnderTemporaryName(path)
    try {
      return this.#openAt(this.locate(path), mode)
    } catch (error) {
      if (!isBusy(error)) throw error
      if (this.exists(path)) return undefined
      // On Windows, the name of a removed file can stay taken until the last program has closed it.
      if (mode === 'create') return this.#createUnderTemporaryName(path)
      throw error
    }
  }

  /** Creates a file whose own name is still taken: it gets a temporary name, and the rename to `path` is postponed. */
  #createUnderTemporaryName(path: string, fill?: (file: DiskFile) => void): DiskFile {
    const temporary = this.#createTemporaryPath(path)
    const file = this.#openAt(this.locate(temporary), 'create')
    try {
      fill?.(file)
      this.#postpone(temporary, path)
      return file
    } catch (error) {
      file.close()
      throw error
    }
  }

  /** Makes a file writable that another program has locked, by putting a copy in its place. */
  #replaceByCopy(path: string): DiskFile {
    const location = this.locate(path)
    this.#handles.release(openPath => this.queue.isWithin(openPath, location))
    const source = this.#openAt(location, 'read')
    try {
      return this.#createUnderTemporaryName(path, copy => copyContent(source, copy))
    } finally {
      source.close()
    }
  }

  #createTemporaryPath(path: string): string {
    const hex = [...this.#env.random.bytes(8)].map(byte => byte.toString(16).padStart(2, '0')).join('')
    return `${getParentPath(path)}/.${hex}.tmp`
  }

  /** Makes the change at once if possible. Returns false if a file is in use, or if a pending change concerns the same path. */
  #changeNow(from: string, to: string | undefined): boolean {
    return !this.queue.affects(from) && !this.queue.affects(to) && this.#tryChange(from, to) === undefined
  }

  /** Makes the change on the real disk. Returns the error if a file is in use, and undefined on success. */
  #tryChange(from: string, to: string | undefined): DiskError | undefined {
    try {
      if (to === undefined) this.disk.remove(from, { waits: false })
      else this.disk.rename(from, to, { waits: false })
      return undefined
    } catch (error) {
      if (isBusy(error)) return error
      throw error
    }
  }

  #postpone(from: string, to: string | undefined): void {
    if (this.#isClosed) throw new DiskError('busy', from, 'the file is in use, and its log directory is closed')
    if (this.queue.changes.length >= changesMax)
      throw new DiskError('busy', from, `${changesMax} changes are waiting for files in use`)
    // The journal must never name a file that a loss of power can still take away.
    this.syncDirectory(getParentPath(from))
    this.queue.add(this.#handles.withDescriptor(() => this.#journal.add(from, to)))
    if (this.#cancelRetry === undefined) this.#retryMs = firstRetryMs
    this.#scheduleRetry()
  }

  /** Resolves after the next round of retries, with its delay. */
  #waitForNextRetry(): Promise<number> {
    if (this.#isClosed) return Promise.resolve(0)
    this.#scheduleRetry()
    return new Promise(resolve => this.#waiters.push(resolve))
  }

  #scheduleRetry(): void {
    if (this.#cancelRetry !== undefined) return
    const delayMs = this.#retryMs
    this.#retryMs = Math.min(retryMsMax, delayMs * 2)
    this.#cancelRetry = this.#env.timers.after(delayMs, () => {
      this.#cancelRetry = undefined
      this.#retryOrFail(delayMs)
      for (const wake of this.#waiters.splice(0)) wake(delayMs)
    })
  }

  #retryOrFail(waitedMs: number): void {
    try {
      this.#retryChanges(waitedMs)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.close()
      this.#onFailure(error)
    }
  }

  /** Retries the changes that don't depend on an earlier one. `waitedMs` is the pause before this round, and counts as refusal time. */
  #retryChanges(waitedMs: number): void {
    const countBefore = this.queue.changes.length
    for (const change of this.queue.changes) {
      if (this.queue.isIndependent(change)) this.#retryChange(change, waitedMs)
      const finishedCount = countBefore - this.queue.changes.length
      if (finishedCount >= changesPerRoundMax) {
        this.#retryMs = firstRetryMs
        break
      }
    }
    this.#hasWarned &&= this.hasPostponedChanges
    // Once all changes are done, the journal is deleted. Its files can be in use too, which calls for another round.
    const isFinished = !this.hasPostponedChanges && this.#handles.withDescriptor(() => this.#journal.clear())
    if (!isFinished) this.#scheduleRetry()
  }

  #retryChange(change: Change, waitedMs: number): void {
    const { from, to } = change
    // Our own open files would block the change too.
    this.#handles.release(openPath => this.queue.isWithin(openPath, from) || this.queue.isWithin(openPath, to ?? from))
    // If the file is gone, an earlier run did the change and ended before it could note that.
    const refusal = this.disk.exists(from) ? this.#tryChange(from, to) : undefined
    if (refusal !== undefined) return this.#countRefusal(change, refusal, waitedMs)
    this.#handles.withDescriptor(() => {
      if (this.disk.exists(getParentPath(from))) this.disk.syncDirectory(getParentPath(from))
      this.#journal.markDone(change)
    })
    this.queue.delete(change)
  }

  #countRefusal(change: Change, refusal: DiskError, waitedMs: number): void {
    const refusedMs = (this.#refusedMs.get(change) ?? 0) + waitedMs
    this.#refusedMs.set(change, refusedMs)
    if (refusedMs >= warningAfterMs && !this.#hasWarned) {
      // The error doesn't say which side of a rename is in use. An existing target is the likely one.
      const path = change.to !== undefined && this.disk.exists(change.to) ? change.to : change.from
      this.#env.logger.write('warn', 'log-directory.file-in-use', { path })
      this.#hasWarned = true
    }
    if (refusedMs >= lastingRefusalMs) throw refusal
  }
}

function copyContent(source: DiskFile, copy: DiskFile): void {
  const block = new Uint8Array(Math.min(source.size(), copyBlockBytes))
  let position = 0
  for (let count = source.readAt(block, 0); count > 0; count = source.readAt(block, position)) {
    copy.writeAt([block.subarray(0, count)], position)
    position += count
  }
  copy.sync()
}
