// Explains why a consumer that had received a record did not commit it, or fetched it again. The brokers cannot see whether the
// application had processed the record by then, but they see how the consumer stopped. Each delivery begins a period that lasts until the
// next one, and the first rule that fits explains that period. For example, a member that disconnects during the period without leaving
// its group has crashed.
// The brokers' observations are in `record.traffic`. A "move" is a run of consecutive commits by one client, a "lookup" is an OffsetFetch,
// and a delivery's `fetcher` is the connection that received it.
import { findSpan } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { Departure, Eviction } from '../../../broker-core/traffic/members.ts'
import { formatCount, formatDuration } from '../../shared/text/numbers.ts'
import { isStreamsThreadClient, parseStreamsClientId } from '../applications/client-ids.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { type GroupDelivery, listConsumers, type ObservedRecord } from './attribute-deliveries.ts'
import type { MemberAtBroker } from './partition-traffic.ts'
import type { GroupState } from './record-evidence.ts'

/** The most serious comes first. */
export const interruptionCauses = [
  'restart-at-end',
  'late-poll',
  'missed-heartbeats',
  'evicted',
  'commit-rejected',
  'off-by-one',
  'crash',
  'last-record-uncommitted',
  'never-committed',
  'exit-without-commit',
  'concurrent',
  'offsets-lost',
  'commit-backwards',
  'out-of-range-back',
  'retry',
  'released',
  'reset',
  'replay',
  'rebalance-without-commit',
  'last-record-at-clean-exit',
  'first-prefetched',
  'seek-back',
  'prefetch',
] as const

export type InterruptionCause = (typeof interruptionCauses)[number]

export interface Interruption {
  readonly cause: InterruptionCause
  /** One sentence that starts with a client's name. */
  readonly text: string
  /** Null if it is unknown. */
  readonly atMs: number | null
  readonly delivery: GroupDelivery
}

/** The time after a delivery, until the next one or until now. */
interface DeliveryPeriod {
  readonly record: ObservedRecord
  readonly group: string
  readonly findings: GroupState['findings']
  readonly committedOffset: number | null
  readonly delivery: GroupDelivery
  readonly next: GroupDelivery | undefined
  readonly untilMs: number
  /** What the explanation calls the consumer. */
  readonly name: string
  /** Where the group resumed, or will. Null if it has no committed offset. */
  readonly resumeOffset: number | null
}

type Explanation = Omit<Interruption, 'delivery'>
type Rule = (period: DeliveryPeriod) => Explanation | undefined

/** A consumer that commits as it closes or rebalances does so within this time before. */
const finalCommitWithinMs = 2_000
/** A process closes all its connections within this time. */
const exitWithinMs = 1_000
/** A library may wait for its last Fetch request after it has left the group. */
const closeWithinMs = 6_000
/** What OffsetFetch returns if the group has no committed offset. */
const noOffset = -1

/** Explains each repeated delivery and, unless the group has committed the record, what followed the last one. */
export function listInterruptions(
  record: ObservedRecord,
  state: GroupState,
  deliveries: readonly GroupDelivery[],
): Interruption[] {
  const { group, findings, committedOffset = null } = state
  const isCommitted = (committedOffset ?? noOffset) > record.offset
  return deliveries.flatMap((delivery, index) => {
    const next = deliveries[index + 1]
    const restart = next === undefined ? explainRestartAtEnd(record, group, delivery) : undefined
    if (restart !== undefined) return { ...restart, delivery }
    if (next === undefined && isCommitted) return []
    const untilMs = next?.time.toMs ?? record.evidence.asOfMs
    const name = nameConsumer(delivery)
    const resumeOffset = next?.resumeOffset ?? committedOffset
    const explanation = explain({ record, group, findings, committedOffset, delivery, next, untilMs, name, resumeOffset })
    return explanation === undefined ? [] : { ...explanation, delivery }
  })
}

