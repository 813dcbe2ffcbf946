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
  const readNumber = (name: string) => configNumber(config, name)
  // Returns a getter for a property that can change at runtime. If the property is not set, the result is 0, not Kafka's default.
  const createLiveReader = (name: string) => () =>
    Number((layers === undefined ? config.given.get(name) : chosenValue(layers, name)) ?? 0)
  const readChosenOffsetsMinutes = createLiveReader('offsets.retention.minutes')
  const protocols = listItemsOf(configValue(config, 'group.coordinator.rebalance.protocols'))
  return {
    groups: {
      ...defaultGroupSettings,
      offsetsTopicPartitions: readNumber('offsets.topic.num.partitions'),
      offsetsTopicReplicationFactor: readNumber('offsets.topic.replication.factor'),
      offsetsTopicSegmentBytes: readNumber('offsets.topic.segment.bytes'),
      sessionTimeoutMsMin: readNumber('group.min.session.timeout.ms'),
      sessionTimeoutMsMax: readNumber('group.max.session.timeout.ms'),
      initialRebalanceDelayMs: readNumber('group.initial.rebalance.delay.ms'),
      groupSizeMax: readNumber('group.max.size'),
      offsetMetadataBytesMax: readNumber('offset.metadata.max.bytes'),
      offsetsRetentionMs: () => (readChosenOffsetsMinutes() || readNumber('offsets.retention.minutes')) * 60_000,
      offsetsRetentionCheckIntervalMs: readNumber('offsets.retention.check.interval.ms'),
      consumerSessionTimeoutMs: readNumber('group.consumer.session.timeout.ms'),
      consumerHeartbeatIntervalMs: readNumber('group.consumer.heartbeat.interval.ms'),
      consumerSessionTimeoutMsMin: readNumber('group.consumer.min.session.timeout.ms'),
      consumerSessionTimeoutMsMax: readNumber('group.consumer.max.session.timeout.ms'),
      consumerHeartbeatIntervalMsMin: readNumber('group.consumer.min.heartbeat.interval.ms'),
      consumerHeartbeatIntervalMsMax: readNumber('group.consumer.max.heartbeat.interval.ms'),
      consumerGroupSizeMax: readNumber('group.consumer.max.size'),
      consumerAssignors: readAssignors(config),
      consumerMigrationPolicy: readMigrationPolicy(config),
      consumerAssignmentIntervalMs: createLiveReader('group.consumer.assignment.interval.ms'),
      consumerAssignmentIntervalMsMin: readNumber('group.consumer.min.assignment.interval.ms'),
      consumerAssignmentIntervalMsMax: readNumber('group.consumer.max.assignment.interval.ms'),
      hasConsumerProtocol: protocols.includes('consumer'),
      shareGroupSizeMax: readNumber('group.share.max.size'),
      shareTimes: readShareTimes(config, createLiveReader('group.share.assignment.interval.ms')),
      hasStreamsProtocol: protocols.includes('streams'),
      streamsGroupSizeMax: readNumber('group.streams.max.size'),
      streamsRackAwareTags: listItemsOf(configValue(config, 'group.streams.rack.aware.assignment.tags')),
      streams: readStreamsSettings(config, createLiveReader('group.streams.assignment.interval.ms')),
      commitTimeoutMs: readNumber('offsets.commit.timeout.ms'),
    },
    transactions: {
      ...defaultTransactionSettings,
      stateTopicPartitions: readNumber('transaction.state.log.num.partitions'),
      stateTopicReplicationFactor: readNumber('transaction.state.log.replication.factor'),
      stateTopicSegmentBytes: readNumber('transaction.state.log.segment.bytes'),
      stateTopicInSyncReplicasMin: readNumber('transaction.state.log.min.isr'),
      timeoutMsMax: readNumber('transaction.max.timeout.ms'),
      transactionalIdExpirationMs: readNumber('transactional.id.expiration.ms'),
      timeoutCheckIntervalMs: readNumber('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
      expirationCheckIntervalMs: readNumber('transaction.remove.expired.transaction.cleanup.interval.ms'),
    },
    shareState: readShareStateSettings(config),
  }
}

/** Reads a setting that a group may override: the broker's default from `name`, and the allowed range from the properties in `limits`. */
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

const readShareTimes = (config: BrokerConfig, assignmentIntervalMs: () => number): GroupSettings['shareTimes'] => ({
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

const readStreamsSettings = (config: BrokerConfig, assignmentIntervalMs: () => number): GroupSettings['streams'] => ({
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
 * Unless they are set, the state topic's partition count and replication factor are those of `__consumer_offsets`. Kafka's defaults need
 * three brokers, so share groups would not work on a smaller cluster that was not configured for them.
 */
function readShareStateSettings(config: BrokerConfig): ShareStateSettings {
  const readNumber = (name: string) => configNumber(config, name)
  const readOr = (name: string, fallback: number) => (config.given.has(name) ? readNumber(name) : fallback)
  const replicationFactor = readOr(
    'share.coordinator.state.topic.replication.factor',
    readNumber('offsets.topic.replication.factor'),
  )
  return {
    stateTopicPartitions: readOr('share.coordinator.state.topic.num.partitions', readNumber('offsets.topic.num.partitions')),
    stateTopicReplicationFactor: replicationFactor,
    stateTopicSegmentBytes: readNumber('share.coordinator.state.topic.segment.bytes'),
    stateTopicInSyncReplicasMin: Math.min(replicationFactor, readNumber('share.coordinator.state.topic.min.isr')),
    updatesPerSnapshot: readNumber('share.coordinator.snapshot.update.records.per.snapshot'),
    pruneIntervalMs: readNumber('share.coordinator.state.topic.prune.interval.ms'),
    writeTimeoutMs: readNumber('share.coordinator.write.timeout.ms'),
  }
}

const migrationPolicies = ['disabled', 'upgrade', 'downgrade', 'bidirectional'] as const

function readMigrationPolicy(config: BrokerConfig): (typeof migrationPolicies)[number] {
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
function readAssignors(config: BrokerConfig): readonly ServerAssignorName[] {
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
