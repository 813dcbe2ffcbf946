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
 * Writes the state of one share partition, one write at a time. Everybody who asks while a write is under way shares the next
 * one, so sixteen workers need hardly more writes than one.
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

  /** Resolves with the answer to a write that begins after this call, and after the caller's synchronous work. */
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
  bug(error: unknown): void
}

interface Parts {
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

/** After these, the stored state belongs to another leader, or was replaced or deleted. */
const fencing: readonly KafkaErrorName[] = [
  'FENCED_LEADER_EPOCH',
  'FENCED_STATE_EPOCH',
  'GROUP_ID_NOT_FOUND',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'INVALID_REQUEST',
]

/**
 * Hands out the records of one share partition, from the moment its state is loaded until that state is fenced.
 *
 * The ledger changes first and is stored afterwards. A failed write is not undone but repeated: the worker has done what it
 * acknowledged, so nothing is gained by delivering the record again.
 */
export class Deliveries {
  readonly ledger: Ledger
  readonly stateEpoch: number
  readonly history: ShareActivityLog
  readonly #partition: Parts['partition']
  readonly #log: ShareLog
  readonly #ports: SharePorts
  readonly #writer = new StateWriter(() => this.#write())
  #lockTimer: { readonly atMs: number; readonly cancel: CancelTimer } | undefined
  #cancelRetry: CancelTimer | undefined
  #isArchiving = false
  #isEnded = false

