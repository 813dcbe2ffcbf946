// Reads how a scenario file sets up its cluster: the topics, and the brokers' server properties.
//
//   topics: { orders: { partitions: 3, replicas: 2, configs: { min.insync.replicas: 2 } } }
//   properties: { auto.create.topics.enable: false }
//
// `YamlFields` wraps one YAML mapping. `whole(name, min, max, default)` reads an integer, `only` rejects all other fields, and
// `refuse(name, message)` throws an error for a field.
import { topicConfigProblem } from '../../../broker-core/kafka/model/topic-config-checks.ts'
import { topicConfigDefinitions } from '../../../broker-core/kafka/model/topic-configs.ts'
import { didYouMean, YamlFields } from '../../base/yaml/yaml-fields.ts'
import { topicName } from '../../contract/calls/common.ts'
import { serverProperties, serverPropertiesProblem } from '../../local-cluster/server-properties.ts'
import type { ScenarioTopic } from './scenario.ts'

const defaultPartitions = 3
const partitionsMax = 1_000
const defaultReplicas = 3

/** `brokers` is the number of brokers in the cluster. */
export function readScenarioTopics(topicsMapping: YamlFields, brokers: number): ScenarioTopic[] {
  return Object.keys(topicsMapping.values).map(name => {
    if (!topicName.safeParse(name).success || name.startsWith('_'))
      topicsMapping.refuse(
        name,
        'The name of a topic has letters, digits, dots, hyphens and underscores, and no underscore first.',
      )
    const topic = topicsMapping.fields(name, 'A topic').only(['partitions', 'replicas', 'configs'])
    return {
      name,
      partitions: topic.whole('partitions', 1, partitionsMax, defaultPartitions),
      replicas: readReplicas(topic, brokers),
      configs: readSettings(topic.fields('configs', '"configs"'), topicConfigDefinitions, topicConfigProblem),
    }
  })
}

/** `replicas` is either the replication factor, or the list of the brokers that hold the replicas. */
function readReplicas(topic: YamlFields, brokers: number): ScenarioTopic['replicas'] {
  if (!Array.isArray(topic.values['replicas'])) return topic.whole('replicas', 1, brokers, Math.min(defaultReplicas, brokers))
  const listedReplicas = topic.list('replicas')
  const isBrokerId = (id: unknown): id is number => Number.isInteger(id) && Number(id) >= 1 && Number(id) <= brokers
  const distinctIds = new Set(listedReplicas.filter(isBrokerId))
  if (distinctIds.size > 0 && distinctIds.size === listedReplicas.length) return [...distinctIds]
  return topic.refuse('replicas', `"replicas" must name different brokers from 1 to ${brokers}.`)
}

export const readServerProperties = (properties: YamlFields): Record<string, string> =>
  readSettings(properties, serverProperties, (key, value) => serverPropertiesProblem({ [key]: value }))

/** Returns a sentence that says what is wrong with a setting, or undefined if it is valid. */
type FindSettingProblem = (name: string, value: string) => string | undefined

/** Reads topic configs or server properties. For an unknown name, the error suggests a similar one from `definitions`. */
function readSettings(
  settings: YamlFields,
  definitions: readonly { readonly name: string }[],
  findProblem: FindSettingProblem,
): Record<string, string> {
  const knownNames = definitions.map(it => it.name)
  const readSetting = (name: string) => {
    const problem = findProblem(name, settings.text(name))
    if (problem === undefined) return [name, settings.text(name)] as const
    const suggestion = knownNames.includes(name) ? '' : didYouMean(name, knownNames)
    return settings.refuse(name, `${problem.replace(/\.$/, '')}.${suggestion}`)
  }
  return Object.fromEntries(Object.keys(settings.values).map(readSetting))
}
