import type { FactProducer } from '../runtime/machine.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { ConsumerFact } from './consumer/consumer-group.ts'
import type { StoredOffset } from './offsets/offset-store.ts'
import type { ShareFact } from './share/share-group.ts'
import type { StreamsFact } from './streams/streams-group.ts'

/**
 * The next value of a classic group; undefined when it was removed. Only a `stored` one is in the log, the others are soft state.
 */
interface ClassicGroupFact {
  readonly kind: 'classic-group'
  readonly groupId: string
  readonly group: ClassicGroup | undefined
  readonly stored: boolean
}

/** A committed offset; undefined when it was removed. With a producer it is pending until the marker of its transaction. */
export interface OffsetFact {
  readonly kind: 'offset'
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  readonly offset: StoredOffset | undefined
  readonly producer?: FactProducer
}

interface TransactionEndedFact {
  readonly kind: 'transaction-ended'
  readonly producer: FactProducer
  readonly coordinatorEpoch: number
  readonly committed: boolean
}

export type GroupFact = ClassicGroupFact | OffsetFact | TransactionEndedFact | ConsumerFact | ShareFact | StreamsFact
