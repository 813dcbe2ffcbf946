// Applies the replication throttle (`follower.replication.throttled.rate`, LEAD-12) to the fetches of a follower.
// Example: a reassignment adds a replica to this broker. Until that replica is in the ISR, it requests no more bytes than the quota has
// left, and it is left out of the fetches whenever the quota is used up. The replicas that are in sync continue at full speed.
import type { FollowerSession } from './follower-session.ts'
import type { Partition } from './partition.ts'
import type { FollowerLoopPorts } from './ports.ts'

/** `limit` is the quota, which all fetches of this broker share. It covers only the partitions that are configured as throttled. */
type ThrottlePorts = Pick<FollowerLoopPorts, 'limit' | 'timers'>

/** How long a throttled partition is left out of the fetches before it is considered again. */
const throttlePauseMs = 250

export class FollowerThrottle {
  readonly #ports: ThrottlePorts
  readonly #session: FollowerSession
  readonly #onResumed: () => void

  /** `session` has the partitions that are fetched from one leader. `onResumed` is called when a partition's pause is over. */
  constructor(ports: ThrottlePorts, session: FollowerSession, onResumed: () => void) {
    this.#ports = ports
    this.#session = session
    this.#onResumed = onResumed
  }

  /** Pauses the throttled partitions if the quota is used up. Call this before each fetch. */
  pauseIfQuotaExceeded(): void {
    const { limit, timers } = this.#ports
    if (!limit.isOn || limit.roomBytes() > 0) return
    for (const followed of this.#session.active) {
      if (!this.#isThrottled(followed.partition)) continue
      this.#session.pause(followed)
      timers.after(throttlePauseMs, () => {
        const isStillFollowed = this.#session.resume(followed)
        if (isStillFollowed) this.#onResumed()
      })
    }
  }

  /** Returns how many bytes to request. A throttled partition gets the remaining quota, but at least 1, or no data would ever arrive. */
  limitFetchBytes(partition: Partition, maxBytes: number): number {
    if (!this.#isThrottled(partition)) return maxBytes
    const remainingQuotaBytes = Math.floor(this.#ports.limit.roomBytes())
    return Math.max(1, Math.min(maxBytes, remainingQuotaBytes))
  }

  /** Counts fetched bytes against the quota. The bytes of a covered partition count even while its replica is in sync. */
  countBytes({ topic, partition }: Partition, bytes: number): void {
    const { limit } = this.#ports
    if (limit.isOn && limit.covers(topic, partition)) limit.took(bytes)
  }

  #isThrottled(partition: Partition): boolean {
    const { limit } = this.#ports
    return limit.isOn && !partition.isInSync && limit.covers(partition.topic, partition.partition)
  }
}
