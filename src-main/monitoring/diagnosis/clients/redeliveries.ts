// Finds groups that receive the same record again and again, as they do when the application fails on it (a poison pill).
// - A repeat is what the brokers observe: one client id fetched the same offset several times. A Fetch request names no group.
// - A redelivery is a repeat that has been attributed to a group, by comparing it with the committed offsets of the client's groups.
// - A loop is the sum of a group's redeliveries of one offset, over all its members.
// Example: billing has committed offset 42 of orders-0, and its consumer has restarted and fetched offset 42 five more times.
// That gives the finding "billing keeps retrying offset 42 of orders-0."
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { OffsetActivity } from '../../../../broker-core/traffic/offsets.ts'
import type { ObservedClient } from '../../../../broker-core/traffic/clients.ts'
import type { Repeat } from '../../../../broker-core/traffic/positions.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { clientName } from '../libraries.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import {
  type Check,
  type ClientContext,
  type CommittedPartition,
  clientDraft,
  listCommitted,
  listGroupOffsets,
  rowsOfGroup,
} from './client-context.ts'

/** Fewer redeliveries are ordinary retries or restarts. */
const repeatsMin = 3
/** An automatic commit can follow the first failure by this long. */
const commitDelayMs = 10_000
/** A deployment can restart a waiting consumer once. */
const restartsMin = 2
/** A consumer that delays a record on purpose pauses or sleeps, and so seeks back less often than this before the record is due. */
const delayRepeatsMax = 100
/** An application that reloads a topic on purpose waits longer than this in between. */
const reloadIntervalMinMs = 2_000

/** The repeated deliveries of an offset to one client, attributed to one of its groups. */
interface Redelivery extends Repeat {
  readonly consumed: ConsumedTopic
  readonly partition: number
  readonly groupId: string
  /** Several groups are blamed, so the counts were divided between them. */
  readonly isEstimate: boolean
  /** Other groups to which the consumer may belong instead. */
  readonly alternativeGroups: readonly string[]
  /** The group cannot get past the offset, as opposed to reloading the topic on purpose. */
  readonly isBlocked: boolean
  readonly hasCommitted: boolean
}

/** The redeliveries of one offset to all clients of a group. */
interface Loop extends Redelivery {
  readonly topic: string
  readonly clients: readonly ObservedClient[]
  readonly keepsRestarting: boolean
  /** It looks like a tool that shows the same records on each run: it commits nothing, and leaves its group. */
  readonly isPeeking: boolean
}

/** Counts by group and partition, because rebalances hand a failing record from one member to the next. */
export function findLoops(context: ClientContext): Loop[] {
  const redeliveries: Redelivery[] = []
  for (const consumed of context.activity.consumed) {
    if (consumed.counts.repeats.total === 0) continue
    for (const { partition, repeats } of consumed.positions)
      for (const repeat of repeats) redeliveries.push(...attributeRepeat(context, consumed, partition, repeat))
  }
  const byRecord = groupedBy(redeliveries, it => JSON.stringify([it.groupId, it.consumed.topic, it.partition, it.offset]))
  return [...byRecord.values()]
    .map(recordRedeliveries => mergeRedeliveries(context, recordRedeliveries))
    .filter(it => it.times >= repeatsMin)
}

function mergeRedeliveries(context: ClientContext, redeliveries: readonly Redelivery[]): Loop {
  const first = redeliveries[0] as Redelivery
  const sum = (field: 'times' | 'reconnects') => redeliveries.reduce((total, it) => total + it[field], 0)
  const sinceMs = Math.min(...redeliveries.map(it => it.sinceMs))
  const members = rowsOfGroup(context.activity.members, first.groupId)
  // `joins.seconds` is the number of distinct seconds in which the member has joined.
  const keepsRejoining = members.some(
    ({ counts: { joins } }) => joins.seconds > repeatsMin && joins.lastMs > sinceMs + commitDelayMs,
  )
  const hasReconnectedEachTime = sum('reconnects') === sum('times')
  const haveAllLeft = members.length > 0 && members.every(it => it.end?.how === 'left')
  return {
    ...first,
    topic: first.consumed.topic,
    clients: redeliveries.map(it => context.clientOf(it.consumed)),
    times: sum('times'),
    sinceMs,
    lastMs: Math.max(...redeliveries.map(it => it.lastMs)),
    keepsRestarting: sum('reconnects') >= restartsMin || keepsRejoining,
    isPeeking: !first.hasCommitted && hasReconnectedEachTime && haveAllLeft,
  }
}

