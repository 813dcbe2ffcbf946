import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { describeShareGroupOffsets } from '../../../kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { handler, type Handler } from '../handler.ts'
import { shareErrorFields } from './share-errors.ts'

/** The defaults for a partition whose offsets the coordinator does not return. */
const unknownOffsets = { startOffset: -1, leaderEpoch: 0, lag: -1 }

/**
 * DescribeShareGroupOffsets v0-1 (KIP-932, KIP-1226): returns each share group's start offset and lag per partition (SH-11).
 * The response lists the groups in the order of the request.
 */
export function describeShareGroupOffsetsHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeShareOffsets'>
}): Handler<typeof describeShareGroupOffsets> {
  return handler(describeShareGroupOffsets, async request => {
    const groups = request.groups.map(async ({ groupId, topics: requestedTopics }) => {
      const result = await deps.groups.describeShareOffsets(groupId, requestedTopics)
      const topics = (result.error === 'NONE' ? result.topics : []).map(topic => ({
        ...topic,
        partitions: topic.partitions.map(partition => ({ ...unknownOffsets, ...partition, ...shareErrorFields(partition) })),
      }))
      return { groupId, topics, ...shareErrorFields(result) }
    })
    return { throttleTimeMs: 0, groups: await Promise.all(groups) }
  })
}
