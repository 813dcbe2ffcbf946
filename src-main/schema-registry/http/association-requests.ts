// Reads and validates the requests of the schema registry's association API. An association links the keys or the values of a resource,
// which is always a topic, to a subject. Every function throws a RegistryError that names the invalid property. A typical body is:
//
//   { "resourceName": "orders", "resourceNamespace": "prod", "resourceId": "…",
//     "associations": [{ "associationType": "value", "subject": "shop.Order", "lifecycle": "WEAK" }] }
import type { AssociationSpec } from '../associations/associate.ts'
import { type AssociatedResource, type AssociationFilter, invalidAssociation } from '../associations/association.ts'
import { checkRules } from '../metadata.ts'
import type { RegistryView } from '../storage/registry-state.ts'
import { inContext } from '../subject-name.ts'
import { checkNotGlobal, resolveSubject, schemaOf } from './request-params.ts'
import { contextName, type RegistryRequest } from './router.ts'

/** The body of a request, or a JSON object within it. */
export type BodyFields = Readonly<Record<string, unknown>>

const nameCharactersMax = 256
const itemsMax = 1_000

const asNonEmptyString = (given: unknown): string | undefined => (typeof given === 'string' && given !== '' ? given : undefined)

/** Reads a list of objects from a request. Rejects an empty list. */
export function readObjectList(fields: BodyFields, name: string): readonly BodyFields[] {
  const given = fields[name]
  if (!Array.isArray(given) || given.length === 0) throw invalidAssociation(name, 'cannot be null or empty')
  if (given.length > itemsMax) throw invalidAssociation(name, `cannot have more than ${itemsMax} entries`)
  if (given.some(it => typeof it !== 'object' || it === null)) throw invalidAssociation(name, 'must be a list of objects')
  return given as BodyFields[]
}

function readName(fields: BodyFields, property: string): string {
  const name = asNonEmptyString(fields[property])
  if (name === undefined) throw invalidAssociation(property, 'cannot be null or empty')
  if (name.length > nameCharactersMax) throw invalidAssociation(property, `exceeds max length of ${nameCharactersMax}`)
  const [illegal] = /[^\p{L}\p{Nd}_-]/u.exec(name) ?? []
  if (illegal !== undefined) throw invalidAssociation(property, `illegal character '${illegal}'`)
  return name
}

/** Reads the topic that a request is about. A dry run may omit the id, because the topic may not exist yet. The id is then empty. */
export function readAssociatedResource(fields: BodyFields, isDryRun: boolean): AssociatedResource {
  const resourceName = readName(fields, 'resourceName')
  const resourceNamespace = readName(fields, 'resourceNamespace')
  const resourceId = asNonEmptyString(fields['resourceId']) ?? ''
  if (resourceId === '' && !isDryRun) throw invalidAssociation('resourceId', 'cannot be null or empty')
  if (resourceId.length > nameCharactersMax) throw invalidAssociation('resourceId', `exceeds max length of ${nameCharactersMax}`)
  if ((asNonEmptyString(fields['resourceType']) ?? 'topic') !== 'topic')
    throw invalidAssociation('resourceType', "must be 'topic'")
  return { resourceName, resourceNamespace, resourceId, resourceType: 'topic' }
}

export function readAssociationType(fields: BodyFields): string {
  const type = asNonEmptyString(fields['associationType']) ?? 'value'
  if (type !== 'key' && type !== 'value') throw invalidAssociation('associationType', "must be either 'key' or 'value'")
  return type
}

/** Reads the entries of a body's `associations` list. There can be one for the keys and one for the values. */
export function readAssociationSpecs(
  state: RegistryView,
  request: RegistryRequest,
  items: readonly BodyFields[],
): readonly AssociationSpec[] {
  const specs = items.map(fields => readSpec(state, request, fields))
  const duplicate = specs.find((spec, index) => specs.findIndex(it => it.associationType === spec.associationType) < index)
  if (duplicate !== undefined)
    throw invalidAssociation('associationType', `Duplicate association type: ${duplicate.associationType}`)
  return specs
}

function readSpec(state: RegistryView, request: RegistryRequest, fields: BodyFields): AssociationSpec {
  const { lifecycle = null, frozen, schema: given } = fields
  if (lifecycle !== null && lifecycle !== 'STRONG' && lifecycle !== 'WEAK')
    throw invalidAssociation('lifecycle', "must be 'STRONG' or 'WEAK'")
  const schema = typeof given === 'object' && given !== null ? schemaOf({ ...request, body: given as BodyFields }) : undefined
  checkRules(schema?.ruleSet)
  return {
    associationType: readAssociationType(fields),
    subject: readSubject(state, request, fields['subject']),
    schema,
    lifecycle: lifecycle ?? undefined,
    frozen: typeof frozen === 'boolean' ? frozen : undefined,
    isNormalized: fields['normalize'] === true,
  }
}

/** Returns the full name of the subject, in the schema context that the query names. */
function readSubject(state: RegistryView, request: RegistryRequest, given: unknown): string | undefined {
  if (given === undefined || given === null) return undefined
  const name = asNonEmptyString(given)
  if (name === undefined || /\p{Cc}/u.test(name)) throw invalidAssociation('subject', 'must not be empty')
  const context = request.query.get('context')
  const qualifiedName = context === null ? name : inContext(name, contextName(context))
  // `resolveSubject` validates the subject in a request's path, and follows its alias.
  const subject = resolveSubject(state, { ...request, path: { subject: qualifiedName } })
  checkNotGlobal(subject)
  return subject
}

/** Reads a filter from the query string. An empty list of types or lifecycles matches all associations. */
export const readAssociationFilter = ({ query }: RegistryRequest): AssociationFilter => ({
  resourceType: query.get('resourceType') || 'topic',
  types: query.getAll('associationType'),
  lifecycles: query.getAll('lifecycle'),
})

/** Reads one query of a batch, which identifies a resource by id or by name. */
export function readBatchQuery(fields: BodyFields): AssociationFilter {
  const [resourceId, resourceName, resourceNamespace] = ['resourceId', 'resourceName', 'resourceNamespace'].map(it =>
    asNonEmptyString(fields[it]),
  )
  if (resourceId === undefined && resourceName === undefined)
    throw invalidAssociation('resourceId', 'either resourceId or resourceName must be specified')
  if (resourceName !== undefined && resourceNamespace === undefined)
    throw invalidAssociation('resourceNamespace', 'resourceNamespace is required when resourceName is specified')
  const { associationTypes: types, lifecycle } = fields
  return {
    ...(resourceId === undefined ? { resourceName, resourceNamespace } : { resourceId }),
    resourceType: asNonEmptyString(fields['resourceType']) ?? 'topic',
    types: Array.isArray(types) ? types : [],
    lifecycles: typeof lifecycle === 'string' ? [lifecycle] : [],
  }
}
