// Checks how consumers commit: one offset too low, backwards, or never. Each check returns drafts of findings from what the brokers have
// observed. An `OffsetActivity` has one client's commits for one group and topic, and a `ConsumedTopic` has its fetches from that topic.
// Each of their `counts` has a `total`, and the times of its first and last occurrence, which are 0 if there was none.
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { OffsetActivity } from '../../../broker-core/traffic/groups/offsets.ts'
import type { Count } from '../../../broker-core/traffic/tally.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { defaultStallThresholdMs } from '../../sampling/progress/stall-rule.ts'
import { clientName, identifyLibrary, isStreamsMember, isTool } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { distinct, formatSeconds, formatTimes } from '../wording.ts'
import {
  type Check,
  type ClientContext,
  clientDraft,
  findConsumedTopic,
  rowsOfClient,
  rowsOfGroup,
  toOccurrences,
} from './client-context.ts'

/** This many commits that are off by one are no coincidence. */
const offByOneCommitsMin = 5
/** A commit is counted both as advancing and as off by one. If the latest of each are this close, they are taken for the same commit. */
const sameCommitWithinMs = 1_000
/** An offset that has not changed for this long is the consumer's final commit. It is longer than the usual commit interval of 5 s. */
const settledMs = 8_000
/** A consumer that still fetches this long after a commit has not crashed while it was committing. */
const survivedMs = 3_000
/** A consumer counts as fetching if its last fetch was this recent. */
const fetchingWithinMs = 15_000
/** Most clients have committed by then: they do so every 5 s, and Kafka Streams every 30 s. */
const usualFirstCommitMs = 35_000
/** A consumer that has received the same records again this often is rewinding, rather than making progress. */
const rewindingRepeatsMin = 3

const hasEverOccurred = ({ lastMs }: Count): boolean => lastMs > 0

/** Reports consumers that commit the offset of the last record, such as 41, instead of the offset after it, 42. */
export const commitOffByOne: Check = context =>
  context.activity.offsets.flatMap(row => {
    const consumed = findConsumedTopic(context, row)
    const { atLastRecord: offByOneCommits, afterLastRecord: correctCommits } = row.counts
    if (consumed === undefined || hasEverOccurred(correctCommits)) return []
    const partitions = pairCommitsWithPositions(row, consumed)
    // librdkafka fetches and commits in the background, so a correct application is one short whenever it has yet to finish a record.
    const mayBeProcessing =
      identifyLibrary(context.clientOf(row))?.library === 'librdkafka' && !partitions.some(hasCommittedFirstRecord)
    const isHabit = !mayBeProcessing && keepsCommittingOffByOne(row)
    const shortCommits = findShortCommits(context, row, partitions, mayBeProcessing)
    if (!isHabit && shortCommits.length === 0) return []
    const [firstShort] = shortCommits
    const example =
      firstShort &&
      ` In partition ${firstShort.partition}, it committed ${formatCount(firstShort.offset)} after receiving that record.`
    return clientDraft([context.clientOf(row)], {
      id: 'commit-off-by-one',
      sharedCause: `${row.groupId} ${row.topic}`,
      harmless: isHabit
        ? 'This is harmless if the application adds 1 to the committed offset when it resumes.'
        : 'It may also still be processing the last record.',
      sentence: `${row.groupId} commits the last offset instead of offset + 1.`,
      evidence: `Its commits stop one short of the records that it received.${example ?? ''} After each restart or rebalance, the last record is processed again.`,
      cure: 'Commit the offset of the next record to consume: the offset of the processed record plus 1.',
      groups: [row.groupId],
      topics: [row.topic],
      occurrences: Math.max(offByOneCommits.total, shortCommits.length),
    })
  })

