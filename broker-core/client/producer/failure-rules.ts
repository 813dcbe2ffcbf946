import { KafkaClientError } from '../client-error.ts'
import type { ProducerBatch } from './producer-batch.ts'

export type AfterFailure =
  | 'repeat'
  | 'split'
  /** The broker expects other sequence numbers from this producer. */
  | 'renumber'
  | 'give up'

const numberingErrors: ReadonlySet<string> = new Set([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
])

/** Decides what to do with a batch that was refused or got no response. */
export function afterFailure(error: KafkaClientError, recordCount: number): AfterFailure {
  if (error.code === 'MESSAGE_TOO_LARGE' && recordCount > 1) return 'split'
  if (error.retriable) return 'repeat'
  return numberingErrors.has(error.code) ? 'renumber' : 'give up'
}

/** The error for a batch that has waited too long. */
export function overdue({ topic, partition, lastError }: ProducerBatch, deliveryTimeoutMs: number): KafkaClientError {
  const reason = lastError === undefined ? 'it could not be sent' : `the last attempt ended with ${lastError.code}`
  const detail = `not acknowledged within ${deliveryTimeoutMs} ms (delivery.timeout.ms): ${reason}`
  return new KafkaClientError('REQUEST_TIMED_OUT', { topic, partition }, detail, lastError)
}

export const asKafkaError = (error: unknown): KafkaClientError =>
  error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error)
