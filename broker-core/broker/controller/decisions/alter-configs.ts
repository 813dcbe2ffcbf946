// The controller's handling of AlterConfigs and IncrementalAlterConfigs. For each resource, it computes the new values, validates them,
// and turns the differences into metadata records. It returns those with the response, and changes nothing itself.
// `state.image` is the current cluster metadata. A `Refusal` is an error code with a message, which rejects one resource.

import { listItemsOf } from '../../../kafka/model/config-value.ts'
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { topicConfig } from '../../../kafka/model/topic-configs.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { alterConfigs } from '../../../kafka/protocol/messages/33-alter-configs.ts'
import type { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { configListType, configNameProblem, configProblemError } from '../config-rules.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { configKey } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { clusterWideConfig } from '../topic-settings.ts'
import { isRefusal, refusal, refusalFields, type Refusal } from './decision.ts'
import { type AlteredResource, checkAlteredResource, checkAlteredValues } from './config-change-checks.ts'
import { checkMinIsrChange, createClearElrRecords, electAfterUncleanElectionChange } from './election-configs.ts'

type IncrementalRequest = RequestOf<typeof incrementalAlterConfigs>
type LegacyRequest = RequestOf<typeof alterConfigs>

/** All dynamic configs of one resource, by name. */
type ConfigValues = ReadonlyMap<string, string>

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

interface RequestedResource extends AlteredResource {
  readonly configs: readonly { readonly name: string }[]
}

/** Computes the configs that a resource will have. This is the only step in which the two APIs differ. */
type ComputeValues<R> = (resource: R, oldValues: ConfigValues) => ConfigValues | Refusal

function alterResources<R extends RequestedResource>(
  state: ControllerState,
  resources: readonly R[],
  validateOnly: boolean,
  computeValues: ComputeValues<R>,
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
  // If unclean leader elections are now allowed, partitions without a leader get one in the same batch.
  const recordsWithElections = [...records, ...electAfterUncleanElectionChange(state, records)]
  return { records: validateOnly ? [] : recordsWithElections, reply: { throttleTimeMs: 0, responses } }
}

function alterResource<R extends RequestedResource>(
  state: ControllerState,
  resource: R,
  computeValues: ComputeValues<R>,
): readonly MetadataRecord[] | Refusal {
  const resourceRefusal = checkAlteredResource(state, resource)
  if (resourceRefusal !== undefined) return resourceRefusal
  const names = resource.configs.map(config => config.name)
  if (new Set(names).size !== names.length) return refusal('INVALID_REQUEST', 'Error due to duplicate config keys')
  const oldValues = state.image.configs.get(configKey(resource.resourceType, resource.resourceName)) ?? new Map<string, string>()
  const values = computeValues(resource, oldValues)
  if (isRefusal(values)) return values
  const valueRefusal = checkAlteredValues(state, resource, oldValues, values)
  if (valueRefusal !== undefined) return valueRefusal
  const records = createConfigRecords(resource, oldValues, values, names)
  const minIsrRefusal = checkMinIsrChange(state, resource, records)
  if (minIsrRefusal !== undefined) return minIsrRefusal
  // A new min.insync.replicas invalidates the eligible leader replicas (ELR, KIP-966).
  return [...records, ...createClearElrRecords(state, resource, records)]
}

type IncrementalResource = IncrementalRequest['resources'][number]

function applyOperations(state: ControllerState, resource: IncrementalResource, oldValues: ConfigValues): ConfigValues | Refusal {
  const values = new Map(oldValues)
  for (const config of resource.configs) {
    if (config.configOperation === operations.delete) {
      values.delete(config.name)
      continue
    }
    const value = computeNewValue(state, resource, config, oldValues.get(config.name))
    if (isRefusal(value)) return value
    values.set(config.name, value)
  }
  return values
}

/** Applies SET, APPEND or SUBTRACT to one config. */
function computeNewValue(
  state: ControllerState,
  resource: AlteredResource,
  { name, configOperation, value }: IncrementalResource['configs'][number],
  oldValue: string | undefined,
): string | Refusal {
  if (value === null) return refusal('INVALID_REQUEST', `Null value not supported for : ${name}`)
  const nameProblem = configNameProblem(resource.resourceType, name)
  if (nameProblem !== undefined) return refusal(configProblemError(resource.resourceType), nameProblem)
  if (configOperation === operations.set) return value
  const verb = nameListOperation(configOperation)
  if (verb === undefined) return refusal('INVALID_REQUEST', `Unknown config operation ${configOperation}.`)
  if (!configListType(resource.resourceType, name)) {
    return refusal('INVALID_CONFIG', `Can't ${verb} to key ${name} because its type is not LIST.`)
  }
  const oldItems = listItemsOf(oldValue ?? findDefaultValue(state, resource, name))
  const applyToList = verb === 'APPEND' ? appendItems : subtractItems
  return applyToList(oldItems, listItemsOf(value)).join(',')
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
function findDefaultValue(state: ControllerState, resource: AlteredResource, name: string): string {
  const definition = resource.resourceType === resourceTypes.topic ? topicConfig(name) : undefined
  const noTopicOverrides = undefined
  return definition === undefined ? '' : clusterWideConfig(state.image, state.defaults, noTopicOverrides, definition).value
}

/** Returns a record for each config that was removed or changed. A null value removes the config. */
function createConfigRecords(
  { resourceType, resourceName }: AlteredResource,
  oldValues: ConfigValues,
  values: ConfigValues,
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
