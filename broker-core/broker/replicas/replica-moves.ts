// A move copies a replica into a *future* log in the target directory. Once the copy has caught up, the target directory is *reported*
// to the controller. As soon as the metadata names that directory, the future log replaces the current one.
import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'
import { isBusy, unlessBusy } from '../../kafka/env/disk.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import { CorruptRecords } from '../../kafka/records/record-varint.ts'
import type { Partition } from '../replication/partition.ts'
import type { Replicas } from '../replication/replicas.ts'
import type { MoveThrottle } from '../server/quotas/move-throttle.ts'
import { futureNameFits } from '../../kafka/model/file-names.ts'
import { DirectoryTaken, type LogDirectory } from '../storage/directory/log-directory-port.ts'
import { StorageFailure, type LogConfigInput } from '../storage/partition-log.ts'
import type { DirectoryChoice } from './directory-choices.ts'
import type { LogDirectories } from './log-directories.ts'
import { judgeMove, nextOfMove, type MoveVerdict } from './replica-move-rules.ts'
import { setNewest } from '../../kafka/base/newest-entries.ts'

interface ReplicaMovesOptions {
  readonly brokerId: number
  readonly directories: LogDirectories
  readonly replicas: Replicas
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  readonly throttle: MoveThrottle
  configOf(topic: string): LogConfigInput
  /** KIP-858: the directory of this broker's replica according to the metadata. */
  directoryOnRecord(topicId: string, partition: number): string | undefined
  /** Reports a replica's directory to the controller. */
  directoryChosen(choice: DirectoryChoice): void
  bug(error: unknown): void
}

interface Move {
  readonly replica: Partition
  readonly target: LogDirectory
  /** False while a locked file prevents truncating the copy of an earlier run. */
  isOpen: boolean
  /** When the directory was last reported to the controller; undefined: not yet. */
  reportedMs: number | undefined
}

/** Copying runs for this long, and then pauses for as long, so that requests are served in between. */
const timeSliceMs = 5
/** Pause of a copy that has caught up and waits for the controller, or for the throttle. */
const idleMs = 100
const reportAgainMs = 30_000
const stepBytesMax = 1024 * 1024
/** Requested directories of replicas that do not exist yet. Beyond it the oldest is dropped. */
const requestedPathsMax = 10_000

/** REPL-18 (KIP-113): moves replicas between the log directories of this broker, each copied in steps beside other work. */
export class ReplicaMoves {
  readonly #options: ReplicaMovesOptions
  readonly #moves = new Map<Partition, Move>()
  readonly #requestedPaths = new Map<string, string>()
  #cancelTimer: CancelTimer | undefined
  #isStopped = false

  constructor(options: ReplicaMovesOptions) {
    this.#options = options
  }

  /** AlterReplicaLogDirs of one partition. */
  alter(path: string, topic: string, partition: number): KafkaErrorName {
    const replica = this.#options.replicas.get(topic, partition)
    // The verdict says whether an ongoing move is given up, and whether to begin one or to remember the path for a replica to come.
    const verdict = this.#judge(path, { topic, partition, replica })
    if (replica !== undefined && verdict.givesUp) this.#giveUp(replica)
    if (verdict.action === 'remember') this.#rememberPath(`${topic}-${partition}`, path)
    if (verdict.action !== 'begin' || replica === undefined) return verdict.error
    const target = this.#options.directories.online.find(directory => directory.path === path)
    return target !== undefined && this.#begin(replica, target) ? 'NONE' : 'KAFKA_STORAGE_ERROR'
  }

