// Sets aside partition directories that two topics have shared (DISK-41 in docs/rules). On a case-insensitive file system, the partitions
// `orders-0` and `Orders-0` may both have written to one directory. Their batches then overlap, and recovery would truncate everything
// after the first overlap. So the directory is renamed to `…-stray` at startup, before the logs are loaded.

import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import { parsePartitionDirectoryName, partitionDirectoryName } from '../../../kafka/model/file-names.ts'
import type { TopicPartition } from '../../../kafka/model/ids.ts'
import type { LogContext } from '../log-context.ts'
import type { DirectoryFiles } from './directory-files.ts'
import type { DirectoryCheckpoints } from './offset-checkpoints.ts'

/** Call this only on a case-insensitive file system. Logs one warning for all directories that it has renamed. */
export function renameSharedDirectoriesToStray(context: LogContext, checkpoints: DirectoryCheckpoints, nodeId: number): void {
  const { files, env } = context
  const strayPaths: string[] = []
  for (const { topic, partition } of listSharedDirectories(files, checkpoints)) {
    const strayPath = context.newStrayPath({ topic, partition })
    files.renameDirectory(`${files.root}/${partitionDirectoryName(topic, partition)}`, strayPath)
    strayPaths.push(strayPath)
  }
  if (strayPaths.length === 0) return
  files.syncDirectory(files.root)
  env.logger.write('warn', 'log.set-aside', { broker: nodeId, directory: strayPaths[0], count: strayPaths.length })
}

/** A directory was shared if the checkpoints list its partition in several spellings, but only one of them has a directory. */
function listSharedDirectories(files: DirectoryFiles, checkpoints: DirectoryCheckpoints): TopicPartition[] {
  const collidingLowerCaseNames = checkpoints.findCaseCollisions()
  if (collidingLowerCaseNames.size === 0) return []
  const allDirectories = files.list(files.root).flatMap(name => parsePartitionDirectoryName(name) ?? [])
  // The checkpoints list both current logs, which have no suffix, and the copies of replicas that are moving here, which end in `-future`.
  const logDirectories = allDirectories.filter(({ suffix }) => suffix === undefined || suffix === '-future')
  const byLowerCaseName = groupedBy(logDirectories, ({ topic, partition }) =>
    partitionDirectoryName(topic, partition).toLowerCase(),
  )
  return [...collidingLowerCaseNames].flatMap(name => {
    const directories = byLowerCaseName.get(name) ?? []
    if (directories.length !== 1) return []
    // A `-future` directory has a unique name, so it is never shared.
    return directories.filter(({ suffix }) => suffix !== '-future')
  })
}
