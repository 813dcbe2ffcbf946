import { closeSync, constants, existsSync, fstatSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { basename, dirname } from 'node:path'
import { threadId } from 'node:worker_threads'
import type { DiskLock } from '../../disk.ts'
import { warnOnce } from '../codecs/fallback-warning.ts'
import { systemCodeOf, diskError, withDiskErrors } from './disk-error.ts'
import { flock, type FlockResult } from './flock.ts'

/**
 * Takes an exclusive lock, or returns undefined if someone else holds it. The kernel releases the lock when the process or worker
 * thread ends, even after `kill -9`. The mechanism depends on the platform:
 * - macOS and Windows: the file is opened with O_EXLOCK.
 * - Linux: flock(2), and also a socket in the abstract namespace, which is all that releases up to 0.4.0 take. Its name has the file's
 * device and inode, so all paths to the file share it, but it is not visible in other containers.
 *
 * The file's content names the holder and its kind of lock. The file is never removed, because another process could then lock a
 * file that no longer exists.
 *
 * A file named `.lock` guards its whole directory, which is therefore locked too. That lock remains if a user deletes the file.
 */
export function lockFile(path: string, platform: NodeJS.Platform = process.platform): DiskLock | undefined {
  const lockOnlyFile = () => (platform === 'linux' ? lockOnLinux(path) : lockByOpening(path, platform))
  // On Windows, a locked file cannot be deleted.
  if (basename(path) !== '.lock' || platform === 'win32') return lockOnlyFile()
  const directoryLock = lockDirectoryItself(dirname(path), platform)
  if (directoryLock === undefined) return undefined
  let fileLock: DiskLock | undefined
  try {
    fileLock = lockOnlyFile()
  } finally {
    if (fileLock === undefined) directoryLock.release()
  }
  return fileLock && combineLocks([fileLock, directoryLock])
}

const combineLocks = (locks: readonly DiskLock[]): DiskLock => ({
  release() {
    for (const lock of locks) lock.release()
  },
})

/** Returns undefined if someone else holds the lock. Where a directory cannot be locked, as on some shares, the file's lock must do. */
function lockDirectoryItself(path: string, platform: NodeJS.Platform): DiskLock | undefined {
  try {
    const fd = openSync(path, constants.O_RDONLY | (platform === 'linux' ? 0 : exclusiveFlags(platform)))
    if (platform !== 'linux') return { release: once(() => closeSync(fd)) }
    return lockDescriptor(fd, () => isCoveredByParentLock || flock(fd) !== 'held-by-other')
  } catch (error) {
    return isHeldByOther(error) ? undefined : combineLocks([])
  }
}

const fileLockLine = 'file lock\n'

/** Whether the last holder had only the socket. Getting the lock then does not prove that it has exited: it may be in another container. */
export function mayHaveUnseenHolder(path: string): boolean {
  if (process.platform !== 'linux' || !existsSync(path)) return false
  const holder = withDiskErrors(path, () => readFileSync(path, 'latin1'))
  return holder.startsWith('process ') && !holder.endsWith(fileLockLine)
}

let isCoveredByParentLock = false

/** For a thread that works only inside a directory that its process has locked. On Linux, this saves a child process for each lock. */
export function relyOnParentLock(): void {
  isCoveredByParentLock = true
}

/** `O_EXLOCK` of macOS; `UV_FS_O_EXLOCK` on Windows. Neither is among Node's constants. */
const exclusiveFlags = (platform: NodeJS.Platform): number => (platform === 'win32' ? 0x10000000 : 0x20 | constants.O_NONBLOCK)

const isHeldByOther = (error: unknown): boolean => ['EAGAIN', 'EWOULDBLOCK', 'EBUSY'].includes(systemCodeOf(error) ?? '')

function lockByOpening(path: string, platform: NodeJS.Platform): DiskLock | undefined {
  try {
    const fd = openSync(path, constants.O_RDWR | constants.O_CREAT | exclusiveFlags(platform))
    writeHolder(fd, { hasFileLock: true })
    return { release: once(() => closeSync(fd)) }
  } catch (error) {
    if (isHeldByOther(error)) return undefined
    throw diskError(path, error)
  }
}

function lockOnLinux(path: string): DiskLock | undefined {
  return withDiskErrors(path, () => {
    const fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o644)
    return lockDescriptor(fd, () => {
      const result = takeFileLock(fd, path)
      if (result === 'held-by-other') return false
      writeHolder(fd, { hasFileLock: result === 'locked' })
      return true
    })
  })
}

/** Binds the socket of an open file or directory, then calls `tryLock`. Closes the descriptor unless both succeed. */
function lockDescriptor(fd: number, tryLock: () => boolean): DiskLock | undefined {
  let servers: readonly (Server | undefined)[] = []
  // The file stays open until the lock is released, which keeps its inode in use even if someone deletes the file. Otherwise a new lock
  // file in another directory could get the same inode, and would appear to be locked.
  const release = once(() => {
    for (const server of servers) server?.close()
    closeSync(fd)
  })
  try {
    const { dev, ino } = fstatSync(fd, { bigint: true })
    // A socket name that starts with a zero byte is in the abstract namespace.
    servers = socketNames(`\0brokerbench-lock-${dev}-${ino}`).map(bindAbstract)
    if (!servers.includes(undefined) && tryLock()) return { release }
    release()
    return undefined
  } catch (error) {
    release()
    throw error
  }
}

function takeFileLock(fd: number, path: string): FlockResult {
  if (isCoveredByParentLock) return 'unavailable'
  const result = flock(fd)
  if (result === 'unavailable')
    warnOnce(
      'file-lock',
      `no file lock is available for ${path}, so do not share its directory with another container or computer. ` +
        'Install the flock program (util-linux), or use a file system that supports locks.',
    )
  return result
}

/** The size of `sun_path` on Linux. */
const socketNameBytes = 108

/**
 * Returns the socket names to bind. Node 20 pads an abstract name with zeros, but Node 22 does not. So that the lock works between
 * processes on different Node versions, the padded name is always bound. On Node 22 and later, the unpadded name is bound too, because
 * releases up to 0.2.0 may hold only that one, and two clusters in one directory would corrupt it.
 */
function socketNames(name: string): string[] {
  const paddedName = name.padEnd(socketNameBytes, '\0')
  return Number.parseInt(process.versions.node, 10) < 22 ? [paddedName] : [paddedName, name]
}

/** Returns undefined if the name is taken. `listen` binds synchronously and emits its error later, but `listening` is set at once. */
function bindAbstract(name: string): Server | undefined {
  const server = createServer(socket => socket.destroy())
  let failure: Error | undefined
  server.on('error', error => (failure = error))
  server.listen({ path: name, exclusive: true })
  if (!server.listening || failure !== undefined) return undefined
  server.unref()
  return server
}

function writeHolder(fd: number, { hasFileLock }: { readonly hasFileLock: boolean }): void {
  try {
    // Truncating first would give up the file's block, which a full disk may not return.
    ftruncateSync(fd, writeSync(fd, `process ${process.pid} thread ${threadId}\n${hasFileLock ? fileLockLine : ''}`, 0))
  } catch (error) {
    // The lock holds without its text, and whoever wants to free space needs it.
    if (systemCodeOf(error) !== 'ENOSPC') throw error
  }
}

function once(action: () => void): () => void {
  let isDone = false
  return () => {
    if (!isDone) action()
    isDone = true
  }
}
