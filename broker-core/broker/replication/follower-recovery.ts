// Recovers from the errors that a follower gets for single partitions of a fetch (REPL-16). The other partitions are not affected.
// - After OFFSET_OUT_OF_RANGE, the follower's log is adjusted to the offsets that the leader has.
// - After FENCED_LEADER_EPOCH, the partition is *paused*, which leaves it out of the fetches, until the metadata has a newer leader epoch.
// - After any other error, the partition is paused for a backoff: 20 ms, then 40 ms, and so on, up to the configured maximum.
import { chooseErrorAction, chooseOutOfRangeAction } from './follower-rules.ts'
import type { FollowedPartition, FollowerSession } from './follower-session.ts'
import type { FollowerLoopPorts, LeaderLogBounds } from './ports.ts'

/** The first backoff is short because errors are normal for a new partition: its leader rejects fetches until it has the metadata. */
const firstBackoffMs = 20
/** The first retries of a partition interrupt the fetch in flight, so that they happen at once. Later ones wait for it to return. */
const interruptingRetriesMax = 5

interface RecoveryOptions {
  /** The partitions that are fetched from one leader. */
  readonly session: FollowerSession
  readonly backoffMsMax: number
  /** Requests the leader's log start offset and log end offset. The result is undefined if there is no connection, or it fails. */
  requestLeaderOffsets(followed: FollowedPartition): Promise<LeaderLogBounds | undefined> | undefined
  /** Makes the next fetch go out soon, even if the fetch in flight has to be interrupted. */
  fetchSoon(): void
  /** Wakes the fetch loop if it is sleeping, but does not interrupt a fetch in flight. */
  wake(): void
}

export class FollowerRecovery {
  readonly #ports: Pick<FollowerLoopPorts, 'logger' | 'timers'>
  readonly #options: RecoveryOptions

  constructor(ports: Pick<FollowerLoopPorts, 'logger' | 'timers'>, options: RecoveryOptions) {
    this.#ports = ports
    this.#options = options
  }

  /** The next fetch must wait for the returned promise, because the recovery may send a request on the same connection. */
  async handleError(followed: FollowedPartition, error: string): Promise<void> {
    const { topic, partition } = followed.partition
    this.#ports.logger.write('debug', 'follower.partition-error', { topic, partition, error })
    switch (chooseErrorAction(error)) {
      case 'out-of-range': {
        const isAdjusted = await this.#adjustLogToLeader(followed)
        if (!isAdjusted) this.backOff(followed)
        return
      }
      case 'wait':
        // No timer resumes the partition. It is added to the session again when its new leader epoch arrives.
        return this.#options.session.pause(followed)
      case 'back-off':
        return this.backOff(followed)
    }
  }

  /** Pauses the partition for a time that doubles with each consecutive failure. */
  backOff(followed: FollowedPartition): void {
    const { session, backoffMsMax, fetchSoon, wake } = this.#options
    const delayMs = Math.min(firstBackoffMs * 2 ** followed.failures, backoffMsMax)
    followed.failures += 1
    session.pause(followed)
    this.#ports.timers.after(delayMs, () => {
      const isStillFollowed = session.resume(followed)
      if (!isStillFollowed) return
      if (followed.failures <= interruptingRetriesMax) fetchSoon()
      else wake()
    })
  }

  /**
   * REPL-14: truncates a log that ends after the leader's, or deletes and restarts a log that ends before the leader's begins.
   * Returns false if the leader did not report its offsets, the replica has changed meanwhile, or the truncation failed.
   */
  async #adjustLogToLeader(followed: FollowedPartition): Promise<boolean> {
    const replica = followed.partition
    const leaderOffsets = await this.#options.requestLeaderOffsets(followed)
    const hasReplicaChanged = replica.isOffline || replica.leaderEpoch !== followed.leaderEpoch
    const hasLeaderOffsets = leaderOffsets !== undefined && 'logEndOffset' in leaderOffsets
    if (!hasLeaderOffsets || hasReplicaChanged) return false
    const action = chooseOutOfRangeAction(leaderOffsets, replica.log.logEndOffset)
    if (action.kind === 'truncate') {
      const isTruncated = replica.truncateTo(action.to)
      if (!isTruncated) return false
    }
    // For a new, empty replica this is no cause for a warning: the leader's log just doesn't begin at offset 0.
    const level = replica.log.logEndOffset === 0 ? 'info' : 'warn'
    const { topic, partition } = replica
    this.#ports.logger.write(level, 'follower.out-of-range', { topic, partition, action: action.kind })
    if (action.kind === 'restart') replica.restartAt(action.at)
    this.#options.session.markPositionChanged(followed)
    return true
  }
}
