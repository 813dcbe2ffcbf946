import { createTopics } from '../../../../broker-core/client/admin/topics.ts'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import type { DeliveryCallback, ProducerRecord } from '../../../../broker-core/client/producer/producer-types.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'

/** Limits sending to `perSecond`; -1 means no limit. Returns undefined if no pause is needed. */
export function pacer(perSecond: number): (sent: number, signal: AbortSignal) => Promise<void> | undefined {
  const startedAtMs = performance.now()
  return (sent, signal) => {
    if (perSecond <= 0) return undefined
    const aheadMs = (sent * 1_000) / perSecond - (performance.now() - startedAtMs)
    // Timers are not more precise than this.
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

/** The limits for records in flight, by count and by size. When one is reached, the next record waits. */
const waitingMax = 20_000
const waitingBytesMax = 16 * 1024 * 1024

type BytesToSend = ProducerRecord<Uint8Array, Uint8Array>

/** Sends a record in the background, in order. Returns a promise if the next record has to wait for it. */
export type SendRecord = (record: BytesToSend, done: DeliveryCallback) => Promise<void> | undefined

export function boundedSend(producer: KafkaProducer): SendRecord {
  let waiting = 0
  let waitingBytes = 0
  let wake: (() => void) | undefined
  return (record, done) => {
    const bytes = (record.key?.length ?? 0) + (record.value?.length ?? 0)
    waiting++
    waitingBytes += bytes
    producer.send(record, (error, metadata) => {
      waiting--
      waitingBytes -= bytes
      done(error, metadata)
      if (waiting < waitingMax / 2 && waitingBytes < waitingBytesMax / 2) wake?.()
    })
    if (waiting < waitingMax && waitingBytes < waitingBytesMax) return undefined
    return new Promise<void>(resolve => (wake = resolve))
  }
}

/** Creates a missing topic, if the brokers do that for producers (`auto.create.topics.enable`). Throws if it stays missing. */
export async function ensureTopic(client: KafkaClient, name: string): Promise<void> {
  if (client.cluster().topics.get(name)?.error === 'NONE') return
  const body = { ...metadata.request.zero, topics: [{ topicId: zeroUuid, name }], allowAutoTopicCreation: true }
  const { topics } = await client.send(metadata, body, { to: 'any' }, { versionMin: 4 })
  try {
    await client.topic(name)
  } catch (error) {
    if (!(error instanceof KafkaClientError) || error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
    if (topics[0]?.errorCode === errorCode('INVALID_TOPIC_EXCEPTION')) {
      // The name collides with another topic's. Only CreateTopics says with which.
      const [checked] = await createTopics(client, [{ name }], { validateOnly: true })
      if (checked?.error === 'INVALID_TOPIC_EXCEPTION')
        throw new KafkaClientError(checked.error, { topic: name }, checked.message)
    }
    throw new KafkaClientError(error.code, { topic: name }, `The topic ${name} does not exist, and the brokers do not create it.`)
  }
}
