import { closeSync, openSync, readSync, statSync } from 'node:fs'

const zipMagic = 'PK\u0003\u0004'
const gzipMagic = '\u001f\u008b'

/**
 * Whether a file is a bundle: an archive with records that Brokerbench has exported. Issue trackers rename attachments, so any zip or gzip
 * file counts, whatever its extension. A path that cannot be read is judged by its name.
 */
export function isBundle(path: string): boolean {
  try {
    if (!statSync(path).isFile()) return false
    if (/\.(bundle|tar)$/.test(path)) return true
    const firstBytes = readFirstBytes(path)
    return firstBytes === zipMagic || firstBytes.startsWith(gzipMagic)
  } catch {
    return path.endsWith('.bundle')
  }
}

function readFirstBytes(path: string): string {
  const file = openSync(path, 'r')
  try {
    const bytes = Buffer.alloc(4)
    readSync(file, bytes)
    return bytes.toString('latin1')
  } finally {
    closeSync(file)
  }
}
