import { create } from 'zustand'
import { useEffect } from 'react'
import { useConnections } from '../common/cluster/connections.ts'
import { useActiveRoute } from '../navigation/tabs.ts'

const useLastConnection = create<{ readonly id: string | null }>(() => ({ id: null }))

/**
 * The active tab's connection. A tab without one, such as the settings, inherits that of the previous tab. Defaults to the first
 * connection.
 */
export function useCurrentConnection(): string | null {
  const route = useActiveRoute()
  const connections = useConnections(state => state.connections)
  const tabConnectionId = route !== undefined && 'connection' in route ? route.connection : null
  const lastId = useLastConnection(state => state.id)
  useEffect(() => {
    if (tabConnectionId !== null) useLastConnection.setState({ id: tabConnectionId })
  }, [tabConnectionId])
  const preferredId = tabConnectionId ?? lastId
  return connections.some(connection => connection.id === preferredId) ? preferredId : (connections[0]?.id ?? null)
}
