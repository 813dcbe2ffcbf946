// File handles that survive being closed. To *release* a handle is to close its file descriptor, which it opens again on its next use.
// They also cope with a file that another program has locked, as on Windows: writing continues in a copy, and a rename is postponed, so a
// file's actual location may differ from its path for a while.
import { type DiskFile, DiskError, isBusy } from '../disk.ts'

export interface FileOpener {
  /** Opens an existing file wherever it is stored now. */
  open(path: string, mode: 'read' | 'write'): DiskFile
  /** Puts a copy in the place of a file that cannot be written, and returns the copy, open for writing. */
  replaceByCopy(path: string): DiskFile
  /** Called when a released file, which had to stay open for a background sync, has finally been closed. */
  closedAfterSync(): void
}

/**
 * The open files of one log directory. Any of them can be released without its user noticing, for a rename or because the process has too
 * many open files.
 */
export class FileHandles {
  readonly opener: FileOpener
  /** The handles that hold a file descriptor, oldest first. */
  readonly #openHandles = new Set<FileHandle>()
  #openMax: number

  constructor(opener: FileOpener, openMax: number) {
    this.opener = opener
    this.#openMax = openMax
  }

  /** Creates a handle. `file` is the file that is already open, or undefined if another program has prevented opening it. */
  create(path: string, mode: 'read' | 'write', file: DiskFile | undefined): DiskFile {
    return new FileHandle(this, path, mode, file)
  }

  /** Runs a call that needs a file descriptor. If the process has none left, halves this directory's limit for good, and tries again. */
  withDescriptor<T>(call: () => T): T {
    for (;;) {
      try {
        return call()
      } catch (error) {
        if (!(error instanceof DiskError) || error.kind !== 'too-many-open' || this.#openHandles.size === 0) throw error
        this.#openMax = Math.max(1, Math.floor(this.#openHandles.size / 2))
        this.#releaseOldest(this.#openMax - 1)
      }
    }
  }

  /** Releases the handles whose actual location matches. */
  release(matches: (location: string) => boolean): void {
    for (const handle of this.#openHandles) if (matches(handle.location)) handle.release()
  }

  /** Called by a handle that has opened its file. Releases the oldest ones to stay within the limit. */
  opened(handle: FileHandle): void {
    this.#releaseOldest(this.#openMax - 1)
    this.#openHandles.add(handle)
  }

  /** Called by a handle that has given up its file. */
  released(handle: FileHandle): void {
    this.#openHandles.delete(handle)
  }

  #releaseOldest(keptCount: number): void {
    for (const handle of this.#openHandles) {
      if (this.#openHandles.size <= keptCount) return
      handle.release()
    }
  }
}

class FileHandle implements DiskFile {
  readonly path: string
  readonly #handles: FileHandles
  readonly #mode: 'read' | 'write'
  #file: DiskFile | undefined
  /** False if the file was reopened just for reading, which may be all that another program's lock allows. */
  #isWritable = false
  #isClosed = false
  /** Resolves when the background syncs of `#file` have ended. */
  #syncing: Promise<unknown> | undefined

  constructor(handles: FileHandles, path: string, mode: 'read' | 'write', file: DiskFile | undefined) {
    this.#handles = handles
    this.path = path
    this.#mode = mode
    if (file !== undefined) this.#use(file, 'writable')
  }

  get location(): string {
    return this.#file?.path ?? this.path
  }

  size(): number {
    return this.#getReadableFile().size()
  }

  readAt(into: Uint8Array, position: number): number {
    return this.#getReadableFile().readAt(into, position)
  }

  writeAt(chunks: readonly Uint8Array[], position: number): void {
    try {
      this.#getWritableFile().writeAt(chunks, position)
    } catch (error) {
      this.#continueInCopy(error).writeAt(chunks, position)
    }
  }

  resize(sizeBytes: number): void {
    try {
      this.#getWritableFile().resize(sizeBytes)
    } catch (error) {
      this.#continueInCopy(error).resize(sizeBytes)
    }
  }

  sync(): void {
    this.#getSyncableFile().sync()
  }

  async syncInBackground(): Promise<void> {
    const thisSync = this.#getSyncableFile().syncInBackground()
    // Track this sync together with earlier ones, so that `release` closes the file only after all have ended.
    const syncing = Promise.allSettled([this.#syncing, thisSync])
    this.#syncing = syncing
    await syncing
    if (this.#syncing === syncing) this.#syncing = undefined
    await thisSync
  }

  close(): void {
    this.#isClosed = true
    this.release()
  }

  release(): void {
    const file = this.#file
    const syncing = this.#syncing
    this.#file = undefined
    this.#syncing = undefined
    this.#handles.released(this)
    if (syncing === undefined) return file?.close()
    void syncing.then(() => {
      file?.close()
      this.#handles.opener.closedAfterSync()
    })
  }

  #getReadableFile(): DiskFile {
    return this.#file ?? this.#use(this.#open('read'), 'read-only')
  }

  #getWritableFile(): DiskFile {
    if (this.#file !== undefined && this.#isWritable) return this.#file
    this.release()
    return this.#use(this.#open(this.#mode), 'writable')
  }

  /** Windows syncs only files that are open for writing. */
  #getSyncableFile(): DiskFile {
    try {
      return this.#getWritableFile()
    } catch (error) {
      return this.#continueInCopy(error)
    }
  }

  /** If the error says that the file is locked, replaces the file with a writable copy. Rethrows any other error. */
  #continueInCopy(error: unknown): DiskFile {
    if (!isBusy(error)) throw error
    this.release()
    return this.#use(this.#handles.opener.replaceByCopy(this.path), 'writable')
  }

  #open(mode: 'read' | 'write'): DiskFile {
    if (this.#isClosed) throw new DiskError('io', this.path, 'the file is closed')
    return this.#handles.opener.open(this.path, mode)
  }

  #use(file: DiskFile, access: 'writable' | 'read-only'): DiskFile {
    this.#handles.opened(this)
    this.#file = file
    this.#isWritable = access === 'writable'
    return file
  }
}
