// Part of a record's history, which tells the user what happened to one record. This file chooses the headline, tone and fix for what one
// consumer group did with it (its outcome). Each outcome has a default wording, which a more specific one replaces if the cause is known.
// - `observation` is what the brokers saw of the group's fetches and commits. A delivery is a Fetch response that brought it the record.
// - An interruption is an event after a delivery, such as a crash, that kept the group from committing or made it fetch again.
// - `state.findings` are the problems that the app's diagnosis has found in the group. A finding may add its own sentence and fix.
import type { Author } from '../../../broker-core/traffic/record-history/authors.ts'
import type { Finding } from '../../contract/views/findings.ts'
import type { GroupOutcome } from '../../contract/views/record-history.ts'
import { toVerdict } from '../diagnosis/finding.ts'
import { identifyLibrary } from '../diagnosis/libraries.ts'
import { resetToEarliest } from '../diagnosis/library-settings.ts'
import { joinSentences } from '../diagnosis/wording.ts'
import { canJudgeByCommit, type GroupHistoryContext } from './group-context.ts'
import { listConsumers } from './observed-record.ts'
import type { GroupObservation } from './observe-group.ts'
import {
  earliestResetSetting,
  groupCauseWordings,
  groupWordings,
  interruptionWordings,
  type Wording,
} from './headline-wordings.ts'
import { type InterruptionCause, interruptionCauses } from './interruption-causes.ts'
import type { Interruption } from './interruptions.ts'
import { namesRecord } from './related-findings.ts'

export function chooseGroupWording(outcome: GroupOutcome, context: GroupHistoryContext): Wording {
  const latestConsumer = listConsumers(context.record, context.state.group).at(-1)
  return adaptSettingToLibrary(chooseWording(outcome, context), latestConsumer?.client)
}

function chooseWording(outcome: GroupOutcome, context: GroupHistoryContext): Wording {
  const { record, state, observation } = context
  const defaultWording = groupWordings[outcome]
  // A group can have fetched the record without a confirmed delivery, if it is unknown whether the response arrived.
  const hasFetchedRecord = observation.fetchCount > 0
  switch (outcome) {
    case 'delivered':
    case 'redelivered':
      return explainDelivery(context)
    case 'pending':
      if (hasFetchedRecord) return explainDelivery(context)
      return observation.isDenied ? groupCauseWordings.denied : withFinding(defaultWording, findObstacle(context))
    case 'committed':
      return hasFetchedRecord ? explainDelivery(context) : defaultWording
    case 'stuck-on':
    case 'stuck-before':
      return explainStall(defaultWording, context)
    case 'skipped':
      if (observation.outOfRangeOffset !== null) return groupCauseWordings['out-of-range']
      return observation.hasResumedWithoutOffset ? groupCauseWordings['resumed-at-end'] : defaultWording
    case 'deleted-unread':
      return record.status.events.some(it => it.cause === 'delete-records')
        ? groupCauseWordings['delete-records']
        : defaultWording
    case 'unknown':
      return state.pastEnd === undefined ? defaultWording : groupCauseWordings['past-end']
    default:
      return defaultWording
  }
}

/** Client libraries spell auto.offset.reset=earliest differently. */
function adaptSettingToLibrary(wording: Wording, client: Author | undefined): Wording {
  // The requests that the client has sent (`apis`) are not known here, so the library is identified without them.
  const library = client && identifyLibrary({ ...client, apis: [] })?.library
  return wording.setting === earliestResetSetting && library !== undefined
    ? { ...wording, setting: resetToEarliest[library] ?? earliestResetSetting }
    : wording
}

/** The tone is `good` only for one delivery with a commit and no sign of trouble. */
function explainDelivery(context: GroupHistoryContext): Wording {
  const { state, observation, isCommittedPast } = context
  const interruption = findWorstInterruption(observation)
  if (interruption !== undefined) return explainInterruption(interruption, context)
  if (observation.fetchCount > 1) return groupWordings.redelivered
  if (!canJudgeByCommit(context)) return { ...groupWordings.delivered, tone: 'info' }
  if (!isCommittedPast) return withFinding(groupCauseWordings.uncommitted, findRecordFinding(context) ?? state.findings[0])
  return explainCommittedDelivery(context)
}

function findWorstInterruption({ interruptions }: GroupObservation): Interruption | undefined {
  const rank = ({ cause }: Interruption) => interruptionCauses.indexOf(cause)
  return interruptions.toSorted((one, other) => rank(one) - rank(other))[0]
}

