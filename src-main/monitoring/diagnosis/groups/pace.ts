// Judges whether a group keeps up with its producers, and words the verdict of a group without findings.
import { isShareGroup, consumerNames } from '../../../shared/wording/member-name.ts'
import { formatRate, formatSlowRate, plural } from '../../../shared/text/numbers.ts'
import type { Verdict } from '../../../contract/views/findings.ts'
import { formatLag, secondsToCatchUp } from '../../../contract/lag.ts'
import {
  commitsWithoutMembers,
  describeBacklog,
  describeUnknownLag,
  explainEmptyLag,
  hasUnknownLag,
  checkUnassigned,
  mayBeBetweenCommits,
} from './offsets.ts'
import { fewRecords, isNotReady, isRebalancing } from './progress.ts'
import { isClearlyFaster, isWorkingOffBurst, mayBeCatchingUp } from './lag-trend.ts'
import {
  findMostWaiting,
  type JudgedContext,
  type Owner,
  type PartitionState,
  type GroupContext,
  waitingIn,
} from './group-context.ts'
import { fetchStatus, minStallThresholdMs } from './stalled-partitions.ts'
import { type Draft, plainVerdict } from '../finding.ts'
import { asSentence, formatSeconds, joinSentences } from '../wording.ts'
import { type GroupDraft, groupDraft, formatWaiting, formatRecordRate } from './group-draft.ts'

/** A lag of fewer records than are produced in this time is normal. */
const normalLagSeconds = 5
/** A partition with at least this share of its member's lag is named instead of the member. */
const ownShare = 0.9
/** A commit interval this long is worth mentioning, since most clients commit every 5 s. */
const rareMinMs = 10_000

type Rule = (context: JudgedContext) => Verdict | undefined

/** The first rule that returns a verdict applies. */
const rules: readonly Rule[] = [
  notReady,
  noOffsets,
  noConsumers,
  keepsUpWithTrend,
  rebalancing,
  unassigned,
  withoutMembers,
  notCommitted,
  catchesUp,
]

/** Sentences state the same lag as the figure below them. */
const describeLag = ({ detail }: GroupContext): string => formatLag(detail.summary.lag, 'sentence')

/** The verdict for a group without findings. */
export function verdictWithoutFindings(context: JudgedContext): Verdict {
  for (const rule of rules) {
    const verdict = rule(context)
    if (verdict !== undefined) return verdict
  }
  const slow = explainSlowness(context)
  if (slow !== undefined) return plainVerdict('info', slow.sentence, slow.evidence)
  return plainVerdict('info', `The lag is ${describeLag(context)}.`, explainMissingPace(context))
}

function explainMissingPace({ consumeRate, partitions, trend }: JudgedContext): string {
  if (hasUnknownLag(partitions)) return describeUnknownLag(partitions)
  if (consumeRate === null) return 'The consume rate is not known yet.'
  return trend === 'keeping-up' ? 'These records have only just arrived.' : 'Its trend is not known yet.'
}

/** Only reports a group that has been lagging for a while, since every group lags after a burst. */
export function checkLag(context: JudgedContext): Draft[] {
  const sinceMs = context.partitions.reduce((first, it) => Math.min(first, it.progress?.behindSinceMs ?? first), context.nowMs)
  if (context.nowMs - sinceMs < minStallThresholdMs) return []
  if (noConsumers(context) !== undefined || keepsUpWithTrend(context) !== undefined) return []
  const slow = explainSlowness(context)
  if (slow === undefined) return []
  return [
    groupDraft(context, {
      id: 'group-behind',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless during a temporary peak.',
      sinceMs,
      ...slow,
    }),
  ]
}

const notReadyReason = 'It gets no tasks while a source topic or an internal topic is missing, or partition counts do not match.'

function notReady({ detail }: GroupContext): Verdict | undefined {
  return isNotReady(detail.summary.state) ? plainVerdict('info', 'The group is not ready.', notReadyReason) : undefined
}

/** Only the members are told the cause. Where their requests are observed, a finding about that cause replaces this one. */
export function checkNotReady(context: GroupContext): Draft[] {
  const { detail, name, nowMs, progress } = context
  const waitedMs = nowMs - progress.settledSinceMs
  if (!isNotReady(detail.summary.state) || !isNotReady(progress.state ?? '') || waitedMs < minStallThresholdMs) return []
  return [
    groupDraft(context, {
      id: 'group-not-ready',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if its topics are about to be created.',
      sentence: `${name} has not been ready for ${formatSeconds(waitedMs)}.`,
      evidence: notReadyReason,
      cure: "Look for missing topics in the group's Topology tab. The application's log has the exact cause.",
      sinceMs: progress.settledSinceMs,
    }),
  ]
}

