// Explains why a consumer that had received a record did not commit it, or fetched it again. The brokers cannot see whether the
// application had processed the record by then, but they see how the consumer stopped. Each delivery begins a period that lasts until the
// next one, and the first rule that fits explains that period. For example, a member that disconnects during the period without leaving
// its group has crashed.
// A delivery is a fetch response that included the record. Its `fetcher` is the connection, and its `time` is a range, because brokers
// don't remember exact times. They also merge consecutive commits of a client into a "series", from `firstOffset` on.
import { formatCount } from '../../shared/text/numbers.ts'
import { parseStreamsClientId } from '../applications/client-ids.ts'
import { clientName } from '../diagnosis/libraries.ts'
import {
  type DeliveryPeriod,
  type InterruptionExplanation,
  isDuring,
  listGroupCommits,
  listOffsetFetches,
  type Rule,
} from './delivery-period.ts'
import { explainEviction } from './explain-eviction.ts'
import { explainExit, hasCommittedJustBefore } from './explain-exit.ts'
import { findCommitPast, findFirstSeriesPastMs, isPast, noCommittedOffset, nonMemberId } from './commit-series.ts'
import type { GroupDelivery } from './attribute-deliveries.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'
import type { GroupState } from './record-evidence.ts'

export interface Interruption extends InterruptionExplanation {
  readonly delivery: GroupDelivery
}

/** Explains each repeated delivery and, unless the group has committed the record, what followed the last one. */
export function listInterruptions(
  record: ObservedRecord,
  state: GroupState,
  deliveries: readonly GroupDelivery[],
): Interruption[] {
  const { group, findings, committedOffset = null } = state
  return deliveries.flatMap((delivery, index) => {
    const nextDelivery = deliveries[index + 1]
    const period: DeliveryPeriod = {
      record,
      group,
      findings,
      committedOffset,
      delivery,
      nextDelivery,
      untilMs: nextDelivery?.time.toMs ?? record.evidence.asOfMs,
      name: nameConsumer(delivery),
      resumeOffset: nextDelivery?.resumeOffset ?? committedOffset,
    }
    const explanation = nextDelivery === undefined ? explainLastPeriod(period) : applyRules(period)
    return explanation === undefined ? [] : { ...explanation, delivery }
  })
}

/** The last delivery needs no explanation if the group has committed the record, unless a restart merely skipped it. */
function explainLastPeriod(period: DeliveryPeriod): InterruptionExplanation | undefined {
  const restart = explainRestartAtEnd(period)
  if (restart !== undefined) return restart
  return isPast(period.committedOffset, period.record.offset) ? undefined : applyRules(period)
}

/** Detects a group that is past the record only because the next consumer found no committed offset, and began after the record. */
const explainRestartAtEnd: Rule = period => {
  const { record, group, delivery, name } = period
  // When the first series of commits that ends past the record began.
  const committedPastMs = findFirstSeriesPastMs(listGroupCommits(period), record.offset)
  // Each consumer has the committed offset that it found at its start, and the connections on which it may have fetched.
  const successor = listConsumers(record, group).find(({ atMs, committedOffset, candidateConnections }) => {
    const startedBetweenDeliveryAndCommit = atMs > delivery.time.toMs && atMs <= committedPastMs
    const startedAfterRecord = candidateConnections.every(it => it.firstOffset > record.offset)
    return committedOffset === noCommittedOffset && startedBetweenDeliveryAndCommit && startedAfterRecord
  })
  if (successor === undefined) return undefined
  const restartOffset = formatCount(successor.candidateConnections[0]?.firstOffset)
  const text = `${name} stopped without a commit, and the group restarted after the record, at offset ${restartOffset}.`
  return { cause: 'restart-at-end', atMs: successor.atMs, text }
}

/** The client id of a stream thread contains a UUID, which would fill the headline. */
function nameConsumer({ fetcher: { client } }: GroupDelivery): string {
  const thread = parseStreamsClientId(client.clientId)?.thread ?? null
  return thread === null ? clientName(client) : `Stream thread ${thread}`
}

