// Gives a folder a disk of its own that a test can fill, without root, in every process and thread of the built app.
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { measureUsedBytes } from './small-disk-preload.mjs'
import { newDataFolder, removeDataFolder } from '../app/serve-process.ts'

export interface SmallDisk {
  /** Everything below it is on the disk, which has 100 GiB. */
  readonly folder: string
  /** For the app's process. With `NODE_OPTIONS`, the processes that it starts get the disk too. */
  readonly nodeArgs: readonly string[]
  /**
   * Another program takes all space but this much. From then on, what the app writes and deletes changes the free space, and a write that
   * does not fit fails with ENOSPC. A broker may take 100 ms to notice.
   */
  leave(freeBytes: number): void
  /** The other program deletes its files. */
  clear(): void
  usedBytes(): number
}

export function createSmallDisk(): SmallDisk {
  const root = newDataFolder()
  onTestFinished(() => removeDataFolder(root))
  const folder = join(root, 'disk')
  const capacityFile = join(root, 'capacity')
  const preload = new URL('small-disk-preload.mjs', import.meta.url)
  preload.search = new URLSearchParams({ folder, capacityFile }).toString()
  function setCapacity(bytes: number): void {
    writeFileSync(`${capacityFile}.next`, String(bytes))
    renameSync(`${capacityFile}.next`, capacityFile)
  }
  setCapacity(Infinity)
  return {
    folder,
    nodeArgs: [`--import=${preload.href}`],
    leave: freeBytes => setCapacity(measureUsedBytes(folder) + freeBytes),
    clear: () => setCapacity(Infinity),
    usedBytes: () => measureUsedBytes(folder),
  }
}
