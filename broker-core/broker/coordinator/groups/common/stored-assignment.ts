import type { Owned, TopicIdPartitions } from './members.ts'

interface StoredPartitions extends TopicIdPartitions {
  /** The member epoch in which each partition was assigned, in the same order as `partitions`. */
  readonly assignmentEpochs: readonly number[] | null
}

/**
 * Converts the partitions in a member's `__consumer_offsets` record to a map: topic id → partition → assignment epoch. If the record
 * has no assignment epochs, `memberEpoch` is used.
 */
export const decodeOwned = (stored: readonly StoredPartitions[], memberEpoch: number): Owned =>
  new Map(
    stored.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(partitions.map((partition, index) => [partition, assignmentEpochs?.[index] ?? memberEpoch])),
    ]),
  )
