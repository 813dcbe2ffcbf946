// Defines the configs that can be set on a group, and validates them with the same messages as Kafka (CG-13).
import { listItemsOf, valueProblem, type ValueRule } from '../../kafka/model/config-value.ts'
import { brokerConfigEntry } from '../../kafka/model/broker-config-table.ts'
import { durationOfResetMs } from '../../kafka/model/offset-reset.ts'

export interface NamedRule extends ValueRule {
  /** Kafka's default. */
  readonly fallback: string
  /** The broker property that contains the default. */
  readonly brokerProperty?: string
  /** DescribeConfigs shows it only where it was set. */
  readonly isHidden?: boolean
}

type Values = ReadonlyMap<string, string>

/** Returns the rule for a group config that takes its type and default from the broker property `group.NAME`. */
function inheritFromBroker(name: string, min?: number): Record<string, NamedRule> {
  const brokerProperty = `group.${name}`
  const entry = brokerConfigEntry(brokerProperty)
  if (entry === undefined) throw new Error(`there is no broker property ${brokerProperty}`)
  const { fallback, isHidden = false, type } = entry
  return { [name]: { type, fallback: fallback ?? '', brokerProperty, isHidden, ...(min === undefined ? {} : { min }) } }
}

const createCommonRules = (groupType: string): Record<string, NamedRule> => ({
  ...inheritFromBroker(`${groupType}.session.timeout.ms`, 1),
  ...inheritFromBroker(`${groupType}.heartbeat.interval.ms`, 1),
  ...inheritFromBroker(`${groupType}.assignment.interval.ms`, 0),
  ...inheritFromBroker(`${groupType}.assignor.offload.enable`),
})

export const groupRules: Readonly<Record<string, NamedRule>> = {
  ...createCommonRules('consumer'),
  ...createCommonRules('share'),
  ...inheritFromBroker('share.record.lock.duration.ms', 1000),
  ...inheritFromBroker('share.delivery.count.limit', 2),
  ...inheritFromBroker('share.partition.max.record.locks', 100),
  'share.auto.offset.reset': { type: 'string', fallback: 'latest' },
  'share.isolation.level': { type: 'string', oneOf: ['read_committed', 'read_uncommitted'], fallback: 'read_uncommitted' },
  'share.renew.acknowledge.enable': { type: 'boolean', fallback: 'true' },
  'errors.deadletterqueue.topic.name': { type: 'string', fallback: '' },
  'errors.deadletterqueue.copy.record.enable': { type: 'boolean', fallback: 'false' },
  ...createCommonRules('streams'),
  ...inheritFromBroker('streams.num.standby.replicas', 0),
  ...inheritFromBroker('streams.num.warmup.replicas', 0),
  ...inheritFromBroker('streams.initial.rebalance.delay.ms', 0),
  ...inheritFromBroker('streams.acceptable.recovery.lag', 0),
  ...inheritFromBroker('streams.task.offset.interval.ms', 1),
  ...inheritFromBroker('streams.rack.aware.assignment.tags'),
  'streams.assignor.name': { type: 'string', fallback: 'sticky', brokerProperty: 'group.streams.assignors' },
}

/** Checks all the configs that a group would have. Returns the message for the first problem, or undefined if there is none. */
export function groupConfigsProblem(values: Values, brokerProperties: Values): string | undefined {
  const problems = [
    ...[...values].map(
      ([name, value]) => checkValue(name, value) ?? checkBrokerLimits(name, value, brokerProperties) ?? checkNames(name, value),
    ),
    ...['consumer', 'share', 'streams'].map(groupType => checkHeartbeatInterval(groupType, values, brokerProperties)),
  ]
  return problems.find(problem => problem !== undefined)
}

function checkValue(name: string, value: string): string | undefined {
  const rule = groupRules[name]
  const problem = name === 'share.auto.offset.reset' ? checkOffsetReset(value.trim()) : rule && valueProblem(rule, value)
  return problem && `Invalid value ${value} for configuration ${name}: ${problem}`
}

function checkOffsetReset(value: string): string | undefined {
  if (value === 'earliest' || value === 'latest' || durationOfResetMs(value) !== undefined) return undefined
  return `Invalid value \`${value}\` for configuration share.auto.offset.reset. The value must be either 'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'.`
}

/** Undefined if there is no such property. */
function readBrokerNumber(property: string, brokerProperties: Values): number | undefined {
  const entry = brokerConfigEntry(property)
  return entry && Number(brokerProperties.get(property) ?? entry.fallback)
}

/**
 * Checks a value against the broker's limits, whose names have `min` or `max` after the group type. For example, the lower limit of
 * `share.session.timeout.ms` is `group.share.min.session.timeout.ms`. In `streams.num.standby.replicas`, the word replaces `num`.
 */
function checkBrokerLimits(name: string, value: string, brokerProperties: Values): string | undefined {
  const readLimit = (side: string) => readBrokerNumber(`group.${name.replace(/\.(num\.)?/, `.${side}.`)}`, brokerProperties)
  const min = readLimit('min')
  const max = readLimit('max')
  const isTooLow = min !== undefined && Number(value) < min
  const isTooHigh = max !== undefined && Number(value) > max
  if (!isTooLow && !isTooHigh) return undefined
  if (min === undefined) return `${name} must be less than or equal to ${max}`
  if (max === undefined) return `${name} must be greater than or equal to ${min}`
  return `${name} must be in the range ${min} to ${max} inclusive.`
}

/** Checks the configs whose values name something: a topic, an assignor or tags. */
function checkNames(name: string, value: string): string | undefined {
  if (name === 'errors.deadletterqueue.topic.name' && value.trim().startsWith('__'))
    return `${name}: DLQ topic name must not start with '__'`
  if (name === 'streams.assignor.name' && value.trim() !== 'sticky')
    return `${name} '${value}' is not a registered task assignor. Registered assignors are: [sticky].`
  if (name !== 'streams.rack.aware.assignment.tags') return undefined
  const tags = listItemsOf(value)
  if (value.includes(',') && tags.length < value.split(',').length) return `${name} must not contain an empty tag key.`
  return new Set(tags).size < tags.length ? `${name} must not contain duplicate tag keys.` : undefined
}

function checkHeartbeatInterval(groupType: string, values: Values, brokerProperties: Values): string | undefined {
  const session = `${groupType}.session.timeout.ms`
  const heartbeat = `${groupType}.heartbeat.interval.ms`
  if (!values.has(session) && !values.has(heartbeat)) return undefined
  const readMs = (name: string) => Number(values.get(name) ?? readBrokerNumber(`group.${name}`, brokerProperties))
  return readMs(session) > readMs(heartbeat) ? undefined : `${session} must be greater than ${heartbeat}`
}
