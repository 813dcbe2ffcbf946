import { type ConfigLayer, layersOfTopicConfig } from '../../kafka/model/config-precedence.ts'
import { resourceTypes } from '../../kafka/model/config-values.ts'
import { topicConfig, type TopicConfigDefinition } from '../../kafka/model/topic-configs.ts'
import type { ControllerDefaults } from './controller.ts'
import { configKey, type MetadataImage } from './image.ts'

export const minInsyncReplicasConfig = 'min.insync.replicas'

type Defaults = Pick<ControllerDefaults, 'staticConfigs'>
const noConfigs: ReadonlyMap<string, string> = new Map()

/** Returns the dynamic configs of a resource, such as a topic or a broker. `type` is one of `resourceTypes`. */
export const dynamicConfigs = (image: MetadataImage, type: number, name: string): ReadonlyMap<string, string> =>
  image.configs.get(configKey(type, name)) ?? noConfigs

/**
 * Returns the effective value of a topic config, with its source (META-08). The topic's override comes first, then the cluster-wide
 * dynamic default, the static config and the built-in default. The dynamic configs of individual brokers are ignored.
 */
export function clusterWideConfig(
  image: MetadataImage,
  { staticConfigs }: Defaults,
  topicOverrides: ReadonlyMap<string, string> | undefined,
  definition: TopicConfigDefinition,
): ConfigLayer {
  // The broker resource with an empty name holds the defaults for all brokers.
  const sources = { cluster: dynamicConfigs(image, resourceTypes.broker, ''), given: staticConfigs }
  return layersOfTopicConfig(sources, topicOverrides, definition)[0]
}

function getEffectiveValue(image: MetadataImage, defaults: Defaults, topicName: string, name: string): string {
  const topicOverrides = dynamicConfigs(image, resourceTypes.topic, topicName)
  return clusterWideConfig(image, defaults, topicOverrides, topicConfig(name) as TopicConfigDefinition).value
}

export const minInsyncReplicasOf = (image: MetadataImage, defaults: Defaults, topicName: string): number =>
  Number(getEffectiveValue(image, defaults, topicName, minInsyncReplicasConfig))

export const allowsUncleanElection = (image: MetadataImage, defaults: Defaults, topicName: string): boolean =>
  getEffectiveValue(image, defaults, topicName, 'unclean.leader.election.enable').trim().toLowerCase() === 'true'
