// Decides about requests to delete offsets or groups. A decision has the records to write (`facts`), and the reply to the request
// that the command's `ticket` identifies.
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { answer, replyTo } from '../../runtime/machine.ts'
import type { DeleteGroupCommand, DeleteOffsetsCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupFact } from '../facts.ts'
import { groupTombstones, isEmptyGroup, maySubscribeTo, protocolTypeOf } from '../group-view.ts'
import { topicIdsIn } from '../share/ledger.ts'
import type { GroupsState } from '../state.ts'

/** OffsetDelete (KIP-496): GRP-15. */
export function decideDeleteOffsets(state: GroupsState, command: DeleteOffsetsCommand): GroupDecision {
  const group = state.groups.get(command.groupId)
  if (group === undefined) return answer(command.ticket, 'GROUP_ID_NOT_FOUND')
  const hasMembers = !isEmptyGroup(group)
  // With another protocol type, such as Connect's, the coordinator cannot tell which topics the members are using.
  const hasKnownTopics = group.type === 'streams' || protocolTypeOf(group) === consumerProtocolType
  if (hasMembers && !hasKnownTopics) return answer(command.ticket, 'NON_EMPTY_GROUP')
  const tombstones: GroupFact[] = []
  const errors = command.partitions.map(({ topic, partition }): KafkaErrorName => {
    if (hasMembers && maySubscribeTo(group, topic)) return 'GROUP_SUBSCRIBED_TO_TOPIC'
    const { groupId } = command
    const isCommitted = state.offsets.get(groupId, topic, partition) !== undefined
    if (isCommitted || state.offsets.isPending(groupId, topic, partition)) {
      tombstones.push({ kind: 'offset', groupId, topic, partition, offset: undefined })
    }
    return 'NONE'
  })
  return { facts: tombstones, replies: [replyTo(command.ticket, errors)], timers: [], effects: [] }
}

/** DeleteGroups: GRP-15. */
export function decideDeleteGroup(state: GroupsState, command: DeleteGroupCommand): GroupDecision {
  const group = state.groups.get(command.groupId)
  if (command.groupId === '') return answer(command.ticket, 'INVALID_GROUP_ID')
  if (group === undefined) return answer(command.ticket, 'GROUP_ID_NOT_FOUND')
  if (!isEmptyGroup(group)) return answer(command.ticket, 'NON_EMPTY_GROUP')
  const hasShareState = group.type === 'share' && topicIdsIn(group.ledger).length > 0
  // This result does not reach the client. The caller has the share coordinators delete that state, and then tries again.
  if (hasShareState) return answer(command.ticket, 'has-share-state')
  const tombstones = [...offsetTombstones(state, command.groupId), ...groupTombstones(group)]
  return { facts: tombstones, replies: [replyTo(command.ticket, 'NONE')], timers: [], effects: [] }
}

/** Tombstones for the selected offsets of a group, whether committed or still pending in an open transaction. */
export function offsetTombstones(
  state: GroupsState,
  groupId: string,
  shouldDelete: (topic: string, topicId: string) => boolean = () => true,
): GroupFact[] {
  const tombstones: GroupFact[] = []
  const remove = (topic: string, partition: number, topicId: string): void => {
    if (shouldDelete(topic, topicId)) tombstones.push({ kind: 'offset', groupId, topic, partition, offset: undefined })
  }
  for (const topic of state.offsets.topicsOf(groupId)) {
    for (const [partition, { topicId }] of state.offsets.partitionsOf(groupId, topic)) remove(topic, partition, topicId)
  }
  for (const [topic, partition, { topicId }] of state.offsets.pendingPartitions(groupId)) {
    const isHandledAbove = state.offsets.get(groupId, topic, partition) !== undefined
    if (!isHandledAbove) remove(topic, partition, topicId)
  }
  return tombstones
}
