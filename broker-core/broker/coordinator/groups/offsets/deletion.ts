// Handles OffsetDelete (KIP-496) and DeleteGroups, following rule GRP-15 in docs/rules. These functions change nothing themselves. They
// return a decision, which the coordinator carries out: it writes the `facts` as records to `__consumer_offsets`, and sends the `replies`.
// A command's `ticket` identifies the request that is waiting for the reply.
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { replyWithoutChange, replyTo } from '../../runtime/machine.ts'
import type { DeleteGroupCommand, DeleteOffsetsCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupFact } from '../facts.ts'
import { groupTombstones, isEmptyGroup, maySubscribeTo, protocolTypeOf } from '../group-view.ts'
import { topicIdsIn } from '../share/ledger.ts'
import type { GroupsState } from '../state.ts'

/** A tombstone is an offset record without a value. */
const createOffsetTombstone = (groupId: string, topic: string, partition: number): GroupFact => ({
  kind: 'offset',
  groupId,
  topic,
  partition,
  offset: undefined,
})

/** Deletes the offsets of topics that no member subscribes to. The reply has one error code for each requested partition. */
export function decideDeleteOffsets(state: GroupsState, command: DeleteOffsetsCommand): GroupDecision {
  const group = state.groups.get(command.groupId)
  if (group === undefined) return replyWithoutChange(command.ticket, 'GROUP_ID_NOT_FOUND')
  const hasMembers = !isEmptyGroup(group)
  // With another protocol type, such as Connect's, the coordinator cannot tell which topics the members are using.
  const hasKnownTopics = group.type === 'streams' || protocolTypeOf(group) === consumerProtocolType
  if (hasMembers && !hasKnownTopics) return replyWithoutChange(command.ticket, 'NON_EMPTY_GROUP')
  const tombstones: GroupFact[] = []
  const errors: KafkaErrorName[] = []
  for (const { topic, partition } of command.partitions) {
    const isInUse = hasMembers && maySubscribeTo(group, topic)
    errors.push(isInUse ? 'GROUP_SUBSCRIBED_TO_TOPIC' : 'NONE')
    if (isInUse) continue
    if (hasOffset(state, command.groupId, topic, partition))
      tombstones.push(createOffsetTombstone(command.groupId, topic, partition))
  }
  return { facts: tombstones, replies: [replyTo(command.ticket, errors)], timers: [], effects: [] }
}

/** Whether the group has an offset that is either committed, or pending in an open transaction. */
const hasOffset = ({ offsets }: GroupsState, groupId: string, topic: string, partition: number): boolean =>
  offsets.get(groupId, topic, partition) !== undefined || offsets.isPending(groupId, topic, partition)

/** Deletes an empty group together with its offsets. */
export function decideDeleteGroup(state: GroupsState, command: DeleteGroupCommand): GroupDecision {
  const group = state.groups.get(command.groupId)
  if (command.groupId === '') return replyWithoutChange(command.ticket, 'INVALID_GROUP_ID')
  if (group === undefined) return replyWithoutChange(command.ticket, 'GROUP_ID_NOT_FOUND')
  if (!isEmptyGroup(group)) return replyWithoutChange(command.ticket, 'NON_EMPTY_GROUP')
  // A share group's ledger lists the topics for which the share coordinators hold state.
  const hasShareState = group.type === 'share' && topicIdsIn(group.ledger).length > 0
  // This result does not reach the client. The caller has the share coordinators delete that state, and then tries again.
  if (hasShareState) return replyWithoutChange(command.ticket, 'has-share-state')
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
  const addTombstone = (topic: string, partition: number, topicId: string): void => {
    if (shouldDelete(topic, topicId)) tombstones.push(createOffsetTombstone(groupId, topic, partition))
  }
  for (const topic of state.offsets.topicsOf(groupId)) {
    for (const [partition, { topicId }] of state.offsets.partitionsOf(groupId, topic)) addTombstone(topic, partition, topicId)
  }
  for (const [topic, partition, { topicId }] of state.offsets.pendingPartitions(groupId)) {
    const isHandledAbove = state.offsets.get(groupId, topic, partition) !== undefined
    if (!isHandledAbove) addTombstone(topic, partition, topicId)
  }
  return tombstones
}
