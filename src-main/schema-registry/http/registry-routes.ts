// The REST routes of the built-in schema registry, which follow Confluent's API. Functions named `…View` build the JSON of a response.
// A context is a namespace with its own subjects and schema ids: the subject `:.shop:orders-value` is in the context `.shop`.
import { checkNotGlobal, queryFlag, schemaOf, resolveSubject, paginate, withoutAlias } from './request-params.ts'
import type { RegistryView } from '../storage/registry-state.ts'
import type { SchemaLog } from '../storage/schema-log.ts'
import type { SchemaWriter } from '../storage/schema-writer.ts'
import { RegistryRouter, type Routes, contextName, type RegistryRequest } from './router.ts'
import { associationRoutes } from './association-routes.ts'
import { retagVersion, withRequestedTags } from '../tags/tag-requests.ts'
import { settingRoutes } from './setting-routes.ts'
import { describeIncompatibilities } from '../compatibility-check.ts'
import { deleteContext, deleteSubject, deleteVersion } from '../deletion.ts'
import {
  inAnyContext,
  findLatestVersion,
  settingsFor,
  subjectNotFound,
  versionNumber,
  schemasWithId,
  findVersion,
  listVersions,
} from '../find.ts'
import { checkRules, rulePhases } from '../metadata.ts'
import { parseSchemaRequest, ParsedVersions } from '../schema-request.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'
import { register } from '../registration.ts'
import { lookUpSchema } from '../same-schema.ts'
import type { StoredVersion } from '../storage/records.ts'
import {
  formatStoredSchema,
  formatAsSent,
  foundView,
  registeredView,
  contentView,
  idView,
  tagsView,
  versionView,
  withAssociations,
} from './views.ts'
import { listReferringVersions } from '../references.ts'
import { contextOfSubject, defaultContext, inContext } from '../subject-name.ts'

/** The routes and the log for the schemas of one cluster. */
export interface RegistryService {
  readonly router: Pick<RegistryRouter, 'find'>
  readonly log: Pick<SchemaLog, 'upToDate'>
}

interface Storage {
  /** The schemas in memory, as read from the registry's topic. */
  readonly state: RegistryView
  /** `upToDate` runs a read. If that throws, it catches up with the topic and tries again. */
  readonly log: Pick<SchemaLog, 'upToDate'>
  /** `write` passes the latest state to a callback, and stores the changes that it returns. */
  readonly writer: Pick<SchemaWriter, 'write'>
}

export function createService({ state, log, writer }: Storage, clusterId: string): RegistryService {
  const parsed = new ParsedVersions()
  const router = new RegistryRouter({
    ...infoRoutes(clusterId),
    ...schemaRoutes(state),
    ...subjectRoutes(state),
    ...changeRoutes(state, writer, parsed),
    ...compatibilityRoutes(state, parsed),
    ...settingRoutes(state, writer),
    ...associationRoutes({ state, writer, parsed }),
  })
  return { log, router }
}

/** The version of Confluent's registry whose API this one implements. Clients compare it with the version they need. */
const interfaceVersion = '8.3.1'

/** Routes with general information about the registry. */
const infoRoutes = (clusterId: string): Routes => ({
  'GET /': () => ({}),
  'POST /': () => ({}),
  'GET /v1/metadata/id': () => ({
    scope: { path: [], clusters: { 'kafka-cluster': clusterId, 'schema-registry-cluster': 'schema-registry' } },
  }),
  'GET /v1/metadata/version': () => ({ version: interfaceVersion, commitId: 'brokerbench' }),
  'GET /v1/metadata/deployment': () => ({ attributes: [] }),
})

const isNormalized = (state: RegistryView, request: RegistryRequest, subject: string): boolean =>
  queryFlag(request, 'normalize') || settingsFor(state, subject).normalize === true

