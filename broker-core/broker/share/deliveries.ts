// Delivers the records of one share partition to the members of a share group (KIP-932). The ledger is the in-memory state of the
// records in flight, kept as runs: ranges of offsets with the same state. Its changes are stored by the share coordinator. A record
// that is rejected or reaches the delivery limit is `archiving` until it has been written to the group's dead-letter topic, if any.
import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { SharePartitionId, ShareStateStore, StoreAnswer } from '../coordinator/share-state/store.ts'
import type { WatchList } from '../replication/delayed/watch-list.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import { Acquisition, nextAcquirable, type Wanted } from './acquisition.ts'
import type { DeadLetters } from './dead-letter-port.ts'
import type { ShareActivityLog, Worker } from './activity-log.ts'
import type { DeliveryRules, Ledger, DeliveryOutcome } from './ledger.ts'
import { type Lock, type OffsetRange, rangesFrom, rangesUpTo, type Run, sizeOf } from './runs.ts'
import type { ShareSettings } from './settings.ts'
import type { ShareLog } from './share-log.ts'

/**
 * Writes the state of one share partition, one write at a time. All callers that arrive during a write share the next one, so sixteen
 * members need hardly more writes than one.
 */
class StateWriter {
  readonly #write: () => Promise<StoreAnswer>
  #current: Promise<StoreAnswer> | undefined
  #next: Promise<StoreAnswer> | undefined

  /** `write` stores the state as it is when it is called. */
  constructor(write: () => Promise<StoreAnswer>) {
    this.#write = write
  }

  get isBusy(): boolean {
    return this.#current !== undefined || this.#next !== undefined
  }

  /** Resolves with the result of a write that begins after this call, and after the caller's synchronous work. */
  flush(): Promise<StoreAnswer> {
    const begin = () => this.#begin()
    this.#next ??= (this.#current ?? Promise.resolve()).then(begin, begin)
    return this.#next
  }

  async #begin(): Promise<StoreAnswer> {
    this.#next = undefined
    this.#current = this.#write()
    try {
      return await this.#current
    } finally {
      this.#current = undefined
    }
  }
}

export interface SharePorts {
  readonly clock: Clock
  readonly timers: Timers
  readonly store: Pick<ShareStateStore, 'read' | 'write'>
  readonly deadLetters: DeadLetters
  settingsOf(groupId: string): ShareSettings
  /** Reports an unexpected error in background work. */
  bug(error: unknown): void
}

interface DeliveriesOptions {
  /** `changed` wakes the fetches that are waiting for records of this partition. */
  readonly partition: { readonly id: SharePartitionId; readonly leaderEpoch: number; readonly changed: WatchList }
  readonly log: ShareLog
  readonly ledger: Ledger
  readonly stateEpoch: number
  readonly history: ShareActivityLog
}

export interface AcknowledgeResult {
  readonly error: KafkaErrorName
  readonly message?: string | undefined
}

const retryMs = 1_000

/** These errors mean that the stored state belongs to another leader, or was replaced or deleted. */
const fencingErrors: readonly KafkaErrorName[] = [
  'FENCED_LEADER_EPOCH',
  'FENCED_STATE_EPOCH',
  'GROUP_ID_NOT_FOUND',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'INVALID_REQUEST',
]

/**
 * Hands out the records of one share partition, from the moment its state is loaded until that state is fenced.
 *
 * The ledger changes first and is stored afterwards. A failed write is retried, not undone: the member has processed what it acknowledged,
 * so nothing is gained by delivering the record again.
 */
export class Deliveries {
  readonly ledger: Ledger
  readonly stateEpoch: number
  readonly history: ShareActivityLog
  readonly #partition: DeliveriesOptions['partition']
  readonly #log: ShareLog
  readonly #ports: SharePorts
  readonly #writer = new StateWriter(() => this.#write())
  #lockTimer: { readonly atMs: number; readonly cancel: CancelTimer } | undefined
  #cancelRetry: CancelTimer | undefined
  #isWritingDeadLetters = false
  #isEnded = false

  constructor({ history, ledger, log, partition, stateEpoch }: DeliveriesOptions, ports: SharePorts) {
    this.ledger = ledger
    this.stateEpoch = stateEpoch
    this.history = history
    this.#partition = partition
    this.#log = log
    this.#ports = ports
  }

