// Validates the dynamic configs of topics, brokers, groups and client metrics subscriptions. A "problem" is the error message for an
// invalid config. Functions that look for one return undefined if there is none.
import { resourceTypes } from '../../kafka/model/config-values.ts'
import { brokerValueProblem, unsupportedProblem } from '../../kafka/model/broker-config-rules.ts'
import { brokerConfigEntry, stripListenerPrefix } from '../../kafka/model/broker-config-table.ts'
import { valueProblem } from '../../kafka/model/config-value.ts'
import { topicConfigsProblem } from '../../kafka/model/topic-config-checks.ts'
import { topicConfig } from '../../kafka/model/topic-configs.ts'
import { groupConfigsProblem, groupRules, type NamedRule } from './group-config-rules.ts'

/** The configs of a client metrics subscription (KIP-714, TEL-02). A rule has a config's type, its limits and its default (`fallback`). */
const clientMetricsRules: Readonly<Record<string, NamedRule>> = {
  metrics: { type: 'list', fallback: '' },
  match: { type: 'list', fallback: '' },
  'interval.ms': { type: 'int', min: 100, max: 3_600_000, fallback: '300000' },
}

/** Returns the rules for the configs of groups or of client metrics subscriptions, by name. Undefined for other resource types. */
export function namedConfigs(resourceType: number): Readonly<Record<string, NamedRule>> | undefined {
  if (resourceType === resourceTypes.group) return groupRules
  return resourceType === resourceTypes.clientMetrics ? clientMetricsRules : undefined
}

/** Checks that this type of resource can have a config with this name (META-08, META-09). */
export function configNameProblem(resourceType: number, name: string): string | undefined {
  switch (resourceType) {
    case resourceTypes.topic:
      return topicConfig(name) === undefined ? `Unknown topic config name: ${name}` : undefined
    case resourceTypes.broker:
      return findBrokerNameProblem(name)
    case resourceTypes.group:
      return Object.hasOwn(groupRules, name) ? undefined : `Unknown group config name: ${name}`
    default:
      return Object.hasOwn(clientMetricsRules, name) ? undefined : `Unknown client metrics configuration: ${name}`
  }
}

function findBrokerNameProblem(name: string): string | undefined {
  // A name with a listener prefix, such as `listener.name.internal.ssl.keystore.location`, is always accepted.
  const hasListenerPrefix = stripListenerPrefix(name) !== undefined
  if (hasListenerPrefix) return undefined
  const entry = brokerConfigEntry(name)
  if (entry?.isPerListener === true)
    return `These security configs can be dynamically updated only per-listener using the listener prefix: [${name}]`
  return entry?.readOnly === true ? `Cannot update these configs dynamically: [${name}]` : undefined
}

/** Returns the error code for a problem. As in Kafka, it is INVALID_REQUEST for brokers and client metrics (META-09). */
export const configProblemError = (resourceType: number): 'INVALID_REQUEST' | 'INVALID_CONFIG' =>
  resourceType === resourceTypes.broker || resourceType === resourceTypes.clientMetrics ? 'INVALID_REQUEST' : 'INVALID_CONFIG'

/** Checks all configs that a resource would have after a change, and returns the first problem. */
export function configsProblem(
  resourceType: number,
  values: ReadonlyMap<string, string>,
  staticBrokerConfigs: ReadonlyMap<string, string> = new Map(),
): string | undefined {
  for (const name of values.keys()) {
    const problem = configNameProblem(resourceType, name)
    if (problem !== undefined) return problem
  }
  if (resourceType === resourceTypes.topic) return topicConfigsProblem(Object.fromEntries(values))
  if (resourceType === resourceTypes.group) return groupConfigsProblem(values, staticBrokerConfigs)
  for (const [name, value] of values) {
    // Only brokers and client metrics are left. `unsupportedProblem` rejects a value that enables a feature which this broker lacks.
    const isBroker = resourceType === resourceTypes.broker
    const problem = isBroker
      ? (brokerValueProblem(name, value) ?? unsupportedProblem(name, value))
      : findRuleViolation(resourceType, name, value)
    if (problem !== undefined) return problem
  }
  return undefined
}

function findRuleViolation(resourceType: number, name: string, value: string): string | undefined {
  const rule = namedConfigs(resourceType)?.[name]
  const problem = rule && valueProblem(rule, value)
  return problem && `Invalid value ${value} for configuration ${name}: ${problem}`
}

/** Whether the value of this config is a list. */
export function configListType(resourceType: number, name: string): boolean {
  if (resourceType === resourceTypes.topic) return topicConfig(name)?.type === 'list'
  const rule = resourceType === resourceTypes.broker ? brokerConfigEntry(name) : namedConfigs(resourceType)?.[name]
  return rule?.type === 'list'
}
