import { closeSync, constants, fstatSync, ftruncateSync, openSync, writeSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { threadId } from 'node:worker_threads'
import type { DiskLock } from '../../disk.ts'
import { systemCodeOf, diskError, withDiskErrors } from './disk-error.ts'

/**
 * Node has no flock, and a file with a process id in it is a guess (ids are reused, and threads of one process share theirs), so the
 * lock is one that the kernel itself holds and drops with the process or worker thread, `kill -9` included:
 * - macOS and Windows: the file opened with O_EXLOCK, which the system honours between all openers;
 * - Linux: a socket in the abstract namespace, named by the file's device and inode, so that every path to the file means one lock.
 *   It excludes within one network namespace; two containers that share a directory but no network are not kept apart.
 * The file's content names the holder, for people to read. It is never removed: a waiting opener could otherwise lock a file that is gone.
 */
export function lockFile(path: string, platform: NodeJS.Platform = process.platform): DiskLock | undefined {
  return platform === 'linux' ? lockBySocket(path) : lockByOpening(path, platform)
}

/** `O_EXLOCK` of macOS; `UV_FS_O_EXLOCK` on Windows. Neither is among Node's constants. */
const exclusiveOpen = { darwin: 0x20, win32: 0x10000000 } as const

function lockByOpening(path: string, platform: NodeJS.Platform): DiskLock | undefined {
  const exclusive = platform === 'win32' ? exclusiveOpen.win32 : exclusiveOpen.darwin | constants.O_NONBLOCK
  try {
    const fd = openSync(path, constants.O_RDWR | constants.O_CREAT | exclusive)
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
  // The file stays open. If it were deleted meanwhile, another directory's lock file could otherwise get its inode, and seem locked.
  const release = once(() => {
    for (const server of servers) server?.close()
    closeSync(fd)
  })
  try {
    const { dev, ino } = fstatSync(fd, { bigint: true })
    servers = socketNames(`\0brokerbench-lock-${dev}-${ino}`).map(bindAbstract)
    if (servers.includes(undefined)) {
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
 * Node 20 pads an abstract name with zeros, and later versions do not, so the same name is another socket for them. Every version
 * binds the padded name. Later ones also bind the short name, which is the only one that earlier releases hold there.
 */
function socketNames(name: string): string[] {
  const padded = name.padEnd(socketNameBytes, '\0')
  return Number.parseInt(process.versions.node, 10) < 22 ? [padded] : [padded, name]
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
