import { existsSync, mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { refused } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { discardPath, renamePath } from '../../base/files/file-operations.ts'
import { tryReadJson, writeJsonFileAsync } from '../../settings/json-file.ts'
import { DataDirectoryError, type DataDirectoryLock, takeLock } from '../data/data-directory.ts'
import { restoringFormat } from '../data/directory-format.ts'
import { brokerFoldersIn } from './linked-copy.ts'
import { brokersFolderOf, newSnapshotId, snapshotsFolderOf } from './saved-snapshots.ts'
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
 * Replaces the brokers' folders with the staged ones, and `current` with `next` in `cluster.json`. If a step fails, for example because a
 * file is locked, the earlier steps are undone. Calls `onReplaced` once the previous cluster cannot be started any more: after the last
 * step, or if undoing has failed too.
 *
 * Meanwhile, `cluster.json` records the intent, in a format that older releases reject. After a crash, the next start completes the
 * restore, which needs no more disk space. Undoing passes through the same states in reverse, so this holds for it too.
 */
export async function swapBrokers(dataDirectory: string, current: object, next: object, onReplaced: () => void): Promise<void> {
  const { folder, replaced, nextClusterFile } = restorePaths(dataDirectory)
  const replacedId = newSnapshotId()
  mkdirSync(brokersFolderOf(replaced), { recursive: true })
  await writeJsonFileAsync(nextClusterFile, next)
  nodeDisk.syncDirectory(folder)
  await writeJsonFileAsync(join(dataDirectory, 'cluster.json'), { ...next, version: restoringFormat, restoring: { replacedId } })
  const moves: Move[] = []
  try {
    await moveIntoPlace(dataDirectory, replacedId, moves)
  } catch (error) {
    await undoMoves(dataDirectory, moves, current).catch((undoError: unknown) => {
      onReplaced()
      throw refused(`the restore is unfinished: ${messageOf(undoError)}`, 'Restart Brokerbench, which completes the restore.')
    })
    throw error
  }
  onReplaced()
  await cleanUp(dataDirectory)
}

type Move = readonly [from: string, to: string]

/** Only renames files, and resumes wherever an earlier attempt stopped. Adds each completed rename to `moves`. */
async function moveIntoPlace(dataDirectory: string, replacedId: string, moves: Move[] = []): Promise<void> {
  const { folder, incoming, replaced, nextClusterFile } = restorePaths(dataDirectory)
  const move = async (from: string, to: string) => {
    await renamePath(from, to)
    moves.push([from, to])
  }
  if (existsSync(replaced)) {
    nodeDisk.syncDirectory(dataDirectory)
    for (const name of brokerFoldersIn(dataDirectory))
      await move(join(dataDirectory, name), join(brokersFolderOf(replaced), name))
    await move(replaced, join(snapshotsFolderOf(dataDirectory), replacedId))
    nodeDisk.syncDirectory(folder)
  }
  for (const name of brokerFoldersIn(incoming)) await move(join(incoming, name), join(dataDirectory, name))
  nodeDisk.syncDirectory(dataDirectory)
  await renamePath(nextClusterFile, join(dataDirectory, 'cluster.json'))
}

async function undoMoves(dataDirectory: string, moves: readonly Move[], clusterFile: object): Promise<void> {
  for (const [from, to] of moves.toReversed()) {
    await renamePath(to, from)
    nodeDisk.syncDirectory(dirname(from))
  }
  await writeJsonFileAsync(join(dataDirectory, 'cluster.json'), clusterFile)
  nodeDisk.syncDirectory(dataDirectory)
}

async function cleanUp(dataDirectory: string): Promise<void> {
  nodeDisk.syncDirectory(dataDirectory)
  await discardPath(restorePaths(dataDirectory).folder, { recursive: true })
}

/** Call this before opening a data directory. Throws DataDirectoryError. */
export async function finishEarlierRestore(
  dataDirectory: string,
  lock: (path: string) => DataDirectoryLock | undefined,
  onProblem: (problem: string) => void,
): Promise<void> {
  if (!isHalfRestored(dataDirectory)) return
  const held = takeLock(dataDirectory, lock)
  try {
    // Another process may have completed it before we got the lock.
    const committed = intentIn(dataDirectory)
    if (committed === undefined) return
    removeLocalHistory(dataDirectory, onProblem)
    await moveIntoPlace(dataDirectory, committed.replacedId)
    await cleanUp(dataDirectory)
  } catch (error) {
    throw new DataDirectoryError(`an earlier restore in ${dataDirectory} could not be completed: ${(error as Error).message}`)
  } finally {
    held.release()
  }
}
