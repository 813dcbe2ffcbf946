// Reads and writes Kafka's four offset checkpoint files of a log directory. Each has one offset per partition: the recovery point, the
// log start offset, the high watermark, or the offset up to which the log is compacted.

import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import { isDiskFull } from '../../../kafka/env/disk.ts'
import { CorruptCheckpoint, decodePartitionOffsets, encodePartitionOffsets, type CheckpointEntry } from './checkpoints.ts'
import type { DirectoryFiles } from './directory-files.ts'
import type { Log } from '../log.ts'
import { StorageFailure } from '../partition-log.ts'

type OffsetCheckpointName =
  | 'recovery-point-offset-checkpoint'
  | 'log-start-offset-checkpoint'
  | 'replication-offset-checkpoint'
  | 'cleaner-offset-checkpoint'

/**
 * A file that the local cluster writes when it restores a snapshot. The broker only reads it. It has the format of an offset
 * checkpoint, but with topic ids instead of names, and leader epochs instead of offsets.
 */
export const restoredEpochsName = 'restored-epoch-checkpoint'

/** `now`: durable when the call returns. `background`: the thread does not wait for the disk; used by periodic work. */
export type CheckpointWrite = 'now' | 'background'

/** The checkpoints of one log directory. The `write…` methods store the current offsets of all its logs, including future logs. */
export class DirectoryCheckpoints {
  readonly #logs: () => Iterable<Log>
  readonly #recoveryPoints: OffsetCheckpoint
  readonly #logStartOffsets: OffsetCheckpoint
  readonly #highWatermarks: OffsetCheckpoint
  readonly #cleanerOffsets: OffsetCheckpoint
  readonly #restoredEpochs: OffsetCheckpoint
  readonly #all: readonly OffsetCheckpoint[]
  #hasLogStartMoved = false

  constructor(files: DirectoryFiles, logs: () => Iterable<Log>) {
    this.#logs = logs
    this.#recoveryPoints = new OffsetCheckpoint(files, 'recovery-point-offset-checkpoint')
    this.#logStartOffsets = new OffsetCheckpoint(files, 'log-start-offset-checkpoint')
    this.#highWatermarks = new OffsetCheckpoint(files, 'replication-offset-checkpoint')
    this.#cleanerOffsets = new OffsetCheckpoint(files, 'cleaner-offset-checkpoint')
    this.#restoredEpochs = new OffsetCheckpoint(files, restoredEpochsName)
    this.#all = [this.#recoveryPoints, this.#logStartOffsets, this.#highWatermarks, this.#cleanerOffsets]
  }

  /** What the files said about `<topic>-<partition>` when the directory was opened. */
  offsetsAtStartup(
    name: string,
  ): Record<'recoveryPoint' | 'logStartOffset' | 'highWatermark' | 'firstDirtyOffset', number | undefined> {
    return {
      recoveryPoint: this.#recoveryPoints.offsetsAtStartup.get(name),
      logStartOffset: this.#logStartOffsets.offsetsAtStartup.get(name),
      highWatermark: this.#highWatermarks.offsetsAtStartup.get(name),
      firstDirtyOffset: this.#cleanerOffsets.offsetsAtStartup.get(name),
    }
  }

  /** The partitions that had a recovery point or a high watermark when the directory was opened, as `<topic>-<partition>`. */
  partitionsAtStartup(): Set<string> {
    return new Set([...this.#recoveryPoints.offsetsAtStartup.keys(), ...this.#highWatermarks.offsetsAtStartup.keys()])
  }

  get hadHighWatermarksAtStartup(): boolean {
    return this.#highWatermarks.offsetsAtStartup.size > 0
  }

  /** Whether the recovery point and high watermark files both existed. Without them, a log that lost its end might go unnoticed. */
  get hadLogEndFilesAtStartup(): boolean {
    return this.#recoveryPoints.existedAtStartup && this.#highWatermarks.existedAtStartup
  }

  /** Returns the lower-case names of partitions that one checkpoint lists in several spellings, such as `orders-0` and `Orders-0`. */
  findCaseCollisions(): Set<string> {
    const groups = this.#all.flatMap(({ offsetsAtStartup }) => [
      ...groupedBy(offsetsAtStartup.keys(), name => name.toLowerCase()),
    ])
    return new Set(groups.filter(([, spellings]) => spellings.length > 1).map(([name]) => name))
  }

  /** Whether any of the checkpoints has an entry for this partition. */
  hasEntry(topic: string, partition: number): boolean {
    return this.#all.some(checkpoint => checkpoint.hasEntry(topic, partition))
  }

  writeAll(): void {
    this.writeRecoveryPoints()
    this.writeCleanerOffsets()
    this.writeLogStartOffsets()
    this.writeHighWatermarks()
  }

