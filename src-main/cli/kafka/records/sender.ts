// Helpers for the commands that produce records: rate limiting, backpressure, and automatic topic creation.
import { createTopics } from '../../../../broker-core/client/admin/topics.ts'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import type { DeliveryCallback, ProducerRecord } from '../../../../broker-core/client/producer/producer-types.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'

/**
 * Limits sending to `perSecond` records; -1 means no limit. The returned function takes the number of records sent so far. It returns a
 * promise to wait for if sending is ahead of schedule, and otherwise undefined.
 */
export function pacer(perSecond: number): (sentCount: number, signal: AbortSignal) => Promise<void> | undefined {
  const startedAtMs = performance.now()
  return (sentCount, signal) => {
    if (perSecond <= 0) return undefined
    const aheadMs = (sentCount * 1_000) / perSecond - (performance.now() - startedAtMs)
    // Pauses below 2 ms are skipped, because timers are not that precise.
    if (aheadMs < 2 || signal.aborted) return undefined
    return new Promise(resolve => {
      const done = () => {
        clearTimeout(timer)
        signal.removeEventListener('abort', done)
        resolve()
      }
      const timer = setTimeout(done, aheadMs)
      signal.addEventListener('abort', done)
    })
  }
}

/** The limits for records in flight, by count and by size. When one is reached, the next record waits until both are below half. */
const inFlightMax = 20_000
const inFlightBytesMax = 16 * 1024 * 1024

type BytesToSend = ProducerRecord<Uint8Array, Uint8Array>

/** Sends a record in the background, in order. If too many are in flight, returns a promise to await before sending the next one. */
export type SendRecord = (record: BytesToSend, done: DeliveryCallback) => Promise<void> | undefined

export function boundedSend(producer: KafkaProducer): SendRecord {
  let inFlightCount = 0
  let inFlightBytes = 0
  let resumeSender: (() => void) | undefined
  return (record, done) => {
    const bytes = (record.key?.length ?? 0) + (record.value?.length ?? 0)
    inFlightCount++
    inFlightBytes += bytes
    producer.send(record, (error, metadata) => {
      inFlightCount--
      inFlightBytes -= bytes
      done(error, metadata)
      if (inFlightCount < inFlightMax / 2 && inFlightBytes < inFlightBytesMax / 2) resumeSender?.()
    })
    if (inFlightCount < inFlightMax && inFlightBytes < inFlightBytesMax) return undefined
    return new Promise<void>(resolve => (resumeSender = resolve))
  }
}

/** Creates a missing topic, if the brokers do that for producers (`auto.create.topics.enable`). Throws if it stays missing. */
export async function ensureTopic(client: KafkaClient, name: string): Promise<void> {
  if (client.cluster().topics.get(name)?.error === 'NONE') return
  // A Metadata request triggers the creation. It has the flag `allowAutoTopicCreation` since version 4.
  const body = { ...metadata.request.zero, topics: [{ topicId: zeroUuid, name }], allowAutoTopicCreation: true }
  const { topics } = await client.send(metadata, body, { to: 'any' }, { versionMin: 4 })
  try {
    await client.topic(name)
  } catch (error) {
    if (!(error instanceof KafkaClientError) || error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
    if (topics[0]?.errorCode === errorCode('INVALID_TOPIC_EXCEPTION')) {
      // The name may collide with another topic's, as `a.b` does with `a_b`. Only the error of CreateTopics names that topic.
      const [validation] = await createTopics(client, [{ name }], { validateOnly: true })
      if (validation?.error === 'INVALID_TOPIC_EXCEPTION')
        throw new KafkaClientError(validation.error, { topic: name }, validation.message)
    }
    throw new KafkaClientError(error.code, { topic: name }, `The topic ${name} does not exist, and the brokers do not create it.`)
  }
}
