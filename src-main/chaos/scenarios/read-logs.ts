// Reads the records that a scenario run has added to the cluster's topics, so that they can be compared with what the clients sent.
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { listTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords, recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { checksumOf, recordChecksum } from '../../../broker-core/traffic/journal/journal.ts'
import type { ScenarioFieldReader } from './record-fields.ts'
import type { LoggedRecord, Offsets, TopicLog } from './verdicts/run-evidence.ts'
import { recordsMax } from './scenario.ts'
import { lookUpTopicOffsets } from '../../records/reading/offset-lookups.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import { toReadRange } from '../../records/search/record-selection.ts'

interface ListedPartition extends TopicPartition {
  readonly leaderId: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

interface LogSource {
  readonly client: KafkaClient
  readonly signal: AbortSignal
}

/** Excludes the internal topics of Kafka and the schema registry. */
export async function listUserPartitions(client: KafkaClient): Promise<ListedPartition[]> {
  const topics = (await listTopics(client)).filter(({ name }) => !name.startsWith('_'))
  return topics.flatMap(({ name, partitions }) => partitions.map(it => ({ ...it, topic: name })))
}

/** Omits partitions whose leader does not respond. */
export async function readEndOffsets(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  timeoutMs: number,
): Promise<Offsets> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at: 'latest' as const }))
  const results = (await listOffsets(client, queries, { timeoutMs })).filter(it => it.error === 'NONE')
  return new Map(results.map(it => [partitionName(it.topic, it.partition), it.offset]))
}

/** Throws if the leader of a partition does not respond. */
export async function readAllEndOffsets(client: KafkaClient): Promise<Offsets> {
  const partitions = await listUserPartitions(client)
  const timeoutMs = 30_000
  const endOffsets = await readEndOffsets(client, partitions, timeoutMs)
  const unreachablePartition = partitions.map(it => partitionName(it.topic, it.partition)).find(name => !endOffsets.has(name))
  if (unreachablePartition !== undefined) throw new Error(`${unreachablePartition} has no leader that responds`)
  return endOffsets
}

/**
 * Reads all partitions from `startOffsets` to their current end. Throws if a partition is unreadable or damaged, or if there is more than a
 * run may produce. Records that retention or compaction has deleted are no error here: later checks notice their missing offsets.
 * Most records are only represented by checksums. If `findFieldReader` returns a reader for a topic, its records also get their fields.
 */
export async function readLogs(
  source: LogSource,
  startOffsets: Offsets,
  findFieldReader: (topic: string) => ScenarioFieldReader | undefined,
): Promise<TopicLog[]> {
  const { client, signal } = source
  const logs: TopicLog[] = []
  // A run may have `recordsMax` input records, and as many output records.
  let recordsLeft = 2 * recordsMax
  for (const [topic, partitions] of groupedBy(await listUserPartitions(client), it => it.topic)) {
    const topicView = { topic, isolation: 'read-uncommitted' } as const
    const partitionNumbers = partitions.map(it => it.partition)
    const endOffsets = await lookUpTopicOffsets(source, topicView, partitionNumbers, 'latest')
    // The `records` of these logs start empty, and `onChunk` below fills them.
    const topicLogs = partitions.map(({ partition, replicas }, index) => {
      const from = startOffsets.get(partitionName(topic, partition)) ?? 0
      return { topic, partition, replicas, from, end: endOffsets[index] ?? 0, records: [] as LoggedRecord[] }
    })
    await new TopicReader(client, topicView).readRanges({
      ranges: topicLogs.map(({ partition, from, end }) => toReadRange({ partition, fromOffset: from, toOffset: end })),
      signal,
      async onChunk({ partition, from, to, batches }) {
        const recordsOfPartition = topicLogs.find(log => log.partition === partition)?.records ?? []
        for (const batch of batches) {
          if (isDamaged(batch)) throw new Error(`${partitionName(topic, partition)} is damaged at ${batch.firstOffset}`)
          const batchRecords = await readBatch(batch, client, findFieldReader(topic))
          // A batch is fetched whole, so it may begin before the chunk's range, or end after it.
          const recordsInRange = batchRecords.filter(it => it.offset >= from && it.offset < to)
          for (const record of recordsInRange) recordsOfPartition.push(record)
          recordsLeft -= recordsInRange.length
          if (recordsLeft < 0) throw new Error('the logs have more records than a scenario can compare')
        }
        // Continue with the next chunk.
        return true
      },
    })
    logs.push(...topicLogs)
  }
  return logs
}

/** Maps the outcome of a batch's transaction to the state of its records. `none` is a batch outside any transaction. */
const statesByOutcome = { none: 'visible', committed: 'visible', aborted: 'aborted', open: 'open', unknown: 'open' } as const

async function readBatch({ bytes, header, outcome }: FetchedBatch, { env }: KafkaClient, readFields?: ScenarioFieldReader) {
  // `bytes` holds only this batch.
  const batchPosition = 0
  const state = batchIsControl(bytes, batchPosition) ? 'marker' : statesByOutcome[outcome]
  const fieldsByRecord = state === 'marker' ? undefined : await readFields?.([...recordsOf(bytes, env.compression)])
  const records: LoggedRecord[] = []
  for (const cursor = openRecords(bytes, batchPosition, env.compression); cursor.next(); ) {
    const indexInBatch = records.length
    const key = cursor.key()
    const offset = header.baseOffset + cursor.offsetDelta
    records.push({
      offset,
      checksum: recordChecksum(cursor),
      key: key && checksumOf(key),
      state,
      fields: fieldsByRecord?.[indexInBatch],
    })
  }
  return records
}
