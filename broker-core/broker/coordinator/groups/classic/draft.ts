// The group coordinator never changes a group directly. Handling a request produces a *decision*: the changes to the group (*facts*),
// the responses and the timers. A *ticket* identifies a request that is waiting for its response, such as a JoinGroup during a rebalance.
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

/**
 * Collects a decision on one classic group. Its methods change a working copy of the group, and `decision` returns that copy as a
 * single fact.
 */
export class ClassicDraft {
  readonly nowMs: number
  /** Undefined for a new group, which therefore always counts as changed. */
  readonly #originalGroup: ClassicGroup | undefined
  #group: ClassicGroup
  #shouldWriteToLog = false
  #isRemoved = false
  readonly #replies: TicketReply[] = []
  readonly #timers: TimerChange<GroupCommand>[] = []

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

  /** Has the group written to the log. Otherwise the changes are only kept in memory. */
  store(): void {
    this.#shouldWriteToLog = true
  }

  /** Removes the group. If `isInLog` is true, a tombstone is written too. */
  remove(isInLog: boolean): void {
    this.#isRemoved = true
    this.#shouldWriteToLog = isInLog
  }

  /** Adds or replaces a member. It becomes the leader if the group has none. */
  putMember(member: ClassicMember): void {
    const members = new Map(this.#group.members)
    members.set(member.memberId, member)
    const changes: { -readonly [K in keyof ClassicGroup]?: ClassicGroup[K] } = { members }
    if (member.groupInstanceId !== null && this.#group.staticMembers.get(member.groupInstanceId) !== member.memberId) {
      changes.staticMembers = new Map(this.#group.staticMembers).set(member.groupInstanceId, member.memberId)
    }
    changes.leaderId = this.#group.leaderId ?? member.memberId
    this.update(changes)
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
    if (member.joinTicket !== undefined) this.reply(member.joinTicket, joinRefusal(error, ''))
    if (member.syncTicket !== undefined) this.reply(member.syncTicket, syncRefusal(error))
    const members = new Map(this.#group.members)
    members.delete(memberId)
    const { groupInstanceId } = member
    const staticMembers = new Map(this.#group.staticMembers)
    if (groupInstanceId !== null && staticMembers.get(groupInstanceId) === memberId) staticMembers.delete(groupInstanceId)
    // If the leader is removed, the first remaining member takes over.
    const isLeader = this.#group.leaderId === memberId
    const leaderId = isLeader ? (members.keys().next().value ?? null) : this.#group.leaderId
    this.update({ members, staticMembers, leaderId, pendingSync: without(this.#group.pendingSync, memberId) })
    this.cancelSession(memberId)
  }

  /** A pending member has been given its id with MEMBER_ID_REQUIRED, and has not yet joined with it. */
  addPending(memberId: string): void {
    this.update({ pendingMembers: new Set(this.#group.pendingMembers).add(memberId) })
  }

  removePending(memberId: string): void {
    if (this.#group.pendingMembers.has(memberId)) this.update({ pendingMembers: without(this.#group.pendingMembers, memberId) })
  }

  /** Notes that a member has sent SyncGroup, and cancels the sync timer once all members have. */
  synced(memberId: string): void {
    if (!this.#group.pendingSync.has(memberId)) return
    this.update({ pendingSync: without(this.#group.pendingSync, memberId) })
    if (this.#group.pendingSync.size === 0) this.cancel('sync')
  }

  reply<Value>(ticket: Ticket<Value>, value: NoInfer<Value>): void {
    this.#replies.push(replyTo(ticket, value))
  }

  sessionTimer(memberId: string, delayMs: number): void {
    const { groupId } = this.#group
    this.#timers.push({ key: sessionKey(groupId, memberId), delayMs, command: { kind: 'session-expired', groupId, memberId } })
  }

  cancelSession(memberId: string): void {
    this.#timers.push({ key: sessionKey(this.#group.groupId, memberId), cancel: true })
  }

  /** A group has one timer for the join phase and one for the sync phase. */
  timer(phase: 'join' | 'sync', delayMs: number, command: GroupCommand): void {
    this.#timers.push({ key: phaseKey(phase, this.#group.groupId), delayMs, command })
  }

  cancel(phase: 'join' | 'sync'): void {
    this.#timers.push({ key: phaseKey(phase, this.#group.groupId), cancel: true })
  }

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

export const syncRefusal = (error: KafkaErrorName): SyncReply => ({
  error,
  protocolType: null,
  protocolName: null,
  assignment: noBytes,
})

/** The JoinGroup response for a member of the current generation (GRP-04). */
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

export const memberList = (group: ClassicGroup): JoinReply['members'] =>
  [...group.members.values()].map(member => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataFor(member, group.protocolName),
  }))

export const syncedReply = (group: ClassicGroup, assignment: Uint8Array): SyncReply => ({
  error: 'NONE',
  protocolType: group.protocolType,
  protocolName: group.protocolName,
  assignment,
})

/** Returns the member without its waiting JoinGroup or without its waiting SyncGroup. The other ticket is kept. */
export function withoutTickets(member: ClassicMember, phase: 'join' | 'sync'): ClassicMember {
  const { joinTicket, syncTicket, ...rest } = member
  if (phase === 'join') return syncTicket === undefined ? rest : { ...rest, syncTicket }
  return joinTicket === undefined ? rest : { ...rest, joinTicket }
}
