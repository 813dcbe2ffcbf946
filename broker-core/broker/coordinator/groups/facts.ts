// A "fact" is one change to the group coordinator's state. Most facts are written as records to `__consumer_offsets`, and applied again
// when a new coordinator loads that log.
import type { ProducerIdAndEpoch } from '../../../kafka/model/ids.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { ConsumerFact } from './consumer/consumer-group.ts'
import type { StoredOffset } from './offsets/offset-store.ts'
import type { ShareFact } from './share/share-group.ts'
import type { StreamsFact } from './streams/streams-group.ts'

/** Replaces the whole state of a classic group. */
interface ClassicGroupFact {
  readonly kind: 'classic-group'
  readonly groupId: string
  /** Undefined if the group was removed. */
  readonly group: ClassicGroup | undefined
  /** Whether the fact is written to the log. Otherwise it exists only in memory, like the progress of a rebalance. */
  readonly stored: boolean
}

/** Commits or deletes a group's offset in one partition. */
export interface OffsetFact {
  readonly kind: 'offset'
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  /** Undefined if the offset was deleted. */
  readonly offset: StoredOffset | undefined
  /** Set for a commit within a transaction. The offset is then pending until that producer's transaction ends. */
  readonly producer?: ProducerIdAndEpoch
}

/** A transaction marker, which applies the producer's pending offsets if `committed` is true, and otherwise discards them. */
interface TransactionEndedFact {
  readonly kind: 'transaction-ended'
  readonly producer: ProducerIdAndEpoch
  readonly coordinatorEpoch: number
  readonly committed: boolean
}

export type GroupFact = ClassicGroupFact | OffsetFact | TransactionEndedFact | ConsumerFact | ShareFact | StreamsFact
