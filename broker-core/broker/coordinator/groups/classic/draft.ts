// The group coordinator never changes a classic group directly. A request or a timer is handled on a *draft*, a working copy of the group.
// The draft's `decision()` then lists what the coordinator has to do: store the new group, send responses, and set or cancel timers.
// For example, LeaveGroup calls `draft.removeMember(memberId)` and `draft.reply(ticket, response)`, and returns `draft.decision()`.
// A *ticket* identifies a request that is waiting for its response, such as a JoinGroup during a rebalance.
// The functions after the class build the JoinGroup and SyncGroup responses.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { type TicketReply, replyTo, type Ticket, type TimerChange } from '../../runtime/machine.ts'
import type { GroupCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import {
  type ClassicGroup,
  type ClassicMember,
  type ClassicState,
  type JoinReply,
  metadataFor,
  movedTo,
  noBytes,
  type SyncReply,
} from './classic-group.ts'

export class ClassicDraft {
  readonly nowMs: number
  /** Undefined for a new group, which therefore always counts as changed. */
  readonly #originalGroup: ClassicGroup | undefined
  #group: ClassicGroup
  #shouldWriteToLog = false
  #isRemoved = false
  readonly #replies: TicketReply[] = []
  readonly #timers: TimerChange<GroupCommand>[] = []

  /** Pass `isNew` if the coordinator does not have this group yet. */
  constructor(group: ClassicGroup, nowMs: number, isNew = false) {
    this.#group = group
    this.#originalGroup = isNew ? undefined : group
    this.nowMs = nowMs
  }

  get group(): ClassicGroup {
    return this.#group
  }

  update(changes: Partial<ClassicGroup>): void {
    this.#group = { ...this.#group, ...changes }
  }

  moveTo(state: ClassicState): void {
    this.#group = movedTo(this.#group, state, this.nowMs)
  }

  /** Makes the coordinator write the group to `__consumer_offsets`. Without this call, the changes are only kept in memory. */
  store(): void {
    this.#shouldWriteToLog = true
  }

  /** Removes the group. Only a group that was ever written to the log needs a tombstone. */
  remove(writesTombstone: boolean): void {
    this.#isRemoved = true
    this.#shouldWriteToLog = writesTombstone
  }

  /** Adds or replaces a member. It becomes the leader if the group has none. */
  putMember(member: ClassicMember): void {
    const { memberId, groupInstanceId } = member
    const { members, staticMembers, leaderId } = this.#group
    this.update({ members: new Map(members).set(memberId, member), leaderId: leaderId ?? memberId })
    if (groupInstanceId !== null && staticMembers.get(groupInstanceId) !== memberId) {
      this.update({ staticMembers: new Map(staticMembers).set(groupInstanceId, memberId) })
    }
  }

  /** Replaces each member with the result of `change`, which must keep the member's id. */
  mapMembers(change: (member: ClassicMember) => ClassicMember): void {
    const members = new Map<string, ClassicMember>()
    for (const [memberId, member] of this.#group.members) members.set(memberId, change(member))
    this.update({ members })
  }

  /** GRP-08: removes a member, and fails its waiting JoinGroup or SyncGroup with `error`. */
  removeMember(memberId: string, error: KafkaErrorName = 'UNKNOWN_MEMBER_ID'): void {
    const member = this.#group.members.get(memberId)
    if (member === undefined) return
    this.#failWaitingRequests(member, error)
    const members = new Map(this.#group.members)
    members.delete(memberId)
    const { groupInstanceId } = member
    const staticMembers = new Map(this.#group.staticMembers)
    if (groupInstanceId !== null && staticMembers.get(groupInstanceId) === memberId) staticMembers.delete(groupInstanceId)
    // If the leader is removed, the first remaining member takes over.
    const isLeader = this.#group.leaderId === memberId
    const [firstRemainingId = null] = members.keys()
    const leaderId = isLeader ? firstRemainingId : this.#group.leaderId
    this.update({ members, staticMembers, leaderId, pendingSync: without(this.#group.pendingSync, memberId) })
    this.cancelSession(memberId)
  }

  #failWaitingRequests({ joinTicket, syncTicket }: ClassicMember, error: KafkaErrorName): void {
    const noMemberId = ''
    if (joinTicket !== undefined) this.reply(joinTicket, joinRefusal(error, noMemberId))
    if (syncTicket !== undefined) this.reply(syncTicket, syncRefusal(error))
  }

  /** A pending member has been given its id with MEMBER_ID_REQUIRED, and has not yet joined with it. */
  addPending(memberId: string): void {
    this.update({ pendingMembers: new Set(this.#group.pendingMembers).add(memberId) })
  }

  removePending(memberId: string): void {
    if (this.#group.pendingMembers.has(memberId)) this.update({ pendingMembers: without(this.#group.pendingMembers, memberId) })
  }

  /** Notes that a member has sent SyncGroup. `pendingSync` has those that have not, and the sync timer is cancelled after the last one. */
  synced(memberId: string): void {
    if (!this.#group.pendingSync.has(memberId)) return
    this.update({ pendingSync: without(this.#group.pendingSync, memberId) })
    if (this.#group.pendingSync.size === 0) this.cancel('sync')
  }

  reply<Value>(ticket: Ticket<Value>, value: NoInfer<Value>): void {
    this.#replies.push(replyTo(ticket, value))
  }

  /** Starts or restarts the member's session timeout. */
  sessionTimer(memberId: string, delayMs: number): void {
    const { groupId } = this.#group
    this.#timers.push({ key: sessionKey(groupId, memberId), delayMs, command: { kind: 'session-expired', groupId, memberId } })
  }

  cancelSession(memberId: string): void {
    this.#timers.push({ key: sessionKey(this.#group.groupId, memberId), cancel: true })
  }

  /** Sets the timer of one phase of the rebalance, and replaces that phase's earlier timer. It runs `command` when it expires. */
  timer(phase: 'join' | 'sync', delayMs: number, command: GroupCommand): void {
    this.#timers.push({ key: phaseKey(phase, this.#group.groupId), delayMs, command })
  }

  cancel(phase: 'join' | 'sync'): void {
    this.#timers.push({ key: phaseKey(phase, this.#group.groupId), cancel: true })
  }

  /** A *fact* is a change of the coordinator's state. A changed group is a single fact, which replaces the whole group. */
  decision(): GroupDecision {
    const { groupId } = this.#group
    const isChanged = this.#isRemoved || this.#shouldWriteToLog || this.#group !== this.#originalGroup
    const group = this.#isRemoved ? undefined : this.#group
    return {
      facts: isChanged ? [{ kind: 'classic-group', groupId, group, stored: this.#shouldWriteToLog }] : [],
      replies: this.#replies,
      timers: this.#timers,
      effects: [],
    }
  }
}

const sessionKey = (groupId: string, memberId: string): string => `session\0${groupId}\0${memberId}`
const phaseKey = (phase: string, groupId: string): string => `${phase}\0${groupId}`

function without(set: ReadonlySet<string>, item: string): ReadonlySet<string> {
  const rest = new Set(set)
  rest.delete(item)
  return rest
}

/** Builds a JoinGroup response that has only an error and a member id. */
export const joinRefusal = (error: KafkaErrorName, memberId: string): JoinReply => ({
  error,
  generationId: -1,
  protocolType: null,
  protocolName: null,
  leader: '',
  skipAssignment: false,
  memberId,
  members: [],
})

/** Builds a SyncGroup response that has only an error. */
export const syncRefusal = (error: KafkaErrorName): SyncReply => ({
  error,
  protocolType: null,
  protocolName: null,
  assignment: noBytes,
})

/** Builds the successful JoinGroup response for a member of the current generation (GRP-04). */
export function joinedReply(group: ClassicGroup, memberId: string, overrides: Partial<JoinReply> = {}): JoinReply {
  const isLeader = group.leaderId === memberId
  return {
    error: 'NONE',
    generationId: group.generationId,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leaderId ?? '',
    skipAssignment: false,
    memberId,
    members: isLeader ? memberList(group) : [],
    ...overrides,
  }
}

/** Lists the members with their metadata, from which the group's leader computes the assignment. */
export const memberList = (group: ClassicGroup): JoinReply['members'] =>
  [...group.members.values()].map(member => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataFor(member, group.protocolName),
  }))

/** Builds the successful SyncGroup response. */
export const syncedReply = (group: ClassicGroup, assignment: Uint8Array): SyncReply => ({
  error: 'NONE',
  protocolType: group.protocolType,
  protocolName: group.protocolName,
  assignment,
})

/** Returns the member without the ticket of `phase`, for use once that request has its response. The other phase's ticket is kept. */
export function withoutTickets(member: ClassicMember, phase: 'join' | 'sync'): ClassicMember {
  const { joinTicket, syncTicket, ...rest } = member
  if (phase === 'join') return syncTicket === undefined ? rest : { ...rest, syncTicket }
  return joinTicket === undefined ? rest : { ...rest, joinTicket }
}