function noOffsets({ detail: { summary }, partitions, members }: GroupContext): Verdict | undefined {
  if (partitions.some(it => it.committed !== null)) {
    if (partitions.some(it => it.lag !== null)) return undefined
    return plainVerdict('warn', 'The lag is unknown.', 'The end offsets could not be read.')
  }
  const connected =
    members.length === 0 ? '' : `${plural(members.length, 'member')} ${members.length === 1 ? 'is' : 'are'} connected`
  if (isShareGroup(summary)) return plainVerdict('muted', 'The share group has no offsets yet.', connected && `${connected}.`)
  if (!['', 'consumer', 'streams'].includes(summary.protocolType)) {
    const who = summary.protocolType === 'connect' ? 'Workers of Kafka Connect' : `Clients of the type ${summary.protocolType}`
    return plainVerdict(
      'muted',
      'This group consumes no records.',
      joinSentences(`${who} use it to share their work.`, connected && `${connected}.`),
    )
  }
  if (partitions.length > 0 && partitions.every(it => it.endOffset === null))
    return plainVerdict('muted', 'The lag is unknown.', 'Its topics could not be read. This user may lack Describe on them.')
  return plainVerdict('muted', 'No offset has been committed yet.', connected && `${connected}, and the lag is unknown.`)
}

function noConsumers(context: GroupContext): Verdict | undefined {
  if (context.members.length > 0 || context.hasStandalone || commitsWithoutMembers(context)) return undefined
  // Only a second commit can tell a reset from an application that commits without joining.
  const movedMs = context.partitions.reduce((last, it) => Math.max(last, it.progress?.movedMs ?? 0), 0)
  const backlog = describeBacklog(context)
  if (context.nowMs - movedMs < minStallThresholdMs && !isShareGroup(context.detail.summary))
    return plainVerdict('info', 'The group has no members, but its offsets have just changed.', backlog)
  const tone = context.waiting === 0 ? 'muted' : 'info'
  return mayBeBetweenCommits(context)
    ? plainVerdict(tone, 'The group has no members.', `${backlog} A job that commits without joining may still be running.`)
    : plainVerdict(tone, 'The group has no consumers.', backlog)
}

export const isKeepingUp = (context: GroupContext): boolean => (keepsUp(context) ?? waitsForTransaction(context))?.tone === 'good'

/** Each commit may look fine while the lag creeps up over the whole window. */
function keepsUpWithTrend(context: JudgedContext): Verdict | undefined {
  const verdict = keepsUp(context) ?? waitsForTransaction(context)
  if (verdict?.tone !== 'good' || context.trend !== 'growing') return verdict
  const rate = formatSlowRate(context.trendPerSecond ?? 0)
  return plainVerdict(
    'info',
    'The lag is growing, although commits are on time.',
    `The lag of ${describeLag(context)} is growing by ${rate}.`,
  )
}

/** Whether its last commit covered all waiting records, and the next one is not overdue. */
function commitsOnSchedule({ partitions, commitIntervalMs }: Owner): boolean {
  return partitions.every(({ waiting, stalledMs, progress }) => {
    if (waiting <= fewRecords) return true
    const hasNoBacklog = progress?.behindSinceMs === null
    return hasNoBacklog && commitIntervalMs !== null && stalledMs <= 1.25 * commitIntervalMs + 2_000
  })
}

function keepsUp(context: GroupContext): Verdict | undefined {
  const { partitions, waiting } = context
  const produceRate = context.produceRate ?? 0
  const owners = [...context.members, context.unowned]
  const commitIntervalMs = owners.reduce((most, it) => Math.max(most, it.commitIntervalMs ?? 0), 0)
  const lastWaitMs = owners.reduce((most, it) => Math.max(most, it.lastWaitMs), 0)
  const longestStallMs = partitions.reduce((most, it) => Math.max(most, it.stalledMs), 0)
  const isOnSchedule = owners.every(commitsOnSchedule)
  const commitsRarely = isOnSchedule && commitIntervalMs >= rareMinMs && context.progress.commits > 0
  const isLagSmall = waiting <= Math.max(fewRecords, produceRate * normalLagSeconds) && longestStallMs < minStallThresholdMs
  const fitsCommitInterval = isOnSchedule && waiting <= produceRate * (commitIntervalMs / 1_000 + normalLagSeconds)
  const isBetweenRareCommits = commitsRarely && longestStallMs <= 2 * commitIntervalMs
  if (!isLagSmall && !fitsCommitInterval && !isBetweenRareCommits) return undefined
  if (hasUnknownLag(partitions)) return partlyUnknown(context)
  const mentionsInterval = commitsRarely && !isShareGroup(context.detail.summary) && lastWaitMs >= rareMinMs && waiting > 0
  const rest = joinSentences(
    describeConsumption(context),
    mentionsInterval && `Last commit interval: ${formatSeconds(lastWaitMs)}.`,
    explainEmptyLag(context),
  )
  return plainVerdict('good', 'The group is keeping up.', rest)
}

