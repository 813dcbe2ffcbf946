import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { deleteShareGroupOffsets } from '../../../kafka/protocol/messages/92-delete-share-group-offsets.ts'
import { handler, type Handler } from '../handler.ts'
import { shareErrorFields } from './share-errors.ts'

/** DeleteShareGroupOffsets v0 (KIP-932): SH-11. */
export function deleteShareGroupOffsetsHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'deleteShareOffsets'>
}): Handler<typeof deleteShareGroupOffsets> {
  return handler(deleteShareGroupOffsets, async request => {
    const topicNames = request.topics.map(topic => topic.topicName)
    const answer = await deps.groups.deleteShareOffsets(request.groupId, topicNames)
    const responses = (answer.error === 'NONE' ? answer.topics : []).map(topic => ({
      topicName: topic.topicName,
      topicId: topic.topicId,
      ...shareErrorFields(topic),
    }))
    return { throttleTimeMs: 0, ...shareErrorFields(answer), responses }
  })
}
