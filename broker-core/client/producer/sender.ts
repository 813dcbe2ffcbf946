// The producer's send loop. Each time it wakes up, it:
// 1. fails the batches that have exceeded `delivery.timeout.ms`, or that may no longer be sent, as after a failed transaction;
// 2. requests a producer id and epoch (the `identity`), if it has none;
// 3. sends the batches that are due to their leaders, and sets a timer for the next one.
// After a response, each batch is acknowledged, retried, split or failed.
// When a batch is first sent, it gets a `stamp`: the producer id, epoch and base sequence, which its retries keep. Without
// idempotence, the base sequence is -1.
import type { CancelTimer } from '../../kafka/env/clock.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { Observers } from '../observers.ts'
import { backoffMs } from '../retry.ts'
import { retryAfterMs, TopicLeaders } from '../topic-leaders.ts'
import type { Accumulator } from './accumulator.ts'
import type { PartitionBatches, SendConditions } from './partition-batches.ts'
import { notNumbered, sendProduceRequest, type BatchResult } from './produce-request.ts'
import type { ProducerBatch } from './producer-batch.ts'
import type { Identity, ProducerIdentity } from './producer-identity.ts'
import type { ProducerEvent } from './producer-types.ts'
import type { SendRules } from './send-rules.ts'
import type { SenderSettings } from './sender-settings.ts'
import type { TransactionSender } from './transactions.ts'

/** The wake-up time of an immediate timer. It is earlier than that of any other timer. */
const asSoonAsPossibleMs = 0
const noPauseMs = 0

const everyBatch = (): boolean => true

/** The content of one Produce request. */
interface BatchesForBroker {
  readonly brokerId: number
  /** Each batch, with the queue of its partition. */
  readonly batches: Map<ProducerBatch, PartitionBatches>
  /** A request has at most one batch of each partition. */
  readonly partitions: Set<PartitionBatches>
  bytes: number
}

/** Takes batches out of the accumulator when they are due, sends them to their leaders and handles the responses. */
export class Sender implements TransactionSender {
  readonly #client: KafkaClient
  readonly #settings: SenderSettings
  readonly #accumulator: Accumulator
  readonly #identity: ProducerIdentity
  /** Hooks, such as those of a transaction. They prepare each request, learn of failed batches, and can forbid further sending. */
  readonly #rules: SendRules
  readonly #events: Observers<ProducerEvent>
  readonly #leaders: TopicLeaders
  /** The number of running requests, by broker. */
  readonly #inFlight = new Map<number, number>()
  #requestCount = 0
  #isRequestingIdentity = false
  #wakeUp: { readonly atMs: number; readonly cancel: CancelTimer } | undefined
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
    const atMs = delayMs <= 0 ? asSoonAsPossibleMs : clock.monotonicMs() + delayMs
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
    if (this.#accumulator.isIdle()) return
    await new Promise<void>(done => {
      this.#accumulator.flush(done)
      this.wakeIn(0)
    })
  }

  /** Fails all waiting batches, because their transaction has ended or failed. */
  dropWaiting(reason: KafkaClientError): void {
    this.#failWaiting(everyBatch, () => reason)
  }

