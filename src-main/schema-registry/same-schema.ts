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
import { type SchemaRequest, type ParsedSchema, parseSchemaRequest, hashIdentity, type ParsedVersions } from './schema-request.ts'
import type { SchemaContent, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'

interface Lookup {
  readonly isNormalized: boolean
  readonly withDeleted?: boolean
}

/**
 * Finds the version of a subject that has this schema. If there is none, retries with the metadata and rules that the schema would get on
 * registration. A Protobuf descriptor also finds the .proto file that it was compiled from.
 */
export function lookUpSchema(
  state: RegistryView,
  parsed: ParsedVersions,
  subject: string,
  given: SchemaRequest,
  options: Lookup,
): StoredVersion | undefined {
  const find = (request: SchemaRequest): StoredVersion | undefined => {
    const same = findSameSchema(state, parsed, subject, parseSchemaRequest(state, subject, request, options), options)
    const source = same === undefined ? restoreProtoSource(request.type, request.schema) : undefined
    return source === undefined ? same : find({ ...request, schema: source })
  }
  const found = find(given)
  const latest = findLatestVersion(state, subject)
  if (found !== undefined || latest === undefined) return found
  const filled = withDefaults(state, subject, given, latest.content)
  return isDeepStrictEqual(filled, given) ? undefined : find(filled)
}

/** Finds the newest version with the same schema, first by exact content, then by equivalence. */
export function findSameSchema(
  state: RegistryView,
  parsed: ParsedVersions,
  subject: string,
  { read, content }: ParsedSchema,
  { isNormalized, withDeleted = false }: Lookup,
): StoredVersion | undefined {
  const versions = state.versionsOf(subject).filter(it => withDeleted || !it.isDeleted)
  const guid = computeGuid(content)
  const exact = versions.findLast(it => computeGuid(it.content) === guid)
  if (exact !== undefined) return exact
  const identity = hashIdentity(read.identity(isNormalized))
  return versions.findLast(
    stored =>
      stored.content.type === content.type &&
      parsed.identityOf(state, stored, isNormalized) === identity &&
      haveSameReferences(content, stored.content) &&
      haveSameMetadata(content, stored),
  )
}

/** An Avro schema without references matches any, because serializers of generated classes inline the referenced types. */
const haveSameReferences = (given: SchemaContent, known: SchemaContent): boolean =>
  (given.references.length === 0 && given.type === 'AVRO') || isDeepStrictEqual(given.references, known.references)

/** Compares metadata and rules. The version number in the metadata may be missing on one side. */
function haveSameMetadata(given: SchemaContent, { content: known, version }: StoredVersion): boolean {
  if (!isDeepStrictEqual(parseRuleSet(given.ruleSet), parseRuleSet(known.ruleSet))) return false
  const givenMetadata = parseMetadata(given.metadata)
  const knownMetadata = parseMetadata(known.metadata)
  const givenVersion = metadataVersion(givenMetadata)
  const knownVersion = metadataVersion(knownMetadata)
  if ((givenVersion === undefined) === (knownVersion === undefined)) return isDeepStrictEqual(givenMetadata, knownMetadata)
  if (givenVersion !== undefined && Number(givenVersion) !== version) return false
  const rest = (metadata: Metadata | undefined) => withoutMetadataVersion(metadata) ?? {}
  return isDeepStrictEqual(rest(givenMetadata), rest(knownMetadata))
}

/**
 * Inherits the previous version's metadata and rules unless the schema has its own, and applies the configured defaults and overrides.
 * `next` is the number of the version being registered.
 */
export function withDefaults(
  state: RegistryView,
  subject: string,
  given: SchemaRequest,
  previous: SchemaContent | undefined,
  next?: number,
): SchemaRequest {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = settingsFor(state, subject)
  const ownMetadata = given.metadata ?? parseMetadata(previous?.metadata)
  const ownRules = given.ruleSet ?? parseRuleSet(previous?.ruleSet)
  const merged = mergeMetadata(mergeMetadata(defaultMetadata, ownMetadata), overrideMetadata)
  const recordsVersion = next !== undefined && ((given.version ?? 0) !== 0 || metadataVersion(merged) !== undefined)
  const metadata = recordsVersion ? withMetadataVersion(merged, next) : merged
  const ruleSet = mergeRules(mergeRules(defaultRuleSet, ownRules), overrideRuleSet)
  return { ...given, ...(metadata === undefined ? {} : { metadata }), ...(ruleSet === undefined ? {} : { ruleSet }) }
}
