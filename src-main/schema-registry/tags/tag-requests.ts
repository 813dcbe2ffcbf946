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

type Body = Readonly<Record<string, unknown>>

/** Applies a registration's tag options: tags to add and remove, and whether to inherit the latest version's tags. */
export function withRequestedTags(state: RegistryView, subject: string, given: SchemaRequest, body: Body): SchemaRequest {
  const added = parseSchemaTags(body, 'schemaTagsToAdd')
  const removed = parseSchemaTags(body, 'schemaTagsToRemove')
  const previous = findLatestVersion(state, subject)?.content
  const inherited = body['propagateSchemaTags'] === true && previous?.type === given.type ? findTags(previous) : []
  const isChanged = added.length + removed.length > 0
  if (!isChanged && (inherited.length === 0 || given.schema.trim() === '')) return given
  const own = withTags(parseSchemaRequest(state, subject, given).content, added, removed)
  const schema = withTags({ type: given.type, schema: own }, inherited, [])
  // The version number in the metadata forces a new version, even if an earlier one had the same text.
  return { ...given, schema, version: given.version ?? (isChanged ? -1 : undefined) }
}

/** Builds the version that `POST …/tags` requests: an earlier one with different tags, metadata or rules. */
export function retagVersion(state: RegistryView, subject: string, { content }: StoredVersion, body: Body): SchemaRequest {
  const { type, references } = content
  const version = isPositive(body['newVersion']) ? body['newVersion'] : undefined
  const own = parseSchemaRequest(state, subject, content).content
  const schema = withTags(own, parseSchemaTags(body, 'tagsToAdd'), parseSchemaTags(body, 'tagsToRemove'))
  const metadata = withMetadataVersion(parseMetadata(body['metadata']) ?? parseMetadata(content.metadata), version ?? 0)
  const before = version === undefined ? findLatestVersion(state, subject) : state.version(subject, version - 1)
  const rules = requestedRules(parseRuleSet(before?.content.ruleSet), body)
  return { type, schema, references, metadata, version, ...(rules === undefined ? {} : { ruleSet: rules }) }
}

function requestedRules(before: RuleSet | undefined, body: Body): RuleSet | undefined {
  const whole = parseRuleSet(body['ruleSet'])
  const merged = parseRuleSet(body['rulesToMerge'])
  const names = body['rulesToRemove']
  checkRules(whole)
  checkRules(merged)
  if (merged === undefined && !Array.isArray(names)) return whole
  if (whole !== undefined)
    throw new RegistryError(registryCodes.invalidRules, 'ruleSet should be omitted if specifying rulesToMerge or rulesToRemove')
  const all = mergeRules(before, merged)
  const isKept = ({ name }: { readonly name?: string }): boolean => !Array.isArray(names) || !names.includes(name)
  return all && parseRuleSet({ ...all, ...Object.fromEntries(rulePhases.map(phase => [phase, all[phase]?.filter(isKept)])) })
}
