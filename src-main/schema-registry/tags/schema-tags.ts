// Reads and changes the tags in a schema, such as `PII` on the field `Order.email`. A schema registry's rules select fields by these tags.
// Each schema type stores tags and forms paths in its own way, so each has a `retag…` function. It visits every record and field, passes
// the current tags to a callback, and returns the schema's text with the tags that the callback has returned.
import { registryCodes, RegistryError } from '../registry-error.ts'
import type { SchemaContent } from '../storage/records.ts'
import { parseJson, writeJson } from '../../formats/compatibility/json-text.ts'
import { formatDocument } from '../../formats/compatibility/protobuf/document-text.ts'
import { parseDocument } from '../../formats/decoders/protobuf/parsing/parse-document.ts'
import type { DocumentField, DocumentMessage } from '../../formats/decoders/protobuf/parsing/proto-document.ts'
import { listJsonSchemaParts } from './json-schema-parts.ts'
import { retagProtoOptions } from './protobuf-tag-options.ts'

/** A record or a field of a schema, named as Confluent's registry names it. */
interface SchemaEntity {
  readonly entityPath: string
  readonly entityType: 'sr_record' | 'sr_field'
}

/** All the names by which one record or field can be addressed, such as `shop.Order` and `Order`. The first one is canonical. */
type EntityNames = readonly [SchemaEntity, ...SchemaEntity[]]

/** Called for each record and field of a schema. Returns its new tags, or the same array to leave it unchanged. */
type Retag = (names: EntityNames, tags: readonly string[]) => readonly string[]

export const recordEntity = (entityPath: string): SchemaEntity => ({ entityPath, entityType: 'sr_record' })
export const fieldEntity = (entityPath: string): SchemaEntity => ({ entityPath, entityType: 'sr_field' })

/** The tags of one record or field. */
export interface SchemaTags {
  readonly schemaEntity: SchemaEntity
  readonly tags: readonly string[]
}

type SchemaText = Pick<SchemaContent, 'type' | 'schema'>

const retagFunctions = { AVRO: retagAvro, JSON: retagJsonSchema, PROTOBUF: retagProto }

/** Returns the records and fields of a valid schema that have tags. */
export function findTags({ type, schema }: SchemaText): readonly SchemaTags[] {
  const found: SchemaTags[] = []
  retagFunctions[type](schema, ([schemaEntity], tags) => {
    if (tags.length > 0) found.push({ schemaEntity, tags })
    return tags
  })
  return found
}

/** Adds and then removes tags in a valid schema. Rejects a path that the schema does not have. */
export function withTags({ type, schema }: SchemaText, added: readonly SchemaTags[], removed: readonly SchemaTags[]): string {
  const unappliedChanges = new Set([...added, ...removed])
  /** Each change is applied only once, so a short name that matches several parts refers to the first of them. */
  const takeTags = (changes: readonly SchemaTags[], names: EntityNames): readonly string[] => {
    const matchingChanges = changes.filter(
      it => unappliedChanges.has(it) && names.some(name => isSameEntity(name, it.schemaEntity)),
    )
    for (const change of matchingChanges) unappliedChanges.delete(change)
    return matchingChanges.flatMap(it => it.tags)
  }
  const text = retagFunctions[type](schema, (names, tags) => {
    const tagsToAdd = takeTags(added, names)
    const tagsToRemove = takeTags(removed, names)
    if (tagsToAdd.length === 0 && tagsToRemove.length === 0) return tags
    return [...new Set([...tags, ...tagsToAdd])].filter(tag => !tagsToRemove.includes(tag))
  })
  const [missing] = unappliedChanges
  if (missing === undefined) return text
  throw new RegistryError(
    registryCodes.invalidSchema,
    `No matching path '${missing.schemaEntity.entityPath}' found in the schema`,
  )
}

/** A requested path may start with a dot. */
const isSameEntity = (actual: SchemaEntity, requested: SchemaEntity): boolean =>
  actual.entityType === requested.entityType && actual.entityPath === requested.entityPath.replace(/^\./, '')

/** Reads a list of tags from a request body. Rejects a malformed list. */
export function parseSchemaTags(body: Readonly<Record<string, unknown>>, name: string): readonly SchemaTags[] {
  const given = body[name] ?? []
  if (Array.isArray(given) && given.every(isSchemaTags)) return given
  const form = '{"schemaEntity": {"entityPath": "…", "entityType": "sr_record" or "sr_field"}, "tags": ["…"]}'
  throw new RegistryError(registryCodes.badRequest, `${name} must be a list of ${form}`)
}

