// The entry point of a group's diagnosis: runs the checks, and derives the verdict, the trend and the state of each member.
import { knownRecords, toPartitionLag, toTotalLag } from '../../../contract/lag.ts'
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import type { GroupDiagnosis, MemberDiagnosis, StalledPartition } from '../../../contract/views/findings.ts'
import { type Absence, describeAbsences, findAbsentMembers, findSessionEndMs } from './absent-members.ts'
import type { GroupInput, Rebalance } from './group-input.ts'
import {
  commitsWithoutMembers,
  findBlockedPartitions,
  checkPastEnd,
  checkDeleted,
  describeDeleted,
  checkRetention,
  checkStopped,
  checkTransactions,
  checkUnassigned,
} from './offsets.ts'
import { isAwaitingCommit, judgeTrend } from './lag-trend.ts'
import { checkLag, checkNotReady, isKeepingUp, verdictWithoutFindings } from './pace.ts'
import { checkDrops, checkShareGroup } from './share-groups.ts'
import {
  type PartitionState,
  type MemberContext,
  type GroupContext,
  type JudgedContext,
  buildGroupContext,
} from './group-context.ts'
import {
  findMaxPollIntervalMs,
  findStalledPartitions,
  describeStuckMembers,
  checkUnaccepted,
  minStallThresholdMs,
} from './stalled-partitions.ts'
import { type Draft, toVerdict, toFindings } from '../finding.ts'
import { formatSeconds, joinSentences, nameOrCount, distinct } from '../wording.ts'
import { concatenate, groupDraft, toPartitionPosition } from './group-draft.ts'

export const churnWindowMs = 300_000
/** A member that stays longer does not count as churn. */
const shortStayMs = 120_000
/** The number of consecutive short stays that count as churn. A deployment or a restart replaces each member only once. */
const staysMin = 3
/** Churn is over once no member has left for this long, and for twice the usual interval. */
const calmAfterMinMs = 30_000

/** Detects members that keep joining and leaving, interrupting the others each time. */
function checkChurn(context: GroupContext): Draft[] {
  const { nowMs, rebalances = [] } = context
  const recent = rebalances.filter(it => it.atMs > nowMs - churnWindowMs)
  const stays = findShortStays(recent)
  const first = stays[0]
  const last = stays.at(-1)
  if (first === undefined || last === undefined || stays.length < staysMin || context.members.length === 0) return []
  const everyMs = (last.untilMs - first.untilMs) / (stays.length - 1)
  if (nowMs - last.untilMs > Math.max(calmAfterMinMs, 2 * everyMs)) return []
  const sinceFirstStay = recent.filter(it => it.atMs >= first.fromMs)
  const draft = groupDraft(context, {
    id: 'rebalances-repeat',
    role: 'symptom',
    level: 'risk',
    harmless: 'This is harmless if instances are started and stopped on purpose.',
    sentence: `${context.name} keeps rebalancing.`,
    evidence: `It rebalanced ${sinceFirstStay.length} times in ${formatSeconds(nowMs - first.fromMs)}. The last time: ${sinceFirstStay.at(-1)?.reason}.`,
    cure: 'Find out why members come and go: an application that restarts, a new consumer for each request, or a consumer that polls too late.',
    sinceMs: first.fromMs,
  })
  return [{ ...draft, clients: distinct(stays.map(it => it.clientId)) }]
}

/** The time between a member's joining and leaving. */
interface Stay {
  readonly clientId: string
  readonly fromMs: number
  readonly untilMs: number
}

/** Finds short memberships that follow each other without overlap. */
function findShortStays(rebalances: readonly Rebalance[]): Stay[] {
  const joinedMs = new Map<string, number>()
  const stays: Stay[] = []
  for (const { atMs, joined, left, membersAfter } of rebalances) {
    // No member is interrupted if none remains, as when each test of a suite starts its own consumer.
    const isAlone = membersAfter !== null && membersAfter <= joined.length
    for (const { memberId, clientId } of isAlone ? [] : left) {
      const fromMs = joinedMs.get(memberId)
      const isNext = fromMs !== undefined && fromMs >= (stays.at(-1)?.untilMs ?? 0)
      if (isNext && atMs - fromMs <= shortStayMs) stays.push({ clientId, fromMs, untilMs: atMs })
    }
    for (const { memberId } of joined) joinedMs.set(memberId, atMs)
  }
  return stays
}

