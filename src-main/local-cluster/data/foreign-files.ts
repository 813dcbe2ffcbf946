// The user can choose any directory as Brokerbench's data directory. This module detects files in it that have one of our names but
// belong to another program, so that they are not destroyed.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSecured } from '../security/cluster-security.ts'

/** Our JSON files that have a `version` field. A file with such a name but no version would be taken for damaged, and renamed to `.bad`. */
const versionedFiles: ReadonlySet<string> = new Set(
  'cluster settings newer-settings secrets tabs decoders cluster-ids topic-notes kafka-connect aws-glue drafts'
    .split(' ')
    .map(name => `${name}.json`),
)

/** Returns the name of an entry that someone else wrote, and that Brokerbench would replace, rename or delete in this directory. */
export function findForeignEntry(dataDirectory: string): string | undefined {
  // Our lock file stays after a cluster has stopped. If it is there, the directory is ours, and an odd file is merely damaged.
  const hasOurLockFile = /^process \d+ thread \d+$/m.test(readText(join(dataDirectory, '.lock')))
  if (hasOurLockFile) return undefined
  return listNames(dataDirectory).find(name => isForeign(dataDirectory, name))
}

function isForeign(dataDirectory: string, name: string): boolean {
  const path = join(dataDirectory, name)
  if (/^broker-\d+$/.test(name)) return listNames(path).length > 0 && !existsSync(join(path, 'meta.properties'))
  if (name === 'security') return listNames(path).length > 0 && !isSecured(dataDirectory)
  if (name === '.lock') return readText(path) !== ''
  // Our `running.json` always has a field named `proof`.
  if (name === 'running.json') return !isEmptyOrMatches(path, /"proof":/)
  // Look for a whole number in `version`. Parsing would not tell a truncated file of ours from another program's JSON with comments.
  return versionedFiles.has(name) && !isEmptyOrMatches(path, /"version": ?\d+\s*(?:[,}]|$)/)
}

function isEmptyOrMatches(path: string, pattern: RegExp): boolean {
  const text = readText(path)
  return text === '' || pattern.test(text)
}

/** A missing or unreadable file counts as empty. The error is reported later, when the file is used. */
function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** A missing or unreadable directory counts as empty. The error is reported later, when the directory is used. */
function listNames(path: string): string[] {
  try {
    return readdirSync(path)
  } catch {
    return []
  }
}
