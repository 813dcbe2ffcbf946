// The entry point of a group's diagnosis: runs the checks, and derives the verdict (the page's headline), the lag trend and the
// state of each member. Checks return drafts, which are ranked and worded as findings.
// A partition's `waiting` is its lag without transaction markers. It is "stalled" if its commit is overdue; the result calls
// those partitions `standing`, and those that an open transaction blocks `held`.
// Example: one member has not committed its partitions for minutes although records are waiting. It gets the state `stuck`, and
// that finding becomes the verdict.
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
import { isKeepingUp } from './keeping-up.ts'
import { checkLag, checkNotReady, verdictWithoutFindings } from './pace.ts'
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

/** Churn means that members keep joining and leaving. It is looked for in this period. */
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
  const recentRebalances = rebalances.filter(it => it.atMs > nowMs - churnWindowMs)
  const stays = findShortStays(recentRebalances)
  const firstStay = stays[0]
  const lastStay = stays.at(-1)
  if (firstStay === undefined || lastStay === undefined || stays.length < staysMin || context.members.length === 0) return []
  const everyMs = (lastStay.untilMs - firstStay.untilMs) / (stays.length - 1)
  const hasCalmedDown = nowMs - lastStay.untilMs > Math.max(calmAfterMinMs, 2 * everyMs)
  if (hasCalmedDown) return []
  const sinceFirstStay = recentRebalances.filter(it => it.atMs >= firstStay.fromMs)
  const draft = groupDraft(context, {
    id: 'rebalances-repeat',
    role: 'symptom',
    level: 'risk',
    harmless: 'This is harmless if instances are started and stopped on purpose.',
    sentence: `${context.name} keeps rebalancing.`,
    evidence: `It rebalanced ${sinceFirstStay.length} times in ${formatSeconds(nowMs - firstStay.fromMs)}. The last time: ${sinceFirstStay.at(-1)?.reason}.`,
    cure: 'Find out why members come and go: an application that restarts, a new consumer for each request, or a consumer that polls too late.',
    sinceMs: firstStay.fromMs,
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
    const hasNoRemainingMember = membersAfter !== null && membersAfter <= joined.length
    for (const { memberId, clientId } of hasNoRemainingMember ? [] : left) {
      const fromMs = joinedMs.get(memberId)
      const followsLastStay = fromMs !== undefined && fromMs >= (stays.at(-1)?.untilMs ?? 0)
      if (followsLastStay && atMs - fromMs <= shortStayMs) stays.push({ clientId, fromMs, untilMs: atMs })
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
  // These members are sending heartbeats, but have not sent their JoinGroup.
  const lateMembers = members.filter(
    ({ activity }) => activity?.member.joiningSinceMs === null && activity.member.counts.heartbeats.lastMs > 0,
  )
  const lateNames = lateMembers.map(it => it.name)
  const awaitedMembers = lateMembers.length === 0 ? 'a member' : nameOrCount(lateNames, 'member')
  return [
    groupDraft(context, {
      id: 'rebalance-held-up',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if it is finishing a long batch.',
      sentence: `The rebalance of ${context.name} has waited ${formatSeconds(waitedMs)} for ${awaitedMembers}.`,
      evidence:
        lateMembers.length === 0
          ? 'A member has not rejoined: it is busy with records, or it has exited without leaving the group.'
          : 'A member rejoins only when it polls. Partitions that move are not consumed meanwhile.',
      cure: 'Find out what keeps the member from polling.',
      sinceMs: progress.settledSinceMs,
      members: lateMembers,
    }),
  ]
}

/** A member with its symptoms. */
interface MemberSymptoms {
  readonly consumer: MemberContext
  /** Set if the member has disconnected or gone silent, but still has its partitions. */
  readonly absence: Absence | undefined
  readonly stalled: readonly PartitionState[]
}

/** Diagnoses a group. One sample from any cluster is enough; the optional fields of `GroupInput` make the diagnosis more precise. */
export const diagnoseGroup = (input: GroupInput): GroupDiagnosis => examineGroup(input).diagnosis

/** Also returns the group's own drafts, for the diagnosis of the cluster. */
export function examineGroup(input: GroupInput): { readonly diagnosis: GroupDiagnosis; readonly drafts: readonly Draft[] } {
  const contextWithoutTrend = buildGroupContext(input)
  const absences = findAbsentMembers(contextWithoutTrend)
  const absenceByMember = new Map(absences.map(it => [it.consumer, it]))
  const symptoms = contextWithoutTrend.members.map(consumer =>
    findSymptoms(contextWithoutTrend, consumer, absenceByMember.get(consumer)),
  )
  const members = symptoms.map(it => diagnoseMember(contextWithoutTrend, it))
  const blockedPartitions = findBlockedPartitions(contextWithoutTrend).map(toPartitionPosition)
  const stalledPartitions = concatenate(members.map(it => it.standing))
  const { trend, isOnSchedule, consumeRate } = judgePace(contextWithoutTrend, blockedPartitions.length + stalledPartitions.length)
  const context: JudgedContext = { ...contextWithoutTrend, ...trend }
  const drafts = checkGroup(context, symptoms, absences)
  const findings = toFindings([...(input.clientDrafts ?? []), ...drafts], context.nowMs)
  const [worstFinding] = findings
  const keepsUp = worstFinding === undefined && isOnSchedule
  const diagnosis: GroupDiagnosis = {
    asOfMs: context.nowMs,
    verdict: worstFinding === undefined ? verdictWithDeleted(context) : toVerdict(worstFinding),
    findings,
    members,
    lag: context.detail.summary.lag,
    topicLags: sumByTopic(context.partitions),
    ...trend,
    keepingUp: context.partitions.filter(it => keepsUp || isAwaitingCommit(it)).map(it => it.name),
    held: blockedPartitions,
    standing: stalledPartitions,
    readPerSecond: consumeRate,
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

/** Derives the lag trend and the consume rate. `stoppedCount` is the number of partitions that are stalled or blocked. */
function judgePace(context: GroupContext, stoppedCount: number) {
  const { detail, members, partitions, produceRate, totals = [] } = context
  const hasNoConsumer = members.length === 0 && !commitsWithoutMembers(context)
  const hasStopped = hasNoConsumer || stoppedCount > 0
  // Once commits stop, the rate between the last ones is stale.
  const consumeRate = hasStopped ? (detail.summary.committedPerSecond ?? null) : context.consumeRate
  // A group that commits rarely keeps up although its lag grows most of the time.
  const isOnSchedule = !hasStopped && isKeepingUp(context)
  const laggingPartitions = partitions.filter(it => it.waiting > 0)
  // If the whole group has stopped, only the samples since then show its trend. Earlier ones would show the lag falling at commits.
  const isAllStopped = hasNoConsumer || (hasStopped && stoppedCount >= laggingPartitions.length)
  // `settledSinceMs` is when the group entered its current state.
  const emptySinceMs = hasNoConsumer ? context.progress.settledSinceMs : 0
  const lastCommitMs = laggingPartitions.reduce((last, it) => Math.max(last, it.progress?.lastCommitMs ?? 0), 0)
  const sinceMs = isAllStopped ? Math.max(emptySinceMs, lastCommitMs) : 0
  const relevantSamples = sinceMs === 0 ? totals : totals.filter(it => it.atMs >= sinceMs)
  const trend = judgeTrend(detail.summary, relevantSamples, {
    isKeepingUp: isOnSchedule,
    hasStopped,
    consumeRate,
    produceRate,
  })
  return { trend, isOnSchedule, consumeRate }
}

function findSymptoms(context: GroupContext, consumer: MemberContext, absence: Absence | undefined): MemberSymptoms {
  if (absence !== undefined) return { consumer, absence, stalled: consumer.partitions.filter(it => it.waiting > 0) }
  // A static member that has shut down cleanly keeps its partitions until it returns.
  const hasLeft = (consumer.activity?.member.end ?? null) !== null
  return { consumer, absence, stalled: hasLeft ? [] : findStalledPartitions(context, consumer) }
}

/** Causes come before their effects, and an effect that a cause explains is left out. */
function checkGroup(context: JudgedContext, symptoms: readonly MemberSymptoms[], absences: readonly Absence[]): Draft[] {
  const stuckMembers = symptoms.filter(it => it.absence === undefined && it.stalled.length > 0)
  const shareGroupDrafts = checkShareGroup(context)
  const causes = [
    ...checkNotReady(context),
    ...describeAbsences(context, absences),
    // A share group keeps consuming while members join and leave.
    ...(isShareGroup(context.detail.summary) ? [] : checkChurn(context)),
    ...(absences.length === 0 ? checkDelayedRebalance(context) : []),
    ...checkTransactions(context),
    ...describeStuckMembers(context, stuckMembers),
    ...(shareGroupDrafts.length > 0 ? shareGroupDrafts : checkUnaccepted(context)),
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

/** The verdict of a group without findings. It becomes a warning if records were deleted before the group committed them. */
function verdictWithDeleted(context: JudgedContext): GroupDiagnosis['verdict'] {
  const verdict = verdictWithoutFindings(context)
  const { removed = 0 } = context.detail.summary
  return removed === 0 ? verdict : { ...verdict, tone: 'warn', rest: joinSentences(verdict.rest, describeDeleted(removed)) }
}

function classifyMember({ consumer, absence, stalled }: MemberSymptoms): MemberDiagnosis['state'] {
  if (absence !== undefined) return absence.how
  if (stalled.length > 0) return 'stuck'
  const isObservedInGroup = consumer.activity?.member.end === null
  return isObservedInGroup ? 'alive' : 'unknown'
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