/** In the classic protocol, consumption stops until every member has rejoined. */
function checkDelayedRebalance(context: GroupContext): Draft[] {
  const { detail, nowMs, progress, members } = context
  const waitedMs = nowMs - progress.settledSinceMs
  // The detail can be newer than the last sample, and then `settledSinceMs` is the start of the previous state.
  const isWaiting = detail.summary.state === 'PreparingRebalance' && progress.state === 'PreparingRebalance'
  if (!isWaiting || waitedMs < minStallThresholdMs) return []
  const late = members.filter(
    ({ activity }) => activity?.member.joiningSinceMs === null && activity.member.counts.heartbeats.lastMs > 0,
  )
  const lateNames = late.map(it => it.name)
  const who = late.length === 0 ? 'a member' : nameOrCount(lateNames, 'member')
  return [
    groupDraft(context, {
      id: 'rebalance-held-up',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if it is finishing a long batch.',
      sentence: `The rebalance of ${context.name} has waited ${formatSeconds(waitedMs)} for ${who}.`,
      evidence:
        late.length === 0
          ? 'A member has not rejoined: it is busy with records, or it has exited without leaving the group.'
          : 'A member rejoins only when it polls. Partitions that move are not consumed meanwhile.',
      cure: 'Find out what keeps the member from polling.',
      sinceMs: progress.settledSinceMs,
      members: late,
    }),
  ]
}

/** A member with its symptoms. */
interface MemberSymptoms {
  readonly consumer: MemberContext
  readonly absence: Absence | undefined
  readonly stalled: readonly PartitionState[]
}

/** Diagnoses a group. One sample from any cluster is enough; the optional fields of `GroupInput` make the diagnosis more precise. */
export const diagnoseGroup = (input: GroupInput): GroupDiagnosis => examineGroup(input).diagnosis

/** Also returns the group's own drafts, for the diagnosis of the cluster. */
export function examineGroup(input: GroupInput): { readonly diagnosis: GroupDiagnosis; readonly drafts: readonly Draft[] } {
  const unjudged = buildGroupContext(input)
  const absences = findAbsentMembers(unjudged)
  const absenceByMember = new Map(absences.map(it => [it.consumer, it]))
  const symptoms = unjudged.members.map(consumer => findSymptoms(unjudged, consumer, absenceByMember.get(consumer)))
  const members = symptoms.map(it => diagnoseMember(unjudged, it))
  const held = findBlockedPartitions(unjudged).map(toPartitionPosition)
  const stalled = concatenate(members.map(it => it.standing))
  const { trend, isOnSchedule, readPerSecond } = judgePace(unjudged, held.length + stalled.length)
  const context: JudgedContext = { ...unjudged, ...trend }
  const drafts = checkGroup(context, symptoms, absences)
  const findings = toFindings([...(input.clientDrafts ?? []), ...drafts], context.nowMs)
  const [worst] = findings
  const keepsUp = worst === undefined && isOnSchedule
  const diagnosis: GroupDiagnosis = {
    asOfMs: context.nowMs,
    verdict: worst === undefined ? verdictWithDeleted(context) : toVerdict(worst),
    findings,
    members,
    lag: context.detail.summary.lag,
    topicLags: sumByTopic(context.partitions),
    ...trend,
    keepingUp: context.partitions.filter(it => keepsUp || isAwaitingCommit(it)).map(it => it.name),
    held,
    standing: stalled,
    readPerSecond,
    writtenPerSecond: context.produceRate,
  }
  return { diagnosis, drafts }
}

/** Adds up numbers instead of lags, since a group may have 100,000 partitions. */
function sumByTopic(partitions: readonly PartitionState[]): NonNullable<GroupDiagnosis['topicLags']> {
  const sums = new Map<string, { records: number; isExact: boolean }>()
  for (const partition of partitions) {
    let sum = sums.get(partition.topic)
    if (sum === undefined) {
      sum = { records: 0, isExact: true }
      sums.set(partition.topic, sum)
    }
    const records = knownRecords(toPartitionLag(partition))
    sum.records += records ?? 0
    sum.isExact &&= records !== null
  }
  return [...sums].map(([topic, { records, isExact }]) => ({ topic, lag: toTotalLag(records, isExact) }))
}