/** Detects a group that is past the record only because a successor found no committed offset, and began after the record. */
function explainRestartAtEnd(record: ObservedRecord, group: string, delivery: GroupDelivery): Explanation | undefined {
  const { offset, traffic } = record
  const committedMs = traffic.moves.find(it => it.source.groupId === group && it.endOffset > offset)?.source.atMs ?? Infinity
  // A consumer's `candidates` are the connections that may be its own.
  const successor = listConsumers(record, group).find(
    ({ atMs, committedOffset, candidates }) =>
      committedOffset === noOffset &&
      atMs > delivery.time.toMs &&
      atMs <= committedMs &&
      candidates.every(it => it.firstOffset > offset),
  )
  if (successor === undefined) return undefined
  const restartOffset = formatCount(successor.candidates[0]?.firstOffset)
  const text = `${nameConsumer(delivery)} stopped without a commit, and the group restarted after the record, at offset ${restartOffset}.`
  return { cause: 'restart-at-end', atMs: successor.atMs, text }
}

/** A Fetch request can still be waiting when its consumer closes. The application never sees that response. */
export function isAfterExit({ member, fetcher, time }: GroupDelivery): boolean {
  const departure = member?.departures.findLast(it => it.atMs < time.fromMs)
  return departure?.how === 'left' && (fetcher.connection.closedMs ?? Infinity) - departure.atMs < closeWithinMs
}

/** The client id of a stream thread contains a UUID, which would fill the headline. */
function nameConsumer({ fetcher: { client } }: GroupDelivery): string {
  const thread = parseStreamsClientId(client.clientId)?.thread ?? null
  return thread === null ? clientName(client) : `Stream thread ${thread}`
}

/** The first rule that applies explains the period. */
function explain(period: DeliveryPeriod): Explanation | undefined {
  const rules = [
    explainRelease,
    explainRewind,
    explainReplay,
    explainEviction,
    explainRejection,
    explainExit,
    explainRebalance,
    explainRefetch,
  ]
  for (const rule of rules) {
    const explanation = rule(period)
    if (explanation !== undefined) return explanation
  }
  return undefined
}

const isDuring = ({ delivery, untilMs }: DeliveryPeriod, atMs: number | null): atMs is number =>
  atMs !== null && atMs >= delivery.time.fromMs && atMs <= untilMs

const listMoves = ({ record, group }: DeliveryPeriod) => record.traffic.moves.filter(it => it.source.groupId === group)

/** When the run of commits passed this offset. Undefined if the offset is not in the run. */
const findCommitMs = (run: Parameters<typeof findSpan>[0], offset: number): number | undefined => findSpan(run, offset)?.time.toMs

const listLookups = (period: DeliveryPeriod) =>
  period.record.traffic.lookups.filter(
    it => it.groupId === period.group && it.atMs > period.delivery.time.fromMs && isDuring(period, it.atMs),
  )

const explainRelease: Rule = ({ delivery, next, name }) => {
  const isShareConsumer = delivery.fetcher.share !== null
  if (!isShareConsumer || next === undefined) return undefined
  return { cause: 'released', atMs: null, text: `${name} released it, or its lock expired.` }
}

/** The committed offset was past the record, and was moved back. */
const explainRewind: Rule = period => {
  const { offset } = period.record
  const rewind = listMoves(period).find(
    ({ source, firstOffset }) => (source.previous ?? noOffset) > offset && firstOffset <= offset && isDuring(period, source.atMs),
  )
  if (rewind === undefined) return undefined
  const { client, memberId, atMs } = rewind.source
  const text = `${clientName(client)} moved the committed offset back to ${formatCount(rewind.firstOffset)}.`
  // A member that seeks back on purpose commits its new position, and needs no lookup to fetch from there.
  const isByMember = memberId !== ''
  const isAccident = isByMember && listLookups(period).some(it => it.atMs > atMs)
  return { cause: isAccident ? 'commit-backwards' : 'reset', atMs, text }
}

