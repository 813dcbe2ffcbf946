// Handles DescribeConfigs: it validates each requested resource, and turns its configs into the response, with sensitive values hidden.
// A config can have values from several sources, such as the topic, the broker and the built-in default. Each of them is a *layer*.
// The first layer has the effective value, and the response can list the layers as synonyms.

import type { ConfigLayer } from '../../../kafka/model/config-precedence.ts'
import { configSource, resourceTypes } from '../../../kafka/model/config-values.ts'
import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeConfigs } from '../../../kafka/protocol/messages/32-describe-configs.ts'
import type { BrokerLayers } from '../config-layers.ts'
import {
  collectBrokerConfigs,
  collectBrokerDefaults,
  collectGroupConfigs,
  collectSubscriptionConfigs,
  collectTopicConfigs,
  type DescribedConfig,
} from '../described-configs.ts'
import { handler, type Handler } from '../handler.ts'
import { isTopicName } from '../topic-name.ts'

type Request = RequestOf<typeof describeConfigs>
type Resource = Request['resources'][number]
type Result = ResponseOf<typeof describeConfigs>['results'][number]
type Entry = Result['configs'][number]

/** The protocol's code for each type of config. An unknown type is 0. */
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

const invalidRequest = (message: string): DescribeError => ({ error: 'INVALID_REQUEST', message })

function describe(broker: BrokerLayers, resource: Resource): readonly DescribedConfig[] | DescribeError {
  switch (resource.resourceType) {
    case resourceTypes.topic:
      return describeTopic(broker, resource.resourceName)
    case resourceTypes.broker:
      return describeBroker(broker, resource.resourceName)
    case resourceTypes.group:
      if (resource.resourceName === '') return invalidRequest('Group name must not be empty')
      return collectGroupConfigs(broker, resource.resourceName)
    case resourceTypes.clientMetrics:
      if (resource.resourceName === '') return invalidRequest('Client metrics subscription name must not be empty')
      return collectSubscriptionConfigs(broker, resource.resourceName)
    default:
      return { error: 'INVALID_REQUEST' }
  }
}

function describeTopic(broker: BrokerLayers, topic: string): readonly DescribedConfig[] | DescribeError {
  if (!isTopicName(topic)) return { error: 'INVALID_TOPIC_EXCEPTION' }
  if (!broker.image().topicsByName.has(topic)) return { error: 'UNKNOWN_TOPIC_OR_PARTITION' }
  return collectTopicConfigs(broker, topic)
}

/** A broker describes only itself, and the dynamic defaults for all brokers, whose resource name is empty. */
function describeBroker(broker: BrokerLayers, name: string): readonly DescribedConfig[] | DescribeError {
  if (name === '') return collectBrokerDefaults(broker)
  if (name === String(broker.nodeId)) return collectBrokerConfigs(broker)
  const isInteger = /^[+-]?\d+$/.test(name)
  return invalidRequest(
    isInteger
      ? `Unexpected broker id, expected ${broker.nodeId} or empty string, but received ${name}`
      : `Broker id must be an integer, but it is: ${name}`,
  )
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
  // A config that the broker does not know may be a secret too.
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

/** A synonym shows a broker property as it was typed (`asGiven`), not normalized or converted to the topic's unit. */
const withOriginalValue = (layer: ConfigLayer): ConfigLayer => ({ ...layer, value: layer.asGiven ?? layer.value })

const toErrorResult = (resource: Resource, { error, message }: DescribeError): Result => ({
  errorCode: errorCode(error),
  errorMessage: message ?? errorMessage(error),
  resourceType: resource.resourceType,
  resourceName: resource.resourceName,
  configs: [],
})
