// Collects the configs of a topic, a broker, a group or a client metrics subscription, as Kafka's DescribeConfigs reports them.
// A config can have values from several sources, such as the topic, the broker's dynamic configuration and the built-in default. Each of
// these values is a *layer*. The first layer has the effective value, and DescribeConfigs lists the layers as *synonyms*.
// Example: a topic has `retention.ms=1000`, and the broker has `log.retention.ms=5000`. The value is 1000, and both are synonyms.

import { brokerConfigEntry, brokerConfigTable } from '../../kafka/model/broker-config-table.ts'
import type { ConfigLayer } from '../../kafka/model/config-precedence.ts'
import { normalizeValue } from '../../kafka/model/config-value.ts'
import { configSource, resourceTypes } from '../../kafka/model/config-values.ts'
import { listTopicConfigs } from '../../kafka/model/topic-configs.ts'
import { namedConfigs } from '../controller/config-rules.ts'
import { dynamicConfigs } from '../controller/topic-settings.ts'
import { brokerLayers, synonymsOf, topicLayers, type BrokerLayers } from './config-layers.ts'

export interface DescribedConfig {
  readonly name: string
  readonly type: string
  readonly doc: string | null
  readonly readOnly: boolean
  /** In order of precedence, so the first one has the effective value. */
  readonly layers: readonly ConfigLayer[]
  /** The layers that the response lists. As in Kafka, they can be fewer than `layers`. */
  readonly synonyms: readonly ConfigLayer[]
}

/** The resource name of the dynamic defaults for all brokers. */
const allBrokers = ''

const brokerSources: ReadonlySet<number> = new Set([
  configSource.dynamicBroker,
  configSource.dynamicBrokerDefault,
  configSource.staticBroker,
  configSource.builtIn,
])

/**
 * Normalizes the effective value, as Kafka does: for example, `TRUE` becomes `true`. Among the synonyms, however, Kafka shows a broker
 * property as it was typed, so that text is kept in `asGiven`. Kafka's internal (hidden) configs are not normalized.
 */
function normalizeLayers(
  definition: Parameters<typeof normalizeValue>[0] & { readonly isHidden?: boolean },
  layers: readonly ConfigLayer[],
): readonly ConfigLayer[] {
  const [effective, ...overriddenLayers] = layers
  if (effective === undefined || definition.isHidden === true) return layers
  const value = normalizeValue(definition, effective.value)
  const asGiven = brokerSources.has(effective.source) ? (effective.asGiven ?? effective.value) : value
  return [{ ...effective, value, asGiven }, ...overriddenLayers]
}

/** `broker` provides this broker's id, its static properties, and the metadata image, which has the dynamic configs. */
export function collectTopicConfigs(broker: BrokerLayers, topic: string): readonly DescribedConfig[] {
  return listTopicConfigs(dynamicConfigs(broker.image(), resourceTypes.topic, topic)).map(definition => {
    const { name, type, doc, brokerProperty } = definition
    const layers = normalizeLayers(definition, topicLayers(broker, topic, definition))
    const topicLevelLayers = layers.filter(layer => layer.source === configSource.topic)
    const synonyms = [...topicLevelLayers, ...listInheritedSynonyms(layers, brokerProperty)]
    return { name, type, doc, readOnly: false, layers, synonyms }
  })
}

/**
 * Returns the broker-level synonyms of a topic config, whose counterpart on the broker is `brokerProperty`. If the broker only has a
 * built-in default, Kafka lists fewer synonyms: for `retention.ms`, it leaves out the default of `log.retention.hours`.
 */
function listInheritedSynonyms(layers: readonly ConfigLayer[], brokerProperty: string | null): readonly ConfigLayer[] {
  if (brokerProperty === null) return []
  const brokerLevelLayers = layers.filter(layer => layer.source !== configSource.topic)
  const inheritsDefault = brokerLevelLayers[0]?.source === configSource.builtIn
  return inheritsDefault ? synonymsOf(brokerLevelLayers, brokerProperty) : brokerLevelLayers
}

