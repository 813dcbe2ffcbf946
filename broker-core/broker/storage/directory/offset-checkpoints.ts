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
 * Written by a restore of the local cluster, and only read here. It has topic ids instead of names, and leader epochs instead of
 * offsets.
 */
export const restoredEpochsName = 'restored-epoch-checkpoint'

/** `now`: durable when the call returns. `background`: the thread does not wait for the disk; used by periodic work. */
export type CheckpointWrite = 'now' | 'background'

/** The four checkpoints of a log directory. They store offsets of its logs, and of the copies that are being made there. */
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
   * Whether recovery points and high watermarks were both found, as after a clean shutdown. Otherwise a shortened log might go
   * unnoticed.
   */
  get hasFoundLogEnds(): boolean {
    return this.#recoveryPoints.wasFound && this.#highWatermarks.wasFound
  }

  /** The lower-case names of partitions that one file listed in several spellings when the directory was opened. */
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

  /** Below these offsets, segments, epochs and producers of everything appended so far are durable. */
  writeRecoveryPoints(how: CheckpointWrite = 'now'): void {
    this.#recoveryPoints.write(
      this.#offsetsOf(log => log.recoveryPoint),
      how,
    )
  }

  writeLogStartOffsets(how: CheckpointWrite = 'now'): void {
    this.#logStartOffsets.write(this.#offsetsOf(startInsideSegment), how)
  }

  noteLogStartMoved(): void {
    this.#hasLogStartMoved = true
  }

  flushLogStartOffsets(): void {
    if (this.#hasLogStartMoved) this.writeLogStartOffsets()
    this.#hasLogStartMoved = false
  }

  writeHighWatermarks(how: CheckpointWrite = 'now'): void {
    this.#highWatermarks.write(
      this.#offsetsOf(log => log.highWatermark),
      how,
    )
  }

  writeCleanerOffsets(): void {
    this.#cleanerOffsets.write(
      this.#offsetsOf(log => log.firstDirtyOffset),
      'now',
    )
  }

  /** The files by name, as a clean stop would write them now. */
  atStop(): ReadonlyMap<OffsetCheckpointName, string> {
    const textOf = (offsetOf: (log: Log) => number | undefined) => encodePartitionOffsets(this.#offsetsOf(offsetOf))
    return new Map([
      ['recovery-point-offset-checkpoint', textOf(log => log.logEndOffset)],
      ['log-start-offset-checkpoint', textOf(startInsideSegment)],
      ['replication-offset-checkpoint', textOf(log => log.highWatermark)],
      ['cleaner-offset-checkpoint', textOf(log => log.firstDirtyOffset)],
    ])
  }

  /** The first leader epoch of a log after the local cluster was restored; undefined for a log that was not. */
  restoredEpoch({ topicId, partition }: { readonly topicId: string; readonly partition: number }): number | undefined {
    return this.#restoredEpochs.offsets.get(`${topicId}-${partition}`)
  }

  stop(): void {
    for (const checkpoint of this.#all) checkpoint.stop()
  }

  #offsetsOf(offsetOf: (log: Log) => number | undefined) {
    return [...this.#logs()].flatMap(log => {
      const offset = offsetOf(log)
      return offset === undefined ? [] : [{ topic: log.topic, partition: log.partition, offset }]
    })
  }
}

const startInsideSegment = (log: Log): number | undefined =>
  log.logStartOffset > log.segments.first.baseOffset ? log.logStartOffset : undefined

/** One of the four checkpoints of a log directory, by `<topic>-<partition>`. Written only after a change. */
class OffsetCheckpoint {
  readonly #files: DirectoryFiles
  readonly #path: string
  #written: string | undefined
  /** The text that is being written to the disk. */
  #pending: string | undefined
  /** A cache of the partitions in `#written`, with the text that it was built from. */
  #listed: { readonly text: string | undefined; readonly names: ReadonlySet<string> } = { text: undefined, names: new Set() }
  readonly offsets: ReadonlyMap<string, number>
  readonly wasFound: boolean

  /** A corrupt file takes the directory offline (docs/rules/files.md). */
  constructor(files: DirectoryFiles, name: OffsetCheckpointName | typeof restoredEpochsName) {
    this.#files = files
    this.#path = `${files.root}/${name}`
    this.#written = files.readText(this.#path)
    this.wasFound = this.#written !== undefined
    this.offsets = this.#decode(this.#written ?? '', name)
  }

  /** Whether the file, or the text being written to it, contains a partition of this name. */
  lists(topic: string, partition: number): boolean {
    if (this.#pending?.includes(`\n${topic} ${partition} `) === true) return true
    // Must be fast, because thousands of partitions may be created at once.
    if (this.#listed.text !== this.#written) this.#listed = { text: this.#written, names: namesIn(this.#written ?? '') }
    return this.#listed.names.has(`${topic} ${partition}`)
  }

  write(entries: readonly CheckpointEntry[], how: CheckpointWrite): void {
    const text = encodePartitionOffsets(entries)
    if (how === 'now') this.#writeNow(text)
    else this.#writeInBackground(text)
  }

  #writeNow(text: string): void {
    if (text === this.#written && this.#pending === undefined) return
    this.#pending = undefined
    this.#files.replaceText(this.#path, text)
    this.#written = text
  }

  /** One write at a time; later changes wait for the next round. */
  #writeInBackground(text: string): void {
    if (text === this.#written || this.#pending !== undefined) return
    this.#pending = text
    // A synchronous write in the meantime has newer offsets, and supersedes this one.
    const isStillWanted = () => this.#pending === text
    this.#files
      .replaceTextInBackground(this.#path, text, isStillWanted)
      .then(() => {
        if (!isStillWanted()) return
        this.#written = text
        this.#pending = undefined
      })
      .catch((error: unknown) => {
        // The next round tries again if the disk was full. Otherwise the directory is offline and has reported it.
        if (!isDiskFull(error) && !(error instanceof StorageFailure)) throw error
        if (isStillWanted()) this.#pending = undefined
      })
  }

  /** A write in progress must not reach the disk: another process may own the directory from now on. */
  stop(): void {
    this.#pending = undefined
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

const namesIn = (text: string): Set<string> => new Set(text.split('\n').map(line => line.slice(0, line.lastIndexOf(' '))))
