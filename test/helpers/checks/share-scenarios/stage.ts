import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { findCoordinator } from '../../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { deleteTopics } from '../../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { deleteRecords } from '../../../../broker-core/kafka/protocol/messages/21-delete-records.ts'
import { initProducerId } from '../../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { endTxn } from '../../../../broker-core/kafka/protocol/messages/26-end-txn.ts'
import { createPartitions } from '../../../../broker-core/kafka/protocol/messages/37-create-partitions.ts'
import { incrementalAlterConfigs } from '../../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { shareGroupHeartbeat } from '../../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import { describeShareGroupOffsets } from '../../../../broker-core/kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { alterShareGroupOffsets } from '../../../../broker-core/kafka/protocol/messages/91-alter-share-group-offsets.ts'
import { batchBaseOffset } from '../../../../broker-core/kafka/records/batch-header.ts'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  fetchFrom,
  longTimeoutMs,
  produceTo,
  text,
} from '../../clients/broker-requests.ts'
import { eventually } from '../../waiting/eventually.ts'

type Settings = Readonly<Record<string, string>>

const groupResource = 32
const memberId = 'c3RheXMtaW4tdGhlLWdycA'
const succeeded = <T extends { errorCode: number }>(answer: T | undefined): T => {
  if (answer?.errorCode !== 0) throw new Error(errorName(answer?.errorCode ?? -1))
  return answer
}

/** A topic and a share group of the same name on a single broker, and all that a scenario does to them beside its members. */
export class Stage {
  readonly #talk = createBrokerRequester()
  readonly port: number
  readonly group: string
  topicId = ''
  #memberEpoch = 0
  #producer = { producerId: -1, producerEpoch: -1 }

  constructor(port: number, name: string) {
    this.port = port
    this.group = name
  }

