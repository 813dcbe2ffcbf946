// The matches of a tail that are waiting to be sent. Each is either sent or *skipped*. Only the oldest ones are ever skipped, so those
// between two items form one range of offsets in each partition, which has no other matches.
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { endOf, type LogRecord, sizeOf } from '../../formats/log-record.ts'

/** Beyond this size, either fetching waits or the oldest records are skipped. */
export const heldBytesMax = 67_108_864
/** A larger burst is spread over several items, so that the UI keeps drawing. */
export const itemRowsMax = 1_000

/** A rate is *sustained* after this many consecutive windows that each had more than `windowRecordsMax` matches. */
const sustainedWindows = 4
const windowMs = 500
const windowRecordsMax = 2_500

export interface TailLimits {
  /** How many matches may wait. With 0, every rate is thinned. */
  readonly burstRowsMax: number
  /** How many matches are kept for each item while a sustained rate is being thinned. */
  readonly thinnedRowsMax: number
  /** Overrides both. The caller must then limit the queue, by waiting before it adds more. */
  readonly isLossless?: boolean | undefined
}

interface QueuedRecord {
  readonly partition: number
  record: LogRecord
}

export class TailQueue {
  readonly #limits: TailLimits
  readonly #rate: SustainedRate
  readonly #records: QueuedRecord[] = []
  readonly #skipped = new Map<number, { partition: number; fromOffset: number; toOffset: number }>()
  #skippedCount = 0
  #heldBytes = 0

  constructor(limits: TailLimits, clock: Clock) {
    this.#limits = limits
    this.#rate = new SustainedRate(clock)
  }

  /** In the order of arrival. It is never empty while there are skipped records to report. */
  get records(): readonly QueuedRecord[] {
    return this.#records
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  /**
   * `lag` is the number of offsets that follow in the partition. If all of them would fit, the queue may exceed its size. The caller then
   * waits, which leaves the rest of a burst of large records on the broker.
   */
  add(partition: number, records: readonly LogRecord[], lag: number): void {
    if (records.length === 0) return
    if (this.#limits.isLossless === true) {
      for (const record of records) this.#push(partition, record)
      return
    }
    const burstRowsMax = this.#rate.add(records.length) ? 0 : this.#limits.burstRowsMax
    const capacity = Math.max(burstRowsMax, this.#limits.thinnedRowsMax)
    this.skipOldest(this.#records.length + records.length - capacity)
    records.forEach((record, index) => {
      if (index < records.length - capacity) this.#noteSkipped(partition, record)
      else this.#push(partition, record)
    })
    if (this.#records.length + lag <= burstRowsMax) return
    while (this.#heldBytes > heldBytesMax && this.#records.length > 1) this.skipOldest(1)
  }

  /** Removes the records of the next item. The `skipped` ones arrived before them. */
  take(rowsMax = itemRowsMax) {
    const heldBytes = this.#heldBytes
    const shown = this.#removeOldest(rowsMax)
    const skipped: OffsetRange[] = [...this.#skipped.values()]
    const seen = this.#skippedCount + shown.length
    this.#skipped.clear()
    this.#skippedCount = 0
    return { shown, skipped, seen, heldBytes }
  }

  #push(partition: number, record: LogRecord): void {
    this.#records.push({ partition, record: detachRecord(record) })
    this.#heldBytes += sizeOf(record)
  }

  #removeOldest(count: number): QueuedRecord[] {
    const removed = this.#records.splice(0, count)
    for (const { record } of removed) this.#heldBytes -= sizeOf(record)
    return removed
  }

  skipOldest(count: number): void {
    if (count > 0) for (const { partition, record } of this.#removeOldest(count)) this.#noteSkipped(partition, record)
  }

  #noteSkipped(partition: number, record: LogRecord): void {
    this.#skippedCount += 1
    const range = this.#skipped.get(partition)
    if (range === undefined) this.#skipped.set(partition, { partition, fromOffset: record.offset, toOffset: endOf(record) })
    else {
      // Offsets start again if the topic is recreated.
      range.fromOffset = Math.min(range.fromOffset, record.offset)
      range.toOffset = endOf(record)
    }
  }
}

class SustainedRate {
  readonly #clock: Clock
  #window = 0
  #count = 0
  #busyWindows = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Counts new matches, and returns whether they continue a sustained rate. */
  add(count: number): boolean {
    const window = Math.floor(this.#clock.monotonicMs() / windowMs)
    if (window !== this.#window) {
      const followsBusyWindow = window === this.#window + 1 && this.#count > windowRecordsMax
      this.#busyWindows = followsBusyWindow ? this.#busyWindows + 1 : 0
      this.#window = window
      this.#count = 0
    }
    this.#count += count
    return this.#busyWindows >= sustainedWindows
  }
}

/** Copies the record's bytes, so that the whole response that contained them can be freed. */
const detachRecord = (record: LogRecord): LogRecord => ({
  ...record,
  key: copyBytes(record.key),
  value: copyBytes(record.value),
  headers: record.headers.map(({ name, value }) => ({ name, value: copyBytes(value) })),
})

const copyBytes = (bytes: Uint8Array | null): Uint8Array | null => (bytes === null ? null : new Uint8Array(bytes))
