import { replyTo, type Ticket, type TicketReply, type TimerChange } from '../../runtime/machine.ts'
import type { GroupDecision, ShareCatchUp } from '../common/decision.ts'
import type { ShareCommand } from './commands.ts'
import { emptyShareGroup, evolveShareGroup, type ShareFact, type ShareGroup, type StateLedger } from './share-group.ts'

const retryDelayMsMin = 500
const retryDelayMsMax = 5_000

/** Prepares a decision on one share group: its facts so far, and the group after them. */
export class ShareDraft {
  #group: ShareGroup
  readonly #facts: ShareFact[] = []
  readonly #replies: TicketReply[] = []
  readonly #timers: TimerChange<ShareCommand>[] = []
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
    this.#group = evolveShareGroup(this.#group, fact) ?? emptyShareGroup(fact.groupId)
  }

  bumpEpoch(metadataHash = this.#group.metadataHash): void {
    const { groupId, epoch, members } = this.#group
    this.emit({ kind: 'share-epoch', groupId, epoch: epoch + 1, metadataHash })
    // No heartbeat will compute the empty assignment.
    if (members.size === 0) this.emit({ kind: 'share-target-epoch', groupId, epoch: epoch + 1, timestampMs: 0 })
  }

  putLedger(ledger: StateLedger): void {
    if (ledger !== this.#group.ledger) this.emit({ kind: 'share-ledger', groupId: this.#group.groupId, ledger })
  }

  /** SH-09: restarts a member's session, even if the log rejects the request's records. Undefined cancels the timer. */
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

  /** Calls the share coordinators now, and schedules a retry in case that fails. */
  startStateWork(nowMs: number): void {
    this.#effects.push({ groupId: this.#group.groupId })
    this.retryLater(nowMs)
  }

  /** The pause grows with the time that the group has been waiting. */
  retryLater(nowMs: number): void {
    const { groupId, stateWorkSinceMs } = this.#group
    if (stateWorkSinceMs === undefined) this.emit({ kind: 'share-waiting', groupId, sinceMs: nowMs })
    const delayMs = Math.min(Math.max(nowMs - (stateWorkSinceMs ?? nowMs), retryDelayMsMin), retryDelayMsMax)
    this.#timers.push({ key: retryKey(groupId), delayMs, command: { kind: 'share-retry', groupId } })
  }

  cancelRetry(): void {
    const { groupId, stateWorkSinceMs } = this.#group
    if (stateWorkSinceMs === undefined) return
    this.emit({ kind: 'share-waiting', groupId, sinceMs: undefined })
    this.#timers.push({ key: retryKey(groupId), cancel: true })
  }

  reply<Value>(ticket: Ticket<Value>, value: NoInfer<Value>): void {
    this.#replies.push(replyTo(ticket, value))
  }

  decision(): GroupDecision {
    return { facts: this.#facts, replies: this.#replies, timers: this.#timers, renewals: this.#renewals, effects: this.#effects }
  }
}

const retryKey = (groupId: string): string => `share-retry\0${groupId}`
