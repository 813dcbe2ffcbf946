import {
  alterConfigs,
  type ConfigResource,
  type KafkaConfigSource,
  type ConfigValue,
  describeConfigs,
} from '../../../../broker-core/client/admin/configs.ts'
import { type Outcome, throwOnError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { errorMessage } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { listConfigResources } from '../../../../broker-core/kafka/protocol/messages/74-list-config-resources.ts'
import type { Entity, EntityType } from './config-entities.ts'
import type { ConfigAlterations, ConfigsContext } from './configs.ts'
import { listConsumerGroups } from '../groups/consumer-groups.ts'
import { CommandFailure, expectDone, expectVisible } from '../../shell/failure.ts'

type ResourceType = ConfigResource['type']

const resourceTypes: Readonly<Partial<Record<EntityType, ResourceType>>> = {
  topics: 'topic',
  brokers: 'broker',
  'broker-loggers': 'brokerLogger',
  groups: 'group',
  'client-metrics': 'clientMetrics',
}

const sourceNames: Readonly<Record<KafkaConfigSource, string>> = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  broker: 'DYNAMIC_BROKER_CONFIG',
  brokersDefault: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
  static: 'STATIC_BROKER_CONFIG',
  default: 'DEFAULT_CONFIG',
  brokerLogger: 'DYNAMIC_BROKER_LOGGER_CONFIG',
  clientMetrics: 'DYNAMIC_CLIENT_METRICS_CONFIG',
  group: 'DYNAMIC_GROUP_CONFIG',
  unknown: 'UNKNOWN',
}

/** The config sources that mean "set on this resource itself". */
const ownSources: Readonly<Record<ResourceType, readonly KafkaConfigSource[]>> = {
  topic: ['topic'],
  broker: ['broker'],
  brokerLogger: ['brokerLogger'],
  group: ['group'],
  clientMetrics: ['clientMetrics'],
}

const resourceOf = ({ type, name }: Entity): ConfigResource => {
  const resourceType = resourceTypes[type]
  if (resourceType === undefined) throw new CommandFailure(`${type} have no settings of this kind`)
  return { type: resourceType, name: name ?? '' }
}

/** ApiVersions does not say which types of resources a broker knows. It answers INVALID_REQUEST for the others. */
const availability: Readonly<Partial<Record<ResourceType, string>>> = {
  broker: 'Managed services may not offer broker configs.',
  brokerLogger: 'Broker loggers need Kafka 2.4 or later.',
  clientMetrics: 'Client metrics need Kafka 3.7 or later, with KRaft.',
  group: 'Group configs need Kafka 4.0 or later.',
}

function expectKnownResource({ type }: ConfigResource, outcome: Outcome | undefined): void {
  const note = availability[type]
  const isUnexplained = outcome?.message === errorMessage('INVALID_REQUEST') || /resource type/i.test(outcome?.message ?? '')
  if (outcome?.error === 'INVALID_REQUEST' && isUnexplained && note !== undefined)
    throw new CommandFailure(outcome.message, undefined, [note])
}

export async function describeResources(context: ConfigsContext, entity: Entity): Promise<void> {
  const { given, io } = context
  const client = await context.connect({ topics: entity.type === 'topics' ? null : [] })
  if (entity.type === 'topics' && typeof entity.name === 'string' && !client.cluster().topics.has(entity.name))
    return io.write(`The topic '${entity.name}' doesn't exist and doesn't have dynamic config.\n`)
  const json: unknown[] = []
  const names = await namesOf(client, entity)
  const responses = await describeConfigs(
    client,
    names.map(name => resourceOf({ type: entity.type, name })),
  )
  const byName = new Map(responses.map(it => [it.resource.name, it]))
  for (const name of names) {
    const resource = resourceOf({ type: entity.type, name })
    const described = byName.get(resource.name)
    expectKnownResource(resource, described)
    expectDone(described, { api: 'DescribeConfigs', topic: resource.name, group: resource.name })
    const own = name === null ? ['brokersDefault'] : ownSources[resource.type]
    const isLogger = resource.type === 'brokerLogger'
    const configs = (described?.configs ?? []).filter(it => given.all || isLogger || own.includes(it.source))
    const sorted = [...configs].sort((a, b) => (a.name < b.name ? -1 : 1))
    if (given.json) json.push({ type: entity.type, name, configs: Object.fromEntries(sorted.map(it => [it.name, it.value])) })
    else await io.write(`${headOf(entity.type, name, given.all)}\n${sorted.map(it => `  ${lineOf(it)}\n`).join('')}`)
  }
  if (given.json) await io.write(`${JSON.stringify(json, null, 2)}\n`)
}