  get isEnded(): boolean {
    return this.#isEnded
  }
  get settings(): ShareSettings {
    return this.#ports.settingsOf(this.#partition.id.groupId)
  }
  /** The high watermark, or the last stable offset if the group reads only committed records. */
  get readableEnd(): number {
    return this.#log.readableEnd(this.settings)
  }
  /** Whether all changes are stored, and no record is acquired or waiting for the dead-letter topic. */
  get isAtRest(): boolean {
    const hasRecordsInProgress = this.ledger.runs.some(({ state }) => state === 'acquired' || state === 'archiving')
    return !hasRecordsInProgress && !this.ledger.hasUnstored && !this.#writer.isBusy && this.#cancelRetry === undefined
  }

  /** Returns how many bytes a fetch could get now, counted up to `bytesMax`. If `bytesMax` is 1, the log need not be read. */
  bytesAvailable(bytesMax: number): number {
    const { settings } = this
    const nextOffset = nextAcquirable(this.ledger, settings, 0)
    if (nextOffset >= this.#log.readableEnd(settings)) return 0
    return bytesMax <= 1 ? 1 : this.#log.bytesFrom(Math.max(nextOffset, this.#log.startOffset), bytesMax, settings)
  }

  /**
   * Locks records for a fetch, within the limits of `wanted`. They may be sent only after `confirm` has succeeded. The caller must finish
   * with either `handOver` or `takeBack`.
   */
  acquire(memberId: string, wanted: Wanted): Acquisition {
    const { ledger, settings } = this
    const logStart = this.#log.startOffset
    const firstAvailableOffset = Math.min(ledger.availableFrom(0)?.firstOffset ?? ledger.endOffset, ledger.endOffset)
    // Records that have been deleted from the log can no longer be delivered, so they are archived (SH-19).
    if (firstAvailableOffset < logStart) ledger.skip({ firstOffset: ledger.startOffset, lastOffset: logStart - 1 })
    const acquisition = new Acquisition(ledger, settings, wanted, memberId)
    // Reading adds batches to the acquisition, which marks their records as acquired in the ledger.
    this.#log.readInto(acquisition, settings)
    if (ledger.hasUnstored) this.store()
    return acquisition
  }

  /**
   * Checks that this broker is still the leader and owns the state (SH-22). Only a write to the share coordinator can tell. Without the
   * check, an isolated leader would deliver records that have already been acknowledged at its successor.
   */
  async confirm(): Promise<boolean> {
    return (await this.#writer.flush()).error === 'NONE'
  }

  /** Called when the acquired records are sent to the member. Their lock timeout starts now. */
  handOver({ lock, recordCount }: Acquisition, member: Worker): void {
    this.#startLockTimeout(lock)
    this.history.count(member, 'delivered', recordCount)
  }

  /** Makes acquired records available again, because they will not be sent. */
  takeBack({ lock }: Acquisition): void {
    this.ledger.takeBack(lock)
    this.#partition.changed.notify()
  }

  /** Applies all of the acknowledgements or none of them, and resolves once the new state is stored (SH-04). */
  async acknowledge(member: Worker, acknowledgements: readonly Acknowledgement[]): Promise<AcknowledgeResult> {
    const hasRenewal = acknowledgements.some(({ type }) => type === 'renew')
    if (hasRenewal && !this.settings.mayRenew)
      return { error: 'INVALID_RECORD_STATE', message: 'This group does not allow renewals (share.renew.acknowledge.enable).' }
    const rejection = this.ledger.refusalOf(member.memberId, acknowledgements)
    if (rejection !== undefined) {
      const count = acknowledgements.reduce((sum, it) => sum + sizeOf(it), 0)
      if (rejection.error === 'INVALID_RECORD_STATE') this.history.count(member, 'refused', count)
      return rejection
    }
    // Renewed records get this new lock. `#startLockTimeout` fills in its times.
    const renewedLock: Lock = { memberId: member.memberId, sinceMs: 0, endMs: 0 }
    if (hasRenewal) this.#startLockTimeout(renewedLock)
    this.#reportOutcomes(this.ledger.acknowledge(acknowledgements, this.#getDeliveryRules(), renewedLock))
    const answer = await this.#writer.flush()
    if (answer.error === 'NONE') return answer
    return { error: fencingErrors.includes(answer.error) ? 'NOT_LEADER_OR_FOLLOWER' : 'COORDINATOR_NOT_AVAILABLE' }
  }

  /** Releases all records that a member holds, as when its share session closes (SH-12). */
  release(memberId: string): void {
    const outcomes = this.ledger.releaseAllOf(memberId, this.#getDeliveryRules())
    if (outcomes.length === 0) return
    this.#reportOutcomes(outcomes)
    this.store()
  }

  /** Stores what has changed, without anybody waiting for it. */
  store(): void {
    this.#writer.flush().catch(this.#ports.bug)
  }

  end(): void {
    this.#isEnded = true
    this.#lockTimer?.cancel()
    this.#cancelRetry?.()
  }

  #getDeliveryRules(): DeliveryRules {
    const keepsDeadLetters = this.#ports.deadLetters.areKeptBy(this.#partition.id.groupId)
    return { deliveryCountLimit: this.settings.deliveryCountLimit, keepsDeadLetters }
  }

  #reportOutcomes(outcomes: readonly DeliveryOutcome[]): void {
    const nowMs = this.#ports.clock.monotonicMs()
    for (const outcome of outcomes) this.history.ended(outcome, nowMs)
    this.#partition.changed.notify()
  }

  #startLockTimeout(lock: Lock): void {
    lock.sinceMs = this.#ports.clock.monotonicMs()
    lock.endMs = lock.sinceMs + this.settings.lockDurationMs
    this.#scheduleLockExpiry(lock.endMs)
  }

