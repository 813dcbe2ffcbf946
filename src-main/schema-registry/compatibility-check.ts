// Checks a new schema against the earlier versions of its subject, and reports problems in the format of Confluent's registry.
// A `ReadSchema` is a schema that has been parsed. `findReadProblems(reader, writer)` lists why one schema cannot read the other's data.
import { isObject } from '../shared/json/is-object.ts'
import { type Problem, problemsMax } from '../formats/compatibility/problem.ts'
import { settingsFor } from './find.ts'
import type { ParsedSchema, ParsedVersions } from './schema-request.ts'
import type { SchemaContent, StoredVersion } from './storage/records.ts'
import type { RegistryView } from './storage/registry-state.ts'
import { type ReadSchema, findReadProblems } from './read-schema.ts'
import type { CompatibilityLevel } from './settings.ts'

interface EarlierSchema {
  readonly version: number
  /** Parses the schema. This is a function so that versions which are not checked are never parsed. */
  read(): ReadSchema
}

interface Incompatible {
  readonly version: number
  /** BACKWARD if the new schema cannot read the data of this version, and FORWARD if this version cannot read the new schema's. */
  readonly direction: 'BACKWARD' | 'FORWARD'
  readonly problems: readonly Problem[]
}

/**
 * Returns the first incompatibility between a schema and the earlier ones, which are sorted by version. Only the latest is checked,
 * unless the level is transitive. `isLenient` allows more changes to JSON schemas.
 */
export function findFirstIncompatibility(
  next: ReadSchema,
  earlier: readonly EarlierSchema[],
  level: CompatibilityLevel,
  isLenient = false,
): Incompatible | undefined {
  if (level === 'NONE') return undefined
  const versionsToCheck = level.endsWith('_TRANSITIVE') ? earlier.toReversed() : earlier.slice(-1)
  for (const { version, read } of versionsToCheck) {
    const previous = read()
    // The level FULL checks both directions.
    if (!level.startsWith('FORWARD')) {
      const problems = findReadProblems(next, previous, isLenient)
      if (problems.length > 0) return { version, direction: 'BACKWARD', problems }
    }
    if (!level.startsWith('BACKWARD')) {
      const problems = findReadProblems(previous, next, isLenient)
      if (problems.length > 0) return { version, direction: 'FORWARD', problems }
    }
  }
  return undefined
}

/** Lists why a schema is incompatible with the earlier versions under the subject's settings; empty if it is compatible. */
export function describeIncompatibilities(
  state: RegistryView,
  parsedVersions: ParsedVersions,
  subject: string,
  { schema, content }: ParsedSchema,
  earlier: readonly StoredVersion[],
): readonly string[] {
  const {
    compatibilityLevel: level,
    compatibilityGroup: group,
    compatibilityPolicy,
    validateFields = false,
  } = settingsFor(state, subject)
  const reservedNameProblems = validateFields ? checkReservedNames(schema, content, earlier.at(-1)?.content) : []
  // A compatibility group is the name of a metadata property. Only versions with the same value for it are compared.
  const compared = earlier
    .filter(it => group === undefined || readGroupValue(it.content, group) === readGroupValue(content, group))
    .map(it => ({ version: it.version, read: () => parsedVersions.read(state, it) }))
  const incompatibility = findFirstIncompatibility(schema, compared, level, compatibilityPolicy === 'LENIENT')
  const incompatibleVersion = earlier.find(it => it.version === incompatibility?.version)
  const problems = [
    ...reservedNameProblems,
    ...(incompatibility === undefined ? [] : formatProblems(incompatibility, incompatibleVersion?.content.schema ?? '')),
  ]
  return problems.length === 0 ? [] : [...problems, `{validateFields: '${validateFields}', compatibility: '${level}'}`]
}

const readGroupValue = ({ metadata }: SchemaContent, group: string): string | undefined => metadata?.properties?.[group]

function formatProblems({ version, direction, problems }: Incompatible, oldSchema: string): readonly string[] {
  const reader = direction === 'BACKWARD' ? 'the new schema' : 'the old schema'
  const asText = ({ rule, path, text }: Problem) => `{errorType:'${rule}', description:'${path} in ${reader}: ${text}'}`
  return [
    ...problems.slice(0, problemsMax).map(asText),
    `{oldSchemaVersion: ${version}}`,
    `{oldSchema: '${oldSchema.slice(0, 10_000)}'}`,
  ]
}

/** Returns the field names that the metadata reserves, in a comma-separated property. */
const listReservedNames = (content: SchemaContent | undefined): readonly string[] =>
  (content?.metadata?.properties?.['confluent:reserved'] ?? '')
    .split(',')
    .map(name => name.trim())
    .filter(name => name !== '')

/** Checks the reserved field names: a name that the previous version reserves must stay reserved, and no field may have a reserved name. */
function checkReservedNames(
  schema: ReadSchema,
  content: SchemaContent,
  previousContent: SchemaContent | undefined,
): readonly string[] {
  const reserved = listReservedNames(content)
  const fields = listFieldNames(schema)
  return [
    ...listReservedNames(previousContent)
      .filter(name => !reserved.includes(name))
      .map(name => `{errorType:'RESERVED_FIELD_REMOVED', description:'${name} is no longer reserved'}`),
    ...reserved
      .filter(name => fields.includes(name))
      .map(name => `{errorType:'FIELD_CONFLICTS_WITH_RESERVED_FIELD', description:'the field ${name} has a reserved name'}`),
  ]
}

function listFieldNames(parsed: ReadSchema): readonly string[] {
  switch (parsed.type) {
    case 'AVRO':
      return parsed.schema.kind === 'record' ? parsed.schema.fields.map(field => field.name) : []
    case 'JSON': {
      const { root } = parsed.schema
      return isObject(root) && isObject(root['properties']) ? Object.keys(root['properties']) : []
    }
    case 'PROTOBUF':
      return parsed.schema.own.file.messages.flatMap(message => message.fields.map(field => field.name))
  }
}
