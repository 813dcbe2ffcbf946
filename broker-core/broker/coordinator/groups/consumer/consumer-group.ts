// The state of a consumer group (KIP-848), and how it changes. A *fact* is one change, and usually corresponds to one record in
// `__consumer_offsets`. *Soft state* is kept only in memory, and is lost when the coordinator moves. Example: the fact `{ kind:
// 'consumer-member', memberId: 'a', member: undefined }` is the tombstone of member a, and `evolveConsumerGroup` returns the
// group without that member. Ids such as CG-11 refer to docs/rules.

import { freshProgress, type MemberProgress, type TargetAssignment } from '../common/members.ts'
import { withEntry } from '../common/with-entry.ts'
import type { ClassicProtocol } from '../classic/classic-group.ts'

/** The subscription and client details that a member has sent. */
export interface MemberMetadata {
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly subscribedTopics: readonly string[]
  /** Null or empty: none. */
  readonly subscribedRegex: string | null
  readonly serverAssignor: string | null
  /** For a member that uses the classic protocol (CG-11). */
  readonly classic: { readonly sessionTimeoutMs: number; readonly protocols: readonly ClassicProtocol[] } | null
}

export interface ConsumerMember extends MemberMetadata, MemberProgress {
  readonly memberId: string
}

interface ResolvedRegex {
  readonly topics: readonly string[]
  readonly version: number
  readonly timestampMs: number
}

/** A group of the consumer protocol (KIP-848) as an immutable value. */
export interface ConsumerGroup {
  readonly type: 'consumer'
  readonly groupId: string
  readonly epoch: number
  /** Hash of the subscribed topics' metadata for which the epoch was created. */
  readonly metadataHash: bigint
  /** Soft state: the metadata version that the hash was last compared with; -1 for never. */
  readonly seenVersion: number
  readonly targetEpoch: number
  /** When the target assignment was computed. For an empty group, when its last member left, which starts offset retention (OFF-05). */
  readonly targetSinceMs: number
  /** Soft state: classic members that were asked to join again, or have not synced yet. */
  readonly awaited: ReadonlySet<string>
  /** Soft state: members that have not confirmed the last change of their assignment (CG-08). */
  readonly unconfirmed: ReadonlySet<string>
  /** In order of joining. */
  readonly members: ReadonlyMap<string, ConsumerMember>
  /** Member ids by instance id. */
  readonly staticMembers: ReadonlyMap<string, string>
  readonly targets: ReadonlyMap<string, TargetAssignment>
  readonly regexes: ReadonlyMap<string, ResolvedRegex>
}

interface GroupKey {
  readonly groupId: string
}

interface MemberKey extends GroupKey {
  readonly memberId: string
}

/** Changes of a consumer group, one for each of Kafka's records; undefined stands for the tombstone. */
export type ConsumerFact =
  | (GroupKey & { readonly kind: 'consumer-epoch'; readonly epoch: number | undefined; readonly metadataHash: bigint })
  | (MemberKey & { readonly kind: 'consumer-member'; readonly member: MemberMetadata | undefined })
  | (GroupKey & { readonly kind: 'consumer-target-epoch'; readonly epoch: number | undefined; readonly timestampMs: number })
  | (MemberKey & { readonly kind: 'consumer-target'; readonly target: TargetAssignment | undefined })
  | (MemberKey & { readonly kind: 'consumer-current'; readonly progress: MemberProgress | undefined })
  | (GroupKey & { readonly kind: 'consumer-regex'; readonly regex: string; readonly resolved: ResolvedRegex | undefined })
  /** Soft state: a classic member was asked to join again, and has limited time. */
  | (MemberKey & { readonly kind: 'consumer-awaited'; readonly isAwaited: boolean })
  /** Soft state: a member was told of a change of its assignment, and has not reported it back yet. */
  | (MemberKey & { readonly kind: 'consumer-unconfirmed'; readonly isUnconfirmed: boolean })
  /** Soft state: the metadata that the group was last compared with. */
  | (GroupKey & { readonly kind: 'consumer-seen'; readonly version: number })

export const emptyConsumerGroup = (groupId: string): ConsumerGroup => ({
  type: 'consumer',
  groupId,
  epoch: 0,
  metadataHash: 0n,
  seenVersion: -1,
  targetEpoch: 0,
  targetSinceMs: 0,
  awaited: new Set(),
  unconfirmed: new Set(),
  members: new Map(),
  staticMembers: new Map(),
  targets: new Map(),
  regexes: new Map(),
})

/** Topics that members subscribe to by name, or through a resolved regular expression. */
export function subscribedTopicsIn(group: ConsumerGroup): ReadonlySet<string> {
  const topics = new Set<string>()
  for (const member of group.members.values()) for (const topic of topicsOfMember(group, member)) topics.add(topic)
  return topics
}

export function topicsOfMember(
  group: ConsumerGroup,
  member: Pick<MemberMetadata, 'subscribedTopics' | 'subscribedRegex'>,
): ReadonlySet<string> {
  const topics = new Set(member.subscribedTopics)
  const resolved = member.subscribedRegex === null ? undefined : group.regexes.get(member.subscribedRegex)
  for (const topic of resolved?.topics ?? []) topics.add(topic)
  return topics
}

/** The placeholder for a member whose assignment record is loaded before its metadata record. */
const unknownMetadata: MemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  rebalanceTimeoutMs: -1,
  subscribedTopics: [],
  subscribedRegex: null,
  serverAssignor: null,
  classic: null,
}

