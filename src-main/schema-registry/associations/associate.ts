// An association tells serializers which subject holds the schemas for a topic's keys or values. Its lifecycle is STRONG if the subject
// belongs to that topic alone and can be deleted with it, and WEAK if topics may share the subject. A frozen one cannot be changed.
// The functions here write nothing: they validate a request, and return the changes to store along with the result.
import { checkWritable, purgeSubject } from '../deletion.ts'
import { findLatestVersion, modeFor } from '../find.ts'
import { checkAssociations as checkAssociationLimit } from '../limits.ts'
import type { SchemaRequest, ParsedVersions } from '../schema-request.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'
import { register } from '../registration.ts'
import { lookUpSchema } from '../same-schema.ts'
import type { RegistryChange, StoredVersion } from '../storage/records.ts'
import { type RegistryView, RegistryWithPending } from '../storage/registry-state.ts'
import type { RegistryDecision } from '../storage/schema-writer.ts'
import { inContext } from '../subject-name.ts'
import {
  type Association,
  associationKey,
  invalidAssociation as invalid,
  type Lifecycle,
  filterAssociations,
  noActiveVersion,
  type AssociatedResource,
  subjectIsAssociated,
} from './association.ts'

/** One association as a request describes it. Undefined properties keep their value, or get their default. */
export interface AssociationSpec {
  /** `key` or `value`. */
  readonly associationType: string
  readonly subject: string | undefined
  readonly lifecycle: Lifecycle | undefined
  readonly frozen: boolean | undefined
  readonly schema: SchemaRequest | undefined
  readonly isNormalized: boolean
}

export interface AssociationRequest {
  /** Its id is empty in a dry run for a topic that does not exist yet. */
  readonly resource: AssociatedResource
  readonly specs: readonly AssociationSpec[]
  /** True for a create-only request, and false for an upsert, which may change an existing association. */
  readonly isCreation: boolean
  readonly nowMs: number
  readonly newGuid: () => string
}

export interface Associated {
  /** The associations that were created or changed. */
  readonly associations: readonly Association[]
  /** The registered schemas, by the type of their association. */
  readonly versions: ReadonlyMap<string, StoredVersion>
}

/** Atomically creates or updates the associations of a topic, and registers their schemas. */
export function associate(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  request: AssociationRequest,
): RegistryDecision<Associated> {
  // This view includes the schemas that earlier specs of this request have registered.
  const withPending = new RegistryWithPending(state)
  const changes = [] as RegistryChange[]
  const associations = [] as Association[]
  const versions = new Map<string, StoredVersion>()
  for (const spec of request.specs) {
    const existing = findExisting(state, request.resource, spec.associationType)
    const updated =
      existing === undefined
        ? createAssociation(state, parsedVersions, request, spec)
        : updateAssociation(state, parsedVersions, request, spec, existing)
    const otherAssociations = [...state.associations().filter(it => it !== existing), ...associations]
    checkSubject(state, updated, spec, otherAssociations)
    if (spec.schema !== undefined && modeFor(state, updated.subject) !== 'IMPORT') {
      const registered = register(withPending, parsedVersions, updated.subject, spec.schema, spec.isNormalized)
      if (registered.changes.length > 0) withPending.add(registered.result)
      changes.push(...registered.changes)
      versions.set(spec.associationType, registered.result)
    }
    if (updated !== existing) associations.push(updated)
  }
  changes.push(
    ...associations.map(association => ({ kind: 'association', key: associationKey(association), association }) as const),
  )
  return { changes, result: { associations, versions } }
}

/** Finds the topic's association by the topic's id, or by its name and namespace if it has no id yet. */
function findExisting(
  state: RegistryView,
  { resourceId, resourceType, ...name }: AssociatedResource,
  type: string,
): Association | undefined {
  return filterAssociations(state.associations(), {
    ...(resourceId === '' ? name : { resourceId }),
    resourceType,
    types: [type],
  }).at(-1)
}

/** The subject of a topic's own schemas, in a context named after its cluster. */
const buildOwnSubject = ({ resourceNamespace, resourceName }: AssociatedResource, type: string): string =>
  inContext(`${resourceName}-${type}`, `.${resourceNamespace}`)

function createAssociation(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
): Association {
  const { resource, isCreation, nowMs } = request
  const { lifecycle, frozen, subject } = withDefaults(request, spec)
  checkAssociationLimit(state)
  const latest = findLatestVersion(state, subject)
  if (frozen && modeFor(state, subject) !== 'IMPORT') {
    if (isCreation && spec.schema === undefined)
      throw invalid('schema', 'schema must be provided when creating a frozen association')
    const hasOtherSchemas =
      latest !== undefined && (latest.version !== 1 || !isSchemaRegistered(state, parsedVersions, subject, spec))
    if (hasOtherSchemas) throw invalid('frozen', 'cannot create a frozen association when schemas already exist in the subject')
  }
  const { associationType } = spec
  return { subject, guid: request.newGuid(), ...resource, associationType, lifecycle, frozen, createTs: nowMs, updateTs: nowMs }
}

