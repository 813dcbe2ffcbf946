// Works out which clients belong to which consumer group, from the requests that the brokers have observed. A group and its
// clients form an application. A client is named by its key, which stands for all connections with one identity (client id, host
// and so on).
// Example: "shop-StreamThread-1-consumer" has joined the group shop, so it gets a link with the evidence `member`.
// "shop-StreamThread-1-producer" never joins, but gets a `sibling` link to shop, because its id names the same Streams instance.
import { groupedBy } from '../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../broker-core/traffic/client-activity.ts'
import type { ObservedClient } from '../../broker-core/traffic/clients.ts'
import { oncePer } from '../base/once.ts'
import { hasDefaultClientId, maskProducerNumber, parseStreamsClientId } from './client-ids.ts'

/**
 * Why a client is known to act for a group:
 * - `member`: it has joined the group.
 * - `transaction`: it is a producer that commits the group's offsets in its transactions.
 * - `commit`: it fetches records and commits without joining, as after `assign()`.
 * - `lookup`: it fetches records and has requested the group's offsets, but has not joined the group.
 * - `sibling`: it belongs to the same Kafka Streams instance as a member, without being one.
 */
export type GroupEvidence = 'member' | 'transaction' | 'commit' | 'lookup' | 'sibling'

export interface GroupLink {
  /** The key of the client. */
  readonly client: string
  readonly groupId: string
  readonly evidence: GroupEvidence
  /** The topics that it consumes as a member. Null for other evidence, or if they are unknown. */
  readonly topics: ReadonlySet<string> | null
}

/** `client` is the key of a client. */
interface GroupRequest {
  readonly client: string
  readonly groupId: string
}

/** The requests from which the model is built. The caller chooses the period that they cover. */
export interface ApplicationEvidence {
  readonly clients: readonly Pick<ObservedClient, 'key' | 'clientId'>[]
  readonly members: readonly (GroupRequest & { readonly topics?: readonly string[] | null })[]
  /** `memberId` is empty if the client is not a member. */
  readonly commits: readonly (GroupRequest & { readonly memberId: string; readonly isTransactional?: boolean })[]
  /** OffsetFetch requests. */
  readonly lookups: readonly GroupRequest[]
  /** The keys of the clients that fetch records. A client that commits or looks up offsets without fetching is an admin tool. */
  readonly fetchers: ReadonlySet<string>
}

/**
 * The links between clients and groups. Unrelated applications may share a default client id such as "rdkafka", so a link of such
 * a client may hold for only some of its connections.
 */
export class ApplicationModel {
  /** The `client.id` of each client key. */
  readonly #clientIds: ReadonlyMap<string, string>
  readonly #byClient: ReadonlyMap<string, readonly GroupLink[]>
  readonly #byGroup: ReadonlyMap<string, readonly GroupLink[]>

