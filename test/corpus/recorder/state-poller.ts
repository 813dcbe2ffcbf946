import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { Api, RequestOf } from '../../../broker-core/kafka/protocol/api.ts'
import { encodeResponse } from '../../../broker-core/kafka/protocol/frames.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { batchLastOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { type ClusterState, type RecordedEvent, type StatePart, stateParts, toHex } from '../recording.ts'

type Topics = readonly { readonly name: string; readonly isInternal: boolean; readonly partitions: readonly number[] }[]

const earliest = -2
const latest = -1
const topicResource = 2
const zeroUuid = 'A'.repeat(22)

/** Reads the state of a cluster with one broker, and reports the parts that have changed. */
export class StatePoller {
  readonly #client: KafkaClient
  readonly #frames = new Map<StatePart, string>()
  readonly #nextOffsets = new Map<string, number>()
  #changes: RecordedEvent[] = []
  #configuredTopics = ''

  constructor(client: KafkaClient) {
    this.#client = client
  }

  /** Requests share a connection, so the broker handles them in order. No committed offset can then lie beyond its end offset. */
  async poll(): Promise<readonly RecordedEvent[]> {
    this.#changes = []
    const [{ groups }, { transactionStates }, metadata] = await Promise.all([
      this.#read('groups', {}),
      this.#read('transactionalIds', {}),
      this.#read('metadata', { topics: null, allowAutoTopicCreation: false }),
    ])
    const topics = metadata.topics.map(({ name, isInternal, partitions }) => ({
      name: name ?? '',
      isInternal,
      partitions: partitions.map(it => it.partitionIndex),
    }))
    const userTopics = topics.filter(it => !it.isInternal)
    // The producer state changes with every record, and matters only for transactions.
    const producerTopics = transactionStates.length === 0 ? [] : userTopics
    const [starts] = await Promise.all([
      this.#read('startOffsets', offsetsRequest(topics, earliest, 0)),
      this.#read('members', { groups: groups.map(it => it.groupId) }),
      this.#read('consumerGroups', {
        groupIds: groups.filter(it => it.groupType.toLowerCase() === 'consumer').map(it => it.groupId),
      }),
      this.#read('committedOffsets', {
        groups: groups.map(({ groupId }) => ({ groupId, memberId: null, memberEpoch: -1, topics: null })),
      }),
      this.#read('stableOffsets', offsetsRequest(topics, latest, 1)),
      this.#read('endOffsets', offsetsRequest(topics, latest, 0)),
      this.#read('transactions', { transactionalIds: transactionStates.map(it => it.transactionalId) }),
      this.#read('producers', { topics: producerTopics.map(({ name, partitions }) => ({ name, partitionIndexes: partitions })) }),
      this.#readConfigs(topics),
    ])
    await this.#readBatches(starts.topics.filter(({ name }) => userTopics.some(it => it.name === name)))
    return [...this.#changes, ['poll']]
  }

  async #readConfigs(topics: Topics): Promise<void> {
    const names = topics.map(it => it.name)
    if (names.join() === this.#configuredTopics) return
    this.#configuredTopics = names.join()
    const resources = names.map(resourceName => ({ resourceType: topicResource, resourceName, configurationKeys: null }))
    await this.#read('configs', { resources })
  }

  async #readBatches(starts: ClusterState['startOffsets']['topics']): Promise<void> {
    const topics = starts.map(({ name, partitions }) => ({
      topic: name,
      topicId: zeroUuid,
      partitions: partitions.map(({ partitionIndex: partition, offset }) => ({
        partition,
        fetchOffset: Math.max(offset, this.#nextOffsets.get(`${name}-${partition}`) ?? 0),
        partitionMaxBytes: 1 << 20,
        currentLeaderEpoch: -1,
        lastFetchedEpoch: -1,
        logStartOffset: -1,
        replicaDirectoryId: zeroUuid,
        highWatermark: Number.POSITIVE_INFINITY,
      })),
    }))
    const { responses } = await this.#client.send(fetch, { ...fetch.request.zero, topics }, { to: 'any' }, { versionMax: 12 })
    for (const { topic, partitions } of responses)
      for (const { partitionIndex, records } of partitions) {
        const bytes = Buffer.concat(records?.chunks ?? [])
        const last = [...batchesIn(bytes)].at(-1)
        if (last === undefined) continue
        this.#nextOffsets.set(`${topic}-${partitionIndex}`, batchLastOffset(last, 0) + 1)
        this.#changes.push(['batches', topic, partitionIndex, toHex(bytes)])
      }
  }

  async #read<Part extends StatePart>(
    part: Part,
    request: Partial<RequestOf<(typeof stateParts)[Part]['api']>>,
  ): Promise<ClusterState[Part]> {
    const { api, version }: { api: Api; version: number } = stateParts[part]
    const response = await this.#client.send(api, { ...api.request.zero, ...request }, { to: 'any' }, { versionMax: version })
    const frame = toHex(Buffer.concat(encodeResponse(api, version, 0, response)).subarray(4))
    if (frame !== this.#frames.get(part)) this.#changes.push(['state', part, frame])
    this.#frames.set(part, frame)
    return response as ClusterState[Part]
  }
}

const offsetsRequest = (topics: Topics, timestamp: number, isolationLevel: number) => ({
  replicaId: -1,
  isolationLevel,
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(partitionIndex => ({ partitionIndex, currentLeaderEpoch: -1, timestamp })),
  })),
})
