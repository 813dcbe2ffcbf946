// The producer's send loop. Each time it wakes up, it:
// 1. fails the batches that have exceeded `delivery.timeout.ms`, or that may no longer be sent, as after a failed transaction;
// 2. requests a producer id and epoch (the `identity`), if it has none;
// 3. sends the batches that are due to their leaders, and sets a timer for the next one.
// When a batch is first sent, it gets a `stamp`: the producer id, epoch and base sequence, which its retries keep. Without
// idempotence, the base sequence is -1.
import type { CancelTimer } from '../../kafka/env/clock.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { Observers } from '../observers.ts'
import { retryAfterMs, TopicLeaders } from '../topic-leaders.ts'
import type { Accumulator } from './accumulator.ts'
import { BatchResultHandler } from './batch-results.ts'
import { type BatchesForBroker, DueBatches } from './due-batches.ts'
import type { PartitionBatches, SendConditions } from './partition-batches.ts'
import { notNumbered, sendProduceRequest, type BatchResult } from './produce-request.ts'
import type { ProducerBatch } from './producer-batch.ts'
import type { ProducerIdentity } from './producer-identity.ts'
import type { ProducerIdAndEpoch } from '../../kafka/model/ids.ts'
import type { ProducerEvent } from './producer-types.ts'
import type { SendRules } from './send-rules.ts'
import type { SenderSettings } from './sender-settings.ts'
import type { TransactionSender } from './transactions.ts'

/** The wake-up time of an immediate timer. It is earlier than that of any other timer. */
const asSoonAsPossibleMs = 0

const everyBatch = (): boolean => true

