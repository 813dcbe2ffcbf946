// Converts a group between the classic and the consumer rebalance protocol (KIP-848) when a member of the other protocol joins.
// Nothing here changes the coordinator's state. A *decision* lists the records to write (`facts`), the replies and the timer changes, and
// a *draft* is a working copy of a group that collects them.
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import type { ClassicGroup, ClassicMember } from '../classic/classic-group.ts'
import { ClassicDraft, joinRefusal, syncRefusal } from '../classic/draft.ts'
import { decideJoin } from '../classic/join.ts'
import { decodeClassicSubscription } from '../classic/subscribed-topics.ts'
import type { JoinCommand } from '../commands.ts'
import type { GroupContext } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { type TopicIdPartitions, joinEpoch, type Owned, type TargetAssignment } from '../common/members.ts'
import { groupTombstones, isEmptyGroup } from '../group-view.ts'
import { classicGroupIn, consumerGroupIn, type GroupsState } from '../state.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import { ConsumerDraft } from './draft.ts'
import { partitionsInAssignment } from './embedded-assignment.ts'
import type { GroupLookup } from './heartbeat.ts'
import { decideMixedJoin } from './mixed.ts'

/** Handles JoinGroup for any type of group. An empty consumer or streams group becomes classic when a member joins (CG-11, GRP-17). */
export function decideAnyJoin(state: GroupsState, command: JoinCommand, nowMs: number, context: GroupContext): GroupDecision {
  const group = state.groups.get(command.groupId)
  if (group === undefined || group.type === 'classic') return decideJoin(group, command, nowMs, context.settings)
  if (group.type === 'consumer' && !isEmptyGroup(group)) return decideMixedJoin(group, command, nowMs, context)
  // The group is empty and of another type. It is treated as if it did not exist, so that the join creates a classic group in its place.
  const noGroup = undefined
  const decision = decideJoin(noGroup, command, nowMs, context.settings)
  // A rejected join writes no records, so the empty group stays. Otherwise its tombstones are written before the new group's records.
  return decision.facts.length === 0 ? decision : { ...decision, facts: [...groupTombstones(group), ...decision.facts] }
}

/**
 * Looks up the group of a ConsumerGroupHeartbeat. Joining may turn a classic group into a consumer group (CG-11). The caller validates
 * the request against `group`, which is undefined if there is no consumer group, and then handles it on the result of `createDraft`.
 */
