// Builds the JSON bodies in which the schema registry's REST API returns a schema. Each endpoint has slightly different fields.
import { isCompiledProto } from '../../formats/decoders/protobuf/proto-descriptor.ts'
import { compileProto } from '../../formats/compatibility/protobuf/compiled-proto.ts'
import { filterAssociations } from '../associations/association.ts'
import { computeGuid } from '../guid.ts'
import { readSchema } from '../read-schema.ts'
import { referencedTexts } from '../references.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'
import type { StoredVersion } from '../storage/records.ts'
import type { RegistryView } from '../storage/registry-state.ts'
import { contextOfSubject } from '../subject-name.ts'
import { findTags } from '../tags/schema-tags.ts'
import type { RegistryRequest } from './router.ts'

/** A version as it appears in responses. `schema` is the text in the requested format. */
export const versionView = (version: StoredVersion, schema: string): object => ({
  subject: version.subject,
  version: version.version,
  id: version.id,
  ...contentView(version, schema),
  deleted: version.isDeleted,
})

/** The response to a lookup by id. Several subjects may share that id, and `version` is one of their versions. */
export const idView = (version: StoredVersion, schema: string): object => ({
  subject: version.subject,
  version: version.version,
  ...contentView(version, schema),
  deleted: version.isDeleted,
})

/** The response to a lookup by content. */
export function foundView(version: StoredVersion, schema: string): object {
  const { subject, version: number, id, isDeleted } = version
  return { subject, version: number, id, ...contentView(version, schema), ...(isDeleted ? { deleted: true } : {}) }
}

/** The response to a registration. Serializers that put the schema's GUID into a header get it from here. */
export const registeredView = (version: StoredVersion, schema: string): object => ({
  id: version.id,
  version: version.version,
  ...contentView(version, schema),
})

/** The fields that all of these responses share. */
export function contentView({ content }: StoredVersion, schema: string): object {
  const { type, references, metadata, ruleSet } = content
  return {
    guid: computeGuid(content),
    schemaType: type,
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    schema,
  }
}

/** Lists the parts of the schema that have one of the tags in `findTags`. An asterisk matches any tag. */
export function tagsView({ content }: StoredVersion, { query }: RegistryRequest): object {
  const requestedTags = query.getAll('findTags')
  const isRequested = (tag: string): boolean => requestedTags.includes('*') || requestedTags.includes(tag)
  const schemaTags = requestedTags.length === 0 ? [] : findTags(content).filter(it => it.tags.some(isRequested))
  return schemaTags.length === 0 ? {} : { schemaTags }
}

/**
 * Returns the views of the versions for `GET /schemas`. An association links a subject to a resource, such as a topic's keys or values.
 * If the query filters by association, only the matching versions are returned, each with its matching associations.
 */
export function withAssociations(
  state: RegistryView,
  versions: readonly StoredVersion[],
  { query }: RegistryRequest,
): readonly object[] {
  const toView = (version: StoredVersion) => versionView(version, version.content.schema)
  const resourceType = query.get('resourceType') ?? undefined
  const types = query.getAll('associationType')
  const lifecycles = query.getAll('lifecycle')
  const isFiltered = resourceType !== undefined || types.length > 0 || lifecycles.length > 0
  if (!isFiltered) return versions.map(toView)

  // The lifecycle is filtered in a second step, because its special value `NONE` selects the subjects that have no association of the
  // requested types. A subject whose associations only have another lifecycle must not count as one of those.
  const associationsOfRequestedTypes = filterAssociations(state.associations(), { resourceType, types })
  const includesUnassociated = lifecycles.includes('NONE')
  return versions.flatMap(version => {
    const view = toView(version)
    const subjectAssociations = associationsOfRequestedTypes.filter(it => it.subject === version.subject)
    if (subjectAssociations.length === 0) return includesUnassociated ? [view] : []
    const associations = filterAssociations(subjectAssociations, { lifecycles })
    return associations.length === 0 ? [] : [{ ...view, associations }]
  })
}

/**
 * Formats the schema for the client that sent it. A compiled Protobuf schema is echoed in that form, because Python's client caches the
 * response for its deserializer, which cannot read a .proto file.
 */
export function formatAsSent(
  state: RegistryView,
  version: StoredVersion,
  request: RegistryRequest,
  sentSchema: string | undefined,
): string {
  const isCompiled = version.content.type === 'PROTOBUF' && sentSchema !== undefined && isCompiledProto(sentSchema)
  return isCompiled && !request.query.has('format') ? sentSchema : formatStoredSchema(state, version, request)
}

/**
 * Applies the `format` parameter. `serialized` is for clients built on Google's libraries, which don't accept .proto files. `resolved`
 * inlines everything that an Avro schema references.
 */
export function formatStoredSchema(state: RegistryView, { subject, content }: StoredVersion, { query }: RegistryRequest): string {
  const format = query.get('format') ?? ''
  const isApplicableFormat =
    (format === 'serialized' && content.type === 'PROTOBUF') || (format === 'resolved' && content.type === 'AVRO')
  if (!isApplicableFormat) return content.schema
  const references = referencedTexts(state, content.references, contextOfSubject(subject))
  try {
    return format === 'serialized'
      ? compileProto(content.schema, references)
      : readSchema('AVRO', content.schema, references).resolved()
  } catch (error) {
    throw new RegistryError(
      registryCodes.invalidSchema,
      `The schema cannot be written in this format: ${(error as Error).message}`,
    )
  }
}
