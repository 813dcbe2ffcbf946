// Passes each *command* of the group coordinator (a request or an expired timer) to the code for its type of group. The result is a
// *decision*: the changes of the state (*facts*), the responses and the timers. A command's `ticket` identifies the waiting request.
// `classicGroupIn`, `consumerGroupIn` and `streamsGroupIn` return undefined if the group is missing or has another type.

import { unreachable } from '../../../kafka/base/assert.ts'
import { replyWithoutChange, noChange, replyTo } from '../runtime/machine.ts'
import { decideCommit } from './classic/commit.ts'
import { decideHeartbeat, decideLeave } from './classic/membership.ts'
import { decideSync } from './classic/sync.ts'
import { decideClassicTimer } from './classic/timers.ts'
import { checkCommand } from './command-checks.ts'
import type {
  CommitOffsetsCommand,
  CompleteTransactionCommand,
  GroupCommand,
  HeartbeatCommand,
  LeaveCommand,
  SyncCommand,
} from './commands.ts'
import type { GroupContext } from './common/context.ts'
import type { GroupDecision } from './common/decision.ts'
import type { MemberTimeoutCommand } from './common/members.ts'
import { decideConsumerHeartbeat } from './consumer/heartbeat.ts'
import { decideConsumerSessionExpired, decideRevocationExpired } from './consumer/leave.ts'
import { decideAnyJoin, groupForConsumer } from './consumer/migration.ts'
import { decideMixedHeartbeat, decideMixedLeave, decideMixedSync } from './consumer/mixed.ts'
import { decideMemberCommit } from './offsets/commit.ts'
import { decideDeleteGroup, decideDeleteOffsets } from './offsets/deletion.ts'
import { decideExpireOffsets, decideTopicsDeleted } from './offsets/expiry.ts'
import { isShareCommand } from './share/commands.ts'
import { decideShare } from './share/decide.ts'
import { classicGroupIn, consumerGroupIn, type GroupsState, streamsGroupIn } from './state.ts'
import { decideDescription } from './streams/description.ts'
import { decideStreamsHeartbeat } from './streams/heartbeat.ts'
import { decideStreamsTimeout } from './streams/timeouts.ts'

export function routeGroupCommand(
  state: GroupsState,
  command: GroupCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const rejection = checkCommand(state, command)
  if (rejection !== undefined) return rejection
  if (isShareCommand(command)) return decideShare(state, command, nowMs, context)
  switch (command.kind) {
    case 'join':
      return decideAnyJoin(state, command, nowMs, context)
    case 'sync':
    case 'heartbeat':
    case 'leave':
      return routeClassicRequest(state, command, nowMs, context)
    case 'session-expired':
    case 'join-timeout':
    case 'initial-delay':
    case 'sync-timeout':
      return decideClassicTimer(state, command, nowMs, context.settings)
    case 'consumer-heartbeat':
      return decideConsumerHeartbeat(groupForConsumer(state, command, nowMs, context), command, nowMs, context)
    case 'streams-heartbeat':
      return decideStreamsHeartbeat(state.groups.get(command.groupId), command, nowMs, context)
    case 'streams-description':
      return decideDescription(streamsGroupIn(state, command.groupId), command)
    case 'member-session-expired':
    case 'member-revocation-expired':
      return routeMemberTimeout(state, command, nowMs, context)
    case 'commit-offsets':
      return routeOffsetCommit(state, command, nowMs, context)
    case 'complete-transaction':
      return decideCompleteTransaction(state, command)
    case 'delete-offsets':
      return decideDeleteOffsets(state, command)
    case 'delete-group':
      return decideDeleteGroup(state, command)
    case 'expire-offsets':
      return decideExpireOffsets(state, nowMs, context)
    case 'topics-deleted':
      return decideTopicsDeleted(state, command.topics)
    default:
      return unreachable(command)
  }
}

/** A consumer group (KIP-848) also gets these requests if it is "mixed": some of its members still use the classic protocol (CG-11). */
function routeClassicRequest(
  state: GroupsState,
  command: SyncCommand | HeartbeatCommand | LeaveCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const consumerGroup = consumerGroupIn(state, command.groupId)
  if (consumerGroup !== undefined) {
    if (command.kind === 'sync') return decideMixedSync(consumerGroup, command, context)
    if (command.kind === 'heartbeat') return decideMixedHeartbeat(consumerGroup, command, nowMs, context)
    return decideMixedLeave(consumerGroup, command, nowMs, context)
  }
  const classicGroup = classicGroupIn(state, command.groupId)
  if (command.kind === 'sync') return decideSync(classicGroup, command, nowMs)
  if (command.kind === 'heartbeat') return decideHeartbeat(classicGroup, command, nowMs)
  return decideLeave(classicGroup, command, nowMs, context.settings)
}

/** Consumer groups and streams groups use the same timers for their members. */
function routeMemberTimeout(
  state: GroupsState,
  command: MemberTimeoutCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const streamsGroup = streamsGroupIn(state, command.groupId)
  if (streamsGroup !== undefined) return decideStreamsTimeout(streamsGroup, command, nowMs)
  const consumerGroup = consumerGroupIn(state, command.groupId)
  if (command.kind === 'member-revocation-expired') return decideRevocationExpired(consumerGroup, command, nowMs, context)
  return decideConsumerSessionExpired(consumerGroup, command.memberId, nowMs, context)
}

/** Consumer and streams groups check a commit against the member's epoch. Any other commit follows the rules of classic groups. */
function routeOffsetCommit(
  state: GroupsState,
  command: CommitOffsetsCommand,
  nowMs: number,
  { settings }: GroupContext,
): GroupDecision {
  const group = state.groups.get(command.groupId)
  if (group?.type === 'consumer' || group?.type === 'streams') return decideMemberCommit(group, command, nowMs, settings)
  return decideCommit(classicGroupIn(state, command.groupId), command, nowMs, settings)
}

/**
 * TXN-12: handles a transaction marker for the offsets topic. The marker is written even without pending offsets, because the log
 * may contain an open transaction.
 */
function decideCompleteTransaction(state: GroupsState, command: CompleteTransactionCommand): GroupDecision {
  const { producer, coordinatorEpoch, committed, ticket } = command
  // The producer epoch of the open transaction. Undefined if the producer has no pending offsets.
  const openEpoch = state.offsets.pendingEpoch(producer.producerId)
  // From transaction version 2 on (KIP-890), a marker has the epoch of its transaction plus one. If the open transaction has epoch 5,
  // its marker has 6, and a marker with 5 is left over from the previous transaction.
  const epochBump = command.transactionVersion >= 2 ? 1 : 0
  const isStaleMarker = openEpoch !== undefined && producer.producerEpoch < openEpoch + epochBump
  if (isStaleMarker) return replyWithoutChange(ticket, 'INVALID_PRODUCER_EPOCH')
  return {
    ...noChange,
    facts: [{ kind: 'transaction-ended', producer, coordinatorEpoch, committed }],
    replies: [replyTo(ticket, 'NONE')],
  }
}
