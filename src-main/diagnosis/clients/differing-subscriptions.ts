// Finds two members of a consumer group that subscribe to different topics, which usually means that two applications share a group id.
// During a rolling deployment, the old and the new version of one application may differ too, so that case gets more time.
// Example: two members start together, one subscribed to orders and one to payments. They are found after 3 s. If the second starts
// later and subscribes to both topics, it may be a new version, and they are found only after 2 minutes.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import { findGroupInClientId, hasDefaultClientId } from '../client-ids.ts'
import type { ClientContext } from './client-context.ts'

/**
 * A group member, which was seen from `firstMs` to `lastMs`, and has had its current subscription since `topicsSinceMs`.
 * `subscription` is the sorted list of its topics as one string, for comparisons.
 */
export type SubscribedMember = ObservedMember & { readonly topics: readonly string[]; readonly subscription: string }

export interface DifferingPair {
  /** The member that subscribed first. */
  readonly older: SubscribedMember
  readonly newer: SubscribedMember
}

/** How long the subscriptions of two members must have differed before that is reported. */
const mismatchMinMs = 3_000
/** How long a rolling deployment may take. */
const deploymentMaxMs = 120_000
/** Members that start or stop within this time of each other do so together. */
const simultaneousMs = 1_000
/** Members are compared in pairs, so only about this many of a group are compared. */
const comparedMembersMax = 200

export function findDifferingPair(members: readonly SubscribedMember[]): DifferingPair | undefined {
  if (members.every(it => it.subscription === members[0]?.subscription)) return undefined
  const comparedMembers = selectCompared(members)
  const oldestFirst = comparedMembers.toSorted((one, other) => one.topicsSinceMs - other.topicsSinceMs)
  for (const [index, older] of oldestFirst.entries()) {
    const newer = oldestFirst.slice(index + 1).find(it => haveDifferedTooLong(older, it, comparedMembers))
    if (newer !== undefined) return { older, newer }
  }
  return undefined
}

/** Returns the members to compare. In a large group, each subscription contributes equally many of its most recently active members. */
function selectCompared(members: readonly SubscribedMember[]): SubscribedMember[] {
  const mostRecentFirst = (one: SubscribedMember, other: SubscribedMember) => other.lastMs - one.lastMs
  const bySubscription = groupedBy(members.toSorted(mostRecentFirst), it => it.subscription)
  const isSmallGroup = members.length <= comparedMembersMax
  const perSubscription = isSmallGroup ? comparedMembersMax : Math.ceil(comparedMembersMax / bySubscription.size)
  return [...bySubscription.values()].flatMap(subscribers => subscribers.slice(0, perSubscription)).sort(mostRecentFirst)
}

function haveDifferedTooLong(older: SubscribedMember, newer: SubscribedMember, members: readonly SubscribedMember[]): boolean {
  if (older.subscription === newer.subscription) return false
  // How long both members were active with their different subscriptions.
  const overlapMs = Math.min(older.lastMs, newer.lastMs) - newer.topicsSinceMs
  if (overlapMs < mismatchMinMs) return false
  return overlapMs >= deploymentMaxMs || !mayBeDeployment(older, newer, members)
}

/** A new version starts later than the old one, and either keeps some of its topics or replaces one of its members. */
function mayBeDeployment(older: SubscribedMember, newer: SubscribedMember, members: readonly SubscribedMember[]): boolean {
  const haveStartedTogether = newer.topicsSinceMs - older.topicsSinceMs < simultaneousMs
  if (haveStartedTogether) return false
  if (newer.topics.some(topic => older.topics.includes(topic))) return true
  const oldVersionMembers = members.filter(it => it.subscription === older.subscription)
  return oldVersionMembers.some(it => wasReplacedInRollingRestart(it, { older, newer }))
}

/**
 * Example: A and B run the old version. A stops, and C starts with the new version while B keeps running. The differing pair is then
 * B (`older`) and C (`newer`). This returns true if the candidate fits the part of A.
 */
function wasReplacedInRollingRestart(candidate: SubscribedMember, { older, newer }: DifferingPair): boolean {
  const hasStopped = candidate.end !== null || candidate.disconnectedMs !== null
  const hasOlderKeptRunning = older.lastMs - candidate.lastMs > simultaneousMs
  const hasNewerStartedInTime = newer.firstMs - candidate.lastMs < deploymentMaxMs
  return hasStopped && hasOlderKeptRunning && hasNewerStartedInTime
}

/** Matches the counter with which Java and spring-kafka number the consumers of a process. */
const consumerNumber = /-\d+$/

/**
 * Whether one process seems to have all of the group's subscriptions, like a Spring application with several listeners. Each instance of
 * such an application consumes all topics, so none is left without a consumer when an instance stops.
 */
export function isOneApplication({ clientOf }: ClientContext, members: readonly SubscribedMember[]): boolean {
  const comparedMembers = selectCompared(members)
  const countSubscriptions = (some: readonly SubscribedMember[]) => new Set(some.map(it => it.subscription)).size
  const bySource = groupedBy(comparedMembers, member => {
    const { clientId, host, user, software } = clientOf(member)
    return JSON.stringify([clientId.replace(consumerNumber, ''), host, user, software])
  })
  return [...bySource.values()].some(siblings => {
    if (countSubscriptions(siblings) < countSubscriptions(comparedMembers)) return false
    const first = siblings[0] as SubscribedMember
    const { clientId } = clientOf(first)
    const hasJavaDefaultId = findGroupInClientId(clientId) === first.groupId
    if (!hasJavaDefaultId) return !hasDefaultClientId(clientId) || haveJoinedTogether(siblings)
    // A number is unique in its process. Two instances of an application may number their listeners differently, though.
    const byNumber = [...groupedBy(siblings, it => it.client).values()]
    return byNumber.length > 1 && (byNumber.every(it => countSubscriptions(it) === 1) || haveJoinedTogether(siblings))
  })
}

const haveJoinedTogether = (members: readonly SubscribedMember[]): boolean =>
  members.some(one =>
    members.some(other => one.subscription !== other.subscription && Math.abs(one.firstMs - other.firstMs) < simultaneousMs),
  )
