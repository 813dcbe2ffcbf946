// React hooks for the live list of a cluster's groups. With a null `connection`, a hook loads nothing.
import { useMemo } from 'react'
import type { WatchedGroup } from '../../src-main/contract/views/groups.ts'
import { useIsActiveTab } from './active.ts'
import { bridge } from './bridge.ts'
import { GroupListBuilder, type GroupName, type WatchedGroups } from './group-list.ts'
import { SharedList, useSharedList } from './shared-list.ts'

const sharedGroups = new SharedList({
  open: (connection, signal) => bridge.stream('groups.watch', { connection }, signal),
  createBuilder: () => new GroupListBuilder(),
})

/** Selects a value from the groups of a connection. All components share one stream; those in a hidden tab keep their last value. */
export const useGroupsSelector = <T>(connection: string | null, select: (list: WatchedGroups | undefined) => T): T => {
  const isPaused = !useIsActiveTab()
  return useSharedList(sharedGroups, connection, select, isPaused)
}

/** Undefined before the first response. The component renders again after every change, so prefer one of the narrower hooks. */
export const useGroups = (connection: string | null): WatchedGroups | undefined => useGroupsSelector(connection, list => list)

export const useGroup = (connection: string | null, group: string): WatchedGroup | undefined =>
  useGroupsSelector(connection, list => list?.find(group))

/** The component renders again only when a group is added or removed. */
export const useGroupNamesAndTypes = (connection: string | null): readonly GroupName[] | undefined =>
  useGroupsSelector(connection, list => list?.names)

/** The names that a picker offers. Empty before the first response. */
export function useGroupNames(connection: string | null): readonly string[] {
  const names = useGroupNamesAndTypes(connection)
  return useMemo(() => names?.map(({ group }) => group) ?? [], [names])
}

export const retryGroups = (connection: string): void => sharedGroups.retry(connection)