  constructor(evidence: ApplicationEvidence) {
    this.#clientIds = new Map(evidence.clients.map(it => [it.key, it.clientId]))
    const members = linkMembers(evidence.members)
    const links = [...members, ...linkNonMembers(evidence, members), ...linkSiblings(this.#clientIds, members)]
    this.#byClient = groupedBy(links, it => it.client)
    this.#byGroup = groupedBy(links, it => it.groupId)
  }

  /** The groups that have any client. */
  get groups(): ReadonlySet<string> {
    return new Set(this.#byGroup.keys())
  }

  /** Returns one link for each group and kind of evidence, the strongest evidence first. */
  listGroups(client: string): readonly GroupLink[] {
    return this.#byClient.get(client) ?? []
  }

  /** Returns one link for each client and kind of evidence, the strongest evidence first. */
  listClients(groupId: string): readonly GroupLink[] {
    return this.#byGroup.get(groupId) ?? []
  }

  /** The group whose output a client produces. Undefined if there are several, or if unrelated producers may share its id. */
  findGroupOfProducer(client: string): string | undefined {
    if (hasDefaultClientId(this.#clientIds.get(client) ?? '')) return undefined
    // Having requested a group's offsets is too weak as evidence.
    const links = this.listGroups(client).filter(it => it.evidence !== 'lookup')
    const groupId = links[0]?.groupId
    return links.every(it => it.groupId === groupId) ? groupId : undefined
  }

  /**
   * Returns an identity that is the same for producers that share their configuration, and a name to display for them. Those are the
   * threads of one Streams application, or the clients `producer-1`, `producer-2` and so on of one process.
   */
  identifyProducer({ key, clientId, host, user, software }: ObservedClient): { readonly key: string; readonly name: string } {
    const isStreamsClient = this.listGroups(key).some(it => it.evidence === 'sibling')
    const group = isStreamsClient ? this.findGroupOfProducer(key) : undefined
    if (group !== undefined) return { key: JSON.stringify([group]), name: group }
    const name = maskProducerNumber(clientId)
    return { key: JSON.stringify([name, host, user, software?.name]), name }
  }
}

/** Builds the model from the observed requests. It is cached for each `activity` object, because many checks need it. */
export const modelApplications: (activity: ClientActivity) => ApplicationModel = oncePer(
  (activity: ClientActivity) => new ApplicationModel(toEvidence(activity)),
)

export function toEvidence({ clients, members, commits, offsets: offsetFetches, consumed }: ClientActivity): ApplicationEvidence {
  // Leaves out other protocol types, such as the groups of Kafka Connect's workers, which consume nothing.
  const consumers = members
    .filter(it => ['consumer', 'streams'].includes(it.protocolType ?? 'consumer'))
    .map(({ client, groupId, topics, assigned }) => ({
      client,
      groupId,
      topics: topics ?? assigned?.map(it => it.topic) ?? null,
    }))
  // A client counts as a member of a share group once it has fetched for that group.
  const shareConsumers = consumed.flatMap(({ client, topic, shareGroup }) =>
    shareGroup === undefined ? [] : [{ client, groupId: shareGroup, topics: [topic] }],
  )
  const fetchers = new Set(consumed.filter(it => it.shareGroup === undefined).map(it => it.client))
  return { clients, members: [...consumers, ...shareConsumers], commits, lookups: offsetFetches, fetchers }
}

const toKey = ({ client, groupId }: GroupRequest): string => `${client} ${groupId}`

function toLinks(requests: readonly GroupRequest[], evidence: GroupEvidence): GroupLink[] {
  const distinct = new Map(requests.map(it => [toKey(it), it]))
  return [...distinct.values()].map(({ client, groupId }) => ({ client, groupId, evidence, topics: null }))
}

/** A client may have joined a group several times. It gets one link, with the topics of all those memberships. */
function linkMembers(members: ApplicationEvidence['members']): GroupLink[] {
  return [...groupedBy(members, toKey).values()].map(memberships => {
    const { client, groupId } = memberships[0] as GroupRequest
    const topics = memberships.some(it => it.topics) ? new Set(memberships.flatMap(it => it.topics ?? [])) : null
    return { client, groupId, evidence: 'member', topics }
  })
}

function linkNonMembers({ commits, lookups, fetchers }: ApplicationEvidence, members: readonly GroupLink[]): GroupLink[] {
  const membershipKeys = new Set(members.map(toKey))
  const transactionalCommits = commits.filter(it => it.isTransactional === true)
  const standaloneCommits = commits.filter(it => it.isTransactional !== true && it.memberId === '' && fetchers.has(it.client))
  const nonMemberLookups = lookups.filter(it => fetchers.has(it.client) && !membershipKeys.has(toKey(it)))
  return [
    ...toLinks(transactionalCommits, 'transaction'),
    ...toLinks(standaloneCommits, 'commit'),
    ...toLinks(nonMemberLookups, 'lookup'),
  ]
}

/** Links the other clients of a Kafka Streams instance to the groups that the instance's consumers have joined. */
function linkSiblings(clientIds: ReadonlyMap<string, string>, members: readonly GroupLink[]): GroupLink[] {
  const parseClient = (client: string) => parseStreamsClientId(clientIds.get(client) ?? '')
  const streamsMembers = members.flatMap(({ client, groupId }) => {
    const id = parseClient(client)
    return id?.role === 'consumer' ? [{ instance: id.instance, groupId }] : []
  })
  if (streamsMembers.length === 0) return []
  const membersByInstance = groupedBy(streamsMembers, it => it.instance)
  const memberClients = new Set(members.map(it => it.client))
  const nonMembers = [...clientIds.keys()].filter(client => !memberClients.has(client))
  const siblings = nonMembers.flatMap(client => {
    const id = parseClient(client)
    if (id === undefined) return []
    return membersByInstance.get(id.instance)?.map(({ groupId }) => ({ client, groupId })) ?? []
  })
  return toLinks(siblings, 'sibling')
}
