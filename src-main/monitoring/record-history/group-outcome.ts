import type { Author } from '../../../broker-core/traffic/record-history/authors.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { Finding } from '../../contract/views/findings.ts'
import type { GroupHistory, GroupOutcome, HistoryEvent } from '../../contract/views/record-history.ts'
import { verdictOf } from '../diagnosis/finding.ts'
import { identifyLibrary } from '../diagnosis/libraries.ts'
import { resetToEarliest } from '../diagnosis/library-settings.ts'
import { formatSeconds, formatTimes, joinSentences } from '../diagnosis/wording.ts'
import { listConsumers, type ObservedRecord } from './attribute-deliveries.ts'
import { byTime } from './delivery-events.ts'
import { type GroupObservation, observeGroup } from './observe-group.ts'
import { earliest, groupCauseWordings, groupWordings, interruptionWordings, type Wording } from './headline-wordings.ts'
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
  readonly covered: readonly SentRecord[]
}

/** One group and the record. */
interface GroupCase {
  readonly record: ObservedRecord
  readonly state: GroupState
  readonly trace: GroupObservation
  /** True if the group's committed offset is past the record. */
  readonly isPast: boolean
}

export function judgeGroup(record: ObservedRecord, state: GroupState): JudgedGroup {
  const { group, committedOffset = null } = state
  const { evidence, fate, offset } = record
  const trace = observeGroup(record, state)
  const groupCase = { record, state, trace, isPast: (committedOffset ?? -1) > offset && fate.outcome !== 'lost' }
  const deadLetters = evidence.deadLetters.filter(it => isConsumerOf(group, it.consumer))
  const outcome = deadLetters.length > 0 ? 'dead-lettered' : findOutcome(groupCase)
  const events = [...trace.events, ...deadLetters.map(createDeadLetterEvent), ...describeOffset(outcome, groupCase)]
  const wording = inTermsOfLibrary(chooseWording(outcome, groupCase), listConsumers(record, group).at(-1)?.client)
  const etaMs = outcome === 'pending' && wording.tone === 'info' ? estimateWaitMs(groupCase) : null
  const isMarker = fate.outcome === 'marker'
  const history = {
    group,
    outcome,
    tone: wording.tone,
    deliveries: isMarker ? { atLeast: 0, atMost: 0 } : trace.deliveries,
    committedOffset,
    etaMs,
    summary: `${group} ${summarize(outcome, groupCase, etaMs)}`,
    events: isMarker ? [] : events.sort(byTime),
  }
  return { history, wording, covered: trace.covered }
}

/** A sink connector's group is named after it. */
export const isConsumerOf = (group: string, consumer: string | null): boolean =>
  consumer !== null && (group === consumer || group === `connect-${consumer}`)

function findOutcome(groupCase: GroupCase): GroupOutcome {
  const { record, state, trace, isPast } = groupCase
  const { fate, evidence } = record
  const { committedOffset, stall } = state
  const { atLeast, atMost } = trace.deliveries
  const delivery = atLeast > 1 ? 'redelivered' : atLeast === 1 ? 'delivered' : undefined
  if (fate.outcome === 'marker' || trace.isFiltered) return 'filtered'
  if (fate.outcome === 'lost' || committedOffset === undefined || evidence.log === null) return delivery ?? 'unknown'
  if (isPast && trace.wasReset) return 'reset-past'
  if (!isPast && stall !== null && isInLog(fate.outcome) && !trace.isDenied)
    return stall.earlier === 'none' || (stall.earlier === 'aborted' && trace.isReadCommitted) ? 'stuck-on' : 'stuck-before'
  if (delivery !== undefined) return delivery
  const hasStartedAfter = trace.start !== undefined && trace.start.firstOffset > evidence.log.startOffset
  if (hasStartedAfter && (isPast || committedOffset === null)) return 'started-after'
  if (fate.deletedByMs !== null && (!isPast || wasDeletedFirst(groupCase))) return 'deleted-unread'
  if (isPast) return atMost === 0 ? 'skipped' : 'committed'
  return atMost === 0 && trace.aheadOffset !== null && fate.outcome === 'visible' ? 'skipped' : 'pending'
}

