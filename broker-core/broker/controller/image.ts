import { ShardedMap } from '../../kafka/base/sharded-map.ts'
import type { RecordOfType } from './metadata-records.ts'

/**
 * The metadata image: the state after the committed part of the metadata log. It is immutable; a commit creates a new one that
 * shares everything unchanged. Every broker has it, but only the active controller writes to the log.
 */
export interface MetadataImage {
  /** The offset after its last record. */
  readonly offset: number
  /** The leader epoch of the metadata log at that offset. */
  readonly epoch: number
  readonly clusterId: string
  readonly brokers: ReadonlyMap<number, BrokerRegistration>
  readonly topicsByName: ReadonlyMap<string, TopicImage>
  readonly topicsById: ReadonlyMap<string, TopicImage>
  /**
   * The dynamic configs of each resource, keyed by `<resource type>:<name>`. The types are 2 (topic), 4 (broker), 16 (client metrics)
   * and 32 (group). A broker with an empty name stands for the defaults of all brokers.
   */
  readonly configs: ReadonlyMap<string, ReadonlyMap<string, string>>
  /** Finalized feature levels. */
  readonly features: ReadonlyMap<string, number>
  readonly nextProducerId: number
  /** Client quotas, keyed by `quotaEntityKey` (QUO-07). */
  readonly quotas: ReadonlyMap<string, QuotaImage>
  readonly controllers: ReadonlyMap<number, ControllerRegistration>
  /** The credentials of SCRAM users, keyed by `scramKey` (SEC-07). */
  readonly scramCredentials: ReadonlyMap<string, ScramCredential>
  /** The ACLs, keyed by their id. */
  readonly accessControlEntries: ReadonlyMap<string, RecordOfType<'AccessControlEntryRecord'>>
  readonly delegationTokens: ReadonlyMap<string, RecordOfType<'DelegationTokenRecord'>>
}

export interface BrokerRegistration {
  readonly brokerId: number
  readonly brokerEpoch: number
  readonly incarnationId: string
  readonly endpoints: readonly BrokerEndpoint[]
  readonly rack: string | null
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
  readonly logDirectoryIds: readonly string[]
  readonly cordonedLogDirectoryIds: readonly string[]
  /** Ranges of feature levels that its software understands. */
  readonly features: ReadonlyMap<string, FeatureRange>
}

export interface FeatureRange {
  readonly min: number
  readonly max: number
}

/** KIP-919: a registered controller. */
export interface ControllerRegistration {
  readonly controllerId: number
  readonly incarnationId: string
  readonly endpoints: readonly BrokerEndpoint[]
  readonly features: ReadonlyMap<string, FeatureRange>
}

/** The stored form of a SCRAM password (RFC 5802), from which the password cannot be recovered. */
export interface ScramCredential {
  readonly name: string
  /** 1 SCRAM-SHA-256, 2 SCRAM-SHA-512. */
  readonly mechanism: number
  readonly salt: Uint8Array
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
  readonly iterations: number
}

export interface QuotaImage {
  readonly entity: readonly QuotaEntityPart[]
  readonly values: ReadonlyMap<string, number>
}

export interface QuotaEntityPart {
  /** Such as `user` or `client-id`. */
  readonly entityType: string
  /** Null stands for the default of all entities of this type. */
  readonly entityName: string | null
}

export interface BrokerEndpoint {
  readonly listener: string
  readonly host: string
  readonly port: number
  /** 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
  readonly securityProtocol: number
}

export interface TopicImage {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly PartitionImage[]
}

export interface PartitionImage {
  readonly partition: number
  readonly replicas: readonly number[]
  /** The id of each replica's log directory, in the order of `replicas`. */
  readonly directories: readonly string[]
  readonly isr: readonly number[]
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
  readonly eligibleLeaderReplicas: readonly number[]
  readonly lastKnownElr: readonly number[]
  /** -1 if the partition has no leader. */
  readonly leader: number
  /** 1 while the leader is recovering from an unclean election, and otherwise 0 (KIP-704). */
  readonly leaderRecoveryState: 0 | 1
  readonly leaderEpoch: number
  readonly partitionEpoch: number
}

/** The differences between two images, so that subscribers need not compare everything. */
export interface MetadataDelta {
  readonly previous: MetadataImage
  readonly next: MetadataImage
  /** Topics that were created, or in which a partition changed. */
  readonly changedTopicIds: ReadonlySet<string>
  readonly deletedTopics: readonly TopicImage[]
  readonly changedConfigKeys: ReadonlySet<string>
  readonly brokersChanged: boolean
  readonly featuresChanged: boolean
  readonly quotasChanged: boolean
}

export type MetadataSubscriber = (delta: MetadataDelta) => void

/** The newest committed metadata that a broker has. */
export interface MetadataView {
  image(): MetadataImage
  subscribe(subscriber: MetadataSubscriber): () => void
  /** Resolves with true when the image has reached `offset`, with false at the deadline. */
  whenAtLeast(offset: number, timeoutMs: number): Promise<boolean>
}

export function emptyImage(clusterId: string): MetadataImage {
  return {
    offset: 0,
    epoch: 0,
    clusterId,
    brokers: new Map(),
    topicsByName: new ShardedMap(),
    topicsById: new ShardedMap(),
    configs: new ShardedMap(),
    features: new Map(),
    nextProducerId: 0,
    quotas: new Map(),
    controllers: new Map(),
    scramCredentials: new Map(),
    accessControlEntries: new Map(),
    delegationTokens: new Map(),
  }
}

/** Key of `MetadataImage.scramCredentials`. */
export const scramKey = (name: string, mechanism: number): string => `${mechanism}:${name}`

/** Key of `MetadataImage.configs`. */
export const configKey = (resourceType: number, resourceName: string): string => `${resourceType}:${resourceName}`

/** Key of `MetadataImage.quotas`. It joins the sorted parts, such as `user=alice`, or just `user` for the default of all users. */
export const quotaEntityKey = (entity: readonly QuotaEntityPart[]): string =>
  entity
    .map(part => (part.entityName === null ? part.entityType : `${part.entityType}=${part.entityName}`))
    .sort()
    .join('\u0000')
