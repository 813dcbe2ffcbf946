// Decides what has happened to the record in one group, and chooses the words for it.
import type { Author } from '../../../broker-core/traffic/record-history/authors.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { Finding } from '../../contract/views/findings.ts'
import type { GroupHistory, GroupOutcome, HistoryEvent } from '../../contract/views/record-history.ts'
import { toVerdict } from '../diagnosis/finding.ts'
import { identifyLibrary } from '../diagnosis/libraries.ts'
import { resetToEarliest } from '../diagnosis/library-settings.ts'
import { formatSeconds, formatTimes, joinSentences } from '../diagnosis/wording.ts'
import { listConsumers, type ObservedRecord } from './attribute-deliveries.ts'
import { byTime } from './delivery-events.ts'
import { type GroupObservation, observeGroup } from './observe-group.ts'
import {
  earliestResetSetting,
  groupCauseWordings,
  groupWordings,
  interruptionWordings,
  type Wording,
} from './headline-wordings.ts'
import { type Interruption, type InterruptionCause, interruptionCauses } from './interruptions.ts'
import type { SentRecord } from './partition-traffic.ts'
import { createDeadLetterEvent, createEvent, type GroupState } from './record-evidence.ts'
import { isInLog } from './record-outcome.ts'
import { namesRecord } from './related-findings.ts'

export interface JudgedGroup {
  readonly history: GroupHistory
  /** For a headline about this group. Its consequence follows the summary. */
  readonly wording: Wording
  /** The responses that are listed under this group. */
  readonly listedResponses: readonly SentRecord[]
}

/** One group and the record. */
interface GroupCase {
  readonly record: ObservedRecord
  readonly state: GroupState
  readonly observation: GroupObservation
  /** False for a lost record, because commits then refer to the record that has reused its offset. */
  readonly isCommittedPast: boolean
}

export function judgeGroup(record: ObservedRecord, state: GroupState): JudgedGroup {
  const { group, committedOffset = null } = state
  const { evidence, fate, offset } = record
  const observation = observeGroup(record, state)
  const isCommittedPast = (committedOffset ?? -1) > offset && fate.outcome !== 'lost'
  const groupCase = { record, state, observation, isCommittedPast }
  const deadLetters = evidence.deadLetters.filter(it => isConsumerOf(group, it.consumer))
  const outcome = deadLetters.length > 0 ? 'dead-lettered' : findOutcome(groupCase)
  const events = [...observation.events, ...deadLetters.map(createDeadLetterEvent), ...describeOffset(outcome, groupCase)]
  const wording = adaptSettingToLibrary(chooseWording(outcome, groupCase), listConsumers(record, group).at(-1)?.client)
  const etaMs = outcome === 'pending' && wording.tone === 'info' ? estimateWaitMs(groupCase) : null
  const isMarker = fate.outcome === 'marker'
  const history = {
    group,
    outcome,
    tone: wording.tone,
    deliveries: isMarker ? { atLeast: 0, atMost: 0 } : observation.deliveries,
    committedOffset,
    etaMs,
    summary: `${group} ${summarize(outcome, groupCase, etaMs)}`,
    events: isMarker ? [] : events.sort(byTime),
  }
  return { history, wording, listedResponses: observation.listedResponses }
}

/** A sink connector's group is named after it. */
export const isConsumerOf = (group: string, consumer: string | null): boolean =>
  consumer !== null && (group === consumer || group === `connect-${consumer}`)

/** False if the committed offset could not be read, or refers to another record because this one was lost in a truncation. */
const canJudgeByCommit = ({ record, state }: GroupCase): boolean =>
  state.committedOffset !== undefined && record.fate.outcome !== 'lost'

function findOutcome(groupCase: GroupCase): GroupOutcome {
  const { record, observation, isCommittedPast } = groupCase
  const { fate, evidence } = record
  const deliveryOutcome = findDeliveryOutcome(observation)
  if (fate.outcome === 'marker' || observation.isFiltered) return 'filtered'
  if (!canJudgeByCommit(groupCase) || evidence.log === null) return deliveryOutcome ?? 'unknown'
  if (isCommittedPast && observation.wasReset) return 'reset-past'
  return findStuckOutcome(groupCase) ?? deliveryOutcome ?? findOutcomeWithoutDelivery(groupCase, evidence.log.startOffset)
}

