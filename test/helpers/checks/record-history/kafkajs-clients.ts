import { Kafka, type KafkaJSProtocolError, logLevel, type Producer } from 'kafkajs'
import { until } from '../../clients/json-process.ts'
import {
  type Call,
  type ClientLog,
  createTransaction,
  type LoggedCommit,
  type LoggedConsumer,
  type LoggedSend,
  type LoggedTransaction,
} from './client-log.ts'

interface SendOptions {
  readonly acks?: 1 | -1
  readonly bytes?: number
}

interface ConsumerOptions {
  readonly clientId?: string
  readonly fromLatest?: boolean
  /** The consumer never gets past this offset, and so fetches its record again and again. */
  readonly poisonOffset?: number
  /** It receives records, but commits none. */
  readonly skipsCommits?: boolean
}

interface RunningConsumer {
  /** Resolves when the consumer has fetched from this offset, and so has handled all records before it. */
  reach(offset: number): Promise<void>
  stop(): Promise<void>
}

const retry = { retries: 30, initialRetryTime: 50, maxRetryTime: 1_000 }
const timeouts = { connectionTimeout: 45_000, requestTimeout: 90_000 }
const retryBackoffMs = 500
let valueCount = 0

/**
 * Applications on kafkajs that log what they do to partition 0 of one topic. Kafkajs fetches again only after `eachBatch` has
 * returned, so these applications see all that their library receives.
 */
export class KafkajsClients {
  readonly log: ClientLog
  readonly #brokers: string[]
  readonly #connected = new Set<{ disconnect(): Promise<void> }>()

  constructor(bootstrap: string, log: ClientLog) {
    this.#brokers = bootstrap.split(',')
    this.log = log
  }