  #judge(
    targetPath: string,
    { topic, partition, replica }: { topic: string; partition: number; replica: Partition | undefined },
  ): MoveVerdict {
    const { directories } = this.#options
    const existingState = replica?.isOffline ? 'offline' : 'online'
    return judgeMove({
      target: targetPath,
      configured: directories.paths,
      online: directories.online.map(directory => directory.path),
      cordoned: directories.cordoned,
      replica: replica === undefined ? 'absent' : existingState,
      current: directories.directoryOf(topic, partition),
      future: replica === undefined ? undefined : this.#moves.get(replica)?.target.path,
      isNameTooLong: !futureNameFits(topic, partition),
    })
  }

  /** The requested directory of a replica that is created now. */
  takeRequestedPath(topic: string, partition: number): string | undefined {
    const path = this.#requestedPaths.get(`${topic}-${partition}`)
    this.#requestedPaths.delete(`${topic}-${partition}`)
    return path
  }

  /** A replica was opened. Continues a move that an earlier run began. */
  opened(replica: Partition): void {
    const { directories } = this.#options
    const { topic, topicId, partition } = replica
    const target = directories.online.find(directory => directory.future(topic, partition)?.topicId === topicId)
    if (target === undefined || directories.isInSame(replica.log, target)) return
    this.#begin(replica, target)
  }

  /** The directory that the metadata should name: the present one, or the one that the replica is about to move to. */
  directoryIdOf(replica: Partition): string | undefined {
    const move = this.#moves.get(replica)
    return move?.reportedMs === undefined
      ? this.#options.directories.directoryIdOf(replica.topic, replica.partition)
      : move.target.directoryId
  }

  /** The replica is removed, and its copy with it. */
  cancel(replica: Partition): void {
    const move = this.#moves.get(replica)
    if (move === undefined) return
    this.#moves.delete(replica)
    this.#unlessDiskFails(() => move.target.deleteFuture(replica.topic, replica.partition))
  }

  /** Copies stay as they are, and the next run continues them. */
  stop(): void {
    this.#isStopped = true
    this.#cancelTimer?.()
  }

  #rememberPath(name: string, path: string): void {
    setNewest(this.#requestedPaths, name, path, requestedPathsMax)
  }

  /** Returns false if the future log cannot be created. If a file is merely locked, a later step opens it. */
  #begin(replica: Partition, target: LogDirectory): boolean {
    const move: Move = { replica, target, isOpen: false, reportedMs: undefined }
    try {
      unlessBusy(() => this.#open(move))
    } catch (error) {
      // The log directory has already logged either error.
      if (error instanceof StorageFailure || error instanceof DirectoryTaken) return false
      throw error
    }
    this.#moves.set(replica, move)
    this.#logEvent('replica-move.begun', replica, target)
    this.#schedule(0)
    return true
  }

  #open(move: Move): void {
    move.target.openFuture(move.replica.log, this.#options.configOf(move.replica.topic))
    move.isOpen = true
  }

  #giveUp(replica: Partition): void {
    const move = this.#moves.get(replica)
    if (move === undefined) return
    this.cancel(replica)
    this.#logEvent('replica-move.given-up', replica, move.target)
    if (move.reportedMs !== undefined) this.#withdrawReport(replica)
  }

  /** Withdraws the directory that was reported in advance. */
  #withdrawReport({ topic, topicId, partition }: Partition): void {
    const directoryId = this.#options.directories.directoryIdOf(topic, partition)
    if (directoryId !== undefined) this.#options.directoryChosen({ topicId, partition, directoryId })
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped || this.#cancelTimer !== undefined || this.#moves.size === 0) return
    this.#cancelTimer = this.#options.timers.after(delayMs, () => {
      this.#cancelTimer = undefined
      try {
        const hasMoreToCopy = this.#copyForTimeSlice()
        this.#schedule(hasMoreToCopy ? timeSliceMs : idleMs)
      } catch (error) {
        this.stop()
        this.#options.bug(error)
      }
    })
  }

  /** One step of every move in turn, for a few milliseconds. Returns true when there is more to copy at once. */
  #copyForTimeSlice(): boolean {
    const { clock } = this.#options
    const untilMs = clock.monotonicMs() + timeSliceMs
    let hasMore = true
    while (hasMore && clock.monotonicMs() < untilMs) {
      hasMore = false
      for (const move of [...this.#moves.values()]) {
        if (this.#step(move)) hasMore = true
        if (clock.monotonicMs() < untilMs) continue
        // Put this move last, so that the others come first next time.
        if (this.#moves.delete(move.replica)) this.#moves.set(move.replica, move)
        return true
      }
    }
    return hasMore
  }

  /** Advances a move and handles its errors. Returns true if there is more to copy at once. */
  #step(move: Move): boolean {
    const { replica, target } = move
    if (replica.isOffline || target.failure !== undefined) {
      this.#dropAfterDiskFailure(move)
      return false
    }
    try {
      return this.#unlessDiskFails(() => this.#advance(move)) === true
    } catch (error) {
      if (isBusy(error)) return false
      if (error instanceof DirectoryTaken) {
        this.#giveUp(replica)
        return false
      }
      // The copy refuses damaged bytes of the old disk, and the replica stays where it is.
      if (!(error instanceof CorruptRecords)) throw error
      const { topic, partition } = replica
      this.#options.logger.write('error', 'replica-move.corrupt-records', {
        broker: this.#options.brokerId,
        topic,
        partition,
        error: error.message,
      })
      this.#giveUp(replica)
      return false
    }
  }

  #advance(move: Move): boolean {
    const { throttle } = this.#options
    const roomBytes = throttle.roomBytes()
    if (roomBytes <= 0) return false
    if (!move.isOpen) this.#open(move)
    const copiedBytes = move.target.copyToFuture(move.replica.log, Math.min(stepBytesMax, roomBytes))
    throttle.took(copiedBytes)
    const next = nextOfMove({
      isCaughtUp: copiedBytes === 0,
      isReported: move.reportedMs !== undefined,
      isOnRecord: this.#isTargetInMetadata(move),
    })
    if (next === 'swap') this.#swap(move)
    else if (next === 'ask-controller') this.#reportTarget(move)
    else if (next === 'wait' && this.#isReportOverdue(move)) this.#reportTarget(move)
    return next === 'copy'
  }

  #isReportOverdue({ reportedMs }: Move): boolean {
    return this.#options.clock.monotonicMs() - (reportedMs ?? 0) > reportAgainMs
  }

  #isTargetInMetadata({ replica, target }: Move): boolean {
    return this.#options.directoryOnRecord(replica.topicId, replica.partition) === target.directoryId
  }

  #reportTarget(move: Move): void {
    const { topic, topicId, partition } = move.replica
    if (move.reportedMs === undefined) move.target.flushFutureAhead(topic, partition)
    move.reportedMs = this.#options.clock.monotonicMs()
    this.#options.directoryChosen({ topicId, partition, directoryId: move.target.directoryId })
  }

  /** The only place where a replica changes its directory: in one step, between two requests. */
  #swap(move: Move): void {
    const { configOf, directories } = this.#options
    const { replica, target } = move
    const { log: oldLog, partition, topic } = replica
    const log = target.promoteFuture({ topic, partition, config: configOf(topic), current: oldLog })
    replica.replaceLog(log)
    this.#moves.delete(replica)
    this.#logEvent('replica-move.done', replica, target)
    directories.deleteLog(oldLog)
  }

  /** One of the two disks failed. */
  #dropAfterDiskFailure(move: Move): void {
    this.#moves.delete(move.replica)
    this.#logEvent('replica-move.lost', move.replica, move.target)
    if (!move.replica.isOffline && move.reportedMs !== undefined) this.#withdrawReport(move.replica)
  }

  #logEvent(event: string, { topic, partition }: Partition, target: LogDirectory): void {
    this.#options.logger.write('info', event, { broker: this.#options.brokerId, topic, partition, directory: target.path })
  }

  /** Returns undefined when a disk failed. The directory reports the failure itself, and its replicas go offline. */
  #unlessDiskFails<T>(work: () => T): T | undefined {
    try {
      return work()
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      return undefined
    }
  }
}
