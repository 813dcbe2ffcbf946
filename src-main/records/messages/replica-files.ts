// Locates a replica's log files on this machine, so that the app can show where a record is stored.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { partitionDirectoryName } from '../../../broker-core/kafka/model/file-names.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { brokerDirectory } from '../../local-cluster/cluster-shape.ts'
import { openDirectoryFiles } from '../../log-files/opened-directory.ts'
import { partitionFiles, type PartitionFiles } from '../../log-files/partition-files.ts'
import { localConnection, openedConnection } from '../../connections/connections.ts'
import type { ReplicaFiles } from './record-location.ts'
import type { OpenTarget } from '../../connections/open-target.ts'

/**
 * Returns the file lookup for each connection. Only two connections are certain to have their files here: the local cluster, and a log
 * directory that was opened with `brokerbench open`.
 */
export function replicaFiles(
  cluster: ClusterHost | undefined,
  openTarget: OpenTarget | undefined,
): (connection: string) => ReplicaFiles | undefined {
  const openedFiles = openTarget?.kind === 'directory' ? directoryReplicas(openTarget.path) : undefined
  const localFiles = cluster === undefined ? undefined : localReplicas(cluster.shape.dataDirectory)
  return connection => {
    if (connection === openedConnection) return openedFiles
    return connection === localConnection ? localFiles : undefined
  }
}

/** Looks up partitions in one log directory, whichever broker is requested. Throws LogDirectoryError if it cannot be opened. */
export function directoryReplicas(path: string): ReplicaFiles {
  const directory = openDirectoryFiles(path)
  return (_brokerId, topic, partition) => directory.partition(topic, partition)
}

/** `dataDirectory` is the local cluster's data directory. */
export const localReplicas =
  (dataDirectory: string): ReplicaFiles =>
  (brokerId, topic, partition) =>
    findPartitionFiles(join(brokerDirectory(dataDirectory, brokerId), partitionDirectoryName(topic, partition)))

const unknownLogStartOffset = () => undefined

const findPartitionFiles = (directory: string): PartitionFiles | undefined =>
  existsSync(directory) ? partitionFiles(directory, unknownLogStartOffset) : undefined
