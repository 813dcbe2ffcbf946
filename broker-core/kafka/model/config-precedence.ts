import { brokerConfigTable, ofOneListener } from './broker-config-table.ts'
import { configSource, inMilliseconds } from './config-values.ts'
import type { TopicConfigDefinition } from './topic-configs.ts'

type Values = ReadonlyMap<string, string>

/** The places where a broker property can be set. */
export interface PropertySources {
  /** Set for this broker while it runs. The controller decides for all brokers, and has none. */
  readonly broker?: Values
  /** Set for all brokers while they run. */
  readonly cluster: Values
  /** From `server.properties`. */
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
  const names = [property, ...widerNames(property)]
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

/** All values of a topic configuration, the effective one first. `own` has those set on the topic. Times are in the topic's unit. */
export function layersOfTopicConfig(
  sources: PropertySources,
  own: Values | undefined,
  { name, brokerProperty, defaultValue }: TopicConfigDefinition,
): readonly [ConfigLayer, ...ConfigLayer[]] {
  const value = own?.get(name)
  const layers: ConfigLayer[] = value === undefined ? [] : [{ name, value, source: configSource.topic }]
  for (const layer of brokerProperty === null ? [] : layersOfProperty(sources, brokerProperty))
    layers.push({ ...layer, value: inMilliseconds(layer.name, layer.value), asGiven: layer.value })
  if (layers.at(-1)?.source !== configSource.builtIn) layers.push({ name, value: defaultValue, source: configSource.builtIn })
  return layers as [ConfigLayer, ...ConfigLayer[]]
}

/** Names that apply when `name` has no value: those in larger units, or of all listeners together. */
function widerNames(name: string): readonly string[] {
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
      return [ofOneListener(name) ?? []].flat()
  }
}
