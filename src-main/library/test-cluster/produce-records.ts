import { createTopics, describeTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { badInput, toClientError, notFound } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { RecordPosition } from '../../contract/views/test-cluster.ts'

type Request = ParsedOf<'testCluster.produce'>

/** Sizes are left to the limits of the topic. */
const producerProperties = {
  'linger.ms': 0,
  'max.request.size': 2 ** 26,
  'buffer.memory': 2 ** 27,
  'max.block.ms': 30_000,
  'request.timeout.ms': 15_000,
  'delivery.timeout.ms': 30_000,
}

/** Creates a missing topic if the cluster would do that for any producer. */
export async function produceRecords(client: KafkaClient, request: Request, autoCreates: boolean): Promise<RecordPosition[]> {
  const { topic } = request
  const records = request.records.map((record, index) => toProducerRecord(request, record, `records.${index}`))
  const count = await countPartitions(client, topic, autoCreates)
  const misplaced = request.records.find(({ partition = -1 }) => partition >= count)
  if (misplaced !== undefined)
    throw badInput(`${topic} has ${plural(count, 'partition')}, so there is no partition ${misplaced.partition}`)
  // A producer that outlived the call would carry its sequence numbers into the topics of the next test.
  const producer = new KafkaProducer(producerProperties, client, {}, { stopsAtFailure: true })
  try {
    const sent = await Promise.all(records.map(record => producer.send(record)))
    return sent.map(({ partition, offset }) => ({ partition, offset }))
  } finally {
    await producer.close()
  }
}

async function countPartitions(client: KafkaClient, topic: string, autoCreates: boolean): Promise<number> {
  const [metadata] = await describeTopics(client, [topic])
  if (metadata !== undefined) return metadata.partitions.length
  if (!autoCreates) throw notFound(`topic ${topic} does not exist, and auto.create.topics.enable is false`)
  const [created] = await createTopics(client, [{ name: topic }])
  if (created === undefined || created.error === 'TOPIC_ALREADY_EXISTS') return await countPartitions(client, topic, autoCreates)
  if (created.error !== 'NONE') throw toClientError(created.error, created.message ?? 'the topic could not be created', { topic })
  return created.partitions
}

function toProducerRecord({ topic, encoding }: Request, record: Request['records'][number], path: string) {
  const decode = (text: string | null, field: string): Buffer | null => {
    if (text === null) return null
    const bytes = Buffer.from(text, encoding)
    // Node skips invalid characters instead of failing.
    if (encoding === 'base64' && bytes.toString('base64') !== text)
      throw badInput(`${path}.${field}: not standard base64 with padding`)
    return bytes
  }
  return {
    topic,
    key: decode(record.key, 'key'),
    value: decode(record.value, 'value'),
    headers: record.headers.map(({ key, value }, index) => ({ key, value: decode(value, `headers.${index}.value`) })),
    ...(record.partition !== undefined && { partition: record.partition }),
    ...(record.timestampMs !== undefined && { timestamp: record.timestampMs }),
  }
}
