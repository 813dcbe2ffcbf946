// The state of a consumer group (KIP-848), and `evolveConsumerGroup`, which applies one change to it. Changes are called facts, as in
// event sourcing, and most of them correspond to one record in `__consumer_offsets`.
// A rebalance has three stages. The group's *epoch* increases when its members or their topics change. A *target* assignment is then
// computed for that epoch. Finally each member moves towards its target, and its *progress* is the epoch and the partitions it has so far.

import { initialProgress, type MemberProgress, type TargetAssignment } from '../common/members.ts'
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
  /** Null or empty if the member subscribes to no regular expression. */
  readonly subscribedRegex: string | null
  readonly serverAssignor: string | null
  /** Null unless the member still uses the classic protocol, as during a rolling migration (CG-11). */
  readonly classic: { readonly sessionTimeoutMs: number; readonly protocols: readonly ClassicProtocol[] } | null
}

export interface ConsumerMember extends MemberMetadata, MemberProgress {
  readonly memberId: string
}

/** The topics that a subscribed regular expression matched at `timestampMs`. */
interface ResolvedRegex {
  readonly topics: readonly string[]
  /** Increases each time a new result is stored. */
  readonly version: number
  readonly timestampMs: number
}

/** A group of the consumer protocol (KIP-848) as an immutable value. */
export interface ConsumerGroup {
  readonly type: 'consumer'
  readonly groupId: string
  readonly epoch: number
  /** A hash of the subscribed topics' metadata when the epoch began. A different hash starts a new epoch. */
  readonly metadataHash: bigint
  /** Not persisted: the broker counts the changes of topics, and this is the count when the hash was last checked. -1 if it never was. */
  readonly checkedMetadataVersion: number
  /** The group epoch for which the target assignment was computed. */
  readonly targetEpoch: number
  /** When the target assignment was computed. For an empty group, when its last member left, which starts offset retention (OFF-05). */
  readonly targetSinceMs: number
  /** Not persisted: classic members that are removed unless they send their next JoinGroup or SyncGroup in time. */
  readonly membersWithRejoinTimer: ReadonlySet<string>
  /** Not persisted: members that have not yet reported their latest assignment as owned (CG-08). */
  readonly unconfirmedMembers: ReadonlySet<string>
  /** In order of joining. */
  readonly members: ReadonlyMap<string, ConsumerMember>
  /** Member ids by instance id. */
  readonly staticMembers: ReadonlyMap<string, string>
  /** The target assignment, by member id. */
  readonly targets: ReadonlyMap<string, TargetAssignment>
  /** The matching topics of each subscribed regular expression. */
  readonly regexes: ReadonlyMap<string, ResolvedRegex>
}

interface GroupKey {
  readonly groupId: string
}

interface MemberKey extends GroupKey {
  readonly memberId: string
}

/** The first six kinds are Kafka's record types, and an undefined value in one of them is a tombstone. */
export type ConsumerFact =
  | (GroupKey & { readonly kind: 'consumer-epoch'; readonly epoch: number | undefined; readonly metadataHash: bigint })
  | (MemberKey & { readonly kind: 'consumer-member'; readonly member: MemberMetadata | undefined })
  | (GroupKey & { readonly kind: 'consumer-target-epoch'; readonly epoch: number | undefined; readonly timestampMs: number })
  | (MemberKey & { readonly kind: 'consumer-target'; readonly target: TargetAssignment | undefined })
  | (MemberKey & { readonly kind: 'consumer-current'; readonly progress: MemberProgress | undefined })
  | (GroupKey & { readonly kind: 'consumer-regex'; readonly regex: string; readonly resolved: ResolvedRegex | undefined })
  /** Not persisted: adds the member to `membersWithRejoinTimer`, or removes it. */
  | (MemberKey & { readonly kind: 'consumer-rejoin-timer'; readonly isRunning: boolean })
  /** Not persisted: adds the member to `unconfirmedMembers`, or removes it. */
  | (MemberKey & { readonly kind: 'consumer-unconfirmed'; readonly isUnconfirmed: boolean })
  /** Not persisted: sets `checkedMetadataVersion`. */
  | (GroupKey & { readonly kind: 'consumer-metadata-checked'; readonly version: number })

