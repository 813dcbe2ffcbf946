import { listItemsOf } from './config-value.ts'

/** KIP-1066: log directories of a broker that take no new replicas; a list of paths, or `*` for all of them. */
export const cordonedDirectoriesProperty = 'cordoned.log.dirs'

const every = '*'

/** The path of a broker's only directory may contain commas. */
const parsePaths = (value: string, directories: readonly string[]): string[] =>
  directories.includes(value) ? [value] : listItemsOf(value)

/** The `directories` that `value` names. */
export function cordonedAmong(value: string, directories: readonly string[]): string[] {
  const items = parsePaths(value, directories)
  return items.includes(every) ? [...directories] : directories.filter(path => items.includes(path))
}

/** The reason why a broker with these log directories cannot have this value, in Kafka's words. */
export function cordonProblem(value: string, directories: readonly string[]): string | undefined {
  const items = parsePaths(value, directories)
  if (items.includes(every))
    return items.length > 1 ? `When ${cordonedDirectoriesProperty} is set to *, it must not contain other values` : undefined
  const missing = items.filter(path => !directories.includes(path))
  if (missing.length === 0) return undefined
  return `All entries in ${cordonedDirectoriesProperty} must be present in log.dirs or log.dir. Missing entries : ${missing.join(', ')}`
}
