import type { TopicMetadata } from '../../broker-core/client/metadata/cluster-metadata.ts'
import { isInternalTopic } from '../../broker-core/kafka/model/internal-topics.ts'

/** The default storage topic of Confluent's schema registry and of ours. */
export const schemasTopic = '_schemas'

/** True for the brokers' internal topics and for the schema registry's topic, which users rarely want to see. */
export const isInternal = ({ name, isInternal: isKafkaInternal }: Pick<TopicMetadata, 'name' | 'isInternal'>): boolean =>
  isKafkaInternal || name === schemasTopic

/** True for topics whose records the brokers or the schema registry interpret. Importing such records would corrupt a cluster. */
export const isReservedTopic = (name: string): boolean =>
  isInternalTopic(name) || name === schemasTopic || name === '__cluster_metadata'
