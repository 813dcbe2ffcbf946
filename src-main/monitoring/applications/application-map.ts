import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import { perRecentSecond, recentMs } from '../../../broker-core/traffic/tally.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { Application, ApplicationMap, TopicUse } from '../../contract/views/applications.ts'
import { knownRecords } from '../../contract/lag.ts'
import { clientName, isOurOwn } from '../diagnosis/libraries.ts'
import type { GroupTopicProgress } from '../../admin/topics/topic-consumers.ts'
import { ApplicationModel, type GroupLink, toEvidence } from './application-model.ts'
import { isStreamsThreadClient } from './client-ids.ts'

/** The client activity that the local brokers have observed. */
export interface ObservedTraffic {
  readonly all: ClientActivity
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
  const map = new MapBuilder(topics)
  for (const { group, topic, total, perSecond } of groupProgress) {
    const use = map.use(map.group(group), 'reads', topic)
    use.total = total
    use.perSecond = perSecond
  }
  if (traffic === undefined) return map.result()
  const clients = new Map([...traffic.all.clients, ...traffic.recent.clients].map(client => [client.key, client]))
  const committed = groupedBy(groupProgress, it => it.group)
  const indexed = { ...traffic, clients, committed, model: modelClients(traffic, group => committed.has(group)) }
  for (const client of clients.keys())
    for (const { groupId } of indexed.model.listGroups(client)) map.group(groupId).clients.add(client)
  addConsumers(map, indexed)
  addProducers(map, indexed, createdMs)
  return map.result()
}

interface IndexedTraffic extends ObservedTraffic {
  readonly clients: ReadonlyMap<string, ObservedClient>
  readonly model: ApplicationModel
  readonly committed: ReadonlyMap<string, readonly GroupTopicProgress[]>
}

/**
 * Links the clients that are running now to their groups. OffsetFetch requests are ignored, because they don't prove that a client
 * belongs to the group. Commits are ignored if their group has no offsets, because it may have been deleted.
 */
export function modelClients({ all, recent }: ObservedTraffic, hasOffsets: (group: string) => boolean): ApplicationModel {
  const past = toEvidence(all)
  const current = toEvidence(recent)
  // Stopped producers stay on the map, and each start of a Streams application may give its clients new ids.
  const threads = new Set(all.clients.filter(it => isStreamsThreadClient(it.clientId)).map(it => it.key))
  const running = new Set(current.members.map(it => it.client))
  return new ApplicationModel({
    clients: [...past.clients, ...current.clients],
    members: [...current.members, ...past.members.filter(it => threads.has(it.client) && !running.has(it.client))],
    commits: current.commits.filter(it => hasOffsets(it.groupId)),
    lookups: [],
    fetchers: past.fetchers,
  })
}

function listConsumingGroups({ model, committed }: IndexedTraffic, client: string, topic: string): string[] {
  const consumes = ({ groupId, evidence, topics }: GroupLink) => {
    // The restore and global consumers of Kafka Streams read topics that their group does not subscribe to.
    if (evidence === 'sibling') return true
    if (topics !== null) return topics.has(topic)
    return committed.get(groupId)?.some(it => it.topic === topic) ?? false
  }
  const links = model.listGroups(client).filter(consumes)
  return [...new Set(links.map(it => it.groupId))]
}

/** A Fetch request names no group. If a client consumes a topic in several groups, their rates have to come from their commits. */
function addConsumers(map: MapBuilder, traffic: IndexedTraffic): void {
  const { recent, clients } = traffic
  const fetched = new Map<Use, number>()
  const shared = new Set<Use>()
  for (const { client: key, topic, counts, positions, shareGroup } of recent.consumed) {
    // A consumer that has left its group, or the topic, may keep its connections.
    if (shareGroup === undefined && positions.every(({ requestedMs }) => recent.asOfMs - requestedMs >= recentMs)) continue
    const client = clients.get(key)
    if (client === undefined || isOurOwn(client)) continue
    const groupIds = shareGroup === undefined ? listConsumingGroups(traffic, key, topic) : [shareGroup]
    const groups = groupIds.map(group => map.group(group))
    for (const application of groups.length === 0 ? [map.client(client)] : groups) {
      const use = map.use(application, 'reads', topic)
      fetched.set(use, (fetched.get(use) ?? 0) + perRecentSecond(counts.offsets, recent.asOfMs))
      if (groups.length > 1) shared.add(use)
    }
  }
  for (const [use, perSecond] of fetched) if (!shared.has(use)) use.perSecond = perSecond
}

function addProducers(
  map: MapBuilder,
  { all, recent, clients, model }: IndexedTraffic,
  createdMs: MapSources['createdMs'],
): void {
  const recentRecords = new Map(recent.produced.map(it => [`${it.topic} ${it.client}`, it.counts.records]))
  for (const { client: key, topic, lastMs } of all.produced.toSorted((one, other) => one.lastMs - other.lastMs)) {
    const client = clients.get(key)
    if (client === undefined || lastMs < (createdMs?.get(topic) ?? 0)) continue
    const group = model.findGroupOfProducer(key)
    const use = map.use(group === undefined ? map.client(client) : map.group(group), 'writes', topic)
    const records = recentRecords.get(`${topic} ${key}`)
    use.perSecond = (use.perSecond ?? 0) + (records === undefined ? 0 : perRecentSecond(records, recent.asOfMs))
    use.idleSinceMs = use.perSecond > 0 ? null : lastMs
  }
}

type Use = { -readonly [Name in Exclude<keyof TopicUse, 'lag'>]: TopicUse[Name] }
type ApplicationDraft = Omit<Application, 'clients'> & { readonly clients: Set<string> }

/** Creates applications and topic uses on first access. */
class MapBuilder {
  readonly #topics: ReadonlySet<string>
  readonly #applications = new Map<string, ApplicationDraft>()
  readonly #uses = new Map<string, Use>()

  constructor(topics: ReadonlySet<string>) {
    this.#topics = topics
  }

  group(group: string): ApplicationDraft {
    return this.#application(group, true)
  }

  client(client: ObservedClient): ApplicationDraft {
    const application = this.#application(clientName(client), false)
    application.clients.add(client.key)
    return application
  }

  use({ id: application }: ApplicationDraft, does: Use['does'], topic: string): Use {
    const key = `${topic} ${does} ${application}`
    const use = this.#uses.get(key) ?? { application, topic, does, perSecond: null, total: null, idleSinceMs: null }
    this.#uses.set(key, use)
    return use
  }

  result(): Pick<ApplicationMap, 'applications' | 'uses'> {
    const uses = sortByKey(this.#uses)
      .filter(use => this.#topics.has(use.topic))
      .map(use => ({ ...use, lag: use.total && knownRecords(use.total) }))
    const used = new Set(uses.map(use => use.application))
    const applications = sortByKey(this.#applications).filter(it => used.has(it.id))
    return { applications: applications.map(it => ({ ...it, clients: [...it.clients].sort() })), uses }
  }

  #application(name: string, isGroup: boolean): ApplicationDraft {
    const id = `${isGroup ? 'group' : 'client'} ${name}`
    const application = this.#applications.get(id) ?? { id, name, isGroup, clients: new Set() }
    this.#applications.set(id, application)
    return application
  }
}

const sortByKey = <Value>(byKey: ReadonlyMap<string, Value>): Value[] =>
  [...byKey].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, value]) => value)
