// Selects the batches for the next Produce requests, one request per leader. A batch is *due* when it is full, when `linger.ms` has
// passed, or when a flush is waiting for it. As in Java's producer, a request that is sent anyway also takes batches that are not due yet.
// Example: `orders-0` has a full batch, and `orders-1` has a batch with one record. If they have the same leader, both are sent now.
import type { Observers } from '../observers.ts'
import type { TopicLeaders } from '../topic-leaders.ts'
import type { Accumulator } from './accumulator.ts'
import type { PartitionBatches, SendConditions } from './partition-batches.ts'
import type { ProducerBatch } from './producer-batch.ts'
import type { ProducerIdAndEpoch } from '../../kafka/model/ids.ts'
import type { ProducerEvent } from './producer-types.ts'

/** The content of one Produce request. */
export interface BatchesForBroker {
  readonly brokerId: number
  /** Each batch, with the queue of its partition. */
  readonly batches: Map<ProducerBatch, PartitionBatches>
  /** A request has at most one batch of each partition. */
  readonly partitions: Set<PartitionBatches>
  bytes: number
}

interface DueBatchesOptions {
  readonly accumulator: Accumulator
  readonly leaders: TopicLeaders
  readonly events: Observers<ProducerEvent>
  /** `max.request.size`. */
  readonly requestBytesMax: number
  /** Whether a broker already has `max.in.flight.requests.per.connection` requests in flight. */
  readonly isAtInFlightLimit: (brokerId: number) => boolean
}

type RequestsByBroker = Map<number, BatchesForBroker>

export class DueBatches {
  readonly #options: DueBatchesOptions

  constructor(options: DueBatchesOptions) {
    this.#options = options
  }

  /** Takes at most one batch of each partition out of the accumulator. The caller has to send all the returned requests. */
  takeRequests(idAndEpoch: ProducerIdAndEpoch, conditions: SendConditions): readonly BatchesForBroker[] {
    const { accumulator } = this.#options
    const requests: RequestsByBroker = new Map()
    for (const partition of accumulator.activePartitions()) this.#addNextBatch(requests, partition, idAndEpoch, conditions)
    if (requests.size === 0) return []
    // The second pass ignores `linger.ms`, but only adds batches to the requests of the first pass.
    const secondPass = { ...conditions, canJoinRequest: true }
    for (const partition of accumulator.activePartitions()) this.#addNextBatch(requests, partition, idAndEpoch, secondPass)
    return [...requests.values()]
  }

  /** Adds the partition's next batch to the request for its leader, if the batch is due and the limits allow it. */
  #addNextBatch(
    requests: RequestsByBroker,
    partition: PartitionBatches,
    idAndEpoch: ProducerIdAndEpoch,
    conditions: SendConditions,
  ): void {
    const { leaders, isAtInFlightLimit } = this.#options
    if (partition.dueAtMs(conditions) > conditions.nowMs) return
    const brokerId = leaders.leaderOf(partition.topic, partition.partition, conditions.nowMs)
    if (brokerId === undefined || isAtInFlightLimit(brokerId)) return
    const existingRequest = requests.get(brokerId)
    const isSecondPass = conditions.canJoinRequest === true
    if (existingRequest === undefined && isSecondPass) return
    if (existingRequest !== undefined && !this.#hasRoomFor(partition, existingRequest)) return
    const batch = partition.take(brokerId, idAndEpoch, conditions)
    if (batch === undefined) return
    this.#emitIfClosedJustNow(batch)
    const request: BatchesForBroker = existingRequest ?? { brokerId, batches: new Map(), partitions: new Set(), bytes: 0 }
    request.batches.set(batch, partition)
    request.partitions.add(partition)
    request.bytes += batch.builder.sizeBytes()
    requests.set(brokerId, request)
  }

  #hasRoomFor(partition: PartitionBatches, request: BatchesForBroker): boolean {
    return !request.partitions.has(partition) && request.bytes + partition.nextBytes() <= this.#options.requestBytesMax
  }

  /** Taking a batch for the first time closes it to further records. A full batch was closed earlier, and has had its event already. */
  #emitIfClosedJustNow({ topic, partition, number, attempts, closedFor, builder }: ProducerBatch): void {
    if (attempts > 0 || closedFor === 'full') return
    this.#options.events.emit?.({
      type: 'batchClosed',
      topic,
      partition,
      batch: number,
      reason: closedFor ?? 'full',
      records: builder.recordCount,
      bytes: builder.sizeBytes(),
    })
  }
}
