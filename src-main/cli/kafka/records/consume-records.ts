// What the CLI's consuming commands share: creating a consumer, polling it, and visiting the records in the polled batches. A command
// may stop in the middle of a batch, so each step reports how far it got. The group then commits only what has been processed.
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { Shareable } from '../../../../broker-core/client/client-source.ts'
import { KafkaConsumer } from '../../../../broker-core/client/consumer/consumer.ts'
import type { PolledBatches } from '../../../../broker-core/client/consumer/consumer-types.ts'
import type { IsolationLevel } from '../../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { ConsumerProperties } from '../../../../broker-core/client/properties/consumer-properties.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { Compression } from '../../../../broker-core/kafka/env/codec.ts'
import { batchIsControl, batchIsLogAppendTime } from '../../../../broker-core/kafka/records/batch-header.ts'
import { openRecords } from '../../../../broker-core/kafka/records/record-reader.ts'
import type { CommandIo } from '../../shell/io.ts'
import type { PrintedRecord } from './record-format.ts'

export const listPartitionsOfTopics = (client: KafkaClient, topics: readonly string[]): readonly TopicPartition[] =>
  topics.flatMap(topic => (client.cluster().topics.get(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })))

/** Returns a member of the group. A read-only connection cannot join, so it reads all partitions from the group's committed offsets. */
export function subscribeConsumer(
  client: KafkaClient,
  properties: Shareable<ConsumerProperties>,
  topics: readonly string[],
  io: CommandIo,
  onPartitionsAssigned?: () => void,
): KafkaConsumer {
  if (!client.settings.writeGuard.isReadOnly()) {
    const member = new KafkaConsumer(properties, client)
    member.subscribe(topics, onPartitionsAssigned && { onPartitionsAssigned })
    return member
  }
  io.printError(`The connection is read-only: reading without joining the group ${properties['group.id']} or committing offsets.`)
  const consumer = new KafkaConsumer({ ...properties, 'enable.auto.commit': false }, client)
  consumer.assign(listPartitionsOfTopics(client, topics))
  return consumer
}

/** Called for each record, with a reused object. Returns false after the last record that is needed. */
type VisitRecord = (record: PrintedRecord) => boolean

/** How far `walkRecords` got in the batches of one poll. */
export interface Walked {
  /** The offset of the first record that was not visited. */
  readonly nextOffset: number
  /** False if the visitor needs no more records. */
  readonly continues: boolean
}

/** Visits the records that a consumer sees: no control records and, with read_committed, no aborted ones. */
export function walkRecords(
  { topic, partition, batches, fromOffset }: PolledBatches,
  { compression, isolation }: { readonly compression: Compression; readonly isolation: IsolationLevel },
  visit: VisitRecord,
): Walked {
  let nextOffset = fromOffset
  for (const { bytes, header, lastOffset, outcome } of batches) {
    const isHidden = batchIsControl(bytes, 0) || (isolation === 'read_committed' && outcome === 'aborted')
    if (!isHidden) {
      const { baseOffset, baseTimestampMs, maxTimestampMs, leaderEpoch } = header
      const isAppendTime = batchIsLogAppendTime(bytes, 0)
      const cursor = openRecords(bytes, 0, compression)
      // One object serves all records of the batch. It reads key, value and headers at the cursor's current position.
      const record = {
        topic,
        partition,
        leaderEpoch,
        offset: 0,
        timestampType: isAppendTime ? ('LogAppendTime' as const) : ('CreateTime' as const),
        timestampMs: maxTimestampMs,
        cursor,
        get key() {
          return cursor.key()
        },
        get value() {
          return cursor.value()
        },
        headers: () => cursor.headers(),
      }
      while (cursor.next()) {
        record.offset = baseOffset + cursor.offsetDelta
        if (record.offset < fromOffset) continue
        if (!isAppendTime) record.timestampMs = baseTimestampMs + cursor.timestampDelta
        if (!visit(record)) return { nextOffset: record.offset + 1, continues: false }
      }
    }
    nextOffset = lastOffset + 1
  }
  return { nextOffset, continues: true }
}

/** Processes records and returns how far it got. If it rejects, reading ends. */
export type TakeRecords = (batches: PolledBatches) => Promise<Walked> | Walked

/**
 * Polls a subscribed or assigned consumer until the signal aborts or `processBatches` is done. Then closes the consumer. In a group,
 * that commits the offset after the last processed record of each partition.
 */
export async function pollUntilDone(
  consumer: KafkaConsumer,
  signal: AbortSignal,
  processBatches: TakeRecords,
  closeTimeoutMs?: number,
): Promise<void> {
  const wake = () => consumer.wakeup()
  signal.addEventListener('abort', wake, { once: true })
  try {
    while (!signal.aborted) {
      const polled = await consumer.pollBatches()
      if (polled === undefined) continue
      // After an abort or an exception, none of the polled records counts as processed.
      let progress: Walked = { nextOffset: polled.fromOffset, continues: false }
      try {
        if (!signal.aborted) progress = await processBatches(polled)
      } finally {
        // Polling has moved the position past all of these batches. If the loop ends here, seek back to the first unprocessed record
        // of their partition, so that closing does not commit too much.
        if (!progress.continues) consumer.seek(polled, progress.nextOffset)
      }
      if (!progress.continues) break
      // Yield, so that the next fetch requests are sent before more records are processed.
      await setImmediate()
    }
  } finally {
    signal.removeEventListener('abort', wake)
    await (closeTimeoutMs === undefined ? consumer.close() : closeWithin(consumer, closeTimeoutMs))
  }
}

/** If closing takes too long, the consumer is abandoned. It may then not have committed or left its group. */
async function closeWithin(consumer: KafkaConsumer, timeoutMs: number): Promise<void> {
  const isClosed = await Promise.race([consumer.close().then(() => true), setTimeout(timeoutMs, false, { ref: false })])
  if (!isClosed) await consumer.abandon()
}
