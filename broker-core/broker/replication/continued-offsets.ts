import { ByPartition } from '../../kafka/model/by-partition.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'

/** Where the offsets of a partition go on after a test cluster has been reset. */
export interface ContinuedOffset extends TopicPartition {
  readonly offset: number
  /** True while the reset creates the topic again: its new log begins at `offset`. */
  readonly startsNewLog: boolean
  /** The share groups whose members read it through the reset. */
  readonly shareGroupIds?: readonly string[]
}

/**
 * A test cluster is reset under running consumers. One that is behind would get OFFSET_OUT_OF_RANGE, jump to the end of the log and
 * miss the first records of the next test. So it is served from the start of the log instead, as if the records had been compacted.
 * Empty in all other clusters.
 */
export class ContinuedOffsets {
  #all = new ByPartition<ContinuedOffset>()

  replace(offsets: readonly ContinuedOffset[]): void {
    this.#all = new ByPartition()
    for (const it of offsets) this.#all.set(it.topic, it.partition, it)
  }

  /** Whether only resets have removed records. Those that a test deletes itself are out of range, as in Kafka. */
  isStartCausedByReset({ topic, partition }: TopicPartition, logStartOffset: number): boolean {
    return logStartOffset <= (this.#all.get(topic, partition)?.offset ?? -1)
  }

  /** The first offset of a log that is created now. */
  startOfNewLog({ topic, partition }: TopicPartition): number {
    const continued = this.#all.get(topic, partition)
    return continued?.startsNewLog === true ? continued.offset : 0
  }
}
