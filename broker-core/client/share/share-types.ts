import type { TopicPartition } from '../../kafka/model/ids.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ConsumerRecord } from '../consumer/consumer-types.ts'

/** A record that is locked for this consumer until it is acknowledged, or its lock expires. */
export interface ShareConsumerRecord<K = Uint8Array, V = Uint8Array> extends ConsumerRecord<K, V> {
  /** 1 for the first delivery. */
  readonly deliveryCount: number
}

/** `accept`: the record was processed. `release`: deliver it again. `reject`: never deliver it again. `renew`: extend its lock. */
export type AcknowledgeType = 'accept' | 'release' | 'reject' | 'renew'

/** The result of committing acknowledgements in one partition. After an error, their records may be delivered again. */
export interface CommittedAcknowledgements extends TopicPartition {
  readonly offsets: readonly number[]
  readonly error: KafkaClientError | undefined
}

export type AcknowledgementCommitCallback = (result: CommittedAcknowledgements) => void

/** A deserializer has thrown. `record` has the raw bytes. The record is released, unless the application acknowledges it otherwise. */
export class RecordDeserializationError extends KafkaClientError {
  readonly record: ShareConsumerRecord

  constructor(record: ShareConsumerRecord, cause: unknown) {
    const { topic, partition, offset } = record
    const reason = cause instanceof Error ? cause.message : String(cause)
    const detail = `The record at offset ${offset} could not be deserialized, and is released unless you acknowledge it: ${reason}`
    super('INVALID_RECORD', { topic, partition }, detail, cause)
    this.record = record
  }
}
