import { type Disk, type DiskFile, DiskError, isDiskFull, type LockWait, withLockWait } from '../../../kafka/env/disk.ts'
import { StorageFailure } from '../partition-log.ts'

const utf8Encoder = new TextEncoder()
const utf8Decoder = new TextDecoder('utf-8')

/** How many files a log directory keeps open. Beyond that, the least recently used one is closed. */
const openFilesMax = 2000
/** Each background sync holds a file descriptor, and Node's thread pool has only four threads anyway. */
const backgroundSyncsMax = 4
const noWait: LockWait = { timeoutMs: 0 }
/** Scratch files are written by compaction and by periodic checkpoints. Nothing depends on them until they are renamed. */
const scratchFilePattern = /\.(cleaned|next\.tmp)$/

/**
 * All disk access of one log directory. It keeps a limited number of files open, so callers name files by path and may rename or
 * remove them at any time. The first disk error takes the whole directory offline, and from then on every call throws
 * StorageFailure (DISK-38 in docs/rules). There are two exceptions, which throw DiskError and leave the directory online:
 * - A file that another program has locked (`busy`), as virus scanners do on Windows, inside `toleratingLocks`.
 * - A full disk (`no-space`), inside `toleratingFullDisk` or while a scratch file is written.
 */
export class DirectoryFiles {
  readonly root: string
  /** Called whenever work has to be tried again because of a locked file. */
  onLocked: ((path: string) => void) | undefined
  readonly #disk: Disk
  readonly #onFailure: (failure: StorageFailure) => void
  /** By path. The first entry is closed when the limit is reached. */
  readonly #openFiles = new Map<string, DiskFile>()
  readonly #openFilesMax: number
  /** The number of background syncs that are running or waiting. */
  #syncCount = 0
  /** The background syncs that are waiting for their turn: at most one for each log and checkpoint. */
  readonly #waitingSyncs: (() => void)[] = []
  #toleratesLocks = false
  #toleratesFullDisk = false
  #isClosed = false
  #failure: StorageFailure | undefined

  constructor(disk: Disk, root: string, onFailure: (failure: StorageFailure) => void, openMax = openFilesMax) {
    this.#disk = disk
    this.root = root
    this.#onFailure = onFailure
    this.#openFilesMax = openMax
  }

  get failure(): StorageFailure | undefined {
    return this.#failure
  }

  /** Runs a disk operation, and handles its error. Only writes pass `writtenPath`, because only they may tolerate a full disk. */
  #guard<T>(work: () => T, writtenPath?: string): T {
    if (this.#failure !== undefined) throw this.#failure
    try {
      return work()
    } catch (error) {
      throw this.#handleError(error, this.#toleratesLocks, writtenPath)
    }
  }

  read(path: string, into: Uint8Array, position: number): number {
    return this.#guard(() => this.#getOpenFile(path).readAt(into, position))
  }

  write(path: string, chunks: readonly Uint8Array[], position: number): void {
    this.#guard(() => this.#getOpenFile(path).writeAt(chunks, position), path)
  }

  /** Creates the file unless it exists. */
  create(path: string): void {
    this.#guard(() => this.#getOpenFile(path), path)
  }

  resize(path: string, sizeBytes: number): void {
    this.#guard(() => this.#getOpenFile(path).resize(sizeBytes), path)
  }

  sync(path: string): void {
    this.#guard(() => this.#getOpenFile(path).sync())
  }

