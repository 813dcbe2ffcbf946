import { assert } from '../../kafka/base/assert.ts'

export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/** The special values of `changedFromOffset`. They lie above and below every offset, so they compare like ordinary ones. */
const nothingChanged = Number.POSITIVE_INFINITY
const everythingChanged = -1

/**
 * The start offset of each leader epoch of a partition (KIP-101, KIP-279). Both the epochs and the offsets ascend. The log that owns this
 * cache stores it in the file `leader-epoch-checkpoint`.
 */
export class EpochCache {
  #entries: EpochStart[]
  /**
   * The offset from which the file is outdated. Once that is below the log end, the log rewrites the file and resets this field (see
   * durability.ts). An epoch without records need not be in the file, since loading drops it anyway.
   */
  changedFromOffset: number = nothingChanged

  constructor(entries: readonly EpochStart[] = []) {
    this.#entries = [...entries]
  }

  get entries(): readonly EpochStart[] {
    return this.#entries
  }
  get latestEpoch(): number | undefined {
    return this.#entries[this.#entries.length - 1]?.epoch
  }

  /** Records where an epoch starts (REPL-11). The latest epoch keeps its start. As in Kafka, contradicting entries are removed. */
  assign(epoch: number, startOffset: number): void {
    assert(epoch >= 0 && startOffset >= 0, 'epochs and offsets are not negative')
    const last = this.#entries[this.#entries.length - 1]
    if (last !== undefined && last.epoch === epoch) return
    // An older epoch cannot start after a newer one.
    if (last !== undefined && last.epoch > epoch && last.startOffset < startOffset) return
    this.#keepOnly(entry => entry.epoch < epoch && entry.startOffset < startOffset)
    this.#entries.push({ epoch, startOffset })
    this.#markChangedFrom(startOffset)
  }

  /**
   * Serves OffsetForLeaderEpoch (REPL-12): returns the largest known epoch up to the requested one, and the offset at which it ends.
   * Both are -1 if the requested epoch is negative or newer than all known ones. One that is older than all of them is returned as it is.
   * Example: epoch 2 starts at offset 10, and epoch 5 at 40. Requests for 2, 3 and 4 get epoch 2 and offset 40. One for 1 gets 1 and 10.
   */
  endOffsetOf(epoch: number, logEndOffset: number): { epoch: number; endOffset: number } {
    const latest = this.latestEpoch
    const first = this.#entries[0]
    if (epoch < 0 || latest === undefined || first === undefined || epoch > latest) return { epoch: -1, endOffset: -1 }
    if (epoch === latest) return { epoch, endOffset: logEndOffset }
    if (epoch < first.epoch) return { epoch, endOffset: first.startOffset }
    const nextIndex = this.#entries.findIndex(entry => entry.epoch > epoch)
    return { epoch: this.#entries[nextIndex - 1]!.epoch, endOffset: this.#entries[nextIndex]!.startOffset }
  }

  epochOf(offset: number): number | undefined {
    for (let i = this.#entries.length - 1; i >= 0; i--) {
      if (this.#entries[i]!.startOffset <= offset) return this.#entries[i]!.epoch
    }
    return undefined
  }

  /** DISK-34: removes epochs that start at or after the log end. */
  truncateFromEnd(logEndOffset: number): void {
    this.#keepOnly(entry => entry.startOffset < logEndOffset)
  }

  #keepOnly(isKept: (entry: EpochStart) => boolean): void {
    const firstDropped = this.#entries.find(entry => !isKept(entry))
    if (firstDropped !== undefined) this.#markChangedFrom(firstDropped.startOffset)
    this.#entries = this.#entries.filter(isKept)
  }

  #markChangedFrom(offset: number): void {
    this.changedFromOffset = Math.min(this.changedFromOffset, offset)
  }

  /** DISK-34: of the epochs that start at or below the log start offset, keeps only the newest, which then starts at that offset. */
  truncateFromStart(logStartOffset: number): void {
    const below = this.#entries.filter(entry => entry.startOffset <= logStartOffset)
    const newest = below[below.length - 1]
    if (newest === undefined) return
    const isAlreadyTruncated = below.length === 1 && newest.startOffset === logStartOffset
    if (isAlreadyTruncated) return
    this.#entries = [
      { epoch: newest.epoch, startOffset: logStartOffset },
      ...this.#entries.filter(entry => entry.startOffset > logStartOffset),
    ]
    this.changedFromOffset = everythingChanged
  }

  /** REPL-18: takes the epochs of another log with the same records. */
  replaceWith(entries: readonly EpochStart[]): void {
    this.#entries = [...entries]
    this.changedFromOffset = everythingChanged
  }

  clear(): void {
    if (this.#entries.length === 0) return
    this.#entries = []
    this.changedFromOffset = everythingChanged
  }
}
