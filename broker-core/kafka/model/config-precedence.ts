// Lists the values that a config has in each of its sources, in order of precedence, like the synonyms in a DescribeConfigs response.
// Each value is a "layer". Example: a topic's `retention.ms` overrides the broker's `log.retention.hours`, which overrides the default.
import { brokerConfigTable, stripListenerPrefix } from './broker-config-table.ts'
import { configSource, inMilliseconds } from './config-values.ts'
import type { TopicConfigDefinition } from './topic-configs.ts'

type Values = ReadonlyMap<string, string>

/** The sources of a broker property, from the highest precedence to the lowest. */
export interface PropertySources {
  /** The dynamic configs of this broker. Absent on the controller, whose decisions apply to all brokers. */
  readonly broker?: Values
  /** The dynamic defaults for all brokers. */
  readonly cluster: Values
  /** The static configs from `server.properties`. */
  readonly given: Values
}

export interface ConfigLayer {
  readonly name: string
  readonly value: string
  readonly source: (typeof configSource)[keyof typeof configSource]
  /** The value of the broker property as given, when `value` was converted to the topic's unit. */
  readonly asGiven?: string
}

/** All values of a broker property, the effective one first (KIP-226). */
export function layersOfProperty({ broker, cluster, given }: PropertySources, property: string): ConfigLayer[] {
  const names = [property, ...listFallbackNames(property)]
  const layers: ConfigLayer[] = []
  const add = (name: string, value: string | null | undefined, source: ConfigLayer['source']) => {
    if (value !== undefined && value !== null) layers.push({ name, value, source })
  }
  for (const name of names) {
    add(name, broker?.get(name), configSource.dynamicBroker)
    add(name, cluster.get(name), configSource.dynamicBrokerDefault)
    add(name, given.get(name), configSource.staticBroker)
  }
  for (const name of names) add(name, brokerConfigTable[name]?.fallback, configSource.builtIn)
  return layers
}

/** All values of a topic configuration, the effective one first. Times are converted to milliseconds, as topics use them. */
export function layersOfTopicConfig(
  sources: PropertySources,
  topicOverrides: Values | undefined,
  { name, brokerProperty, defaultValue }: TopicConfigDefinition,
): readonly [ConfigLayer, ...ConfigLayer[]] {
  const value = topicOverrides?.get(name)
  const layers: ConfigLayer[] = value === undefined ? [] : [{ name, value, source: configSource.topic }]
  const brokerLayers = brokerProperty === null ? [] : layersOfProperty(sources, brokerProperty)
  for (const layer of brokerLayers)
    layers.push({ ...layer, value: inMilliseconds(layer.name, layer.value), asGiven: layer.value })
  if (layers.at(-1)?.source !== configSource.builtIn) layers.push({ name, value: defaultValue, source: configSource.builtIn })
  return layers as [ConfigLayer, ...ConfigLayer[]]
}

/** Returns the properties that apply when `name` has no value, such as the same time in a larger unit. */
function listFallbackNames(name: string): readonly string[] {
  switch (name) {
    case 'log.retention.ms':
      return ['log.retention.minutes', 'log.retention.hours']
    case 'log.roll.ms':
      return ['log.roll.hours']
    case 'log.roll.jitter.ms':
      return ['log.roll.jitter.hours']
    case 'log.flush.interval.ms':
      return ['log.flush.scheduler.interval.ms']
    default:
      // A property of one listener, such as `listener.name.internal.ssl.protocol`, falls back to `ssl.protocol`.
      return [stripListenerPrefix(name) ?? []].flat()
  }
}
