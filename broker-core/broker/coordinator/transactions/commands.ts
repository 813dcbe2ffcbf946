import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Decision, Ticket } from '../runtime/machine.ts'
import type { TopicPartitions, Transaction, TransactionVersion } from './transaction.ts'

export interface ProducerIdAndEpoch {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface InitReply extends ProducerIdAndEpoch {
  readonly error: KafkaErrorName
  /** Nothing has changed: repeat the command with a `freshProducerId`. */
  readonly needsProducerId?: true
}

export interface InitCommand {
  readonly kind: 'init'
  readonly ticket: Ticket<InitReply>
  readonly transactionalId: string
  readonly timeoutMs: number
  /** The producer id and epoch that the client has (KIP-360). */
  readonly expected: ProducerIdAndEpoch | undefined
  readonly freshProducerId: number | undefined
}

export interface AddPartitionsCommand extends ProducerIdAndEpoch {
  readonly kind: 'add-partitions'
  readonly ticket: Ticket<KafkaErrorName>
  readonly transactionalId: string
  readonly topics: readonly TopicPartitions[]
  readonly clientVersion: TransactionVersion
}

export interface VerifyCommand extends ProducerIdAndEpoch {
  readonly kind: 'verify'
  /** One error for all partitions, or one for each in order. */
  readonly ticket: Ticket<KafkaErrorName | readonly KafkaErrorName[]>
  readonly transactionalId: string
  readonly topics: readonly TopicPartitions[]
}

export interface EndReply extends ProducerIdAndEpoch {
  readonly error: KafkaErrorName
  readonly needsProducerId?: true
}

export interface EndCommand extends ProducerIdAndEpoch {
  readonly kind: 'end'
  readonly ticket: Ticket<EndReply>
  readonly transactionalId: string
  readonly committed: boolean
  readonly clientVersion: TransactionVersion
  readonly freshProducerId: number | undefined
}

/** All markers of a prepared transaction have been written. */
export interface CompleteCommand {
  readonly kind: 'complete'
  /**
   * The transaction as it was in the state. Producer id and epoch do not distinguish it from the next one when clients keep their
   * epoch.
   */
  readonly prepared: Transaction
  readonly ticket: Ticket<KafkaErrorName>
}

export type TransactionCommand =
  | InitCommand
  | AddPartitionsCommand
  | VerifyCommand
  | EndCommand
  | CompleteCommand
  | { readonly kind: 'abort-timed-out' }
  | { readonly kind: 'expire-ids' }

/** The whole state of a transactional id; undefined for its tombstone. */
export interface TransactionFact {
  readonly transactionalId: string
  readonly transaction: Transaction | undefined
}

/** A prepared transaction is stored, and its markers can be written. */
export interface SendMarkers {
  readonly kind: 'send-markers'
  readonly transaction: Transaction
}

export type TransactionDecision = Decision<TransactionCommand, TransactionFact, SendMarkers>

export type TransactionsState = Map<string, Transaction>
