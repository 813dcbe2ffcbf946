import type { Cleanable } from '../../../broker-core/broker/storage/compaction/cleanable.ts'
import type { CompactionEstimate } from '../../contract/views/forecast.ts'

/** A number of records, and the number of distinct keys among them. */
interface KeyCounts {
  readonly records: number
  readonly keys: number
}

const noCounts: KeyCounts = { records: 0, keys: 0 }

/**
 * Estimates what a compaction pass will remove, from the part of the log that has been read so far. The log has a clean part, which is
 * already compacted, followed by a dirty part. A pass first reads the keys of the dirty part, and then the whole log again to filter it.
 */
export class EstimatedPass {
  readonly #cleanBytes: number
  readonly #readBytes: () => number
  #dirtyBytes: number
  /** What has been read of the dirty part. */
  #dirtyRead = noCounts
  /** Earlier values of `#dirtyRead`, saved each time the records have doubled. The rate of new keys is measured since the older one. */
  #checkpoints: readonly [older: KeyCounts, newer: KeyCounts] = [noCounts, noCounts]
  /** The number of bytes that had been read when the map of keys was complete. */
  #keysKnownAtBytes: number | undefined
  #removedCleanRecords = 0

  /** `readBytes` returns the total read so far, in which the dirty part eventually counts twice. */
  constructor({ cleanBytes, dirtyBytes }: Pick<Cleanable, 'cleanBytes' | 'dirtyBytes'>, readBytes: () => number) {
    this.#readBytes = readBytes
    this.#cleanBytes = cleanBytes
    this.#dirtyBytes = dirtyBytes
  }

  /** Records that `records` more records of the dirty part were read, and that `keys` distinct keys have been seen in total. */
  takeKeys(records: number, keys: number): void {
    this.#dirtyRead = { records: this.#dirtyRead.records + records, keys }
    const [, newer] = this.#checkpoints
    if (this.#dirtyRead.records >= 2 * newer.records) this.#checkpoints = [newer, this.#dirtyRead]
  }

  /** Called when all keys have been read. If the cleaner ran out of memory for keys, the dirty part is cut to what was read. */
  startFiltering(): void {
    if (this.#keysKnownAtBytes !== undefined) return
    this.#keysKnownAtBytes = this.#readBytes()
    this.#dirtyBytes = Math.min(this.#dirtyBytes, this.#keysKnownAtBytes)
  }

  /** Counts a record that is removed from the already compacted part. */
  removeClean(): void {
    this.#removedCleanRecords += 1
  }

  /** Undefined if nothing is known yet. */
  estimate(): CompactionEstimate | undefined {
    const { records, keys } = this.#dirtyRead
    const readBytes = this.#readBytes()
    if (records === 0 || readBytes === 0) return undefined
    const areAllKeysKnown = this.#keysKnownAtBytes !== undefined
    const dirtyRecords = areAllKeysKnown ? records : Math.max(records, (records * this.#dirtyBytes) / readBytes)
    // At most, new keys keep appearing at their recent rate. At least, there are no further ones.
    const keysMax = keys + this.#measureNewKeyRate() * (dirtyRecords - records)
    const bytesPerRecord = this.#dirtyBytes / dirtyRecords
    const filteredBytes = readBytes - (this.#keysKnownAtBytes ?? readBytes)
    const unreadCleanRecords = Math.max(0, this.#cleanBytes - filteredBytes) / bytesPerRecord
    const totalRecords = dirtyRecords + this.#cleanBytes / bytesPerRecord
    // The dirty part keeps one record per key. Each of its keys may also replace one clean record that has not been read yet.
    const removedMin = this.#removedCleanRecords + dirtyRecords - keysMax
    const removedMax = this.#removedCleanRecords + dirtyRecords - keys + Math.min(unreadCleanRecords, keysMax)
    const totalBytes = this.#cleanBytes + this.#dirtyBytes
    return {
      removedRecords: { least: Math.round(removedMin), most: Math.round(removedMax) },
      keptRecords: { least: Math.round(totalRecords - removedMax), most: Math.round(totalRecords - removedMin) },
      savedBytes: {
        least: Math.round((totalBytes * removedMin) / totalRecords),
        most: Math.round((totalBytes * removedMax) / totalRecords),
      },
    }
  }

  /** Returns the fraction of the recently read records that had a new key. */
  #measureNewKeyRate(): number {
    const [older] = this.#checkpoints
    const { records, keys } = this.#dirtyRead
    return (keys - older.keys) / Math.max(1, records - older.records)
  }
}
