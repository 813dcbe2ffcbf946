import { closeSync, constants, fstatSync, ftruncateSync, openSync, writeSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { threadId } from 'node:worker_threads'
import type { DiskLock } from '../../disk.ts'
import { systemCodeOf, diskError, withDiskErrors } from './disk-error.ts'

/**
 * Takes an exclusive lock, or returns undefined if someone else holds it. The kernel releases the lock when the process or worker
 * thread ends, even after `kill -9`. Node has no flock, and a process id in a file is unreliable, because ids are reused and
 * threads share them. So the mechanism depends on the platform:
 * - macOS and Windows: the file is opened with O_EXLOCK.
 * - Linux: a socket is bound in the abstract namespace. Its name has the file's device and inode, so all paths to the file share
 * one lock. This works only within one network namespace, not between two containers that share just the directory.
 *
 * The file's content names the holder, for people to read. The file is never removed, because another process could then lock a
 * file that no longer exists.
 */
export function lockFile(path: string, platform: NodeJS.Platform = process.platform): DiskLock | undefined {
  return platform === 'linux' ? lockBySocket(path) : lockByOpening(path, platform)
}

/** `O_EXLOCK` of macOS; `UV_FS_O_EXLOCK` on Windows. Neither is among Node's constants. */
const exclusiveOpen = { darwin: 0x20, win32: 0x10000000 } as const

function lockByOpening(path: string, platform: NodeJS.Platform): DiskLock | undefined {
  const exclusiveFlags = platform === 'win32' ? exclusiveOpen.win32 : exclusiveOpen.darwin | constants.O_NONBLOCK
  try {
    const fd = openSync(path, constants.O_RDWR | constants.O_CREAT | exclusiveFlags)
    writeHolder(fd)
    return { release: once(() => closeSync(fd)) }
  } catch (error) {
    if (['EAGAIN', 'EWOULDBLOCK', 'EBUSY'].includes(systemCodeOf(error) ?? '')) return undefined
    throw diskError(path, error)
  }
}

function lockBySocket(path: string): DiskLock | undefined {
  const fd = withDiskErrors(path, () => openSync(path, constants.O_RDWR | constants.O_CREAT, 0o644))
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
    const isHeldByOther = servers.includes(undefined)
    if (isHeldByOther) {
      release()
      return undefined
    }
    writeHolder(fd)
    return { release }
  } catch (error) {
    release()
    throw diskError(path, error)
  }
}

/** The size of `sun_path` on Linux. */
const socketNameBytes = 108

/**
 * Returns the socket names to bind. Node 20 pads an abstract name with zeros, but Node 22 does not. So that the lock works between
 * processes on different Node versions, the padded name is always bound. On Node 22 and later, the unpadded name is bound too, because
 * that is the only name that older releases of this app use there.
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

function writeHolder(fd: number): void {
  ftruncateSync(fd, 0)
  writeSync(fd, `process ${process.pid} thread ${threadId}\n`, 0)
}

function once(action: () => void): () => void {
  let isDone = false
  return () => {
    if (!isDone) action()
    isDone = true
  }
}
