import { assert } from '../../../kafka/base/assert.ts'
import type { TransactionStatus } from '../../../kafka/protocol/persisted/transaction/transaction-record.ts'

/**
 * Kafka's `transaction.version`. 0 is the original protocol, and 1 only stores the state in flexible records. With 2 (KIP-890), each
 * transaction gets a new epoch, and the broker adds the partitions instead of the client.
 */
export type TransactionVersion = 0 | 1 | 2

export const noProducerId = -1
export const noEpoch = -1
/** The highest epoch that a client may use (TXN-04). */
export const epochMax = 32_766
/** This epoch is reserved for ending the last transaction of a producer id, which fences that id. No client ever gets it. */
const fencingEpochMax = 32_767

/** Partition numbers by topic. */
export type Partitions = ReadonlyMap<string, ReadonlySet<number>>

/** The coordinator's state for one transactional id, including its current transaction. It is immutable, and stored as a whole. */
export interface Transaction {
  readonly transactionalId: string
  readonly status: TransactionStatus
  readonly producerId: number
  readonly producerEpoch: number
  /** The producer id before its last change. */
  readonly previousProducerId: number
  /** The producer id with which the client continues once its epochs are used up. Only set in the Prepare states (TXN-23). */
  readonly nextProducerId: number
  /**
   * The epoch before the last increase, if the client may not know the new one (TXN-03). Not stored, so it is lost with the
   * coordinator.
   */
  readonly previousEpoch: number
  readonly timeoutMs: number
  readonly partitions: Partitions
  /** -1 outside of transactions. */
  readonly startMs: number
  readonly lastUpdateMs: number
  readonly clientVersion: TransactionVersion
}

/** The valid next states. Dead is stored as a tombstone. Empty and the Complete states go to PrepareAbort only with version 2. */
const validTransitions: Readonly<Record<TransactionStatus, readonly TransactionStatus[]>> = {
  Empty: ['Empty', 'Ongoing', 'PrepareAbort', 'Dead'],
  Ongoing: ['Ongoing', 'PrepareCommit', 'PrepareAbort'],
  PrepareCommit: ['CompleteCommit'],
  PrepareAbort: ['CompleteAbort'],
  CompleteCommit: ['Empty', 'Ongoing', 'PrepareAbort', 'Dead'],
  CompleteAbort: ['Empty', 'Ongoing', 'PrepareAbort', 'Dead'],
  Dead: [],
  // Kafka passes through this state between Ongoing and PrepareAbort, but never stores it. This coordinator skips it.
  PrepareEpochFence: ['PrepareAbort'],
}

/** Returns the transaction with the change applied. Asserts that the change of state is valid. */
export function applyTransition(
  transaction: Transaction,
  change: Partial<Transaction> & { readonly status: TransactionStatus },
): Transaction {
  const isAllowed = validTransitions[transaction.status].includes(change.status)
  assert(isAllowed, `a transaction does not move from ${transaction.status} to ${change.status}`)
  return { ...transaction, ...change }
}

export const noPartitions: Partitions = new Map()

/** Whether the epoch cannot be raised again for a client. It may still be raised once more, to fence the producer id. */
export const isEpochExhausted = ({ producerEpoch }: Transaction): boolean => producerEpoch >= epochMax

/** Whether even that fencing epoch has been used, so that the client can only continue with another producer id. */
export const isEpochSpent = ({ producerEpoch }: Transaction): boolean => producerEpoch > epochMax

export const epochAfter = ({ producerEpoch }: Transaction): number => Math.min(producerEpoch + 1, fencingEpochMax)

export const isPrepared = ({ status }: Transaction): boolean => status === 'PrepareCommit' || status === 'PrepareAbort'

export interface TopicPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

export function withPartitions(present: Partitions, added: readonly TopicPartitions[]): Partitions {
  const all = new Map(present)
  for (const { topic, partitions } of added) all.set(topic, new Set([...(all.get(topic) ?? []), ...partitions]))
  return all
}

export const includesPartition = (present: Partitions, topic: string, partition: number): boolean =>
  present.get(topic)?.has(partition) === true

export const hasAllPartitions = (present: Partitions, wanted: readonly TopicPartitions[]): boolean =>
  wanted.every(({ topic, partitions }) => partitions.every(partition => includesPartition(present, topic, partition)))