  /**
   * Syncs a file without blocking the thread. Uses a separate file handle, which the limit on open files cannot close meanwhile.
   * Rejects with StorageFailure, or with DiskError `busy` if `toleratesLocks` is set.
   */
  async syncInBackground(path: string, { toleratesLocks } = { toleratesLocks: false }): Promise<void> {
    const mustWait = this.#syncCount >= backgroundSyncsMax
    this.#syncCount++
    try {
      if (mustWait) {
        await new Promise<void>(resolve => this.#waitingSyncs.push(resolve))
        if (this.#isClosed || !this.exists(path)) return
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
      throw this.#handleError(error, toleratesLocks, path)
    } finally {
      file.close()
    }
  }

  /** 0 when the file does not exist. */
  sizeOf(path: string): number {
    return this.#guard(() => {
      const openFile = this.#openFiles.get(path)
      if (openFile !== undefined) return openFile.size()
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
  /** Whether the file has another hard link, for example in a snapshot of the local cluster. */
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

  /** Removes a file or directory that is not open, such as one that was just renamed. A failure takes the directory offline. */
  removeInBackground(path: string): void {
    this.#guard(() => this.#disk.removeInBackground(path)).catch((error: unknown) => {
      if (!(error instanceof DiskError)) throw error
      if (!this.#isClosed) this.#goOffline(error)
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
    return bytes === undefined ? undefined : utf8Decoder.decode(bytes)
  }

  /** Replaces a file atomically and durably: writes and syncs a `.tmp` file, renames it, and syncs the directory. */
  replaceText(path: string, content: string): void {
    this.replaceTextIn(path, content)
    this.syncDirectory(path.slice(0, path.lastIndexOf('/')))
  }

  /** Like `replaceText`, but durable only after the caller has synced the directory. */
  replaceTextIn(path: string, content: string): void {
    const temporary = `${path}.tmp`
    this.writeWhole(temporary, utf8Encoder.encode(content), { isDurable: true })
    this.rename(temporary, path)
  }

  /**
   * Like `replaceText`, but in the background, for files that are rewritten often. After a crash the old file may come back, but
   * never a torn one. `isStillWanted` is called before the rename. Rejects with StorageFailure, or DiskError `no-space`.
   */
  async replaceTextInBackground(path: string, content: string, isStillWanted: () => boolean): Promise<void> {
    const temporary = `${path}.next.tmp`
    this.writeWhole(temporary, utf8Encoder.encode(content), { isDurable: false })
    await this.syncInBackground(temporary)
    if (isStillWanted()) this.rename(temporary, path)
  }

  /** Overwrites the file in place. With `isDurable`, it also syncs the file. */
  writeWhole(path: string, content: Uint8Array, { isDurable }: { readonly isDurable: boolean }): void {
    this.close(path)
    this.#guard(() => {
      const file = this.#disk.open(path, 'create')
      try {
        file.resize(content.length)
        file.writeAt([content], 0)
        if (isDurable) file.sync()
      } finally {
        file.close()
      }
    }, path)
  }

  close(path: string): void {
    const file = this.#openFiles.get(path)
    if (file === undefined) return
    this.#openFiles.delete(path)
    file.close()
  }

  /** Closes all open files below `directory`. */
  closeUnder(directory: string): void {
    for (const path of [...this.#openFiles.keys()]) if (path.startsWith(`${directory}/`)) this.close(path)
  }

  /** Closes all files for good. Background syncs that are still waiting are skipped, and failed background removals are ignored. */
  closeAll(): void {
    this.#isClosed = true
    for (const path of [...this.#openFiles.keys()]) this.close(path)
  }

  /** Takes the directory offline for a problem that was found elsewhere, such as a corrupt checkpoint. */
  fail(reason: string | DiskError): StorageFailure {
    return this.#goOffline(typeof reason === 'string' ? new Error(reason) : reason)
  }

  /**
   * DISK-39: runs work that the caller will repeat later if another program has locked one of its files. The work then throws DiskError
   * `busy` at once, without waiting for the lock, and the directory stays online.
   */
  toleratingLocks<T>(work: () => T): T {
    const previousSetting = this.#toleratesLocks
    this.#toleratesLocks = true
    try {
      return withLockWait(this.#disk, noWait, work)
    } finally {
      this.#toleratesLocks = previousSetting
    }
  }

  /**
   * DISK-38: runs work that the caller will repeat later if the disk is full. Its writes then throw DiskError `no-space`, and the
   * directory stays online. A failed rename, or a failed `sync`, still takes the directory offline.
   */
  toleratingFullDisk(work: () => void): void {
    this.#toleratesFullDisk = true
    try {
      work()
    } finally {
      this.#toleratesFullDisk = false
    }
  }

  /**
   * Opens files in advance, for work that must not stop halfway: another program cannot lock a file that is already open here. Skips
   * missing files. Throws DiskError `busy` if a file is locked.
   */
  openAll(paths: readonly string[]): void {
    this.toleratingLocks(() => {
      for (const path of paths) if (this.exists(path)) this.#guard(() => this.#getOpenFile(path).size())
    })
  }

  #getOpenFile(path: string): DiskFile {
    const openFile = this.#openFiles.get(path)
    if (openFile !== undefined) {
      // Moves the file to the end of the map, so that it is closed last. Below the limit, no file is closed, so this work is skipped.
      if (this.#openFiles.size >= this.#openFilesMax) {
        this.#openFiles.delete(path)
        this.#openFiles.set(path, openFile)
      }
      return openFile
    }
    if (this.#openFiles.size >= this.#openFilesMax) this.#closeLeastRecentlyUsed()
    const file = this.#disk.open(path, 'create')
    this.#openFiles.set(path, file)
    return file
  }

  #closeLeastRecentlyUsed(): void {
    const [oldest] = this.#openFiles.keys()
    if (oldest !== undefined) this.close(oldest)
  }

  /** Takes the directory offline unless the error is tolerated. Returns the error to throw. */
  #handleError(error: unknown, toleratesLocks: boolean, writtenPath: string | undefined): unknown {
    if (!(error instanceof DiskError)) return error
    if (this.#mayFailOnFullDisk(writtenPath) && isDiskFull(error)) return error
    if (toleratesLocks && error.kind === 'busy') {
      this.onLocked?.(error.path)
      return error
    }
    return this.#goOffline(error)
  }

  #mayFailOnFullDisk(writtenPath: string | undefined): boolean {
    if (writtenPath === undefined) return false
    return this.#toleratesFullDisk || scratchFilePattern.test(writtenPath)
  }

  #goOffline(cause: unknown): StorageFailure {
    if (this.#failure !== undefined) return this.#failure
    const detail = cause instanceof Error ? cause.message : String(cause)
    this.#failure = new StorageFailure(this.root, detail, { cause })
    this.#onFailure(this.#failure)
    return this.#failure
  }
}
