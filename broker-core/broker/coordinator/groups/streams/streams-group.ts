// The coordinator's state of a Kafka Streams group (KIP-1071), and how it changes. Each change is a "fact". Most facts correspond to a
// record in `__consumer_offsets`, so replaying that topic rebuilds the group. "Soft" state is kept only in memory.
import type { RecordValueOf } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import {
  streamsGroupMemberMetadataRecord,
  streamsGroupMetadataRecord,
} from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import {
  computeAssignmentState,
  type AssignmentState,
  initialProgress,
  type MemberProgress,
  type TargetAssignment,
} from '../common/members.ts'
import { haveSamePartitions } from '../common/reconcile.ts'
import { withEntry } from '../common/with-entry.ts'
import type { StreamsHeartbeat } from './commands.ts'
import type { ResolvedTopology, Topology } from './topology.ts'

export type StreamsMetadata = RecordValueOf<typeof streamsGroupMetadataRecord>
export type StreamsMemberMetadata = RecordValueOf<typeof streamsGroupMemberMetadataRecord>
export type TaskOffsets = NonNullable<StreamsHeartbeat['taskOffsets']>

/** Soft state: the changelog offsets that a member last reported for its tasks, and for the state on its disk. */
interface ReportedOffsets {
  readonly taskOffsets: TaskOffsets
  readonly taskEndOffsets: TaskOffsets
}

/** Unlike a consumer's, a member's assignment is not keyed by topic id, but by task role and subtopology, such as `activeTasks:0`. */
export interface StreamsMember extends StreamsMemberMetadata, MemberProgress, ReportedOffsets {
  readonly memberId: string
}

/** State that is not stored, and is therefore lost when the coordinator moves. */
interface SoftState {
  /** The topology with the partition counts of its topics, as of version `checkedMetadataVersion` of the cluster metadata. */
  readonly resolved: ResolvedTopology | undefined
  readonly checkedMetadataVersion: number
  /** STR-06: when the first member joined the empty group. Set only while the first assignment is being delayed. */
  readonly initialDelaySinceMs: number | undefined
  /** STR-09: the member that requested the shutdown of the application. */
  readonly shutdownMemberId: string | undefined
  /** STR-08: increases whenever a member's endpoint (for interactive queries), or the partitions behind it, change. */
  readonly endpointEpoch: number
  /** STR-11: set if a member's description of the topology was too large. Only joining members are then asked for another one. */
  readonly isDescriptionRejected: boolean
}

/** A streams group (KIP-1071) as an immutable value. */
export interface StreamsGroup extends StreamsMetadata, SoftState {
  readonly type: 'streams'
  readonly groupId: string
  /** When the epoch last changed. An empty group has been empty since then (GRP-18). */
  readonly epochSinceMs: number
  /** The epoch of the target assignment, and when it was computed. */
  readonly targetEpoch: number
  readonly targetSinceMs: number
  readonly topology: Topology | undefined
  /** STR-11: the encoded description of the topology. */
  readonly description: Uint8Array | undefined
  /** In order of joining. */
  readonly members: ReadonlyMap<string, StreamsMember>
  /** The target assignment, by member id. */
  readonly targets: ReadonlyMap<string, TargetAssignment>
}

/** One kind for each of Kafka's record types, where an undefined value means a tombstone. The last two kinds change soft state. */
export type StreamsFact = { readonly groupId: string } & (
  | { readonly kind: 'streams-epoch'; readonly metadata: StreamsMetadata | undefined; readonly timestampMs: number }
  | { readonly kind: 'streams-target-epoch'; readonly epoch: number | undefined; readonly timestampMs: number }
  | { readonly kind: 'streams-topology'; readonly topology: Topology | undefined; readonly description?: Uint8Array | undefined }
  | { readonly kind: 'streams-member'; readonly memberId: string; readonly member: StreamsMemberMetadata | undefined }
  | { readonly kind: 'streams-target'; readonly memberId: string; readonly target: TargetAssignment | undefined }
  | { readonly kind: 'streams-current'; readonly memberId: string; readonly progress: MemberProgress | undefined }
  | { readonly kind: 'streams-offsets'; readonly memberId: string; readonly offsets: ReportedOffsets }
  | { readonly kind: 'streams-soft'; readonly change: Partial<SoftState> }
)

export const isStreamsFact = (fact: { readonly kind: string }): fact is StreamsFact => fact.kind.startsWith('streams-')

/**
 * The group epoch and the target epoch start at 1. A member takes on the target epoch, and this may happen before the first assignment
 * has been computed. If that epoch were 0, the member's next heartbeat would be taken for another request to join.
 */
