// Decides what registering a schema under a subject changes, by the rules of Confluent's registry. The caller writes those changes.
// A request normally leaves the id and the version number to the registry. In IMPORT mode, which is for migrations, it names them itself.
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

/**
 * Special version numbers in a request. Both let the registry choose the number of a new version. They differ if the subject already has
 * the schema: `anyVersion` is satisfied by any version that has it, and `latestVersion` only by the latest one.
 */
const anyVersion = 0
const latestVersion = -1

/**
 * Registers a schema. If it already exists, it keeps its id and version. Rejects a schema that is incompatible with earlier versions.
 * An existing version is looked for twice: first with the request as it was sent, and again after its defaults have been filled in.
 */
export function register(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  request: SchemaRequest,
  isNormalized: boolean,
): RegistryDecision<StoredVersion> {
  // The first lookup comes before the check of the mode, so it succeeds even if the subject is read-only.
  const versionAsSent = findExisting(state, parsedVersions, subject, request, isNormalized)
  if (versionAsSent !== undefined) return { changes: [], result: versionAsSent }
  const mode = modeFor(state, subject)
  checkMode(subject, mode, request)

  // An imported schema is taken as it is: it gets no defaults, no strict validation and no compatibility check.
  const isImport = mode === 'IMPORT'
  const versions = state.versionsOf(subject)
  const nextVersion = (versions.at(-1)?.version ?? 0) + 1
  const completedRequest = isImport ? request : completeRequest(state, subject, request, versions, nextVersion)
  const validatesStrictly = !isImport && settingsFor(state, subject).validateNewSchemas !== false
  const newSchema = parseSchemaRequest(state, subject, completedRequest, { isNormalized, isNew: validatesStrictly })

  // Ids are shared by all subjects of a context, which is a namespace. So the schema may already have an id from another subject.
  const context = contextOfSubject(subject)
  const idInContext = state.idOf(context, newSchema.content)
  if (acceptsExistingVersion(request, idInContext)) {
    const versionWithDefaults = findSameSchema(state, parsedVersions, subject, newSchema)
    if (versionWithDefaults !== undefined) return { changes: [], result: versionWithDefaults }
  }

  // The subject does not have the schema, so a version is added.
  checkCapacity(state, subject, newSchema.content.schema)
  if (!isImport) {
    const activeVersions = versions.filter(it => !it.isDeleted)
    rejectIfIncompatible(subject, describeIncompatibilities(state, parsedVersions, subject, newSchema, activeVersions))
  }
  const version = chooseVersionNumber(request, nextVersion, isImport)
  const id = request.id ?? idInContext ?? findRetiredId(state, context, newSchema.content) ?? state.highestId(context) + 1
  if (state.withId(context, id).length === 0) state.ledger.requireKnownIds()
  if (request.id !== undefined) checkId(state, context, id, newSchema.content)
  return addVersion(state, { subject, version, id, content: newSchema.content, isDeleted: false })
}

/** Whether any version with the same schema satisfies the request: it names no version number, and no id other than the schema's. */
function acceptsExistingVersion(request: SchemaRequest, idInContext: number | undefined): boolean {
  const acceptsId = request.id === undefined || request.id === idInContext
  return acceptsId && (request.version ?? anyVersion) === anyVersion
}

function rejectIfIncompatible(subject: string, problems: readonly string[]): void {
  if (problems.length === 0) return
  throw new RegistryError(
    registryCodes.incompatible,
    `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: [${problems.join(', ')}]`,
    problems[0],
  )
}

/** Finds the existing version with this schema, and with the requested id and version number, if any. */
function findExisting(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  request: SchemaRequest,
  isNormalized: boolean,
): StoredVersion | undefined {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = settingsFor(state, subject)
  // If the subject's settings add metadata or rules, the request cannot be compared until those have been applied.
  const hasConfiguredAdditions = [defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet].some(it => it !== undefined)
  // The same holds for a request without a schema text, which `completeRequest` takes from the previous version.
  if (request.schema.trim() === '' || hasConfiguredAdditions) return undefined
  const requestedSchema = parseSchemaRequest(state, subject, request, { isNormalized })
  const found = findSameSchema(state, parsedVersions, subject, requestedSchema)
  if (found === undefined) return undefined
  const requestsOtherId = request.id !== undefined && request.id !== found.id
  return requestsOtherId ? undefined : matchRequestedVersion(state, subject, request, found)
}