function wasDeletedFirst({ record: { fate, offset, evidence }, state, trace }: GroupCase): boolean {
  const wasSampled = state.jumps.some(
    it => it.cause === 'deletion' && it.fromMs >= evidence.createdMs && it.from <= offset && offset < it.to,
  )
  return wasSampled || (trace.passedAfterMs !== null && trace.passedAfterMs >= (fate.deletedByMs ?? Infinity))
}

function describeOffset(outcome: GroupOutcome, { record, state, trace, isPast }: GroupCase): HistoryEvent[] {
  const { group, committedOffset = null, stall } = state
  const link = { kind: 'group', group } as const
  const offset = formatCount(committedOffset)
  if (isPast && !trace.events.some(it => it.kind === 'committed') && !trace.wasReset)
    return [createEvent('committed', `The committed offset is ${offset}, which is past it.`, { link })]
  if (outcome !== 'stuck-on' && outcome !== 'stuck-before') return []
  const sinceMs = stall?.sinceMs ?? null
  // The group may have committed since its offset was read, which was after the log.
  const time = sinceMs === null ? null : { fromMs: sinceMs, toMs: Math.max(sinceMs, record.evidence.log?.readAtMs ?? 0) }
  const text = committedOffset === null ? 'No offset has been committed.' : `The committed offset has stayed at ${offset}.`
  return [createEvent('stuck', text, { time, link })]
}

function estimateWaitMs({ record, state: { hasMembers, offsetsPerSecond, committedOffset } }: GroupCase): number | null {
  if (record.fate.outcome !== 'visible' || !hasMembers || !offsetsPerSecond || typeof committedOffset !== 'number') return null
  return Math.round(((record.offset + 1 - committedOffset) / offsetsPerSecond) * 1_000)
}

function findWorstInterruption({ interruptions }: GroupObservation): Interruption | undefined {
  const rank = ({ cause }: Interruption) => interruptionCauses.indexOf(cause)
  return interruptions.toSorted((one, other) => rank(one) - rank(other))[0]
}

function chooseWording(outcome: GroupOutcome, groupCase: GroupCase): Wording {
  const { record, state, trace } = groupCase
  const usual = groupWordings[outcome]
  switch (outcome) {
    case 'delivered':
    case 'redelivered':
      return explainDelivery(groupCase)
    case 'pending':
    case 'committed':
      if (trace.fetches > 0) return explainDelivery(groupCase)
      if (outcome === 'pending' && trace.isDenied) return groupCauseWordings.denied
      return outcome === 'pending' ? withFinding(usual, findObstacle(groupCase)) : usual
    case 'stuck-on':
    case 'stuck-before':
      return explainStall(usual, groupCase)
    case 'skipped':
      if (trace.outOfRangeOffset !== null) return groupCauseWordings['out-of-range']
      return trace.hasResumedWithoutOffset ? groupCauseWordings['resumed-at-end'] : usual
    case 'deleted-unread':
      return record.fate.events.some(it => it.cause === 'delete-records') ? groupCauseWordings['delete-records'] : usual
    case 'unknown':
      return state.pastEnd === undefined ? usual : groupCauseWordings['past-end']
    default:
      return usual
  }
}

function inTermsOfLibrary(wording: Wording, client: Author | undefined): Wording {
  const library = client && identifyLibrary({ ...client, apis: [] })?.library
  return wording.setting === earliest && library !== undefined
    ? { ...wording, setting: resetToEarliest[library] ?? earliest }
    : wording
}

