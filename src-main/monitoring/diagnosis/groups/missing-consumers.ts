// Reports records that nobody is consuming: in a group without members, or in partitions that no member is assigned.
// A group without members is not necessarily stopped. A standalone consumer commits without joining it, as after `assign()`.
// Only brokers whose client activity we observe can show such a consumer (`hasStandaloneConsumer`). Otherwise, there is only `progress`:
// the commits and new records that polling the offsets has revealed.
//
// Each check returns drafts of findings for the user. A partition's `stalledMs` is how long its records have been waiting for a commit.
// `context.unassigned` has the partitions that no member owns, and the interval at which they are usually committed. In an empty group,
// those are all partitions. `overdueAfterMs` derives from that interval how long records may wait.
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import { isNotReady, isRebalancing } from './progress.ts'
import type { PartitionState } from './partition-state.ts'
import type { GroupContext, ContextWithTrend } from './group-context.ts'
import { overdueAfterMs, overdueForIntervalMs, minStallThresholdMs } from './stalled-partitions.ts'
import type { Draft } from '../finding.ts'
import { nameOrCount, distinct } from '../wording.ts'
import { groupDraft, formatWaiting } from './group-draft.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { describeBacklog } from './lag-text.ts'

const unassignedMinMs = 10_000
/** A topic counts as active for this long after its last record. */
const topicActiveMs = 300_000

/** The first member that joins a group sets its protocol type. */
const hasNeverHadMembers = ({ detail }: GroupContext): boolean => detail.summary.protocolType === ''

const isProducedTo = ({ nowMs }: GroupContext, partitions: readonly PartitionState[]): boolean =>
  partitions.some(it => nowMs - (it.progress?.producedMs ?? Number.NEGATIVE_INFINITY) < topicActiveMs)

/**
 * Whether a standalone consumer is committing for the group. If the brokers show no such consumer, the last commit must be recent, and
 * there must have been at least two, because a single one may just be an offset reset.
 */
export function commitsWithoutMembers(context: GroupContext): boolean {
  const { detail, hasStandaloneConsumer, nowMs, partitions, progress, unassigned } = context
  if (hasStandaloneConsumer) return !isCommitOverdue(context)
  if (isShareGroup(detail.summary) || progress.commits < 2) return false
  const recentWithinMs = overdueForIntervalMs(unassigned.commitIntervalMs)
  return partitions.some(it => nowMs - (it.progress?.lastCommitMs ?? 0) < recentWithinMs)
}

const isCommitOverdue = ({ partitions, unassigned }: GroupContext): boolean =>
  partitions.some(it => it.stalledMs >= overdueAfterMs(unassigned))

/**
 * Whether a group without members may belong to a job that commits rarely, such as Flink between two checkpoints. On a remote
 * cluster, which shows no client activity, that looks the same as an abandoned group.
 */
export function mayBeBetweenCommits(context: GroupContext): boolean {
  const { clientActivity, detail, progress } = context
  const hasSeenCommits = progress.commits > 0
  const mayBeStandalone = hasNeverHadMembers(context) || hasSeenCommits
  const areClientsUnobserved = clientActivity === undefined
  return areClientsUnobserved && mayBeStandalone && !isShareGroup(detail.summary) && !isCommitOverdue(context)
}

/** Reports a group whose consumers have stopped, but only if its topics still receive records: clusters are full of abandoned groups. */
export function checkStopped(context: ContextWithTrend): Draft[] {
  const { partitions, members, unassigned } = context
  if (members.length > 0 || commitsWithoutMembers(context) || mayBeBetweenCommits(context)) return []
  // A group that never had a member may belong to an application that commits rarely.
  const limitMs = hasNeverHadMembers(context) ? overdueAfterMs(unassigned) : minStallThresholdMs
  const stalled = partitions.filter(it => it.stalledMs >= limitMs)
  return isProducedTo(context, stalled) ? [describeStopped(context)] : []
}

function describeStopped(context: ContextWithTrend): Draft {
  const { hasStandaloneConsumer, name, produceRate, trend } = context
  const consumerText = hasStandaloneConsumer ? 'has stopped committing' : 'has no consumers'
  const areRecordsArriving = trend === 'growing' || produceRate !== 0
  return groupDraft(context, {
    id: 'group-stopped',
    level: 'hint',
    role: 'symptom',
    sentence: `${name} ${consumerText}, but records ${areRecordsArriving ? 'keep arriving' : 'have arrived recently'}.`,
    evidence: describeBacklog(context),
    cure: hasStandaloneConsumer
      ? 'Its consumer is still connected. Check whether the job is blocked, or its checkpoints are failing.'
      : 'Start its consumers, or delete the group if it is no longer needed.',
  })
}

/** The partitions of a share group that no member is assigned. */
function findUnassignedInShareGroup({ detail, partitions }: GroupContext): PartitionState[] {
  const assigned = new Map<string, Set<number>>()
  for (const { topic, partitions: numbers } of detail.members.flatMap(it => it.assigned)) {
    const assignedNumbers = assigned.get(topic) ?? new Set()
    for (const partition of numbers) assignedNumbers.add(partition)
    assigned.set(topic, assignedNumbers)
  }
  return partitions.filter(it => assigned.get(it.topic)?.has(it.partition) !== true)
}

/** Reports partitions without a member. Their records must have waited for `minMs`, since a moving partition briefly has none. */
export function checkUnassigned(context: GroupContext, minMs = unassignedMinMs): Draft[] {
  const { detail, members } = context
  const isAwaitingAssignment = isRebalancing(detail.summary.state) || isNotReady(detail.summary.state)
  if (members.length === 0 || isAwaitingAssignment) return []
  // Share group members don't own partitions, so `context.unassigned` would list all of them.
  const candidates = isShareGroup(detail.summary) ? findUnassignedInShareGroup(context) : context.unassigned.partitions
  const unconsumedPartitions = candidates.filter(it => it.waitingRecords > 0 && it.stalledMs >= minMs)
  if (unconsumedPartitions.length === 0) return []
  const names = unconsumedPartitions.map(it => it.name)
  return [
    groupDraft(context, {
      id: 'partition-unassigned',
      role: 'symptom',
      level: isProducedTo(context, unconsumedPartitions) ? 'risk' : 'hint',
      harmless: 'This is harmless if the group has unsubscribed on purpose.',
      topics: distinct(unconsumedPartitions.map(it => it.topic)),
      sentence: `No member of ${context.name} is assigned ${nameOrCount(names, 'partition')}.`,
      evidence: `${formatWaiting(unconsumedPartitions)} in ${formatList(names)}.`,
      cure: 'Subscribe to the topic again, or delete these offsets if the group no longer needs them.',
    }),
  ]
}
