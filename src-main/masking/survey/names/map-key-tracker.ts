// In JSON without a schema, the name of a property may be data, such as `ada` in `{"visits": {"ada": 3}}`. Such a name is a *map key*.
// It gets no node of its own in the tree of fields, and is usually masked. This class has what is known about the map keys at one path,
// such as `value.visits`, across all records. All of it is limited in size, because a map may have a different key in every record.
import { detachString } from '../../detach-string.ts'

const countedMapKeysMax = 200
const examplesMax = 100
const exampleCharsMax = 200

export class MapKeyTracker {
  /** True if the objects had too many different names to give each one a node. */
  hasUntrackedNames = false
  /** Examples of the names that are masked, either because they look like data or because the user has not confirmed them. */
  readonly replacedNames = new Map<string, 'data' | 'unconfirmed'>()
  /** For the first map keys that were seen, the number of objects that had each. */
  readonly mapKeyCounts = new Map<string, number>()
  /** The map keys that stay unmasked because most objects have them, as with status codes. Their values still share one node. */
  readonly keptMapKeys = new Set<string>()

  /** Adds to the number of objects that had this map key. */
  countMapKey(name: string, objects: number): void {
    const count = this.mapKeyCounts.get(name)
    if (count !== undefined) this.mapKeyCounts.set(name, count + objects)
    else if (this.mapKeyCounts.size < countedMapKeysMax) this.mapKeyCounts.set(detachString(name), objects)
  }

  /** Adds an example of a masked name, if there is still room. */
  noteReplaced(name: string, reason: 'data' | 'unconfirmed'): void {
    if (this.replacedNames.size < examplesMax) this.replacedNames.set(detachString(name.slice(0, exampleCharsMax)), reason)
  }

  /** Adds the examples and counts of another path. */
  mergeMapKeys(source: MapKeyTracker): void {
    this.hasUntrackedNames ||= source.hasUntrackedNames
    for (const [name, reason] of source.replacedNames) this.noteReplaced(name, reason)
    for (const [name, count] of source.mapKeyCounts) this.countMapKey(name, count)
  }
}
