// Chooses the *verdict* for a group in which the diagnosis has found no problem. A verdict is the headline of the group's page, such as
// "The group is catching up.", with a tone and an explanation. The `judge…` functions return verdicts.
// Two situations are normal at first, but become problems if they last: a backlog, and a streams group that is not ready. The two `check…`
// functions at the end of the file report these as *findings*. A `Draft` is a finding that has not been merged with the others yet.
import { formatSlowRate } from '../../../shared/text/numbers.ts'
import type { Verdict } from '../../../contract/views/findings.ts'
import { secondsToCatchUp } from '../../../contract/lag.ts'
import { judgeKeepingUp } from './keeping-up.ts'
import { checkUnassigned } from '../missing-consumers.ts'
import { describeBacklog, describeUnknownLag, hasUnknownLag } from '../lag-text.ts'
import { type GroupProgress, isNotReady, isRebalancing } from '../../../sampling/progress/progress.ts'
import type { ContextWithTrend, GroupDiagnosisContext } from '../group-context.ts'
import { defaultStallThresholdMs, minStallThresholdMs, overdueForIntervalMs } from '../../../sampling/progress/stall-rule.ts'
import { findLastCommitMs, findLongestStallMs } from '../partition-state.ts'
import { isAwaitingCommit, isClearlyFaster } from './lag-trend.ts'
import { type Draft, plainVerdict } from '../../finding.ts'
import { asSentence, formatSeconds, nameOrCount } from '../../wording.ts'
import { dateFrom, describeLag, groupDraft, formatWaiting } from '../group-draft.ts'
import { explainSlowness } from '../slowness.ts'
import { judgeCommitPause } from '../commit-pause.ts'
import { judgeNoConsumers, judgeStandaloneConsumer } from '../memberless-verdicts.ts'
import { judgeNoOffsets, judgeUnreadableEndOffsets } from '../unknown-lag-verdicts.ts'

type Rule = (context: ContextWithTrend) => Verdict | undefined

/** Each rule returns a verdict, or undefined if it doesn't apply. The first that applies wins. */
const rules: readonly Rule[] = [
  // The group cannot consume, has no known lag, or has nobody consuming. A low lag must not be reported as keeping up then.
  judgeNotReady,
  judgeUnreadableEndOffsets,
  judgeNoOffsets,
  judgeNoConsumers,
  // The lag is normal for the group's traffic and commit interval, so it needs no explanation.
  judgeKeepingUpWithTrend,
  // The lag is higher than normal. These rules name a circumstance that explains it.
  judgeRebalancing,
  judgeUnassigned,
  judgeStandaloneConsumer,
  judgeCommitPause,
  // Nothing explains the lag, but it is shrinking.
  judgeCatchingUp,
]

/** The verdict for a group without findings. */
export function verdictWithoutFindings(context: ContextWithTrend): Verdict {
  for (const rule of rules) {
    const verdict = rule(context)
    if (verdict !== undefined) return verdict
  }
  // No rule explains the lag, so the consumers may be too slow.
  const slowness = explainSlowness(context)
  if (slowness !== undefined) return plainVerdict('info', slowness.sentence, slowness.evidence)
  const lag = context.detail.summary.lag.kind === 'unknown' ? 'unknown' : describeLag(context)
  return plainVerdict('info', `The lag is ${lag}.`, explainUnknownTrend(context))
}

/** The explanation for a lag about which nothing more can be said yet. */
function explainUnknownTrend({ consumeRate, partitions, trend }: ContextWithTrend): string {
  if (hasUnknownLag(partitions)) return describeUnknownLag(partitions)
  if (consumeRate === null) return 'The consume rate is not known yet.'
  return trend === 'keeping-up' ? 'These records have only just arrived.' : 'Its trend is not known yet.'
}

const notReadyReason = 'It gets no tasks while a source topic or an internal topic is missing, or partition counts do not match.'

function judgeNotReady({ detail }: GroupDiagnosisContext): Verdict | undefined {
  return isNotReady(detail.summary.state) ? plainVerdict('info', 'The group is not ready.', notReadyReason) : undefined
}

/** Applies if the lag is normal. "The group is keeping up" would mislead if that lag is slowly growing, so the verdict then says so. */
function judgeKeepingUpWithTrend(context: ContextWithTrend): Verdict | undefined {
  const verdict = judgeKeepingUp(context)
  const isKeepingUp = verdict?.tone === 'good'
  if (!isKeepingUp || context.trend !== 'growing') return verdict
  const rate = formatSlowRate(context.trendPerSecond ?? 0)
  return plainVerdict(
    'info',
    'The lag is growing, although commits are on time.',
    `The lag of ${describeLag(context)} is growing by ${rate}.`,
  )
}

function judgeRebalancing({ detail, partitions }: GroupDiagnosisContext): Verdict | undefined {
  if (!isRebalancing(detail.summary.state)) return undefined
  return plainVerdict(
    'info',
    'The group is rebalancing.',
    `Partitions that move are not consumed meanwhile. ${asSentence(formatWaiting(partitions))}`,
  )
}

/**
 * Applies if partitions have lag and no member. `checkUnassigned` normally reports that only after a while. Here it is called without that
 * delay, to borrow its text.
 */