export function groupForConsumer(
  state: GroupsState,
  command: ConsumerHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupLookup {
  const { groupId } = command
  const group = consumerGroupIn(state, groupId) ?? classicGroupIn(state, groupId)
  if (group === undefined || group.type === 'consumer') return { group, createDraft: () => new ConsumerDraft(group, groupId) }
  return convertClassicGroup(group, command, nowMs, context)
}

/** Only a member that is joining can convert a classic group. An empty group is replaced, and one with members is upgraded. */
function convertClassicGroup(
  group: ClassicGroup,
  { groupId, memberEpoch }: ConsumerHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupLookup {
  // The caller responds to this with GROUP_ID_NOT_FOUND.
  const rejection: GroupLookup = { group: undefined, createDraft: () => draftNewGroup(groupId), isUpgradeRejected: true }
  const isJoining = memberEpoch === joinEpoch
  if (!isJoining) return rejection
  if (isEmptyGroup(group)) return { group: undefined, createDraft: () => replaceEmptyGroup(group) }
  if (!mayUpgrade(group, context)) return rejection
  const upgradedDraft = upgrade(group, nowMs, context)
  return upgradedDraft === undefined ? rejection : { group: upgradedDraft.group, createDraft: () => upgradedDraft }
}

/** Starts a draft that has no existing consumer group to copy. */
const draftNewGroup = (groupId: string): ConsumerDraft => new ConsumerDraft(undefined, groupId)

/** Drafts a new consumer group, whose first records are the tombstones that delete the classic one. */
function replaceEmptyGroup(group: ClassicGroup): ConsumerDraft {
  const draft = draftNewGroup(group.groupId)
  draft.include({ facts: groupTombstones(group), replies: [], timers: [] })
  return draft
}

function mayUpgrade(group: ClassicGroup, { settings }: GroupContext): boolean {
  const { consumerGroupSizeMax, consumerMigrationPolicy: policy } = settings
  if (policy !== 'upgrade' && policy !== 'bidirectional') return false
  return group.protocolType === consumerProtocolType && group.members.size <= consumerGroupSizeMax
}

/**
 * Converts a classic group with members (CG-11). Each member keeps its partitions, and the generation id becomes the epoch of the group and
 * of its members. Returns undefined if a member's metadata is unreadable, and the group then stays classic.
 */
function upgrade(group: ClassicGroup, nowMs: number, context: GroupContext): ConsumerDraft | undefined {
  const members: ConvertedMember[] = []
  for (const member of group.members.values()) {
    const convertedMember = convertMember(group, member, context)
    if (convertedMember === undefined) return undefined
    members.push(convertedMember)
  }
  const { groupId, generationId } = group
  const draft = draftNewGroup(groupId)
  draft.include(endClassicGroup(group, nowMs))
  for (const { member, subscription } of members) {
    draft.putMember(member.memberId, {
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId || null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      subscribedTopics: subscription.topics.toSorted(),
      subscribedRegex: null,
      serverAssignor: null,
      classic: { sessionTimeoutMs: member.sessionTimeoutMs, protocols: member.protocols },
    })
  }
  // After the members' records come those for the group's epoch, the target assignment, and each member's current assignment.
  const uncomputedTopicsHash = 0n
  draft.emit({ kind: 'consumer-epoch', groupId, epoch: generationId, metadataHash: uncomputedTopicsHash })
  for (const { member, partitions } of members) {
    const target: TargetAssignment = new Map(partitions.map(({ topicId, partitions: ids }) => [topicId, new Set(ids)]))
    draft.emit({ kind: 'consumer-target', groupId, memberId: member.memberId, target })
  }
  draft.emit({ kind: 'consumer-target-epoch', groupId, epoch: generationId, timestampMs: nowMs })
  for (const { member, partitions } of members) {
    // Maps topic id → partition → the epoch in which it was assigned.
    const assigned: Owned = new Map(
      partitions.map(({ topicId, partitions: ids }) => [topicId, new Map(ids.map(id => [id, generationId]))]),
    )
    const currentAssignment = {
      epoch: generationId,
      previousEpoch: generationId,
      state: 'stable',
      assigned,
      pendingRevocation: new Map(),
    } as const
    draft.putProgress(member.memberId, currentAssignment)
    draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  }
  return draft
}

interface ConvertedMember {
  readonly member: ClassicMember
  readonly subscription: NonNullable<ReturnType<typeof decodeClassicSubscription>>
  readonly partitions: readonly TopicIdPartitions[]
}

function convertMember(group: ClassicGroup, member: ClassicMember, { metadata }: GroupContext): ConvertedMember | undefined {
  const protocol = member.protocols.find(({ name }) => name === group.protocolName) ?? member.protocols[0]
  const subscription = protocol && decodeClassicSubscription(protocol.metadata)
  const partitions = partitionsInAssignment(member.assignment, metadata)
  return subscription === undefined || partitions === undefined ? undefined : { member, subscription, partitions }
}

/** Ends the classic group: waiting members are asked to join again, and its timers stop. */
function endClassicGroup(group: ClassicGroup, nowMs: number): Pick<GroupDecision, 'facts' | 'replies' | 'timers'> {
  const draft = new ClassicDraft(group, nowMs)
  // A ticket stands for a JoinGroup or SyncGroup request that is still waiting for its response.
  for (const { joinTicket, memberId, syncTicket } of group.members.values()) {
    draft.cancelSession(memberId)
    if (joinTicket !== undefined) draft.reply(joinTicket, joinRefusal('REBALANCE_IN_PROGRESS', memberId))
    if (syncTicket !== undefined) draft.reply(syncTicket, syncRefusal('REBALANCE_IN_PROGRESS'))
  }
  // Pending members have received a member id, but have not joined with it yet.
  for (const memberId of group.pendingMembers) draft.cancelSession(memberId)
  draft.cancel('join')
  draft.cancel('sync')
  const writesTombstone = true
  draft.remove(writesTombstone)
  return draft.decision()
}
