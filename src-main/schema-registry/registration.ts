import { describeIncompatibilities } from './compatibility-check.ts'
import { modeFor, settingsFor } from './find.ts'
import { computeGuid } from './guid.ts'
import { checkCapacity } from './limits.ts'
import { type SchemaRequest, parseSchemaRequest, type ParsedVersions } from './schema-request.ts'
import { listReferringVersions } from './references.ts'
import { registryCodes, RegistryError } from './registry-error.ts'
import { findSameSchema, withDefaults } from './same-schema.ts'
import type { RegistryChange, SchemaContent, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'
import type { RegistryDecision } from './storage/schema-writer.ts'
import { contextOfSubject, defaultContext } from './subject-name.ts'

/** Registers a schema. If it already exists, it keeps its id and version. Rejects a schema that is incompatible with earlier versions. */
export function register(
  state: RegistryView,
  parsed: ParsedVersions,
  subject: string,
  given: SchemaRequest,
  isNormalized: boolean,
): RegistryDecision<StoredVersion> {
  const known = findExisting(state, parsed, subject, given, isNormalized)
  if (known !== undefined) return { changes: [], result: known }
  const mode = modeFor(state, subject)
  checkMode(subject, mode, given)
  const isImport = mode === 'IMPORT'
  const versions = state.versionsOf(subject)
  const next = (versions.at(-1)?.version ?? 0) + 1
  const full = isImport ? given : withInherited(state, subject, given, versions, next)
  const isNew = given.id === undefined && settingsFor(state, subject).validateNewSchemas !== false
  const own = parseSchemaRequest(state, subject, full, { isNormalized, isNew })
  const context = contextOfSubject(subject)
  const sameId = state.idOf(context, own.content)
  if ((given.version ?? 0) === 0 && (given.id === undefined || given.id === sameId)) {
    const same = findSameSchema(state, parsed, subject, own, { isNormalized })
    if (same !== undefined) return { changes: [], result: same }
  }
  checkCapacity(state, subject, own.content.schema)
  if (!isImport) {
    const problems = describeIncompatibilities(
      state,
      parsed,
      subject,
      own,
      versions.filter(it => !it.isDeleted),
    )
    if (problems.length > 0)
      throw new RegistryError(
        registryCodes.incompatible,
        `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${problems.join(', ')}]`,
        problems[0],
      )
  }
  const number = versionNumberFor(given, next, isImport)
  const id = given.id ?? sameId ?? state.highestId(context) + 1
  if (given.id !== undefined) checkId(state, context, id, own.content)
  return addVersion(state, { subject, version: number, id, content: own.content, isDeleted: false })
}

/** Finds the existing version with this schema, and with the requested id and version number, if any. */
function findExisting(
  state: RegistryView,
  parsed: ParsedVersions,
  subject: string,
  given: SchemaRequest,
  isNormalized: boolean,
): StoredVersion | undefined {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = settingsFor(state, subject)
  const hasPrescribed = [defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet].some(it => it !== undefined)
  if (given.schema.trim() === '' || hasPrescribed) return undefined
  const found = findSameSchema(state, parsed, subject, parseSchemaRequest(state, subject, given, { isNormalized }), {
    isNormalized,
  })
  if (found === undefined || (given.id !== undefined && given.id !== found.id)) return undefined
  const requested = given.version ?? 0
  if (requested === 0) return found
  if (requested === -1) return found === state.versionsOf(subject).findLast(it => !it.isDeleted) ? found : undefined
  if (given.id === undefined) return undefined
  const stored = state.version(subject, requested)
  return stored?.isDeleted === false && stored.id === found.id && computeGuid(stored.content) === computeGuid(found.content)
    ? stored
    : undefined
}

function checkMode(subject: string, mode: string, { id }: SchemaRequest): void {
  const reject = (problem: string) => {
    throw new RegistryError(registryCodes.notPermitted, `Subject ${subject} in context ${contextOfSubject(subject)} ${problem}`)
  }
  if (mode.startsWith('READONLY')) reject('is in read-only mode')
  if (id !== undefined && mode !== 'IMPORT') reject('is not in import mode')
  if (id === undefined && mode !== 'READWRITE') reject('is not in read-write mode')
}

/** Fills in defaults. A request without a schema text applies its metadata or rules to the previous version's schema. */
function withInherited(
  state: RegistryView,
  subject: string,
  given: SchemaRequest,
  versions: readonly StoredVersion[],
  next: number,
): SchemaRequest {
  const previous = versions.findLast(it => !it.isDeleted)?.content
  const isEmpty = given.schema.trim() === '' && previous !== undefined
  const own = isEmpty ? { ...given, type: previous.type, schema: previous.schema, references: previous.references } : given
  return withDefaults(state, subject, own, previous, next)
}

function versionNumberFor({ version = 0 }: SchemaRequest, next: number, isImport: boolean): number {
  if (version > 0 && version !== next && !isImport)
    throw new RegistryError(
      registryCodes.invalidSchema,
      `Version is not one more than previous version: it is ${version}, not ${next}`,
    )
  return version > 0 ? version : next
}

/** An id may be reused only for the same schema. */
function checkId(state: RegistryView, context: string, id: number, content: SchemaContent): void {
  const [known] = state.withId(context, id)
  if (known !== undefined && computeGuid(known.content) !== computeGuid(content))
    throw new RegistryError(
      registryCodes.notPermitted,
      `Overwrite new schema with id ${id} in context ${context} is not permitted.`,
    )
}

/** Adds a version. Earlier soft-deleted versions of the same schema are permanently removed, unless they are referenced. */
function addVersion(state: RegistryView, version: StoredVersion): RegistryDecision<StoredVersion> {
  const { subject, id } = version
  const context = contextOfSubject(subject)
  const replaced = state
    .versionsOf(subject)
    .filter(
      it => it.isDeleted && it.id === id && it.version < version.version && listReferringVersions(state, it, true).length === 0,
    )
  const changes: RegistryChange[] = [
    ...(context === defaultContext || state.isListed(context) ? [] : [{ kind: 'context', context, isListed: true } as const]),
    ...replaced.map(it => ({ kind: 'version removed', subject, version: it.version }) as const),
    { kind: 'version', version },
  ]
  return { changes, result: version }
}
