// The target topic of a copy between topics: finds or creates it, and predicts which records it would reject.
import { type ConfigValue, describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics, describeTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type Compression, type CompressionName, compressionNames } from '../../../broker-core/kafka/env/codec.ts'
import { batchHeaderBytes } from '../../../broker-core/kafka/records/batch-header.ts'
import { toClientError } from '../../base/failures.ts'
import { formatBytes, formatDuration } from '../../shared/text/numbers.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import { isPersistentLocalCluster } from '../keep-transferred.ts'
import type { CopyContext, CopyRequest } from './copy-context.ts'

type Settings = Readonly<Record<string, string>>

export interface CopyTarget {
  /** If false, the other fields describe the topic that would be created. */
  readonly exists: boolean
  readonly id: string | null
  readonly partitionCount: number
  /** Null if the user isn't allowed to read them. */
  readonly settings: Settings | null
}

/**
 * The configs that decide which records a topic accepts and retains. Replication depends on the cluster, and `LogAppendTime` would
 * overwrite the timestamps, so neither is inherited.
 */
const inheritedSettings = ['cleanup.policy', 'retention.ms', 'retention.bytes', 'max.message.bytes', 'delete.retention.ms']

/** Whether masking (anonymizing the records) moves their timestamps into the past, by up to three years. */
export const shiftsTimestamps = ({ masking, keepTimestamp }: CopyRequest): boolean => masking?.times === 'shift' && keepTimestamp

/** Describes the target topic. If it does not exist yet, it would get the partition count and some configs of the source topic. */
export async function findTarget({ source, target, request, signal }: CopyContext): Promise<CopyTarget> {
  const { topic } = request.to
  if ((await describeTopics(target.client, [topic], { signal })).length > 0) {
    const { topicId, partitions } = await target.client.topic(topic, { signal })
    return {
      exists: true,
      id: topicId,
      partitionCount: partitions.length,
      settings: await readSettings(target.client, topic, signal),
    }
  }
  const { partitions } = await source.client.topic(request.topic, { signal })
  // On the new topic, a retention that is only the source's default would count as chosen, and the records would not be kept.
  const omitsDefaultRetention = await isPersistentLocalCluster(target.client)
  const isRead = ({ name, source }: ConfigValue) => !omitsDefaultRetention || name !== 'retention.ms' || source === 'topic'
  const sourceSettings = await readSettings(source.client, request.topic, signal, isRead)
  const settings =
    sourceSettings && Object.fromEntries(Object.entries(sourceSettings).filter(([name]) => inheritedSettings.includes(name)))
  // Retention would delete records with such old timestamps right away, so turn it off.
  if (settings !== null && shiftsTimestamps(request)) settings['retention.ms'] = '-1'
  return { exists: false, id: null, partitionCount: partitions.length, settings }
}

async function readSettings(
  client: KafkaClient,
  topic: string,
  signal: AbortSignal,
  isRead: (config: ConfigValue) => boolean = () => true,
): Promise<Settings | null> {
  try {
    const configs = await describeTopicConfigs(client, topic, { signal })
    return Object.fromEntries(configs.filter(isRead).flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
  } catch (error) {
    if (error instanceof KafkaClientError && ['TOPIC_AUTHORIZATION_FAILED', 'UNSUPPORTED_VERSION'].includes(error.code))
      return null
    throw error
  }
}

/** Creates the target topic, and waits until it appears in the metadata. */
export async function createTarget(context: CopyContext, { partitionCount, settings }: CopyTarget): Promise<CopyTarget> {
  const { target, request, signal } = context
  const { topic } = request.to
  const [created] = await createTopics(target.client, [{ name: topic, partitions: partitionCount, configs: settings ?? {} }], {
    signal,
  })
  if (created !== undefined && created.error !== 'NONE')
    throw toClientError(created.error, created.message, { api: 'CreateTopics', topic })
  return await target.client.retry(
    async () => {
      const found = await findTarget(context)
      if (!found.exists) throw new KafkaClientError('LEADER_NOT_AVAILABLE', { topic })
      return found
    },
    { signal },
  )
}

/** Returns a numeric config, or Infinity if it is unlimited or unknown. */
export function limitOf({ settings }: CopyTarget, name: string): number {
  const limit = Number(settings?.[name] ?? -1)
  return limit >= 0 ? limit : Number.POSITIVE_INFINITY
}

export const hasPolicy = ({ settings }: CopyTarget, policy: 'compact' | 'delete'): boolean =>
  settings?.['cleanup.policy']?.includes(policy) === true

export const usesLogAppendTime = ({ settings }: CopyTarget): boolean => settings?.['message.timestamp.type'] === 'LogAppendTime'

export const codecOf = (record: LogRecord | undefined): CompressionName =>
  compressionNames.find(name => name === record?.batch?.compression) ?? 'none'

interface SendOptions {
  readonly keepTimestamp: boolean
  readonly nowMs: number
  readonly codec: CompressionName
  readonly compression: Compression
}

/** Returns a function that explains why the target would reject a record. The reason completes "left out because …". */
export function createTargetCheck(target: CopyTarget, options: SendOptions): (record: LogRecord) => string | undefined {
  const bytesMax = limitOf(target, 'max.message.bytes')
  const findTimestampLimitMs = (side: 'before' | 'after') =>
    Math.min(limitOf(target, `message.timestamp.${side}.max.ms`), limitOf(target, 'message.timestamp.difference.max.ms'))
  const pastMsMax = findTimestampLimitMs('before')
  const futureMsMax = findTimestampLimitMs('after')
  const checksTimes = options.keepTimestamp && !usesLogAppendTime(target)
  const isCompacted = hasPolicy(target, 'compact')
  return record => {
    if (isCompacted && record.key === null) return 'the target is compacted and rejects records without a key'
    if (exceedsSize(record, bytesMax, options))
      return `the target rejects records over ${formatBytes(bytesMax)} (max.message.bytes)`
    if (!checksTimes || record.timestampMs < 0) return undefined
    if (options.nowMs - record.timestampMs > pastMsMax)
      return `the target rejects timestamps more than ${formatDuration(pastMsMax)} in the past (message.timestamp.before.max.ms)`
    if (record.timestampMs - options.nowMs > futureMsMax)
      return `the target rejects timestamps more than ${formatDuration(futureMsMax)} in the future (message.timestamp.after.max.ms)`
    return undefined
  }
}

/** The minimum size of a record apart from its key, value and headers. */
const recordOverheadMin = 7

/** Whether a batch with only this record would exceed `bytesMax`. Underestimates by a few bytes, so that the broker decides close cases. */
function exceedsSize(record: LogRecord, bytesMax: number, { codec, compression }: SendOptions): boolean {
  if (batchHeaderBytes + recordOverheadMin + sizeOf(record) <= bytesMax) return false
  if (codec === 'none') return true
  const parts = [record.key, record.value, ...record.headers.map(it => it.value)].filter(part => part !== null)
  return batchHeaderBytes + compression.compress(codec, Buffer.concat(parts)).length > bytesMax
}
