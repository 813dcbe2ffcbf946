import type { Timers } from '../../../kafka/env/clock.ts'
import type { Logger } from '../../../kafka/env/logger.ts'
import { errorName, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../kafka/protocol/api.ts'
import type { writeTxnMarkers } from '../../../kafka/protocol/messages/27-write-txn-markers.ts'
import type { CoordinatorMetadata, MarkerSender } from '../ports.ts'
import type { Transaction } from './transaction.ts'

type Marker = RequestOf<typeof writeTxnMarkers>['markers'][number]

interface MarkerDeliveryPorts {
  readonly metadata: Pick<CoordinatorMetadata, 'partitionLeader'>
  readonly markers: MarkerSender
  readonly timers: Timers
  readonly logger: Logger
}

/** A prepared transaction whose markers are being written, during one leadership of its coordinator partition. */
interface Delivery {
  readonly transaction: Transaction
  readonly coordinatorEpoch: number
  /** The number of markers that are not confirmed yet. */
  outstanding: number
  isStopped: boolean
  /** Informs the coordinator. Resolves with false when it must be tried again later. */
  readonly complete: () => Promise<boolean>
  /** The callbacks of `settled`. */
  readonly waiters: (() => void)[]
}

/** A parcel is the marker of one transaction for one partition. */
interface Parcel {
  readonly delivery: Delivery
  readonly topic: string
  readonly partition: number
  /** How often the partition was not found in the metadata. */
  lookupFailures: number
}

/** The state of one marker after the broker's response. */
type WriteResult = 'written' | 'retry' | 'fenced'

const retryMs = 100
/** A topic that stays unknown for so many attempts was deleted, so no marker is needed. */
const unknownAttemptsMax = 5
const parcelsPerRequestMax = 5_000
/** Several requests, so that transactions on healthy partitions do not wait for one that is not replicated. */
const requestsPerNodeMax = 5

/**
 * TXN-10: sends the markers of prepared transactions to the leaders of their partitions until they are written. A few requests
 * per broker are in flight at a time; the next one contains everything that has become due meanwhile. Each prepared transaction
 * is in the queues once, which limits them.
 */
export class MarkerDelivery {
  readonly #ports: MarkerDeliveryPorts
  readonly #deliveries = new Map<string, Delivery>()
  readonly #queues = new Map<number, Parcel[]>()
  /** The number of requests in flight, by broker. */
  readonly #requestsInFlight = new Map<number, number>()
  #isClosed = false

  constructor(ports: MarkerDeliveryPorts) {
    this.#ports = ports
  }

  get size(): number {
    return this.#deliveries.size
  }

  send(transaction: Transaction, coordinatorEpoch: number, complete: () => Promise<boolean>): void {
    const earlier = this.#deliveries.get(transaction.transactionalId)
    if (earlier !== undefined) this.#finish(earlier)
    const delivery: Delivery = {
      transaction,
      coordinatorEpoch,
      outstanding: 0,
      isStopped: false,
      complete,
      waiters: earlier?.waiters.splice(0) ?? [],
    }
    this.#deliveries.set(transaction.transactionalId, delivery)
    const parcels: Parcel[] = []
    for (const [topic, partitions] of transaction.partitions) {
      for (const partition of partitions) parcels.push({ delivery, topic, partition, lookupFailures: 0 })
    }
    delivery.outstanding = parcels.length
    if (parcels.length === 0) this.#informCoordinator(delivery)
    else this.#dispatch(parcels)
  }

  /** Resolves when no markers of this id are being written any more, or after `timeoutMs`. */
  settled(transactionalId: string, timeoutMs: number): Promise<void> {
    const delivery = this.#deliveries.get(transactionalId)
    if (delivery === undefined) return Promise.resolve()
    return new Promise(resolve => {
      const cancel = this.#ports.timers.after(timeoutMs, resolve)
      delivery.waiters.push(() => {
        cancel()
        resolve()
      })
    })
  }

  /** The coordinator's partition has a new leader, which sends the markers (TXN-15). */
  stop(isAffected: (transactionalId: string) => boolean): void {
    for (const [transactionalId, delivery] of this.#deliveries) if (isAffected(transactionalId)) this.#finish(delivery)
  }

  close(): void {
    this.#isClosed = true
    this.stop(() => true)
    this.#queues.clear()
  }

  #dispatch(parcels: readonly Parcel[]): void {
    const toRetry: Parcel[] = []
    const nodes = new Set<number>()
    for (const parcel of parcels) {
      if (parcel.delivery.isStopped) continue
      const leader = this.#ports.metadata.partitionLeader(parcel.topic, parcel.partition)
      if (leader === undefined) parcel.lookupFailures += 1
      const isTopicDeleted = leader === undefined && parcel.lookupFailures >= unknownAttemptsMax
      if (isTopicDeleted) {
        this.#handleResult(parcel, 'written', toRetry)
      } else if (leader === undefined || leader < 0) {
        toRetry.push(parcel)
      } else {
        getOrCreateQueue(this.#queues, leader).push(parcel)
        nodes.add(leader)
      }
    }
    this.#retry(toRetry)
    for (const nodeId of nodes) this.#sendQueued(nodeId)
  }

  #sendQueued(nodeId: number): void {
    const requestCount = this.#requestsInFlight.get(nodeId) ?? 0
    if (requestCount >= requestsPerNodeMax || this.#isClosed) return
    const queued = this.#queues.get(nodeId)?.splice(0, parcelsPerRequestMax) ?? []
    const parcels = queued.filter(parcel => !parcel.delivery.isStopped)
    if (parcels.length === 0) return
    this.#requestsInFlight.set(nodeId, requestCount + 1)
    void this.#writeMarkers(nodeId, parcels).then(results => {
      this.#requestsInFlight.set(nodeId, (this.#requestsInFlight.get(nodeId) ?? 1) - 1)
      const toRetry: Parcel[] = []
      for (const [index, parcel] of parcels.entries()) this.#handleResult(parcel, results[index] ?? 'retry', toRetry)
      this.#retry(toRetry)
      this.#sendQueued(nodeId)
    })
  }

  async #writeMarkers(nodeId: number, parcels: readonly Parcel[]): Promise<readonly WriteResult[]> {
    const { logger, markers } = this.#ports
    try {
      const response = await markers.send(nodeId, { markers: buildRequestMarkers(parcels) })
      const errors = new Map<string, KafkaErrorName>()
      for (const { producerId, topics } of response.markers) {
        for (const { name, partitions } of topics) {
          for (const { partitionIndex, errorCode } of partitions) {
            errors.set(`${producerId}\0${name}\0${partitionIndex}`, errorName(errorCode))
          }
        }
      }
      return parcels.map(({ delivery, topic, partition }) =>
        classifyError(errors.get(`${delivery.transaction.producerId}\0${topic}\0${partition}`)),
      )
    } catch (error) {
      logger.write('debug', 'transaction.markers-send-failed', { broker: nodeId, count: parcels.length, error: String(error) })
      return parcels.map(() => 'retry')
    }
  }

  #handleResult({ delivery, topic, partition, lookupFailures }: Parcel, result: WriteResult, toRetry: Parcel[]): void {
    if (delivery.isStopped) return
    if (result === 'retry') {
      toRetry.push({ delivery, topic, partition, lookupFailures })
    } else if (result === 'fenced') {
      const { transactionalId, producerId, producerEpoch } = delivery.transaction
      this.#ports.logger.write('warn', 'transaction.markers-fenced', {
        transactionalId,
        producerId,
        producerEpoch,
        topic,
        partition,
      })
      this.#finish(delivery)
    } else if (--delivery.outstanding === 0) {
      this.#informCoordinator(delivery)
    }
  }

  #informCoordinator(delivery: Delivery): void {
    void delivery.complete().then(isDone => {
      if (delivery.isStopped) return
      if (isDone) this.#finish(delivery)
      else
        this.#ports.timers.after(retryMs, () => {
          if (!delivery.isStopped) this.#informCoordinator(delivery)
        })
    })
  }

  #finish(delivery: Delivery): void {
    delivery.isStopped = true
    if (this.#deliveries.get(delivery.transaction.transactionalId) === delivery) {
      this.#deliveries.delete(delivery.transaction.transactionalId)
    }
    for (const resolve of delivery.waiters.splice(0)) resolve()
  }

  #retry(parcels: readonly Parcel[]): void {
    if (parcels.length === 0 || this.#isClosed) return
    this.#ports.timers.after(retryMs, () => this.#dispatch(parcels))
  }
}

