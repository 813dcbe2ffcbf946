import type { Association, AssociationKey } from '../associations/association.ts'
import { computeGuid, isLegacyGuid, computeLegacyGuid } from '../guid.ts'
import type { Mode, SubjectSettings } from '../settings.ts'
import { contextOfSubject, isInScope } from '../subject-name.ts'
import type { RegistryChange, SchemaContent, StoredVersion } from './records.ts'

/** The read-only view that decisions are based on. */
export type RegistryView = Omit<RegistryState, 'apply' | 'contents'>

/** A change that sets one entry of the registry. */
export type RegistryEntry = Extract<RegistryChange, { kind: 'version' | 'settings' | 'mode' | 'association' }>

/** The registry including new versions that are decided but not written yet. `state` is not changed. */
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
interface Ids {
  highest: number
  readonly versions: Map<number, readonly StoredVersion[]>
  /** The ids by content, because a schema has only one id, however many subjects use it. */
  readonly byContent: Map<string, number>
}

/** The content of `_schemas` in memory. Only `apply` changes it. */
export class RegistryState {
  readonly #subjects = new Map<string, Map<number, StoredVersion>>()
  readonly #contexts = new Map<string, Ids>()
  readonly #listed = new Set<string>()
  readonly #settings = new Map<string | null, SubjectSettings>()
  readonly #modes = new Map<string | null, Mode>()
  readonly #associations = new Map<string | null, Association>()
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
        return this.#clear(change.subject)
      case 'settings':
        return set(this.#settings, change.subject, change.settings)
      case 'mode':
        return set(this.#modes, change.subject, change.mode)
      case 'association':
        return set(this.#associations, JSON.stringify(change.key), change.association)
      case 'context':
        if (change.isListed) this.#listed.add(change.context)
        else this.#listed.delete(change.context)
        return
      case 'highest ids':
        for (const [context, id] of Object.entries(change.ids)) {
          const ids = this.#ids(context)
          ids.highest = Math.max(ids.highest, id)
        }
    }
  }

  #clear(scope: string | null): void {
    for (const subject of this.subjects())
      if (isInScope(scope, subject))
        for (const { version, isDeleted } of this.versionsOf(subject)) if (isDeleted) this.#remove(subject, version)
  }

  #put(next: StoredVersion): void {
    const { subject, version, id, content } = next
    this.#remove(subject, version)
    const versions = this.#subjects.get(subject) ?? new Map<number, StoredVersion>()
    this.#subjects.set(subject, versions)
    const ids = this.#ids(contextOfSubject(subject))
    const same = ids.versions.get(id) ?? []
    const key = computeGuid(content)
    // All subjects with the same schema share one text in memory.
    const known = ids.byContent.get(key) === id ? same[0] : undefined
    const kept = known === undefined ? next : { ...next, content: known.content }
    versions.set(version, kept)
    ids.versions.set(id, [...same, kept])
    ids.highest = Math.max(ids.highest, id)
    if (!ids.byContent.has(key)) ids.byContent.set(key, id)
    this.#characters += content.schema.length
  }

  #remove(subject: string, version: number): void {
    const versions = this.#subjects.get(subject)
    const old = versions?.get(version)
    if (versions === undefined || old === undefined) return
    versions.delete(version)
    if (versions.size === 0) this.#subjects.delete(subject)
    const ids = this.#ids(contextOfSubject(subject))
    const left = (ids.versions.get(old.id) ?? []).filter(it => it !== old)
    if (left.length > 0) ids.versions.set(old.id, left)
    else {
      ids.versions.delete(old.id)
      const key = computeGuid(old.content)
      if (ids.byContent.get(key) === old.id) ids.byContent.delete(key)
    }
    this.#characters -= old.content.schema.length
  }

  #ids(context: string): Ids {
    const known = this.#contexts.get(context)
    if (known !== undefined) return known
    const ids: Ids = { highest: 0, versions: new Map(), byContent: new Map() }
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

  /** The schema is the same in every context; one from the default context comes first. */
  withGuid(guid: string): readonly StoredVersion[] {
    for (const context of this.contexts()) {
      const ids = this.#contexts.get(context)
      const found = ids?.versions.get(ids.byContent.get(guid) ?? 0)
      if (found !== undefined) return found
    }
    return isLegacyGuid(guid) ? this.#withLegacyGuid(guid) : []
  }

  /** Rare, so there is no index for it. */
  #withLegacyGuid(guid: string): readonly StoredVersion[] {
    for (const { versions } of this.#contexts.values())
      for (const same of versions.values()) if (same[0] !== undefined && computeLegacyGuid(same[0].content) === guid) return same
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

  /** True until the context is deleted, even if it has no subjects left. */
  isListed(context: string): boolean {
    return this.#listed.has(context)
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

function set<T>(values: Map<string | null, T>, subject: string | null, value: T | null): void {
  if (value === null) values.delete(subject)
  else values.set(subject, value)
}
