// A record's history tells the user what has happened to one record. This file decides the outcome in one consumer group: for example,
// that the record was delivered, is still waiting, or blocks the group. `state` has the group's committed offset, `observation` has what
// the brokers saw of the group's fetches and commits, and `record.status` is the record's own state in the log, such as visible or aborted.
import { formatCount } from '../../shared/text/numbers.ts'
import type { GroupHistory, GroupOutcome, HistoryEvent } from '../../contract/views/record-history.ts'
import { summarizeGroupOutcome } from './group-summary.ts'
import { chooseGroupWording } from './group-wording.ts'
import { canJudgeByCommit, createGroupContext, type GroupHistoryContext } from './group-context.ts'
import type { ObservedRecord } from './observed-record.ts'
import { byTime } from './delivery-events.ts'
import type { GroupObservation } from './observe-group.ts'
import type { Wording } from './headline-wordings.ts'
import type { RecordResponse } from './partition-traffic.ts'
import { createDeadLetterEvent, createEvent, type GroupState } from './record-evidence.ts'
import { isInLog } from './record-outcome.ts'

export interface JudgedGroup {
  readonly history: GroupHistory
  /** The words to use if the history's headline is about this group. */
  readonly wording: Wording
  /** The Fetch responses with the record that are listed under this group, and so need no separate entry in the history. */
  readonly listedResponses: readonly RecordResponse[]
}

export function judgeGroup(record: ObservedRecord, state: GroupState): JudgedGroup {
  const { group, committedOffset = null } = state
  const { evidence, status } = record
  const context = createGroupContext(record, state)
  const { observation } = context
  const deadLetters = evidence.deadLetters.filter(it => isConsumerOf(group, it.consumer))
  const outcome = deadLetters.length > 0 ? 'dead-lettered' : findOutcome(context)
  const events = [...observation.events, ...deadLetters.map(createDeadLetterEvent), ...describeOffset(outcome, context)]
  const wording = chooseGroupWording(outcome, context)
  const isWaitingNormally = outcome === 'pending' && wording.tone === 'info'
  const etaMs = isWaitingNormally ? estimateWaitMs(context) : null
  // The offset may hold a transaction marker, which no application receives.
  const isMarker = status.outcome === 'marker'
  const history = {
    group,
    outcome,
    tone: wording.tone,
    deliveries: isMarker ? { atLeast: 0, atMost: 0 } : observation.deliveries,
    committedOffset,
    etaMs,
    summary: `${group} ${summarizeGroupOutcome(outcome, context, etaMs)}`,
    events: isMarker ? [] : events.sort(byTime),
  }
  return { history, wording, listedResponses: observation.listedResponses }
}

/** Whether the `consumer` that a dead-letter record names is this group. It may be a sink connector, whose group is `connect-NAME`. */
export const isConsumerOf = (group: string, consumer: string | null): boolean =>
  consumer !== null && (group === consumer || group === `connect-${consumer}`)

function findOutcome(context: GroupHistoryContext): GroupOutcome {
  const { record, observation, isCommittedPast } = context
  const { status, evidence } = record
  const deliveryOutcome = findDeliveryOutcome(observation)
  if (status.outcome === 'marker' || observation.isFiltered) return 'filtered'
  // Without a usable committed offset, or if the log could not be read, only the observed deliveries are known.
  if (!canJudgeByCommit(context) || evidence.log === null) return deliveryOutcome ?? 'unknown'
  if (isCommittedPast && observation.wasReset) return 'reset-past'
  return findStuckOutcome(context) ?? deliveryOutcome ?? findOutcomeWithoutDelivery(context, evidence.log.startOffset)
}

/** Returns whether a stalled group is stuck on this record or on an earlier one. Undefined if no stall keeps it from the record. */
function findStuckOutcome({
  record,
  state: { stall },
  observation,
  isCommittedPast,
}: GroupHistoryContext): GroupOutcome | undefined {
  if (stall === null || isCommittedPast || !isInLog(record.status.outcome)) return undefined
  // A group that is not authorized to fetch is held up by the ACLs, not by a record.
  if (observation.isDenied) return undefined
  // `earlier` describes the records between the committed offset and this record. With read_committed, aborted ones are skipped.
  const isNextRecord = stall.earlier === 'none' || (stall.earlier === 'aborted' && observation.isReadCommitted)
  return isNextRecord ? 'stuck-on' : 'stuck-before'
}

