// The schema registry's state in memory, as replayed from the topic `_schemas`. The terms are those of Confluent's registry:
// - A *context* is a namespace of subjects. Each has its own schema ids, but a schema's GUID is a hash of its content, and so is global.
// - An *association* links a subject to a topic.
// - Settings and modes whose subject is null are the global ones.
import type { Association, AssociationKey } from '../associations/association.ts'
import { computeGuid, isLegacyGuid, computeLegacyGuid } from '../guid.ts'
import type { Mode, SubjectSettings } from '../settings.ts'
import { contextOfSubject, isInScope } from '../subject-name.ts'
import type { RegistryChange, SchemaContent, StoredVersion } from './records.ts'

/** The read-only part of the state, against which requests are validated. */
export type RegistryView = Omit<RegistryState, 'apply' | 'contents'>

/** A change that sets one entry of the registry. */
export type RegistryEntry = Extract<RegistryChange, { kind: 'version' | 'settings' | 'mode' | 'association' }>

/** A view of `state` plus new versions that have been accepted but not written yet. `state` itself is not changed. */
export class RegistryWithPending implements RegistryView {
  readonly #state: RegistryView
  readonly #added = new RegistryState()

  constructor(state: RegistryView) {
    this.#state = state
  }

  add(version: StoredVersion): void {
    this.#added.apply({ kind: 'version', version })
  }

  get size(): RegistryState['size'] {
    const known = this.#state.size
    const added = this.#added.size
    // Subjects in both parts are counted twice, so a limit is reached a little early.
    return { subjects: known.subjects + added.subjects, characters: known.characters + added.characters }
  }

