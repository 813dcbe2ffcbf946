// The state machine for one partition of `__consumer_offsets`. A *command* is a request or an expired timer. `decide` routes it
// to the code for its type of group, and returns a *decision*: responses, timers and *facts* (state changes, most of which are
// written to the log). `evolve` applies a fact to the state, also while the log is being loaded. Example: a `commit-offsets`
// command yields one `offset` fact per partition, and a response for the request's `ticket`. Ids such as SH-08 refer to docs/rules.

import { unreachable } from '../../../kafka/base/assert.ts'
import { answer, type Machine, nothing, replyTo } from '../runtime/machine.ts'
import type { Shards } from '../runtime/shards.ts'
import { type ClassicGroup, emptyClassicGroup } from './classic/classic-group.ts'
import { decideCommit } from './classic/commit.ts'
import { ClassicDraft, joinRefusal } from './classic/draft.ts'
import { decideHeartbeat, decideLeave, decideSessionExpired } from './classic/membership.ts'
import { initialDelayOver, joinTimedOut, prepareRebalance, syncTimedOut } from './classic/rebalance.ts'
import { decideSync } from './classic/sync.ts'
import type { CompleteTransactionCommand, GroupCommand } from './commands.ts'
import { type GroupContext, sessionTimeoutMs } from './common/context.ts'
import type { GroupDecision, ShareCatchUp } from './common/decision.ts'
import { refusedHeartbeat } from './common/heartbeat-reply.ts'
import { type ConsumerGroup, evolveConsumerGroup } from './consumer/consumer-group.ts'
import { ConsumerDraft } from './consumer/draft.ts'
import { decideConsumerHeartbeat } from './consumer/heartbeat.ts'
import { decideRevocationExpired, decideConsumerSessionExpired } from './consumer/leave.ts'
import { decideAnyJoin, groupForConsumer } from './consumer/migration.ts'
import { decideMixedHeartbeat, decideMixedLeave, decideMixedSync } from './consumer/mixed.ts'
import type { GroupFact } from './facts.ts'
import { decideMemberCommit } from './offsets/commit.ts'
import { decideDeleteGroup, decideDeleteOffsets } from './offsets/deletion.ts'
import { decideExpireOffsets, decideTopicsDeleted, expiryTimer } from './offsets/expiry.ts'
import { decodeGroupFact, encodeGroupFact } from './records.ts'
import { type GroupSettings, groupsPerPartitionMax } from './settings.ts'
import { isShareCommand } from './share/commands.ts'
import { createsShareGroup, decideShare, refusedShareCommand, shareGroupResumed } from './share/decide.ts'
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
import { rejectHeartbeat } from './streams/response.ts'
import { evolveStreamsGroup, isStreamsFact } from './streams/streams-group.ts'
import { decideStreamsTimeout, resumeStreamsGroup } from './streams/timeouts.ts'

/**
 * SH-08, GRP-17: rejects a consumer's request whose group id belongs to a share group or a streams group. Commands that are not
 * listed here need no check, because they later find no group of their type.
 */
function rejectWrongGroupType(state: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (!('groupId' in command)) return undefined
  const type = state.groups.get(command.groupId)?.type
  if (type !== 'share' && type !== 'streams') return undefined
  // A classic member may take over the id of an empty streams group.
  const isTakeover = command.kind === 'join' && streamsGroupIn(state, command.groupId)?.members.size === 0
  if (isTakeover) return undefined
  switch (command.kind) {
    case 'join':
      return answer(command.ticket, joinRefusal('INCONSISTENT_GROUP_PROTOCOL', command.memberId))
    case 'consumer-heartbeat': {
      const message = `Group ${command.groupId} is not a consumer group, but a ${type} group.`
      return answer(command.ticket, refusedHeartbeat('GROUP_ID_NOT_FOUND', message))
    }
    case 'commit-offsets':
    case 'delete-offsets':
      return type === 'share' ? answer(command.ticket, 'GROUP_ID_NOT_FOUND') : undefined
    default:
      return undefined
  }
}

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
  const rejection =
    rejectTooManyGroups(state, command) ?? rejectWrongGroupType(state, command) ?? rejectZombieProducer(state, command)
  if (rejection !== undefined) return rejection
  if (isShareCommand(command)) return decideShare(state, command, nowMs, context)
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
  if (group === undefined) return nothing
  const draft = new ClassicDraft(group, nowMs)
  change(draft)
  return draft.decision()
}

