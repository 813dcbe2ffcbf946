// Describes a group that has no members. Either nobody consumes for it, or a *standalone consumer* does: one that uses the group's offsets
// without joining it, as with assign(). There are two signs of a standalone consumer:
// - `hasStandaloneConsumer`: the brokers have observed its requests.
// - `commitsWithoutMembers`: it is committing offsets.
// Each function returns a *verdict*, which is the headline of the group's page with a tone and an explanation, or undefined if it doesn't
// apply.
import { isShareGroup } from '../../shared/wording/member-name.ts'
import type { Verdict } from '../../contract/views/findings.ts'
import { commitsWithoutMembers, mayBeBetweenCommits } from './missing-consumers.ts'
import { describeBacklog } from './lag-text.ts'
import { findLastCommitMs } from './partition-state.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import { minStallThresholdMs as recentCommitMs } from '../../sampling/progress/stall-rule.ts'
import { plainVerdict } from '../finding.ts'
import { asSentence } from '../wording.ts'
import { formatWaiting, formatRecordRate } from './group-draft.ts'

/** Applies if the group has neither members nor a standalone consumer. */
export function judgeNoConsumers(context: GroupDiagnosisContext): Verdict | undefined {
  const hasConsumer = context.members.length > 0 || context.hasStandaloneConsumer || commitsWithoutMembers(context)
  if (hasConsumer) return undefined
  const backlogText = describeBacklog(context)
  // A single recent commit may be an offset reset, or come from a consumer that never joins. The verdict leaves the cause open.
  const hasJustCommitted = context.nowMs - findLastCommitMs(context.partitions) < recentCommitMs
  if (hasJustCommitted && !isShareGroup(context.detail.summary))
    return plainVerdict('info', 'The group has no members, but its offsets have just changed.', backlogText)
  const tone = context.waitingRecords === 0 ? 'muted' : 'info'
  // A job that commits rarely, such as Flink between two checkpoints, can look the same as an abandoned group.
  return mayBeBetweenCommits(context)
    ? plainVerdict(tone, 'The group has no members.', `${backlogText} A job that commits without joining may still be running.`)
    : plainVerdict(tone, 'The group has no consumers.', backlogText)
}

/** Applies if the group has no members, and a standalone consumer is committing for it. */
export function judgeStandaloneConsumer(context: GroupDiagnosisContext): Verdict | undefined {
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
