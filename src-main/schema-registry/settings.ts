// The configs and modes of the built-in schema registry, with the same names as in Confluent's REST API.
import { type Metadata, parseMetadata, type RuleSet, parseRuleSet } from './metadata.ts'

export const compatibilityLevels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const
export type CompatibilityLevel = (typeof compatibilityLevels)[number]

/** How strictly JSON schemas are compared. */
const policies = ['STRICT', 'LENIENT'] as const
type CompatibilityPolicy = (typeof policies)[number]

export const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const
export type Mode = (typeof modes)[number]

export const defaultLevel: CompatibilityLevel = 'BACKWARD'
export const defaultMode: Mode = 'READWRITE'

/** The config of a subject, a context or the whole registry. */
export interface SubjectSettings {
  /** Another subject that serves the requests for this one. */
  readonly alias?: string
  /** Confluent's alias for data encryption keys (DEKs). It is only stored and returned. */
  readonly aliasForDeks?: string
  readonly normalize?: boolean
  readonly validateFields?: boolean
  readonly validateNewSchemas?: boolean
  readonly validateRules?: boolean
  readonly compatibilityLevel?: CompatibilityLevel
  readonly compatibilityPolicy?: CompatibilityPolicy
  /** The name of a metadata property. Only schemas with the same value for it are compared. */
  readonly compatibilityGroup?: string
  readonly defaultMetadata?: Metadata
  readonly overrideMetadata?: Metadata
  readonly defaultRuleSet?: RuleSet
  readonly overrideRuleSet?: RuleSet
}

/** The parser returns undefined for an unknown name. It accepts lower case, as in Confluent's documentation. */
const createEnumParser =
  <T extends string>(names: readonly T[]) =>
  (input: unknown): T | undefined =>
    names.find(name => name === String(input).toUpperCase())
export const compatibilityLevelOf = createEnumParser(compatibilityLevels)
export const modeOf = createEnumParser(modes)

const parseString = (input: unknown): string | undefined => (typeof input === 'string' ? input : undefined)

function parseBoolean(input: unknown): boolean | undefined {
  if (input === true || input === 'true') return true
  if (input === false || input === 'false') return false
  return undefined
}

/** The parser of each setting, in the order used in responses and stored records. */
const parsers: { readonly [Name in keyof Required<SubjectSettings>]: (input: unknown) => SubjectSettings[Name] | undefined } = {
  alias: parseString,
  aliasForDeks: parseString,
  normalize: parseBoolean,
  validateFields: parseBoolean,
  validateNewSchemas: parseBoolean,
  validateRules: parseBoolean,
  compatibilityLevel: compatibilityLevelOf,
  compatibilityPolicy: createEnumParser(policies),
  compatibilityGroup: parseString,
  defaultMetadata: parseMetadata,
  overrideMetadata: parseMetadata,
  defaultRuleSet: parseRuleSet,
  overrideRuleSet: parseRuleSet,
}

/** Applies an update: null removes a setting, and settings that are not mentioned are kept. */
export function updateSettings(current: SubjectSettings, input: Readonly<Record<string, unknown>>): SubjectSettings {
  const entries = Object.entries(parsers).flatMap(([name, parse]) => {
    const value = input[name] === undefined ? current[name as keyof SubjectSettings] : parse(input[name])
    return value === undefined ? [] : [[name, value]]
  })
  return Object.fromEntries(entries) as SubjectSettings
}
