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
  readonly state: RegistryView
  readonly log: Pick<SchemaLog, 'upToDate'>
  readonly writer: Pick<SchemaWriter, 'write'>
}

export function createService({ state, log, writer }: Storage, clusterId: string): RegistryService {
  const parsed = new ParsedVersions()
  const router = new RegistryRouter({
    ...infoRoutes(clusterId),
    ...schemaRoutes(state),
    ...subjectRoutes(state),
    ...changeRoutes(state, writer, parsed),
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

/** Routes that register, compare and delete schemas. */
function changeRoutes(state: RegistryView, writer: Pick<SchemaWriter, 'write'>, parsed: ParsedVersions): Routes {
  const isNormalized = (request: RegistryRequest, subject: string) =>
    queryFlag(request, 'normalize') || settingsFor(state, subject).normalize === true
  const problems = (request: RegistryRequest, subject: string, earlier: readonly StoredVersion[]): readonly string[] => {
    const isNew = settingsFor(state, subject).validateNewSchemas !== false
    try {
      const given = parseSchemaRequest(state, subject, schemaOf(request), { isNormalized: isNormalized(request, subject), isNew })
      return describeIncompatibilities(state, parsed, subject, given, earlier)
    } catch (error) {
      // With `verbose`, return the error as a message, because that is what build plug-ins show.
      if (error instanceof RegistryError && error.code === registryCodes.invalidSchema && queryFlag(request, 'verbose'))
        return [error.message]
      throw error
    }
  }
  const compared = (request: RegistryRequest, earlier: (subject: string) => readonly StoredVersion[]) => {
    const subject = resolveSubject(state, request)
    const found = problems(request, subject, earlier(subject))
    return { is_compatible: found.length === 0, ...(queryFlag(request, 'verbose') ? { messages: found } : {}) }
  }
  return {
    'POST /subjects/{subject}/versions': async request => {
      const subject = resolveSubject(state, request)
      const given = schemaOf(request)
      checkNotGlobal(subject)
      checkRules(given.ruleSet)
      const version = await writer.write(now =>
        register(now, parsed, subject, withRequestedTags(now, subject, given, request.body), isNormalized(request, subject)),
      )
      return registeredView(version, formatAsSent(state, version, request, given.schema))
    },
    'POST /subjects/{subject}/versions/{version}/tags': async request => {
      const subject = resolveSubject(state, request)
      const version = await writer.write(now => {
        const earlier = findVersion(now, subject, request.path['version'] ?? '')
        return register(now, parsed, subject, retagVersion(now, subject, earlier, request.body), false)
      })
      return registeredView(version, version.content.schema)
    },
    'POST /subjects/{subject}': request => {
      const subject = resolveSubject(state, request)
      const given = schemaOf(request)
      const withDeleted = queryFlag(request, 'deleted')
      const options = { isNormalized: isNormalized(request, subject), withDeleted }
      for (const name of inAnyContext(state, subject)) {
        const found = tryLookUp(state, parsed, name, given, options, name === subject)
        if (found !== undefined) return foundView(found, formatAsSent(state, found, request, given.schema))
      }
      if (state.versionsOf(subject).every(it => it.isDeleted && !withDeleted)) throw subjectNotFound(subject)
      throw new RegistryError(registryCodes.schemaNotFound, 'Schema not found')
    },
    'DELETE /subjects/{subject}': request => {
      const subject = resolveSubject(state, request)
      return writer.write(now => deleteSubject(now, subject, queryFlag(request, 'permanent')))
    },
    'DELETE /subjects/{subject}/versions/{version}': request => {
      const subject = resolveSubject(state, request)
      return writer.write(now => deleteVersion(now, subject, request.path['version'] ?? '', queryFlag(request, 'permanent')))
    },
    'DELETE /contexts/{context}': request => writer.write(now => deleteContext(now, contextName(request.path['context'] ?? ''))),
    'POST /compatibility/subjects/{subject}/versions/{version}': request =>
      compared(request, subject => [comparedVersion(state, subject, request.path['version'] ?? '')].flat()),
    'POST /compatibility/subjects/{subject}/versions': request =>
      compared(request, subject => state.versionsOf(subject).filter(it => !it.isDeleted)),
  }
}

/** Looks up a schema. Outside the subject's own context, an error counts as not found, since its references may be missing there. */
function tryLookUp(
  ...[state, parsed, subject, given, options, isOwn]: [...Parameters<typeof lookUpSchema>, boolean]
): StoredVersion | undefined {
  try {
    return lookUpSchema(state, parsed, subject, given, options)
  } catch (error) {
    if (isOwn || !(error instanceof RegistryError)) throw error
    return undefined
  }
}

/** Before the first registration there is no latest version, so any schema is compatible. */
function comparedVersion(state: RegistryView, subject: string, requested: string): StoredVersion | readonly [] {
  const number = versionNumber(requested)
  if (number === 'latest') return findLatestVersion(state, subject) ?? []
  const found = state.version(subject, number)
  if (found === undefined || found.isDeleted)
    throw new RegistryError(registryCodes.versionNotFound, `Version ${number} not found.`)
  return found
}

/** Routes that read schemas by their ids. */
function schemaRoutes(state: RegistryView): Routes {
  const byId = (request: RegistryRequest) => {
    const id = Number(/^\d{1,10}$/.exec(request.path['id'] ?? '')?.[0] ?? Number.NaN)
    if (Number.isNaN(id)) throw new RegistryError(404, 'HTTP 404 Not Found')
    return schemasWithId(state, id, withoutAlias(state, inContext(request.query.get('subject') ?? '', request.context)))
  }
  const text = (version: StoredVersion, request: RegistryRequest) => formatStoredSchema(state, version, request)
  return {
    'GET /schemas/types': () => ['JSON', 'PROTOBUF', 'AVRO'],
    'GET /schemas': request => {
      const versions = subjectsIn(state, request).flatMap(subject => {
        const all = state
          .versionsOf(subject)
          .filter(it => (queryFlag(request, 'deleted') || !it.isDeleted) && hasRule(it, request.query.get('ruleType') ?? ''))
        return queryFlag(request, 'latestOnly') ? all.slice(-1) : all
      })
      return paginate(withAssociations(state, versions, request), request)
    },
    'GET /schemas/ids/{id}': request => {
      const [first] = byId(request) as [StoredVersion]
      const maxId = queryFlag(request, 'fetchMaxId') ? { maxId: state.highestId(contextOfSubject(first.subject)) } : {}
      return { ...idView(first, text(first, request)), ...tagsView(first, request), ...maxId }
    },
    'GET /schemas/guids/{guid}': request => {
      const guid = request.path['guid']?.toLowerCase() ?? ''
      const [first] = state.withGuid(guid)
      if (first === undefined) throw new RegistryError(registryCodes.schemaNotFound, `Schema ${guid} not found`)
      return contentView(first, text(first, request))
    },
    'GET /schemas/guids/{guid}/ids': request =>
      state.contexts().flatMap(context => {
        const found = state.withGuid(request.path['guid']?.toLowerCase() ?? '')[0]
        const id = found === undefined ? undefined : state.idOf(context, found.content)
        return id === undefined ? [] : [{ context, id }]
      }),
    'GET /schemas/ids/{id}/schema': request => text((byId(request) as [StoredVersion])[0], request),
    'GET /schemas/ids/{id}/subjects': request => [...new Set(filterAndPaginate(byId(request), request).map(it => it.subject))],
    'GET /schemas/ids/{id}/versions': request =>
      filterAndPaginate(byId(request), request).map(({ subject, version }) => ({ subject, version })),
  }
}

/** Routes that read subjects and contexts. */
function subjectRoutes(state: RegistryView): Routes {
  const requested = (request: RegistryRequest) =>
    findVersion(state, resolveSubject(state, request), request.path['version'] ?? '', queryFlag(request, 'deleted'))
  const text = (version: StoredVersion, request: RegistryRequest) => formatStoredSchema(state, version, request)
  return {
    'GET /subjects': request => paginate(subjectsIn(state, request), request),
    'GET /subjects/{subject}/versions': request => {
      const isNegative = queryFlag(request, 'deletedAsNegative')
      const isOnlyDeleted = queryFlag(request, 'deletedOnly')
      const subject = resolveSubject(state, request)
      listVersions(state, subject, isOnlyDeleted || queryFlag(request, 'deleted'))
      const isListed = ({ isDeleted }: StoredVersion) =>
        isNegative || (isOnlyDeleted ? isDeleted : queryFlag(request, 'deleted') || !isDeleted)
      const numbers = state.versionsOf(subject).filter(isListed)
      return paginate(
        numbers.map(it => (isNegative && it.isDeleted ? -it.version : it.version)),
        request,
      )
    },
    'GET /subjects/{subject}/versions/{version}': request => {
      const version = requested(request)
      return { ...versionView(version, text(version, request)), ...tagsView(version, request) }
    },
    'GET /subjects/{subject}/versions/{version}/schema': request => text(requested(request), request),
    'GET /subjects/{subject}/versions/{version}/referencedby': request => [
      ...new Set(listReferringVersions(state, requested(request)).map(it => it.id)),
    ],
    'GET /subjects/{subject}/metadata': request => {
      const versions = listVersions(state, resolveSubject(state, request), queryFlag(request, 'deleted'))
      const found = versions.findLast(version => hasMetadata(version, request.query))
      if (found === undefined) throw new RegistryError(registryCodes.schemaNotFound, 'No schema of the subject has this metadata')
      return versionView(found, text(found, request))
    },
    'GET /contexts': request => {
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

/** `:*:` means every context, which is the default. */
function subjectsIn(state: RegistryView, request: RegistryRequest): readonly string[] {
  const prefix = request.query.get('subjectPrefix') ?? (request.context === defaultContext ? ':*:' : '')
  const isListed = (subject: string) =>
    prefix.startsWith(':*:')
      ? subject.replace(/^:\.[^:]*:/, '').startsWith(prefix.slice(3))
      : contextOfSubject(subject) === contextOfSubject(inContext(prefix, request.context)) &&
        subject.startsWith(inContext(prefix, request.context))
  const isOnlyDeleted = queryFlag(request, 'deletedOnly')
  return state.subjects().filter(subject => {
    const isDeleted = state.versionsOf(subject).every(it => it.isDeleted)
    return isListed(subject) && (isOnlyDeleted ? isDeleted : queryFlag(request, 'deleted') || !isDeleted)
  })
}