export const emptyStreamsGroup = (groupId: string): StreamsGroup => ({
  ...streamsGroupMetadataRecord.valueBody.zero,
  type: 'streams',
  groupId,
  epoch: 1,
  epochSinceMs: 0,
  targetEpoch: 1,
  targetSinceMs: 0,
  topology: undefined,
  description: undefined,
  members: new Map(),
  targets: new Map(),
  resolved: undefined,
  checkedMetadataVersion: -1,
  initialDelaySinceMs: undefined,
  shutdownMemberId: undefined,
  endpointEpoch: 0,
  isDescriptionRejected: false,
})

/** STR-05: a group with members is not ready until its topology has been validated. */
export const streamsGroupState = (group: StreamsGroup): AssignmentState | 'NotReady' =>
  group.members.size > 0 && group.validatedTopologyEpoch !== group.topology?.epoch ? 'NotReady' : computeAssignmentState(group)

/** Finds the static member with this `group.instance.id`. */
export const findInstance = ({ members }: StreamsGroup, instanceId: string | null): StreamsMember | undefined =>
  instanceId === null ? undefined : [...members.values()].find(member => member.instanceId === instanceId)

/**
 * Applies a fact, and returns the new group, or undefined if there is none. Any fact with a value creates a missing group, because
 * compaction can leave any record as the group's first. A tombstone never creates the group.
 */
export function evolveStreamsGroup(existingGroup: StreamsGroup | undefined, fact: StreamsFact): StreamsGroup | undefined {
  const isGroupMissing = existingGroup === undefined
  const group = existingGroup ?? emptyStreamsGroup(fact.groupId)
  switch (fact.kind) {
    case 'streams-epoch':
      // The tombstone of this record deletes the group.
      if (fact.metadata === undefined) return undefined
      return { ...group, ...fact.metadata, epochSinceMs: fact.timestampMs }
    case 'streams-target-epoch':
      return fact.epoch === undefined ? existingGroup : { ...group, targetEpoch: fact.epoch, targetSinceMs: fact.timestampMs }
    case 'streams-topology':
      return fact.topology === undefined ? existingGroup : { ...group, topology: fact.topology, description: fact.description }
    case 'streams-target':
      if (fact.target === undefined && isGroupMissing) return undefined
      return { ...group, targets: withEntry(group.targets, fact.memberId, fact.target) }
    case 'streams-member':
      if (fact.member === undefined && isGroupMissing) return undefined
      return withMember(group, fact.memberId, fact.member)
    case 'streams-current':
      // This record has a member's epoch and current assignment. Its tombstone resets them, but never creates the member.
      if (fact.progress === undefined && !group.members.has(fact.memberId)) return existingGroup
      return withMember(group, fact.memberId, fact.progress ?? initialProgress)
    case 'streams-offsets':
      return withMember(group, fact.memberId, fact.offsets)
    case 'streams-soft':
      return { ...group, ...fact.change }
  }
}

const createMember = (memberId: string): StreamsMember => ({
  ...streamsGroupMemberMetadataRecord.valueBody.zero,
  ...initialProgress,
  memberId,
  taskOffsets: [],
  taskEndOffsets: [],
})

/** Applies `change` to a member, or removes the member if `change` is undefined. */
function withMember(group: StreamsGroup, memberId: string, change: Partial<StreamsMember> | undefined): StreamsGroup {
  const before = group.members.get(memberId)
  const after = change && { ...(before ?? createMember(memberId)), ...change }
  const members = withEntry(group.members, memberId, after)
  return {
    ...group,
    members,
    endpointEpoch: group.endpointEpoch + (hasSameEndpointPartitions(before, after) ? 0 : 1),
    shutdownMemberId: members.size === 0 ? undefined : group.shutdownMemberId,
  }
}

/** True if the member has no endpoint before and after, or the same endpoint with the same partitions. */
function hasSameEndpointPartitions(before: StreamsMember | undefined, after: StreamsMember | undefined): boolean {
  if (!before?.userEndpoint) return !after?.userEndpoint
  if (!after?.userEndpoint) return false
  const { host, port } = before.userEndpoint
  const isSameEndpoint = host === after.userEndpoint.host && port === after.userEndpoint.port
  return isSameEndpoint && haveSamePartitions(before.assigned, after.assigned)
}

/** GRP-17: returns the tombstones that delete a group without members, in the order in which Kafka writes them. */
export const streamsGroupTombstones = (groupId: string): StreamsFact[] => [
  { kind: 'streams-target-epoch', groupId, epoch: undefined, timestampMs: 0 },
  { kind: 'streams-epoch', groupId, metadata: undefined, timestampMs: 0 },
  { kind: 'streams-topology', groupId, topology: undefined },
]
