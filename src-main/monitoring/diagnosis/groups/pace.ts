// Chooses the *verdict* for a group in which the diagnosis has found no problem. A verdict is the headline of the group's page, such as
// "The group is catching up.", with a tone and an explanation. A list of rules is tried in order, and the first that applies wins.
// Two situations become problems (*findings*) if they last: a group has a backlog, or a streams group is not ready. The two `check…`
// functions at the end of the file report these. They return *drafts*, which are findings before they have been merged and ranked.
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import { formatSlowRate, plural } from '../../../shared/text/numbers.ts'
import type { Verdict } from '../../../contract/views/findings.ts'
import { secondsToCatchUp } from '../../../contract/lag.ts'
import { commitJitterFactor, judgeKeepingUp, rareCommitIntervalMs } from './keeping-up.ts'
import { commitsWithoutMembers, checkUnassigned, mayBeBetweenCommits } from './missing-consumers.ts'
import { describeBacklog, describeUnknownLag, hasUnknownLag } from './lag-text.ts'
import { findLastCommitMs, findLongestStallMs } from './partition-state.ts'
import { isNotReady, isRebalancing } from './progress.ts'
import type { ContextWithTrend, GroupContext } from './group-context.ts'
import { fetchStatus, minStallThresholdMs } from './stalled-partitions.ts'
import { type Draft, plainVerdict } from '../finding.ts'
import { asSentence, formatSeconds, joinSentences } from '../wording.ts'
import { describeLag, groupDraft, formatWaiting, formatRecordRate } from './group-draft.ts'
import { explainSlowness } from './slowness.ts'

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

function judgeUnreadableEndOffsets({ partitions }: GroupContext): Verdict | undefined {
  if (!hasCommittedOffsets(partitions) || partitions.some(it => it.lag !== null)) return undefined
  return plainVerdict('warn', 'The lag is unknown.', 'The end offsets could not be read.')
}

const hasCommittedOffsets = (partitions: GroupContext['partitions']): boolean => partitions.some(it => it.committed !== null)

/** The protocol type is empty if the group never had a member. */
const consumingProtocolTypes = ['', 'consumer', 'streams']

function judgeNoOffsets({ detail: { summary }, partitions, members }: GroupContext): Verdict | undefined {
  if (hasCommittedOffsets(partitions)) return undefined
  const hasMembers = members.length > 0
  const connectedText = `${plural(members.length, 'member')} ${members.length === 1 ? 'is' : 'are'} connected`
  const connectedSentence = hasMembers ? `${connectedText}.` : ''
  if (isShareGroup(summary)) return plainVerdict('muted', 'The share group has no offsets yet.', connectedSentence)
  if (!consumingProtocolTypes.includes(summary.protocolType))
    return describeNonConsumerGroup(summary.protocolType, connectedSentence)
  if (partitions.length > 0 && partitions.every(it => it.endOffset === null))
    return plainVerdict('muted', 'The lag is unknown.', 'Its topics could not be read. This user may lack Describe on them.')
  return plainVerdict('muted', 'No offset has been committed yet.', hasMembers ? `${connectedText}, and the lag is unknown.` : '')
}

function describeNonConsumerGroup(protocolType: string, connectedSentence: string): Verdict {
  const clientKind = protocolType === 'connect' ? 'Workers of Kafka Connect' : `Clients of the type ${protocolType}`
  const details = joinSentences(`${clientKind} use it to share their work.`, connectedSentence)
  return plainVerdict('muted', 'This group consumes no records.', details)
}

