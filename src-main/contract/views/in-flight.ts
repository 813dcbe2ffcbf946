// The in-flight records of a share group (KIP-932): those between each share partition's start offset and the last delivered record.
/**
 * Consecutive records in the same state.
 * `archiving` records will not be delivered again, and are on their way to the dead-letter topic.
 */
export interface FlightRun {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly state: 'available' | 'acquired' | 'acknowledged' | 'archiving' | 'archived'
  /** 0 for archived offsets that hold nothing to deliver, such as transaction markers. */
  readonly deliveryCount: number
  /** The acquisition lock of acquired records: who holds it, for how long already, and for how much longer. */
  readonly lock?: { readonly memberId: string; readonly ageMs: number; readonly leftMs: number }
}

/** Consecutive records that the group has dropped: they were never accepted, and will not be delivered again. */
export interface FlightDrop {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  /** How the last delivery ended. After a release or an expired lock, records are dropped only at the delivery count limit. */
  readonly cause: 'rejected' | 'released' | 'lock-expired'
  readonly memberId: string
  readonly agoMs: number
  /** Whether the records have reached the dead-letter topic. `none` means that the group has no such topic. */
  readonly deadLetter: 'none' | 'waiting' | 'written' | 'lost'
}

/** The state of a share partition at its leader. */
export interface PartitionFlight {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  /** The offset after the last delivered record. */
  readonly endOffset: number
  /** The offset after the last record that the group may read. */
  readonly readableEndOffset: number
  readonly deliveryCountLimit: number
  /** From the start to the end offset, without gaps. */
  readonly runs: readonly FlightRun[]
  /** The most recent drops, at most 20. */
  readonly dropped: readonly FlightDrop[]
  /** The group's members, each with the number of records that it has accepted since this leader first served it. */
  readonly workers: readonly { readonly memberId: string; readonly clientId: string; readonly accepted: number }[]
}

export interface InFlight {
  readonly asOfMs: number
  /** A partition is missing if its leader does not respond, or has not served the group yet. */
  readonly partitions: readonly PartitionFlight[]
}

/** The delivery count from which a record counts as repeatedly redelivered. A second delivery is an ordinary retry. */
export const repeatedDeliveryMin = 3

export const countRecordsInRange = (range: Pick<FlightRun, 'firstOffset' | 'lastOffset'>): number =>
  range.lastOffset - range.firstOffset + 1
