// Checks a group's committed offsets against its topics: deleted records, open transactions, and partitions without a consumer.
// Each check returns drafts of findings. For a partition, `waiting` is its lag without transaction markers, and `stalledMs` is how
// long those records have gone without a commit.
// A "standalone" consumer uses the group's offsets without joining it, as after `assign()`. An empty `protocolType` means that
// the group never had a member. `unowned` has the partitions that no member is assigned, and `heldBy` is a partition's open transaction.
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import { formatDuration, plural } from '../../../shared/text/numbers.ts'
import { isNotReady, isRebalancing } from './progress.ts'
import { type PartitionState, type GroupContext, type JudgedContext } from './group-context.ts'
import { overdueAfterMs, minStallThresholdMs } from './stalled-partitions.ts'
import { type Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { asSentence, formatSeconds, joinSentences, nameOrCount, distinct, countWithVerb } from '../wording.ts'
import { groupDraft, formatWaiting } from './group-draft.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { toPartitionLag } from '../../../contract/lag.ts'
import { checkpointPauseMs } from '../../../admin/transactions/blocking.ts'

const unassignedMinMs = 10_000
/** An unconsumed record is at risk once it has reached this share of its retention time. */
const riskyRetentionFraction = 0.9
/** Brokers check for expired segments every five minutes. */
const deletionDelayMaxMs = 600_000
const unknownProducerId = -1
/** A topic counts as active for this long after its last record. */
const topicActiveMs = 300_000

export function checkPastEnd(context: GroupContext): Draft[] {
  const { pastEnd } = context.detail.summary
  if (pastEnd === null || pastEnd === undefined) return []
  return [
    groupDraft(context, {
      id: 'offset-past-end',
      level: 'risk',
      harmless: 'This is expected after the topic was recreated, or has lost its newest records.',
      topics: [pastEnd.topic],
      sentence: `The offset of ${context.name} is past the end of ${partitionName(pastEnd.topic, pastEnd.partition)}.`,
      evidence: `It is ahead by ${plural(pastEnd.records, 'record')}.`,
      cure: 'Reset the offsets. Otherwise a consumer starts where auto.offset.reset says, or skips the records up to this offset.',
    }),
  ]
}

/** The records may have been deleted by retention, or by emptying the topic. */
export const describeDeleted = (records: number): string =>
  `${plural(records, 'record')} ${records === 1 ? 'was' : 'were'} deleted before being committed.`

export function checkDeleted(context: GroupContext): Draft[] {
  const { removed: deletedRecords = 0 } = context.detail.summary
  if (deletedRecords === 0 || context.members.length === 0) return []
  // Kafka Streams purges its own repartition topics, and can do so just before its commit becomes visible.
  const affectedPartitions = context.partitions.filter(it => (it.startOffset ?? 0) > (it.committed ?? Number.POSITIVE_INFINITY))
  const isStreams = context.partitions.some(it => it.topic.startsWith(`${context.name}-`) && it.topic.endsWith('-repartition'))
  const isPurged = isStreams && affectedPartitions.every(it => it.topic.endsWith('-repartition'))
  if (isPurged) return []
  return [
    groupDraft(context, {
      id: 'deleted-unread',
      level: 'risk',
      harmless: 'This is harmless if they had already been processed.',
      sentence: `${plural(deletedRecords, 'record')} ${deletedRecords === 1 ? 'was' : 'were'} deleted before ${context.name} committed them.`,
      evidence: 'Retention or a DeleteRecords request removed them.',
      cure: 'Keep records for longer, or consume them faster.',
    }),
  ]
}

/**
 * Reports the oldest unconsumed record that is close to its retention time. Skips records that are far past that time: they have
 * a misleading timestamp, or share a segment with newer records.
 */
export function checkRetention(context: GroupContext): Draft[] {
  let oldest: { readonly partition: PartitionState; readonly ageMs: number; readonly retentionMs: number } | undefined
  for (const partition of context.partitions) {
    const ageMs = partition.lagMs ?? 0
    if (partition.waiting === 0 || ageMs < minStallThresholdMs || ageMs <= (oldest?.ageMs ?? 0)) continue
    const retentionMs = context.retentionMs?.(partition.topic)
    const isNearRetention = retentionMs !== undefined && ageMs >= retentionMs * riskyRetentionFraction
    if (!isNearRetention) continue
    const plausibleAgeMaxMs = 2 * retentionMs + deletionDelayMaxMs
    if (ageMs <= plausibleAgeMaxMs) oldest = { partition, ageMs, retentionMs }
  }
  if (oldest === undefined) return []
  return [
    groupDraft(context, {
      id: 'unread-near-retention',
      level: 'risk',
      harmless: 'This is harmless if the group no longer needs them.',
      topics: [oldest.partition.topic],
      sentence: `${oldest.partition.name} may soon delete records that ${context.name} has not consumed.`,
      evidence: `The oldest is ${formatDuration(oldest.ageMs)} old, and the topic keeps records for ${formatDuration(oldest.retentionMs)}. They are deleted when the newest record of their segment is that old.`,
      cure: 'Raise retention.ms of the topic until the group has caught up.',
    }),
  ]
}

/**
 * Returns the partitions in which an open transaction is blocking the group. If its producer is unknown, so is its age, and it
 * counts as blocking once the group has not committed for `checkpointPauseMs`.
 */
export function findBlockedPartitions({ partitions, nowMs, progress }: GroupContext): PartitionState[] {
  return partitions.filter(partition => {
    const hasUnknownProducer = partition.heldBy?.producerId === unknownProducerId
    if (!hasUnknownProducer) return partition.heldBy?.isBlocking === true
    const waitingSinceMs = partition.progress?.lastCommitMs ?? progress.settledSinceMs
    return nowMs - waitingSinceMs >= checkpointPauseMs
  })
}

export function checkTransactions(context: GroupContext): Draft[] {
  const partitions = findBlockedPartitions(context)
  const transaction = partitions[0]?.heldBy
  if (transaction === undefined) return []
  const isProducerKnown = transaction.producerId >= 0
  const producerName =
    transaction.transactionalId ??
    transaction.idOfProducer ??
    (isProducerKnown ? `producer ${transaction.producerId}` : 'its producer')
  const producerSentence = isProducerKnown
    ? `${producerName} last produced ${formatSeconds(context.nowMs - transaction.lastActiveAtMs)} ago.`
    : 'The cluster does not report its producer.'
  const partitionNames = partitions.map(it => it.name)
  return [
    groupDraft(context, {
      id: 'held-by-transaction',
      sharedCause: `${transaction.producerId} ${transaction.topic}`,
      role: 'cause',
      harm: Harm.fromState('records-unreachable', transaction.isHanging ? [transaction] : []),
      harmless: 'This is harmless if the transaction is meant to take that long.',
      topics: distinct(partitions.map(it => it.topic)),
      sentence: `An open transaction is blocking ${nameOrCount(partitionNames, 'partition')}.`,
      evidence: `${producerSentence} Consumers with read_committed wait until it ends.`,
      cure: `Commit or abort the transaction in ${producerName}, or abort it on the Transactions page.`,
    }),
  ]
}

const isProducedTo = ({ nowMs }: GroupContext, partitions: readonly PartitionState[]): boolean =>
  partitions.some(it => nowMs - (it.progress?.producedMs ?? Number.NEGATIVE_INFINITY) < topicActiveMs)

/**
 * Whether a standalone consumer is committing for the group. If the brokers cannot see such a consumer, two recent commits are
 * required, because a single one may just be an offset reset.
 */
export function commitsWithoutMembers(context: GroupContext): boolean {
  const { detail, hasStandalone, nowMs, partitions, progress, unowned } = context
  if (hasStandalone) return !isCommitOverdue(context)
  const limitMs = overdueAfterMs({ ...unowned, isCommitIntervalKnown: true })
  if (isShareGroup(detail.summary) || progress.commits < 2) return false
  return partitions.some(it => nowMs - (it.progress?.lastCommitMs ?? 0) < limitMs)
}

const isCommitOverdue = ({ partitions, unowned }: GroupContext): boolean =>
  partitions.some(it => it.stalledMs >= overdueAfterMs(unowned))

/**
 * Whether a group without members may belong to a job that commits rarely, such as Flink between two checkpoints. On a remote
 * cluster, which shows no client activity, that looks the same as an abandoned group.
 */
export function mayBeBetweenCommits(context: GroupContext): boolean {
  const { clientActivity, detail, progress } = context
  const mayBeStandalone = detail.summary.protocolType === '' || progress.commits > 0
  return clientActivity === undefined && mayBeStandalone && !isShareGroup(detail.summary) && !isCommitOverdue(context)
}

const isLagUnknown = (partition: PartitionState): boolean => toPartitionLag(partition).kind === 'unknown'
export const hasUnknownLag = (partitions: readonly PartitionState[]): boolean => partitions.some(isLagUnknown)

export function describeUnknownLag(partitions: readonly PartitionState[]): string {
  const unknownPartitions = partitions.filter(isLagUnknown)
  const names = formatList(unknownPartitions.map(it => it.name))
  if (unknownPartitions.some(it => it.committed !== null || it.endOffset === null)) return `The lag of ${names} is unknown.`
  const records = unknownPartitions.reduce((sum, it) => sum + (it.endOffset ?? 0) - (it.startOffset ?? 0), 0)
  return `The lag of ${names} is unknown: ${countWithVerb(records, 'record', 'has', 'have')} no committed offset.`
}

/** Explains a lag that remains although no record is waiting. */
export const explainEmptyLag = ({ partitions, waiting }: GroupContext): string | false =>
  waiting === 0 && partitions.some(it => (it.lag ?? 0) > 0) && 'Its lag consists of transaction markers or aborted records.'

export function describeBacklog(context: GroupContext): string {
  const { detail, partitions, waiting } = context
  if (waiting === 0)
    return joinSentences(
      hasUnknownLag(partitions) ? describeUnknownLag(partitions) : 'No records are waiting.',
      explainEmptyLag(context),
    )
  const lagging = partitions.filter(it => it.waiting > 0)
  const unknownAge = -1
  const oldestMs = lagging.reduce((most, it) => Math.max(most, it.lagMs ?? unknownAge), unknownAge)
  const ageMs = oldestMs === unknownAge ? detail.summary.lagMs : oldestMs
  return asSentence(`${formatWaiting(partitions)}${ageMs === null ? '' : `, the oldest for ${formatDuration(ageMs)}`}`)
}

/** Clusters are full of abandoned groups, so a group is only reported if its topics still receive records. */
export function checkStopped(context: JudgedContext): Draft[] {
  const { detail, partitions, members, unowned } = context
  // A group that never had a member may belong to an application that commits rarely.
  const limitMs = detail.summary.protocolType === '' ? overdueAfterMs(unowned) : minStallThresholdMs
  if (members.length > 0 || commitsWithoutMembers(context) || mayBeBetweenCommits(context)) return []
  const stalled = partitions.filter(it => it.stalledMs >= limitMs)
  if (!isProducedTo(context, stalled)) return []
  const isArriving = context.trend === 'growing' || context.produceRate !== 0
  return [
    groupDraft(context, {
      id: 'group-stopped',
      level: 'hint',
      role: 'symptom',
      sentence: `${context.name} ${context.hasStandalone ? 'has stopped committing' : 'has no consumers'}, but records ${isArriving ? 'keep arriving' : 'have arrived recently'}.`,
      evidence: describeBacklog(context),
      cure: context.hasStandalone
        ? 'Its consumer is still connected. Check whether the job is blocked, or its checkpoints are failing.'
        : 'Start its consumers, or delete the group if it is no longer needed.',
    }),
  ]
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

/** Records must have waited for `minMs`, since partitions are without a member for a moment whenever they move. */
export function checkUnassigned(context: GroupContext, minMs = unassignedMinMs): Draft[] {
  const { detail, members } = context
  if (members.length === 0 || isRebalancing(detail.summary.state) || isNotReady(detail.summary.state)) return []
  const candidates = isShareGroup(detail.summary) ? findUnassignedInShareGroup(context) : context.unowned.partitions
  const unconsumedPartitions = candidates.filter(it => it.waiting > 0 && it.stalledMs >= minMs)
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
