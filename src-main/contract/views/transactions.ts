/** Kafka's name for the state: `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit`, `CompleteAbort`, … */
type TransactionState = string

export interface TransactionRow {
  readonly transactionalId: string
  readonly state: TransactionState
  readonly producerId: number
  readonly coordinatorId: number
  /** The epoch, the timeout and the start time are null if there are too many transactional ids to describe them all. */
  readonly producerEpoch: number | null
  readonly timeoutMs: number | null
  /** When the open transaction began, or the last one if none is open. Null if there was none. */
  readonly startedAtMs: number | null
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

/** A partition in which consumers with read_committed wait for an open transaction. */
export interface HeldPartition {
  readonly topic: string
  readonly partition: number
  /** Consumers with read_committed cannot read past this offset. */
  readonly lastStableOffset: number
  readonly endOffset: number
  readonly producerId: number
  readonly producerEpoch: number
  /** The timestamp of the producer's last record in the partition. The application may have set it to an event time. */
  readonly lastWrittenAtMs: number
  /** When the producer last wrote to any blocked partition, judged by the advance of its sequence between polls. */
  readonly lastActiveAtMs: number
  /** Null if no coordinator knows the transaction. */
  readonly transactionalId: string | null
  /**
   * The producer's current or former transactional id. If `transactionalId` is null, this identifies the application that abandoned the
   * transaction. Null if the coordinator has expired it too.
   */
  readonly idOfProducer?: string | null
  /**
   * True if the transaction will never end (KIP-664): no coordinator knows it, and its producer has been inactive for longer than
   * any transaction may last.
   */
  readonly isHanging: boolean
  /** False while the transaction is making progress, like that of a job that commits at its next checkpoint. */
  readonly isBlocking: boolean
  /** Groups that have read everything up to the last stable offset. */
  readonly waitingGroups: readonly string[]
}

export interface TransactionList {
  readonly asOfMs: number
  readonly transactions: readonly TransactionRow[]
  /** The partitions whose last stable offset is held back by an open transaction. */
  readonly held: readonly HeldPartition[]
  /** What could not be read, as sentences. */
  readonly missing: readonly string[]
}

/** A state of a transactional id, as recorded by its coordinator. */
export interface TransactionStep {
  readonly transactionalId: string
  readonly atMs: number
  readonly state: TransactionState
  readonly producerId: number
  readonly producerEpoch: number
  readonly timeoutMs: number
  readonly startedAtMs: number | null
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
  /** The client's transaction protocol version. With version 2 (KIP-890), it gets a new epoch for every transaction. */
  readonly clientVersion: number
}

/** One batch of a transaction, or the marker that ends it in a partition. */
export interface TransactionBatch {
  readonly topic: string
  readonly partition: number
  readonly kind: 'records' | 'commit' | 'abort'
  readonly baseOffset: number
  readonly records: number
  readonly bytes: number
  readonly atMs: number
}

export interface TransactionBatches {
  readonly batches: readonly TransactionBatch[]
  /** True if there are more batches than shown. */
  readonly isCut: boolean
}
