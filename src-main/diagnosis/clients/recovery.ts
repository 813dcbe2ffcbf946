// Finds the evidence that closes a finding about clients: that they have recovered, or that they are gone.
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { GroupIncidents } from '../../../broker-core/traffic/groups/group-incidents.ts'
import type { Draft } from '../finding.ts'
import { type ClientContext, rowsOfClient, rowsOfGroup } from './client-context.ts'

export const findLatest = (timesMs: readonly number[]): number => timesMs.reduce((latest, it) => Math.max(latest, it), 0)

/** Returns 0 if the client has never sent such a request. */
export const findLastRequestMs = ({ apis }: ObservedClient, api: string): number =>
  apis.find(it => it.api === api)?.count.lastMs ?? 0

/** Returns when the draft's application disconnected, or null while it is connected. */
export function findGoneSinceMs({ activity, clientOf }: ClientContext, draft: Draft): number | null {
  const { about, groups = [], goneSinceMs, lastMs = null } = draft
  if (goneSinceMs !== undefined) return goneSinceMs
  // A client that the brokers cannot identify shows itself only by failing again.
  if (about.kind !== 'clients') return lastMs
  const timesMs = about.keys.flatMap(client => listDisconnectsMs(activity, clientOf({ client }), groups))
  return timesMs.every(it => it !== null) ? findLatest(timesMs) : null
}

/** Applications with a default client id look like one client, so only its connections for these groups count. Null means open. */
function listDisconnectsMs(activity: ClientActivity, client: ObservedClient, groups: readonly string[]): (number | null)[] {
  const clientGoneMs = client.connections > 0 ? null : client.lastMs
  const isOwn = (row: { readonly client: string }) => row.client === client.key
  const members = groups.flatMap(group => rowsOfGroup(activity.members, group).filter(isOwn))
  const offsets = groups.flatMap(group => rowsOfGroup(activity.offsets, group).filter(isOwn))
  const timesMs = [...members.map(it => it.disconnectedMs), ...offsets.map(it => it.closedMs)]
  // The rows that a stopped broker has left behind still show open connections.
  return timesMs.length === 0 ? [clientGoneMs] : timesMs.map(it => it ?? clientGoneMs)
}

/** The brokers may count an eviction only when the consumer returns. This finds when its member was last heard from before that. */
export function findEvictionStartMs({ activity }: ClientContext, { client, groupId }: GroupIncidents, countedMs: number): number {
  const departed = rowsOfClient(activity.members, client).filter(
    it => it.groupId === groupId && it.end !== null && it.end.atMs <= countedMs,
  )
  return findLatest(departed.filter(it => it.protocol === 'classic').map(it => it.lastMs)) || countedMs
}

/** Evictions have ended once the consumer has rejoined, and has stayed for twice the limit that it had exceeded. */
export function findEvictionEndMs(
  { activity }: ClientContext,
  { client, groupId }: GroupIncidents,
  evictedMs: number,
  limit: 'rebalanceTimeoutMs' | 'sessionTimeoutMs',
): number | undefined {
  for (const member of rowsOfClient(activity.members, client)) {
    // In the newer protocols, a member keeps its id when it rejoins.
    const joinedMs = member.protocol === 'classic' ? member.firstMs : Math.max(member.firstMs, member.counts.joins.lastMs)
    const endMs = joinedMs + 2 * (member[limit] ?? Infinity)
    if (member.groupId === groupId && joinedMs >= evictedMs && member.lastMs > endMs) return endMs
  }
  return undefined
}
