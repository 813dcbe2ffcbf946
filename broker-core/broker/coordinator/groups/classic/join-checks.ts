// Checks a JoinGroup request for a classic group against the broker's limits: on the request's own fields, and on the size of the group.

import { unreachable } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { JoinCommand } from '../commands.ts'
import { type GroupSettings, membersPerGroupMax, protocolBytesMax } from '../settings.ts'
import type { ClassicGroup } from './classic-group.ts'

/** Returns undefined if the request is valid. */
export function validateClassicJoin(command: JoinCommand, settings: GroupSettings): KafkaErrorName | undefined {
  if (command.groupId === '') return 'INVALID_GROUP_ID'
  const { sessionTimeoutMs } = command
  const isInRange = sessionTimeoutMs >= settings.sessionTimeoutMsMin && sessionTimeoutMs <= settings.sessionTimeoutMsMax
  if (!isInRange) return 'INVALID_SESSION_TIMEOUT'
  const protocolBytes = command.protocols.reduce((sum, { metadata, name }) => sum + metadata.length + name.length, 0)
  return protocolBytes > protocolBytesMax ? 'INVALID_REQUEST' : undefined
}

/**
 * GRP-05: checks both `group.max.size` and the fixed limit `membersPerGroupMax`. Pending members are those that have received their
 * id with MEMBER_ID_REQUIRED, but have not joined with it yet.
 */
export function hasRoomForMember(group: ClassicGroup, memberId: string, settings: GroupSettings): boolean {
  const { groupSizeMax } = settings
  const isKnown = group.members.has(memberId) || group.pendingMembers.has(memberId)
  if (!isKnown && group.members.size + group.pendingMembers.size >= membersPerGroupMax) return false
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true
    case 'PreparingRebalance':
      return hasRoomDuringRebalance(group, memberId, groupSizeMax)
    case 'CompletingRebalance':
    case 'Stable':
      return isKnown || group.members.size < groupSizeMax
    default:
      return unreachable(group.state)
  }
}

/** During a rebalance only the members that have rejoined count, so the first ones to rejoin stay in the group. */
function hasRoomDuringRebalance({ members, pendingMembers }: ClassicGroup, memberId: string, groupSizeMax: number): boolean {
  // A member has a `joinTicket` if it has rejoined, and is waiting for its JoinGroup response.
  const isAlreadyCounted = members.get(memberId)?.joinTicket !== undefined || pendingMembers.has(memberId)
  if (isAlreadyCounted) return true
  let rejoinedCount = 0
  for (const member of members.values()) if (member.joinTicket !== undefined) rejoinedCount++
  return rejoinedCount + pendingMembers.size < groupSizeMax
}
