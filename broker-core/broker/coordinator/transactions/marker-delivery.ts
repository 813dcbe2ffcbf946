// The second phase of ending a transaction. After the coordinator has logged PrepareCommit or PrepareAbort, a marker is sent to every
// partition of the transaction with WriteTxnMarkers, and retried until it is written. Then the coordinator completes the transaction.

import type { Timers } from '../../../kafka/env/clock.ts'
import type { Logger } from '../../../kafka/env/logger.ts'
import { errorName, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { writeTxnMarkers } from '../../../kafka/protocol/messages/27-write-txn-markers.ts'
import type { CoordinatorMetadata, MarkerSender } from '../ports.ts'
import type { Transaction } from './transaction.ts'

type RequestMarker = RequestOf<typeof writeTxnMarkers>['markers'][number]

interface MarkerDeliveryPorts {
  readonly metadata: Pick<CoordinatorMetadata, 'partitionLeader'>
  readonly markers: MarkerSender
  readonly timers: Timers
  readonly logger: Logger
}

/** The work of writing all markers of one prepared transaction. It is stopped if another broker becomes the coordinator. */
interface Delivery {
  readonly transaction: Transaction
  readonly coordinatorEpoch: number
  /** The number of markers that are not confirmed yet. */
  outstanding: number
  isStopped: boolean
  /** Makes the coordinator write CompleteCommit or CompleteAbort to its log. Resolves with false if that must be tried again later. */
  readonly complete: () => Promise<boolean>
  /** Resolves the pending calls of `settled`. */
  readonly onFinished: (() => void)[]
}

/** The marker of one transaction for one partition. */
interface PartitionMarker {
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
const lookupFailuresMax = 5
const markersPerRequestMax = 5_000
/** More than one, so that a partition with slow replication does not hold up the transactions on other partitions. */
const requestsPerNodeMax = 5

/**
 * TXN-10: queues the markers by the broker that leads their partition. Only a few requests per broker are in flight, and the next one
 * takes the markers that have been queued meanwhile. The queues are bounded, because each transactional id has one delivery at most.
 */
export class MarkerDelivery {
  readonly #ports: MarkerDeliveryPorts
  readonly #deliveries = new Map<string, Delivery>()
  readonly #queues = new Map<number, PartitionMarker[]>()
  /** The number of requests in flight, by broker. */
  readonly #requestsInFlight = new Map<number, number>()
  #isClosed = false

  constructor(ports: MarkerDeliveryPorts) {
    this.#ports = ports
  }

  get size(): number {
    return this.#deliveries.size
  }

  /** Starts writing the markers, and calls `complete` when all are written. This replaces an earlier delivery of the same id. */
  send(transaction: Transaction, coordinatorEpoch: number, complete: () => Promise<boolean>): void {
    const earlier = this.#deliveries.get(transaction.transactionalId)
    if (earlier !== undefined) this.#finish(earlier)
    const delivery: Delivery = {
      transaction,
      coordinatorEpoch,
      outstanding: 0,
      isStopped: false,
      complete,
      onFinished: [],
    }
    this.#deliveries.set(transaction.transactionalId, delivery)
    const markers: PartitionMarker[] = []
    for (const [topic, partitions] of transaction.partitions) {
      for (const partition of partitions) markers.push({ delivery, topic, partition, lookupFailures: 0 })
    }
    delivery.outstanding = markers.length
    if (markers.length === 0) this.#completeTransaction(delivery)
    else this.#dispatch(markers)
  }

  /** Resolves when no markers of this id are being written any more, or after `timeoutMs`. */
  settled(transactionalId: string, timeoutMs: number): Promise<void> {
    const delivery = this.#deliveries.get(transactionalId)
    if (delivery === undefined) return Promise.resolve()
    return new Promise(resolve => {
      const cancel = this.#ports.timers.after(timeoutMs, resolve)
      delivery.onFinished.push(() => {
        cancel()
        resolve()
      })
    })
  }

  /** Call this when another broker has become the coordinator of some transactional ids. That broker sends their markers (TXN-15). */
  stop(isAffected: (transactionalId: string) => boolean): void {
    for (const [transactionalId, delivery] of this.#deliveries) if (isAffected(transactionalId)) this.#finish(delivery)
  }

  close(): void {
    this.#isClosed = true
    this.stop(() => true)
    this.#queues.clear()
  }

  /** Queues each marker for the leader of its partition, and sends the queues. */
  #dispatch(markers: readonly PartitionMarker[]): void {
    const toRetry: PartitionMarker[] = []
    const nodes = new Set<number>()
    for (const marker of markers) {
      if (marker.delivery.isStopped) continue
      const leader = this.#ports.metadata.partitionLeader(marker.topic, marker.partition)
      if (leader === undefined) marker.lookupFailures += 1
      const isTopicDeleted = leader === undefined && marker.lookupFailures >= lookupFailuresMax
      if (isTopicDeleted) {
        // A deleted topic needs no marker, so it counts as written.
        this.#handleFinalResult(marker, 'written')
      } else if (leader === undefined || leader < 0) {
        // The partition is not in the metadata yet, or has no leader.
        toRetry.push(marker)
      } else {
        getOrCreateQueue(this.#queues, leader).push(marker)
        nodes.add(leader)
      }
    }
    this.#retry(toRetry)
    for (const nodeId of nodes) this.#sendQueued(nodeId)
  }

  #sendQueued(nodeId: number): void {
    const requestCount = this.#requestsInFlight.get(nodeId) ?? 0
    if (requestCount >= requestsPerNodeMax || this.#isClosed) return
    const queued = this.#queues.get(nodeId)?.splice(0, markersPerRequestMax) ?? []
    const markers = queued.filter(marker => !marker.delivery.isStopped)
    if (markers.length === 0) return
    this.#requestsInFlight.set(nodeId, requestCount + 1)
    void this.#writeMarkers(nodeId, markers).then(results => {
      this.#requestsInFlight.set(nodeId, (this.#requestsInFlight.get(nodeId) ?? 1) - 1)
      this.#handleResults(markers, results)
      this.#sendQueued(nodeId)
    })
  }

  async #writeMarkers(nodeId: number, markers: readonly PartitionMarker[]): Promise<readonly WriteResult[]> {
    const { logger, markers: sender } = this.#ports
    try {
      const response = await sender.send(nodeId, { markers: buildRequestMarkers(markers) })
      const errors = indexErrors(response)
      return markers.map(({ delivery, topic, partition }) =>
        classifyError(errors.get(toErrorKey(delivery.transaction.producerId, topic, partition))),
      )
    } catch (error) {
      logger.write('debug', 'transaction.markers-send-failed', { broker: nodeId, count: markers.length, error: String(error) })
      return markers.map(() => 'retry')
    }
  }

  /** `results` has one entry for each marker, in the same order. */
  #handleResults(markers: readonly PartitionMarker[], results: readonly WriteResult[]): void {
    const toRetry: PartitionMarker[] = []
    for (const [index, marker] of markers.entries()) {
      if (marker.delivery.isStopped) continue
      const result = results[index] ?? 'retry'
      if (result === 'retry') toRetry.push(marker)
      else this.#handleFinalResult(marker, result)
    }
    this.#retry(toRetry)
  }

  /** Gives up the delivery if a newer producer or coordinator has fenced it. Otherwise completes the transaction after its last marker. */
  #handleFinalResult({ delivery, topic, partition }: PartitionMarker, result: 'written' | 'fenced'): void {
    if (result === 'fenced') {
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
      this.#completeTransaction(delivery)
    }
  }

  #completeTransaction(delivery: Delivery): void {
    void delivery.complete().then(isDone => {
      if (delivery.isStopped) return
      if (isDone) this.#finish(delivery)
      else
        this.#ports.timers.after(retryMs, () => {
          if (!delivery.isStopped) this.#completeTransaction(delivery)
        })
    })
  }

  #finish(delivery: Delivery): void {
    delivery.isStopped = true
    if (this.#deliveries.get(delivery.transaction.transactionalId) === delivery) {
      this.#deliveries.delete(delivery.transaction.transactionalId)
    }
    for (const resolve of delivery.onFinished.splice(0)) resolve()
  }

  #retry(markers: readonly PartitionMarker[]): void {
    if (markers.length === 0 || this.#isClosed) return
    this.#ports.timers.after(retryMs, () => this.#dispatch(markers))
  }
}

const toErrorKey = (producerId: number, topic: string, partition: number): string => `${producerId}\0${topic}\0${partition}`

function indexErrors(response: ResponseOf<typeof writeTxnMarkers>): Map<string, KafkaErrorName> {
  const errors = new Map<string, KafkaErrorName>()
  for (const { producerId, topics } of response.markers) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions)
        errors.set(toErrorKey(producerId, name, partitionIndex), errorName(errorCode))
    }
  }
  return errors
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

function buildRequestMarkers(markers: readonly PartitionMarker[]): RequestMarker[] {
  const byDelivery = new Map<Delivery, Map<string, number[]>>()
  for (const { delivery, topic, partition } of markers) {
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

function getOrCreateQueue(queues: Map<number, PartitionMarker[]>, nodeId: number): PartitionMarker[] {
  let queue = queues.get(nodeId)
  if (queue === undefined) {
    queue = []
    queues.set(nodeId, queue)
  }
  return queue
}
