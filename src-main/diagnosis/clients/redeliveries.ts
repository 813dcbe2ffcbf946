// Reports groups that receive the same record again and again, as they do when the application fails on it (a poison pill).
// Example: billing has committed orders-0 @ 42, and its consumer has restarted and fetched offset 42 five more times.
// That is a retry loop, and gives the finding "billing keeps retrying orders-0 @ 42."
//
// A check returns *drafts*, which are later turned into findings. A draft with `harm` becomes a problem. One without becomes a risk, and
// its `harmless` text says when to ignore it. Drafts with the same `id` and `sharedCause` are merged.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import { type Draft, determineLevel } from '../finding.ts'
import { indexAssigned } from '../groups/activity-index.ts'
import { Harm } from '../harm.ts'
import { clientName } from '../libraries.ts'
import { estimateRepeatWithinMs, notRecovered, type Recovery } from '../lifetime.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft, listGroupOffsets, rowsOfGroup } from './client-context.ts'
import { autoCommitDelayMs, findRetryLoops, intentionalRepeatsMax, repeatsMin, type RetryLoop } from './retry-loops.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** Reports one retry loop for each group and topic: the first that is a problem, or else the first that is a risk. */
export const checkPoisonRecords: Check = context => {
  const loopsByGroupAndTopic = groupedBy(findRetryLoops(context), it => JSON.stringify([it.groupId, it.topic]))
  return [...loopsByGroupAndTopic.values()].flatMap(loops => {
    const currentLoops = keepNewestPerPartition(loops)
    const otherPartitionCount = currentLoops.length - 1
    const drafts = currentLoops.flatMap(it => describeLoop(context, it, otherPartitionCount))
    return drafts.find(it => determineLevel(it) === 'problem') ?? drafts.slice(0, 1)
  })
}

/** The result is sorted by partition. */
function keepNewestPerPartition(loops: readonly RetryLoop[]): RetryLoop[] {
  const oldestFirst = loops.toSorted((one, other) => one.lastMs - other.lastMs)
  const newestByPartition = new Map(oldestFirst.map(it => [it.partition, it]))
  return [...newestByPartition.values()].sort((one, other) => one.partition - other.partition)
}

/**
 * Redeliveries have two possible causes. Usually the consumer fails on a record. But if a new member has joined for each redelivery, the
 * cause is the rebalances.
 */
function describeLoop(context: ClientContext, loop: RetryLoop, otherPartitionCount: number): Draft[] {
  const members = rowsOfGroup(context.activity.members, loop.groupId)
  const { times: redeliveryCount, consumed: consumedTopic } = loop
  const shortlyBeforeLoopMs = loop.sinceMs - autoCommitDelayMs
  const accumulatedMembers = findAccumulatedMembers(members, shortlyBeforeLoopMs)
  const hasNewMemberPerRedelivery = accumulatedMembers.length >= Math.max(repeatsMin, redeliveryCount)
  if (hasNewMemberPerRedelivery) return [describeGrowingGroup(context, consumedTopic, accumulatedMembers)]
  return describePoisonRecord(context, loop, otherPartitionCount)
}

/** Returns the client's name if the loop has a single client, which consumes the topic in a single group. Otherwise the group's name. */
function nameConsumer(context: ClientContext, { clients, consumed, groupId }: RetryLoop): string {
  const [client] = clients
  const isOnlyClient = client !== undefined && clients.length === 1
  if (!isOnlyClient) return groupId
  const groupCount = listGroupOffsets(context, consumed).length
  return groupCount === 1 ? clientName(client) : groupId
}

/** For example, "The records from offset 42 were delivered 6 times in 30 s, and billing has committed nothing beyond." */
function describeDeliveries({ groupId, offset, times: redeliveryCount, isEstimate, sinceMs, lastMs }: RetryLoop): string {
  const deliveryCount = `${isEstimate ? 'about ' : ''}${formatCount(redeliveryCount + 1)}`
  const duration = formatSeconds(lastMs - sinceMs)
  return `The records from offset ${formatCount(offset)} were delivered ${deliveryCount} times in ${duration}, and ${groupId} has committed nothing beyond.`
}

