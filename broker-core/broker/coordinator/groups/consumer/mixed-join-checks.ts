// Decides whether a client that uses the classic protocol (JoinGroup) may join a KIP-848 consumer group, as happens during a rolling
// migration (CG-11 in docs/rules). In JoinGroup, a "protocol" is an assignor, such as `range`.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import type { ClassicProtocol } from '../classic/classic-group.ts'
import type { JoinCommand } from '../commands.ts'
import type { GroupContext } from '../common/context.ts'
import { membersPerGroupMax } from '../settings.ts'
import type { ConsumerGroup } from './consumer-group.ts'

/** Returns the error for the response, or undefined if the client may join. */
export function validateMixedJoin(
  group: ConsumerGroup,
  command: JoinCommand,
  { settings }: GroupContext,
): KafkaErrorName | undefined {
  const { sessionTimeoutMs, groupInstanceId, memberId } = command
  const isTimeoutInRange = sessionTimeoutMs >= settings.sessionTimeoutMsMin && sessionTimeoutMs <= settings.sessionTimeoutMsMax
  if (!isTimeoutInRange) return 'INVALID_SESSION_TIMEOUT'
  if (settings.consumerMigrationPolicy === 'disabled') return 'INCONSISTENT_GROUP_PROTOCOL'
  // The holder is the member that currently has this instance id.
  const holderId = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId)
  const isNew = !group.members.has(memberId) && holderId === undefined
  const sizeMax = Math.min(settings.consumerGroupSizeMax, membersPerGroupMax)
  if (isNew && group.members.size >= sizeMax) return 'GROUP_MAX_SIZE_REACHED'
  // GRP-12: a static member that sends a member id must be the current holder of its instance id.
  const isStaticWithMemberId = memberId !== '' && groupInstanceId !== null
  if (isStaticWithMemberId && holderId !== memberId) {
    return holderId === undefined ? 'UNKNOWN_MEMBER_ID' : 'FENCED_INSTANCE_ID'
  }
  if (command.protocolType !== consumerProtocolType) return 'INCONSISTENT_GROUP_PROTOCOL'
  return hasCommonProtocol(group, command) ? undefined : 'INCONSISTENT_GROUP_PROTOCOL'
}

/** The classic members must have an assignor in common, because the group becomes classic if all other members leave. */
function hasCommonProtocol(group: ConsumerGroup, command: JoinCommand): boolean {
  const protocolsOfOtherMembers: (readonly ClassicProtocol[])[] = []
  for (const { memberId, classic } of group.members.values()) {
    // Only a member that uses the classic protocol has `classic`.
    if (classic !== null && memberId !== command.memberId) protocolsOfOtherMembers.push(classic.protocols)
  }
  const isSupportedByOthers = (name: string): boolean =>
    protocolsOfOtherMembers.every(protocols => protocols.some(protocol => protocol.name === name))
  return command.protocols.some(({ name }) => isSupportedByOthers(name))
}
