// The schema registry's REST API for associations. An association tells serializers which subject has the schemas for the keys or the
// values of a resource, which is always a topic. For example, it links the values of the topic `orders` to the subject `shop.Order`.
import { randomUUID } from 'node:crypto'
import { checkNotGlobal, queryFlag, paginate, schemaOf, resolveSubject, subjectOf } from './request-params.ts'
import { associate, dissociate, type Associated, type AssociationSpec } from '../associations/associate.ts'
import {
  invalidAssociation,
  filterAssociations,
  type AssociationFilter,
  type AssociatedResource,
} from '../associations/association.ts'
import { checkRules } from '../metadata.ts'
import { findLatestVersion } from '../find.ts'
import type { ParsedVersions } from '../schema-request.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'
import type { StoredVersion } from '../storage/records.ts'
import type { RegistryView } from '../storage/registry-state.ts'
import type { RegistryDecision, SchemaWriter } from '../storage/schema-writer.ts'
import { inContext } from '../subject-name.ts'
import { contextName, MultiStatus, type RegistryRequest, type Routes } from './router.ts'
import { versionView } from './views.ts'

type JsonObject = Readonly<Record<string, unknown>>

interface Registry {
  readonly state: RegistryView
  readonly writer: Pick<SchemaWriter, 'write'>
  /** A cache of parsed schemas. */
  readonly parsed: ParsedVersions
}

const noAssociations: Associated = { associations: [], versions: new Map() }

/** Routes that associate topics with subjects. */
export function associationRoutes(registry: Registry): Routes {
  const list = (request: RegistryRequest, filter: AssociationFilter) =>
    paginate(filterAssociations(registry.state.associations(), { ...readQueryFilter(request), ...filter }), request)
  const createOrUpdate = async (request: RegistryRequest, body: JsonObject, { isCreation }: { readonly isCreation: boolean }) => {
    const resource = readResource(body, queryFlag(request, 'dryRun'))
    return toResourceResponse(
      resource,
      await writeAssociations(registry, request, resource, readObjectList(body, 'associations'), isCreation),
    )
  }
  return {
    'GET /associations/subjects/{subject}': request => list(request, { subject: subjectOf(request) }),
    'GET /associations/resources/{resourceNamespace}/{resourceName}': request => list(request, request.path),
    'GET /associations/resources/{resourceId}': request => list(request, request.path),
    'POST /associations': request => createOrUpdate(request, request.body, { isCreation: true }),
    'PUT /associations/resources/{resourceId}': request => {
      const { resourceId } = request.path
      if ((request.body['resourceId'] ?? resourceId) !== resourceId)
        throw invalidAssociation(
          'resourceId',
          'Resource ID in the path parameter does not match the resource ID in the request body',
        )
      return createOrUpdate(request, { ...request.body, resourceId }, { isCreation: false })
    },
    'DELETE /associations/resources/{resourceId}': request =>
      runDecision(registry, request, currentState => {
        // The empty list overrides the query's `lifecycle`, so that associations of every lifecycle are deleted.
        const found = filterAssociations(currentState.associations(), {
          ...readQueryFilter(request),
          ...request.path,
          lifecycles: [],
        })
        if (found.length > 0) return dissociate(currentState, found, queryFlag(request, 'cascadeLifecycle'))
        throw new RegistryError(registryCodes.associationNotFound, `Association for '${request.path['resourceId']}' not found.`)
      }),
    'POST /associations:batchGet': request => runBatch(request, fields => describeResource(registry.state, request, fields)),
    'POST /associations:batchMutate': request => runBatch(request, fields => mutateResource(registry, request, fields)),
  }
}

/** `decide` computes changes and a result from the registry's current state. The changes are written, unless the request is a dry run. */
const runDecision = async <T>(
  { state, writer }: Registry,
  request: RegistryRequest,
  decide: (currentState: RegistryView) => RegistryDecision<T>,
): Promise<T> => (queryFlag(request, 'dryRun') ? decide(state).result : await writer.write(decide))

async function writeAssociations(
  registry: Registry,
  request: RegistryRequest,
  resource: AssociatedResource,
  items: readonly JsonObject[],
  isCreation: boolean,
) {
  const writeOptions = { resource, isCreation, nowMs: Date.now(), newGuid: randomUUID }
  const result = await runDecision(registry, request, currentState =>
    associate(currentState, registry.parsed, { ...writeOptions, specs: parseSpecs(currentState, request, items) }),
  )
  return queryFlag(request, 'dryRun') ? noAssociations : result
}

/** Each request in a batch succeeds or fails independently. */
async function runBatch(request: RegistryRequest, run: (fields: JsonObject) => object | Promise<object>): Promise<MultiStatus> {
  const results: object[] = []
  for (const fields of readObjectList(request.body, 'requests')) {
    try {
      results.push({ result: await run(fields) })
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      results.push({ error: { error_code: error.code, message: error.message } })
    }
  }
  return new MultiStatus(results)
}

function describeResource(state: RegistryView, request: RegistryRequest, fields: JsonObject): object {
  const filter = parseBatchQuery(fields)
  const associations = filterAssociations(state.associations(), filter)
  const latestVersions = associations.flatMap(({ associationType, subject }) => {
    const version = queryFlag(request, 'includeSchemas') ? findLatestVersion(state, subject) : undefined
    return version === undefined ? [] : [[associationType, version] as const]
  })
  return toResourceResponse(associations[0] ?? filter, { associations, versions: new Map(latestVersions) })
}