/** The group had committed the record, and fetched it again nevertheless. */
const explainReplay: Rule = period => {
  const { record, next, name } = period
  if (next === undefined) return undefined
  const commitTimesMs = listMoves(period).flatMap(run => findCommitMs(run, record.offset) ?? [])
  const hadCommitted = commitTimesMs.some(atMs => isDuring(period, atMs) && atMs < next.time.fromMs)
  if (!hadCommitted) return undefined
  const restartText = `offset ${formatCount(next.resumeOffset)}`
  const emptyLookup = listLookups(period).find(it => it.offset < 0)
  if (emptyLookup !== undefined) {
    const text = `${name} found the committed offset gone, and started over at ${restartText}.`
    return { cause: 'offsets-lost', atMs: emptyLookup.atMs, text }
  }
  if (next.fetcher.outOfRange?.to === next.resumeOffset)
    return {
      cause: 'out-of-range-back',
      atMs: null,
      text: `${name} was at an offset out of range, and started over at ${restartText}.`,
    }
  return { cause: 'replay', atMs: null, text: `${name} went back to ${restartText}, although the group had committed past it.` }
}

const findDeparture = (period: DeliveryPeriod): Departure | undefined =>
  period.delivery.member?.departures.find(it => it.atMs >= period.delivery.time.fromMs)

/** Drops an inferred eviction if the member disconnected right afterwards, because an ordinary exit also leaves without a reason. */
function confirmEviction({ disconnectedMs }: MemberAtBroker, { eviction, atMs }: Departure): Eviction | null {
  const hasExited = disconnectedMs !== null && disconnectedMs - atMs < exitWithinMs
  return eviction?.isInferred === true && hasExited ? null : eviction
}

const explainEviction: Rule = period => {
  const { delivery, next, name } = period
  const { member } = delivery
  if (member === null) return undefined
  const departure = findDeparture(period)
  const isTakenOver = next !== undefined && next.member !== null && next.member.memberId !== member.memberId
  const hasLostPartitionUnaware = isTakenOver && !wasRevoked(period)
  // A blocked member learns of its eviction only later, when another one already has the partition.
  const hasDeparted = departure !== undefined && (isDuring(period, departure.atMs) || hasLostPartitionUnaware)
  const eviction = hasDeparted ? confirmEviction(member, departure) : null
  const atMs = hasDeparted ? Math.min(departure.atMs, period.untilMs) : null
  const evictedText = `${name} was ${eviction?.isInferred === true ? 'probably ' : ''}evicted before it committed`
  const limitText = eviction?.limitMs ? ` of ${formatDuration(eviction.limitMs)}` : ''
  if (eviction?.limit === 'poll-interval')
    return { cause: 'late-poll', atMs, text: `${evictedText}, because it exceeded its max.poll.interval.ms${limitText}.` }
  if (eviction?.limit === 'session-timeout')
    return {
      cause: 'missed-heartbeats',
      atMs,
      text: `${evictedText}, because it sent no heartbeat within its session timeout${limitText}.`,
    }
  const isSilent = hasLostPartitionUnaware && departure === undefined && member.disconnectedMs === null
  const isExpelled = hasDeparted && departure.how === 'expelled'
  return isExpelled || isSilent
    ? { cause: 'evicted', atMs, text: `${evictedText}, because it did not respond in time.` }
    : undefined
}

/** True if the member has accepted an assignment without the partition since the delivery. */
function wasRevoked(period: DeliveryPeriod): boolean {
  return period.delivery.member?.ownerships.some(it => it.isRevoked && it.untilMs >= period.delivery.time.fromMs) === true
}

const explainRejection: Rule = period => {
  const { record, group, name, next } = period
  const rejected = record.traffic.rejectedCommits.find(it => it.source.groupId === group && isDuring(period, it.lastMs))
  // Libraries retry a commit, so a rejection matters only once the record has come back.
  if (rejected === undefined || next === undefined) return undefined
  const text = `${name} tried to commit past it, but the coordinator responded with ${rejected.source.error}.`
  return { cause: 'commit-rejected', atMs: rejected.lastMs, text }
}

