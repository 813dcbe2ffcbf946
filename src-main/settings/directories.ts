// The location of the app's data directory, and the folders in it that imports use.
import { posix, win32, join } from 'node:path'
import { randomUUID } from 'node:crypto'
import { statSync } from 'node:fs'
import { readdir, writeFile } from 'node:fs/promises'
import { nodeDisk } from '../../broker-core/kafka/env/node/disk/disk.ts'
import { discardPath, retryWhileLocked } from '../base/files/file-operations.ts'

const toStagingRoot = (dataDirectory: string): string => join(dataDirectory, 'staging')

/**
 * Returns the path of a temporary folder for a slice: a selection of another cluster's records that is being imported into the local
 * one. The folder is named `PID-UUID`, and this process must remove it.
 */
export const newStagingFolder = (dataDirectory: string): string =>
  join(toStagingRoot(dataDirectory), `${process.pid}-${randomUUID()}`)

/** Removes the slices of processes that were killed. They may be large, and hold private data. Never rejects. */
export async function removeAbandonedStaging(dataDirectory: string): Promise<void> {
  const root = toStagingRoot(dataDirectory)
  for (const name of await readdir(root).catch(() => [])) {
    const ownerPid = /^([1-9]\d*)-[0-9a-f-]{36}$/.exec(name)?.[1]
    if (ownerPid !== undefined && hasExited(Number(ownerPid))) await discardPath(join(root, name), { recursive: true })
  }
}

const toJournalFolder = (dataDirectory: string): string => join(dataDirectory, 'imports')

/** Returns a path for the journal in which an import into the local cluster records its steps until it finishes. */
export const newImportJournalPath = (dataDirectory: string): string =>
  join(toJournalFolder(dataDirectory), `${randomUUID()}.jsonl`)

async function readJournalPaths(folder: string): Promise<string[]> {
  const names = await readdir(folder)
  return names.filter(name => /^[0-9a-f-]{36}\.jsonl$/.test(name)).map(name => join(folder, name))
}

/** Call this before any import can start, so that every journal belongs to an interrupted import. Never rejects. */
export const listImportJournals = (dataDirectory: string): Promise<string[]> =>
  readJournalPaths(toJournalFolder(dataDirectory)).catch(() => [])

/** If this empty file exists, the cluster may have been reset or restored since the journal was created. */
export const toReplacedMarkerPath = (journalPath: string): string => `${journalPath}.replaced`

/**
 * Keeps the recovery of unfinished imports from mistaking the next cluster's schemas and groups for their own. Call this after the
 * brokers have stopped, and before their files are replaced. Rejects unless every journal has its marker.
 */
export async function writeReplacedMarkers(dataDirectory: string): Promise<void> {
  const folder = toJournalFolder(dataDirectory)
  const hasFolder = statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true
  if (!hasFolder) return
  for (const journalPath of await readJournalPaths(folder)) {
    await retryWhileLocked(() => writeFile(toReplacedMarkerPath(journalPath), '', { mode: 0o600 }))
    nodeDisk.syncDirectory(folder)
  }
}

/**
 * Whether the process that created a folder has exited. A folder with our own id is from an earlier process, because we have not created
 * any yet. That happens in containers, where every start gets the same id.
 */
function hasExited(processId: number): boolean {
  try {
    // Signal 0 only tests whether the process exists, and throws ESRCH if it does not.
    return processId === process.pid || !process.kill(processId, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH'
  }
}

/** The platform's standard location for application data. Does not create it. */
export function defaultDataDirectory(system: {
  readonly platform: string
  readonly home: string
  readonly environment: Readonly<Record<string, string | undefined>>
}): string {
  const { platform, home, environment } = system
  if (platform === 'win32') return win32.join(environment['LOCALAPPDATA'] ?? win32.join(home, 'AppData', 'Local'), 'Brokerbench')
  if (platform === 'darwin') return posix.join(home, 'Library', 'Application Support', 'Brokerbench')
  const base = environment['XDG_DATA_HOME']
  // The XDG specification says to ignore relative paths.
  return posix.join(base?.startsWith('/') ? base : posix.join(home, '.local', 'share'), 'brokerbench')
}

/** The name prefix of temporary data directories. */
export const temporaryClusterPrefix = 'brokerbench-cluster-'

/** The file in which the built-in registry remembers every schema id. */
export const idLedgerPath = (dataDirectory: string): string => join(dataDirectory, 'schema-ids.jsonl')
