// Converts between the records of the `_schemas` topic and the changes to the schema registry that they mean. The format is that of
// Confluent's registry: keys and values are JSON, the key's `keytype` says what a record is about, and a tombstone removes it. For example:
//
//   key    {"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1}
//   value  {"subject":"orders-value","version":1,"id":7,"md5":"…","schema":"…","deleted":false}
//
// A *context* is a namespace for subjects and ids, and an *association* links a subject to a topic.
import type { SchemaType } from '../../contract/views/registry.ts'
import type { SchemaReference } from '../../formats/decoders/schemas/schema-references.ts'
import { type Association, type AssociationKey, associationKey } from '../associations/association.ts'
import { md5Of } from '../guid.ts'
import type { Metadata, RuleSet } from '../metadata.ts'
import { type Mode, type SubjectSettings, updateSettings, modeOf } from '../settings.ts'
import { isObject } from '../../shared/json/is-object.ts'

/** The content of a schema, independent of its subject. */
export interface SchemaContent {
  readonly type: SchemaType
  readonly schema: string
  readonly references: readonly SchemaReference[]
  /** The metadata and the rules are stored for the clients that use them. */
  readonly metadata?: Metadata
  readonly ruleSet?: RuleSet
  /** The schema's GUID, which is an MD5 hash, in Base64. Older releases did not store it. */
  readonly md5?: string
}

export interface StoredVersion {
  /** The name includes the context, as in `:.shop:orders-value`, unless that is the default context. */
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly content: SchemaContent
  /** A soft-deleted version stays stored until it is removed permanently. */
  readonly isDeleted: boolean
}

/** A change to the registry, stored as one record of `_schemas`. */
export type RegistryChange =
  /** Adds a version, or replaces the one with the same subject and number. */
  | { readonly kind: 'version'; readonly version: StoredVersion }
  /** Deletes a version permanently. */
  | { readonly kind: 'version removed'; readonly subject: string; readonly version: number }
  /** Soft-deletes the versions up to and including `upTo`. */
  | { readonly kind: 'subject deleted'; readonly subject: string; readonly upTo: number }
  /** Permanently removes soft-deleted versions. `subject` names a subject or a context, or is null for the whole registry. */
  | { readonly kind: 'subject cleared'; readonly subject: string | null }
  /** A null subject means the global settings. Null settings are removed. */
  | { readonly kind: 'settings'; readonly subject: string | null; readonly settings: SubjectSettings | null }
  /** A null subject means the global mode. A null mode is removed. */
  | { readonly kind: 'mode'; readonly subject: string | null; readonly mode: Mode | null }
  /** Adds a context to the list of contexts, or removes it. A context stays listed until it is deleted, even without subjects. */
  | { readonly kind: 'context'; readonly context: string; readonly isListed: boolean }
  /** A null association is removed. */
  | { readonly kind: 'association'; readonly key: AssociationKey; readonly association: Association | null }
  /** Remembers the highest id of each context, so that the id of a permanently deleted schema is never assigned again. */
  | { readonly kind: 'highest ids'; readonly ids: Readonly<Record<string, number>> }

export interface RegistryRecord {
  readonly key: string
  readonly value: string | null
}

/** A parsed JSON object. */
type Members = Readonly<Record<string, unknown>>

/** Returns undefined for a record that this registry ignores, such as a damaged one or one that a newer registry wrote. */
export function parseRegistryRecord({ key, value }: RegistryRecord): RegistryChange | undefined {
  const keyFields = parseObject(key)
  if (keyFields === undefined) return undefined
  if (value === null) return parseChange(keyFields, null)
  const valueFields = parseObject(value)
  return valueFields === undefined ? undefined : parseChange(keyFields, valueFields)
}

/** The members of a record's value. As in Kafka, null is a tombstone. */
type ValueFields = Members | null

function parseChange(keyFields: Members, valueFields: ValueFields): RegistryChange | undefined {
  const isTombstone = valueFields === null
  const subject = typeof keyFields['subject'] === 'string' ? keyFields['subject'] : null
  switch (keyFields['keytype']) {
    case 'SCHEMA':
      return subject === null ? undefined : parseVersionChange(subject, keyFields['version'], valueFields)
    case 'DELETE_SUBJECT':
      if (subject === null || isTombstone) return undefined
      return { kind: 'subject deleted', subject, upTo: Number(valueFields['version'] ?? 0) }
    case 'CLEAR_SUBJECT':
      return isTombstone ? undefined : { kind: 'subject cleared', subject }
    case 'CONFIG':
      return { kind: 'settings', subject, settings: isTombstone ? null : parseSettings(valueFields) }
    case 'MODE':
      return { kind: 'mode', subject, mode: modeOf(valueFields?.['mode']) ?? null }
    case 'CONTEXT':
      return { kind: 'context', context: String(keyFields['context']), isListed: !isTombstone }
    case 'ASSOC':
      return parseAssociationChange(keyFields, valueFields)
    case 'NOOP':
      // Other registries ignore the value of a NOOP record, so this registry can keep its highest ids there.
      return isTombstone ? undefined : { kind: 'highest ids', ids: keepPositiveIntegers(valueFields['highestIds']) }
    default:
      return undefined
  }
}

/** Applying a value's members to empty settings gives exactly the settings that the value has. */
const parseSettings = (valueFields: Members): SubjectSettings => updateSettings({}, valueFields)

