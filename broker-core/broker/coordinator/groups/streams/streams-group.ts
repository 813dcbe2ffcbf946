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

/** A member's assignment is keyed by `taskKey` instead of by topic id. */
export interface StreamsMember extends StreamsMemberMetadata, MemberProgress, ReportedOffsets {
  readonly memberId: string
}

/** State that is not stored, and is therefore lost when the coordinator moves. */
interface SoftState {
  /** The topology with the partition counts of the metadata version `checkedMetadataVersion`. */
  readonly resolved: ResolvedTopology | undefined
  readonly checkedMetadataVersion: number
  /** STR-06: when a member joined the empty group, until the first assignment. */
  readonly initialDelaySinceMs: number | undefined
  /** STR-09: the member that requested the shutdown of the application. */
  readonly shutdownMemberId: string | undefined
  /** STR-08: changes whenever the partitions of an endpoint do. */
  readonly endpointEpoch: number
  /** STR-11: a description was too large, so only a member that joins is asked for another. */
  readonly isDescriptionRejected: boolean
}

/** A streams group (KIP-1071) as an immutable value. */
export interface StreamsGroup extends StreamsMetadata, SoftState {
  readonly type: 'streams'
  readonly groupId: string
  /** When the epoch last changed. An empty group has been empty since then (GRP-18). */
  readonly epochSinceMs: number
  readonly targetEpoch: number
  readonly targetSinceMs: number
  readonly topology: Topology | undefined
  /** STR-11: the encoded description of the topology. */
  readonly description: Uint8Array | undefined
  /** In order of joining. */
  readonly members: ReadonlyMap<string, StreamsMember>
  readonly targets: ReadonlyMap<string, TargetAssignment>
}

/** One fact for each of Kafka's records; undefined stands for the tombstone. */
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

/** Both epochs start at 1, because member epoch 0 means joining, and a member must get past it even before the first assignment. */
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

export const findInstance = ({ members }: StreamsGroup, instanceId: string | null): StreamsMember | undefined =>
  instanceId === null ? undefined : [...members.values()].find(member => member.instanceId === instanceId)

/** After compaction, any value can be the group's first record. A tombstone never creates the group. */
export function evolveStreamsGroup(present: StreamsGroup | undefined, fact: StreamsFact): StreamsGroup | undefined {
  const group = present ?? emptyStreamsGroup(fact.groupId)
  switch (fact.kind) {
    case 'streams-epoch':
      return fact.metadata && { ...group, ...fact.metadata, epochSinceMs: fact.timestampMs }
    case 'streams-target-epoch':
      return fact.epoch === undefined ? present : { ...group, targetEpoch: fact.epoch, targetSinceMs: fact.timestampMs }
    case 'streams-topology':
      return fact.topology === undefined ? present : { ...group, topology: fact.topology, description: fact.description }
    case 'streams-target':
      if (fact.target === undefined && present === undefined) return undefined
      return { ...group, targets: withEntry(group.targets, fact.memberId, fact.target) }
    case 'streams-member':
      return fact.member === undefined && present === undefined ? undefined : withMember(group, fact.memberId, fact.member)
    case 'streams-current':
      if (fact.progress === undefined && !group.members.has(fact.memberId)) return present
      return withMember(group, fact.memberId, fact.progress ?? initialProgress)
    case 'streams-offsets':
      return withMember(group, fact.memberId, fact.offsets)
    case 'streams-soft':
      return { ...group, ...fact.change }
  }
}

const newMember = (memberId: string): StreamsMember => ({
  ...streamsGroupMemberMetadataRecord.valueBody.zero,
  ...initialProgress,
  memberId,
  taskOffsets: [],
  taskEndOffsets: [],
})

/** Applies `change` to a member, or removes the member if `change` is undefined. */
function withMember(group: StreamsGroup, memberId: string, change: Partial<StreamsMember> | undefined): StreamsGroup {
  const before = group.members.get(memberId)
  const after = change && { ...(before ?? newMember(memberId)), ...change }
  const members = withEntry(group.members, memberId, after)
  return {
    ...group,
    members,
    endpointEpoch: group.endpointEpoch + (hasSameEndpointPartitions(before, after) ? 0 : 1),
    shutdownMemberId: members.size === 0 ? undefined : group.shutdownMemberId,
  }
}

function hasSameEndpointPartitions(before: StreamsMember | undefined, after: StreamsMember | undefined): boolean {
  if (!before?.userEndpoint || !after?.userEndpoint) return !before?.userEndpoint && !after?.userEndpoint
  const { host, port } = before.userEndpoint
  return (
    host === after.userEndpoint.host && port === after.userEndpoint.port && haveSamePartitions(before.assigned, after.assigned)
  )
}

/** GRP-17: for a group without members, in Kafka's order. */
export const streamsGroupTombstones = (groupId: string): StreamsFact[] => [
  { kind: 'streams-target-epoch', groupId, epoch: undefined, timestampMs: 0 },
  { kind: 'streams-epoch', groupId, metadata: undefined, timestampMs: 0 },
  { kind: 'streams-topology', groupId, topology: undefined },
]
