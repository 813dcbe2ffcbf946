// Formats the data directory of a new local cluster, and wipes it for a reset. The cluster's initial brokers are its KRaft *voters*, and
// its *shape* is its configuration. `directory.file` is the content of `cluster.json`, and `directory.remember` updates it. The flags
// `isFormatted` and `isResetting` in that file let the next start repeat a step that was interrupted.
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { formatDirectories, parseInitialControllers } from '../../../broker-core/broker/cluster/format-directories.ts'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { causesOf } from '../../base/failures.ts'
import { isOutOfSpace } from '../../base/files/file-errors.ts'
import { removePath } from '../../base/files/file-operations.ts'
import { writeReplacedMarkers } from '../../settings/directories.ts'
import { brokerDirectory, type ClusterShape, nodeProperties } from '../cluster-shape.ts'
import { type DataDirectory, newIdentity } from './data-directory.ts'

const ignoreWarning = (): undefined => undefined

/** Does what `kafka-storage format --initial-controllers` does on each voter. */
export function formatVoters(shape: ClusterShape, directory: DataDirectory): void {
  const { clusterId, controllerPorts, dataDirectory, host, voterDirectoryIds = [] } = shape
  const controllerList = voterDirectoryIds.map((id, index) => `${index + 1}@${host}:${controllerPorts[index]}:${id}`).join(',')
  const initialControllers = parseInitialControllers(controllerList, 'CONTROLLER')
  for (const { id } of initialControllers) {
    // Skips a voter that was formatted before an interruption. If it belongs to another cluster, its broker will report that.
    if (existsSync(`${brokerDirectory(dataDirectory, id)}/meta.properties`)) continue
    const config = brokerConfig(nodeProperties(shape, id), ignoreWarning)
    formatDirectories(config, { clusterId, initialControllers }, nodeEnv({ logger: { write: () => undefined } }))
  }
  directory.remember({ isFormatted: true })
}

/** Empties the data directory and formats it for the same voters at the same ports. Returns the shape of the new cluster. */
export async function resetAndFormatCluster(shape: ClusterShape, directory: DataDirectory): Promise<ClusterShape> {
  await wipeDataDirectory(directory)
  const { clusterId, voterDirectoryIds, added } = directory.file
  const newShape = { ...shape, clusterId, voterDirectoryIds, added }
  formatVoters(newShape, directory)
  return newShape
}

/** Removes the files of every broker, and gives the cluster a new identity. No broker may be running. */
export async function wipeDataDirectory(directory: DataDirectory): Promise<void> {
  try {
    await markAsResetting(directory)
  } catch (error) {
    if (!causesOf(error).some(isOutOfSpace)) throw error
    // Only the brokers' own files can make room for the marks.
    await removeBrokerFolders(directory.path)
    await markAsResetting(directory)
  }
  await removeBrokerFolders(directory.path)
  directory.remember({ ...newIdentity(directory.file.brokers), isResetting: false })
}

async function markAsResetting(directory: DataDirectory): Promise<void> {
  directory.remember({ isResetting: true })
  await writeReplacedMarkers(directory.path)
}

async function removeBrokerFolders(dataDirectory: string): Promise<void> {
  const names = (await readdir(dataDirectory)).filter(name => /^broker-\d+$/.test(name))
  for (const name of names) await removePath(join(dataDirectory, name), { recursive: true })
}
