import type { CancelTimer } from '../../kafka/env/clock.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { SendRules } from './send-rules.ts'
import type { Identity, ProducerIdentity } from './producer-identity.ts'
import { type BatchResult, sendProduceRequest } from './produce-request.ts'
import type { TransactionSender } from './transactions.ts'
import { type Backoff, backoffMs } from '../retry.ts'
import type { Observers } from '../observers.ts'
import type { Accumulator } from './accumulator.ts'
import type { Packing } from './batch-builder.ts'
import type { PartitionBatches, SendConditions } from './partition-batches.ts'
import type { ProducerBatch } from './producer-batch.ts'
import type { ProducerEvent } from './producer-types.ts'
import { afterFailure, overdue } from './failure-rules.ts'
import { about, batchClosed, requestSent } from './sender-events.ts'
import { retryAfterMs, TopicLeaders } from '../topic-leaders.ts'

export interface SenderSettings {
  readonly acks: -1 | 0 | 1
  readonly transactionalId: string | null
  readonly lingerMs: number
  readonly deliveryTimeoutMs: number
  readonly retries: number
  readonly inFlightMax: number
  readonly requestBytesMax: number
  readonly backoff: Backoff
  readonly packing: Packing
}

interface BatchesForBroker {
  readonly brokerId: number
  readonly batches: Map<ProducerBatch, PartitionBatches>
  /** A request has at most one batch of each. */
  readonly partitions: Set<PartitionBatches>
  bytes: number
}

/**
 * Takes batches out of the accumulator when they are due, sends them to the leaders of their partitions and handles the
 * responses.
 */
export class Sender implements TransactionSender {
  readonly #client: KafkaClient
  readonly #settings: SenderSettings
  readonly #accumulator: Accumulator
  readonly #identity: ProducerIdentity
  readonly #rules: SendRules
  readonly #events: Observers<ProducerEvent>
  readonly #leaders: TopicLeaders
  /** The number of running requests, by broker. */
  readonly #inFlight = new Map<number, number>()
  #requests = 0
  #isRequestingIdentity = false
  #wakeUp: { readonly atMs: number; readonly cancel: CancelTimer } | undefined
  #flushes: { readonly upTo: number; readonly done: () => void }[] = []
  /** Called when memory has been freed. */
  onRelease: () => void = () => {}
  /** Returns true while records wait for memory. Batches are then sent without waiting for more records. */
  needsRoom: () => boolean = () => false

