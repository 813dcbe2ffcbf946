// The server properties that users can set for all brokers of the local cluster: their descriptions, their limits and their validation.
// A `ClusterShape` is the cluster's configuration. It has the properties from the app's settings, and those from `--override`.
import { brokerConfigEntry, brokerConfigTable } from '../../broker-core/kafka/model/broker-config-table.ts'
import { topicConfigsProblem } from '../../broker-core/kafka/model/topic-config-checks.ts'
import { topicConfig } from '../../broker-core/kafka/model/topic-configs.ts'
import type { ConfigDefinition } from '../contract/views/topics.ts'
import { ownProperties, nodeProperties, type ClusterShape } from './cluster-shape.ts'
import { brokerConfig, ConfigError } from '../../broker-core/broker/config/broker-config.ts'

/**
 * Checks the server properties once, before any broker starts, instead of once in each broker. A bad property on the command line
 * is an error (ConfigError). A bad property in the settings, which an earlier release accepted, is left out with a notice.
 */
export function withStartableProperties(shape: ClusterShape, notice: (title: string, detail: string) => void): ClusterShape {
  const { chosen: savedProperties = {}, overrides } = shape
  const warnings: string[] = []
  try {
    // All brokers get the same user properties, so it is enough to parse those of broker 1.
    brokerConfig(nodeProperties(shape, 1), warning => warnings.push(warning))
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    assertValidOverrides(error, overrides)
    const savedProblems = error.problems.filter(({ name }) => Object.hasOwn(savedProperties, name))
    if (savedProblems.length === 0) throw error
    for (const { message } of savedProblems) notice('Settings', `ignored a saved server property: ${message}`)
    const badNames = new Set(savedProblems.map(({ name }) => name))
    const remainingProperties = Object.fromEntries(Object.entries(savedProperties).filter(([name]) => !badNames.has(name)))
    // The remaining properties are checked again. Each round removes at least one, so the recursion ends.
    return withStartableProperties({ ...shape, chosen: remainingProperties }, notice)
  }
  for (const warning of warnings) notice('Configuration', warning)
  return shape
}

/** Throws a ConfigError that names the option, if any of the problems is with a property from `--override`. */
function assertValidOverrides({ problems }: ConfigError, overrides: ClusterShape['overrides']): void {
  const overrideProblems = problems.filter(({ name }) => Object.hasOwn(overrides, name))
  if (overrideProblems.length === 0) return
  const messages = overrideProblems.map(({ message, name }) => `--override ${name}: ${message}`)
  throw new ConfigError(messages.join('; '), overrideProblems)
}

