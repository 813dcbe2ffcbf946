// Produces a single record that the user has typed: encodes it, checks it against the topic's schemas and usual format, and sends it.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import type { ProducerProperties } from '../../../broker-core/client/properties/producer-properties.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Produced } from '../../contract/views/records.ts'
import { badInput } from '../../base/failures.ts'
import { encodeTypedRecord } from './encode-record.ts'
import type { WriteCheck } from './write-check/write-check.ts'
import { createRecordFactory } from './record-factory.ts'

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
  const content = request.fillPlaceholders
    ? createRecordFactory(request, encoders)(createPlaceholderValues(nowMs))
    : encodeTypedRecord(request, encoders)
  const record = { ...content, topic, timestamp: request.timestampMs ?? nowMs }
  await expectPartition(client, request, options.signal)
  // Throws if the topic's schema has a rule, such as field encryption, that has not been applied to this record.
  await check.admit(content)
  // A record that is not in the topic's usual format, or may miss its key, is sent anyway, with a warning.
  const sending = await check.prepareSending(content, request)
  const warnings = sending.warnings.map(it => it.text)
  const addWarnings = (produced: Produced): Produced => (warnings.length > 0 ? { ...produced, warnings } : produced)
  const recordToSend = request.partition === null ? record : { ...record, partition: request.partition }
  const properties = {
    ...sending.properties,
    acks: request.acks,
    'compression.type': request.compression,
    'linger.ms': 0,
    'request.timeout.ms': timeoutMs,
    'delivery.timeout.ms': timeoutMs,
  }
  try {
    // By default the producer is idempotent if possible, so that a retry after a lost response does not duplicate the record.
    return addWarnings(await sendWith(client, properties, recordToSend))
  } catch (error) {
    const isIdempotenceRejected = error instanceof KafkaClientError && idempotenceErrors.has(error.code)
    if (!isIdempotenceRejected) throw error
    return addWarnings(await sendWith(client, { ...properties, 'enable.idempotence': false }, recordToSend))
  }
}

/** Throws if the topic or the chosen partition does not exist. */
export async function expectPartition(
  client: KafkaClient,
  { topic, partition }: Pick<ParsedOf<'records.produce'>, 'topic' | 'partition'>,
  signal: AbortSignal,
): Promise<void> {
  const { partitions } = await client.topic(topic, { signal })
  if (partition !== null && partition >= partitions.length)
    throw badInput(`there is no partition ${partition}`, `The topic has ${partitions.length} partitions.`)
}

/**
 * The typed text may be a template for generating many records. Its placeholders stand for the record's index, a line of an input file,
 * the time or a random value. A single record is the first of its series, and has no input file.
 */
const createPlaceholderValues = (nowMs: number) => ({ index: 0, line: '', nowMs, random: Math.random })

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
