import type { Disk, ReadableDisk } from './disk.ts'

export function readWhole(path: string, disk: ReadableDisk): Uint8Array {
  const file = disk.open(path, 'read')
  try {
    const bytes = new Uint8Array(file.size())
    return bytes.subarray(0, file.readAt(bytes, 0))
  } finally {
    file.close()
  }
}

/** After a crash the file has either the old or the new content. Creates the directory when it is missing. */
export function replaceWhole(directory: string, name: string, content: readonly Uint8Array[], disk: Disk): void {
  const path = `${directory}/${name}`
  disk.makeDirectory(directory)
  const file = disk.open(`${path}.tmp`, 'create')
  file.resize(0)
  file.writeAt(content, 0)
  file.sync()
  file.close()
  disk.rename(`${path}.tmp`, path)
  disk.syncDirectory(directory)
}
