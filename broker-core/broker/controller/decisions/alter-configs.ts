// The controller's handling of AlterConfigs and IncrementalAlterConfigs. For each resource, it computes the new values, validates them,
// and turns the differences into metadata records. It returns those with the response, and changes nothing itself.
// `state.image` is the current cluster metadata. A `Refusal` is an error code with a message, which rejects one resource.

import { isPerBroker } from '../../../kafka/model/broker-config-table.ts'
import { listItemsOf } from '../../../kafka/model/config-value.ts'
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { topicConfig } from '../../../kafka/model/topic-configs.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { alterConfigs } from '../../../kafka/protocol/messages/33-alter-configs.ts'
import type { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { configListType, configNameProblem, configProblemError, configsProblem } from '../config-rules.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { evolveImage } from '../image-draft.ts'
import { configKey } from '../image.ts'
import { noLeader, type MetadataRecord } from '../metadata-records.ts'
import { changeRecordFor } from '../partition-change.ts'
import { topicNameProblem } from '../../../kafka/model/topic-name.ts'
import { clusterWideConfig, minInsyncReplicasConfig } from '../topic-settings.ts'
import { findIllegalClientMatch } from './client-match.ts'
import { changeContext, hasElrFeature, isRefusal, partitionsWhere, refusal, refusalFields, type Refusal } from './decision.ts'

type IncrementalRequest = RequestOf<typeof incrementalAlterConfigs>
type LegacyRequest = RequestOf<typeof alterConfigs>

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** An empty broker resource name addresses the default for all brokers. */
const clusterDefaultName = ''

/** Operations of IncrementalAlterConfigs. */
export const operations = { set: 0, delete: 1, append: 2, subtract: 3 } as const

/** IncrementalAlterConfigs (44), META-09: each resource changes completely or not at all. */
export function decideIncrementalAlterConfigs(
  state: ControllerState,
  request: IncrementalRequest,
): ControllerDecision<ResponseOf<typeof incrementalAlterConfigs>> {
  return alterResources(state, request.resources, request.validateOnly, (resource, oldValues) =>
    applyOperations(state, resource, oldValues),
  )
}

/** AlterConfigs (33): settings that the request does not name return to their defaults. */
export function decideAlterConfigs(
  state: ControllerState,
  request: LegacyRequest,
): ControllerDecision<ResponseOf<typeof alterConfigs>> {
  return alterResources(state, request.resources, request.validateOnly, resource => {
    const values = new Map<string, string>()
    for (const { name, value } of resource.configs) {
      if (value === null) return refusal('INVALID_REQUEST', `Null value not supported for : ${name}`)
      values.set(name, value)
    }
    return values
  })
}

interface RequestedResource extends Resource {
  readonly configs: readonly { readonly name: string }[]
}

function alterResources<R extends RequestedResource>(
  state: ControllerState,
  resources: readonly R[],
  validateOnly: boolean,
  computeValues: (resource: R, oldValues: ReadonlyMap<string, string>) => ReadonlyMap<string, string> | Refusal,
): ControllerDecision<ResponseOf<typeof incrementalAlterConfigs>> {
  const keys = resources.map(resource => configKey(resource.resourceType, resource.resourceName))
  const records: MetadataRecord[] = []
  const responses = resources.map(resource => {
    const key = configKey(resource.resourceType, resource.resourceName)
    const isRepeated = keys.filter(other => other === key).length > 1
    const outcome = isRepeated
      ? refusal('INVALID_REQUEST', 'Each resource must appear at most once.')
      : alterResource(state, resource, computeValues)
    const { resourceType, resourceName } = resource
    if (isRefusal(outcome)) return { ...refusalFields(outcome), resourceType, resourceName }
    records.push(...outcome)
    return { errorCode: 0, errorMessage: null, resourceType, resourceName }
  })
  const recordsWithElections = [...records, ...electAfterUncleanElectionChange(state, records)]
  return { records: validateOnly ? [] : recordsWithElections, reply: { throttleTimeMs: 0, responses } }
}

function alterResource<R extends RequestedResource>(
  state: ControllerState,
  resource: R,
  computeValues: (resource: R, oldValues: ReadonlyMap<string, string>) => ReadonlyMap<string, string> | Refusal,
): readonly MetadataRecord[] | Refusal {
  const resourceRefusal = checkResource(state, resource)
  if (resourceRefusal !== undefined) return resourceRefusal
  const names = resource.configs.map(config => config.name)
  if (new Set(names).size !== names.length) return refusal('INVALID_REQUEST', 'Error due to duplicate config keys')
  const oldValues = state.image.configs.get(configKey(resource.resourceType, resource.resourceName)) ?? new Map<string, string>()
  const values = computeValues(resource, oldValues)
  if (isRefusal(values)) return values
  const valueRefusal = checkValues(state, resource, oldValues, values)
  if (valueRefusal !== undefined) return valueRefusal
  const records = createConfigRecords(resource, oldValues, values, names)
  return checkMinIsrChange(state, resource, records) ?? [...records, ...createClearElrRecords(state, resource, records)]
}

function checkValues(
  state: ControllerState,
  resource: Resource,
  oldValues: ReadonlyMap<string, string>,
  values: ReadonlyMap<string, string>,
): Refusal | undefined {
  const { resourceType } = resource
  const perBrokerRefusal = checkPerBrokerConfigs(resource, values)
  if (perBrokerRefusal !== undefined) return perBrokerRefusal
  const problem = configsProblem(resourceType, selectValuesToCheck(resource, oldValues, values), state.defaults.staticConfigs)
  if (problem !== undefined) return refusal(configProblemError(resourceType), problem)
  if (resourceType !== resourceTypes.clientMetrics) return undefined
  // The config `match` of a client metrics subscription (KIP-714) has the patterns that select its clients.
  const illegalPattern = findIllegalClientMatch(values.get('match') ?? '')
  if (illegalPattern === undefined) return undefined
  return refusal('INVALID_CONFIG', `Illegal client matching pattern: ${illegalPattern}`)
}

/**
 * META-09: an invalid value that an earlier release has stored must not block other changes. So unchanged broker configs are not
 * validated again, and neither are unchanged configs that no longer exist, such as `message.format.version`. Other unchanged values
 * are validated, because some configs constrain each other.
 */
function selectValuesToCheck(
  { resourceType }: Resource,
  oldValues: ReadonlyMap<string, string>,
  values: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const isKnownName = (name: string) => configNameProblem(resourceType, name) === undefined
  const needsCheck = (name: string, value: string): boolean => {
    const hasChanged = oldValues.get(name) !== value
    if (hasChanged) return true
    return resourceType !== resourceTypes.broker && isKnownName(name)
  }
  return new Map([...values].filter(([name, value]) => needsCheck(name, value)))
}

/** Refuses settings that can only be changed for single brokers. */
function checkPerBrokerConfigs(
  { resourceType, resourceName }: Resource,
  values: ReadonlyMap<string, string>,
): Refusal | undefined {
  if (resourceType !== resourceTypes.broker || resourceName !== clusterDefaultName) return undefined
  const names = [...values.keys()].filter(isPerBroker)
  if (names.length === 0) return undefined
  const reason = 'Cannot update these configs at default cluster level, broker id must be specified'
  return refusal('INVALID_REQUEST', `${reason}: [${names.join(', ')}]`)
}

function checkResource(state: ControllerState, { resourceType, resourceName }: Resource): Refusal | undefined {
  switch (resourceType) {
    case resourceTypes.topic:
      if (topicNameProblem(resourceName) !== undefined) return refusal('INVALID_TOPIC_EXCEPTION', topicNameProblem(resourceName))
      if (state.image.topicsByName.has(resourceName)) return undefined
      return refusal('UNKNOWN_TOPIC_OR_PARTITION', `The topic '${resourceName}' does not exist.`)
    case resourceTypes.broker:
      if (resourceName === clusterDefaultName) return undefined
      if (!/^\d{1,10}$/.test(resourceName))
        return refusal('INVALID_REQUEST', `Broker id must be an integer, but it is: ${resourceName}`)
      if (state.image.brokers.has(Number(resourceName)) || state.image.controllers.has(Number(resourceName))) return undefined
      return refusal('BROKER_ID_NOT_REGISTERED', `No node with id ${resourceName} found.`)
    case resourceTypes.group:
    case resourceTypes.clientMetrics:
      return resourceName === '' ? refusal('INVALID_REQUEST', 'The resource name must not be empty.') : undefined
    default:
      return refusal('INVALID_REQUEST', `Unsupported resource type ${resourceType}.`)
  }
}

function applyOperations(
  state: ControllerState,
  resource: IncrementalRequest['resources'][number],
  oldValues: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> | Refusal {
  const values = new Map(oldValues)
  for (const { name, configOperation, value } of resource.configs) {
    if (configOperation === operations.delete) {
      values.delete(name)
      continue
    }
    if (value === null) return refusal('INVALID_REQUEST', `Null value not supported for : ${name}`)
    const nameProblem = configNameProblem(resource.resourceType, name)
    if (nameProblem !== undefined) return refusal(configProblemError(resource.resourceType), nameProblem)
    if (configOperation === operations.set) {
      values.set(name, value)
      continue
    }
    const verb = nameListOperation(configOperation)
    if (verb === undefined) return refusal('INVALID_REQUEST', `Unknown config operation ${configOperation}.`)
    if (!configListType(resource.resourceType, name)) {
      return refusal('INVALID_CONFIG', `Can't ${verb} to key ${name} because its type is not LIST.`)
    }
    const oldItems = listItemsOf(oldValues.get(name) ?? findDefaultValue(state, resource, name))
    const applyToList = verb === 'APPEND' ? appendItems : subtractItems
    values.set(name, applyToList(oldItems, listItemsOf(value)).join(','))
  }
  return values
}

const appendItems = (items: readonly string[], added: readonly string[]): string[] => [
  ...items,
  ...added.filter(item => !items.includes(item)),
]

const subtractItems = (items: readonly string[], removed: readonly string[]): string[] =>
  items.filter(item => !removed.includes(item))

function nameListOperation(configOperation: number): 'APPEND' | 'SUBTRACT' | undefined {
  if (configOperation === operations.append) return 'APPEND'
  return configOperation === operations.subtract ? 'SUBTRACT' : undefined
}

/** Returns the list that APPEND and SUBTRACT start from if the config is not set. Only a topic inherits one; other lists start empty. */
function findDefaultValue(state: ControllerState, resource: Resource, name: string): string {
  const definition = resource.resourceType === resourceTypes.topic ? topicConfig(name) : undefined
  const noTopicOverrides = undefined
  return definition === undefined ? '' : clusterWideConfig(state.image, state.defaults, noTopicOverrides, definition).value
}

function createConfigRecords(
  { resourceType, resourceName }: Resource,
  oldValues: ReadonlyMap<string, string>,
  values: ReadonlyMap<string, string>,
  requestedNames: readonly string[],
): MetadataRecord[] {
  const record = (name: string, value: string | null): MetadataRecord => ({
    type: 'ConfigRecord',
    resourceType,
    resourceName,
    name,
    value,
  })
  const removed = [...oldValues.keys()].filter(name => !values.has(name)).map(name => record(name, null))
  // As in Kafka, a broker config is written even if it is unchanged. That is how a broker is told to reload a renewed keystore.
  const isRewrittenIfUnchanged = (name: string) => resourceType === resourceTypes.broker && requestedNames.includes(name)
  const set = [...values]
    .filter(([name, value]) => oldValues.get(name) !== value || isRewrittenIfUnchanged(name))
    .map(([name, value]) => record(name, value))
  return [...removed, ...set]
}

const findMinIsrChange = (records: readonly MetadataRecord[]): MetadataRecord | undefined =>
  records.find(record => record.type === 'ConfigRecord' && record.name === minInsyncReplicasConfig)

/** LEAD-08: with eligible leader replicas (ELR, KIP-966), brokers must share one min.insync.replicas, which cannot be removed. */
function checkMinIsrChange(state: ControllerState, resource: Resource, records: readonly MetadataRecord[]): Refusal | undefined {
  const change = findMinIsrChange(records)
  if (change === undefined || resource.resourceType !== resourceTypes.broker || !hasElrFeature(state.image)) return undefined
  if (resource.resourceName !== clusterDefaultName) {
    return refusal('INVALID_CONFIG', 'Broker-level min.insync.replicas cannot be altered while ELR is enabled.')
  }
  const isRemoval = change.type === 'ConfigRecord' && change.value === null
  return isRemoval
    ? refusal('INVALID_CONFIG', 'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.')
    : undefined
}

/** LEAD-08: the ELR was computed for the old min.insync.replicas, so a change of that config clears it. */
function createClearElrRecords(state: ControllerState, resource: Resource, records: readonly MetadataRecord[]): MetadataRecord[] {
  if (findMinIsrChange(records) === undefined || !hasElrFeature(state.image)) return []
  // An empty topic name clears the ELR of all topics.
  return [{ type: 'ClearElrRecord', topicName: resource.resourceType === resourceTypes.topic ? resource.resourceName : '' }]
}

/** LEAD-03: partitions without a leader get one as soon as unclean elections are allowed. */
function electAfterUncleanElectionChange(state: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  // Any change counts, even a removal: the topic may then inherit `true` from the cluster.
  const isConfigChanged = records.some(
    record => record.type === 'ConfigRecord' && record.name === 'unclean.leader.election.enable',
  )
  if (!isConfigChanged) return []
  // The elections must see the new configs, so they use a preview of the metadata. The records have no offsets in the metadata log yet,
  // so the preview keeps the current position.
  const logPosition = { offset: state.image.offset, epoch: state.image.epoch }
  const image = evolveImage(state.image, records, logPosition)
  const elections: MetadataRecord[] = []
  for (const { topic, partition } of partitionsWhere(image, each => each.leader === noLeader)) {
    // Undefined if the partition still has no electable replica.
    const record = changeRecordFor(partition, changeContext({ image, defaults: state.defaults }, topic))
    if (record !== undefined) elections.push(record)
  }
  return elections
}
