import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectFolder } from '../project/source-files.ts'

export const checksumsFile = join(projectFolder, 'test', 'fixtures', 'frozen.sha256')

export const readChecksums = (): string[] => readFileSync(checksumsFile, 'utf8').trim().split('\n')

/** Returns the line that `shasum` prints. The bytes are the same on Windows, because `.gitattributes` checks text out with LF. */
export function formatChecksum(path: string): string {
  const bytes = readFileSync(join(projectFolder, path))
  return `${createHash('sha256').update(bytes).digest('hex')}  ${path}`
}