/** `found` has the requested schema. Returns the version that also satisfies the request's version number, if there is one. */
function matchRequestedVersion(
  state: RegistryView,
  subject: string,
  request: SchemaRequest,
  found: StoredVersion,
): StoredVersion | undefined {
  const requestedVersion = request.version ?? anyVersion
  if (requestedVersion === anyVersion) return found
  if (requestedVersion === latestVersion) {
    const latest = state.versionsOf(subject).findLast(it => !it.isDeleted)
    return found === latest ? found : undefined
  }
  // What remains is a specific version number. It only matches for an import that repeats the stored id and content.
  if (request.id === undefined) return undefined
  const stored = state.version(subject, requestedVersion)
  if (stored === undefined || stored.isDeleted) return undefined
  const isSameSchema = stored.id === found.id && computeGuid(stored.content) === computeGuid(found.content)
  return isSameSchema ? stored : undefined
}

/** A request with an id needs the mode IMPORT, and a request without one needs READWRITE. */
function checkMode(subject: string, mode: string, { id }: SchemaRequest): void {
  const reject = (problem: string) => {
    throw new RegistryError(registryCodes.notPermitted, `Subject ${subject} in context ${contextOfSubject(subject)} ${problem}`)
  }
  if (mode.startsWith('READONLY')) reject('is in read-only mode')
  if (id !== undefined && mode !== 'IMPORT') reject('is not in import mode')
  if (id === undefined && mode !== 'READWRITE') reject('is not in read-write mode')
}

/** Fills in defaults. A request without a schema text applies its metadata or rules to the previous version's schema. */
function completeRequest(
  state: RegistryView,
  subject: string,
  request: SchemaRequest,
  versions: readonly StoredVersion[],
  nextVersion: number,
): SchemaRequest {
  const previous = versions.findLast(it => !it.isDeleted)?.content
  const reusesPreviousSchema = request.schema.trim() === '' && previous !== undefined
  const requestWithSchema = reusesPreviousSchema
    ? { ...request, type: previous.type, schema: previous.schema, references: previous.references }
    : request
  return withDefaults(state, subject, requestWithSchema, previous, nextVersion)
}

/** Only an import may name another number than the next one. */
function chooseVersionNumber({ version = anyVersion }: SchemaRequest, nextVersion: number, isImport: boolean): number {
  const isSpecificVersion = version > 0
  if (isSpecificVersion && version !== nextVersion && !isImport)
    throw new RegistryError(
      registryCodes.invalidSchema,
      `Version is not one more than previous version: it is ${version}, not ${nextVersion}`,
    )
  return isSpecificVersion ? version : nextVersion
}

function findRetiredId(state: RegistryView, context: string, content: SchemaContent): number | undefined {
  const id = state.ledger.findId(context, content, state)
  // Another registry of the cluster knows nothing of the ledger, and may have taken the id.
  return id !== undefined && state.withId(context, id).length === 0 ? id : undefined
}

/** An id may be reused only for the same schema. */
function checkId(state: RegistryView, context: string, id: number, content: SchemaContent): void {
  const [versionWithId] = state.withId(context, id)
  const meansOther =
    versionWithId === undefined
      ? state.ledger.meansOther(context, id, content, state)
      : computeGuid(versionWithId.content) !== computeGuid(content)
  if (meansOther)
    throw new RegistryError(
      registryCodes.notPermitted,
      `Overwrite new schema with id ${id} in context ${context} is not permitted.`,
    )
}

/** Adds a version. Earlier soft-deleted versions of the same schema are permanently removed, unless they are referenced. */
function addVersion(state: RegistryView, version: StoredVersion): RegistryDecision<StoredVersion> {
  const { subject, id } = version
  const context = contextOfSubject(subject)
  const withDeleted = true
  const isReferenced = (it: StoredVersion) => listReferringVersions(state, it, withDeleted).length > 0
  const obsoleteVersions = state
    .versionsOf(subject)
    .filter(it => it.isDeleted && it.id === id && it.version < version.version && !isReferenced(it))
  // A context is created together with its first subject.
  const isKnownContext = context === defaultContext || state.isListed(context)
  const changes: RegistryChange[] = [
    ...(isKnownContext ? [] : [{ kind: 'context', context, isListed: true } as const]),
    ...obsoleteVersions.map(it => ({ kind: 'version removed', subject, version: it.version }) as const),
    { kind: 'version', version },
  ]
  return { changes, result: version }
}
