import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { TopicReader } from './topic-reader.ts'
import { reasonOf } from '../../base/failures.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { isDataRecord } from './batch-records.ts'
import { mergeCursors, type MergedRecord } from './merge.ts'
import { backwardCursor, tolerantCursor } from './partition-cursor.ts'
import { resolveStart } from './start-offsets.ts'

/** In larger topics, only the first partitions are sampled. */
const partitionsMax = 64
/** The limit for each fetch. */
const readBytesMax = 262_144
/** Sampling stops once the records reach this total size. */
const bytesMax = 16_777_216

interface NewestOptions {
  readonly count: number
  readonly signal: AbortSignal
}

/** Samples the last records of a topic, newest first. Skips control records, damaged records and unreadable partitions. */
export const sampleNewestRecords = async (
  client: KafkaClient,
  topic: string,
  options: NewestOptions,
): Promise<readonly LogRecord[]> => (await sampleNewestByPartition(client, topic, options)).taken.map(({ record }) => record)

/** Samples the last records of a topic with their partitions, and reports which partitions couldn't be read. */
export async function sampleNewestByPartition(
  client: KafkaClient,
  topic: string,
  { count, signal }: NewestOptions,
): Promise<{ readonly taken: readonly MergedRecord[]; readonly missing: readonly string[] }> {
  const sampledPartitions = (await client.topic(topic, { signal })).partitions.slice(0, partitionsMax)
  const partitions = sampledPartitions.map((_it, partition) => partition)
  const isolation = 'read-uncommitted'
  const start = await resolveStart(client, { topic, partitions, isolation, start: { kind: 'newest' }, signal })
  const source = new TopicReader(client, { topic, isolation })
  // How many offsets to fetch from each partition at first: its share of the sample.
  const initialWindowSize = Math.ceil(count / start.partitions.length) + 1
  const missing: string[] = []
  const onReadError = (partition: number, error: unknown) => missing.push(`${topic}-${partition}: ${reasonOf(error)}`)
  // Each cursor reads one partition backward from its end. After an error it just ends, so that the others are still sampled.
  const cursors = start.partitions.map(({ partition, ...bounds }) => {
    const cursor = backwardCursor({ partition, source, include: isDataRecord, bounds }, bounds.endOffset, initialWindowSize)
    return tolerantCursor(cursor, onReadError)
  })
  const taken: MergedRecord[] = []
  let bytes = 0
  // `unseen` and `rowsBefore` let a paged view reserve rows for idle partitions. A sample reserves none, and is merged only by time.
  const limits = { count, read: { bytesMax: readBytesMax, signal }, unseen: new Set<never>(), rowsBefore: 0 }
  await mergeCursors(cursors, 'backward', limits, merged => {
    const { record } = merged
    taken.push(merged)
    bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
    const shouldContinue = bytes < bytesMax
    return shouldContinue
  })
  return { taken, missing }
}