export const emptyConsumerGroup = (groupId: string): ConsumerGroup => ({
  type: 'consumer',
  groupId,
  epoch: 0,
  metadataHash: 0n,
  checkedMetadataVersion: -1,
  targetEpoch: 0,
  targetSinceMs: 0,
  membersWithRejoinTimer: new Set(),
  unconfirmedMembers: new Set(),
  members: new Map(),
  staticMembers: new Map(),
  targets: new Map(),
  regexes: new Map(),
})

/**
 * Returns the group after a fact, or undefined if the group does not exist afterwards. It must never fail: after compaction, a
 * member's records may come in any order, and there may be tombstones for members or groups that do not exist.
 */
export function evolveConsumerGroup(existingGroup: ConsumerGroup | undefined, fact: ConsumerFact): ConsumerGroup | undefined {
  if (existingGroup === undefined && !createsGroup(fact)) return undefined
  const group = existingGroup ?? emptyConsumerGroup(fact.groupId)
  switch (fact.kind) {
    case 'consumer-epoch':
      return fact.epoch === undefined ? undefined : { ...group, epoch: fact.epoch, metadataHash: fact.metadataHash }
    case 'consumer-metadata-checked':
      return { ...group, checkedMetadataVersion: fact.version }
    case 'consumer-rejoin-timer':
      return withRejoinTimerFlag(group, fact.memberId, fact.isRunning)
    case 'consumer-unconfirmed':
      return withUnconfirmedFlag(group, fact.memberId, fact.isUnconfirmed)
    case 'consumer-target-epoch':
      return { ...group, targetEpoch: fact.epoch ?? 0, targetSinceMs: fact.timestampMs }
    case 'consumer-target':
      return { ...group, targets: withEntry(group.targets, fact.memberId, fact.target) }
    case 'consumer-regex':
      return { ...group, regexes: withEntry(group.regexes, fact.regex, fact.resolved) }
    case 'consumer-member':
      return fact.member === undefined ? withoutMember(group, fact.memberId) : withMember(group, fact.memberId, fact.member)
    case 'consumer-current':
      return withProgress(group, fact.memberId, fact.progress)
  }
}

/** Any record with a value creates the group if it is missing. A tombstone does not, nor does a member's in-memory flag. */
function createsGroup(fact: ConsumerFact): boolean {
  switch (fact.kind) {
    case 'consumer-epoch':
    case 'consumer-target-epoch':
      return fact.epoch !== undefined
    case 'consumer-target':
      return fact.target !== undefined
    case 'consumer-regex':
      return fact.resolved !== undefined
    case 'consumer-member':
      return fact.member !== undefined
    case 'consumer-current':
      return fact.progress !== undefined
    case 'consumer-metadata-checked':
      return true
    case 'consumer-rejoin-timer':
    case 'consumer-unconfirmed':
      return false
  }
}

function withRejoinTimerFlag(group: ConsumerGroup, memberId: string, isRunning: boolean): ConsumerGroup {
  const memberIds = group.membersWithRejoinTimer
  const wasRunning = memberIds.has(memberId)
  if (wasRunning === isRunning) return group
  return { ...group, membersWithRejoinTimer: isRunning ? withId(memberIds, memberId) : withoutId(memberIds, memberId) }
}