  get #topic() {
    return { name: this.group, topicId: this.topicId }
  }

  /** The topic comes last: a broker that serves it knows the group's settings. */
  async create(partitions: number, ofGroup: Settings, configs: Settings): Promise<void> {
    await this.configure(ofGroup)
    const topic = await createTopic(this.#talk, this.port, { name: this.group, partitions, replicationFactor: 1, configs })
    this.topicId = topic.topicId
  }

  async find(): Promise<void> {
    this.topicId = (await eventually(() => describeTopic(this.#talk, this.port, this.group), 'the topic is known')).topicId
  }

  async configure(settings: Settings): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }))
    const resources = [{ resourceType: groupResource, resourceName: this.group, configs }]
    succeeded((await this.#talk.call(this.port, incrementalAlterConfigs, { resources, validateOnly: false })).responses[0])
  }

  /** Metadata is applied in order, so a broker that serves a later topic has applied the settings. */
  async reconfigure(settings: Settings): Promise<void> {
    await this.configure(settings)
    await createTopic(this.#talk, this.port, { name: crypto.randomUUID(), partitions: 1, replicationFactor: 1 })
  }

  async addPartitions(count: number): Promise<void> {
    const request = { topics: [{ name: this.group, count, assignments: null }], timeoutMs: longTimeoutMs, validateOnly: false }
    succeeded((await this.#talk.call(this.port, createPartitions, request)).results[0])
    await this.#patiently(() => fetchFrom(this.#talk, this.port, this.#topic, 0, { partition: count - 1 }))
  }

  /** Resolves when the partitions are assigned, so their state is initialized. */
  async join(): Promise<void> {
    await this.#findCoordinator(0)
    await eventually(async () => {
      const { assignment } = await this.#heartbeat(this.#memberEpoch)
      return assignment?.topicPartitions[0]
    }, 'the partitions are assigned')
  }

  async leave(): Promise<void> {
    await this.#heartbeat(-1)
    this.#memberEpoch = 0
  }

  async write(sizes: readonly number[], { partition = '0', key, 'days-ago': days = '0' }: Settings): Promise<void> {
    for (const size of sizes) await this.#append(batchOf([], { records: recordsOf(size, key, Number(days)) }), Number(partition))
  }

  async writeInTransaction(size: number): Promise<void> {
    await this.#findCoordinator(1)
    const request = { ...initProducerId.request.zero, transactionalId: this.group, transactionTimeoutMs: longTimeoutMs }
    const { producerId, producerEpoch } = await this.#patiently(() => this.#talk.call(this.port, initProducerId, request, 5))
    this.#producer = { producerId, producerEpoch }
    const batch = batchOf([], { records: recordsOf(size), ...this.#producer, baseSequence: 0, transactional: true })
    await this.#patiently(() => produceTo(this.#talk, this.port, this.#topic, batch, { transactionalId: this.group }))
  }

  /** Resolves when the marker is written. */
  async endTransaction(committed: boolean): Promise<void> {
    const request = { transactionalId: this.group, ...this.#producer, committed }
    await this.#patiently(() => this.#talk.call(this.port, endTxn, request, 5))
    await eventually(async () => {
      const { lastStableOffset, highWatermark } = await fetchFrom(this.#talk, this.port, this.#topic, 0)
      return lastStableOffset === highWatermark || undefined
    }, 'the marker is written')
  }

  async untilCompacted(offset: number): Promise<void> {
    const next = async () => batchBaseOffset((await fetchFrom(this.#talk, this.port, this.#topic, offset)).bytes, 0)
    await eventually(async () => (await next()) > offset || undefined, 'the cleaner has run')
  }

  async deleteRecords(offset: number): Promise<void> {
    const topics = [{ name: this.group, partitions: [{ partitionIndex: 0, offset }] }]
    succeeded((await this.#talk.call(this.port, deleteRecords, { topics, timeoutMs: longTimeoutMs })).topics[0]?.partitions[0])
  }

  async deleteTopic(): Promise<void> {
    await this.#talk.call(this.port, deleteTopics, { topics: [], topicNames: [this.group], timeoutMs: longTimeoutMs }, 5)
    await eventually(async () => ((await describeTopic(this.#talk, this.port, this.group)) ? undefined : true), 'it is gone')
  }

  async lag(): Promise<string> {
    const groups = [{ groupId: this.group, topics: [{ topicName: this.group, partitions: [0] }] }]
    const answer = await this.#talk.call(this.port, describeShareGroupOffsets, { groups })
    return String(succeeded(answer.groups[0]?.topics[0]?.partitions[0]).lag)
  }

  async alterOffset(startOffset: number): Promise<string> {
    await this.#findCoordinator(0)
    const topics = [{ topicName: this.group, partitions: [{ partitionIndex: 0, startOffset }] }]
    const answer = await this.#talk.call(this.port, alterShareGroupOffsets, { groupId: this.group, topics })
    return errorName(answer.errorCode || (answer.responses[0]?.partitions[0]?.errorCode ?? -1))
  }

  close(): void {
    this.#talk.close()
  }

  async #heartbeat(memberEpoch: number) {
    const subscribedTopicNames = memberEpoch === 0 ? [this.group] : null
    const request = { groupId: this.group, memberId, memberEpoch, rackId: null, subscribedTopicNames }
    const answer = succeeded(await this.#talk.call(this.port, shareGroupHeartbeat, request))
    this.#memberEpoch = answer.memberEpoch
    return answer
  }

  async #append(batch: Uint8Array, partition: number): Promise<void> {
    succeeded(await produceTo(this.#talk, this.port, this.#topic, batch, { partition }))
  }

  async #findCoordinator(keyType: number): Promise<void> {
    const request = { key: this.group, keyType, coordinatorKeys: [] }
    await this.#patiently(() => this.#talk.call(this.port, findCoordinator, request, 3))
  }

  #patiently<T extends { errorCode: number }>(ask: () => Promise<T>): Promise<T> {
    return eventually(async () => succeeded(await ask()), 'the coordinator is ready')
  }
}

/** Each record has a 100-byte value, and a unique key unless the scenario gives one. */
function recordsOf(count: number, key?: string, daysAgo = 0) {
  const timestampMs = Date.now() - daysAgo * 86_400_000
  const value = text('v'.repeat(100))
  return Array.from({ length: count }, () => ({ timestampMs, key: text(key ?? crypto.randomUUID()), value }))
}
