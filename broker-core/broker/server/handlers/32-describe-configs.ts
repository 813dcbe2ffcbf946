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

const wireTypes: Readonly<Record<string, number>> = {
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

interface Described {
  readonly name: string
  readonly type: string
  readonly doc: string | null
  readonly readOnly: boolean
  /** In order of precedence, so the first one has the effective value. */
  readonly layers: readonly ConfigLayer[]
  readonly synonyms: readonly ConfigLayer[]
}

/** DescribeConfigs v1-4: META-08. Loggers are answered by `describingLoggers`. */
export function describeConfigsHandler(deps: BrokerLayers): Handler<typeof describeConfigs> {
  return handler(describeConfigs, request => ({
    throttleTimeMs: 0,
    results: request.resources.map(resource => {
      const found = describe(deps, resource)
      return 'error' in found ? refused(resource, found) : toResult(request, resource, found)
    }),
  }))
}

interface Refusal {
  readonly error: KafkaErrorName
  readonly message?: string
}
const invalid = (message?: string): Refusal => ({ error: 'INVALID_REQUEST', ...(message === undefined ? {} : { message }) })

function describe(deps: BrokerLayers, resource: Resource): readonly Described[] | Refusal {
  switch (resource.resourceType) {
    case resourceTypes.topic:
      return describeTopic(deps, resource.resourceName)
    case resourceTypes.broker:
      return describeBroker(deps, resource.resourceName)
    case resourceTypes.group:
      if (resource.resourceName === '') return invalid('Group name must not be empty')
      return describeNamed(deps, resourceTypes.group, resource.resourceName, configSource.group)
    case resourceTypes.clientMetrics:
      if (resource.resourceName === '') return invalid('Client metrics subscription name must not be empty')
      return describeNamed(deps, resourceTypes.clientMetrics, resource.resourceName, configSource.clientMetrics)
    default:
      return invalid()
  }
}

function describeTopic(deps: BrokerLayers, topic: string): readonly Described[] | Refusal {
  if (!isTopicName(topic)) return { error: 'INVALID_TOPIC_EXCEPTION' }
  if (!deps.image().topicsByName.has(topic)) return { error: 'UNKNOWN_TOPIC_OR_PARTITION' }
  return listTopicConfigs(dynamicConfigs(deps.image(), resourceTypes.topic, topic)).map(definition => {
    const { name, type, doc, brokerProperty } = definition
    const layers = normalizeLayers(definition, topicLayers(deps, topic, definition))
    const own = layers.filter(layer => layer.source === configSource.topic)
    return { name, type, doc, readOnly: false, layers, synonyms: [...own, ...inherited(layers, brokerProperty)] }
  })
}

/**
 * Kafka reports the parsed form of the effective value. Broker properties remain as they were typed among the synonyms, and so do
 * internal settings everywhere.
 */
function normalizeLayers(
  rule: Parameters<typeof normalizeValue>[0] & { readonly isHidden?: boolean },
  layers: readonly ConfigLayer[],
): readonly ConfigLayer[] {
  const [effective, ...others] = layers
  if (effective === undefined || rule.isHidden === true) return layers
  const value = normalizeValue(rule, effective.value)
  const asGiven = brokerSources.has(effective.source) ? (effective.asGiven ?? effective.value) : value
  return [{ ...effective, value, asGiven }, ...others]
}

const brokerSources: ReadonlySet<number> = new Set([
  configSource.dynamicBroker,
  configSource.dynamicBrokerDefault,
  configSource.staticBroker,
  configSource.builtIn,
])

/** Like Kafka, leaves out values that were set in hours or minutes, and so the value that a topic gets after a reset. */
function inherited(layers: readonly ConfigLayer[], brokerProperty: string | null): readonly ConfigLayer[] {
  if (brokerProperty === null) return []
  const wider = layers.filter(layer => layer.source !== configSource.topic)
  return wider[0]?.source === configSource.builtIn ? synonymsOf(wider, brokerProperty) : wider
}

/** An empty name means the defaults of all brokers; only those that were set are shown. */
function describeBroker(deps: BrokerLayers, name: string): readonly Described[] | Refusal {
  if (name === '') return brokerDefaults(deps)
  if (name !== String(deps.nodeId)) {
    return invalid(
      /^[+-]?\d+$/.test(name)
        ? `Unexpected broker id, expected ${deps.nodeId} or empty string, but received ${name}`
        : `Broker id must be an integer, but it is: ${name}`,
    )
  }
  return [...brokerProperties(deps)].map(property => {
    const synonyms = synonymsOf(brokerLayers(deps, property), property)
    // Kafka does not parse a property with a listener's prefix.
    const entry = Object.hasOwn(brokerConfigTable, property) ? brokerConfigTable[property] : undefined
    return { ...describeProperty(property), layers: entry === undefined ? synonyms : normalizeLayers(entry, synonyms), synonyms }
  })
}

/** Everything that Kafka shows of every broker, and all other properties that were set. */
function brokerProperties({ given, image, nodeId }: BrokerLayers): ReadonlySet<string> {
  const shown = Object.keys(brokerConfigTable).filter(name => brokerConfigTable[name]?.isHidden !== true)
  const set = ['', String(nodeId)].flatMap(broker => [...dynamicConfigs(image(), resourceTypes.broker, broker).keys()])
  const names = new Set([...shown, ...given.keys(), ...set])
  names.delete('cluster.id')
  return names
}

/** An unknown property gets the type `unknown`, whose value is hidden because it may be a secret. */
function describeProperty(property: string): Pick<Described, 'name' | 'type' | 'doc' | 'readOnly'> {
  const entry = brokerConfigEntry(property)
  const isUnprefixed = Object.hasOwn(brokerConfigTable, property)
  return { name: property, type: entry?.type ?? 'unknown', doc: null, readOnly: !isUnprefixed || entry?.readOnly === true }
}

function brokerDefaults(deps: BrokerLayers): readonly Described[] {
  return [...dynamicConfigs(deps.image(), resourceTypes.broker, '')].map(([property, value]) => {
    const layers = [{ name: property, value, source: configSource.dynamicBrokerDefault }]
    return { ...describeProperty(property), layers, synonyms: layers }
  })
}

/** Groups and client metrics: their settings, including those that were never set. */
function describeNamed(deps: BrokerLayers, type: number, name: string, source: ConfigLayer['source']): readonly Described[] {
  const own = dynamicConfigs(deps.image(), type, name)
  const shown = Object.entries(namedConfigs(type) ?? {}).filter(([property, rule]) => rule.isHidden !== true || own.has(property))
  return shown.map(([property, rule]) => {
    const { type: valueType, fallback, brokerProperty } = rule
    const value = own.get(property)
    const layers: ConfigLayer[] = value === undefined ? [] : [{ name: property, value, source }]
    if (brokerProperty !== undefined) layers.push(...brokerLayers(deps, brokerProperty))
    if (layers.at(-1)?.source !== configSource.builtIn)
      layers.push({ name: brokerProperty ?? property, value: fallback, source: configSource.builtIn })
    const normalized = normalizeLayers(rule, layers)
    // As in Kafka, a subscription has no synonyms but its own values.
    const synonyms = type === resourceTypes.clientMetrics ? normalized.filter(layer => layer.source === source) : normalized
    return { name: property, type: valueType, doc: null, readOnly: false, layers: normalized, synonyms }
  })
}

function toResult(request: Request, resource: Resource, described: readonly Described[]): Result {
  const wanted = resource.configurationKeys
  const shown = wanted === null || wanted.length === 0 ? described : described.filter(config => wanted.includes(config.name))
  return {
    errorCode: 0,
    errorMessage: null,
    resourceType: resource.resourceType,
    resourceName: resource.resourceName,
    configs: shown.map(config => toEntry(request, config)),
  }
}

function toEntry(request: Request, config: Described): Entry {
  const isSensitive = config.type === 'password' || config.type === 'unknown'
  const [inForce] = config.layers
  const valueOf = (layer: ConfigLayer | undefined) => (isSensitive ? null : (layer?.value ?? null))
  return {
    name: config.name,
    value: valueOf(inForce),
    readOnly: config.readOnly,
    configSource: inForce?.source ?? configSource.builtIn,
    isSensitive,
    synonyms: request.includeSynonyms
      ? config.synonyms.map(layer => ({ name: layer.name, value: valueOf(asGiven(layer)), source: layer.source }))
      : [],
    configType: wireTypes[config.type] ?? 0,
    documentation: request.includeDocumentation ? config.doc : null,
  }
}

const asGiven = (layer: ConfigLayer): ConfigLayer => ({ ...layer, value: layer.asGiven ?? layer.value })

const refused = (resource: Resource, { error, message }: Refusal): Result => ({
  errorCode: errorCode(error),
  errorMessage: message ?? errorMessage(error),
  resourceType: resource.resourceType,
  resourceName: resource.resourceName,
  configs: [],
})
