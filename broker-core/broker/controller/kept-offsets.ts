// OFF-09: `offsets.retention.minutes` changes only with a restart, so a cluster's metadata says whether its committed offsets are kept.
import { resourceTypes } from '../../kafka/model/config-values.ts'
import { configKey, type MetadataImage } from './image.ts'

/** Brokerbench's own property. It is `true` as a dynamic config of all brokers, and `auto` in the properties of a persistent local cluster. */
export const keepOffsetsProperty = 'brokerbench.offsets.keep'

/** Kafka has no value for "forever". */
export const unlimitedOffsetsRetention = { name: 'offsets.retention.minutes', value: '2147483647' } as const

/** Internal topics, and the repartition topics that Kafka Streams purges by itself. */
const unkeptTopicPattern = /^_|-repartition$/
const topicKeyPrefix = configKey(resourceTypes.topic, '')

type Configs = MetadataImage['configs']
const hasKeptTopicByConfigs = new WeakMap<Configs, boolean>()

/** A slice, or a release that kept only records, leaves no other trace than the topic's own `retention.ms=-1`. */
function hasKeptTopic(configs: Configs): boolean {
  const isKeptTopic = ([key, values]: readonly [string, ReadonlyMap<string, string>]): boolean =>
    values.get('retention.ms') === '-1' &&
    key.startsWith(topicKeyPrefix) &&
    !unkeptTopicPattern.test(key.slice(topicKeyPrefix.length))
  const result = hasKeptTopicByConfigs.get(configs) ?? [...configs].some(isKeptTopic)
  hasKeptTopicByConfigs.set(configs, result)
  return result
}

/** Adds an unlimited retention of offsets to the server properties if the cluster keeps its offsets. A chosen retention stays. */
export function withKeptOffsets(
  properties: ReadonlyMap<string, string>,
  configs: Configs,
  mode = properties.get(keepOffsetsProperty),
): ReadonlyMap<string, string> {
  const { name, value } = unlimitedOffsetsRetention
  if (mode !== 'auto' || properties.has(name)) return properties
  const isKept = configs.get(configKey(resourceTypes.broker, ''))?.get(keepOffsetsProperty) === 'true' || hasKeptTopic(configs)
  return isKept ? new Map(properties).set(name, value) : properties
}
