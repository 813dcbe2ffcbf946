// Finds groups that receive the same record again and again, as they do when the application fails on it.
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
  readonly lookalikes: readonly string[]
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
  return [...byRecord.values()].map(same => mergeRedeliveries(context, same)).filter(it => it.times >= repeatsMin)
}

function mergeRedeliveries(context: ClientContext, same: readonly Redelivery[]): Loop {
  const first = same[0] as Redelivery
  const sum = (field: 'times' | 'reconnects') => same.reduce((total, it) => total + it[field], 0)
  const sinceMs = Math.min(...same.map(it => it.sinceMs))
  const members = rowsOfGroup(context.activity.members, first.groupId)
  const hasRejoined = members.some(
    ({ counts: { joins } }) => joins.seconds > repeatsMin && joins.lastMs > sinceMs + commitDelayMs,
  )
  const haveAllLeft = members.length > 0 && members.every(it => it.end?.how === 'left')
  return {
    ...first,
    topic: first.consumed.topic,
    clients: same.map(it => context.clientOf(it.consumed)),
    times: sum('times'),
    sinceMs,
    lastMs: Math.max(...same.map(it => it.lastMs)),
    keepsRestarting: sum('reconnects') >= restartsMin || hasRejoined,
    isPeeking: !first.hasCommitted && sum('reconnects') === sum('times') && haveAllLeft,
  }
}

/** Reports one partition for each group and topic, preferably one with harm. */
export const checkPoisonRecords: Check = context =>
  [...groupedBy(findLoops(context), it => JSON.stringify([it.groupId, it.topic])).values()].flatMap(loops => {
    const oldestFirst = loops.toSorted((one, other) => one.lastMs - other.lastMs)
    const newestByPartition = new Map(oldestFirst.map(it => [it.partition, it]))
    const drafts = [...newestByPartition.values()]
      .sort((one, other) => one.partition - other.partition)
      .flatMap(it => describeLoop(context, it, newestByPartition.size - 1))
    return drafts.find(it => 'harm' in it && it.harm !== undefined) ?? drafts.slice(0, 1)
  })

function describeLoop(context: ClientContext, loop: Loop, otherPartitions: number): Draft[] {
  const { clients, groupId, topic, partition, offset, times, sinceMs, lastMs } = loop
  const joined = findAccumulatedMembers(rowsOfGroup(context.activity.members, groupId), sinceMs - commitDelayMs)
  if (joined.length >= Math.max(repeatsMin, times)) return [describeGrowingGroup(context, loop.consumed, joined)]
  const odd = context.oddRecords.at(loop)
  // A candidate is only a guess at the cause.
  const cause = odd?.isCandidate === false ? odd : undefined
  if (loop.isPeeking && cause === undefined) return []
  const isFailing = loop.keepsRestarting || cause !== undefined || times >= delayRepeatsMax
  const [client] = clients
  const hasOwnName = client !== undefined && clients.length === 1 && listGroupOffsets(context, loop.consumed).length === 1
  const draft = clientDraft(clients, {
    id: 'poison-record',
    sharedCause: `${groupId} ${topic}`,
    role: 'redelivery',
    harm: loop.isBlocked && isFailing ? Harm.fromRedelivery(loop) : undefined,
    harmless: 'This is harmless if it delays the record on purpose, or is retrying and will give up or succeed.',
    sentence: `${hasOwnName ? clientName(client) : groupId} keeps retrying offset ${formatCount(offset)} of ${topic}-${partition}.`,
    evidence: joinSentences(
      cause?.sentence,
      `The records from offset ${formatCount(offset)} were delivered ${loop.isEstimate ? 'about ' : ''}${formatCount(times + 1)} times in ${formatSeconds(lastMs - sinceMs)}, and ${groupId} has committed nothing beyond.`,
      cause === undefined && joinSentences('The consumer probably fails on one of them.', odd?.sentence),
      loop.lookalikes.length > 0 &&
        `The consumer may instead belong to ${formatList(loop.lookalikes)}, with the same client id and offset.`,
      otherPartitions > 0 && `It is also stuck on ${plural(otherPartitions, 'other partition')}.`,
    ),
    cure: joinSentences(
      odd?.fix ?? "Check the application's log and those records.",
      'If a record can never be processed, send it to a dead-letter topic and continue.',
      !loop.keepsRestarting && cause === undefined && 'To delay a record, pause its partition until it is due.',
    ),
    groups: [groupId],
    topics: [topic],
    sinceMs,
    lastMs,
    occurrences: times,
  })
  return [{ ...draft, about: { kind: 'clients', keys: clients.map(it => it.key), records: [{ topic, partition, offset }] } }]
}

