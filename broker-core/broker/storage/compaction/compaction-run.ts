// One pass of log compaction, like Kafka's Cleaner. It first fills a map with the newest offset of each key in the dirty part of the
// log, and then rewrites groups of segments without the obsolete records. Ids such as CLEAN-03 refer to docs/rules.
// A batch's *delete horizon* is the time from which its tombstones or marker may be removed. It is stored as the base timestamp (KIP-534).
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

/** `wait`: the run can only continue after background work has ended. */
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

/** What a run reads of a log. */
export interface CompactedLog {
  readonly segments: SegmentList
  readonly config: LogConfig
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly producerStates: ProducerStates
}

interface CompactionLimits {
  readonly cleanable: Cleanable
  readonly mapBytesMax: number
}

/** Why a record is removed. `marker`: it ends a transaction of which no data is left. */
export type Removal = 'replaced' | 'tombstone' | 'aborted' | 'without-key' | 'marker'

/** Takes what remains of a log, one new segment after the other. */
export interface CompactionOutput {
  /** The log changed meanwhile: the run ends without a result. */
  readonly isStale: boolean
  /** Called before anything else for every batch whose keys are read. There are `keys` different ones up to here. */
  keysRead?(batch: Uint8Array, keys: number): void
  begin(baseOffset: number): void
  /** Whole batches. */
  append(bytes: Uint8Array): void
  /** Aborted transactions that still have data or their marker. */
  appendAborted(transaction: AbortedTransaction): void
  /** The new segment is complete and takes the place of `group`, unless the log is stale. */
  finish(group: readonly Segment[]): Iterable<Pause>
  /**
   * Called for every record, before `append`. `removal` is undefined if it stays, and `newestOffset` is that of its key, or -1.
   */
  judged?(record: RecordCursor, batch: Uint8Array, removal: Removal | undefined, newestOffset: number): void
}

const writeBytes = 1024 * 1024

/**
 * Decides what one pass over a log keeps (CLEAN-03 to CLEAN-08), in small steps: it yields after each batch. It writes nothing
 * itself, so a forecast can use it too. Returns undefined when there is nothing to compact, or when the log changed.
 */
export class CompactionRun {
  readonly #log: CompactedLog
  readonly #env: StorageEnv
  readonly #cleanable: Cleanable
  readonly #output: CompactionOutput
  readonly #map: OffsetMap
  readonly #nowMs: number
  readonly #rules: FilterRules
  /** The batch that is being filtered. */
  #batch: Uint8Array = new Uint8Array(0)
  /** Whether all records of that batch are removed. */
  #dropsRecords = false
  /** The newest offset of the key that was looked up last. */
  #newestOffset = -1
  #recordsBefore = 0
  #recordsAfter = 0