function judgeUnassigned(context: GroupDiagnosisContext): Verdict | undefined {
  const waitedMinMs = 0
  const [finding] = checkUnassigned(context, waitedMinMs)
  return finding && plainVerdict('info', finding.sentence, finding.evidence)
}

/** Two commit intervals, with a cap, because the waits that they are estimated from grow with a backlog. */
const computeLateAfterMs = (commitIntervalMs: number | null): number =>
  Math.min(defaultStallThresholdMs, overdueForIntervalMs(commitIntervalMs))

function judgeCatchingUp(context: ContextWithTrend): Verdict | undefined {
  const seconds = secondsToCatchUp(context.detail.summary.lag, context.trendPerSecond)
  if (context.trend !== 'shrinking' || seconds === null) return undefined
  // A forecast would assume that these partitions get their turn.
  const unserved = context.members.flatMap(({ partitions, commitIntervalMs }) =>
    partitions.filter(it => it.stalledMs >= computeLateAfterMs(commitIntervalMs)),
  )
  if (unserved.length > 0) {
    const names = unserved.map(it => it.name)
    return plainVerdict(
      'info',
      `The lag is shrinking, except in ${nameOrCount(names, 'partition')}.`,
      `${asSentence(formatWaiting(unserved, 'waiting there'))} A consumer may process one partition at a time, or may have paused some.`,
    )
  }
  return plainVerdict(
    'good',
    'The group is catching up.',
    `Its lag of ${describeLag(context)} will be gone in about ${formatSeconds(seconds * 1_000)}.`,
  )
}

/** Returns a backlog that has outlasted several commits while records keep arriving. The lag that a burst leaves is normal. */
function findLastingBacklog(context: ContextWithTrend): GroupProgress['openBacklog'] {
  const { consumeRate, members, nowMs, partitions, produceRate, waitingRecords } = context
  // A partition has a backlog while its records have to wait for more than one commit. The oldest backlog counts.
  const sinceMs = partitions.reduce((earliest, it) => Math.min(earliest, it.progress?.backlogSinceMs ?? nowMs), nowMs)
  const commitIntervalMs = members.reduce((longest, it) => Math.max(longest, it.lastCommitIntervalMs), 0)
  if (findLastCommitMs(partitions) - sinceMs < computeLateAfterMs(commitIntervalMs)) return undefined
  if (isClearlyFaster(consumeRate ?? 0, produceRate ?? 0)) return undefined
  // The group is not too slow if it has no consumers, or if its lag is normal.
  const hasOtherExplanation = judgeNoConsumers(context) !== undefined || judgeKeepingUp(context) !== undefined
  return hasOtherExplanation || explainSlowness(context) === undefined ? undefined : { sinceMs, lag: waitingRecords }
}

/** Only recovery or departure ends a reported backlog. An unknown trend, as after a rebalance, does not. */
function hasBacklogEnded(context: ContextWithTrend, initialLag: number): boolean {
  const { detail, partitions, trend, waitingRecords } = context
  if (judgeNoConsumers(context) !== undefined)
    return waitingRecords === 0 || findLongestStallMs(partitions) >= minStallThresholdMs
  if (trend === 'shrinking' || trend === 'caught-up') return true
  return trend === 'keeping-up' && (waitingRecords < initialLag || isAwaitingCommit(detail.summary))
}

/** Reports a group that is too slow, until it recovers. */
export function checkLag(context: ContextWithTrend): Draft[] {
  const { members, name, progress } = context
  if (progress.openBacklog && hasBacklogEnded(context, progress.openBacklog.lag)) progress.openBacklog = undefined
  progress.openBacklog ??= findLastingBacklog(context)
  if (progress.openBacklog === undefined) return []
  const slowness = explainSlowness(context) ?? {
    sentence: `${name} has fallen behind.`,
    evidence: describeBacklog(context),
    cure: 'If the lag does not shrink, process records faster.',
    members,
  }
  return [
    groupDraft(context, {
      id: 'group-behind',
      harmless: 'This is harmless during a temporary peak.',
      // A backlog shows only with the first commit that leaves it.
      ...dateFrom(context, progress.openBacklog.sinceMs, minStallThresholdMs),
      ...slowness,
    }),
  ]
}

/**
 * Reports a streams group that stays in the state NotReady. The cause is unknown here, because the coordinator tells it only to the
 * members. If Brokerbench can observe the members' requests, another check reports the cause, and its finding replaces this one.
 */
export function checkNotReady(context: GroupDiagnosisContext): Draft[] {
  const { detail, name, nowMs, progress } = context
  const waitedMs = nowMs - progress.inStateSinceMs
  // `progress` comes from periodic samples, and `detail` from a separate request. Either may be outdated, so both must show this state.
  const isNotReadyInBoth = isNotReady(detail.summary.state) && isNotReady(progress.state ?? '')
  if (!isNotReadyInBoth || waitedMs < minStallThresholdMs) return []
  return [
    groupDraft(context, {
      id: 'group-not-ready',
      harmless: 'This is harmless if its topics are about to be created.',
      sentence: `${name} has not been ready for ${formatSeconds(waitedMs)}.`,
      evidence: notReadyReason,
      cure: "Look for missing topics in the group's Topology tab. The application's log has the exact cause.",
      sinceMs: progress.inStateSinceMs,
    }),
  ]
}
