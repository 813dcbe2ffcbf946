/**
 * The file system as a broker sees it. It is synchronous on purpose: a broker has a thread of its own, and appends go to the page cache.
 * Paths are relative or absolute with `/` between parts; the implementation translates them. Open files are never renamed or deleted,
 * because Windows does not allow it. A running broker reaches its log directories only through `PostponingDisk`, a wrapper that retries
 * changes to files in use in the background.
 */
export interface Disk {
  /** `create` creates a missing file; `read` refuses writes. Throws DiskError. */
  open(path: string, mode: 'read' | 'write' | 'create'): DiskFile
  exists(path: string): boolean
  /** Names (not paths) in a directory, unsorted. Throws DiskError `not-found`. */
  list(path: string): string[]
  isDirectory(path: string): boolean
  sizeOf(path: string): number
  /**
   * Whether the file has another hard link, as in a snapshot of the local cluster. Such a file is copied before it is changed, so that the
   * other link keeps its content. A file that gets another link while it is open must be opened again before `writeAt`.
   */
  isShared(path: string): boolean
  /** Time of the last change of a file's content, in milliseconds. */
  modifiedMs(path: string): number
  /** Sets the modification time. The new time need not be durable until the file is synced. */
  setModifiedMs(path: string, modifiedMs: number): void
  /** Also creates missing parents. With `isPrivate`, only the owner can enter the directory; one that exists keeps its mode. */
  makeDirectory(path: string, options?: { readonly isPrivate: boolean }): void
  /** Replaces an existing target. If a file is in use, it blocks for up to two seconds before it throws, unless `waits` is false. */
  rename(from: string, to: string, options?: { readonly waits: boolean }): void
  /** Removes a file or an empty directory; a missing one is not an error. Waits like `rename`. */
  remove(path: string, options?: { readonly waits: boolean }): void
  /** Removes a file, or a directory with its content, without holding up the thread: a gigabyte can take half a second. */
  removeInBackground(path: string): Promise<void>
  /** Makes creations, renames and removals in this directory durable. Does nothing where the system has no such call. */
  syncDirectory(path: string): void
  /** The same without blocking the thread. Throws at once if the directory cannot be opened. */
  syncDirectoryInBackground(path: string): Promise<void>
  /** Identifies this boot of the operating system, and so its page cache: an id, or else the boot time in ms. See `isSameBoot`. */
  bootId?(): string
  /** Free and total bytes of the volume. Throws DiskError if they cannot be measured. */
  space(path: string): DiskSpace
  /** An exclusive advisory lock, held until it is released or the process ends; `undefined` when another process holds it. */
  lock(path: string): DiskLock | undefined
  /** How many files and sockets the whole process may have open, if the system says so. */
  openFilesLimit?(): number | undefined
  /** Runs `work` with another timeout for opening a file that is locked against reading. The default timeout is two seconds. */
  withLockWait?<T>(wait: LockWait, work: () => T): T
}

export interface DiskSpace {
  readonly totalBytes: number
  readonly freeBytes: number
}

/** Returns undefined if the space is unknown. Some network and virtual file systems report a size of 0. */
export function measureSpace(disk: Pick<Disk, 'space'>, path: string): DiskSpace | undefined {
  try {
    const space = disk.space(path)
    return space.totalBytes > 0 ? space : undefined
  } catch (error) {
    if (error instanceof DiskError) return undefined
    throw error
  }
}

export interface LockWait {
  readonly timeoutMs: number
  /** Called once for each file that stays locked for more than a moment. */
  onWaiting?(path: string): void
}

export interface ReadableDisk extends Pick<Disk, 'exists' | 'list' | 'isDirectory'> {
  open(path: string, mode: 'read'): DiskFile
}

export interface DiskFile {
  readonly path: string
  size(): number
  /** Reads up to `into.length` bytes at `position`; returns how many (0 at the end). */
  readAt(into: Uint8Array, position: number): number
  /** Writes all chunks one after the other at `position`, with one system call where possible. */
  writeAt(chunks: readonly Uint8Array[], position: number): void
  /** Truncates the file, or extends it with zeros. */
  resize(sizeBytes: number): void
  /** Blocks until the bytes are durable. */
  sync(): void
  /** Syncs without blocking the thread, for segments that are rolled under load. */
  syncInBackground(): Promise<void>
  close(): void
}

export interface DiskLock {
  release(): void
}

/** `busy`: the file is in use, on Windows usually by a virus scanner or a backup program. The same call may succeed later. */
export type DiskErrorKind = 'not-found' | 'no-space' | 'not-permitted' | 'busy' | 'too-many-open' | 'io'

export class DiskError extends Error {
  override readonly name = 'DiskError'
  readonly kind: DiskErrorKind
  readonly path: string
  constructor(kind: DiskErrorKind, path: string, detail: string) {
    super(`${kind}: ${path}: ${detail}`)
    this.kind = kind
    this.path = path
  }
}

/** Thrown by an injected fault, which is meant to keep its broker down. Nothing is retried after it. */
export class InjectedDiskError extends DiskError {}

export const isDiskFull = (error: unknown): error is DiskError & { readonly kind: 'no-space' } =>
  error instanceof DiskError && error.kind === 'no-space' && !(error instanceof InjectedDiskError)

/** A boot time is derived from the clock, so it moves when the clock is corrected. */
const bootTimeToleranceMs = 60_000

export const isSameBoot = (id: string, otherId: string): boolean =>
  id === otherId || Math.abs(Number(id) - Number(otherId)) < bootTimeToleranceMs

export const isBusy = (error: unknown): error is DiskError => error instanceof DiskError && error.kind === 'busy'

/** Returns undefined if a file is in use. */
export function unlessBusy<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch (error) {
    if (isBusy(error)) return undefined
    throw error
  }
}

export const withLockWait = <T>(disk: Disk, wait: LockWait, work: () => T): T =>
  disk.withLockWait === undefined ? work() : disk.withLockWait(wait, work)