function classifyError(error: KafkaErrorName | undefined): WriteResult {
  switch (error) {
    case 'NONE':
    // A partition with old record formats has no transactions.
    case 'UNSUPPORTED_FOR_MESSAGE_FORMAT':
      return 'written'
    case 'INVALID_PRODUCER_EPOCH':
    case 'PRODUCER_FENCED':
    case 'TRANSACTION_COORDINATOR_FENCED':
      return 'fenced'
    default:
      return 'retry'
  }
}

function buildRequestMarkers(parcels: readonly Parcel[]): Marker[] {
  const byDelivery = new Map<Delivery, Map<string, number[]>>()
  for (const { delivery, topic, partition } of parcels) {
    const topics = byDelivery.get(delivery) ?? new Map<string, number[]>()
    byDelivery.set(delivery, topics)
    topics.set(topic, [...(topics.get(topic) ?? []), partition])
  }
  return [...byDelivery].map(([{ transaction, coordinatorEpoch }, topics]) => ({
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    transactionResult: transaction.status === 'PrepareCommit',
    topics: [...topics].map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
    coordinatorEpoch,
    transactionVersion: transaction.clientVersion,
  }))
}

function getOrCreateQueue(queues: Map<number, Parcel[]>, nodeId: number): Parcel[] {
  let queue = queues.get(nodeId)
  if (queue === undefined) {
    queue = []
    queues.set(nodeId, queue)
  }
  return queue
}