  subjects(): readonly string[] {
    return [...new Set([...this.#state.subjects(), ...this.#added.subjects()])].sort()
  }

  versionsOf(subject: string): readonly StoredVersion[] {
    return [...this.#state.versionsOf(subject), ...this.#added.versionsOf(subject)]
  }

  version(subject: string, version: number): StoredVersion | undefined {
    return this.#added.version(subject, version) ?? this.#state.version(subject, version)
  }

  withId(context: string, id: number): readonly StoredVersion[] {
    return [...this.#state.withId(context, id), ...this.#added.withId(context, id)]
  }

  idOf(context: string, content: StoredVersion['content']): number | undefined {
    return this.#state.idOf(context, content) ?? this.#added.idOf(context, content)
  }

  withGuid(guid: string): readonly StoredVersion[] {
    return [...this.#state.withGuid(guid), ...this.#added.withGuid(guid)]
  }

  highestId(context: string): number {
    return Math.max(this.#state.highestId(context), this.#added.highestId(context))
  }

  contexts(): readonly string[] {
    return [...new Set([...this.#state.contexts(), ...this.#added.contexts()])].sort()
  }

  isListed(context: string): boolean {
    return this.#state.isListed(context)
  }

  settingsOf(subject: string | null): ReturnType<RegistryState['settingsOf']> {
    return this.#state.settingsOf(subject)
  }

  associations(): ReturnType<RegistryState['associations']> {
    return this.#state.associations()
  }

  modeOf(subject: string | null): ReturnType<RegistryState['modeOf']> {
    return this.#state.modeOf(subject)
  }
}

/** The schemas of one context by id. */
interface IdIndex {
  highest: number
  /** For each schema id, the subject versions that use it. */
  readonly versions: Map<number, readonly StoredVersion[]>
  /** The id of each schema by its GUID. A schema has only one id, however many subjects use it. */
  readonly byContent: Map<string, number>
}

/** The content of `_schemas` in memory. Only `apply` changes it. */
export class RegistryState {
  readonly #subjects = new Map<string, Map<number, StoredVersion>>()
  readonly #contexts = new Map<string, IdIndex>()
  readonly #listedContexts = new Set<string>()
  readonly #settings = new Map<string | null, SubjectSettings>()
  readonly #modes = new Map<string | null, Mode>()
  readonly #associations = new Map<string | null, Association>()
  /** The total length of the schemas of all versions. */
  #characters = 0

  get size(): { readonly subjects: number; readonly characters: number } {
    return { subjects: this.#subjects.size, characters: this.#characters }
  }

  apply(change: RegistryChange): void {
    switch (change.kind) {
      case 'version':
        return this.#put(change.version)
      case 'version removed':
        return this.#remove(change.subject, change.version)
      case 'subject deleted':
        for (const version of this.versionsOf(change.subject))
          if (version.version <= change.upTo && !version.isDeleted) this.#put({ ...version, isDeleted: true })
        return
      case 'subject cleared':
        return this.#removeSoftDeleted(change.subject)
      case 'settings':
        return setOrDelete(this.#settings, change.subject, change.settings)
      case 'mode':
        return setOrDelete(this.#modes, change.subject, change.mode)
      case 'association':
        return setOrDelete(this.#associations, JSON.stringify(change.key), change.association)
      case 'context':
        if (change.isListed) this.#listedContexts.add(change.context)
        else this.#listedContexts.delete(change.context)
        return
      case 'highest ids':
        for (const [context, id] of Object.entries(change.ids)) {
          const ids = this.#getOrAddIdIndex(context)
          ids.highest = Math.max(ids.highest, id)
        }
    }
  }

  /** `scope` is a subject or a context, or null for all subjects. */
  #removeSoftDeleted(scope: string | null): void {
    for (const subject of this.subjects())
      if (isInScope(scope, subject))
        for (const { version, isDeleted } of this.versionsOf(subject)) if (isDeleted) this.#remove(subject, version)
  }

  #put(newVersion: StoredVersion): void {
    const { subject, version, id, content } = newVersion
    this.#remove(subject, version)
    const versions = this.#subjects.get(subject) ?? new Map<number, StoredVersion>()
    this.#subjects.set(subject, versions)
    const ids = this.#getOrAddIdIndex(contextOfSubject(subject))
    const versionsWithId = ids.versions.get(id) ?? []
    const guid = computeGuid(content)
    // All subjects with the same schema share one text in memory.
    const versionWithSameSchema = ids.byContent.get(guid) === id ? versionsWithId[0] : undefined
    const storedVersion =
      versionWithSameSchema === undefined ? newVersion : { ...newVersion, content: versionWithSameSchema.content }
    versions.set(version, storedVersion)
    ids.versions.set(id, [...versionsWithId, storedVersion])
    ids.highest = Math.max(ids.highest, id)
    if (!ids.byContent.has(guid)) ids.byContent.set(guid, id)
    this.#characters += content.schema.length
  }

  #remove(subject: string, version: number): void {
    const versions = this.#subjects.get(subject)
    const removedVersion = versions?.get(version)
    if (versions === undefined || removedVersion === undefined) return
    versions.delete(version)
    if (versions.size === 0) this.#subjects.delete(subject)
    const ids = this.#getOrAddIdIndex(contextOfSubject(subject))
    const remainingVersions = (ids.versions.get(removedVersion.id) ?? []).filter(it => it !== removedVersion)
    if (remainingVersions.length > 0) ids.versions.set(removedVersion.id, remainingVersions)
    else {
      ids.versions.delete(removedVersion.id)
      const guid = computeGuid(removedVersion.content)
      if (ids.byContent.get(guid) === removedVersion.id) ids.byContent.delete(guid)
    }
    this.#characters -= removedVersion.content.schema.length
  }

  #getOrAddIdIndex(context: string): IdIndex {
    const known = this.#contexts.get(context)
    if (known !== undefined) return known
    const ids: IdIndex = { highest: 0, versions: new Map(), byContent: new Map() }
    this.#contexts.set(context, ids)
    return ids
  }

  /** Everything except soft-deleted versions and the list of contexts. */
  contents(): RegistryEntry[] {
    const versions = this.subjects().flatMap(subject => this.versionsOf(subject).filter(it => !it.isDeleted))
    return [
      ...versions.map(version => ({ kind: 'version', version }) as const),
      ...[...this.#settings].map(([subject, settings]) => ({ kind: 'settings', subject, settings }) as const),
      ...[...this.#modes].map(([subject, mode]) => ({ kind: 'mode', subject, mode }) as const),
      ...[...this.#associations].map(
        ([key, association]) => ({ kind: 'association', key: JSON.parse(key as string) as AssociationKey, association }) as const,
      ),
    ]
  }

  /** All subjects, sorted, including those whose versions are all deleted. */
  subjects(): readonly string[] {
    return [...this.#subjects.keys()].sort()
  }

  /** The versions in order, including deleted ones. */
  versionsOf(subject: string): readonly StoredVersion[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])].sort((a, b) => a.version - b.version)
  }

  version(subject: string, version: number): StoredVersion | undefined {
    return this.#subjects.get(subject)?.get(version)
  }

  /** All versions in a context that have the schema with this id. */
  withId(context: string, id: number): readonly StoredVersion[] {
    return this.#contexts.get(context)?.versions.get(id) ?? []
  }

  idOf(context: string, content: SchemaContent): number | undefined {
    return this.#contexts.get(context)?.byContent.get(computeGuid(content))
  }

  /** Returns the versions with this schema from the first context that has it. The default context is tried first. */
  withGuid(guid: string): readonly StoredVersion[] {
    for (const context of this.contexts()) {
      const ids = this.#contexts.get(context)
      const found = ids?.versions.get(ids.byContent.get(guid) ?? 0)
      if (found !== undefined) return found
    }
    return isLegacyGuid(guid) ? this.#withLegacyGuid(guid) : []
  }

  /** Older releases of this app computed GUIDs differently. Such lookups are rare, so they search all schemas. */
  #withLegacyGuid(guid: string): readonly StoredVersion[] {
    for (const { versions } of this.#contexts.values())
      for (const versionsWithId of versions.values())
        if (versionsWithId[0] !== undefined && computeLegacyGuid(versionsWithId[0].content) === guid) return versionsWithId
    return []
  }

  /** The highest id that was ever used in the context. */
  highestId(context: string): number {
    return this.#contexts.get(context)?.highest ?? 0
  }

  /** Lists every context that has ever had a schema. */
  contexts(): readonly string[] {
    return [...this.#contexts.keys()].sort()
  }

  /** Whether the context is in the registry's list of contexts. It stays there until it is deleted, even without subjects. */
  isListed(context: string): boolean {
    return this.#listedContexts.has(context)
  }

  /** Undefined if there are none for this subject. */
  settingsOf(subject: string | null): SubjectSettings | undefined {
    return this.#settings.get(subject)
  }

  associations(): readonly Association[] {
    return [...this.#associations.values()]
  }

  modeOf(subject: string | null): Mode | undefined {
    return this.#modes.get(subject)
  }
}

function setOrDelete<T>(values: Map<string | null, T>, key: string | null, value: T | null): void {
  if (value === null) values.delete(key)
  else values.set(key, value)
}