function findDeliveryOutcome({ deliveries }: GroupObservation): GroupOutcome | undefined {
  if (deliveries.atLeast === 0) return undefined
  return deliveries.atLeast === 1 ? 'delivered' : 'redelivered'
}

/** For a group that is not known to have received the record. */
function findOutcomeWithoutDelivery(context: GroupHistoryContext, logStartOffset: number): GroupOutcome {
  const { record, state, observation, isCommittedPast } = context
  const { status } = record
  const firstFetchedOffset = observation.connectionStartedAfterRecord?.firstOffset
  // A group that started at the beginning of the log has missed the record because of a deletion, and not because of its start.
  const hasStartedAfter = firstFetchedOffset !== undefined && firstFetchedOffset > logStartOffset
  if (hasStartedAfter && (isCommittedPast || state.committedOffset === null)) return 'started-after'
  const isDeleted = status.deletedByMs !== null
  if (isDeleted && (!isCommittedPast || wasDeletedBeforeCommit(context))) return 'deleted-unread'
  // Deliveries are counted as a range, because some may have gone unobserved. An upper bound of 0 proves that there was none.
  const isUndelivered = observation.deliveries.atMost === 0
  if (isCommittedPast) return isUndelivered ? 'skipped' : 'committed'
  const isFetchingPastRecord = observation.fetchOffsetPastRecord !== null && status.outcome === 'visible'
  return isUndelivered && isFetchingPastRecord ? 'skipped' : 'pending'
}

/** Either polling saw the committed offset jump over deleted records, or the commit past the record came after its deletion. */
function wasDeletedBeforeCommit({ record: { status, offset, evidence }, state, observation }: GroupHistoryContext): boolean {
  const hasJumpedOverDeletion = state.jumps.some(
    it => it.cause === 'deletion' && it.fromMs >= evidence.createdMs && it.from <= offset && offset < it.to,
  )
  // The committed offset passed the record at `passedAfterMs` at the earliest, and the record was deleted at `deletedByMs` at the latest.
  const { passedAfterMs } = observation
  const wasCommittedAfterDeletion = passedAfterMs !== null && passedAfterMs >= (status.deletedByMs ?? Infinity)
  return hasJumpedOverDeletion || wasCommittedAfterDeletion
}

/** Adds an event about the current committed offset, if the observed events don't explain it or the group is stuck. */
function describeOffset(
  outcome: GroupOutcome,
  { record, state, observation, isCommittedPast }: GroupHistoryContext,
): HistoryEvent[] {
  const { group, committedOffset = null, stall } = state
  const link = { kind: 'group', group } as const
  const offset = formatCount(committedOffset)
  const isOffsetExplained = observation.wasReset || observation.events.some(it => it.kind === 'committed')
  if (isCommittedPast && !isOffsetExplained)
    return [createEvent('committed', `The committed offset is ${offset}, which is past it.`, { link })]
  if (outcome !== 'stuck-on' && outcome !== 'stuck-before') return []
  const sinceMs = stall?.sinceMs ?? null
  // The stall is only proven until the offset was read. That time is not recorded, but the log was read just before.
  const time = sinceMs === null ? null : { fromMs: sinceMs, toMs: Math.max(sinceMs, record.evidence.log?.readAtMs ?? 0) }
  const text = committedOffset === null ? 'No offset has been committed.' : `The committed offset has stayed at ${offset}.`
  return [createEvent('stuck', text, { time, link })]
}

function estimateWaitMs({
  record,
  state: { hasMembers, offsetsPerSecond, committedOffset },
}: GroupHistoryContext): number | null {
  if (record.status.outcome !== 'visible' || !hasMembers) return null
  if (!offsetsPerSecond || typeof committedOffset !== 'number') return null
  return Math.round(((record.offset + 1 - committedOffset) / offsetsPerSecond) * 1_000)
}