/**
 * Returns the group after a fact, or undefined if the group does not exist afterwards. It must never fail: after compaction, a
 * member's records may come in any order, and there may be tombstones for members or groups that do not exist.
 */
export function evolveConsumerGroup(existingGroup: ConsumerGroup | undefined, fact: ConsumerFact): ConsumerGroup | undefined {
  const group = existingGroup ?? emptyConsumerGroup(fact.groupId)
  switch (fact.kind) {
    case 'consumer-epoch':
      return fact.epoch === undefined ? undefined : { ...group, epoch: fact.epoch, metadataHash: fact.metadataHash }
    case 'consumer-seen':
      return { ...group, seenVersion: fact.version }
    case 'consumer-awaited':
      if (existingGroup === undefined || existingGroup.awaited.has(fact.memberId) === fact.isAwaited) return existingGroup
      return { ...existingGroup, awaited: withMemberId(existingGroup.awaited, fact.memberId, { isIncluded: fact.isAwaited }) }
    case 'consumer-unconfirmed':
      if (existingGroup === undefined) return undefined
      return {
        ...existingGroup,
        unconfirmed: withMemberId(existingGroup.unconfirmed, fact.memberId, { isIncluded: fact.isUnconfirmed }),
      }
    case 'consumer-target-epoch':
      if (fact.epoch === undefined && existingGroup === undefined) return undefined
      return { ...group, targetEpoch: fact.epoch ?? 0, targetSinceMs: fact.timestampMs }
    case 'consumer-target':
      if (fact.target === undefined && existingGroup === undefined) return undefined
      return { ...group, targets: withEntry(group.targets, fact.memberId, fact.target) }
    case 'consumer-regex':
      if (fact.resolved === undefined && existingGroup === undefined) return undefined
      return { ...group, regexes: withEntry(group.regexes, fact.regex, fact.resolved) }
    case 'consumer-member':
      return fact.member === undefined
        ? withoutMember(existingGroup, fact.memberId)
        : withMember(group, fact.memberId, fact.member)
    case 'consumer-current': {
      const member = existingGroup?.members.get(fact.memberId)
      if (fact.progress === undefined && member === undefined) return existingGroup
      const progress = fact.progress ?? freshProgress
      return withMember(group, fact.memberId, { ...unknownMetadata, ...member, ...progress })
    }
  }
}

function withMember(
  group: ConsumerGroup,
  memberId: string,
  memberFields: MemberMetadata & Partial<MemberProgress>,
): ConsumerGroup {
  const previousMember = group.members.get(memberId)
  const member: ConsumerMember = { ...freshProgress, ...previousMember, ...memberFields, memberId }
  // CG-09: a member can rejoin with another instance id.
  const { instanceId } = member
  let { staticMembers } = group
  if (previousMember !== undefined && previousMember.instanceId !== instanceId)
    staticMembers = withoutInstance(group, previousMember)
  if (instanceId !== null && staticMembers.get(instanceId) !== memberId)
    staticMembers = withEntry(staticMembers, instanceId, memberId)
  return { ...group, members: new Map(group.members).set(memberId, member), staticMembers }
}

function withoutMember(group: ConsumerGroup | undefined, memberId: string): ConsumerGroup | undefined {
  const member = group?.members.get(memberId)
  if (group === undefined || member === undefined) return group
  return {
    ...group,
    awaited: withMemberId(group.awaited, memberId, { isIncluded: false }),
    unconfirmed: withMemberId(group.unconfirmed, memberId, { isIncluded: false }),
    members: withEntry(group.members, memberId, undefined),
    staticMembers: withoutInstance(group, member),
  }
}

/** Returns the static members without this member's instance id, unless another member has taken that id over. */
function withoutInstance(
  { staticMembers }: ConsumerGroup,
  { instanceId, memberId }: ConsumerMember,
): ConsumerGroup['staticMembers'] {
  const isHolder = instanceId !== null && staticMembers.get(instanceId) === memberId
  return isHolder ? withEntry(staticMembers, instanceId, undefined) : staticMembers
}

/** Returns a copy of the set that includes or excludes `memberId`. */
function withMemberId(
  memberIds: ReadonlySet<string>,
  memberId: string,
  { isIncluded }: { readonly isIncluded: boolean },
): ReadonlySet<string> {
  const next = new Set(memberIds)
  if (isIncluded) next.add(memberId)
  else next.delete(memberId)
  return next
}

/** Topic id → partition → member id. A group's map of members is immutable, so it can be the cache key. */
const ownersCache = new WeakMap<ConsumerGroup['members'], ReadonlyMap<string, ReadonlyMap<number, string>>>()

/** CG-05: the member that has a partition or still has to give it up; undefined when the partition is free. */
export function findPartitionOwner(group: ConsumerGroup, topicId: string, partition: number): string | undefined {
  let owners = ownersCache.get(group.members)
  if (owners === undefined) {
    owners = computeOwners(group)
    ownersCache.set(group.members, owners)
  }
  return owners.get(topicId)?.get(partition)
}

function computeOwners(group: ConsumerGroup): ReadonlyMap<string, ReadonlyMap<number, string>> {
  const owners = new Map<string, Map<number, string>>()
  for (const { memberId, assigned, pendingRevocation } of group.members.values()) {
    for (const owned of [assigned, pendingRevocation]) {
      for (const [topicId, partitions] of owned) {
        let byPartition = owners.get(topicId)
        if (byPartition === undefined) {
          byPartition = new Map()
          owners.set(topicId, byPartition)
        }
        for (const partition of partitions.keys()) byPartition.set(partition, memberId)
      }
    }
  }
  return owners
}
