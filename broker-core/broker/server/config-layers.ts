// Resolves the configs of a broker and its topics. A config can have a value in several sources, and each such value is a "layer". In
// order of precedence, the sources are: the topic, this broker's dynamic configs, those for all brokers, `server.properties`, the default.
import {
  type ConfigLayer,
  layersOfProperty,
  layersOfTopicConfig,
  type PropertySources,
} from '../../kafka/model/config-precedence.ts'
import { configSource, resourceTypes } from '../../kafka/model/config-values.ts'
import { listTopicConfigs, type TopicConfigDefinition } from '../../kafka/model/topic-configs.ts'
import type { MetadataImage } from '../controller/image.ts'
import { withKeptOffsets } from '../controller/kept-offsets.ts'
import { dynamicConfigs } from '../controller/topic-settings.ts'

/** Where a broker's configs come from. The metadata image has the dynamic ones. */
export interface BrokerLayers {
  readonly nodeId: number
  /** The known properties of `server.properties`. */
  readonly given: ReadonlyMap<string, string>
  image(): MetadataImage
}

function collectSources(broker: BrokerLayers): PropertySources {
  const image = broker.image()
  return {
    broker: dynamicConfigs(image, resourceTypes.broker, String(broker.nodeId)),
    // The empty resource name stands for all brokers.
    cluster: dynamicConfigs(image, resourceTypes.broker, ''),
    given: withKeptOffsets(broker.given, image.configs),
  }
}

/** All values of a broker property, the effective one first. */
export const brokerLayers = (broker: BrokerLayers, name: string): ConfigLayer[] => layersOfProperty(collectSources(broker), name)

/**
 * The synonyms of a broker property in DescribeConfigs. As in Kafka, there are none if only a fallback property has a value, such as
 * `log.retention.hours` for `log.retention.ms`.
 */
export function synonymsOf(layers: readonly ConfigLayer[], name: string): readonly ConfigLayer[] {
  const first = layers.findIndex(layer => layer.name === name)
  return first === -1 ? [] : layers.slice(first)
}

/** The effective value of a broker property from any layer; null when there is none. */
export const brokerValue = (broker: BrokerLayers, name: string): string | null => brokerLayers(broker, name)[0]?.value ?? null

/** The value that was set; undefined when the built-in default applies. */
export function chosenValue(broker: BrokerLayers, name: string): string | undefined {
  const layer = brokerLayers(broker, name)[0]
  return layer === undefined || layer.source === configSource.builtIn ? undefined : layer.value
}

/** All values of a topic configuration for `topic`, the effective one first. Times are converted to milliseconds. */
export const topicLayers = (broker: BrokerLayers, topic: string, definition: TopicConfigDefinition): readonly ConfigLayer[] =>
  layersOfTopicConfig(collectSources(broker), dynamicConfigs(broker.image(), resourceTypes.topic, topic), definition)

interface CachedDefaults {
  readonly configs: MetadataImage['configs']
  readonly values: Readonly<Record<string, string>>
}

/** Most topics have no overrides, and so share one configuration. It is cached for each broker until any dynamic config changes. */
const defaultsByBroker = new WeakMap<BrokerLayers, CachedDefaults>()

/** All effective topic configurations of `topic`, as storage and partitions need them. */
export function effectiveTopicConfig(broker: BrokerLayers, topic: string): Readonly<Record<string, string>> {
  const image = broker.image()
  if (dynamicConfigs(image, resourceTypes.topic, topic).size > 0) return computeTopicConfig(broker, topic)
  const cached = defaultsByBroker.get(broker)
  if (cached?.configs === image.configs) return cached.values
  const values = computeTopicConfig(broker, topic)
  defaultsByBroker.set(broker, { configs: image.configs, values })
  return values
}

function computeTopicConfig(broker: BrokerLayers, topic: string): Record<string, string> {
  const sources = collectSources(broker)
  const overrides = dynamicConfigs(broker.image(), resourceTypes.topic, topic)
  return Object.fromEntries(
    listTopicConfigs(overrides).map(it => [it.name, layersOfTopicConfig(sources, overrides, it)[0].value]),
  )
}
