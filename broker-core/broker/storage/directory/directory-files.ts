import { type Disk, type DiskFile, DiskError, isBusy, isDiskFull, type LockWait, withLockWait } from '../../../kafka/env/disk.ts'
import { StorageFailure } from '../partition-log.ts'

const utf8 = new TextEncoder()
const text = new TextDecoder('utf-8')

/** Files kept open per log directory. Beyond it, the one that was unused for longest is closed. */
const openFilesMax = 2000
/** Each background sync holds a descriptor, and Node's thread pool runs no more than these at once anyway. */
const backgroundSyncsMax = 4
const noWait: LockWait = { timeoutMs: 0 }
/** Compaction and periodic checkpoints write these files. Nothing depends on them until they are complete and renamed. */
const scratchFile = /\.(cleaned|next\.tmp)$/

/**
 * All disk access of one log directory. It keeps a limited number of files open, so callers name files by path and may rename or
 * remove them at any time. The first disk error takes the whole directory offline (DISK-38): from then on every call throws
 * StorageFailure. A write that can be repeated is the exception: on a full disk it throws DiskError `no-space` (DISK-38).
 */
export class DirectoryFiles {
  readonly root: string
  /** Called whenever work has to be tried again because of a locked file. */
  onLocked: ((path: string) => void) | undefined
  readonly #disk: Disk
  readonly #onFailure: (failure: StorageFailure) => void
  readonly #open = new Map<string, DiskFile>()
  readonly #openMax: number
  #syncCount = 0
  /** The background syncs that are waiting for their turn: at most one for each log and checkpoint. */
  readonly #waitingSyncs: (() => void)[] = []
  #toleratesLocks = false
  #toleratesFullDisk = false
  #isReleased = false
  #failure: StorageFailure | undefined

  constructor(disk: Disk, root: string, onFailure: (failure: StorageFailure) => void, openMax = openFilesMax) {
    this.#disk = disk
    this.root = root
    this.#onFailure = onFailure
    this.#openMax = openMax
  }

  get failure(): StorageFailure | undefined {
    return this.#failure
  }

  read(path: string, into: Uint8Array, position: number): number {
    return this.#guard(() => this.#file(path).readAt(into, position))
  }

  write(path: string, chunks: readonly Uint8Array[], position: number): void {
    this.#guard(() => this.#file(path).writeAt(chunks, position), path)
  }

  /** Creates the file unless it exists. */
  create(path: string): void {
    this.#guard(() => this.#file(path), path)
  }

  resize(path: string, sizeBytes: number): void {
    this.#guard(() => this.#file(path).resize(sizeBytes), path)
  }

  sync(path: string): void {
    this.#guard(() => this.#file(path).sync())
  }

