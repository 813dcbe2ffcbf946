import { assert } from '../../../../kafka/base/assert.ts'
import { type TicketReply, replyTo, type Ticket, type TimerChange } from '../../runtime/machine.ts'
import type { GroupDecision } from '../classic/draft.ts'
import type { GroupCommand } from '../commands.ts'
import type { GroupFact } from '../facts.ts'
import {
  type ConsumerGroup,
  type ConsumerMember,
  emptyConsumerGroup,
  evolveConsumerGroup,
  type MemberMetadata,
  type MemberProgress,
} from './consumer-group.ts'
import type { ConsumerFact } from './facts.ts'

/** Prepares a decision on one consumer group: its facts so far, and the group after them. */
export class ConsumerDraft {
  #group: ConsumerGroup
  readonly #facts: GroupFact[] = []
  readonly #replies: TicketReply[] = []
  readonly #timers: TimerChange<GroupCommand>[] = []
  readonly #renewals: TimerChange<GroupCommand>[] = []

  constructor(group: ConsumerGroup | undefined, groupId: string) {
    this.#group = group ?? emptyConsumerGroup(groupId)
  }

  /** Adds another decision on the same group. */
  include({ facts, replies, timers }: Pick<GroupDecision, 'facts' | 'replies' | 'timers'>): void {
    this.#facts.push(...facts)
    this.#replies.push(...replies)
    this.#timers.push(...timers)
  }

  get group(): ConsumerGroup {
    return this.#group
  }

  member(memberId: string): ConsumerMember {
    const member = this.#group.members.get(memberId)
    assert(member !== undefined, 'the member is in the group')
    return member
  }

  emit(fact: ConsumerFact): void {
    this.#facts.push(fact)
    const next = evolveConsumerGroup(this.#group, fact)
    this.#group = next ?? emptyConsumerGroup(this.#group.groupId)
  }

  putMember(memberId: string, { instanceId, rackId, clientId, clientHost, ...rest }: MemberMetadata): void {
    const { rebalanceTimeoutMs, subscribedTopics, subscribedRegex, serverAssignor, classic } = rest
    const requested = { rebalanceTimeoutMs, subscribedTopics, subscribedRegex, serverAssignor, classic }
    const member: MemberMetadata = { instanceId, rackId, clientId, clientHost, ...requested }
    this.emit({ kind: 'consumer-member', groupId: this.#group.groupId, memberId, member })
  }

  putProgress(memberId: string, progress: MemberProgress): void {
    const { epoch, previousEpoch, state, assigned, pendingRevocation } = progress
    const stored = { epoch, previousEpoch, state, assigned, pendingRevocation }
    this.emit({ kind: 'consumer-current', groupId: this.#group.groupId, memberId, progress: stored })
  }

  /** Writes the member's tombstones in Kafka's order and cancels its timers. The caller handles the group's epoch. */
  removeMember(memberId: string): void {
    const { groupId } = this.#group
    this.emit({ kind: 'consumer-current', groupId, memberId, progress: undefined })
    this.emit({ kind: 'consumer-target', groupId, memberId, target: undefined })
    this.emit({ kind: 'consumer-member', groupId, memberId, member: undefined })
    this.cancelTimers(memberId)
  }

  cancelTimers(memberId: string): void {
    const { groupId } = this.#group
    this.#timers.push(
      { key: sessionKey(groupId, memberId), cancel: true },
      { key: revocationKey(groupId, memberId), cancel: true },
      { key: rejoinKey(groupId, memberId), cancel: true },
    )
  }

  bumpEpoch(metadataHash = this.#group.metadataHash): void {
    const { groupId, epoch } = this.#group
    this.emit({ kind: 'consumer-epoch', groupId, epoch: epoch + 1, metadataHash })
  }

  sessionTimer(memberId: string, delayMs: number): void {
    this.#timers.push(this.#session(memberId, delayMs))
  }

  /** CG-06: restarts the session of an existing member, even if the log refuses the result of its request. */
  renewSession(memberId: string, delayMs: number): void {
    this.#timers.push(this.#session(memberId, delayMs))
    this.#renewals.push(this.#session(memberId, delayMs))
  }

  #session(memberId: string, delayMs: number): TimerChange<GroupCommand> {
    const { groupId } = this.#group
    const command = { kind: 'consumer-session-expired', groupId, memberId } as const
    return { key: sessionKey(groupId, memberId), delayMs, command }
  }

  /** CG-06; undefined when there is nothing left to give up. */
  revocationTimer(memberId: string, delayMs: number | undefined): void {
    const { groupId } = this.#group
    const key = revocationKey(groupId, memberId)
    if (delayMs === undefined) {
      this.#timers.push({ key, cancel: true })
      return
    }
    const memberEpoch = this.member(memberId).epoch
    this.#timers.push({ key, delayMs, command: { kind: 'consumer-revocation-expired', groupId, memberId, memberEpoch } })
  }

  /** CG-11: the time for a classic member to join again; undefined after it did. */
  rejoinTimer(memberId: string, delayMs: number | undefined): void {
    const { groupId } = this.#group
    const key = rejoinKey(groupId, memberId)
    if (delayMs === undefined) this.#timers.push({ key, cancel: true })
    else this.#timers.push({ key, delayMs, command: { kind: 'consumer-session-expired', groupId, memberId } })
    this.emit({ kind: 'consumer-awaited', groupId, memberId, isAwaited: delayMs !== undefined })
  }

  reply<Value>(ticket: Ticket<Value>, value: NoInfer<Value>): void {
    this.#replies.push(replyTo(ticket, value))
  }

  decision(): GroupDecision {
    return { facts: this.#facts, replies: this.#replies, timers: this.#timers, renewals: this.#renewals, effects: [] }
  }
}

const sessionKey = (groupId: string, memberId: string): string => `consumer-session\0${groupId}\0${memberId}`
const rejoinKey = (groupId: string, memberId: string): string => `consumer-rejoin\0${groupId}\0${memberId}`
const revocationKey = (groupId: string, memberId: string): string => `consumer-revocation\0${groupId}\0${memberId}`
