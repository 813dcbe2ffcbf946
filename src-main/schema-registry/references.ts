import type { SchemaReference, ReferencedSchema } from '../formats/decoders/schemas/schema-references.ts'
import { registryCodes, RegistryError } from './registry-error.ts'
import type { StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'
import { contextOfSubject, inContext } from './subject-name.ts'

const referencesMax = 200
const charactersMax = 8_388_608

/** Resolves version -1 in references to the latest version. Rejects references that do not exist. */
export const withVersions = (
  state: RegistryView,
  references: readonly SchemaReference[],
  context: string,
): readonly SchemaReference[] =>
  references.map(reference => ({ ...reference, version: targetOf(state, reference, context).version }))

/** Returns all directly and indirectly referenced schemas, in dependency order. A new schema may not reference deleted ones. */
export function referencedTexts(
  state: RegistryView,
  references: readonly SchemaReference[],
  context: string,
  isNew = false,
): readonly ReferencedSchema[] {
  const found = new Map<string, ReferencedSchema>()
  const seen = new Set<StoredVersion>()
  let characters = 0
  const visit = (list: readonly SchemaReference[], from: string): void => {
    for (const reference of list) {
      const version = targetOf(state, reference, from, isNew)
      if (seen.has(version)) continue
      seen.add(version)
      characters += version.content.schema.length
      if (seen.size > referencesMax || characters > charactersMax)
        throw new RegistryError(registryCodes.invalidSchema, 'The schema refers to too many others.')
      visit(version.content.references, contextOfSubject(version.subject))
      found.set(`${version.subject}/${version.version}`, { name: reference.name, schema: version.content.schema })
    }
  }
  visit(references, context)
  return [...found.values()]
}

function targetOf(
  state: RegistryView,
  { name, subject, version }: SchemaReference,
  context: string,
  isNew = false,
): StoredVersion {
  const full = inContext(subject, context)
  const found = version === -1 ? state.versionsOf(full).findLast(it => !it.isDeleted) : state.version(full, version)
  if (found !== undefined && !(isNew && found.isDeleted)) return found
  const which = version === -1 ? '' : ` with version ${version}`
  throw new RegistryError(
    registryCodes.invalidSchema,
    `Reference '${name}' leads nowhere: there is no subject '${full}'${which}.`,
  )
}

/** Returns the versions that reference this one, optionally with the deleted ones. */
export function listReferringVersions(
  state: RegistryView,
  { subject, version }: StoredVersion,
  withDeleted = false,
): readonly StoredVersion[] {
  const isSame = (it: SchemaReference, from: string) =>
    it.version === version && inContext(it.subject, contextOfSubject(from)) === subject
  return state
    .subjects()
    .flatMap(it => state.versionsOf(it))
    .filter(it => (withDeleted || !it.isDeleted) && it.content.references.some(reference => isSame(reference, it.subject)))
}
