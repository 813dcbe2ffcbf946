// The state machine for one partition of `__consumer_offsets`. A *command* is a request or an expired timer. `decide` routes it
// to the code for its type of group, and returns a *decision*: responses, timers and *facts* (state changes, most of which are
// written to the log). `evolve` applies a fact to the state, also while the log is being loaded. Example: a `commit-offsets`
// command yields one `offset` fact per partition, and a response. The command's `ticket` identifies the request that is waiting for it.

import { unreachable } from '../../../kafka/base/assert.ts'
import { answer, type Machine, nothing as emptyDecision, replyTo } from '../runtime/machine.ts'
import type { Shards } from '../runtime/shards.ts'
import { decideCommit } from './classic/commit.ts'
import { ClassicDraft } from './classic/draft.ts'
import { decideHeartbeat, decideLeave, decideSessionExpired } from './classic/membership.ts'
import { initialDelayOver, joinTimedOut, syncTimedOut } from './classic/rebalance.ts'
import { decideSync } from './classic/sync.ts'
import { checkCommand } from './command-checks.ts'
import type { CompleteTransactionCommand, GroupCommand } from './commands.ts'
import type { GroupContext } from './common/context.ts'
import type { GroupDecision, ShareCatchUp } from './common/decision.ts'
import { evolveConsumerGroup } from './consumer/consumer-group.ts'
import { decideConsumerHeartbeat } from './consumer/heartbeat.ts'
import { decideRevocationExpired, decideConsumerSessionExpired } from './consumer/leave.ts'
import { decideAnyJoin, groupForConsumer } from './consumer/migration.ts'
import { decideMixedHeartbeat, decideMixedLeave, decideMixedSync } from './consumer/mixed.ts'
import type { GroupFact } from './facts.ts'
import { decideMemberCommit } from './offsets/commit.ts'
import { decideDeleteGroup, decideDeleteOffsets } from './offsets/deletion.ts'
import { decideExpireOffsets, decideTopicsDeleted } from './offsets/expiry.ts'
import { decodeGroupFact, encodeGroupFact } from './records.ts'
import { resumeAfterLoad } from './resume.ts'
import { isShareCommand } from './share/commands.ts'
import { decideShare } from './share/decide.ts'
import { evolveShareGroup, isShareFact } from './share/share-group.ts'
import {
  classicGroupIn,
  consumerGroupIn,
  emptyGroupsState,
  type Group,
  type GroupsState,
  shareGroupIn,
  streamsGroupIn,
} from './state.ts'
import { decideDescription } from './streams/description.ts'
import { decideStreamsHeartbeat } from './streams/heartbeat.ts'
import { evolveStreamsGroup, isStreamsFact } from './streams/streams-group.ts'
import { decideStreamsTimeout } from './streams/timeouts.ts'

/** `ShareCatchUp` is the only side effect that a decision can request: a call to the share coordinators on behalf of a share group. */
type GroupMachine = Machine<GroupsState, GroupCommand, GroupFact, ShareCatchUp>
export type GroupShards = Shards<GroupsState, GroupCommand, GroupFact, ShareCatchUp>

/** The groups and offsets of one partition of `__consumer_offsets`. */
export function groupMachine(context: GroupContext): GroupMachine {
  return {
    initial: emptyGroupsState,
    decide: (state, command, nowMs) => decide(state, command, nowMs, context),
    evolve,
    encode: encodeGroupFact,
    decode: decodeGroupFact,
    loaded: (state, nowMs) => resumeAfterLoad(state, nowMs, context),
    // When a snapshot of the cluster is restored, all sessions expire at once. Otherwise members that have left since would keep
    // their partitions, and members that are still running would commit stale offsets.
    isDueAfterRestore: ({ kind }) => ['session-expired', 'member-session-expired', 'share-session-expired'].includes(kind),
  }
}