  /** Uses a file handle of its own that is not closed early. Rejects with StorageFailure, or like `toleratingLocks`. */
  async syncInBackground(path: string, { toleratesLocks } = { toleratesLocks: false }): Promise<void> {
    const mustWait = this.#syncCount >= backgroundSyncsMax
    this.#syncCount++
    try {
      if (mustWait) {
        await new Promise<void>(resolve => this.#waitingSyncs.push(resolve))
        if (this.#isReleased || !this.exists(path)) return
      }
      await this.#syncWithOwnHandle(path, toleratesLocks)
    } finally {
      this.#syncCount--
      this.#waitingSyncs.shift()?.()
    }
  }

  async #syncWithOwnHandle(path: string, toleratesLocks: boolean): Promise<void> {
    const file = this.#guard(() => this.#disk.open(path, 'write'))
    try {
      await (toleratesLocks ? this.toleratingLocks(() => file.syncInBackground()) : file.syncInBackground())
    } catch (error) {
      throw this.#classify(error, toleratesLocks, path)
    } finally {
      file.close()
    }
  }

  /** 0 when the file does not exist. */
  sizeOf(path: string): number {
    return this.#guard(() => {
      const open = this.#open.get(path)
      if (open !== undefined) return open.size()
      return this.#disk.exists(path) ? this.#disk.sizeOf(path) : 0
    })
  }

  modifiedMs(path: string): number {
    return this.#guard(() => this.#disk.modifiedMs(path))
  }
  setModifiedMs(path: string, modifiedMs: number): void {
    this.#guard(() => this.#disk.setModifiedMs(path, modifiedMs))
  }

  exists(path: string): boolean {
    return this.#guard(() => this.#disk.exists(path))
  }
  isShared(path: string): boolean {
    return this.#guard(() => this.#disk.isShared(path))
  }
  isDirectory(path: string): boolean {
    return this.#guard(() => this.#disk.isDirectory(path))
  }
  list(path: string): string[] {
    return this.#guard(() => this.#disk.list(path)).sort()
  }
  makeDirectory(path: string): void {
    this.#guard(() => this.#disk.makeDirectory(path))
  }
  syncDirectory(path: string): void {
    this.#guard(() => this.#disk.syncDirectory(path))
  }

  rename(from: string, to: string): void {
    this.close(from)
    this.close(to)
    this.#guard(() => this.#disk.rename(from, to))
  }

  renameDirectory(from: string, to: string): void {
    this.closeUnder(from)
    this.#guard(() => this.#disk.rename(from, to))
  }

  remove(path: string): void {
    this.close(path)
    this.#guard(() => this.#disk.remove(path))
  }

  /** For files and directories that were renamed, which closed them. A failure takes the directory offline. */
  removeInBackground(path: string): void {
    this.#guard(() => this.#disk.removeInBackground(path)).catch((error: unknown) => {
      if (!(error instanceof DiskError)) throw error
      if (!this.#isReleased) this.#failed(error)
    })
  }

  /** The whole file; undefined when it does not exist. */
  readAll(path: string): Uint8Array | undefined {
    if (!this.exists(path)) return undefined
    return this.#guard(() => {
      const file = this.#disk.open(path, 'read')
      try {
        const bytes = new Uint8Array(file.size())
        return bytes.subarray(0, file.readAt(bytes, 0))
      } finally {
        file.close()
      }
    })
  }

  readText(path: string): string | undefined {
    const bytes = this.readAll(path)
    return bytes === undefined ? undefined : text.decode(bytes)
  }

  /** After a crash the file has either the old or the new content: `.tmp`, fsync, rename, fsync of the directory. */
  replaceText(path: string, content: string): void {
    this.replaceTextIn(path, content)
    this.syncDirectory(path.slice(0, path.lastIndexOf('/')))
  }

  /** Like `replaceText`, but durable only after the caller has synced the directory. */
  replaceTextIn(path: string, content: string): void {
    const temporary = `${path}.tmp`
    this.writeWhole(temporary, utf8.encode(content), true)
    this.rename(temporary, path)
  }

  /**
   * Like `replaceText`, but in the background, for files that are rewritten often. After a crash the old file may come back, but
   * never a torn one. `isStillWanted` is called before the rename. Rejects with StorageFailure, or DiskError `no-space`.
   */
  async replaceTextInBackground(path: string, content: string, isStillWanted: () => boolean): Promise<void> {
    const temporary = `${path}.next.tmp`
    this.writeWhole(temporary, utf8.encode(content), false)
    await this.syncInBackground(temporary)
    if (isStillWanted()) this.rename(temporary, path)
  }

  writeWhole(path: string, content: Uint8Array, durable: boolean): void {
    this.close(path)
    this.#guard(() => {
      const file = this.#disk.open(path, 'create')
      try {
        file.resize(content.length)
        file.writeAt([content], 0)
        if (durable) file.sync()
      } finally {
        file.close()
      }
    }, path)
  }

  close(path: string): void {
    const file = this.#open.get(path)
    if (file === undefined) return
    this.#open.delete(path)
    file.close()
  }

  /** Closes the files directly in `directory`. */
  closeUnder(directory: string): void {
    for (const path of [...this.#open.keys()]) if (path.startsWith(`${directory}/`)) this.close(path)
  }

  /** Work that goes on in the background reports no failure afterwards. */
  closeAll(): void {
    this.#isReleased = true
    for (const path of [...this.#open.keys()]) this.close(path)
  }

  /** Takes the directory offline because of a corrupt checkpoint, or a postponed change that failed. */
  fail(reason: string | DiskError): StorageFailure {
    return this.#failed(typeof reason === 'string' ? new Error(reason) : reason)
  }

  /**
   * DISK-39: for work that can be tried again. If another program has locked a file against reading, it throws DiskError `busy` at
   * once, and the directory stays online.
   */
  toleratingLocks<T>(work: () => T): T {
    const outer = this.#toleratesLocks
    this.#toleratesLocks = true
    try {
      return withLockWait(this.#disk, noWait, work)
    } finally {
      this.#toleratesLocks = outer
    }
  }

  /** DISK-38: for work that writes the same bytes again in its next round. Renames and syncs of open files are never repeated. */
  toleratingFullDisk(work: () => void): void {
    this.#toleratesFullDisk = true
    try {
      work()
    } finally {
      this.#toleratesFullDisk = false
    }
  }

  /**
   * Work that must not stop halfway first opens the files that it needs, because nobody can lock a file that is open here. Skips
   * missing files, and throws like `toleratingLocks`.
   */
  openAll(paths: readonly string[]): void {
    this.toleratingLocks(() => {
      for (const path of paths) if (this.exists(path)) this.#guard(() => this.#file(path).size())
    })
  }

  #file(path: string): DiskFile {
    const open = this.#open.get(path)
    if (open !== undefined) {
      if (this.#open.size < this.#openMax) return open
      // At the limit, the order of the map decides which file is closed next, so move this one to the end.
      this.#open.delete(path)
      this.#open.set(path, open)
      return open
    }
    if (this.#open.size >= this.#openMax) this.#closeLeastRecentlyUsed()
    const file = this.#disk.open(path, 'create')
    this.#open.set(path, file)
    return file
  }

  #closeLeastRecentlyUsed(): void {
    const [oldest] = this.#open.keys()
    if (oldest !== undefined) this.close(oldest)
  }

  /** `writtenPath` is given by the operations that may be repeated after a full disk. */
  #guard<T>(work: () => T, writtenPath?: string): T {
    if (this.#failure !== undefined) throw this.#failure
    try {
      return work()
    } catch (error) {
      throw this.#classify(error, this.#toleratesLocks, writtenPath)
    }
  }

  /** Returns the error to throw. */
  #classify(error: unknown, toleratesLocks: boolean, writtenPath: string | undefined): unknown {
    if (!(error instanceof DiskError)) return error
    const isRepeatable = writtenPath !== undefined && (this.#toleratesFullDisk || scratchFile.test(writtenPath))
    if (isRepeatable && isDiskFull(error)) return error
    const { path } = error
    if (!toleratesLocks || !isBusy(error)) return this.#failed(error)
    this.onLocked?.(path)
    return error
  }

  #failed(cause: unknown): StorageFailure {
    if (this.#failure !== undefined) return this.#failure
    const detail = cause instanceof Error ? cause.message : String(cause)
    this.#failure = new StorageFailure(this.root, detail, { cause })
    this.#onFailure(this.#failure)
    return this.#failure
  }
}
