import { CorruptRecords } from '../../kafka/records/record-varint.ts'
import { afterError, afterOutOfRange, truncationPoint } from './follower-rules.ts'
import { FollowerSession, type FollowedPartition } from './follower-session.ts'
import type { Partition } from './partition.ts'
import type {
  FollowerFetchAnswer,
  FollowerLoopOptions,
  FollowerLoopPorts,
  FollowerPartitionAnswer,
  FollowerPosition,
  LeaderEndpoint,
} from './ports.ts'

/**
 * A leader that has not applied the metadata yet refuses its followers for a moment. The first pauses are short, otherwise every
 * new partition would wait for a whole back-off.
 */
const firstBackoffMs = 20
/** The number of retries that interrupt a waiting fetch. Further ones wait for the fetch in flight. */
const eagerRetries = 5

/** LEAD-12: how long throttled partitions are left out before they are considered again. */
const heldBackMs = 250

/** When a partition was added that a waiting fetch does not include, that fetch is given up after this time. */
const interruptAfterMs = 5
/** Giving up a fetch also ends the session, and a new one lists every partition. So a loop with many partitions waits longer. */
const interruptAfterMsPerPartition = 0.25

/**
 * Replicates from one leader: one connection, one fetch in flight, an incremental session (KIP-227), truncation by epoch
 * (KIP-595). It holds the partitions that this broker follows there; adding one again with a newer epoch replaces it.
 */
export class FollowerLoop {
  readonly #ports: FollowerLoopPorts
  readonly #options: FollowerLoopOptions
  readonly #session = new FollowerSession()
  /** The partitions whose log start has moved, and is not stored yet. */
  readonly #unstoredStarts = new Map<Partition, FollowedPartition>()
  #endpoint: LeaderEndpoint | undefined
  /** Counts fetches; odd while one is in flight. */
  #turn = 0
  #isInterrupted = false
  #isRunning = false
  #isStopped = false
  #wake: (() => void) | undefined

  constructor(ports: FollowerLoopPorts, options: FollowerLoopOptions) {
    this.#ports = ports
    this.#options = options
  }

  get partitionCount(): number {
    return this.#session.partitionCount
  }

  follow(partition: Partition, leaderEpoch: number): void {
    const followed = this.#session.add(partition, leaderEpoch)
    if (!partition.isLogStartStored) this.#unstoredStarts.set(partition, followed)
    this.#resume()
  }

  unfollow(partition: Partition): void {
    this.#session.remove(partition)
    this.#unstoredStarts.delete(partition)
  }

  stop(): void {
    this.#isStopped = true
    this.#session.clear()
    this.#endpoint?.close()
    this.#wake?.()
  }

  #resume(): void {
    this.#wake?.()
    if (!this.#isRunning) this.#run()
    else this.#interruptWaiting()
  }