function judgePace(context: GroupContext, stoppedPartitions: number) {
  const { detail, members, partitions, produceRate, totals = [] } = context
  const hasNoConsumer = members.length === 0 && !commitsWithoutMembers(context)
  const hasStopped = hasNoConsumer || stoppedPartitions > 0
  // Once commits stop, the rate between the last ones is stale.
  const readPerSecond = hasStopped ? (detail.summary.committedPerSecond ?? null) : context.consumeRate
  // A group that commits rarely keeps up although its lag grows most of the time.
  const isOnSchedule = !hasStopped && isKeepingUp(context)
  const lagging = partitions.filter(it => it.waiting > 0)
  // The sawtooth of earlier commits says nothing about a group that has stopped altogether.
  const isAllStopped = hasNoConsumer || (hasStopped && stoppedPartitions >= lagging.length)
  const emptySinceMs = hasNoConsumer ? context.progress.settledSinceMs : 0
  const lastCommitMs = lagging.reduce((last, it) => Math.max(last, it.progress?.movedMs ?? 0), 0)
  const sinceMs = isAllStopped ? Math.max(emptySinceMs, lastCommitMs) : 0
  const recent = sinceMs === 0 ? totals : totals.filter(it => it.atMs >= sinceMs)
  const trend = judgeTrend(detail.summary, recent, {
    isKeepingUp: isOnSchedule,
    hasStopped,
    consumeRate: readPerSecond,
    produceRate,
  })
  return { trend, isOnSchedule, readPerSecond }
}

function findSymptoms(context: GroupContext, consumer: MemberContext, absence: Absence | undefined): MemberSymptoms {
  if (absence !== undefined) return { consumer, absence, stalled: consumer.partitions.filter(it => it.waiting > 0) }
  // A static member that has shut down cleanly keeps its partitions until it returns.
  const hasLeft = (consumer.activity?.member.end ?? null) !== null
  return { consumer, absence, stalled: hasLeft ? [] : findStalledPartitions(context, consumer) }
}

/** Causes come before their effects, and an effect that a cause explains is left out. */
function checkGroup(context: JudgedContext, symptoms: readonly MemberSymptoms[], absences: readonly Absence[]): Draft[] {
  const stuck = symptoms.filter(it => it.absence === undefined && it.stalled.length > 0)
  const ofShareGroup = checkShareGroup(context)
  const causes = [
    ...checkNotReady(context),
    ...describeAbsences(context, absences),
    // A share group keeps consuming while members join and leave.
    ...(isShareGroup(context.detail.summary) ? [] : checkChurn(context)),
    ...(absences.length === 0 ? checkDelayedRebalance(context) : []),
    ...checkTransactions(context),
    ...describeStuckMembers(context, stuck),
    ...(ofShareGroup.length > 0 ? ofShareGroup : checkUnaccepted(context)),
  ]
  return [
    ...checkPastEnd(context),
    ...causes,
    ...checkDrops(context),
    ...checkRetention(context),
    ...checkDeleted(context),
    ...(causes.length === 0 ? [...checkLag(context), ...checkStopped(context)] : []),
    ...checkUnassigned(context),
  ]
}

function verdictWithDeleted(context: JudgedContext): GroupDiagnosis['verdict'] {
  const verdict = verdictWithoutFindings(context)
  const { removed = 0 } = context.detail.summary
  return removed === 0 ? verdict : { ...verdict, tone: 'warn', rest: joinSentences(verdict.rest, describeDeleted(removed)) }
}

function classifyMember({ consumer, absence, stalled }: MemberSymptoms): MemberDiagnosis['state'] {
  if (absence !== undefined) return absence.how
  if (stalled.length > 0) return 'stuck'
  return consumer.activity?.member.end === null ? 'alive' : 'unknown'
}

function diagnoseMember({ nowMs }: GroupContext, symptoms: MemberSymptoms): MemberDiagnosis {
  const { consumer, stalled } = symptoms
  const { member, name, activity } = consumer
  const toStalledPartition = ({ topic, partition, nextOffset, stalledMs, waiting }: PartitionState): StalledPartition => ({
    topic,
    partition,
    offset: nextOffset,
    sinceMs: nowMs - stalledMs,
    waiting,
  })
  return {
    memberId: member.memberId,
    name,
    state: classifyMember(symptoms),
    heardMs: activity?.member.lastMs ?? null,
    sessionEndsMs: activity === undefined ? null : findSessionEndMs(activity),
    maxPollIntervalMs: findMaxPollIntervalMs(consumer),
    commitsEveryMs: consumer.commitIntervalMs,
    standing: stalled.map(toStalledPartition),
  }
}
