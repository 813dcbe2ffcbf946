// Implements --describe and --alter of the `configs` command (like kafka-configs.sh) for topics, brokers, loggers, groups and client
// metrics. An entity is what --entity-type and --entity-name select. A name of null means --entity-default, and undefined means all.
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
const dynamicSourcesByType: Readonly<Record<ResourceType, readonly KafkaConfigSource[]>> = {
  topic: ['topic'],
  broker: ['broker'],
  brokerLogger: ['brokerLogger'],
  group: ['group'],
  clientMetrics: ['clientMetrics'],
}

/** In the protocol, the empty name stands for the default of all brokers. */
const toResource = ({ type, name }: Entity): ConfigResource => {
  const resourceType = resourceTypes[type]
  if (resourceType === undefined) throw new CommandFailure(`${type} have no settings of this kind`)
  return { type: resourceType, name: name ?? '' }
}

/** ApiVersions does not list the resource types of a broker. An unsupported type gets INVALID_REQUEST, which these notes explain. */
const availabilityNotes: Readonly<Partial<Record<ResourceType, string>>> = {
  broker: 'Managed services may not offer broker configs.',
  brokerLogger: 'Broker loggers need Kafka 2.4 or later.',
  clientMetrics: 'Client metrics need Kafka 3.7 or later, with KRaft.',
  group: 'Group configs need Kafka 4.0 or later.',
}

/** Throws with a note on availability if the broker seems not to know the resource type. Other errors are left to the caller. */
function throwIfUnsupportedType({ type }: ConfigResource, outcome: Outcome | undefined): void {
  const note = availabilityNotes[type]
  // INVALID_REQUEST has other causes too, so the message must be either the generic one, or about the resource type.
  const suggestsUnknownType =
    outcome?.message === errorMessage('INVALID_REQUEST') || /resource type/i.test(outcome?.message ?? '')
  if (outcome?.error === 'INVALID_REQUEST' && suggestsUnknownType && note !== undefined)
    throw new CommandFailure(outcome.message, undefined, [note])
}

/** Throws if the request for this resource has failed. */
function expectSuccess(api: string, resource: ConfigResource, outcome: Outcome | undefined): void {
  throwIfUnsupportedType(resource, outcome)
  // An authorization error gets a note on the missing permission. That note uses either `topic` or `group`, depending on the error.
  expectDone(outcome, { api, topic: resource.name, group: resource.name })
}

export async function describeResources(context: ConfigsContext, entity: Entity): Promise<void> {
  const { given: flags, io } = context
  // `topics` says which metadata to load: null means that of all topics.
  const client = await context.connect({ topics: entity.type === 'topics' ? null : [] })
  if (entity.type === 'topics' && typeof entity.name === 'string' && !client.cluster().topics.has(entity.name))
    return io.write(`The topic '${entity.name}' doesn't exist and doesn't have dynamic config.\n`)
  const jsonEntries: unknown[] = []
  const names = await listEntityNames(client, entity)
  const responses = await describeConfigs(
    client,
    names.map(name => toResource({ type: entity.type, name })),
  )
  const byName = new Map(responses.map(it => [it.resource.name, it]))
  for (const name of names) {
    const resource = toResource({ type: entity.type, name })
    const response = byName.get(resource.name)
    expectSuccess('DescribeConfigs', resource, response)
    const configs = selectConfigs(response?.configs ?? [], resource.type, { isEntityDefault: name === null, showsAll: flags.all })
    if (flags.json) {
      jsonEntries.push({ type: entity.type, name, configs: Object.fromEntries(configs.map(it => [it.name, it.value])) })
    } else {
      const configLines = configs.map(it => `  ${formatConfig(it)}\n`)
      await io.write(`${formatHeading(entity.type, name, flags.all)}\n${configLines.join('')}`)
    }
  }
  if (flags.json) await io.write(`${JSON.stringify(jsonEntries, null, 2)}\n`)
}