  /** Otherwise a partition that is added while a fetch waits would be followed only after `maxWaitMs`. */
  #interruptWaiting(): void {
    const turn = this.#turn
    if (turn % 2 === 0 || this.#isInterrupted) return
    this.#isInterrupted = true
    this.#ports.timers.after(Math.max(interruptAfterMs, this.#session.partitionCount * interruptAfterMsPerPartition), () => {
      if (this.#turn === turn) this.#endpoint?.close()
    })
  }

  #run(): void {
    if (this.#isStopped) return
    this.#isRunning = true
    this.#rounds().then(
      () => (this.#isRunning = false),
      (error: unknown) => {
        this.#isRunning = false
        this.#endpoint?.close()
        this.#endpoint = undefined
        this.#ports.bug(error)
      },
    )
  }

  /** Ends when there is nothing left to follow. A rejection is a bug. */
  async #rounds(): Promise<void> {
    while (!this.#isStopped && this.#session.partitionCount > 0) {
      if (this.#ports.limit.isOn) this.#holdBack()
      if (this.#session.active.size === 0) {
        await this.#pause(this.#options.backoffMs)
        continue
      }
      const answer = await this.#fetchOnce()
      if (this.#isStopped) return
      const more = answer === undefined ? this.#pauseUnlessInterrupted() : this.#take(answer)
      if (more !== undefined) await more
    }
  }

  #pauseUnlessInterrupted(): Promise<void> | undefined {
    return this.#isInterrupted ? undefined : this.#pause(this.#options.backoffMs)
  }

  /** Returns undefined when the leader did not respond; the session is lost then. */
  async #fetchOnce(): Promise<FollowerFetchAnswer | undefined> {
    this.#isInterrupted = false
    try {
      this.#endpoint ??= await this.#ports.connect()
      if (this.#isStopped) {
        this.#endpoint.close()
        return undefined
      }
      const request = this.#session.buildRequest(this.#options, this.#positionOf)
      this.#turn += 1
      return await this.#endpoint.fetch(request)
    } catch (error) {
      this.#endpoint?.close()
      this.#endpoint = undefined
      this.#session.reset()
      this.#ports.logger.write('debug', 'follower.fetch-failed', { leader: this.#options.leaderId, error: String(error) })
      return undefined
    } finally {
      this.#turn += this.#turn % 2
    }
  }

  /** LEAD-12: above the limit, partitions that are not in sync are left out; all others continue. */
  #holdBack(): void {
    if (this.#ports.limit.roomBytes() > 0) return
    for (const followed of this.#session.active) {
      if (!this.#isLimited(followed.partition)) continue
      this.#session.pause(followed)
      this.#ports.timers.after(heldBackMs, () => {
        if (this.#session.resume(followed)) this.#wake?.()
      })
    }
  }

  #isLimited(partition: Partition): boolean {
    const { limit } = this.#ports
    return limit.isOn && !partition.isInSync && limit.covers(partition.topic, partition.partition)
  }

  readonly #positionOf = (followed: FollowedPartition): FollowerPosition => {
    const { log, topic, topicId, partition } = followed.partition
    const { partitionMaxBytes } = this.#options
    // Never 0, because then no data would ever arrive.
    const maxBytes = this.#isLimited(followed.partition)
      ? Math.max(1, Math.min(partitionMaxBytes, Math.floor(this.#ports.limit.roomBytes())))
      : partitionMaxBytes
    return {
      topic,
      topicId,
      partition,
      currentLeaderEpoch: followed.leaderEpoch,
      fetchOffset: log.logEndOffset,
      lastFetchedEpoch: log.latestEpoch ?? -1,
      logStartOffset: followed.partition.storedLogStartOffset,
      maxBytes,
    }
  }

  /** Returns a promise only if something has to be awaited before the next fetch. */
  #take(answer: FollowerFetchAnswer): Promise<unknown> | undefined {
    if (answer.error !== 'NONE') {
      this.#session.reset()
      const isSessionError = answer.error.includes('FETCH_SESSION')
      return isSessionError ? undefined : this.#pause(this.#options.backoffMs)
    }
    this.#session.advanceEpoch(answer.sessionId)
    // The records are only lent until the next request to the leader, so all of them are stored first.
    const questions: Promise<void>[] = []
    for (const partitionAnswer of answer.partitions) {
      const followed = this.#session.findRequested(partitionAnswer.topicId, partitionAnswer.partition)
      if (followed === undefined) continue
      const question = this.#takePartition(followed, partitionAnswer)
      if (question !== undefined) questions.push(question)
    }
    if (this.#unstoredStarts.size > 0) this.#storeLogStarts()
    return questions.length > 0 ? Promise.all(questions) : undefined
  }

  /** RET-08. While the checkpoint is locked, replication continues, and each response leads to one more attempt. */
  #storeLogStarts(): void {
    for (const [partition, followed] of this.#unstoredStarts) {
      if (!partition.isOffline && !partition.flushLogStartOffset()) return
      this.#unstoredStarts.delete(partition)
      this.#session.markPositionChanged(followed)
    }
  }

  /** Handles a partition's response at once, except for errors that need another request. */
  #takePartition(followed: FollowedPartition, answer: FollowerPartitionAnswer): Promise<void> | undefined {
    const { partition } = followed
    if (partition.isOffline || partition.isLeader || partition.leaderEpoch !== followed.leaderEpoch) return undefined
    if (answer.error !== 'NONE') return this.#takeError(followed, answer.error)
    if (answer.divergingEpoch !== undefined) {
      this.#session.markPositionChanged(followed)
      const own = partition.log.endOffsetOfEpoch(answer.divergingEpoch.epoch)
      const to = truncationPoint(answer.divergingEpoch, own, partition.log.logEndOffset)
      if (!partition.truncateTo(to)) return this.#retryLater(followed)
      this.#ports.logger.write('info', 'follower.truncated', {
        ...coordinates(partition),
        to,
        epoch: answer.divergingEpoch.epoch,
      })
      return undefined
    }
    const hadRecords = answer.recordsSizeBytes > 0
    try {
      const isAppended = partition.appendFromLeader(answer.records, {
        highWatermark: answer.highWatermark,
        logStartOffset: answer.logStartOffset,
        leaderEpoch: followed.leaderEpoch,
      })
      if (!isAppended) return this.#retryLater(followed)
    } catch (error) {
      // The records were damaged on the way or at the leader. None of them was appended, and they are fetched again.
      if (!(error instanceof CorruptRecords)) throw error
      this.#ports.logger.write('error', 'follower.corrupt-records', { ...coordinates(partition), error: error.message })
      return this.#takeError(followed, 'CORRUPT_MESSAGE')
    }
    this.#count(partition, answer.recordsSizeBytes)
    followed.failures = 0
    if (!partition.isLogStartStored) this.#unstoredStarts.set(partition, followed)
    if (hadRecords) this.#session.markPositionChanged(followed)
    return undefined
  }

  #count({ topic, partition }: Partition, bytes: number): void {
    const { limit } = this.#ports
    if (limit.isOn && limit.covers(topic, partition)) limit.took(bytes)
  }

  async #takeError(followed: FollowedPartition, error: string): Promise<void> {
    const action = afterError(error)
    this.#ports.logger.write('debug', 'follower.partition-error', { ...coordinates(followed.partition), error })
    if (action === 'out-of-range' && (await this.#returnIntoRange(followed))) return
    if (action === 'wait') this.#suspend(followed, undefined)
    else this.#backOff(followed)
  }

  /** DISK-39: a file is locked. A replica whose disk has failed is no longer followed. */
  #retryLater(followed: FollowedPartition): undefined {
    if (!followed.partition.isOffline) this.#backOff(followed)
  }

  #backOff(followed: FollowedPartition): void {
    const delayMs = Math.min(firstBackoffMs * 2 ** followed.failures, this.#options.backoffMs)
    followed.failures += 1
    this.#suspend(followed, delayMs)
  }

  /** REPL-14. Returns false when the leader did not tell its range, or a file is locked. */
  async #returnIntoRange(followed: FollowedPartition): Promise<boolean> {
    const { partition } = followed
    const bounds = await this.#endpoint?.logBounds(this.#positionOf(followed)).catch(() => undefined)
    // The partition may be deleted meanwhile, or its disk may have failed: then there is no log to change.
    const isGone = partition.isOffline || partition.leaderEpoch !== followed.leaderEpoch
    if (bounds === undefined || !('logEndOffset' in bounds) || isGone) return false
    const action = afterOutOfRange(bounds, partition.log.logEndOffset)
    if (action.kind === 'truncate' && !partition.truncateTo(action.to)) return false
    // A new replica has nothing to correct: its leader's log just begins later, as that of a slice does.
    const level = partition.log.logEndOffset === 0 ? 'info' : 'warn'
    this.#ports.logger.write(level, 'follower.out-of-range', { ...coordinates(partition), action: action.kind })
    if (action.kind === 'restart') partition.restartAt(action.at)
    this.#session.markPositionChanged(followed)
    return true
  }

  /** Leaves the partition out of the session, for a while or until newer metadata replaces it. */
  #suspend(followed: FollowedPartition, delayMs: number | undefined): void {
    this.#session.pause(followed)
    if (delayMs === undefined) return
    this.#ports.timers.after(delayMs, () => {
      if (!this.#session.resume(followed)) return
      if (followed.failures <= eagerRetries) this.#resume()
      else this.#wake?.()
    })
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise(resolve => {
      const cancel = this.#ports.timers.after(delayMs, () => done())
      const done = () => {
        cancel()
        this.#wake = undefined
        resolve()
      }
      this.#wake = done
    })
  }
}

const coordinates = (partition: Partition) => ({ topic: partition.topic, partition: partition.partition })
