// Tracks the delivery of one share partition's in-flight records (KIP-932), as *runs*: ranges of offsets that have the same state.
//   available → acquired       A member fetches the record, and holds a lock on it.
//   acquired  → acknowledged   The member accepts the record.
//   acquired  → available      The member releases the record, or its lock expires.
//   acquired  → archived       The member rejects the record, or it has reached the delivery limit. If the group has a dead-letter
//                              topic, the record is first `archiving`, until it has been written there.
// Acknowledged and archived records are *done*, and the start offset moves past them. Records from the end offset on are *new*.
import type { RecordState } from '../../kafka/model/records-in-flight.ts'
import type { StoredShareState } from '../coordinator/share-state/store.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import { type Lock, type InclusiveOffsetRange, type StateRun, Runs } from './runs.ts'
import { buildStoredRunsChange, type StoredRunsChange, toRestoredState } from './stored-runs.ts'

/** What a group does with records that are released or rejected, or whose lock expires. */
export interface DeliveryRules {
  readonly deliveryCountLimit: number
  readonly keepsDeadLetters: boolean
}

/** How the delivery of some records has ended. */
export interface DeliveryOutcome extends InclusiveOffsetRange {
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

const outcomesByAcknowledgement = { accept: 'accepted', release: 'released', reject: 'rejected' } as const

const notHeldReasons: Readonly<Record<RecordState, string>> = {
  available: 'it was released, or its lock has run out',
  acquired: 'it has been handed out again',
  acknowledged: 'it is already acknowledged',
  archiving: 'it has been given up',
  archived: 'it has been given up',
}

/** A lock's timeout starts only when its records are sent to the member. Until then, it ends at Infinity. */
const hasTimeoutStarted = (lock: Lock): boolean => lock.endMs !== Number.POSITIVE_INFINITY

/** A member holds records only once they have been sent to it. */
const isHeldBy = (memberId: string, { lock }: Readonly<StateRun>): boolean =>
  lock?.memberId === memberId && hasTimeoutStarted(lock)

/** Whether the offsets were archived without a delivery, because they have no record to deliver. */
const isGap = ({ state, deliveryCount }: Readonly<StateRun>): boolean => state === 'archived' && deliveryCount === 0

/** SH-14: returns the state of records whose delivery has ended. */
function stateAfter(how: DeliveryOutcome['how'], deliveryCount: number, rules: DeliveryRules): RecordState {
  if (how === 'accepted') return 'acknowledged'
  if (how !== 'rejected' && deliveryCount < rules.deliveryCountLimit) return 'available'
  return rules.keepsDeadLetters ? 'archiving' : 'archived'
}

/** The state machine of the records (SH-02). The caller reads the log, runs the timers and stores the changes. */
export class Ledger {
  readonly #runs: Runs
  /**
   * An *in-flight batch* is a range of records that were first acquired together. The caller uses it to redeliver records that keep
   * failing in ever smaller parts (SH-18). The batches are in offset order.
   */
  readonly #inFlightBatches: InclusiveOffsetRange[] = []
  /** The range of offsets whose changes have not been written to the share coordinator yet. Without changes, it is Infinity to -1. */
  #unstoredFrom = Number.POSITIVE_INFINITY
  #unstoredTo = -1

  /** Restores the state that the share coordinator has stored. */
  constructor({ startOffset, stateBatches }: Pick<StoredShareState, 'startOffset' | 'stateBatches'>) {
    this.#runs = new Runs(startOffset)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stateBatches) {
      // Offsets between the stored batches were in their first delivery, and are available again (SH-20).
      if (firstOffset > this.endOffset) {
        this.addInFlightBatch({ firstOffset: this.endOffset, lastOffset: firstOffset - 1 })
        // `append` adds the offsets from the end offset up to the given one, with a state and a delivery count.
        this.#runs.append(firstOffset - 1, 'available', 0)
      }
      this.addInFlightBatch({ firstOffset, lastOffset })
      this.#runs.append(lastOffset, toRestoredState(deliveryState), deliveryCount)
    }
    this.#runs.dropDone()
  }

  get startOffset(): number {
    return this.#runs.startOffset
  }
  get endOffset(): number {
    return this.#runs.endOffset
  }
  get runs(): readonly Readonly<StateRun>[] {
    return this.#runs.all
  }
  get hasUnstored(): boolean {
    return this.#unstoredTo >= 0
  }

