import { closest } from '../../kafka/base/closest-name.ts'
import type { ClientActivity } from '../client-activity.ts'
import { type ActiveFault, addGroupClient, isGroupClient } from './active-fault.ts'
import { type Fault, matchesClient } from './fault.ts'
import { tryDecodeRequest } from './matched-request.ts'
import type { Body } from './topic-parts.ts'

// Decides which clients an injected fault applies to. A fault can be limited to a consumer group, but Produce and Fetch requests name
// no group. They are matched by the client ids of the group's members instead.

/** Admin tools also send these requests, so they don't prove that a client is a member of the group. */
const lookupApis = ['FindCoordinator', 'OffsetFetch', 'OffsetDelete']

/** Whether a request belongs to the fault's group. If the request proves that its client is a member, that is recorded in `active`. */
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
  // A FindCoordinator request with key type 0 has group ids as its keys. Other requests have a `groupId`, or a list of `groups`.
  const names =
    body['keyType'] === 0
      ? [body['key'], ...(body['coordinatorKeys'] as string[])]
      : [body, ...((body['groups'] ?? []) as Body[])].map(it => it['groupId'])
  return names.filter((name): name is string => typeof name === 'string' && name !== '')
}

/** False for the internal clients of the brokers and of this app. Those are the only ones that an undefined pattern does not match. */
const isApplicationClient = (clientId: string): boolean => matchesClient(undefined, clientId)

/** Returns the client ids of each group: those of its current members, and of other clients that commit its offsets. */
export function findGroupClients({ clients, members, commits }: ClientActivity): Map<string, Set<string>> {
  const clientIdsByKey = new Map(clients.filter(it => isApplicationClient(it.clientId)).map(it => [it.key, it.clientId]))
  const groups = new Map<string, Set<string>>()
  for (const { groupId, client: clientKey } of [...members.filter(it => it.end === null), ...commits]) {
    const clientId = clientIdsByKey.get(clientKey)
    if (clientId !== undefined) groups.set(groupId, (groups.get(groupId) ?? new Set<string>()).add(clientId))
  }
  return groups
}

/** Explains why a fault would hit nothing, judging by the clients so far. Returns undefined if some client matches. */
export function explainMismatch({ client, group, api }: Fault, activity: ClientActivity): string | undefined {
  const groups = findGroupClients(activity)
  const groupClients = group === undefined ? undefined : groups.get(group)
  const knownClientIds = activity.clients.filter(it => isApplicationClient(it.clientId)).map(it => it.clientId)
  if (group !== undefined && groupClients === undefined)
    return `No known client is in the group "${group}".${suggestName(group, [...groups.keys()], knownClientIds)}`

  const isInGroup = (clientId: string) => groupClients === undefined || groupClients.has(clientId)
  const matchingClients = activity.clients.filter(it => matchesClient(client, it.clientId) && isInGroup(it.clientId))
  if (matchingClients.length === 0) {
    const ofGroup = group === undefined ? '' : ` of the group "${group}"`
    return `No known client${ofGroup} matches "${client}".${suggestName(client ?? '', [...groups.keys()], knownClientIds)}`
  }

  if (api === undefined || api === 'ApiVersions') return undefined
  if (matchingClients.some(it => it.apis.some(use => use.api === api))) return undefined
  const selection = client === undefined ? `of the group "${group}"` : `that matches "${client}"`
  return `No known client ${selection} has sent ${api} requests.`
}

/** Returns a "Did you mean" sentence, or '' if no name is similar. An exact match helps if a group was given as a client, or vice versa. */
function suggestName(name: string, groups: readonly string[], clientIds: readonly string[]): string {
  const exact = [...groups, ...clientIds].find(it => it === name)
  const meant = exact ?? closest(name, groups) ?? closest(name, [...new Set(clientIds)])
  if (meant === undefined) return ''
  return ` Did you mean the ${groups.includes(meant) ? 'group' : 'client'} "${meant}"?`
}
