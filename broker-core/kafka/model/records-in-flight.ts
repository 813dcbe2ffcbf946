/** `archiving`: given up, and on its way to the dead letter topic. */
export type RecordState = 'available' | 'acquired' | 'acknowledged' | 'archiving' | 'archived'

/** Consecutive records of which the same is true. */
export interface RecordRun {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly state: RecordState
  /** 0 for archived offsets that hold nothing to deliver: transaction markers, aborted or compacted records. */
  readonly deliveryCount: number
  /** Only while acquired. */
  readonly lock?: { readonly memberId: string; readonly ageMs: number; readonly leftMs: number }
}

/** Records that a group gave up. */
export interface DroppedRecords {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  /** `released` and `lock-expired` ended the last delivery that the limit allows. */
  readonly cause: 'rejected' | 'released' | 'lock-expired'
  readonly memberId: string
  readonly agoMs: number
  /** `none`: the group keeps no dead letters. */
  readonly deadLetter: 'none' | 'waiting' | 'written' | 'lost'
}

/** What one member did with the records of one partition. The counts begin when this leader first served it. */
export interface WorkerCounts {
  readonly memberId: string
  readonly clientId: string
  readonly delivered: number
  readonly accepted: number
  readonly released: number
  readonly rejected: number
  /** Records whose lock ran out in its hands. */
  readonly expired: number
  /** Acknowledgements that were refused, because it no longer held the record. */
  readonly refused: number
}

/** One partition of one share group, as only its leader knows it. */
export interface PartitionInFlight {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  /** Everything before it is done. */
  readonly startOffset: number
  /** The offset after the last record that was handed out. */
  readonly endOffset: number
  /** The offset after the last record that the group may read. */
  readonly readableEndOffset: number
  readonly deliveryCountLimit: number
  readonly lockDurationMs: number
  /** No new records are handed out while this many lie between the start and the end offset. */
  readonly recordLocksMax: number
  /** From the start to the end offset, without gaps. Empty unless the question names the group. */
  readonly runs: readonly RecordRun[]
  /** Of the records that are not done, the first of those that were delivered most often, if that was more than once. */
  readonly mostDelivered?: RecordRun
  /** The newest, at most 20. */
  readonly dropped: readonly DroppedRecords[]
  readonly workers: readonly WorkerCounts[]
}

/** With `groupId`, its partitions with their runs. Without it, the partitions of all groups without their runs. */
export interface InFlightQuestion {
  readonly groupId?: string
}
