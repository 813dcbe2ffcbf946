// One pass of log compaction, like Kafka's Cleaner. It first fills a map with the newest offset of each key in the dirty part of the
// log, and then rewrites groups of segments without the obsolete records.
// The same code also serves forecasts: dry runs that show what compaction would remove. They pass a different `CompactionOutput`.

import { joinBytes } from '../../../kafka/base/bytes/join-bytes.ts'
import type { StorageEnv } from '../directory/log-directory-port.ts'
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
import { openRecords, type RecordCursor } from '../../../kafka/records/record-reader.ts'
import { batchesOfSegment } from '../segments/batch-blocks.ts'
import type { LogConfig } from '../log-config.ts'
import { transactionMarkerIn } from '../producers/log-producers.ts'
import { offsetIndexEntryBytes } from '../segments/offset-index.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import type { Segment } from '../segments/segment.ts'
import type { SegmentList } from '../segments/segment-list.ts'
import { type AbortedTransaction, abortedOverlapping } from '../segments/transaction-index.ts'
import { filterBatch, type FilterRules } from './batch-filter.ts'
import { type Cleanable, groupSegments } from './cleanable.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import { OffsetMap } from './offset-map.ts'

/**
 * Compaction is a generator, so that the broker can do other work between its steps. It yields undefined if it can continue at once, and
 * `wait` if it is waiting for background work such as a sync.
 */
export type Pause = 'wait' | undefined

export interface CompactionResult {
  /** The offset from which the next pass begins. */
  readonly firstDirtyOffset: number
  readonly bytesBefore: number
  readonly bytesAfter: number
  /** Without transaction markers. */
  readonly recordsBefore: number
  readonly recordsAfter: number
}

/** The parts of a log that compaction reads. */
export interface CompactedLog {
  readonly segments: SegmentList
  readonly config: LogConfig
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly producerStates: ProducerStates
}

interface CompactionLimits {
  /** The offset range to compact. */
  readonly cleanable: Cleanable
  readonly mapBytesMax: number
}

/** Why a record is removed. `marker`: it ends a transaction of which no data is left. */
export type Removal = 'replaced' | 'tombstone' | 'aborted' | 'without-key' | 'marker'

/** Receives the records that compaction keeps. For each new segment, the calls are `begin`, any number of appends, and `finish`. */
export interface CompactionOutput {
  /** True once the log has changed during the run, for example by a truncation. The run then ends without a result. */
  readonly isStale: boolean
  /** For forecasts: called after the keys of a batch were added to the map, with the number of distinct keys so far. */
  onKeysMapped?(batch: Uint8Array, keyCount: number): void
  begin(baseOffset: number): void
  /** Appends whole batches to the new segment. */
  append(bytes: Uint8Array): void
  /** Adds an aborted transaction that still has data or a marker to the new segment's transaction index. */
  appendAborted(transaction: AbortedTransaction): void
  /** The new segment is complete and takes the place of `group`, unless the log is stale. */
  finish(group: readonly Segment[]): Iterable<Pause>
  /**
   * For forecasts: called for every record, before `append`. `removal` is undefined if the record is kept. `newestOffset` is the
   * newest offset of the record's key, or -1 if that is unknown.
   */
  onRecordChecked?(record: RecordCursor, batch: Uint8Array, removal: Removal | undefined, newestOffset: number): void
}

/** The position of a batch within its bytes, which the `batch…` functions need. Here, each batch has an array of its own. */
const batchAt = 0
const writeBufferBytes = 1024 * 1024
const unknownOffset = -1

const hasKey = (record: RecordCursor): boolean => record.keyLength >= 0

/**
 * Decides what one pass over a log keeps (CLEAN-03 to CLEAN-08 in docs/rules), in small steps: it yields after each batch.
 * It writes nothing itself.
 */
export class CompactionRun {
  readonly #log: CompactedLog
  readonly #env: StorageEnv
  readonly #cleanable: Cleanable
  readonly #output: CompactionOutput
  /** The newest offset of each key. It covers the dirty part up to its `latestOffset`, which is -1 while it covers nothing. */
  readonly #map: OffsetMap
  readonly #nowMs: number
  readonly #rules: FilterRules
  /** The batch that is being filtered. */
  #batch: Uint8Array = new Uint8Array(0)
  /** Set if all records of the current batch are removed, whatever their keys. */
  #batchRemoval: Removal | undefined
  #recordsBefore = 0
  #recordsAfter = 0

