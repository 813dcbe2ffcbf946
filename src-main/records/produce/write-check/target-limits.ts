// Predicts from a topic's configs which records its brokers would reject, or delete at once.
import { type ConfigValue, describeConfigs, describeTopicConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { CompressionName } from '../../../../broker-core/kafka/env/codec.ts'
import { batchHeaderBytes } from '../../../../broker-core/kafka/records/batch-header.ts'
import { formatBytes, formatDuration } from '../../../shared/text/numbers.ts'
import type { SerializedRecord } from '../encode-record.ts'
import { Rejection } from './rejection.ts'

/** Null if they are unknown. */
export type TopicConfigs = Readonly<Record<string, string>> | null

/** Returns null if they cannot be read: a user who can produce may not be allowed to describe them. */
export async function readTopicConfigs(client: KafkaClient, topic: string): Promise<TopicConfigs> {
  const configs = await describeTopicConfigs(client, topic).catch(() => null)
  return configs && toTopicConfigs(configs)
}

const limitConfigs = [
  'cleanup.policy',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.difference.max.ms',
  'message.timestamp.type',
  'retention.ms',
  'segment.bytes',
]

/** Like `readTopicConfigs`, but reads only what `createLimitCheck` needs, and does not wait for a missing topic. */
export async function readLimitConfigs(client: KafkaClient, topic: string): Promise<TopicConfigs> {
  const options = { names: limitConfigs, synonyms: false }
  const [result] = await describeConfigs(client, [{ type: 'topic', name: topic }], options).catch(() => [])
  return result?.error === 'NONE' ? toTopicConfigs(result.configs) : null
}

const toTopicConfigs = (configs: readonly ConfigValue[]): TopicConfigs =>
  Object.fromEntries(configs.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))

/** Returns a numeric config, or Infinity if it is unlimited or unknown. */
export function readLimit(configs: TopicConfigs, name: string): number {
  const limit = Number(configs?.[name] ?? -1)
  return limit >= 0 ? limit : Number.POSITIVE_INFINITY
}

/** A batch must also fit into one log segment. */
export const readBatchLimit = (configs: TopicConfigs): number =>
  Math.min(readLimit(configs, 'max.message.bytes'), readLimit(configs, 'segment.bytes'))

export const hasCleanupPolicy = (configs: TopicConfigs, policy: 'compact' | 'delete'): boolean =>
  configs?.['cleanup.policy']?.includes(policy) === true

export const usesLogAppendTime = (configs: TopicConfigs): boolean => configs?.['message.timestamp.type'] === 'LogAppendTime'

interface LimitOptions {
  readonly client: Pick<KafkaClient, 'env'>
  readonly compression: CompressionName
  readonly keepsOldRecords: boolean
}

export type LimitCheck = (record: SerializedRecord, timestampMs: number | undefined) => Rejection | undefined

export function createLimitCheck(configs: TopicConfigs, options: LimitOptions): LimitCheck {
  if (configs === null) return () => undefined
  const bytesMax = readBatchLimit(configs)
  const sizeConfig = bytesMax < readLimit(configs, 'max.message.bytes') ? 'segment.bytes' : 'max.message.bytes'
  const isCompacted = hasCleanupPolicy(configs, 'compact')
  const checkTimestamp = createTimestampCheck(configs, options)
  return (record, timestampMs) => {
    if (isCompacted && record.key === null)
      return new Rejection('missing-key', 'the topic is compacted and rejects records without a key')
    if (exceedsSize(record, bytesMax, options))
      return new Rejection('too-large', `the topic rejects records over ${formatBytes(bytesMax)} (${sizeConfig})`, {
        hint: `Raise ${sizeConfig} on the topic.`,
      })
    return timestampMs === undefined ? undefined : checkTimestamp?.(timestampMs)
  }
}

function createTimestampCheck(configs: TopicConfigs, { client, keepsOldRecords }: LimitOptions) {
  if (usesLogAppendTime(configs)) return undefined
  // Ages are measured from one point in time, so that a record which passes a transfer's first pass passes the second one too.
  const openedAtMs = client.env.clock.nowMs()
  const differenceMsMax = readLimit(configs, 'message.timestamp.difference.max.ms')
  const pastMsMax = Math.min(readLimit(configs, 'message.timestamp.before.max.ms'), differenceMsMax)
  const futureMsMax = Math.min(readLimit(configs, 'message.timestamp.after.max.ms'), differenceMsMax)
  const deletesByAge = hasCleanupPolicy(configs, 'delete') && !keepsOldRecords
  const retentionMs = deletesByAge ? readLimit(configs, 'retention.ms') : Number.POSITIVE_INFINITY
  const rejectTimestamp = (limitMs: number, direction: string, config: string) =>
    new Rejection(
      'timestamp',
      `the topic rejects timestamps more than ${formatDuration(limitMs)} in the ${direction} (${config})`,
    )
  return (timestampMs: number): Rejection | undefined => {
    const ageMs = openedAtMs - timestampMs
    if (ageMs > pastMsMax) return rejectTimestamp(pastMsMax, 'past', 'message.timestamp.before.max.ms')
    if (-ageMs > futureMsMax && timestampMs - client.env.clock.nowMs() > futureMsMax)
      return rejectTimestamp(futureMsMax, 'future', 'message.timestamp.after.max.ms')
    if (ageMs <= retentionMs) return undefined
    const reason = `the topic deletes records that are older than ${formatDuration(retentionMs)} (retention.ms)`
    return new Rejection('retention', reason, { problem: `its timestamp is ${formatDuration(ageMs)} old, and ${reason}` })
  }
}

/** The minimum size of a record apart from its key, value and headers. */
const recordOverheadMin = 7

/** The size of a batch with only this record. Underestimates by a few bytes, so that the broker decides close cases. */
export function estimateBatchBytes({ key, value, headers }: SerializedRecord): number {
  let bytes = batchHeaderBytes + recordOverheadMin + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}

function exceedsSize(record: SerializedRecord, bytesMax: number, { client, compression }: LimitOptions): boolean {
  if (estimateBatchBytes(record) <= bytesMax) return false
  if (compression === 'none') return true
  const parts = [record.key, record.value, ...record.headers.map(it => it.value)].filter(part => part !== null)
  return batchHeaderBytes + client.env.compression.compress(compression, Buffer.concat(parts)).length > bytesMax
}
