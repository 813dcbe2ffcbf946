import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { alterShareGroupOffsets } from '../../../kafka/protocol/messages/91-alter-share-group-offsets.ts'
import { handler, type Handler } from '../handler.ts'
import { shareErrorFields } from './share-errors.ts'

/** Handles AlterShareGroupOffsets v0 (KIP-932), which sets the start offsets of a share group that has no members (SH-11). */
export function alterShareGroupOffsetsHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'alterShareOffsets'>
}): Handler<typeof alterShareGroupOffsets> {
  return handler(alterShareGroupOffsets, async request => {
    const result = await deps.groups.alterShareOffsets(request.groupId, request.topics)
    const responses = (result.error === 'NONE' ? result.topics : []).map(topic => ({
      ...topic,
      partitions: topic.partitions.map(partition => ({
        partitionIndex: partition.partitionIndex,
        ...shareErrorFields(partition),
      })),
    }))
    return { throttleTimeMs: 0, ...shareErrorFields(result), responses }
  })
}
