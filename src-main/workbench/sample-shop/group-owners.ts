import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isShopGroup } from './shop-names.ts'
import { shopGroups } from './shop-topics.ts'

const timeoutMs = 10_000

/** The existing groups that have the shop's names. */
export interface GroupOwners {
  readonly ours: readonly string[]
  /** They read other topics, or have members but no committed offsets of the shop's topics. */
  readonly foreign: readonly string[]
}

/**
 * `ownTopics` are the existing topics of the shop. The default names are asked for even if no broker lists them, because a
 * group is in no list while its coordinator moves, as it does after a start.
 */
export async function groupOwners(client: KafkaClient, ownTopics: ReadonlySet<string>): Promise<GroupOwners> {
  const { groups } = await listGroups(client, { timeoutMs })
  const states = new Map(groups.map(({ groupId, state }) => [groupId, state]))
  const owners = { ours: [] as string[], foreign: [] as string[] }
  for (const groupId of new Set([...shopGroups, ...states.keys()].filter(isShopGroup))) {
    const committed = (await committedOffsets(client, groupId, { timeoutMs })).filter(({ offset }) => offset >= 0)
    if (committed.length === 0 && !states.has(groupId)) continue
    const topics = committed.map(({ topic }) => topic)
    owners[isForeign(states.get(groupId) ?? '', topics, ownTopics) ? 'foreign' : 'ours'].push(groupId)
  }
  return owners
}

/** An empty group without offsets can be used, because nothing would be lost. */
export function isForeign(state: string, committedTopics: readonly string[], ownTopics: ReadonlySet<string>): boolean {
  if (committedTopics.length === 0) return !['Empty', 'Dead', ''].includes(state)
  return committedTopics.some(topic => !ownTopics.has(topic))
}
