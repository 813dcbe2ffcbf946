// Stores what a request says about its sender in a consumer group (KIP-848). The request is a ConsumerGroupHeartbeat, or the JoinGroup of
// a member that still uses the classic protocol.
// The changes are made on a *draft*, a working copy of the group. `putMember` stores a member's subscription and client details, and
// `putProgress` stores its epoch and its current partitions.

import type { consumerProtocolSubscription } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import type { MessageOf } from '../../../../kafka/protocol/message.ts'
import type { JoinCommand } from '../commands.ts'
import { joinEpoch, type MemberProgress, noTarget, nothingOwned } from '../common/members.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import type { ConsumerMember, MemberMetadata } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'

interface MemberUpdate {
  /** True if the member is new or has changed an input of the assignor, so that the group needs a new assignment. */
  readonly hasNewSubscription: boolean
}

interface ClassicMemberUpdate extends MemberUpdate {
  /** The static member whose instance id the sender has taken over, if any. */
  readonly replacedMember: ConsumerMember | undefined
}

/** The state of a member that has just joined: it has epoch 0, and no partitions. */
const joiningProgress: MemberProgress = {
  epoch: joinEpoch,
  previousEpoch: joinEpoch,
  state: 'stable',
  assigned: nothingOwned,
  pendingRevocation: nothingOwned,
}

export function updateMemberFromHeartbeat(
  draft: ConsumerDraft,
  memberId: string,
  command: ConsumerHeartbeatCommand,
): MemberUpdate {
  if (command.memberEpoch === joinEpoch) {
    const isRejoining = draft.group.members.has(memberId)
    takeOverInstanceId(draft, memberId, command.instanceId)
    // A member that joins again with its old id has given up all partitions.
    if (isRejoining) draft.putProgress(memberId, joiningProgress)
  }
  // After a takeover, this has the metadata of the replaced member. So a static member that restarts unchanged causes no new assignment.
  const storedMember = draft.group.members.get(memberId)
  const metadata = mergeMetadata(storedMember, command)
  if (storedMember === undefined || !isSameMetadata(storedMember, metadata)) draft.putMember(memberId, metadata)
  return { hasNewSubscription: storedMember === undefined || !hasSameSubscription(storedMember, metadata) }
}

export function updateMemberFromJoinGroup(
  draft: ConsumerDraft,
  memberId: string,
  command: JoinCommand,
  subscription: MessageOf<typeof consumerProtocolSubscription>,
): ClassicMemberUpdate {
  const replacedMember = takeOverInstanceId(draft, memberId, command.groupInstanceId)
  const storedMember = draft.group.members.get(memberId)
  const metadata: MemberMetadata = {
    instanceId: command.groupInstanceId,
    rackId: subscription.rackId || null,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs,
    subscribedTopics: [...new Set(subscription.topics)].toSorted(),
    subscribedRegex: null,
    serverAssignor: null,
    classic: { sessionTimeoutMs: command.sessionTimeoutMs, protocols: command.protocols },
  }
  draft.putMember(memberId, metadata)
  if (storedMember === undefined) return { hasNewSubscription: true, replacedMember }
  // The classic protocol has no regex subscriptions. A member can only have a stored regex from its time on the consumer protocol.
  // It cannot name a server-side assignor either. Unlike in `hasSameSubscription`, losing that does not count as a change here.
  const hasNewRack = storedMember.rackId !== metadata.rackId
  const hasLostRegex = storedMember.subscribedRegex !== null
  const hasNewTopics = storedMember.subscribedTopics.join('\0') !== metadata.subscribedTopics.join('\0')
  return { hasNewSubscription: hasNewRack || hasLostRegex || hasNewTopics, replacedMember }
}

/**
 * CG-09, GRP-10: a static member that joins with a new member id replaces the member that holds its instance id, and gets that member's
 * current and target assignment. Returns the replaced member, or undefined if there is none.
 */
function takeOverInstanceId(draft: ConsumerDraft, memberId: string, instanceId: string | null): ConsumerMember | undefined {
  const holderId = instanceId === null ? undefined : draft.group.staticMembers.get(instanceId)
  if (holderId === undefined || holderId === memberId) return undefined
  const { groupId } = draft.group
  const holder = draft.member(holderId)
  const target = draft.group.targets.get(holderId) ?? noTarget
  draft.removeMember(holderId)
  // The new member id gets the holder's metadata, target assignment and current partitions. Only the epoch starts over.
  draft.putMember(memberId, holder)
  draft.emit({ kind: 'consumer-target', groupId, memberId, target })
  draft.putProgress(memberId, { ...joiningProgress, assigned: holder.assigned })
  return holder
}

/** A heartbeat omits the fields that have not changed, by sending null or -1. An empty regex ends a regex subscription. */
function mergeMetadata(storedMember: ConsumerMember | undefined, command: ConsumerHeartbeatCommand): MemberMetadata {
  return {
    instanceId: command.instanceId ?? storedMember?.instanceId ?? null,
    rackId: command.rackId ?? storedMember?.rackId ?? null,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs < 0 ? (storedMember?.rebalanceTimeoutMs ?? -1) : command.rebalanceTimeoutMs,
    subscribedTopics: [...new Set(command.subscribedTopicNames ?? storedMember?.subscribedTopics ?? [])].toSorted(),
    subscribedRegex: (command.subscribedTopicRegex ?? storedMember?.subscribedRegex) || null,
    serverAssignor: command.serverAssignor ?? storedMember?.serverAssignor ?? null,
    // Only a member that uses the classic protocol has a session timeout and protocols of its own.
    classic: null,
  }
}

const hasSameTopics = (left: readonly string[], right: readonly string[]): boolean =>
  left.length === right.length && left.every((topic, index) => topic === right[index])

const hasSameSubscription = (left: MemberMetadata, right: MemberMetadata): boolean =>
  hasSameTopics(left.subscribedTopics, right.subscribedTopics) &&
  left.subscribedRegex === right.subscribedRegex &&
  left.serverAssignor === right.serverAssignor &&
  left.rackId === right.rackId

const isSameMetadata = (left: MemberMetadata, right: MemberMetadata): boolean =>
  hasSameSubscription(left, right) &&
  left.instanceId === right.instanceId &&
  left.clientId === right.clientId &&
  left.clientHost === right.clientHost &&
  left.rebalanceTimeoutMs === right.rebalanceTimeoutMs &&
  left.classic === right.classic
