// Finds the Kafka files on this machine that belong to a connection. Two connections have any: that of the app's own local cluster, and
// the "opened" one, which shows a directory that the user has opened (`open`). A log root is one log directory found in it.
import { join } from 'node:path'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { brokerDirectory, membersOf } from '../../local-cluster/cluster-shape.ts'
import { findLogRoots, type LogRoot } from '../../log-files/log-roots.ts'
import { localConnection, openedConnection } from '../../connections/connections.ts'
import type { OpenTarget } from '../../connections/open-target.ts'
import { metadataLogName, newestLogOf, newestMetadataLogIn } from '../../log-files/metadata/find-metadata-log.ts'

/**
 * Returns a function that finds the directory of a connection's KRaft metadata log. If several brokers have a copy, it takes the
 * newest one.
 */
export function createMetadataLogFinder(
  cluster: ClusterHost | undefined,
  open: OpenTarget | undefined,
): (connection: string) => string | undefined {
  let roots: readonly LogRoot[] | undefined
  return connection => {
    if (connection === localConnection && cluster !== undefined) {
      const { shape } = cluster
      return newestLogOf(
        membersOf(shape).map(({ brokerId }) => join(brokerDirectory(shape.dataDirectory, brokerId), metadataLogName)),
      )
    }
    if (connection !== openedConnection || open?.kind !== 'directory') return undefined
    return newestMetadataLogIn((roots ??= findLogRoots(open.path)))
  }
}

export interface KnownDirectory {
  readonly path: string
  /** Whether a local broker is writing to it. */
  readonly isLive: boolean
  /** If the user has opened a single folder of the log directory, such as `orders-0`, this is its name. */
  readonly only?: string | undefined
}

/** Returns a function that lists the log directories of a connection, or returns undefined if it has none on this machine. */
export function knownDirectories(
  cluster: ClusterHost | undefined,
  open: OpenTarget | undefined,
): (connection: string) => readonly KnownDirectory[] | undefined {
  /** Resolved only once, so that a directory that disappears is shown as unreadable instead of being left out. */
  let roots: readonly LogRoot[] | undefined
  return connection => {
    if (connection === localConnection && cluster !== undefined) {
      const { shape } = cluster
      return membersOf(shape).map(({ brokerId }) => ({ path: brokerDirectory(shape.dataDirectory, brokerId), isLive: true }))
    }
    if (connection !== openedConnection || open?.kind !== 'directory') return undefined
    roots ??= findLogRoots(open.path)
    return roots.map(({ path, only }) => ({ path, only, isLive: false }))
  }
}
