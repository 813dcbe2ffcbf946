import { noTarget, type TargetAssignment } from '../common/members.ts'
import { withEntry } from '../common/with-entry.ts'

export interface ShareSubscription {
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopics: readonly string[]
}

/** Nothing has to be revoked first, so a member reaches its target in one step (SH-01). */
export interface ShareProgress {
  readonly epoch: number
  /** Also accepted, in case the response with the new epoch was lost. */
  readonly previousEpoch: number
  readonly assigned: TargetAssignment
}

export interface ShareMember extends ShareSubscription, ShareProgress {
  readonly memberId: string
}

/** By topic id. */
export type NamedPartitions = ReadonlyMap<string, { readonly name: string; readonly partitions: ReadonlySet<number> }>

/** SH-10: what the share coordinators store for the group. Each change is noted here before they are asked for it. */
export interface StateLedger {
  readonly initializing: NamedPartitions
  readonly initialized: NamedPartitions
  /** Names by topic id. */
  readonly deleting: ReadonlyMap<string, string>
}

/** A share group (KIP-932) as an immutable value. */
export interface ShareGroup {
  readonly type: 'share'
  readonly groupId: string
  /** Also the state epoch of the share partitions that are initialized in it. */
  readonly epoch: number
  /** Hash of the partitions that could be assigned in this epoch. */
  readonly metadataHash: bigint
  readonly targetEpoch: number
  readonly targetSinceMs: number
  /** In order of joining. */
  readonly members: ReadonlyMap<string, ShareMember>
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

/** Kafka does not store it: a group that only has offsets consists of its ledger. */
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
 * The group after a fact; undefined when it does not exist. It must never fail, because compaction may leave records in any
 * order, and tombstones of missing ones.
 */
export function evolveShareGroup(present: ShareGroup | undefined, fact: ShareFact): ShareGroup | undefined {
  const group = present ?? emptyShareGroup(fact.groupId)
  switch (fact.kind) {
    case 'share-epoch':
      return fact.epoch === undefined ? undefined : { ...group, epoch: fact.epoch, metadataHash: fact.metadataHash }
    case 'share-target-epoch':
      return (fact.epoch ?? present) === undefined
        ? undefined
        : { ...group, targetEpoch: fact.epoch ?? firstEpoch, targetSinceMs: fact.timestampMs }
    case 'share-target':
      return (fact.target ?? present) && { ...group, targets: withEntry(group.targets, fact.memberId, fact.target) }
    case 'share-ledger':
      return (fact.ledger ?? present) && { ...group, ledger: fact.ledger ?? emptyLedger }
    case 'share-waiting':
      return present && { ...present, stateWorkSinceMs: fact.sinceMs }
    case 'share-member':
      if (fact.subscription !== undefined) return withMember(group, fact.memberId, fact.subscription)
      return present && { ...present, members: withEntry(present.members, fact.memberId, undefined) }
    case 'share-current':
      if (fact.progress === undefined && !group.members.has(fact.memberId)) return present
      return withMember(group, fact.memberId, fact.progress ?? noProgress)
  }
}

function withMember(group: ShareGroup, memberId: string, part: ShareSubscription | ShareProgress): ShareGroup {
  const member = { ...unknownSubscription, ...noProgress, ...group.members.get(memberId), ...part, memberId }
  return { ...group, members: withEntry(group.members, memberId, member) }
}

/** In the order that Kafka requires when it loads them. */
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
