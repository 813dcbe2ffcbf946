import { describeTopicConfigs, type ConfigValue } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { inMilliseconds } from '../../../broker-core/kafka/model/config-values.ts'
import { topicConfigDefinitions } from '../../../broker-core/kafka/model/topic-configs.ts'
import type { ConfigDefinition, ConfigEntryView, ConfigSource } from '../../contract/views/topics.ts'

const viewSources: Readonly<Record<ConfigValue['source'], ConfigSource>> = {
  unknown: 'unknown',
  topic: 'topic',
  broker: 'broker',
  brokersDefault: 'broker-default',
  static: 'static',
  default: 'default',
  brokerLogger: 'unknown',
  clientMetrics: 'unknown',
  group: 'group',
}

const findDefinition = (name: string) => topicConfigDefinitions.find(known => known.name === name)

/** Returns a topic's effective configs. Those that are set on the topic come first. */
export async function readTopicConfig(client: KafkaClient, topic: string, signal: AbortSignal): Promise<ConfigEntryView[]> {
  const configs = await describeTopicConfigs(client, topic, { documentation: true, signal })
  const entries = configs.map(config => ({
    name: config.name,
    value: config.isSensitive ? null : config.value,
    source: viewSources[config.source],
    readOnly: config.isReadOnly,
    sensitive: config.isSensitive,
    // Brokers report the type only since Kafka 2.6.
    type: config.type === 'unknown' ? (findDefinition(config.name)?.type ?? config.type) : config.type,
    documentation: config.documentation ?? findDefinition(config.name)?.doc ?? null,
    inherited: config.isSensitive ? null : inheritedValue(config),
  }))
  return entries.sort((a, b) => Number(b.source === 'topic') - Number(a.source === 'topic') || (a.name < b.name ? -1 : 1))
}

/**
 * Returns the value that would apply without the topic's override. Kafka lists a config's synonyms in order of precedence, so this is the
 * first one that is not set on the topic. A broker property in another unit, such as `log.retention.hours`, is converted to milliseconds.
 */
export function inheritedValue(config: Pick<ConfigValue, 'name' | 'value' | 'source' | 'synonyms'>): string | null {
  if (config.source !== 'topic') return config.value
  const inherited = config.synonyms.find(synonym => synonym.source !== 'topic')
  if (inherited === undefined || inherited.value === null) return findDefinition(config.name)?.defaultValue ?? null
  return inMilliseconds(inherited.name, inherited.value)
}

/** The settings for a new topic. They come from a table in this project, because Kafka's protocol does not report their bounds. */
export function configDefinitions(): ConfigDefinition[] {
  return topicConfigDefinitions.map(({ name, type, defaultValue, doc, oneOf, min, max }) => ({
    name,
    type,
    defaultValue,
    documentation: doc,
    choices: oneOf ?? (type === 'boolean' ? ['true', 'false'] : null),
    minimum: min ?? null,
    maximum: max ?? null,
  }))
}
