import { closest } from '../../kafka/base/closest-name.ts'
import type { ClientActivity } from '../client-activity.ts'
import { type ActiveFault, addGroupClient, isGroupClient } from './active-fault.ts'
import { type Fault, matchesClient } from './fault.ts'
import { tryDecodeRequest } from './matched-request.ts'
import type { Body } from './topic-parts.ts'

// Which clients a fault selects. Produce and Fetch requests name no group, so a group is selected by the client ids of its members.

/** Tools also send these, so they say nothing about membership. */
const lookupApis = ['FindCoordinator', 'OffsetFetch', 'OffsetDelete']

/** Whether a request belongs to the fault's group. If it shows that its client is a member, all brokers remember that. */
export function matchesGroup(active: ActiveFault, frame: Uint8Array, api: string, clientId: string): boolean {
  const { group } = active.fault
  if (group === undefined) return true
  const groups = api === 'Produce' || api === 'Fetch' ? [] : findNamedGroups(frame)
  if (groups.length === 0) return isGroupClient(active, clientId)
  if (groups.includes(group) && !lookupApis.includes(api)) addGroupClient(active, clientId)
  return groups.includes(group)
}

function findNamedGroups(frame: Uint8Array): string[] {
  const decoded = tryDecodeRequest(frame)
  if (decoded?.kind !== 'request') return []
  const body = decoded.body as Body
  const names =
    body['keyType'] === 0
      ? [body['key'], ...(body['coordinatorKeys'] as string[])]
      : [body, ...((body['groups'] ?? []) as Body[])].map(it => it['groupId'])
  return names.filter((name): name is string => typeof name === 'string' && name !== '')
}

/** Returns the client ids of each group: those of its members, and of other clients that commit its offsets. */
export function findGroupClients({ clients, members, commits }: ClientActivity): Map<string, Set<string>> {
  const ids = new Map(clients.filter(it => matchesClient(undefined, it.clientId)).map(it => [it.key, it.clientId]))
  const groups = new Map<string, Set<string>>()
  for (const { groupId, client } of [...members.filter(it => it.end === null), ...commits]) {
    const clientId = ids.get(client)
    if (clientId !== undefined) groups.set(groupId, (groups.get(groupId) ?? new Set<string>()).add(clientId))
  }
  return groups
}

/** Explains why a fault would hit nothing, judging by the clients so far. Returns undefined if some client matches. */
export function explainMismatch({ client, group, api }: Fault, activity: ClientActivity): string | undefined {
  const groups = findGroupClients(activity)
  const groupClients = group === undefined ? undefined : groups.get(group)
  const known = activity.clients.filter(it => matchesClient(undefined, it.clientId)).map(it => it.clientId)
  if (group !== undefined && groupClients === undefined)
    return `No known client is in the group "${group}".${suggest(group, [...groups.keys()], known)}`
  const matching = activity.clients.filter(it => matchesClient(client, it.clientId) && groupClients?.has(it.clientId) !== false)
  if (matching.length === 0)
    return `No known client${group === undefined ? '' : ` of the group "${group}"`} matches "${client}".${suggest(client ?? '', [...groups.keys()], known)}`
  if (api === undefined || api === 'ApiVersions' || matching.some(it => it.apis.some(use => use.api === api))) return undefined
  return `No known client ${client === undefined ? `of the group "${group}"` : `that matches "${client}"`} has sent ${api} requests.`
}

function suggest(name: string, groups: readonly string[], clientIds: readonly string[]): string {
  const exact = [...groups, ...clientIds].find(it => it === name)
  const meant = exact ?? closest(name, groups) ?? closest(name, [...new Set(clientIds)])
  if (meant === undefined) return ''
  return ` Did you mean the ${groups.includes(meant) ? 'group' : 'client'} "${meant}"?`
}
