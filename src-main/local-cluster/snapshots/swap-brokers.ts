import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk.ts'
import { tryReadJson, writeJsonFile } from '../../settings/json-file.ts'
import { DataDirectoryError, type Lock, takeLock } from '../data-directory.ts'
import { restoringFormat } from '../directory-format.ts'
import { brokerFoldersIn } from './linked-copy.ts'
import { brokersFolderOf, snapshotsFolderOf } from './saved-snapshots.ts'
import { removeLocalHistory } from '../local-history.ts'

/** The paths where a restore stages everything that needs disk space. */
export function restorePaths(dataDirectory: string) {
  const folder = join(snapshotsFolderOf(dataDirectory), 'restore.unfinished')
  return {
    folder,
    /** Holds the broker folders that are being restored. */
    incoming: join(folder, 'incoming'),
    /** Becomes the automatic snapshot of the brokers that are being replaced. */
    replaced: join(folder, 'replaced'),
    nextClusterFile: join(folder, 'cluster.json'),
  }
}

const intent = z.object({
  version: z.literal(restoringFormat),
  restoring: z.object({ replacedId: z.string().regex(/^[0-9a-f]+$/) }),
})

const intentIn = (dataDirectory: string) => intent.safeParse(tryReadJson(join(dataDirectory, 'cluster.json'))).data?.restoring

export const isHalfRestored = (dataDirectory: string): boolean => intentIn(dataDirectory) !== undefined

/**
 * The commit point of a restore. Before it, nothing has changed; after it, `finishRestore` needs no more disk space. Until the restore
 * has finished, `cluster.json` has a format that older releases reject.
 */
export function commitRestore(dataDirectory: string, next: object, replacedId: string): void {
  const { folder, replaced, nextClusterFile } = restorePaths(dataDirectory)
  mkdirSync(brokersFolderOf(replaced), { recursive: true })
  writeJsonFile(nextClusterFile, next)
  nodeDisk.syncDirectory(folder)
  writeJsonFile(join(dataDirectory, 'cluster.json'), { ...next, version: restoringFormat, restoring: { replacedId } })
}

/** Only renames files, and resumes wherever an earlier attempt stopped. Does nothing unless a restore was committed. */
export function finishRestore(dataDirectory: string): void {
  const committed = intentIn(dataDirectory)
  if (committed === undefined) return
  const { folder, incoming, replaced, nextClusterFile } = restorePaths(dataDirectory)
  if (existsSync(replaced)) {
    nodeDisk.syncDirectory(dataDirectory)
    for (const name of brokerFoldersIn(dataDirectory))
      renameSync(join(dataDirectory, name), join(brokersFolderOf(replaced), name))
    renameSync(replaced, join(snapshotsFolderOf(dataDirectory), committed.replacedId))
    nodeDisk.syncDirectory(folder)
  }
  for (const name of readdirSync(incoming)) renameSync(join(incoming, name), join(dataDirectory, name))
  nodeDisk.syncDirectory(dataDirectory)
  renameSync(nextClusterFile, join(dataDirectory, 'cluster.json'))
  nodeDisk.syncDirectory(dataDirectory)
  rmSync(folder, { recursive: true, force: true })
}

/** Call this before opening a data directory. Throws DataDirectoryError. */
export function finishEarlierRestore(
  dataDirectory: string,
  lock: (path: string) => Lock | undefined,
  onProblem: (problem: string) => void,
): void {
  if (!isHalfRestored(dataDirectory)) return
  const held = takeLock(dataDirectory, lock)
  try {
    removeLocalHistory(dataDirectory, onProblem)
    finishRestore(dataDirectory)
  } catch (error) {
    throw new DataDirectoryError(`an earlier restore in ${dataDirectory} could not be completed: ${(error as Error).message}`)
  } finally {
    held.release()
  }
}
