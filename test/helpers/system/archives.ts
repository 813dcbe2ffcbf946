// GNU tar, which Git for Windows brings along, takes a drive letter for a host name, so no command here has an absolute path.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'

export function unpackArchive(archive: string, folder: string): void {
  execFileSync('tar', ['-xzf', '-'], { cwd: folder, input: readFileSync(archive) })
}

export const readFromArchive = (archive: string, name: string): Buffer =>
  execFileSync('tar', ['-xzOf', basename(archive), name], { cwd: dirname(archive) })
