import type { CoordinatorSettings } from '../coordinator/coordinators.ts'
import { type BoundedSetting, defaultGroupSettings, type GroupSettings } from '../coordinator/groups/settings.ts'
import type { ShareStateSettings } from '../coordinator/share-state/settings.ts'
import { defaultTransactionSettings } from '../coordinator/transactions/settings.ts'
import { type ServerAssignorName, assignorNames } from '../coordinator/groups/consumer/assignors.ts'
import { configNumber, configValue, type BrokerConfig } from '../config/broker-config.ts'
import { listItemsOf } from '../../kafka/model/config-value.ts'
import { type BrokerLayers, chosenValue } from '../server/config-layers.ts'
import { wrongValue } from '../config/config-error.ts'

/**
 * The part of a broker's configuration that coordinators need. Throws ConfigError for unknown assignors or policies. `layers`
 * gives the values that can change while the broker runs.
 */
export function coordinatorSettings(config: BrokerConfig, layers?: BrokerLayers): CoordinatorSettings {
  const number = (name: string) => configNumber(config, name)
  const chosenOrZero = (name: string) => () =>
    Number((layers === undefined ? config.given.get(name) : chosenValue(layers, name)) ?? 0)
  const protocols = listItemsOf(configValue(config, 'group.coordinator.rebalance.protocols'))
  return {
    groups: {
      ...defaultGroupSettings,
      offsetsTopicPartitions: number('offsets.topic.num.partitions'),
      offsetsTopicReplicationFactor: number('offsets.topic.replication.factor'),
      offsetsTopicSegmentBytes: number('offsets.topic.segment.bytes'),
      sessionTimeoutMsMin: number('group.min.session.timeout.ms'),
      sessionTimeoutMsMax: number('group.max.session.timeout.ms'),
      initialRebalanceDelayMs: number('group.initial.rebalance.delay.ms'),
      groupSizeMax: number('group.max.size'),
      offsetMetadataBytesMax: number('offset.metadata.max.bytes'),
      offsetsRetentionMs: number('offsets.retention.minutes') * 60_000,
      offsetsRetentionCheckIntervalMs: number('offsets.retention.check.interval.ms'),
      consumerSessionTimeoutMs: number('group.consumer.session.timeout.ms'),
      consumerHeartbeatIntervalMs: number('group.consumer.heartbeat.interval.ms'),
      consumerSessionTimeoutMsMin: number('group.consumer.min.session.timeout.ms'),
      consumerSessionTimeoutMsMax: number('group.consumer.max.session.timeout.ms'),
      consumerHeartbeatIntervalMsMin: number('group.consumer.min.heartbeat.interval.ms'),
      consumerHeartbeatIntervalMsMax: number('group.consumer.max.heartbeat.interval.ms'),
      consumerGroupSizeMax: number('group.consumer.max.size'),
      consumerAssignors: assignors(config),
      consumerMigrationPolicy: migrationPolicy(config),
      consumerAssignmentIntervalMs: chosenOrZero('group.consumer.assignment.interval.ms'),
      consumerAssignmentIntervalMsMin: number('group.consumer.min.assignment.interval.ms'),
      consumerAssignmentIntervalMsMax: number('group.consumer.max.assignment.interval.ms'),
      hasConsumerProtocol: protocols.includes('consumer'),
      shareGroupSizeMax: number('group.share.max.size'),
      shareTimes: shareTimes(config, chosenOrZero('group.share.assignment.interval.ms')),
      hasStreamsProtocol: protocols.includes('streams'),
      streamsGroupSizeMax: number('group.streams.max.size'),
      streamsRackAwareTags: listItemsOf(configValue(config, 'group.streams.rack.aware.assignment.tags')),
      streams: streamsSettings(config, chosenOrZero('group.streams.assignment.interval.ms')),
      commitTimeoutMs: number('offsets.commit.timeout.ms'),
    },
    transactions: {
      ...defaultTransactionSettings,
      stateTopicPartitions: number('transaction.state.log.num.partitions'),
      stateTopicReplicationFactor: number('transaction.state.log.replication.factor'),
      stateTopicSegmentBytes: number('transaction.state.log.segment.bytes'),
      stateTopicInSyncReplicasMin: number('transaction.state.log.min.isr'),
      timeoutMsMax: number('transaction.max.timeout.ms'),
      transactionalIdExpirationMs: number('transactional.id.expiration.ms'),
      timeoutCheckIntervalMs: number('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
      expirationCheckIntervalMs: number('transaction.remove.expired.transaction.cleanup.interval.ms'),
    },
    shareState: shareStateSettings(config),
  }
}

/** Reads a property and those with its limits. */
function readBounded(
  config: BrokerConfig,
  name: string,
  limits: { readonly min?: string; readonly max?: string } = {},
): BoundedSetting {
  const value = Math.min(configNumber(config, name), Number.MAX_SAFE_INTEGER)
  return {
    getDefault: () => value,
    min: limits.min === undefined ? 0 : configNumber(config, limits.min),
    max: limits.max === undefined ? Number.MAX_SAFE_INTEGER : configNumber(config, limits.max),
  }
}

const shareTimes = (config: BrokerConfig, assignmentIntervalMs: () => number): GroupSettings['shareTimes'] => ({
  'session.timeout.ms': readBounded(config, 'group.share.session.timeout.ms', {
    min: 'group.share.min.session.timeout.ms',
    max: 'group.share.max.session.timeout.ms',
  }),
  'heartbeat.interval.ms': readBounded(config, 'group.share.heartbeat.interval.ms', {
    min: 'group.share.min.heartbeat.interval.ms',
    max: 'group.share.max.heartbeat.interval.ms',
  }),
  'assignment.interval.ms': {
    ...readBounded(config, 'group.share.assignment.interval.ms', {
      min: 'group.share.min.assignment.interval.ms',
      max: 'group.share.max.assignment.interval.ms',
    }),
    getDefault: assignmentIntervalMs,
  },
})

const streamsSettings = (config: BrokerConfig, assignmentIntervalMs: () => number): GroupSettings['streams'] => ({
  'session.timeout.ms': readBounded(config, 'group.streams.session.timeout.ms', {
    min: 'group.streams.min.session.timeout.ms',
    max: 'group.streams.max.session.timeout.ms',
  }),
  'heartbeat.interval.ms': readBounded(config, 'group.streams.heartbeat.interval.ms', {
    min: 'group.streams.min.heartbeat.interval.ms',
    max: 'group.streams.max.heartbeat.interval.ms',
  }),
  'assignment.interval.ms': {
    ...readBounded(config, 'group.streams.assignment.interval.ms', {
      min: 'group.streams.min.assignment.interval.ms',
      max: 'group.streams.max.assignment.interval.ms',
    }),
    getDefault: assignmentIntervalMs,
  },
  'initial.rebalance.delay.ms': readBounded(config, 'group.streams.initial.rebalance.delay.ms'),
  'num.standby.replicas': readBounded(config, 'group.streams.num.standby.replicas', {
    max: 'group.streams.max.standby.replicas',
  }),
  'task.offset.interval.ms': readBounded(config, 'group.streams.task.offset.interval.ms', {
    min: 'group.streams.min.task.offset.interval.ms',
  }),
  'acceptable.recovery.lag': readBounded(config, 'group.streams.acceptable.recovery.lag'),
})

/**
 * Kafka's defaults need three brokers. A cluster that was set up without a thought of share groups has them all the same, because
 * what is not given follows `__consumer_offsets`.
 */
function shareStateSettings(config: BrokerConfig): ShareStateSettings {
  const number = (name: string) => configNumber(config, name)
  const givenOr = (name: string, otherwise: number) => (config.given.has(name) ? number(name) : otherwise)
  const factor = givenOr('share.coordinator.state.topic.replication.factor', number('offsets.topic.replication.factor'))
  return {
    stateTopicPartitions: givenOr('share.coordinator.state.topic.num.partitions', number('offsets.topic.num.partitions')),
    stateTopicReplicationFactor: factor,
    stateTopicSegmentBytes: number('share.coordinator.state.topic.segment.bytes'),
    stateTopicInSyncReplicasMin: Math.min(factor, number('share.coordinator.state.topic.min.isr')),
    updatesPerSnapshot: number('share.coordinator.snapshot.update.records.per.snapshot'),
    pruneIntervalMs: number('share.coordinator.state.topic.prune.interval.ms'),
    writeTimeoutMs: number('share.coordinator.write.timeout.ms'),
  }
}

const migrationPolicies = ['disabled', 'upgrade', 'downgrade', 'bidirectional'] as const

function migrationPolicy(config: BrokerConfig): (typeof migrationPolicies)[number] {
  const given = (configValue(config, 'group.consumer.migration.policy') ?? '').toLowerCase()
  const policy = migrationPolicies.find(known => known === given)
  if (policy === undefined)
    throw wrongValue(
      'group.consumer.migration.policy',
      `group.consumer.migration.policy is none of ${migrationPolicies.join(', ')}: ${given}`,
    )
  return policy
}

/** Kafka's own assignors can also be given as class names. */
function assignors(config: BrokerConfig): readonly ServerAssignorName[] {
  const names = (configValue(config, 'group.consumer.assignors') ?? '')
    .split(',')
    .map(name => name.trim())
    .filter(name => name !== '')
  return names.map(given => {
    const known = assignorNames.find(
      name => name === given || given === `org.apache.kafka.coordinator.group.assignor.${classNames[name]}`,
    )
    if (known === undefined)
      throw wrongValue('group.consumer.assignors', `group.consumer.assignors knows ${assignorNames.join(', ')}, not ${given}`)
    return known
  })
}

const classNames: Readonly<Record<ServerAssignorName, string>> = { uniform: 'UniformAssignor', range: 'RangeAssignor' }
