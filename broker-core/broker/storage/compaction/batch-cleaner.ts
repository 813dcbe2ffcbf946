// The second phase of log compaction: decides which records of each batch are kept (CLEAN-03 to CLEAN-06).
// A tombstone or a transaction marker is removed in two passes (KIP-534). The first gives its batch a *delete horizon*, which is the time
// of that pass plus `delete.retention.ms`. The first pass after that time removes it.

import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchHasDeleteHorizon,
  batchIsControl,
  batchLastOffset,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
} from '../../../kafka/records/batch-header.ts'
import type { RecordCursor } from '../../../kafka/records/record-reader.ts'
import type { StorageEnv } from '../directory/log-directory-port.ts'
import type { LogConfig } from '../log-config.ts'
import { transactionMarkerIn } from '../producers/log-producers.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import { filterBatch, type FilterRules } from './batch-filter.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import type { OffsetMap } from './offset-map.ts'

/** Why a record is removed. `replaced`: its key has a newer record. `marker`: it ends a transaction of which no data is left. */
export type RemovalReason = 'replaced' | 'tombstone' | 'aborted' | 'without-key' | 'marker'

interface BatchCleanerOptions {
  readonly log: { readonly config: LogConfig; readonly highWatermark: number; readonly producerStates: ProducerStates }
  readonly env: StorageEnv
  /** The newest offset of each key, from the first phase. It covers the log up to `map.latestOffset`. */
  readonly map: OffsetMap
  /** For dry runs: is told the decision about every record. `removal` is undefined if the record is kept. */
  readonly observer: {
    onRecordChecked?(record: RecordCursor, batch: Uint8Array, removal: RemovalReason | undefined, newestOffset: number): void
  }
  /** The time of this pass. */
  readonly nowMs: number
}

/** The position of a batch within its bytes, which the `batch…` functions need. Here, each batch has an array of its own. */
const batchAt = 0
const unknownOffset = -1

const hasKey = (record: RecordCursor): boolean => record.keyLength >= 0

export class BatchCleaner {
  /** The number of data records so far, before and after cleaning. Transaction markers are not counted. */
  recordsBefore = 0
  recordsAfter = 0
  readonly #log: BatchCleanerOptions['log']
  readonly #env: StorageEnv
  readonly #map: OffsetMap
  readonly #observer: BatchCleanerOptions['observer']
  readonly #nowMs: number
  /** The settings for `filterBatch`, which calls `#checkRecord` for each record of a batch, and builds a batch of those that are kept. */
  readonly #rules: FilterRules
  /** The batch that is being cleaned. */
  #batch: Uint8Array = new Uint8Array(0)
  /** Set if all records of the current batch are removed, whatever their keys. */
  #batchRemoval: RemovalReason | undefined

  constructor({ env, log, map, nowMs, observer }: BatchCleanerOptions) {
    this.#log = log
    this.#env = env
    this.#map = map
    this.#observer = observer
    this.#nowMs = nowMs
    this.#rules = {
      codecs: env,
      compressionLevel: { codec: log.config.compression, level: log.config.compressionLevel },
      newHorizonMs: nowMs + log.config.deleteRetentionMs,
      keeps: record => this.#checkRecord(record),
    }
  }

  /**
   * Returns the batch without its obsolete records, or undefined if the whole batch is removed. The batches must be given in the order of
   * the log, because `transactions` follows the transactions through them.
   */
  clean(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    this.#batch = batch
    return batchIsControl(batch, batchAt)
      ? this.#cleanControlBatch(batch, transactions)
      : this.#cleanDataBatch(batch, transactions)
  }

  #cleanDataBatch(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    const isAborted = transactions.trackDataBatch(batch, batchAt)
    this.#batchRemoval = isAborted ? 'aborted' : undefined
    const kept = filterBatch(batch, this.#rules, { keepsEmpty: this.#mustKeepEmpty(batch), isMarkerOfEmptyTransaction: false })
    this.recordsBefore += batchRecordCount(batch, batchAt)
    this.recordsAfter += kept === undefined ? 0 : batchRecordCount(kept, batchAt)
    return kept
  }

  /** A transaction marker is removed once its transaction has no data left and its delete horizon has passed. */
  #cleanControlBatch(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    const marker = transactionMarkerIn(batch, batchAt, this.#env.compression)
    // Control records other than transaction markers are always kept.
    const hasOtherControlRecord = marker === undefined && batchRecordCount(batch, batchAt) > 0
    // `trackMarker` returns true if the marker's transaction has no data left.
    const isMarkerOfEmptyTransaction = !hasOtherControlRecord && transactions.trackMarker(marker)
    this.#batchRemoval = isMarkerOfEmptyTransaction && this.#isPastDeleteHorizon(batch) ? 'marker' : undefined
    return filterBatch(batch, this.#rules, { keepsEmpty: this.#mustKeepEmpty(batch), isMarkerOfEmptyTransaction })
  }

  /** A batch that has a delete horizon stores it in its base timestamp field. */
  #isPastDeleteHorizon(batch: Uint8Array): boolean {
    return batchHasDeleteHorizon(batch, batchAt) && batchBaseTimestamp(batch, batchAt) <= this.#nowMs
  }

  /**
   * CLEAN-06: some batches stay even without records. The last one below the high watermark preserves the log's last offset, and the last
   * one of each known producer preserves its epoch and sequence number.
   */
  #mustKeepEmpty(batch: Uint8Array): boolean {
    if (batchLastOffset(batch, batchAt) + 1 === this.#log.highWatermark) return true
    const producer = this.#log.producerStates.get(batchProducerId(batch, batchAt))
    if (producer === undefined) return false
    const lastDataBatch = producer.batches[producer.batches.length - 1]
    if (lastDataBatch !== undefined) return lastDataBatch.lastOffset === batchLastOffset(batch, batchAt)
    // The producer has no data batch in its current epoch, so only a marker preserves that epoch.
    return batchIsControl(batch, batchAt) && batchProducerEpoch(batch, batchAt) === producer.producerEpoch
  }

  /** Decides about one record of the current batch, and tells the observer. Returns true if the record is kept. */
  #checkRecord(record: RecordCursor): boolean {
    const batch = this.#batch
    const offset = batchBaseOffset(batch, batchAt) + record.offsetDelta
    const isLiveDataBatch = this.#batchRemoval === undefined && !batchIsControl(batch, batchAt)
    // Records beyond the map are left for the next pass.
    const isCompactedByKey = isLiveDataBatch && offset <= this.#map.latestOffset
    const newestOffset = isCompactedByKey ? this.#findNewestOffset(record) : unknownOffset
    const removal = isCompactedByKey ? this.#findRemovalByKey(record, offset, newestOffset) : this.#batchRemoval
    this.#observer.onRecordChecked?.(record, batch, removal, newestOffset)
    return removal === undefined
  }

  #findNewestOffset(record: RecordCursor): number {
    return hasKey(record) ? this.#map.get(record.bytes, record.keyAt, record.keyAt + record.keyLength) : unknownOffset
  }

  #findRemovalByKey(record: RecordCursor, offset: number, newestOffset: number): RemovalReason | undefined {
    if (!hasKey(record)) return 'without-key'
    if (offset < newestOffset) return 'replaced'
    const isTombstone = record.valueLength < 0
    return isTombstone && this.#isPastDeleteHorizon(this.#batch) ? 'tombstone' : undefined
  }
}