/** For a record that the group has committed, and is known to have fetched at most once. */
function explainCommittedDelivery(context: GroupHistoryContext): Wording {
  const { observation } = context
  const recordFinding = findRecordFinding(context)
  if (observation.stopAfterCommitText !== undefined) {
    const wording = groupCauseWordings['stop-after-commit']
    return withFinding(
      { ...wording, consequence: joinSentences(observation.stopAfterCommitText, wording.consequence) },
      recordFinding,
    )
  }
  // `deliveries` has a lower and an upper bound for the number of deliveries. The upper one is null if responses may have been missed.
  if (observation.deliveries.atLeast === 0) return groupWordings.committed
  const areAllResponsesKnown = observation.deliveries.atMost !== null
  if (observation.mayHaveMoreDeliveries && areAllResponsesKnown) return withFinding(groupCauseWordings.unsure, recordFinding)
  const consequence =
    observation.receivingMemberName &&
    `It went only to the member ${observation.receivingMemberName}, because the members of a group share its records.`
  return withFinding({ ...groupWordings.delivered, consequence }, recordFinding)
}

function explainInterruption({ cause, text }: Interruption, context: GroupHistoryContext): Wording {
  const { state, observation } = context
  const wording = interruptionWordings[cause]
  // Except for `restart-at-end`, these headlines say that the record was delivered again, which may not have happened yet.
  const isHeadlineTrue = observation.fetchCount > 1 || cause === 'restart-at-end'
  const uncommittedMain = wording.tone === 'warn' ? 'Delivered, but not committed.' : groupCauseWordings.uncommitted.main
  const main = isHeadlineTrue ? wording.main : uncommittedMain
  // Only for a rebalance can a general finding about the group add the reason.
  const groupFinding = cause === 'rebalance-without-commit' ? state.findings[0] : undefined
  const consequence = joinSentences(text, wording.consequence)
  return withFinding({ ...wording, main, consequence }, findRecordFinding(context) ?? groupFinding)
}

/** These interruptions are the root cause of a stall, so their fix takes precedence over the diagnosis's general fix for stalls. */
const stallCauses = new Set<InterruptionCause | undefined>([
  'late-poll',
  'missed-heartbeats',
  'evicted',
  'commit-rejected',
  'off-by-one',
])

function explainStall(defaultWording: Wording, { state, observation }: GroupHistoryContext): Wording {
  const worst = findWorstInterruption(observation)
  // A harmless interruption, such as a prefetch, does not explain a stall.
  const interruption = worst && interruptionWordings[worst.cause].tone === 'warn' ? worst : undefined
  const interruptionFix = interruption && interruptionWordings[interruption.cause].fix
  const stallFix = stallCauses.has(interruption?.cause) ? undefined : state.stall?.fix
  const fix = stallFix ?? interruptionFix ?? defaultWording.fix
  // An `odd-record` finding says that a consumer may have stopped at an unusual record.
  const oddRecordFinding = state.findings.find(it => it.id === 'odd-record')
  const wording = withFinding({ ...defaultWording, consequence: interruption?.text, fix }, oddRecordFinding)
  // A stall stays severe, whatever the level of that finding.
  return { ...wording, tone: defaultWording.tone }
}

/** Returns a finding about this very record, if there is one. */
function findRecordFinding({ record: { evidence, offset }, state }: GroupHistoryContext): Finding | undefined {
  const position = { topic: evidence.topic, partition: evidence.position?.partition ?? -1, offset }
  return state.findings.find(it => namesRecord(it, position))
}

/** Finds what keeps the group from consuming. A finding about a missing permission names no group, so it is matched by client id. */
function findObstacle({ record: { evidence, traffic, consumers }, state }: GroupHistoryContext): Finding | undefined {
  const clientIds = new Set(traffic.members.filter(it => it.groupId === state.group).map(it => it.client.clientId))
  const isDenial = ({ id, clients }: Finding) => id === 'permission-refused' && clients.some(it => clientIds.has(it))
  // Client ids can be shared, so the match only counts if none of the group's consumers was seen fetching.
  const denial = consumers.has(state.group) ? undefined : evidence.findings.find(isDenial)
  return denial ?? state.findings[0]
}

/** Appends the sentence of a finding to the wording, and takes over its tone and fix. */
export function withFinding(wording: Wording, finding: Finding | undefined): Wording {
  if (finding === undefined) return wording
  const consequence = joinSentences(wording.consequence, finding.sentence)
  return { main: wording.main, tone: toVerdict(finding).tone, consequence, fix: finding.cure }
}
