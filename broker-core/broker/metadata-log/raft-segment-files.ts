// The segment files of the KRaft metadata log. Each file is named after its base offset, and ends where the next one begins. The last
// segment is the active one, to which batches are appended. This class manages the files, and does not read their content.

import { assert } from '../../kafka/base/assert.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import { segmentFileName } from '../../kafka/model/file-names.ts'
import type { RaftSegment } from './raft-batches.ts'

export class RaftSegmentFiles {
  readonly #directory: string
  readonly #disk: Disk
  /** The open segments, in the order of their offsets. */
  #segments: RaftSegment[] = []

  constructor(directory: string, disk: Disk) {
    this.#directory = directory
    this.#disk = disk
  }

  get isEmpty(): boolean {
    return this.#segments.length === 0
  }

  get active(): RaftSegment {
    const segment = this.#segments.at(-1)
    assert(segment !== undefined, 'raft-log: an open log has a segment')
    return segment
  }

  /** Opens a segment as the active one, and creates its file if that is missing. */
  open(baseOffset: number): RaftSegment {
    const path = this.#toPath(baseOffset)
    const file = this.#disk.open(path, 'create')
    const segment: RaftSegment = { baseOffset, path, file, sizeBytes: file.size() }
    this.#segments.push(segment)
    return segment
  }

  /** Creates a new active segment whose file survives a power failure. */
  createDurably(baseOffset: number): void {
    this.open(baseOffset)
    this.#disk.syncDirectory(this.#directory)
  }

  /** Flushes the active segment, and continues with a new one. */
  roll(baseOffset: number): void {
    this.active.file.sync()
    this.createDurably(baseOffset)
  }

  /** Cuts `segment` off at a byte position, and removes all later segments. */
  truncate(segment: RaftSegment, position: number): void {
    const laterSegments = this.#segments.filter(other => other.baseOffset > segment.baseOffset)
    for (const laterSegment of laterSegments) this.#remove(laterSegment)
    // Without this sync, a power failure could bring the removed segments back, after newer records have taken over their offsets.
    if (laterSegments.length > 0) this.#disk.syncDirectory(this.#directory)
    segment.file.resize(position)
    segment.file.sync()
    segment.sizeBytes = position
  }

  /** Removes the segments whose records are all below `offset`. The active segment always stays. */
  removeBelow(offset: number): void {
    const obsoleteSegments = this.#segments.filter((_, index) => {
      const nextSegment = this.#segments[index + 1]
      return nextSegment !== undefined && nextSegment.baseOffset <= offset
    })
    for (const segment of obsoleteSegments) this.#remove(segment)
  }

  removeAll(): void {
    for (const segment of [...this.#segments]) this.#remove(segment)
  }

  /** Deletes the file of a segment that has not been opened. */
  removeUnopened(baseOffset: number): void {
    this.#disk.remove(this.#toPath(baseOffset))
  }

  close(): void {
    for (const segment of this.#segments) segment.file.close()
  }

  #remove(segment: RaftSegment): void {
    segment.file.close()
    this.#disk.remove(segment.path)
    this.#segments = this.#segments.filter(other => other !== segment)
  }

  #toPath(baseOffset: number): string {
    return `${this.#directory}/${segmentFileName(baseOffset, '.log')}`
  }
}
