// The broker's `Disk` on top of `node:fs`. Two things make it more than a thin wrapper:
// - Snapshots of the local cluster share files with it through hard links. Such a file is copied before it is changed ("unshared").
// - Another program, such as a virus scanner on Windows, may lock a file for a moment. Some calls then wait and retry.
import * as fs from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { bytesAfter } from '../../../base/bytes/bytes-after.ts'
import { type Disk, type DiskFile, isBusy, type LockWait } from '../../disk.ts'
import { systemCodeOf, diskError, withDiskErrors } from './disk-error.ts'
import { lockFile } from './disk-lock.ts'

const openFlags = {
  read: fs.constants.O_RDONLY,
  write: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
} as const

/** Background removals run one after the other, so that thousands of them do not occupy Node's whole thread pool. */
let removals: Promise<void> = Promise.resolve()

let areSyncsEnabled = true

/** How long to wait for a locked file. `withLockWait` overrides it temporarily. */
let lockWait: LockWait = { timeoutMs: 2_000 }

/**
 * Turns every sync in this thread into a no-op. For a test cluster, whose files never outlive its process: syncing them took a quarter of
 * its start. A killed broker loses nothing, because its writes are in the page cache.
 */
export function skipDiskSyncs(): void {
  areSyncsEnabled = false
}

/** The file system of this machine. Paths may use `/` on Windows too, because Node accepts it. */
export const nodeDisk: Disk = {
  open: openFile,
  exists: path => fs.existsSync(path),
  list: path => withDiskErrors(path, () => fs.readdirSync(path)),
  isDirectory: path => fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false,
  sizeOf: path => withDiskErrors(path, () => fs.statSync(path).size),
  isShared: path => withDiskErrors(path, () => fs.statSync(path).nlink > 1),
  modifiedMs: path => withDiskErrors(path, () => Math.round(fs.statSync(path).mtimeMs)),
  setModifiedMs(path, modifiedMs) {
    withDiskErrors(path, () => fs.utimesSync(path, modifiedMs / 1000, modifiedMs / 1000))
  },
  makeDirectory(path, options) {
    withDiskErrors(path, () => {
      // Parents get the default mode, because other users may keep their own directories there.
      if (options?.isPrivate === true) fs.mkdirSync(dirname(resolve(path)), { recursive: true })
      fs.mkdirSync(path, { recursive: true, mode: options?.isPrivate === true ? 0o700 : 0o777 })
    })
  },
  rename(from, to, options) {
    retryWhileBusy(from, options?.waits ?? true, () => fs.renameSync(from, to))
  },
  remove(path, options) {
    retryWhileBusy(path, options?.waits ?? true, () =>
      nodeDisk.isDirectory(path) ? fs.rmdirSync(path) : fs.rmSync(path, { force: true }),
    )
  },
  removeInBackground(path) {
    const removed = removals.then(() => fs.promises.rm(path, { recursive: true, force: true }))
    removals = removed.catch(() => undefined)
    return removed.catch((error: unknown) => Promise.reject(diskError(path, error)))
  },
  syncDirectory(path) {
    // Windows cannot open a directory to sync it, and its file system journals renames anyway.
    if (process.platform !== 'win32') withDiskErrors(path, () => syncPath(path))
  },
  space: path =>
    withDiskErrors(path, () => {
      const { bsize, blocks, bavail } = fs.statfsSync(findNearestExistingPath(path))
      return { totalBytes: bsize * blocks, freeBytes: bsize * bavail }
    }),
  lock: path => lockFile(path),
  openFilesLimit() {
    const limits = fs.existsSync('/proc/self/limits') ? fs.readFileSync('/proc/self/limits', 'latin1') : ''
    const limit = /^Max open files +(\d+)/m.exec(limits)?.[1]
    return limit === undefined ? undefined : Number(limit)
  },
  withLockWait(wait, work) {
    const previousWait = lockWait
    lockWait = wait
    try {
      return work()
    } finally {
      lockWait = previousWait
    }
  },
}

const busyRetryMs = 20
const noticeAfterMs = 1_000
/** Paths whose retries have timed out. Further calls for them fail at once, so that a long lock blocks the thread only once. */
const timedOutPaths = new Set<string>()

