import type { RecordState } from '../../kafka/model/records-in-flight.ts'
import {
  deliveryStates,
  type ShareStateChange,
  type StateBatch,
  type StoredShareState,
} from '../coordinator/share-state/store.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import { isDone, type Lock, type OffsetRange, type Run, Runs, sizeOf } from './runs.ts'

/** What a group does with records that come back. */
export interface DeliveryRules {
  readonly deliveryCountLimit: number
  readonly keepsDeadLetters: boolean
}

/** How the delivery of some records has ended. */
export interface DeliveryOutcome extends OffsetRange {
  readonly memberId: string
  readonly deliveryCount: number
  readonly how: 'accepted' | 'released' | 'rejected' | 'expired'
  /** Their state afterwards. */
  readonly state: RecordState
}

export interface AcknowledgeRefusal {
  readonly error: 'INVALID_RECORD_STATE' | 'INVALID_REQUEST'
  readonly message: string
}

type Unstored = Pick<ShareStateChange, 'startOffset' | 'stateBatches' | 'deliveryCompleteCount'>

const storedStates = new Map<number, RecordState>(
  (['acknowledged', 'archiving', 'archived'] as const).map(state => [deliveryStates[state], state]),
)

/** The state of each record in flight in one share partition (SH-02). It only decides: it has neither log nor timers. */
export class Ledger {
  readonly #runs: Runs
  /** SH-18: the ranges in which records were first acquired, in offset order. After a leader change, the stored batches. */
  readonly #inFlightBatches: OffsetRange[] = []
  /** Everything that the share coordinator may not know lies between these two. */
  #changedFrom = Number.POSITIVE_INFINITY
  #changedTo = -1

  /** SH-20: offsets between the stored batches were acquired for the first time, and are available again. */
  constructor({ startOffset, stateBatches }: Pick<StoredShareState, 'startOffset' | 'stateBatches'>) {
    this.#runs = new Runs(startOffset)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stateBatches) {
      if (firstOffset > this.endOffset) this.addInFlightBatch({ firstOffset: this.endOffset, lastOffset: firstOffset - 1 })
      this.addInFlightBatch({ firstOffset, lastOffset })
      this.#runs.append(firstOffset - 1, 'available', 0)
      this.#runs.append(lastOffset, storedStates.get(deliveryState) ?? 'available', deliveryCount)
    }
    this.#runs.dropDone()
  }

  get startOffset(): number {
    return this.#runs.startOffset
  }
  get endOffset(): number {
    return this.#runs.endOffset
  }
  get runs(): readonly Readonly<Run>[] {
    return this.#runs.all
  }
  get hasUnstored(): boolean {
    return this.#changedTo >= 0
  }

  /** The first available run that ends at or after `offset`; undefined when only new records are left. */
  availableFrom(offset: number): Readonly<Run> | undefined {
    const { all } = this.#runs
    for (let index = this.#runs.indexOf(offset); index < all.length; index++) {
      if (all[index]!.state === 'available') return all[index]
    }
    return undefined
  }

  /** The caller may extend `batch` until the next one is added. */
  addInFlightBatch(batch: OffsetRange): void {
    while ((this.#inFlightBatches[0]?.lastOffset ?? Infinity) < this.startOffset) this.#inFlightBatches.shift()
    this.#inFlightBatches.push(batch)
  }

  findInFlightBatch(offset: number): OffsetRange | undefined {
    return this.#inFlightBatches.find(({ lastOffset }) => lastOffset >= offset)
  }

  /** The records have to be new and follow the end offset, or be available. */
  acquire(range: OffsetRange, lock: Lock): void {
    if (range.firstOffset >= this.endOffset) return this.#runs.append(range.lastOffset, 'acquired', 1, lock)
    this.#runs.change(range, run => {
      run.state = 'acquired'
      run.deliveryCount++
      run.lock = lock
    })
  }

  /** Undoes `acquire` for records that were never sent. */
  takeBack(lock: Lock): void {
    this.#changeLocked(
      held => held === lock,
      run => {
        run.state = 'available'
        run.deliveryCount--
        run.lock = undefined
      },
    )
  }

  /** Archives offsets that hold nothing to deliver (SH-06, SH-19), unless a member holds them. New ones follow the end offset. */
  skip(range: OffsetRange): void {
    this.#runs.change(range, run => {
      if (run.state === 'available') run.state = 'archived'
    })
    this.#runs.append(range.lastOffset, 'archived', 0)
    this.#changed(range)
    this.#runs.dropDone()
  }

  /** Like `skip`, but it takes records from members too. Their acknowledgements then lie before the start offset. */
  forgetBefore(offset: number): void {
    if (offset <= this.startOffset) return
    const range = { firstOffset: this.startOffset, lastOffset: offset - 1 }
    this.#runs.change(range, run => this.#unlock(run, 'archived'))
    this.skip(range)
  }

  /** SH-04: why nothing of this may be applied. Offsets before the start offset, and those without a record, are ignored. */
  refusalOf(memberId: string, acknowledgements: readonly Acknowledgement[]): AcknowledgeRefusal | undefined {
    for (const range of acknowledgements) {
      if (range.lastOffset >= this.endOffset) {
        const error = this.runs.length === 0 ? 'INVALID_RECORD_STATE' : 'INVALID_REQUEST'
        return { error, message: `Offset ${range.lastOffset} has not been handed out.` }
      }
      const other = this.#runs.overlapping(range).find(run => !isHeldBy(memberId, run) && !holdsNothing(run))
      if (other === undefined) continue
      const offset = Math.max(other.firstOffset, range.firstOffset)
      return { error: 'INVALID_RECORD_STATE', message: `This member does not hold offset ${offset}: ${reasons[other.state]}.` }
    }
    return undefined
  }

  /** Only after `refusalOf`. Renewed records get `renewed` as their lock (SH-17). */
  acknowledge(acknowledgements: readonly Acknowledgement[], rules: DeliveryRules, renewed: Lock): DeliveryOutcome[] {
    const outcomes: DeliveryOutcome[] = []
    for (const acknowledgement of acknowledgements) {
      const { type } = acknowledgement
      this.#runs.change(acknowledgement, run => {
        if (holdsNothing(run)) return
        if (type === 'renew') run.lock = renewed
        else if (type === 'gap') this.#unlock(run, 'archived')
        else outcomes.push(this.#endDelivery(run, endings[type], rules))
      })
    }
    this.#runs.dropDone()
    return outcomes
  }

  /** SH-12 */
  releaseAllOf(memberId: string, rules: DeliveryRules): DeliveryOutcome[] {
    return this.#endDeliveries(lock => lock.memberId === memberId && isRunning(lock), 'released', rules)
  }

  /** SH-14 */
  expireLocks(nowMs: number, rules: DeliveryRules): DeliveryOutcome[] {
    return this.#endDeliveries(lock => lock.endMs <= nowMs, 'expired', rules)
  }

  /** Infinity while no lock runs. */
  firstLockEndMs(): number {
    return this.runs.reduce((first, { lock }) => Math.min(first, lock?.endMs ?? first), Number.POSITIVE_INFINITY)
  }

  isArchiving(range: OffsetRange): boolean {
    return range.firstOffset >= this.startOffset && this.#runs.overlapping(range).every(({ state }) => state === 'archiving')
  }

  /** SH-07: their dead letters are written, or never will be. */
  archive(range: OffsetRange): void {
    this.#runs.change(range, run => {
      if (run.state === 'archiving') this.#unlock(run, 'archived')
    })
    this.#runs.dropDone()
  }

  /** What to write to the share coordinator. `keep` has to be called if that fails. */
  takeUnstored(): Unstored & { keep(): void } {
    const range = { firstOffset: this.#changedFrom, lastOffset: this.#changedTo }
    const stateBatches = this.hasUnstored ? this.#runs.overlapping(range).flatMap(storedAs) : []
    const deliveryCompleteCount = this.runs.reduce((count, run) => (isDone(run) ? count + sizeOf(run) : count), 0)
    this.#changedFrom = Number.POSITIVE_INFINITY
    this.#changedTo = -1
    return { startOffset: this.startOffset, stateBatches, deliveryCompleteCount, keep: () => this.#changed(range) }
  }

  #endDeliveries(isEnded: (lock: Lock) => boolean, how: DeliveryOutcome['how'], rules: DeliveryRules): DeliveryOutcome[] {
    const outcomes: DeliveryOutcome[] = []
    this.#changeLocked(isEnded, run => outcomes.push(this.#endDelivery(run, how, rules)))
    this.#runs.dropDone()
    return outcomes
  }

  #changeLocked(isMeant: (lock: Lock) => boolean, change: (run: Run) => void): void {
    this.#runs.change({ firstOffset: this.startOffset, lastOffset: this.endOffset - 1 }, run => {
      if (run.lock !== undefined && isMeant(run.lock)) change(run)
    })
  }

  #endDelivery(run: Run, how: DeliveryOutcome['how'], rules: DeliveryRules): DeliveryOutcome {
    const { firstOffset, lastOffset, deliveryCount } = run
    const memberId = run.lock?.memberId ?? ''
    const state = stateAfter(how, deliveryCount, rules)
    this.#unlock(run, state)
    if (state === 'archiving') run.cause = how === 'rejected' ? 'rejected' : 'delivery-limit'
    return { firstOffset, lastOffset, memberId, deliveryCount, how, state }
  }

  #unlock(run: Run, state: RecordState): void {
    run.state = state
    run.lock = undefined
    run.cause = undefined
    this.#changed(run)
  }

  #changed({ firstOffset, lastOffset }: OffsetRange): void {
    this.#changedFrom = Math.min(this.#changedFrom, firstOffset)
    this.#changedTo = Math.max(this.#changedTo, lastOffset)
  }
}

