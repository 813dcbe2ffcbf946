import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { DroppedRecords, WorkerCounts } from '../../kafka/model/records-in-flight.ts'
import type { DeliveryOutcome } from './ledger.ts'
import { type OffsetRange, sizeOf } from './runs.ts'

export interface Worker {
  readonly memberId: string
  readonly clientId: string
}

type Counts = { -readonly [Name in keyof WorkerCounts]: WorkerCounts[Name] }
type Dropped = Omit<DroppedRecords, 'agoMs' | 'deadLetter'> & { readonly atMs: number; deadLetter: DroppedRecords['deadLetter'] }

/** Beyond these, the oldest are forgotten. */
const workersMax = 250
const droppedMax = 20

const causes = { rejected: 'rejected', released: 'released', expired: 'lock-expired' } as const

/** What happened in one share partition, for those who look at it. No decision depends on it. */
export class ShareActivityLog {
  readonly #workers = new Map<string, Counts>()
  readonly #dropped: Dropped[] = []

  count({ memberId, clientId }: Worker, what: 'delivered' | 'refused', records: number): void {
    const none = { memberId, clientId, delivered: 0, accepted: 0, released: 0, rejected: 0, expired: 0, refused: 0 }
    const counts = this.#workers.get(memberId) ?? none
    counts[what] += records
    setNewest(this.#workers, memberId, counts, workersMax)
  }

  ended(outcome: DeliveryOutcome, atMs: number): void {
    const { firstOffset, lastOffset, deliveryCount, memberId, how, state } = outcome
    const counts = this.#workers.get(memberId)
    if (counts !== undefined) counts[how] += sizeOf(outcome)
    if (how === 'accepted' || state === 'available') return
    const deadLetter = state === 'archiving' ? 'waiting' : 'none'
    this.#dropped.push({ firstOffset, lastOffset, deliveryCount, memberId, cause: causes[how], atMs, deadLetter })
    if (this.#dropped.length > droppedMax) this.#dropped.shift()
  }

  deadLettersEnded({ firstOffset, lastOffset }: OffsetRange, result: 'written' | 'lost'): void {
    for (const dropped of this.#dropped) {
      if (dropped.firstOffset <= lastOffset && dropped.lastOffset >= firstOffset) dropped.deadLetter = result
    }
  }

  clear(): void {
    this.#workers.clear()
    this.#dropped.length = 0
  }

  view(nowMs: number): { readonly workers: WorkerCounts[]; readonly dropped: DroppedRecords[] } {
    return {
      workers: [...this.#workers.values()].map(counts => ({ ...counts })),
      dropped: this.#dropped.map(({ atMs, ...dropped }) => ({ ...dropped, agoMs: nowMs - atMs })),
    }
  }
}