/** Refuses requests that would create more groups than the limit allows. */
function rejectTooManyGroups(state: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (state.groups.size < groupsPerPartitionMax || !('groupId' in command) || state.groups.has(command.groupId)) return undefined
  const error = 'COORDINATOR_NOT_AVAILABLE'
  if (isShareCommand(command)) return createsShareGroup(command) ? refusedShareCommand(command, { error }) : undefined
  switch (command.kind) {
    case 'join':
      return answer(command.ticket, joinRefusal(error, command.memberId))
    case 'consumer-heartbeat':
      return answer(command.ticket, refusedHeartbeat(error))
    case 'streams-heartbeat':
      return answer(command.ticket, rejectHeartbeat({ error, message: 'The coordinator has too many groups.' }))
    case 'commit-offsets':
      return answer(command.ticket, error)
    default:
      return undefined
  }
}

/** TXN-05: rejects a TxnOffsetCommit if a newer epoch of the same producer has an open transaction in this partition. */
function rejectZombieProducer({ offsets }: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (command.kind !== 'commit-offsets' || command.producer === undefined) return undefined
  const openEpoch = offsets.pendingEpoch(command.producer.producerId)
  const isZombie = openEpoch !== undefined && command.producer.producerEpoch < openEpoch
  return isZombie ? answer(command.ticket, 'INVALID_PRODUCER_EPOCH') : undefined
}

/**
 * A JoinGroup that gets MEMBER_ID_REQUIRED creates a group. If the member never returns and its id expires, this changes the
 * decision so that it removes the group.
 */
function removeUnusedGroup({ offsets }: GroupsState, decision: GroupDecision): GroupDecision {
  const [fact] = decision.facts
  if (fact?.kind !== 'classic-group' || fact.group === undefined) return decision
  const { generationId, groupId, members, pendingMembers } = fact.group
  const isUsed = generationId > 0 || members.size > 0 || pendingMembers.size > 0
  if (isUsed || offsets.hasOffsets(groupId) || offsets.hasPending(groupId)) return decision
  return { ...decision, facts: [{ ...fact, group: undefined, stored: false }] }
}

/** Handles offset commits and classic-protocol requests for a consumer group (CG-11). Returns undefined for any other command. */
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
  // From transaction version 2 on (KIP-890), a marker has the epoch of its transaction plus one. So a marker with the epoch of
  // the open transaction belongs to the previous transaction.
  const epochBump = command.transactionVersion >= 2 ? 1 : 0
  const isStaleMarker = openEpoch !== undefined && producer.producerEpoch < openEpoch + epochBump
  if (isStaleMarker) return answer(ticket, 'INVALID_PRODUCER_EPOCH')
  return {
    ...nothing,
    facts: [{ kind: 'transaction-ended', producer, coordinatorEpoch, committed }],
    replies: [replyTo(ticket, 'NONE')],
  }
}

/** Must never fail: facts also come from the log, in any order that compaction leaves. */
function evolve(state: GroupsState, fact: GroupFact): void {
  switch (fact.kind) {
    case 'classic-group':
      if (fact.group !== undefined) state.groups.set(fact.groupId, fact.group)
      else if (classicGroupIn(state, fact.groupId) !== undefined) state.groups.delete(fact.groupId)
      return
    case 'offset':
      evolveOffset(state, fact)
      return
    case 'transaction-ended':
      state.offsets.endTransaction(fact.producer.producerId, fact.committed)
      return
    default:
      if (isShareFact(fact)) storeEvolvedGroup(state, shareGroupIn(state, fact.groupId), group => evolveShareGroup(group, fact))
      else if (isStreamsFact(fact))
        storeEvolvedGroup(state, streamsGroupIn(state, fact.groupId), group => evolveStreamsGroup(group, fact))
      else storeEvolvedGroup(state, consumerGroupIn(state, fact.groupId), group => evolveConsumerGroup(group, fact))
  }
}

