import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'

/** Groups items by topic, as the messages need them, in order of first appearance. */
export function groupByTopic<T extends TopicPartition>(
  items: Iterable<T>,
): readonly (readonly [topic: string, items: readonly T[]])[] {
  return [...groupedBy(items, item => item.topic)]
}