  constructor(log: CompactedLog, env: StorageEnv, { cleanable, mapBytesMax }: CompactionLimits, output: CompactionOutput) {
    this.#log = log
    this.#env = env
    this.#cleanable = cleanable
    this.#output = output
    this.#nowMs = env.clock.nowMs()
    const dirtyOffsetCount = cleanable.firstUncleanableOffset - cleanable.firstDirtyOffset
    const seed = env.random.bytes(4).reduce((value, byte) => (value << 8) | byte, 0)
    this.#map = new OffsetMap(mapBytesMax, dirtyOffsetCount, seed)
    this.#rules = {
      codecs: env,
      compressionLevel: { codec: log.config.compression, level: log.config.compressionLevel },
      newHorizonMs: this.#nowMs + log.config.deleteRetentionMs,
      keeps: record => this.#keeps(record),
    }
  }

  *run(): Generator<Pause, CompactionResult | undefined> {
    yield* this.#fillMap()
    if (this.#output.isStale || this.#map.latestOffset < 0) return undefined
    const endOffset = this.#map.latestOffset + 1
    const sources = this.#log.segments.all.filter(
      segment => segment.baseOffset < endOffset && segment.baseOffset < this.#cleanable.firstUncleanableOffset,
    )
    const bytesBefore = sources.reduce((sum, segment) => sum + segment.sizeBytes, 0)
    // Whole segments are rewritten, even if the map ends within one.
    const limits = this.#groupLimits(sources)
    const transactions = new CleanedTransactions(this.#listAborted(0, limits.endOffset), transaction =>
      this.#output.appendAborted(transaction),
    )
    let bytesAfter = 0
    for (const group of groupSegments(sources.map(groupable), limits)) {
      const cleanedBytes = yield* this.#cleanGroup(
        group.map(one => one.segment),
        transactions,
      )
      if (cleanedBytes === undefined) return undefined
      bytesAfter += cleanedBytes
    }
    const recordsBefore = this.#recordsBefore
    const recordsAfter = this.#recordsAfter
    return { firstDirtyOffset: endOffset, bytesBefore, bytesAfter, recordsBefore, recordsAfter }
  }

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
    const transactions = new CleanedTransactions(this.#listAborted(firstDirtyOffset, firstUncleanableOffset), () => undefined)
    for (const segment of [...this.#log.segments.from(firstDirtyOffset)]) {
      if (segment.baseOffset >= firstUncleanableOffset) return
      for (const batch of batchesOfSegment(segment, this.#env.crc32c)) {
        if (batchLastOffset(batch, 0) < firstDirtyOffset) continue
        if (!this.#takeIntoMap(batch, transactions)) return
        yield undefined
        if (this.#output.isStale) return
      }
      // Count the whole segment as mapped even if its last offsets were removed, or they would stay dirty forever.
      const endOffset = this.#log.segments.endOf(segment, firstUncleanableOffset)
      this.#map.latestOffset = Math.max(this.#map.latestOffset, endOffset - 1)
    }
  }

  /** Returns false when the map has no room for the whole batch. */
  #takeIntoMap(batch: Uint8Array, transactions: CleanedTransactions): boolean {
    if (batchIsControl(batch, 0)) {
      transactions.takeMarker(transactionMarkerIn(batch, 0, this.#env.compression))
    } else if (!transactions.takeBatch(batch, 0)) {
      // `takeBatch` returns true for an aborted batch, whose keys must not replace any others.
      const isFirst = this.#map.isEmpty
      if (!isFirst && !this.#map.hasRoomFor(batchRecordCount(batch, 0))) return false
      const records = openRecords(batch, 0, this.#env.compression)
      const baseOffset = batchBaseOffset(batch, 0)
      while (records.next()) {
        const offset = baseOffset + records.offsetDelta
        const { bytes, keyAt, keyLength } = records
        if (offset < this.#cleanable.firstDirtyOffset || keyLength < 0) continue
        // If the first batch has more keys than the map can hold, add what fits. The other keys stay unknown, and their records
        // are kept.
        if (!this.#map.put(bytes, keyAt, keyAt + keyLength, offset)) return false
        // PROD-14: an offset delta may point beyond its batch, which would make the cleaner run forever.
        this.#map.latestOffset = Math.min(offset, batchLastOffset(batch, 0))
      }
      this.#output.keysRead?.(batch, this.#map.count)
    }
    this.#map.latestOffset = Math.max(this.#map.latestOffset, batchLastOffset(batch, 0))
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
        if (pendingBytes >= writeBytes) write()
        yield undefined
        if (output.isStale) return undefined
      }
    }
    write()
    yield* output.finish(group)
    return output.isStale ? undefined : sizeBytes
  }

  #filter(batch: Uint8Array, transactions: CleanedTransactions): Uint8Array | undefined {
    const isControl = batchIsControl(batch, 0)
    const marker = isControl ? transactionMarkerIn(batch, 0, this.#env.compression) : undefined
    // A control batch of another type than a transaction marker is always kept.
    const isOtherControl = isControl && marker === undefined && batchRecordCount(batch, 0) > 0
    const isMarkerOfEmptyTransaction = isControl && !isOtherControl && transactions.takeMarker(marker)
    const isAborted = !isControl && transactions.takeBatch(batch, 0)
    const isPastHorizon = batchHasDeleteHorizon(batch, 0) && batchBaseTimestamp(batch, 0) <= this.#nowMs
    this.#batch = batch
    this.#dropsRecords = isAborted || (isMarkerOfEmptyTransaction && isPastHorizon)
    const kept = filterBatch(batch, this.#rules, {
      keepsEmpty: this.#mustKeepEmpty(batch),
      isMarkerOfEmptyTransaction,
    })
    if (!isControl) {
      this.#recordsBefore += batchRecordCount(batch, 0)
      this.#recordsAfter += kept === undefined ? 0 : batchRecordCount(kept, 0)
    }
    return kept
  }

  /** CLEAN-06: the last batch below the high watermark, and the last one of each known producer, stay even without records. */
  #mustKeepEmpty(batch: Uint8Array): boolean {
    if (batchLastOffset(batch, 0) + 1 === this.#log.highWatermark) return true
    const entry = this.#log.producerStates.get(batchProducerId(batch, 0))
    if (entry === undefined) return false
    const last = entry.batches[entry.batches.length - 1]
    if (last !== undefined) return last.lastOffset === batchLastOffset(batch, 0)
    return batchIsControl(batch, 0) && batchProducerEpoch(batch, 0) === entry.producerEpoch
  }

  #keeps(record: RecordCursor): boolean {
    this.#newestOffset = -1
    const removal = this.#findRemoval(record)
    this.#output.judged?.(record, this.#batch, removal, this.#newestOffset)
    return removal === undefined
  }

  #findRemoval(record: RecordCursor): Removal | undefined {
    const batch = this.#batch
    const isControl = batchIsControl(batch, 0)
    if (this.#dropsRecords) return isControl ? 'marker' : 'aborted'
    if (isControl) return undefined
    const offset = batchBaseOffset(batch, 0) + record.offsetDelta
    if (offset > this.#map.latestOffset) return undefined
    if (record.keyLength < 0) return 'without-key'
    this.#newestOffset = this.#map.get(record.bytes, record.keyAt, record.keyAt + record.keyLength)
    if (offset < this.#newestOffset) return 'replaced'
    if (record.valueLength >= 0) return undefined
    return batchHasDeleteHorizon(batch, 0) && this.#nowMs >= batchBaseTimestamp(batch, 0) ? 'tombstone' : undefined
  }

  /** Includes transactions whose marker is after `to`, perhaps in the active segment: their data is still aborted. */
  #listAborted(from: number, to: number) {
    const indexedSegments = this.#log.segments.from(from).filter(segment => segment.transactionIndex.exists)
    return abortedOverlapping(
      indexedSegments.map(segment => segment.transactionIndex.entries()),
      from,
      to,
    )
  }
}

const groupable = (segment: Segment) => ({
  segment,
  baseOffset: segment.baseOffset,
  sizeBytes: segment.sizeBytes,
  indexEntries: Math.max(segment.offsetIndex.file.count, segment.timeIndex.file.count),
})
