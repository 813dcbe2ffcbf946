import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type LogRoot, findLogRoots } from '../log-roots.ts'

export const metadataLogName = '__cluster_metadata-0'
/** The time of a directory that has no segments, or cannot be read. */
const neverWrittenMs = 0

/** Returns the most recently written KRaft metadata log in a folder that the user opened. It may hold the data of several brokers. */
export const findMetadataLog = (directory: string): string | undefined => newestMetadataLogIn(findLogRoots(directory))

export const newestMetadataLogIn = (roots: readonly LogRoot[]): string | undefined =>
  newestLogOf(roots.filter(includesMetadataLog).map(root => join(root.path, metadataLogName)))

/** A root is a broker's log directory. If the user opened the folder of a single partition, the others are left out. */
const includesMetadataLog = ({ only: openedPartition }: LogRoot): boolean =>
  openedPartition === undefined || openedPartition === metadataLogName

/** Returns the partition directory that was written last, or undefined if none has a segment. */
export function newestLogOf(directories: readonly string[]): string | undefined {
  const dated = directories.map(path => ({ path, writtenMs: readLastWriteMs(path) })).filter(it => it.writtenMs > neverWrittenMs)
  return dated.toSorted((a, b) => b.writtenMs - a.writtenMs)[0]?.path
}

function readLastWriteMs(directory: string): number {
  try {
    const segments = readdirSync(directory).filter(name => name.endsWith('.log'))
    return Math.max(neverWrittenMs, ...segments.map(name => statSync(join(directory, name)).mtimeMs))
  } catch {
    return neverWrittenMs
  }
}
