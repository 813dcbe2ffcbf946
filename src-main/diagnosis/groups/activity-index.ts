// The local brokers record what their clients do. This client activity consists of flat lists: `clients`, group `members`, `commits`, and
// the fetch positions in each `consumed` topic. This file indexes them, so that a group's diagnosis can look up each of its members.
// An entry's `client` is the client's key, which stands for its address, client id, user and library together.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { CommitActivity } from '../../../broker-core/traffic/groups/commits.ts'
import type { GroupSummary } from '../../contract/views/groups.ts'
import { oncePer } from '../../base/once.ts'
import { type GroupEvidence, modelApplications } from '../application-model.ts'
import { parseStreamsClientId } from '../client-ids.ts'
import { rowsOfClient, rowsOfGroup } from '../clients/client-context.ts'
import { isBrokerbenchClient } from '../libraries.ts'
import { indexByPartition } from './partition-index.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { Position } from '../../../broker-core/traffic/consuming/positions.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'

/** The activity of one member, as observed by the brokers. */
export interface MemberActivity {
  readonly member: ObservedMember
  readonly client: ObservedClient | undefined
  readonly commits: CommitActivity | undefined
  /** A Fetch request names no member, so this position may belong to another consumer with the same client id. */
  position(at: TopicPartition): (Position & { readonly isReadCommitted: boolean }) | undefined
  /** Whether another consumer with the same client id may have fetched the topic since this time. */
  sharesFetches(topic: string, sinceMs: number): boolean
  /** In a streams group, when the partition's task last received records to restore its state; otherwise 0. */
  restoredMs(at: TopicPartition): number
}

/** A connected consumer that uses a group's offsets without joining it, as Flink does. */
interface StandaloneConsumer {
  readonly commits: CommitActivity | undefined
}

interface ActivityIndex {
  member(group: string, memberId: string): MemberActivity | undefined
  clientId(clientKey: string): string
  standalone(group: GroupSummary): StandaloneConsumer | undefined
}

// `oncePer` caches a result for each argument object. That matters because the same client activity serves thousands of groups.
export const getActivityIndex = oncePer(indexActivity)
/** Returns a function that finds a member's assignments of a partition. */
export const indexAssigned = oncePer((member: ObservedMember) => indexByPartition(member.assigned ?? []))
/** Returns a function that finds the fetch positions in a partition. */
const indexPositions = oncePer((consumed: ClientActivity['consumed']) =>
  indexByPartition(
    consumed.flatMap(({ topic, isReadCommitted, positions }) => positions.map(it => ({ ...it, topic, isReadCommitted }))),
  ),
)

/** The member whose absence explains an empty group: one that is still connected without having left, or else the last. */
export function findLastMember({ members }: ClientActivity, group: string): ObservedMember | undefined {
  const newestFirst = rowsOfGroup(members, group).toSorted((one, other) => other.lastMs - one.lastMs)
  return newestFirst.find(it => it.end === null && it.disconnectedMs === null && it.assigned !== null) ?? newestFirst[0]
}

function indexActivity(clientActivity: ClientActivity): ActivityIndex {
  const members = new Map(clientActivity.members.map(it => [`${it.memberId} ${it.groupId}`, it]))
  const commits = new Map(clientActivity.commits.map(it => [`${it.memberId} ${it.groupId}`, it]))
  const clients = new Map(clientActivity.clients.map(it => [it.key, it]))
  const consumedByClient = groupedBy(clientActivity.consumed, it => it.client)
  const findRestoredMs = indexRestores(clientActivity, clients)
  const findMember: ActivityIndex['member'] = (group, memberId) => {
    const member = members.get(`${memberId} ${group}`)
    if (member === undefined) return undefined
    const findPositions = indexPositions(consumedByClient.get(member.client) ?? [])
    return {
      member,
      client: clients.get(member.client),
      commits: commits.get(`${memberId} ${group}`),
      // If the client has several positions in the partition, the last one in the list is used.
      position: at => findPositions(at).at(-1),
      sharesFetches: (topic, sinceMs) =>
        consumedByClient.get(member.client)?.some(it => it.topic === topic && it.counts.concurrentFetches.lastMs > sinceMs) ===
          true ||
        rowsOfClient(clientActivity.offsets, member.client).some(
          it => it.topic === topic && it.groupId !== group && (it.closedMs ?? Infinity) > sinceMs,
        ),
      restoredMs: at => findRestoredMs(member, at),
    }
  }
  return { member: findMember, clientId: key => clients.get(key)?.clientId ?? '', standalone: indexStandalone(clientActivity) }
}

