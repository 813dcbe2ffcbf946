// Parses, validates and merges the metadata and rules that a schema can have in Confluent's Schema Registry (a "data contract").
// A rule set has three lists of rules, called phases: migrations between schema versions, rules for the data, and rules for its encoding.
import { isObject } from '../shared/json/is-object.ts'
import { registryCodes, RegistryError } from './registry-error.ts'

const nameCharactersMax = 256
const ruleKinds = ['TRANSFORM', 'CONDITION']
const migrationModes = ['UPGRADE', 'DOWNGRADE', 'UPDOWN']
const dataModes = ['WRITE', 'READ', 'WRITEREAD']

/** Rejects rules that clients could not apply. */
export function checkRules(rules: RuleSet | undefined): void {
  const names = new Set<string | undefined>()
  for (const phase of rulePhases)
    for (const rule of rules?.[phase] ?? []) {
      const allowedModes = phase === 'migrationRules' ? migrationModes : dataModes
      const problem = names.has(rule.name) ? 'has the name of another rule' : findRuleProblem(rule, allowedModes)
      if (problem !== undefined)
        throw new RegistryError(
          registryCodes.invalidRules,
          `Invalid rule set: the rule ${JSON.stringify(rule.name ?? '')} ${problem}`,
        )
      names.add(rule.name)
    }
}

function findRuleProblem(
  { name = '', kind, mode, type, onSuccess = '', onFailure = '' }: DataRule,
  allowedModes: readonly string[],
): string | undefined {
  if (name === '') return 'has no name'
  if (name.length > nameCharactersMax) return `has a name with more than ${nameCharactersMax} characters`
  if (!/^[\p{L}_][\p{L}\p{Nd}_-]*$/u.test(name)) return 'has a name with other characters than letters, digits, _ and -'
  if (!ruleKinds.includes(kind)) return `has the unknown kind ${kind}`
  if (!allowedModes.includes(mode)) return `has the mode ${mode}, but can only have ${allowedModes.join(', ')}`
  if (type === undefined) return 'has no type'
  // A rule that runs in both directions may have one action for each, separated by a comma, as in `ERROR,NONE`.
  const isTwoWay = mode === 'WRITEREAD' || mode === 'UPDOWN'
  return !isTwoWay && `${onSuccess}${onFailure}`.includes(',') ? `can have only one action in the mode ${mode}` : undefined
}

/** The metadata of a data contract. */
export interface Metadata {
  /** Tags for parts of the schema, by their path. */
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  /** The names of secret properties. */
  readonly sensitive?: readonly string[]
}

/** A rule that clients apply to data before producing or after consuming it. The registry only stores it. */
export interface DataRule {
  readonly name?: string
  readonly doc?: string
  readonly kind: string
  readonly mode: string
  readonly type?: string
  readonly tags?: readonly string[]
  readonly params?: Readonly<Record<string, string>>
  readonly expr?: string
  readonly onSuccess?: string
  readonly onFailure?: string
  readonly disabled: boolean
}

export const rulePhases = ['migrationRules', 'domainRules', 'encodingRules'] as const

export interface RuleSet {
  readonly migrationRules?: readonly DataRule[]
  readonly domainRules?: readonly DataRule[]
  readonly encodingRules?: readonly DataRule[]
  readonly enableAt?: string
}

type Members = Readonly<Record<string, unknown>>

const asObject = (json: unknown): Members | undefined => (isObject(json) ? json : undefined)

/** Omits undefined and empty members, as Confluent's registry does. */
const omitEmpty = (members: Members): object => Object.fromEntries(Object.entries(members).filter(([, value]) => !isEmpty(value)))

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === '' || (typeof value === 'object' && value !== null && Object.keys(value).length === 0)

const toText = (json: unknown): string | undefined =>
  json === undefined || json === null || typeof json === 'object' ? undefined : String(json)
const toSortedTexts = (json: unknown): readonly string[] => (Array.isArray(json) ? [...new Set(json.map(String))].sort() : [])
const toSortedMap = <T>(json: unknown, read: (value: unknown) => T): Readonly<Record<string, T>> =>
  Object.fromEntries(
    Object.entries(asObject(json) ?? {})
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, value]) => [name, read(value)]),
  )

/** Parses metadata into a canonical form with sorted members. Undefined if there is none. */
export function parseMetadata(json: unknown): Metadata | undefined {
  const members = asObject(json)
  if (members === undefined) return undefined
  return omitEmpty({
    tags: toSortedMap(members['tags'], toSortedTexts),
    properties: toSortedMap(members['properties'], value => toText(value) ?? ''),
    sensitive: toSortedTexts(members['sensitive']),
  }) as Metadata
}

export function parseRuleSet(json: unknown): RuleSet | undefined {
  const members = asObject(json)
  if (members === undefined) return undefined
  const phases = rulePhases.map(phase => [phase, Array.isArray(members[phase]) ? members[phase].map(parseRule) : undefined])
  return omitEmpty({ ...Object.fromEntries(phases), enableAt: toText(members['enableAt']) }) as RuleSet
}

function parseRule(json: unknown): DataRule {
  const rule = asObject(json) ?? {}
  return omitEmpty({
    name: toText(rule['name']),
    doc: toText(rule['doc']),
    kind: toText(rule['kind']) ?? 'TRANSFORM',
    mode: toText(rule['mode']) ?? 'WRITEREAD',
    type: toText(rule['type']),
    tags: toSortedTexts(rule['tags']),
    params: toSortedMap(rule['params'], value => toText(value) ?? ''),
    expr: toText(rule['expr']),
    onSuccess: toText(rule['onSuccess']),
    onFailure: toText(rule['onFailure']),
    disabled: rule['disabled'] === true,
  }) as DataRule
}

/** `next` wins where both have the same property or tag. */
export function mergeMetadata(old: Metadata | undefined, next: Metadata | undefined): Metadata | undefined {
  if (old === undefined || next === undefined) return next ?? old
  return parseMetadata({
    tags: { ...old.tags, ...next.tags },
    properties: { ...old.properties, ...next.properties },
    sensitive: [...(old.sensitive ?? []), ...(next.sensitive ?? [])],
  })
}

/** Rules of `next` replace those with the same name. */
export function mergeRules(old: RuleSet | undefined, next: RuleSet | undefined): RuleSet | undefined {
  if (old === undefined || next === undefined) return next ?? old
  const merged = rulePhases.map(phase => {
    const before = old[phase] ?? []
    const after = next[phase] ?? []
    return [phase, [...before.filter(rule => !after.some(it => it.name === rule.name)), ...after]]
  })
  return parseRuleSet({ ...Object.fromEntries(merged), enableAt: next.enableAt ?? old.enableAt })
}

/** The metadata property that holds the schema's version number. */
const versionProperty = 'confluent:version'

export const metadataVersion = (metadata: Metadata | undefined): string | undefined => metadata?.properties?.[versionProperty]

export const withMetadataVersion = (metadata: Metadata | undefined, version: number): Metadata =>
  parseMetadata({ ...metadata, properties: { ...metadata?.properties, [versionProperty]: String(version) } }) as Metadata

export function withoutMetadataVersion(metadata: Metadata | undefined): Metadata | undefined {
  if (metadataVersion(metadata) === undefined) return metadata
  const { [versionProperty]: _removed, ...properties } = metadata?.properties ?? {}
  return parseMetadata({ ...metadata, properties })
}
