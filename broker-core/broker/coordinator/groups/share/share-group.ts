// The state of a share group (KIP-932) in the group coordinator, and how it changes. A "fact" is one change, which is stored as a record in
// `__consumer_offsets`, and replayed when a coordinator loads the group. "Soft state" is kept only in memory.
import { noTarget, type TargetAssignment } from '../common/members.ts'
import { withEntry } from '../common/with-entry.ts'

export interface ShareSubscription {
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopics: readonly string[]
}

/** A member's current assignment and epoch. Nothing has to be revoked first, so it reaches its target assignment in one step (SH-01). */
export interface ShareProgress {
  readonly epoch: number
  /** Also accepted, in case the response with the new epoch was lost. */
  readonly previousEpoch: number
  readonly assigned: TargetAssignment
}

export interface ShareMember extends ShareSubscription, ShareProgress {
  readonly memberId: string
}

/** The name and some partitions of each topic, by topic id. */
export type NamedPartitions = ReadonlyMap<string, { readonly name: string; readonly partitions: ReadonlySet<number> }>

/**
 * The partitions for which the share coordinators store this group's state (Kafka's ShareGroupStatePartitionMetadata). A partition is
 * listed as initializing or deleting before the request is sent to its coordinator (SH-10).
 */
export interface StateLedger {
  readonly initializing: NamedPartitions
  readonly initialized: NamedPartitions
  /** Topic names by topic id. */
  readonly deleting: ReadonlyMap<string, string>
}

/** A share group as an immutable value. */
export interface ShareGroup {
  readonly type: 'share'
  readonly groupId: string
  /** The group epoch. Share partitions that are initialized during this epoch get it as their state epoch. */
  readonly epoch: number
  /** Hash of the partitions that could be assigned in this epoch. */
  readonly metadataHash: bigint
  /** The group epoch for which the target assignment was computed, and when that happened. */
  readonly targetEpoch: number
  readonly targetSinceMs: number
  /** In order of joining. */
  readonly members: ReadonlyMap<string, ShareMember>
  /** The target assignment of each member, by member id. */
  readonly targets: ReadonlyMap<string, TargetAssignment>
  readonly ledger: StateLedger
  /** Soft state: since when the group has been waiting for the share coordinators. */
  readonly stateWorkSinceMs: number | undefined
}

/** Changes of a share group, one for each of Kafka's records; undefined stands for the tombstone. */
export type ShareFact = { readonly groupId: string } & (
  | { readonly kind: 'share-epoch'; readonly epoch: number | undefined; readonly metadataHash: bigint }
  | { readonly kind: 'share-member'; readonly memberId: string; readonly subscription: ShareSubscription | undefined }
  | { readonly kind: 'share-target-epoch'; readonly epoch: number | undefined; readonly timestampMs: number }
  | { readonly kind: 'share-target'; readonly memberId: string; readonly target: TargetAssignment | undefined }
  | { readonly kind: 'share-current'; readonly memberId: string; readonly progress: ShareProgress | undefined }
  | { readonly kind: 'share-ledger'; readonly ledger: StateLedger | undefined }
  /** Soft state. */
  | { readonly kind: 'share-waiting'; readonly sinceMs: number | undefined }
)

export const isShareFact = (fact: { readonly kind: string }): fact is ShareFact => fact.kind.startsWith('share-')

/** The default epoch. Kafka writes no record for it, so a group that only has offsets is stored as nothing but its ledger. */
const firstEpoch = 1
const emptyLedger: StateLedger = { initializing: new Map(), initialized: new Map(), deleting: new Map() }
const noProgress: ShareProgress = { epoch: 0, previousEpoch: -1, assigned: noTarget }
const unknownSubscription: ShareSubscription = { rackId: null, clientId: '', clientHost: '', subscribedTopics: [] }

export const emptyShareGroup = (groupId: string): ShareGroup => ({
  type: 'share',
  groupId,
  epoch: firstEpoch,
  metadataHash: 0n,
  targetEpoch: firstEpoch,
  targetSinceMs: 0,
  members: new Map(),
  targets: new Map(),
  ledger: emptyLedger,
  stateWorkSinceMs: undefined,
})

export const shareGroupState = (group: ShareGroup): 'Empty' | 'Stable' => (group.members.size === 0 ? 'Empty' : 'Stable')

/**
 * Returns the group after applying a fact, or undefined if it does not exist then. This must never fail: after compaction, records may
 * come in any order, and a tombstone may refer to something that is missing. A tombstone never creates a group.
 */
export function evolveShareGroup(existing: ShareGroup | undefined, fact: ShareFact): ShareGroup | undefined {
  const group = existing ?? emptyShareGroup(fact.groupId)
  switch (fact.kind) {
    case 'share-epoch':
      return fact.epoch === undefined ? undefined : { ...group, epoch: fact.epoch, metadataHash: fact.metadataHash }
    case 'share-target-epoch':
      if (fact.epoch === undefined && existing === undefined) return undefined
      return { ...group, targetEpoch: fact.epoch ?? firstEpoch, targetSinceMs: fact.timestampMs }
    case 'share-target':
      if (fact.target === undefined && existing === undefined) return undefined
      return { ...group, targets: withEntry(group.targets, fact.memberId, fact.target) }
    case 'share-ledger':
      if (fact.ledger === undefined && existing === undefined) return undefined
      return { ...group, ledger: fact.ledger ?? emptyLedger }
    case 'share-waiting':
      return existing && { ...existing, stateWorkSinceMs: fact.sinceMs }
    case 'share-member':
      if (fact.subscription !== undefined) return withMember(group, fact.memberId, fact.subscription)
      return existing && { ...existing, members: withEntry(existing.members, fact.memberId, undefined) }
    case 'share-current':
      if (fact.progress === undefined && !group.members.has(fact.memberId)) return existing
      return withMember(group, fact.memberId, fact.progress ?? noProgress)
  }
}

/** A member's subscription and its assignment are separate records, and either may come first. The missing one gets defaults. */
function withMember(group: ShareGroup, memberId: string, part: ShareSubscription | ShareProgress): ShareGroup {
  const member = { ...unknownSubscription, ...noProgress, ...group.members.get(memberId), ...part, memberId }
  return { ...group, members: withEntry(group.members, memberId, member) }
}

/** Removes a member. The tombstones are in the order that Kafka requires when it loads them. */
export const shareMemberTombstones = (groupId: string, memberId: string): ShareFact[] => [
  { kind: 'share-current', groupId, memberId, progress: undefined },
  { kind: 'share-target', groupId, memberId, target: undefined },
  { kind: 'share-member', groupId, memberId, subscription: undefined },
]

/** Removes a group without members. */
export const shareGroupTombstones = (groupId: string): ShareFact[] => [
  { kind: 'share-target-epoch', groupId, epoch: undefined, timestampMs: 0 },
  { kind: 'share-ledger', groupId, ledger: undefined },
  { kind: 'share-epoch', groupId, epoch: undefined, metadataHash: 0n },
]
