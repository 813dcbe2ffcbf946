import { listItemsOf } from './config-value.ts'

/** KIP-1066: log directories of a broker that take no new replicas; a list of paths, or `*` for all of them. */
export const cordonedDirectoriesProperty = 'cordoned.log.dirs'

const wildcard = '*'

/** Splits the value at commas, unless it is exactly one of the directories: a broker's only directory may have commas in its path. */
const parsePaths = (value: string, directories: readonly string[]): string[] =>
  directories.includes(value) ? [value] : listItemsOf(value)

/** Returns those of a broker's log directories that this value of `cordoned.log.dirs` cordons. */
export function cordonedAmong(value: string, directories: readonly string[]): string[] {
  const items = parsePaths(value, directories)
  return items.includes(wildcard) ? [...directories] : directories.filter(path => items.includes(path))
}

/** Returns Kafka's error message if the value is invalid for a broker with these log directories. */
export function cordonProblem(value: string, directories: readonly string[]): string | undefined {
  const items = parsePaths(value, directories)
  if (items.includes(wildcard))
    return items.length > 1 ? `When ${cordonedDirectoriesProperty} is set to *, it must not contain other values` : undefined
  const missing = items.filter(path => !directories.includes(path))
  if (missing.length === 0) return undefined
  return `All entries in ${cordonedDirectoriesProperty} must be present in log.dirs or log.dir. Missing entries : ${missing.join(', ')}`
}