const endings = { accept: 'accepted', release: 'released', reject: 'rejected' } as const

const reasons: Readonly<Record<RecordState, string>> = {
  available: 'it was released, or its lock has run out',
  acquired: 'it has been handed out again',
  acknowledged: 'it is already acknowledged',
  archiving: 'it has been given up',
  archived: 'it has been given up',
}

const isRunning = (lock: Lock): boolean => lock.endMs !== Number.POSITIVE_INFINITY

const isHeldBy = (memberId: string, { lock }: Readonly<Run>): boolean => lock?.memberId === memberId && isRunning(lock)

const holdsNothing = ({ state, deliveryCount }: Readonly<Run>): boolean => state === 'archived' && deliveryCount === 0

/** SH-14 */
function stateAfter(how: DeliveryOutcome['how'], deliveryCount: number, rules: DeliveryRules): RecordState {
  if (how === 'accepted') return 'acknowledged'
  if (how !== 'rejected' && deliveryCount < rules.deliveryCountLimit) return 'available'
  return rules.keepsDeadLetters ? 'archiving' : 'archived'
}

/** SH-20: an acquired record is stored as it was before. One that was never delivered needs no entry. */
function storedAs({ firstOffset, lastOffset, state, deliveryCount }: Readonly<Run>): StateBatch[] {
  if (state !== 'acquired' && state !== 'available')
    return [{ firstOffset, lastOffset, deliveryState: deliveryStates[state], deliveryCount }]
  const ended = state === 'acquired' ? deliveryCount - 1 : deliveryCount
  return ended === 0 ? [] : [{ firstOffset, lastOffset, deliveryState: deliveryStates.available, deliveryCount: ended }]
}
