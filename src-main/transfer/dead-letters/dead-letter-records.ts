// Reads dead-letter records, and finds their originals. The error headers of a dead-letter record name its origin: the topic,
// partition and offset of the original, which is the record that failed. `writer` is the framework that wrote those headers,
// such as Spring, Kafka Connect or a share group. The app refers to a dead-letter record by an id such as `2:1500:9f3a01c4`:
// partition, offset and checksum.
import { setImmediate } from 'node:timers/promises'
import { describeTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { isInternal } from '../../base/internal-topics.ts'
import { type DeadLetter, parseDeadLetter } from './error-headers.ts'
import type { AnswerBatch } from '../../../broker-core/client/reading/fetched-batch.ts'
import { comparePartitionOffsets, type PartitionOffset, TopicReader } from '../../records/reading/topic-reader.ts'
import { isDataRecord, recordsOfBatch } from '../../records/reading/batch-records.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { type RecordSelection, type ResolvedSelection, resolveSelection } from '../../records/search/record-selection.ts'

export interface DeadLetterReader {
  readonly client: KafkaClient
  readonly topic: string
  readonly signal: AbortSignal
}

const recordsAtOnce = 1_000
const fetchBytesMax = 262_144

/** Yields the records of batches in groups, excluding control records and aborted ones. */
export function* readDataRecords({ env }: KafkaClient, batches: readonly AnswerBatch[], from: number): Generator<LogRecord[]> {
  for (const batch of batches)
    for (const records of recordsOfBatch(batch, { compression: env.compression, from, atOnce: recordsAtOnce }))
      yield records.filter(({ control, transaction }) => control === null && transaction !== 'aborted')
}

/**
 * Resolves a selection of committed records in all partitions. With `isContiguous`, the option `newest` counts offsets instead
 * of records, so that nothing is read twice.
 */
export const selectCommitted = (source: DeadLetterReader, selection: Partial<RecordSelection> = {}): Promise<ResolvedSelection> =>
  resolveSelection(
    {
      topic: source.topic,
      partitions: null,
      isolation: 'read-committed',
      start: { kind: 'oldest' },
      untilMs: null,
      isContiguous: true,
      ...selection,
    },
    source,
  )

/** Returns a handler for fetched chunks that passes their records to `onRecords` in groups. */
export const createChunkHandler =
  (client: KafkaClient, onRecords: (partition: number, records: readonly LogRecord[]) => void | Promise<void>) =>
  async ({ partition, from, to, batches }: FetchedChunk): Promise<boolean> => {
    for (const records of readDataRecords(client, batches, from)) {
      await onRecords(
        partition,
        records.filter(({ offset }) => offset < to),
      )
      // Stack traces compress so well that one response could block the worker's event loop for seconds.
      await setImmediate()
    }
    return true
  }

/** Pairs each position with its record, or with undefined if that is gone, aborted or damaged. */
async function* findRecords<P extends PartitionOffset>(
  { client, topic, signal }: DeadLetterReader,
  positions: readonly P[],
): AsyncGenerator<readonly [P, LogRecord | undefined]> {
  const partitionCount = (await client.topic(topic, { signal })).partitions.length
  const inExistingPartitions = positions.filter(it => it.partition < partitionCount)
  const inMissingPartitions = positions.filter(it => it.partition >= partitionCount)
  const reader = new TopicReader(client, { topic, isolation: 'read-uncommitted' })
  const options = { bytesMax: fetchBytesMax, atOnce: recordsAtOnce, stopsAtLogEnd: true, signal }
  for await (const [position, record] of reader.recordsAt(inExistingPartitions, options)) {
    const isUsable = record !== undefined && isDataRecord(record) && record.transaction !== 'aborted'
    yield [position, isUsable ? record : undefined]
  }
  for (const position of inMissingPartitions.sort(comparePartitionOffsets)) yield [position, undefined]
}

export interface FoundDeadLetter extends DeadLetter {
  readonly id: string
  readonly record: LogRecord
}

const utf8 = new TextEncoder()

/**
 * The id includes a checksum of timestamp, content and origin, because an offset may hold a different record after a snapshot is restored.
 */
export function deadLetterId({ env }: KafkaClient, partition: number, record: LogRecord, { origin }: DeadLetter): string {
  const timeAndOrigin = utf8.encode(`${record.timestampMs} ${origin.topic} ${origin.partition} ${origin.offset}`)
  let checksum = env.crc32c(timeAndOrigin)
  if (record.key) checksum = env.crc32c(record.key, checksum)
  if (record.value) checksum = env.crc32c(record.value, checksum)
  const checksumHex = (checksum >>> 0).toString(16).padStart(8, '0')
  return `${partition}:${record.offset}:${checksumHex}`
}

/** Fetches the dead-letter records that still exist, in offset order within each partition. */
export async function* fetchDeadLetters(source: DeadLetterReader, ids: readonly string[]): AsyncGenerator<FoundDeadLetter> {
  const positions = [...new Set(ids)].map(id => {
    const [partition = 0, offset = 0] = id.split(':').map(Number)
    return { id, partition, offset }
  })
  for await (const [{ id, partition }, record] of findRecords(source, positions)) {
    const deadLetter = record && parseDeadLetter(record.headers)
    if (record && deadLetter && deadLetterId(source.client, partition, record, deadLetter) === id)
      yield { ...deadLetter, id, record }
  }
}

/** Internal topics of brokers, registries and Kafka Streams. An untrusted header must not cause them to be read or written. */
export const isSystemTopic = (topic: string): boolean =>
  isInternal({ name: topic, isInternal: false }) || /^(__|_confluent)|-(changelog|repartition)$/.test(topic)

/** A share group's dead-letter record lacks the original headers, and may lack the key and value too. A replay needs the original. */
export const isFromShareGroup = ({ writer }: DeadLetter): boolean => writer === 'Share group'

/** Whether the dead-letter record itself has a key or value to replay. */
export const hasOwnContent = (deadLetter: FoundDeadLetter): boolean =>
  !isFromShareGroup(deadLetter) || deadLetter.record.key !== null || deadLetter.record.value !== null

export const haveEqualBytes = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  one === null || other === null ? one === other : Buffer.compare(one, other) === 0

export const hasSameBytes = (one: LogRecord, other: LogRecord): boolean =>
  haveEqualBytes(one.key, other.key) && haveEqualBytes(one.value, other.value)

/** The clock skew that is tolerated between two machines. */
export const clockSkewMs = 60_000

/**
 * Whether the record at the origin's offset is the original. If the topic was recreated, the offset holds another record, which
 * is newer than the dead-letter record. Equal bytes cannot always be required, because Spring serializes the value again.
 */
function isOriginal(candidate: LogRecord, deadLetter: FoundDeadLetter): boolean {
  // A share group copies the key and value exactly, if it copies them at all.
  if (isFromShareGroup(deadLetter) && hasOwnContent(deadLetter)) return hasSameBytes(candidate, deadLetter.record)
  const isEarlier = candidate.timestampMs <= deadLetter.record.timestampMs + clockSkewMs
  return isEarlier || (hasOwnContent(deadLetter) && hasSameBytes(candidate, deadLetter.record))
}

/** Pairs dead-letter records that come from the same topic with their originals, or with undefined if the original is gone. */
export async function* withOriginals(
  { client, signal }: Omit<DeadLetterReader, 'topic'>,
  deadLetters: readonly FoundDeadLetter[],
): AsyncGenerator<readonly [FoundDeadLetter, LogRecord | undefined]> {
  const topic = deadLetters[0]?.origin.topic ?? null
  const [originTopic] = topic === null || isSystemTopic(topic) ? [] : await describeTopics(client, [topic], { signal })
  const positions: (PartitionOffset & { readonly deadLetter: FoundDeadLetter })[] = []
  for (const deadLetter of deadLetters) {
    const { partition, offset } = deadLetter.origin
    if (partition !== null && offset !== null && originTopic !== undefined) positions.push({ partition, offset, deadLetter })
    else yield [deadLetter, undefined]
  }
  if (originTopic === undefined) return
  for await (const [{ deadLetter }, candidate] of findRecords({ client, signal, topic: originTopic.name }, positions))
    yield [deadLetter, candidate !== undefined && isOriginal(candidate, deadLetter) ? candidate : undefined]
}
