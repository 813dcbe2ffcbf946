// A CLI command finds the running app through the file `running.json` in a data directory. A copy of the directory has that file too, and
// would lead to the same app. So the command sends the identity of its directory, and the app checks that this directory is its own.
import { realpathSync, statSync } from 'node:fs'

/** Tells a directory from its copies, whichever path leads to it. */
export interface DirectoryIdentity {
  readonly realPath: string
  /** Device and inode, which also match through a bind mount. Missing on file systems that have no inodes. */
  readonly fileId?: string
}

/** Returns undefined if the directory cannot be read. */
export function readDirectoryIdentity(path: string): DirectoryIdentity | undefined {
  try {
    const { dev, ino } = statSync(path, { bigint: true })
    return { realPath: realpathSync(path), ...(ino === 0n ? {} : { fileId: `${dev}:${ino}` }) }
  } catch {
    return undefined
  }
}

/**
 * Whether the directory at `path` has this real path or this file id. One of them is enough, because Node versions disagree about device
 * numbers on Windows.
 */
export function isSameDirectory(path: string, { fileId, realPath }: Partial<Record<keyof DirectoryIdentity, unknown>>): boolean {
  const actualIdentity = readDirectoryIdentity(path)
  if (actualIdentity === undefined) return false
  const hasSameFileId = actualIdentity.fileId !== undefined && actualIdentity.fileId === fileId
  return hasSameFileId || actualIdentity.realPath === realPath
}
