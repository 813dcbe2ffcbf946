import { createTopics, describeTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { badInput, toClientError, notFound } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { RecordPosition } from '../../contract/views/test-cluster.ts'

type Request = ParsedOf<'testCluster.produce'>

/** The size limits are generous, so that the topic's own limit decides whether a record is too large. */
const producerProperties = {
  'linger.ms': 0,
  'max.request.size': 2 ** 26,
  'buffer.memory': 2 ** 27,
  'max.block.ms': 30_000,
  'request.timeout.ms': 15_000,
  'delivery.timeout.ms': 30_000,
}

interface ProduceOptions {
  /** The cluster's auto.create.topics.enable. */
  readonly autoCreates: boolean
  /** Set if the request uses schemas. */
  readonly registry: HttpAddress | undefined
  /** Drops the records that have not been sent. Whoever aborts it must also close the client. */
  readonly signal: AbortSignal
}

/** Produces a test's records and returns their positions. */
export async function produceRecords(client: KafkaClient, request: Request, options: ProduceOptions): Promise<RecordPosition[]> {
  const { topic } = request
  const { registry, signal } = options
  const given = request.records.map((record, index) => toProducerRecord(request, record, `records.${index}`))
  const records =
    registry === undefined ? given : await (await import('./schema-codec.ts')).encodeRecords({ client, registry }, request, given)
  signal.throwIfAborted()
  const partitionCount = await countPartitions(client, topic, options)
  signal.throwIfAborted()
  const recordWithBadPartition = request.records.find(({ partition = -1 }) => partition >= partitionCount)
  if (recordWithBadPartition !== undefined)
    throw badInput(
      `${topic} has ${plural(partitionCount, 'partition')}, so there is no partition ${recordWithBadPartition.partition}`,
    )
  // A producer that outlived the call would carry its sequence numbers into the topics of the next test.
  const producer = new KafkaProducer(producerProperties, client, {}, { stopsAtFailure: true })
  const dropRecords = () => void producer.forceClose().catch(() => undefined)
  signal.addEventListener('abort', dropRecords)
  try {
    const sent = await Promise.all(records.map(record => producer.send(record)))
    return sent.map(({ partition, offset }) => ({ partition, offset }))
  } catch (error) {
    signal.throwIfAborted()
    throw error
  } finally {
    signal.removeEventListener('abort', dropRecords)
    await producer.close()
  }
}

/** Creates the topic first if it is missing and `autoCreates` is set. */
async function countPartitions(client: KafkaClient, topic: string, options: ProduceOptions): Promise<number> {
  const { autoCreates, signal } = options
  const [metadata] = await describeTopics(client, [topic], { signal })
  signal.throwIfAborted()
  if (metadata !== undefined) return metadata.partitions.length
  if (!autoCreates) throw notFound(`topic ${topic} does not exist, and auto.create.topics.enable is false`)
  const [created] = await createTopics(client, [{ name: topic }])
  if (created === undefined || created.error === 'TOPIC_ALREADY_EXISTS') return await countPartitions(client, topic, options)
  if (created.error !== 'NONE') throw toClientError(created.error, created.message ?? 'the topic could not be created', { topic })
  return created.partitions
}

/** `path` locates the record in the request, for error messages. */
function toProducerRecord({ topic, encoding }: Request, record: Request['records'][number], path: string) {
  const decode = (text: string | null, field: string): Buffer | null => {
    if (text === null) return null
    const bytes = Buffer.from(text, encoding)
    // Node skips invalid base64 characters instead of failing, so encode the bytes again and compare.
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