  async close(): Promise<void> {
    await Promise.all([...this.#connected].map(it => it.disconnect()))
  }

  /** Sends each record in a batch of its own. A rejection is only logged. */
  async send(keys: readonly string[], options: SendOptions = {}): Promise<void> {
    const producer = this.#createKafka('web').producer()
    await producer.connect()
    for (const key of keys) await this.#sendOne(producer, { clientId: 'web', key, transaction: null }, options)
    await producer.disconnect()
  }

  /** Sends one record in a transaction, and returns the function that ends it. */
  async beginTransaction(key: string): Promise<(end: 'commit' | 'abort') => Promise<void>> {
    const producer = this.#createKafka('payments').producer({ transactionalId: this.log.topic, transactionTimeout: 600_000 })
    this.#connected.add(producer)
    await producer.connect()
    const sender = await producer.transaction()
    const transaction = createTransaction()
    await this.#sendOne(sender, { clientId: 'payments', key, transaction }, {})
    return async end => {
      transaction[`${end}RequestedMs`] = Date.now()
      await sender[end]()
      transaction.isCommitted = end === 'commit'
    }
  }

  /** Sends a copy of a record to a dead-letter topic, with the headers of Spring for Apache Kafka. */
  async deadLetter(group: string, offset: number, topic: string): Promise<void> {
    const { key = '', value = '' } = this.log.sends.find(it => it.offset === offset) ?? {}
    const headers = {
      'kafka_dlt-original-topic': this.log.topic,
      'kafka_dlt-original-partition': Buffer.alloc(4),
      'kafka_dlt-original-offset': Buffer.from(offset.toString(16).padStart(16, '0'), 'hex'),
      'kafka_dlt-original-consumer-group': group,
    }
    const producer = this.#createKafka(`${group}-app`).producer()
    await producer.connect()
    this.log.deadLetters.push({ group, offset })
    await producer.send({ topic, messages: [{ key, value, headers }] })
    await producer.disconnect()
  }

  async startConsumer(group: string, options: ConsumerOptions = {}): Promise<RunningConsumer> {
    const { clientId = `${group}-app`, fromLatest = false, poisonOffset = Infinity, skipsCommits = false } = options
    const { log } = this
    const logged: LoggedConsumer = { group, clientId, memberIds: new Set(), isReadCommitted: true }
    const consumer = this.#createKafka(clientId).consumer({ groupId: group, maxWaitTimeInMs: 200, retry })
    const state = { fetchCount: 0, position: 0 }
    const fetchedMsByBroker = new Map<unknown, number>()
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => logged.memberIds.add(payload.memberId))
    consumer.on(consumer.events.FETCH_START, ({ payload }) =>
      fetchedMsByBroker.set((payload as { nodeId?: number }).nodeId, Date.now()),
    )
    consumer.on(consumer.events.FETCH, () => (state.fetchCount += 1))
    const nowMs = Date.now()
    // The log does not show where auto.offset.reset leads, except that the latest offset is after every record so far.
    if (fromLatest)
      log.jumps.push({ fromMs: nowMs, toMs: nowMs, consumer: logged, offset: log.sends.length, by: 'auto.offset.reset' })
    this.#connected.add(consumer)
    await consumer.subscribe({ topic: log.topic, fromBeginning: !fromLatest })
    await consumer.run({
      autoCommit: false,
      eachBatchAutoResolve: false,
      eachBatch: async ({ batch, resolveOffset }) => {
        const receipt = { fromMs: Math.min(...fetchedMsByBroker.values()), toMs: Date.now(), consumer: logged, isFiltered: false }
        log.receipts.push(...batch.messages.map(it => ({ ...receipt, offset: Number(it.offset), value: String(it.value) })))
        const offset = Math.min(poisonOffset, Number(batch.lastOffset()) + 1)
        if (offset <= state.position) return await new Promise(resolve => setTimeout(resolve, retryBackoffMs))
        resolveOffset(String(offset - 1))
        const offsets = [{ topic: log.topic, partition: 0, offset: String(offset) }]
        if (!skipsCommits)
          await this.#logCommit({ group, clientId, offset, consumer: logged }, () => consumer.commitOffsets(offsets))
        state.position = offset
      },
    })
    return {
      async reach(offset) {
        await until(`${group} reaches offset ${offset}`, () => state.position >= offset)
        const { fetchCount } = state
        await until(`${group} fetches again`, () => state.fetchCount > fetchCount + 2 * fetchedMsByBroker.size)
      },
      stop: () => consumer.disconnect(),
    }
  }

  /** Consumes up to this offset, and leaves the group. */
  async consume(group: string, toOffset: number, options: ConsumerOptions = {}): Promise<void> {
    const consumer = await this.startConsumer(group, options)
    await consumer.reach(toOffset)
    await consumer.stop()
  }

  /** `reset` is the tool that makes the commit. */
  async logReset(group: string, clientId: string, offset: number, reset: () => Promise<unknown>): Promise<void> {
    await this.#logCommit({ group, clientId, offset, consumer: null }, reset)
  }

  async #logCommit(fields: Omit<LoggedCommit, keyof Call>, commit: () => Promise<unknown>): Promise<void> {
    const logged = { ...fields, fromMs: Date.now(), toMs: Infinity }
    this.log.commits.push(logged)
    await commit()
    logged.toMs = Date.now()
  }

  async #sendOne(
    sender: Pick<Producer, 'send'>,
    record: { readonly clientId: string; readonly key: string; readonly transaction: LoggedTransaction | null },
    { acks = -1, bytes = 0 }: SendOptions,
  ): Promise<void> {
    const value = `record-${++valueCount}`.padEnd(bytes, '.')
    const pending = { fromMs: Date.now(), timestampMs: Date.now(), toMs: Infinity, offset: null, error: null }
    const send: LoggedSend = { ...record, ...pending, value, waitsForReplicas: acks === -1 }
    this.log.sends.push(send)
    try {
      const [result] = await sender.send({ topic: this.log.topic, acks, messages: [{ partition: 0, key: record.key, value }] })
      send.offset = Number(result?.baseOffset)
    } catch (error) {
      if ((error as KafkaJSProtocolError).name !== 'KafkaJSProtocolError') throw error
      send.error = (error as KafkaJSProtocolError).type
    }
    send.toMs = Date.now()
  }

  #createKafka(clientId: string): Kafka {
    return new Kafka({ clientId, brokers: this.#brokers, logLevel: logLevel.NOTHING, retry, ...timeouts })
  }
}
