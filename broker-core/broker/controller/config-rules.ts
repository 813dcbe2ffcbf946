import { resourceTypes } from '../../kafka/model/config-values.ts'
import { brokerValueProblem, unsupportedProblem } from '../../kafka/model/broker-config-rules.ts'
import { brokerConfigEntry, ofOneListener } from '../../kafka/model/broker-config-table.ts'
import { valueProblem } from '../../kafka/model/config-value.ts'
import { topicConfigsProblem } from '../../kafka/model/topic-config-checks.ts'
import { topicConfig } from '../../kafka/model/topic-configs.ts'
import { groupConfigsProblem, groupRules, type NamedRule } from './group-config-rules.ts'

/** TEL-02. */
const clientMetricsRules: Readonly<Record<string, NamedRule>> = {
  metrics: { type: 'list', fallback: '' },
  match: { type: 'list', fallback: '' },
  'interval.ms': { type: 'int', min: 100, max: 3_600_000, fallback: '300000' },
}

/** The settings of groups or of client metrics subscriptions, by name; undefined for other resources. */
export function namedConfigs(resourceType: number): Readonly<Record<string, NamedRule>> | undefined {
  if (resourceType === resourceTypes.group) return groupRules
  return resourceType === resourceTypes.clientMetrics ? clientMetricsRules : undefined
}

/** META-08, META-09: why this type of resource cannot have the setting. */
export function configNameProblem(resourceType: number, name: string): string | undefined {
  switch (resourceType) {
    case resourceTypes.topic:
      return topicConfig(name) === undefined ? `Unknown topic config name: ${name}` : undefined
    case resourceTypes.broker:
      return brokerNameProblem(name)
    case resourceTypes.group:
      return Object.hasOwn(groupRules, name) ? undefined : `Unknown group config name: ${name}`
    default:
      return Object.hasOwn(clientMetricsRules, name) ? undefined : `Unknown client metrics configuration: ${name}`
  }
}

function brokerNameProblem(name: string): string | undefined {
  const entry = ofOneListener(name) === undefined ? brokerConfigEntry(name) : undefined
  if (entry?.isPerListener === true)
    return `These security configs can be dynamically updated only per-listener using the listener prefix: [${name}]`
  return entry?.readOnly === true ? `Cannot update these configs dynamically: [${name}]` : undefined
}

/** META-09: the error code for a problem. As in Kafka, settings that a broker checks itself are an invalid request. */
export const configProblemError = (resourceType: number): 'INVALID_REQUEST' | 'INVALID_CONFIG' =>
  resourceType === resourceTypes.broker || resourceType === resourceTypes.clientMetrics ? 'INVALID_REQUEST' : 'INVALID_CONFIG'

/** Checks all values that a resource would have after the change. `given` are the static broker properties. */
export function configsProblem(
  resourceType: number,
  values: ReadonlyMap<string, string>,
  given: ReadonlyMap<string, string> = new Map(),
): string | undefined {
  for (const name of values.keys()) {
    const problem = configNameProblem(resourceType, name)
    if (problem !== undefined) return problem
  }
  if (resourceType === resourceTypes.topic) return topicConfigsProblem(Object.fromEntries(values))
  if (resourceType === resourceTypes.group) return groupConfigsProblem(values, given)
  for (const [name, value] of values) {
    const isBroker = resourceType === resourceTypes.broker
    const problem = isBroker
      ? (brokerValueProblem(name, value) ?? unsupportedProblem(name, value))
      : namedProblem(resourceType, name, value)
    if (problem !== undefined) return problem
  }
  return undefined
}

function namedProblem(resourceType: number, name: string, value: string): string | undefined {
  const rule = namedConfigs(resourceType)?.[name]
  const problem = rule && valueProblem(rule, value)
  return problem && `Invalid value ${value} for configuration ${name}: ${problem}`
}

export function configListType(resourceType: number, name: string): boolean {
  if (resourceType === resourceTypes.topic) return topicConfig(name)?.type === 'list'
  const rule = resourceType === resourceTypes.broker ? brokerConfigEntry(name) : namedConfigs(resourceType)?.[name]
  return rule?.type === 'list'
}