/** Reports one loop for each group and topic, preferably one whose draft has `harm`, which makes it a problem rather than a risk. */
export const checkPoisonRecords: Check = context =>
  [...groupedBy(findLoops(context), it => JSON.stringify([it.groupId, it.topic])).values()].flatMap(loops => {
    const oldestFirst = loops.toSorted((one, other) => one.lastMs - other.lastMs)
    const newestByPartition = new Map(oldestFirst.map(it => [it.partition, it]))
    const otherPartitionCount = newestByPartition.size - 1
    const drafts = [...newestByPartition.values()]
      .sort((one, other) => one.partition - other.partition)
      .flatMap(it => describeLoop(context, it, otherPartitionCount))
    return drafts.find(it => 'harm' in it && it.harm !== undefined) ?? drafts.slice(0, 1)
  })

function describeLoop(context: ClientContext, loop: Loop, otherPartitionCount: number): Draft[] {
  const { clients, groupId, topic, partition, offset, times, sinceMs, lastMs } = loop
  const accumulatedMembers = findAccumulatedMembers(rowsOfGroup(context.activity.members, groupId), sinceMs - commitDelayMs)
  const isCausedByNewMembers = accumulatedMembers.length >= Math.max(repeatsMin, times)
  if (isCausedByNewMembers) return [describeGrowingGroup(context, loop.consumed, accumulatedMembers)]
  // An odd record is one at or after the offset that has an unexpected format. A candidate is only a guess at the cause.
  const oddRecord = context.oddRecords.at(loop)
  const certainCause = oddRecord?.isCandidate === false ? oddRecord : undefined
  if (loop.isPeeking && certainCause === undefined) return []
  const isFailing = loop.keepsRestarting || certainCause !== undefined || times >= delayRepeatsMax
  const [client] = clients
  const isOnlyClientWithOneGroup =
    client !== undefined && clients.length === 1 && listGroupOffsets(context, loop.consumed).length === 1
  const draft = clientDraft(clients, {
    id: 'poison-record',
    sharedCause: `${groupId} ${topic}`,
    role: 'redelivery',
    harm: loop.isBlocked && isFailing ? Harm.fromRedelivery(loop) : undefined,
    harmless: 'This is harmless if it delays the record on purpose, or is retrying and will give up or succeed.',
    sentence: `${isOnlyClientWithOneGroup ? clientName(client) : groupId} keeps retrying offset ${formatCount(offset)} of ${topic}-${partition}.`,
    evidence: joinSentences(
      certainCause?.sentence,
      `The records from offset ${formatCount(offset)} were delivered ${loop.isEstimate ? 'about ' : ''}${formatCount(times + 1)} times in ${formatSeconds(lastMs - sinceMs)}, and ${groupId} has committed nothing beyond.`,
      certainCause === undefined && joinSentences('The consumer probably fails on one of them.', oddRecord?.sentence),
      loop.alternativeGroups.length > 0 &&
        `The consumer may instead belong to ${formatList(loop.alternativeGroups)}, with the same client id and offset.`,
      otherPartitionCount > 0 && `It is also stuck on ${plural(otherPartitionCount, 'other partition')}.`,
    ),
    cure: joinSentences(
      oddRecord?.fix ?? "Check the application's log and those records.",
      'If a record can never be processed, send it to a dead-letter topic and continue.',
      !loop.keepsRestarting && certainCause === undefined && 'To delay a record, pause its partition until it is due.',
    ),
    groups: [groupId],
    topics: [topic],
    sinceMs,
    lastMs,
    occurrences: times,
  })
  return [{ ...draft, about: { kind: 'clients', keys: clients.map(it => it.key), records: [{ topic, partition, offset }] } }]
}

/**
 * Returns the members that joined since `sinceMs` and were still connected when the newest one joined. There are many if the
 * application leaks consumers, but not in a crash loop, where each member disconnects before the next joins.
 */