function parseVersionChange(subject: string, version: unknown, valueFields: ValueFields): RegistryChange | undefined {
  if (!isPositive(version)) return undefined
  if (valueFields === null) return { kind: 'version removed', subject, version }
  const { id, schema, deleted, md5 } = valueFields
  const type = parseSchemaType(valueFields['schemaType'])
  if (!isPositive(id) || typeof schema !== 'string' || type === undefined) return undefined
  const content = {
    type,
    schema,
    references: parseReferences(valueFields['references']),
    ...pickMetadataAndRules(valueFields),
    ...(typeof md5 === 'string' && md5Pattern.test(md5) ? { md5 } : {}),
  }
  const storedVersion: StoredVersion = { subject, version, id, content, isDeleted: deleted === true }
  return { kind: 'version', version: storedVersion }
}

function parseAssociationChange(keyFields: Members, valueFields: ValueFields): RegistryChange {
  const key = associationKey(keyFields)
  if (valueFields === null) return { kind: 'association', key, association: null }
  const { guid, resourceId, lifecycle, frozen, createTs, updateTs } = valueFields
  const association = {
    ...key,
    guid: String(guid),
    resourceId: String(resourceId),
    frozen: frozen === true,
    lifecycle: lifecycle === 'STRONG' ? ('STRONG' as const) : ('WEAK' as const),
    ...(isPositive(createTs) ? { createTs } : {}),
    ...(isPositive(updateTs) ? { updateTs } : {}),
  }
  return { kind: 'association', key, association }
}

/** A missing type means Avro, which used to be the only type. Returns undefined for an unknown type. */
export function parseSchemaType(given: unknown): SchemaType | undefined {
  if (given === undefined || given === null || given === '') return 'AVRO'
  const name = String(given).toUpperCase()
  return name === 'AVRO' || name === 'JSON' || name === 'PROTOBUF' ? name : undefined
}

/** The metadata and the rules are kept exactly as stored, because the GUIDs of older releases depend on the order of their members. */
const pickMetadataAndRules = ({ metadata, ruleSet }: Members): Pick<SchemaContent, 'metadata' | 'ruleSet'> => ({
  ...(isObject(metadata) ? { metadata } : {}),
  ...(isObject(ruleSet) ? { ruleSet } : {}),
})

/** 16 bytes in Base64. */
const md5Pattern = /^[A-Za-z0-9+/]{22}==$/

/** Returns the valid references and ignores everything else. */
export const parseReferences = (given: unknown): readonly SchemaReference[] =>
  (Array.isArray(given) ? given : []).flatMap((it: unknown) => {
    const { name, subject, version } = (it ?? {}) as Members
    return typeof name === 'string' && typeof subject === 'string' && Number.isInteger(version)
      ? [{ name, subject, version: version as number }]
      : []
  })

export const isPositive = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0

const keepPositiveIntegers = (given: unknown): Readonly<Record<string, number>> =>
  Object.fromEntries(Object.entries((given ?? {}) as Members).filter((it): it is [string, number] => isPositive(it[1])))

function parseObject(text: string): Members | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return isObject(value) ? value : undefined
  } catch {
    return undefined
  }
}

/** Formats a record like Confluent's registry, with the same order of members, because compaction compares keys byte by byte. */
export function recordOf(change: RegistryChange): RegistryRecord {
  switch (change.kind) {
    case 'version':
      return { key: formatVersionKey(change.version), value: JSON.stringify(buildVersionValue(change.version)) }
    case 'version removed':
      return { key: formatVersionKey(change), value: null }
    case 'subject deleted': {
      const { subject, upTo: version } = change
      return toJsonRecord({ keytype: 'DELETE_SUBJECT', subject, magic: 0 }, { subject, version })
    }
    case 'subject cleared':
      return toJsonRecord({ keytype: 'CLEAR_SUBJECT', subject: change.subject, magic: 0 }, { subject: change.subject })
    case 'settings':
      return toJsonRecord({ keytype: 'CONFIG', subject: change.subject, magic: 0 }, change.settings)
    case 'mode':
      return toJsonRecord(
        { keytype: 'MODE', subject: change.subject, magic: 0 },
        change.mode === null ? null : { mode: change.mode },
      )
    case 'context': {
      const tenantAndContext = { tenant: 'default', context: change.context }
      return toJsonRecord({ keytype: 'CONTEXT', ...tenantAndContext, magic: 0 }, change.isListed ? tenantAndContext : null)
    }
    case 'association': {
      const tenant = 'default'
      const { key, association } = change
      return toJsonRecord({ keytype: 'ASSOC', tenant, ...key, magic: 0 }, association && { ...association, tenant })
    }
    case 'highest ids':
      return toJsonRecord({ keytype: 'NOOP', magic: 0 }, { highestIds: change.ids })
  }
}

const toJsonRecord = (key: object, value: object | null): RegistryRecord => ({
  key: JSON.stringify(key),
  value: value === null ? null : JSON.stringify(value),
})

const formatVersionKey = ({ subject, version }: { readonly subject: string; readonly version: number }): string =>
  JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 })

function buildVersionValue({ subject, version, id, content, isDeleted }: StoredVersion): object {
  const { type, schema, references, metadata, ruleSet } = content
  return {
    subject,
    version,
    id,
    md5: md5Of(content),
    ...(type === 'AVRO' ? {} : { schemaType: type }),
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    schema,
    deleted: isDeleted,
  }
}