function describeConsumption(context: GroupContext): string {
  const { partitions, consumeRate, waiting } = context
  if (consumeRate !== null && consumeRate > 0) return `It consumes ${formatRecordRate(consumeRate)}.`
  if (waiting === 0) return `It has consumed all records of ${plural(partitions.length, 'partition')}.`
  return `Its lag is ${describeLag(context)}.`
}

/** The group has consumed everything that it can. A transaction that is blocking has a finding instead. */
function waitsForTransaction(context: GroupContext): Verdict | undefined {
  const { partitions } = context
  const held = partitions.find(it => it.heldBy !== undefined)?.heldBy
  if (held === undefined || partitions.some(it => it.heldBy === undefined && it.waiting > fewRecords)) return undefined
  if (hasUnknownLag(partitions)) return partlyUnknown(context)
  return held.transactionalId === null
    ? plainVerdict('info', 'The group is waiting for an open transaction.', `Its lag is ${describeLag(context)}.`)
    : plainVerdict('good', 'The group is keeping up.', `It is waiting for ${held.transactionalId} to commit its transaction.`)
}

function partlyUnknown(context: GroupContext): Verdict {
  const main =
    context.detail.summary.lag.kind === 'at-least' ? `The lag is ${describeLag(context)}.` : 'The lag is partly unknown.'
  return plainVerdict('info', main, describeUnknownLag(context.partitions))
}

function rebalancing({ detail, partitions }: GroupContext): Verdict | undefined {
  if (!isRebalancing(detail.summary.state)) return undefined
  return plainVerdict(
    'info',
    'The group is rebalancing.',
    `Partitions that move are not consumed meanwhile. ${asSentence(formatWaiting(partitions))}`,
  )
}

function unassigned(context: GroupContext): Verdict | undefined {
  const [found] = checkUnassigned(context, 0)
  return found && plainVerdict('info', found.sentence, found.evidence)
}

function withoutMembers(context: GroupContext): Verdict | undefined {
  const { consumeRate, members, partitions } = context
  if (members.length > 0 || !commitsWithoutMembers(context)) return undefined
  if (consumeRate === null)
    return plainVerdict(
      'info',
      'A client is consuming without joining the group.',
      asSentence(formatWaiting(partitions, 'awaiting its next commit')),
    )
  const rest = `A client commits ${formatRecordRate(consumeRate)} without joining, and ${formatWaiting(partitions)}.`
  return plainVerdict('info', 'The group has no members, but its offsets are advancing.', rest)
}

/** A pause in commits that is too short for an alarm. */
function notCommitted(context: GroupContext): Verdict | undefined {
  const { nowMs, partitions, members, produceRate } = context
  const longestStallMs = partitions.reduce((most, it) => Math.max(most, it.stalledMs), 0)
  const lastCommitMs = partitions.reduce((last, it) => Math.max(last, it.progress?.movedMs ?? 0), 0)
  const pauseMs = Math.min(longestStallMs, nowMs - lastCommitMs)
  const commitIntervalMs = members.reduce((most, it) => Math.max(most, it.commitIntervalMs ?? 0), 0)
  if (pauseMs < Math.max(rareMinMs, 1.25 * commitIntervalMs)) return undefined
  if (isShareGroup(context.detail.summary))
    return plainVerdict(
      'info',
      `The start offset has not advanced for ${formatSeconds(pauseMs)}.`,
      asSentence(formatWaiting(partitions, 'not accepted yet')),
    )
  const count = asSentence(
    `${formatWaiting(partitions, 'not committed')}${produceRate === 0 ? ', and nothing is being produced' : ''}`,
  )
  return plainVerdict('info', `No commit was seen for ${formatSeconds(pauseMs)}.`, `${count} ${explainMissingCommits(context)}`)
}

