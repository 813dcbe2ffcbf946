// Builds the application map: which applications produce to and consume from which topics. An application is a consumer group, or
// a client without a group. A "use" is one edge of the map, such as "billing reads orders at 40 records/s with a lag of 12".
// Consumer groups are known from their committed offsets. Producers and other consumers are only known for the local cluster,
// whose brokers observe the traffic. There, a client is identified by a key that is shared by all its connections.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import { perRecentSecond, recentMs } from '../../../broker-core/traffic/tally.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { ApplicationMap } from '../../contract/views/applications.ts'
import { isBrokerbenchClient } from '../../diagnosis/libraries.ts'
import type { GroupTopicProgress } from '../../admin/topics/topic-consumers.ts'
import { ApplicationMapBuilder, type MutableTopicUse } from './application-map-builder.ts'
import { ApplicationModel, type GroupLink, toEvidence } from '../../diagnosis/application-model.ts'
import { isStreamsThreadClient } from '../../diagnosis/client-ids.ts'

/** The client activity that the local brokers have observed. */
export interface ObservedTraffic {
  /** Everything since the start or the last reset. */
  readonly all: ClientActivity
  /** Only the last `recentMs`. Rates are computed from this. */
  readonly recent: ClientActivity
}

export interface MapSources {
  /** The topics to include. */
  readonly topics: ReadonlySet<string>
  /** When each topic was created. Earlier writes to the same name went to a different topic. */
  readonly createdMs?: ReadonlyMap<string, number>
  /** The progress of groups, from their committed offsets. */
  readonly groupProgress: readonly GroupTopicProgress[]
  readonly traffic: ObservedTraffic | undefined
}

/** Lists the producers and consumers of the topics, sorted by topic and name. */
export function buildApplicationMap({
  topics,
  createdMs,
  groupProgress,
  traffic,
}: MapSources): Pick<ApplicationMap, 'applications' | 'uses'> {
  const builder = new ApplicationMapBuilder(topics)
  for (const { group, topic, total: totalLag, perSecond } of groupProgress) {
    const use = builder.getOrAddUse(builder.getOrAddGroup(group), 'reads', topic)
    use.total = totalLag
    use.perSecond = perSecond
  }
  if (traffic === undefined) return builder.build()
  const clients = new Map([...traffic.all.clients, ...traffic.recent.clients].map(client => [client.key, client]))
  const progressByGroup = groupedBy(groupProgress, it => it.group)
  const model = modelClients(traffic, group => progressByGroup.has(group))
  const indexedTraffic = { ...traffic, clients, progressByGroup, model }
  for (const clientKey of clients.keys())
    for (const { groupId } of model.listGroups(clientKey)) builder.getOrAddGroup(groupId).clients.add(clientKey)
  addConsumers(builder, indexedTraffic)
  addProducers(builder, indexedTraffic, createdMs)
  return builder.build()
}

interface IndexedTraffic extends ObservedTraffic {
  readonly clients: ReadonlyMap<string, ObservedClient>
  readonly model: ApplicationModel
  readonly progressByGroup: ReadonlyMap<string, readonly GroupTopicProgress[]>
}

/**
 * Returns a model of which running clients belong to which groups. It is built from "evidence": the observed requests that connect
 * a client to a group, such as joining it or committing its offsets.
 */
export function modelClients({ all, recent }: ObservedTraffic, hasOffsets: (group: string) => boolean): ApplicationModel {
  const allEvidence = toEvidence(all)
  const recentEvidence = toEvidence(recent)
  const streamsThreadKeys = new Set(all.clients.filter(it => isStreamsThreadClient(it.clientId)).map(it => it.key))
  const runningMemberKeys = new Set(recentEvidence.members.map(it => it.client))
  // Former members are left out, except for the threads of Kafka Streams. A restarted Streams application has new client ids, while its
  // old producers stay on the map. Only the old threads, which were members, still link those producers to the group.
  const formerStreamsMembers = allEvidence.members.filter(
    it => streamsThreadKeys.has(it.client) && !runningMemberKeys.has(it.client),
  )
  return new ApplicationModel({
    clients: [...allEvidence.clients, ...recentEvidence.clients],
    members: [...recentEvidence.members, ...formerStreamsMembers],
    // A group without offsets may have been deleted since the commit.
    commits: recentEvidence.commits.filter(it => hasOffsets(it.groupId)),
    // Offset lookups (OffsetFetch requests) are left out, because they don't prove that a client belongs to the group.
    lookups: [],
    fetchers: allEvidence.fetchers,
  })
}

