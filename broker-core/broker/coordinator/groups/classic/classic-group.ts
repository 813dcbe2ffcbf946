// The state of a group that uses the classic rebalance protocol (JoinGroup and SyncGroup), and the rules that read it. In this
// protocol, a "protocol" is an assignor, such as `range`, with the member's metadata for it.
import { assert } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { Ticket } from '../../runtime/machine.ts'

/** Kafka's names, as DescribeGroups and ListGroups show them. A group that does not exist is Dead. */
export type ClassicState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

/** The possible next states. A new group is Empty. */
const allowedTransitions: Readonly<Record<ClassicState, readonly ClassicState[]>> = {
  Empty: ['PreparingRebalance', 'Dead'],
  PreparingRebalance: ['CompletingRebalance', 'Empty', 'Dead'],
  CompletingRebalance: ['Stable', 'PreparingRebalance', 'Dead'],
  Stable: ['PreparingRebalance', 'Dead'],
  Dead: [],
}

export interface ClassicProtocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export interface JoinReply {
  readonly error: KafkaErrorName
  readonly generationId: number
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly leader: string
  readonly skipAssignment: boolean
  readonly memberId: string
  /** Only in the leader's response (GRP-04). */
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly metadata: Uint8Array
  }[]
}

export interface SyncReply {
  readonly error: KafkaErrorName
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignment: Uint8Array
}

export interface ClassicMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** In the order of the member's preference. After the group is loaded from the log, this has only the selected protocol. */
  readonly protocols: readonly ClassicProtocol[]
  readonly assignment: Uint8Array
  /** True until the member's first JoinGroup response, which starts its session. */
  readonly isNew: boolean
  /** Identifies the JoinGroup request while it is waiting for its response. */
  readonly joinTicket?: Ticket<JoinReply>
  /** Identifies the SyncGroup request while it is waiting for its response. */
  readonly syncTicket?: Ticket<SyncReply>
}

/**
 * A group of the classic protocol as an immutable value. Members, generation, protocol, leader and assignments are written to the log.
 * Waiting requests are kept only in memory, because members send them again to a new coordinator.
 */
export interface ClassicGroup {
  readonly type: 'classic'
  readonly groupId: string
  readonly state: ClassicState
  readonly stateSinceMs: number
  /** Null until the first member joins: the group only stores offsets. */
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly generationId: number
  readonly leaderId: string | null
  /** In order of joining. */
  readonly members: ReadonlyMap<string, ClassicMember>
  /** Instance id to member id (KIP-345). */
  readonly staticMembers: ReadonlyMap<string, string>
  /** Member ids that were assigned but not used yet (GRP-02). */
  readonly pendingMembers: ReadonlySet<string>
  /** Members that have not sent SyncGroup in this generation (GRP-07). */
  readonly pendingSync: ReadonlySet<string>
  /** True during the first rebalance of an empty group, which is delayed so that more members can join (GRP-01). */
  readonly isInitialRebalance: boolean
  /** True if a member has joined during the current delay of that first rebalance. The delay is then extended. */
  readonly memberJoinedWhileDelayed: boolean
  /** Topics of all members in the selected protocol; undefined when they are unknown (not the consumer protocol). */
  readonly subscribedTopics: ReadonlySet<string> | undefined
}

export function emptyClassicGroup(groupId: string, nowMs: number): ClassicGroup {
  return {
    type: 'classic',
    groupId,
    state: 'Empty',
    stateSinceMs: nowMs,
    protocolType: null,
    protocolName: null,
    generationId: 0,
    leaderId: null,
    members: new Map(),
    staticMembers: new Map(),
    pendingMembers: new Set(),
    pendingSync: new Set(),
    isInitialRebalance: false,
    memberJoinedWhileDelayed: false,
    subscribedTopics: undefined,
  }
}

/** Returns the group in a new state. */
export function movedTo(group: ClassicGroup, state: ClassicState, nowMs: number): ClassicGroup {
  assert(allowedTransitions[group.state].includes(state), `a classic group does not move from ${group.state} to ${state}`)
  return { ...group, state, stateSinceMs: nowMs }
}

/** Returns the error for a request from an unknown or fenced member, or undefined if the member belongs to the group (GRP-12). */
export function memberRefusal(
  group: ClassicGroup,
  identity: { readonly memberId: string; readonly groupInstanceId: string | null },
): KafkaErrorName | undefined {
  if (identity.groupInstanceId !== null) {
    const registeredMemberId = group.staticMembers.get(identity.groupInstanceId)
    if (registeredMemberId === undefined) return 'UNKNOWN_MEMBER_ID'
    if (registeredMemberId !== identity.memberId) return 'FENCED_INSTANCE_ID'
  }
  return group.members.has(identity.memberId) ? undefined : 'UNKNOWN_MEMBER_ID'
}

/** Returns the names of the protocols that every member supports. */
function findCommonProtocols(group: ClassicGroup): ReadonlySet<string> {
  let common: Set<string> | undefined
  for (const { protocols } of group.members.values()) {
    const supported = new Set(protocols.map(protocol => protocol.name))
    common = common === undefined ? supported : new Set([...common].filter(name => supported.has(name)))
  }
  return common ?? new Set()
}

/** GRP-05: whether a member with these protocols has one in common with all others. */
export function supportsProtocols(group: ClassicGroup, protocolType: string, protocols: readonly ClassicProtocol[]): boolean {
  if (protocolType === '' || protocols.length === 0) return false
  if (group.members.size === 0) return true
  if (group.protocolType !== protocolType) return false
  const members = [...group.members.values()]
  return protocols.some(({ name }) => members.every(member => member.protocols.some(own => own.name === name)))
}

/**
 * GRP-04: the protocol with most votes among those that all members support. Each member votes for the one that it prefers most.
 */
export function selectProtocol(group: ClassicGroup): string {
  const common = findCommonProtocols(group)
  const votes = new Map<string, number>()
  for (const { protocols } of group.members.values()) {
    const vote = protocols.find(({ name }) => common.has(name))
    assert(vote !== undefined, 'members were only let in with a protocol in common')
    votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1)
  }
  let winner: string | undefined
  for (const [name, count] of votes) if (winner === undefined || count > (votes.get(winner) ?? 0)) winner = name
  assert(winner !== undefined, 'a protocol is selected among members')
  return winner
}

export const metadataFor = (member: ClassicMember, protocolName: string | null): Uint8Array =>
  member.protocols.find(({ name }) => name === protocolName)?.metadata ?? noBytes

export const noBytes = new Uint8Array(0)

/** Whether protocols, order and metadata are unchanged. */
export function hasSameProtocols(member: ClassicMember, protocols: readonly ClassicProtocol[]): boolean {
  return (
    member.protocols.length === protocols.length &&
    member.protocols.every(
      (own, index) => own.name === protocols[index]?.name && haveSameBytes(own.metadata, protocols[index].metadata),
    )
  )
}

function haveSameBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, index) => byte === right[index])
}

/** GRP-03: the longest of the members' rebalance timeouts. */
export function rebalanceTimeoutMs(group: ClassicGroup): number {
  let longest = 0
  for (const member of group.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs)
  return longest
}

/** Whether every member is waiting for a JoinGroup response, so that the join phase can end. */
export function hasAllMembersJoined(group: ClassicGroup): boolean {
  if (group.pendingMembers.size > 0) return false
  for (const member of group.members.values()) if (member.joinTicket === undefined) return false
  return true
}
