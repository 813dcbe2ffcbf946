import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type { ProducerFigures } from '../../../contract/views/lab-producer.ts'
import type { TrackedProducer } from './pipeline-tracker.ts'
import { RecentLatencies, RecentSums } from './sliding-windows.ts'

/**
 * The figures cover a sliding window, with one slot for each call of `take`. At ten calls per second, that is two seconds: short enough
 * to show a change at once, and long enough for steady figures.
 */
const slotCount = 20
/** `bytes` is before compression, and `wireBytes` after it. `fill` adds up the fraction of `batch.size` that each batch uses. */
const sumNames = ['ms', 'records', 'failed', 'bytes', 'wireBytes', 'requests', 'batches', 'batchRecords', 'fill'] as const

/** Measures throughput, latency and batching for the producer lab, in which the user tries out producer settings. */
export class ProducerMeter {
  readonly #sums = new RecentSums(sumNames, slotCount)
  readonly #latencies = new RecentLatencies(slotCount)
  /** The sizes of the batches that are closed but not sent yet, by producer, partition and batch number. */
  readonly #uncompressedBytesByBatch = new Map<string, number>()
  #takenAtMs: number

  constructor(nowMs: number) {
    this.#takenAtMs = nowMs
  }

  onEvent({ number: producerNumber, batchSize }: TrackedProducer, event: ProducerEvent): void {
    const sums = this.#sums
    const toBatchKey = (at: { readonly partition: number; readonly batch: number }) =>
      `${producerNumber} ${at.partition} ${at.batch}`
    if (event.type === 'batchClosed') {
      sums.add('batches', 1)
      sums.add('batchRecords', event.records)
      this.#uncompressedBytesByBatch.set(toBatchKey(event), event.bytes)
      sums.add('fill', Math.min(1, event.bytes / Math.max(1, batchSize)))
    } else if (event.type === 'requestSent') {
      sums.add('requests', 1)
      for (const batch of event.batches) {
        sums.add('wireBytes', batch.bytes)
        sums.add('bytes', this.#uncompressedBytesByBatch.get(toBatchKey(batch)) ?? 0)
        this.#uncompressedBytesByBatch.delete(toBatchKey(batch))
      }
    } else if (event.type === 'batchFailed') this.#uncompressedBytesByBatch.delete(toBatchKey(event))
  }

  delivered(latencyMs: number): void {
    this.#sums.add('records', 1)
    this.#latencies.add(latencyMs)
  }

  failed(): void {
    this.#sums.add('failed', 1)
  }

  /** Returns the figures of the window, and starts its next slot. `isHeldBack` says that `buffer.memory` is full, and is only passed on. */
  take(nowMs: number, isHeldBack: boolean): ProducerFigures {
    const sums = this.#sums
    sums.add('ms', Math.max(1, nowMs - this.#takenAtMs))
    this.#takenAtMs = nowMs
    const seconds = sums.total('ms') / 1_000
    const batches = sums.total('batches')
    const [median, p99] = this.#latencies.quantiles([0.5, 0.99]) ?? []
    const figures: ProducerFigures = {
      recordsPerSecond: sums.total('records') / seconds,
      failedPerSecond: sums.total('failed') / seconds,
      bytesPerSecond: sums.total('bytes') / seconds,
      wireBytesPerSecond: sums.total('wireBytes') / seconds,
      latencyMs: median === undefined || p99 === undefined ? null : { median, p99 },
      batchFill: batches === 0 ? null : sums.total('fill') / batches,
      recordsPerBatch: batches === 0 ? null : sums.total('batchRecords') / batches,
      requestsPerSecond: sums.total('requests') / seconds,
      isHeldBack,
    }
    sums.next()
    this.#latencies.next()
    return figures
  }
}