  constructor({ history, ledger, log, partition, stateEpoch }: Parts, ports: SharePorts) {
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
  get readableEnd(): number {
    return this.#log.readableEnd(this.settings)
  }
  /** Whether the share coordinator knows everything, and nothing is under way. */
  get isAtRest(): boolean {
    const isUnderWay = this.ledger.runs.some(({ state }) => state === 'acquired' || state === 'archiving')
    return !isUnderWay && !this.ledger.hasUnstored && !this.#writer.isBusy && this.#cancelRetry === undefined
  }

  /** How many bytes a fetch could get now, counted up to `bytesMax`. With 1 it does not read. */
  bytesAvailable(bytesMax: number): number {
    const { settings } = this
    const next = nextAcquirable(this.ledger, settings, 0)
    if (next >= this.#log.readableEnd(settings)) return 0
    return bytesMax <= 1 ? 1 : this.#log.bytesFrom(Math.max(next, this.#log.startOffset), bytesMax, settings)
  }

  /** Nothing may be sent before `confirm` has succeeded. Then either `handOver` or `takeBack` has to follow. */
  acquire(memberId: string, wanted: Wanted): Acquisition {
    const { ledger, settings } = this
    const logStart = this.#log.startOffset
    // SH-19
    if (Math.min(ledger.availableFrom(0)?.firstOffset ?? ledger.endOffset, ledger.endOffset) < logStart)
      ledger.skip({ firstOffset: ledger.startOffset, lastOffset: logStart - 1 })
    const acquisition = new Acquisition(ledger, settings, wanted, memberId)
    this.#log.readInto(acquisition, settings)
    if (ledger.hasUnstored) this.store()
    return acquisition
  }

  /**
   * SH-22: whether this broker is still the leader, and the state still its own. Only a write can tell: without it, a leader that
   * is cut off would deliver records whose acknowledgement its successor has confirmed. Acknowledgements share the write.
   */
  async confirm(): Promise<boolean> {
    return (await this.#writer.flush()).error === 'NONE'
  }

  handOver({ lock, recordCount }: Acquisition, worker: Worker): void {
    this.#start(lock)
    this.history.count(worker, 'delivered', recordCount)
  }

  takeBack({ lock }: Acquisition): void {
    this.ledger.takeBack(lock)
    this.#partition.changed.notify()
  }

  /** SH-04 */
  async acknowledge(worker: Worker, acknowledgements: readonly Acknowledgement[]): Promise<AcknowledgeResult> {
    const renews = acknowledgements.some(({ type }) => type === 'renew')
    if (renews && !this.settings.mayRenew)
      return { error: 'INVALID_RECORD_STATE', message: 'This group does not allow renewals (share.renew.acknowledge.enable).' }
    const refusal = this.ledger.refusalOf(worker.memberId, acknowledgements)
    if (refusal !== undefined) {
      const count = acknowledgements.reduce((sum, it) => sum + sizeOf(it), 0)
      if (refusal.error === 'INVALID_RECORD_STATE') this.history.count(worker, 'refused', count)
      return refusal
    }
    const renewed: Lock = { memberId: worker.memberId, sinceMs: 0, endMs: 0 }
    if (renews) this.#start(renewed)
    this.#ended(this.ledger.acknowledge(acknowledgements, this.#rules(), renewed))
    const answer = await this.#writer.flush()
    if (answer.error === 'NONE') return answer
    return { error: fencing.includes(answer.error) ? 'NOT_LEADER_OR_FOLLOWER' : 'COORDINATOR_NOT_AVAILABLE' }
  }

  /** SH-12 */
  release(memberId: string): void {
    const outcomes = this.ledger.releaseAllOf(memberId, this.#rules())
    if (outcomes.length === 0) return
    this.#ended(outcomes)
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

  #rules(): DeliveryRules {
    const keepsDeadLetters = this.#ports.deadLetters.areKeptBy(this.#partition.id.groupId)
    return { deliveryCountLimit: this.settings.deliveryCountLimit, keepsDeadLetters }
  }

  #ended(outcomes: readonly DeliveryOutcome[]): void {
    const nowMs = this.#ports.clock.monotonicMs()
    for (const outcome of outcomes) this.history.ended(outcome, nowMs)
    this.#partition.changed.notify()
  }

  #start(lock: Lock): void {
    lock.sinceMs = this.#ports.clock.monotonicMs()
    lock.endMs = lock.sinceMs + this.settings.lockDurationMs
    this.#wakeAt(lock.endMs)
  }

  /** One timer serves all locks. Acknowledgements leave it alone, so it often finds nothing to do. */
  #wakeAt(atMs: number): void {
    if (this.#isEnded || atMs >= (this.#lockTimer?.atMs ?? Number.POSITIVE_INFINITY)) return
    this.#lockTimer?.cancel()
    const delayMs = Math.max(1, Math.ceil(atMs - this.#ports.clock.monotonicMs()))
    this.#lockTimer = { atMs, cancel: this.#ports.timers.after(delayMs, () => this.#expireLocks()) }
  }

  #expireLocks(): void {
    this.#lockTimer = undefined
    const outcomes = this.ledger.expireLocks(this.#ports.clock.monotonicMs(), this.#rules())
    this.#wakeAt(this.ledger.firstLockEndMs())
    if (outcomes.length === 0) return
    this.#ended(outcomes)
    this.store()
  }

  async #write(): Promise<StoreAnswer> {
    if (this.#isEnded) return { error: 'FENCED_STATE_EPOCH' }
    const { id, leaderEpoch, changed } = this.#partition
    const { keep, ...state } = this.ledger.takeUnstored()
    const givenUp = this.ledger.runs.filter(({ state }) => state === 'archiving').map(run => ({ ...run }))
    const answer = await this.#ports.store.write(id, { ...state, stateEpoch: this.stateEpoch, leaderEpoch })
    if (answer.error === 'NONE') {
      if (givenUp.length > 0) this.#writeDeadLetters(givenUp).catch(this.#ports.bug)
    } else if (fencing.includes(answer.error)) {
      this.end()
      changed.notify()
    } else {
      keep()
      this.#storeLater()
    }
    return answer
  }

  #storeLater(): void {
    if (this.#isEnded) return
    this.#cancelRetry ??= this.#ports.timers.after(retryMs, () => {
      this.#cancelRetry = undefined
      this.store()
    })
  }

  /** SH-07: only for records that are stored as archiving, so that a new leader finishes what this one begins. */
  async #writeDeadLetters(runs: readonly Readonly<Run>[]): Promise<void> {
    if (this.#isArchiving) return
    this.#isArchiving = true
    let pending = runs.map(run => ({ ...run, cause: run.cause ?? 'unknown' }))
    let hasFailed = false
    while (!this.#isEnded && !hasFailed) {
      pending = pending.filter(run => this.ledger.isArchiving(run))
      if (pending.length === 0) break
      const result = await this.#ports.deadLetters.write(this.#partition.id, pending)
      if (result.status === 'later') hasFailed = true
      else {
        for (const range of rangesUpTo(pending, result.lastOffset)) this.#archived(range, result.status)
        pending = rangesFrom(pending, result.lastOffset + 1)
      }
    }
    this.#isArchiving = false
    if (hasFailed) this.#storeLater()
    else this.store()
  }

  #archived(range: OffsetRange, result: 'written' | 'lost'): void {
    this.ledger.archive(range)
    this.history.deadLettersEnded(range, result)
    this.#partition.changed.notify()
  }
}
