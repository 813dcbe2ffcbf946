import { choiceProblem, valueProblem } from './config-value.ts'
import { topicConfig, topicConfigNumber, type TopicConfigDefinition } from './topic-configs.ts'

/** Returns the message of the INVALID_CONFIG error for this value of a topic config, or undefined if the value is valid. */
export function topicConfigProblem(name: string, value: string, displayName = name): string | undefined {
  const definition = topicConfig(name)
  if (definition === undefined) return `Unknown topic config name: ${name}`
  const problem = findValueProblem(definition, value.trim())
  return problem === undefined ? undefined : `Invalid value ${value} for configuration ${displayName}: ${problem}`
}

/** Checks each value, and then that the two compaction lags are consistent. Returns the first problem. */
export function topicConfigsProblem(values: Readonly<Record<string, string>>): string | undefined {
  for (const [name, value] of Object.entries(values)) {
    const problem = topicConfigProblem(name, value)
    if (problem !== undefined) return problem
  }
  const minimum = topicConfigNumber(values, 'min.compaction.lag.ms')
  const maximum = topicConfigNumber(values, 'max.compaction.lag.ms')
  if (minimum > maximum) return 'conflict topic config setting min.compaction.lag.ms > max.compaction.lag.ms'
  return undefined
}

function findValueProblem(definition: TopicConfigDefinition, value: string): string | undefined {
  const { name, type } = definition
  if (type === 'list') return findListProblem(definition, value)
  const problem = valueProblem(definition, value)
  if (problem !== undefined) return problem
  // A switch for a feature that these brokers lack has an `unsupportedReason`, and may only be false.
  if (type === 'boolean') return value.toLowerCase() === 'true' ? definition.unsupportedReason : undefined
  // The range of gzip levels has a gap at 0, which a minimum and a maximum cannot express.
  return name === 'compression.gzip.level' && Number(value) === 0 ? 'Value must be between 1 and 9 or equal to -1' : undefined
}

const throttledReplicaPattern = /^\d+:\d+$/

function findListProblem(definition: TopicConfigDefinition, value: string): string | undefined {
  const items = value === '' ? [] : value.split(',').map(item => item.trim())
  if (definition.oneOf !== undefined)
    return items.map(item => choiceProblem(definition, item)).find(problem => problem !== undefined)
  // The only lists without fixed choices are the two `replication.throttled.replicas` configs.
  const isAllOrNone = items.length === 1 && ['*', 'none'].includes(items[0]!)
  if (items.length === 0 || isAllOrNone) return undefined
  return items.every(item => throttledReplicaPattern.test(item))
    ? undefined
    : 'Expected [partitionId:brokerId],[partitionId:brokerId],… or *'
}
