// The broker's `Disk` on top of `node:fs`. This file has the operations on paths, and node-file.ts has those on an open file.
// Another program, such as a virus scanner on Windows, may lock a file for a moment, so renames and removals wait and retry.
import * as fs from 'node:fs'
import { uptime } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { type Disk, isBusy } from '../../disk.ts'
import { retryWhileBusy, runWithLockWait } from './busy-retry.ts'
import { diskError, withDiskErrors } from './disk-error.ts'
import { lockFile } from './disk-lock.ts'
import { readVolumeSpace } from './disk-space.ts'
import { type DiskSyncs, openNodeFile } from './node-file.ts'

/** Background removals run one after the other, so that thousands of them do not occupy Node's whole thread pool. */
let removals: Promise<void> = Promise.resolve()

let areSyncsEnabled = true

/**
 * Turns every sync in this thread into a no-op. This is meant for a test cluster, whose files never outlive its process, and which would
 * spend a quarter of its startup time on syncs. A killed broker loses nothing, because its writes are in the page cache.
 */
export function skipDiskSyncs(): void {
  areSyncsEnabled = false
}

/** The file system of this machine. Paths may use `/` on Windows too, because Node accepts it. */
export const nodeDisk: Disk = {
  open: (path, mode) => openNodeFile(path, mode, syncs),
  exists: path => fs.existsSync(path),
  list: path => withDiskErrors(path, () => fs.readdirSync(path)),
  isDirectory: path => fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false,
  sizeOf: path => withDiskErrors(path, () => fs.statSync(path).size),
  // Snapshots of the local cluster share files with it through hard links.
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
    // The caller gets the error. The next removal runs in any case.
    removals = removed.catch(() => undefined)
    return removed.catch((error: unknown) => Promise.reject(diskError(path, error)))
  },
  syncDirectory(path) {
    // Windows cannot open a directory to sync it, and its file system journals renames anyway.
    if (process.platform !== 'win32') withDiskErrors(path, () => syncPath(path, fs.constants.O_RDONLY))
  },
  syncDirectoryInBackground(path) {
    if (process.platform === 'win32' || !areSyncsEnabled) return Promise.resolve()
    const fd = withDiskErrors(path, () => fs.openSync(path, fs.constants.O_RDONLY))
    return promisify(fs.fsync)(fd)
      .finally(() => fs.closeSync(fd))
      .catch((error: unknown) => Promise.reject(diskError(path, error)))
  },
  bootId() {
    try {
      return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
    } catch {
      // Only Linux has that file.
      return String(Math.round(Date.now() - uptime() * 1_000))
    }
  },
  space: path => withDiskErrors(path, () => readVolumeSpace(findNearestExistingPath(path))),
  lock: path => lockFile(path),
  openFilesLimit() {
    const limits = fs.existsSync('/proc/self/limits') ? fs.readFileSync('/proc/self/limits', 'latin1') : ''
    const limit = /^Max open files +(\d+)/m.exec(limits)?.[1]
    return limit === undefined ? undefined : Number(limit)
  },
  withLockWait: runWithLockWait,
}

/** Each sync holds a file descriptor, and other users of Node's thread pool wait behind it. */
const concurrentSyncs = 16

/** Makes a directory durable with all its content, except for files that another program has locked. Nothing may be changing it. */
export async function syncTree(root: string): Promise<void> {
  if (!areSyncsEnabled) return
  const paths = ['', ...fs.readdirSync(root, { recursive: true, encoding: 'utf8' })].map(name => join(root, name))
  for (let from = 0; from < paths.length; from += concurrentSyncs)
    await Promise.all(paths.slice(from, from + concurrentSyncs).map(syncEntry))
}

async function syncEntry(path: string): Promise<void> {
  try {
    if (nodeDisk.isDirectory(path)) await nodeDisk.syncDirectoryInBackground(path)
    else if (nodeDisk.sizeOf(path) > 0) {
      // Only Windows needs write access for a sync.
      const file = nodeDisk.open(path, process.platform === 'win32' ? 'write' : 'read')
      await file.syncInBackground().finally(() => file.close())
    }
  } catch (error) {
    if (!isBusy(error)) throw error
  }
}

const syncs: DiskSyncs = {
  areEnabled: () => areSyncsEnabled,
  syncFile: path => syncPath(path, fs.constants.O_RDWR),
  syncDirectory: path => nodeDisk.syncDirectory(path),
}

function syncPath(path: string, openFlags: number): void {
  if (!areSyncsEnabled) return
  const fd = fs.openSync(path, openFlags)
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
