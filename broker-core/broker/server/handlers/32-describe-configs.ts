// Handles DescribeConfigs. A config can have values from several sources, such as the topic, the broker's dynamic configuration and the
// built-in default. Each of these values is a `ConfigLayer`. The first layer wins, and the response lists the layers as synonyms.
// Example: a topic has `retention.ms=1000`, and the broker has `log.retention.ms=5000`. The value is 1000, and both are synonyms.

import { configSource, resourceTypes } from '../../../kafka/model/config-values.ts'
import { namedConfigs } from '../../controller/config-rules.ts'
import { brokerConfigEntry, brokerConfigTable } from '../../../kafka/model/broker-config-table.ts'
import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { normalizeValue } from '../../../kafka/model/config-value.ts'
import { listTopicConfigs } from '../../../kafka/model/topic-configs.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeConfigs } from '../../../kafka/protocol/messages/32-describe-configs.ts'
import type { ConfigLayer } from '../../../kafka/model/config-precedence.ts'
import { dynamicConfigs } from '../../controller/topic-settings.ts'
import { brokerLayers, synonymsOf, topicLayers, type BrokerLayers } from '../config-layers.ts'
import { handler, type Handler } from '../handler.ts'
import { isTopicName } from '../topic-name.ts'

type Request = RequestOf<typeof describeConfigs>
type Resource = Request['resources'][number]
type Result = ResponseOf<typeof describeConfigs>['results'][number]
type Entry = Result['configs'][number]

/** The resource name of the dynamic defaults for all brokers. */
const allBrokers = ''

const configTypeIds: Readonly<Record<string, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
}

interface DescribedConfig {
  readonly name: string
  readonly type: string
  readonly doc: string | null
  readonly readOnly: boolean
  /** In order of precedence, so the first one has the effective value. */
  readonly layers: readonly ConfigLayer[]
  /** The layers that the response lists. As in Kafka, they can be fewer than `layers`. */
  readonly synonyms: readonly ConfigLayer[]
}

/**
 * DescribeConfigs v1-4 (META-08). `broker` provides this broker's id, its static properties, and the metadata image with the dynamic
 * configs. Requests for broker loggers are handled elsewhere, by `describingLoggers`.
 */
export function describeConfigsHandler(broker: BrokerLayers): Handler<typeof describeConfigs> {
  return handler(describeConfigs, request => ({
    throttleTimeMs: 0,
    results: request.resources.map(resource => {
      const description = describe(broker, resource)
      return 'error' in description ? toErrorResult(resource, description) : toResult(request, resource, description)
    }),
  }))
}

interface DescribeError {
  readonly error: KafkaErrorName
  readonly message?: string
}
const invalidRequest = (message?: string): DescribeError => ({
  error: 'INVALID_REQUEST',
  ...(message === undefined ? {} : { message }),
})

function describe(broker: BrokerLayers, resource: Resource): readonly DescribedConfig[] | DescribeError {
  switch (resource.resourceType) {
    case resourceTypes.topic:
      return describeTopic(broker, resource.resourceName)
    case resourceTypes.broker:
      return describeBroker(broker, resource.resourceName)
    case resourceTypes.group:
      if (resource.resourceName === '') return invalidRequest('Group name must not be empty')
      return describeGroupOrSubscription(broker, resourceTypes.group, resource.resourceName, configSource.group)
    case resourceTypes.clientMetrics:
      if (resource.resourceName === '') return invalidRequest('Client metrics subscription name must not be empty')
      return describeGroupOrSubscription(broker, resourceTypes.clientMetrics, resource.resourceName, configSource.clientMetrics)
    default:
      return invalidRequest()
  }
}

function describeTopic(broker: BrokerLayers, topic: string): readonly DescribedConfig[] | DescribeError {
  if (!isTopicName(topic)) return { error: 'INVALID_TOPIC_EXCEPTION' }
  if (!broker.image().topicsByName.has(topic)) return { error: 'UNKNOWN_TOPIC_OR_PARTITION' }
  return listTopicConfigs(dynamicConfigs(broker.image(), resourceTypes.topic, topic)).map(definition => {
    const { name, type, doc, brokerProperty } = definition
    const layers = normalizeLayers(definition, topicLayers(broker, topic, definition))
    const topicLevelLayers = layers.filter(layer => layer.source === configSource.topic)
    return {
      name,
      type,
      doc,
      readOnly: false,
      layers,
      synonyms: [...topicLevelLayers, ...listInheritedSynonyms(layers, brokerProperty)],
    }
  })
}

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

const brokerSources: ReadonlySet<number> = new Set([
  configSource.dynamicBroker,
  configSource.dynamicBrokerDefault,
  configSource.staticBroker,
  configSource.builtIn,
])

/**
 * Returns the broker-level synonyms of a topic config. If the topic inherits only a built-in default, Kafka lists just the synonyms of
 * the directly corresponding `brokerProperty`. For `retention.ms` that is `log.retention.ms`, so the default of `log.retention.hours`
 * is not listed.
 */
