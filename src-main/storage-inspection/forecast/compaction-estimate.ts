import type { Cleanable } from '../../../broker-core/broker/storage/compaction/cleanable.ts'
import type { CompactionEstimate } from '../../contract/views/forecast.ts'

interface Part {
  readonly records: number
  readonly keys: number
}

const nothing: Part = { records: 0, keys: 0 }

/**
 * Estimates what a compaction pass removes from the part of the log that has been read so far. A pass first reads the keys of the dirty
 * part, then the whole log again to filter it. The rate of new keys so far bounds the number of keys in the rest.
 */
export class EstimatedPass {
  readonly #cleanBytes: number
  readonly #readBytes: () => number
  #dirtyBytes: number
  #read = nothing
  /** Earlier values of `#read`. The current rate of new keys is measured over the newer half of the records. */
  #marks: readonly [older: Part, newer: Part] = [nothing, nothing]
  /** The number of bytes that had been read when the map of keys was complete. */
  #keysKnownAtBytes: number | undefined
  #removedClean = 0

  /** `readBytes` returns the total read so far, in which the dirty part eventually counts twice. */
  constructor({ cleanBytes, dirtyBytes }: Pick<Cleanable, 'cleanBytes' | 'dirtyBytes'>, readBytes: () => number) {
    this.#readBytes = readBytes
    this.#cleanBytes = cleanBytes
    this.#dirtyBytes = dirtyBytes
  }

  /** Records that `records` more records of the dirty part were read, and that `keys` distinct keys have been seen in total. */
  takeKeys(records: number, keys: number): void {
    this.#read = { records: this.#read.records + records, keys }
    const [, newer] = this.#marks
    if (this.#read.records >= 2 * newer.records) this.#marks = [newer, this.#read]
  }

  /** The whole log is read from now on. The dirty part ends here if the cleaner has no memory for more keys. */
  startFiltering(): void {
    if (this.#keysKnownAtBytes !== undefined) return
    this.#keysKnownAtBytes = this.#readBytes()
    this.#dirtyBytes = Math.min(this.#dirtyBytes, this.#keysKnownAtBytes)
  }

  /** Counts a record that is removed from the already compacted part. */
  removeClean(): void {
    this.#removedClean += 1
  }

  /** Undefined if nothing is known yet. */
  estimate(): CompactionEstimate | undefined {
    const { records, keys } = this.#read
    const readBytes = this.#readBytes()
    if (records === 0 || readBytes === 0) return undefined
    const isKnown = this.#keysKnownAtBytes !== undefined
    const dirtyRecords = isKnown ? records : Math.max(records, (records * this.#dirtyBytes) / readBytes)
    const keysMost = keys + this.#newKeysShare() * (dirtyRecords - records)
    const bytesEach = this.#dirtyBytes / dirtyRecords
    const cleanLeft = Math.max(0, this.#cleanBytes - (readBytes - (this.#keysKnownAtBytes ?? readBytes))) / bytesEach
    const all = dirtyRecords + this.#cleanBytes / bytesEach
    const least = this.#removedClean + dirtyRecords - keysMost
    const most = this.#removedClean + dirtyRecords - keys + Math.min(cleanLeft, keysMost)
    const bytes = this.#cleanBytes + this.#dirtyBytes
    return {
      removedRecords: { least: Math.round(least), most: Math.round(most) },
      keptRecords: { least: Math.round(all - most), most: Math.round(all - least) },
      savedBytes: { least: Math.round((bytes * least) / all), most: Math.round((bytes * most) / all) },
    }
  }

  #newKeysShare(): number {
    const [older] = this.#marks
    const { records, keys } = this.#read
    return (keys - older.keys) / Math.max(1, records - older.records)
  }
}
