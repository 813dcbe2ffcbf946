// The follower's side of an incremental fetch session with one leader (KIP-227). The first fetch lists all partitions. Later ones list
// only the partitions whose fetch position has changed, and those that the leader should forget.

import { ByPartition } from '../../kafka/model/by-partition.ts'
import type { Partition } from './partition.ts'
import type { FollowerFetch, FollowerLoopOptions, FollowerPosition } from './ports.ts'

/** The session id of a full fetch, which lists all partitions. */
const noSession = 0
/** After the highest int32, the session epoch starts again at 1. */
const sessionEpochMax = 2_147_483_647

/** A partition that this follower replicates. */
export interface FollowedPartition {
  readonly partition: Partition
  readonly leaderEpoch: number
  /**
   * Whether this entry has been sent to the leader in a fetch. A partition gets a new entry when its leader epoch changes. A fetch that is
   * in flight at that time belongs to the old epoch. This flag is still false for the new entry, so that response is ignored.
   */
  isRequested: boolean
  /** The number of consecutive failures, which determines the backoff. */
  failures: number
}

export class FollowerSession {
  readonly #followed = new ByPartition<FollowedPartition>()
  /** The partitions that the next fetch removes from the leader's session. */
  readonly #forgotten = new Map<string, Partition>()
  /** The partitions whose fetch position has changed since it was last sent to the leader. */
  readonly #changed = new Set<FollowedPartition>()
  /** The partitions that are not paused. */
  readonly #active = new Set<FollowedPartition>()
  #sessionId = noSession
  #sessionEpoch = 0

  get partitionCount(): number {
    return this.#followed.size
  }

  /** The partitions that are part of the next fetch. The others are paused, for example to back off after an error. */
  get active(): ReadonlySet<FollowedPartition> {
    return this.#active
  }

  add(partition: Partition, leaderEpoch: number): FollowedPartition {
    this.remove(partition)
    const followed: FollowedPartition = { partition, leaderEpoch, isRequested: false, failures: 0 }
    this.#followed.set(partition.topicId, partition.partition, followed)
    this.resume(followed)
    return followed
  }

  remove({ topicId, partition }: Partition): void {
    const followed = this.#followed.get(topicId, partition)
    if (followed !== undefined) this.pause(followed)
    this.#followed.delete(topicId, partition)
  }

  clear(): void {
    for (const partitions of [this.#followed, this.#active, this.#changed]) partitions.clear()
  }

  /** Builds the next fetch. Within a session, it lists only the partitions whose position has changed. */
  buildRequest(options: FollowerLoopOptions, positionOf: (followed: FollowedPartition) => FollowerPosition): FollowerFetch {
    const isFull = this.#sessionId === noSession
    const positions: FollowerPosition[] = []
    for (const followed of isFull ? this.#active : this.#changed) {
      followed.isRequested = true
      positions.push(positionOf(followed))
    }
    this.#changed.clear()
    const hasForgotten = this.#forgotten.size > 0
    const forgotten = hasForgotten && !isFull ? [...this.#forgotten.values()].map(toPartitionAddress) : []
    if (hasForgotten) this.#forgotten.clear()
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

  /** Call this with the session id of each response. The id is `noSession` if the leader has not created a session. */
  advanceEpoch(sessionId: number): void {
    this.#sessionId = sessionId
    const nextEpoch = this.#sessionEpoch >= sessionEpochMax ? 1 : this.#sessionEpoch + 1
    this.#sessionEpoch = sessionId === noSession ? 0 : nextEpoch
  }

  /** Looks up a partition of a response. Returns undefined if it was paused, removed or added again since the request was sent. */
  findRequested(topicId: string, partition: number): FollowedPartition | undefined {
    const followed = this.#followed.get(topicId, partition)
    return followed?.isRequested === true && this.#active.has(followed) ? followed : undefined
  }

  markPositionChanged(followed: FollowedPartition): void {
    if (this.#active.has(followed)) this.#changed.add(followed)
  }

  /** Leaves a partition out of the fetches until `resume` is called. */
  pause(followed: FollowedPartition): void {
    const { partition } = followed
    this.#active.delete(followed)
    this.#changed.delete(followed)
    this.#forgotten.set(toKey(partition.topicId, partition.partition), partition)
  }

  /** Includes a paused partition in the fetches again. Returns false if it was removed or added again in the meantime. */
  resume(followed: FollowedPartition): boolean {
    const { topicId, partition } = followed.partition
    if (this.#followed.get(topicId, partition) !== followed) return false
    this.#active.add(followed)
    this.#changed.add(followed)
    this.#forgotten.delete(toKey(topicId, partition))
    return true
  }

  /** Abandons the session, so that the next fetch is a full one. */
  reset(): void {
    this.#sessionId = noSession
    this.#sessionEpoch = 0
    this.#forgotten.clear()
    for (const followed of this.#followed.values()) followed.isRequested = false
  }
}

const toKey = (topicId: string, partition: number) => `${topicId}:${partition}`
const toPartitionAddress = ({ topic, topicId, partition }: Partition) => ({ topic, topicId, partition })
