import { join } from 'node:path'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { brokerDirectory, membersOf } from '../../local-cluster/cluster-shape.ts'
import { findLogRoots, type LogRoot } from '../../log-files/log-roots.ts'
import { localConnection, openedConnection } from '../../connections/connections.ts'
import type { OpenTarget } from '../../connections/open-target.ts'
import { metadataLogName, newestLogOf, newestMetadataLogIn } from '../../log-files/metadata/find-metadata-log.ts'

/**
 * Finds the metadata log on this machine, either of the local brokers or in an opened directory. If there are several copies,
 * takes the newest.
 */
export function metadataDirectory(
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
  /** Set if only this one folder of the log directory was opened. */
  readonly only?: string | undefined
}

/** The log directories of a connection on this machine: those of the local brokers, or an opened one. Undefined if there are none. */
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