/** With a schema, an association is strong, and also frozen if the request is create-only. Otherwise it is weak. */
function withDefaults(
  { resource, isCreation }: AssociationRequest,
  spec: AssociationSpec,
): Pick<Association, 'lifecycle' | 'frozen' | 'subject'> {
  const hasOwnSchema = spec.schema !== undefined
  const contradictsFrozenDefault = hasOwnSchema && spec.frozen === !isCreation
  if (contradictsFrozenDefault)
    throw invalid(
      'frozen',
      isCreation
        ? 'cannot be false when schema is provided for create'
        : 'cannot be true when creating via upsert; use create instead',
    )
  const lifecycle = spec.lifecycle ?? (hasOwnSchema ? 'STRONG' : 'WEAK')
  if (lifecycle === 'WEAK' && spec.subject === undefined) throw invalid('subject', 'must be provided for WEAK associations')
  const frozen = spec.frozen ?? (hasOwnSchema && isCreation)
  const resolved = { lifecycle, frozen, subject: spec.subject ?? buildOwnSubject(resource, spec.associationType) }
  checkLifecycleRules(resource, spec, resolved)
  return resolved
}

function checkLifecycleRules(
  resource: AssociatedResource,
  spec: AssociationSpec,
  { lifecycle, frozen, subject }: ReturnType<typeof withDefaults>,
): void {
  const ownSubject = buildOwnSubject(resource, spec.associationType)
  if (lifecycle === 'WEAK') {
    if (spec.schema !== undefined) throw invalid('lifecycle', 'cannot be WEAK when schema is provided')
    if (spec.frozen === true) throw invalid('frozen', 'association with lifecycle of WEAK cannot be frozen')
    if (subject === ownSubject) throw invalid('subject', `WEAK associations cannot use subject '${ownSubject}'`)
  }
  if (frozen && subject !== ownSubject) throw invalid('subject', `frozen associations must use subject '${ownSubject}'`)
}

const isSchemaRegistered = (
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  { schema, isNormalized }: AssociationSpec,
): boolean => schema !== undefined && lookUpSchema(state, parsedVersions, subject, schema, { isNormalized }) !== undefined

/** Returns `existing` itself if nothing changes, which makes requests idempotent. */
function updateAssociation(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
  existing: Association,
): Association {
  const {
    subject = existing.subject,
    lifecycle = existing.lifecycle,
    frozen = existing.frozen,
  } = request.isCreation ? withDefaults(request, spec) : spec
  checkLifecycleRules(request.resource, spec, { subject, lifecycle, frozen: existing.frozen })
  const isSame = subject === existing.subject && lifecycle === existing.lifecycle && frozen === existing.frozen
  // An upsert may add a new schema to an unchanged association. A repeated create must name the schema that is already registered.
  if (isSame && (!request.isCreation || spec.schema === undefined || isSchemaRegistered(state, parsedVersions, subject, spec)))
    return existing
  if (request.isCreation)
    throw new RegistryError(
      registryCodes.resourceAssociated,
      `An association of type '${existing.associationType}' already exists for resource '${existing.resourceName}'`,
    )
  if (spec.lifecycle === undefined && spec.schema === undefined)
    throw invalid('lifecycle', 'at least lifecycle or schema must be provided for update')
  if (subject !== existing.subject)
    throw invalid('subject', `subject of association cannot be changed from '${existing.subject}' to '${subject}'`)
  if (frozen !== existing.frozen) throw invalid('frozen', 'frozen attribute of association cannot be changed')
  if (existing.frozen) throw frozenError(existing)
  return { ...existing, lifecycle, updateTs: request.nowMs }
}

const frozenError = ({ associationType, subject }: Association): RegistryError =>
  new RegistryError(
    registryCodes.associationFrozen,
    `The association of type '${associationType}' is frozen for subject '${subject}'`,
  )

/** The subject must be writable and have or get a schema, and a strong association must be its only one. */
function checkSubject(
  state: RegistryView,
  { subject, lifecycle }: Association,
  spec: AssociationSpec,
  others: readonly Association[],
): void {
  checkWritable(state, subject)
  if (spec.schema === undefined && findLatestVersion(state, subject) === undefined) throw noActiveVersion(subject)
  const associationsOfSubject = filterAssociations(others, { subject })
  if (lifecycle === 'STRONG' && associationsOfSubject.length > 0) throw subjectIsAssociated(subject)
  if (associationsOfSubject.some(it => it.lifecycle === 'STRONG'))
    throw new RegistryError(
      registryCodes.subjectStronglyAssociated,
      `A strong association already exists for subject '${subject}'`,
    )
}

/** With `cascades`, the subjects of strong associations are permanently deleted. Frozen associations can only be deleted that way. */
export function dissociate(
  state: RegistryView,
  associations: readonly Association[],
  cascades: boolean,
): RegistryDecision<undefined> {
  const changes = associations.flatMap((it): readonly RegistryChange[] => {
    checkWritable(state, it.subject)
    if (it.frozen && !cascades) throw frozenError(it)
    const deletesSubject = cascades && it.lifecycle === 'STRONG' && modeFor(state, it.subject) !== 'IMPORT'
    return [
      { kind: 'association', key: associationKey(it), association: null },
      ...(deletesSubject ? purgeSubject(state, it.subject) : []),
    ]
  })
  return { changes, result: undefined }
}