function findStuckOutcome({ record, state: { stall }, observation, isCommittedPast }: GroupCase): GroupOutcome | undefined {
  if (stall === null || isCommittedPast || !isInLog(record.fate.outcome)) return undefined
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
function findOutcomeWithoutDelivery(groupCase: GroupCase, logStartOffset: number): GroupOutcome {
  const { record, state, observation, isCommittedPast } = groupCase
  const { fate } = record
  const hasStartedAfter = observation.lateStart !== undefined && observation.lateStart.firstOffset > logStartOffset
  if (hasStartedAfter && (isCommittedPast || state.committedOffset === null)) return 'started-after'
  if (fate.deletedByMs !== null && (!isCommittedPast || wasDeletedBeforeCommit(groupCase))) return 'deleted-unread'
  const isUndelivered = observation.deliveries.atMost === 0
  if (isCommittedPast) return isUndelivered ? 'skipped' : 'committed'
  const isFetchingPastRecord = observation.fetchOffsetPastRecord !== null && fate.outcome === 'visible'
  return isUndelivered && isFetchingPastRecord ? 'skipped' : 'pending'
}

function wasDeletedBeforeCommit({ record: { fate, offset, evidence }, state, observation }: GroupCase): boolean {
  const wasSampled = state.jumps.some(
    it => it.cause === 'deletion' && it.fromMs >= evidence.createdMs && it.from <= offset && offset < it.to,
  )
  return wasSampled || (observation.passedAfterMs !== null && observation.passedAfterMs >= (fate.deletedByMs ?? Infinity))
}

function describeOffset(outcome: GroupOutcome, { record, state, observation, isCommittedPast }: GroupCase): HistoryEvent[] {
  const { group, committedOffset = null, stall } = state
  const link = { kind: 'group', group } as const
  const offset = formatCount(committedOffset)
  if (isCommittedPast && !observation.events.some(it => it.kind === 'committed') && !observation.wasReset)
    return [createEvent('committed', `The committed offset is ${offset}, which is past it.`, { link })]
  if (outcome !== 'stuck-on' && outcome !== 'stuck-before') return []
  const sinceMs = stall?.sinceMs ?? null
  // The group may have committed since its offset was read, which was after the log.
  const time = sinceMs === null ? null : { fromMs: sinceMs, toMs: Math.max(sinceMs, record.evidence.log?.readAtMs ?? 0) }
  const text = committedOffset === null ? 'No offset has been committed.' : `The committed offset has stayed at ${offset}.`
  return [createEvent('stuck', text, { time, link })]
}

function estimateWaitMs({ record, state: { hasMembers, offsetsPerSecond, committedOffset } }: GroupCase): number | null {
  if (record.fate.outcome !== 'visible' || !hasMembers) return null
  if (!offsetsPerSecond || typeof committedOffset !== 'number') return null
  return Math.round(((record.offset + 1 - committedOffset) / offsetsPerSecond) * 1_000)
}

function findWorstInterruption({ interruptions }: GroupObservation): Interruption | undefined {
  const rank = ({ cause }: Interruption) => interruptionCauses.indexOf(cause)
  return interruptions.toSorted((one, other) => rank(one) - rank(other))[0]
}

function chooseWording(outcome: GroupOutcome, groupCase: GroupCase): Wording {
  const { record, state, observation } = groupCase
  const defaultWording = groupWordings[outcome]
  switch (outcome) {
    case 'delivered':
    case 'redelivered':
      return explainDelivery(groupCase)
    case 'pending':
    case 'committed':
      if (observation.fetchCount > 0) return explainDelivery(groupCase)
      if (outcome === 'pending' && observation.isDenied) return groupCauseWordings.denied
      return outcome === 'pending' ? withFinding(defaultWording, findObstacle(groupCase)) : defaultWording
    case 'stuck-on':
    case 'stuck-before':
      return explainStall(defaultWording, groupCase)
    case 'skipped':
      if (observation.outOfRangeOffset !== null) return groupCauseWordings['out-of-range']
      return observation.hasResumedWithoutOffset ? groupCauseWordings['resumed-at-end'] : defaultWording
    case 'deleted-unread':
      return record.fate.events.some(it => it.cause === 'delete-records') ? groupCauseWordings['delete-records'] : defaultWording
    case 'unknown':
      return state.pastEnd === undefined ? defaultWording : groupCauseWordings['past-end']
    default:
      return defaultWording
  }
}

/** Client libraries spell auto.offset.reset=earliest differently. */
function adaptSettingToLibrary(wording: Wording, client: Author | undefined): Wording {
  const library = client && identifyLibrary({ ...client, apis: [] })?.library
  return wording.setting === earliestResetSetting && library !== undefined
    ? { ...wording, setting: resetToEarliest[library] ?? earliestResetSetting }
    : wording
}

/** The tone is `good` only for one delivery with a commit and no sign of trouble. */
function explainDelivery(groupCase: GroupCase): Wording {
  const { state, observation, isCommittedPast } = groupCase
  const interruption = findWorstInterruption(observation)
  if (interruption !== undefined) return explainInterruption(interruption, groupCase)
  if (observation.fetchCount > 1) return groupWordings.redelivered
  if (!canJudgeByCommit(groupCase)) return { ...groupWordings.delivered, tone: 'info' }
  if (!isCommittedPast) return withFinding(groupCauseWordings.uncommitted, findRecordFinding(groupCase) ?? state.findings[0])
  return explainCommittedDelivery(groupCase)
}

/** For a record that the group has committed, and is known to have fetched at most once. */
function explainCommittedDelivery(groupCase: GroupCase): Wording {
  const { observation } = groupCase
  const recordFinding = findRecordFinding(groupCase)
  if (observation.stopAfterCommit !== undefined) {
    const wording = groupCauseWordings['stop-after-commit']
    return withFinding(
      { ...wording, consequence: joinSentences(observation.stopAfterCommit, wording.consequence) },
      recordFinding,
    )
  }
  if (observation.deliveries.atLeast === 0) return groupWordings.committed
  const areAllResponsesKnown = observation.deliveries.atMost !== null
  if (observation.mayHaveMoreDeliveries && areAllResponsesKnown) return withFinding(groupCauseWordings.unsure, recordFinding)
  const consequence =
    observation.receiverAmongSeveral &&
    `It went only to the member ${observation.receiverAmongSeveral}, because the members of a group share its records.`
  return withFinding({ ...groupWordings.delivered, consequence }, recordFinding)
}

function explainInterruption({ cause, text }: Interruption, groupCase: GroupCase): Wording {
  const { state, observation } = groupCase
  const wording = interruptionWordings[cause]
  // Except for `restart-at-end`, these headlines say that the record was delivered again, which may not have happened yet.
  const isHeadlineTrue = observation.fetchCount > 1 || cause === 'restart-at-end'
  const uncommittedMain = wording.tone === 'warn' ? 'Delivered, but not committed.' : groupCauseWordings.uncommitted.main
  const main = isHeadlineTrue ? wording.main : uncommittedMain
  const groupFinding = cause === 'rebalance-without-commit' ? state.findings[0] : undefined
  const consequence = joinSentences(text, wording.consequence)
  return withFinding({ ...wording, main, consequence }, findRecordFinding(groupCase) ?? groupFinding)
}

/** These interruptions cause a stall, so their fix is better than that of the finding about the stall. */
const stallCauses = new Set<InterruptionCause | undefined>([
  'late-poll',
  'missed-heartbeats',
  'evicted',
  'commit-rejected',
  'off-by-one',
])

function explainStall(defaultWording: Wording, { state, observation }: GroupCase): Wording {
  const worst = findWorstInterruption(observation)
  // A harmless interruption, such as a prefetch, does not explain a stall.
  const interruption = worst && interruptionWordings[worst.cause].tone === 'warn' ? worst : undefined
  const interruptionFix = interruption && interruptionWordings[interruption.cause].fix
  const stallFix = stallCauses.has(interruption?.cause) ? undefined : state.stall?.fix
  const fix = stallFix ?? interruptionFix ?? defaultWording.fix
  const oddRecord = state.findings.find(it => it.id === 'odd-record')
  return { ...withFinding({ ...defaultWording, consequence: interruption?.text, fix }, oddRecord), tone: defaultWording.tone }
}

function findRecordFinding({ record: { evidence, offset }, state }: GroupCase): Finding | undefined {
  const at = { topic: evidence.topic, partition: evidence.position?.partition ?? -1, offset }
  return state.findings.find(it => namesRecord(it, at))
}

/** Finds what keeps the group from consuming. A finding about a missing permission names no group, so it is matched by client id. */
function findObstacle({ record: { evidence, traffic, consumers }, state }: GroupCase): Finding | undefined {
  const clientIds = new Set(traffic.members.filter(it => it.groupId === state.group).map(it => it.client.clientId))
  const isDenial = ({ id, clients }: Finding) => id === 'permission-refused' && clients.some(it => clientIds.has(it))
  const denial = consumers.has(state.group) ? undefined : evidence.findings.find(isDenial)
  return denial ?? state.findings[0]
}

/** Appends the sentence of a finding to the wording, and takes over its tone and fix. */
export function withFinding(wording: Wording, finding: Finding | undefined): Wording {
  if (finding === undefined) return wording
  const consequence = joinSentences(wording.consequence, finding.sentence)
  return { main: wording.main, tone: toVerdict(finding).tone, consequence, fix: finding.cure }
}

/** Returns the summary without its subject, which is the group's name. */
function summarize(outcome: GroupOutcome, groupCase: GroupCase, etaMs: number | null): string {
  const { record, state, observation } = groupCase
  const { pastEnd, stall } = state
  const isUndelivered = observation.deliveries.atMost === 0
  switch (outcome) {
    case 'delivered':
    case 'redelivered':
      return summarizeDelivery(groupCase)
    case 'dead-lettered':
      return 'sent it to a dead-letter topic.'
    case 'committed':
      if (observation.fetchCount > 0) return summarizeDelivery(groupCase)
      return observation.possibleReceivers.length === 0
        ? 'has committed past it, but whether it was delivered is unknown.'
        : `has committed past it. ${describeReceivers(observation)}`
    case 'pending':
      return observation.fetchCount > 0 ? summarizeDelivery(groupCase) : summarizeWait(groupCase, etaMs)
    case 'stuck-on':
      return `is stuck on this record${observation.fetchCount > 1 ? `, and has fetched it ${formatTimes(observation.fetchCount)}` : ''}.`
    case 'stuck-before':
      return `is stuck before it, at offset ${formatCount(stall?.offset)}.`
    case 'started-after':
      return `had no committed offset, and started after it, at offset ${formatCount(observation.lateStart?.firstOffset)}.`
    case 'reset-past':
      return `was moved past it by an offset reset${isUndelivered ? ', and never received it' : ''}.`
    case 'deleted-unread':
      return isUndelivered ? 'had not received it when it was deleted.' : 'had not committed it when it was deleted.'
    case 'skipped':
      return joinSentences(
        groupCase.isCommittedPast
          ? 'is past it, but never received it.'
          : `never received it, and is now fetching from offset ${formatCount(observation.fetchOffsetPastRecord)}.`,
        observation.outOfRangeOffset !== null &&
          `It was at offset ${formatCount(observation.outOfRangeOffset)}, which was out of range, and resumed after this record.`,
      )
    case 'filtered':
      return record.fate.outcome === 'marker' ? 'skips transaction markers.' : 'uses read_committed, which hides aborted records.'
    case 'unknown':
      return joinSentences(
        isUndelivered ? 'never received it.' : 'may or may not have received it.',
        pastEnd !== undefined &&
          `Its committed offset is ${formatCount(pastEnd.committedOffset)}, but the partition ends at ${formatCount(pastEnd.endOffset)}.`,
      )
  }
}

const describeReceivers = ({ possibleReceivers }: GroupObservation): string =>
  `${formatList(possibleReceivers)} fetched it, possibly for this group.`

function summarizeDelivery(groupCase: GroupCase): string {
  const { observation, isCommittedPast } = groupCase
  const { fetchCount, deliveries } = observation
  const verb = fetchCount === 1 && deliveries.atLeast === 1 ? 'received' : 'fetched'
  const isExact = deliveries.atMost !== null && !observation.mayHaveMoreDeliveries
  const count = `${verb} it ${isExact ? '' : 'at least '}${formatTimes(fetchCount)}`
  if (!canJudgeByCommit(groupCase)) return `${count}.`
  // After such a restart, the committed offset is past the record without its consumer having committed it.
  if (observation.interruptions.some(it => it.cause === 'restart-at-end')) return `${count}.`
  return isCommittedPast ? `${count}, and has committed it.` : `${count}, but has not committed it.`
}

function summarizeWait({ record, state, observation }: GroupCase, etaMs: number | null): string {
  const { committedOffset = null, hasMembers } = state
  const verb = observation.deliveries.atMost === 0 ? 'received' : 'committed'
  return joinSentences(
    `has not ${verb} it${isInLog(record.fate.outcome) ? ' yet' : ''}.`,
    committedOffset === null
      ? 'It has no committed offset in this partition.'
      : `It is at offset ${formatCount(committedOffset)}.`,
    !hasMembers && 'It has no members.',
    !hasMembers && committedOffset === null && 'If it restarts at the latest offset, it will skip the record.',
    observation.possibleReceivers.length > 0 && describeReceivers(observation),
    etaMs !== null && `At its current rate, it needs about ${formatSeconds(etaMs)}.`,
  )
}