/** Routes that register, look up and delete schemas. */
function changeRoutes(state: RegistryView, writer: Pick<SchemaWriter, 'write'>, parsed: ParsedVersions): Routes {
  return {
    'POST /subjects/{subject}/versions': async request => {
      const subject = resolveSubject(state, request)
      const given = schemaOf(request)
      checkNotGlobal(subject)
      checkRules(given.ruleSet)
      const version = await writer.write(latestState =>
        register(
          latestState,
          parsed,
          subject,
          withRequestedTags(latestState, subject, given, request.body),
          isNormalized(state, request, subject),
        ),
      )
      return registeredView(version, formatAsSent(state, version, request, given.schema))
    },
    'POST /subjects/{subject}/versions/{version}/tags': async request => {
      const subject = resolveSubject(state, request)
      const version = await writer.write(latestState => {
        const earlier = findVersion(latestState, subject, request.path['version'] ?? '')
        const shouldNormalize = false
        return register(latestState, parsed, subject, retagVersion(latestState, subject, earlier, request.body), shouldNormalize)
      })
      return registeredView(version, version.content.schema)
    },
    'POST /subjects/{subject}': request => {
      const subject = resolveSubject(state, request)
      const given = schemaOf(request)
      const withDeleted = queryFlag(request, 'deleted')
      const options = { isNormalized: isNormalized(state, request, subject), withDeleted }
      // A subject without a context is also looked up in all other contexts.
      for (const name of inAnyContext(state, subject)) {
        const lookUp = () => lookUpSchema(state, parsed, name, given, options)
        const found = name === subject ? lookUp() : lookUpInOtherContext(lookUp)
        if (found !== undefined) return foundView(found, formatAsSent(state, found, request, given.schema))
      }
      if (state.versionsOf(subject).every(it => it.isDeleted && !withDeleted)) throw subjectNotFound(subject)
      throw new RegistryError(registryCodes.schemaNotFound, 'Schema not found')
    },
    'DELETE /subjects/{subject}': request => {
      const subject = resolveSubject(state, request)
      return writer.write(latestState => deleteSubject(latestState, subject, queryFlag(request, 'permanent')))
    },
    'DELETE /subjects/{subject}/versions/{version}': request => {
      const subject = resolveSubject(state, request)
      return writer.write(latestState =>
        deleteVersion(latestState, subject, request.path['version'] ?? '', queryFlag(request, 'permanent')),
      )
    },
    'DELETE /contexts/{context}': request =>
      writer.write(latestState => deleteContext(latestState, contextName(request.path['context'] ?? ''))),
  }
}

/** Routes that test a schema against registered versions, without registering it. */
function compatibilityRoutes(state: RegistryView, parsed: ParsedVersions): Routes {
  const findIncompatibilities = (
    request: RegistryRequest,
    subject: string,
    earlier: readonly StoredVersion[],
  ): readonly string[] => {
    const isNew = settingsFor(state, subject).validateNewSchemas !== false
    try {
      const given = parseSchemaRequest(state, subject, schemaOf(request), {
        isNormalized: isNormalized(state, request, subject),
        isNew,
      })
      return describeIncompatibilities(state, parsed, subject, given, earlier)
    } catch (error) {
      // With `verbose`, return the error as a message, because that is what build plug-ins show.
      if (error instanceof RegistryError && error.code === registryCodes.invalidSchema && queryFlag(request, 'verbose'))
        return [error.message]
      throw error
    }
  }
  const checkCompatibility = (request: RegistryRequest, selectVersions: (subject: string) => readonly StoredVersion[]) => {
    const subject = resolveSubject(state, request)
    const found = findIncompatibilities(request, subject, selectVersions(subject))
    return { is_compatible: found.length === 0, ...(queryFlag(request, 'verbose') ? { messages: found } : {}) }
  }
  return {
    'POST /compatibility/subjects/{subject}/versions/{version}': request =>
      checkCompatibility(request, subject => listComparedVersions(state, subject, request.path['version'] ?? '')),
    'POST /compatibility/subjects/{subject}/versions': request =>
      checkCompatibility(request, subject => state.versionsOf(subject).filter(it => !it.isDeleted)),
  }
}

/** Outside the subject's own context, an error counts as not found, since the schema's references may be missing there. */
function lookUpInOtherContext(lookUp: () => StoredVersion | undefined): StoredVersion | undefined {
  try {
    return lookUp()
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    return undefined
  }
}