function decide(state: GroupsState, command: GroupCommand, nowMs: number, context: GroupContext): GroupDecision {
  const { settings } = context
  const rejection = checkCommand(state, command)
  if (rejection !== undefined) return rejection
  if (isShareCommand(command)) return decideShare(state, command, nowMs, context)
  // Commands such as `commit-offsets` apply to several types of group. Consumer and streams groups get the first chance to handle them.
  // If the group is of neither type, the switch below handles them for a classic group.
  const typeSpecificDecision =
    decideForConsumerGroup(state, command, nowMs, context) ?? decideForStreamsGroup(state, command, nowMs, context)
  if (typeSpecificDecision !== undefined) return typeSpecificDecision
  switch (command.kind) {
    case 'join':
      return decideAnyJoin(state, command, nowMs, context)
    case 'sync':
      return decideSync(classicGroupIn(state, command.groupId), command, nowMs)
    case 'heartbeat':
      return decideHeartbeat(classicGroupIn(state, command.groupId), command, nowMs)
    case 'leave':
      return decideLeave(classicGroupIn(state, command.groupId), command, nowMs, settings)
    case 'commit-offsets':
      return decideCommit(classicGroupIn(state, command.groupId), command, nowMs, settings)
    case 'delete-offsets':
      return decideDeleteOffsets(state, command)
    case 'delete-group':
      return decideDeleteGroup(state, command)
    case 'complete-transaction':
      return decideCompleteTransaction(state, command)
    case 'session-expired':
      return removeUnusedGroup(
        state,
        decideSessionExpired(classicGroupIn(state, command.groupId), command.memberId, nowMs, settings),
      )
    case 'join-timeout':
      return changeClassicGroup(state, command.groupId, nowMs, joinTimedOut)
    case 'initial-delay':
      return changeClassicGroup(state, command.groupId, nowMs, draft => initialDelayOver(draft, command, settings))
    case 'sync-timeout':
      return changeClassicGroup(state, command.groupId, nowMs, draft => syncTimedOut(draft, command.generationId, settings))
    case 'consumer-heartbeat':
      return decideConsumerHeartbeat(groupForConsumer(state, command, nowMs, context), command, nowMs, context)
    case 'member-session-expired':
      return decideConsumerSessionExpired(consumerGroupIn(state, command.groupId), command.memberId, nowMs, context)
    case 'member-revocation-expired':
      return decideRevocationExpired(consumerGroupIn(state, command.groupId), command, nowMs, context)
    case 'streams-heartbeat':
      return decideStreamsHeartbeat(state.groups.get(command.groupId), command, nowMs, context)
    case 'streams-description':
      return decideDescription(streamsGroupIn(state, command.groupId), command)
    case 'expire-offsets':
      return decideExpireOffsets(state, nowMs, context)
    case 'topics-deleted':
      return decideTopicsDeleted(state, command.topics)
    default:
      return unreachable(command)
  }
}

/** Runs `change` on a draft (a working copy) of a classic group, and returns the resulting decision. */
function changeClassicGroup(
  state: GroupsState,
  groupId: string,
  nowMs: number,
  change: (draft: ClassicDraft) => void,
): GroupDecision {
  const group = classicGroupIn(state, groupId)
  if (group === undefined) return emptyDecision
  const draft = new ClassicDraft(group, nowMs)
  change(draft)
  return draft.decision()
}

/**
 * A JoinGroup request creates its group even if the response is MEMBER_ID_REQUIRED. If the member never joins again, its id expires and
 * leaves a group that was never used. In that case, this changes the decision on the expiry so that it removes the group.
 */
function removeUnusedGroup({ offsets }: GroupsState, decision: GroupDecision): GroupDecision {
  // A decision on a classic group has at most one fact, which holds the whole group.
  const [fact] = decision.facts
  if (fact?.kind !== 'classic-group' || fact.group === undefined) return decision
  const { generationId, groupId, members, pendingMembers } = fact.group
  const isUsed = generationId > 0 || members.size > 0 || pendingMembers.size > 0
  if (isUsed || offsets.hasOffsets(groupId) || offsets.hasPending(groupId)) return decision
  // The group was never written to the log, so its removal is not written either.
  return { ...decision, facts: [{ ...fact, group: undefined, stored: false }] }
}

/**
 * Handles offset commits for a group with the consumer protocol (KIP-848). Such a group is "mixed" if some of its members still use the
 * classic protocol, and their requests are handled here too (CG-11). Returns undefined for any other group or command.
 */
