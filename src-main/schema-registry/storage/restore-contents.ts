// Resets the schema registry to previously saved contents. The contents are entries, such as schema versions and settings. Each entry
// is stored as a Kafka record, so entries are compared by the key and the value of their records.
import { recordOf, type RegistryChange } from './records.ts'
import type { RegistryEntry } from './registry-state.ts'

/**
 * Returns the changes that lead from the `current` contents back to the `saved` ones. Versions that were added since are only soft-deleted,
 * because a running application may have cached their ids, and its records must stay readable.
 */
export function restoreContents(current: readonly RegistryEntry[], saved: readonly RegistryEntry[]): RegistryChange[] {
  const savedKeys = new Set(saved.map(entry => recordOf(entry).key))
  const currentValues = new Map(current.map(recordOf).map(({ key, value }) => [key, value]))
  const added = current.filter(entry => !savedKeys.has(recordOf(entry).key))
  const changedOrRemoved = saved.filter(entry => {
    const { key, value } = recordOf(entry)
    return currentValues.get(key) !== value
  })
  return [...added.map(toDeletion), ...changedOrRemoved]
}

function toDeletion(entry: RegistryEntry): RegistryChange {
  switch (entry.kind) {
    case 'version':
      return { ...entry, version: { ...entry.version, isDeleted: true } }
    case 'settings':
      return { ...entry, settings: null }
    case 'mode':
      return { ...entry, mode: null }
    case 'association':
      return { ...entry, association: null }
  }
}