  constructor(log: CompactedLog, env: StorageEnv, { cleanable, mapBytesMax }: CompactionLimits, output: CompactionOutput) {
    this.#log = log
    this.#env = env
    this.#cleanable = cleanable
    this.#output = output
    this.#nowMs = env.clock.nowMs()
    const dirtyOffsetCount = cleanable.firstUncleanableOffset - cleanable.firstDirtyOffset
    // Four random bytes, as one 32-bit number.
    const seed = env.random.bytes(4).reduce((value, byte) => (value << 8) | byte, 0)
    this.#map = new OffsetMap(mapBytesMax, dirtyOffsetCount, seed)
    this.#rules = {
      codecs: env,
      compressionLevel: { codec: log.config.compression, level: log.config.compressionLevel },
      // The delete horizon (KIP-534) for batches that get one in this pass: the time from which their tombstones may be removed.
      newHorizonMs: this.#nowMs + log.config.deleteRetentionMs,
      keeps: record => this.#keeps(record),
    }
  }

  /** Returns undefined if there is nothing to compact, or if the log has changed. */
  *run(): Generator<Pause, CompactionResult | undefined> {
    yield* this.#fillMap()
    const hasMappedNothing = this.#map.latestOffset < 0
    if (this.#output.isStale || hasMappedNothing) return undefined
    const endOffset = this.#map.latestOffset + 1
    // Whole segments are rewritten, from the start of the log, even if the map ends in the middle of the last one.
    const sources = this.#log.segments.all.filter(
      segment => segment.baseOffset < endOffset && segment.baseOffset < this.#cleanable.firstUncleanableOffset,
    )
    const bytesBefore = sources.reduce((sum, segment) => sum + segment.sizeBytes, 0)
    const limits = this.#groupLimits(sources)
    // Tracks which batches are aborted. The callback receives the aborted transactions that must stay in the new segment's index.
    const abortedTransactions = this.#listAborted({ from: 0, to: limits.endOffset })
    const transactions = new CleanedTransactions(abortedTransactions, transaction => this.#output.appendAborted(transaction))
    let bytesAfter = 0
    for (const group of groupSegments(sources.map(toGroupableSegment), limits)) {
      const cleanedBytes = yield* this.#cleanGroup(
        group.map(({ segment }) => segment),
        transactions,
      )
      if (cleanedBytes === undefined) return undefined
      bytesAfter += cleanedBytes
    }
    const recordsBefore = this.#recordsBefore
    const recordsAfter = this.#recordsAfter
    return { firstDirtyOffset: endOffset, bytesBefore, bytesAfter, recordsBefore, recordsAfter }
  }

  /** Adjacent segments are merged into one new segment. Returns the limits for the size of such a group, and where the last one ends. */
  #groupLimits(sources: readonly Segment[]) {
    const { config, segments, logEndOffset } = this.#log
    return {
      segmentBytes: config.segmentBytes,
      indexEntriesMax: Math.floor(config.segmentIndexBytes / offsetIndexEntryBytes),
      endOffset: segments.endOf(sources[sources.length - 1]!, logEndOffset),
    }
  }

  /** Adds the keys of the dirty part to the map, as far as it has room (CLEAN-08). */
  *#fillMap(): Generator<Pause, void> {
    const { firstDirtyOffset, firstUncleanableOffset } = this.#cleanable
    const abortedTransactions = this.#listAborted({ from: firstDirtyOffset, to: firstUncleanableOffset })
    // No segment is written yet, so the callback for the transaction index does nothing.
    const transactions = new CleanedTransactions(abortedTransactions, () => undefined)
    for (const segment of [...this.#log.segments.from(firstDirtyOffset)]) {
      if (segment.baseOffset >= firstUncleanableOffset) return
      for (const batch of batchesOfSegment(segment, this.#env.crc32c)) {
        if (batchLastOffset(batch, batchAt) < firstDirtyOffset) continue
        const didAllKeysFit = this.#mapBatch(batch, transactions)
        if (!didAllKeysFit) return
        yield undefined
        if (this.#output.isStale) return
      }
      // Count the whole segment as mapped even if its last offsets were removed, or they would stay dirty forever.
      const endOffset = this.#log.segments.endOf(segment, firstUncleanableOffset)
      this.#map.latestOffset = Math.max(this.#map.latestOffset, endOffset - 1)
    }
  }

  /** Adds the keys of a batch to the map, unless it is a control batch or was aborted. Returns false if they don't all fit. */
  #mapBatch(batch: Uint8Array, transactions: CleanedTransactions): boolean {
    if (batchIsControl(batch, batchAt)) {
      transactions.trackMarker(transactionMarkerIn(batch, batchAt, this.#env.compression))
    } else {
      // The keys of an aborted batch must not replace any others.
      const isAborted = transactions.trackDataBatch(batch, batchAt)
      if (!isAborted && !this.#mapKeys(batch)) return false
    }
    this.#map.latestOffset = Math.max(this.#map.latestOffset, batchLastOffset(batch, batchAt))
    return true
  }

  /**
   * Returns false if the keys don't all fit. A batch that might not fit is left for the next pass, unless it is the first one. Then
   * as many keys as possible are added, so that compaction makes progress even if one batch has more keys than the map can hold.
   */
  #mapKeys(batch: Uint8Array): boolean {
    if (!this.#map.isEmpty && !this.#map.hasRoomFor(batchRecordCount(batch, batchAt))) return false
    const records = openRecords(batch, batchAt, this.#env.compression)
    const baseOffset = batchBaseOffset(batch, batchAt)
    while (records.next()) {
      const offset = baseOffset + records.offsetDelta
      const { bytes, keyAt, keyLength } = records
      if (offset < this.#cleanable.firstDirtyOffset || !hasKey(records)) continue
      if (!this.#map.put(bytes, keyAt, keyAt + keyLength, offset)) return false
      // A faulty producer can send a record whose offset is beyond the end of its batch (PROD-14). The map must not claim to cover that
      // offset, or the cleaner would run forever.
      this.#map.latestOffset = Math.min(offset, batchLastOffset(batch, batchAt))
    }
    this.#output.onKeysMapped?.(batch, this.#map.count)
    return true
  }

  /**
   * Gives the remaining records of a group to the output, as one new segment. Returns its size; undefined when the log changed
   * meanwhile.
   */
  *#cleanGroup(group: readonly Segment[], transactions: CleanedTransactions): Generator<Pause, number | undefined> {
    const output = this.#output
    output.begin(group[0]!.baseOffset)
    let pending: Uint8Array[] = []
    let pendingBytes = 0
    let sizeBytes = 0
    const write = () => {
      if (pendingBytes > 0) output.append(joinBytes(pending))
      sizeBytes += pendingBytes
      pending = []
      pendingBytes = 0
    }
    for (const source of group) {
      for (const batch of batchesOfSegment(source, this.#env.crc32c)) {
        const kept = this.#filter(batch, transactions)
        if (kept !== undefined) {
          pending.push(kept)
          pendingBytes += kept.length
        }
        if (pendingBytes >= writeBufferBytes) write()
        yield undefined
        if (output.isStale) return undefined
      }
    }
    write()
    yield* output.finish(group)
    return output.isStale ? undefined : sizeBytes
  }

  /** Returns the batch without its obsolete records, or undefined if the whole batch is removed. */
  #filter(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    this.#batch = batch
    return batchIsControl(batch, batchAt)
      ? this.#filterControlBatch(batch, transactions)
      : this.#filterDataBatch(batch, transactions)
  }

  #filterDataBatch(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    const isAborted = transactions.trackDataBatch(batch, batchAt)
    this.#batchRemoval = isAborted ? 'aborted' : undefined
    const kept = filterBatch(batch, this.#rules, { keepsEmpty: this.#mustKeepEmpty(batch), isMarkerOfEmptyTransaction: false })
    this.#recordsBefore += batchRecordCount(batch, batchAt)
    this.#recordsAfter += kept === undefined ? 0 : batchRecordCount(kept, batchAt)
    return kept
  }

  /** A transaction marker is removed once its transaction has no data left and its delete horizon has passed. */
  #filterControlBatch(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    const marker = transactionMarkerIn(batch, batchAt, this.#env.compression)
    // Control records other than transaction markers are always kept.
    const hasOtherControlRecord = marker === undefined && batchRecordCount(batch, batchAt) > 0
    // `trackMarker` returns true if the marker's transaction has no data left.
    const isMarkerOfEmptyTransaction = !hasOtherControlRecord && transactions.trackMarker(marker)
    this.#batchRemoval = isMarkerOfEmptyTransaction && this.#isPastDeleteHorizon(batch) ? 'marker' : undefined
    return filterBatch(batch, this.#rules, { keepsEmpty: this.#mustKeepEmpty(batch), isMarkerOfEmptyTransaction })
  }

  /** KIP-534: whether the batch's tombstones or marker may be removed now. That time is stored in the base timestamp field. */
  #isPastDeleteHorizon(batch: Uint8Array): boolean {
    return batchHasDeleteHorizon(batch, batchAt) && batchBaseTimestamp(batch, batchAt) <= this.#nowMs
  }

  /** CLEAN-06: the last batch below the high watermark, and the last one of each known producer, stay even without records. */
  #mustKeepEmpty(batch: Uint8Array): boolean {
    if (batchLastOffset(batch, batchAt) + 1 === this.#log.highWatermark) return true
    const producer = this.#log.producerStates.get(batchProducerId(batch, batchAt))
    if (producer === undefined) return false
    const lastDataBatch = producer.batches[producer.batches.length - 1]
    if (lastDataBatch !== undefined) return lastDataBatch.lastOffset === batchLastOffset(batch, batchAt)
    // The producer has no data batch in its current epoch, so only a marker preserves that epoch.
    return batchIsControl(batch, batchAt) && batchProducerEpoch(batch, batchAt) === producer.producerEpoch
  }

  /** Decides about one record of the current batch, and reports the decision to the output. */
  #keeps(record: RecordCursor): boolean {
    const batch = this.#batch
    const offset = batchBaseOffset(batch, batchAt) + record.offsetDelta
    // A record's key decides only in a data batch that is not removed as a whole. Records beyond the map are left for the next pass.
    const isCompactedByKey =
      this.#batchRemoval === undefined && !batchIsControl(batch, batchAt) && offset <= this.#map.latestOffset
    const newestOffset = isCompactedByKey ? this.#findNewestOffset(record) : unknownOffset
    const removal = isCompactedByKey ? this.#findRemovalByKey(record, offset, newestOffset) : this.#batchRemoval
    this.#output.onRecordChecked?.(record, batch, removal, newestOffset)
    return removal === undefined
  }

  #findNewestOffset(record: RecordCursor): number {
    return hasKey(record) ? this.#map.get(record.bytes, record.keyAt, record.keyAt + record.keyLength) : unknownOffset
  }

  #findRemovalByKey(record: RecordCursor, offset: number, newestOffset: number): Removal | undefined {
    if (!hasKey(record)) return 'without-key'
    if (offset < newestOffset) return 'replaced'
    const isTombstone = record.valueLength < 0
    return isTombstone && this.#isPastDeleteHorizon(this.#batch) ? 'tombstone' : undefined
  }

  /** Lists the aborted transactions in an offset range. Includes those whose marker is after `to`, perhaps in the active segment. */
  #listAborted({ from, to }: { readonly from: number; readonly to: number }) {
    const indexedSegments = this.#log.segments.from(from).filter(segment => segment.transactionIndex.exists)
    return abortedOverlapping(
      indexedSegments.map(segment => segment.transactionIndex.entries()),
      from,
      to,
    )
  }
}

const toGroupableSegment = (segment: Segment) => ({
  segment,
  baseOffset: segment.baseOffset,
  sizeBytes: segment.sizeBytes,
  indexEntries: Math.max(segment.offsetIndex.file.count, segment.timeIndex.file.count),
})