/** Returns the requested version in a list. Before the first registration, `latest` gives an empty list, so any schema is compatible. */
function listComparedVersions(state: RegistryView, subject: string, versionText: string): readonly StoredVersion[] {
  const number = versionNumber(versionText)
  if (number === 'latest') {
    const latest = findLatestVersion(state, subject)
    return latest === undefined ? [] : [latest]
  }
  const found = state.version(subject, number)
  if (found === undefined || found.isDeleted)
    throw new RegistryError(registryCodes.versionNotFound, `Version ${number} not found.`)
  return [found]
}

/** Routes that read schemas by their ids. */
function schemaRoutes(state: RegistryView): Routes {
  /** Returns the versions that have the requested schema id, of which there is at least one. The `subject` parameter picks the context. */
  const findVersionsById = (request: RegistryRequest) => {
    const id = request.path['id'] ?? ''
    if (!/^\d{1,10}$/.test(id)) throw new RegistryError(404, 'HTTP 404 Not Found')
    const subject = withoutAlias(state, inContext(request.query.get('subject') ?? '', request.context))
    return schemasWithId(state, Number(id), subject)
  }
  const formatSchema = (version: StoredVersion, request: RegistryRequest) => formatStoredSchema(state, version, request)
  return {
    'GET /schemas/types': () => ['JSON', 'PROTOBUF', 'AVRO'],
    'GET /schemas': request => {
      const versions = listRequestedSubjects(state, request).flatMap(subject => {
        const all = state
          .versionsOf(subject)
          .filter(it => (queryFlag(request, 'deleted') || !it.isDeleted) && hasRule(it, request.query.get('ruleType') ?? ''))
        return queryFlag(request, 'latestOnly') ? all.slice(-1) : all
      })
      return paginate(withAssociations(state, versions, request), request)
    },
    'GET /schemas/ids/{id}': request => {
      const [first] = findVersionsById(request) as [StoredVersion]
      const maxId = queryFlag(request, 'fetchMaxId') ? { maxId: state.highestId(contextOfSubject(first.subject)) } : {}
      return { ...idView(first, formatSchema(first, request)), ...tagsView(first, request), ...maxId }
    },
    'GET /schemas/guids/{guid}': request => {
      const guid = request.path['guid']?.toLowerCase() ?? ''
      const [first] = state.withGuid(guid)
      if (first === undefined) throw new RegistryError(registryCodes.schemaNotFound, `Schema ${guid} not found`)
      return contentView(first, formatSchema(first, request))
    },
    'GET /schemas/guids/{guid}/ids': request =>
      state.contexts().flatMap(context => {
        const found = state.withGuid(request.path['guid']?.toLowerCase() ?? '')[0]
        const id = found === undefined ? undefined : state.idOf(context, found.content)
        return id === undefined ? [] : [{ context, id }]
      }),
    'GET /schemas/ids/{id}/schema': request => formatSchema((findVersionsById(request) as [StoredVersion])[0], request),
    'GET /schemas/ids/{id}/subjects': request => [
      ...new Set(filterAndPaginate(findVersionsById(request), request).map(it => it.subject)),
    ],
    'GET /schemas/ids/{id}/versions': request =>
      filterAndPaginate(findVersionsById(request), request).map(({ subject, version }) => ({ subject, version })),
  }
}