/** A one-sentence description of each server property that is not the default of a topic setting. */
export const serverPropertyDocs: Readonly<Record<string, string>> = {
  'num.partitions': 'Number of partitions of a new topic, unless its creator specifies one.',
  'default.replication.factor':
    'Replication factor of a new topic, unless its creator specifies one. It cannot exceed the number of brokers.',
  'auto.create.topics.enable': 'Whether a missing topic is created as soon as a client asks for it.',
  'delete.topic.enable': 'Whether topics can be deleted.',
  'auto.leader.rebalance.enable': 'Whether leadership returns to the preferred leaders automatically.',
  'leader.imbalance.check.interval.seconds': 'How often to check whether leadership should return to the preferred leaders.',
  'controlled.shutdown.enable': 'Whether a broker hands its partitions over to other leaders before it shuts down.',
  'log.roll.hours': 'Hours after which a new segment is started. log.roll.ms takes precedence.',
  'log.retention.minutes': 'Minutes after which old segments are deleted. log.retention.ms takes precedence.',
  'log.retention.hours':
    'Hours after which old segments are deleted. log.retention.minutes and log.retention.ms take precedence.',
  'log.retention.check.interval.ms': 'How often to check for segments that can be deleted.',
  'log.cleaner.enable': 'Whether log compaction runs. Without it, compacted topics keep growing.',
  'log.cleaner.backoff.ms': 'How long the log cleaner sleeps when there is nothing to compact.',
  'log.cleaner.dedupe.buffer.size': 'Memory for the keys seen during compaction. More memory means fewer passes over a log.',
  'log.flush.offset.checkpoint.interval.ms':
    'How often to record up to which offset each log is safely on disk. Recovery starts from there.',
  'replica.lag.time.max.ms': 'A follower that has not caught up for this long is removed from the in-sync replicas.',
  'replica.fetch.wait.max.ms': 'The longest time that a follower’s fetch waits for new records.',
  'replica.fetch.min.bytes': 'The leader answers a follower’s fetch once this many bytes are available or the wait is over.',
  'replica.fetch.max.bytes':
    'Bytes that a follower fetches from one partition at a time. A larger batch is still returned whole.',
  'leader.replication.throttled.rate': 'Bytes per second that a broker sends to followers of throttled replicas.',
  'follower.replication.throttled.rate': 'Bytes per second that a broker fetches for its own throttled replicas.',
  'fetch.max.bytes': 'Size limit of one response to a consumer. A larger batch is still returned whole.',
  'broker.heartbeat.interval.ms': 'How often a broker sends a heartbeat to the controller.',
  'broker.session.timeout.ms': 'A broker that sends no heartbeat for this long is fenced, and other brokers lead its partitions.',
  'socket.request.max.bytes': 'The largest request that a broker accepts.',
  'connections.max.idle.ms': 'Connections that are idle for this long are closed.',
  'max.connections': 'The maximum number of connections to a broker.',
  'max.connections.per.ip': 'The maximum number of connections from one IP address.',
  'max.connection.creation.rate': 'The maximum number of new connections per second.',
  'producer.id.expiration.ms': 'How long a broker remembers an idempotent producer that no longer sends.',
  'producer.id.expiration.check.interval.ms': 'How often to check for producers that can be forgotten.',
  'transaction.max.timeout.ms': 'The longest transaction timeout that a producer may request.',
  'transactional.id.expiration.ms': 'How long an unused transactional id is remembered.',
  'transaction.state.log.num.partitions': 'Number of partitions of __transaction_state. Only used when the topic is created.',
  'transaction.state.log.min.isr': 'In-sync replicas required for a write to __transaction_state.',
  'offsets.topic.num.partitions': 'Number of partitions of __consumer_offsets. Only used when the topic is created.',
  'offsets.retention.minutes':
    'How long the committed offsets of a group without members are kept. By default, a cluster that keeps seeded, imported, copied or restored records keeps them forever.',
  'group.min.session.timeout.ms': 'The shortest session timeout that a member of a classic group may request.',
  'group.max.session.timeout.ms': 'The longest session timeout that a member of a classic group may request.',
  'group.initial.rebalance.delay.ms': 'How long a new classic group waits for more members before its first rebalance.',
  'group.max.size': 'The maximum number of members in a classic group.',
  'group.consumer.session.timeout.ms':
    'A member of a consumer group (KIP-848) that sends no heartbeat for this long is removed from the group.',
  'group.consumer.assignment.interval.ms':
    'The shortest time between two assignments of a consumer group (KIP-848). Unset: no waiting time.',
  'group.consumer.heartbeat.interval.ms': 'How often members of consumer groups (KIP-848) send heartbeats.',
}

/** The server properties that can be set in the settings. `ownProperties` are excluded, because Brokerbench sets them itself. */
export const serverProperties: readonly ConfigDefinition[] = Object.keys(brokerConfigTable)
  .filter(name => !ownProperties.includes(name))
  .flatMap(name => buildDefinition(name) ?? [])
  .sort((a, b) => (a.name < b.name ? -1 : 1))

/**
 * Returns undefined for a property that the settings don't offer: one that has no description, has no effect on these brokers, or is a
 * class name or a password. Such a property can still be set on the command line.
 */
function buildDefinition(name: string): ConfigDefinition | undefined {
  const entry = brokerConfigEntry(name)
  // Some broker properties are the default of a topic setting, as log.retention.ms is for retention.ms. `topicName` names that setting.
  const topicSetting = entry?.topicName === undefined ? undefined : topicConfig(entry.topicName)
  const doc =
    topicSetting === undefined
      ? serverPropertyDocs[name]
      : `Default for topics that do not set ${topicSetting.name}. ${topicSetting.doc}`
  if (entry === undefined || doc === undefined || entry.withoutEffect !== undefined) return undefined
  const type = entry.type === 'short' ? 'int' : entry.type
  if (type === 'class' || type === 'password') return undefined
  return {
    name,
    type,
    defaultValue: entry.fallback,
    documentation: doc,
    choices: topicSetting?.oneOf ?? entry.oneOf ?? (type === 'boolean' ? ['true', 'false'] : null),
    minimum: topicSetting?.min ?? entry.min ?? null,
    maximum: topicSetting?.max ?? entry.max ?? null,
  }
}

/** Returns why these properties are invalid, or undefined. `brokerConfig` separately checks whether a broker can start with them. */
export function serverPropertiesProblem(values: Readonly<Record<string, string>>): string | undefined {
  const topicDefaults: Record<string, string> = {}
  for (const [name, value] of Object.entries(values)) {
    const definition = serverProperties.find(known => known.name === name)
    if (definition === undefined) return `${name} is not a server property that can be set here`
    // The default of a topic setting is validated below, by the rules for topics.
    const topicSettingName = brokerConfigEntry(name)?.topicName
    if (topicSettingName !== undefined) topicDefaults[topicSettingName] = value
    else if (definition.minimum !== null && Number(value) < definition.minimum)
      return `${name} must be at least ${definition.minimum}`
  }
  return topicConfigsProblem(topicDefaults)
}