/**
 * Adds the consumers with their fetch rates. A Fetch request names no group, so if a client consumes a topic in several groups,
 * its rate cannot be split. Those uses keep the rate that was computed from their commits.
 */
function addConsumers(builder: ApplicationMapBuilder, traffic: IndexedTraffic): void {
  const { recent, clients } = traffic
  const fetchRates = new Map<MutableTopicUse, number>()
  const ambiguousUses = new Set<MutableTopicUse>()
  for (const { client: key, topic, counts, shareGroup } of recent.consumed.filter(it => isStillConsuming(it, recent.asOfMs))) {
    const client = clients.get(key)
    if (client === undefined || isBrokerbenchClient(client)) continue
    const groupIds = shareGroup === undefined ? listConsumingGroups(traffic, key, topic) : [shareGroup]
    const groups = groupIds.map(group => builder.getOrAddGroup(group))
    const applications = groups.length === 0 ? [builder.getOrAddClient(client)] : groups
    const { offsets: fetchedRecords } = counts
    for (const application of applications) {
      const use = builder.getOrAddUse(application, 'reads', topic)
      fetchRates.set(use, (fetchRates.get(use) ?? 0) + perRecentSecond(fetchedRecords, recent.asOfMs))
      if (groups.length > 1) ambiguousUses.add(use)
    }
  }
  for (const [use, perSecond] of fetchRates) if (!ambiguousUses.has(use)) use.perSecond = perSecond
}

/** Returns the groups for which a client may be consuming a topic. */
function listConsumingGroups({ model, progressByGroup }: IndexedTraffic, client: string, topic: string): string[] {
  const consumes = ({ groupId, evidence, topics: subscribedTopics }: GroupLink) => {
    // A sibling is a client of a Kafka Streams instance that is not itself a member, such as the restore consumer. It reads topics that
    // the group does not subscribe to, so every topic counts.
    if (evidence === 'sibling') return true
    if (subscribedTopics !== null) return subscribedTopics.has(topic)
    // The subscription is unknown, so the committed offsets decide.
    return progressByGroup.get(groupId)?.some(it => it.topic === topic) ?? false
  }
  const links = model.listGroups(client).filter(consumes)
  return [...new Set(links.map(it => it.groupId))]
}

/** A consumer that has stopped consuming a topic may stay connected, so it counts only if it has recently fetched one of the partitions. */
function isStillConsuming({ shareGroup, positions }: ClientActivity['consumed'][number], nowMs: number): boolean {
  // The fetches of a share consumer are not tracked by partition, so it always counts.
  if (shareGroup !== undefined) return true
  return positions.some(({ requestedMs: lastFetchMs }) => nowMs - lastFetchMs < recentMs)
}

/** Adds every client that has produced to a topic. A producer that belongs to a group's application is shown as that group. */
function addProducers(
  builder: ApplicationMapBuilder,
  { all, recent, clients, model }: IndexedTraffic,
  createdMs: MapSources['createdMs'],
): void {
  const recentRecords = new Map(recent.produced.map(it => [`${it.topic} ${it.client}`, it.counts.records]))
  // Several producers can share a use. The most recently active one comes last, so that it sets `idleSinceMs`.
  const oldestFirst = all.produced.toSorted((one, other) => one.lastMs - other.lastMs)
  for (const { client: key, topic, lastMs } of oldestFirst) {
    const client = clients.get(key)
    const isFromDeletedTopic = lastMs < (createdMs?.get(topic) ?? 0)
    if (client === undefined || isFromDeletedTopic) continue
    const group = model.findGroupOfProducer(key)
    const use = builder.getOrAddUse(
      group === undefined ? builder.getOrAddClient(client) : builder.getOrAddGroup(group),
      'writes',
      topic,
    )
    const records = recentRecords.get(`${topic} ${key}`)
    use.perSecond = (use.perSecond ?? 0) + (records === undefined ? 0 : perRecentSecond(records, recent.asOfMs))
    use.idleSinceMs = use.perSecond > 0 ? null : lastMs
  }
}
