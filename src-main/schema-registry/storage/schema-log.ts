import { setTimeout as delay } from 'node:timers/promises'
import { Admin, Consumer, deserializers, type KafkaClientError } from '../../../broker-core/client/node/index.ts'
import { schemasTopic } from '../../base/internal-topics.ts'
import { parseRegistryRecord, type RegistryChange } from './records.ts'
import { listAllVersions, type RegistryState } from './registry-state.ts'

/** Partitions that someone has added to the topic are ignored. */
export const schemasPartition = { topic: schemasTopic, partition: 0 }
/** Enough for the largest schema with escaped quotes. */
export const schemaRecordBytesMax = 8_388_608
const topicConfigs = { 'cleanup.policy': 'compact', 'max.message.bytes': String(schemaRecordBytesMax) }
const retryBackoffMs = 500
const pollMs = 5_000
const shortPollMs = 10
const apiTimeoutMs = 15_000
const newTopicPollMs = 20
const topicCheckTimeoutMs = 1_000
/** Far shorter than the five minutes between two retention checks of a broker. */
const defaultPolicyCheckMs = 10_000

export const isMissingTopic = (error: unknown): boolean => (error as KafkaClientError).code === 'UNKNOWN_TOPIC_OR_PARTITION'

export interface RegistryClientProperties {
  readonly 'bootstrap.servers': string
  readonly 'client.id': string
}

interface SchemaLogOptions {
  readonly warn?: ((problem: string) => void) | undefined
  readonly policyCheckMs?: number
}

/**
 * The schema registry stores all its data in the topic `_schemas`. This class consumes that topic continuously, and applies each record
 * to the registry's in-memory state.
 */
export class SchemaLog {
  readonly #state: RegistryState
  readonly #consumer: Consumer<string, string>
  readonly #admin: Admin
  readonly #options: SchemaLogOptions
  /** The offset of the next record to apply. */
  #appliedTo = 0
  /** The consumer's last known position, which trails `#appliedTo` after a write. */
  #consumedTo = 0
  #topicId: string | undefined
  /** Counts the rewinds. An offset has a meaning only within its generation. */
  #generation = 0
  #caughtUpGeneration = 0
  /** The calls of `catchUp` that are waiting for `#appliedTo` to reach an offset. */
  #waiters: { readonly offset: number; readonly done: () => void }[] = []
  /** False during the first read, which also replays versions that were deleted later. */
  #isOpen = false
  #isClosed = false
  #consumeLoop: Promise<void> | undefined
  #policyTimer: NodeJS.Timeout | undefined