  constructor(
    client: KafkaClient,
    settings: SenderSettings,
    accumulator: Accumulator,
    identity: ProducerIdentity,
    rules: SendRules,
    events: Observers<ProducerEvent>,
  ) {
    this.#client = client
    this.#settings = settings
    this.#accumulator = accumulator
    this.#identity = identity
    this.#rules = rules
    this.#events = events
    this.#leaders = new TopicLeaders(client, {
      changed: () => this.wakeIn(0),
      onError: (topic, error) => this.#failTopic(topic, error),
    })
  }

  /** Sets the only timer, for the earliest time at which something can be sent. */
  wakeIn(delayMs: number): void {
    const { clock, timers } = this.#client.env
    const atMs = delayMs <= 0 ? 0 : clock.monotonicMs() + delayMs
    if (this.#wakeUp !== undefined && this.#wakeUp.atMs <= atMs) return
    this.#wakeUp?.cancel()
    const wake = (): void => {
      this.#wakeUp = undefined
      this.#run()
    }
    this.#wakeUp = { atMs, cancel: delayMs <= 0 ? timers.soon(wake) : timers.after(delayMs, wake) }
  }

  /** Waits for all records that were added before. */
  async flush(): Promise<void> {
    const upTo = this.#accumulator.lastNumber()
    if (this.#accumulator.isSettledUpTo(upTo)) return
    await new Promise<void>(done => {
      this.#flushes.push({ upTo, done })
      this.wakeIn(0)
    })
  }

  /** Fails all waiting batches, because their transaction has ended or failed. */
  dropWaiting(reason: KafkaClientError): void {
    this.#drop(
      () => true,
      () => reason,
    )
  }

  #drop(isDropped: (batch: ProducerBatch) => boolean, reasonOf: (batch: ProducerBatch) => KafkaClientError): void {
    let isAny = false
    for (const partition of this.#accumulator.busy()) {
      for (const batch of partition.removeWaiting(isDropped)) {
        isAny = true
        if (batch.stamp !== undefined) this.#identity.missesRecords()
        this.#fail(batch, reasonOf(batch))
      }
    }
    if (isAny) this.#afterSettling()
  }

  /** Fails waiting batches. */
  #failWaiting(isGivenUp: (batch: ProducerBatch) => boolean, reasonOf: (batch: ProducerBatch) => KafkaClientError): void {
    this.#drop(isGivenUp, batch => {
      const reason = reasonOf(batch)
      this.#rules.failed(reason)
      return reason
    })
  }

  stop(): void {
    this.#wakeUp?.cancel()
  }

  #run(): void {
    const nowMs = this.#client.env.clock.monotonicMs()
    const { deliveryTimeoutMs } = this.#settings
    if (this.#oldestWaitingMs() <= nowMs - deliveryTimeoutMs) {
      this.#failWaiting(
        batch => nowMs - batch.createdAtMs >= deliveryTimeoutMs,
        batch => overdue(batch, deliveryTimeoutMs),
      )
    }
    const refusal = this.#rules.allow()
    if (refusal !== undefined) this.dropWaiting(refusal)
    const identity = this.#identity.ifKnown()
    if (identity === undefined) {
      if (this.#hasWaiting()) void this.#requestIdentity()
    } else {
      while (this.#sendDue(identity, nowMs)) {
        // Each iteration takes one batch from every partition that has one.
      }
      this.#wakeWhenDue(nowMs)
    }
  }

  #oldestWaitingMs(): number {
    let oldestMs = Number.POSITIVE_INFINITY
    for (const partition of this.#accumulator.busy()) oldestMs = Math.min(oldestMs, partition.waitingSinceMs())
    return oldestMs
  }

  async #requestIdentity(): Promise<void> {
    if (this.#isRequestingIdentity) return
    this.#isRequestingIdentity = true
    try {
      await this.#identity.get()
    } catch (error) {
      this.#failWaiting(
        () => true,
        () => asKafkaError(error),
      )
    }
    this.#isRequestingIdentity = false
    this.wakeIn(0)
  }

  #hasWaiting(): boolean {
    for (const partition of this.#accumulator.busy()) if (partition.waitingCount() > 0) return true
    return false
  }

  #conditions(nowMs: number) {
    return { nowMs, lingerMs: this.#settings.lingerMs, isUrgent: this.#flushes.length > 0 || this.needsRoom() }
  }

  /** Like Java's producer: once a batch is due, its request also takes the first batch of the broker's other partitions. */
  #sendDue(identity: Identity, nowMs: number): boolean {
    const orders = new Map<number, BatchesForBroker>()
    const conditions = this.#conditions(nowMs)
    for (const partition of this.#accumulator.busy()) this.#addBatch(orders, partition, identity, conditions)
    if (orders.size === 0) return false
    const alongside = { ...conditions, isAlongside: true }
    for (const partition of this.#accumulator.busy()) this.#addBatch(orders, partition, identity, alongside)
    for (const order of orders.values()) void this.#send(order)
    return true
  }

  #addBatch(
    orders: Map<number, BatchesForBroker>,
    partition: PartitionBatches,
    identity: Identity,
    conditions: SendConditions,
  ): void {
    if (partition.dueAtMs(conditions) > conditions.nowMs) return
    const brokerId = this.#leaders.leaderOf(partition.topic, partition.partition, conditions.nowMs)
    if (brokerId === undefined || (this.#inFlight.get(brokerId) ?? 0) >= this.#settings.inFlightMax) return
    let order = orders.get(brokerId)
    if (order === undefined ? conditions.isAlongside : order.partitions.has(partition)) return
    if (order !== undefined && order.bytes + partition.nextBytes() > this.#settings.requestBytesMax) return
    const batch = partition.take(brokerId, identity, conditions)
    if (batch === undefined) return
    // Full batches were already reported when they were closed.
    if (batch.attempts === 0 && batch.closedFor !== 'full') this.#events.emit?.(batchClosed(batch))
    if (order === undefined) orders.set(brokerId, (order = { brokerId, batches: new Map(), partitions: new Set(), bytes: 0 }))
    order.batches.set(batch, partition)
    order.partitions.add(partition)
    order.bytes += batch.builder.sizeBytes()
  }

  /** Running requests wake the sender when they are answered. */
  #wakeWhenDue(nowMs: number): void {
    const conditions = this.#conditions(nowMs)
    let dueAtMs = Number.POSITIVE_INFINITY
    for (const partition of this.#accumulator.busy()) dueAtMs = Math.min(dueAtMs, partition.dueAtMs(conditions))
    if (dueAtMs !== Number.POSITIVE_INFINITY) this.wakeIn(dueAtMs > nowMs ? dueAtMs - nowMs : retryAfterMs)
  }

  async #send(order: BatchesForBroker): Promise<void> {
    const { brokerId, batches } = order
    const request = ++this.#requests
    this.#inFlight.set(brokerId, (this.#inFlight.get(brokerId) ?? 0) + 1)
    const all = [...batches.keys()]
    const settle = (batch: ProducerBatch, result: BatchResult): void =>
      this.#settled(batches.get(batch) as PartitionBatches, batch, result)
    try {
      await this.#rules.prepare(all)
      for (const batch of all) {
        batch.encoded ??= batch.builder.seal(batch.stamp ?? notNumbered, this.#settings.packing, this.#client.env)
      }
      this.#events.emit?.(requestSent(request, brokerId, all))
      const target = { settings: this.#settings, nodeId: brokerId, transactionVersion: this.#identity.transactionVersion() }
      await sendProduceRequest(this.#client, target, all, settle)
      this.#events.emit?.({ type: 'requestAnswered', request, brokerId })
    } catch (error) {
      const failure = asKafkaError(error)
      for (const [batch, partition] of batches) if (partition.isInFlight(batch)) settle(batch, { error: failure })
    }
    this.#inFlight.set(brokerId, (this.#inFlight.get(brokerId) ?? 1) - 1)
    this.#afterSettling()
  }

  #settled(partition: PartitionBatches, batch: ProducerBatch, result: BatchResult): void {
    if (!('error' in result)) {
      partition.succeeded(batch)
      this.#accumulator.release(batch)
      this.#events.emit?.({ type: 'batchAcknowledged', ...about(batch), baseOffset: result.baseOffset })
      batch.succeed(result.baseOffset, result.appendTimeMs)
      // Without an answer, or after a repetition, a connection may still be sending it.
      if (this.#settings.acks !== 0 && batch.attempts === 0) this.#accumulator.reuse(batch)
      return
    }
    const { error } = result
    batch.lastError = error
    switch (afterFailure(error, batch.builder.recordCount)) {
      case 'split':
        return partition.putBackHalves(batch)
      case 'renumber':
        return this.#renumber(partition, batch, error)
      case 'repeat':
        if (result.hasNewLeader !== true) this.#leaders.markStale(batch.topic)
        return this.#repeat(partition, batch, error, result.hasNewLeader === true ? 0 : this.#pauseMs(batch))
      case 'give up':
        return this.#giveUp(partition, batch, error)
    }
  }

  #renumber(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError): void {
    if (!partition.hasPredecessor(batch)) {
      if (!this.#rules.mayRenumber) return this.#giveUp(partition, batch, error)
      if (!partition.renumber()) this.#identity.renew()
    }
    this.#repeat(partition, batch, error, 0)
  }

  #pauseMs(batch: ProducerBatch): number {
    return backoffMs(batch.attempts + 1, this.#client.env.random, this.#settings.backoff)
  }

  #repeat(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError, pauseMs: number): void {
    const isOver = batch.attempts >= this.#settings.retries || this.#rules.allow() !== undefined
    if (isOver) return this.#giveUp(partition, batch, error)
    batch.attempts++
    batch.notBeforeMs = this.#client.env.clock.monotonicMs() + pauseMs
    partition.putBack(batch)
    this.#events.emit?.({ type: 'batchRetried', ...about(batch), error, pauseMs })
  }

  #giveUp(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError): void {
    partition.discard(batch)
    this.#identity.missesRecords()
    this.#rules.failed(error)
    this.#fail(batch, error)
  }

  #failTopic(topic: string, error: KafkaClientError): void {
    if (error.retriable && error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') return
    this.#failWaiting(
      batch => batch.topic === topic,
      () => error,
    )
  }

  #fail(batch: ProducerBatch, error: KafkaClientError): void {
    this.#accumulator.release(batch)
    this.#events.emit?.({ type: 'batchFailed', ...about(batch), error })
    batch.fail(error)
  }

  #afterSettling(): void {
    this.onRelease()
    this.#flushes = this.#flushes.filter(({ upTo, done }) => {
      const isOpen = !this.#accumulator.isSettledUpTo(upTo)
      if (!isOpen) done()
      return isOpen
    })
    if (!this.#accumulator.isIdle()) this.wakeIn(0)
  }
}

const notNumbered = { producerId: -1, producerEpoch: -1, baseSequence: -1 }

const asKafkaError = (error: unknown): KafkaClientError =>
  error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error)