interface Exit {
  readonly atMs: number
  /** True if a member that would leave its group when it closes has only disconnected. */
  readonly isCrash: boolean
}

/** Static members and Kafka Streams close without leaving their group. */
const leavesOnClose = ({ instanceId, client }: MemberAtBroker): boolean =>
  instanceId === null && !isStreamsThreadClient(client.clientId)

function findExit(period: DeliveryPeriod): Exit | undefined {
  const { member, fetcher } = period.delivery
  const { closedMs } = fetcher.connection
  const departure = findDeparture(period)
  if (departure !== undefined && isDuring(period, departure.atMs)) return { atMs: departure.atMs, isCrash: false }
  if (!isDuring(period, closedMs) || fetcher.share !== null) return undefined
  if (member === null) return { atMs: closedMs, isCrash: false }
  const hasExited = member.disconnectedMs !== null && Math.abs(member.disconnectedMs - closedMs) < exitWithinMs
  return hasExited && departure === undefined ? { atMs: closedMs, isCrash: leavesOnClose(member) } : undefined
}

const explainExit: Rule = period => {
  const exit = findExit(period)
  if (exit === undefined) return undefined
  const { name, resumeOffset, record, findings } = period
  const { atMs } = exit
  const resumesAtRecord = resumeOffset === record.offset
  const committedText = resumeOffset === null ? 'committed' : `committed offset ${formatCount(resumeOffset)}`
  if (resumesAtRecord && findings.some(it => it.id === 'commit-off-by-one'))
    return {
      cause: 'off-by-one',
      atMs,
      text: `${name} ${committedText}, the record’s own offset instead of offset + 1, and stopped.`,
    }
  if (exit.isCrash) return { cause: 'crash', atMs, text: `${name} crashed or was killed before it committed.` }
  const hasFinalCommit = hasCommittedJustBefore(period, atMs)
  if (resumesAtRecord && isLastReceived(period)) {
    const text = `${name} received no later record, ${committedText}, which is the record’s own, and stopped.`
    return { cause: hasFinalCommit ? 'last-record-at-clean-exit' : 'last-record-uncommitted', atMs, text }
  }
  if (hasFinalCommit)
    return {
      cause: resumesAtRecord ? 'first-prefetched' : 'prefetch',
      atMs,
      text: `${name} ${committedText} and stopped cleanly.`,
    }
  // Kafka Streams always commits, unless it fails.
  if (!hasEverCommitted(period) && !isStreamsThreadClient(period.delivery.fetcher.client.clientId))
    return { cause: 'never-committed', atMs, text: `${name} stopped, and has never committed an offset.` }
  return { cause: 'exit-without-commit', atMs, text: `${name} stopped without committing it.` }
}

const hasEverCommitted = ({ record, group, committedOffset }: DeliveryPeriod): boolean =>
  committedOffset !== null || record.traffic.lastCommits.some(it => it.groupId === group)

/** The consumer received nothing after the record, and then committed everything before it. */
function isLastReceived(period: DeliveryPeriod): boolean {
  const { record, delivery } = period
  const isCommittedSince = listMoves(period).some(run => isDuring(period, findCommitMs(run, record.offset - 1) ?? null))
  return delivery.endOffset === record.offset + 1 && isCommittedSince
}

