// Chooses the *verdict* for a group in which the diagnosis has found no problem. A verdict is the headline of the group's page, such as
// "The group is catching up.", with a tone and an explanation. A list of rules is tried in order, and the first that applies wins.
// Two situations become problems (*findings*) if they last: a group has a backlog, or a streams group is not ready. The two `check…`
// functions at the end of the file report these. They return *drafts*, which are findings before they have been merged and ranked.
import { formatSlowRate } from '../../../../shared/text/numbers.ts'
import type { Verdict } from '../../../../contract/views/findings.ts'
import { secondsToCatchUp } from '../../../../contract/lag.ts'
import { judgeKeepingUp } from './keeping-up.ts'
import { checkUnassigned } from '../missing-consumers.ts'
import { describeUnknownLag, hasUnknownLag } from '../lag-text.ts'
import { isNotReady, isRebalancing } from '../progress.ts'
import type { ContextWithTrend, GroupContext } from '../group-context.ts'
import { minStallThresholdMs } from '../stalled-partitions.ts'
import { type Draft, plainVerdict } from '../../finding.ts'
import { asSentence, formatSeconds } from '../../wording.ts'
import { describeLag, groupDraft, formatWaiting } from '../group-draft.ts'
import { explainSlowness } from '../slowness.ts'
import { judgeCommitPause } from '../commit-pause.ts'
import { judgeNoConsumers, judgeStandaloneConsumer } from '../memberless-verdicts.ts'
import { judgeNoOffsets, judgeUnreadableEndOffsets } from '../unknown-lag-verdicts.ts'

type Rule = (context: ContextWithTrend) => Verdict | undefined

/** Each rule returns a verdict, or undefined if it doesn't apply. */
const rules: readonly Rule[] = [
  judgeNotReady,
  judgeUnreadableEndOffsets,
  judgeNoOffsets,
  judgeNoConsumers,
  judgeKeepingUpWithTrend,
  judgeRebalancing,
  judgeUnassigned,
  judgeStandaloneConsumer,
  judgeCommitPause,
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
  return plainVerdict('info', `The lag is ${describeLag(context)}.`, explainUnknownTrend(context))
}

function explainUnknownTrend({ consumeRate, partitions, trend }: ContextWithTrend): string {
  if (hasUnknownLag(partitions)) return describeUnknownLag(partitions)
  if (consumeRate === null) return 'The consume rate is not known yet.'
  return trend === 'keeping-up' ? 'These records have only just arrived.' : 'Its trend is not known yet.'
}

const notReadyReason = 'It gets no tasks while a source topic or an internal topic is missing, or partition counts do not match.'

function judgeNotReady({ detail }: GroupContext): Verdict | undefined {
  return isNotReady(detail.summary.state) ? plainVerdict('info', 'The group is not ready.', notReadyReason) : undefined
}

/** Says that the group is keeping up if its commits are on time. If its lag is slowly growing nevertheless, it says that instead. */
function judgeKeepingUpWithTrend(context: ContextWithTrend): Verdict | undefined {
  const verdict = judgeKeepingUp(context)
  const areCommitsOnTime = verdict?.tone === 'good'
  if (!areCommitsOnTime || context.trend !== 'growing') return verdict
  const rate = formatSlowRate(context.trendPerSecond ?? 0)
  return plainVerdict(
    'info',
    'The lag is growing, although commits are on time.',
    `The lag of ${describeLag(context)} is growing by ${rate}.`,
  )
}

function judgeRebalancing({ detail, partitions }: GroupContext): Verdict | undefined {
  if (!isRebalancing(detail.summary.state)) return undefined
  return plainVerdict(
    'info',
    'The group is rebalancing.',
    `Partitions that move are not consumed meanwhile. ${asSentence(formatWaiting(partitions))}`,
  )
}

/** Mentions partitions that have lag and no member. That becomes a finding after a while, and until then its text is the verdict. */
function judgeUnassigned(context: GroupContext): Verdict | undefined {
  const waitedMinMs = 0
  const [finding] = checkUnassigned(context, waitedMinMs)
  return finding && plainVerdict('info', finding.sentence, finding.evidence)
}

function judgeCatchingUp(context: ContextWithTrend): Verdict | undefined {
  const seconds = secondsToCatchUp(context.detail.summary.lag, context.trendPerSecond)
  if (context.trend !== 'shrinking' || seconds === null) return undefined
  return plainVerdict(
    'good',
    'The group is catching up.',
    `Its lag of ${describeLag(context)} will be gone in about ${formatSeconds(seconds * 1_000)}.`,
  )
}

/** Returns the draft of a finding if the group has had a backlog for a while. A brief lag is normal after a burst. */
export function checkLag(context: ContextWithTrend): Draft[] {
  const { nowMs, partitions } = context
  // A partition has a backlog while its records have to wait for more than one commit. The oldest backlog counts.
  const backlogSinceMs = partitions.reduce((earliest, it) => Math.min(earliest, it.progress?.backlogSinceMs ?? nowMs), nowMs)
  if (nowMs - backlogSinceMs < minStallThresholdMs) return []
  // The group is not too slow if it has no consumers, or if its commits are on time.
  const hasOtherExplanation = judgeNoConsumers(context) !== undefined || judgeKeepingUpWithTrend(context) !== undefined
  if (hasOtherExplanation) return []
  const slowness = explainSlowness(context)
  if (slowness === undefined) return []
  return [
    groupDraft(context, {
      id: 'group-behind',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless during a temporary peak.',
      sinceMs: backlogSinceMs,
      ...slowness,
    }),
  ]
}

/**
 * Reports a streams group that stays in the state NotReady. The cause is unknown here, because the coordinator tells it only to the
 * members. If Brokerbench can observe the members' requests, another check reports the cause, and its finding replaces this one.
 */
export function checkNotReady(context: GroupContext): Draft[] {
  const { detail, name, nowMs, progress } = context
  const waitedMs = nowMs - progress.inStateSinceMs
  // `progress` comes from periodic samples, and `detail` from a separate request. Either may be outdated, so both must show this state.
  const isNotReadyInBoth = isNotReady(detail.summary.state) && isNotReady(progress.state ?? '')
  if (!isNotReadyInBoth || waitedMs < minStallThresholdMs) return []
  return [
    groupDraft(context, {
      id: 'group-not-ready',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if its topics are about to be created.',
      sentence: `${name} has not been ready for ${formatSeconds(waitedMs)}.`,
      evidence: notReadyReason,
      cure: "Look for missing topics in the group's Topology tab. The application's log has the exact cause.",
      sinceMs: progress.inStateSinceMs,
    }),
  ]
}
