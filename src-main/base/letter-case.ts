import { existsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { discardPathSync, temporaryPathFor } from './file-operations.ts'

/**
 * Finds one of `names` that differs only in case from an earlier one or from one of `existing`, and returns both, the earlier one first.
 * Always undefined if the file system of `folder` is case-sensitive.
 */
export function findCaseConflict(
  folder: string,
  names: readonly string[],
  existing: readonly string[] = [],
): [first: string, second: string] | undefined {
  const spellings = new Map(existing.map(name => [name.toLowerCase(), name]))
  for (const name of names) {
    const first = spellings.get(name.toLowerCase()) ?? name
    if (first !== name) return ignoresCase(folder) ? [first, name] : undefined
    spellings.set(name.toLowerCase(), name)
  }
  return undefined
}

/** Tries it out, because any system can have volumes of both kinds. False for a folder that cannot be written. */
function ignoresCase(folder: string): boolean {
  if (!existsSync(folder) && dirname(folder) !== folder) return ignoresCase(dirname(folder))
  const name = temporaryPathFor('case-probe')
  try {
    writeFileSync(join(folder, name), '')
    return existsSync(join(folder, name.toUpperCase()))
  } catch {
    return false
  } finally {
    discardPathSync(join(folder, name))
  }
}

export const describeCaseConflict = (kind: string, [first, second]: readonly [string, string]): string =>
  `the ${kind} “${first}” and “${second}” differ only in case, which this file system ignores`
