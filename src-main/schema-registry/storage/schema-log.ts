import { Admin, Consumer, deserializers, type KafkaClientError } from '../../../broker-core/client/node/index.ts'
import { schemasTopic } from '../../base/internal-topics.ts'
import { parseRegistryRecord, type RegistryChange } from './records.ts'
import type { RegistryState } from './registry-state.ts'

export const schemasPartition = { topic: schemasTopic, partition: 0 }
/** Enough for the largest schema with escaped quotes. */
export const schemaRecordBytesMax = 8_388_608
const topicConfigs = { 'cleanup.policy': 'compact', 'max.message.bytes': String(schemaRecordBytesMax) }
const retryBackoffMs = 500
const pollMs = 5_000
const shortPollMs = 10

export interface RegistryClientProperties {
  readonly 'bootstrap.servers': string
  readonly 'client.id': string
}

/** Follows the topic `_schemas` and applies its records to the state. */
export class SchemaLog {
  readonly #state: RegistryState
  readonly #onLost: () => void
  readonly #consumer: Consumer<string, string>
  readonly #admin: Admin
  /** The offset of the next record to apply. */
  #appliedTo = 0
  #waiting: { readonly offset: number; readonly done: () => void }[] = []
  #isClosed = false
  #reading: Promise<void> | undefined

  /** `onLost` is called when the topic was deleted. This log can then no longer be used. */
  constructor(client: RegistryClientProperties, state: RegistryState, onLost: () => void) {
    this.#state = state
    this.#onLost = onLost
    this.#admin = new Admin({ ...client, 'default.api.timeout.ms': 15_000 })
    this.#consumer = new Consumer<string, string>({
      ...client,
      'key.deserializer': deserializers.string,
      'value.deserializer': deserializers.string,
      'auto.offset.reset': 'earliest',
      'isolation.level': 'read_committed',
      'allow.auto.create.topics': false,
    })
  }

  /** Creates the topic if it is missing, and reads it completely. Returns the cluster id. */
  async open(): Promise<string> {
    const { clusterId, brokers } = await this.#admin.describeCluster()
    await this.#createTopic(Math.min(3, brokers.length))
    this.#consumer.assign([schemasPartition])
    this.#reading = this.#read()
    await this.catchUp()
    return clusterId ?? ''
  }

  async #createTopic(replicationFactor: number): Promise<void> {
    try {
      await this.#admin.createTopics([{ name: schemasTopic, numPartitions: 1, replicationFactor, configs: topicConfigs }])
    } catch (error) {
      if ((error as KafkaClientError).code !== 'TOPIC_ALREADY_EXISTS') throw error
      await this.#checkTopic()
    }
  }

  /** Fixes the topic's cleanup policy. If a broker auto-created the topic, retention would eventually delete the schemas. */
  async #checkTopic(): Promise<void> {
    const resource = { type: 'topic', name: schemasTopic } as const
    const configs = await this.#admin.describeConfigs(resource)
    if (configs.find(it => it.name === 'cleanup.policy')?.value !== 'compact')
      await this.#admin.incrementalAlterConfigs(resource, topicConfigs)
    const [topic] = await this.#admin.describeTopics([schemasTopic])
    if (topic?.partitions.length !== 1)
      throw new Error(`the topic ${schemasTopic} has ${topic?.partitions.length} partitions, but must have one`)
  }

  async #read(): Promise<void> {
    let readTo = 0
    while (!this.#isClosed) {
      try {
        // A caller may be waiting for a transaction marker, which does not end a poll, so poll only briefly.
        const timeoutMs = this.#waiting.length > 0 ? shortPollMs : pollMs
        for (const { offset, key, value } of await this.#consumer.poll(timeoutMs))
          this.apply(offset, parseRegistryRecord({ key: key ?? '', value }))
        const position = this.#consumer.position(schemasPartition) ?? readTo
        if (position < readTo) return this.#onLost()
        readTo = position
        this.#advance(position)
      } catch (error) {
        if ((error as KafkaClientError).code === 'UNKNOWN_TOPIC_OR_PARTITION') return this.#onLost()
        // Retry until the brokers are back. Meanwhile, requests are served from memory.
        if (!this.#isClosed) await new Promise(resolve => setTimeout(resolve, retryBackoffMs))
      }
    }
  }

  /**
   * Applies each record once, because the writer applies its own records before they are read. `change` is undefined for an
   * ignored record.
   */
  apply(offset: number, change: RegistryChange | undefined): void {
    if (offset < this.#appliedTo) return
    if (change !== undefined) this.#state.apply(change)
    this.#advance(offset + 1)
  }

  #advance(offset: number): void {
    this.#appliedTo = Math.max(this.#appliedTo, offset)
    const reached = this.#waiting.filter(it => it.offset <= this.#appliedTo)
    if (reached.length === 0) return
    this.#waiting = this.#waiting.filter(it => it.offset > this.#appliedTo)
    for (const { done } of reached) done()
  }

  /** Resolves when the state contains everything that was in the topic when this was called. */
  async catchUp(): Promise<void> {
    const [end] = await this.#admin.listOffsets([schemasPartition], 'latest', 'read_committed')
    const offset = end?.offset ?? 0
    if (offset <= this.#appliedTo || this.#isClosed) return
    await new Promise<void>(done => {
      this.#waiting.push({ offset, done })
      this.#consumer.wakeup()
    })
  }

  /**
   * Runs `read`. If it throws, the state may be stale because another registry has written, so it is retried after catching up. A
   * rejected promise is not retried, because the writer handles that itself.
   */
  async upToDate<T>(read: () => T): Promise<Awaited<T>> {
    let result: T
    try {
      result = read()
    } catch {
      await this.catchUp()
      result = read()
    }
    return await result
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([this.#consumer, this.#admin].map(client => client.close().catch(() => undefined)))
    this.#advance(Number.POSITIVE_INFINITY)
    await this.#reading
  }
}
