// Handles the Schema Registry requests that change tags. A tag is a label such as `PII` on a field or record, which data contract rules
// can refer to. Tags are written into the schema's text, so changing them creates a new version.
import {
  checkRules,
  mergeRules,
  parseMetadata,
  rulePhases,
  type RuleSet,
  parseRuleSet,
  withMetadataVersion,
} from '../metadata.ts'
import { findLatestVersion } from '../find.ts'
import { type SchemaRequest, parseSchemaRequest } from '../schema-request.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'
import { isPositive, type StoredVersion } from '../storage/records.ts'
import type { RegistryView } from '../storage/registry-state.ts'
import { parseSchemaTags, findTags, withTags } from './schema-tags.ts'

/** The JSON body of an HTTP request. */
type Body = Readonly<Record<string, unknown>>

/** Applies a registration's tag options: tags to add and remove, and whether to inherit the latest version's tags. */
export function withRequestedTags(state: RegistryView, subject: string, request: SchemaRequest, body: Body): SchemaRequest {
  const added = parseSchemaTags(body, 'schemaTagsToAdd')
  const removed = parseSchemaTags(body, 'schemaTagsToRemove')
  const previous = findLatestVersion(state, subject)?.content
  const inherited = body['propagateSchemaTags'] === true && previous?.type === request.type ? findTags(previous) : []
  const isChanged = added.length + removed.length > 0
  const canInherit = inherited.length > 0 && request.schema.trim() !== ''
  if (!isChanged && !canInherit) return request
  const retaggedText = withTags(parseSchemaRequest(state, subject, request).content, added, removed)
  const noTagsToRemove = [] as const
  const schema = withTags({ type: request.type, schema: retaggedText }, inherited, noTagsToRemove)
  // The version -1 means the next one. Requesting it forces a new version, even if an earlier one had the same text.
  return { ...request, schema, version: request.version ?? (isChanged ? -1 : undefined) }
}

/** Builds the version that `POST …/tags` requests: an earlier one with different tags, metadata or rules. */
export function retagVersion(state: RegistryView, subject: string, { content }: StoredVersion, body: Body): SchemaRequest {
  const { type, references } = content
  const version = isPositive(body['newVersion']) ? body['newVersion'] : undefined
  const parsedContent = parseSchemaRequest(state, subject, content).content
  const schema = withTags(parsedContent, parseSchemaTags(body, 'tagsToAdd'), parseSchemaTags(body, 'tagsToRemove'))
  // The metadata property `confluent:version` is 0 if no version was requested.
  const metadata = withMetadataVersion(parseMetadata(body['metadata']) ?? parseMetadata(content.metadata), version ?? 0)
  const previousVersion = version === undefined ? findLatestVersion(state, subject) : state.version(subject, version - 1)
  const rules = applyRuleChanges(parseRuleSet(previousVersion?.content.ruleSet), body)
  return { type, schema, references, metadata, version, ...(rules === undefined ? {} : { ruleSet: rules }) }
}

/** The request either gives a complete `ruleSet`, or changes the previous rules with `rulesToMerge` and `rulesToRemove`. */
function applyRuleChanges(previousRules: RuleSet | undefined, body: Body): RuleSet | undefined {
  const replacement = parseRuleSet(body['ruleSet'])
  const rulesToMerge = parseRuleSet(body['rulesToMerge'])
  const namesToRemove = body['rulesToRemove']
  checkRules(replacement)
  checkRules(rulesToMerge)
  if (rulesToMerge === undefined && !Array.isArray(namesToRemove)) return replacement
  if (replacement !== undefined)
    throw new RegistryError(registryCodes.invalidRules, 'ruleSet should be omitted if specifying rulesToMerge or rulesToRemove')
  const mergedRules = mergeRules(previousRules, rulesToMerge)
  const isKept = ({ name }: { readonly name?: string }): boolean => !Array.isArray(namesToRemove) || !namesToRemove.includes(name)
  if (mergedRules === undefined) return undefined
  // A rule set has one list for each phase, such as `domainRules`.
  const keptRules = Object.fromEntries(rulePhases.map(phase => [phase, mergedRules[phase]?.filter(isKept)]))
  return parseRuleSet({ ...mergedRules, ...keptRules })
}
