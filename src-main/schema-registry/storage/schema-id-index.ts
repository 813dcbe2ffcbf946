// Finds the schemas of one context of the schema registry by id or by GUID. A context is a namespace with its own schema ids, and a GUID is
// a hash of a schema's content. A schema has one id, however many subjects use it: if `orders-value` and `archive-value` both register
// the same schema, the index has one id with two versions.
import { computeGuid, computeLegacyGuid } from '../guid.ts'
import type { StoredVersion } from './records.ts'

export class SchemaIdIndex {
  /** An id is removed with its last version, so no list is empty. */
  readonly #versionsById = new Map<number, readonly StoredVersion[]>()
  readonly #idsByGuid = new Map<string, number>()
  #highestId = 0

  /** The highest id that was ever used. It does not decrease when versions are removed. */
  get highestId(): number {
    return this.#highestId
  }

  raiseHighestId(id: number): void {
    this.#highestId = Math.max(this.#highestId, id)
  }

  /** Returns the version as the index stores it. This may be a copy, because all versions with one schema share its text in memory. */
  add(version: StoredVersion): StoredVersion {
    const { id } = version
    const guid = computeGuid(version.content)
    const versionsWithId = this.withId(id)
    const isKnownSchema = this.#idsByGuid.get(guid) === id
    const sharedContent = isKnownSchema ? versionsWithId[0]?.content : undefined
    const storedVersion = sharedContent === undefined ? version : { ...version, content: sharedContent }
    this.#versionsById.set(id, [...versionsWithId, storedVersion])
    this.raiseHighestId(id)
    if (!this.#idsByGuid.has(guid)) this.#idsByGuid.set(guid, id)
    return storedVersion
  }

  /** `storedVersion` must be the object that `add` returned. */
  remove(storedVersion: StoredVersion): void {
    const { id, content } = storedVersion
    const remainingVersions = this.withId(id).filter(it => it !== storedVersion)
    if (remainingVersions.length > 0) {
      this.#versionsById.set(id, remainingVersions)
      return
    }
    this.#versionsById.delete(id)
    const guid = computeGuid(content)
    if (this.#idsByGuid.get(guid) === id) this.#idsByGuid.delete(guid)
  }

  withId(id: number): readonly StoredVersion[] {
    return this.#versionsById.get(id) ?? []
  }

  findId(guid: string): number | undefined {
    return this.#idsByGuid.get(guid)
  }

  withGuid(guid: string): readonly StoredVersion[] {
    const id = this.findId(guid)
    return id === undefined ? [] : this.withId(id)
  }

  /** Older releases of this app computed GUIDs differently. Such lookups are rare, so they search all schemas. */
  withLegacyGuid(guid: string): readonly StoredVersion[] {
    for (const versions of this.#versionsById.values()) {
      const [first] = versions
      if (first !== undefined && computeLegacyGuid(first.content) === guid) return versions
    }
    return []
  }
}
