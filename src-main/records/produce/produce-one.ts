// Produces a single record that the user has typed: encodes it, checks it against the topic's schemas and usual format, and sends it.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { ProducerProperties } from '../../../broker-core/client/properties/producer-properties.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Produced } from '../../contract/views/records.ts'
import { badInput } from '../../base/failures.ts'
import { encodeTypedRecord, isEncodedByFormat, encodePart } from './encode-record.ts'
import type { WriteCheck } from './write-check/write-check.ts'
import { createRecordFactory } from './record-factory.ts'
import { partitionOfKey } from '../../../broker-core/client/producer/partitioners.ts'

const timeoutMs = 15_000

/** Sends one record and waits for the response. */
export async function produceOne(
  client: KafkaClient,
  request: Omit<ParsedOf<'records.produce'>, 'connection'>,
  options: { readonly nowMs: () => number; readonly signal: AbortSignal; readonly check: WriteCheck },
): Promise<Produced> {
  const { topic } = request
  const { check } = options
  const encoders = await check.loadEncoders(request)
  const nowMs = options.nowMs()
  // The typed text may be a template with placeholders, as used for generating many records. They are filled as for the first of those.
  const templateContext = { index: 0, line: '', nowMs, random: Math.random }
  const content = request.fillPlaceholders
    ? createRecordFactory(request, encoders)(templateContext)
    : encodeTypedRecord(request, encoders)
  const record = { ...content, topic, timestamp: request.timestampMs ?? nowMs }
  const { partitions } = await client.topic(topic, { signal: options.signal })
  if (request.partition !== null && request.partition >= partitions.length)
    throw badInput(`there is no partition ${request.partition}`, `The topic has ${partitions.length} partitions.`)
  // Throws if the record would skip a rule of its schema, such as field encryption. An unusual format only causes a warning.
  await check.admit(content)
  const warnings = (await check.findWarnings([content])).map(it => it.text)
  const warningsField = warnings.length > 0 && { warnings }
  const recordToSend = request.partition === null ? record : { ...record, partition: request.partition }
  const properties = {
    acks: request.acks,
    'compression.type': request.compression,
    'linger.ms': 0,
    'request.timeout.ms': timeoutMs,
    'delivery.timeout.ms': timeoutMs,
  }
  try {
    // Idempotent if possible, so that a retry after a lost response does not duplicate the record.
    return { ...(await sendWith(client, properties, recordToSend)), ...warningsField }
  } catch (error) {
    if (!(error instanceof KafkaClientError) || !idempotenceErrors.has(error.code)) throw error
    return { ...(await sendWith(client, { ...properties, 'enable.idempotence': false }, recordToSend)), ...warningsField }
  }
}

/** Before Kafka 2.8, idempotence requires an extra permission, and old message formats lack it. In both cases nothing was written. */
const idempotenceErrors: ReadonlySet<string> = new Set(['CLUSTER_AUTHORIZATION_FAILED', 'UNSUPPORTED_FOR_MESSAGE_FORMAT'])

async function sendWith(
  client: KafkaClient,
  properties: Omit<ProducerProperties, 'bootstrap.servers'>,
  record: Parameters<KafkaProducer['send']>[0],
): Promise<Produced> {
  const producer = new KafkaProducer(properties, client)
  try {
    // Requests the producer id in advance, so that this does not count towards the record's latency.
    await producer.ready()
    const startMs = performance.now()
    const { partition, offset, timestamp } = await producer.send(record)
    return { topic: record.topic, partition, offset, timestampMs: timestamp, latencyMs: performance.now() - startMs }
  } finally {
    await producer.close()
  }
}

/** Returns the partition that a key maps to. Returns null for a key that may be slow to encode, since this runs on every keystroke. */
export async function findKeyPartition(
  client: Pick<KafkaClient, 'topic'>,
  { topic, key }: Pick<ParsedOf<'records.partitionOfKey'>, 'topic' | 'key'>,
  signal: AbortSignal,
): Promise<number | null> {
  const mayBeSlow = isEncodedByFormat({ key, value: null, headers: [] })
  const bytes = mayBeSlow ? null : encodePart(key, 'key')
  if (bytes === null) return null
  const { partitions } = await client.topic(topic, { signal })
  return partitionOfKey(bytes, partitions.length)
}