export function collectBrokerConfigs(broker: BrokerLayers): readonly DescribedConfig[] {
  return [...listBrokerProperties(broker)].map(property => {
    const synonyms = synonymsOf(brokerLayers(broker, property), property)
    // A property with a listener prefix is not in the table, and Kafka does not normalize its value.
    const definition = Object.hasOwn(brokerConfigTable, property) ? brokerConfigTable[property] : undefined
    const layers = definition === undefined ? synonyms : normalizeLayers(definition, synonyms)
    return { ...describeProperty(property), layers, synonyms }
  })
}

/** Returns the names of all public broker properties, and of any others that were set. */
function listBrokerProperties({ given: staticProperties, image, nodeId }: BrokerLayers): ReadonlySet<string> {
  const visibleNames = Object.keys(brokerConfigTable).filter(name => brokerConfigTable[name]?.isHidden !== true)
  const dynamicNames = [allBrokers, String(nodeId)].flatMap(resourceName => [
    ...dynamicConfigs(image(), resourceTypes.broker, resourceName).keys(),
  ])
  const names = new Set([...visibleNames, ...staticProperties.keys(), ...dynamicNames])
  // `cluster.id` can be among this broker's properties, but it is not a broker config in Kafka.
  names.delete('cluster.id')
  return names
}

/**
 * An unknown property gets the type `unknown`, whose value is hidden because it may be a secret. A property with a listener prefix, such as
 * `listener.name.internal.ssl.protocol`, has the type of the plain one, and is reported as read-only.
 */
function describeProperty(property: string): Pick<DescribedConfig, 'name' | 'type' | 'doc' | 'readOnly'> {
  const definition = brokerConfigEntry(property)
  const isUnprefixed = Object.hasOwn(brokerConfigTable, property)
  return {
    name: property,
    type: definition?.type ?? 'unknown',
    doc: null,
    readOnly: !isUnprefixed || definition?.readOnly === true,
  }
}

/** Returns the dynamic defaults for all brokers. Only those that were set are listed. */
export function collectBrokerDefaults(broker: BrokerLayers): readonly DescribedConfig[] {
  return [...dynamicConfigs(broker.image(), resourceTypes.broker, allBrokers)].map(([property, value]) => {
    const layers = [{ name: property, value, source: configSource.dynamicBrokerDefault }]
    return { ...describeProperty(property), layers, synonyms: layers }
  })
}

export function collectGroupConfigs(broker: BrokerLayers, groupId: string): readonly DescribedConfig[] {
  return collectResourceConfigs(broker, resourceTypes.group, groupId, configSource.group)
}

/** As in Kafka, the only synonyms of a client metrics subscription are the values that were set on it. */
export function collectSubscriptionConfigs(broker: BrokerLayers, name: string): readonly DescribedConfig[] {
  return collectResourceConfigs(broker, resourceTypes.clientMetrics, name, configSource.clientMetrics).map(config => ({
    ...config,
    synonyms: config.layers.filter(layer => layer.source === configSource.clientMetrics),
  }))
}

/** Returns the configs of a group or a subscription, including those that were never set. `ownSource` marks the values set on it. */
function collectResourceConfigs(
  broker: BrokerLayers,
  resourceType: number,
  resourceName: string,
  ownSource: ConfigLayer['source'],
): readonly DescribedConfig[] {
  const ownValues = dynamicConfigs(broker.image(), resourceType, resourceName)
  const visibleDefinitions = Object.entries(namedConfigs(resourceType) ?? {}).filter(
    ([name, definition]) => definition.isHidden !== true || ownValues.has(name),
  )
  return visibleDefinitions.map(([name, definition]) => {
    const { type, fallback: defaultValue, brokerProperty } = definition
    const value = ownValues.get(name)
    const ownLayers: ConfigLayer[] = value === undefined ? [] : [{ name, value, source: ownSource }]
    const inheritedLayers = brokerProperty === undefined ? [] : brokerLayers(broker, brokerProperty)
    const allLayers = withBuiltInDefault([...ownLayers, ...inheritedLayers], brokerProperty ?? name, defaultValue)
    const layers = normalizeLayers(definition, allLayers)
    return { name, type, doc: null, readOnly: false, layers, synonyms: layers }
  })
}

/** Appends the built-in default, unless the layers already end with one. */
function withBuiltInDefault(layers: readonly ConfigLayer[], name: string, value: ConfigLayer['value']): readonly ConfigLayer[] {
  return layers.at(-1)?.source === configSource.builtIn ? layers : [...layers, { name, value, source: configSource.builtIn }]
}
