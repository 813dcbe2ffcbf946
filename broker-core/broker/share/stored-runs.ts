// Converts between the state of a share partition's records in memory, and the state that the share coordinator stores. In memory, a *run*
// is a range of offsets with the same state and delivery count. The coordinator stores *state batches*, which have no locks.
// Example: offsets 5 to 9 are acquired for their third delivery. They are stored as available, with a delivery count of 2.
import type { RecordState } from '../../kafka/model/records-in-flight.ts'
import { deliveryStates, type ShareStateChange, type StateBatch } from '../coordinator/share-state/store.ts'
import { isDone, type InclusiveOffsetRange, type StateRun, type Runs, countOffsetsInRange } from './runs.ts'

/** What one write to the share coordinator contains. */
export type StoredRunsChange = Pick<ShareStateChange, 'startOffset' | 'stateBatches' | 'deliveryCompleteCount'>

const statesByStoredCode = new Map<number, RecordState>(
  (['acknowledged', 'archiving', 'archived'] as const).map(state => [deliveryStates[state], state]),
)

/** Returns the state of a stored batch after loading. Locks don't survive a change of leader, so no record is restored as acquired. */
export const toRestoredState = (deliveryState: number): RecordState => statesByStoredCode.get(deliveryState) ?? 'available'

/** Builds the write for the runs that overlap `changedRange`. Without a range, it has only the start offset and the count. */
export function buildStoredRunsChange(runs: Runs, changedRange: InclusiveOffsetRange | undefined): StoredRunsChange {
  const stateBatches = changedRange === undefined ? [] : runs.overlapping(changedRange).flatMap(toStateBatches)
  // This is the number of acknowledged or archived records after the start offset, which don't count as lag.
  const deliveryCompleteCount = runs.all.reduce((count, run) => (isDone(run) ? count + countOffsetsInRange(run) : count), 0)
  return { startOffset: runs.startOffset, stateBatches, deliveryCompleteCount }
}

/** SH-20: an acquired record is stored as available, without its current delivery. With no finished delivery, it needs no entry. */
function toStateBatches({ firstOffset, lastOffset, state, deliveryCount }: Readonly<StateRun>): StateBatch[] {
  if (state !== 'acquired' && state !== 'available')
    return [{ firstOffset, lastOffset, deliveryState: deliveryStates[state], deliveryCount }]
  const finishedDeliveries = state === 'acquired' ? deliveryCount - 1 : deliveryCount
  return finishedDeliveries === 0
    ? []
    : [{ firstOffset, lastOffset, deliveryState: deliveryStates.available, deliveryCount: finishedDeliveries }]
}