  constructor(client: RegistryClientProperties, state: RegistryState, options: SchemaLogOptions = {}) {
    this.#options = options
    this.#state = state
    this.#admin = new Admin({ ...client, 'default.api.timeout.ms': apiTimeoutMs })
    this.#consumer = new Consumer<string, string>({
      ...client,
      'key.deserializer': deserializers.string,
      'value.deserializer': deserializers.string,
      'auto.offset.reset': 'earliest',
      'isolation.level': 'read_committed',
      'allow.auto.create.topics': false,
      // A new record ends the wait at once, so a long one only spares an idle cluster its empty fetches.
      'fetch.max.wait.ms': pollMs,
    })
  }

  /** Creates the topic if it is missing, and reads it completely. Returns the cluster id. */
  async open(): Promise<string> {
    const { clusterId } = await this.#admin.describeCluster()
    this.#topicId = await this.#ensureTopic()
    this.#consumer.assign([schemasPartition])
    this.#consumeLoop = this.#consumeUntilClosed()
    this.#schedulePolicyCheck()
    await this.catchUp()
    this.#isOpen = true
    this.#state.ledger.remember(listAllVersions(this.#state), this.#state)
    return clusterId ?? ''
  }

  /** Makes sure that the state belongs to the present topic, because someone may have deleted the one that was read. */
  async prepareWrite(): Promise<void> {
    if (await this.#mayBeDeleted()) {
      const topicId = await this.#ensureTopic()
      if (topicId !== this.#topicId) this.#rewind()
      this.#topicId = topicId
    }
    if (this.#caughtUpGeneration !== this.#generation) await this.catchUp()
  }

  /** Like `prepareWrite`, but only says whether the state belongs to the present topic. */
  async isCurrent(): Promise<boolean> {
    return !(await this.#mayBeDeleted()) && this.#caughtUpGeneration === this.#generation
  }

  /** False if the brokers don't respond, so that a known schema can still be registered during an outage. */
  #mayBeDeleted(): Promise<boolean> {
    const isOtherTopic = this.#fetchTopicId().then(topicId => topicId !== this.#topicId, isMissingTopic)
    return Promise.race([isOtherTopic, delay(topicCheckTimeoutMs, false, { ref: false })])
  }

  async #fetchTopicId(): Promise<string | undefined> {
    const [topic] = await this.#admin.describeTopics([schemasTopic])
    return topic?.topicId
  }

  /** Returns the topic's id. A broker learns of a new topic a moment after the controller. */
  async #ensureTopic(): Promise<string | undefined> {
    await this.#createTopic()
    for (let waitedMs = 0; ; waitedMs += newTopicPollMs) {
      try {
        return await this.#fetchTopicId()
      } catch (error) {
        if (!isMissingTopic(error) || waitedMs >= apiTimeoutMs) throw error
        await delay(newTopicPollMs)
      }
    }
  }

  async #createTopic(): Promise<void> {
    const replicationFactor = Math.min(3, (await this.#admin.describeCluster()).brokers.length)
    try {
      await this.#admin.createTopics([{ name: schemasTopic, numPartitions: 1, replicationFactor, configs: topicConfigs }])
    } catch (error) {
      if ((error as KafkaClientError).code !== 'TOPIC_ALREADY_EXISTS') throw error
      await this.#checkPolicy()
    }
  }

  /** Retention would eventually delete the schemas, if a broker auto-created the topic or someone has changed its policy. */
  async #checkPolicy(): Promise<void> {
    const resource = { type: 'topic', name: schemasTopic } as const
    const policy = (await this.#admin.describeConfigs(resource)).find(it => it.name === 'cleanup.policy')?.value
    if (policy === 'compact') return
    await this.#admin.incrementalAlterConfigs(resource, topicConfigs)
    this.#options.warn?.(
      `The topic ${schemasTopic} had cleanup.policy=${policy}, which lets retention delete schemas, so it was set to compact. ` +
        'Leave this topic out of scripts that change topic configs.',
    )
  }

  #schedulePolicyCheck(): void {
    if (this.#isClosed) return
    const check = () =>
      this.#checkPolicy()
        // The brokers may be down, or the topic deleted.
        .catch(() => undefined)
        .then(() => this.#schedulePolicyCheck())
    this.#policyTimer = setTimeout(() => void check(), this.#options.policyCheckMs ?? defaultPolicyCheckMs).unref()
  }

  async #consumeUntilClosed(): Promise<void> {
    while (!this.#isClosed) {
      // Retry until the brokers are back. Meanwhile, requests are served from memory.
      await this.#poll().catch(() => (this.#isClosed ? undefined : delay(retryBackoffMs)))
    }
  }

  async #poll(): Promise<void> {
    const generation = this.#generation
    // `catchUp` may be waiting for the position to pass a transaction marker. A poll does not return for one, so it is kept short.
    const records = await this.#consumer.poll(this.#waiters.length > 0 ? shortPollMs : pollMs)
    // These records may be from either topic.
    if (generation !== this.#generation) return this.#consumer.seek(schemasPartition, 0)
    const position = this.#consumer.position(schemasPartition) ?? this.#consumedTo
    // The consumer only moves backwards if the topic was recreated or has lost records.
    if ((records[0]?.offset ?? position) < this.#consumedTo) return this.#rewind()
    for (const { offset, key, value } of records) this.#apply(offset, parseRegistryRecord({ key: key ?? '', value }))
    this.#consumedTo = position
    this.#advance(position)
  }

  /** Forgets what was read, and reads the topic from its start. */
  #rewind(): void {
    this.#generation += 1
    this.#state.clear()
    this.#appliedTo = 0
    this.#consumedTo = 0
    this.#consumer.seek(schemasPartition, 0)
    this.#consumer.wakeup()
    for (const { done } of this.#waiters.splice(0)) done()
  }

  /** Applies the registry's own changes without waiting for the consumer. `produce` commits them, and returns their offsets. */
  async append(changes: readonly RegistryChange[], produce: () => Promise<readonly number[]>): Promise<void> {
    const generation = this.#generation
    const appliedTo = this.#appliedTo
    const offsets = await produce()
    // An offset is negative if it is unknown after a retry, and is used again if the topic was recreated meanwhile.
    if (offsets.some(offset => offset >= 0 && offset < appliedTo)) this.#rewind()
    if (generation === this.#generation && offsets.every(offset => offset >= 0)) {
      for (const [index, offset] of offsets.entries()) this.#apply(offset, changes[index])
      return
    }
    await this.prepareWrite()
    await this.catchUp()
  }

  /** Applies a record, unless it has been applied already. `change` is undefined for a record that is ignored. */
  #apply(offset: number, change: RegistryChange | undefined): void {
    if (offset < this.#appliedTo) return
    if (change !== undefined) this.#state.apply(change)
    if (this.#isOpen && change?.kind === 'version') this.#state.ledger.remember([change.version], this.#state)
    this.#advance(offset + 1)
  }

  #advance(offset: number): void {
    this.#appliedTo = Math.max(this.#appliedTo, offset)
    const reached = this.#waiters.filter(it => it.offset <= this.#appliedTo)
    if (reached.length === 0) return
    this.#waiters = this.#waiters.filter(it => it.offset > this.#appliedTo)
    for (const { done } of reached) done()
  }

  /** Resolves when the state contains everything that was in the topic when this was called. */
  async catchUp(): Promise<void> {
    const generation = this.#generation
    const [end] = await this.#admin.listOffsets([schemasPartition], 'latest', 'read_committed')
    if (generation === this.#generation) await this.#waitForOffset(end?.offset ?? 0)
    if (generation !== this.#generation) return await this.catchUp()
    this.#caughtUpGeneration = generation
  }

  async #waitForOffset(offset: number): Promise<void> {
    if (offset <= this.#appliedTo || this.#isClosed) return
    await new Promise<void>(done => {
      this.#waiters.push({ offset, done })
      this.#consumer.wakeup()
    })
  }

  /**
   * Runs a request handler. If it throws, the state may be stale because another registry has written to the topic, so the handler runs
   * again after catching up. A rejected promise is not retried: it comes from a write, which catches up by itself.
   */
  async upToDate<T>(handle: () => T): Promise<Awaited<T>> {
    let result: T
    try {
      result = handle()
    } catch {
      await this.catchUp()
      result = handle()
    }
    return await result
  }

  async close(): Promise<void> {
    this.#isClosed = true
    clearTimeout(this.#policyTimer)
    await Promise.all([this.#consumer, this.#admin].map(client => client.close().catch(() => undefined)))
    // This releases all waiting calls of `catchUp`.
    this.#advance(Number.POSITIVE_INFINITY)
    await this.#consumeLoop
  }
}
