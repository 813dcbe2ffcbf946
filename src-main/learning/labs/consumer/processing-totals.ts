// The consumer lab shows what rebalances do to the processing of records. Each record has a number within its partition (0, 1, 2, …), so
// the lab can count the records that were processed twice or skipped. For example, if the members process 0, 1, 1 and 4, then one record
// was repeated and two were missed. This file keeps those counts for all partitions, and turns their changes into events for the UI.
import type { ConsumerLabEvent, ConsumerLabItem } from '../../../contract/views/lab-consumer.ts'
import { DebouncedCount, ProcessedRecords } from './group-tracking.ts'

/** A total is reported once it has been stable for this long, so that a burst of records becomes one event. */
const debounceMs = 1_000

export class ProcessingTotals {
  readonly #byPartition: readonly ProcessedRecords[]
  readonly #repeatedTotal = new DebouncedCount(debounceMs)
  readonly #missedTotal = new DebouncedCount(debounceMs)

  constructor(partitionCount: number) {
    this.#byPartition = Array.from({ length: partitionCount }, () => new ProcessedRecords())
  }

  noteProcessed(partition: number, recordNumber: number): void {
    this.#byPartition[partition]?.take(recordNumber)
  }

  /** `produced` is the number of records in each partition. */
  listPartitions(produced: readonly number[]): ConsumerLabItem['partitions'] {
    return this.#byPartition.map(({ position, repeated, missed }, partition) => ({
      repeated,
      missed,
      lag: Math.max(0, (produced[partition] ?? 0) - position),
    }))
  }

  /** Returns an event for each total that has changed since it was last reported. */
  takeEvents(atMs: number): ConsumerLabEvent[] {
    // `changed` takes the current total, and returns its difference from the last reported one. It returns 0 until the total is stable.
    const repeatedChange = this.#repeatedTotal.changed(this.#sum('repeated'), atMs)
    const missedChange = this.#missedTotal.changed(this.#sum('missed'), atMs)
    const events: ConsumerLabEvent[] = []
    if (repeatedChange > 0) events.push({ kind: 'repeated', records: repeatedChange })
    if (missedChange > 0) events.push({ kind: 'missed', records: missedChange })
    // The total falls when a member processes skipped records after all.
    if (missedChange < 0) events.push({ kind: 'late', records: -missedChange })
    return events
  }

  #sum(field: 'repeated' | 'missed'): number {
    return this.#byPartition.reduce((total, partition) => total + partition[field], 0)
  }
}