/** Whether many commits were off by one, including the latest one that advanced the offsets. */
function keepsCommittingOffByOne({ counts }: OffsetActivity): boolean {
  const { atLastRecord: offByOneCommits, steps: advancingCommits } = counts
  const isLatestCommitOffByOne = advancingCommits.lastMs - offByOneCommits.lastMs < sameCommitWithinMs
  return offByOneCommits.total >= offByOneCommitsMin && isLatestCommitOffByOne
}

/** A partition's committed offset, together with the consumer's fetch position in it. */
type CommitAndPosition = OffsetActivity['partitions'][number] & { readonly position: ConsumedTopic['positions'][number] }

/** `deliveredEnd` is the offset after the last delivered record, which is what a correct consumer commits in the end. */
const isOneShort = ({ offset, position }: CommitAndPosition): boolean => offset === position.deliveredEnd - 1

const isCorrect = ({ offset, position }: CommitAndPosition): boolean => offset >= position.deliveredEnd

/** A correct consumer's first commit is past the first record that it has received. */
const hasCommittedFirstRecord = ({ firstCommit, position: { firstDelivery } }: CommitAndPosition): boolean =>
  firstCommit !== null && firstCommit.offset === firstDelivery?.offset && firstCommit.atMs >= firstDelivery.atMs

/** librdkafka leaves its group if the application does not poll for max.poll.interval.ms, so a member that outlasts this is polling. */
const hasPolledSince = ({ end, lastMs, rebalanceTimeoutMs }: ObservedMember, sinceMs: number): boolean =>
  end === null && lastMs - sinceMs >= (rebalanceTimeoutMs ?? Infinity) + survivedMs

/** True too if nothing has been delivered. */
const isAfterLastDelivery = (atMs: number, { deliveredMs }: CommitAndPosition['position']): boolean =>
  deliveredMs === null || atMs >= deliveredMs

/**
 * Finds the partitions whose commit is proven to be one too low. Returns none if the commit of any partition is correct.
 * A commit of 41 after the delivery of record 41 is no proof yet, because the consumer may still be processing that record.
 */
function findShortCommits(
  { activity }: ClientContext,
  row: OffsetActivity,
  partitions: readonly CommitAndPosition[],
  mayBeProcessing: boolean,
): CommitAndPosition[] {
  if (partitions.some(isCorrect)) return []
  const shortPartitions = partitions.filter(isOneShort)
  // A consumer that closes may leave one prefetched record behind by chance, but hardly in every partition.
  const isShortEverywhere = partitions.length > 1 && shortPartitions.length === partitions.length
  const clientCommits = rowsOfGroup(activity.commits, row.groupId).filter(it => it.client === row.client)
  const lastCommitTimesMs = clientCommits.map(it => it.lastMs)
  const members = rowsOfGroup(activity.members, row.groupId).filter(it => it.client === row.client)
  const isStillProcessing = ({ sinceMs, position }: CommitAndPosition) =>
    mayBeProcessing && position.isConnected && !members.some(it => hasPolledSince(it, Math.max(sinceMs, it.firstMs)))
  return shortPartitions.filter(partition =>
    isRedeliveredOnlyAfterRestarts(partition)
      ? hasSurvivedRedelivery(partition, lastCommitTimesMs)
      : !isStillProcessing(partition) && isFinalCommit(partition, activity.asOfMs, isShortEverywhere),
  )
}

/** Leaves out the partitions whose last delivered record is unknown. */
function pairCommitsWithPositions(row: OffsetActivity, consumed: ConsumedTopic): CommitAndPosition[] {
  const positions = new Map(consumed.positions.map(it => [it.partition, it]))
  return row.partitions.flatMap(committed => {
    const position = positions.get(committed.partition)
    // The offset after a record is at least 1, whereas an unknown `deliveredEnd` is -1.
    const isLastRecordKnown = position !== undefined && position.deliveredEnd >= 1
    return isLastRecordKnown ? [{ ...committed, position }] : []
  })
}