/** Returns the configs to print, sorted by name. Without --all, those are the dynamic ones, but loggers are always listed in full. */
function selectConfigs(
  configs: readonly ConfigValue[],
  resourceType: ResourceType,
  { isEntityDefault, showsAll }: { readonly isEntityDefault: boolean; readonly showsAll: boolean },
): ConfigValue[] {
  const dynamicSources: readonly KafkaConfigSource[] = isEntityDefault ? ['brokersDefault'] : dynamicSourcesByType[resourceType]
  const isShown = ({ source }: ConfigValue) => showsAll || resourceType === 'brokerLogger' || dynamicSources.includes(source)
  return configs.filter(isShown).sort((a, b) => (a.name < b.name ? -1 : 1))
}

function formatHeading(type: EntityType, name: string | null, showsAllConfigs: boolean): string {
  const dynamicKind = name === null ? 'Default' : 'Dynamic'
  const kind = showsAllConfigs ? 'All' : dynamicKind
  return name === null
    ? `${kind} configs for ${type} in the cluster are:`
    : `${kind} configs for ${type.replace(/s$/, '')} ${name} are:`
}

function formatConfig({ name, value, isSensitive, synonyms }: ConfigValue): string {
  const synonymTexts = synonyms.map(it => `${sourceNames[it.source]}:${it.name}=${it.value}`)
  return `${name}=${value} sensitive=${isSensitive} synonyms={${synonymTexts.join(', ')}}`
}

/** The codes of these resource types in the Kafka protocol. */
const clientMetricsTypeCode = 16
const groupTypeCode = 32

/** Returns the entity's name, or all existing names if it has none. Null stands for the default of all brokers. */
async function listEntityNames(client: KafkaClient, { type, name }: Entity): Promise<readonly (string | null)[]> {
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
      const [configuredIds, groups] = await Promise.all([
        listResourceNames(client, groupTypeCode).catch(() => []),
        listConsumerGroups(client),
      ])
      return [...new Set([...configuredIds, ...groups.map(it => it.groupId)])].sort()
    }
    // Of the types that this file handles, only `client-metrics` remains.
    default:
      return clientMetricsNames(client)
  }
}

export const clientMetricsNames = (client: KafkaClient): Promise<readonly string[]> =>
  listResourceNames(client, clientMetricsTypeCode)

async function listResourceNames(client: KafkaClient, resourceType: number): Promise<readonly string[]> {
  // Version 0 of this request cannot name a resource type, and always lists client metrics.
  const versionMin = resourceType === clientMetricsTypeCode ? 0 : 1
  const body = (version: number) => ({ resourceTypes: version === 0 ? [] : [resourceType] })
  const reply = await client.send(listConfigResources, body, { to: 'any' }, { versionMin })
  throwOnError(reply.errorCode, { api: listConfigResources.name })
  return reply.configResources.map(it => it.resourceName).sort()
}

export async function alterResource(context: ConfigsContext, entity: Entity, { set, remove }: ConfigAlterations): Promise<void> {
  const isTopic = entity.type === 'topics'
  const client = await context.connect({ topics: isTopic ? [entity.name ?? ''] : [] })
  const resource = toResource(entity)
  if (isTopic) {
    const topic = client.cluster().topics.get(resource.name)
    // `expectVisible` throws if the user is not authorized for the topic, which would otherwise be reported as missing.
    expectVisible(resource.name, topic)
    if (topic?.error !== 'NONE') throw new CommandFailure(`The topic '${entity.name}' does not exist.`)
  }
  const changes = [
    ...set.map(([key, value]) => ({ name: key, operation: 'set' as const, value })),
    ...remove.map(key => ({ name: key, operation: 'remove' as const, value: null })),
  ]
  const outcome = await alterConfigs(client, resource, changes)
  expectSuccess('IncrementalAlterConfigs', resource, outcome)
}
