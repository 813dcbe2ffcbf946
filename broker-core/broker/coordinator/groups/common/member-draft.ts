import { assert } from '../../../../kafka/base/assert.ts'
import { type TicketReply, replyTo, type Ticket, type TimerChange } from '../../runtime/machine.ts'
import type { GroupCommand } from '../commands.ts'
import type { GroupFact } from '../facts.ts'
import type { GroupDecision } from './decision.ts'
import type { MemberProgress } from './members.ts'

interface GroupOf<Member> {
  readonly groupId: string
  readonly members: ReadonlyMap<string, Member>
}

/**
 * A working copy of a consumer group or streams group, on which a request is handled without side effects. Each state change is a "fact":
 * `emit` collects it and applies it to the copy. `decision` returns everything that the coordinator then has to do: the facts to write to
 * its log, the responses to send, and the timers to set or cancel.
 */
export abstract class MemberDraft<Member extends MemberProgress, Group extends GroupOf<Member>, Fact extends GroupFact> {
  #group: Group
  readonly #facts: GroupFact[] = []
  readonly #replies: TicketReply[] = []
  /** The timer changes that apply even if the facts cannot be written. They are also in `timers`. */
  readonly #renewals: TimerChange<GroupCommand>[] = []
  protected readonly timers: TimerChange<GroupCommand>[] = []

  constructor(group: Group) {
    this.#group = group
  }

  /** Returns the group with the fact applied. */
  protected abstract evolve(fact: Fact): Group

  /** Adds another decision on the same group. */
  include({ facts, replies, timers }: Pick<GroupDecision, 'facts' | 'replies' | 'timers'>): void {
    this.#facts.push(...facts)
    this.#replies.push(...replies)
    this.timers.push(...timers)
  }

  get group(): Group {
    return this.#group
  }

  member(memberId: string): Member {
    const member = this.#group.members.get(memberId)
    assert(member !== undefined, 'the member is in the group')
    return member
  }

  emit(fact: Fact): void {
    this.#facts.push(fact)
    this.#group = this.evolve(fact)
  }

  cancelTimers(memberId: string): void {
    const { groupId } = this.#group
    this.timers.push(
      { key: sessionKey(groupId, memberId), cancel: true },
      { key: revocationKey(groupId, memberId), cancel: true },
    )
  }

  sessionTimer(memberId: string, delayMs: number): void {
    this.timers.push(this.#buildSessionTimer(memberId, delayMs))
  }

  /** CG-06: restarts the session timeout of an existing member, even if writing the request's facts to the log fails. */
  renewSession(memberId: string, delayMs: number): void {
    this.timers.push(this.#buildSessionTimer(memberId, delayMs))
    this.#renewals.push(this.#buildSessionTimer(memberId, delayMs))
  }

  #buildSessionTimer(memberId: string, delayMs: number): TimerChange<GroupCommand> {
    const { groupId } = this.#group
    const command = { kind: 'member-session-expired', groupId, memberId } as const
    return { key: sessionKey(groupId, memberId), delayMs, command }
  }

  /** CG-06: starts the time limit for revoking partitions, or cancels it if `delayMs` is undefined. */
  revocationTimer(memberId: string, delayMs: number | undefined): void {
    const { groupId } = this.#group
    const key = revocationKey(groupId, memberId)
    if (delayMs === undefined) {
      this.timers.push({ key, cancel: true })
      return
    }
    const memberEpoch = this.member(memberId).epoch
    this.timers.push({ key, delayMs, command: { kind: 'member-revocation-expired', groupId, memberId, memberEpoch } })
  }

  cancelRevocationTimer(memberId: string): void {
    this.revocationTimer(memberId, undefined)
  }

  /** Adds the response to the waiting request that `ticket` identifies. */
  reply<Value>(ticket: Ticket<Value>, value: NoInfer<Value>): void {
    this.#replies.push(replyTo(ticket, value))
  }

  decision(): GroupDecision {
    return { facts: this.#facts, replies: this.#replies, timers: this.timers, renewals: this.#renewals, effects: [] }
  }
}

const sessionKey = (groupId: string, memberId: string): string => `member-session\0${groupId}\0${memberId}`
const revocationKey = (groupId: string, memberId: string): string => `member-revocation\0${groupId}\0${memberId}`
