// A record's history says what each consumer group did with that record. This file collects the input for one group's part of it.
import { isPast } from './commit-series.ts'
import type { ObservedRecord } from './deliveries/observed-record.ts'
import { type GroupObservation, observeGroup } from './observe-group.ts'
import type { GroupState } from './record-evidence.ts'

export interface GroupHistoryContext {
  /** The record, with the requests that the brokers have seen for its partition. */
  readonly record: ObservedRecord
  /** The group's current state, including its committed offset. */
  readonly state: GroupState
  /** What those requests show about this group: deliveries of the record, commits and fetch positions. */
  readonly observation: GroupObservation
  /** Whether the committed offset is past the record. False if a log truncation lost the record, since another has reused its offset. */
  readonly isCommittedPast: boolean
}

export const createGroupContext = (record: ObservedRecord, state: GroupState): GroupHistoryContext => ({
  record,
  state,
  observation: observeGroup(record, state),
  isCommittedPast: isPast(state.committedOffset, record.offset) && record.status.outcome !== 'lost',
})

/** Whether the committed offset says anything about the record. It does not if it could not be read, or if the record was lost. */
export const canJudgeByCommit = ({ record, state }: GroupHistoryContext): boolean =>
  state.committedOffset !== undefined && record.status.outcome !== 'lost'
