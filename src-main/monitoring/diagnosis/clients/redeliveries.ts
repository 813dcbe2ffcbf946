import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { OffsetActivity } from '../../../../broker-core/traffic/offsets.ts'
import type { Repeat } from '../../../../broker-core/traffic/positions.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { clientName } from '../libraries.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft, findCommitted, offsetsOf, rowsOfGroup } from './client-context.ts'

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

type Redelivery = ReturnType<typeof attributeRepeat>[number]
type Loop = ReturnType<typeof mergeRedeliveries>

/** Counts by group and partition, because rebalances hand a failing record from one member to the next. */
export function findLoops(context: ClientContext): Loop[] {
  const redeliveries = context.activity.consumed
    .filter(it => it.counts.repeats.total > 0)
    .flatMap(consumed =>
      consumed.positions.flatMap(({ partition, repeats }) =>
        repeats.flatMap(it => attributeRepeat(context, consumed, partition, it)),
      ),
    )
  const byRecord = groupedBy(redeliveries, it => JSON.stringify([it.groupId, it.consumed.topic, it.partition, it.offset]))
  return [...byRecord.values()].map(same => mergeRedeliveries(context, same)).filter(it => it.times >= repeatsMin)
}

function mergeRedeliveries(context: ClientContext, same: readonly Redelivery[]) {
  const first = same[0] as Redelivery
  const sum = (field: 'times' | 'reconnects') => same.reduce((total, it) => total + it[field], 0)
  const sinceMs = Math.min(...same.map(it => it.sinceMs))
  const members = rowsOfGroup(context.activity.members, first.groupId)
  const hasRejoined = members.some(
    ({ counts: { joins } }) => joins.seconds > repeatsMin && joins.lastMs > sinceMs + commitDelayMs,
  )
  return {
    ...first,
    topic: first.consumed.topic,
    clients: same.map(it => context.clientOf(it.consumed)),
    times: sum('times'),
    sinceMs,
    lastMs: Math.max(...same.map(it => it.lastMs)),
    keepsRestarting: sum('reconnects') >= restartsMin || hasRejoined,
    // A tool that shows the same records on each run commits nothing, and leaves its group.
    isPeeking:
      !first.hasCommitted &&
      sum('reconnects') === sum('times') &&
      members.length > 0 &&
      members.every(it => it.end?.how === 'left'),
  }
}

/** Reports one partition for each group and topic, preferably one with harm. */
export const poisonRecord: Check = context =>
  [...groupedBy(findLoops(context), it => JSON.stringify([it.groupId, it.topic])).values()].flatMap(loops => {
    const newest = new Map(loops.toSorted((one, other) => one.lastMs - other.lastMs).map(it => [it.partition, it]))
    const drafts = [...newest.values()]
      .sort((one, other) => one.partition - other.partition)
      .flatMap(it => describeLoop(context, it, newest.size - 1))
    return drafts.find(it => 'harm' in it && it.harm !== undefined) ?? drafts.slice(0, 1)
  })

function describeLoop(context: ClientContext, loop: Loop, otherPartitions: number): Draft[] {
  const { clients, groupId, topic, partition, offset, times, sinceMs, lastMs } = loop
  const joined = findAccumulatedMembers(rowsOfGroup(context.activity.members, groupId), sinceMs - commitDelayMs)
  if (joined.length >= Math.max(repeatsMin, times)) return [describeGrowingGroup(context, loop.consumed, joined)]
  const odd = context.oddRecords.at(loop)
  if (loop.isPeeking && odd?.isCandidate !== false) return []
  const cause = odd?.isCandidate === false ? odd : undefined
  const isFailing = loop.keepsRestarting || cause !== undefined || times >= delayRepeatsMax
  const [client] = clients
  const hasOwnName = client !== undefined && clients.length === 1 && offsetsOf(context, loop.consumed).length === 1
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
function listSuspects(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat) {
  const stopped = findCommitted(context, consumed, partition).filter(({ offset, sinceMs, row }) => {
    // librdkafka stores the offset of a record when it hands the record over, so its automatic commit is one past the failing one.
    if (offset > repeat.offset + 1 || sinceMs > repeat.sinceMs + (offset < 0 ? 0 : commitDelayMs)) return false
    const members = rowsOfGroup(context.activity.members, row.groupId).filter(it => it.client === row.client)
    const endsMs = [row.closedMs, ...members.map(it => it.end?.atMs ?? it.disconnectedMs)]
    // Of two consumers that keep crashing, one is always down.
    return (
      endsMs.some(endMs => endMs === null || endMs >= repeat.lastMs) ||
      (isRestarting(row, repeat) && repeat.lastMs - row.lastMs < commitDelayMs)
    )
  })
  const rank = ({ offset, row }: (typeof stopped)[number]) => Number(isRestarting(row, repeat)) + Number(offset === repeat.offset)
  return stopped.sort((one, other) => rank(other) - rank(one) || other.offset - one.offset)
}

const isRestarting = ({ counts: { lookups } }: OffsetActivity, repeat: Repeat): boolean =>
  repeat.reconnects >= restartsMin && lookups.seconds > restartsMin && lookups.lastMs >= repeat.sinceMs

/** A Fetch request names no group. Groups that share a client id and an offset are each blamed only if there is a consumer for each. */
function attributeRepeat(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat) {
  const suspects = listSuspects(context, consumed, partition, repeat)
  const alike = suspects.filter(it => it.offset === suspects[0]?.offset)
  const blamed = alike.filter(({ row }, index) => index < repeat.consumers || isRestarting(row, repeat))
  const hasRestarts = blamed.some(({ row }) => isRestarting(row, repeat))
  const lookalikes = hasRestarts ? [] : alike.slice(blamed.length).map(it => it.row.groupId)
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
