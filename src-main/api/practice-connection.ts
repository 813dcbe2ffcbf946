import { randomBytes } from 'node:crypto'
import { practiceConnectionPrefix } from '../contract/limits.ts'
import type { PracticeConnection } from '../learning/labs/practice-cluster.ts'
import type { ClusterHost } from '../local-cluster/cluster-host.ts'
import type { Clusters } from '../connections/clusters.ts'
import type { Connections } from '../connections/connections.ts'

/**
 * Manages the connection to the practice cluster, on which the interactive labs run. It exists only while a lab is open, and gets a new id
 * each time the lab starts over.
 */
export function createPracticeConnection(connections: Connections, clusters: Clusters): PracticeConnection {
  let current: { readonly id: string; readonly host: ClusterHost } | undefined
  // Stops all work on the previous connection. `summary` completes the error that the user then sees: "Stopped because …".
  const replaceConnection = (next: typeof current, summary: string) => {
    if (current !== undefined) void clusters.replace(current.id, { cause: 'reset', summary, started: Promise.resolve() })
    current = next
    connections.setPractice(next && { id: next.id, bootstrap: next.host.bootstrap.split(',') })
  }
  return {
    get id() {
      return current?.id
    },
    hostOf: connection => (connection === current?.id ? current.host : undefined),
    renew: host =>
      replaceConnection({ id: practiceConnectionPrefix + randomBytes(4).toString('hex'), host }, 'the lab started over'),
    remove(host) {
      if (host === current?.host) replaceConnection(undefined, 'the lab was closed')
    },
  }
}
