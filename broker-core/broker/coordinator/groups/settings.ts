/**
 * The broker configs of the group coordinator. Each comment names Kafka's properties for the fields below it. "With .min and .max" stands
 * for the two properties that limit a group's own value, such as group.consumer.min.session.timeout.ms.
 */
export interface GroupSettings {
  /** offsets.topic.num.partitions, offsets.topic.replication.factor, offsets.topic.segment.bytes */
  readonly offsetsTopicPartitions: number
  readonly offsetsTopicReplicationFactor: number
  readonly offsetsTopicSegmentBytes: number
  /** group.min.session.timeout.ms, group.max.session.timeout.ms */
  readonly sessionTimeoutMsMin: number
  readonly sessionTimeoutMsMax: number
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: number
  /** group.max.size */
  readonly groupSizeMax: number
  /** offset.metadata.max.bytes */
  readonly offsetMetadataBytesMax: number
  /** offsets.retention.minutes, offsets.retention.check.interval.ms */
  readonly offsetsRetentionMs: () => number
  readonly offsetsRetentionCheckIntervalMs: number
  /** offsets.commit.timeout.ms */
  readonly commitTimeoutMs: number
  /** group.consumer.session.timeout.ms with .min and .max; group.consumer.heartbeat.interval.ms with .min and .max */
  readonly consumerSessionTimeoutMs: number
  readonly consumerSessionTimeoutMsMin: number
  readonly consumerSessionTimeoutMsMax: number
  readonly consumerHeartbeatIntervalMs: number
  readonly consumerHeartbeatIntervalMsMin: number
  readonly consumerHeartbeatIntervalMsMax: number
  /** group.consumer.max.size */
  readonly consumerGroupSizeMax: number
  /** group.consumer.assignors: the first is the default. */
  readonly consumerAssignors: readonly string[]
  /** group.consumer.migration.policy */
  readonly consumerMigrationPolicy: 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional'
  /**
   * group.consumer.assignment.interval.ms with .min and .max. It is a function, because the config is dynamic. Our default is 0: with
   * Kafka's default of one second, a member that joins right after another would wait for its partitions until its next heartbeat.
   */
  readonly consumerAssignmentIntervalMs: () => number
  readonly consumerAssignmentIntervalMsMin: number
  readonly consumerAssignmentIntervalMsMax: number
  /** Whether group.coordinator.rebalance.protocols includes `consumer`. */
  readonly hasConsumerProtocol: boolean
  /** group.share.max.size */
  readonly shareGroupSizeMax: number
  /** group.share.<key> for each key, with .min and .max. The assignment interval is 0 by default, as for consumer groups. */
  readonly shareTimes: Readonly<Record<'session.timeout.ms' | 'heartbeat.interval.ms' | 'assignment.interval.ms', BoundedSetting>>
  /** Whether group.coordinator.rebalance.protocols includes `streams`. */
  readonly hasStreamsProtocol: boolean
  /** group.streams.max.size */
  readonly streamsGroupSizeMax: number
  /** group.streams.rack.aware.assignment.tags */
  readonly streamsRackAwareTags: readonly string[]
  /** group.streams.<key> for each key, with .min and .max. The assignment interval is 0 by default, as for consumer groups. */
  readonly streams: Readonly<Record<StreamsSettingName, BoundedSetting>>
}

type StreamsSettingName =
  | keyof GroupSettings['shareTimes']
  | 'initial.rebalance.delay.ms'
  | 'num.standby.replicas'
  | 'task.offset.interval.ms'
  | 'acceptable.recovery.lag'

/** A setting that a group may override: the broker's default, and the limits for the group's own value. */
export interface BoundedSetting {
  readonly getDefault: () => number
  readonly min: number
  readonly max: number
}

export const defaultGroupSettings: GroupSettings = {
  offsetsTopicPartitions: 50,
  offsetsTopicReplicationFactor: 3,
  offsetsTopicSegmentBytes: 104_857_600,
  sessionTimeoutMsMin: 6_000,
  sessionTimeoutMsMax: 1_800_000,
  initialRebalanceDelayMs: 3_000,
  groupSizeMax: 2_147_483_647,
  offsetMetadataBytesMax: 4_096,
  offsetsRetentionMs: () => 10_080 * 60_000,
  offsetsRetentionCheckIntervalMs: 600_000,
  commitTimeoutMs: 5_000,
  consumerSessionTimeoutMs: 45_000,
  consumerSessionTimeoutMsMin: 45_000,
  consumerSessionTimeoutMsMax: 60_000,
  consumerHeartbeatIntervalMs: 5_000,
  consumerHeartbeatIntervalMsMin: 5_000,
  consumerHeartbeatIntervalMsMax: 15_000,
  consumerGroupSizeMax: 2_147_483_647,
  consumerAssignors: ['uniform', 'range'],
  consumerMigrationPolicy: 'bidirectional',
  consumerAssignmentIntervalMs: () => 0,
  consumerAssignmentIntervalMsMin: 0,
  consumerAssignmentIntervalMsMax: 15_000,
  hasConsumerProtocol: true,
  shareGroupSizeMax: 200,
  shareTimes: {
    'session.timeout.ms': { getDefault: () => 45_000, min: 45_000, max: 60_000 },
    'heartbeat.interval.ms': { getDefault: () => 5_000, min: 5_000, max: 15_000 },
    'assignment.interval.ms': { getDefault: () => 0, min: 0, max: 15_000 },
  },
  hasStreamsProtocol: true,
  streamsGroupSizeMax: 2_147_483_647,
  streamsRackAwareTags: [],
  streams: {
    'session.timeout.ms': { getDefault: () => 45_000, min: 45_000, max: 60_000 },
    'heartbeat.interval.ms': { getDefault: () => 5_000, min: 5_000, max: 15_000 },
    'assignment.interval.ms': { getDefault: () => 0, min: 0, max: 15_000 },
    'initial.rebalance.delay.ms': { getDefault: () => 3_000, min: 0, max: Number.MAX_SAFE_INTEGER },
    'num.standby.replicas': { getDefault: () => 0, min: 0, max: 2 },
    'task.offset.interval.ms': { getDefault: () => 60_000, min: 15_000, max: Number.MAX_SAFE_INTEGER },
    'acceptable.recovery.lag': { getDefault: () => 10_000, min: 0, max: Number.MAX_SAFE_INTEGER },
  },
}

// Kafka has none of the following three limits. Exceeding one fails only that request.

/** The groups in one partition of the offsets topic. Creating another fails with COORDINATOR_NOT_AVAILABLE. */
export const groupsPerPartitionMax = 100_000
/** The members of a group, including pending ones, since each change takes time per member. More get GROUP_MAX_SIZE_REACHED. */
export const membersPerGroupMax = 2_000
/** The size of one member's protocols, since the whole group must fit into one record. More fails with INVALID_REQUEST. */
export const protocolBytesMax = 1_048_576

/**
 * How long a dynamic member that joined for the first time is kept while it waits for a response (Kafka's
 * NEW_MEMBER_JOIN_TIMEOUT_MS).
 */
export const newMemberJoinTimeoutMs = 300_000
