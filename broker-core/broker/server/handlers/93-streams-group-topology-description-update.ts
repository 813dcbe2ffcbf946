import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../../kafka/protocol/messages/93-streams-group-topology-description-update.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { handler, type Handler } from '../handler.ts'

/** Handles StreamsGroupTopologyDescriptionUpdate v0 (KIP-1331, STR-11), with which a Streams client uploads its topology's description. */
export function topologyDescriptionUpdateHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'updateTopologyDescription'>
}): Handler<typeof streamsGroupTopologyDescriptionUpdate> {
  return handler(streamsGroupTopologyDescriptionUpdate, async request => {
    const rejection = await deps.groups.updateTopologyDescription(request)
    return { throttleTimeMs: 0, errorCode: errorCode(rejection?.error ?? 'NONE'), errorMessage: rejection?.message ?? null }
  })
}
