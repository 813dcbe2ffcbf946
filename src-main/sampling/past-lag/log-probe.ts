// The requests with which the past of a consumed topic is examined.
import { describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import { describeLogDirectories } from '../../../broker-core/client/admin/log-directories.ts'
import { listOffsets, type OffsetAnswer, type OffsetQuery } from '../../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { batchIsControl, batchIsTransactional } from '../../../broker-core/kafka/records/batch-header.ts'
import { plainReason, reasonOf } from '../../base/failures.ts'
import type { Time } from '../../base/scheduling/time.ts'
import { withSend } from '../../base/with-send.ts'
import type { ConnectionMonitor } from '../connection-monitor.ts'

/** With a `failure`, the offsets are -1. */
export interface LogBounds extends TopicPartition {
  readonly startOffset: number
  readonly endOffset: number
  readonly failure?: string | undefined
}

export interface TopicBounds {
  readonly topicId: string
  /** Empty if the topic does not exist. If its metadata cannot be read, partition 0 has the failure. */
  readonly partitions: readonly LogBounds[]
}

export interface TopicSettings {
  readonly isCompacted: boolean
  readonly hasLogAppendTime: boolean
  /** Absent if it is unlimited. */
  readonly retentionMs?: number
  /** `retention.bytes` is set, and the topic is large enough for it to apply, or its size is unknown. */
  readonly isAtSizeLimit?: boolean
}

export interface TimedOffset {
  readonly offset: number
  readonly timestampMs: number
}

/** Describes the batch that a Fetch request at some offset returns first. */
export interface BatchSummary {
  readonly baseOffset: number
  readonly baseTimestampMs: number
  readonly maxTimestampMs: number
  /** Compaction has removed the requested record, or others of its batch. */
  readonly hasGaps: boolean
  readonly isTransactional: boolean
  /** How many consecutive transaction markers start at the offset. */
  readonly markerCount: number
  /** When a `read_committed` consumer at the offset could read on, if the response has the transaction markers that tell. */
  readonly readableMs?: number | undefined
  readonly downloadedBytes: number
}

/** Failures are results. Only a cancellation throws. Lists are in the order of the arguments. */
export interface LogProbe extends Time {
  readBounds(topics: readonly string[], signal: AbortSignal): Promise<TopicBounds[]>
  readSettings(topics: readonly string[], signal: AbortSignal): Promise<(TopicSettings | undefined)[]>
  /** Null means that there is no record at or after that time. */
  findOffsets(
    queries: readonly (TopicPartition & { readonly timestampMs: number })[],
    signal: AbortSignal,
  ): Promise<(TimedOffset | null | { readonly failure: string })[]>
  readBatch(partition: TopicPartition, offset: number, signal: AbortSignal): Promise<BatchSummary | null>
}

/** A request can name each partition only once, and a connection has five requests in flight, so latency would be the limit. */
const connectionCount = 3
const retryMs = 1_500
/** Allows for a lookup in tiered storage, which first downloads an index. */
const silenceMaxMs = 10_000

export function createLogProbe({ polling, denials }: Pick<ConnectionMonitor, 'polling' | 'denials'>): LogProbe {
  let requestCount = 0
  const client = withSend(polling, (api, body, to, options) => {
    const connectionName = `past offsets ${requestCount++ % connectionCount}`
    return polling.send(api, body, to, { ...options, connectionName, timeoutMs: silenceMaxMs, waitsWhileReceiving: true })
  })

  async function lookUp(queries: readonly OffsetQuery[], signal: AbortSignal): Promise<(OffsetAnswer | { failure: string })[]> {
    try {
      const results = await listOffsets(client, queries, { signal, timeoutMs: retryMs })
      return results.map(it => (it.error === 'NONE' ? it : { failure: plainReason(it.error) }))
    } catch (error) {
      signal.throwIfAborted()
      const failed = { failure: reasonOf(error) }
      return queries.map(() => failed)
    }
  }

  async function listPartitions(topic: string, signal: AbortSignal): Promise<TopicBounds> {
    const unread = { topic, partition: 0, startOffset: -1, endOffset: -1 }
    try {
      const { topicId, partitions } = await denials.guard(`Metadata ${topic}`, () =>
        client.topic(topic, { signal, timeoutMs: silenceMaxMs, metadataMaxAgeMs: 1_000 }),
      )
      const explain = (leaderId: number) => (leaderId < 0 ? plainReason('LEADER_NOT_AVAILABLE') : undefined)
      return {
        topicId,
        partitions: partitions.map(it => ({ ...unread, partition: it.partition, failure: explain(it.leaderId) })),
      }
    } catch (error) {
      signal.throwIfAborted()
      const isDeleted = error instanceof KafkaClientError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION'
      return { topicId: '', partitions: isDeleted ? [] : [{ ...unread, failure: reasonOf(error) }] }
    }
  }

  /** Infinity if it is unknown. */
  async function measureLargestReplica(topic: string, signal: AbortSignal): Promise<number> {
    const describe = () => describeLogDirectories(client, { topics: [topic], withRemote: true, signal, timeoutMs: retryMs })
    const directories = await denials.guard('DescribeLogDirs', describe).catch(() => signal.throwIfAborted())
    const sizes = directories?.flatMap(it => it.replicas.map(replica => replica.sizeBytes)) ?? []
    return sizes.length === 0 ? Infinity : sizes.reduce((most, it) => Math.max(most, it))
  }

  return {
    clock: polling.env.clock,
    timers: polling.env.timers,
    async readBounds(names, signal) {
      const topics = await Promise.all(names.map(name => listPartitions(name, signal)))
      const online = topics.flatMap(it => it.partitions).filter(it => it.failure === undefined)
      const lookUpAll = async (at: 'earliest' | 'latest') => {
        const queries = online.map(({ topic, partition }) => ({ topic, partition, at }))
        return new Map((await lookUp(queries, signal)).map((result, index) => [online[index], result]))
      }
      const [starts, ends] = await Promise.all([lookUpAll('earliest'), lookUpAll('latest')])
      const addOffsets = (unread: LogBounds): LogBounds => {
        const start = starts.get(unread)
        const end = ends.get(unread)
        if (start === undefined || 'failure' in start) return { ...unread, ...start }
        if (end === undefined || 'failure' in end) return { ...unread, ...end }
        return { ...unread, startOffset: start.offset, endOffset: end.offset }
      }
      return topics.map(({ topicId, partitions }) => ({ topicId, partitions: partitions.map(addOffsets) }))
    },
    async readSettings(topics, signal) {
      const resources = topics.map(name => ({ type: 'topic' as const, name }))
      const options = {
        signal,
        timeoutMs: retryMs,
        names: ['cleanup.policy', 'message.timestamp.type', 'retention.ms', 'retention.bytes'],
      }
      const described = await describeConfigs(client, resources, options).catch(() => signal.throwIfAborted())
      const configs = new Map(described?.map(it => [it.resource.name, it.configs]))
      const toSettings = async (topic: string): Promise<TopicSettings | undefined> => {
        const [policy, timestampType, retentionMs, retentionBytes] = options.names.map(
          name => configs.get(topic)?.find(it => it.name === name)?.value,
        )
        if (!policy) return undefined
        const isLimit = (value: string | null | undefined) => policy.includes('delete') && Number(value ?? -1) >= 0
        return {
          isCompacted: policy.includes('compact'),
          hasLogAppendTime: timestampType === 'LogAppendTime',
          ...(isLimit(retentionMs) && { retentionMs: Number(retentionMs) }),
          isAtSizeLimit: isLimit(retentionBytes) && (await measureLargestReplica(topic, signal)) >= Number(retentionBytes) / 2,
        }
      }
      return await Promise.all(topics.map(toSettings))
    },
    async findOffsets(queries, signal) {
      const byTime = queries.map(({ topic, partition, timestampMs }) => ({ topic, partition, at: { timestampMs } }))
      return (await lookUp(byTime, signal)).map(it => ('offset' in it && it.offset < 0 ? null : it))
    },
    async readBatch({ topic, partition }, offset, signal) {
      // A broker returns the first batch whatever its size.
      const request = {
        topic,
        partition,
        offset,
        isolation: 'read_uncommitted',
        bytesMax: 4_096,
        timeoutMs: retryMs,
        signal,
      } as const
      const response = await denials
        .guard(`Fetch ${topic}`, () => readPartition(client, request))
        .catch(() => signal.throwIfAborted())
      if (response?.fromOffset !== offset || response.batches.some(isDamaged)) return null
      return summarizeBatch(response.batches as readonly FetchedBatch[], offset, response.bytes)
    },
  }
}

function summarizeBatch(batches: readonly FetchedBatch[], offset: number, downloadedBytes: number): BatchSummary | null {
  const [first] = batches
  if (first === undefined) return null
  const { baseOffset, baseTimestampMs, maxTimestampMs, recordCount, lastOffsetDelta } = first.header
  const recordsIndex = batches.findIndex(it => !batchIsControl(it.bytes, 0))
  return {
    baseOffset,
    baseTimestampMs,
    maxTimestampMs,
    hasGaps: baseOffset > offset || recordCount <= lastOffsetDelta,
    isTransactional: batches.some(it => batchIsTransactional(it.bytes, 0)),
    markerCount: recordsIndex === -1 ? batches.length : recordsIndex,
    readableMs: findReadableMs(batches, offset),
    downloadedBytes,
  }
}

/**
 * A marker has the broker's time. Every transaction up to the first committed record must have ended. That record must lie past the
 * offset, because some groups commit the last offset that they have consumed.
 */
function findReadableMs(batches: readonly FetchedBatch[], offset: number): number | undefined {
  let readableMs = 0
  for (const [index, { bytes, header, lastOffset }] of batches.entries()) {
    if (batchIsControl(bytes, 0) || !batchIsTransactional(bytes, 0)) continue
    const marker = batches.find(
      (it, at) => at > index && it.header.producerId === header.producerId && batchIsControl(it.bytes, 0),
    )
    if (marker === undefined) return undefined
    readableMs = Math.max(readableMs, marker.header.maxTimestampMs)
    if (marker.outcome === 'committed' && lastOffset > offset) return readableMs
  }
  return undefined
}