/** Whether the consumer committed just before this time. It commits only the partitions in which it has processed records. */
function hasCommittedJustBefore(period: DeliveryPeriod, atMs: number): boolean {
  const { record, group, delivery, resumeOffset } = period
  const lastCommits = record.traffic.lastCommits.filter(it => it.groupId === group)
  // With transactions, whatever was not committed has had no effect.
  if (lastCommits.some(it => it.isTransactional && it.atMs >= delivery.fetcher.firstMs)) return true
  const isOwn = ({ memberId, client }: (typeof lastCommits)[number]) =>
    client.key === delivery.fetcher.client.key && memberId === (delivery.member?.memberId ?? '')
  // A move without a member id only stands for an OffsetFetch.
  const commits = listMoves(period).filter(it => it.source.memberId !== null)
  const lastOffsetBeforeResume = (resumeOffset ?? 0) - 1
  const commitTimesMs = [
    ...lastCommits.filter(isOwn).map(it => it.atMs),
    ...commits.map(it => it.lastMs),
    ...commits.flatMap(run => findCommitMs(run, lastOffsetBeforeResume) ?? []),
  ]
  const notBeforeMs = Math.max(atMs - finalCommitWithinMs, delivery.fetcher.firstMs)
  return commitTimesMs.some(commitMs => commitMs >= notBeforeMs && commitMs <= atMs)
}

const explainRebalance: Rule = period => {
  const { delivery, next, name } = period
  if (next === undefined || delivery.member === null) return undefined
  const revokedMs = delivery.member.ownerships.find(it => it.isRevoked && isDuring(period, it.untilMs))?.untilMs
  const atMs = revokedMs ?? listLookups(period)[0]?.atMs
  if (atMs === undefined) return undefined
  const text = `${name} went through a rebalance, after which the group resumed at offset ${formatCount(next.resumeOffset)}.`
  return { cause: hasCommittedJustBefore(period, atMs) ? 'prefetch' : 'rebalance-without-commit', atMs, text }
}

const explainRefetch: Rule = ({ record, delivery, next, name }) => {
  if (next === undefined) return undefined
  const isSameBrokerProcess = next.fetcher.brokerRun === delivery.fetcher.brokerRun
  const isOtherConnection = next.fetcher !== delivery.fetcher && isSameBrokerProcess
  const isStillConnected = (delivery.fetcher.connection.closedMs ?? Infinity) > next.time.toMs
  if (isOtherConnection && delivery.member === null && isStillConnected)
    return { cause: 'concurrent', atMs: null, text: `${name} was fetching the partition at the same time as another consumer.` }
  if (next.resumeOffset === record.offset && next.fetcher === delivery.fetcher)
    return { cause: 'retry', atMs: null, text: `${name} went back to this record, as it would to retry it.` }
  return { cause: 'seek-back', atMs: null, text: `${name} went back to offset ${formatCount(next.resumeOffset)}.` }
}

/**
 * An automatic commit can come before the application has finished with a record. Describes the stop of a consumer for which this record
 * was among the last that it committed.
 */
export function findStopAfterCommit(record: ObservedRecord, delivery: GroupDelivery): string | undefined {
  const { member, fetcher } = delivery
  if (member === null || !leavesOnClose(member)) return undefined
  const lastRun = record.traffic.moves.findLast(
    it => it.source.groupId === member.groupId && it.source.memberId === member.memberId,
  )
  if (lastRun === undefined) return undefined
  const commit = findSpan(lastRun, record.offset)
  const isLastCommit = commit !== undefined && commit.endOffset === lastRun.endOffset
  if (!isLastCommit) return undefined
  const name = clientName(fetcher.client)
  const departure = member.departures.find(it => it.atMs >= commit.time.fromMs)
  const { disconnectedMs, rebalanceTimeoutMs } = member
  if (disconnectedMs === null || fetcher.connection.closedMs === null) return undefined
  // After more than the poll interval, the application must have finished with the record, or it would have been evicted.
  if (departure === undefined && disconnectedMs - commit.time.toMs < (rebalanceTimeoutMs ?? 0))
    return `${name} crashed or was killed after this commit, which was its last.`
  const hasStoppedAtRecord = commit.endOffset === record.offset + 1 && delivery.endOffset > commit.endOffset
  return departure !== undefined && hasStoppedAtRecord
    ? `${name} stopped right after this record, with later ones waiting.`
    : undefined
}