/** Applies the operations of one batch entry in order, and returns all associations that its resource has afterwards. */
async function mutateResource(registry: Registry, request: RegistryRequest, fields: JsonObject): Promise<object> {
  const resource = readResource(fields, queryFlag(request, 'dryRun'))
  const { resourceId } = resource
  const versions = new Map<string, StoredVersion>()
  for (const operation of readObjectList(fields, 'associations')) {
    const { opType, cascadeLifecycle } = operation
    if (opType === 'CREATE' || opType === 'UPSERT') {
      const written = await writeAssociations(registry, request, resource, [operation], opType === 'CREATE')
      for (const [associationType, version] of written.versions) versions.set(associationType, version)
    } else if (opType === 'DELETE') {
      const filter = { resourceId, types: [readAssociationType(operation)] }
      await runDecision(registry, request, currentState =>
        dissociate(currentState, filterAssociations(currentState.associations(), filter), cascadeLifecycle === true),
      )
    } else throw invalidAssociation('opType', "must be 'CREATE', 'UPSERT' or 'DELETE'")
  }
  if (queryFlag(request, 'dryRun')) return toResourceResponse(resource, noAssociations)
  // A write without changes reads the writer's state. `registry.state` may lack the changes if they have only just created `_schemas`.
  const associations = await registry.writer.write(currentState => ({
    changes: [],
    result: filterAssociations(currentState.associations(), { resourceId }),
  }))
  return toResourceResponse(resource, { associations, versions })
}

function toResourceResponse(
  { resourceName, resourceNamespace, resourceId, resourceType }: AssociationFilter,
  found: Associated,
): object {
  const associations = found.associations.map(({ subject, associationType, lifecycle, frozen }) => {
    const version = found.versions.get(associationType)
    return { subject, associationType, lifecycle, frozen, schema: version && versionView(version, version.content.schema) }
  })
  const resource = { resourceName, resourceNamespace, resourceId: resourceId || undefined, resourceType }
  return associations.length === 0 ? resource : { ...resource, associations }
}

const nameCharactersMax = 256
const itemsMax = 1_000

const asNonEmptyString = (given: unknown): string | undefined => (typeof given === 'string' && given !== '' ? given : undefined)

/** Reads a list of objects from a request. Rejects an empty list. */
function readObjectList(fields: JsonObject, name: string): readonly JsonObject[] {
  const given = fields[name]
  if (!Array.isArray(given) || given.length === 0) throw invalidAssociation(name, 'cannot be null or empty')
  if (given.length > itemsMax) throw invalidAssociation(name, `cannot have more than ${itemsMax} entries`)
  if (given.some(it => typeof it !== 'object' || it === null)) throw invalidAssociation(name, 'must be a list of objects')
  return given as JsonObject[]
}

function readName(fields: JsonObject, property: string): string {
  const name = asNonEmptyString(fields[property])
  if (name === undefined) throw invalidAssociation(property, 'cannot be null or empty')
  if (name.length > nameCharactersMax) throw invalidAssociation(property, `exceeds max length of ${nameCharactersMax}`)
  const [illegal] = /[^\p{L}\p{Nd}_-]/u.exec(name) ?? []
  if (illegal !== undefined) throw invalidAssociation(property, `illegal character '${illegal}'`)
  return name
}

function readResource(fields: JsonObject, isDryRun: boolean): AssociatedResource {
  const resourceName = readName(fields, 'resourceName')
  const resourceNamespace = readName(fields, 'resourceNamespace')
  const resourceId = asNonEmptyString(fields['resourceId']) ?? ''
  if (resourceId === '' && !isDryRun) throw invalidAssociation('resourceId', 'cannot be null or empty')
  if (resourceId.length > nameCharactersMax) throw invalidAssociation('resourceId', `exceeds max length of ${nameCharactersMax}`)
  if ((asNonEmptyString(fields['resourceType']) ?? 'topic') !== 'topic')
    throw invalidAssociation('resourceType', "must be 'topic'")
  return { resourceName, resourceNamespace, resourceId, resourceType: 'topic' }
}

function readAssociationType(fields: JsonObject): string {
  const type = asNonEmptyString(fields['associationType']) ?? 'value'
  if (type !== 'key' && type !== 'value') throw invalidAssociation('associationType', "must be either 'key' or 'value'")
  return type
}

function parseSpecs(state: RegistryView, request: RegistryRequest, items: readonly JsonObject[]): readonly AssociationSpec[] {
  const specs = items.map(fields => parseSpec(state, request, fields))
  const duplicate = specs.find((spec, index) => specs.findIndex(it => it.associationType === spec.associationType) < index)
  if (duplicate !== undefined)
    throw invalidAssociation('associationType', `Duplicate association type: ${duplicate.associationType}`)
  return specs
}

function parseSpec(state: RegistryView, request: RegistryRequest, fields: JsonObject): AssociationSpec {
  const { lifecycle = null, frozen, schema: given } = fields
  if (lifecycle !== null && lifecycle !== 'STRONG' && lifecycle !== 'WEAK')
    throw invalidAssociation('lifecycle', "must be 'STRONG' or 'WEAK'")
  const schema = typeof given === 'object' && given !== null ? schemaOf({ ...request, body: given as JsonObject }) : undefined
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
  const subject = resolveSubject(state, {
    ...request,
    path: { subject: context === null ? name : inContext(name, contextName(context)) },
  })
  checkNotGlobal(subject)
  return subject
}

const readQueryFilter = ({ query }: RegistryRequest): AssociationFilter => ({
  resourceType: query.get('resourceType') || 'topic',
  types: query.getAll('associationType'),
  lifecycles: query.getAll('lifecycle'),
})

/** Parses one query of a batch, which identifies a resource by id or by name. */
function parseBatchQuery(fields: JsonObject): AssociationFilter {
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