/**
 * Stores the result of `evolveGroup`, or deletes the group if there is none. `existingGroup` is undefined if the id now belongs
 * to another type of group, which a tombstone must not delete.
 */
function storeEvolvedGroup<G extends Group>(
  { groups }: GroupsState,
  existingGroup: G | undefined,
  evolveGroup: (group: G | undefined) => G | undefined,
): void {
  const nextGroup = evolveGroup(existingGroup)
  if (nextGroup !== undefined) groups.set(nextGroup.groupId, nextGroup)
  else if (existingGroup !== undefined) groups.delete(existingGroup.groupId)
}

function evolveOffset({ offsets }: GroupsState, fact: GroupFact & { kind: 'offset' }): void {
  const { groupId, topic, partition, offset, producer } = fact
  if (offset === undefined) offsets.remove(groupId, topic, partition)
  else if (producer === undefined) offsets.commit(groupId, topic, partition, offset)
  else offsets.addPending(producer, groupId, topic, partition, offset)
}

/**
 * Restarts the sessions after this broker has become the coordinator (GRP-13). It also creates an empty classic group for each
 * group id that has only committed offsets.
 */
function resumeAfterLoad(state: GroupsState, nowMs: number, context: GroupContext): GroupDecision {
  const { settings } = context
  const facts: GroupFact[] = []
  const timers: GroupDecision['timers'][number][] = [expiryTimer(settings)]
  const effects: ShareCatchUp[] = []
  for (const groupId of state.offsets.groupIds()) {
    if (state.groups.has(groupId)) continue
    facts.push({ kind: 'classic-group', groupId, group: emptyClassicGroup(groupId, nowMs), stored: false })
  }
  for (const group of state.groups.values()) {
    const resumed = resumeGroup(group, nowMs, context)
    facts.push(...resumed.facts)
    timers.push(...resumed.timers)
    effects.push(...resumed.effects)
  }
  return { facts, replies: [], timers, effects }
}

function resumeGroup(group: Group, nowMs: number, context: GroupContext): GroupDecision {
  if (group.type === 'classic') return resumeClassicGroup(group, nowMs, context.settings)
  if (group.type === 'streams') return resumeStreamsGroup(group, nowMs, context)
  return group.type === 'consumer' ? resumeConsumerGroup(group, context) : shareGroupResumed(group, nowMs, context)
}

function resumeClassicGroup(group: ClassicGroup, nowMs: number, settings: GroupSettings): GroupDecision {
  const draft = new ClassicDraft(group, nowMs)
  for (const member of group.members.values()) draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  // CG-11: a group that was just converted from a consumer group has no leader yet. It must rebalance, so that the partitions of
  // the member that left are assigned.
  const isJustDowngraded = group.members.size > 0 && group.leaderId === null
  // GRP-05: `group.max.size` may be lower on this broker. In the rebalance, the first members to rejoin stay in the group.
  if (isJustDowngraded || group.members.size > settings.groupSizeMax) prepareRebalance(draft, settings)
  return draft.decision()
}

function resumeConsumerGroup(group: ConsumerGroup, context: GroupContext): GroupDecision {
  const draft = new ConsumerDraft(group, group.groupId)
  for (const member of group.members.values()) {
    draft.sessionTimer(member.memberId, member.classic?.sessionTimeoutMs ?? sessionTimeoutMs(context, group.groupId))
    if (member.state === 'unrevoked') draft.revocationTimer(member.memberId, member.rebalanceTimeoutMs)
  }
  return draft.decision()
}