function headOf(type: EntityType, name: string | null, isAll: boolean): string {
  const kind = isAll ? 'All' : name === null ? 'Default' : 'Dynamic'
  return name === null
    ? `${kind} configs for ${type} in the cluster are:`
    : `${kind} configs for ${type.replace(/s$/, '')} ${name} are:`
}

function lineOf({ name, value, isSensitive, synonyms }: ConfigValue): string {
  const others = synonyms.map(it => `${sourceNames[it.source]}:${it.name}=${it.value}`)
  return `${name}=${value} sensitive=${isSensitive} synonyms={${others.join(', ')}}`
}

const clientMetricsType = 16
const groupType = 32

/** Null stands for the default of all brokers. */
async function namesOf(client: KafkaClient, { type, name }: Entity): Promise<readonly (string | null)[]> {
  if (name !== undefined) return [name]
  switch (type) {
    case 'topics':
      return [...client.cluster().topics.keys()].sort()
    case 'brokers':
      return [...[...client.cluster().brokers.keys()].sort((a, b) => a - b).map(String), null]
    case 'broker-loggers':
      return [...client.cluster().brokers.keys()].sort((a, b) => a - b).map(String)
    case 'groups': {
      // Settings may exist before their group is created and after it is deleted.
      const [set, all] = await Promise.all([namesWithConfigs(client, groupType).catch(() => []), listConsumerGroups(client)])
      return [...new Set([...set, ...all.map(it => it.groupId)])].sort()
    }
    default:
      return clientMetricsNames(client)
  }
}

export const clientMetricsNames = (client: KafkaClient): Promise<readonly string[]> => namesWithConfigs(client, clientMetricsType)

async function namesWithConfigs(client: KafkaClient, resourceType: number): Promise<readonly string[]> {
  // Older brokers only list the settings of client metrics.
  const versionMin = resourceType === clientMetricsType ? 0 : 1
  const body = (version: number) => ({ resourceTypes: version === 0 ? [] : [resourceType] })
  const reply = await client.send(listConfigResources, body, { to: 'any' }, { versionMin })
  throwOnError(reply.errorCode, { api: listConfigResources.name })
  return reply.configResources.map(it => it.resourceName).sort()
}

export async function alterResource(context: ConfigsContext, entity: Entity, { set, remove }: ConfigAlterations): Promise<void> {
  const isTopic = entity.type === 'topics'
  const client = await context.connect({ topics: isTopic ? [entity.name ?? ''] : [] })
  const { name } = resourceOf(entity)
  if (isTopic) expectVisible(name, client.cluster().topics.get(name))
  if (isTopic && client.cluster().topics.get(entity.name ?? '')?.error !== 'NONE')
    throw new CommandFailure(`The topic '${entity.name}' does not exist.`)
  const changes = [
    ...set.map(([key, value]) => ({ name: key, operation: 'set' as const, value })),
    ...remove.map(key => ({ name: key, operation: 'remove' as const, value: null })),
  ]
  const outcome = await alterConfigs(client, resourceOf(entity), changes)
  expectKnownResource(resourceOf(entity), outcome)
  expectDone(outcome, {
    api: 'IncrementalAlterConfigs',
    topic: name,
    group: name,
  })
}
