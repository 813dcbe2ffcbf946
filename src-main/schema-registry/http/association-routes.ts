import { randomUUID } from 'node:crypto'
import { checkNotGlobal, queryFlag, paginate, schemaOf, resolveSubject, subjectOf } from './request-params.ts'
import { associate, dissociate, type Associated, type AssociationSpec } from '../associations/associate.ts'
import {
  invalidAssociation,
  invalidAssociation as invalid,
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

interface Parts {
  readonly state: RegistryView
  readonly writer: Pick<SchemaWriter, 'write'>
  readonly parsed: ParsedVersions
}

const nothing: Associated = { associations: [], versions: new Map() }

/** Routes that associate topics with subjects. */
export function associationRoutes(parts: Parts): Routes {
  const list = (request: RegistryRequest, filter: AssociationFilter) =>
    paginate(filterAssociations(parts.state.associations(), { ...filterOf(request), ...filter }), request)
  const put = async (request: RegistryRequest, body: Members, isCreation: boolean) => {
    const resource = resourceOf(body, queryFlag(request, 'dryRun'))
    return resourceView(resource, await writeAssociations(parts, request, resource, itemsOf(body, 'associations'), isCreation))
  }
  return {
    'GET /associations/subjects/{subject}': request => list(request, { subject: subjectOf(request) }),
    'GET /associations/resources/{resourceNamespace}/{resourceName}': request => list(request, request.path),
    'GET /associations/resources/{resourceId}': request => list(request, request.path),
    'POST /associations': request => put(request, request.body, true),
    'PUT /associations/resources/{resourceId}': request => {
      const { resourceId } = request.path
      if ((request.body['resourceId'] ?? resourceId) !== resourceId)
        throw invalidAssociation(
          'resourceId',
          'Resource ID in the path parameter does not match the resource ID in the request body',
        )
      return put(request, { ...request.body, resourceId }, false)
    },
    'DELETE /associations/resources/{resourceId}': request =>
      runDecision(parts, request, now => {
        const found = filterAssociations(now.associations(), { ...filterOf(request), ...request.path, lifecycles: [] })
        if (found.length > 0) return dissociate(now, found, queryFlag(request, 'cascadeLifecycle'))
        throw new RegistryError(registryCodes.associationNotFound, `Association for '${request.path['resourceId']}' not found.`)
      }),
    'POST /associations:batchGet': request => runBatch(request, members => describeResource(parts.state, request, members)),
    'POST /associations:batchMutate': request => runBatch(request, members => mutateResource(parts, request, members)),
  }
}

/** A dry run returns the same result, but writes nothing. */
const runDecision = async <T>(
  { state, writer }: Parts,
  request: RegistryRequest,
  decide: (now: RegistryView) => RegistryDecision<T>,
): Promise<T> => (queryFlag(request, 'dryRun') ? decide(state).result : await writer.write(decide))

async function writeAssociations(
  parts: Parts,
  request: RegistryRequest,
  resource: AssociatedResource,
  all: readonly Members[],
  isCreation: boolean,
) {
  const given = { resource, isCreation, nowMs: Date.now(), newGuid: randomUUID }
  const result = await runDecision(parts, request, now =>
    associate(now, parts.parsed, { ...given, specs: parseSpecs(now, request, all) }),
  )
  return queryFlag(request, 'dryRun') ? nothing : result
}

/** Each request in a batch succeeds or fails independently. */
async function runBatch(request: RegistryRequest, run: (members: Members) => object | Promise<object>): Promise<MultiStatus> {
  const results: object[] = []
  for (const members of itemsOf(request.body, 'requests')) {
    try {
      results.push({ result: await run(members) })
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      results.push({ error: { error_code: error.code, message: error.message } })
    }
  }
  return new MultiStatus(results)
}

function describeResource(state: RegistryView, request: RegistryRequest, members: Members): object {
  const filter = parseQuery(members)
  const associations = filterAssociations(state.associations(), filter)
  const latest = associations.flatMap(({ associationType, subject }) => {
    const version = queryFlag(request, 'includeSchemas') ? findLatestVersion(state, subject) : undefined
    return version === undefined ? [] : [[associationType, version] as const]
  })
  return resourceView(associations[0] ?? filter, { associations, versions: new Map(latest) })
}

async function mutateResource(parts: Parts, request: RegistryRequest, members: Members): Promise<object> {
  const resource = resourceOf(members, queryFlag(request, 'dryRun'))
  const { resourceId } = resource
  const versions = new Map<string, StoredVersion>()
  for (const operation of itemsOf(members, 'associations')) {
    const { opType, cascadeLifecycle } = operation
    if (opType === 'CREATE' || opType === 'UPSERT')
      for (const entry of (await writeAssociations(parts, request, resource, [operation], opType === 'CREATE')).versions)
        versions.set(...entry)
    else if (opType === 'DELETE') {
      const filter = { resourceId, types: [associationTypeOf(operation)] }
      await runDecision(parts, request, now =>
        dissociate(now, filterAssociations(now.associations(), filter), cascadeLifecycle === true),
      )
    } else throw invalidAssociation('opType', "must be 'CREATE', 'UPSERT' or 'DELETE'")
  }
  if (queryFlag(request, 'dryRun')) return resourceView(resource, nothing)
  // Read through the writer, whose state includes the changes even if they have only just created the topic.
  const associations = await parts.writer.write(now => ({
    changes: [],
    result: filterAssociations(now.associations(), { resourceId }),
  }))
  return resourceView(resource, { associations, versions })
}

function resourceView(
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

type Members = Readonly<Record<string, unknown>>

const nameCharactersMax = 256
const itemsMax = 1_000

const textOf = (given: unknown): string | undefined => (typeof given === 'string' && given !== '' ? given : undefined)

/** Reads a list of objects from a request. Rejects an empty list. */
function itemsOf(members: Members, name: string): readonly Members[] {
  const given = members[name]
  if (!Array.isArray(given) || given.length === 0) throw invalid(name, 'cannot be null or empty')
  if (given.length > itemsMax) throw invalid(name, `cannot have more than ${itemsMax} entries`)
  if (given.some(it => typeof it !== 'object' || it === null)) throw invalid(name, 'must be a list of objects')
  return given as Members[]
}

function nameOf(members: Members, property: string): string {
  const name = textOf(members[property])
  if (name === undefined) throw invalid(property, 'cannot be null or empty')
  if (name.length > nameCharactersMax) throw invalid(property, `exceeds max length of ${nameCharactersMax}`)
  const [illegal] = /[^\p{L}\p{Nd}_-]/u.exec(name) ?? []
  if (illegal !== undefined) throw invalid(property, `illegal character '${illegal}'`)
  return name
}

function resourceOf(members: Members, isDryRun: boolean): AssociatedResource {
  const resourceName = nameOf(members, 'resourceName')
  const resourceNamespace = nameOf(members, 'resourceNamespace')
  const resourceId = textOf(members['resourceId']) ?? ''
  if (resourceId === '' && !isDryRun) throw invalid('resourceId', 'cannot be null or empty')
  if (resourceId.length > nameCharactersMax) throw invalid('resourceId', `exceeds max length of ${nameCharactersMax}`)
  if ((textOf(members['resourceType']) ?? 'topic') !== 'topic') throw invalid('resourceType', "must be 'topic'")
  return { resourceName, resourceNamespace, resourceId, resourceType: 'topic' }
}

function associationTypeOf(members: Members): string {
  const type = textOf(members['associationType']) ?? 'value'
  if (type !== 'key' && type !== 'value') throw invalid('associationType', "must be either 'key' or 'value'")
  return type
}

function parseSpecs(state: RegistryView, request: RegistryRequest, all: readonly Members[]): readonly AssociationSpec[] {
  const specs = all.map(members => parseSpec(state, request, members))
  const twice = specs.find((spec, index) => specs.findIndex(it => it.associationType === spec.associationType) < index)
  if (twice !== undefined) throw invalid('associationType', `Duplicate association type: ${twice.associationType}`)
  return specs
}

function parseSpec(state: RegistryView, request: RegistryRequest, members: Members): AssociationSpec {
  const { lifecycle = null, frozen, schema: given } = members
  if (lifecycle !== null && lifecycle !== 'STRONG' && lifecycle !== 'WEAK')
    throw invalid('lifecycle', "must be 'STRONG' or 'WEAK'")
  const schema = typeof given === 'object' && given !== null ? schemaOf({ ...request, body: given as Members }) : undefined
  checkRules(schema?.ruleSet)
  return {
    associationType: associationTypeOf(members),
    subject: subjectIn(state, request, members['subject']),
    schema,
    lifecycle: lifecycle ?? undefined,
    frozen: typeof frozen === 'boolean' ? frozen : undefined,
    isNormalized: members['normalize'] === true,
  }
}

function subjectIn(state: RegistryView, request: RegistryRequest, given: unknown): string | undefined {
  if (given === undefined || given === null) return undefined
  const name = textOf(given)
  if (name === undefined || /\p{Cc}/u.test(name)) throw invalid('subject', 'must not be empty')
  const context = request.query.get('context')
  const subject = resolveSubject(state, {
    ...request,
    path: { subject: context === null ? name : inContext(name, contextName(context)) },
  })
  checkNotGlobal(subject)
  return subject
}

const filterOf = ({ query }: RegistryRequest): AssociationFilter => ({
  resourceType: query.get('resourceType') || 'topic',
  types: query.getAll('associationType'),
  lifecycles: query.getAll('lifecycle'),
})

/** Parses one query of a batch, which identifies a resource by id or by name. */
function parseQuery(members: Members): AssociationFilter {
  const [resourceId, resourceName, resourceNamespace] = ['resourceId', 'resourceName', 'resourceNamespace'].map(it =>
    textOf(members[it]),
  )
  if (resourceId === undefined && resourceName === undefined)
    throw invalid('resourceId', 'either resourceId or resourceName must be specified')
  if (resourceName !== undefined && resourceNamespace === undefined)
    throw invalid('resourceNamespace', 'resourceNamespace is required when resourceName is specified')
  const { associationTypes: types, lifecycle } = members
  return {
    ...(resourceId === undefined ? { resourceName, resourceNamespace } : { resourceId }),
    resourceType: textOf(members['resourceType']) ?? 'topic',
    types: Array.isArray(types) ? types : [],
    lifecycles: typeof lifecycle === 'string' ? [lifecycle] : [],
  }
}
