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

let isDurable = true

let lockWait: LockWait = { timeoutMs: 2_000 }

/**
 * Turns every sync in this thread into a no-op. For a test cluster, whose files never outlive its process: syncing them took a quarter of
 * its start. A killed broker loses nothing, because its writes are in the page cache.
 */
export function skipDiskSyncs(): void {
  isDurable = false
}

/** The file system of this machine. On Windows, Node accepts `/` between parts. */
export const nodeDisk: Disk = {
  open: diskFile,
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
    // Windows opens no directories, and its file system keeps renames in its own journal.
    if (process.platform !== 'win32') withDiskErrors(path, () => syncDescriptor(path))
  },
  space: path =>
    withDiskErrors(path, () => {
      const { bsize, blocks, bavail } = fs.statfsSync(nearestExisting(path))
      return { totalBytes: bsize * blocks, freeBytes: bsize * bavail }
    }),
  lock: path => lockFile(path),
  openFilesLimit() {
    const limits = fs.existsSync('/proc/self/limits') ? fs.readFileSync('/proc/self/limits', 'latin1') : ''
    const limit = /^Max open files +(\d+)/m.exec(limits)?.[1]
    return limit === undefined ? undefined : Number(limit)
  },
  withLockWait(wait, work) {
    const outer = lockWait
    lockWait = wait
    try {
      return work()
    } finally {
      lockWait = outer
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
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, busyRetryMs)
    }
  }
}

function syncDescriptor(path: string, flags = fs.constants.O_RDONLY): void {
  if (!isDurable) return
  const fd = fs.openSync(path, flags)
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
}

/** The volume of a directory that does not exist yet. */
function nearestExisting(path: string): string {
  let at = path
  while (!fs.existsSync(at) && join(at, '..') !== at) at = join(at, '..')
  return at
}

/** Gives the name a file of its own with the same content. After a crash it has the one or the other. */
function copyInPlace(path: string, close: () => void): void {
  const copy = `${path}.own.tmp`
  try {
    fs.copyFileSync(path, copy, fs.constants.COPYFILE_FICLONE)
    syncDescriptor(copy, fs.constants.O_RDWR)
    close()
    fs.renameSync(copy, path)
  } finally {
    fs.rmSync(copy, { force: true })
  }
  nodeDisk.syncDirectory(dirname(path))
}

function diskFile(path: string, mode: keyof typeof openFlags): DiskFile {
  // A write can go to a copy of the file, but a read can only wait.
  let fd = retryWhileBusy(path, mode === 'read', () => fs.openSync(path, openFlags[mode], 0o644))
  let isOpen = true
  /** Appends ask only once: they must stay one system call. */
  let isOwn = false
  const close = (): void => {
    if (isOpen) fs.closeSync(fd)
    isOpen = false
  }
  function makeOwn(): void {
    if (mode !== 'read' && fs.fstatSync(fd).nlink > 1) {
      copyInPlace(path, close)
      fd = fs.openSync(path, openFlags.write)
      isOpen = true
    }
    isOwn = true
  }
  function resize(sizeBytes: number): void {
    const { nlink, size } = fs.fstatSync(fd)
    if (nlink > 1 && size === sizeBytes) return
    if (nlink > 1) makeOwn()
    fs.ftruncateSync(fd, sizeBytes)
  }
  return {
    path,
    size: () => withDiskErrors(path, () => fs.fstatSync(fd).size),
    readAt: (into, position) => withDiskErrors(path, () => readFully(fd, into, position)),
    writeAt(chunks, position) {
      if (!isOwn) withDiskErrors(path, makeOwn)
      withDiskErrors(path, () => writeFully(fd, chunks, position))
    },
    resize: sizeBytes => withDiskErrors(path, () => resize(sizeBytes)),
    sync() {
      if (isDurable) withDiskErrors(path, () => fs.fdatasyncSync(fd))
    },
    syncInBackground: () =>
      new Promise((resolve, reject) => {
        if (!isDurable) return resolve()
        fs.fdatasync(fd, error => {
          if (error === null || error === undefined) resolve()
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

/** One system call, and more only if the system wrote just a part (a nearly full disk). */
function writeFully(fd: number, chunks: readonly Uint8Array[], position: number): void {
  const [only] = chunks
  // The common case, a leader's append, allocates nothing. If only a part was written, all of it is written again below.
  if (chunks.length === 1 && only !== undefined && fs.writeSync(fd, only, 0, only.length, position) === only.length) return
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
