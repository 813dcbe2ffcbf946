import { assert } from '../../../kafka/base/assert.ts'
import { unlessBusy } from '../../../kafka/env/disk.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'

/** Entries collected in memory before one write. They need not be durable before their segment is, so this loses nothing. */
const entriesPerWrite = 512

/**
 * A file of fixed-size entries in ascending order. New entries are collected in memory and written together, so that an append to
 * the log costs no second system call. Look-ups use positional reads, so that an idle or sealed index needs no memory.
 */
export class IndexFile {
  readonly path: string
  readonly entryBytes: number
  readonly #files: DirectoryFiles
  #count: number
  #writtenCount: number
  #tail: Uint8Array

  constructor(files: DirectoryFiles, path: string, entryBytes: number, count: number) {
    this.#files = files
    this.path = path
    this.entryBytes = entryBytes
    this.#count = count
    this.#writtenCount = count
    this.#tail = noBytes
  }

  get count(): number {
    return this.#count
  }

  get hasUnwritten(): boolean {
    return this.#count > this.#writtenCount
  }

  /** Returns the buffer and position for the caller's new entry, which counts at once. */
  add(): { bytes: Uint8Array; at: number } {
    if (this.hasUnwritten && (this.#count - this.#writtenCount) % entriesPerWrite === 0) this.writeUnlessLocked()
    const at = (this.#count - this.#writtenCount) * this.entryBytes
    if (at === this.#tail.length) this.#tail = grown(this.#tail, this.entryBytes)
    this.#count++
    slot.bytes = this.#tail
    slot.at = at
    return slot
  }

  /** Writes the collected entries to the file. */
  write(): void {
    const pending = this.#count - this.#writtenCount
    if (pending === 0) return
    this.#files.write(this.path, [this.#tail.slice(0, pending * this.entryBytes)], this.#writtenCount * this.entryBytes)
    this.#writtenCount = this.#count
  }

  /** While the file is locked, entries stay in memory: at most `segment.index.bytes`, because a full index ends its segment. */
  writeUnlessLocked(): void {
    unlessBusy(() => this.#files.toleratingLocks(() => this.write()))
  }

  /** Removes the entries from `count` on. */
  truncate(count: number): void {
    assert(count <= this.#count, 'an index is cut, not grown')
    this.write()
    this.#count = count
    this.#writtenCount = count
  }

  /** DISK-12: extends the file with zeros to `sizeBytes` while the segment is active. */
  presize(sizeBytes: number): void {
    this.write()
    this.#files.resize(this.path, this.#count * this.entryBytes)
    this.#files.resize(this.path, Math.max(sizeBytes, this.#count * this.entryBytes))
    this.#files.close(this.path)
  }

  /** DISK-12: cuts the file to the used size and frees its memory. */
  seal(): void {
    this.write()
    this.#files.resize(this.path, this.#count * this.entryBytes)
    this.#tail = noBytes
    this.#files.close(this.path)
  }

  sync(): void {
    this.write()
    this.#files.sync(this.path)
  }

  /** The bytes of entry `index`, valid until the next call on any index. */
  entry(index: number): Uint8Array {
    assert(index >= 0 && index < this.#count, 'index entry out of range')
    return this.#range(index, index + 1)
  }

  /** The number of entries at the front for which `isBefore` holds. It must not hold for any entry after them. */
  countWhile(isBefore: (bytes: Uint8Array, at: number) => boolean): number {
    let low = 0
    let high = this.#count
    while (high - low > pageEntries) {
      const middle = (low + high) >>> 1
      if (isBefore(this.#range(middle, middle + 1), 0)) low = middle + 1
      else high = middle
    }
    const bytes = this.#range(low, high)
    let left = 0
    let right = high - low
    while (left < right) {
      const middle = (left + right) >>> 1
      if (isBefore(bytes, middle * this.entryBytes)) left = middle + 1
      else right = middle
    }
    return low + left
  }

  #range(from: number, to: number): Uint8Array {
    const size = (to - from) * this.entryBytes
    if (from >= this.#writtenCount) {
      const start = (from - this.#writtenCount) * this.entryBytes
      return this.#tail.subarray(start, start + size)
    }
    const bytes = page.subarray(0, size)
    const fromFile = Math.min(to, this.#writtenCount) - from
    this.#files.read(this.path, bytes.subarray(0, fromFile * this.entryBytes), from * this.entryBytes)
    if (to > this.#writtenCount)
      bytes.set(this.#tail.subarray(0, (to - this.#writtenCount) * this.entryBytes), fromFile * this.entryBytes)
    return bytes
  }
}

const noBytes: Uint8Array = new Uint8Array(0)
const slot: { bytes: Uint8Array; at: number } = { bytes: noBytes, at: 0 }
const pageEntries = 256
const widestEntryBytes = 34
/** A buffer shared by all indexes, since look-ups are synchronous and never nested. */
const page = new Uint8Array(pageEntries * widestEntryBytes)

function grown(bytes: Uint8Array, entryBytes: number): Uint8Array {
  const larger = new Uint8Array(Math.max(16 * entryBytes, bytes.length * 2))
  larger.set(bytes)
  return larger
}
