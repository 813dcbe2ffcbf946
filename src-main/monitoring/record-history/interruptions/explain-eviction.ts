// Explains why a group member fetched a record but did not commit it: the member was evicted, because it exceeded max.poll.interval.ms
// or its session timeout. This is one of several rules that try to explain a "period", the time from one delivery of the record until
// the next, or until now. The rule returns undefined if an eviction does not explain the period.
// A "departure" is the member leaving the group or being expelled from it. Its `eviction` names the timeout that it exceeded, if any.
import type { Departure, Eviction } from '../../../../broker-core/traffic/groups/members.ts'
import { formatDuration } from '../../../shared/text/numbers.ts'
import type { ObservedGroupMember } from '../deliveries/partition-traffic.ts'
import {
  type DeliveryPeriod,
  exitWithinMs,
  type InterruptionExplanation,
  findDeparture,
  isDuring,
  type Rule,
} from '../deliveries/delivery-period.ts'

export const explainEviction: Rule = period => {
  const { member } = period.delivery
  if (member === null) return undefined
  const departure = findDeparture(period)
  return departure === undefined ? explainWithoutDeparture(period, member) : explainDeparture(period, member, departure)
}

/** No departure was observed. But if the member is still connected and has lost the partition, it must have been evicted. */
function explainWithoutDeparture(period: DeliveryPeriod, member: ObservedGroupMember): InterruptionExplanation | undefined {
  const isConnected = member.disconnectedMs === null
  const wasEvicted = isConnected && hasLostPartition(period, member)
  return wasEvicted ? describeEviction(period.name, { eviction: null, atMs: null }) : undefined
}

function explainDeparture(
  period: DeliveryPeriod,
  member: ObservedGroupMember,
  departure: Departure,
): InterruptionExplanation | undefined {
  // A blocked member can lose the partition during the period, and notice that only afterwards. Its late departure then counts too.
  const explainsPeriod = isDuring(period, departure.atMs) || hasLostPartition(period, member)
  if (!explainsPeriod) return undefined
  const eviction = confirmEviction(member, departure)
  const wasEvicted = eviction !== null || departure.how === 'expelled'
  return wasEvicted ? describeEviction(period.name, { eviction, atMs: Math.min(departure.atMs, period.untilMs) }) : undefined
}

/**
 * Returns the departure's eviction, or null if it has none or it was a wrong guess. An eviction is a guess (`isInferred`) if the member
 * left without giving a reason, after a whole poll interval without commits. The guess is wrong if the member disconnected right
 * afterwards, because that is an ordinary exit.
 */
function confirmEviction({ disconnectedMs }: ObservedGroupMember, { eviction, atMs }: Departure): Eviction | null {
  const hasExited = disconnectedMs !== null && disconnectedMs - atMs < exitWithinMs
  return eviction?.isInferred === true && hasExited ? null : eviction
}

/** `eviction` is null if it is unknown which timeout the member has exceeded, and `atMs` if the time is unknown. */
function describeEviction(
  consumerName: string,
  { eviction, atMs }: { readonly eviction: Eviction | null; readonly atMs: number | null },
): InterruptionExplanation {
  const evictedText = `${consumerName} was ${eviction?.isInferred === true ? 'probably ' : ''}evicted before it committed`
  const limitText = eviction?.limitMs ? ` of ${formatDuration(eviction.limitMs)}` : ''
  if (eviction?.limit === 'poll-interval')
    return { cause: 'late-poll', atMs, text: `${evictedText}, because it exceeded its max.poll.interval.ms${limitText}.` }
  if (eviction?.limit === 'session-timeout') {
    const text = `${evictedText}, because it sent no heartbeat within its session timeout${limitText}.`
    return { cause: 'missed-heartbeats', atMs, text }
  }
  return { cause: 'evicted', atMs, text: `${evictedText}, because it did not respond in time.` }
}

/** As in Kafka, a partition is lost if it went to another member without being revoked from this one. */
function hasLostPartition(period: DeliveryPeriod, member: ObservedGroupMember): boolean {
  const nextMember = period.nextDelivery?.member ?? null
  return nextMember !== null && nextMember.memberId !== member.memberId && !wasRevoked(period, member)
}

/** True if the member has accepted an assignment without the partition since the delivery. */
function wasRevoked({ delivery }: DeliveryPeriod, { ownerships }: ObservedGroupMember): boolean {
  // An ownership is a stretch of time in which the member had the partition.
  return ownerships.some(it => it.isRevoked && it.untilMs >= delivery.time.fromMs)
}
