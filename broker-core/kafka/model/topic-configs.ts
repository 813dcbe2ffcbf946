// The table of Kafka's topic configs, followed by the functions that read one config of a topic as a text, number, boolean or list.
import { listItemsOf } from './config-value.ts'
import { localRetentionConfigs, remoteStorageConfigs } from './tiered-storage-configs.ts'

type ConfigType = 'boolean' | 'string' | 'int' | 'long' | 'double' | 'list'

export interface TopicConfigDefinition {
  readonly name: string
  readonly type: ConfigType
  /** As text, the form in which configurations are sent and stored. */
  readonly defaultValue: string
  /** The broker property that sets the cluster-wide default; null if there is none. */
  readonly brokerProperty: string | null
  readonly min?: number
  readonly max?: number
  readonly oneOf?: readonly string[]
  /** Set for a boolean that enables a feature which this broker lacks. Explains why `true` is rejected. */
  readonly unsupportedReason?: string
  readonly doc: string
  /** The config is accepted and shown, but has no effect in this broker (docs/reference/supported.md lists them). */
  readonly withoutEffect?: boolean
  /** Internal to Kafka, which lists it only for topics that set it. */
  readonly isHidden?: boolean
  /** Whether a list keeps repeated items. */
  readonly keepsDuplicates?: boolean
}

const longMax = '9223372036854775807'

/**
 * Every topic configuration: type, built-in default, limits, the broker property with the cluster's default, and a description
 * (DescribeConfigs v3). CreateTopics, IncrementalAlterConfigs and storage all check values with this table.
 */
export const topicConfigDefinitions: readonly TopicConfigDefinition[] = [
  {
    name: 'cleanup.policy',
    type: 'list',
    defaultValue: 'delete',
    brokerProperty: 'log.cleanup.policy',
    oneOf: ['compact', 'delete'],
    doc: 'What happens to old records: delete removes them by age or size, compact keeps the newest record of each key. Both can be combined; with neither, everything is kept.',
  },
  {
    name: 'compression.type',
    type: 'string',
    defaultValue: 'producer',
    brokerProperty: 'compression.type',
    oneOf: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
    doc: 'How batches are compressed on disk. With producer, they stay as the client sent them.',
  },
  {
    name: 'compression.gzip.level',
    type: 'int',
    defaultValue: '-1',
    brokerProperty: 'compression.gzip.level',
    min: -1,
    max: 9,
    doc: 'Compression level when compression.type is gzip: 1 to 9, or -1 for the default. Higher levels compress better, but take longer.',
  },
  {
    name: 'compression.lz4.level',
    type: 'int',
    defaultValue: '9',
    brokerProperty: 'compression.lz4.level',
    min: 1,
    max: 17,
    doc: 'Compression level when compression.type is lz4: 1 to 17. Higher levels compress better, but take longer.',
    withoutEffect: true,
  },
  {
    name: 'compression.zstd.level',
    type: 'int',
    defaultValue: '3',
    brokerProperty: 'compression.zstd.level',
    min: -131072,
    max: 22,
    doc: 'Compression level when compression.type is zstd: -131072 to 22. Higher levels compress better, but take longer.',
  },
  {
    name: 'delete.retention.ms',
    type: 'long',
    defaultValue: '86400000',
    brokerProperty: 'log.cleaner.delete.retention.ms',
    min: 0,
    doc: 'How long tombstones in a compacted topic remain readable after compaction first reaches them.',
  },
  {
    name: 'errors.deadletterqueue.group.enable',
    type: 'boolean',
    defaultValue: 'false',
    brokerProperty: null,
    doc: 'Whether share groups may use this topic as a dead letter queue.',
  },
  {
    name: 'file.delete.delay.ms',
    type: 'long',
    defaultValue: '60000',
    brokerProperty: 'log.segment.delete.delay.ms',
    min: 0,
    doc: 'How long a deleted file stays on disk, renamed to .deleted.',
  },
  {
    name: 'flush.messages',
    type: 'long',
    defaultValue: longMax,
    brokerProperty: 'log.flush.interval.messages',
    min: 1,
    doc: 'Forces data to disk after this many records. Usually replication protects the data, and the operating system decides when to write it.',
  },
  {
    name: 'flush.ms',
    type: 'long',
    defaultValue: longMax,
    brokerProperty: 'log.flush.interval.ms',
    min: 0,
    doc: 'Forces data to disk after this much time at the latest.',
  },
  {
    name: 'follower.replication.throttled.replicas',
    type: 'list',
    defaultValue: '',
    brokerProperty: null,
    keepsDuplicates: true,
    doc: 'Replicas whose fetching is limited by follower.replication.throttled.rate, as partition:broker, or * for all.',
  },
  {
    name: 'index.interval.bytes',
    type: 'int',
    defaultValue: '4096',
    brokerProperty: 'log.index.interval.bytes',
    min: 0,
    doc: 'Bytes of records between two entries of the offset index.',
  },
  {
    name: 'leader.replication.throttled.replicas',
    type: 'list',
    defaultValue: '',
    brokerProperty: null,
    keepsDuplicates: true,
    doc: 'Replicas whose serving is limited by leader.replication.throttled.rate, as partition:broker, or * for all.',
  },
  ...localRetentionConfigs,
  {
    name: 'max.compaction.lag.ms',
    type: 'long',
    defaultValue: longMax,
    brokerProperty: 'log.cleaner.max.compaction.lag.ms',
    min: 1,
    doc: 'The longest time that a record can wait before compaction considers it.',
  },
  {
    name: 'max.decompressed.message.bytes',
    type: 'int',
    defaultValue: '2147483639',
    brokerProperty: 'max.decompressed.message.bytes',
    min: 1,
    max: 2147483639,
    doc: 'The largest record that brokers accept in a compressed batch, measured without compression.',
  },
  {
    name: 'max.message.bytes',
    type: 'int',
    defaultValue: '1048588',
    brokerProperty: 'message.max.bytes',
    min: 0,
    doc: 'The largest batch that brokers accept, measured after compression.',
  },
  {
    name: 'message.timestamp.after.max.ms',
    type: 'long',
    defaultValue: '3600000',
    brokerProperty: 'log.message.timestamp.after.max.ms',
    min: 0,
    doc: 'How far in the future a record’s create time may be.',
  },
  {
    name: 'message.timestamp.before.max.ms',
    type: 'long',
    defaultValue: longMax,
    brokerProperty: 'log.message.timestamp.before.max.ms',
    min: 0,
    doc: 'How far in the past a record’s create time may be.',
  },
  {
    name: 'message.timestamp.type',
    type: 'string',
    defaultValue: 'CreateTime',
    brokerProperty: 'log.message.timestamp.type',
    oneOf: ['CreateTime', 'LogAppendTime'],
    doc: "Whether a record's timestamp is set by its producer, or by the broker when it is written.",
  },
  {
    name: 'min.cleanable.dirty.ratio',
    type: 'double',
    defaultValue: '0.5',
    brokerProperty: 'log.cleaner.min.cleanable.ratio',
    min: 0,
    max: 1,
    doc: 'A partition is compacted again once this share of it has not been compacted yet.',
  },
  {
    name: 'min.compaction.lag.ms',
    type: 'long',
    defaultValue: '0',
    brokerProperty: 'log.cleaner.min.compaction.lag.ms',
    min: 0,
    doc: 'The shortest time that a record is kept before compaction may remove it.',
  },
  {
    name: 'min.insync.replicas',
    type: 'int',
    defaultValue: '1',
    brokerProperty: 'min.insync.replicas',
    min: 1,
    doc: 'How many replicas must be in sync for writes with acks=all to succeed.',
  },
  {
    name: 'preallocate',
    type: 'boolean',
    defaultValue: 'false',
    brokerProperty: 'log.preallocate',
    doc: 'Whether disk space for a whole segment is reserved when the segment is created.',
    withoutEffect: true,
  },
  ...remoteStorageConfigs,
  {
    name: 'retention.bytes',
    type: 'long',
    defaultValue: '-1',
    brokerProperty: 'log.retention.bytes',
    doc: 'When a partition grows beyond this size, its oldest segments are deleted. -1 means no limit.',
  },
  {
    name: 'retention.ms',
    type: 'long',
    defaultValue: '604800000',
    brokerProperty: 'log.retention.ms',
    min: -1,
    doc: 'Segments older than this are deleted. -1 means no limit.',
  },
  {
    name: 'segment.bytes',
    type: 'int',
    defaultValue: '1073741824',
    brokerProperty: 'log.segment.bytes',
    min: 1048576,
    doc: 'The size at which a new segment file is started.',
  },
  {
    name: 'segment.index.bytes',
    type: 'int',
    defaultValue: '10485760',
    brokerProperty: 'log.index.size.max.bytes',
    min: 4,
    doc: 'The size of a segment’s offset index. When it is full, a new segment is started.',
  },
  {
    name: 'segment.jitter.ms',
    type: 'long',
    defaultValue: '0',
    brokerProperty: 'log.roll.jitter.ms',
    min: 0,
    doc: 'segment.ms is shortened by a random amount up to this, so that partitions do not all start new segments at once.',
  },
  {
    name: 'segment.ms',
    type: 'long',
    defaultValue: '604800000',
    brokerProperty: 'log.roll.ms',
    min: 1,
    doc: 'The age at which a new segment is started, even if the current one is not full.',
  },
  {
    name: 'unclean.leader.election.enable',
    type: 'boolean',
    defaultValue: 'false',
    brokerProperty: 'unclean.leader.election.enable',
    doc: 'Whether a replica that is not in sync may become leader if no other is available. Records can then be lost.',
  },
]