/**
 * Returns a function that tells when a Kafka Streams task last received records to restore its state, or 0 if it never has.
 * A Streams instance restores through a separate "restore consumer", whose client id names the same instance as those of its members.
 * So the lookup goes from a member to its instance, and from the member's partition to the changelogs of the task that consumes it.
 * The restore consumer also reads the changelogs of standby tasks. Those are never looked up, because only active tasks are assigned.
 */
function indexRestores({ consumed }: ClientActivity, clients: ReadonlyMap<string, ObservedClient>) {
  const parseClientId = (clientKey: string) => parseStreamsClientId(clients.get(clientKey)?.clientId ?? '')
  const toInstancePartitionKey = (clientKey: string, topic: string, partition: number): string =>
    `${partitionName(topic, partition)} ${parseClientId(clientKey)?.instance ?? ''}`
  const restoreFetches = consumed.filter(it => parseClientId(it.client)?.role === 'restore-consumer')
  const lastDeliveryMs = new Map<string, number>()
  for (const { client, topic, positions } of restoreFetches)
    for (const { partition, deliveredMs } of positions) {
      const key = toInstancePartitionKey(client, topic, partition)
      lastDeliveryMs.set(key, Math.max(lastDeliveryMs.get(key) ?? 0, deliveredMs ?? 0))
    }

  return function findRestoredMs(member: ObservedMember, source: TopicPartition): number {
    if (lastDeliveryMs.size === 0) return 0
    const findAssignments = indexAssigned(member)
    const changelogs = findAssignments(source)[0]?.changelogs
    if (!changelogs) return 0
    // A table can use its source topic as its changelog.
    const topics = [source.topic, ...changelogs]
    const keys = topics.map(topic => toInstancePartitionKey(member.client, topic, source.partition))
    return Math.max(0, ...keys.map(key => lastDeliveryMs.get(key) ?? 0))
  }
}

/** Returns a lookup of the connected consumer, if any, that uses a group's offsets without being a member. */
function indexStandalone(activity: ClientActivity): ActivityIndex['standalone'] {
  // This model lists the clients that act for a group, each with the `evidence` for that, such as a commit.
  const applications = modelApplications(activity)
  const fetchesByClient = groupedBy(listNonMemberFetches(activity), it => it.client)
  const commitsByGroup = groupedBy(activity.commits, it => it.groupId)
  return ({ group, protocolType, topics }) => {
    const groupTopics = new Set(topics)
    const fetchesGroupTopic = (client: string) => fetchesByClient.get(client)?.some(it => groupTopics.has(it.topic))
    const consumer = applications
      .listClients(group)
      .find(({ client, evidence }) => provesStandaloneUse(evidence, protocolType) && fetchesGroupTopic(client))
    if (consumer === undefined) return undefined
    // A commit from outside the group has an empty member id.
    return { commits: commitsByGroup.get(group)?.find(it => it.client === consumer.client && it.memberId === '') }
  }
}

/**
 * Returns what the connected consumers that belong to no group are fetching. A client id that any member uses is left out, because
 * its fetches may be that member's. So are Brokerbench's own clients.
 */
function listNonMemberFetches({ clients, consumed, members }: ClientActivity): ClientActivity['consumed'] {
  const excludedClients = new Set([...members.map(it => it.client), ...clients.filter(isBrokerbenchClient).map(it => it.key)])
  return consumed.filter(it => !excludedClients.has(it.client) && it.positions.some(position => position.isConnected))
}

/**
 * A client that commits for the group is using it. A client that has only fetched the group's offsets could be a member that has left,
 * so it counts only if the group has never had members.
 */
function provesStandaloneUse(evidence: GroupEvidence, protocolType: string): boolean {
  const hasCommitted = evidence === 'commit' || evidence === 'transaction'
  const hasFetchedOffsets = evidence === 'lookup'
  const groupNeverHadMembers = protocolType === ''
  return hasCommitted || (hasFetchedOffsets && groupNeverHadMembers)
}
