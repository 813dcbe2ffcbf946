// Delivers the records of one share partition to the members of a share group (KIP-932).
// The *ledger* is the in-memory state of the records in flight. It consists of *runs*, which are ranges of offsets with the same state.
// The ledger's changes are written to the share coordinator, and are *unstored* until then.
//
// A record goes through these steps:
// 1. A fetch locks it for a member (`acquire`), checks that this broker is still the leader (`confirm`), and sends it (`handOver`).
// 2. The member acknowledges it. If the member leaves or the lock expires first, the record can be delivered again.
// 3. If the record is rejected or reaches the delivery limit, and the group has a dead-letter topic, its state becomes `archiving`. Once
//    that state is stored, the archiver copies the record to that topic, and the result is stored in turn.
import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { SharePartitionId, ShareStateStore, StoreAnswer } from '../coordinator/share-state/store.ts'
import type { WatchList } from '../replication/delayed/watch-list.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import { Acquisition, nextAcquirable, type Wanted } from './acquisition.ts'
import { DeadLetterArchiver } from './dead-letter-archiver.ts'
import type { DeadLetters } from './dead-letter-port.ts'
import type { ShareActivityLog, ShareMemberIdentity } from './activity-log.ts'
import type { DeliveryRules, Ledger, DeliveryOutcome } from './ledger.ts'
import { LockTimer } from './lock-timer.ts'
import { type Lock, countOffsetsInRange } from './runs.ts'
import type { ShareSettings } from './settings.ts'
import type { ShareLog } from './share-log.ts'
import { ShareStateWriter } from './share-state-writer.ts'

export interface SharePorts {
  readonly clock: Clock
  readonly timers: Timers
  /** The share coordinator. */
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
  /** The version of the stored state. It changes when the group's offsets are reset, which fences writes with an older one. */
  readonly stateEpoch: number
  /** The statistics that the app shows for this partition. */
  readonly history: ShareActivityLog
}

export interface AcknowledgeResult {
  readonly error: KafkaErrorName
  readonly message?: string | undefined
}

const retryMs = 1_000