/** The only way to a green headline: one delivery, a commit, and no sign of trouble. */
function explainDelivery(groupCase: GroupCase): Wording {
  const { record, state, trace, isPast } = groupCase
  const interruption = findWorstInterruption(trace)
  const aboutRecord = findRecordFinding(groupCase)
  if (interruption !== undefined) {
    const wording = interruptionWordings[interruption.cause]
    const notRepeated = wording.tone === 'warn' ? 'Delivered, but not committed.' : groupCauseWordings.uncommitted.main
    return withFinding(
      {
        ...wording,
        main: trace.fetches > 1 || interruption.cause === 'restart-at-end' ? wording.main : notRepeated,
        consequence: joinSentences(interruption.text, wording.consequence),
      },
      aboutRecord ?? (interruption.cause === 'rebalance-without-commit' ? state.findings[0] : undefined),
    )
  }
  if (trace.fetches > 1) return groupWordings.redelivered
  if (record.fate.outcome === 'lost' || state.committedOffset === undefined) return { ...groupWordings.delivered, tone: 'info' }
  if (!isPast) return withFinding(groupCauseWordings.uncommitted, aboutRecord ?? state.findings[0])
  if (trace.stopAfterCommit !== undefined) {
    const wording = groupCauseWordings['stop-after-commit']
    return withFinding({ ...wording, consequence: joinSentences(trace.stopAfterCommit, wording.consequence) }, aboutRecord)
  }
  if (trace.deliveries.atLeast === 0) return groupWordings.committed
  if (trace.mayHaveMore && trace.deliveries.atMost !== null) return withFinding(groupCauseWordings.unsure, aboutRecord)
  const consequence =
    trace.oneOfSeveral && `It went only to the member ${trace.oneOfSeveral}, because the members of a group share its records.`
  return withFinding({ ...groupWordings.delivered, consequence }, aboutRecord)
}

/** The causes that say more than the finding about the stall that follows from them. */
const stallCauses = new Set<InterruptionCause | undefined>([
  'late-poll',
  'missed-heartbeats',
  'evicted',
  'commit-rejected',
  'off-by-one',
])

function explainStall(usual: Wording, { state, trace }: GroupCase): Wording {
  const worst = findWorstInterruption(trace)
  const interruption = worst && interruptionWordings[worst.cause].tone === 'warn' ? worst : undefined
  const interruptionFix = interruption && interruptionWordings[interruption.cause].fix
  const fix = (stallCauses.has(interruption?.cause) ? interruptionFix : state.stall?.fix) ?? interruptionFix ?? usual.fix
  const oddRecord = state.findings.find(it => it.id === 'odd-record')
  return { ...withFinding({ ...usual, consequence: interruption?.text, fix }, oddRecord), tone: usual.tone }
}

function findRecordFinding({ record: { evidence, offset }, state }: GroupCase): Finding | undefined {
  const at = { topic: evidence.topic, partition: evidence.position?.partition ?? -1, offset }
  return state.findings.find(it => namesRecord(it, at))
}

/** A finding about a missing permission names the client and the topic, but no group. */
function findObstacle({ record: { evidence, traffic, consumers }, state }: GroupCase): Finding | undefined {
  const clientIds = new Set(traffic.members.filter(it => it.groupId === state.group).map(it => it.client.clientId))
  const isDenial = ({ id, clients }: Finding) => id === 'permission-refused' && clients.some(it => clientIds.has(it))
  return (consumers.has(state.group) ? undefined : evidence.findings.find(isDenial)) ?? state.findings[0]
}

/** Says what the doctor says, with its fix. */
export function withFinding(wording: Wording, finding: Finding | undefined): Wording {
  if (finding === undefined) return wording
  const consequence = joinSentences(wording.consequence, finding.sentence)
  return { main: wording.main, tone: verdictOf(finding).tone, consequence, fix: finding.cure }
}