function withUnconfirmedFlag(group: ConsumerGroup, memberId: string, isUnconfirmed: boolean): ConsumerGroup {
  const memberIds = group.unconfirmedMembers
  return { ...group, unconfirmedMembers: isUnconfirmed ? withId(memberIds, memberId) : withoutId(memberIds, memberId) }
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

/** A tombstone resets the progress of an existing member. Only the tombstone of its metadata removes the member. */
function withProgress(group: ConsumerGroup, memberId: string, progress: MemberProgress | undefined): ConsumerGroup {
  const member = group.members.get(memberId)
  if (progress === undefined) return member === undefined ? group : withMember(group, memberId, { ...member, ...initialProgress })
  return withMember(group, memberId, { ...(member ?? unknownMetadata), ...progress })
}

/** Adds or updates a member. If `memberFields` has no progress, the member keeps the progress that it has. */
function withMember(
  group: ConsumerGroup,
  memberId: string,
  memberFields: MemberMetadata & Partial<MemberProgress>,
): ConsumerGroup {
  const previousMember = group.members.get(memberId)
  const member: ConsumerMember = { ...initialProgress, ...previousMember, ...memberFields, memberId }
  const { instanceId } = member
  // CG-09: a member can rejoin with another instance id, which releases its previous one.
  const hasOtherInstanceId = previousMember !== undefined && previousMember.instanceId !== instanceId
  let staticMembers = hasOtherInstanceId ? withoutInstance(group, previousMember) : group.staticMembers
  const takesInstanceId = instanceId !== null && staticMembers.get(instanceId) !== memberId
  if (takesInstanceId) staticMembers = withEntry(staticMembers, instanceId, memberId)
  return { ...group, members: new Map(group.members).set(memberId, member), staticMembers }
}

function withoutMember(group: ConsumerGroup, memberId: string): ConsumerGroup {
  const member = group.members.get(memberId)
  if (member === undefined) return group
  return {
    ...group,
    membersWithRejoinTimer: withoutId(group.membersWithRejoinTimer, memberId),
    unconfirmedMembers: withoutId(group.unconfirmedMembers, memberId),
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

const withId = (ids: ReadonlySet<string>, id: string): ReadonlySet<string> => new Set(ids).add(id)

function withoutId(ids: ReadonlySet<string>, id: string): ReadonlySet<string> {
  const remainingIds = new Set(ids)
  remainingIds.delete(id)
  return remainingIds
}

/** Returns the topics that any member subscribes to. */
export function subscribedTopicsIn(group: ConsumerGroup): ReadonlySet<string> {
  const topics = new Set<string>()
  for (const member of group.members.values()) for (const topic of topicsOfMember(group, member)) topics.add(topic)
  return topics
}

/** Returns the topics that the member subscribes to by name, or through a resolved regular expression. */
export function topicsOfMember(
  group: ConsumerGroup,
  member: Pick<MemberMetadata, 'subscribedTopics' | 'subscribedRegex'>,
): ReadonlySet<string> {
  const topics = new Set(member.subscribedTopics)
  const resolved = member.subscribedRegex === null ? undefined : group.regexes.get(member.subscribedRegex)
  for (const topic of resolved?.topics ?? []) topics.add(topic)
  return topics
}

/** Topic id → partition → member id. */
type PartitionOwners = Map<string, Map<number, string>>

/** A group's map of members is replaced whenever a member changes, so it can be the cache key. */
const ownersCache = new WeakMap<ConsumerGroup['members'], PartitionOwners>()

/** CG-05: the member that has a partition or still has to give it up; undefined when the partition is free. */
export function findPartitionOwner(group: ConsumerGroup, topicId: string, partition: number): string | undefined {
  let owners = ownersCache.get(group.members)
  if (owners === undefined) {
    owners = computeOwners(group)
    ownersCache.set(group.members, owners)
  }
  return owners.get(topicId)?.get(partition)
}

function computeOwners(group: ConsumerGroup): PartitionOwners {
  const owners: PartitionOwners = new Map()
  for (const { memberId, assigned, pendingRevocation } of group.members.values()) {
    for (const [topicId, partitions] of [...assigned, ...pendingRevocation]) {
      const ownerByPartition = owners.get(topicId) ?? new Map<number, string>()
      for (const partition of partitions.keys()) ownerByPartition.set(partition, memberId)
      owners.set(topicId, ownerByPartition)
    }
  }
  return owners
}
