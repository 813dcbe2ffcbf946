import { CorruptRecords } from '../../kafka/records/record-varint.ts'
import { chooseErrorAction, chooseOutOfRangeAction, truncationPoint } from './follower-rules.ts'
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
 * The leader may hold a fetch for up to `maxWaitMs`. A partition that is added meanwhile should not wait that long. So if the fetch has not
 * returned after this time, the loop *interrupts* it by closing the connection, and sends a new one.
 */
const interruptAfterMs = 5
/** Interrupting a fetch also ends the session, and a new one must list every partition. So a loop with many partitions waits longer. */
const interruptAfterMsPerPartition = 0.25

/**
 * After an error, a partition's backoff starts at this time and doubles. It starts short because errors are normal for a new partition: its
 * leader rejects fetches until it has applied the metadata.
 */
const firstBackoffMs = 20
/** The first retries of a partition interrupt the fetch in flight, so that they happen at once. Later ones wait for it to return. */
const interruptingRetriesMax = 5

/** LEAD-12: how long throttled partitions are left out before they are considered again. */
const throttlePauseMs = 250

/**
 * Replicates the partitions of one leader, like Kafka's replica fetcher thread. It has one connection, one fetch in flight and an
 * incremental fetch session (KIP-227), and truncates by epoch (KIP-595).
 * - The session sends only the partitions that were marked with `markPositionChanged` since the last fetch.
 * - A single partition can be *paused*, which leaves it out of the fetches. The whole loop *sleeps* if all are paused, or a fetch failed.
 * - `ports` are the broker's services, such as timers and the logger. `ports.limit` is the follower replication throttle.
 */
export class FollowerLoop {
  readonly #ports: FollowerLoopPorts
  readonly #options: FollowerLoopOptions
  readonly #session = new FollowerSession()
  /** The partitions whose log start offset has moved, but has not been written to the checkpoint file yet. */
  readonly #unflushedLogStarts = new Map<Partition, FollowedPartition>()
  #endpoint: LeaderEndpoint | undefined
  /** Counts the fetches, so that a timer can tell whether the same one is still in flight. */
  #fetchCount = 0
  #isFetching = false
  #isInterrupted = false
  #isRunning = false
  #isStopped = false
  /** Ends the loop's sleep early. Undefined while it is not sleeping. */
  #wake: (() => void) | undefined

  constructor(ports: FollowerLoopPorts, options: FollowerLoopOptions) {
    this.#ports = ports
    this.#options = options
  }

  get partitionCount(): number {
    return this.#session.partitionCount
  }

  /** Starts to replicate a partition. If it is already being followed, the new leader epoch replaces the old one. */
  follow(partition: Partition, leaderEpoch: number): void {
    const followed = this.#session.add(partition, leaderEpoch)
    if (!partition.isLogStartStored) this.#unflushedLogStarts.set(partition, followed)
    this.#fetchSoon()
  }

  unfollow(partition: Partition): void {
    this.#session.remove(partition)
    this.#unflushedLogStarts.delete(partition)
  }

  stop(): void {
    this.#isStopped = true
    this.#session.clear()
    this.#endpoint?.close()
    this.#wake?.()
  }

  /** Makes the next fetch go out soon, whether the loop is sleeping, has ended, or is waiting for a response. */
  #fetchSoon(): void {
    this.#wake?.()
    if (!this.#isRunning) this.#run()
    else this.#interruptFetch()
  }

  /** Closes the connection after a short time, unless the fetch in flight has returned by then. */
  #interruptFetch(): void {
    if (!this.#isFetching || this.#isInterrupted) return
    this.#isInterrupted = true
    const fetchNumber = this.#fetchCount
    const delayMs = Math.max(interruptAfterMs, this.#session.partitionCount * interruptAfterMsPerPartition)
    this.#ports.timers.after(delayMs, () => {
      if (this.#isFetching && this.#fetchCount === fetchNumber) this.#endpoint?.close()
    })
  }

