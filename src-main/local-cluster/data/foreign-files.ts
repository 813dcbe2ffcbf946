import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSecured } from '../security/cluster-security.ts'

/** The files in a data directory that have a format number. One that has none would be renamed to `.bad`. */
const versionedFiles: ReadonlySet<string> = new Set(
  'cluster settings newer-settings secrets tabs decoders cluster-ids topic-notes kafka-connect aws-glue drafts'
    .split(' ')
    .map(name => `${name}.json`),
)

/** Returns the name of an entry that someone else wrote, and that Brokerbench would replace, rename or delete in this directory. */
export function findForeignEntry(dataDirectory: string): string | undefined {
  // Every cluster leaves its lock file, so from then on an unexpected file is one of ours that was damaged.
  if (/^process \d+ thread \d+$/m.test(readText(join(dataDirectory, '.lock')))) return undefined
  return listNames(dataDirectory).find(name => isForeign(dataDirectory, name))
}

function isForeign(dataDirectory: string, name: string): boolean {
  const path = join(dataDirectory, name)
  if (/^broker-\d+$/.test(name)) return listNames(path).length > 0 && !existsSync(join(path, 'meta.properties'))
  if (name === 'security') return listNames(path).length > 0 && !isSecured(dataDirectory)
  if (name === '.lock') return readText(path) !== ''
  if (name === 'running.json') return !isEmptyOrMatches(path, /"proof":/)
  // A pattern also recognises a file of ours that was cut off. Other programs' settings may have comments, so they need not parse either.
  return versionedFiles.has(name) && !isEmptyOrMatches(path, /"version": ?\d+\s*(?:[,}]|$)/)
}

function isEmptyOrMatches(path: string, pattern: RegExp): boolean {
  const text = readText(path)
  return text === '' || pattern.test(text)
}

/** A file that cannot be read is reported when it is used. */
function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** A directory that cannot be read is reported when it is used. */
function listNames(path: string): string[] {
  try {
    return readdirSync(path)
  } catch {
    return []
  }
}
