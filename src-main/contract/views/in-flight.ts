/** Consecutive records in the same state. `archiving`: dropped, and being written to the dead-letter topic. */
export interface FlightRun {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly state: 'available' | 'acquired' | 'acknowledged' | 'archiving' | 'archived'
  /** 0 for archived offsets that hold nothing to deliver, such as transaction markers. */
  readonly deliveryCount: number
  readonly lock?: { readonly memberId: string; readonly ageMs: number; readonly leftMs: number }
}

export interface FlightDrop {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  readonly cause: 'rejected' | 'released' | 'lock-expired'
  readonly memberId: string
  readonly agoMs: number
  /** `none`: the group has no dead-letter topic. */
  readonly deadLetter: 'none' | 'waiting' | 'written' | 'lost'
}

/** The state of a share partition at its leader. */
export interface PartitionFlight {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  /** The offset after the last delivered record. */
  readonly endOffset: number
  readonly readableEndOffset: number
  readonly deliveryCountLimit: number
  /** From the start to the end offset, without gaps. */
  readonly runs: readonly FlightRun[]
  /** The most recent drops, at most 20. */
  readonly dropped: readonly FlightDrop[]
  /** The counts begin when this leader first served the member. */
  readonly workers: readonly { readonly memberId: string; readonly clientId: string; readonly accepted: number }[]
}

export interface InFlight {
  readonly asOfMs: number
  /** A partition is missing if its leader does not respond, or has not served the group yet. */
  readonly partitions: readonly PartitionFlight[]
}

/** The delivery count from which a record counts as repeatedly redelivered. A second delivery is an ordinary retry. */
export const repeatedDeliveryMin = 3

export const countRunRecords = (range: Pick<FlightRun, 'firstOffset' | 'lastOffset'>): number =>
  range.lastOffset - range.firstOffset + 1
