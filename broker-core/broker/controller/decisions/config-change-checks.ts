// Validates a change of dynamic configs at the controller: first the resource that it addresses, and then the resulting values.
// Each check returns undefined, or a `Refusal`, which is an error code with a message. `state.image` is the current cluster metadata.
import { isPerBroker } from '../../../kafka/model/broker-config-table.ts'
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { configNameProblem, configProblemError, configsProblem } from '../config-rules.ts'
import type { ControllerState } from '../controller.ts'
import { topicNameProblem } from '../../../kafka/model/topic-name.ts'
import { findIllegalClientMatch } from './client-match.ts'
import { refusal, type Refusal } from './decision.ts'

export interface AlteredResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** An empty broker resource name addresses the default for all brokers. */
export const clusterDefaultName = ''

/** Checks that configs can be set for this resource. Topics and brokers must exist, but groups and subscriptions need not. */
export function checkAlteredResource(
  state: ControllerState,
  { resourceType, resourceName }: AlteredResource,
): Refusal | undefined {
  switch (resourceType) {
    case resourceTypes.topic:
      return checkTopicExists(state, resourceName)
    case resourceTypes.broker:
      return resourceName === clusterDefaultName ? undefined : checkNodeExists(state, resourceName)
    case resourceTypes.group:
    case resourceTypes.clientMetrics:
      return resourceName === '' ? refusal('INVALID_REQUEST', 'The resource name must not be empty.') : undefined
    default:
      return refusal('INVALID_REQUEST', `Unsupported resource type ${resourceType}.`)
  }
}

function checkTopicExists({ image }: ControllerState, name: string): Refusal | undefined {
  const nameProblem = topicNameProblem(name)
  if (nameProblem !== undefined) return refusal('INVALID_TOPIC_EXCEPTION', nameProblem)
  if (image.topicsByName.has(name)) return undefined
  return refusal('UNKNOWN_TOPIC_OR_PARTITION', `The topic '${name}' does not exist.`)
}

function checkNodeExists({ image }: ControllerState, id: string): Refusal | undefined {
  if (!/^\d{1,10}$/.test(id)) return refusal('INVALID_REQUEST', `Broker id must be an integer, but it is: ${id}`)
  if (image.brokers.has(Number(id)) || image.controllers.has(Number(id))) return undefined
  return refusal('BROKER_ID_NOT_REGISTERED', `No node with id ${id} found.`)
}

/** `oldValues` and `values` are all dynamic configs of the resource, before and after the change. */
export function checkAlteredValues(
  state: ControllerState,
  resource: AlteredResource,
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
 * Unchanged values are validated along with the changed ones, because some configs constrain each other. But an invalid value that an
 * earlier release has stored must not block other changes (META-09). So two kinds of unchanged value are skipped: broker configs, and
 * configs that no longer exist, such as `message.format.version`.
 */
function selectValuesToCheck(
  { resourceType }: AlteredResource,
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

/** Rejects a cluster-wide default for configs that can only be set for a single broker. */
function checkPerBrokerConfigs(
  { resourceType, resourceName }: AlteredResource,
  values: ReadonlyMap<string, string>,
): Refusal | undefined {
  if (resourceType !== resourceTypes.broker || resourceName !== clusterDefaultName) return undefined
  const names = [...values.keys()].filter(isPerBroker)
  if (names.length === 0) return undefined
  const reason = 'Cannot update these configs at default cluster level, broker id must be specified'
  return refusal('INVALID_REQUEST', `${reason}: [${names.join(', ')}]`)
}
