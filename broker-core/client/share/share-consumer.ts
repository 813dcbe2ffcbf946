import type { PartitionOffset } from '../admin/admin-types.ts'
import type { CancelSignal } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError } from '../client-error.ts'
import { clientFrom, type ClientSource, type Shareable, type UsedClient } from '../client-source.ts'
import { clientOptionsOf, type Security } from '../properties/client-properties.ts'
import {
  readShareProperties,
  type ShareConsumerProperties,
  shareSettingsOf,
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
/** A slow loop sends its acknowledgements as it goes, while their locks last. */
const loopSendsAfterMs = 200
const acknowledgeTypes: readonly AcknowledgeType[] = ['accept', 'release', 'reject', 'renew']

const misuse = (text: string): KafkaClientError => new KafkaClientError('INVALID_REQUEST', {}, text)

/** Reads topics like a queue, as a member of a share group (KIP-932). It connects at the first poll. */
export class KafkaShareConsumer<K = Uint8Array, V = Uint8Array> {
  readonly #used: UsedClient
  readonly #values: ShareValues<K, V>
  readonly #isImplicit: boolean
  readonly #held: HeldRecords<K, V>
  readonly #reports: AcknowledgementReports
  #topics: readonly string[] = []
  #member: { readonly reader: ShareReader; readonly topics: readonly string[] } | undefined
  #leaving: Promise<unknown> = Promise.resolve()
  #wakeup = new Canceller()
  #isPolling = false
  #closing: Promise<void> | undefined

  /** @internal */
  constructor(properties: Shareable<ShareConsumerProperties<K, V>>, source: ClientSource, security: Security = {}) {
    const values = readShareProperties(properties)
    const name = values['client.id'] || `consumer-${values['group.id']}`
    this.#values = values
    this.#used = clientFrom(source, () => ({
      ...clientOptionsOf(values, security, name),
      createsTopics: values['allow.auto.create.topics'],
    }))
    this.#isImplicit = values['share.acknowledgement.mode'] === 'implicit'
    this.#held = new HeldRecords({ key: values['key.deserializer'], value: values['value.deserializer'] })
    this.#reports = new AcknowledgementReports(values.logger, name, at => this.#held.acknowledgementFailed(at))
  }

  /** From the next poll on, reads these topics instead of the earlier ones. */
  subscribe(topics: readonly string[] | string): void {
    const names = typeof topics === 'string' ? [topics] : topics
    if (!Array.isArray(names) || !names.every(name => typeof name === 'string' && name !== ''))
      throw misuse('A share consumer subscribes to a name or a list of names. Share groups have no patterns.')
    const wanted = [...new Set<string>(names)].sort()
    if (wanted.join() !== this.#topics.join()) this.#topics = wanted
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
    return this.#held.take(this.#values['max.poll.records'])
  }

  /**
   * Yields the records one by one, for `for await`. In the implicit mode a record is accepted when the loop asks for the next one.
   * The record at which the loop throws or breaks is released, unless it was acknowledged. Later ones wait for the next poll.
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<ShareConsumerRecord<K, V>, void, undefined> {
    const { clock } = this.#used.client.env
    while (this.#closing === undefined) {
      await this.#receive(pollDefaultMs).catch((error: unknown) => {
        if (this.#closing === undefined) throw error
      })
      let sentAtMs = clock.monotonicMs()
      while (this.#held.hasWaiting) {
        yield* this.#yieldNext()
        if (clock.monotonicMs() - sentAtMs < loopSendsAfterMs) continue
        sentAtMs = clock.monotonicMs()
        void this.#send()
      }
    }
  }

  *#yieldNext(): Generator<ShareConsumerRecord<K, V>, void, undefined> {
    for (const record of this.#held.take(1)) {
      let hasLeft = true
      try {
        yield record
        hasLeft = false
        if (this.#isImplicit) this.#held.settle(record, 'accept')
      } finally {
        // A generator cannot tell `break` from an exception, so the record does not count as processed.
        if (hasLeft) {
          this.#held.settle(record, 'release')
          void this.#send()
        }
      }
    }
  }

  /** Says what becomes of a record, in the explicit mode. The next poll, commit or close sends it. */
  acknowledge(record: PartitionOffset, type: AcknowledgeType = 'accept'): void {
    if (this.#isImplicit) throw misuse('To acknowledge single records, set share.acknowledgement.mode to explicit.')
    if (!acknowledgeTypes.includes(type)) throw misuse(`The type must be one of ${acknowledgeTypes.join(', ')}, not ${type}.`)
    // A signal may close the consumer while the program works on a record. That record has been released.
    if (this.#held.decide(record, type) || this.#closing !== undefined) return
    const { topic, partition, offset } = record
    const detail = `This consumer does not hold the record at offset ${offset}: it was acknowledged already, or never polled.`
    throw new KafkaClientError('INVALID_RECORD_STATE', { topic, partition }, detail)
  }

  /**
   * Sends the acknowledgements; in the implicit mode it accepts all records that the program was given. As in Java, a failure is
   * the `error` of its partition in the result, and no rejection.
   */
  async commitSync(): Promise<readonly CommittedAcknowledgements[]> {
    this.#expectOpen()
    this.#acceptImplicitly()
    return this.#reports.during(() => this.#send())
  }

  /** Commits without waiting. The results go to the callback of `setAcknowledgementCommitCallback`. */
  commitAsync(): void {
    this.#expectOpen()
    this.#acceptImplicitly()
    void this.#send()
  }

  /** The callback gets the result of every acknowledgement, however it was sent. Without one, failures are logged. */
  setAcknowledgementCommitCallback(callback: AcknowledgementCommitCallback | null): void {
    this.#reports.callback = callback
  }

  /** How long the brokers lock a record for this consumer. Undefined until they have answered a fetch. */
  acquisitionLockTimeoutMs(): number | undefined {
    return this.#member?.reader.lockMs
  }

  /** Ends the current poll, or the next one, early. */
  wakeup(): void {
    this.#wakeup.abort()
  }

  /** Sends the acknowledgements so far, releases all other records, leaves the group and disconnects. It accepts nothing. */
  close(): Promise<void> {
    this.wakeup()
    this.#closing ??= this.#leave().then(() => this.#used.close())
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

  /** Ends the last poll, and waits until there are records to take. */
  async #receive(timeoutMs: number): Promise<void> {
    this.#expectOpen()
    if (this.#isPolling) throw misuse('A poll is under way: await it before the next one.')
    if (this.#topics.length === 0) throw misuse('This consumer has no topics: call subscribe first.')
    this.#acceptImplicitly()
    const [open] = this.#held.inState('open')
    if (open !== undefined)
      throw misuse(
        `Acknowledge every record before the next poll: offset ${open.offset} of ${open.topic}-${open.partition} is not.`,
      )
    this.#isPolling = true
    try {
      await this.#fetch(timeoutMs, this.#wakeup.signal)
    } finally {
      this.#isPolling = false
      if (this.#wakeup.signal.aborted) this.#wakeup = new Canceller()
    }
    this.#expectOpen()
  }

  async #fetch(timeoutMs: number, signal: CancelSignal): Promise<void> {
    if (this.#member !== undefined && this.#member.topics !== this.#topics) await this.#leave()
    this.#held.handOver()
    if (this.#held.inState('renewed').length > 0) await this.#send()
    this.#held.requeueRenewed()
    if (this.#held.hasWaiting || signal.aborted) return void this.#send()
    this.#member ??= this.#join()
    const fetched = await this.#member.reader.poll(timeoutMs, signal)
    if (this.#member !== undefined) this.#held.add(fetched)
  }

  #join(): { readonly reader: ShareReader; readonly topics: readonly string[] } {
    const topics = this.#topics
    const reader = new ShareReader(this.#used.client, {
      ...shareSettingsOf(this.#values),
      groupId: this.#values['group.id'],
      topics,
      acknowledged: results => this.#reports.add(results),
    })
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

  async #send(): Promise<void> {
    this.#held.handOver()
    await this.#member?.reader.commit()
  }

  #acceptImplicitly(): void {
    if (this.#isImplicit) for (const record of this.#held.inState('open')) this.#held.decide(record, 'accept')
  }

  #expectOpen(): void {
    if (this.#closing !== undefined) throw new KafkaClientError('CLOSED', {}, 'The consumer is closed.')
  }
}