/** Takes batches out of the accumulator when they are due, sends them to their leaders and handles the responses. */
export class Sender implements TransactionSender {
  readonly #client: KafkaClient
  readonly #settings: SenderSettings
  readonly #accumulator: Accumulator
  readonly #identity: ProducerIdentity
  /** Hooks, such as those of a transaction. They prepare each request, learn of failed batches, and can forbid further sending. */
  readonly #rules: SendRules
  readonly #events: Observers<ProducerEvent>
  /** Selects the batches for each request. */
  readonly #dueBatches: DueBatches
  /** After a response, acknowledges, retries, splits or fails each batch. */
  readonly #results: BatchResultHandler
  readonly #inFlightCountByBroker = new Map<number, number>()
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
    const leaders = new TopicLeaders(client, {
      changed: () => this.wakeIn(0),
      onError: (topic, error) => this.#onTopicError(topic, error),
    })
    this.#dueBatches = new DueBatches({
      accumulator,
      leaders,
      events,
      requestBytesMax: settings.requestBytesMax,
      isAtInFlightLimit: brokerId => this.#countInFlight(brokerId) >= settings.inFlightMax,
    })
    this.#results = new BatchResultHandler({ env: client.env, settings, accumulator, identity, rules, leaders, events })
  }

  /** Makes the loop run after this delay. There is only one timer, so this does nothing if the loop is set to run earlier anyway. */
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

  /** Fails all waiting batches with this error. */
  dropWaiting(reason: KafkaClientError): void {
    this.#failWaiting(everyBatch, () => reason)
  }

  stop(): void {
    this.#wakeUp?.cancel()
  }

  #run(): void {
    const nowMs = this.#client.env.clock.monotonicMs()
    this.#failExpiredBatches(nowMs)
    const reasonNotToSend = this.#rules.findReasonNotToSend()
    if (reasonNotToSend !== undefined) this.dropWaiting(reasonNotToSend)
    const identity = this.#identity.ifKnown()
    if (identity !== undefined) {
      this.#sendDueBatches(identity, nowMs)
      this.#wakeWhenDue(nowMs)
    } else if (this.#accumulator.hasWaiting()) {
      void this.#requestIdentity()
    }
  }

  #failExpiredBatches(nowMs: number): void {
    const { deliveryTimeoutMs } = this.#settings
    const hasExpiredBatches = this.#accumulator.waitingSinceMs() <= nowMs - deliveryTimeoutMs
    if (!hasExpiredBatches) return
    this.#failWaitingAndTellRules(
      batch => nowMs - batch.createdAtMs >= deliveryTimeoutMs,
      batch => createTimeoutError(batch, deliveryTimeoutMs),
    )
  }

  async #requestIdentity(): Promise<void> {
    if (this.#isRequestingIdentity) return
    this.#isRequestingIdentity = true
    try {
      await this.#identity.get()
    } catch (error) {
      this.#failWaitingAndTellRules(everyBatch, () => asKafkaError(error))
    }
    this.#isRequestingIdentity = false
    this.wakeIn(0)
  }

  /** A request has at most one batch of each partition, so this repeats until nothing more can be sent. */
  #sendDueBatches(identity: ProducerIdAndEpoch, nowMs: number): void {
    for (;;) {
      const requests = this.#dueBatches.takeRequests(identity, this.#createSendConditions(nowMs))
      if (requests.length === 0) return
      for (const request of requests) void this.#send(request)
    }
  }

  #createSendConditions(nowMs: number): SendConditions {
    return { nowMs, lingerMs: this.#settings.lingerMs, isUrgent: this.#accumulator.isFlushing() || this.needsRoom() }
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
    const requestNumber = ++this.#requestCount
    this.#inFlightCountByBroker.set(brokerId, this.#countInFlight(brokerId) + 1)
    const batchList = [...batches.keys()]
    const onResult = (batch: ProducerBatch, result: BatchResult): void =>
      this.#results.handle(batches.get(batch) as PartitionBatches, batch, result)
    try {
      // Within a transaction, the partitions may first have to be added to it.
      await this.#rules.prepare(batchList)
      for (const batch of batchList) {
        // `seal` compresses the records and writes the batch header. A retry reuses the result.
        batch.encoded ??= batch.builder.seal(batch.stamp ?? notNumbered, this.#settings.packing, this.#client.env)
      }
      this.#events.emit?.(toRequestSentEvent(requestNumber, brokerId, batchList))
      const target = { settings: this.#settings, nodeId: brokerId, transactionVersion: this.#identity.transactionVersion() }
      await sendProduceRequest(this.#client, target, batchList, onResult)
      this.#events.emit?.({ type: 'requestAnswered', request: requestNumber, brokerId })
    } catch (error) {
      const failure = asKafkaError(error)
      // The batches that are still in flight have not received a result yet.
      for (const [batch, partition] of batches) if (partition.isInFlight(batch)) onResult(batch, { error: failure })
    }
    this.#inFlightCountByBroker.set(brokerId, this.#countInFlight(brokerId) - 1)
    this.#wakeWaiters()
  }

  /** Returns the number of running requests to a broker. */
  #countInFlight(brokerId: number): number {
    return this.#inFlightCountByBroker.get(brokerId) ?? 0
  }

  /** Called when a topic's metadata cannot be fetched. Its batches keep waiting after a retriable error, unless the topic is missing. */
  #onTopicError(topic: string, error: KafkaClientError): void {
    if (error.retriable && error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') return
    this.#failWaitingAndTellRules(
      batch => batch.topic === topic,
      () => error,
    )
  }

  /** Fails the waiting batches that `isSelected` selects. */
  #failWaiting(isSelected: (batch: ProducerBatch) => boolean, findReason: (batch: ProducerBatch) => KafkaClientError): void {
    let hasFailedAny = false
    for (const partition of this.#accumulator.activePartitions()) {
      for (const batch of partition.removeWaiting(isSelected)) {
        hasFailedAny = true
        // A batch that was sent before may have used up sequence numbers, which will now be missing.
        if (batch.stamp !== undefined) this.#identity.noteSequenceGap()
        this.#results.fail(batch, findReason(batch))
      }
    }
    if (hasFailedAny) this.#wakeWaiters()
  }

  /** Telling the rules about a failed batch fails the current transaction, if there is one. */
  #failWaitingAndTellRules(
    isSelected: (batch: ProducerBatch) => boolean,
    findReason: (batch: ProducerBatch) => KafkaClientError,
  ): void {
    this.#failWaiting(isSelected, batch => {
      const reason = findReason(batch)
      this.#rules.failed(reason)
      return reason
    })
  }

  /** Called after a response or a failure, which may have freed memory, completed a flush, or unblocked further batches. */
  #wakeWaiters(): void {
    this.onRelease()
    this.#accumulator.completeFinishedFlushes()
    if (!this.#accumulator.isIdle()) this.wakeIn(0)
  }
}

/** The error for a batch that has waited too long. */
function createTimeoutError({ topic, partition, lastError }: ProducerBatch, deliveryTimeoutMs: number): KafkaClientError {
  const reason = lastError === undefined ? 'it could not be sent' : `the last attempt ended with ${lastError.code}`
  const detail = `not acknowledged within ${deliveryTimeoutMs} ms (delivery.timeout.ms): ${reason}`
  return new KafkaClientError('REQUEST_TIMED_OUT', { topic, partition }, detail, lastError)
}

const asKafkaError = (error: unknown): KafkaClientError =>
  error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error)

const toRequestSentEvent = (request: number, brokerId: number, batches: readonly ProducerBatch[]): ProducerEvent => ({
  type: 'requestSent',
  request,
  brokerId,
  batches: batches.map(batch => ({
    topic: batch.topic,
    partition: batch.partition,
    batch: batch.number,
    records: batch.builder.recordCount,
    bytes: batch.encoded?.length ?? 0,
    baseSequence: batch.stamp?.baseSequence ?? -1,
  })),
})
