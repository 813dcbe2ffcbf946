import { useSyncExternalStore } from 'react'
import { create } from 'zustand'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import { closeToast, useToasts } from '../../widgets/dialogs/toasts.ts'
import { overallState } from './overall-state.ts'
import { useConnection } from './connections.ts'
import { useIsActiveTab } from '../../bridge/active.ts'
import { reloadConnection } from '../../bridge/bridge.ts'

/** The state of the local cluster, or undefined until it is known. The app's root component keeps this up to date. */
export const useLocalCluster = create<{ readonly local: LocalClusterView | undefined }>(() => ({ local: undefined }))

// Close a broker's error toast once the broker is running again. The error stays in the list of notices.
useLocalCluster.subscribe(({ local }, { local: before }) => {
  const wasDown = (id: number) => before?.brokers.some(({ brokerId, state }) => brokerId === id && state !== 'running')
  const recovered = local?.brokers.filter(({ brokerId, state }) => state === 'running' && wasDown(brokerId)) ?? []
  for (const { id, level, title } of useToasts.getState().toasts)
    if (level === 'error' && recovered.some(({ brokerId }) => title === `Broker ${brokerId}`)) closeToast(id)
})

/**
 * How often a restore or a reset has replaced the local cluster while this window was open, whether or not this window requested it.
 * The count increases only once the new brokers have started.
 */
const useReplacements = create(() => ({ count: 0 }))
/** The main process keeps its own count, `local.replacements`. This is its last value that was handled here. */
let knownReplacements: number | undefined

useLocalCluster.subscribe(({ local }) => {
  const replacements = local?.replacements ?? 0
  knownReplacements ??= replacements
  if (replacements === knownReplacements || local?.state !== 'running') return
  knownReplacements = replacements
  useReplacements.setState(({ count }) => ({ count: count + 1 }))
})

/** Calls `listener` after each replacement, so that state outside of components can forget the previous local cluster. */
export const onLocalReplaced = (listener: () => void): void => void useReplacements.subscribe(listener)

/** Hooks that hold records or offsets of a connection use this count as a dependency, so that they reload after a replacement. */
export const useReplacementCount = (connection: string): number =>
  useReplacements(({ count }) => (connection === 'local' ? count : 0))

onLocalReplaced(() => reloadConnection('local'))

const ignoreChanges = () => () => undefined

/** Returns the local cluster if this is its connection, and otherwise undefined. Its changing metrics don't render a hidden tab. */
export function useLocalOf(connection: string | null): LocalClusterView | undefined {
  const isLocal = useConnection(connection ?? '')?.kind === 'local'
  const subscribe = useIsActiveTab() && isLocal ? useLocalCluster.subscribe : ignoreChanges
  const local = useSyncExternalStore(subscribe, () => useLocalCluster.getState().local)
  return isLocal ? local : undefined
}

/** Only the local cluster's state, for components that should not re-render whenever a broker's metrics change. */
export function useLocalState(connection: string | null): LocalClusterView['state'] | undefined {
  const isLocal = useConnection(connection ?? '')?.kind === 'local'
  const state = useLocalCluster(({ local }) => local && overallState(local))
  return isLocal ? state : undefined
}

/** Whether the local cluster was stopped. Earlier data is then outdated, but nothing is wrong. */
export function useIsStopped(connection: string | null): boolean {
  const state = useLocalState(connection)
  return state === 'stopped' || state === 'stopping'
}