/** After these errors the state is *fenced*: the stored state belongs to another leader, or was replaced or deleted. */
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
  /** `#writer.flush()` runs `#write`, one call at a time, and resolves with the coordinator's response. */
  readonly #writer = new ShareStateWriter(() => this.#write())
  readonly #lockTimer: LockTimer
  readonly #archiver: DeadLetterArchiver
  /** Set while a failed write is waiting to be retried. */
  #cancelRetry: CancelTimer | undefined
  #isEnded = false

  constructor({ history, ledger, log, partition, stateEpoch }: DeliveriesOptions, ports: SharePorts) {
    this.ledger = ledger
    this.stateEpoch = stateEpoch
    this.history = history
    this.#partition = partition
    this.#log = log
    this.#ports = ports
    this.#lockTimer = new LockTimer(ports, () => this.#expireLocks())
    this.#archiver = new DeadLetterArchiver({
      partition,
      ledger,
      history,
      ports,
      onFinished: () => this.store(),
      // The archiver has no retry timer of its own. Retrying the write is enough, because each successful one starts the archiver again.
      onFailed: () => this.#scheduleStoreRetry(),
    })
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

  /** Returns how many bytes a fetch could get now, counted up to `bytesMax`. */
  bytesAvailable(bytesMax: number): number {
    const { settings } = this
    const anyOffset = 0
    const nextOffset = nextAcquirable(this.ledger, settings, anyOffset)
    if (nextOffset >= this.#log.readableEnd(settings)) return 0
    // There is a record, so there is at least one byte. The log is only read if the caller needs to know more than that.
    return bytesMax <= 1 ? 1 : this.#log.bytesFrom(Math.max(nextOffset, this.#log.startOffset), bytesMax, settings)
  }

  /**
   * Locks records for a fetch, within the limits of `wanted`. They may be sent only after `confirm` has succeeded. The caller must finish
   * with either `handOver` or `takeBack`.
   */
  acquire(memberId: string, wanted: Wanted): Acquisition {
    const { ledger, settings } = this
    const logStart = this.#log.startOffset
    // A fetch begins with the first run that is available again, or else with the new records at the ledger's end.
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
  handOver({ lock, recordCount }: Acquisition, member: ShareMemberIdentity): void {
    this.#startLockTimeout(lock)
    this.history.count(member, 'delivered', recordCount)
  }

  /** Makes acquired records available again, because they will not be sent. */
  takeBack({ lock }: Acquisition): void {
    this.ledger.takeBack(lock)
    this.#partition.changed.notify()
  }

  /** Applies all of the acknowledgements or none of them, and resolves once the new state is stored (SH-04). */
  async acknowledge(member: ShareMemberIdentity, acknowledgements: readonly Acknowledgement[]): Promise<AcknowledgeResult> {
    const hasRenewal = acknowledgements.some(({ type }) => type === 'renew')
    if (hasRenewal && !this.settings.mayRenew)
      return { error: 'INVALID_RECORD_STATE', message: 'This group does not allow renewals (share.renew.acknowledge.enable).' }
    const rejection = this.ledger.refusalOf(member.memberId, acknowledgements)
    if (rejection !== undefined) {
      const recordCount = acknowledgements.reduce((sum, range) => sum + countOffsetsInRange(range), 0)
      if (rejection.error === 'INVALID_RECORD_STATE') this.history.count(member, 'refused', recordCount)
      return rejection
    }
    // Renewed records get this new lock. `#startLockTimeout` fills in its times.
    const renewedLock: Lock = { memberId: member.memberId, sinceMs: 0, endMs: 0 }
    if (hasRenewal) this.#startLockTimeout(renewedLock)
    const outcomes = this.ledger.acknowledge(acknowledgements, this.#getDeliveryRules(), renewedLock)
    this.#reportOutcomes(outcomes)
    const answer = await this.#writer.flush()
    if (answer.error === 'NONE') return answer
    // If the state is fenced, the client has to look up the leader again. After any other error, this broker keeps retrying the write.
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

  /** Stops for good, because the state was fenced, or is going to be loaded again. */
  end(): void {
    this.#isEnded = true
    this.#lockTimer.stop()
    this.#archiver.stop()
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
    this.#lockTimer.schedule(lock.endMs)
  }

  #expireLocks(): void {
    const outcomes = this.ledger.expireLocks(this.#ports.clock.monotonicMs(), this.#getDeliveryRules())
    this.#lockTimer.schedule(this.ledger.firstLockEndMs())
    if (outcomes.length === 0) return
    this.#reportOutcomes(outcomes)
    this.store()
  }

  /** Writes the ledger's changes to the share coordinator. Only `#writer` calls this, so the writes never overlap. */
  async #write(): Promise<StoreAnswer> {
    if (this.#isEnded) return { error: 'FENCED_STATE_EPOCH' }
    const { id, leaderEpoch, changed } = this.#partition
    const { keep: markUnstoredAgain, ...changes } = this.ledger.takeUnstored()
    // A record may only go to the dead-letter topic once its `archiving` state is stored, so that a new leader can finish the work. The
    // ledger can change during the write, so the runs that have this state now are copied.
    const archivingRuns = this.ledger.runs.filter(({ state }) => state === 'archiving').map(run => ({ ...run }))
    const response = await this.#ports.store.write(id, { ...changes, stateEpoch: this.stateEpoch, leaderEpoch })
    if (response.error === 'NONE') {
      if (archivingRuns.length > 0) this.#archiver.archive(archivingRuns).catch(this.#ports.bug)
    } else if (fencingErrors.includes(response.error)) {
      this.end()
      changed.notify()
    } else {
      markUnstoredAgain()
      this.#scheduleStoreRetry()
    }
    return response
  }

  #scheduleStoreRetry(): void {
    if (this.#isEnded) return
    this.#cancelRetry ??= this.#ports.timers.after(retryMs, () => {
      this.#cancelRetry = undefined
      this.store()
    })
  }
}
