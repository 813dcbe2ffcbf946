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

/**
 * Kafka's four offset checkpoints of a log directory, for its current and future logs. Members with "found" in their name
 * describe the files as they were when the directory was opened. The `write…` methods store the logs' current offsets.
 */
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
  found(name: string): Record<'recoveryPoint' | 'logStartOffset' | 'highWatermark' | 'firstDirtyOffset', number | undefined> {
    return {
      recoveryPoint: this.#recoveryPoints.offsets.get(name),
      logStartOffset: this.#logStartOffsets.offsets.get(name),
      highWatermark: this.#highWatermarks.offsets.get(name),
      firstDirtyOffset: this.#cleanerOffsets.offsets.get(name),
    }
  }

  /** The partitions that had a recovery point or a high watermark when the directory was opened, as `<topic>-<partition>`. */
  foundNames(): Set<string> {
    return new Set([...this.#recoveryPoints.offsets.keys(), ...this.#highWatermarks.offsets.keys()])
  }

  get hasFoundHighWatermarks(): boolean {
    return this.#highWatermarks.offsets.size > 0
  }

  /**
   * Whether recovery points and high watermarks were both found, as after a clean shutdown. Otherwise a shortened log might go unnoticed.
   */
  get hasFoundLogEnds(): boolean {
    return this.#recoveryPoints.wasFound && this.#highWatermarks.wasFound
  }

  /** Returns the lower-case names of partitions that one checkpoint lists in several spellings, such as `orders-0` and `Orders-0`. */
  findCaseTwins(): Set<string> {
    const groups = this.#all.flatMap(({ offsets }) => [...groupedBy(offsets.keys(), name => name.toLowerCase())])
    return new Set(groups.filter(([, spellings]) => spellings.length > 1).map(([name]) => name))
  }

  /** Whether any of the checkpoints has an entry for this partition. */
  lists(topic: string, partition: number): boolean {
    return this.#all.some(checkpoint => checkpoint.lists(topic, partition))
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

  /** The files by name, as a clean stop would write them now. */
  atStop(): ReadonlyMap<OffsetCheckpointName, string> {
    const encode = (readOffset: (log: Log) => number | undefined) => encodePartitionOffsets(this.#collectOffsets(readOffset))
    return new Map([
      ['recovery-point-offset-checkpoint', encode(log => log.logEndOffset)],
      ['log-start-offset-checkpoint', encode(findStartInsideSegment)],
      ['replication-offset-checkpoint', encode(log => log.highWatermark)],
      ['cleaner-offset-checkpoint', encode(log => log.firstDirtyOffset)],
    ])
  }

  /** The first leader epoch of a log after the local cluster was restored; undefined for a log that was not. */
  restoredEpoch({ topicId, partition }: { readonly topicId: string; readonly partition: number }): number | undefined {
    return this.#restoredEpochs.offsets.get(`${topicId}-${partition}`)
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

/** One of the four checkpoints of a log directory, by `<topic>-<partition>`. Written only after a change. */
class OffsetCheckpoint {
  readonly #files: DirectoryFiles
  readonly #path: string
  #writtenText: string | undefined
  /** The text that is being written to the disk. */
  #pendingText: string | undefined
  /** A cache of the partitions in `#writtenText`, with the text that it was built from. */
  #listedCache: { readonly text: string | undefined; readonly names: ReadonlySet<string> } = { text: undefined, names: new Set() }
  /** The entries that the file had when the directory was opened. Writes do not update them. */
  readonly offsets: ReadonlyMap<string, number>
  readonly wasFound: boolean

  /** A corrupt file takes the directory offline (docs/rules/files.md). */
  constructor(files: DirectoryFiles, name: OffsetCheckpointName | typeof restoredEpochsName) {
    this.#files = files
    this.#path = `${files.root}/${name}`
    this.#writtenText = files.readText(this.#path)
    this.wasFound = this.#writtenText !== undefined
    this.offsets = this.#decode(this.#writtenText ?? '', name)
  }

  /** Whether the file, or the text being written to it, contains a partition of this name. */
  lists(topic: string, partition: number): boolean {
    if (this.#pendingText?.includes(`\n${topic} ${partition} `) === true) return true
    // Must be fast, because thousands of partitions may be created at once.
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
