import { assert } from '../../kafka/base/assert.ts'
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { baseOffsetsIn, segmentFileName } from '../../kafka/model/file-names.ts'
import { batchBaseOffset, batchCrcIsValid, batchLastOffset, batchLeaderEpoch } from '../../kafka/records/batch-header.ts'
import { batchesIn } from '../../kafka/records/batch-iterator.ts'
import { encodeBatch, type BatchCodecs } from '../../kafka/records/batch-writer.ts'
import type {
  ControlRecord,
  MembershipRecord,
  OffsetAndEpoch,
  RaftBatch,
  RaftLog,
  RaftRecords,
  SnapshotContent,
  SnapshotReceiver,
} from '../consensus/ports.ts'
import type { MembershipChange } from '../consensus/voter-history.ts'
import { batchesFrom, firstWhere, membershipFrom, openBatch, type RaftSegment, type StoredRaftBatch } from './raft-batches.ts'
import { encodeControl } from './raft-control-records.ts'
import { readRepaired, withOneTime as repairTimestamps } from './raft-log-repair.ts'
import { snapshotFiles, type SnapshotFiles } from './raft-snapshot-files.ts'

interface RaftLogOptions {
  /** The directory `__cluster_metadata-0`; created when missing. */
  readonly directory: string
  readonly disk: Disk
  readonly clock: Clock
  readonly codecs: BatchCodecs
  readonly logger: Logger
}

/** A segment ends when it exceeds this size. */
const segmentBytesMax = 8 * 1024 * 1024

/**
 * Opens the KRaft metadata log, whose segments and snapshots are in Kafka's format. All batches after the latest snapshot also stay
 * in memory, so that reads need no file. That memory is bounded, because a snapshot is taken after every 20 MB.
 * Opening validates every batch, and truncates the log at the first bad one. That batch was never flushed, so no node relied on it.
 */
export function openRaftLog(options: RaftLogOptions): RaftLog {
  options.disk.makeDirectory(options.directory)
  const log = new DiskRaftLog(options)
  log.load()
  return log
}

class DiskRaftLog implements RaftLog {
  readonly #options: RaftLogOptions
  readonly #snapshots: SnapshotFiles
  #segments: RaftSegment[] = []
  #batches: StoredRaftBatch[] = []
  startOffset = 0
  endOffset = 0
  flushedOffset = 0
  highWatermark = 0

  constructor(options: RaftLogOptions) {
    this.#options = options
    this.#snapshots = snapshotFiles(options.directory, options.disk, options.codecs)
  }

  get lastEpoch(): number {
    return this.#batches.at(-1)?.epoch ?? this.#snapshots.latest()?.epoch ?? 0
  }