  #run(): void {
    if (this.#isStopped) return
    this.#isRunning = true
    this.#fetchRepeatedly().then(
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
  async #fetchRepeatedly(): Promise<void> {
    while (!this.#isStopped && this.#session.partitionCount > 0) {
      if (this.#ports.limit.isOn) this.#pauseThrottled()
      if (this.#session.active.size === 0) {
        await this.#sleep(this.#options.backoffMs)
        continue
      }
      const response = await this.#fetchOnce()
      if (this.#isStopped) return
      const workBeforeNextFetch = response === undefined ? this.#sleepUnlessInterrupted() : this.#handleResponse(response)
      if (workBeforeNextFetch !== undefined) await workBeforeNextFetch
    }
  }

  /** Backs off after a failed fetch, unless the loop itself has interrupted it. */
  #sleepUnlessInterrupted(): Promise<void> | undefined {
    return this.#isInterrupted ? undefined : this.#sleep(this.#options.backoffMs)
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
      const request = this.#session.buildRequest(this.#options, this.#getFetchPosition)
      this.#fetchCount += 1
      this.#isFetching = true
      return await this.#endpoint.fetch(request)
    } catch (error) {
      this.#endpoint?.close()
      this.#endpoint = undefined
      this.#session.reset()
      this.#ports.logger.write('debug', 'follower.fetch-failed', { leader: this.#options.leaderId, error: String(error) })
      return undefined
    } finally {
      this.#isFetching = false
    }
  }

