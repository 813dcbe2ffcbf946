import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { isObject } from '../contract/is-object.ts'
import { tryReadJson } from '../settings/json-file.ts'
import { isSecured } from './security/cluster-security.ts'

/**
 * Returns the name of an entry that someone else wrote, and that a new cluster in this directory would replace, rename or delete.
 * Entries with other names are never touched, so they may stay.
 */
export function findForeignEntry(dataDirectory: string): string | undefined {
  const names = listNames(dataDirectory)
  // Every cluster leaves its lock file, so from then on an unexpected file is one of ours that was damaged.
  return names.includes('.lock') ? undefined : names.find(name => isForeign(dataDirectory, name))
}

function isForeign(dataDirectory: string, name: string): boolean {
  const path = join(dataDirectory, name)
  if (/^broker-\d+$/.test(name)) return listNames(path).length > 0 && !existsSync(join(path, 'meta.properties'))
  if (name === 'security') return listNames(path).length > 0 && !isSecured(dataDirectory)
  if (name !== 'cluster.json' && name !== 'settings.json') return false
  const content = tryReadJson(path)
  return content !== undefined && !(isObject(content) && typeof content['version'] === 'number')
}

/** A directory that cannot be read is reported when it is used. */
function listNames(path: string): string[] {
  try {
    return readdirSync(path)
  } catch {
    return []
  }
}