/** Routes that read subjects and contexts. */
function subjectRoutes(state: RegistryView): Routes {
  const findRequestedVersion = (request: RegistryRequest) =>
    findVersion(state, resolveSubject(state, request), request.path['version'] ?? '', queryFlag(request, 'deleted'))
  const formatSchema = (version: StoredVersion, request: RegistryRequest) => formatStoredSchema(state, version, request)
  return {
    'GET /subjects': request => paginate(listRequestedSubjects(state, request), request),
    'GET /subjects/{subject}/versions': request => {
      // With `deletedAsNegative`, all versions are listed, and a deleted version 3 appears as -3.
      const isNegative = queryFlag(request, 'deletedAsNegative')
      const isOnlyDeleted = queryFlag(request, 'deletedOnly')
      const subject = resolveSubject(state, request)
      // The result is not needed: this only throws if the subject has no such versions.
      listVersions(state, subject, isOnlyDeleted || queryFlag(request, 'deleted'))
      const isListed = ({ isDeleted }: StoredVersion) => isNegative || passesDeletedFilter(request, isDeleted)
      const listedVersions = state.versionsOf(subject).filter(isListed)
      return paginate(
        listedVersions.map(it => (isNegative && it.isDeleted ? -it.version : it.version)),
        request,
      )
    },
    'GET /subjects/{subject}/versions/{version}': request => {
      const version = findRequestedVersion(request)
      return { ...versionView(version, formatSchema(version, request)), ...tagsView(version, request) }
    },
    'GET /subjects/{subject}/versions/{version}/schema': request => formatSchema(findRequestedVersion(request), request),
    'GET /subjects/{subject}/versions/{version}/referencedby': request => [
      ...new Set(listReferringVersions(state, findRequestedVersion(request)).map(it => it.id)),
    ],
    'GET /subjects/{subject}/metadata': request => {
      const versions = listVersions(state, resolveSubject(state, request), queryFlag(request, 'deleted'))
      const found = versions.findLast(version => hasMetadata(version, request.query))
      if (found === undefined) throw new RegistryError(registryCodes.schemaNotFound, 'No schema of the subject has this metadata')
      return versionView(found, formatSchema(found, request))
    },
    'GET /contexts': request => {
      // A context stays listed until it is deleted, even without subjects. After that, it is listed only if a subject uses it.
      const used = state.subjects().map(contextOfSubject)
      const listed = state.contexts().filter(context => state.isListed(context) || used.includes(context))
      const all = [...new Set([defaultContext, ...listed])].filter(it => it.startsWith(request.query.get('contextPrefix') ?? ''))
      return paginate(all, request)
    },
  }
}

/** An empty type matches any schema, even one without rules. */
const hasRule = ({ content: { ruleSet } }: StoredVersion, type: string): boolean =>
  type === '' || rulePhases.some(phase => ruleSet?.[phase]?.some(rule => rule.type === type) === true)

/** True if the schema has all requested metadata. Each `key` of the query belongs to the `value` at the same position. */
function hasMetadata({ content }: StoredVersion, query: URLSearchParams): boolean {
  if (content.metadata === undefined) return false
  const { properties } = content.metadata ?? {}
  const values = query.getAll('value')
  return query.getAll('key').every((key, index) => properties?.[key] === values[index])
}

const filterAndPaginate = (versions: readonly StoredVersion[], request: RegistryRequest): readonly StoredVersion[] =>
  paginate(
    versions.filter(it => queryFlag(request, 'deleted') || !it.isDeleted),
    request,
  )

/** By default, deleted entries are left out. The flag `deleted` includes them, and `deletedOnly` leaves out all others. */
const passesDeletedFilter = (request: RegistryRequest, isDeleted: boolean): boolean =>
  queryFlag(request, 'deletedOnly') ? isDeleted : queryFlag(request, 'deleted') || !isDeleted

/** A `subjectPrefix` that starts with this searches every context. That is the default, unless the URL names a context. */
const anyContext = ':*:'
/** Matches the `:.shop:` in `:.shop:orders-value`. */
const contextPrefix = /^:\.[^:]*:/

function listRequestedSubjects(state: RegistryView, request: RegistryRequest): readonly string[] {
  const prefix = request.query.get('subjectPrefix') ?? (request.context === defaultContext ? anyContext : '')
  const hasPrefix = (subject: string) => {
    if (prefix.startsWith(anyContext)) return subject.replace(contextPrefix, '').startsWith(prefix.slice(anyContext.length))
    const qualifiedPrefix = inContext(prefix, request.context)
    return contextOfSubject(subject) === contextOfSubject(qualifiedPrefix) && subject.startsWith(qualifiedPrefix)
  }
  return state.subjects().filter(subject => {
    const isDeleted = state.versionsOf(subject).every(it => it.isDeleted)
    return hasPrefix(subject) && passesDeletedFilter(request, isDeleted)
  })
}
