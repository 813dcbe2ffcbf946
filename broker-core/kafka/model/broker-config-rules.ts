// Validates broker properties as Kafka does: first each value on its own, and then the constraints between properties. It also detects
// valid values that this broker does not support.

import { brokerConfigEntry, type BrokerConfigEntry } from './broker-config-table.ts'
import { listItemsOf, valueProblem } from './config-value.ts'
import { topicConfigProblem } from './topic-config-checks.ts'

/** Returns why the value is invalid; undefined if it is valid or the property is unknown. */
export function brokerValueProblem(name: string, value: string): string | undefined {
  const entry = brokerConfigEntry(name)
  if (entry === undefined) return undefined
  const problem = valueProblem(entry, value)
  if (problem !== undefined) return `Invalid value ${value} for configuration ${name}: ${problem}`
  // Some broker properties are the default for a topic config, whose rules then apply too.
  const { topicName: topicConfigName } = entry
  if (topicConfigName === undefined) return undefined
  // Kafka ignores repeated items in a topic's list, but not in the broker's default for it.
  const items = entry.type === 'list' ? listItemsOf(value) : []
  if (new Set(items).size !== items.length)
    return `Invalid value ${value} for configuration ${name}: Configuration contains duplicate values`
  return topicConfigProblem(topicConfigName, value, name)
}

/** Returns a message if the value enables a Kafka feature that this broker lacks; otherwise undefined. */
export function unsupportedProblem(name: string, value: string): string | undefined {
  const entry = brokerConfigEntry(name)
  if (entry?.unsupported === undefined) return undefined
  const isAccepted = isDefaultValue(entry, value) || entry.supported?.includes(value.trim()) === true
  return isAccepted ? undefined : `${name}=${value} is not supported: ${entry.unsupported}`
}

/** Whether the value means the same as Kafka's default, however it is written. */
export function isDefaultValue({ fallback: defaultValue, type }: BrokerConfigEntry, value: string): boolean {
  if (type === 'list') return listItemsOf(value).join() === listItemsOf(defaultValue ?? '').join()
  if (type === 'boolean') return value.trim().toLowerCase() === defaultValue
  if (value.trim() === (defaultValue ?? '')) return true
  const isNumber = type !== 'string' && type !== 'class' && type !== 'password'
  return isNumber && defaultValue !== null && Number(value) === Number(defaultValue)
}

type ReadText = (name: string) => string | null
type ReadNumber = (name: string) => number
/** A constraint that the type and the range of a single property cannot express. */
interface CombinationRule {
  /** The properties concerned. The message is about the first one. */
  readonly names: readonly string[]
  readonly isBroken: (readNumber: ReadNumber, readText: ReadText) => boolean
  /** The part of the message after the property's name. */
  readonly requirement: string
}

const atMost = (name: string, limitName: string): CombinationRule => ({
  names: [name, limitName],
  isBroken: readNumber => readNumber(name) > readNumber(limitName),
  requirement: `must be less than or equal to ${limitName}`,
})
/** For example, `group.share.session.timeout.ms` must lie between `group.share.min.…` and `group.share.max.…`. */
const requireWithinMinAndMax = (prefix: string, ...names: readonly string[]): CombinationRule[] =>
  names.flatMap(name => [
    atMost(`${prefix}.min.${name}`, `${prefix}.${name}`),
    atMost(`${prefix}.${name}`, `${prefix}.max.${name}`),
  ])
const unlimitedOrPositive = (name: string): CombinationRule => ({
  names: [name],
  isBroken: readNumber => readNumber(name) === 0,
  requirement: 'must be -1 (unlimited) or at least 1',
})

const cleanerThreadBufferBytesMin = 1_048_576
const groupTimes = ['session.timeout.ms', 'heartbeat.interval.ms', 'assignment.interval.ms']
const combinationRules: readonly CombinationRule[] = [
  ...['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'].map(unlimitedOrPositive),
  atMost('replica.fetch.wait.max.ms', 'replica.socket.timeout.ms'),
  atMost('replica.fetch.wait.max.ms', 'replica.lag.time.max.ms'),
  ...requireWithinMinAndMax('group.consumer', ...groupTimes),
  ...requireWithinMinAndMax(
    'group.share',
    ...groupTimes,
    'record.lock.duration.ms',
    'delivery.count.limit',
    'partition.max.record.locks',
  ),
  atMost('group.share.max.size', 'group.share.max.share.sessions'),
  ...requireWithinMinAndMax('group.streams', ...groupTimes),
  atMost('group.streams.num.warmup.replicas', 'group.streams.max.warmup.replicas'),
  atMost('group.streams.min.task.offset.interval.ms', 'group.streams.task.offset.interval.ms'),
  {
    names: ['log.cleaner.dedupe.buffer.size', 'log.cleaner.threads'],
    isBroken: readNumber =>
      readNumber('log.cleaner.dedupe.buffer.size') / readNumber('log.cleaner.threads') <= cleanerThreadBufferBytesMin,
    requirement: 'must be more than 1 MiB for each of log.cleaner.threads',
  },
  {
    names: ['connections.max.idle.ms', 'connection.failed.authentication.delay.ms'],
    isBroken: readNumber =>
      readNumber('connections.max.idle.ms') >= 0 &&
      readNumber('connections.max.idle.ms') <= readNumber('connection.failed.authentication.delay.ms'),
    requirement: 'must be more than connection.failed.authentication.delay.ms',
  },
  {
    names: ['max.connections.per.ip'],
    isBroken: (readNumber, readText) =>
      readNumber('max.connections.per.ip') === 0 && !readText('max.connections.per.ip.overrides'),
    requirement: 'can only be 0 with max.connections.per.ip.overrides',
  },
  {
    names: ['max.connections.per.ip.overrides'],
    isBroken: (_readNumber, readText) =>
      !listItemsOf(readText('max.connections.per.ip.overrides') ?? '').every(item => /^.+:\d+$/.test(item)),
    requirement: 'must be a list of ADDRESS:COUNT',
  },
]

/**
 * Returns the combinations that Kafka rejects although each value is valid. A rule is checked only if one of its properties is
 * configured, and the problem is reported under that name. Example: `replica.fetch.wait.max.ms=60000` exceeds the default of
 * `replica.lag.time.max.ms`.
 */
export function findCombinationProblems(configuredValues: ReadonlyMap<string, string>): { name: string; message: string }[] {
  const readText: ReadText = name => configuredValues.get(name) ?? brokerConfigEntry(name)?.fallback ?? null
  const readNumber: ReadNumber = name => Number(readText(name) ?? Number.NaN)
  return combinationRules.flatMap(({ isBroken, requirement, names }) => {
    const configuredName = names.find(name => configuredValues.has(name))
    if (configuredName === undefined || !isBroken(readNumber, readText)) return []
    const subject = names[0] ?? ''
    return [{ name: configuredName, message: `${subject} ${requirement}, and is ${readText(subject)}` }]
  })
}