  /** While the throttle is exceeded, pauses the throttled partitions that are not in sync (LEAD-12). All others continue. */
  #pauseThrottled(): void {
    const remainingQuotaBytes = this.#ports.limit.roomBytes()
    if (remainingQuotaBytes > 0) return
    for (const followed of this.#session.active) {
      if (!this.#isThrottled(followed.partition)) continue
      this.#session.pause(followed)
      this.#ports.timers.after(throttlePauseMs, () => {
        if (this.#session.resume(followed)) this.#wake?.()
      })
    }
  }

  #isThrottled(partition: Partition): boolean {
    const { limit } = this.#ports
    return limit.isOn && !partition.isInSync && limit.covers(partition.topic, partition.partition)
  }

  readonly #getFetchPosition = (followed: FollowedPartition): FollowerPosition => {
    const { log, topic, topicId, partition } = followed.partition
    const { partitionMaxBytes } = this.#options
    // A throttled partition requests only the remaining quota, but at least one byte, or else no data would ever arrive.
    const maxBytes = this.#isThrottled(followed.partition)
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

  /** Handles a Fetch response. Returns a promise only if something has to be awaited before the next fetch. */
  #handleResponse(response: FollowerFetchAnswer): Promise<unknown> | undefined {
    if (response.error !== 'NONE') {
      this.#session.reset()
      // If only the session was invalid, the next fetch can start a new one at once.
      const isSessionError = response.error.includes('FETCH_SESSION')
      return isSessionError ? undefined : this.#sleep(this.#options.backoffMs)
    }
    this.#session.advanceEpoch(response.sessionId)
    // The response's memory is reused by the next request to the leader, so all records are appended before anything is awaited.
    const errorHandlings: Promise<void>[] = []
    for (const partitionResponse of response.partitions) {
      const followed = this.#session.findRequested(partitionResponse.topicId, partitionResponse.partition)
      if (followed === undefined) continue
      const errorHandling = this.#handlePartition(followed, partitionResponse)
      if (errorHandling !== undefined) errorHandlings.push(errorHandling)
    }
    if (this.#unflushedLogStarts.size > 0) this.#flushLogStarts()
    return errorHandlings.length > 0 ? Promise.all(errorHandlings) : undefined
  }

  /**
   * Writes the new log start offsets to the checkpoint file (RET-08). A fetch reports only a flushed one to the leader, so this changes the
   * fetch position. If another program has locked the file, replication continues, and the next response tries again.
   */
  #flushLogStarts(): void {
    for (const [partition, followed] of this.#unflushedLogStarts) {
      const isDone = partition.isOffline || partition.flushLogStartOffset()
      if (!isDone) return
      this.#unflushedLogStarts.delete(partition)
      this.#session.markPositionChanged(followed)
    }
  }

  /** Handles one partition of a response. Returns a promise only for an error, whose handling may need another request. */
  #handlePartition(followed: FollowedPartition, response: FollowerPartitionAnswer): Promise<void> | undefined {
    const { partition } = followed
    const isObsolete = partition.isOffline || partition.isLeader || partition.leaderEpoch !== followed.leaderEpoch
    if (isObsolete) return undefined
    if (response.error !== 'NONE') return this.#handleError(followed, response.error)
    if (response.divergingEpoch !== undefined) return this.#truncateDivergedLog(followed, response.divergingEpoch)
    return this.#appendRecords(followed, response)
  }

  /** Removes the records that the leader does not have. `leaderEpochEnd` is an epoch, with its end offset in the leader's log. */
  #truncateDivergedLog(
    followed: FollowedPartition,
    leaderEpochEnd: { readonly epoch: number; readonly endOffset: number },
  ): undefined {
    const { partition } = followed
    const { epoch } = leaderEpochEnd
    this.#session.markPositionChanged(followed)
    const ownEpochEnd = partition.log.endOffsetOfEpoch(epoch)
    const to = truncationPoint(leaderEpochEnd, ownEpochEnd, partition.log.logEndOffset)
    if (!partition.truncateTo(to)) return this.#retryLater(followed)
    this.#ports.logger.write('info', 'follower.truncated', { ...toLogFields(partition), to, epoch })
    return undefined
  }

  #appendRecords(followed: FollowedPartition, response: FollowerPartitionAnswer): Promise<void> | undefined {
    const { partition } = followed
    const hadRecords = response.recordsSizeBytes > 0
    try {
      const isAppended = partition.appendFromLeader(response.records, {
        highWatermark: response.highWatermark,
        logStartOffset: response.logStartOffset,
        leaderEpoch: followed.leaderEpoch,
      })
      if (!isAppended) return this.#retryLater(followed)
    } catch (error) {
      // The records were damaged on the way or at the leader. None of them was appended, and they are fetched again.
      if (!(error instanceof CorruptRecords)) throw error
      this.#ports.logger.write('error', 'follower.corrupt-records', { ...toLogFields(partition), error: error.message })
      return this.#handleError(followed, 'CORRUPT_MESSAGE')
    }
    this.#countThrottledBytes(partition, response.recordsSizeBytes)
    followed.failures = 0
    if (!partition.isLogStartStored) this.#unflushedLogStarts.set(partition, followed)
    if (hadRecords) this.#session.markPositionChanged(followed)
    return undefined
  }

  #countThrottledBytes({ topic, partition }: Partition, bytes: number): void {
    const { limit } = this.#ports
    if (limit.isOn && limit.covers(topic, partition)) limit.took(bytes)
  }

  async #handleError(followed: FollowedPartition, error: string): Promise<void> {
    const action = chooseErrorAction(error)
    this.#ports.logger.write('debug', 'follower.partition-error', { ...toLogFields(followed.partition), error })
    if (action === 'out-of-range' && (await this.#handleOutOfRange(followed))) return
    // 'wait' means until the metadata has a newer leader epoch.
    if (action === 'wait') this.#pausePartition(followed)
    else this.#backOff(followed)
  }

  /** Called when the log could not be changed. Retries if another program had locked a file (DISK-39), but not if the disk has failed. */
  #retryLater(followed: FollowedPartition): undefined {
    if (!followed.partition.isOffline) this.#backOff(followed)
  }

  #backOff(followed: FollowedPartition): void {
    const delayMs = Math.min(firstBackoffMs * 2 ** followed.failures, this.#options.backoffMs)
    followed.failures += 1
    this.#pausePartition(followed, delayMs)
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE (REPL-14): truncates the log to the leader's end, or restarts it at the leader's start. Returns false if
   * the leader did not report its offsets, or a file is locked.
   */
  async #handleOutOfRange(followed: FollowedPartition): Promise<boolean> {
    const { partition } = followed
    const bounds = await this.#endpoint?.logBounds(this.#getFetchPosition(followed)).catch(() => undefined)
    // The partition may be deleted meanwhile, or its disk may have failed: then there is no log to change.
    const isGone = partition.isOffline || partition.leaderEpoch !== followed.leaderEpoch
    const hasLeaderOffsets = bounds !== undefined && 'logEndOffset' in bounds
    if (!hasLeaderOffsets || isGone) return false
    const action = chooseOutOfRangeAction(bounds, partition.log.logEndOffset)
    if (action.kind === 'truncate' && !partition.truncateTo(action.to)) return false
    // For a new, empty replica this is no cause for a warning: the leader's log just doesn't begin at offset 0.
    const level = partition.log.logEndOffset === 0 ? 'info' : 'warn'
    this.#ports.logger.write(level, 'follower.out-of-range', { ...toLogFields(partition), action: action.kind })
    if (action.kind === 'restart') partition.restartAt(action.at)
    this.#session.markPositionChanged(followed)
    return true
  }

  /** Leaves the partition out of the session for `delayMs`. Without a delay, it stays out until newer metadata replaces it. */
  #pausePartition(followed: FollowedPartition, delayMs?: number): void {
    this.#session.pause(followed)
    if (delayMs === undefined) return
    this.#ports.timers.after(delayMs, () => {
      if (!this.#session.resume(followed)) return
      if (followed.failures <= interruptingRetriesMax) this.#fetchSoon()
      else this.#wake?.()
    })
  }

  #sleep(delayMs: number): Promise<void> {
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

const toLogFields = (partition: Partition) => ({ topic: partition.topic, partition: partition.partition })
