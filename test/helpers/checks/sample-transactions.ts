import { alterConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { text } from '../clients/broker-requests.ts'
import { eventually } from '../waiting/eventually.ts'
import { createUnannouncedProducer, writeUnannounced } from '../clients/unannounced-writes.ts'

/** The topics of the scene with their numbers of partitions. */
export const sampleTransactionTopics = { orders: 3, payments: 1, returns: 1, archive: 1 } as const
/** Longer ago than any transaction may last. */
const hangingForMs = 3_600_000

/**
 * Brings a cluster into a state with a transaction of each kind: `empty`, `committed`, `aborted`, `fenced`, `open`, and two that
 * hang. `forgetful` wrote to a partition without adding it, and nobody knows the id of the other producer (KIP-664).
 */
export async function openSampleTransactions(client: KafkaClient): Promise<{ close(): Promise<void> }> {
  const topics = Object.entries(sampleTransactionTopics).map(([name, partitions]) => ({ name, partitions, replicationFactor: 1 }))
  await createTopics(client, topics)
  const producer = (transactionalId: string, transactionTimeoutMs = 600_000) =>
    new KafkaProducer(
      { 'transactional.id': transactionalId, 'transaction.timeout.ms': transactionTimeoutMs, 'linger.ms': 0 },
      client,
    )
  const begun = async (id: string, ...partitions: readonly TopicPartition[]) => {
    const one = producer(id)
    one.beginTransaction()
    for (const at of partitions) await one.send({ ...at, key: null, value: text(`of ${id}`) })
    return one
  }
  const orders = (partition: number) => ({ topic: 'orders', partition })

  const committed = await begun('committed', orders(0), orders(1))
  await committed.commitTransaction()
  const aborted = await begun('aborted', orders(0))
  await aborted.abortTransaction()
  const fenced = await begun('fenced', orders(2))
  const open = await begun('open', orders(0), orders(1), { topic: 'payments', partition: 0 })
  await open.sendOffsetsToTransaction([{ ...orders(2), offset: 1 }], { groupId: 'billing' })
  for (const id of ['fenced', 'empty']) await createUnannouncedProducer(client, id)

  await allowUnannounced(client)
  await leaveHanging(client, 'returns', true)
  await leaveHanging(client, 'archive', false)
  return {
    async close() {
      await Promise.all([committed, aborted, fenced, open].map(it => it.close().catch(() => undefined)))
    },
  }
}

/** Brokers accept transactional records for partitions that were never added, as they did before Kafka 3.6. */
const allowUnannounced = (client: KafkaClient) =>
  alterConfigs(client, { type: 'broker', name: '' }, [
    { name: 'transaction.partition.verification.enable', operation: 'set', value: 'false' },
  ])

async function leaveHanging(client: KafkaClient, topic: string, isKnown: boolean): Promise<void> {
  const producer = await createUnannouncedProducer(client, 'forgetful', isKnown)
  const writtenAtMs = Date.now() - hangingForMs
  const write = () => writeUnannounced(client, { topic, partition: 0 }, producer, 'hangs', writtenAtMs)
  await eventually(async () => ((await write()) === 'NONE' ? true : undefined), 'brokers no longer verify partitions')
}
