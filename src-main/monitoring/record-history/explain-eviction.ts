// Explains why a group member fetched a record but did not commit it: the member was evicted, because it exceeded max.poll.interval.ms
// or its session timeout. A "period" lasts from one delivery of the record until the next, or until now. A "departure" is the member
// leaving the group or being expelled from it. The rule returns undefined if an eviction does not explain the period.
import type { Departure, Eviction } from '../../../broker-core/traffic/members.ts'
import { formatDuration } from '../../shared/text/numbers.ts'
import type { ObservedGroupMember } from './partition-traffic.ts'
import {
  type DeliveryPeriod,
  exitWithinMs,
  type InterruptionExplanation,
  findDeparture,
  isDuring,
  type Rule,
} from './delivery-period.ts'

export const explainEviction: Rule = period => {
  const { member } = period.delivery
  if (member === null) return undefined
  const departure = findDeparture(period)
  if (departure === undefined) {
    // No removal was seen, but a member that is still connected and whose partition went to another must have been evicted.
    const isUnresponsive = member.disconnectedMs === null && hasLostPartitionUnaware(period, member)
    return isUnresponsive ? describeEviction(period.name, { eviction: null, atMs: null }) : undefined
  }
  // A departure after the period counts too if the member lost the partition unaware, because a blocked member notices only later.
  const explainsPeriod = isDuring(period, departure.atMs) || hasLostPartitionUnaware(period, member)
  if (!explainsPeriod) return undefined
  const eviction = confirmEviction(member, departure)
  if (eviction === null && departure.how !== 'expelled') return undefined
  return describeEviction(period.name, { eviction, atMs: Math.min(departure.atMs, period.untilMs) })
}

/**
 * A member that leaves without a reason after a whole poll interval without commits is presumed to have been evicted (`isInferred`).
 * If it disconnected right afterwards, that was an ordinary exit instead.
 */
function confirmEviction({ disconnectedMs }: ObservedGroupMember, { eviction, atMs }: Departure): Eviction | null {
  const hasExited = disconnectedMs !== null && disconnectedMs - atMs < exitWithinMs
  return eviction?.isInferred === true && hasExited ? null : eviction
}

/** `eviction` is null if it is unknown which timeout the member has exceeded, and `atMs` if the time is unknown. */
function describeEviction(
  name: string,
  { eviction, atMs }: { readonly eviction: Eviction | null; readonly atMs: number | null },
): InterruptionExplanation {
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
function hasLostPartitionUnaware(period: DeliveryPeriod, member: ObservedGroupMember): boolean {
  const nextMember = period.nextDelivery?.member ?? null
  return nextMember !== null && nextMember.memberId !== member.memberId && !wasRevoked(period)
}

/** True if the member has accepted an assignment without the partition since the delivery. */
function wasRevoked(period: DeliveryPeriod): boolean {
  return period.delivery.member?.ownerships.some(it => it.isRevoked && it.untilMs >= period.delivery.time.fromMs) === true
}