/** Runs a call of `node:fs`, and if `waits`, repeats it while another program is using the file. */
function retryWhileBusy<T>(path: string, waits: boolean, call: () => T): T {
  for (let waitedMs = 0; ; waitedMs += busyRetryMs) {
    try {
      const result = withDiskErrors(path, call)
      timedOutPaths.delete(path)
      return result
    } catch (error) {
      if (!isBusy(error) || !waits || lockWait.timeoutMs === 0 || timedOutPaths.has(path)) throw error
      if (waitedMs === noticeAfterMs) lockWait.onWaiting?.(path)
      if (waitedMs >= lockWait.timeoutMs) timedOutPaths.add(path)
      // Sleeps synchronously.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, busyRetryMs)
    }
  }
}

function syncPath(path: string, flags = fs.constants.O_RDONLY): void {
  if (!areSyncsEnabled) return
  const fd = fs.openSync(path, flags)
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
}

/** Returns the path or its nearest existing ancestor, so that the volume of a directory can be found before it is created. */
function findNearestExistingPath(path: string): string {
  let at = path
  while (!fs.existsSync(at) && join(at, '..') !== at) at = join(at, '..')
  return at
}

/** Replaces a file with a copy that has no other hard link. The rename is atomic, so a crash leaves either the original or the copy. */
function replaceWithCopy(path: string, close: () => void): void {
  const copy = `${path}.own.tmp`
  try {
    fs.copyFileSync(path, copy, fs.constants.COPYFILE_FICLONE)
    syncPath(copy, fs.constants.O_RDWR)
    close()
    fs.renameSync(copy, path)
  } finally {
    fs.rmSync(copy, { force: true })
  }
  nodeDisk.syncDirectory(dirname(path))
}

function openFile(path: string, mode: keyof typeof openFlags): DiskFile {
  // Only opening for reading waits for a locked file. A caller that wants to write can replace the file instead.
  let fd = retryWhileBusy(path, mode === 'read', () => fs.openSync(path, openFlags[mode], 0o644))
  let isOpen = true
  /** Only the first write checks for hard links, so that later appends take a single system call. */
  let isUnshared = false
  const close = (): void => {
    if (isOpen) fs.closeSync(fd)
    isOpen = false
  }
  function unshare(): void {
    if (mode !== 'read' && fs.fstatSync(fd).nlink > 1) {
      replaceWithCopy(path, close)
      fd = fs.openSync(path, openFlags.write)
      isOpen = true
    }
    isUnshared = true
  }
  function resize(sizeBytes: number): void {
    const { nlink, size } = fs.fstatSync(fd)
    if (nlink > 1 && size === sizeBytes) return
    if (nlink > 1) unshare()
    fs.ftruncateSync(fd, sizeBytes)
  }
  return {
    path,
    size: () => withDiskErrors(path, () => fs.fstatSync(fd).size),
    readAt: (into, position) => withDiskErrors(path, () => readFully(fd, into, position)),
    writeAt(chunks, position) {
      if (!isUnshared) withDiskErrors(path, unshare)
      withDiskErrors(path, () => writeFully(fd, chunks, position))
    },
    resize: sizeBytes => withDiskErrors(path, () => resize(sizeBytes)),
    sync() {
      if (areSyncsEnabled) withDiskErrors(path, () => fs.fdatasyncSync(fd))
    },
    syncInBackground: () =>
      new Promise((resolve, reject) => {
        if (!areSyncsEnabled) return resolve()
        fs.fdatasync(fd, error => {
          if (error === null || error === undefined) resolve()
          // The file was closed before the sync could run.
          else if (systemCodeOf(error) === 'EBADF' && !isOpen) resolve()
          else reject(diskError(path, error))
        })
      }),
    close: () => withDiskErrors(path, close),
  }
}

function readFully(fd: number, into: Uint8Array, position: number): number {
  let at = 0
  while (at < into.length) {
    const count = fs.readSync(fd, into, at, into.length - at, position + at)
    if (count === 0) break
    at += count
  }
  return at
}

/** Normally takes one system call. It needs more only after a partial write, as on a nearly full disk. */
function writeFully(fd: number, chunks: readonly Uint8Array[], position: number): void {
  const [firstChunk] = chunks
  // The common case, a leader's append, allocates nothing. If only a part was written, all of it is written again below.
  if (
    chunks.length === 1 &&
    firstChunk !== undefined &&
    fs.writeSync(fd, firstChunk, 0, firstChunk.length, position) === firstChunk.length
  )
    return
  let rest: readonly Uint8Array[] = chunks.filter(chunk => chunk.length > 0)
  let at = position
  while (rest.length > 0) {
    const [first] = rest
    const written =
      rest.length === 1 && first !== undefined ? fs.writeSync(fd, first, 0, first.length, at) : fs.writevSync(fd, rest, at)
    at += written
    rest = bytesAfter(rest, written)
  }
}
