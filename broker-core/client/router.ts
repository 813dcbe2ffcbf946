import type { Random } from '../kafka/env/clock.ts'
import type { Endpoint } from '../kafka/env/network.ts'
import { KafkaClientError } from './client-error.ts'
import type { ClientSettings } from './client-options.ts'
import type { BrokerPool } from './connections/broker-pool.ts'
import type { CoordinatorCache } from './connections/coordinator-cache.ts'
import type { Destination } from './kafka-client.ts'
import type { BrokerNode, TopicMetadata } from './metadata/cluster-metadata.ts'
import type { MetadataCache } from './metadata/metadata-cache.ts'

/** An empty list of topics makes a metadata refresh fetch only the brokers and the controller. */
const brokersOnly: readonly string[] = []

interface KnownCluster {
  readonly pool: Pick<BrokerPool, 'failedRecently' | 'countPending'>
  readonly metadata: MetadataCache
  readonly coordinators: CoordinatorCache
}

/**
 * Resolves the destination of a request, such as "the leader of orders-0", to a broker's address, and refreshes the metadata if
 * necessary. Makes only one attempt: the sender decides about retries.
 */
export class Router {
  readonly #settings: Pick<ClientSettings, 'metadataMaxAgeMs'>
  readonly #random: Pick<Random, 'fraction'>
  readonly #pool: KnownCluster['pool']
  readonly #metadata: MetadataCache
  readonly #coordinators: CoordinatorCache

  constructor(settings: Pick<ClientSettings, 'metadataMaxAgeMs'>, random: Pick<Random, 'fraction'>, cluster: KnownCluster) {
    this.#settings = settings
    this.#random = random
    this.#pool = cluster.pool
    this.#metadata = cluster.metadata
    this.#coordinators = cluster.coordinators
  }

  async endpointOf(destination: Destination): Promise<Endpoint> {
    switch (destination.to) {
      case 'any':
        return this.#chooseAnyBroker()
      case 'controller':
        return this.#findController()
      case 'address':
        return destination.endpoint
      case 'broker':
        return this.#findBroker(destination.nodeId)
      case 'coordinator':
        return this.#coordinators.find(destination.of, destination.key)
      case 'leader':
        return this.#findLeader(destination.topic, destination.partition)
    }
  }

  /** Chooses a random one of the least loaded brokers, so that a slow one gets no backlog. Avoids those that have failed recently. */
  async #chooseAnyBroker(): Promise<Endpoint> {
    if (this.#metadata.brokersAreStale()) await this.#metadata.refresh(brokersOnly)
    const brokers = [...this.#metadata.cluster().brokers.values()]
    const healthyBrokers = brokers.filter(node => !this.#pool.failedRecently(node))
    const candidates = healthyBrokers.length > 0 ? healthyBrokers : brokers
    const pendingMin = Math.min(...candidates.map(node => this.#pool.countPending(node)))
    const leastLoaded = candidates.filter(node => this.#pool.countPending(node) === pendingMin)
    const node = leastLoaded[Math.floor(this.#random.fraction() * leastLoaded.length)]
    if (node === undefined) throw new KafkaClientError('BROKER_NOT_AVAILABLE')
    return node
  }

  /** Falls back to any broker if the controller is unknown or has failed recently. */
  async #findController(): Promise<Endpoint> {
    if (this.#metadata.brokersAreStale()) await this.#metadata.refresh(brokersOnly)
    const node = this.#metadata.cluster().brokers.get(this.#metadata.cluster().controllerId)
    return node === undefined || this.#pool.failedRecently(node) ? this.#chooseAnyBroker() : node
  }

  async #findBroker(nodeId: number): Promise<BrokerNode> {
    if (!this.#metadata.cluster().brokers.has(nodeId)) await this.#metadata.refresh(brokersOnly)
    const node = this.#metadata.cluster().brokers.get(nodeId)
    if (node === undefined) throw new KafkaClientError('BROKER_NOT_AVAILABLE', { broker: `broker ${nodeId}` })
    return node
  }

  async #findLeader(topic: string, partition: number): Promise<BrokerNode> {
    const topicMetadata = await this.freshTopic(topic)
    const context = { topic, partition }
    const partitionMetadata = topicMetadata.partitions[partition]
    if (partitionMetadata === undefined) throw new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', context)
    if (partitionMetadata.leaderId < 0) throw new KafkaClientError('LEADER_NOT_AVAILABLE', context)
    const node = this.#metadata.cluster().brokers.get(partitionMetadata.leaderId)
    if (node === undefined)
      throw new KafkaClientError(
        'LEADER_NOT_AVAILABLE',
        context,
        `broker ${partitionMetadata.leaderId}, its leader, is not there`,
      )
    return node
  }

  /** Returns a topic whose metadata is not too old. Throws UNKNOWN_TOPIC_OR_PARTITION and other errors of the topic. */
  async freshTopic(name: string, maxAgeMs = this.#settings.metadataMaxAgeMs): Promise<TopicMetadata> {
    if (this.#metadata.topicAgeMs(name) > maxAgeMs) await this.#metadata.refreshTopic(name)
    const topic = this.#metadata.cluster().topics.get(name)
    if (topic === undefined) throw new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', { topic: name })
    // The error names the API, so that its message can say which permission is missing.
    if (topic.error === 'TOPIC_AUTHORIZATION_FAILED') throw new KafkaClientError(topic.error, { api: 'Metadata', topic: name })
    if (topic.error !== 'NONE') throw new KafkaClientError(topic.error, { topic: name })
    return topic
  }
}
