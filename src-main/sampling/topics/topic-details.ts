// The details of a topic are what the topic list shows besides its metadata: start offsets, sizes and a few configs. This file has the
// interface of their cache, and the helpers that its implementations for small and for large clusters share.
import { describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { DescribedLogDir } from '../../../broker-core/client/admin/log-directories.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata, TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { reasonOf } from '../../base/failures.ts'

export type Topics = ClusterMetadata['topics']

export interface SampledLogDirectory extends Omit<DescribedLogDir, 'replicas'> {
  /** The size of all its replicas; null until they have been read. */
  readonly logBytes: number | null
  /** When `logBytes` was read. Only set in a large cluster. */
  readonly logBytesAsOfMs?: number
}

export interface TopicDetails {
  startOffset(topic: string, partition: number): number | undefined
  /** The size of the leader's replica; undefined while it is unknown. */
  sizeBytes(topic: string, partition: number, leaderId: number): number | undefined
  /** Null if the config has no value, and undefined if it has not been read. */
  config(topic: string, name: string): string | null | undefined
  directories(): readonly SampledLogDirectory[] | undefined
  /** Whether the topic is known to have transactional records. In a large cluster, also true until that has been checked. */
  mayHaveTransactions(topic: TopicMetadata): boolean
  /** When the oldest of the topic's start offsets and sizes was read. Undefined in a small cluster, where all are recent. */
  asOfMs(topic: TopicMetadata): number | undefined
  /** Changes whenever a detail of the topic may have changed. */
  revision(topic: TopicMetadata): number
  /** Says which details could not be read and why, for the user. */
  readonly missing: readonly string[]
  /**
   * Requests the values again if they are older than `maxAgeMs`, or if there is a new topic. In a large cluster, that only applies to the
   * topics on screen, and the others are refreshed in rotation. Waits for the responses for at most `withinMs`.
   */
  refresh(topics: Topics, maxAgeMs: number, withinMs: number): Promise<void>
  /** Invalidates the values, because the user has changed something and is waiting to see it. */
  expire(): void
}

const shownConfigs = ['cleanup.policy', 'retention.ms', 'min.insync.replicas']
const topicsPerRequest = 1_000

export interface TopicConfigs {
  /** In the order of `shownConfigs`. */
  readonly values: readonly (string | null | undefined)[]
  readonly isDenied: boolean
}

export const findConfig = (configs: TopicConfigs | undefined, name: string): string | null | undefined =>
  configs?.values[shownConfigs.indexOf(name)]

export async function fetchConfigs(client: KafkaClient, topics: readonly TopicMetadata[]): Promise<Map<string, TopicConfigs>> {
  const configsByTopic = new Map<string, TopicConfigs>()
  for (let start = 0; start < topics.length; start += topicsPerRequest) {
    const resources = topics.slice(start, start + topicsPerRequest).map(topic => ({ type: 'topic' as const, name: topic.name }))
    const results = await describeConfigs(client, resources, { names: shownConfigs, synonyms: false, timeoutMs: 5_000 })
    for (const { resource, configs, error } of results) {
      const values = shownConfigs.map(name => configs.find(config => config.name === name)?.value)
      configsByTopic.set(resource.name, { values, isDenied: error === 'TOPIC_AUTHORIZATION_FAILED' })
    }
  }
  return configsByTopic
}

/** Returns one entry for `TopicDetails.missing` that covers all these topics, or no entry if there are none. */
export function describeDeniedConfigs([topic, ...otherTopics]: readonly string[]): string[] {
  if (topic === undefined) return []
  const reason = reasonOf(new KafkaClientError('TOPIC_AUTHORIZATION_FAILED', { api: 'DescribeConfigs', topic }))
  const others = otherTopics.length === 0 ? '' : ` and ${otherTopics.length} more`
  return [`configurations (${reason}${others})`]
}

export const sumDirectory = ({ replicas, ...directory }: DescribedLogDir): SampledLogDirectory => ({
  ...directory,
  logBytes: replicas.reduce((total, replica) => total + replica.sizeBytes, 0),
})
