import { resourceTypes } from '../../kafka/model/config-values.ts'
import { brokerValueProblem, unsupportedProblem } from '../../kafka/model/broker-config-rules.ts'
import { brokerConfigEntry, ofOneListener } from '../../kafka/model/broker-config-table.ts'
import { valueProblem, type ValueRule } from '../../kafka/model/config-value.ts'
import { topicConfigsProblem } from '../../kafka/model/topic-config-checks.ts'
import { topicConfig } from '../../kafka/model/topic-configs.ts'

interface Rule extends ValueRule {
  /** Kafka's default. */
  readonly fallback: string
  /** The broker property that contains the default. */
  readonly brokerProperty?: string
}

const ofBroker = (name: string, rule: Rule): Rule => ({ ...rule, brokerProperty: `group.${name}` })

/** CG-13 and KIP-932: the settings of a group. */
const groupRules: Readonly<Record<string, Rule>> = {
  'consumer.session.timeout.ms': ofBroker('consumer.session.timeout.ms', { type: 'int', min: 1, fallback: '45000' }),
  'consumer.heartbeat.interval.ms': ofBroker('consumer.heartbeat.interval.ms', { type: 'int', min: 1, fallback: '5000' }),
  'consumer.assignment.interval.ms': ofBroker('consumer.assignment.interval.ms', { type: 'int', min: 0, fallback: '1000' }),
  'share.session.timeout.ms': ofBroker('share.session.timeout.ms', { type: 'int', min: 1, fallback: '45000' }),
  'share.heartbeat.interval.ms': ofBroker('share.heartbeat.interval.ms', { type: 'int', min: 1, fallback: '5000' }),
  'share.assignment.interval.ms': ofBroker('share.assignment.interval.ms', { type: 'int', min: 0, fallback: '1000' }),
  'share.record.lock.duration.ms': ofBroker('share.record.lock.duration.ms', { type: 'int', min: 1000, fallback: '30000' }),
  'share.delivery.count.limit': ofBroker('share.delivery.count.limit', { type: 'int', min: 2, fallback: '5' }),
  'share.partition.max.record.locks': ofBroker('share.partition.max.record.locks', { type: 'int', min: 100, fallback: '2000' }),
  'share.auto.offset.reset': { type: 'string', fallback: 'latest' },
  'share.isolation.level': { type: 'string', oneOf: ['read_committed', 'read_uncommitted'], fallback: 'read_uncommitted' },
  'share.renew.acknowledge.enable': { type: 'boolean', fallback: 'true' },
  'errors.deadletterqueue.topic.name': { type: 'string', fallback: '' },
  'errors.deadletterqueue.copy.record.enable': { type: 'boolean', fallback: 'false' },
  'streams.session.timeout.ms': ofBroker('streams.session.timeout.ms', { type: 'int', min: 1, fallback: '45000' }),
  'streams.heartbeat.interval.ms': ofBroker('streams.heartbeat.interval.ms', { type: 'int', min: 1, fallback: '5000' }),
  'streams.assignment.interval.ms': ofBroker('streams.assignment.interval.ms', { type: 'int', min: 0, fallback: '1000' }),
  'streams.num.standby.replicas': ofBroker('streams.num.standby.replicas', { type: 'int', min: 0, fallback: '0' }),
  'streams.initial.rebalance.delay.ms': ofBroker('streams.initial.rebalance.delay.ms', { type: 'int', min: 0, fallback: '3000' }),
}

/**
 * CG-13: minimum and maximum, each with the broker property that can change it. The numbers are Kafka's defaults of these
 * properties.
 */
const groupBounds: Readonly<Record<string, readonly (readonly [property: string, fallback: number])[]>> = {
  ...boundsOf('consumer', 'session.timeout.ms', 45_000, 60_000),
  ...boundsOf('consumer', 'heartbeat.interval.ms', 5_000, 15_000),
  ...boundsOf('consumer', 'assignment.interval.ms', 0, 15_000),
  ...boundsOf('share', 'session.timeout.ms', 45_000, 60_000),
  ...boundsOf('share', 'heartbeat.interval.ms', 5_000, 15_000),
  ...boundsOf('share', 'assignment.interval.ms', 0, 15_000),
  ...boundsOf('share', 'record.lock.duration.ms', 15_000, 60_000),
  ...boundsOf('share', 'delivery.count.limit', 2, 10),
  ...boundsOf('share', 'partition.max.record.locks', 100, 4_000),
  ...boundsOf('streams', 'session.timeout.ms', 45_000, 60_000),
  ...boundsOf('streams', 'heartbeat.interval.ms', 5_000, 15_000),
  ...boundsOf('streams', 'assignment.interval.ms', 0, 15_000),
  'streams.num.standby.replicas': [
    ['group.streams.min.standby.replicas', 0],
    ['group.streams.max.standby.replicas', 2],
  ],
}

function boundsOf(kind: string, name: string, least: number, most: number) {
  const bounds = [
    [`group.${kind}.min.${name}`, least],
    [`group.${kind}.max.${name}`, most],
  ] as const
  return { [`${kind}.${name}`]: bounds }
}

/** TEL-02. */
const clientMetricsRules: Readonly<Record<string, Rule>> = {
  metrics: { type: 'list', fallback: '' },
  match: { type: 'list', fallback: '' },
  'interval.ms': { type: 'int', min: 100, max: 3_600_000, fallback: '300000' },
}

/** The settings of groups or of client metrics subscriptions, by name; undefined for other resources. */
export function namedConfigs(resourceType: number): Readonly<Record<string, Rule>> | undefined {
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
  for (const [name, value] of values) {
    const isBroker = resourceType === resourceTypes.broker
    const problem = isBroker
      ? (brokerValueProblem(name, value) ?? unsupportedProblem(name, value))
      : namedProblem(resourceType, name, value)
    if (problem !== undefined) return problem
    const outside = outOfGroupBounds(name, value, given)
    if (outside !== undefined) return outside
  }
  return undefined
}

function namedProblem(resourceType: number, name: string, value: string): string | undefined {
  const rule = namedConfigs(resourceType)?.[name]
  const problem = rule && valueProblem(rule, value)
  return problem && `Invalid value ${value} for configuration ${name}: ${problem}`
}

function outOfGroupBounds(name: string, value: string, given: ReadonlyMap<string, string>): string | undefined {
  const [least, most] = groupBounds[name] ?? []
  if (least === undefined || most === undefined) return undefined
  if (Number(value) < Number(given.get(least[0]) ?? least[1])) return `${name} must be greater than or equal to ${least[0]}`
  if (Number(value) > Number(given.get(most[0]) ?? most[1])) return `${name} must be less than or equal to ${most[0]}`
  return undefined
}

export function configListType(resourceType: number, name: string): boolean {
  if (resourceType === resourceTypes.topic) return topicConfig(name)?.type === 'list'
  const rule = resourceType === resourceTypes.broker ? brokerConfigEntry(name) : namedConfigs(resourceType)?.[name]
  return rule?.type === 'list'
}
