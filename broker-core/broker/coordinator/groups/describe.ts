import { metadataFor, noBytes } from './classic/classic-group.ts'
import { protocolTypeOf, stateNameOf } from './group-view.ts'
import type { Group, GroupsState } from './state.ts'

export interface GroupReport {
  readonly groupId: string
  readonly state: string
  readonly protocolType: string
  readonly protocolName: string
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly clientId: string
    readonly clientHost: string
    readonly metadata: Uint8Array
    readonly assignment: Uint8Array
  }[]
}

/** Returns a group's entry in a DescribeGroups response. Undefined if it does not exist or is not a classic group (GRP-14, CG-12). */
export function describeClassicGroup(state: GroupsState, groupId: string): GroupReport | undefined {
  const group = state.groups.get(groupId)
  if (group?.type !== 'classic') return undefined
  const isStable = group.state === 'Stable'
  return {
    groupId,
    state: group.state,
    protocolType: group.protocolType ?? '',
    protocolName: isStable ? (group.protocolName ?? '') : '',
    members: [...group.members.values()].map(member => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      // Metadata and assignment are only valid while the group is stable.
      metadata: isStable ? metadataFor(member, group.protocolName) : noBytes,
      assignment: isStable ? member.assignment : noBytes,
    })),
  }
}

export interface GroupInList {
  readonly groupId: string
  readonly protocolType: string
  readonly state: string
  readonly type: Group['type']
}

/** Both sets are in lower case. An empty set matches every group. */
export interface GroupFilters {
  readonly states: ReadonlySet<string>
  readonly types: ReadonlySet<string>
}

/** Returns the groups for a ListGroups response, filtered by state (KIP-518) and by type (KIP-848). */
export function listGroupsIn(state: GroupsState, filters: GroupFilters): GroupInList[] {
  const listed: GroupInList[] = []
  for (const group of state.groups.values()) {
    const entry = toListEntry(group)
    if (filters.states.size > 0 && !filters.states.has(entry.state.toLowerCase())) continue
    if (filters.types.size > 0 && !filters.types.has(entry.type)) continue
    listed.push(entry)
  }
  return listed
}

const toListEntry = (group: Group): GroupInList => ({
  groupId: group.groupId,
  protocolType: protocolTypeOf(group) ?? '',
  state: stateNameOf(group),
  type: group.type,
})
