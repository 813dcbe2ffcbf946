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
  const namesByLowerCase = new Map(existing.map(name => [name.toLowerCase(), name]))
  for (const name of names) {
    const first = namesByLowerCase.get(name.toLowerCase()) ?? name
    if (first !== name) return ignoresCase(findFolderWithEntries(folder), nodeDisk) ? [first, name] : undefined
    namesByLowerCase.set(name.toLowerCase(), name)
  }
  return undefined
}

/** `ignoresCase` needs an existing entry to test with. Returns the folder or its nearest ancestor that has one, or else the root. */
function findFolderWithEntries(folder: string): string {
  const isRoot = dirname(folder) === folder
  const isUsable = isRoot || (nodeDisk.isDirectory(folder) && nodeDisk.list(folder).length > 0)
  return isUsable ? folder : findFolderWithEntries(dirname(folder))
}

/** `kind` is a plural noun, such as `topics`. */
export const describeCaseConflict = (kind: string, [first, second]: readonly [string, string]): string =>
  `the ${kind} “${first}” and “${second}” differ only in case, which this file system ignores`