/** The members that joined since `sinceMs` and were still connected when the newest one joined, which those of a crash loop are not. */
function findAccumulatedMembers(members: readonly ObservedMember[], sinceMs: number): readonly ObservedMember[] {
  const recent = members.filter(it => it.firstMs >= sinceMs && it.end === null && it.assigned !== null)
  const newestMs = recent.reduce((latest, it) => Math.max(latest, it.firstMs), sinceMs)
  return recent.filter(it => it.disconnectedMs === null || it.disconnectedMs > newestMs)
}

/** Every new member causes a rebalance, after which uncommitted records are delivered again. No record is to blame for that. */
function describeGrowingGroup({ clientOf }: ClientContext, { topic }: ConsumedTopic, joined: readonly ObservedMember[]): Draft {
  const { groupId, firstMs } = joined[0] as ObservedMember
  return clientDraft([...new Set(joined.map(clientOf))], {
    id: 'rebalances-repeat',
    sharedCause: groupId,
    role: 'cause',
    level: 'risk',
    harmless: 'This is harmless while the application is scaling up.',
    sentence: `${groupId} keeps rebalancing, because new members keep joining.`,
    evidence: `${plural(joined.length, 'member')} joined without leaving, and each rebalance redelivered the uncommitted records.`,
    cure: 'Create one consumer and reuse it, or close each consumer when it is done.',
    groups: [groupId],
    topics: [topic],
    sinceMs: firstMs,
    occurrences: joined.length,
  })
}

/**
 * Returns the groups that may have caused a repeat, the likeliest first. A deliberate replay also returns to an offset, but not to the
 * one at which the group's commits have stopped.
 */
function listSuspects(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat): CommittedPartition[] {
  const committed = listCommitted(context, consumed, partition)
  const suspects = committed.filter(it => hasStoppedAt(it, repeat) && wasActiveDuring(context, it.row, repeat))
  const rank = ({ offset, row }: CommittedPartition) => Number(isRestarting(row, repeat)) + Number(offset === repeat.offset)
  return suspects.sort((one, other) => rank(other) - rank(one) || other.offset - one.offset)
}

/** Whether a group's commits have stopped at the repeated offset or before it, by about the time that the repeats began. */
function hasStoppedAt({ offset, sinceMs }: CommittedPartition, repeat: Repeat): boolean {
  // librdkafka stores the offset of a record when it hands the record over, so its automatic commit is one past the failing one.
  if (offset > repeat.offset + 1) return false
  const allowedDelayMs = offset < 0 ? 0 : commitDelayMs
  return sinceMs <= repeat.sinceMs + allowedDelayMs
}

/** Whether the client was still acting for this group at the last repeat. */
function wasActiveDuring({ activity }: ClientContext, row: OffsetActivity, repeat: Repeat): boolean {
  const members = rowsOfGroup(activity.members, row.groupId).filter(it => it.client === row.client)
  const endsMs = [row.closedMs, ...members.map(it => it.end?.atMs ?? it.disconnectedMs)]
  if (endsMs.some(endMs => endMs === null || endMs >= repeat.lastMs)) return true
  // Of two consumers that keep crashing, one is always down.
  return isRestarting(row, repeat) && repeat.lastMs - row.lastMs < commitDelayMs
}

const isRestarting = ({ counts: { lookups } }: OffsetActivity, repeat: Repeat): boolean =>
  repeat.reconnects >= restartsMin && lookups.seconds > restartsMin && lookups.lastMs >= repeat.sinceMs

/** A Fetch request names no group. Groups that share a client id and an offset are each blamed only if there is a consumer for each. */
function attributeRepeat(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat): Redelivery[] {
  const suspects = listSuspects(context, consumed, partition, repeat)
  const atSameOffset = suspects.filter(it => it.offset === suspects[0]?.offset)
  const blamed = atSameOffset.filter(({ row }, index) => index < repeat.consumers || isRestarting(row, repeat))
  const hasRestarts = blamed.some(({ row }) => isRestarting(row, repeat))
  const lookalikes = hasRestarts ? [] : atSameOffset.slice(blamed.length).map(it => it.row.groupId)
  const times = Math.floor(repeat.times / blamed.length)
  const isRapid = times >= delayRepeatsMax && repeat.lastMs - repeat.sinceMs < times * reloadIntervalMinMs
  return blamed.map(({ offset, row: { groupId } }) => ({
    ...repeat,
    times,
    reconnects: Math.floor(repeat.reconnects / blamed.length),
    isEstimate: blamed.length > 1,
    lookalikes,
    consumed,
    partition,
    groupId,
    // Without any commit, an application that reloads the topic on purpose looks the same, unless it never gets past the offset.
    isBlocked: offset >= 0 || repeat.deliveriesInPlace > repeatsMin || isRapid,
    hasCommitted: offset >= 0,
  }))
}
