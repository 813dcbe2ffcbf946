import { KafkaConsumer } from '../../../broker-core/client/consumer/consumer.ts'
import type { PolledBatches } from '../../../broker-core/client/consumer/consumer-types.ts'
import type { ConsumerProperties } from '../../../broker-core/client/properties/consumer-properties.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'

export type MemberProperties = Omit<ConsumerProperties, 'bootstrap.servers'> & { readonly 'group.id': string }

export interface MemberEvents {
  /** Receives what the member has read. Awaited before it reads on. */
  receive?(batches: PolledBatches): Promise<void> | void
  /** Receives the partitions that were added. */
  assigned?(partitions: readonly TopicPartition[]): void
  /** Receives partitions that another member will read. */
  revoked?(partitions: readonly TopicPartition[]): void
  /** Receives partitions that another member may already read. */
  lost?(partitions: readonly TopicPartition[]): void
  /** An error after which the member tries again. */
  onError?(error: KafkaClientError): void
}

export interface ConsumingProgram {
  readonly consumer: KafkaConsumer
  status(): {
    readonly state: 'joining' | 'stable' | 'stopped'
    readonly memberId: string
    readonly generation: number
    readonly assignment: readonly TopicPartition[]
    readonly positions: readonly (TopicPartition & { readonly offset: number })[]
  }
  /** Commits what it has received, and leaves the group. */
  leave(): Promise<void>
  /** Ends without a word to the group. */
  crash(): void
  /** Resolves when the member has stopped. Rejects with the error that stopped it. */
  readonly stopped: Promise<void>
}

/** A group consumer that polls until it leaves or crashes. */
export function startConsuming(
  client: KafkaClient,
  properties: MemberProperties,
  topics: readonly string[],
  events: MemberEvents = {},
  pollTimeoutMs?: number,
): ConsumingProgram {
  const consumer = new KafkaConsumer(properties, client)
  let state: 'joining' | 'stable' | 'stopped' = 'joining'
  const life = { isOver: false }
  consumer.observe(event => {
    if (event.type === 'joining') state = 'joining'
    if (event.type === 'partitionsAssigned') state = 'stable'
    if (event.type === 'trouble') events.onError?.(event.error)
  })
  consumer.subscribe(topics, {
    onPartitionsAssigned: partitions => events.assigned?.(partitions),
    onPartitionsRevoked: partitions => events.revoked?.(partitions),
    onPartitionsLost: partitions => events.lost?.(partitions),
  })
  const read = async (): Promise<void> => {
    while (!life.isOver) {
      const polled = await consumer.pollBatches(pollTimeoutMs)
      if (polled !== undefined && !life.isOver) await events.receive?.(polled)
    }
  }
  const reading = read().catch((error: unknown) => {
    if (!life.isOver) throw error
  })
  const stopped = reading.finally(() => (state = 'stopped'))
  stopped.catch(() => undefined)
  return {
    consumer,
    stopped,
    status() {
      const { memberId, generationId: generation } = consumer.groupMetadata()
      const assignment = consumer.assignment()
      const positions = assignment.flatMap(at => {
        const offset = consumer.position(at)
        return offset === undefined ? [] : [{ ...at, offset }]
      })
      return { state, memberId, generation, assignment, positions }
    },
    async leave() {
      life.isOver = true
      consumer.wakeup()
      await reading.catch(() => undefined)
      await consumer.close()
    },
    crash() {
      life.isOver = true
      void consumer.abandon()
    },
  }
}