function isSchemaTags(given: unknown): given is SchemaTags {
  const { schemaEntity: entity, tags } = (given ?? {}) as {
    readonly schemaEntity?: Partial<SchemaEntity>
    readonly tags?: unknown
  }
  const isEntity =
    typeof entity?.entityPath === 'string' && (entity.entityType === 'sr_record' || entity.entityType === 'sr_field')
  return isEntity && Array.isArray(tags) && tags.every(tag => typeof tag === 'string')
}

/** Paths leave out the package: `Order.Line.price`. Tags are in the options `confluent.message_meta` and `confluent.field_meta`. */
function retagProto(text: string, retag: Retag): string {
  const document = parseDocument(text)
  return formatDocument({ ...document, messages: document.messages.map(it => retagMessage(it, it.name, retag)) })
}

function retagMessage(message: DocumentMessage, path: string, retag: Retag): DocumentMessage {
  // A field of a oneof can be addressed with or without the name of the oneof. For any other field, the two names are the same.
  const retagField = (field: DocumentField, parentPath: string): DocumentField => {
    const names: EntityNames = [fieldEntity(`${path}.${field.name}`), fieldEntity(`${parentPath}.${field.name}`)]
    return { ...field, options: retagProtoOptions(field.options, 'field_meta', tags => retag(names, tags)) }
  }
  return {
    ...message,
    options: retagProtoOptions(message.options, 'message_meta', tags => retag([recordEntity(path)], tags)),
    oneofs: message.oneofs.map(it => ({ ...it, fields: it.fields.map(field => retagField(field, `${path}.${it.name}`)) })),
    fields: message.fields.map(field => retagField(field, path)),
    messages: message.messages.map(nested => retagMessage(nested, `${path}.${nested.name}`, retag)),
  }
}

/** A JSON object in an Avro schema or a JSON Schema. */
type JsonObject = Record<string, unknown>

const tagsAttribute = 'confluent:tags'

const isJsonObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null && !Array.isArray(value)
const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])

/** Changes the tags of a record or field in place. Avro and JSON Schema both keep them in the attribute `confluent:tags`. */
function retagNode(node: JsonObject, names: EntityNames, retag: Retag): void {
  const oldTags = asArray(node[tagsAttribute]).map(String)
  const newTags = retag(names, oldTags)
  if (newTags !== oldTags) node[tagsAttribute] = newTags.length === 0 ? undefined : newTags
}

/** A record can be addressed with or without its namespace. A record that declares none inherits that of its enclosing record. */
function retagAvro(text: string, retag: Retag): string {
  const visit = (type: unknown, outerNamespace: string): void => {
    // A union is written as a list of types.
    if (Array.isArray(type)) return type.forEach(branch => visit(branch, outerNamespace))
    if (!isJsonObject(type)) return
    // Only a record has `fields`. The `items` of an array and the `values` of a map can be records too.
    if (!Array.isArray(type['fields'])) return visit(type['items'] ?? type['values'], outerNamespace)
    const name = String(type['name'])
    const namespace = String(type['namespace'] ?? outerNamespace)
    const fullName = namespace === '' ? name : `${namespace}.${name}`
    retagNode(type, [recordEntity(fullName), recordEntity(name)], retag)
    for (const field of asArray(type['fields']).filter(isJsonObject)) {
      retagNode(field, [fieldEntity(`${fullName}.${field['name']}`), fieldEntity(`${name}.${field['name']}`)], retag)
      visit(field['type'], namespace)
    }
  }
  const schema = parseJson(text)
  visit(schema, '')
  return writeJson(schema)
}

/** A property is a field, but it can also be addressed as the record that is its value. */
function retagJsonSchema(text: string, retag: Retag): string {
  // Numbers stay exactly as they are written.
  const schema = parseJson(text, token => token)
  for (const { kind, path, node } of listJsonSchemaParts(schema)) {
    const names: EntityNames = kind === 'object' ? [recordEntity(path)] : [fieldEntity(path), recordEntity(`${path}.object`)]
    retagNode(node, names, retag)
  }
  return writeJson(schema)
}