function decideForConsumerGroup(
  state: GroupsState,
  command: GroupCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision | undefined {
  const group = 'groupId' in command ? consumerGroupIn(state, command.groupId) : undefined
  if (group === undefined) return undefined
  switch (command.kind) {
    case 'sync':
      return decideMixedSync(group, command, context)
    case 'heartbeat':
      return decideMixedHeartbeat(group, command, nowMs, context)
    case 'leave':
      return decideMixedLeave(group, command, nowMs, context)
    case 'commit-offsets':
      return decideMemberCommit(group, command, nowMs, context.settings)
    default:
      return undefined
  }
}

/** Handles offset commits and member timeouts for a streams group. Returns undefined for any other command. */
function decideForStreamsGroup(
  state: GroupsState,
  command: GroupCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision | undefined {
  const group = 'groupId' in command ? streamsGroupIn(state, command.groupId) : undefined
  if (group === undefined) return undefined
  if (command.kind === 'commit-offsets') return decideMemberCommit(group, command, nowMs, context.settings)
  const isTimeout = command.kind === 'member-session-expired' || command.kind === 'member-revocation-expired'
  return isTimeout ? decideStreamsTimeout(group, command, nowMs) : undefined
}

/**
 * TXN-12: handles a transaction marker for the offsets topic. The marker is written even without pending offsets, because the log
 * may contain an open transaction.
 */
function decideCompleteTransaction(state: GroupsState, command: CompleteTransactionCommand): GroupDecision {
  const { producer, coordinatorEpoch, committed, ticket } = command
  const openEpoch = state.offsets.pendingEpoch(producer.producerId)
  // From transaction version 2 on (KIP-890), a marker has the epoch of its transaction plus one. If the open transaction has epoch 5,
  // its marker has 6, and a marker with 5 is left over from the previous transaction.
  const epochBump = command.transactionVersion >= 2 ? 1 : 0
  const isStaleMarker = openEpoch !== undefined && producer.producerEpoch < openEpoch + epochBump
  if (isStaleMarker) return answer(ticket, 'INVALID_PRODUCER_EPOCH')
  return {
    ...emptyDecision,
    facts: [{ kind: 'transaction-ended', producer, coordinatorEpoch, committed }],
    replies: [replyTo(ticket, 'NONE')],
  }
}

/** Applies a fact to the state. It must never fail, even if compaction has removed the facts that came before this one. */
function evolve(state: GroupsState, fact: GroupFact): void {
  if (fact.kind === 'offset') evolveOffset(state, fact)
  else if (fact.kind === 'transaction-ended') state.offsets.endTransaction(fact.producer.producerId, fact.committed)
  else if (fact.kind === 'classic-group') {
    replaceGroup(state, classicGroupIn(state, fact.groupId), fact.group)
  } else if (isShareFact(fact)) {
    const group = shareGroupIn(state, fact.groupId)
    replaceGroup(state, group, evolveShareGroup(group, fact))
  } else if (isStreamsFact(fact)) {
    const group = streamsGroupIn(state, fact.groupId)
    replaceGroup(state, group, evolveStreamsGroup(group, fact))
  } else {
    const group = consumerGroupIn(state, fact.groupId)
    replaceGroup(state, group, evolveConsumerGroup(group, fact))
  }
}

/**
 * Stores `nextGroup`, or deletes `oldGroup` if there is no next one. The callers look `oldGroup` up by its type, so that a tombstone
 * never deletes a group of another type that has taken over the id.
 */
function replaceGroup({ groups }: GroupsState, oldGroup: Group | undefined, nextGroup: Group | undefined): void {
  if (nextGroup !== undefined) groups.set(nextGroup.groupId, nextGroup)
  else if (oldGroup !== undefined) groups.delete(oldGroup.groupId)
}

function evolveOffset({ offsets }: GroupsState, fact: GroupFact & { kind: 'offset' }): void {
  const { groupId, topic, partition, offset, producer } = fact
  if (offset === undefined) offsets.remove(groupId, topic, partition)
  else if (producer === undefined) offsets.commit(groupId, topic, partition, offset)
  else offsets.addPending(producer, groupId, topic, partition, offset)
}
