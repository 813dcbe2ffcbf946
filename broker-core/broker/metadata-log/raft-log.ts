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
import { readRepaired, withOneTime } from './raft-log-repair.ts'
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
 * The metadata log in Kafka's format: `<20 digits>.log` segments and snapshots. Everything above the latest snapshot also stays
 * in memory, so that reads need no file; snapshots after 20 MB bound its size. Opening checks every batch and cuts the log at the
 * first bad one: it was never flushed, so no node relied on it.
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
    const bases = baseOffsetsIn(disk.list(directory), '.log')
    this.endOffset = bases[0] ?? 0
    this.startOffset = this.endOffset
    for (const base of bases) {
      if (base === this.endOffset || this.#segments.length === 0) this.#loadSegment(base)
      else disk.remove(this.#pathOf(base))
    }
    const snapshot = this.#snapshots.latest()
    if (snapshot !== undefined) {
      const isApart = snapshot.endOffset > this.endOffset || snapshot.endOffset < this.startOffset
      // The leader's snapshot replaced a log that had diverged, and the process ended before the old log was removed.
      const isForeign = snapshot.epoch > (this.#batches.at(-1)?.epoch ?? snapshot.epoch)
      if (isApart || isForeign) this.#restartAt(snapshot.endOffset)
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
    this.#store(encodeBatch({ records, baseOffset: this.endOffset, leaderEpoch: epoch }, this.#options.codecs))
    return this.endOffset - 1
  }

  appendControl(records: readonly ControlRecord[], epoch: number): number {
    const { clock, codecs } = this.#options
    const timestampMs = clock.nowMs()
    const encoded = records.map(record => encodeControl(record, timestampMs))
    this.#store(encodeBatch({ records: encoded, control: true, baseOffset: this.endOffset, leaderEpoch: epoch }, codecs))
    return this.endOffset - 1
  }

  readMembership(fromOffset: number): readonly MembershipRecord[] {
    return membershipFrom(this.#batches, fromOffset, this.#options.codecs)
  }

  appendRecords(records: RaftRecords): void {
    for (const batch of batchesIn(joined(records))) {
      if (batchLastOffset(batch, 0) < this.endOffset) continue
      const baseOffset = batchBaseOffset(batch, 0)
      assert(baseOffset === this.endOffset, `raft-log: batch at ${baseOffset}, log ends at ${this.endOffset}`)
      if (!batchCrcIsValid(batch, 0, this.#options.codecs.crc32c)) return
      // Its bytes are a view on a network frame, and the log lives longer than that.
      this.#store(withOneTime(new Uint8Array(batch), this.#options.codecs))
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
    const at = firstWhere(this.#batches, batch => batch.epoch > epoch)
    const last = this.#batches[at - 1]
    if (last !== undefined) return { epoch: last.epoch, endOffset: last.lastOffset + 1 }
    const snapshot = this.#snapshots.latest()
    if (snapshot !== undefined && snapshot.epoch <= epoch) return { epoch: snapshot.epoch, endOffset: this.startOffset }
    return { epoch: -1, endOffset: -1 }
  }

  truncateTo(offset: number): void {
    const at = firstWhere(this.#batches, batch => batch.lastOffset >= offset)
    const cut = this.#batches[at]
    if (cut === undefined) return
    this.#batches = this.#batches.slice(0, at)
    const removed = this.#segments.filter(each => each.baseOffset > cut.segment.baseOffset)
    for (const segment of removed) this.#removeSegment(segment)
    // Otherwise removed segments could come back after a loss of power, behind the records written in their place.
    if (removed.length > 0) this.#options.disk.syncDirectory(this.#options.directory)
    cut.segment.file.resize(cut.position)
    cut.segment.file.sync()
    cut.segment.sizeBytes = cut.position
    this.endOffset = cut.baseOffset
    this.flushedOffset = Math.min(this.flushedOffset, this.endOffset)
  }

  advanceHighWatermark(offset: number): void {
    this.highWatermark = Math.max(this.highWatermark, offset)
  }

  flush(): void {
    if (this.flushedOffset === this.endOffset) return
    this.#active().file.sync()
    this.flushedOffset = this.endOffset
  }

  latestSnapshot(): OffsetAndEpoch | undefined {
    return this.#snapshots.latest()
  }

  writeSnapshot(id: OffsetAndEpoch, content: SnapshotContent): void {
    this.#snapshots.write(id, content)
    if (this.#active().sizeBytes > 0) this.#roll()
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

  #pathOf(baseOffset: number): string {
    return `${this.#options.directory}/${segmentFileName(baseOffset, '.log')}`
  }

  #active(): RaftSegment {
    const segment = this.#segments.at(-1)
    assert(segment !== undefined, 'raft-log: an open log has a segment')
    return segment
  }

  #openSegment(baseOffset: number): RaftSegment {
    const path = this.#pathOf(baseOffset)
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
    this.#active().file.sync()
    this.#openSegment(this.endOffset)
    this.#options.disk.syncDirectory(this.#options.directory)
  }

  #loadSegment(base: number): void {
    const { directory, disk, codecs } = this.#options
    const bytes = readRepaired(directory, segmentFileName(base, '.log'), disk, codecs)
    const segment = this.#openSegment(base)
    let position = 0
    for (const batch of batchesIn(bytes)) {
      if (batchBaseOffset(batch, 0) !== this.endOffset || !batchCrcIsValid(batch, 0, codecs.crc32c)) break
      this.#remember(batch, segment, position)
      position += batch.length
    }
    if (position === segment.sizeBytes) return
    this.#options.logger.write('warn', 'metadata-log.truncated', { file: segment.path, from: segment.sizeBytes, to: position })
    segment.file.resize(position)
    segment.sizeBytes = position
  }

  #remember(bytes: Uint8Array, segment: RaftSegment, position: number): void {
    const stored = {
      baseOffset: batchBaseOffset(bytes, 0),
      lastOffset: batchLastOffset(bytes, 0),
      epoch: batchLeaderEpoch(bytes, 0),
    }
    this.#batches.push({ ...stored, bytes, segment, position })
    this.endOffset = stored.lastOffset + 1
  }

  /** `bytes` are kept in memory without a copy. */
  #store(bytes: Uint8Array): void {
    if (this.#active().sizeBytes > segmentBytesMax) this.#roll()
    const segment = this.#active()
    segment.file.writeAt([bytes], segment.sizeBytes)
    this.#remember(bytes, segment, segment.sizeBytes)
    segment.sizeBytes += bytes.length
  }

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
    const isBelow = (index: number) => (segments[index + 1]?.baseOffset ?? Number.POSITIVE_INFINITY) <= offset
    for (const segment of segments.filter((_, index) => isBelow(index))) this.#removeSegment(segment)
  }
}

function joined({ chunks }: RaftRecords): Uint8Array {
  const [only] = chunks
  return only !== undefined && chunks.length === 1 ? only : joinBytes(chunks)
}
