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
  read(): ReadSchema
}

interface Incompatible {
  readonly version: number
  /** Which of the two schemas fails to read the other's data. */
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
  const counting = level.endsWith('_TRANSITIVE') ? earlier.toReversed() : earlier.slice(-1)
  for (const { version, read } of counting) {
    const previous = read()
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
  parsed: ParsedVersions,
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
  const reserved = validateFields ? reservedProblems(schema, content, earlier.at(-1)?.content) : []
  const compared = earlier
    .filter(it => group === undefined || groupOf(it.content, group) === groupOf(content, group))
    .map(it => ({ version: it.version, read: () => parsed.read(state, it) }))
  const broken = findFirstIncompatibility(schema, compared, level, compatibilityPolicy === 'LENIENT')
  const old = earlier.find(it => it.version === broken?.version)
  const problems = [...reserved, ...(broken === undefined ? [] : problemTexts(broken, old?.content.schema ?? ''))]
  return problems.length === 0 ? [] : [...problems, `{validateFields: '${validateFields}', compatibility: '${level}'}`]
}

const groupOf = ({ metadata }: SchemaContent, group: string): string | undefined => metadata?.properties?.[group]

function problemTexts({ version, direction, problems }: Incompatible, old: string): readonly string[] {
  const reader = direction === 'BACKWARD' ? 'the new schema' : 'the old schema'
  const asText = ({ rule, path, text }: Problem) => `{errorType:'${rule}', description:'${path} in ${reader}: ${text}'}`
  return [
    ...problems.slice(0, problemsMax).map(asText),
    `{oldSchemaVersion: ${version}}`,
    `{oldSchema: '${old.slice(0, 10_000)}'}`,
  ]
}

/** Returns the field names that the metadata reserves, in a comma-separated property. */
const reservedIn = (content: SchemaContent | undefined): readonly string[] =>
  (content?.metadata?.properties?.['confluent:reserved'] ?? '')
    .split(',')
    .map(name => name.trim())
    .filter(name => name !== '')

/** A reserved name must stay reserved, and no field may have it. */
function reservedProblems(read: ReadSchema, now: SchemaContent, before: SchemaContent | undefined): readonly string[] {
  const reserved = reservedIn(now)
  const fields = fieldsOf(read)
  return [
    ...reservedIn(before)
      .filter(name => !reserved.includes(name))
      .map(name => `{errorType:'RESERVED_FIELD_REMOVED', description:'${name} is no longer reserved'}`),
    ...reserved
      .filter(name => fields.includes(name))
      .map(name => `{errorType:'FIELD_CONFLICTS_WITH_RESERVED_FIELD', description:'the field ${name} has a reserved name'}`),
  ]
}

function fieldsOf(read: ReadSchema): readonly string[] {
  switch (read.type) {
    case 'AVRO':
      return read.schema.kind === 'record' ? read.schema.fields.map(field => field.name) : []
    case 'JSON': {
      const { root } = read.schema
      return isObject(root) && isObject(root['properties']) ? Object.keys(root['properties']) : []
    }
    case 'PROTOBUF':
      return read.schema.own.file.messages.flatMap(message => message.fields.map(field => field.name))
  }
}
