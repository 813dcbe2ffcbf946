import { assert } from '../../kafka/base/assert.ts'

export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/**
 * The start offset of each leader epoch (KIP-101, KIP-279); both columns ascend. It is stored in `leader-epoch-checkpoint`, which
 * the owner writes when something changed below the log end.
 */
export class EpochCache {
  #entries: EpochStart[]
  /** From this offset on, the file differs from the entries. An epoch without records need not be in it, since loading drops those. */
  changedFromOffset = Number.POSITIVE_INFINITY

  constructor(entries: readonly EpochStart[] = []) {
    this.#entries = [...entries]
  }

  get entries(): readonly EpochStart[] {
    return this.#entries
  }
  get latestEpoch(): number | undefined {
    return this.#entries[this.#entries.length - 1]?.epoch
  }

  /** REPL-11. A known epoch keeps its start. Entries that contradict the new one are removed, as in Kafka. */
  assign(epoch: number, startOffset: number): void {
    assert(epoch >= 0 && startOffset >= 0, 'epochs and offsets are not negative')
    const last = this.#entries[this.#entries.length - 1]
    if (last !== undefined && last.epoch === epoch) return
    if (last !== undefined && last.epoch > epoch && last.startOffset < startOffset) return
    this.#keepOnly(entry => entry.epoch < epoch && entry.startOffset < startOffset)
    this.#entries.push({ epoch, startOffset })
    this.changedFromOffset = Math.min(this.changedFromOffset, startOffset)
  }

  /** REPL-12. */
  endOffsetOf(epoch: number, logEndOffset: number): { epoch: number; endOffset: number } {
    const latest = this.latestEpoch
    const first = this.#entries[0]
    if (epoch < 0 || latest === undefined || first === undefined || epoch > latest) return { epoch: -1, endOffset: -1 }
    if (epoch === latest) return { epoch, endOffset: logEndOffset }
    if (epoch < first.epoch) return { epoch, endOffset: first.startOffset }
    const next = this.#entries.findIndex(entry => entry.epoch > epoch)
    return { epoch: this.#entries[next - 1]!.epoch, endOffset: this.#entries[next]!.startOffset }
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
    this.changedFromOffset = Math.min(this.changedFromOffset, firstDropped?.startOffset ?? Number.POSITIVE_INFINITY)
    this.#entries = this.#entries.filter(isKept)
  }

  /** DISK-34: of the epochs that start at or below the log start, keeps only the newest, with the log start as its start. */
  truncateFromStart(logStartOffset: number): void {
    const below = this.#entries.filter(entry => entry.startOffset <= logStartOffset)
    const newest = below[below.length - 1]
    if (newest === undefined || (below.length === 1 && newest.startOffset === logStartOffset)) return
    this.#entries = [
      { epoch: newest.epoch, startOffset: logStartOffset },
      ...this.#entries.filter(entry => entry.startOffset > logStartOffset),
    ]
    this.changedFromOffset = -1
  }

  /** REPL-18: takes the epochs of another log with the same records. */
  replaceWith(entries: readonly EpochStart[]): void {
    this.#entries = [...entries]
    this.changedFromOffset = -1
  }

  clear(): void {
    if (this.#entries.length === 0) return
    this.#entries = []
    this.changedFromOffset = -1
  }
}