  load(): void {
    const { directory, disk } = this.#options
    const baseOffsets = baseOffsetsIn(disk.list(directory), '.log')
    this.endOffset = baseOffsets[0] ?? 0
    this.startOffset = this.endOffset
    for (const baseOffset of baseOffsets) {
      // A segment that does not continue the previous one follows a gap or a truncated batch, and is removed.
      if (baseOffset === this.endOffset || this.#segments.length === 0) this.#loadSegment(baseOffset)
      else disk.remove(this.#toSegmentPath(baseOffset))
    }
    const snapshot = this.#snapshots.latest()
    if (snapshot !== undefined) {
      const isOutsideLog = snapshot.endOffset > this.endOffset || snapshot.endOffset < this.startOffset
      // The leader's snapshot replaced a log that had diverged, and the process ended before the old log was removed.
      const hasLogDiverged = snapshot.epoch > (this.#batches.at(-1)?.epoch ?? snapshot.epoch)
      if (isOutsideLog || hasLogDiverged) this.#restartAt(snapshot.endOffset)
      else this.#dropBelow(snapshot.endOffset)
    }
    if (this.#segments.length === 0) this.#openSegment(this.endOffset)
    disk.syncDirectory(directory)
    this.flushedOffset = this.endOffset
    this.highWatermark = this.startOffset
  }

  appendValues(values: readonly Uint8Array[], epoch: number): number {
    const timestampMs = this.#options.clock.nowMs()
    const records = values.map(value => ({ timestampMs, key: null, value }))
    this.#appendBatch(encodeBatch({ records, baseOffset: this.endOffset, leaderEpoch: epoch }, this.#options.codecs))
    return this.endOffset - 1
  }

  appendControl(records: readonly ControlRecord[], epoch: number): number {
    const { clock, codecs } = this.#options
    const timestampMs = clock.nowMs()
    const encoded = records.map(record => encodeControl(record, timestampMs))
    this.#appendBatch(encodeBatch({ records: encoded, control: true, baseOffset: this.endOffset, leaderEpoch: epoch }, codecs))
    return this.endOffset - 1
  }

  /** Returns the control records that describe the quorum's voters. */
  readMembership(fromOffset: number): readonly MembershipRecord[] {
    return membershipFrom(this.#batches, fromOffset, this.#options.codecs)
  }

  /** Appends the batches that a follower has fetched. Skips those that it already has, and stops at a corrupt one. */
  appendRecords(records: RaftRecords): void {
    for (const batch of batchesIn(joinChunks(records))) {
      if (batchLastOffset(batch, 0) < this.endOffset) continue
      const baseOffset = batchBaseOffset(batch, 0)
      assert(baseOffset === this.endOffset, `raft-log: batch at ${baseOffset}, log ends at ${this.endOffset}`)
      if (!batchCrcIsValid(batch, 0, this.#options.codecs.crc32c)) return
      // The batch is copied, because it is a view on a network frame, which the log outlives.
      // Kafka requires one timestamp per batch in this log, but release 0.1.0 wrote several, so such batches are repaired.
      this.#appendBatch(repairTimestamps(new Uint8Array(batch), this.#options.codecs))
    }
  }

  readRecords(fromOffset: number, maxBytes: number): RaftRecords {
    const found = batchesFrom(this.#batches, fromOffset, Number.POSITIVE_INFINITY, maxBytes)
    return { chunks: found.map(batch => batch.bytes), sizeBytes: found.reduce((sum, batch) => sum + batch.bytes.length, 0) }
  }

  readBatches(fromOffset: number, belowOffset: number, maxBytes: number): readonly RaftBatch[] {
    return batchesFrom(this.#batches, fromOffset, belowOffset, maxBytes).map(batch => openBatch(batch, this.#options.codecs))
  }

  endOffsetOfEpoch(epoch: number): OffsetAndEpoch {
    // Epochs only rise along the log, so the last batch at or below `epoch` marks its end.
    const laterEpochIndex = firstWhere(this.#batches, batch => batch.epoch > epoch)
    const last = this.#batches[laterEpochIndex - 1]
    if (last !== undefined) return { epoch: last.epoch, endOffset: last.lastOffset + 1 }
    const snapshot = this.#snapshots.latest()
    if (snapshot !== undefined && snapshot.epoch <= epoch) return { epoch: snapshot.epoch, endOffset: this.startOffset }
    return { epoch: -1, endOffset: -1 }
  }

  truncateTo(offset: number): void {
    const firstRemovedIndex = firstWhere(this.#batches, batch => batch.lastOffset >= offset)
    const firstRemovedBatch = this.#batches[firstRemovedIndex]
    if (firstRemovedBatch === undefined) return
    this.#batches = this.#batches.slice(0, firstRemovedIndex)
    const removedSegments = this.#segments.filter(segment => segment.baseOffset > firstRemovedBatch.segment.baseOffset)
    for (const segment of removedSegments) this.#removeSegment(segment)
    // Without this sync, the removed segments could reappear after a power failure, following the records that replaced theirs.
    if (removedSegments.length > 0) this.#options.disk.syncDirectory(this.#options.directory)
    firstRemovedBatch.segment.file.resize(firstRemovedBatch.position)
    firstRemovedBatch.segment.file.sync()
    firstRemovedBatch.segment.sizeBytes = firstRemovedBatch.position
    this.endOffset = firstRemovedBatch.baseOffset
    this.flushedOffset = Math.min(this.flushedOffset, this.endOffset)
  }

  advanceHighWatermark(offset: number): void {
    this.highWatermark = Math.max(this.highWatermark, offset)
  }

  flush(): void {
    if (this.flushedOffset === this.endOffset) return
    this.#getActiveSegment().file.sync()
    this.flushedOffset = this.endOffset
  }

  latestSnapshot(): OffsetAndEpoch | undefined {
    return this.#snapshots.latest()
  }

  writeSnapshot(id: OffsetAndEpoch, content: SnapshotContent): void {
    this.#snapshots.write(id, content)
    if (this.#getActiveSegment().sizeBytes > 0) this.#roll()
    this.#dropBelow(id.endOffset)
    this.#snapshots.removeOld()
  }

  readSnapshotValues(id: OffsetAndEpoch): readonly Uint8Array[] {
    return this.#snapshots.readValues(id)
  }

  readSnapshotMembership(id: OffsetAndEpoch): readonly MembershipChange[] {
    return this.#snapshots.readMembership(id)
  }

  readSnapshotBytes(
    id: OffsetAndEpoch,
    position: number,
    maxBytes: number,
  ): { bytes: Uint8Array; sizeBytes: number } | undefined {
    return this.#snapshots.readBytes(id, position, maxBytes)
  }

  receiveSnapshot(id: OffsetAndEpoch): SnapshotReceiver {
    return this.#snapshots.receive(id, () => {
      this.#restartAt(id.endOffset)
      this.#snapshots.removeOld()
    })
  }

  close(): void {
    for (const segment of this.#segments) segment.file.close()
  }

  #toSegmentPath(baseOffset: number): string {
    return `${this.#options.directory}/${segmentFileName(baseOffset, '.log')}`
  }

  #getActiveSegment(): RaftSegment {
    const segment = this.#segments.at(-1)
    assert(segment !== undefined, 'raft-log: an open log has a segment')
    return segment
  }

  #openSegment(baseOffset: number): RaftSegment {
    const path = this.#toSegmentPath(baseOffset)
    const file = this.#options.disk.open(path, 'create')
    const segment: RaftSegment = { baseOffset, path, file, sizeBytes: file.size() }
    this.#segments.push(segment)
    return segment
  }

  #removeSegment(segment: RaftSegment): void {
    segment.file.close()
    this.#options.disk.remove(segment.path)
    this.#segments = this.#segments.filter(other => other !== segment)
  }

  #roll(): void {
    this.#getActiveSegment().file.sync()
    this.#openSegment(this.endOffset)
    this.#options.disk.syncDirectory(this.#options.directory)
  }

  #loadSegment(baseOffset: number): void {
    const { directory, disk, codecs } = this.#options
    const bytes = readRepaired(directory, segmentFileName(baseOffset, '.log'), disk, codecs)
    const segment = this.#openSegment(baseOffset)
    let position = 0
    for (const batch of batchesIn(bytes)) {
      if (batchBaseOffset(batch, 0) !== this.endOffset || !batchCrcIsValid(batch, 0, codecs.crc32c)) break
      this.#cacheBatch(batch, segment, position)
      position += batch.length
    }
    if (position === segment.sizeBytes) return
    this.#options.logger.write('warn', 'metadata-log.truncated', { file: segment.path, from: segment.sizeBytes, to: position })
    segment.file.resize(position)
    segment.sizeBytes = position
  }

  /** Adds a batch to those in memory, and advances the end offset. */
  #cacheBatch(bytes: Uint8Array, segment: RaftSegment, position: number): void {
    const stored = {
      baseOffset: batchBaseOffset(bytes, 0),
      lastOffset: batchLastOffset(bytes, 0),
      epoch: batchLeaderEpoch(bytes, 0),
    }
    this.#batches.push({ ...stored, bytes, segment, position })
    this.endOffset = stored.lastOffset + 1
  }

  /** Appends a batch to the active segment. `bytes` are also kept in memory without a copy, so the caller must not reuse them. */
  #appendBatch(bytes: Uint8Array): void {
    if (this.#getActiveSegment().sizeBytes > segmentBytesMax) this.#roll()
    const segment = this.#getActiveSegment()
    segment.file.writeAt([bytes], segment.sizeBytes)
    this.#cacheBatch(bytes, segment, segment.sizeBytes)
    segment.sizeBytes += bytes.length
  }

  /** Discards the whole log, and continues with an empty one at `offset`. */
  #restartAt(offset: number): void {
    for (const segment of this.#segments) this.#removeSegment(segment)
    this.#batches = []
    this.startOffset = offset
    this.endOffset = offset
    this.flushedOffset = offset
    this.#openSegment(offset)
    this.#options.disk.syncDirectory(this.#options.directory)
  }

  /** Removes segments that end at or below `offset`; the segment that contains it stays whole. */
  #dropBelow(offset: number): void {
    this.startOffset = offset
    this.#batches = this.#batches.filter(batch => batch.lastOffset >= offset)
    const segments = this.#segments
    // A segment ends where the next one begins.
    const isBelow = (index: number) => (segments[index + 1]?.baseOffset ?? Number.POSITIVE_INFINITY) <= offset
    for (const segment of segments.filter((_, index) => isBelow(index))) this.#removeSegment(segment)
  }
}

function joinChunks({ chunks }: RaftRecords): Uint8Array {
  const [firstChunk] = chunks
  return firstChunk !== undefined && chunks.length === 1 ? firstChunk : joinBytes(chunks)
}
