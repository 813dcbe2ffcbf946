import { dirname } from 'node:path'
import { ignoresCase } from '../../../broker-core/kafka/env/ignores-case.ts'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk/disk.ts'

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
    if (first !== name) return ignoresCase(findFolderWithEntries(folder), nodeDisk) ? [first, name] : undefined
    spellings.set(name.toLowerCase(), name)
  }
  return undefined
}

/** Only the entries of a folder show whether it ignores case. */
function findFolderWithEntries(folder: string): string {
  const isUsable = dirname(folder) === folder || (nodeDisk.isDirectory(folder) && nodeDisk.list(folder).length > 0)
  return isUsable ? folder : findFolderWithEntries(dirname(folder))
}

export const describeCaseConflict = (kind: string, [first, second]: readonly [string, string]): string =>
  `the ${kind} “${first}” and “${second}” differ only in case, which this file system ignores`