const hiddenConfigs: readonly TopicConfigDefinition[] = [
  {
    name: 'internal.segment.bytes',
    type: 'int',
    defaultValue: '',
    brokerProperty: null,
    isHidden: true,
    doc: 'Replaces segment.bytes, and may be below its minimum. For tests.',
  },
]

/** Returns the definitions to show for a topic: all public ones, and the hidden ones that it has set. */
export const listTopicConfigs = (configuredValues: ReadonlyMap<string, string>): readonly TopicConfigDefinition[] => [
  ...topicConfigDefinitions,
  ...hiddenConfigs.filter(({ name }) => configuredValues.has(name)),
]

const byName = new Map([...topicConfigDefinitions, ...hiddenConfigs].map(definition => [definition.name, definition]))

export const topicConfig = (name: string): TopicConfigDefinition | undefined => byName.get(name)

/** Returns a config's value from `values`, or else its built-in default. The values were already validated when they were set. */
export const topicConfigText = (values: Readonly<Record<string, string>>, name: string): string =>
  (values[name] ?? byName.get(name)?.defaultValue ?? '').trim()

/** Long.MAX_VALUE, which means "no limit", loses precision as a number. That is harmless, because it still exceeds any time or size. */
export const topicConfigNumber = (values: Readonly<Record<string, string>>, name: string): number =>
  Number(topicConfigText(values, name))

export const topicConfigBoolean = (values: Readonly<Record<string, string>>, name: string): boolean =>
  topicConfigText(values, name).toLowerCase() === 'true'

export const topicConfigList = (values: Readonly<Record<string, string>>, name: string): readonly string[] =>
  listItemsOf(topicConfigText(values, name))
