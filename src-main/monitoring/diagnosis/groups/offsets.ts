// Checks a group's committed offsets against its topics: deleted records, open transactions, and partitions without a consumer.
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
const retentionShare = 0.9
/** Brokers check for expired segments every five minutes. */
const deletedWithinMs = 600_000
/** A topic counts as active for this long after its last record. */
const producedWithinMs = 300_000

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
  const { removed = 0 } = context.detail.summary
  if (removed === 0 || context.members.length === 0) return []
  // Kafka Streams purges its own repartition topics, and can do so just before its commit becomes visible.
  const affected = context.partitions.filter(it => (it.startOffset ?? 0) > (it.committed ?? Number.POSITIVE_INFINITY))
  const isStreams = context.partitions.some(it => it.topic.startsWith(`${context.name}-`) && it.topic.endsWith('-repartition'))
  const isPurged = isStreams && affected.every(it => it.topic.endsWith('-repartition'))
  if (isPurged) return []
  return [
    groupDraft(context, {
      id: 'deleted-unread',
      level: 'risk',
      harmless: 'This is harmless if they had already been processed.',
      sentence: `${plural(removed, 'record')} ${removed === 1 ? 'was' : 'were'} deleted before ${context.name} committed them.`,
      evidence: 'Retention or a DeleteRecords request removed them.',
      cure: 'Keep records for longer, or consume them faster.',
    }),
  ]
}

/** Skips records that are far past their retention time: they have a misleading timestamp, or share a segment with newer records. */
export function checkRetention(context: GroupContext): Draft[] {
  let first: { readonly partition: PartitionState; readonly ageMs: number; readonly limitMs: number } | undefined
  for (const partition of context.partitions) {
    const ageMs = partition.lagMs ?? 0
    if (partition.waiting === 0 || ageMs < minStallThresholdMs || ageMs <= (first?.ageMs ?? 0)) continue
    const limitMs = context.retentionMs?.(partition.topic)
    const isDue = limitMs !== undefined && ageMs >= limitMs * retentionShare
    if (isDue && ageMs <= 2 * limitMs + deletedWithinMs) first = { partition, ageMs, limitMs }
  }
  if (first === undefined) return []
  return [
    groupDraft(context, {
      id: 'unread-near-retention',
      level: 'risk',
      harmless: 'This is harmless if the group no longer needs them.',
      topics: [first.partition.topic],
      sentence: `${first.partition.name} may soon delete records that ${context.name} has not consumed.`,
      evidence: `The oldest is ${formatDuration(first.ageMs)} old, and the topic keeps records for ${formatDuration(first.limitMs)}. They are deleted when the newest record of their segment is that old.`,
      cure: 'Raise retention.ms of the topic until the group has caught up.',
    }),
  ]
}

/** Nothing is known about the transaction of an unknown producer, so it counts as blocking once the group has waited for long. */
export function findBlockedPartitions({ partitions, nowMs, progress }: GroupContext): PartitionState[] {
  return partitions.filter(partition => {
    if (partition.heldBy?.producerId !== -1) return partition.heldBy?.isBlocking === true
    const waitingSinceMs = partition.progress?.movedMs ?? progress.settledSinceMs
    return nowMs - waitingSinceMs >= checkpointPauseMs
  })
}

export function checkTransactions(context: GroupContext): Draft[] {
  const partitions = findBlockedPartitions(context)
  const held = partitions[0]?.heldBy
  if (held === undefined) return []
  const isNamed = held.producerId >= 0
  const owner = held.transactionalId ?? held.idOfProducer ?? (isNamed ? `producer ${held.producerId}` : 'its producer')
  const who = isNamed
    ? `${owner} last produced ${formatSeconds(context.nowMs - held.lastActiveAtMs)} ago.`
    : 'The cluster does not report its producer.'
  const names = partitions.map(it => it.name)
  return [
    groupDraft(context, {
      id: 'held-by-transaction',
      sharedCause: `${held.producerId} ${held.topic}`,
      role: 'cause',
      harm: Harm.fromState('records-unreachable', held.isHanging ? [held] : []),
      harmless: 'This is harmless if the transaction is meant to take that long.',
      topics: distinct(partitions.map(it => it.topic)),
      sentence: `An open transaction is blocking ${nameOrCount(names, 'partition')}.`,
      evidence: `${who} Consumers with read_committed wait until it ends.`,
      cure: `Commit or abort the transaction in ${owner}, or abort it on the Transactions page.`,
    }),
  ]
}

