import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { oncePer } from '../../base/once.ts'

type Topics = ClusterMetadata['topics']

/** Larger metadata is downloaded at a limited pace, whoever needs it. */
const largeMetadataBytes = 250_000
const bytesPerSecond = 20_000
/** When a broker leaves or joins, leaders move. The metadata is then due after this share of its usual interval. */
const urgentShare = 0.05

/** Estimates the size of the Metadata response about these topics. */
export const estimateMetadataBytes = oncePer((topics: Topics): { readonly bytes: number; readonly partitions: number } => {
  let bytes = 0
  let partitions = 0
  for (const topic of topics.values()) {
    const replicas = topic.partitions[0]?.replicas.length ?? 0
    bytes += 26 + topic.name.length + topic.partitions.length * (18 + 8 * replicas)
    partitions += topic.partitions.length
  }
  return { bytes, partitions }
})

/** A request for a topic by name leaves an entry with one of these errors, which a list of all topics would not contain. */
const unlistedErrors: ReadonlySet<KafkaErrorName> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'TOPIC_AUTHORIZATION_FAILED',
  'INVALID_TOPIC_EXCEPTION',
])

const withoutUnlisted = oncePer((topics: Topics): Topics => {
  const listed = [...topics].filter(([, topic]) => !unlistedErrors.has(topic.error))
  return listed.length === topics.size ? topics : new Map(listed)
})

interface Listing {
  /** When the last list of all topics arrived: on the monotonic clock, and as a time to show. */
  monotonicMs?: number
  asOfMs?: number
  brokerIds?: string
  isPaced?: boolean
  running?: Promise<ClusterMetadata> | undefined
}

/** The wrappers of a client share its settings, and so its listing. */
const getListing = oncePer((_settings: KafkaClient['settings']): Listing => ({}))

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
  const listing = getListing(client.settings)
  const { monotonicMs, isPaced = false } = listing
  if (monotonicMs === undefined) return await listAll(client, listing, options)
  const { bytes } = estimateMetadataBytes(client.cluster().topics)
  if (!isPaced && bytes <= largeMetadataBytes) return await listAll(client, listing, options)
  const cluster = await client.refresh(current, options)
  const haveBrokersChanged = listBrokerIds(cluster) !== listing.brokerIds
  const intervalMs = (1_000 * bytes * (haveBrokersChanged ? urgentShare : 1)) / bytesPerSecond
  if (listing.running === undefined && client.env.clock.monotonicMs() - monotonicMs >= intervalMs) {
    listing.running = listAll(client, listing, { timeoutMs: 0 }).finally(() => (listing.running = undefined))
    // The next call reports a cluster that cannot be reached, and tries again.
    listing.running.catch(() => undefined)
  }
  return { ...cluster, topics: withoutUnlisted(cluster.topics) }
}

async function listAll(client: KafkaClient, listing: Listing, options: RetryOptions): Promise<ClusterMetadata> {
  const cluster = await client.refresh(null, options)
  listing.monotonicMs = client.env.clock.monotonicMs()
  listing.asOfMs = client.env.clock.nowMs()
  listing.brokerIds = listBrokerIds(cluster)
  return cluster
}

/** When the cluster last listed all its topics; undefined before that. */
export const findTopicsAsOfMs = (client: KafkaClient): number | undefined => getListing(client.settings).asOfMs

/** Limits the pace even if the metadata is small, for a cluster whose groups need the budget. */
export function paceAllTopics(client: KafkaClient, isPaced: boolean): void {
  getListing(client.settings).isPaced = isPaced
}
