// Fetches the metadata of all topics without flooding a large cluster. A listing is a Metadata request for all topics. Small
// metadata is listed on every call. Large metadata is paced: it is listed in the background at 20 kB/s on average, and calls
// get the cached topics.
// Example: 2 MB of metadata is listed every 100 s, or after 5 s if a broker has left or joined.
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { oncePer } from '../../base/once.ts'

type Topics = ClusterMetadata['topics']

/** Metadata above this size is always paced. */
const largeMetadataBytes = 250_000
const bytesPerSecond = 20_000
/** As in the protocol, a null list of topics requests all of them. */
const allTopics = null
/** A limit of zero for all attempts together allows only the first. */
const withoutRetries: RetryOptions = { timeoutMs: 0 }
/** When a broker leaves or joins, leaders move. The interval until the next listing is then multiplied by this. */
const brokerChangeFactor = 0.05

interface ListingState {
  /** When the last list of all topics arrived: on the monotonic clock, and as a time to show. */
  listedAtMonotonicMs?: number
  listedAtMs?: number
  /** The brokers in the last listing, as in "1,2,3". */
  brokerIds?: string
  /** True if listings are paced even though the metadata is small. */
  isPaced?: boolean
  /** The background listing that is in progress. */
  running?: Promise<ClusterMetadata> | undefined
}

/** Returns the state of one client, and creates it on first use. The key is its `settings` object, which all wrappers of a client share. */
const getListingState = oncePer((_settings: KafkaClient['settings']): ListingState => ({}))

const listBrokerIds = ({ brokers }: ClusterMetadata): string => [...brokers.keys()].sort((a, b) => a - b).join()

export interface AllTopicsOptions extends RetryOptions {
  /** Topics whose metadata must be current in any case. */
  readonly current?: readonly string[]
}

/**
 * Returns the metadata of all topics, and rejects if the cluster cannot be reached. In a large cluster, only the brokers and the `current`
 * topics are requested each time. The others are downloaded in the background at a limited pace; `findTopicsAsOfMs` tells their age.
 */
export async function fetchAllTopics(
  client: KafkaClient,
  { current = [], ...options }: AllTopicsOptions = {},
): Promise<ClusterMetadata> {
  const state = getListingState(client.settings)
  const { listedAtMonotonicMs, isPaced = false } = state
  if (listedAtMonotonicMs === undefined) return await listAll(client, state, options)
  const { bytes } = estimateMetadataBytes(client.cluster().topics)
  const needsPacing = isPaced || bytes > largeMetadataBytes
  if (!needsPacing) return await listAll(client, state, options)

  const cluster = await client.refresh(current, options)
  const intervalMs = chooseIntervalMs(bytes, { haveBrokersChanged: listBrokerIds(cluster) !== state.brokerIds })
  const isListingDue = client.env.clock.monotonicMs() - listedAtMonotonicMs >= intervalMs
  if (isListingDue) listInBackground(client, state)
  return { ...cluster, topics: withoutInaccessibleTopics(cluster.topics) }
}

/** Returns the time between two listings of this size that keeps their traffic at `bytesPerSecond`. */
const chooseIntervalMs = (bytes: number, { haveBrokersChanged }: { readonly haveBrokersChanged: boolean }): number =>
  (1_000 * bytes * (haveBrokersChanged ? brokerChangeFactor : 1)) / bytesPerSecond

/** Starts a listing unless one is running. It is not retried: the next call reports a cluster that cannot be reached, and tries again. */
function listInBackground(client: KafkaClient, state: ListingState): void {
  if (state.running !== undefined) return
  state.running = listAll(client, state, withoutRetries).finally(() => (state.running = undefined))
  state.running.catch(() => undefined)
}

/** Requests the metadata of all topics, and records that in `state`. */
async function listAll(client: KafkaClient, state: ListingState, options: RetryOptions): Promise<ClusterMetadata> {
  const cluster = await client.refresh(allTopics, options)
  state.listedAtMonotonicMs = client.env.clock.monotonicMs()
  state.listedAtMs = client.env.clock.nowMs()
  state.brokerIds = listBrokerIds(cluster)
  return cluster
}

/** When the cluster last listed all its topics; undefined before that. */
export const findTopicsAsOfMs = (client: KafkaClient): number | undefined => getListingState(client.settings).listedAtMs

/** Paces listings even if the metadata is small. Monitoring does this when it has to limit its traffic, as with very many groups. */
export function paceAllTopics(client: KafkaClient, isPaced: boolean): void {
  getListingState(client.settings).isPaced = isPaced
}

/** The sizes in a Metadata response. A replica appears both in the list of replicas and in the ISR. */
const wireBytes = { topic: 26, partition: 18, replica: 8 } as const

/** Estimates the size of the Metadata response about these topics. `oncePer` caches the result for each map of topics. */
export const estimateMetadataBytes = oncePer((topics: Topics): { readonly bytes: number; readonly partitions: number } => {
  let bytes = 0
  let partitions = 0
  for (const topic of topics.values()) {
    const replicas = topic.partitions[0]?.replicas.length ?? 0
    bytes += wireBytes.topic + topic.name.length + topic.partitions.length * (wireBytes.partition + wireBytes.replica * replicas)
    partitions += topic.partitions.length
  }
  return { bytes, partitions }
})

/** The client also caches topics that were requested by name and failed with these errors. A listing would not contain them. */
const inaccessibleTopicErrors: ReadonlySet<KafkaErrorName> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'TOPIC_AUTHORIZATION_FAILED',
  'INVALID_TOPIC_EXCEPTION',
])

const withoutInaccessibleTopics = oncePer((topics: Topics): Topics => {
  const listedTopics = [...topics].filter(([, topic]) => !inaccessibleTopicErrors.has(topic.error))
  return listedTopics.length === topics.size ? topics : new Map(listedTopics)
})
