import type { Disk } from './disk.ts'

/**
 * Whether names in this directory ignore letter case, as they do by default on Windows and macOS. It depends on the volume, and on
 * Windows even on the directory, so an existing entry is looked up in another spelling. False for an empty directory.
 */
export function ignoresCase(directory: string, disk: Pick<Disk, 'list' | 'exists'>): boolean {
  const names = disk.list(directory)
  const probe = names.find(name => /^[ -~]*$/.test(name) && name !== name.toUpperCase())?.toUpperCase()
  return probe !== undefined && !names.includes(probe) && disk.exists(`${directory}/${probe}`)
}
