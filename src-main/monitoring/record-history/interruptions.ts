// Explains why a consumer that had received a record did not commit it, or fetched it again. The brokers cannot see whether the
// application had processed the record by then, but they see how the consumer stopped. Each delivery begins a period that lasts until the
// next one, and the first rule that fits explains that period. For example, a member that disconnects during the period without leaving
// its group has crashed.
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
  readonly nextDelivery: GroupDelivery | undefined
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
    const nextDelivery = deliveries[index + 1]
    const restart = nextDelivery === undefined ? explainRestartAtEnd(record, group, delivery) : undefined
    if (restart !== undefined) return { ...restart, delivery }
    if (nextDelivery === undefined && isCommitted) return []
    const untilMs = nextDelivery?.time.toMs ?? record.evidence.asOfMs
    const name = nameConsumer(delivery)
    const resumeOffset = nextDelivery?.resumeOffset ?? committedOffset
    const explanation = explain({ record, group, findings, committedOffset, delivery, nextDelivery, untilMs, name, resumeOffset })
    return explanation === undefined ? [] : { ...explanation, delivery }
  })
}

/** Detects a group that is past the record only because a successor found no committed offset, and began after the record. */
function explainRestartAtEnd(record: ObservedRecord, group: string, delivery: GroupDelivery): Explanation | undefined {
  const { offset, traffic } = record
  const committedMs = traffic.commitRuns.find(it => it.source.groupId === group && it.endOffset > offset)?.source.atMs ?? Infinity
  const successor = listConsumers(record, group).find(
    ({ atMs, committedOffset, candidateConnections }) =>
      committedOffset === noOffset &&
      atMs > delivery.time.toMs &&
      atMs <= committedMs &&
      candidateConnections.every(it => it.firstOffset > offset),
  )
  if (successor === undefined) return undefined
  const restartOffset = formatCount(successor.candidateConnections[0]?.firstOffset)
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

const listCommitRuns = ({ record, group }: DeliveryPeriod) => record.traffic.commitRuns.filter(it => it.source.groupId === group)

/** When the run of commits passed this offset. Undefined if the offset is not in the run. */
const findCommitMs = (run: Parameters<typeof findSpan>[0], offset: number): number | undefined => findSpan(run, offset)?.time.toMs

const listOffsetFetches = (period: DeliveryPeriod) =>
  period.record.traffic.offsetFetches.filter(
    it => it.groupId === period.group && it.atMs > period.delivery.time.fromMs && isDuring(period, it.atMs),
  )

const explainRelease: Rule = ({ delivery, nextDelivery, name }) => {
  const isShareConsumer = delivery.fetcher.share !== null
  if (!isShareConsumer || nextDelivery === undefined) return undefined
  return { cause: 'released', atMs: null, text: `${name} released it, or its lock expired.` }
}

/** The committed offset was past the record, and was moved back. */
const explainRewind: Rule = period => {
  const { offset } = period.record
  const rewind = listCommitRuns(period).find(
    ({ source, firstOffset }) => (source.previous ?? noOffset) > offset && firstOffset <= offset && isDuring(period, source.atMs),
  )
  if (rewind === undefined) return undefined
  const { client, memberId, atMs } = rewind.source
  const text = `${clientName(client)} moved the committed offset back to ${formatCount(rewind.firstOffset)}.`
  // A member that seeks back on purpose commits its new position, and needs no OffsetFetch request to fetch from there.
  const isByMember = memberId !== ''
  const isAccident = isByMember && listOffsetFetches(period).some(it => it.atMs > atMs)
  return { cause: isAccident ? 'commit-backwards' : 'reset', atMs, text }
}

/** The group had committed the record, and fetched it again nevertheless. */
const explainReplay: Rule = period => {
  const { record, nextDelivery, name } = period
  if (nextDelivery === undefined) return undefined
  const commitTimesMs = listCommitRuns(period).flatMap(run => findCommitMs(run, record.offset) ?? [])
  const hadCommitted = commitTimesMs.some(atMs => isDuring(period, atMs) && atMs < nextDelivery.time.fromMs)
  if (!hadCommitted) return undefined
  const restartText = `offset ${formatCount(nextDelivery.resumeOffset)}`
  const emptyOffsetFetch = listOffsetFetches(period).find(it => it.offset < 0)
  if (emptyOffsetFetch !== undefined) {
    const text = `${name} found the committed offset gone, and started over at ${restartText}.`
    return { cause: 'offsets-lost', atMs: emptyOffsetFetch.atMs, text }
  }
  if (nextDelivery.fetcher.outOfRange?.to === nextDelivery.resumeOffset)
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
  const { member } = period.delivery
  if (member === null) return undefined
  const departure = findDeparture(period)
  if (departure === undefined) {
    const isUnresponsive = member.disconnectedMs === null && hasLostPartitionUnaware(period, member)
    return isUnresponsive ? describeEviction(period.name, null, null) : undefined
  }
  // A blocked member learns of its eviction only after the period, when another member already has the partition.
  const endsPeriod = isDuring(period, departure.atMs) || hasLostPartitionUnaware(period, member)
  if (!endsPeriod) return undefined
  const eviction = confirmEviction(member, departure)
  if (eviction === null && departure.how !== 'expelled') return undefined
  return describeEviction(period.name, eviction, Math.min(departure.atMs, period.untilMs))
}

/** `eviction` is null if it is unknown which timeout the member has exceeded. */
function describeEviction(name: string, eviction: Eviction | null, atMs: number | null): Explanation {
  const evictedText = `${name} was ${eviction?.isInferred === true ? 'probably ' : ''}evicted before it committed`
  const limitText = eviction?.limitMs ? ` of ${formatDuration(eviction.limitMs)}` : ''
  if (eviction?.limit === 'poll-interval')
    return { cause: 'late-poll', atMs, text: `${evictedText}, because it exceeded its max.poll.interval.ms${limitText}.` }
  if (eviction?.limit === 'session-timeout') {
    const text = `${evictedText}, because it sent no heartbeat within its session timeout${limitText}.`
    return { cause: 'missed-heartbeats', atMs, text }
  }
  return { cause: 'evicted', atMs, text: `${evictedText}, because it did not respond in time.` }
}

/** True if the next delivery went to another member, although this one never gave up the partition. */
function hasLostPartitionUnaware(period: DeliveryPeriod, member: MemberAtBroker): boolean {
  const nextMember = period.nextDelivery?.member ?? null
  return nextMember !== null && nextMember.memberId !== member.memberId && !wasRevoked(period)
}

/** True if the member has accepted an assignment without the partition since the delivery. */
function wasRevoked(period: DeliveryPeriod): boolean {
  return period.delivery.member?.ownerships.some(it => it.isRevoked && it.untilMs >= period.delivery.time.fromMs) === true
}

const explainRejection: Rule = period => {
  const { record, group, name, nextDelivery } = period
  const rejected = record.traffic.rejectedCommits.find(it => it.source.groupId === group && isDuring(period, it.lastMs))
  // Libraries retry a commit, so a rejection matters only once the record has come back.
  if (rejected === undefined || nextDelivery === undefined) return undefined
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
  if (resumesAtRecord && findings.some(it => it.id === 'commit-off-by-one'))
    return {
      cause: 'off-by-one',
      atMs,
      text: `${name} ${describeCommit(period)}, the record’s own offset instead of offset + 1, and stopped.`,
    }
  if (exit.isCrash) return { cause: 'crash', atMs, text: `${name} crashed or was killed before it committed.` }
  return explainOrderlyExit(period, atMs)
}

const describeCommit = ({ resumeOffset }: DeliveryPeriod): string =>
  resumeOffset === null ? 'committed' : `committed offset ${formatCount(resumeOffset)}`

/** A consumer that commits as it closes has probably only prefetched the record. One that does not may have processed it. */
function explainOrderlyExit(period: DeliveryPeriod, atMs: number): Explanation {
  const { name, resumeOffset, record } = period
  const resumesAtRecord = resumeOffset === record.offset
  const committedText = describeCommit(period)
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
  const isCommittedSince = listCommitRuns(period).some(run => isDuring(period, findCommitMs(run, record.offset - 1) ?? null))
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
  // A run with a null member id records only the offset that an OffsetFetch request returned, and no commit.
  const commits = listCommitRuns(period).filter(it => it.source.memberId !== null)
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
  const { delivery, nextDelivery, name } = period
  if (nextDelivery === undefined || delivery.member === null) return undefined
  const revokedMs = delivery.member.ownerships.find(it => it.isRevoked && isDuring(period, it.untilMs))?.untilMs
  const atMs = revokedMs ?? listOffsetFetches(period)[0]?.atMs
  if (atMs === undefined) return undefined
  const text = `${name} went through a rebalance, after which the group resumed at offset ${formatCount(nextDelivery.resumeOffset)}.`
  return { cause: hasCommittedJustBefore(period, atMs) ? 'prefetch' : 'rebalance-without-commit', atMs, text }
}

const explainRefetch: Rule = ({ record, delivery, nextDelivery, name }) => {
  if (nextDelivery === undefined) return undefined
  const isSameBrokerProcess = nextDelivery.fetcher.brokerIncarnation === delivery.fetcher.brokerIncarnation
  const isOtherConnection = nextDelivery.fetcher !== delivery.fetcher && isSameBrokerProcess
  const isStillConnected = (delivery.fetcher.connection.closedMs ?? Infinity) > nextDelivery.time.toMs
  if (isOtherConnection && delivery.member === null && isStillConnected)
    return { cause: 'concurrent', atMs: null, text: `${name} was fetching the partition at the same time as another consumer.` }
  if (nextDelivery.resumeOffset === record.offset && nextDelivery.fetcher === delivery.fetcher)
    return { cause: 'retry', atMs: null, text: `${name} went back to this record, as it would to retry it.` }
  return { cause: 'seek-back', atMs: null, text: `${name} went back to offset ${formatCount(nextDelivery.resumeOffset)}.` }
}

/**
 * An automatic commit can come before the application has finished with a record. Describes the stop of a consumer for which this record
 * was among the last that it committed.
 */
export function findStopAfterCommit(record: ObservedRecord, delivery: GroupDelivery): string | undefined {
  const { member, fetcher } = delivery
  if (member === null || !leavesOnClose(member)) return undefined
  const commit = findFinalCommit(record, member)
  const { disconnectedMs, rebalanceTimeoutMs } = member
  if (commit === undefined || disconnectedMs === null || fetcher.connection.closedMs === null) return undefined
  const name = clientName(fetcher.client)
  const hasLeftGroup = member.departures.some(it => it.atMs >= commit.time.fromMs)
  if (hasLeftGroup) {
    const hasStoppedAtRecord = commit.endOffset === record.offset + 1 && delivery.endOffset > commit.endOffset
    return hasStoppedAtRecord ? `${name} stopped right after this record, with later ones waiting.` : undefined
  }
  // The rebalance timeout is max.poll.interval.ms. An application that took longer over the record would have been evicted.
  const mayHaveBeenProcessing = disconnectedMs - commit.time.toMs < (rebalanceTimeoutMs ?? 0)
  return mayHaveBeenProcessing ? `${name} crashed or was killed after this commit, which was its last.` : undefined
}

/** Returns the time and the offset of the member's last commit, if that is the one that passed the record. */
function findFinalCommit({ traffic, offset }: ObservedRecord, { groupId, memberId }: MemberAtBroker) {
  const lastRun = traffic.commitRuns.findLast(it => it.source.groupId === groupId && it.source.memberId === memberId)
  if (lastRun === undefined) return undefined
  const commit = findSpan(lastRun, offset)
  return commit?.endOffset === lastRun.endOffset ? commit : undefined
}
