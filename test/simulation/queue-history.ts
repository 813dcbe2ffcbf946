import type { History } from '../helpers/simulation/history.ts'

/** A time in which a worker certainly held a record, because neither its session nor the leader changed. */
export interface Holding {
  readonly worker: string
  /** One run of one broker in one leader epoch. */
  readonly leader: string
  readonly fromMs: number
  readonly untilMs: number
}

interface RecordHistory {
  /** When a worker first heard that it was accepted or rejected. */
  confirmedMs: number
  isProcessed: boolean
  isDeadLetter: boolean
  readonly holdings: Holding[]
}

/** What the workers of a share group were told, with all contradictions. Records are named `partition@offset`. */
export class QueueHistory {
  readonly #history: History
  readonly #deliveryCountLimit: number
  readonly #records = new Map<string, RecordHistory>()
  readonly #startOffsets = new Map<number, number>()

  constructor(history: History, deliveryCountLimit: number) {
    this.#history = history
    this.#deliveryCountLimit = deliveryCountLimit
  }

  /** SH-14, SH-22. `askedMs` is when the fetch was sent. */
  delivered(record: string, deliveryCount: number, askedMs: number): void {
    const known = this.#of(record)
    if (known.confirmedMs < askedMs) this.#history.violated(`${record} is delivered after its acknowledgement was confirmed`)
    if (deliveryCount > this.#deliveryCountLimit) this.#history.violated(`${record} is delivered beyond the limit`)
  }

  processed(record: string): void {
    this.#of(record).isProcessed = true
  }

  confirmed(record: string, nowMs: number): void {
    const known = this.#of(record)
    known.confirmedMs = Math.min(known.confirmedMs, nowMs)
  }

  /** SH-02 */
  held(record: string, holding: Holding): void {
    const { holdings } = this.#of(record)
    const other = holdings.find(it => it.leader === holding.leader && it.fromMs < holding.untilMs && holding.fromMs < it.untilMs)
    if (other !== undefined) this.#history.violated(`${record} is held by two workers: ${other.worker} and ${holding.worker}`)
    holdings.push(holding)
  }

  deadLetter(record: string): void {
    this.#of(record).isDeadLetter = true
  }

  /** SH-05: in the order of the share coordinator's log. */
  storedStart(partition: number, startOffset: number): void {
    const before = this.startOf(partition)
    if (startOffset >= 0 && startOffset < before)
      this.#history.violated(`the start offset of partition ${partition} goes back from ${before} to ${startOffset}`)
    this.#startOffsets.set(partition, Math.max(before, startOffset))
  }

  startOf(partition: number): number {
    return this.#startOffsets.get(partition) ?? 0
  }

  /** SH-07: the records below `endOffset` that were neither processed nor became a dead letter. */
  missing(partition: number, endOffset: number): string[] {
    const all = Array.from({ length: endOffset }, (_, offset) => `${partition}@${offset}`)
    return all.filter(record => !this.#of(record).isProcessed && !this.#of(record).isDeadLetter)
  }

  #of(record: string): RecordHistory {
    const none = { confirmedMs: Number.POSITIVE_INFINITY, isProcessed: false, isDeadLetter: false, holdings: [] }
    const known = this.#records.get(record) ?? none
    this.#records.set(record, known)
    return known
  }
}
