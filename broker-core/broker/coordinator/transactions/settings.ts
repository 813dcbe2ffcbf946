/** Broker configuration of the transaction coordinator; defaults are Kafka's (docs/rules/defaults.md). */
export interface TransactionSettings {
  /** transaction.state.log.num.partitions */
  readonly stateTopicPartitions: number
  /** transaction.state.log.replication.factor */
  readonly stateTopicReplicationFactor: number
  /** transaction.state.log.segment.bytes */
  readonly stateTopicSegmentBytes: number
  /** transaction.state.log.min.isr */
  readonly stateTopicInSyncReplicasMin: number
  /** transaction.max.timeout.ms */
  readonly timeoutMsMax: number
  /** transactional.id.expiration.ms */
  readonly transactionalIdExpirationMs: number
  /** transaction.remove.expired.transaction.cleanup.interval.ms */
  readonly expirationCheckIntervalMs: number
  /** transaction.abort.timed.out.transaction.cleanup.interval.ms */
  readonly timeoutCheckIntervalMs: number
}

/**
 * The most transactional ids in one partition of `__transaction_state`. A request for a further one fails with
 * COORDINATOR_NOT_AVAILABLE. Apache Kafka has no such limit.
 */
export const transactionalIdsPerPartitionMax = 200_000

export const defaultTransactionSettings: TransactionSettings = {
  stateTopicPartitions: 50,
  stateTopicReplicationFactor: 3,
  stateTopicSegmentBytes: 104_857_600,
  stateTopicInSyncReplicasMin: 2,
  timeoutMsMax: 900_000,
  transactionalIdExpirationMs: 604_800_000,
  expirationCheckIntervalMs: 3_600_000,
  timeoutCheckIntervalMs: 10_000,
}
