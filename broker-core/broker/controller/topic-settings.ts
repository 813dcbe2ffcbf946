import { type ConfigLayer, layersOfTopicConfig } from '../../kafka/model/config-precedence.ts'
import { resourceTypes } from '../../kafka/model/config-values.ts'
import { topicConfig, type TopicConfigDefinition } from '../../kafka/model/topic-configs.ts'
import type { ControllerDefaults } from './controller.ts'
import { configKey, type MetadataImage } from './image.ts'

export const minInsyncReplicasConfig = 'min.insync.replicas'

type Defaults = Pick<ControllerDefaults, 'staticConfigs'>
const none: ReadonlyMap<string, string> = new Map()

/** What was set for a topic, a broker or another resource while the cluster runs. */
export const dynamicConfigs = (image: MetadataImage, type: number, name: string): ReadonlyMap<string, string> =>
  image.configs.get(configKey(type, name)) ?? none

/** META-08: the value that applies to a topic with the settings `own`, on brokers that have none of their own. */
export function clusterWideConfig(
  image: MetadataImage,
  { staticConfigs }: Defaults,
  own: ReadonlyMap<string, string> | undefined,
  definition: TopicConfigDefinition,
): ConfigLayer {
  const sources = { cluster: dynamicConfigs(image, resourceTypes.broker, ''), given: staticConfigs }
  return layersOfTopicConfig(sources, own, definition)[0]
}

function valueOfTopic(image: MetadataImage, defaults: Defaults, topicName: string, name: string): string {
  const own = dynamicConfigs(image, resourceTypes.topic, topicName)
  return clusterWideConfig(image, defaults, own, topicConfig(name) as TopicConfigDefinition).value
}

export const minInsyncReplicasOf = (image: MetadataImage, defaults: Defaults, topicName: string): number =>
  Number(valueOfTopic(image, defaults, topicName, minInsyncReplicasConfig))

export const allowsUncleanElection = (image: MetadataImage, defaults: Defaults, topicName: string): boolean =>
  valueOfTopic(image, defaults, topicName, 'unclean.leader.election.enable').trim().toLowerCase() === 'true'
