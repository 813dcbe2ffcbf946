import type { FollowerLoop } from './follower-loop.ts'
import type { Partition } from './partition.ts'

/** Manages this broker's replica fetchers ("follower loops"). There is one per leader, which fetches all the partitions of that leader. */
export class Followers {
  readonly #startLoop: (leaderId: number) => FollowerLoop
  readonly #loopsByLeaderId = new Map<number, FollowerLoop>()
  readonly #leaderIdsByPartition = new Map<Partition, number>()

  constructor(startLoop: (leaderId: number) => FollowerLoop) {
    this.#startLoop = startLoop
  }

  /** Follows `leaderId` in `leaderEpoch` and stops following the previous leader. -1 means that there is no leader. */
  follow(partition: Partition, leaderId: number, leaderEpoch: number): void {
    if (this.#leaderIdsByPartition.get(partition) !== leaderId) this.unfollow(partition)
    if (leaderId < 0) return
    this.#leaderIdsByPartition.set(partition, leaderId)
    let loop = this.#loopsByLeaderId.get(leaderId)
    if (loop === undefined) {
      loop = this.#startLoop(leaderId)
      this.#loopsByLeaderId.set(leaderId, loop)
    }
    loop.follow(partition, leaderEpoch)
  }

  unfollow(partition: Partition): void {
    const leaderId = this.#leaderIdsByPartition.get(partition)
    if (leaderId === undefined) return
    this.#leaderIdsByPartition.delete(partition)
    const loop = this.#loopsByLeaderId.get(leaderId)
    loop?.unfollow(partition)
    if (loop?.partitionCount === 0) {
      loop.stop()
      this.#loopsByLeaderId.delete(leaderId)
    }
  }

  stop(): void {
    for (const loop of this.#loopsByLeaderId.values()) loop.stop()
    this.#loopsByLeaderId.clear()
    this.#leaderIdsByPartition.clear()
  }
}