/** Returns one draft, or none if the consumer is only a tool for viewing records. */
function describePoisonRecord(context: ClientContext, loop: RetryLoop, otherPartitionCount: number): Draft[] {
  const { clients, groupId, topic, partition, times: redeliveryCount, sinceMs, lastMs } = loop
  const offset = context.oddRecords.findFirstRecord?.(loop) ?? loop.offset
  // An odd record is one at or after the offset whose format is unexpected for the topic. It is a mere candidate unless something
  // shows that the consumer fails on exactly this record.
  const oddRecord = context.oddRecords.at(loop)
  const certainCause = oddRecord?.isCandidate === false ? oddRecord : undefined
  // A tool that shows the same records on each run is not failing on them.
  if (loop.looksLikeViewerTool && certainCause === undefined) return []
  // A consumer may also seek back on purpose, to delay a record until it is due. It then doesn't restart, and it sleeps between fetches.
  const hasSignOfFailure = loop.keepsRestarting || certainCause !== undefined
  const isTooFrequentForDelaying = redeliveryCount >= intentionalRepeatsMax
  const isFailing = hasSignOfFailure || isTooFrequentForDelaying
  const isFirstRecordSuspect = oddRecord === undefined || oddRecord.offset === offset
  const position = formatSeekPosition({ topic, partition, offset })
  const retried = isFirstRecordSuspect ? position : `the records from ${position}`
  // Skipping a later record would also skip those before it.
  const canSkip = isFirstRecordSuspect && loop.alternativeGroups.length === 0
  const draft = clientDraft(clients, {
    id: 'poison-record',
    ...(canSkip && { action: { kind: 'skip', group: groupId, topic, partition, offset } }),
    sharedCause: `${groupId} ${topic}`,
    harm: loop.isBlocked && isFailing ? Harm.fromRedelivery(loop) : undefined,
    ...(!isFailing && { harmless: 'This is harmless if it delays the record on purpose, or if a retry succeeds.' }),
    sentence: `${nameConsumer(context, loop)} keeps retrying ${retried}.`,
    evidence: joinSentences(
      certainCause?.sentence,
      describeDeliveries({ ...loop, offset }),
      certainCause === undefined && joinSentences('The consumer probably fails on one of them.', oddRecord?.sentence),
      loop.alternativeGroups.length > 0 &&
        `The consumer may instead belong to ${formatList(loop.alternativeGroups)}, with the same client id and offset.`,
      otherPartitionCount > 0 && `It is also stuck on ${plural(otherPartitionCount, 'other partition')}.`,
    ),
    cure: joinSentences(
      oddRecord?.fix ?? "Check the application's log and those records.",
      'If a record can never be processed, send it to a dead-letter topic and continue.',
      !hasSignOfFailure && 'To delay a record, pause its partition until it is due.',
    ),
    groups: [groupId],
    topics: [topic],
    sinceMs,
    lastMs,
    recovery: findRecovery(loop),
    endedMs: findLoopEndMs(context, loop),
    occurrences: redeliveryCount,
  })
  // Besides the clients, the finding points to the record at which they are stuck.
  return [{ ...draft, about: { kind: 'clients', keys: clients.map(it => it.key), records: [{ topic, partition, offset }] } }]
}

/** The retries have ended if the next one is overdue, although the partition's owner has been present all the while. */
function findLoopEndMs({ activity }: ClientContext, loop: RetryLoop): number | undefined {
  const { groupId, sinceMs, lastMs, times: occurrences } = loop
  const overdueMs = lastMs + estimateRepeatWithinMs({ sinceMs, lastMs, occurrences })
  const isPresentOwner = (member: ObservedMember) =>
    member.firstMs <= lastMs && member.lastMs > overdueMs && indexAssigned(member)(loop).length > 0
  return rowsOfGroup(activity.members, groupId).some(isPresentOwner) ? overdueMs : undefined
}

/** A commit past the record ends the loop itself. A consumer that never commits has recovered if it keeps fetching beyond the record. */
function findRecovery({ consumed, partition, offset, hasCommitted }: RetryLoop): Recovery {
  const position = consumed.positions.find(it => it.partition === partition && it.isConnected && it.offset > offset)
  return hasCommitted || position === undefined ? notRecovered : { kind: 'intermittent', lastSuccessMs: position.requestedMs }
}

/**
 * Returns the members that joined since `sinceMs` and were still connected when the newest one joined. There are many if the
 * application leaks consumers, but not in a crash loop, where each member disconnects before the next joins.
 */
function findAccumulatedMembers(members: readonly ObservedMember[], sinceMs: number): readonly ObservedMember[] {
  const isStillInGroup = (member: ObservedMember) => member.end === null
  const hasAssignment = (member: ObservedMember) => member.assigned !== null
  const newMembers = members.filter(it => it.firstMs >= sinceMs && isStillInGroup(it) && hasAssignment(it))
  const newestMs = newMembers.reduce((latest, it) => Math.max(latest, it.firstMs), sinceMs)
  return newMembers.filter(it => it.disconnectedMs === null || it.disconnectedMs > newestMs)
}

/** Every new member causes a rebalance, after which uncommitted records are delivered again. No record is to blame for that. */
function describeGrowingGroup(
  { clientOf }: ClientContext,
  { topic }: ConsumedTopic,
  newMembers: readonly ObservedMember[],
): Draft {
  const { groupId, firstMs } = newMembers[0] as ObservedMember
  return clientDraft([...new Set(newMembers.map(clientOf))], {
    id: 'rebalances-repeat',
    sharedCause: groupId,
    roleOverride: 'cause',
    harmless: 'This is harmless while the application is scaling up.',
    sentence: `${groupId} keeps rebalancing, because new members keep joining.`,
    evidence: `${plural(newMembers.length, 'member')} joined without leaving, and each rebalance redelivered the uncommitted records.`,
    cure: 'Create one consumer and reuse it, or close each consumer when it is done.',
    groups: [groupId],
    topics: [topic],
    sinceMs: firstMs,
    occurrences: newMembers.length,
    recovery: notRecovered,
  })
}
