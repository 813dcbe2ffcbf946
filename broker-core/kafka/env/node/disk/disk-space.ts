// A volume counts its blocks in units of `frsize`. On Linux, `bsize` is only the preferred transfer size, which is 256 times as large
// on Docker's bind mounts on a Mac. Only recent versions of Node report `frsize`.
import childProcess from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import type { DiskSpace } from '../../disk.ts'

/** A `bsize` up to this is an ordinary block size. A larger one may be real, as on ZFS, or a transfer size. */
const ordinaryBlockBytesMax = 4_096
const statTimeoutMs = 2_000

/** Space is measured before writes, so `stat` runs only once for each volume, even if it fails. */
const blockBytesByVolume = new Map<string, number | undefined>()

/** Throws if the size of the volume's blocks is unknown. */
export function readVolumeSpace(path: string): DiskSpace {
  const stats: fs.StatsFs & { readonly frsize?: number } = fs.statfsSync(path)
  const blockBytes = stats.frsize || findBlockBytes(path, stats)
  if (blockBytes === undefined) throw new Error('the block size of the volume is unknown')
  return { totalBytes: blockBytes * stats.blocks, freeBytes: blockBytes * stats.bavail }
}

function findBlockBytes(path: string, { type, bsize }: fs.StatsFs): number | undefined {
  if (bsize <= ordinaryBlockBytesMax || os.platform() !== 'linux') return bsize
  const volume = `${fs.statSync(path).dev}:${type}:${bsize}`
  if (!blockBytesByVolume.has(volume)) blockBytesByVolume.set(volume, queryBlockBytes(path))
  return blockBytesByVolume.get(volume)
}

/** The `stat` of both GNU and BusyBox prints `frsize` for `%S`. */
function queryBlockBytes(path: string): number | undefined {
  const options = { encoding: 'utf8', timeout: statTimeoutMs } as const
  const { status, stdout } = childProcess.spawnSync('stat', ['-f', '-c', '%S', '--', path], options)
  return status === 0 && Number(stdout) > 0 ? Number(stdout) : undefined
}