  /** One timer serves all locks, and is set for the earliest expiry. Acknowledgements do not cancel it, so it may find no expired lock. */
  #scheduleLockExpiry(atMs: number): void {
    if (this.#isEnded || atMs >= (this.#lockTimer?.atMs ?? Number.POSITIVE_INFINITY)) return
    this.#lockTimer?.cancel()
    const delayMs = Math.max(1, Math.ceil(atMs - this.#ports.clock.monotonicMs()))
    this.#lockTimer = { atMs, cancel: this.#ports.timers.after(delayMs, () => this.#expireLocks()) }
  }

  #expireLocks(): void {
    this.#lockTimer = undefined
    const outcomes = this.ledger.expireLocks(this.#ports.clock.monotonicMs(), this.#getDeliveryRules())
    this.#scheduleLockExpiry(this.ledger.firstLockEndMs())
    if (outcomes.length === 0) return
    this.#reportOutcomes(outcomes)
    this.store()
  }

  async #write(): Promise<StoreAnswer> {
    if (this.#isEnded) return { error: 'FENCED_STATE_EPOCH' }
    const { id, leaderEpoch, changed } = this.#partition
    const { keep: markUnstoredAgain, ...state } = this.ledger.takeUnstored()
    const archivingRuns = this.ledger.runs.filter(({ state }) => state === 'archiving').map(run => ({ ...run }))
    const answer = await this.#ports.store.write(id, { ...state, stateEpoch: this.stateEpoch, leaderEpoch })
    if (answer.error === 'NONE') {
      if (archivingRuns.length > 0) this.#writeDeadLetters(archivingRuns).catch(this.#ports.bug)
    } else if (fencingErrors.includes(answer.error)) {
      this.end()
      changed.notify()
    } else {
      markUnstoredAgain()
      this.#scheduleStoreRetry()
    }
    return answer
  }

  #scheduleStoreRetry(): void {
    if (this.#isEnded) return
    this.#cancelRetry ??= this.#ports.timers.after(retryMs, () => {
      this.#cancelRetry = undefined
      this.store()
    })
  }

  /**
   * Writes records to the dead-letter topic, and then archives them (SH-07). Their `archiving` state must already be stored, so that a new
   * leader can finish the work.
   */
  async #writeDeadLetters(runs: readonly Readonly<Run>[]): Promise<void> {
    if (this.#isWritingDeadLetters) return
    this.#isWritingDeadLetters = true
    let pending = runs.map(run => ({ ...run, cause: run.cause ?? 'unknown' }))
    let hasFailed = false
    while (!this.#isEnded && !hasFailed) {
      pending = pending.filter(run => this.ledger.isArchiving(run))
      if (pending.length === 0) break
      const result = await this.#ports.deadLetters.write(this.#partition.id, pending)
      // A write covers the records up to `lastOffset`. The status `later` means that it has failed and can be retried.
      if (result.status === 'later') hasFailed = true
      else {
        for (const range of rangesUpTo(pending, result.lastOffset)) this.#markArchived(range, result.status)
        pending = rangesFrom(pending, result.lastOffset + 1)
      }
    }
    this.#isWritingDeadLetters = false
    if (hasFailed) this.#scheduleStoreRetry()
    else this.store()
  }

  #markArchived(range: OffsetRange, result: 'written' | 'lost'): void {
    this.ledger.archive(range)
    this.history.deadLettersEnded(range, result)
    this.#partition.changed.notify()
  }
}
