// Lets one process at a time install or build in a checkout. The lock is a directory with one file, named after its owner's process id. It
// appears with that file in a single rename, and only an empty directory can be removed, so a process that clears away a dead owner's lock
// can never remove the lock of a new owner.
import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const pollIntervalMs = 100
/** Far longer than an installation takes. It ends the wait if an unrelated process has been given a dead owner's id. */
const lockTimeoutMs = 20 * 60_000

/**
 * Retries for about five seconds, because a virus scanner on Windows may have a new file open.
 * @param {string} path
 */
export const removePath = path => rmSync(path, { recursive: true, force: true, maxRetries: 10 })

/**
 * Runs `work` while holding the lock at `path`. Calls `onWait` once, with the owner's process id, if it has to wait.
 * @template T
 * @param {string} path
 * @param {(pid: number) => void} onWait
 * @param {() => T} work
 */
export function withLock(path, onWait, work) {
  acquire(path, onWait)
  try {
    return work()
  } finally {
    release(path, process.pid)
  }
}

/**
 * @param {string} path
 * @param {(pid: number) => void} onWait
 */
function acquire(path, onWait) {
  const deadline = Date.now() + lockTimeoutMs
  let hasWaited = false
  while (!tryAcquire(path)) {
    const owner = readOwner(path)
    // Our own id in the lock is left over from an earlier process, as happens in a restarted container.
    if (owner === undefined || owner === process.pid || !isRunning(owner)) release(path, owner)
    else if (!hasWaited) {
      hasWaited = true
      onWait(owner)
    }
    if (Date.now() > deadline)
      throw new Error(`Timed out waiting for the lock ${path}. If Brokerbench is not installing or building, delete it.`)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pollIntervalMs)
  }
}

/** @param {string} path */
function tryAcquire(path) {
  const candidate = `${path}.${process.pid}`
  mkdirSync(candidate, { recursive: true })
  writeFileSync(join(candidate, String(process.pid)), '')
  try {
    renameSync(candidate, path)
    return true
  } catch (error) {
    removePath(candidate)
    // Windows reports an existing target as EPERM.
    if (['ENOTEMPTY', 'EEXIST', 'EPERM'].includes(readErrorCode(error))) return false
    throw error
  }
}

/**
 * @param {string} path
 * @param {number | undefined} owner
 */
function release(path, owner) {
  if (owner !== undefined) removePath(join(path, String(owner)))
  try {
    rmdirSync(path)
  } catch {
    // Another process has already removed the lock, or acquired it.
  }
}

/** @param {string} path */
function readOwner(path) {
  try {
    return readdirSync(path).map(Number).find(Number.isInteger)
  } catch {
    return undefined
  }
}

/** @param {number} pid */
function isRunning(pid) {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return readErrorCode(error) === 'EPERM'
  }
}

/** @param {unknown} error */
function readErrorCode(error) {
  return /** @type {NodeJS.ErrnoException} */ (error).code ?? ''
}
