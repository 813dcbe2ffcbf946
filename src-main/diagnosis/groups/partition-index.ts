import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'

/** Returns the items that belong to a partition. */
export type PartitionIndex<Item> = (at: TopicPartition) => readonly Item[]

const noItems: readonly never[] = []

/** Indexes by topic and then by partition number. A lookup then builds no string key, which matters with 100,000 partitions. */
export function indexByPartition<Item extends TopicPartition>(items: Iterable<Item>): PartitionIndex<Item> {
  const byTopic = new Map<string, Item[][]>()
  for (const item of items) {
    const itemsByPartition = byTopic.get(item.topic) ?? []
    byTopic.set(item.topic, itemsByPartition)
    const partitionItems = itemsByPartition[item.partition]
    if (partitionItems === undefined) itemsByPartition[item.partition] = [item]
    else partitionItems.push(item)
  }
  return ({ topic, partition }) => byTopic.get(topic)?.[partition] ?? noItems
}