/** The first rule that applies explains the period. */
function applyRules(period: DeliveryPeriod): InterruptionExplanation | undefined {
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

/** In a share group, a record is delivered again after a member has released it. */
const explainRelease: Rule = ({ delivery, nextDelivery, name }) => {
  const isShareConsumer = delivery.fetcher.share !== null
  if (!isShareConsumer || nextDelivery === undefined) return undefined
  return { cause: 'released', atMs: null, text: `${name} released it, or its lock expired.` }
}

/** The committed offset was past the record, and was moved back. */
const explainRewind: Rule = period => {
  const { offset } = period.record
  const rewind = listGroupCommits(period).find(
    it => isPast(it.previousOffset, offset) && it.firstOffset <= offset && isDuring(period, it.firstMs),
  )
  if (rewind === undefined) return undefined
  const { client, memberId, firstMs: atMs } = rewind
  const text = `${clientName(client)} moved the committed offset back to ${formatCount(rewind.firstOffset)}.`
  // A member that seeks back on purpose just keeps fetching. If the group only resumed there after a later OffsetFetch request, the
  // lower offset was committed by accident.
  const isByMember = memberId !== nonMemberId
  const isAccident = isByMember && listOffsetFetches(period).some(it => it.atMs > atMs)
  return { cause: isAccident ? 'commit-backwards' : 'reset', atMs, text }
}

/** The group had committed the record, and fetched it again nevertheless. */
const explainReplay: Rule = period => {
  const { record, nextDelivery, name } = period
  if (nextDelivery === undefined) return undefined
  const commitTimesMs = listGroupCommits(period).flatMap(series => findCommitPast(series, record.offset)?.time.toMs ?? [])
  const hadCommitted = commitTimesMs.some(atMs => isDuring(period, atMs) && atMs < nextDelivery.time.fromMs)
  if (!hadCommitted) return undefined
  const restartText = `offset ${formatCount(nextDelivery.resumeOffset)}`
  const emptyOffsetFetch = listOffsetFetches(period).find(it => it.offset <= noCommittedOffset)
  if (emptyOffsetFetch !== undefined) {
    const text = `${name} found the committed offset gone, and started over at ${restartText}.`
    return { cause: 'offsets-lost', atMs: emptyOffsetFetch.atMs, text }
  }
  const hasResumedAfterOutOfRange = nextDelivery.fetcher.outOfRange?.to === nextDelivery.resumeOffset
  if (hasResumedAfterOutOfRange)
    return {
      cause: 'out-of-range-back',
      atMs: null,
      text: `${name} was at an offset out of range, and started over at ${restartText}.`,
    }
  return { cause: 'replay', atMs: null, text: `${name} went back to ${restartText}, although the group had committed past it.` }
}

/** The consumer tried to commit the record, and the coordinator rejected that. */
const explainRejection: Rule = period => {
  const { record, group, name, nextDelivery } = period
  const rejected = record.traffic.rejectedCommits.find(it => it.source.groupId === group && isDuring(period, it.lastMs))
  // Libraries retry a commit, so a rejection matters only once the record has come back.
  if (rejected === undefined || nextDelivery === undefined) return undefined
  const text = `${name} tried to commit past it, but the coordinator responded with ${rejected.source.error}.`
  return { cause: 'commit-rejected', atMs: rejected.lastMs, text }
}

/** The member lost the partition in a rebalance, or at least looked up its offset again, which also follows one. */
const explainRebalance: Rule = period => {
  const { delivery, nextDelivery, name } = period
  if (nextDelivery === undefined || delivery.member === null) return undefined
  const revokedMs = delivery.member.ownerships.find(it => it.isRevoked && isDuring(period, it.untilMs))?.untilMs
  const atMs = revokedMs ?? listOffsetFetches(period)[0]?.atMs
  if (atMs === undefined) return undefined
  const text = `${name} went through a rebalance, after which the group resumed at offset ${formatCount(nextDelivery.resumeOffset)}.`
  return { cause: hasCommittedJustBefore(period, atMs) ? 'prefetch' : 'rebalance-without-commit', atMs, text }
}

/** The fallback for a repeated delivery: a second consumer fetched the same partition, or the consumer sought back. */
const explainRefetch: Rule = ({ record, delivery, nextDelivery, name }) => {
  if (nextDelivery === undefined) return undefined
  const isSameBrokerProcess = nextDelivery.fetcher.brokerIncarnation === delivery.fetcher.brokerIncarnation
  const isOtherConnection = nextDelivery.fetcher !== delivery.fetcher && isSameBrokerProcess
  const isStillConnected = (delivery.fetcher.connection.closedMs ?? Infinity) > nextDelivery.time.toMs
  const assignsPartitionsItself = delivery.member === null
  if (isOtherConnection && assignsPartitionsItself && isStillConnected)
    return { cause: 'concurrent', atMs: null, text: `${name} was fetching the partition at the same time as another consumer.` }
  if (nextDelivery.resumeOffset === record.offset && nextDelivery.fetcher === delivery.fetcher)
    return { cause: 'retry', atMs: null, text: `${name} went back to this record, as it would to retry it.` }
  return { cause: 'seek-back', atMs: null, text: `${name} went back to offset ${formatCount(nextDelivery.resumeOffset)}.` }
}
