// The first phase of log compaction: finds the newest offset of each key in the *dirty* part of a log, which has not been compacted yet.
// Example: key `a` is at offsets 3 and 7. The map then has a → 7, so the second phase can remove the record at offset 3.
// The map has a limited size (CLEAN-08). `map.latestOffset` is the offset up to which it covers the log.

import { batchBaseOffset, batchIsControl, batchLastOffset, batchRecordCount } from '../../../kafka/records/batch-header.ts'
import { openRecords } from '../../../kafka/records/record-reader.ts'
import type { StorageEnv } from '../directory/log-directory-port.ts'
import { transactionMarkerIn } from '../producers/log-producers.ts'
import type { AbortedTransaction } from '../segments/transaction-index.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import type { OffsetMap } from './offset-map.ts'

interface KeyMapperOptions {
  readonly map: OffsetMap
  readonly env: StorageEnv
  readonly firstDirtyOffset: number
  /** The aborted transactions in the dirty part. */
  readonly abortedTransactions: readonly AbortedTransaction[]
  /** For dry runs: is told the number of distinct keys so far, after all keys of a batch were added. */
  readonly observer: { onKeysMapped?(batch: Uint8Array, keyCount: number): void }
}

/** The position of a batch within its bytes, which the `batch…` functions need. Here, each batch has an array of its own. */
const batchAt = 0

/** Adds the keys of batches to the map. The batches must be given in the order of the log. */
export class KeyMapper {
  readonly #map: OffsetMap
  readonly #env: StorageEnv
  readonly #firstDirtyOffset: number
  readonly #observer: KeyMapperOptions['observer']
  /** Follows the transactions through the log, to tell which batches were aborted. */
  readonly #transactions: CleanedTransactions

  constructor({ abortedTransactions, env, firstDirtyOffset, map, observer }: KeyMapperOptions) {
    this.#map = map
    this.#env = env
    this.#firstDirtyOffset = firstDirtyOffset
    this.#observer = observer
    // The callback is for writing a new transaction index, which this phase does not do.
    this.#transactions = new CleanedTransactions(abortedTransactions, () => undefined)
  }

  /** Adds the keys of a batch, unless it is a control batch or was aborted. Returns false if the map is full. */
  tryAddBatch(batch: Uint8Array): boolean {
    if (batchIsControl(batch, batchAt)) {
      this.#transactions.trackMarker(transactionMarkerIn(batch, batchAt, this.#env.compression))
    } else {
      // The keys of an aborted batch must not replace any others.
      const isAborted = this.#transactions.trackDataBatch(batch, batchAt)
      if (!isAborted && !this.#tryAddKeys(batch)) return false
    }
    this.#map.latestOffset = Math.max(this.#map.latestOffset, batchLastOffset(batch, batchAt))
    return true
  }

  /**
   * Returns false if the keys don't all fit. A batch that might not fit is left for the next pass, unless it is the first one. Then
   * as many keys as possible are added, so that compaction makes progress even if one batch has more keys than the map can hold.
   */
  #tryAddKeys(batch: Uint8Array): boolean {
    if (!this.#map.isEmpty && !this.#map.hasRoomFor(batchRecordCount(batch, batchAt))) return false
    const records = openRecords(batch, batchAt, this.#env.compression)
    const baseOffset = batchBaseOffset(batch, batchAt)
    while (records.next()) {
      const offset = baseOffset + records.offsetDelta
      const { bytes, keyAt, keyLength } = records
      const hasKey = keyLength >= 0
      if (offset < this.#firstDirtyOffset || !hasKey) continue
      const didFit = this.#map.put(bytes, keyAt, keyAt + keyLength, offset)
      if (!didFit) return false
      // A faulty producer can send a record whose offset is beyond the end of its batch (PROD-14). The map must not claim to cover that
      // offset, or the cleaner would run forever.
      this.#map.latestOffset = Math.min(offset, batchLastOffset(batch, batchAt))
    }
    this.#observer.onKeysMapped?.(batch, this.#map.count)
    return true
  }
}
