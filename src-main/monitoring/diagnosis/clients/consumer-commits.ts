import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { OffsetActivity } from '../../../../broker-core/traffic/offsets.ts'
import { formatCount } from '../../../shared/text/numbers.ts'
import { clientName, isStreamsMember, isTool } from '../libraries.ts'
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

const offByOneCommitsMin = 5
/** Longer than the usual commit interval of 5 s. */
const settledMs = 8_000
/** A consumer that commits while it crashes stops fetching sooner than this. */
const survivedMs = 3_000
const fetchingWithinMs = 15_000
/** Most clients commit every 5 s, and Kafka Streams every 30 s. */
const neverCommitsMs = 35_000
/** Kafka Connect commits once a minute. */
const frameworkNeverCommitsMs = 150_000

export const commitOffByOne: Check = context =>
  context.activity.offsets.flatMap(row => {
    const consumed = findConsumedTopic(context, row)
    const { atLastRecord, afterLastRecord, steps } = row.counts
    if (consumed === undefined || afterLastRecord.lastMs > 0) return []
    const isHabit = atLastRecord.total >= offByOneCommitsMin && steps.lastMs - atLastRecord.lastMs < 1_000
    const short = findShortCommits(context, row, consumed)
    if (!isHabit && short.length === 0) return []
    const example =
      short[0] && ` In partition ${short[0].partition}, it committed ${formatCount(short[0].offset)} after receiving that record.`
    return clientDraft([context.clientOf(row)], {
      id: 'commit-off-by-one',
      sharedCause: `${row.groupId} ${row.topic}`,
      role: 'cause',
      level: 'risk',
      harmless: 'It may also still be processing the last record.',
      sentence: `${row.groupId} commits the last offset instead of offset + 1.`,
      evidence: `Its commits stop one short of the records that it received.${example ?? ''} After each restart or rebalance, the last record is processed again.`,
      cure: 'Commit the offset of the next record to consume: the offset of the processed record plus 1.',
      groups: [row.groupId],
      topics: [row.topic],
      occurrences: Math.max(atLastRecord.total, short.length),
    })
  })

/** Finds the partitions whose last commit followed their last delivery and stopped one short of it. Empty if another one is exact. */
function findShortCommits({ activity }: ClientContext, row: OffsetActivity, consumed: ConsumedTopic) {
  const positions = new Map(consumed.positions.map(it => [it.partition, it]))
  const compared = row.partitions.flatMap(committed => {
    const position = positions.get(committed.partition)
    return position === undefined || position.deliveredEnd <= 0 ? [] : [{ ...committed, position }]
  })
  if (compared.some(it => it.offset >= it.position.deliveredEnd)) return []
  // A consumer that closes may leave one prefetched record behind by chance, but hardly in every partition.
  const isShortEverywhere = compared.length > 1 && compared.every(it => it.offset === it.position.deliveredEnd - 1)
  const commits = rowsOfGroup(activity.commits, row.groupId).filter(it => it.client === row.client)
  return compared.filter(({ offset, sinceMs, resumedAt, position }) => {
    const { deliveredMs, repeat, requestedMs } = position
    const isShort = offset === position.deliveredEnd - 1
    // After each restart it receives only the last record, commits the same offset again, and carries on.
    if (isShort && repeat?.offset === offset && repeat.reconnects === repeat.times && position.offset > offset)
      return commits.some(it => it.lastMs >= (deliveredMs ?? 0) && requestedMs - it.lastMs >= survivedMs)
    const followsDelivery = sinceMs >= (deliveredMs ?? 0) && !resumedAt.includes(offset)
    // A consumer that hangs in the last record stops fetching, and one that fails on it fetches it again.
    const isIdle = position.isConnected && activity.asOfMs - requestedMs < fetchingWithinMs
    const isSettled = isIdle ? activity.asOfMs - sinceMs >= settledMs : !position.isConnected && isShortEverywhere
    return isShort && followsDelivery && isSettled && repeat === null
  })
}