function listInheritedSynonyms(layers: readonly ConfigLayer[], brokerProperty: string | null): readonly ConfigLayer[] {
  if (brokerProperty === null) return []
  const brokerLevelLayers = layers.filter(layer => layer.source !== configSource.topic)
  const inheritsDefault = brokerLevelLayers[0]?.source === configSource.builtIn
  return inheritsDefault ? synonymsOf(brokerLevelLayers, brokerProperty) : brokerLevelLayers
}

/** Describes this broker, or the dynamic defaults for all brokers. Of those defaults, only the ones that were set are listed. */
function describeBroker(broker: BrokerLayers, name: string): readonly DescribedConfig[] | DescribeError {
  if (name === allBrokers) return describeBrokerDefaults(broker)
  if (name !== String(broker.nodeId)) {
    return invalidRequest(
      /^[+-]?\d+$/.test(name)
        ? `Unexpected broker id, expected ${broker.nodeId} or empty string, but received ${name}`
        : `Broker id must be an integer, but it is: ${name}`,
    )
  }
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

function describeBrokerDefaults(broker: BrokerLayers): readonly DescribedConfig[] {
  return [...dynamicConfigs(broker.image(), resourceTypes.broker, allBrokers)].map(([property, value]) => {
    const layers = [{ name: property, value, source: configSource.dynamicBrokerDefault }]
    return { ...describeProperty(property), layers, synonyms: layers }
  })
}

/** Describes the configs of a group or a client metrics subscription, including those that were never set. */
function describeGroupOrSubscription(
  broker: BrokerLayers,
  type: number,
  name: string,
  source: ConfigLayer['source'],
): readonly DescribedConfig[] {
  const configuredValues = dynamicConfigs(broker.image(), type, name)
  const visibleDefinitions = Object.entries(namedConfigs(type) ?? {}).filter(
    ([property, definition]) => definition.isHidden !== true || configuredValues.has(property),
  )
  return visibleDefinitions.map(([property, definition]) => {
    const { type: valueType, fallback: defaultValue, brokerProperty } = definition
    const value = configuredValues.get(property)
    const ownLayers: ConfigLayer[] = value === undefined ? [] : [{ name: property, value, source }]
    const inheritedLayers = brokerProperty === undefined ? [] : brokerLayers(broker, brokerProperty)
    const layers = withBuiltInDefault([...ownLayers, ...inheritedLayers], brokerProperty ?? property, defaultValue)
    const normalizedLayers = normalizeLayers(definition, layers)
    // As in Kafka, a subscription has no synonyms but its own values.
    const synonyms =
      type === resourceTypes.clientMetrics ? normalizedLayers.filter(layer => layer.source === source) : normalizedLayers
    return { name: property, type: valueType, doc: null, readOnly: false, layers: normalizedLayers, synonyms }
  })
}

/** Appends the built-in default, unless the layers already end with one. */
function withBuiltInDefault(layers: readonly ConfigLayer[], name: string, value: ConfigLayer['value']): readonly ConfigLayer[] {
  return layers.at(-1)?.source === configSource.builtIn ? layers : [...layers, { name, value, source: configSource.builtIn }]
}

function toResult(request: Request, resource: Resource, configs: readonly DescribedConfig[]): Result {
  const requestedKeys = resource.configurationKeys
  const selectedConfigs =
    requestedKeys === null || requestedKeys.length === 0 ? configs : configs.filter(config => requestedKeys.includes(config.name))
  return {
    errorCode: 0,
    errorMessage: null,
    resourceType: resource.resourceType,
    resourceName: resource.resourceName,
    configs: selectedConfigs.map(config => toEntry(request, config)),
  }
}

function toEntry(request: Request, config: DescribedConfig): Entry {
  const isSensitive = config.type === 'password' || config.type === 'unknown'
  const [effectiveLayer] = config.layers
  const readValue = (layer: ConfigLayer | undefined) => (isSensitive ? null : (layer?.value ?? null))
  return {
    name: config.name,
    value: readValue(effectiveLayer),
    readOnly: config.readOnly,
    configSource: effectiveLayer?.source ?? configSource.builtIn,
    isSensitive,
    synonyms: request.includeSynonyms
      ? config.synonyms.map(layer => ({ name: layer.name, value: readValue(withOriginalValue(layer)), source: layer.source }))
      : [],
    configType: configTypeIds[config.type] ?? 0,
    documentation: request.includeDocumentation ? config.doc : null,
  }
}

const withOriginalValue = (layer: ConfigLayer): ConfigLayer => ({ ...layer, value: layer.asGiven ?? layer.value })

const toErrorResult = (resource: Resource, { error, message }: DescribeError): Result => ({
  errorCode: errorCode(error),
  errorMessage: message ?? errorMessage(error),
  resourceType: resource.resourceType,
  resourceName: resource.resourceName,
  configs: [],
})
