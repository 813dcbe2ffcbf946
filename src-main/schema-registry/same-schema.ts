// Finds out whether a subject already has a schema, for lookups and so that registering it again creates no new version. Two
// schemas are the same if they are equivalent and have the same references, metadata and rules. For example, an Avro schema
// that differs from version 2 only in its white space finds version 2.
import { isDeepStrictEqual } from 'node:util'
import { findLatestVersion, settingsFor } from './find.ts'
import { computeGuid } from './guid.ts'
import {
  mergeMetadata,
  mergeRules,
  type Metadata,
  parseMetadata,
  metadataVersion,
  parseRuleSet,
  withMetadataVersion,
  withoutMetadataVersion,
} from './metadata.ts'
import { restoreProtoSource } from './read-schema.ts'
import {
  type SchemaRequest,
  type ParsedSchema,
  parseSchemaRequest,
  hashCanonicalForm,
  type ParsedVersions,
} from './schema-request.ts'
import type { SchemaContent, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'

interface LookupOptions {
  readonly isNormalized: boolean
  readonly withDeleted?: boolean
}

/**
 * Finds the version of a subject that has this schema. If there is none, retries with the metadata and rules that the schema would get on
 * registration. `parsedVersions` is a cache of the stored schemas in parsed form.
 */
export function lookUpSchema(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  request: SchemaRequest,
  options: LookupOptions,
): StoredVersion | undefined {
  const find = (candidate: SchemaRequest): StoredVersion | undefined => {
    const parsedCandidate = parseSchemaRequest(state, subject, candidate, options)
    const sameVersion = findSameSchema(state, parsedVersions, subject, parsedCandidate, options.withDeleted)
    if (sameVersion !== undefined) return sameVersion
    // A Protobuf schema may be sent as a compiled descriptor, but be stored as a .proto file. So it is decompiled and tried again.
    const protoSource = restoreProtoSource(candidate.type, candidate.schema)
    return protoSource === undefined ? undefined : find({ ...candidate, schema: protoSource })
  }
  const directMatch = find(request)
  const latest = findLatestVersion(state, subject)
  if (directMatch !== undefined || latest === undefined) return directMatch
  const requestWithDefaults = withDefaults(state, subject, request, latest.content)
  return isDeepStrictEqual(requestWithDefaults, request) ? undefined : find(requestWithDefaults)
}

/**
 * Finds the newest version with the same schema, first by exact content, then by equivalence. As in Confluent's registry, only the request
 * may have been normalized: versions are compared as they are stored.
 */
export function findSameSchema(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  { schema, content }: ParsedSchema,
  withDeleted = false,
): StoredVersion | undefined {
  const versions = state.versionsOf(subject).filter(it => withDeleted || !it.isDeleted)
  // The GUID is a hash of a schema's whole content.
  const guid = computeGuid(content)
  const exactMatch = versions.findLast(it => computeGuid(it.content) === guid)
  if (exactMatch !== undefined) return exactMatch
  // Equivalent schemas have the same canonical form, whatever their formatting.
  const canonicalHash = hashCanonicalForm(schema.canonicalForm())
  return versions.findLast(
    stored =>
      stored.content.type === content.type &&
      parsedVersions.findCanonicalHash(state, stored) === canonicalHash &&
      haveSameReferences(content, stored.content) &&
      haveSameMetadataAndRules(content, stored),
  )
}

/** An Avro request without references matches whatever references are stored, because serializers inline the types of generated classes. */
const haveSameReferences = (requestedContent: SchemaContent, storedContent: SchemaContent): boolean =>
  (requestedContent.references.length === 0 && requestedContent.type === 'AVRO') ||
  isDeepStrictEqual(requestedContent.references, storedContent.references)

/**
 * Compares metadata and rules. Metadata can have the schema's version number in the property `confluent:version`. If only one side has
 * that property, it is left out of the comparison, but a requested number must be that of the stored version.
 */
function haveSameMetadataAndRules(requestedContent: SchemaContent, { content: storedContent, version }: StoredVersion): boolean {
  if (!isDeepStrictEqual(parseRuleSet(requestedContent.ruleSet), parseRuleSet(storedContent.ruleSet))) return false
  const requestedMetadata = parseMetadata(requestedContent.metadata)
  const storedMetadata = parseMetadata(storedContent.metadata)
  const requestedVersion = metadataVersion(requestedMetadata)
  const storedVersion = metadataVersion(storedMetadata)
  const hasVersionOnOneSideOnly = (requestedVersion === undefined) !== (storedVersion === undefined)
  if (!hasVersionOnOneSideOnly) return isDeepStrictEqual(requestedMetadata, storedMetadata)
  if (requestedVersion !== undefined && Number(requestedVersion) !== version) return false
  const withoutVersion = (metadata: Metadata | undefined) => withoutMetadataVersion(metadata) ?? {}
  return isDeepStrictEqual(withoutVersion(requestedMetadata), withoutVersion(storedMetadata))
}

/**
 * Inherits the previous version's metadata and rules unless the schema has its own, and applies the configured defaults and overrides.
 * `newVersion` is the number of the version being registered.
 */
export function withDefaults(
  state: RegistryView,
  subject: string,
  request: SchemaRequest,
  previous: SchemaContent | undefined,
  newVersion?: number,
): SchemaRequest {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = settingsFor(state, subject)
  const ownMetadata = request.metadata ?? parseMetadata(previous?.metadata)
  const ownRules = request.ruleSet ?? parseRuleSet(previous?.ruleSet)
  const mergedMetadata = mergeMetadata(mergeMetadata(defaultMetadata, ownMetadata), overrideMetadata)
  // As in Confluent's registry, `confluent:version` is set if the request names a version, or if the metadata already has the property.
  // A `version` of 0 means the same as none.
  const hasExplicitVersion = (request.version ?? 0) !== 0
  const needsVersionInMetadata = newVersion !== undefined && (hasExplicitVersion || metadataVersion(mergedMetadata) !== undefined)
  const metadata = needsVersionInMetadata ? withMetadataVersion(mergedMetadata, newVersion) : mergedMetadata
  const ruleSet = mergeRules(mergeRules(defaultRuleSet, ownRules), overrideRuleSet)
  return { ...request, ...(metadata === undefined ? {} : { metadata }), ...(ruleSet === undefined ? {} : { ruleSet }) }
}
