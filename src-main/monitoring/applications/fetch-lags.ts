import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { Position } from '../../../broker-core/traffic/positions.ts'
import { sumLags, toLag } from '../../contract/lag.ts'
import type { FetchLag } from '../../contract/views/groups.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { clientName, isOurOwn } from '../diagnosis/libraries.ts'
import { modelApplications } from './application-model.ts'
import { findGroupInClientId, parseStreamsClientId } from './client-ids.ts'

/** A group member has usually made its first commit by then. */
const firstCommitMs = 10_000

/** The offset after the last record that the consumer has received. */
const fetchedUpTo = ({ offset, deliveries, deliveredEnd }: Position): number =>
  Math.max(offset, deliveries > 0 ? deliveredEnd : 0)

/** Lists the connected consumers that have no committed offset for a topic, with the records that they have not fetched yet. */
export function listFetchLags(
  activity: ClientActivity,
  groups: readonly Pick<SampledGroup, 'group' | 'topics'>[],
  endOffset: (topic: string, partition: number) => number | undefined,
): FetchLag[] {
  const committed = new Set(groups.flatMap(({ group, topics }) => topics.map(topic => `${topic} ${group}`)))
  const clients = new Map(activity.clients.map(it => [it.key, it]))
  const memberships = groupedBy(activity.members, it => it.client)
  const model = modelApplications(activity)
  const fetches = activity.consumed.flatMap(({ client: key, topic, positions }) => {
    const client = clients.get(key)
    // Kafka Streams leaves its restore consumers connected after they have read a changelog.
    if (client === undefined || isOurOwn(client) || parseStreamsClientId(client.clientId)?.role === 'restore-consumer') return []
    const joined = memberships.get(key)?.find(it => it.topics?.includes(topic) ?? true)
    const name = joined?.groupId ?? findGroupInClientId(client.clientId) ?? clientName(client)
    const possibleGroups = [name, ...model.listGroups(key).map(it => it.groupId)]
    const isCommitted = possibleGroups.some(group => committed.has(`${topic} ${group}`))
    const hasJustJoined = joined !== undefined && activity.asOfMs - joined.firstMs < firstCommitMs
    if (isCommitted || hasJustJoined) return []
    return positions.filter(it => it.isConnected).map(position => ({ name, topic, position }))
  })
  const byConsumer = groupedBy(fetches, it => `${it.name} ${it.topic}`)
  return [...byConsumer.keys()].sort().map(key => {
    const ofConsumer = byConsumer.get(key) ?? []
    const { name, topic } = ofConsumer[0] as (typeof fetches)[number]
    // A partition may have moved between the consumers of one application, so its latest position counts.
    const positions = ofConsumer.map(it => it.position).sort((a, b) => a.requestedMs - b.requestedMs)
    const latestByPartition = new Map(positions.map(it => [it.partition, it]))
    const lags = [...latestByPartition.values()].map(position => {
      const end = endOffset(topic, position.partition)
      // A consumer may have fetched records that arrived after the last poll.
      return toLag(end === undefined ? null : Math.max(0, end - fetchedUpTo(position)))
    })
    return { name, topic, lag: sumLags(lags) }
  })
}
