import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'

/** One partition as one share group reads it. */
export interface SharePartitionId {
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
}

/** Kafka's numbers for the state of a record. `acquired` is never stored: a new leader hands such records out again. */
export const deliveryStates = { available: 0, acquired: 1, acknowledged: 2, archiving: 3, archived: 4 } as const

/** Consecutive records with the same state and delivery count. */
export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  /** One of `deliveryStates`. */
  readonly deliveryState: number
  readonly deliveryCount: number
}

/** What a share coordinator stores about a share-partition (KIP-932). */
export interface StoredShareState {
  readonly stateEpoch: number
  /** The share-partition start offset. It is -1 until the partition's leader has chosen it by `share.auto.offset.reset`. */
  readonly startOffset: number
  /** In the order of their offsets, without overlaps. */
  readonly stateBatches: readonly StateBatch[]
}

export interface ShareStateChange extends StoredShareState {
  readonly leaderEpoch: number
  /** How many records from the start offset on are acknowledged or archived (KIP-1226). */
  readonly deliveryCompleteCount: number
}

export interface ShareStateSummary {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  /** -1 if unknown. */
  readonly deliveryCompleteCount: number
}

export type StoreAnswer<Value = object> =
  | ({ readonly error: 'NONE' } & Value)
  | { readonly error: Exclude<KafkaErrorName, 'NONE'>; readonly message?: string }

/**
 * The interface through which partition leaders and group coordinators reach a share coordinator, on this broker or another. A call is
 * retried while the coordinator is moving or loading. After some seconds it resolves with the last error; it never rejects. NONE means
 * that the change is replicated. After any other result, the change may or may not have been made.
 */
export interface ShareStateStore {
  /** Returns the stored state, and fences partition leaders with an older epoch. */
  read(id: SharePartitionId, leaderEpoch: number): Promise<StoreAnswer<StoredShareState>>
  /**
   * Where a batch overlaps what is stored, the higher delivery count wins, and then the higher state, as in Kafka. The start offset
   * never decreases. Until `initialize` has been called, both `write` and `read` fail with INVALID_REQUEST.
   */
  write(id: SharePartitionId, change: ShareStateChange): Promise<StoreAnswer>
  /** Forgets all batches, and fences writes with an older state epoch. */
  initialize(id: SharePartitionId, start: Pick<StoredShareState, 'stateEpoch' | 'startOffset'>): Promise<StoreAnswer>
  summary(id: SharePartitionId): Promise<StoreAnswer<ShareStateSummary>>
  delete(id: SharePartitionId): Promise<StoreAnswer>
}