  /** The first available run that ends at or after `offset`; undefined when only new records are left. */
  availableFrom(offset: number): Readonly<StateRun> | undefined {
    const { all } = this.#runs
    for (let index = this.#runs.indexOf(offset); index < all.length; index++) {
      if (all[index]!.state === 'available') return all[index]
    }
    return undefined
  }

  /** Adds an in-flight batch, and drops those before the start offset. The caller may extend it until the next one is added. */
  addInFlightBatch(batch: InclusiveOffsetRange): void {
    const batches = this.#inFlightBatches
    while (batches.length > 0 && batches[0]!.lastOffset < this.startOffset) batches.shift()
    batches.push(batch)
  }

  findInFlightBatch(offset: number): InclusiveOffsetRange | undefined {
    return this.#inFlightBatches.find(({ lastOffset }) => lastOffset >= offset)
  }

  /** Locks the records for a delivery. They must either be available, or be new and begin at the end offset. */
  acquire(range: InclusiveOffsetRange, lock: Lock): void {
    const areNew = range.firstOffset >= this.endOffset
    if (areNew) return this.#runs.append(range.lastOffset, 'acquired', 1, lock)
    this.#runs.change(range, run => {
      run.state = 'acquired'
      run.deliveryCount++
      run.lock = lock
    })
  }

  /** Undoes `acquire` for records that were never sent. */
  takeBack(lock: Lock): void {
    this.#changeLocked(
      runLock => runLock === lock,
      run => {
        run.state = 'available'
        run.deliveryCount--
        run.lock = undefined
      },
    )
  }

  /** Archives aborted or deleted records (SH-06, SH-19), except those that a member has acquired. The range may exceed the end offset. */
  skip(range: InclusiveOffsetRange): void {
    this.#runs.change(range, run => {
      if (run.state === 'available') run.state = 'archived'
    })
    // This adds the part of the range that is beyond the end offset, if there is one.
    this.#runs.append(range.lastOffset, 'archived', 0)
    this.#markUnstored(range)
    this.#runs.dropDone()
  }

  /** Archives all records before `offset`, even acquired ones. Later acknowledgements of those are ignored. */
  forgetBefore(offset: number): void {
    if (offset <= this.startOffset) return
    const range = { firstOffset: this.startOffset, lastOffset: offset - 1 }
    this.#runs.change(range, run => this.#unlock(run, 'archived'))
    // `skip` covers the offsets beyond the end offset, and moves the start offset.
    this.skip(range)
  }

  /**
   * SH-04: returns an error if any of the acknowledgements is invalid, in which case none of them may be applied. Offsets before the start
   * offset, and those without a record, are ignored.
   */
  refusalOf(memberId: string, acknowledgements: readonly Acknowledgement[]): AcknowledgeRefusal | undefined {
    for (const range of acknowledgements) {
      const error = this.#findAcknowledgementError(memberId, range)
      if (error !== undefined) return error
    }
    return undefined
  }

  #findAcknowledgementError(memberId: string, range: InclusiveOffsetRange): AcknowledgeRefusal | undefined {
    if (range.lastOffset >= this.endOffset) {
      const hasRecordsInFlight = this.runs.length > 0
      const error = hasRecordsInFlight ? 'INVALID_REQUEST' : 'INVALID_RECORD_STATE'
      return { error, message: `Offset ${range.lastOffset} has not been handed out.` }
    }
    const runNotHeld = this.#runs.overlapping(range).find(run => !isHeldBy(memberId, run) && !isGap(run))
    if (runNotHeld === undefined) return undefined
    const offset = Math.max(runNotHeld.firstOffset, range.firstOffset)
    return {
      error: 'INVALID_RECORD_STATE',
      message: `This member does not hold offset ${offset}: ${notHeldReasons[runNotHeld.state]}.`,
    }
  }

  /** Applies acknowledgements that `refusalOf` has validated. Renewed records get `renewedLock` (SH-17). */
  acknowledge(acknowledgements: readonly Acknowledgement[], rules: DeliveryRules, renewedLock: Lock): DeliveryOutcome[] {
    const outcomes: DeliveryOutcome[] = []
    for (const acknowledgement of acknowledgements) {
      const { type } = acknowledgement
      this.#runs.change(acknowledgement, run => {
        if (isGap(run)) return
        if (type === 'renew') run.lock = renewedLock
        // With `gap`, the member reports offsets at which it has found no record.
        else if (type === 'gap') this.#unlock(run, 'archived')
        else outcomes.push(this.#endDelivery(run, outcomesByAcknowledgement[type], rules))
      })
    }
    this.#runs.dropDone()
    return outcomes
  }

  /** SH-12: releases the records that were sent to a member, when its session ends. */
  releaseAllOf(memberId: string, rules: DeliveryRules): DeliveryOutcome[] {
    return this.#endDeliveries(lock => lock.memberId === memberId && hasTimeoutStarted(lock), 'released', rules)
  }

  /** SH-14: ends the deliveries whose lock has expired. */
  expireLocks(nowMs: number, rules: DeliveryRules): DeliveryOutcome[] {
    return this.#endDeliveries(lock => lock.endMs <= nowMs, 'expired', rules)
  }

  /** Returns when the next lock expires, or Infinity if none does. */
  firstLockEndMs(): number {
    let firstEndMs = Number.POSITIVE_INFINITY
    for (const { lock } of this.runs) if (lock !== undefined) firstEndMs = Math.min(firstEndMs, lock.endMs)
    return firstEndMs
  }

  /** Whether all records of the range are still waiting for the dead-letter topic. */
  isArchiving(range: InclusiveOffsetRange): boolean {
    return range.firstOffset >= this.startOffset && this.#runs.overlapping(range).every(({ state }) => state === 'archiving')
  }

  /** SH-07: archives records once writing them to the dead-letter topic has succeeded, or has failed for good. */
  archive(range: InclusiveOffsetRange): void {
    this.#runs.change(range, run => {
      if (run.state === 'archiving') this.#unlock(run, 'archived')
    })
    this.#runs.dropDone()
  }

  /** Returns the changes to write to the share coordinator, and marks them as stored. If the write fails, call `keep` to undo that. */
  takeUnstored(): StoredRunsChange & { keep(): void } {
    const range = { firstOffset: this.#unstoredFrom, lastOffset: this.#unstoredTo }
    const change = buildStoredRunsChange(this.#runs, this.hasUnstored ? range : undefined)
    this.#unstoredFrom = Number.POSITIVE_INFINITY
    this.#unstoredTo = -1
    return { ...change, keep: () => this.#markUnstored(range) }
  }

  #endDeliveries(shouldEnd: (lock: Lock) => boolean, how: DeliveryOutcome['how'], rules: DeliveryRules): DeliveryOutcome[] {
    const outcomes: DeliveryOutcome[] = []
    this.#changeLocked(shouldEnd, run => outcomes.push(this.#endDelivery(run, how, rules)))
    this.#runs.dropDone()
    return outcomes
  }

  /** Applies `change` to each acquired run whose lock matches. */
  #changeLocked(matchesLock: (lock: Lock) => boolean, change: (run: StateRun) => void): void {
    this.#runs.change({ firstOffset: this.startOffset, lastOffset: this.endOffset - 1 }, run => {
      if (run.lock !== undefined && matchesLock(run.lock)) change(run)
    })
  }

  #endDelivery(run: StateRun, how: DeliveryOutcome['how'], rules: DeliveryRules): DeliveryOutcome {
    const { firstOffset, lastOffset, deliveryCount } = run
    const memberId = run.lock?.memberId ?? ''
    const state = stateAfter(how, deliveryCount, rules)
    this.#unlock(run, state)
    if (state === 'archiving') run.cause = how === 'rejected' ? 'rejected' : 'delivery-limit'
    return { firstOffset, lastOffset, memberId, deliveryCount, how, state }
  }

  /** Gives a run its new state, without a lock, and marks it to be stored. */
  #unlock(run: StateRun, state: RecordState): void {
    run.state = state
    run.lock = undefined
    run.cause = undefined
    this.#markUnstored(run)
  }

  #markUnstored({ firstOffset, lastOffset }: InclusiveOffsetRange): void {
    this.#unstoredFrom = Math.min(this.#unstoredFrom, firstOffset)
    this.#unstoredTo = Math.max(this.#unstoredTo, lastOffset)
  }
}
