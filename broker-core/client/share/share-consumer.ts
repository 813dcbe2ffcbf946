// The share consumer, modeled on Kafka's Java share consumer. A record that it has acquired from a broker goes through these stages:
// 1. It is *waiting*, until a poll or a `for await` loop delivers it to the application.
// 2. It is *open*, until it gets an acknowledgement: from `acknowledge` in the explicit mode, or automatically in the implicit mode.
// 3. The next poll, commit or close *hands over* the acknowledgement to the `ShareReader`, which sends it with its next request.
// After the acknowledgement `renew`, the record stays with this consumer as *renewed*, and the next poll delivers it again.
import type { PartitionOffset } from '../admin/admin-types.ts'
import type { CancelSignal } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError } from '../client-error.ts'
import { clientFrom, type ClientSource, type Shareable, type UsedClient } from '../client-source.ts'
import { clientOptionsOf, type Security } from '../properties/client-properties.ts'
import {
  readShareProperties,
  type ShareConsumerProperties,
  extractShareFetchSettings,
  type ShareValues,
} from '../properties/share-properties.ts'
import { AcknowledgementReports } from './acknowledgement-reports.ts'
import { HeldRecords } from './held-records.ts'
import { ShareReader } from './share-reader.ts'
import type {
  AcknowledgementCommitCallback,
  AcknowledgeType,
  CommittedAcknowledgements,
  ShareConsumerRecord,
} from './share-types.ts'

const pollDefaultMs = 1_000
/** A `for await` loop sends its acknowledgements at this interval, so that they arrive before the locks of their records expire. */
const loopCommitIntervalMs = 200
const acknowledgeTypes: readonly AcknowledgeType[] = ['accept', 'release', 'reject', 'renew']

/** A consumer's membership in its group. Its topics cannot change, so a new subscription needs a new membership. */
interface Member {
  readonly reader: ShareReader
  readonly topics: readonly string[]
}

const createUsageError = (text: string): KafkaClientError => new KafkaClientError('INVALID_REQUEST', {}, text)

/**
 * Reads topics like a queue, as a member of a share group (KIP-932). It connects at the first poll. With `share.acknowledgement.mode` set
 * to `implicit`, the next poll or commit accepts the delivered records. With `explicit`, the application acknowledges each one.
 */
export class KafkaShareConsumer<K = Uint8Array, V = Uint8Array> {
  /** The Kafka client, and a `close` that leaves it open if it is shared with others. */
  readonly #clientHandle: UsedClient
  readonly #config: ShareValues<K, V>
  readonly #isImplicit: boolean
  /** The acquired records, each with its stage. */
  readonly #held: HeldRecords<K, V>
  /** Delivers the brokers' responses to acknowledgements to the application. */
  readonly #reports: AcknowledgementReports
  #topics: readonly string[] = []
  /** Undefined while this consumer is not in the group. */
  #member: Member | undefined
  /** Resolves when all earlier memberships have been closed. */
  #leaving: Promise<unknown> = Promise.resolve()
  /** `wakeup` aborts this. The poll that it ends replaces it with a new one. */
  #wakeup = new Canceller()
  #isPolling = false
  /** Set once `close` has been called. */
  #closing: Promise<void> | undefined

