import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { deleteRecords as deleteRecordsApi } from '../../kafka/protocol/messages/21-delete-records.ts'
import { type Outcome, KafkaClientError, outcomeOf } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { changesConnection, signalOf } from './controller-call.ts'

export interface RecordsToDelete extends TopicPartition {
  /** Records before this offset are deleted; -1 deletes all. */
  readonly beforeOffset: number
}

export interface RecordsDeleted extends TopicPartition, Outcome {
  /** The log start offset after the deletion, or -1 if it failed. */
  readonly logStartOffset: number
}

/** The client waits this much longer than the request's own timeout, so that the broker's response can still arrive. */
const responseGraceMs = 5_000

/** Deletes records by moving the start of each partition forward. Cannot be undone. */
export function deleteRecordsBefore(
  client: KafkaClient,
  partitions: readonly RecordsToDelete[],
  options: RetryOptions = {},
): Promise<readonly RecordsDeleted[]> {
  return Promise.all(partitions.map(it => deleteBefore(client, it, options)))
}

/** Deletes the records of one partition. A Kafka error is returned in the result, unless the call was cancelled or the client closed. */
async function deleteBefore(
  client: KafkaClient,
  { topic, partition, beforeOffset }: RecordsToDelete,
  options: RetryOptions,
): Promise<RecordsDeleted> {
  const timeoutMs = client.settings.requestTimeoutMs
  const body = { topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset: beforeOffset }] }], timeoutMs }
  try {
    return await client.retry(async () => {
      // Admin changes use a separate connection, so that a slow one does not delay other requests.
      const sendOptions = { timeoutMs: timeoutMs + responseGraceMs, connectionName: changesConnection, ...signalOf(options) }
      const reply = await client.send(deleteRecordsApi, body, { to: 'leader', topic, partition }, sendOptions)
      const result = reply.topics[0]?.partitions[0]
      const partitionError = new KafkaClientError(errorName(result?.errorCode ?? -1), {
        api: deleteRecordsApi.name,
        topic,
        partition,
      })
      // Throwing causes another attempt. Success (NONE) and permanent errors are returned.
      if (partitionError.retriable) throw partitionError
      return { topic, partition, logStartOffset: result?.lowWatermark ?? -1, ...outcomeOf(result?.errorCode ?? -1) }
    }, options)
  } catch (error) {
    if (!(error instanceof KafkaClientError) || ['CANCELLED', 'CLOSED'].includes(error.code)) throw error
    // When the retries time out, the error of the last attempt is the cause.
    const lastError = error.cause instanceof KafkaClientError ? error.cause : error
    return { topic, partition, logStartOffset: -1, error: toKafkaErrorName(lastError), message: error.message }
  }
}

/** Converts connection errors to the names that Kafka's own clients use. */
function toKafkaErrorName(error: KafkaClientError): Outcome['error'] {
  if (error.code === 'CONNECTION_FAILED') return 'NETWORK_EXCEPTION'
  return error.code === 'TIMED_OUT' || error.code === 'OVERLOADED' ? 'REQUEST_TIMED_OUT' : (error.code as Outcome['error'])
}
