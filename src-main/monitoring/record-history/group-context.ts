// Everything that the outcome, the wording and the summary of one group are derived from.
import { isPast } from './commit-series.ts'
import type { ObservedRecord } from './observed-record.ts'
import { type GroupObservation, observeGroup } from './observe-group.ts'
import type { GroupState } from './record-evidence.ts'

export interface GroupHistoryContext {
  readonly record: ObservedRecord
  readonly state: GroupState
  readonly observation: GroupObservation
  /** Whether the group's committed offset is past the record. False for a lost record, because another record has reused its offset. */
  readonly isCommittedPast: boolean
}

export const createGroupContext = (record: ObservedRecord, state: GroupState): GroupHistoryContext => ({
  record,
  state,
  observation: observeGroup(record, state),
  isCommittedPast: isPast(state.committedOffset, record.offset) && record.status.outcome !== 'lost',
})

/** False if the committed offset could not be read, or refers to another record because this one was lost in a truncation. */
export const canJudgeByCommit = ({ record, state }: GroupHistoryContext): boolean =>
  state.committedOffset !== undefined && record.status.outcome !== 'lost'
