// Stores the description of a streams group's topology (KIP-1331), which a member uploads so that StreamsGroupDescribe can return it.
// A decision lists the changes to persist (`draft.emit`) and the replies to send. The `ticket` identifies the request that is answered.
import { unlessMalformed } from '../../../../kafka/base/bytes/wire-format-error.ts'
import { decodeVersioned, encodeVersioned, message, type MessageOf } from '../../../../kafka/protocol/message.ts'
import { bytes } from '../../../../kafka/protocol/schema/primitives.ts'
import { topologyDescription } from '../../../../kafka/protocol/streams-group-parts.ts'
import { replyWithoutChange } from '../../runtime/machine.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { DescriptionCommand } from './commands.ts'
import { StreamsDraft } from './draft.ts'
import type { StreamsGroup } from './streams-group.ts'

const descriptionSchema = message({ name: 'TopologyDescription', versions: [0, 0], flexibleSince: 0, body: topologyDescription })

export type TopologyDescription = MessageOf<typeof descriptionSchema>

/** Half of the default limit for a record, because the description shares its record with the topology. */
const descriptionBytesMax = 512 * 1024

export const encodeDescription = (description: TopologyDescription): Uint8Array =>
  encodeVersioned(descriptionSchema, 0, description)

export const decodeDescription = (stored: Uint8Array): TopologyDescription | undefined =>
  unlessMalformed(() => decodeVersioned(descriptionSchema, stored))

/** STR-11: handles StreamsGroupTopologyDescriptionUpdate. The reply is an error, or undefined on success. */
export function decideDescription(group: StreamsGroup | undefined, command: DescriptionCommand): GroupDecision {
  const { ticket, groupId, description } = command
  if (group?.topology === undefined)
    return replyWithoutChange(ticket, { error: 'GROUP_ID_NOT_FOUND', message: 'There is no such streams group.' })
  const { topology } = group
  if (!group.members.has(command.memberId))
    return replyWithoutChange(ticket, { error: 'UNKNOWN_MEMBER_ID', message: 'The member is not in the group.' })
  if (command.topologyEpoch !== topology.epoch)
    return replyWithoutChange(ticket, { error: 'INVALID_REQUEST', message: `The group has topology epoch ${topology.epoch}.` })
  const draft = new StreamsDraft(group)
  if (description.length > descriptionBytesMax) {
    // Writing the topology alone removes the stored description, which may be that of an earlier version of the application.
    if (group.description !== undefined) draft.emit({ kind: 'streams-topology', groupId, topology })
    draft.setInMemory({ isDescriptionRejected: true })
    const tooLarge = `The description has ${description.length} bytes, and the limit is ${descriptionBytesMax}.`
    draft.reply(ticket, { error: 'STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED', message: tooLarge })
  } else {
    const isAlreadyStored = group.description !== undefined && bytes.equals(group.description, description)
    if (!isAlreadyStored) draft.emit({ kind: 'streams-topology', groupId, topology, description })
    draft.reply(ticket, undefined)
  }
  return draft.decision()
}
