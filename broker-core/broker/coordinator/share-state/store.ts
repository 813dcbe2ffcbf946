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
  readonly deliveryState: number
  readonly deliveryCount: number
}

export interface StoredShareState {
  readonly stateEpoch: number
  /** -1 until a leader has chosen it by `share.auto.offset.reset`. */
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
 * The share coordinators, wherever they are, as leaders of partitions and group coordinators use them. A call follows its
 * coordinator when that moves or loads, gives up after some seconds with the last error, and never rejects. NONE means that the
 * change is replicated; after another error it may or may not have been made.
 */
export interface ShareStateStore {
  /** Also fences leaders with an older epoch. */
  read(id: SharePartitionId, leaderEpoch: number): Promise<StoreAnswer<StoredShareState>>
  /**
   * Where a batch overlaps what is stored, the higher delivery count wins, and then the higher state, as in Kafka. The start offset
   * never goes back. Like `read`, it gets INVALID_REQUEST before `initialize`.
   */
  write(id: SharePartitionId, change: ShareStateChange): Promise<StoreAnswer>
  /** Forgets all batches, and fences writes with an older state epoch. */
  initialize(id: SharePartitionId, start: Pick<StoredShareState, 'stateEpoch' | 'startOffset'>): Promise<StoreAnswer>
  summary(id: SharePartitionId): Promise<StoreAnswer<ShareStateSummary>>
  delete(id: SharePartitionId): Promise<StoreAnswer>
}