  /** @internal */
  constructor(properties: Shareable<ShareConsumerProperties<K, V>>, source: ClientSource, security: Security = {}) {
    const values = readShareProperties(properties)
    const name = values['client.id'] || `consumer-${values['group.id']}`
    this.#config = values
    this.#clientHandle = clientFrom(source, () => ({
      ...clientOptionsOf(values, security, name),
      createsTopics: values['allow.auto.create.topics'],
    }))
    this.#isImplicit = values['share.acknowledgement.mode'] === 'implicit'
    this.#held = new HeldRecords({ key: values['key.deserializer'], value: values['value.deserializer'] })
    this.#reports = new AcknowledgementReports(values.logger, name, record => this.#held.acknowledgementFailed(record))
  }

  /** From the next poll on, reads these topics instead of the earlier ones. */
  subscribe(topics: readonly string[] | string): void {
    const names = typeof topics === 'string' ? [topics] : topics
    if (!Array.isArray(names) || !names.every(name => typeof name === 'string' && name !== ''))
      throw createUsageError('A share consumer subscribes to a name or a list of names. Share groups have no patterns.')
    const sortedNames = [...new Set<string>(names)].sort()
    // The array is replaced only if the topics differ, because a new array makes the next poll leave the group and join again.
    if (sortedNames.join() !== this.#topics.join()) this.#topics = sortedNames
  }

  subscription(): readonly string[] {
    return this.#topics
  }

  /** Sends the acknowledgements so far, releases all other records and leaves the group. */
  async unsubscribe(): Promise<void> {
    this.#topics = []
    if (this.#isPolling) this.wakeup()
    await this.#leave()
  }

  /**
   * Returns up to `max.poll.records` records, or none if nothing arrives within `timeoutMs`. In the implicit mode it first accepts
   * the records of the last poll. In the explicit mode they must have been acknowledged, and those that were renewed come again.
   */
  async poll(timeoutMs: number = pollDefaultMs): Promise<ShareConsumerRecord<K, V>[]> {
    await this.#receive(timeoutMs)
    return this.#held.take(this.#config['max.poll.records'])
  }

  /**
   * Yields the records one by one, for `for await`. In the implicit mode a record is accepted when the loop asks for the next one.
   * The record at which the loop throws or breaks is released, unless it was acknowledged. Later ones wait for the next poll.
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<ShareConsumerRecord<K, V>, void, undefined> {
    const { clock } = this.#clientHandle.client.env
    while (!this.#isClosed()) {
      await this.#receive(pollDefaultMs).catch((error: unknown) => {
        // Closing the consumer ends the loop without an error.
        if (!this.#isClosed()) throw error
      })
      let sentAtMs = clock.monotonicMs()
      while (this.#held.hasWaiting) {
        yield* this.#yieldNext()
        const isCommitDue = clock.monotonicMs() - sentAtMs >= loopCommitIntervalMs
        if (isCommitDue) {
          sentAtMs = clock.monotonicMs()
          void this.#sendAcknowledgements()
        }
      }
    }
  }

  /** Yields the next waiting record, and then settles it: `settle` acknowledges a record unless it is already accepted or rejected. */
  *#yieldNext(): Generator<ShareConsumerRecord<K, V>, void, undefined> {
    const record = this.#held.take(1)[0]
    if (record === undefined) return
    let isProcessed = false
    try {
      yield record
      // This line is only reached when the application's loop asks for the next record.
      isProcessed = true
      if (this.#isImplicit) this.#held.settle(record, 'accept')
    } finally {
      // The loop has ended with `break` or with an exception. A generator cannot tell which, so the record is released in both cases.
      if (!isProcessed) {
        this.#held.settle(record, 'release')
        void this.#sendAcknowledgements()
      }
    }
  }

  /** Sets the acknowledgement of a record, in the explicit mode. The next poll, commit or close sends it. */
  acknowledge(record: PartitionOffset, type: AcknowledgeType = 'accept'): void {
    if (this.#isImplicit) throw createUsageError('To acknowledge single records, set share.acknowledgement.mode to explicit.')
    if (!acknowledgeTypes.includes(type))
      throw createUsageError(`The type must be one of ${acknowledgeTypes.join(', ')}, not ${type}.`)
    const isHeld = this.#held.decide(record, type)
    // A signal handler may close the consumer while a record is being processed. That releases the record, and is not an error.
    if (isHeld || this.#isClosed()) return
    const { topic, partition, offset } = record
    const detail = `This consumer does not hold the record at offset ${offset}: it was acknowledged already, or never polled.`
    throw new KafkaClientError('INVALID_RECORD_STATE', { topic, partition }, detail)
  }

  /**
   * Sends the acknowledgements; in the implicit mode it first accepts all delivered records. As in Java, a failure does
   * not reject the promise: it is the `error` of its partition in the result.
   */
  async commitSync(): Promise<readonly CommittedAcknowledgements[]> {
    this.#expectNotClosed()
    this.#acceptImplicitly()
    // `during` returns the results that arrive while the acknowledgements are being sent.
    return this.#reports.during(() => this.#sendAcknowledgements())
  }

  /** Commits without waiting. The results go to the callback of `setAcknowledgementCommitCallback`. */
  commitAsync(): void {
    this.#expectNotClosed()
    this.#acceptImplicitly()
    void this.#sendAcknowledgements()
  }

  /** The callback gets the result of every acknowledgement, however it was sent. Without one, failures are logged. */
  setAcknowledgementCommitCallback(callback: AcknowledgementCommitCallback | null): void {
    this.#reports.callback = callback
  }

  /** How long the brokers lock a record for this consumer. Undefined until they have responded to a fetch. */
  acquisitionLockTimeoutMs(): number | undefined {
    return this.#member?.reader.lockMs
  }

  /** Ends the current poll, or the next one, early. */
  wakeup(): void {
    this.#wakeup.abort()
  }

  /** Sends the acknowledgements so far, leaves the group and disconnects. All other records are released, even in the implicit mode. */
  close(): Promise<void> {
    this.wakeup()
    this.#closing ??= this.#leave().then(() => this.#clientHandle.close())
    return this.#closing
  }

  /**
   * Ends like a crashed process: acknowledges nothing, and stays in its group until its session times out.
   *
   * @internal
   */
  abandon(): Promise<void> {
    this.#member?.reader.abandon()
    this.#member = undefined
    return this.close()
  }

  /** Accepts the records of the last poll, or checks that they were acknowledged. Then waits until there are new ones, or the timeout. */
  async #receive(timeoutMs: number): Promise<void> {
    this.#expectNotClosed()
    if (this.#isPolling) throw createUsageError('A poll is under way: await it before the next one.')
    if (this.#topics.length === 0) throw createUsageError('This consumer has no topics: call subscribe first.')
    this.#acceptImplicitly()
    this.#expectAllAcknowledged()
    this.#isPolling = true
    try {
      await this.#fetch(timeoutMs, this.#wakeup.signal)
    } finally {
      this.#isPolling = false
      if (this.#wakeup.signal.aborted) this.#wakeup = new Canceller()
    }
    this.#expectNotClosed()
  }

  #expectAllAcknowledged(): void {
    const [unacknowledged] = this.#held.inState('open')
    if (unacknowledged === undefined) return
    const { topic, partition, offset } = unacknowledged
    throw createUsageError(`Acknowledge every record before the next poll: offset ${offset} of ${topic}-${partition} is not.`)
  }

  /** Hands over the acknowledgements, and fetches new records unless some are still waiting. */
  async #fetch(timeoutMs: number, signal: CancelSignal): Promise<void> {
    const hasSubscriptionChanged = this.#member !== undefined && this.#member.topics !== this.#topics
    if (hasSubscriptionChanged) await this.#leave()
    this.#held.handOver()
    // Records whose locks the application has renewed are delivered again, once the brokers have confirmed the renewal.
    if (this.#held.inState('renewed').length > 0) await this.#sendAcknowledgements()
    this.#held.requeueRenewed()
    if (this.#held.hasWaiting || signal.aborted) {
      // This poll sends no fetch that could take the acknowledgements along, so they are sent on their own.
      void this.#sendAcknowledgements()
      return
    }
    this.#member ??= this.#join()
    const fetched = await this.#member.reader.poll(timeoutMs, signal)
    // The consumer may have left the group during the poll.
    if (this.#member !== undefined) this.#held.add(fetched)
  }

  #join(): Member {
    const topics = this.#topics
    const reader = new ShareReader(this.#clientHandle.client, {
      ...extractShareFetchSettings(this.#config),
      groupId: this.#config['group.id'],
      topics,
      acknowledged: results => this.#reports.add(results),
    })
    // This auto-creates missing topics, or reports them.
    void reader.lookForTopics(topics)
    return { reader, topics }
  }

  async #leave(): Promise<void> {
    const reader = this.#member?.reader
    this.#member = undefined
    this.#held.handOver()
    this.#held.clear()
    if (reader !== undefined) this.#leaving = Promise.all([this.#leaving, reader.close()])
    await this.#leaving
  }

  async #sendAcknowledgements(): Promise<void> {
    this.#held.handOver()
    await this.#member?.reader.commit()
  }

  #acceptImplicitly(): void {
    if (this.#isImplicit) for (const record of this.#held.inState('open')) this.#held.decide(record, 'accept')
  }

  #isClosed(): boolean {
    return this.#closing !== undefined
  }

  #expectNotClosed(): void {
    if (this.#isClosed()) throw new KafkaClientError('CLOSED', {}, 'The consumer is closed.')
  }
}
