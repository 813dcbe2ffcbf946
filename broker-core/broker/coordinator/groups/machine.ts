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
 * SH-08, GRP-17: refuses requests of consumers for the id of a share group or a streams group. Those that are not listed here find
 * no group of their type, and are answered accordingly.
 */
function otherTypeRefusal(state: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (!('groupId' in command)) return undefined
  const type = state.groups.get(command.groupId)?.type
  if (type !== 'share' && type !== 'streams') return undefined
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
    loaded: (state, nowMs) => loaded(state, nowMs, context),
    // Sessions expire after a restore: departed members would hold their partitions, and running ones would commit stale offsets.
    isDueAfterRestore: ({ kind }) => ['session-expired', 'member-session-expired', 'share-session-expired'].includes(kind),
  }
}

function decide(state: GroupsState, command: GroupCommand, nowMs: number, context: GroupContext): GroupDecision {
  const { settings } = context
  const refused = overflowRefusal(state, command) ?? otherTypeRefusal(state, command) ?? zombieRefusal(state, command)
  if (refused !== undefined) return refused
  if (isShareCommand(command)) return decideShare(state, command, nowMs, context)
  const special = decideMixed(state, command, nowMs, context) ?? decideForStreamsMember(state, command, nowMs, context)
  if (special !== undefined) return special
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
      return withoutLeftover(
        state,
        decideSessionExpired(classicGroupIn(state, command.groupId), command.memberId, nowMs, settings),
      )
    case 'join-timeout':
      return onGroup(state, command.groupId, nowMs, joinTimedOut)
    case 'initial-delay':
      return onGroup(state, command.groupId, nowMs, draft => initialDelayOver(draft, command, settings))
    case 'sync-timeout':
      return onGroup(state, command.groupId, nowMs, draft => syncTimedOut(draft, command.generationId, settings))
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

function onGroup(state: GroupsState, groupId: string, nowMs: number, change: (draft: ClassicDraft) => void): GroupDecision {
  const group = classicGroupIn(state, groupId)
  if (group === undefined) return nothing
  const draft = new ClassicDraft(group, nowMs)
  change(draft)
  return draft.decision()
}

/** Refuses requests that would create more groups than the limit allows. */
function overflowRefusal(state: GroupsState, command: GroupCommand): GroupDecision | undefined {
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

/** TXN-05: a newer instance of the producer has an open transaction here. */
function zombieRefusal({ offsets }: GroupsState, command: GroupCommand): GroupDecision | undefined {
  if (command.kind !== 'commit-offsets' || command.producer === undefined) return undefined
  const openEpoch = offsets.pendingEpoch(command.producer.producerId)
  const isZombie = openEpoch !== undefined && command.producer.producerEpoch < openEpoch
  return isZombie ? answer(command.ticket, 'INVALID_PRODUCER_EPOCH') : undefined
}

/** Removes a group that exists only because it assigned a member id, once that id has expired unused. */
function withoutLeftover({ offsets }: GroupsState, decision: GroupDecision): GroupDecision {
  const [fact] = decision.facts
  if (fact?.kind !== 'classic-group' || fact.group === undefined) return decision
  const { generationId, groupId, members, pendingMembers } = fact.group
  const isUsed = generationId > 0 || members.size > 0 || pendingMembers.size > 0
  if (isUsed || offsets.hasOffsets(groupId) || offsets.hasPending(groupId)) return decision
  return { ...decision, facts: [{ ...fact, group: undefined, stored: false }] }
}

/** Requests of the classic protocol for a consumer group (CG-11); undefined for all others. */
function decideMixed(state: GroupsState, command: GroupCommand, nowMs: number, context: GroupContext): GroupDecision | undefined {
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

/** Commands that streams groups share with consumer groups; undefined for all others. */
function decideForStreamsMember(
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
 * TXN-12 for the offsets topic. The marker is written even without pending offsets, because the log may contain an open
 * transaction.
 */
function decideCompleteTransaction(state: GroupsState, command: CompleteTransactionCommand): GroupDecision {
  const { producer, coordinatorEpoch, committed, ticket } = command
  const openEpoch = state.offsets.pendingEpoch(producer.producerId)
  // With an epoch per transaction, a marker with the epoch of the open transaction belongs to the previous one.
  const epochBump = command.transactionVersion >= 2 ? 1 : 0
  const isLate = openEpoch !== undefined && producer.producerEpoch < openEpoch + epochBump
  if (isLate) return answer(ticket, 'INVALID_PRODUCER_EPOCH')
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
      if (isShareFact(fact)) replace(state, shareGroupIn(state, fact.groupId), group => evolveShareGroup(group, fact))
      else if (isStreamsFact(fact)) replace(state, streamsGroupIn(state, fact.groupId), group => evolveStreamsGroup(group, fact))
      else replace(state, consumerGroupIn(state, fact.groupId), group => evolveConsumerGroup(group, fact))
  }
}

/** Stores the evolved group. `present` is undefined if the id now belongs to another type of group, which a tombstone must not delete. */
function replace<G extends Group>(
  { groups }: GroupsState,
  present: G | undefined,
  evolved: (group: G | undefined) => G | undefined,
): void {
  const next = evolved(present)
  if (next !== undefined) groups.set(next.groupId, next)
  else if (present !== undefined) groups.delete(present.groupId)
}

function evolveOffset({ offsets }: GroupsState, fact: GroupFact & { kind: 'offset' }): void {
  const { groupId, topic, partition, offset, producer } = fact
  if (offset === undefined) offsets.remove(groupId, topic, partition)
  else if (producer === undefined) offsets.commit(groupId, topic, partition, offset)
  else offsets.addPending(producer, groupId, topic, partition, offset)
}

/** Sessions start again at a new coordinator (GRP-13). A group that only stores offsets exists too. */
function loaded(state: GroupsState, nowMs: number, context: GroupContext): GroupDecision {
  const { settings } = context
  const facts: GroupFact[] = []
  const timers: GroupDecision['timers'][number][] = [expiryTimer(settings)]
  const effects: ShareCatchUp[] = []
  for (const groupId of state.offsets.groupIds()) {
    if (state.groups.has(groupId)) continue
    facts.push({ kind: 'classic-group', groupId, group: emptyClassicGroup(groupId, nowMs), stored: false })
  }
  for (const group of state.groups.values()) {
    const resumed = groupResumed(group, nowMs, context)
    facts.push(...resumed.facts)
    timers.push(...resumed.timers)
    effects.push(...resumed.effects)
  }
  return { facts, replies: [], timers, effects }
}

function groupResumed(group: Group, nowMs: number, context: GroupContext): GroupDecision {
  if (group.type === 'classic') return classicResumed(group, nowMs, context.settings)
  if (group.type === 'streams') return resumeStreamsGroup(group, nowMs, context)
  return group.type === 'consumer' ? consumerResumed(group, context) : shareGroupResumed(group, nowMs, context)
}

function classicResumed(group: ClassicGroup, nowMs: number, settings: GroupSettings): GroupDecision {
  const draft = new ClassicDraft(group, nowMs)
  for (const member of group.members.values()) draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  // CG-11: the partitions of the last member of the consumer protocol must still be assigned.
  const isJustDowngraded = group.members.size > 0 && group.leaderId === null
  // GRP-05: the limit may be lower now, and the first members to return stay.
  if (isJustDowngraded || group.members.size > settings.groupSizeMax) prepareRebalance(draft, settings)
  return draft.decision()
}

function consumerResumed(group: ConsumerGroup, context: GroupContext): GroupDecision {
  const draft = new ConsumerDraft(group, group.groupId)
  for (const member of group.members.values()) {
    draft.sessionTimer(member.memberId, member.classic?.sessionTimeoutMs ?? sessionTimeoutMs(context, group.groupId))
    if (member.state === 'unrevoked') draft.revocationTimer(member.memberId, member.rebalanceTimeoutMs)
  }
  return draft.decision()
}
