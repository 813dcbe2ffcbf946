// Moves replicas between the log directories of this broker (KIP-113; REPL-18 in docs/rules). A move has three steps:
// 1. Copy the replica's log to a future log in the target directory, a few milliseconds at a time.
// 2. When the future log has caught up, report the target directory to the controller (KIP-858).
// 3. When the metadata names that directory, replace the current log with the future log.

import type { Clock, Timers } from '../../kafka/env/clock.ts'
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
import { decideMove, chooseMoveStep, type MoveDecision } from './replica-move-rules.ts'
import { type JobStatus, RoundRobinScheduler } from './round-robin-scheduler.ts'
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
  directoryIdInMetadata(topicId: string, partition: number): string | undefined
  /** Reports a replica's directory to the controller. */
  directoryChosen(choice: DirectoryChoice): void
  /** Reports an unexpected error, which stops the broker. */
  bug(error: unknown): void
}

interface Move {
  readonly replica: Partition
  readonly target: LogDirectory
  /** False as long as another program has locked a file of an existing future log. Each step then tries to open the log again. */
  isFutureLogOpen: boolean
  /** When the target was last reported to the controller. Undefined until the first report. */
  reportedMs: number | undefined
}

const isTargetReported = (move: Move): boolean => move.reportedMs !== undefined

/** Copying runs for this long, and then pauses for as long, so that requests are served in between. */
const timeSliceMs = 5
/** The pause when all moves are waiting for the controller or the throttle. */
const idleMs = 100
/** If the metadata still does not name the target after this time, the target is reported again. */
const reportAgainMs = 30_000
const stepBytesMax = 1024 * 1024
/** How many requested directories are remembered for replicas that do not exist yet. The oldest are dropped first. */
const requestedPathsMax = 10_000

export class ReplicaMoves {
  readonly #options: ReplicaMovesOptions
  /** The ongoing moves, by replica. The scheduler keeps calling `#step` for each of them. */
  readonly #moves: RoundRobinScheduler<Partition, Move>
  /** The directory that was requested for each replica that does not exist yet, by `topic-partition`. */
  readonly #requestedPaths = new Map<string, string>()

