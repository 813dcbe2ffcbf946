// Computes the lag of consumers that commit no offsets, from the fetch positions that the local brokers have observed.
// Example: a consumer without a group has fetched up to offset 90 of a partition that ends at 100, so its fetch lag is 10.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { Position } from '../../../broker-core/traffic/consuming/positions.ts'
import { sumLags, toLag } from '../../contract/lag.ts'
import type { FetchLag } from '../../contract/views/groups.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { clientName, isBrokerbenchClient } from '../../diagnosis/libraries.ts'
import { modelApplications } from '../../diagnosis/application-model.ts'
import { findGroupInClientId, parseStreamsClientId } from '../../diagnosis/client-ids.ts'

/** A new member is left out for this long, because it usually makes its first commit within that time. */
const firstCommitWithinMs = 10_000

/**
 * Returns the offset after the last record that a consumer has received. If its latest fetch was for offset 90, that is 90. But once the
 * broker has responded with the records 90 to 94, it is 95.
 */
const findFetchedEnd = ({ offset: fetchOffset, deliveries, deliveredEnd }: Position): number =>
  Math.max(fetchOffset, deliveries > 0 ? deliveredEnd : 0)

type EndOffsetLookup = (topic: string, partition: number) => number | undefined

/** Lists the connected consumers that have no committed offset for a topic, with the records that they have not fetched yet. */
export function listFetchLags(
  activity: ClientActivity,
  groups: readonly Pick<SampledGroup, 'group' | 'topics'>[],
  findEndOffset: EndOffsetLookup,
): FetchLag[] {
  const byConsumer = groupedBy(listUncommittedFetches(activity, groups), it => `${it.name} ${it.topic}`)
  return [...byConsumer.keys()].sort().map(key => toFetchLag(byConsumer.get(key) ?? [], findEndOffset))
}

/** The fetch position of a consumer in one partition. `name` is the consumer's group if that is known, or else its client name. */
interface PartitionFetch {
  readonly name: string
  readonly topic: string
  readonly position: Position
}

function listUncommittedFetches(
  activity: ClientActivity,
  groups: readonly Pick<SampledGroup, 'group' | 'topics'>[],
): PartitionFetch[] {
  const committedTopics = new Set(groups.flatMap(({ group, topics }) => topics.map(topic => `${topic} ${group}`)))
  const clientsByKey = new Map(activity.clients.map(it => [it.key, it]))
  const membershipsByClientKey = groupedBy(activity.members, it => it.client)
  const applications = modelApplications(activity)
  // `consumed` has one entry for each client and topic, with the client's fetch position in each partition.
  return activity.consumed.flatMap(({ client: clientKey, topic, positions }) => {
    const client = clientsByKey.get(clientKey)
    if (client === undefined || isBrokerbenchClient(client)) return []
    // Kafka Streams leaves its restore consumers connected after they have read a changelog, so their lag means nothing.
    if (parseStreamsClientId(client.clientId)?.role === 'restore-consumer') return []
    // A member whose subscription is unknown may consume any topic.
    const membership = membershipsByClientKey.get(clientKey)?.find(it => it.topics?.includes(topic) ?? true)
    const name = membership?.groupId ?? findGroupInClientId(client.clientId) ?? clientName(client)
    // A client may also commit for a group without being a member. `listGroups` includes such groups.
    const possibleGroups = [name, ...applications.listGroups(clientKey).map(it => it.groupId)]
    const isCommitted = possibleGroups.some(group => committedTopics.has(`${topic} ${group}`))
    const hasJustJoined = membership !== undefined && activity.asOfMs - membership.firstMs < firstCommitWithinMs
    if (isCommitted || hasJustJoined) return []
    return positions.filter(it => it.isConnected).map(position => ({ name, topic, position }))
  })
}

/** Sums the lag of one consumer over the partitions of one topic. */
function toFetchLag(fetches: readonly PartitionFetch[], findEndOffset: EndOffsetLookup): FetchLag {
  const { name, topic } = fetches[0] as PartitionFetch
  // A partition may have moved between the consumers of one application, so its latest position counts.
  const positions = fetches.map(it => it.position).sort((a, b) => a.requestedMs - b.requestedMs)
  const latestByPartition = new Map(positions.map(it => [it.partition, it]))
  const lags = [...latestByPartition.values()].map(position => {
    const end = findEndOffset(topic, position.partition)
    // The end offset is sampled periodically, so a consumer may already have fetched beyond it.
    return toLag(end === undefined ? null : Math.max(0, end - findFetchedEnd(position)))
  })
  return { name, topic, lag: sumLags(lags) }
}
