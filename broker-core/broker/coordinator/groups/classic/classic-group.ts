// The state of a group that uses the classic rebalance protocol (JoinGroup and SyncGroup), and the rules that read it. In this
// protocol, a "protocol" is an assignor, such as `range`, with the member's metadata for it.
// A JoinGroup or SyncGroup request usually has to wait for the other members. A *ticket* is the id by which it later gets its response.

import { assert } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { Ticket } from '../../runtime/machine.ts'

/** Kafka's names, as DescribeGroups and ListGroups show them. A group that does not exist is Dead. */
export type ClassicState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

/** The states that may follow each state. */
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
  /** For example `consumer` or `connect`. Null as long as no member has ever joined, and the group only stores offsets. */
  readonly protocolType: string | null
  /** The protocol that was selected for the current generation. */
  readonly protocolName: string | null
  readonly generationId: number
  readonly leaderId: string | null
  /** In order of joining. */
  readonly members: ReadonlyMap<string, ClassicMember>
  /** Instance id to member id (KIP-345). */
  readonly staticMembers: ReadonlyMap<string, string>
  /** The member ids that were sent with MEMBER_ID_REQUIRED, and with which no client has joined yet (GRP-02). */
  readonly pendingMembers: ReadonlySet<string>
  /** Members that have not sent SyncGroup in this generation (GRP-07). */
  readonly pendingSync: ReadonlySet<string>
  /** True during the first rebalance of an empty group, which is delayed so that more members can join (GRP-01). */
  readonly isInitialRebalance: boolean
  /** True if a member has joined during the current delay of that first rebalance. The delay is then extended. */
  readonly memberJoinedWhileDelayed: boolean
  /** The topics that the members subscribe to. Undefined if they are unknown, for example because the members are not consumers. */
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

/** GRP-05: whether a joining member has the group's protocol type, and offers a protocol that every current member supports. */
export function supportsProtocols(group: ClassicGroup, protocolType: string, protocols: readonly ClassicProtocol[]): boolean {
  if (protocolType === '' || protocols.length === 0) return false
  if (group.members.size === 0) return true
  if (group.protocolType !== protocolType) return false
  return protocols.some(({ name }) => isSupportedByAllMembers(group, name))
}

function isSupportedByAllMembers(group: ClassicGroup, protocolName: string): boolean {
  return [...group.members.values()].every(member => member.protocols.some(({ name }) => name === protocolName))
}

/** GRP-04: each member votes for the first of its protocols that all members support. The protocol with the most votes is selected. */
export function selectProtocol(group: ClassicGroup): string {
  const commonProtocols = findCommonProtocols(group)
  const votes = new Map<string, number>()
  for (const { protocols } of group.members.values()) {
    const vote = protocols.find(({ name }) => commonProtocols.has(name))
    assert(vote !== undefined, 'members were only let in with a protocol in common')
    votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1)
  }
  const mostVotes = Math.max(...votes.values())
  const winner = [...votes.keys()].find(name => votes.get(name) === mostVotes)
  assert(winner !== undefined, 'a protocol is selected among members')
  return winner
}

/** Returns the names of the protocols that every member supports. */
function findCommonProtocols(group: ClassicGroup): ReadonlySet<string> {
  const namesPerMember = [...group.members.values()].map(member => new Set(member.protocols.map(({ name }) => name)))
  const [namesOfFirstMember = new Set<string>()] = namesPerMember
  return new Set([...namesOfFirstMember].filter(name => namesPerMember.every(names => names.has(name))))
}

export const noBytes = new Uint8Array(0)

/** Returns the metadata that the member has sent for one protocol. For a consumer, that is its encoded subscription. */
export const metadataFor = (member: ClassicMember, protocolName: string | null): Uint8Array =>
  member.protocols.find(({ name }) => name === protocolName)?.metadata ?? noBytes

/** Whether the member already has exactly these protocols, in the same order and with the same metadata. */
export function hasSameProtocols(member: ClassicMember, protocols: readonly ClassicProtocol[]): boolean {
  if (member.protocols.length !== protocols.length) return false
  return member.protocols.every((stored, index) => {
    const sent = protocols[index]
    return sent !== undefined && stored.name === sent.name && haveSameBytes(stored.metadata, sent.metadata)
  })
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

/** Whether the join phase can end: no pending member is still expected, and every member is waiting for a JoinGroup response. */
export function hasAllMembersJoined(group: ClassicGroup): boolean {
  if (group.pendingMembers.size > 0) return false
  for (const member of group.members.values()) if (member.joinTicket === undefined) return false
  return true
}
