// The checks that the group coordinator runs before it handles any command. Each returns a decision that only sends an error
// response, or undefined if the command may proceed. A command's `ticket` identifies the client request that awaits the response.

import { replyWithoutChange } from '../runtime/machine.ts'
import { joinRefusal } from './classic/draft.ts'
import type { GroupCommand } from './commands.ts'
import type { GroupDecision } from './common/decision.ts'
import { refusedHeartbeat } from './common/heartbeat-reply.ts'
import { groupsPerPartitionMax } from './settings.ts'
import { isShareCommand } from './share/commands.ts'
import { createsShareGroup, refusedShareCommand } from './share/decide.ts'
import { type GroupsState, streamsGroupIn } from './state.ts'
import { rejectHeartbeat } from './streams/response.ts'

export const checkCommand = (state: GroupsState, command: GroupCommand): GroupDecision | undefined =>
  rejectTooManyGroups(state, command) ?? rejectWrongGroupType(state, command) ?? rejectZombieProducer(state, command)

/** Rejects a request that would create a group, if this partition of __consumer_offsets already has as many groups as it may have. */
function rejectTooManyGroups(state: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (state.groups.size < groupsPerPartitionMax) return undefined
  const namesUnknownGroup = 'groupId' in command && !state.groups.has(command.groupId)
  if (!namesUnknownGroup) return undefined
  const error = 'COORDINATOR_NOT_AVAILABLE'
  if (isShareCommand(command)) return createsShareGroup(command) ? refusedShareCommand(command, { error }) : undefined
  switch (command.kind) {
    case 'join':
      return replyWithoutChange(command.ticket, joinRefusal(error, command.memberId))
    case 'consumer-heartbeat':
      return replyWithoutChange(command.ticket, refusedHeartbeat(error))
    case 'streams-heartbeat':
      return replyWithoutChange(command.ticket, rejectHeartbeat({ error, message: 'The coordinator has too many groups.' }))
    case 'commit-offsets':
      return replyWithoutChange(command.ticket, error)
    default:
      return undefined
  }
}

/**
 * SH-08, GRP-17: rejects a consumer's request whose group id belongs to a share group or a streams group. The other commands need
 * no check here: their handlers look up the group by type, and so don't find a group of another type.
 */
function rejectWrongGroupType(state: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (!('groupId' in command)) return undefined
  const type = state.groups.get(command.groupId)?.type
  if (type !== 'share' && type !== 'streams') return undefined
  switch (command.kind) {
    case 'join': {
      // A classic member may take over the id of an empty streams group.
      const isEmptyStreamsGroup = streamsGroupIn(state, command.groupId)?.members.size === 0
      return isEmptyStreamsGroup
        ? undefined
        : replyWithoutChange(command.ticket, joinRefusal('INCONSISTENT_GROUP_PROTOCOL', command.memberId))
    }
    case 'consumer-heartbeat': {
      const message = `Group ${command.groupId} is not a consumer group, but a ${type} group.`
      return replyWithoutChange(command.ticket, refusedHeartbeat('GROUP_ID_NOT_FOUND', message))
    }
    case 'commit-offsets':
    case 'delete-offsets':
      // A streams group has committed offsets, like a consumer group. A share group has none.
      return type === 'share' ? replyWithoutChange(command.ticket, 'GROUP_ID_NOT_FOUND') : undefined
    default:
      return undefined
  }
}

/** TXN-05: rejects a TxnOffsetCommit if a newer epoch of the same producer has an open transaction in this __consumer_offsets partition. */
function rejectZombieProducer({ offsets }: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (command.kind !== 'commit-offsets' || command.producer === undefined) return undefined
  const openEpoch = offsets.pendingEpoch(command.producer.producerId)
  const isZombie = openEpoch !== undefined && command.producer.producerEpoch < openEpoch
  return isZombie ? replyWithoutChange(command.ticket, 'INVALID_PRODUCER_EPOCH') : undefined
}
