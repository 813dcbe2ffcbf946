// The transactions of `producer-perf-test`: each stays open for a fixed time, and then it is committed and the next one begins.
import { randomUUID } from 'node:crypto'
import type { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import { UsageFailure } from '../../shell/failure.ts'

/** The values of the command's options. */
interface TransactionOptions {
  readonly 'transactional-id': string | undefined
  readonly 'transaction-duration-ms': number | undefined
}

const defaultTransactionMs = 3_000

/**
 * Returns the duration of each transaction, or undefined if transactions are not used. Also sets `transactional.id` in `properties`: to
 * --transactional-id, or to a random id if there is only a duration, as Kafka's tool does.
 */
export function configureTimedTransactions(given: TransactionOptions, properties: Map<string, string>): number | undefined {
  const { 'transactional-id': id, 'transaction-duration-ms': durationMs } = given
  if (durationMs !== undefined && durationMs <= 0) throw new UsageFailure('--transaction-duration-ms should be greater than zero')
  if (id !== undefined) properties.set('transactional.id', id)
  const isTransactional = properties.has('transactional.id')
  if (!isTransactional && durationMs === undefined) return undefined
  if (!isTransactional) properties.set('transactional.id', `performance-producer-${randomUUID()}`)
  return durationMs ?? defaultTransactionMs
}

interface TimedTransactions {
  /** Call it before each record. It commits a transaction that has lasted long enough, and makes sure that one is open. */
  prepareForRecord(): Promise<void>
  /** Commits the open transaction, if there is one. */
  commit(): Promise<void>
}

export function createTimedTransactions(producer: KafkaProducer, durationMs: number): TimedTransactions {
  // Undefined while no transaction is open.
  let openedAtMs: number | undefined
  const commit = async (): Promise<void> => {
    if (openedAtMs !== undefined) await producer.commitTransaction()
    openedAtMs = undefined
  }
  return {
    commit,
    async prepareForRecord() {
      if (openedAtMs !== undefined && performance.now() - openedAtMs >= durationMs) await commit()
      if (openedAtMs !== undefined) return
      producer.beginTransaction()
      openedAtMs = performance.now()
    },
  }
}
