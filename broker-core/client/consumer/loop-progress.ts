// A `for await` loop over a consumer receives the records of a poll one by one, but the consumer's position is already past all of
// them. Example: a poll returns the offsets 10 to 19, so the position is 20. If the loop has only received 10 to 12, a commit has to
// use 13, and if the loop ends there, the consumer has to seek back to 13.
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import type { OffsetToCommit } from '../producer/producer-types.ts'

type Position = TopicPartition & { readonly offset: number }

/** Tracks how many records of one poll a `for await` loop has received. */
export class LoopProgress<R extends Position> {
  #records: readonly R[] = []
  #yieldedCount = 0;

  /** Yields the records of a poll one by one, and counts them. */
  *yieldEach(records: readonly R[]): Generator<R> {
    this.#records = records
    this.#yieldedCount = 0
    for (const record of records) {
      this.#yieldedCount++
      yield record
    }
  }

  /** Returns the first record that the loop has not received yet, for each partition that has such a record. */
  findFirstUnreceived(): readonly Position[] {
    const firstByPartition = new Map<string, Position>()
    for (let index = this.#yieldedCount; index < this.#records.length; index++) {
      const { topic, partition, offset } = this.#records[index] as R
      const name = partitionName(topic, partition)
      if (!firstByPartition.has(name)) firstByPartition.set(name, { topic, partition, offset })
    }
    return [...firstByPartition.values()]
  }

  /** Returns the offsets to commit: the consumer's positions, moved back to the first record that the loop has not received yet. */
  rewindToUnreceived(positions: readonly Position[]): readonly OffsetToCommit[] {
    const firstUnreceived = new Map(this.findFirstUnreceived().map(it => [partitionName(it.topic, it.partition), it]))
    return positions.map(it => firstUnreceived.get(partitionName(it.topic, it.partition)) ?? it)
  }

  clear(): void {
    this.#records = []
  }
}
