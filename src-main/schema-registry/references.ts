// Resolves the references from one schema to others, such as a Protobuf import. A reference names a subject and a version.
// A context is a namespace of subjects. A reference that names no context refers to that of the schema that contains it.
import type { SchemaReference, ReferencedSchema } from '../formats/decoders/schemas/schema-references.ts'
import { registryCodes, RegistryError } from './registry-error.ts'
import type { StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'
import { contextOfSubject, inContext } from './subject-name.ts'

const referencesMax = 200
const charactersMax = 8_388_608
/** In a reference, this version number means the latest version. */
const latestVersion = -1

/** Replaces `latestVersion` in references with the actual number. Rejects references that do not exist. */
export const withVersions = (
  state: RegistryView,
  references: readonly SchemaReference[],
  context: string,
): readonly SchemaReference[] =>
  references.map(reference => ({ ...reference, version: resolveReference(state, reference, context).version }))

/** Returns all directly and indirectly referenced schemas, in dependency order. With `isNew`, deleted ones are rejected. */
export function referencedTexts(
  state: RegistryView,
  references: readonly SchemaReference[],
  context: string,
  isNew = false,
): readonly ReferencedSchema[] {
  const schemasByVersion = new Map<string, ReferencedSchema>()
  const visited = new Set<StoredVersion>()
  let characters = 0
  const visit = (directReferences: readonly SchemaReference[], referrerContext: string): void => {
    for (const reference of directReferences) {
      const version = resolveReference(state, reference, referrerContext, isNew)
      if (visited.has(version)) continue
      visited.add(version)
      characters += version.content.schema.length
      if (visited.size > referencesMax || characters > charactersMax)
        throw new RegistryError(registryCodes.invalidSchema, 'The schema refers to too many others.')
      visit(version.content.references, contextOfSubject(version.subject))
      schemasByVersion.set(`${version.subject}/${version.version}`, { name: reference.name, schema: version.content.schema })
    }
  }
  visit(references, context)
  return [...schemasByVersion.values()]
}

function resolveReference(
  state: RegistryView,
  { name, subject, version }: SchemaReference,
  context: string,
  isNew = false,
): StoredVersion {
  const qualifiedSubject = inContext(subject, context)
  const found =
    version === latestVersion
      ? state.versionsOf(qualifiedSubject).findLast(it => !it.isDeleted)
      : state.version(qualifiedSubject, version)
  if (found !== undefined && !(isNew && found.isDeleted)) return found
  const versionText = version === latestVersion ? '' : ` with version ${version}`
  throw new RegistryError(
    registryCodes.invalidSchema,
    `Reference '${name}' leads nowhere: there is no subject '${qualifiedSubject}'${versionText}.`,
  )
}

/** Returns the versions that reference this one, optionally with the deleted ones. */
export function listReferringVersions(
  state: RegistryView,
  { subject, version }: StoredVersion,
  withDeleted = false,
): readonly StoredVersion[] {
  const refersToThisVersion = (it: SchemaReference, referrerSubject: string) =>
    it.version === version && inContext(it.subject, contextOfSubject(referrerSubject)) === subject
  return state
    .subjects()
    .flatMap(it => state.versionsOf(it))
    .filter(
      it => (withDeleted || !it.isDeleted) && it.content.references.some(reference => refersToThisVersion(reference, it.subject)),
    )
}
