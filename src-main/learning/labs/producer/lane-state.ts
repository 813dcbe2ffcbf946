// The producer lab animates a real producer. Its UI draws a *lane* for each partition: the batch that is being filled, the batches that
// wait to be sent, and the end of the log. This file keeps the state of one lane. The UI gets about ten updates per second.
// A batch is identified by a number. Its *fill* is its size as a fraction of `batch.size`, so a half-full batch has a fill of 0.5.
import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type { ProducerLane } from '../../../contract/views/lab-producer.ts'
import { RecentSums } from './sliding-windows.ts'

/** Averages cover this many of the latest updates, which is about one second. */
const updatesPerWindow = 10
/** With more batches than this in that window, single batches are too fast for the eye to follow, so the lane shows their average. */
const followableBatches = 4

type BatchClosedEvent = Extract<ProducerEvent, { type: 'batchClosed' }>

export class LaneState {
  readonly partition: number
  readonly leader: number
  /** The batches that are full or being retried, and wait to be sent. */
  readonly #waitingBatches = new Set<number>()
  /** Sums over the latest updates: the elapsed time, the number of closed batches, and their fills and records. */
  readonly #recent = new RecentSums<'ms' | 'batches' | 'fill' | 'records'>(['ms', 'batches', 'fill', 'records'], updatesPerWindow)
  /** The batch that is being filled. */
  #openBatch: { readonly batch: number; readonly records: number; readonly fill: number } | undefined
  #endOffset = 0

  constructor(partition: number, leader: number) {
    this.partition = partition
    this.leader = leader
  }

  onRecordAppended(batch: number, records: number, fill: number): void {
    this.#openBatch = { batch, records, fill }
  }

  /** A closed batch takes no more records. Unless it was closed for being full, it is being sent, and so does not wait. */
  onClosed(batch: number, { records, reason }: BatchClosedEvent, fill: number): void {
    this.#recent.add('batches', 1)
    this.#recent.add('records', records)
    this.#recent.add('fill', fill)
    if (reason === 'full') this.#waitingBatches.add(batch)
    if (this.#openBatch?.batch === batch) this.#openBatch = undefined
  }

  onRetry(batch: number): void {
    this.#waitingBatches.add(batch)
  }

  onSentOrFailed(batch: number): void {
    this.#waitingBatches.delete(batch)
    if (this.#openBatch?.batch === batch) this.#openBatch = undefined
  }

  /** `baseOffset` is -1 if the broker did not return it. The records then probably follow the previous ones. */
  onAcknowledged(baseOffset: number, records: number): void {
    const firstOffset = baseOffset < 0 ? this.#endOffset : baseOffset
    this.#endOffset = Math.max(this.#endOffset, firstOffset + records)
  }

  /** Returns the lane's state for an update, `tookMs` after the previous one, and advances the window of the averages. */
  take(tookMs: number): ProducerLane {
    const recent = this.#recent
    recent.add('ms', tookMs)
    const batches = recent.total('batches')
    const batchesPerSecond = (batches / recent.total('ms')) * 1_000
    const shownBatch =
      batches > followableBatches
        ? { fill: recent.total('fill') / batches, records: recent.total('records') / batches }
        : { fill: this.#openBatch?.fill ?? 0, records: this.#openBatch?.records ?? 0 }
    recent.next()
    const { partition, leader } = this
    return { partition, leader, ...shownBatch, waiting: this.#waitingBatches.size, batchesPerSecond, endOffset: this.#endOffset }
  }
}
