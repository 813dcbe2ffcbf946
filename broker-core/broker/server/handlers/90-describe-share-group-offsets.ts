import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { describeShareGroupOffsets } from '../../../kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { handler, type Handler } from '../handler.ts'
import { shareErrorFields } from './share-errors.ts'

const unknown = { startOffset: -1, leaderEpoch: 0, lag: -1 }

/** DescribeShareGroupOffsets v0-1 (KIP-932, KIP-1226): SH-11. Groups are answered in the order of the request. */
export function describeShareGroupOffsetsHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeShareOffsets'>
}): Handler<typeof describeShareGroupOffsets> {
  return handler(describeShareGroupOffsets, async request => {
    const groups = request.groups.map(async ({ groupId, topics: wanted }) => {
      const answer = await deps.groups.describeShareOffsets(groupId, wanted)
      const topics = (answer.error === 'NONE' ? answer.topics : []).map(topic => ({
        ...topic,
        partitions: topic.partitions.map(partition => ({ ...unknown, ...partition, ...shareErrorFields(partition) })),
      }))
      return { groupId, topics, ...shareErrorFields(answer) }
    })
    return { throttleTimeMs: 0, groups: await Promise.all(groups) }
  })
}
