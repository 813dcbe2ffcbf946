import { readdir, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import type { DataDirectorySize } from '../../contract/views/local-cluster.ts'

/** The partitions of snapshots are the deepest directories. Deeper ones are not ours. */
const depthMax = 5

/** The disk space that each broker of the local cluster uses. Ignores files that are deleted in the meantime. */
export async function measureDataDirectory(path: string, signal: AbortSignal): Promise<DataDirectorySize> {
  const entries = await readdir(path, { withFileTypes: true }).catch(() => [])
  const brokers: { brokerId: number; bytes: number }[] = []
  let otherBytes = 0
  const walk = { signal, counted: new Set<bigint>() }
  // Brokers sort first, so files that they share with snapshots count towards the brokers.
  for (const entry of entries.sort((a, b) => a.name.localeCompare(b.name))) {
    signal.throwIfAborted()
    const bytes = await sizeOf(join(path, entry.name), depthMax, walk)
    const brokerId = /^broker-(\d+)$/.exec(entry.name)?.[1]
    if (brokerId === undefined) otherBytes += bytes
    else brokers.push({ brokerId: Number(brokerId), bytes })
  }
  brokers.sort((a, b) => a.brokerId - b.brokerId)
  const volume = await statfs(path).catch(() => undefined)
  return { brokers, otherBytes, freeBytes: volume === undefined ? null : volume.bavail * volume.bsize }
}

const blockBytes = 512

/**
 * The space that a file really takes on the disk. Index files are created at full length but are almost empty. Windows does not
 * report blocks.
 */
export const diskBytesOf = ({ blocks, size }: { readonly blocks: number; readonly size: number }): number =>
  process.platform === 'win32' ? size : Math.min(size, blocks * blockBytes)

interface Walk {
  readonly signal: AbortSignal
  /** The inodes of hard-linked files that have already been counted. */
  readonly counted: Set<bigint>
}

async function sizeOf(path: string, depth: number, walk: Walk): Promise<number> {
  walk.signal.throwIfAborted()
  const found = await stat(path, { bigint: true }).catch(() => undefined)
  if (found === undefined || walk.counted.has(found.ino)) return 0
  if (found.isFile() && found.nlink > 1) walk.counted.add(found.ino)
  if (!found.isDirectory()) return diskBytesOf({ blocks: Number(found.blocks), size: Number(found.size) })
  if (depth === 0) return 0
  const names = await readdir(path).catch(() => [])
  let bytes = 0
  for (const name of names) bytes += await sizeOf(join(path, name), depth - 1, walk)
  return bytes
}
