// The sample shop is a demo application that may run on a cluster that others use too. It must never change or delete their topics and
// groups, even if one has a name that the shop uses, such as `orders` or `billing`. This file finds out what belongs to the shop:
// - A topic does if the shop has created it, which the `ShopStore` remembers.
// - A group does if it has one of the shop's names and is not *foreign*. For example, a group that consumes other topics is foreign.
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { shareOffsets } from '../../../broker-core/client/admin/share-offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { SampleShopView } from '../../contract/views/cluster.ts'
import { shareLevel } from './shop-share-group.ts'
import type { ShopStore } from './shop-store.ts'
import { isShopGroup, isShopShareGroup, shareGroupName, shopGroups } from './shop-topics.ts'

const timeoutMs = 10_000
/** Makes `client.refresh` load the metadata of all topics. */
const allTopics = null

/** The names of the topics and groups that the shop has in a cluster. */
export type ShopContent = Pick<SampleShopView, 'topics' | 'groups'>
export const noShopContent: ShopContent = { topics: [], groups: [] }

/** The existing groups that have the shop's names. */
interface GroupOwners {
  readonly own: readonly string[]
  readonly foreign: readonly string[]
}

/** Judges a group by its state, which is '' if no broker lists it, and by the topics for which it has committed offsets. */
type IsForeignGroup = (state: string, committedTopics: readonly string[], ownTopics: ReadonlySet<string>) => boolean

export class ShopOwnership {
  readonly #store: ShopStore
  readonly #isForeign: IsForeignGroup

  constructor(store: ShopStore, isForeign: IsForeignGroup) {
    this.#store = store
    this.#isForeign = isForeign
  }

  async loadContent(client: KafkaClient): Promise<ShopContent> {
    if (this.#store.topics().length === 0) return noShopContent
    const { topics: existing } = await client.refresh(allTopics, { timeoutMs })
    const topics = this.findOwnTopics(existing)
    if (topics.size === 0) return noShopContent
    const groups = await this.classifyGroups(client, topics)
    return { topics: [...topics], groups: groups.own }
  }

  /** Returns the existing topics that the shop has created. Comparing ids excludes a topic that someone else has recreated. */
  findOwnTopics(existing: ReadonlyMap<string, TopicMetadata>): ReadonlySet<string> {
    const ownTopics = this.#store.topics().filter(({ name, topicId }) => existing.get(name)?.topicId === topicId)
    return new Set(ownTopics.map(it => it.name))
  }

  async classifyGroups(client: KafkaClient, ownTopics: ReadonlySet<string>): Promise<GroupOwners> {
    const { groups } = await listGroups(client, { timeoutMs })
    const listed = new Map(groups.map(it => [it.groupId, it]))
    // The default names are checked even if no broker lists them, because a group is not listed while its coordinator moves.
    const groupIds = new Set([...shopGroups, shareGroupName, ...listed.keys()].filter(isShopGroup))
    const own: string[] = []
    const foreign: string[] = []
    for (const groupId of groupIds) {
      const group = listed.get(groupId)
      // The group is a share group although the shop uses its name for a consumer group, or the other way round.
      const isOfOtherType = group !== undefined && (group.type === 'share') !== isShopShareGroup(groupId)
      const committedTopics = isOfOtherType ? [] : await listCommittedTopics(client, groupId)
      const exists = group !== undefined || committedTopics.length > 0
      if (!exists) continue
      if (isOfOtherType || this.#isForeign(group?.state ?? '', committedTopics, ownTopics)) foreign.push(groupId)
      else own.push(groupId)
    }
    return { own, foreign }
  }
}

async function listCommittedTopics(client: KafkaClient, groupId: string): Promise<string[]> {
  if (isShopShareGroup(groupId)) return await listShareGroupTopics(client, groupId)
  const offsets = await committedOffsets(client, groupId, { timeoutMs })
  return offsets.filter(it => it.offset >= 0).map(it => it.topic)
}

/** Missing permissions count as a missing group, because the shop can run without its share group. */
const shareGroupMissingCodes: readonly string[] = ['GROUP_ID_NOT_FOUND', 'GROUP_AUTHORIZATION_FAILED']

async function listShareGroupTopics(client: KafkaClient, groupId: string): Promise<string[]> {
  const supportsShareGroups = (await shareLevel(client)) !== 0
  if (!supportsShareGroups) return []
  const offsets = await shareOffsets(client, groupId, { timeoutMs }).catch((error: unknown) => {
    if (error instanceof KafkaClientError && shareGroupMissingCodes.includes(error.code)) return []
    throw error
  })
  return offsets.map(it => it.topic)
}
