// Produces a single record that the user has typed: encodes it, checks it, and sends it.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { Produced } from '../../contract/views/records.ts'
import { recordParts } from '../../formats/decoders/schemas/schema-ids.ts'
import { encodeTypedRecord, type SerializedRecord } from './encode-record.ts'
import { CheckedProducer, type CheckedProducerProperties } from './write-check/checked-producer.ts'
import { openTypedGate, toCandidate } from './write-check/typed-record.ts'
import type { AdmittedRecord } from './write-check/write-gate.ts'
import type { WriteCheck } from './write-check/write-check.ts'
import { createRecordFactory } from './record-factory.ts'

type ProduceRequest = Omit<ParsedOf<'records.produce'>, 'connection'>

const timeoutMs = 15_000

/** Sends one record and waits for the response. */
export async function produceOne(
  client: KafkaClient,
  request: ProduceRequest,
  options: { readonly nowMs: () => number; readonly signal: AbortSignal; readonly check: WriteCheck },
): Promise<Produced> {
  const { check } = options
  const nowMs = options.nowMs()
  const content = await encodeRecord(check, request, nowMs).catch(async (error: unknown) => {
    throw await addLatestVersionHint(error, check, request, nowMs)
  })
  const gate = await openTypedGate(check, request)
  const record = await gate.admitOrThrow(toCandidate(content, request))
  options.signal.throwIfAborted()
  const properties = {
    acks: request.acks,
    'compression.type': request.compression,
    'linger.ms': 0,
    'request.timeout.ms': timeoutMs,
    'delivery.timeout.ms': timeoutMs,
  }
  const partitionerNote = gate.findPartitionerNote(request)
  const { validationNote } = gate
  const note = {
    ...(partitionerNote !== undefined && { partitionerNote }),
    ...(validationNote !== undefined && { validationNote }),
  }
  try {
    // By default the producer is idempotent if possible, so that a retry after a lost response does not duplicate the record.
    return { ...(await sendWith(client, properties, record)), ...note }
  } catch (error) {
    const isIdempotenceRejected = error instanceof KafkaClientError && idempotenceErrors.has(error.code)
    if (!isIdempotenceRejected) throw error
    return { ...(await sendWith(client, { ...properties, 'enable.idempotence': false }, record)), ...note }
  }
}

async function encodeRecord(check: WriteCheck, request: ProduceRequest, nowMs: number): Promise<SerializedRecord> {
  const encoders = await check.loadEncoders(request)
  return request.fillPlaceholders
    ? createRecordFactory(request, encoders)(createPlaceholderValues(nowMs))
    : encodeTypedRecord(request, encoders)
}

/** A resent record keeps the version of its schema, which lacks the fields that were added later. */
async function addLatestVersionHint(error: unknown, check: WriteCheck, request: ProduceRequest, nowMs: number): Promise<unknown> {
  if (!(error instanceof FailureError) || error.failure.code !== 'BAD_INPUT') return error
  for (const part of recordParts) {
    const typed = request[part]
    const subject = typed?.subject ?? typed?.envelope?.subject
    if (typed?.encoding !== 'registry' || subject === undefined) continue
    const message = typed.message ?? typed.envelope?.message
    const latest = { encoding: typed.encoding, text: typed.text, subject, message: message && { name: message.name } }
    try {
      const withLatest = { ...request, [part]: latest }
      await encodeRecord(check, withLatest, nowMs)
      const version = (await check.loadEncoders(withLatest)).registeredSchema(latest)?.registeredAs?.version
      const hint = `The ${part} fits version ${version} of ${subject}. Choose that as its schema version.`
      if (version !== undefined) return new FailureError({ ...error.failure, hint })
    } catch {
      // The original error says more than that of another version.
    }
  }
  return error
}

/**
 * The typed text may be a template for generating many records. Its placeholders stand for the record's index, a line of an input file,
 * the time or a random value. A single record is the first of its series, and has no input file.
 */
const createPlaceholderValues = (nowMs: number) => ({ index: 0, line: '', nowMs, random: Math.random })

/** Before Kafka 2.8, idempotence requires an extra permission, and old message formats lack it. In both cases nothing was written. */
const idempotenceErrors: ReadonlySet<string> = new Set(['CLUSTER_AUTHORIZATION_FAILED', 'UNSUPPORTED_FOR_MESSAGE_FORMAT'])

async function sendWith(client: KafkaClient, properties: CheckedProducerProperties, record: AdmittedRecord): Promise<Produced> {
  const producer = new CheckedProducer(properties, client)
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