/** Continues the group's name. */
function summarize(outcome: GroupOutcome, groupCase: GroupCase, etaMs: number | null): string {
  const { record, state, trace } = groupCase
  const { pastEnd, stall } = state
  const isNever = trace.deliveries.atMost === 0
  switch (outcome) {
    case 'delivered':
    case 'redelivered':
      return summarizeDelivery(groupCase)
    case 'dead-lettered':
      return 'sent it to a dead-letter topic.'
    case 'committed':
      if (trace.fetches > 0) return summarizeDelivery(groupCase)
      return trace.possibleReceivers.length === 0
        ? 'has committed past it, but whether it was delivered is unknown.'
        : `has committed past it. ${describeReceivers(trace)}`
    case 'pending':
      return trace.fetches > 0 ? summarizeDelivery(groupCase) : summarizeWait(groupCase, etaMs)
    case 'stuck-on':
      return `is stuck on this record${trace.fetches > 1 ? `, and has fetched it ${formatTimes(trace.fetches)}` : ''}.`
    case 'stuck-before':
      return `is stuck before it, at offset ${formatCount(stall?.offset)}.`
    case 'started-after':
      return `had no committed offset, and started after it, at offset ${formatCount(trace.start?.firstOffset)}.`
    case 'reset-past':
      return `was moved past it by an offset reset${isNever ? ', and never received it' : ''}.`
    case 'deleted-unread':
      return isNever ? 'had not received it when it was deleted.' : 'had not committed it when it was deleted.'
    case 'skipped':
      return joinSentences(
        groupCase.isPast
          ? 'is past it, but never received it.'
          : `never received it, and is now fetching from offset ${formatCount(trace.aheadOffset)}.`,
        trace.outOfRangeOffset !== null &&
          `It was at offset ${formatCount(trace.outOfRangeOffset)}, which was out of range, and resumed after this record.`,
      )
    case 'filtered':
      return record.fate.outcome === 'marker' ? 'skips transaction markers.' : 'uses read_committed, which hides aborted records.'
    case 'unknown':
      return joinSentences(
        isNever ? 'never received it.' : 'may or may not have received it.',
        pastEnd !== undefined &&
          `Its committed offset is ${formatCount(pastEnd.committedOffset)}, but the partition ends at ${formatCount(pastEnd.endOffset)}.`,
      )
  }
}

const describeReceivers = ({ possibleReceivers }: GroupObservation): string =>
  `${formatList(possibleReceivers)} fetched it, possibly for this group.`

function summarizeDelivery({ record, state, trace, isPast }: GroupCase): string {
  const { fetches, deliveries } = trace
  const verb = fetches === 1 && deliveries.atLeast === 1 ? 'received' : 'fetched'
  const isExact = deliveries.atMost !== null && !trace.mayHaveMore
  const count = `${verb} it ${isExact ? '' : 'at least '}${formatTimes(fetches)}`
  if (record.fate.outcome === 'lost' || state.committedOffset === undefined) return `${count}.`
  if (trace.interruptions.some(it => it.cause === 'restart-at-end')) return `${count}.`
  return isPast ? `${count}, and has committed it.` : `${count}, but has not committed it.`
}

function summarizeWait({ record, state, trace }: GroupCase, etaMs: number | null): string {
  const { committedOffset = null, hasMembers } = state
  const verb = trace.deliveries.atMost === 0 ? 'received' : 'committed'
  return joinSentences(
    `has not ${verb} it${isInLog(record.fate.outcome) ? ' yet' : ''}.`,
    committedOffset === null
      ? 'It has no committed offset in this partition.'
      : `It is at offset ${formatCount(committedOffset)}.`,
    !hasMembers && 'It has no members.',
    !hasMembers && committedOffset === null && 'If it restarts at the latest offset, it will skip the record.',
    trace.possibleReceivers.length > 0 && describeReceivers(trace),
    etaMs !== null && `At its current rate, it needs about ${formatSeconds(etaMs)}.`,
  )
}
