import { zeroUuid } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { throwOnError } from '../../../broker-core/client/client-error.ts'
import type { Destination, KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { initProducerId } from '../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { batchOf, text } from './broker-requests.ts'

/** A producer that writes to partitions without adding them to its transaction first. */
export interface UnannouncedProducer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

/** With `isKnown`, its coordinator knows the transactional id; otherwise the producer id was given out without one. */
export async function createUnannouncedProducer(
  client: KafkaClient,
  transactionalId: string,
  isKnown = true,
): Promise<UnannouncedProducer> {
  const to: Destination = isKnown ? { to: 'coordinator', of: 'transaction', key: transactionalId } : { to: 'any' }
  const body = {
    ...initProducerId.request.zero,
    transactionalId: isKnown ? transactionalId : null,
    transactionTimeoutMs: 60_000,
  }
  return await client.retry(async () => {
    const { errorCode, producerEpoch, producerId } = await client.send(initProducerId, body, to, { versionMax: 4 })
    throwOnError(errorCode, { api: initProducerId.name })
    return { transactionalId, producerEpoch, producerId }
  })
}

/**
 * Writes a transactional batch to a partition that was never added, as clients older than KIP-890 can. Returns the broker's error
 * name.
 */
export async function writeUnannounced(
  client: KafkaClient,
  at: TopicPartition,
  { transactionalId, ...producer }: UnannouncedProducer,
  value: string,
  writtenAtMs = Date.now(),
): Promise<string> {
  const records = [{ timestampMs: writtenAtMs, key: null, value: text(value) }]
  const bytes = batchOf([], { ...producer, records, baseSequence: 0, transactional: true })
  const partitionData = [{ index: at.partition, records: { chunks: [bytes], sizeBytes: bytes.length } }]
  const body = {
    transactionalId,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: at.topic, topicId: zeroUuid, partitionData }],
  }
  const { responses } = await client.send(produce, body, { to: 'leader', ...at }, { versionMax: 10 })
  return errorName(responses[0]?.partitionResponses[0]?.errorCode ?? -1)
}

/** An open transaction of a correct producer, with one record. */
export async function openTransaction(client: KafkaClient, at: TopicPartition, value: string, transactionalId: string) {
  const producer = new KafkaProducer({ 'transactional.id': transactionalId, 'linger.ms': 0 }, client)
  producer.beginTransaction()
  await producer.send({ ...at, key: null, value: text(value) })
  return producer
}

/** The last stable offset and the high watermark. */
export async function fetchEndOffsets(
  client: KafkaClient,
  at: TopicPartition,
): Promise<{ readonly stable: number; readonly end: number }> {
  const [stable] = await listOffsets(client, [{ ...at, at: 'latest' }], { isolation: 'read_committed' })
  const [end] = await listOffsets(client, [{ ...at, at: 'latest' }], { isolation: 'read_uncommitted' })
  return { stable: stable?.offset ?? -1, end: end?.offset ?? -1 }
}