  /** Fails the waiting batches that `isDropped` selects. The failures are not reported to the rules. */
  #failWaiting(isDropped: (batch: ProducerBatch) => boolean, findReason: (batch: ProducerBatch) => KafkaClientError): void {
    let hasDropped = false
    for (const partition of this.#accumulator.activePartitions()) {
      for (const batch of partition.removeWaiting(isDropped)) {
        hasDropped = true
        // A batch that was sent before may have used up sequence numbers, which will now be missing.
        if (batch.stamp !== undefined) this.#identity.noteSequenceGap()
        this.#fail(batch, findReason(batch))
      }
    }
    if (hasDropped) this.#wakeWaiters()
  }

  /** Like `#failWaiting`, but also reports each failure to the rules. That fails the current transaction, if there is one. */
  #giveUpWaiting(isGivenUp: (batch: ProducerBatch) => boolean, findReason: (batch: ProducerBatch) => KafkaClientError): void {
    this.#failWaiting(isGivenUp, batch => {
      const reason = findReason(batch)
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
    const hasExpiredBatches = this.#accumulator.waitingSinceMs() <= nowMs - deliveryTimeoutMs
    if (hasExpiredBatches) {
      this.#giveUpWaiting(
        batch => nowMs - batch.createdAtMs >= deliveryTimeoutMs,
        batch => createTimeoutError(batch, deliveryTimeoutMs),
      )
    }
    const reasonNotToSend = this.#rules.findReasonNotToSend()
    if (reasonNotToSend !== undefined) this.dropWaiting(reasonNotToSend)
    const identity = this.#identity.ifKnown()
    if (identity === undefined) {
      if (this.#accumulator.hasWaiting()) void this.#requestIdentity()
    } else {
      // Each call sends at most one batch per partition.
      let hasSent = true
      while (hasSent) hasSent = this.#sendDue(identity, nowMs)
      this.#wakeWhenDue(nowMs)
    }
  }

  async #requestIdentity(): Promise<void> {
    if (this.#isRequestingIdentity) return
    this.#isRequestingIdentity = true
    try {
      await this.#identity.get()
    } catch (error) {
      this.#giveUpWaiting(everyBatch, () => asKafkaError(error))
    }
    this.#isRequestingIdentity = false
    this.wakeIn(0)
  }

  #createSendConditions(nowMs: number) {
    return { nowMs, lingerMs: this.#settings.lingerMs, isUrgent: this.#accumulator.isFlushing() || this.needsRoom() }
  }

  /**
   * Returns whether anything was sent. As in Java's producer, once a batch is due, its request also takes the first batch of the
   * broker's other partitions.
   */
  #sendDue(identity: Identity, nowMs: number): boolean {
    const byBroker = new Map<number, BatchesForBroker>()
    const conditions = this.#createSendConditions(nowMs)
    for (const partition of this.#accumulator.activePartitions()) this.#addBatch(byBroker, partition, identity, conditions)
    if (byBroker.size === 0) return false
    // The second pass adds batches that are not due yet to the requests that are sent anyway.
    const joiningConditions = { ...conditions, canJoinRequest: true }
    for (const partition of this.#accumulator.activePartitions()) this.#addBatch(byBroker, partition, identity, joiningConditions)
    for (const brokerBatches of byBroker.values()) void this.#send(brokerBatches)
    return true
  }

  /** Adds the partition's next batch to the request for its leader, if the batch is due and the limits allow it. */
  #addBatch(
    byBroker: Map<number, BatchesForBroker>,
    partition: PartitionBatches,
    identity: Identity,
    conditions: SendConditions,
  ): void {
    if (partition.dueAtMs(conditions) > conditions.nowMs) return
    const brokerId = this.#leaders.leaderOf(partition.topic, partition.partition, conditions.nowMs)
    if (brokerId === undefined || (this.#inFlight.get(brokerId) ?? 0) >= this.#settings.inFlightMax) return
    let brokerBatches = byBroker.get(brokerId)
    // The second pass only fills existing requests.
    if (brokerBatches === undefined && conditions.canJoinRequest) return
    if (brokerBatches !== undefined && !this.#hasRoomFor(partition, brokerBatches)) return
    const batch = partition.take(brokerId, identity, conditions)
    if (batch === undefined) return
    // A batch is closed to further records when it fills up, or else when it is first taken. The event for a full one was already emitted.
    const wasClosedJustNow = batch.attempts === 0 && batch.closedFor !== 'full'
    if (wasClosedJustNow) this.#events.emit?.(toBatchClosedEvent(batch))
    if (brokerBatches === undefined) {
      brokerBatches = { brokerId, batches: new Map(), partitions: new Set(), bytes: 0 }
      byBroker.set(brokerId, brokerBatches)
    }
    brokerBatches.batches.set(batch, partition)
    brokerBatches.partitions.add(partition)
    brokerBatches.bytes += batch.builder.sizeBytes()
  }

  #hasRoomFor(partition: PartitionBatches, request: BatchesForBroker): boolean {
    return !request.partitions.has(partition) && request.bytes + partition.nextBytes() <= this.#settings.requestBytesMax
  }

  #wakeWhenDue(nowMs: number): void {
    const dueAtMs = this.#accumulator.dueAtMs(this.#createSendConditions(nowMs))
    // No batch is waiting, or all are waiting for a response, which wakes the sender anyway.
    if (dueAtMs === Number.POSITIVE_INFINITY) return
    // A batch that is already due could not be sent, for example because its leader is unknown.
    const isBlocked = dueAtMs <= nowMs
    this.wakeIn(isBlocked ? retryAfterMs : dueAtMs - nowMs)
  }

  async #send({ brokerId, batches }: BatchesForBroker): Promise<void> {
    const request = ++this.#requestCount
    this.#inFlight.set(brokerId, (this.#inFlight.get(brokerId) ?? 0) + 1)
    const batchList = [...batches.keys()]
    const onResult = (batch: ProducerBatch, result: BatchResult): void =>
      this.#handleResult(batches.get(batch) as PartitionBatches, batch, result)
    try {
      // Within a transaction, the partitions may first have to be added to it.
      await this.#rules.prepare(batchList)
      for (const batch of batchList) {
        // `seal` compresses the records and writes the batch header. A retry reuses the result.
        batch.encoded ??= batch.builder.seal(batch.stamp ?? notNumbered, this.#settings.packing, this.#client.env)
      }
      this.#events.emit?.(toRequestSentEvent(request, brokerId, batchList))
      const target = { settings: this.#settings, nodeId: brokerId, transactionVersion: this.#identity.transactionVersion() }
      await sendProduceRequest(this.#client, target, batchList, onResult)
      this.#events.emit?.({ type: 'requestAnswered', request, brokerId })
    } catch (error) {
      const failure = asKafkaError(error)
      for (const [batch, partition] of batches) if (partition.isInFlight(batch)) onResult(batch, { error: failure })
    }
    this.#inFlight.set(brokerId, (this.#inFlight.get(brokerId) ?? 1) - 1)
    this.#wakeWaiters()
  }

  #handleResult(partition: PartitionBatches, batch: ProducerBatch, result: BatchResult): void {
    if (!('error' in result)) return this.#acknowledge(partition, batch, result.baseOffset, result.appendTimeMs)
    const { error } = result
    batch.lastError = error
    switch (decideAfterFailure(error, batch.builder.recordCount)) {
      case 'split':
        return partition.putBackHalves(batch)
      case 'renumber':
        return this.#renumber(partition, batch, error)
      case 'retry':
        // If the response has named the new leader, there is nothing to wait for.
        if (result.hasNewLeader === true) return this.#retry(partition, batch, error, noPauseMs)
        return this.#retryAfterBackoff(partition, batch, error)
      case 'give up':
        return this.#giveUp(partition, batch, error)
    }
  }

  #acknowledge(partition: PartitionBatches, batch: ProducerBatch, baseOffset: number, appendTimeMs: number): void {
    partition.succeeded(batch)
    this.#accumulator.release(batch)
    this.#events.emit?.({ type: 'batchAcknowledged', ...identifyBatch(batch), baseOffset })
    batch.succeed(baseOffset, appendTimeMs)
    // The buffer is not reused with acks=0 or after a retry, because a connection may still be sending it.
    if (this.#settings.acks !== 0 && batch.attempts === 0) this.#accumulator.reuse(batch)
  }

  #retryAfterBackoff(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError): void {
    this.#leaders.markStale(batch.topic)
    const pauseMs = backoffMs(batch.attempts + 1, this.#client.env.random, this.#settings.backoff)
    this.#retry(partition, batch, error, pauseMs)
  }

  /** Handles a sequence error: restarts the partition's sequence numbers, if that is allowed, and retries the batch. */
  #renumber(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError): void {
    // If an earlier batch is still unacknowledged, that explains the error, and a retry is enough.
    if (!partition.hasPredecessor(batch)) {
      if (!this.#rules.mayRenumber) return this.#giveUp(partition, batch, error)
      // The sequence restarts at 0 in the next producer epoch. If the epochs are used up, the producer needs a new id.
      const hasNextEpoch = partition.renumber()
      if (!hasNextEpoch) this.#identity.renew()
    }
    this.#retry(partition, batch, error, noPauseMs)
  }

  #retry(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError, pauseMs: number): void {
    const mustGiveUp = batch.attempts >= this.#settings.retries || this.#rules.findReasonNotToSend() !== undefined
    if (mustGiveUp) return this.#giveUp(partition, batch, error)
    batch.attempts++
    batch.notBeforeMs = this.#client.env.clock.monotonicMs() + pauseMs
    partition.putBack(batch)
    this.#events.emit?.({ type: 'batchRetried', ...identifyBatch(batch), error, pauseMs })
  }

  #giveUp(partition: PartitionBatches, batch: ProducerBatch, error: KafkaClientError): void {
    partition.discard(batch)
    this.#identity.noteSequenceGap()
    this.#rules.failed(error)
    this.#fail(batch, error)
  }

  /** Called when a topic's metadata cannot be fetched. Its batches keep waiting after a retriable error, unless the topic is missing. */
  #failTopic(topic: string, error: KafkaClientError): void {
    if (error.retriable && error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') return
    this.#giveUpWaiting(
      batch => batch.topic === topic,
      () => error,
    )
  }

  #fail(batch: ProducerBatch, error: KafkaClientError): void {
    this.#accumulator.release(batch)
    this.#events.emit?.({ type: 'batchFailed', ...identifyBatch(batch), error })
    batch.fail(error)
  }

  /** Called after a response or a failure, which may have freed memory, completed a flush, or unblocked further batches. */
  #wakeWaiters(): void {
    this.onRelease()
    this.#accumulator.completeFinishedFlushes()
    if (!this.#accumulator.isIdle()) this.wakeIn(0)
  }
}

