// Explains why a consumer that had received a record did not commit it, or fetched it again, from the requests that the brokers observed.
// A *delivery* is a Fetch response that included the record. The *period* from one delivery to the next, or to the present, is explained
// by the first rule that fits. For example, a member that disconnects during the period without leaving its group has crashed.
import { formatCount } from '../../../shared/text/numbers.ts'
import { parseStreamsClientId } from '../../../diagnosis/client-ids.ts'
import { clientName } from '../../../diagnosis/libraries.ts'
import {
  type DeliveryPeriod,
  type InterruptionExplanation,
  isDuring,
  listGroupCommits,
  listOffsetFetches,
  type Rule,
} from '../deliveries/delivery-period.ts'
import { explainEviction } from './explain-eviction.ts'
import { explainExit, hasCommittedJustBefore } from './explain-exit.ts'
import { findCommitPast, findFirstSeriesPastMs, isPast, noCommittedOffset, nonMemberId } from '../commit-series.ts'
import type { GroupDelivery } from '../deliveries/attribute-deliveries.ts'
import { listConsumers, type ObservedRecord } from '../deliveries/observed-record.ts'
import type { GroupState } from '../record-evidence.ts'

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
      // Brokers don't remember the exact time of a delivery, so its `time` is a range from `fromMs` to `toMs`.
      untilMs: nextDelivery?.time.toMs ?? record.evidence.asOfMs,
      name: nameConsumer(delivery),
      // The offset from which the group continued after this period, or will continue.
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
  // Consecutive commits by one client are stored as a series. This is the start of the series that first got past the record.
  const committedPastMs = findFirstSeriesPastMs(listGroupCommits(period), record.offset)
  const successor = listConsumers(record, group).find(
    ({ atMs: startMs, committedOffset: offsetAtStart, candidateConnections }) => {
      const foundNoOffset = offsetAtStart === noCommittedOffset
      const startedBetweenDeliveryAndCommit = startMs > delivery.time.toMs && startMs <= committedPastMs
      // A Fetch request names no group, so several connections may be this consumer's. All of them must have skipped the record.
      const skippedRecord = candidateConnections.every(it => it.firstOffset > record.offset)
      return foundNoOffset && startedBetweenDeliveryAndCommit && skippedRecord
    },
  )
  if (successor === undefined) return undefined
  const restartOffset = formatCount(successor.candidateConnections[0]?.firstOffset)
  const text = `${name} stopped without a commit, and the group restarted after the record, at offset ${restartOffset}.`
  return { cause: 'restart-at-end', atMs: successor.atMs, text }
}

/** Names a Kafka Streams thread by its number, because its client id contains a long UUID. Other consumers get their client's name. */
function nameConsumer({ fetcher }: GroupDelivery): string {
  // The fetcher is the client and the connection that received the delivery.
  const { client } = fetcher
  const thread = parseStreamsClientId(client.clientId)?.thread ?? null
  return thread === null ? clientName(client) : `Stream thread ${thread}`
}

/** The first rule that applies explains the period. */
function applyRules(period: DeliveryPeriod): InterruptionExplanation | undefined {
  const rules = [
    // In these cases, the record came again for another reason than a missing commit.
    explainRelease,
    explainRewind,
    explainReplay,
    // These say why the commit is missing. Eviction is first, because it can also lead to a rejected commit, an exit and a rebalance.
    explainEviction,
    explainRejection,
    explainExit,
    explainRebalance,
    // This one fits any repeated delivery.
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
  // The first commit of a series, at `firstMs`, moved the group's offset from `previousOffset` to `firstOffset`.
  const rewind = listGroupCommits(period).find(
    it => isPast(it.previousOffset, offset) && it.firstOffset <= offset && isDuring(period, it.firstMs),
  )
  if (rewind === undefined) return undefined
  const { client, memberId, firstMs: atMs } = rewind
  const text = `${clientName(client)} moved the committed offset back to ${formatCount(rewind.firstOffset)}.`
  // A member may commit a lower offset on purpose, after a seek. It then just keeps fetching, and has no need to look up the offset.
  // So if an OffsetFetch request follows, the commit is taken for an accident. A commit by a non-member is an offset reset.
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
  // `outOfRange.to` is the offset at which the consumer continued after it got OFFSET_OUT_OF_RANGE.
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
  // Client libraries retry a commit, so a rejection matters only if the record was delivered again.
  if (rejected === undefined || nextDelivery === undefined) return undefined
  const text = `${name} tried to commit past it, but the coordinator responded with ${rejected.source.error}.`
  return { cause: 'commit-rejected', atMs: rejected.lastMs, text }
}

/** The member went through a rebalance. The sign is that its partition was revoked, or that the committed offset was looked up again. */
const explainRebalance: Rule = period => {
  const { delivery, nextDelivery, name } = period
  if (nextDelivery === undefined || delivery.member === null) return undefined
  const revokedMs = delivery.member.ownerships.find(it => it.isRevoked && isDuring(period, it.untilMs))?.untilMs
  const atMs = revokedMs ?? listOffsetFetches(period)[0]?.atMs
  if (atMs === undefined) return undefined
  const text = `${name} went through a rebalance, after which the group resumed at offset ${formatCount(nextDelivery.resumeOffset)}.`
  // If the member did commit before the rebalance, its library had probably only prefetched the record.
  return { cause: hasCommittedJustBefore(period, atMs) ? 'prefetch' : 'rebalance-without-commit', atMs, text }
}

/** The fallback for a repeated delivery: a second consumer fetched the same partition, or the consumer sought back. */
const explainRefetch: Rule = ({ record, delivery, nextDelivery, name }) => {
  if (nextDelivery === undefined) return undefined
  // After a broker restart or a leader change, the same consumer has a new connection. That does not count as another consumer.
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
