import { checkWritable, purgeSubject } from '../deletion.ts'
import { findLatestVersion, modeFor } from '../find.ts'
import { checkAssociations } from '../limits.ts'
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
  /** False if an existing association may be changed. */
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
  parsed: ParsedVersions,
  request: AssociationRequest,
): RegistryDecision<Associated> {
  const withPending = new RegistryWithPending(state)
  const changes = [] as RegistryChange[]
  const associations = [] as Association[]
  const versions = new Map<string, StoredVersion>()
  for (const spec of request.specs) {
    const known = findExisting(state, request.resource, spec.associationType)
    const next =
      known === undefined
        ? createAssociation(state, parsed, request, spec)
        : updateAssociation(state, parsed, request, spec, known)
    checkSubject(state, next, spec, [...state.associations().filter(it => it !== known), ...associations])
    if (spec.schema !== undefined && modeFor(state, next.subject) !== 'IMPORT') {
      const registered = register(withPending, parsed, next.subject, spec.schema, spec.isNormalized)
      if (registered.changes.length > 0) withPending.add(registered.result)
      changes.push(...registered.changes)
      versions.set(spec.associationType, registered.result)
    }
    if (next !== known) associations.push(next)
  }
  changes.push(
    ...associations.map(association => ({ kind: 'association', key: associationKey(association), association }) as const),
  )
  return { changes, result: { associations, versions } }
}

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
const ownSubject = ({ resourceNamespace, resourceName }: AssociatedResource, type: string): string =>
  inContext(`${resourceName}-${type}`, `.${resourceNamespace}`)

function createAssociation(
  state: RegistryView,
  parsed: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
): Association {
  const { resource, isCreation, nowMs } = request
  const { lifecycle, frozen, subject } = withDefaults(request, spec)
  checkAssociations(state)
  const latest = findLatestVersion(state, subject)
  if (frozen && modeFor(state, subject) !== 'IMPORT') {
    if (isCreation && spec.schema === undefined)
      throw invalid('schema', 'schema must be provided when creating a frozen association')
    if (latest !== undefined && (latest.version !== 1 || !hasSchema(state, parsed, subject, spec)))
      throw invalid('frozen', 'cannot create a frozen association when schemas already exist in the subject')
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
  if (hasOwnSchema && spec.frozen === !isCreation)
    throw invalid(
      'frozen',
      isCreation
        ? 'cannot be false when schema is provided for create'
        : 'cannot be true when creating via upsert; use create instead',
    )
  const lifecycle = spec.lifecycle ?? (hasOwnSchema ? 'STRONG' : 'WEAK')
  if (lifecycle === 'WEAK' && spec.subject === undefined) throw invalid('subject', 'must be provided for WEAK associations')
  const frozen = spec.frozen ?? (hasOwnSchema && isCreation)
  const resolved = { lifecycle, frozen, subject: spec.subject ?? ownSubject(resource, spec.associationType) }
  checkForm(resource, spec, resolved)
  return resolved
}

function checkForm(
  resource: AssociatedResource,
  spec: AssociationSpec,
  { lifecycle, frozen, subject }: ReturnType<typeof withDefaults>,
): void {
  const own = ownSubject(resource, spec.associationType)
  if (lifecycle === 'WEAK') {
    if (spec.schema !== undefined) throw invalid('lifecycle', 'cannot be WEAK when schema is provided')
    if (spec.frozen === true) throw invalid('frozen', 'association with lifecycle of WEAK cannot be frozen')
    if (subject === own) throw invalid('subject', `WEAK associations cannot use subject '${own}'`)
  }
  if (frozen && subject !== own) throw invalid('subject', `frozen associations must use subject '${own}'`)
}

const hasSchema = (
  state: RegistryView,
  parsed: ParsedVersions,
  subject: string,
  { schema, isNormalized }: AssociationSpec,
): boolean => schema !== undefined && lookUpSchema(state, parsed, subject, schema, { isNormalized }) !== undefined

/** Returns `known` itself if nothing changes, which makes requests idempotent. */
function updateAssociation(
  state: RegistryView,
  parsed: ParsedVersions,
  request: AssociationRequest,
  spec: AssociationSpec,
  known: Association,
): Association {
  const {
    subject = known.subject,
    lifecycle = known.lifecycle,
    frozen = known.frozen,
  } = request.isCreation ? withDefaults(request, spec) : spec
  checkForm(request.resource, spec, { subject, lifecycle, frozen: known.frozen })
  const isSame = subject === known.subject && lifecycle === known.lifecycle && frozen === known.frozen
  if (isSame && (!request.isCreation || spec.schema === undefined || hasSchema(state, parsed, subject, spec))) return known
  if (request.isCreation)
    throw new RegistryError(
      registryCodes.resourceAssociated,
      `An association of type '${known.associationType}' already exists for resource '${known.resourceName}'`,
    )
  if (spec.lifecycle === undefined && spec.schema === undefined)
    throw invalid('lifecycle', 'at least lifecycle or schema must be provided for update')
  if (subject !== known.subject)
    throw invalid('subject', `subject of association cannot be changed from '${known.subject}' to '${subject}'`)
  if (frozen !== known.frozen) throw invalid('frozen', 'frozen attribute of association cannot be changed')
  if (known.frozen) throw frozenError(known)
  return { ...known, lifecycle, updateTs: request.nowMs }
}

const frozenError = ({ associationType, subject }: Association): RegistryError =>
  new RegistryError(
    registryCodes.associationFrozen,
    `The association of type '${associationType}' is frozen for subject '${subject}'`,
  )

function checkSubject(
  state: RegistryView,
  { subject, lifecycle }: Association,
  spec: AssociationSpec,
  others: readonly Association[],
): void {
  checkWritable(state, subject)
  if (spec.schema === undefined && findLatestVersion(state, subject) === undefined) throw noActiveVersion(subject)
  const sharing = filterAssociations(others, { subject })
  if (lifecycle === 'STRONG' && sharing.length > 0) throw subjectIsAssociated(subject)
  if (sharing.some(it => it.lifecycle === 'STRONG'))
    throw new RegistryError(
      registryCodes.subjectStronglyAssociated,
      `A strong association already exists for subject '${subject}'`,
    )
}

/** With `cascades`, the subjects of strong associations are permanently deleted. Frozen associations can only be deleted that way. */
export function dissociate(state: RegistryView, found: readonly Association[], cascades: boolean): RegistryDecision<undefined> {
  const changes = found.flatMap((it): readonly RegistryChange[] => {
    checkWritable(state, it.subject)
    if (it.frozen && !cascades) throw frozenError(it)
    const takesSubject = cascades && it.lifecycle === 'STRONG' && modeFor(state, it.subject) !== 'IMPORT'
    return [
      { kind: 'association', key: associationKey(it), association: null },
      ...(takesSubject ? purgeSubject(state, it.subject) : []),
    ]
  })
  return { changes, result: undefined }
}
