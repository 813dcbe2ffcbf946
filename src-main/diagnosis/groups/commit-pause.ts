// Describes a group whose commits have paused for longer than usual, but not for long enough to be reported as a problem.
// Example: its members commit every 5 s, and records have now waited 12 s for a commit → "No commit was seen for 12 s."
// That sentence is a *verdict*: the headline of the group's page, with a tone and an explanation.
import { isShareGroup } from '../../shared/wording/member-name.ts'
import type { Verdict } from '../../contract/views/findings.ts'
import { commitJitterFactor, rareCommitIntervalMs } from './trend/keeping-up.ts'
import { findLastCommitMs, findLongestStallMs } from './partition-state.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import { fetchStatus } from './stalled-partitions.ts'
import { plainVerdict } from '../finding.ts'
import { asSentence, formatSeconds } from '../wording.ts'
import { formatWaiting } from './group-draft.ts'

/** Returns undefined if the current pause is normal. The group must have members, or a consumer that commits without joining. */
export function judgeCommitPause(context: GroupDiagnosisContext): Verdict | undefined {
  const pauseMs = measurePauseMs(context)
  if (pauseMs < findNormalPauseMs(context)) return undefined
  const { detail, partitions, produceRate } = context
  // A share group has no commits. Its start offset advances as its members accept records.
  if (isShareGroup(detail.summary))
    return plainVerdict(
      'info',
      `The start offset has not advanced for ${formatSeconds(pauseMs)}.`,
      asSentence(formatWaiting(partitions, 'not accepted yet')),
    )
  const idleRemark = produceRate === 0 ? ', and nothing is being produced' : ''
  const waitingText = asSentence(`${formatWaiting(partitions, 'not committed')}${idleRemark}`)
  return plainVerdict(
    'info',
    `No commit was seen for ${formatSeconds(pauseMs)}.`,
    `${waitingText} ${explainMissingCommits(context)}`,
  )
}

/** Only the time in which records were waiting, and no partition was committed, counts as a pause. */
function measurePauseMs({ nowMs, partitions }: GroupDiagnosisContext): number {
  const recordsWaitedMs = findLongestStallMs(partitions)
  const sinceLastCommitMs = nowMs - findLastCommitMs(partitions)
  return Math.min(recordsWaitedMs, sinceLastCommitMs)
}

/** A normal pause is a little longer than the commit interval of the slowest member. One below `rareCommitIntervalMs` is always normal. */
function findNormalPauseMs({ members }: GroupDiagnosisContext): number {
  const longestCommitIntervalMs = members.reduce((longest, it) => Math.max(longest, it.commitIntervalMs ?? 0), 0)
  return Math.max(rareCommitIntervalMs, commitJitterFactor * longestCommitIntervalMs)
}

function explainMissingCommits(context: GroupDiagnosisContext): string {
  // Without members, the group's consumer is one that commits without joining.
  if (context.members.length === 0) return 'Its consumer is still connected.'
  const statuses = context.members.map(member => fetchStatus(context, member))
  return statuses.includes('active') && !statuses.includes('stopped')
    ? 'Its members are still fetching, so they may just commit rarely.'
    : 'Either its members commit rarely, or they are blocked.'
}
