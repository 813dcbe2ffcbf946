// The target topic of a copy between topics: finds it, or creates it like the source.
import { type ConfigValue, describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics, describeTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type CompressionName, compressionNames } from '../../../broker-core/kafka/env/codec.ts'
import { toClientError } from '../../base/failures.ts'
import {
  hasCleanupPolicy,
  readBatchLimit,
  readLimit,
  usesLogAppendTime,
} from '../../records/produce/write-check/target-limits.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { unlimitedRetention } from '../../local-cluster/keep-records.ts'
import { isPersistentLocalCluster } from '../keep-transferred.ts'
import type { CopyContext, CopyRequest } from './copy-context.ts'

type Settings = Readonly<Record<string, string>>

export interface CopyTarget {
  /** If false, the other fields describe the topic that would be created. */
  readonly exists: boolean
  readonly id: string | null
  readonly partitionCount: number
  /** The effective configs. Null if the user isn't allowed to read them. */
  readonly settings: Settings | null
  /** The configs with which a missing topic is created. Null if the topic exists, or the source's cannot be read. */
  readonly inherited: Settings | null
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
      inherited: null,
    }
  }
  const { partitions } = await source.client.topic(request.topic, { signal })
  // On the new topic, a retention that is only the source's default would count as chosen, and the records would not be kept.
  const isLocal = await isPersistentLocalCluster(target.client)
  const isRead = ({ name, source }: ConfigValue) => !isLocal || name !== 'retention.ms' || source === 'topic'
  const sourceSettings = await readSettings(source.client, request.topic, signal, isRead)
  const inherited =
    sourceSettings && Object.fromEntries(Object.entries(sourceSettings).filter(([name]) => inheritedSettings.includes(name)))
  const newTarget = { exists: false, id: null, partitionCount: partitions.length, settings: inherited, inherited }
  return isLocal && shiftsTimestamps(request) ? withRetention(newTarget, unlimitedRetention.value) : newTarget
}

export function withRetention(newTarget: CopyTarget, retentionMs: string): CopyTarget {
  const config = { 'retention.ms': retentionMs }
  return { ...newTarget, settings: { ...newTarget.settings, ...config }, inherited: { ...newTarget.inherited, ...config } }
}

/** Throws if the target cluster would not create the topic. Otherwise adds the configs that the topic would get from that cluster. */
export async function validateNewTarget(context: CopyContext, newTarget: CopyTarget): Promise<CopyTarget> {
  return { ...newTarget, settings: (await requestCreation(context, newTarget, { validateOnly: true })) ?? newTarget.settings }
}

async function requestCreation(
  { target, request, signal }: CopyContext,
  { partitionCount, inherited }: CopyTarget,
  { validateOnly }: { readonly validateOnly: boolean },
): Promise<Settings | null> {
  const { topic } = request.to
  const topics = [{ name: topic, partitions: partitionCount, configs: inherited ?? {} }]
  const [created] = await createTopics(target.client, topics, { signal, validateOnly })
  if (created !== undefined && created.error !== 'NONE')
    throw toClientError(created.error, created.message, { api: 'CreateTopics', topic })
  return created?.configs ?? null
}

export async function readSettings(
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
export async function createTarget(context: CopyContext, newTarget: CopyTarget): Promise<CopyTarget> {
  const { target, request, signal } = context
  const { topic } = request.to
  await requestCreation(context, newTarget, { validateOnly: false })
  return await target.client.retry(
    async () => {
      const found = await findTarget(context)
      if (!found.exists) throw new KafkaClientError('LEADER_NOT_AVAILABLE', { topic })
      return found
    },
    { signal },
  )
}

/** Whether the target's retention could delete a copied record at once. */
export const hasExpiry = ({ settings }: CopyTarget, { keepTimestamp }: CopyRequest): boolean =>
  keepTimestamp &&
  !usesLogAppendTime(settings) &&
  hasCleanupPolicy(settings, 'delete') &&
  Number.isFinite(readLimit(settings, 'retention.ms'))

/** Whether the target's brokers could reject a record that the source's have accepted. */
export function isStricterThanSource(target: Settings | null, source: Settings | null, { keepTimestamp }: CopyRequest): boolean {
  if (readBatchLimit(target) < readBatchLimit(source)) return true
  if (hasCleanupPolicy(target, 'compact') && !hasCleanupPolicy(source, 'compact')) return true
  if (!keepTimestamp || usesLogAppendTime(target)) return false
  // The records have aged since the source accepted them, so its own limit proves nothing.
  const ageLimits = ['message.timestamp.before.max.ms', 'message.timestamp.difference.max.ms']
  const futureLimit = 'message.timestamp.after.max.ms'
  return (
    readLimit(target, futureLimit) < readLimit(source, futureLimit) ||
    ageLimits.some(name => readLimit(target, name) < Date.now())
  )
}

export const codecOf = (record: LogRecord | undefined): CompressionName =>
  compressionNames.find(name => name === record?.batch?.compression) ?? 'none'
