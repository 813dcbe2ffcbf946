// An open file on top of `node:fs`, with copy-on-write. A snapshot of the local cluster shares the cluster's files through hard links.
// Writing to such a file would change the snapshot too, so the file is first *unshared*: it is replaced with a copy of itself.
import * as fs from 'node:fs'
import { dirname } from 'node:path'
import { bytesAfter } from '../../../base/bytes/bytes-after.ts'
import type { DiskFile } from '../../disk.ts'
import { retryWhileBusy } from './busy-retry.ts'
import { diskError, systemCodeOf, withDiskErrors } from './disk-error.ts'

const openFlags = {
  read: fs.constants.O_RDONLY,
  write: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
} as const

type OpenMode = keyof typeof openFlags

/** How the disk makes changes durable. Test clusters disable all syncs for speed. */
export interface DiskSyncs {
  areEnabled(): boolean
  syncFile(path: string): void
  syncDirectory(path: string): void
}

/** Throws DiskError, as do the methods of the file. */
export function openNodeFile(path: string, mode: OpenMode, syncs: DiskSyncs): DiskFile {
  const file = new CopyOnWriteFile(path, mode, syncs)
  return {
    path,
    size: () => withDiskErrors(path, () => fs.fstatSync(file.fd).size),
    readAt: (into, position) => withDiskErrors(path, () => readFully(file.fd, into, position)),
    writeAt(chunks, position) {
      if (file.mayBeShared) withDiskErrors(path, () => file.unshare())
      withDiskErrors(path, () => writeFully(file.fd, chunks, position))
    },
    resize: sizeBytes => withDiskErrors(path, () => file.resize(sizeBytes)),
    sync() {
      if (syncs.areEnabled()) withDiskErrors(path, () => fs.fdatasyncSync(file.fd))
    },
    syncInBackground: () =>
      new Promise((resolve, reject) => {
        if (!syncs.areEnabled()) return resolve()
        fs.fdatasync(file.fd, error => {
          const wasClosedMeanwhile = systemCodeOf(error) === 'EBADF' && !file.isOpen
          if (error === null || error === undefined || wasClosedMeanwhile) resolve()
          else reject(diskError(path, error))
        })
      }),
    close: () => withDiskErrors(path, () => file.close()),
  }
}

class CopyOnWriteFile {
  /** The file descriptor. It changes when the file is replaced with a copy. */
  fd: number
  isOpen = true
  /** False once `unshare` has checked for hard links, so that later appends take a single system call. */
  mayBeShared = true
  readonly #path: string
  readonly #mode: OpenMode
  readonly #syncs: DiskSyncs

  constructor(path: string, mode: OpenMode, syncs: DiskSyncs) {
    this.#path = path
    this.#mode = mode
    this.#syncs = syncs
    // If another program has locked the file, only a reader waits. A caller that wants to write can replace the file instead.
    const mayWait = mode === 'read'
    this.fd = retryWhileBusy(path, mayWait, () => fs.openSync(path, openFlags[mode], 0o644))
  }

  /** If the file has other hard links, replaces it with a copy, and opens the copy. */
  unshare(): void {
    if (this.#mode !== 'read' && fs.fstatSync(this.fd).nlink > 1) {
      this.#closeAndReplaceWithCopy()
      this.fd = fs.openSync(this.#path, openFlags.write)
      this.isOpen = true
    }
    this.mayBeShared = false
  }

  resize(sizeBytes: number): void {
    const { nlink, size } = fs.fstatSync(this.fd)
    const isShared = nlink > 1
    // A resize that changes nothing is not worth a copy.
    if (isShared && size === sizeBytes) return
    if (isShared) this.unshare()
    fs.ftruncateSync(this.fd, sizeBytes)
  }

  close(): void {
    if (this.isOpen) fs.closeSync(this.fd)
    this.isOpen = false
  }

  /** The rename is atomic, so a crash leaves either the original or the copy. */
  #closeAndReplaceWithCopy(): void {
    const copy = `${this.#path}.own.tmp`
    try {
      fs.copyFileSync(this.#path, copy, fs.constants.COPYFILE_FICLONE)
      this.#syncs.syncFile(copy)
      this.close()
      fs.renameSync(copy, this.#path)
    } finally {
      fs.rmSync(copy, { force: true })
    }
    this.#syncs.syncDirectory(dirname(this.#path))
  }
}

/** Reads until `into` is full or the file ends. Returns the number of bytes read. */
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
  // A single chunk, as in a leader's append, is written without allocating. After a partial write, the loop below writes it again.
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
