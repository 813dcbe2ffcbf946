// Gives a consumer group or share group of the local cluster the offsets that it had in a slice, which is an extract of another cluster.
// An offset outside the slice is clamped, because `auto.offset.reset` would otherwise apply. For example, if the slice of a partition
// starts at offset 500, a committed offset of 120 becomes 500.
import { alterGroupOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { alterShareOffsets } from '../../../../broker-core/client/admin/share-offsets.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { toClientError } from '../../../base/failures.ts'
import type { SlicedGroup } from '../../../contract/slice-contents.ts'
import type { LocalTopic } from './import-topic-records.ts'

/** Commits a group's offsets, and returns notes for the user. */
export async function importGroupOffsets(
  client: KafkaClient,
  group: SlicedGroup,
  topics: readonly LocalTopic[],
): Promise<string[]> {
  const positions = toLocalOffsets(group, topics)
  if (positions.length === 0) return []
  if (group.kind === 'share') await alterShareOffsets(client, group.name, positions)
  else {
    const failed = (await alterGroupOffsets(client, group.name, positions)).find(it => it.error !== 'NONE')
    if (failed !== undefined) throw toClientError(failed.error, 'its position could not be set', { group: group.name })
  }
  const clampedCount = positions.filter(it => it.isClamped).length
  if (clampedCount === 0) return []
  const partitionsText = clampedCount === 1 ? '1 partition' : `${clampedCount} partitions`
  return [`${group.name} was outside of the slice in ${partitionsText}, and now stands at its nearest end.`]
}

/** Maps the group's committed offsets (`positions`) to the local topics, and leaves out those of other topics. */
function toLocalOffsets({ positions }: SlicedGroup, topics: readonly LocalTopic[]) {
  const bySource = new Map(topics.map(topic => [topic.source.name, topic]))
  return positions.flatMap(position => {
    const topic = bySource.get(position.topic)
    const offsetRange = topic?.source.partitions[position.partition]
    if (topic === undefined || offsetRange === undefined) return []
    const offset = Math.min(Math.max(position.offset, offsetRange.from), offsetRange.to)
    return [{ ...position, topic: topic.name, offset, isClamped: offset !== position.offset }]
  })
}