function explainMissingCommits(context: GroupContext): string {
  if (context.members.length === 0) return 'Its consumer is still connected.'
  const statuses = context.members.map(member => fetchStatus(context, member))
  return statuses.includes('active') && !statuses.includes('stopped')
    ? 'Its members are still fetching, so they may just commit rarely.'
    : 'Either its members commit rarely, or they are blocked.'
}

function catchesUp(context: JudgedContext): Verdict | undefined {
  const seconds = secondsToCatchUp(context.detail.summary.lag, context.trendPerSecond)
  if (context.trend !== 'shrinking' || seconds === null) return undefined
  return plainVerdict(
    'good',
    'The group is catching up.',
    `Its lag of ${describeLag(context)} will be gone in about ${formatSeconds(seconds * 1_000)}.`,
  )
}

/** At least half of the lag, and twice the average share. */
const isMost = (share: number, count: number): boolean => count > 1 && share >= Math.max(0.5, Math.min(0.9, 2 / count))
const percent = (share: number): string => `${Math.round(share * 100)}%`

type Slowness = Pick<GroupDraft, 'sentence' | 'evidence' | 'cure' | 'members'>

function explainSlowness(context: JudgedContext): Slowness | undefined {
  const { members } = context
  const ofAll = describePace(context)
  const worst = findMostWaiting(context.partitions)
  if (ofAll === undefined || worst === undefined) return undefined
  const cure =
    members.length < context.partitions.length || isShareGroup(context.detail.summary)
      ? 'Process records faster, or add members.'
      : 'Process records faster. More members would get no partition.'
  return findSlowMember(context, worst) ?? findHotPartition(context, worst) ?? { ...ofAll, cure, members }
}

/** Undefined unless the group is known not to be catching up. */
function describePace(context: JudgedContext): Pick<Slowness, 'sentence' | 'evidence'> | undefined {
  const { consumeRate, name, produceRate, trend, trendPerSecond } = context
  if (consumeRate === null || produceRate === null) return undefined
  const lag = describeLag(context)
  const rates = isClearlyFaster(produceRate, consumeRate)
    ? `It consumes ${formatRate(consumeRate).replace('/s', '')} of ${formatRecordRate(produceRate)}, with a lag of ${lag}.`
    : undefined
  const sentence = `${name} is not catching up.`
  const sameRates = `It consumes only as fast as records arrive, ${formatRecordRate(consumeRate)}, with a lag of ${lag}.`
  switch (trend) {
    case 'growing':
      return {
        sentence: `${name} is falling behind.`,
        evidence: rates ?? `Its lag of ${lag} is growing by ${formatSlowRate(trendPerSecond ?? 0)}.`,
      }
    case 'steady':
      return isWorkingOffBurst(context.totals ?? [], consumeRate, produceRate) ? undefined : { sentence, evidence: sameRates }
    case 'unknown':
      return mayBeCatchingUp(context.totals ?? [], consumeRate, produceRate)
        ? undefined
        : { sentence, evidence: rates ?? sameRates }
    case 'caught-up':
    case 'keeping-up':
    case 'shrinking':
      return undefined
  }
}

function findSlowMember({ members, name, waiting }: GroupContext, worst: PartitionState): Slowness | undefined {
  const consumer = members.find(it => isMost(waitingIn(it.partitions) / waiting, members.length))
  if (consumer === undefined || worst.waiting >= waitingIn(consumer.partitions) * ownShare) return undefined
  const partitions = consumer.partitions.filter(it => it.waiting > 0).length
  return {
    sentence: `${consumer.name} has most of the lag of ${name}.`,
    evidence: `It has ${percent(waitingIn(consumer.partitions) / waiting)} of the lag, on ${plural(partitions, 'partition')}.`,
    cure: 'Either this member is slower than the others, or its partitions get more records.',
    members: [consumer],
  }
}

function findHotPartition(
  { detail, name, partitions, members, waiting }: GroupContext,
  worst: PartitionState,
): Slowness | undefined {
  if (!isMost(worst.waiting / waiting, partitions.length)) return undefined
  const names = consumerNames(detail, worst)
  const consumedBy = names.length === 1 ? `, and ${names[0]} consumes it` : `, and ${plural(names.length, 'member')} consume it`
  return {
    sentence: `${worst.name} has most of the lag of ${name}.`,
    evidence: `It has ${percent(worst.waiting / waiting)} of the lag${names.length === 0 ? '' : consumedBy}.`,
    cure: 'Either a few keys have most of the records, or its records take longer.',
    members: members.filter(it => it.member.memberId === worst.memberId),
  }
}
