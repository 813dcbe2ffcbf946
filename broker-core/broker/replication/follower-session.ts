import { ByPartition } from '../../kafka/model/by-partition.ts'
import type { Partition } from './partition.ts'
import type { FollowerFetch, FollowerLoopOptions, FollowerPosition } from './ports.ts'

/** The session id of a full fetch, which lists all partitions. */
const noSession = 0
/** After the highest int32, the session epoch starts again at 1. */
const sessionEpochMax = 2_147_483_647

/** A partition that this follower replicates. */
export interface Followed {
  readonly partition: Partition
  readonly leaderEpoch: number
  /** Whether a fetch has named it. A response counts only then, not for a partition that replaced the requested one meanwhile. */
  isRequested: boolean
  /** Failures in a row; the pauses between attempts grow. */
  failures: number
}

/** The partitions that a follower fetches from one leader, and what the leader's fetch session knows of them (KIP-227). */
export class FollowerSession {
  readonly #followed = new ByPartition<Followed>()
  /** The partitions that the next fetch removes from the leader's session. */
  readonly #forgotten = new Map<string, Partition>()
  /** The partitions whose present position the fetch session does not know yet. */
  readonly #moved = new Set<Followed>()
  readonly #active = new Set<Followed>()
  #sessionId = 0
  #sessionEpoch = 0

  get partitionCount(): number {
    return this.#followed.size
  }

  /** The partitions that are part of the next fetch. The others back off or wait for newer metadata. */
  get active(): ReadonlySet<Followed> {
    return this.#active
  }

  add(partition: Partition, leaderEpoch: number): Followed {
    this.remove(partition)
    const followed: Followed = { partition, leaderEpoch, isRequested: false, failures: 0 }
    this.#followed.set(partition.topicId, partition.partition, followed)
    this.comesBack(followed)
    return followed
  }

  remove({ topicId, partition }: Partition): void {
    const followed = this.#followed.get(topicId, partition)
    if (followed !== undefined) this.leaveOut(followed)
    this.#followed.delete(topicId, partition)
  }

  clear(): void {
    for (const partitions of [this.#followed, this.#active, this.#moved]) partitions.clear()
  }

  /** Builds the next fetch. Within a session, it lists only the partitions whose position has changed. */
  request(options: FollowerLoopOptions, positionOf: (followed: Followed) => FollowerPosition): FollowerFetch {
    const isFull = this.#sessionId === noSession
    const positions: FollowerPosition[] = []
    for (const followed of isFull ? this.#active : this.#moved) {
      followed.isRequested = true
      positions.push(positionOf(followed))
    }
    this.#moved.clear()
    const forgotten = isFull || this.#forgotten.size === 0 ? [] : [...this.#forgotten.values()].map(addressOf)
    if (this.#forgotten.size > 0) this.#forgotten.clear()
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#sessionEpoch,
      maxWaitMs: options.maxWaitMs,
      minBytes: options.minBytes,
      maxBytes: options.responseMaxBytes,
      positions,
      forgotten,
    }
  }

  /** The leader has answered, with this session or with 0 for none. */
  continuesAs(sessionId: number): void {
    this.#sessionId = sessionId
    const nextEpoch = this.#sessionEpoch >= sessionEpochMax ? 1 : this.#sessionEpoch + 1
    this.#sessionEpoch = sessionId === noSession ? 0 : nextEpoch
  }

  /** The partition that a part of a response is about; undefined if it was left out or replaced since the request. */
  requested(topicId: string, partition: number): Followed | undefined {
    const followed = this.#followed.get(topicId, partition)
    return followed?.isRequested === true && this.#active.has(followed) ? followed : undefined
  }

  noteMoved(followed: Followed): void {
    if (this.#active.has(followed)) this.#moved.add(followed)
  }

  /** Leaves a partition out of the fetches until `comesBack` is called. */
  leaveOut(followed: Followed): void {
    const { partition } = followed
    this.#active.delete(followed)
    this.#moved.delete(followed)
    this.#forgotten.set(keyOf(partition.topicId, partition.partition), partition)
  }

  /** Puts a partition that was left out back into the session. Returns false when it is no longer followed, or was replaced. */
  comesBack(followed: Followed): boolean {
    const { topicId, partition } = followed.partition
    if (this.#followed.get(topicId, partition) !== followed) return false
    this.#active.add(followed)
    this.#moved.add(followed)
    this.#forgotten.delete(keyOf(topicId, partition))
    return true
  }

  reset(): void {
    this.#sessionId = 0
    this.#sessionEpoch = 0
    this.#forgotten.clear()
    for (const followed of this.#followed.values()) followed.isRequested = false
  }
}

const keyOf = (topicId: string, partition: number) => `${topicId}:${partition}`
const addressOf = ({ topic, topicId, partition }: Partition) => ({ topic, topicId, partition })