  constructor(options: ReplicaMovesOptions) {
    this.#options = options
    this.#moves = new RoundRobinScheduler<Partition, Move>({
      clock: options.clock,
      timers: options.timers,
      timeSliceMs,
      idleMs,
      step: move => this.#step(move),
      bug: error => options.bug(error),
    })
  }

  /** Handles AlterReplicaLogDirs for one partition. */
  alter(path: string, topic: string, partition: number): KafkaErrorName {
    const replica = this.#options.replicas.get(topic, partition)
    const decision = this.#decide(path, { topic, partition, replica })
    if (replica !== undefined && decision.cancelsOngoingMove) this.#abort(replica)
    // `remember` means that the replica does not exist yet. When it is created, `takeRequestedPath` returns this directory.
    if (decision.action === 'remember') setNewest(this.#requestedPaths, `${topic}-${partition}`, path, requestedPathsMax)
    if (decision.action !== 'begin' || replica === undefined) return decision.error
    const target = this.#options.directories.online.find(directory => directory.path === path)
    return target === undefined ? 'KAFKA_STORAGE_ERROR' : this.#begin(replica, target)
  }

  /** Applies Kafka's rules to the request. The result has the error code for the response, and what to do. */
  #decide(
    targetPath: string,
    { topic, partition, replica }: { topic: string; partition: number; replica: Partition | undefined },
  ): MoveDecision {
    const { directories } = this.#options
    const stateIfPresent = replica?.isOffline ? 'offline' : 'online'
    return decideMove({
      target: targetPath,
      configured: directories.paths,
      online: directories.online.map(directory => directory.path),
      cordoned: directories.cordoned,
      replica: replica === undefined ? 'absent' : stateIfPresent,
      current: directories.directoryOf(topic, partition),
      future: replica === undefined ? undefined : this.#moves.get(replica)?.target.path,
      isNameTooLong: !futureNameFits(topic, partition),
    })
  }

  /** Returns and forgets the directory that was requested for a replica before it existed. */
  takeRequestedPath(topic: string, partition: number): string | undefined {
    const path = this.#requestedPaths.get(`${topic}-${partition}`)
    this.#requestedPaths.delete(`${topic}-${partition}`)
    return path
  }

  /** Continues a move if the replica has a future log from before the broker's restart. */
  resumeInterruptedMove(replica: Partition): void {
    const { directories } = this.#options
    const { topic, topicId, partition } = replica
    const target = directories.online.find(directory => directory.future(topic, partition)?.topicId === topicId)
    if (target === undefined || directories.isStoredIn(replica.log, target)) return
    this.#begin(replica, target)
  }

  /** The directory that the metadata should name: the target of a move once it has been reported, and otherwise the current directory. */
  directoryIdOf(replica: Partition): string | undefined {
    const move = this.#moves.get(replica)
    if (move !== undefined && isTargetReported(move)) return move.target.directoryId
    return this.#options.directories.directoryIdOf(replica.topic, replica.partition)
  }

  /** Ends the replica's move, if it has one, and deletes its future log. */
  cancel(replica: Partition): void {
    const move = this.#moves.get(replica)
    if (move === undefined) return
    this.#moves.delete(replica)
    try {
      move.target.deleteFuture(replica.topic, replica.partition)
    } catch (error) {
      // A directory reports its own disk failure, and its replicas then go offline.
      if (!(error instanceof StorageFailure)) throw error
    }
  }

  /** The future logs stay on disk, so the moves continue after a restart. */
  stop(): void {
    this.#moves.stop()
  }

  /** Starts a move, or returns an error if the future log cannot be created. */
  #begin(replica: Partition, target: LogDirectory): 'NONE' | 'KAFKA_STORAGE_ERROR' {
    const move: Move = { replica, target, isFutureLogOpen: false, reportedMs: undefined }
    try {
      // `unlessBusy` ignores the error for a locked file. A later step then opens the future log.
      unlessBusy(() => this.#openFutureLog(move))
    } catch (error) {
      // The log directory has already logged either error.
      if (error instanceof StorageFailure || error instanceof DirectoryTaken) return 'KAFKA_STORAGE_ERROR'
      throw error
    }
    this.#logEvent('replica-move.begun', replica, target)
    this.#moves.add(replica, move)
    return 'NONE'
  }

  #openFutureLog(move: Move): void {
    move.target.openFuture(move.replica.log, this.#options.configOf(move.replica.topic))
    move.isFutureLogOpen = true
  }

  /** Cancels a move that cannot or should not finish, logs that, and corrects what the controller was told. */
  #abort(replica: Partition): void {
    const move = this.#moves.get(replica)
    if (move === undefined) return
    this.cancel(replica)
    this.#logEvent('replica-move.given-up', replica, move.target)
    if (isTargetReported(move)) this.#withdrawReport(replica)
  }

  /** The controller was told the target of a move that will not finish, so report the replica's current directory again. */
  #withdrawReport({ topic, topicId, partition }: Partition): void {
    const directoryId = this.#options.directories.directoryIdOf(topic, partition)
    if (directoryId !== undefined) this.#options.directoryChosen({ topicId, partition, directoryId })
  }

  /** Advances a move and handles its errors. A move is `busy` if it has more to copy right away, and otherwise `idle`. */
  #step(move: Move): JobStatus {
    const { replica, target } = move
    if (replica.isOffline || target.failure !== undefined) {
      this.#dropAfterDiskFailure(move)
      return 'idle'
    }
    try {
      return this.#advance(move)
    } catch (error) {
      this.#handleStepError(replica, error)
      return 'idle'
    }
  }

  #handleStepError(replica: Partition, error: unknown): void {
    // The next step notices a failed disk and drops the move. A file that another program has locked is simply tried again.
    if (error instanceof StorageFailure || isBusy(error)) return
    if (error instanceof DirectoryTaken) return this.#abort(replica)
    if (!(error instanceof CorruptRecords)) throw error
    // The current log has corrupt records. They are not copied, and the replica stays where it is.
    const { brokerId, logger } = this.#options
    const { topic, partition } = replica
    logger.write('error', 'replica-move.corrupt-records', { broker: brokerId, topic, partition, error: error.message })
    this.#abort(replica)
  }

  /**
   * Copies as much as the throttle allows. Once the future log has caught up, this reports the target to the controller, and later swaps
   * the logs.
   */
  #advance(move: Move): JobStatus {
    const { throttle } = this.#options
    const allowedBytes = throttle.roomBytes()
    if (allowedBytes <= 0) return 'idle'
    if (!move.isFutureLogOpen) this.#openFutureLog(move)
    const copiedBytes = move.target.copyToFuture(move.replica.log, Math.min(stepBytesMax, allowedBytes))
    throttle.took(copiedBytes)
    const next = chooseMoveStep({
      isCaughtUp: copiedBytes === 0,
      isReported: isTargetReported(move),
      isInMetadata: this.#isTargetInMetadata(move),
    })
    if (next === 'swap') this.#swap(move)
    else if (next === 'ask-controller') this.#reportTarget(move)
    else if (next === 'wait' && this.#isReportOverdue(move)) this.#reportTarget(move)
    return next === 'copy' ? 'busy' : 'idle'
  }

  #isReportOverdue({ reportedMs }: Move): boolean {
    return this.#options.clock.monotonicMs() - (reportedMs ?? 0) > reportAgainMs
  }

  #isTargetInMetadata({ replica, target }: Move): boolean {
    return this.#options.directoryIdInMetadata(replica.topicId, replica.partition) === target.directoryId
  }

  #reportTarget(move: Move): void {
    const { topic, topicId, partition } = move.replica
    // Start syncing the future log now, so that the swap has little to wait for.
    if (!isTargetReported(move)) move.target.flushFutureAhead(topic, partition)
    move.reportedMs = this.#options.clock.monotonicMs()
    this.#options.directoryChosen({ topicId, partition, directoryId: move.target.directoryId })
  }

  /** Replaces the current log with the future log. This is synchronous, so no request sees a state in between. */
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

  /** Ends a move whose source or target directory has failed. */
  #dropAfterDiskFailure(move: Move): void {
    this.#moves.delete(move.replica)
    this.#logEvent('replica-move.lost', move.replica, move.target)
    if (!move.replica.isOffline && isTargetReported(move)) this.#withdrawReport(move.replica)
  }

  #logEvent(event: string, { topic, partition }: Partition, target: LogDirectory): void {
    this.#options.logger.write('info', event, { broker: this.#options.brokerId, topic, partition, directory: target.path })
  }
}