/** Whether the record at the committed offset was delivered again, each time to a new connection, and the consumer has fetched past it. */
function isRedeliveredOnlyAfterRestarts({ offset, position }: CommitAndPosition): boolean {
  const { repeat: redelivery } = position
  return redelivery?.offset === offset && redelivery.reconnects === redelivery.times && position.offset > offset
}

/** The proof for a consumer that has restarted: it received the record again, committed, and then kept fetching instead of crashing. */
function hasSurvivedRedelivery({ position }: CommitAndPosition, commitTimesMs: readonly number[]): boolean {
  const { requestedMs: lastFetchMs } = position
  return commitTimesMs.some(commitMs => isAfterLastDelivery(commitMs, position) && lastFetchMs - commitMs >= survivedMs)
}

/** The proof for any other consumer: it has committed after its last delivery, and no further commit is to be expected. */
function isFinalCommit(partition: CommitAndPosition, nowMs: number, isShortEverywhere: boolean): boolean {
  // `resumedAt` are the offsets that OffsetFetch has returned to the client. It has not committed those since its start.
  const { offset, sinceMs: committedMs, resumedAt, position } = partition
  const followsDelivery = isAfterLastDelivery(committedMs, position) && !resumedAt.includes(offset)
  // If the last record is fetched again, the consumer is failing on it, and is right not to commit past it.
  const wasRedelivered = position.repeat !== null
  if (!followsDelivery || wasRedelivered) return false
  if (!position.isConnected) return isShortEverywhere
  // A consumer that has stopped fetching may be hanging in the last record.
  const isFetching = nowMs - position.requestedMs < fetchingWithinMs
  return isFetching && nowMs - committedMs >= settledMs
}

/** Reports commits of a lower offset than before. As many as the consumer has had rewinds are allowed, since those are deliberate. */
export const commitsGoBackwards: Check = context =>
  context.activity.offsets.flatMap(row => {
    const { backwards } = row.counts
    const consumed = backwards.total === 0 ? undefined : findConsumedTopic(context, row)
    if (consumed === undefined || backwards.total <= consumed.counts.rewinds.total) return []
    return clientDraft([context.clientOf(row)], {
      id: 'commits-go-backwards',
      sharedCause: `${row.groupId} ${row.topic}`,
      harmless: 'This is harmless if the application rewinds its offsets on purpose.',
      sentence: `The committed offsets of ${row.groupId} go backwards.`,
      evidence: `A commit replaced a higher offset ${formatTimes(backwards.total)}, although the consumer had not rewound. After a restart or rebalance, the records in between are processed again.`,
      cure: 'Commit from one thread and in order. With concurrent processing, commit only the offset below which all records are done.',
      groups: [row.groupId],
      topics: [row.topic],
      ...toOccurrences(backwards),
      recovery: { kind: 'intermittent' as const, lastSuccessMs: row.counts.steps.lastMs },
    })
  })

/**
 * Reports group members that keep consuming new records without committing. Until its first commit, a sink that commits every minute looks
 * the same, so a new group only gets a hint at first, and a group that has committed before gets nothing.
 */
