import type { Owned, TopicIdPartitions } from './members.ts'

interface StoredPartitions extends TopicIdPartitions {
  readonly assignmentEpochs: readonly number[] | null
}

/** Decodes a member's partitions from its record. Those stored without an assignment epoch get the member's `epoch`. */
export const decodeOwned = (stored: readonly StoredPartitions[], epoch: number): Owned =>
  new Map(
    stored.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(partitions.map((partition, index) => [partition, assignmentEpochs?.[index] ?? epoch])),
    ]),
  )