/** A consumer that seeks back and then commits does so on purpose. */
export const commitsGoBackwards: Check = context =>
  context.activity.offsets.flatMap(row => {
    const { backwards } = row.counts
    const consumed = backwards.total === 0 ? undefined : findConsumedTopic(context, row)
    if (consumed === undefined || backwards.total <= consumed.counts.rewinds.total) return []
    return clientDraft([context.clientOf(row)], {
      id: 'commits-go-backwards',
      sharedCause: `${row.groupId} ${row.topic}`,
      role: 'cause',
      level: 'risk',
      harmless: 'This is harmless if the application rewinds its offsets on purpose.',
      sentence: `The committed offsets of ${row.groupId} go backwards.`,
      evidence: `A commit replaced a higher offset ${formatTimes(backwards.total)}, although the consumer had not rewound. After a restart or rebalance, the records in between are processed again.`,
      cure: 'Commit from one thread and in order. With concurrent processing, commit only the offset below which all records are done.',
      groups: [row.groupId],
      topics: [row.topic],
      ...toOccurrences(backwards),
    })
  })

export const neverCommits: Check = context =>
  context.activity.members.flatMap(member => {
    const { activity, clientOf, seesAllClients } = context
    const client = clientOf(member)
    const consumed = findUncommittedTopics(context, member)
    const receivedMs = Math.min(...consumed.map(it => Math.max(it.counts.deliveries.firstMs, findFirstDeliveryMs(it, member))))
    const sinceMs = Math.max(member.firstMs, activity.resumedMs, receivedMs)
    const isFramework = isStreamsMember(member) || client.clientId.startsWith('connector-consumer-')
    if (consumed.length === 0 || member.lastMs - sinceMs < (isFramework ? frameworkNeverCommitsMs : neverCommitsMs)) return []
    // A transactional producer commits on behalf of the member, possibly past a proxy.
    const commits = rowsOfGroup(activity.commits, member.groupId).filter(it => it.client === member.client || it.isTransactional)
    if (isTool(client) || commits.some(it => it.lastMs >= member.firstMs) || (!seesAllClients && isFramework)) return []
    return clientDraft([client], {
      id: 'never-commits',
      sharedCause: member.groupId,
      role: 'cause',
      level: 'risk',
      harmless: 'This is harmless if it commits rarely, or stores its offsets elsewhere.',
      sentence: `${clientName(client)} consumes for ${member.groupId} but never commits.`,
      evidence: `It has fetched records for ${formatSeconds(member.lastMs - sinceMs)} without a commit, or is blocked in its first record while its library prefetches. After a restart it repeats or skips them.`,
      cure: 'Commit or mark each record after processing it, or enable automatic commits.',
      settings: settings.markProcessed,
      groups: [member.groupId],
      topics: distinct(consumed.map(it => it.topic)),
      sinceMs,
      lastMs: member.lastMs,
    })
  })

/** Deliveries are tracked by client id, so they include those to earlier members. Infinity if this member has received nothing. */
const findFirstDeliveryMs = ({ positions }: ConsumedTopic, member: ObservedMember): number =>
  positions.reduce(
    (first, it) => ((it.deliveredMs ?? -1) >= member.firstMs ? Math.min(first, it.receivingSinceMs) : first),
    Infinity,
  )

/** The assigned topics in which the member keeps fetching new records. A member that has stopped or keeps rewinding has other findings. */
function findUncommittedTopics({ activity }: ClientContext, member: ObservedMember): ConsumedTopic[] {
  return rowsOfClient(activity.consumed, member.client).filter(
    ({ topic, counts, positions }) =>
      counts.offsets.lastMs > 0 &&
      member.assigned?.some(it => it.topic === topic) &&
      positions.some(it => member.lastMs - it.requestedMs < fetchingWithinMs) &&
      positions.every(it => (it.repeat?.times ?? 0) < 3),
  )
}