/** A standalone consumer uses the group's offsets without joining it, as with assign(). It counts as a consumer here. */
function judgeNoConsumers(context: GroupContext): Verdict | undefined {
  const hasConsumer = context.members.length > 0 || context.hasStandaloneConsumer || commitsWithoutMembers(context)
  if (hasConsumer) return undefined
  const backlog = describeBacklog(context)
  // A single recent commit may be an offset reset, or come from a consumer that never joins. So this verdict claims neither.
  const hasJustCommitted = context.nowMs - findLastCommitMs(context.partitions) < minStallThresholdMs
  if (hasJustCommitted && !isShareGroup(context.detail.summary))
    return plainVerdict('info', 'The group has no members, but its offsets have just changed.', backlog)
  const tone = context.waitingRecords === 0 ? 'muted' : 'info'
  return mayBeBetweenCommits(context)
    ? plainVerdict(tone, 'The group has no members.', `${backlog} A job that commits without joining may still be running.`)
    : plainVerdict(tone, 'The group has no consumers.', backlog)
}

/** Says that the group is keeping up if its commits are on time. If its lag is slowly growing nevertheless, it says that instead. */
function judgeKeepingUpWithTrend(context: ContextWithTrend): Verdict | undefined {
  const verdict = judgeKeepingUp(context)
  if (verdict?.tone !== 'good' || context.trend !== 'growing') return verdict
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

function judgeUnassigned(context: GroupContext): Verdict | undefined {
  // This reuses the check for partitions that have lag and no member. Normally, that check requires a minimum wait.
  const waitedMinMs = 0
  const [finding] = checkUnassigned(context, waitedMinMs)
  return finding && plainVerdict('info', finding.sentence, finding.evidence)
}

function judgeStandaloneConsumer(context: GroupContext): Verdict | undefined {
  const { consumeRate, members, partitions } = context
  const hasOnlyStandaloneConsumer = members.length === 0 && commitsWithoutMembers(context)
  if (!hasOnlyStandaloneConsumer) return undefined
  if (consumeRate === null)
    return plainVerdict(
      'info',
      'A client is consuming without joining the group.',
      asSentence(formatWaiting(partitions, 'awaiting its next commit')),
    )
  const details = `A client commits ${formatRecordRate(consumeRate)} without joining, and ${formatWaiting(partitions)}.`
  return plainVerdict('info', 'The group has no members, but its offsets are advancing.', details)
}

/** Mentions a pause in commits that is longer than usual, but too short for a finding. */
function judgeCommitPause(context: GroupContext): Verdict | undefined {
  const { nowMs, partitions, members, produceRate } = context
  // Only the time in which records were waiting, and no partition was committed, counts as a pause.
  const pauseMs = Math.min(findLongestStallMs(partitions), nowMs - findLastCommitMs(partitions))
  const longestCommitIntervalMs = members.reduce((longest, it) => Math.max(longest, it.commitIntervalMs ?? 0), 0)
  const normalPauseMs = Math.max(rareCommitIntervalMs, commitJitterFactor * longestCommitIntervalMs)
  if (pauseMs < normalPauseMs) return undefined
  if (isShareGroup(context.detail.summary))
    return plainVerdict(
      'info',
      `The start offset has not advanced for ${formatSeconds(pauseMs)}.`,
      asSentence(formatWaiting(partitions, 'not accepted yet')),
    )
  const waitingText = asSentence(
    `${formatWaiting(partitions, 'not committed')}${produceRate === 0 ? ', and nothing is being produced' : ''}`,
  )
  return plainVerdict(
    'info',
    `No commit was seen for ${formatSeconds(pauseMs)}.`,
    `${waitingText} ${explainMissingCommits(context)}`,
  )
}

function explainMissingCommits(context: GroupContext): string {
  // A group without members only gets here if it has a standalone consumer. Otherwise, `judgeNoConsumers` would have applied.
  if (context.members.length === 0) return 'Its consumer is still connected.'
  const statuses = context.members.map(member => fetchStatus(context, member))
  return statuses.includes('active') && !statuses.includes('stopped')
    ? 'Its members are still fetching, so they may just commit rarely.'
    : 'Either its members commit rarely, or they are blocked.'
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

/** Returns the draft of a finding if the group has been lagging for a while. A brief lag is normal after a burst. */
export function checkLag(context: ContextWithTrend): Draft[] {
  const { nowMs, partitions } = context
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