function findAccumulatedMembers(members: readonly ObservedMember[], sinceMs: number): readonly ObservedMember[] {
  const newMembers = members.filter(it => it.firstMs >= sinceMs && it.end === null && it.assigned !== null)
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
    role: 'cause',
    level: 'risk',
    harmless: 'This is harmless while the application is scaling up.',
    sentence: `${groupId} keeps rebalancing, because new members keep joining.`,
    evidence: `${plural(newMembers.length, 'member')} joined without leaving, and each rebalance redelivered the uncommitted records.`,
    cure: 'Create one consumer and reuse it, or close each consumer when it is done.',
    groups: [groupId],
    topics: [topic],
    sinceMs: firstMs,
    occurrences: newMembers.length,
  })
}

/**
 * Returns the groups that may have caused a repeat, the likeliest first. A deliberate replay also returns to an offset, but not to the
 * one at which the group's commits have stopped.
 */
function listSuspects(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat): CommittedPartition[] {
  // One entry for each of the client's groups. Its `row` has the client's commits and OffsetFetch requests for that group.
  const groupCommits = listCommitted(context, consumed, partition)
  const suspects = groupCommits.filter(it => hasStoppedAt(it, repeat) && wasActiveDuring(context, it.row, repeat))
  const countClues = ({ offset, row }: CommittedPartition) => Number(isRestarting(row, repeat)) + Number(offset === repeat.offset)
  return suspects.sort((one, other) => countClues(other) - countClues(one) || other.offset - one.offset)
}

/** Whether a group's commits have stopped at the repeated offset or before it, by about the time that the repeats began. */
function hasStoppedAt({ offset, sinceMs }: CommittedPartition, repeat: Repeat): boolean {
  // librdkafka stores the offset of a record when it hands the record over, so its automatic commit is one past the failing one.
  if (offset > repeat.offset + 1) return false
  const hasCommitted = offset >= 0
  const allowedDelayMs = hasCommitted ? commitDelayMs : 0
  return sinceMs <= repeat.sinceMs + allowedDelayMs
}

/** Whether the client was still acting for this group at the last repeat. */
function wasActiveDuring({ activity }: ClientContext, row: OffsetActivity, repeat: Repeat): boolean {
  const members = rowsOfGroup(activity.members, row.groupId).filter(it => it.client === row.client)
  const endsMs = [row.closedMs, ...members.map(it => it.end?.atMs ?? it.disconnectedMs)]
  // An end of null means that the connection or membership is still open.
  if (endsMs.some(endMs => endMs === null || endMs >= repeat.lastMs)) return true
  // A consumer that keeps crashing counts even if it happened to be down when another one caused the last repeat.
  return isRestarting(row, repeat) && repeat.lastMs - row.lastMs < commitDelayMs
}

/** Whether the group's consumer keeps restarting: it reconnects, and requests its committed offsets (`lookups`) again and again. */
const isRestarting = ({ counts: { lookups } }: OffsetActivity, repeat: Repeat): boolean =>
  repeat.reconnects >= restartsMin && lookups.seconds > restartsMin && lookups.lastMs >= repeat.sinceMs

/**
 * Attributes a repeat to the likeliest group. If several groups share the client id and the committed offset, as many are blamed
 * as consumers took part in the repeat, plus any that keep restarting. The counts are divided between them.
 */
function attributeRepeat(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat): Redelivery[] {
  const suspects = listSuspects(context, consumed, partition, repeat)
  const topSuspects = suspects.filter(it => it.offset === suspects[0]?.offset)
  const blamedSuspects = topSuspects.filter(({ row }, index) => index < repeat.consumers || isRestarting(row, repeat))
  const hasRestarts = blamedSuspects.some(({ row }) => isRestarting(row, repeat))
  const alternativeGroups = hasRestarts ? [] : topSuspects.slice(blamedSuspects.length).map(it => it.row.groupId)
  const times = Math.floor(repeat.times / blamedSuspects.length)
  const isRapid = times >= delayRepeatsMax && repeat.lastMs - repeat.sinceMs < times * reloadIntervalMinMs
  return blamedSuspects.map(({ offset, row: { groupId } }) => ({
    ...repeat,
    times,
    reconnects: Math.floor(repeat.reconnects / blamedSuspects.length),
    isEstimate: blamedSuspects.length > 1,
    alternativeGroups,
    consumed,
    partition,
    groupId,
    // A group without a commit may be reloading the topic on purpose. It counts as blocked only if it never fetches beyond the
    // offset, or returns to it faster than a reload would.
    isBlocked: offset >= 0 || repeat.deliveriesInPlace > repeatsMin || isRapid,
    hasCommitted: offset >= 0,
  }))
}
