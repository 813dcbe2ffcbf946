// The group coordinator never changes a group directly. Handling a request produces a *decision*: the changes to the group (*facts*, most
// of which are written to the log), the responses, the timers, and the calls to make once the facts are committed (*effects*).
// A share group keeps the state of each of its partitions in the share coordinators. The only effect here is the *state work*: calling
// those coordinators to initialize or delete that state.
import { replyTo, type Ticket, type TicketReply, type TimerChange } from '../../runtime/machine.ts'
import type { GroupDecision, ShareCatchUp } from '../common/decision.ts'
import type { ShareCommand } from './commands.ts'
import { emptyShareGroup, evolveShareGroup, type ShareFact, type ShareGroup, type StateLedger } from './share-group.ts'

const retryDelayMsMin = 500
const retryDelayMsMax = 5_000

/** Collects a decision on one share group. `group` is the group as it will be after the facts emitted so far. */
export class ShareDraft {
  #group: ShareGroup
  readonly #facts: ShareFact[] = []
  readonly #replies: TicketReply[] = []
  readonly #timers: TimerChange<ShareCommand>[] = []
  /** The timers that restart a member's session. They apply even if the facts cannot be written, because the member was in contact. */
  readonly #renewals: TimerChange<ShareCommand>[] = []
  readonly #effects: ShareCatchUp[] = []

  constructor(group: ShareGroup) {
    this.#group = group
  }

  get group(): ShareGroup {
    return this.#group
  }

  emit(fact: ShareFact): void {
    this.#facts.push(fact)
    // `evolveShareGroup` applies the fact, and returns undefined if no group is left.
    this.#group = evolveShareGroup(this.#group, fact) ?? emptyShareGroup(fact.groupId)
  }

  bumpEpoch(metadataHash = this.#group.metadataHash): void {
    const { groupId, epoch, members } = this.#group
    this.emit({ kind: 'share-epoch', groupId, epoch: epoch + 1, metadataHash })
    // The next heartbeat normally computes the target assignment for the new epoch. An empty group has no heartbeats, so the epoch of its
    // target assignment is raised here. The timestamp is 0 because no assignment has been computed.
    if (members.size === 0) this.emit({ kind: 'share-target-epoch', groupId, epoch: epoch + 1, timestampMs: 0 })
  }

  /** The ledger records which share partitions have state in the share coordinators, or are being initialized or deleted there. */
  putLedger(ledger: StateLedger): void {
    if (ledger !== this.#group.ledger) this.emit({ kind: 'share-ledger', groupId: this.#group.groupId, ledger })
  }

  /** SH-09: restarts a member's session timer, or cancels it if `delayMs` is undefined. */
  sessionTimer(memberId: string, delayMs: number | undefined): void {
    const { groupId } = this.#group
    const key = `share-session\0${groupId}\0${memberId}`
    if (delayMs === undefined) {
      this.#timers.push({ key, cancel: true })
      return
    }
    const timer = { key, delayMs, command: { kind: 'share-session-expired', groupId, memberId } } as const
    this.#timers.push(timer)
    this.#renewals.push(timer)
  }

  cancelSessionTimer(memberId: string): void {
    this.sessionTimer(memberId, undefined)
  }

  /** Requests the state work for this group, and schedules a retry in case it fails. */
  startStateWork(nowMs: number): void {
    this.#effects.push({ groupId: this.#group.groupId })
    this.retryLater(nowMs)
  }

  /** Schedules a retry of the state work. The delay is the time that the group has waited so far, so it doubles up to its limit. */
  retryLater(nowMs: number): void {
    const { groupId, stateWorkSinceMs } = this.#group
    if (stateWorkSinceMs === undefined) this.emit({ kind: 'share-waiting', groupId, sinceMs: nowMs })
    const waitedMs = nowMs - (stateWorkSinceMs ?? nowMs)
    const delayMs = Math.min(Math.max(waitedMs, retryDelayMsMin), retryDelayMsMax)
    this.#timers.push({ key: retryKey(groupId), delayMs, command: { kind: 'share-retry', groupId } })
  }

  cancelRetry(): void {
    const { groupId, stateWorkSinceMs } = this.#group
    if (stateWorkSinceMs === undefined) return
    this.emit({ kind: 'share-waiting', groupId, sinceMs: undefined })
    this.#timers.push({ key: retryKey(groupId), cancel: true })
  }

  /** `ticket` identifies the request that is waiting for this response. */
  reply<Value>(ticket: Ticket<Value>, value: NoInfer<Value>): void {
    this.#replies.push(replyTo(ticket, value))
  }

  decision(): GroupDecision {
    return { facts: this.#facts, replies: this.#replies, timers: this.#timers, renewals: this.#renewals, effects: this.#effects }
  }
}

const retryKey = (groupId: string): string => `share-retry\0${groupId}`