export const neverCommits: Check = context =>
  context.activity.members.flatMap(member => {
    const { activity, clientOf, seesAllClients } = context
    const client = clientOf(member)
    const consumed = findUncommittedTopics(context, member)
    const firstDeliveryMs = findEarliest(consumed.flatMap(topic => findFirstDeliveryMs(topic, member) ?? []))
    if (firstDeliveryMs === undefined) return []
    // The time without a commit counts from the latest of: the member's join, the brokers' resuming after a sleep, and the first delivery.
    const sinceMs = Math.max(member.firstMs, activity.resumedMs, firstDeliveryMs)
    const isFramework = isStreamsMember(member) || client.clientId.startsWith('connector-consumer-')
    const uncommittedMs = member.lastMs - sinceMs
    if (uncommittedMs < usualFirstCommitMs) return []
    // A transactional producer may commit on behalf of the member.
    const commits = rowsOfGroup(activity.commits, member.groupId).filter(it => it.client === member.client || it.isTransactional)
    // A commit of the starting position, as Spring makes on assignment, says nothing about the records that follow it.
    const hasCommitted = commits.some(it => it.lastMs >= Math.max(member.firstMs, firstDeliveryMs))
    // If clients are observed through a proxy, a framework's producer may bypass it.
    const mayCommitUnseen = !seesAllClients && isFramework
    if (isTool(client) || hasCommitted || mayCommitUnseen) return []
    const offsets = rowsOfGroup(activity.offsets, member.groupId)
    const hasGroupCommitted = offsets.some(row => row.partitions.some(it => it.offset >= 0))
    const intervalsMs = rowsOfGroup(activity.commits, member.groupId).flatMap(it => it.pausesMs)
    // librdkafka keeps fetching during a long batch. Only outlasting its max.poll.interval.ms shows that the application is polling.
    const batchMaxMs = identifyLibrary(client)?.library === 'librdkafka' ? (member.rebalanceTimeoutMs ?? 0) + survivedMs : 0
    const isOverdue =
      uncommittedMs >= Math.max(defaultStallThresholdMs, batchMaxMs) && intervalsMs.every(it => uncommittedMs > 2 * it)
    if (!isOverdue && (hasGroupCommitted || isFramework)) return []
    const hasExited = member.disconnectedMs !== null && member.end?.how === 'left'
    return clientDraft([client], {
      id: 'never-commits',
      sharedCause: member.groupId,
      ...(!isOverdue && !hasExited && { isHint: true, roleOverride: 'advice' }),
      harmless: `This is harmless if it ${hasExited ? '' : 'commits rarely, or '}stores its offsets elsewhere.`,
      sentence: hasExited
        ? `${clientName(client)} left ${member.groupId} without committing.`
        : `${clientName(client)} consumes for ${member.groupId} but has not committed ${isOverdue ? 'since it joined' : 'yet'}.`,
      evidence: `It has fetched records for ${formatSeconds(uncommittedMs)} without a commit, or is blocked in its first record while its library prefetches. After a restart it repeats or skips them.`,
      cure: 'Commit or mark each record after processing it, or enable automatic commits.',
      settings: settings.markProcessed,
      groups: [member.groupId],
      topics: distinct(consumed.map(it => it.topic)),
      sinceMs,
      lastMs: member.lastMs,
    })
  })

/** Returns when this member first received records of the topic, or undefined if it never has. */
function findFirstDeliveryMs({ positions, counts }: ConsumedTopic, member: ObservedMember): number | undefined {
  // Deliveries from before the member joined went to an earlier member with the same client id.
  const ownPositions = positions.filter(it => it.deliveredMs !== null && it.deliveredMs >= member.firstMs)
  const receivingSinceMs = findEarliest(ownPositions.map(it => it.receivingSinceMs))
  if (receivingSinceMs === undefined) return undefined
  // The result is never before the first delivery that was counted for the topic.
  return Math.max(receivingSinceMs, counts.deliveries.firstMs)
}

const findEarliest = (timesMs: readonly number[]): number | undefined =>
  timesMs.length === 0 ? undefined : timesMs.reduce((earliest, atMs) => Math.min(earliest, atMs))

/** The assigned topics in which the member keeps fetching new records. A member that has stopped or keeps rewinding has other findings. */
function findUncommittedTopics({ activity }: ClientContext, member: ObservedMember): ConsumedTopic[] {
  return rowsOfClient(activity.consumed, member.client).filter(({ topic, counts, positions }) => {
    const hasAdvanced = hasEverOccurred(counts.offsets)
    const isAssigned = member.assigned?.some(it => it.topic === topic)
    const isFetching = positions.some(it => member.lastMs - it.requestedMs < fetchingWithinMs)
    const isRewinding = positions.some(it => it.repeat !== null && it.repeat.times >= rewindingRepeatsMin)
    return hasAdvanced && isAssigned && isFetching && !isRewinding
  })
}
