import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { listTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords, recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { checksumOf, recordChecksum } from '../../../broker-core/traffic/journal/journal.ts'
import type { FieldReader, RecordFields } from './record-fields.ts'
import { recordsMax } from './scenario.ts'

export interface LoggedRecord {
  readonly offset: number
  readonly checksum: number
  /** The checksum of its key alone; null without one. */
  readonly key: number | null
  /** `visible` to read_committed consumers. A `marker` ends a transaction. */
  readonly state: 'visible' | 'open' | 'aborted' | 'marker'
  /** Decoded only if outputs are linked to inputs by something other than a unique key. */
  readonly fields?: RecordFields | undefined
}

/** The records that a partition has received since the run began. */
export interface Log extends TopicPartition {
  readonly replicas: readonly number[]
  readonly from: number
  readonly end: number
  readonly records: readonly LoggedRecord[]
}

/** By `partitionName`. */
export type Offsets = ReadonlyMap<string, number>

/** Excludes the internal topics of Kafka and the schema registry. */
export async function allPartitions(client: KafkaClient) {
  const topics = (await listTopics(client)).filter(({ name }) => !name.startsWith('_'))
  return topics.flatMap(({ name, partitions }) => partitions.map(it => ({ ...it, topic: name })))
}

/** Omits partitions whose leader does not respond. */
export async function endsOf(client: KafkaClient, partitions: readonly TopicPartition[], timeoutMs: number): Promise<Offsets> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at: 'latest' as const }))
  const results = (await listOffsets(client, queries, { timeoutMs })).filter(it => it.error === 'NONE')
  return new Map(results.map(it => [partitionName(it.topic, it.partition), it.offset]))
}

export async function allEnds(client: KafkaClient): Promise<Offsets> {
  const partitions = await allPartitions(client)
  const ends = await endsOf(client, partitions, 30_000)
  const silent = partitions.map(it => partitionName(it.topic, it.partition)).find(name => !ends.has(name))
  if (silent !== undefined) throw new Error(`${silent} has no leader that responds`)
  return ends
}

/** Reads all partitions from `starts` to their current end. Throws if that is more than a run may produce. */
export async function readLogs(client: KafkaClient, starts: Offsets, readers: ReadonlyMap<string, FieldReader>): Promise<Log[]> {
  const logs: Log[] = []
  let room = 2 * recordsMax
  for (const { topic, partition, replicas } of await allPartitions(client)) {
    const from = starts.get(partitionName(topic, partition)) ?? 0
    const log = await readLog(client, { topic, partition, replicas, from }, room, readers.get(topic))
    room -= log.records.length
    logs.push(log)
  }
  return logs
}

async function readLog(
  client: KafkaClient,
  log: Omit<Log, 'end' | 'records'>,
  room: number,
  readFields?: FieldReader,
): Promise<Log> {
  const { topic, partition } = log
  const records: LoggedRecord[] = []
  let end = Number.POSITIVE_INFINITY
  for (let offset = log.from; offset < end; ) {
    const fetched = await readPartition(client, { topic, partition, offset, isolation: 'read_uncommitted', bytesMax: 1_048_576 })
    end = fetched.nextOffset === offset ? Math.min(offset, fetched.endOffset) : Math.min(end, fetched.endOffset)
    for (const batch of fetched.batches) {
      if (isDamaged(batch)) throw new Error(`${partitionName(topic, partition)} is damaged at ${batch.firstOffset}`)
      for (const record of await readBatch(batch, client, readFields)) if (record.offset >= offset) records.push(record)
      if (records.length > room) throw new Error('the logs have more records than a scenario can compare')
    }
    offset = fetched.nextOffset
  }
  return { ...log, end, records }
}

const states = { none: 'visible', committed: 'visible', aborted: 'aborted', open: 'open', unknown: 'open' } as const

async function readBatch({ bytes, header, outcome }: FetchedBatch, { env }: KafkaClient, readFields?: FieldReader) {
  const state = batchIsControl(bytes, 0) ? 'marker' : states[outcome]
  const fields = state === 'marker' ? undefined : await readFields?.([...recordsOf(bytes, env.compression)])
  const records: LoggedRecord[] = []
  for (const cursor = openRecords(bytes, 0, env.compression); cursor.next(); ) {
    const key = cursor.key()
    const offset = header.baseOffset + cursor.offsetDelta
    records.push({
      offset,
      checksum: recordChecksum(cursor),
      key: key && checksumOf(key),
      state,
      fields: fields?.[records.length],
    })
  }
  return records
}