const isProducedTo = ({ nowMs }: GroupContext, partitions: readonly PartitionState[]): boolean =>
  partitions.some(it => nowMs - (it.progress?.producedMs ?? Number.NEGATIVE_INFINITY) < producedWithinMs)

/** An application that assigns partitions manually commits without joining. A single commit may just be a reset. */
export function commitsWithoutMembers(context: GroupContext): boolean {
  const { detail, hasStandalone, nowMs, partitions, progress, unowned } = context
  if (hasStandalone) return !isCommitOverdue(context)
  const limitMs = overdueAfterMs({ ...unowned, isCommitIntervalKnown: true })
  if (isShareGroup(detail.summary) || progress.commits < 2) return false
  return partitions.some(it => nowMs - (it.progress?.movedMs ?? 0) < limitMs)
}

const isCommitOverdue = ({ partitions, unowned }: GroupContext): boolean =>
  partitions.some(it => it.stalledMs >= overdueAfterMs(unowned))

/** On another cluster, a job that is between two checkpoints looks the same as an abandoned group. */
export function mayBeBetweenCommits(context: GroupContext): boolean {
  const { clientActivity, detail, progress } = context
  const mayBeStandalone = detail.summary.protocolType === '' || progress.commits > 0
  return clientActivity === undefined && mayBeStandalone && !isShareGroup(detail.summary) && !isCommitOverdue(context)
}

const isLagUnknown = (partition: PartitionState): boolean => toPartitionLag(partition).kind === 'unknown'
export const hasUnknownLag = (partitions: readonly PartitionState[]): boolean => partitions.some(isLagUnknown)

export function describeUnknownLag(partitions: readonly PartitionState[]): string {
  const unknown = partitions.filter(isLagUnknown)
  const names = formatList(unknown.map(it => it.name))
  if (unknown.some(it => it.committed !== null || it.endOffset === null)) return `The lag of ${names} is unknown.`
  const records = unknown.reduce((sum, it) => sum + (it.endOffset ?? 0) - (it.startOffset ?? 0), 0)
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
  const oldestMs = lagging.reduce((most, it) => Math.max(most, it.lagMs ?? -1), -1)
  const ageMs = oldestMs === -1 ? detail.summary.lagMs : oldestMs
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
function findUnshared({ detail, partitions }: GroupContext): PartitionState[] {
  const assigned = new Map<string, Set<number>>()
  for (const { topic, partitions: numbers } of detail.members.flatMap(it => it.assigned)) {
    const ofTopic = assigned.get(topic) ?? new Set()
    for (const partition of numbers) ofTopic.add(partition)
    assigned.set(topic, ofTopic)
  }
  return partitions.filter(it => assigned.get(it.topic)?.has(it.partition) !== true)
}

/** Records must have waited for `minMs`, since partitions are without a member for a moment whenever they move. */
export function checkUnassigned(context: GroupContext, minMs = unassignedMinMs): Draft[] {
  const { detail, members } = context
  if (members.length === 0 || isRebalancing(detail.summary.state) || isNotReady(detail.summary.state)) return []
  const candidates = isShareGroup(detail.summary) ? findUnshared(context) : context.unowned.partitions
  const unread = candidates.filter(it => it.waiting > 0 && it.stalledMs >= minMs)
  if (unread.length === 0) return []
  const names = unread.map(it => it.name)
  return [
    groupDraft(context, {
      id: 'partition-unassigned',
      role: 'symptom',
      level: isProducedTo(context, unread) ? 'risk' : 'hint',
      harmless: 'This is harmless if the group has unsubscribed on purpose.',
      topics: distinct(unread.map(it => it.topic)),
      sentence: `No member of ${context.name} is assigned ${nameOrCount(names, 'partition')}.`,
      evidence: `${formatWaiting(unread)} in ${formatList(names)}.`,
      cure: 'Subscribe to the topic again, or delete these offsets if the group no longer needs them.',
    }),
  ]
}
