// One pass of log compaction, like Kafka's Cleaner. It first fills a map with the newest offset of each key in the dirty part of the
// log, and then rewrites groups of segments without the obsolete records.
// The same code also serves forecasts: dry runs that show what compaction would remove. They pass a different `CompactionOutput`.

import { joinBytes } from '../../../kafka/base/bytes/join-bytes.ts'
import type { StorageEnv } from '../directory/log-directory-port.ts'
import { batchLastOffset } from '../../../kafka/records/batch-header.ts'
import type { RecordCursor } from '../../../kafka/records/record-reader.ts'
import { batchesOfSegment } from '../segments/batch-blocks.ts'
import type { LogConfig } from '../log-config.ts'
import { offsetIndexEntryBytes } from '../segments/offset-index.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import type { Segment } from '../segments/segment.ts'
import type { SegmentList } from '../segments/segment-list.ts'
import { type AbortedTransaction, abortedOverlapping } from '../segments/transaction-index.ts'
import { BatchCleaner, type RemovalReason } from './batch-cleaner.ts'
import { type Cleanable, groupSegments } from './cleanable.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import { KeyMapper } from './key-mapper.ts'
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
  /** The dirty part of the log, which has not been compacted yet: from `firstDirtyOffset` up to `firstUncleanableOffset`. */
  readonly cleanable: Cleanable
  readonly mapBytesMax: number
}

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
  onRecordChecked?(record: RecordCursor, batch: Uint8Array, removal: RemovalReason | undefined, newestOffset: number): void
}

const writeBufferBytes = 1024 * 1024

/** Collects cleaned batches, and appends them to the new segment in blocks of about 1 MiB. */
class SegmentBuffer {
  /** The bytes that have been appended to the segment. */
  writtenBytes = 0
  readonly #output: CompactionOutput
  #pending: Uint8Array[] = []
  #pendingBytes = 0

  constructor(output: CompactionOutput) {
    this.#output = output
  }

  add(batch: Uint8Array): void {
    this.#pending.push(batch)
    this.#pendingBytes += batch.length
    if (this.#pendingBytes >= writeBufferBytes) this.flush()
  }

  flush(): void {
    if (this.#pendingBytes > 0) this.#output.append(joinBytes(this.#pending))
    this.writtenBytes += this.#pendingBytes
    this.#pending = []
    this.#pendingBytes = 0
  }
}

/** Runs one pass over a log (CLEAN-03 to CLEAN-08), in small steps: it yields after each batch. Only its output writes to the disk. */
export class CompactionRun {
  readonly #log: CompactedLog
  readonly #env: StorageEnv
  readonly #cleanable: Cleanable
  readonly #output: CompactionOutput
  /** The newest offset of each key. It covers the dirty part up to its `latestOffset`, which is -1 while it covers nothing. */
  readonly #map: OffsetMap
  /** Uses the map to decide which records of a batch are kept. */
  readonly #cleaner: BatchCleaner

  constructor(log: CompactedLog, env: StorageEnv, { cleanable, mapBytesMax }: CompactionLimits, output: CompactionOutput) {
    this.#log = log
    this.#env = env
    this.#cleanable = cleanable
    this.#output = output
    const nowMs = env.clock.nowMs()
    const dirtyOffsetCount = cleanable.firstUncleanableOffset - cleanable.firstDirtyOffset
    // The seed for the map's hash function is four random bytes, as one 32-bit number.
    const seed = env.random.bytes(4).reduce((value, byte) => (value << 8) | byte, 0)
    this.#map = new OffsetMap(mapBytesMax, dirtyOffsetCount, seed)
    this.#cleaner = new BatchCleaner({ log, env, map: this.#map, observer: output, nowMs })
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
    const abortedTransactions = this.#listAborted({ from: 0, to: limits.endOffset })
    // This tracks which batches are aborted. The callback receives the aborted transactions that must stay in the new segment's index.
    const transactions = new CleanedTransactions(abortedTransactions, transaction => this.#output.appendAborted(transaction))
    let bytesAfter = 0
    for (const group of groupSegments(sources.map(toGroupableSegment), limits)) {
      const segments = group.map(({ segment }) => segment)
      const cleanedBytes = yield* this.#cleanGroup(segments, transactions)
      if (cleanedBytes === undefined) return undefined
      bytesAfter += cleanedBytes
    }
    const { recordsBefore, recordsAfter } = this.#cleaner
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
    const mapper = new KeyMapper({
      map: this.#map,
      env: this.#env,
      firstDirtyOffset,
      abortedTransactions,
      observer: this.#output,
    })
    const dirtySegments = this.#log.segments.from(firstDirtyOffset).filter(segment => segment.baseOffset < firstUncleanableOffset)
    for (const segment of dirtySegments) {
      const isFullyMapped = yield* this.#mapSegment(segment, mapper)
      if (!isFullyMapped) return
      // Count the whole segment as mapped even if its last offsets were removed, or they would stay dirty forever.
      const endOffset = this.#log.segments.endOf(segment, firstUncleanableOffset)
      this.#map.latestOffset = Math.max(this.#map.latestOffset, endOffset - 1)
    }
  }

  /** Returns false if it had to stop, because the map is full or the log has changed. */
  *#mapSegment(segment: Segment, mapper: KeyMapper): Generator<Pause, boolean> {
    for (const batch of batchesOfSegment(segment, this.#env.crc32c)) {
      const isAlreadyClean = batchLastOffset(batch, 0) < this.#cleanable.firstDirtyOffset
      if (isAlreadyClean) continue
      const didAllKeysFit = mapper.tryAddBatch(batch)
      if (!didAllKeysFit) return false
      yield undefined
      if (this.#output.isStale) return false
    }
    return true
  }

  /** Rewrites a group of segments as one new segment, without the obsolete records. Returns its size, or undefined if the log changed. */
  *#cleanGroup(group: readonly Segment[], transactions: CleanedTransactions): Generator<Pause, number | undefined> {
    const output = this.#output
    output.begin(group[0]!.baseOffset)
    const buffer = new SegmentBuffer(output)
    for (const source of group) {
      for (const batch of batchesOfSegment(source, this.#env.crc32c)) {
        const cleanedBatch = this.#cleaner.clean(batch, transactions)
        if (cleanedBatch !== undefined) buffer.add(cleanedBatch)
        yield undefined
        if (output.isStale) return undefined
      }
    }
    buffer.flush()
    yield* output.finish(group)
    return output.isStale ? undefined : buffer.writtenBytes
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
