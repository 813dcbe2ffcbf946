// The producer lab is an interactive lesson that animates a real producer. Its UI gets about ten updates per second. It draws a lane for
// each partition, with the batches that wait in the accumulator, and the requests that are in flight to each broker.
import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type { ProducerLabItem } from '../../../contract/views/lab-producer.ts'
import { InFlightMeter } from './in-flight-meter.ts'
import { LaneState } from './lane-state.ts'
import { TrafficSamples } from './traffic-samples.ts'

export interface TrackedProducer {
  /** The lab replaces its producer whenever the user changes a setting. The producers of one run are numbered from 1. */
  readonly number: number
  readonly batchSize: number
  readonly acks: '0' | '1' | 'all'
}

/**
 * Each new producer numbers its batches from the start again, so the key includes the producer. It is a number, not a string,
 * since it is needed for every record.
 */
const batchKey = ({ number }: TrackedProducer, batch: number): number => number * 1e9 + batch

/** A batch's fill is its size as a fraction of `batch.size`. */
const computeFill = ({ batchSize }: TrackedProducer, bytes: number): number => Math.min(1, bytes / Math.max(1, batchSize))

/** Turns producer events into what the UI draws: the state of all queues, and samples of single records and requests. */
export class PipelineTracker {
  readonly #lanes: readonly LaneState[]
  /** By broker id. */
  readonly #inFlightMeters: ReadonlyMap<number, InFlightMeter>
  /** The number of records in each batch that has been sent and is not yet acknowledged, by batch key. */
  readonly #recordsInFlight = new Map<number, number>()
  readonly #samples = new TrafficSamples()
  #takenAtMs: number

  /** `leaders` has the leader of each partition of the topic. */
  constructor(leaders: readonly number[], nowMs: number) {
    this.#lanes = leaders.map((leader, partition) => new LaneState(partition, leader))
    const brokerIds = [...new Set(leaders)].sort((a, b) => a - b)
    this.#inFlightMeters = new Map(brokerIds.map(id => [id, new InFlightMeter(nowMs)]))
    this.#takenAtMs = nowMs
  }

  onEvent(producer: TrackedProducer, event: ProducerEvent, nowMs: number): void {
    if (event.type === 'requestSent') return this.#onRequestSent(producer, event, nowMs)
    if (event.type === 'requestAnswered') return this.#onResponse(producer, event, nowMs)
    const lane = this.#lanes[event.partition]
    const batch = batchKey(producer, event.batch)
    switch (event.type) {
      case 'recordAppended':
        lane?.onRecordAppended(batch, event.records, computeFill(producer, event.bytes))
        return this.#samples.offerRecord(event.partition, nowMs)
      case 'batchClosed':
        return lane?.onClosed(batch, event, computeFill(producer, event.bytes))
      case 'batchAcknowledged':
        lane?.onAcknowledged(event.baseOffset, this.#recordsInFlight.get(batch) ?? 0)
        this.#recordsInFlight.delete(batch)
        return
      case 'batchRetried':
        return lane?.onRetry(batch)
      case 'batchFailed':
        this.#recordsInFlight.delete(batch)
        return lane?.onSentOrFailed(batch)
    }
  }

  #onRequestSent(producer: TrackedProducer, event: Extract<ProducerEvent, { type: 'requestSent' }>, nowMs: number): void {
    for (const { partition, batch, records } of event.batches) {
      const lane = this.#lanes[partition]
      if (lane === undefined) continue
      const key = batchKey(producer, batch)
      lane.onSentOrFailed(key)
      this.#recordsInFlight.set(key, records)
    }
    this.#inFlightMeters.get(event.brokerId)?.change(1, nowMs)
    this.#samples.offerRequest(producer, event, nowMs)
  }

  #onResponse(producer: TrackedProducer, event: Extract<ProducerEvent, { type: 'requestAnswered' }>, nowMs: number): void {
    this.#inFlightMeters.get(event.brokerId)?.change(-1, nowMs)
    this.#samples.offerResponse(producer, event.request, nowMs)
  }

  /** Returns the next update for the UI: the current state, and the samples since the last call. */
  take(nowMs: number): Omit<ProducerLabItem, 'figures'> {
    const tookMs = Math.max(1, nowMs - this.#takenAtMs)
    this.#takenAtMs = nowMs
    return {
      lanes: this.#lanes.map(lane => lane.take(tookMs)),
      brokers: [...this.#inFlightMeters].map(([brokerId, inFlight]) => ({ brokerId, inFlight: inFlight.take(tookMs, nowMs) })),
      ...this.#samples.take(nowMs),
    }
  }
}
