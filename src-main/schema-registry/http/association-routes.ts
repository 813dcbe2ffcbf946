import { randomUUID } from 'node:crypto'
import { associate, type Associated, dissociate } from '../associations/associate.ts'
import { type AssociationFilter, invalidAssociation, matching, type Resource } from '../associations/association.ts'
import { latestOf } from '../find.ts'
import type { ParsedVersions } from '../parsed-versions.ts'
import { errorCode, Refusal } from '../refusal.ts'
import type { SchemaVersion } from '../storage/records.ts'
import type { RegistryView } from '../storage/registry-view.ts'
import type { Decision, SchemaWriter } from '../storage/schema-writer.ts'
import { askedIn, associationTypeOf, filterOf, itemsOf, type Members, resourceOf, wishesOf } from './association-requests.ts'
import { flag, pageOf, subjectOf } from './given.ts'
import { MultiStatus, type RegistryRequest, type Routes } from './router.ts'
import { versionView } from './views.ts'

interface Parts {
  readonly state: RegistryView
  readonly writer: Pick<SchemaWriter, 'write'>
  readonly parsed: ParsedVersions
}

const nothing: Associated = { associations: [], versions: new Map() }

/** Routes that tie topics to subjects. */
export function associationRoutes(parts: Parts): Routes {
  const list = (request: RegistryRequest, filter: AssociationFilter) =>
    pageOf(matching(parts.state.associations(), { ...filterOf(request), ...filter }), request)
  const put = async (request: RegistryRequest, body: Members, isCreation: boolean) => {
    const resource = resourceOf(body, flag(request, 'dryRun'))
    return resourceView(resource, await written(parts, request, resource, itemsOf(body, 'associations'), isCreation))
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
      decided(parts, request, now => {
        const found = matching(now.associations(), { ...filterOf(request), ...request.path, lifecycles: [] })
        if (found.length > 0) return dissociate(now, found, flag(request, 'cascadeLifecycle'))
        throw new Refusal(errorCode.associationNotFound, `Association for '${request.path['resourceId']}' not found.`)
      }),
    'POST /associations:batchGet': request => eachOf(request, members => described(parts.state, request, members)),
    'POST /associations:batchMutate': request => eachOf(request, members => mutated(parts, request, members)),
  }
}

/** A dry run decides, and writes nothing. */
const decided = async <T>(
  { state, writer }: Parts,
  request: RegistryRequest,
  decide: (now: RegistryView) => Decision<T>,
): Promise<T> => (flag(request, 'dryRun') ? decide(state).answer : await writer.write(decide))

async function written(parts: Parts, request: RegistryRequest, resource: Resource, all: readonly Members[], isCreation: boolean) {
  const given = { resource, isCreation, nowMs: Date.now(), newGuid: randomUUID }
  const answer = await decided(parts, request, now =>
    associate(now, parts.parsed, { ...given, wishes: wishesOf(now, request, all) }),
  )
  return flag(request, 'dryRun') ? nothing : answer
}

/** The requests of a batch succeed or fail one by one. */
async function eachOf(request: RegistryRequest, answer: (members: Members) => object | Promise<object>): Promise<MultiStatus> {
  const results: object[] = []
  for (const members of itemsOf(request.body, 'requests')) {
    try {
      results.push({ result: await answer(members) })
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      results.push({ error: { error_code: error.code, message: error.message } })
    }
  }
  return new MultiStatus(results)
}

function described(state: RegistryView, request: RegistryRequest, members: Members): object {
  const asked = askedIn(members)
  const associations = matching(state.associations(), asked)
  const latest = associations.flatMap(({ associationType, subject }) => {
    const version = flag(request, 'includeSchemas') ? latestOf(state, subject) : undefined
    return version === undefined ? [] : [[associationType, version] as const]
  })
  return resourceView(associations[0] ?? asked, { associations, versions: new Map(latest) })
}

async function mutated(parts: Parts, request: RegistryRequest, members: Members): Promise<object> {
  const resource = resourceOf(members, flag(request, 'dryRun'))
  const { resourceId } = resource
  const versions = new Map<string, SchemaVersion>()
  for (const operation of itemsOf(members, 'associations')) {
    const { opType, cascadeLifecycle } = operation
    if (opType === 'CREATE' || opType === 'UPSERT')
      for (const entry of (await written(parts, request, resource, [operation], opType === 'CREATE')).versions)
        versions.set(...entry)
    else if (opType === 'DELETE') {
      const filter = { resourceId, types: [associationTypeOf(operation)] }
      await decided(parts, request, now => dissociate(now, matching(now.associations(), filter), cascadeLifecycle === true))
    } else throw invalidAssociation('opType', "must be 'CREATE', 'UPSERT' or 'DELETE'")
  }
  if (flag(request, 'dryRun')) return resourceView(resource, nothing)
  // The writer has the state that the changes went into, also if they have only just created the topic.
  const associations = await parts.writer.write(now => ({ changes: [], answer: matching(now.associations(), { resourceId }) }))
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