type FailureAction =
  | 'retry'
  | 'split'
  /** The broker expects other sequence numbers from this producer. */
  | 'renumber'
  | 'give up'

const sequenceErrors: ReadonlySet<string> = new Set([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
])

/** Decides what to do with a batch that was refused or got no response. */
function decideAfterFailure(error: KafkaClientError, recordCount: number): FailureAction {
  if (error.code === 'MESSAGE_TOO_LARGE' && recordCount > 1) return 'split'
  if (error.retriable) return 'retry'
  return sequenceErrors.has(error.code) ? 'renumber' : 'give up'
}

/** The error for a batch that has waited too long. */
function createTimeoutError({ topic, partition, lastError }: ProducerBatch, deliveryTimeoutMs: number): KafkaClientError {
  const reason = lastError === undefined ? 'it could not be sent' : `the last attempt ended with ${lastError.code}`
  const detail = `not acknowledged within ${deliveryTimeoutMs} ms (delivery.timeout.ms): ${reason}`
  return new KafkaClientError('REQUEST_TIMED_OUT', { topic, partition }, detail, lastError)
}

const asKafkaError = (error: unknown): KafkaClientError =>
  error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error)

const identifyBatch = ({ topic, partition, number }: ProducerBatch) => ({ topic, partition, batch: number })

const toBatchClosedEvent = (batch: ProducerBatch): ProducerEvent => ({
  type: 'batchClosed',
  ...identifyBatch(batch),
  reason: batch.closedFor ?? 'full',
  records: batch.builder.recordCount,
  bytes: batch.builder.sizeBytes(),
})

const toRequestSentEvent = (request: number, brokerId: number, batches: readonly ProducerBatch[]): ProducerEvent => ({
  type: 'requestSent',
  request,
  brokerId,
  batches: batches.map(batch => ({
    ...identifyBatch(batch),
    records: batch.builder.recordCount,
    bytes: batch.encoded?.length ?? 0,
    baseSequence: batch.stamp?.baseSequence ?? -1,
  })),
})