  /** Below a log's recovery point, its segments, leader epochs and producer state are durable. */
  writeRecoveryPoints(mode: CheckpointWrite = 'now'): void {
    this.#recoveryPoints.write(
      this.#collectOffsets(log => log.recoveryPoint),
      mode,
    )
  }

  writeLogStartOffsets(mode: CheckpointWrite = 'now'): void {
    this.#logStartOffsets.write(this.#collectOffsets(findStartInsideSegment), mode)
  }

  noteLogStartMoved(): void {
    this.#hasLogStartMoved = true
  }

  /** Writes the log start offsets if any of them has moved since the last call. */
  flushLogStartOffsets(): void {
    if (this.#hasLogStartMoved) this.writeLogStartOffsets()
    this.#hasLogStartMoved = false
  }

  writeHighWatermarks(mode: CheckpointWrite = 'now'): void {
    this.#highWatermarks.write(
      this.#collectOffsets(log => log.highWatermark),
      mode,
    )
  }

  writeCleanerOffsets(): void {
    this.#cleanerOffsets.write(
      this.#collectOffsets(log => log.firstDirtyOffset),
      'now',
    )
  }

  /** Returns the content of each file as a clean shutdown would write it now. All records would be flushed then. */
  encodeForCleanShutdown(): ReadonlyMap<OffsetCheckpointName, string> {
    const encode = (readOffset: (log: Log) => number | undefined) => encodePartitionOffsets(this.#collectOffsets(readOffset))
    return new Map([
      ['recovery-point-offset-checkpoint', encode(log => log.logEndOffset)],
      ['log-start-offset-checkpoint', encode(findStartInsideSegment)],
      ['replication-offset-checkpoint', encode(log => log.highWatermark)],
      ['cleaner-offset-checkpoint', encode(log => log.firstDirtyOffset)],
    ])
  }

  /** Returns the log's first leader epoch after a snapshot of the local cluster was restored; undefined if it was never restored. */
  restoredEpoch({ topicId, partition }: { readonly topicId: string; readonly partition: number }): number | undefined {
    return this.#restoredEpochs.offsetsAtStartup.get(`${topicId}-${partition}`)
  }

  stop(): void {
    for (const checkpoint of this.#all) checkpoint.stop()
  }

  #collectOffsets(readOffset: (log: Log) => number | undefined) {
    return [...this.#logs()].flatMap(log => {
      const offset = readOffset(log)
      return offset === undefined ? [] : [{ topic: log.topic, partition: log.partition, offset }]
    })
  }
}

/** A log start offset is stored only if it is above the first segment's base offset. Otherwise the file name already gives it. */
const findStartInsideSegment = (log: Log): number | undefined =>
  log.logStartOffset > log.segments.first.baseOffset ? log.logStartOffset : undefined

/** One checkpoint file. It is only rewritten if its content has changed. */
class OffsetCheckpoint {
  readonly #files: DirectoryFiles
  readonly #path: string
  /** The file's current content; undefined if it does not exist. */
  #writtenText: string | undefined
  /** The content of a background write that is in progress. Clearing it cancels that write. */
  #pendingText: string | undefined
  /** A cache of the partitions in `#writtenText`, with the text that it was built from. */
  #listedCache: { readonly text: string | undefined; readonly names: ReadonlySet<string> } = { text: undefined, names: new Set() }
  /** The offsets by `<topic>-<partition>`. Writes do not update them. */
  readonly offsetsAtStartup: ReadonlyMap<string, number>
  readonly existedAtStartup: boolean

  /** A corrupt file takes the directory offline (docs/rules/files.md). */
  constructor(files: DirectoryFiles, name: OffsetCheckpointName | typeof restoredEpochsName) {
    this.#files = files
    this.#path = `${files.root}/${name}`
    this.#writtenText = files.readText(this.#path)
    this.existedAtStartup = this.#writtenText !== undefined
    this.offsetsAtStartup = this.#decode(this.#writtenText ?? '', name)
  }

  /** Whether the file, or the text being written to it, contains a partition of this name. */
  hasEntry(topic: string, partition: number): boolean {
    if (this.#pendingText?.includes(`\n${topic} ${partition} `) === true) return true
    // This is called for each new partition, and thousands may be created at once, so the file is parsed only once per write.
    if (this.#listedCache.text !== this.#writtenText)
      this.#listedCache = { text: this.#writtenText, names: listPartitionsIn(this.#writtenText ?? '') }
    return this.#listedCache.names.has(`${topic} ${partition}`)
  }

  write(entries: readonly CheckpointEntry[], mode: CheckpointWrite): void {
    const text = encodePartitionOffsets(entries)
    if (mode === 'now') this.#writeNow(text)
    else this.#writeInBackground(text)
  }

  #writeNow(text: string): void {
    if (text === this.#writtenText && this.#pendingText === undefined) return
    this.#pendingText = undefined
    this.#files.replaceText(this.#path, text)
    this.#writtenText = text
  }

  /** One write at a time; later changes wait for the next round. */
  #writeInBackground(text: string): void {
    if (text === this.#writtenText || this.#pendingText !== undefined) return
    this.#pendingText = text
    // A synchronous write in the meantime has newer offsets, and supersedes this one.
    const isStillWanted = () => this.#pendingText === text
    this.#files
      .replaceTextInBackground(this.#path, text, isStillWanted)
      .then(() => {
        if (!isStillWanted()) return
        this.#writtenText = text
        this.#pendingText = undefined
      })
      .catch((error: unknown) => {
        // The next round tries again if the disk was full. Otherwise the directory is offline and has reported it.
        if (!isDiskFull(error) && !(error instanceof StorageFailure)) throw error
        if (isStillWanted()) this.#pendingText = undefined
      })
  }

  /** A write in progress must not reach the disk: another process may own the directory from now on. */
  stop(): void {
    this.#pendingText = undefined
  }

  #decode(text: string, name: string): Map<string, number> {
    try {
      return new Map(decodePartitionOffsets(text).map(entry => [`${entry.topic}-${entry.partition}`, entry.offset]))
    } catch (error) {
      if (error instanceof CorruptCheckpoint)
        throw this.#files.fail(`${name} is damaged (${error.message}). Delete it, and the broker rebuilds it`)
      throw error
    }
  }
}

/** Removes the offset from each line: "orders 3 1500" becomes "orders 3". */
const listPartitionsIn = (text: string): Set<string> =>
  new Set(text.split('\n').map(line => line.slice(0, line.lastIndexOf(' '))))
