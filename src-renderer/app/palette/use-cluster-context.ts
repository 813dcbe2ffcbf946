// Loads the state of a cluster that decides which actions the command palette offers, such as whether it is writable or has snapshots.
// `useCall` calls the main process, and `useLatest` returns the latest value of a stream. Both do nothing while their input is null.
import { useCall } from '../../bridge/use-call.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import type { ClusterContext } from './cluster-actions.ts'

/** Opens a stream that takes no input. */
const noInput = undefined

/** Returns undefined if there is no such connection. */
export function useClusterContext(connection: string | null): ClusterContext | undefined {
  const connectionView = useConnection(connection ?? '')
  const localCluster = useLocalOf(connection ?? '')
  const security = useCall('local.security', connectionView?.kind === 'local' ? {} : null)
  // `isSecured` is undefined while the response is pending, and for a remote cluster.
  const isSecurityKnown = security.data !== undefined || security.failure !== undefined
  const isSecured = isSecurityKnown ? Boolean(security.data) : undefined
  const isWritable = connectionView?.readOnly === false
  // The sample shop is the built-in demo application.
  const sampleShop = useLatest('sampleShop.watch', isWritable ? { connection: connectionView.id } : null).data
  const snapshots = useLatest('snapshots.watch', connectionView?.kind === 'local' ? noInput : null).data ?? []
  if (connectionView === undefined) return undefined
  const hasConnect = Boolean(connectionView.connect)
  const hasRegistry = Boolean(connectionView.registry)
  return {
    connection: connectionView.id,
    isWritable,
    local: localCluster,
    isSecured,
    hasConnect,
    hasRegistry,
    shop: sampleShop,
    snapshots,
  }
}
