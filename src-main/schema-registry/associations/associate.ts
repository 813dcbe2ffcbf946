// Creates, updates and deletes the schema registry's associations. An association tells serializers which subject holds the schemas for
// the keys or the values of a topic, which the API calls a *resource*. There are three kinds:
// - WEAK: topics may share the subject. For example, the values of `orders` and of `archive` both use `shop.Order`.
// - STRONG: the subject belongs to one topic, and can be deleted with it. By default, it is the topic's *own subject*, which is named
//   after the topic and its cluster: `:.prod:orders-value`.
// - Frozen: a STRONG association with the topic's own subject, which cannot be changed after it is created.
// The functions here write nothing: they validate a request, and return the changes to store along with the result.
import { checkWritable, purgeSubject } from '../deletion.ts'
import { findLatestVersion, modeFor } from '../find.ts'
import { checkAssociationLimit } from '../limits.ts'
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
  invalidAssociation,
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
    const updated = applySpec(state, parsedVersions, request, spec, existing)
    const otherAssociations = [...state.associations().filter(it => it !== existing), ...associations]
    checkSubject(state, updated, spec, otherAssociations)
    if (spec.schema !== undefined && !isInImportMode(state, updated.subject)) {
      const registered = register(withPending, parsedVersions, updated.subject, spec.schema, spec.isNormalized)
      const isNewVersion = registered.changes.length > 0
      if (isNewVersion) withPending.add(registered.result)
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

/** In this mode, a subject's schemas are imported from another registry, so associations neither register nor delete any. */
const isInImportMode = (state: RegistryView, subject: string): boolean => modeFor(state, subject) === 'IMPORT'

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

/** Returns the association as it will be after the request. If nothing changes, this is the `existing` object itself. */
function applySpec(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
  existing: Association | undefined,
): Association {
  if (existing === undefined) return createAssociation(state, parsedVersions, request, spec)
  if (!request.isCreation) return updateAssociation(request, spec, existing)
  checkRepeatedCreation(state, parsedVersions, request, spec, existing)
  return existing
}

function createAssociation(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
): Association {
  const { resource, nowMs } = request
  const { lifecycle, frozen, subject } = withDefaults(request, spec)
  checkAssociationLimit(state)
  if (frozen && !isInImportMode(state, subject)) {
    if (request.isCreation && spec.schema === undefined)
      throw invalidAssociation('schema', 'schema must be provided when creating a frozen association')
    if (hasOtherSchemas(state, parsedVersions, subject, spec))
      throw invalidAssociation('frozen', 'cannot create a frozen association when schemas already exist in the subject')
  }
  const { associationType } = spec
  return { subject, guid: request.newGuid(), ...resource, associationType, lifecycle, frozen, createTs: nowMs, updateTs: nowMs }
}

/** False if the subject is empty, or if its only version is version 1 with the spec's schema. */
function hasOtherSchemas(state: RegistryView, parsedVersions: ParsedVersions, subject: string, spec: AssociationSpec): boolean {
  const latest = findLatestVersion(state, subject)
  if (latest === undefined) return false
  return latest.version !== 1 || !isSchemaRegistered(state, parsedVersions, subject, spec)
}

const isSchemaRegistered = (
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  { schema, isNormalized }: AssociationSpec,
): boolean => schema !== undefined && lookUpSchema(state, parsedVersions, subject, schema, { isNormalized }) !== undefined

/** The properties of an association that a request can choose. */
type ChosenProperties = Pick<Association, 'lifecycle' | 'frozen' | 'subject'>

/**
 * Fills in and validates the properties of a new association. A spec without a schema is WEAK by default. A spec with a schema is STRONG:
 * a create-only request always freezes it, and an upsert never does.
 */
function withDefaults({ resource, isCreation }: AssociationRequest, spec: AssociationSpec): ChosenProperties {
  const hasSchema = spec.schema !== undefined
  if (hasSchema && isCreation && spec.frozen === false)
    throw invalidAssociation('frozen', 'cannot be false when schema is provided for create')
  if (hasSchema && !isCreation && spec.frozen === true)
    throw invalidAssociation('frozen', 'cannot be true when creating via upsert; use create instead')
  const lifecycle = spec.lifecycle ?? (hasSchema ? 'STRONG' : 'WEAK')
  if (lifecycle === 'WEAK' && spec.subject === undefined)
    throw invalidAssociation('subject', 'must be provided for WEAK associations')
  const frozen = spec.frozen ?? (hasSchema && isCreation)
  const chosen: ChosenProperties = { lifecycle, frozen, subject: spec.subject ?? buildOwnSubject(resource, spec.associationType) }
  checkLifecycleRules(resource, spec, chosen)
  return chosen
}

const buildOwnSubject = ({ resourceNamespace, resourceName }: AssociatedResource, type: string): string =>
  inContext(`${resourceName}-${type}`, `.${resourceNamespace}`)

function checkLifecycleRules(
  resource: AssociatedResource,
  spec: AssociationSpec,
  { lifecycle, frozen, subject }: ChosenProperties,
): void {
  const ownSubject = buildOwnSubject(resource, spec.associationType)
  if (lifecycle === 'WEAK') {
    if (spec.schema !== undefined) throw invalidAssociation('lifecycle', 'cannot be WEAK when schema is provided')
    if (spec.frozen === true) throw invalidAssociation('frozen', 'association with lifecycle of WEAK cannot be frozen')
    if (subject === ownSubject) throw invalidAssociation('subject', `WEAK associations cannot use subject '${ownSubject}'`)
  }
  if (frozen && subject !== ownSubject)
    throw invalidAssociation('subject', `frozen associations must use subject '${ownSubject}'`)
}

/** A create-only request is idempotent: it succeeds for an existing association if it would change nothing, and throws otherwise. */
function checkRepeatedCreation(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
  existing: Association,
): void {
  const chosen = withDefaults(request, spec)
  checkLifecycleRules(request.resource, spec, { ...chosen, frozen: existing.frozen })
  if (hasSameProperties(existing, chosen)) {
    const needsNoNewSchema = spec.schema === undefined || isSchemaRegistered(state, parsedVersions, chosen.subject, spec)
    if (needsNoNewSchema) return
  }
  throw new RegistryError(
    registryCodes.resourceAssociated,
    `An association of type '${existing.associationType}' already exists for resource '${existing.resourceName}'`,
  )
}

const hasSameProperties = (existing: Association, { subject, lifecycle, frozen }: ChosenProperties): boolean =>
  subject === existing.subject && lifecycle === existing.lifecycle && frozen === existing.frozen

/** Applies an upsert to an existing association. Only the lifecycle may change. */
function updateAssociation(request: AssociationRequest, spec: AssociationSpec, existing: Association): Association {
  const { subject = existing.subject, lifecycle = existing.lifecycle, frozen = existing.frozen } = spec
  checkLifecycleRules(request.resource, spec, { subject, lifecycle, frozen: existing.frozen })
  // The spec may still have a new schema, which `associate` registers.
  if (hasSameProperties(existing, { subject, lifecycle, frozen })) return existing
  if (spec.lifecycle === undefined && spec.schema === undefined)
    throw invalidAssociation('lifecycle', 'at least lifecycle or schema must be provided for update')
  if (subject !== existing.subject)
    throw invalidAssociation('subject', `subject of association cannot be changed from '${existing.subject}' to '${subject}'`)
  if (frozen !== existing.frozen) throw invalidAssociation('frozen', 'frozen attribute of association cannot be changed')
  if (existing.frozen) throw frozenError(existing)
  return { ...existing, lifecycle, updateTs: request.nowMs }
}

const frozenError = ({ associationType, subject }: Association): RegistryError =>
  new RegistryError(
    registryCodes.associationFrozen,
    `The association of type '${associationType}' is frozen for subject '${subject}'`,
  )

/** The subject must be writable, and it needs a schema: an existing one or the spec's. A STRONG association cannot share its subject. */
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

/**
 * Deletes associations. With `cascades`, the subjects of the STRONG ones are permanently deleted too. A frozen association cannot be
 * deleted without `cascades`.
 */
export function dissociate(
  state: RegistryView,
  associations: readonly Association[],
  cascades: boolean,
): RegistryDecision<undefined> {
  const changes = associations.flatMap((it): readonly RegistryChange[] => {
    checkWritable(state, it.subject)
    if (it.frozen && !cascades) throw frozenError(it)
    const deletesSubject = cascades && it.lifecycle === 'STRONG' && !isInImportMode(state, it.subject)
    return [
      { kind: 'association', key: associationKey(it), association: null },
      ...(deletesSubject ? purgeSubject(state, it.subject) : []),
    ]
  })
  return { changes, result: undefined }
}
