import { registryCodes, RegistryRefusal } from './refusal.ts'
import type { StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-view.ts'
import { type CompatibilityLevel, defaultLevel, defaultMode, type Mode, type SubjectSettings } from './settings.ts'
import { bareSubject, contextOfSubject, contextScope, defaultContext, globalContext, inContext } from './subject-name.ts'

export const subjectNotFound = (subject: string): RegistryRefusal =>
  new RegistryRefusal(registryCodes.subjectNotFound, `Subject '${subject}' not found.`)

/** The versions of a subject, with deleted ones only on request. Refuses a subject without versions. */
export function versionsIn(state: RegistryView, subject: string, withDeleted = false): readonly StoredVersion[] {
  const versions = state.versionsOf(subject).filter(it => withDeleted || !it.isDeleted)
  if (versions.length === 0) throw subjectNotFound(subject)
  return versions
}

export const latestOf = (state: RegistryView, subject: string): StoredVersion | undefined =>
  state.versionsOf(subject).findLast(it => !it.isDeleted)

const versionMax = 2_147_483_647

/** The number of a version, or `latest` (also as -1). Refuses everything else. */
export function versionNumber(requested: string): number | 'latest' {
  if (requested === 'latest' || requested === '-1') return 'latest'
  const number = /^\+?\d{1,10}$/.test(requested) ? Number(requested) : 0
  if (number >= 1 && number <= versionMax) return number
  throw new RegistryRefusal(
    registryCodes.invalidVersion,
    `The specified version '${requested}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
  )
}

/**
 * Finds a version, also in other contexts if the subject names none. `latest` is the newest version that is not deleted, even if
 * deleted ones are asked for.
 */
export function versionIn(state: RegistryView, subject: string, requested: string, withDeleted = false): StoredVersion {
  const number = versionNumber(requested)
  const find = (name: string): StoredVersion | undefined => {
    if (number === 'latest') return latestOf(state, name)
    const found = state.version(name, number)
    return found?.isDeleted === true && !withDeleted ? undefined : found
  }
  for (const name of inAnyContext(state, subject)) {
    const found = find(name)
    if (found !== undefined) return found
  }
  versionsIn(state, subject, withDeleted)
  throw new RegistryRefusal(registryCodes.versionNotFound, `Version ${number === 'latest' ? -1 : number} not found.`)
}

/** A subject without a context is also looked for in all others. */
export const inAnyContext = (state: RegistryView, subject: string): readonly string[] =>
  contextOfSubject(subject) === defaultContext
    ? [subject, ...state.contexts().flatMap(it => (it === defaultContext ? [] : [inContext(subject, it)]))]
    : [subject]

/**
 * Each context has its own ids. The subject determines the context. Without one, the default context is searched first, then all
 * others.
 */
export function schemasWithId(state: RegistryView, id: number, subject: string): readonly StoredVersion[] {
  const context = contextOfSubject(subject)
  const bare = bareSubject(subject)
  const own = state.withId(context, id)
  const has = (versions: readonly StoredVersion[]) => versions.some(it => bareSubject(it.subject) === bare)
  if (has(own)) return own
  if (context === defaultContext && bare !== '')
    for (const other of state.contexts()) if (has(state.withId(other, id))) return state.withId(other, id)
  if (own.length === 0 || (context !== defaultContext && bare !== ''))
    throw new RegistryRefusal(registryCodes.schemaNotFound, `Schema ${id} not found`)
  return own
}

/** The settings of a subject, otherwise those of its context, otherwise those for everything. They are not combined. */
export function settingsFor(
  state: RegistryView,
  subject: string | null,
): SubjectSettings & { readonly compatibilityLevel: CompatibilityLevel } {
  const found = scopesOf(subject)
    .map(it => state.settingsOf(it))
    .find(it => it !== undefined)
  return { ...found, compatibilityLevel: found?.compatibilityLevel ?? defaultLevel }
}

export const modeFor = (state: RegistryView, subject: string | null): Mode =>
  scopesOf(subject)
    .map(it => state.modeOf(it))
    .find(it => it !== undefined) ?? defaultMode

const scopesOf = (subject: string | null): readonly (string | null)[] =>
  subject === null ? [null, globalContext] : [subject, contextScope(subject), globalContext]
