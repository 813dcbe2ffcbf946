import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { kafkaSource } from './kafka-source.ts'

/** A small fetch is enough, because a broker returns the first batch whatever its size. */
const readBytes = 2_048
const readsMax = 5
/** Several transaction markers may precede the next record. */
const recordsMax = 64

interface PartitionPosition {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly endOffset: number
}

/** Returns the timestamp of the first record at or after an offset. Null if there is no record or timestamp, or after too many reads. */
export async function nextRecordTime(
  client: KafkaClient,
  position: PartitionPosition,
  signal: AbortSignal,
): Promise<number | null> {
  const time = await timeOfNextRecord(client, position, signal)
  return time === 'no record' ? null : time
}

/** Like `nextRecordTime`, but returns 'no record' if only transaction markers follow. */
export async function timeOfNextRecord(
  client: KafkaClient,
  position: PartitionPosition,
  signal: AbortSignal,
): Promise<number | null | 'no record'> {
  // `TopicReader` calls this function to resolve its start offsets, so this reads from the source beneath it.
  const source = kafkaSource(client, position.topic, 'read-uncommitted')
  let { offset } = position
  let isDamaged = false
  // A response may contain no records, if the broker throttles this client or if compaction left a gap.
  for (let reads = 0; reads < readsMax && offset < position.endOffset; reads += 1) {
    const { records, nextOffset } = await source.read(position.partition, offset, { bytesMax: readBytes, recordsMax, signal })
    const found = records.find(record => record.damage === undefined && record.control === null)
    if (found !== undefined) return found.timestampMs < 0 ? null : found.timestampMs
    isDamaged ||= records.some(record => record.damage !== undefined)
    offset = nextOffset
  }
  return offset >= position.endOffset && !isDamaged ? 'no record' : null
}
