// Reads and changes the tags in a schema, such as `PII` on the field `Order.email`. A schema registry's rules select fields by these tags.
// Each schema type stores tags and forms paths in its own way, so each has a `retag…` function. It visits every record and field, passes
// the current tags to a callback, and returns the schema's text with the tags that the callback has returned.
import { registryCodes, RegistryError } from '../registry-error.ts'
import type { SchemaContent } from '../storage/records.ts'
import { parseJson, writeJson } from '../../formats/compatibility/json-text.ts'
import { formatDocument } from '../../formats/compatibility/protobuf/document-text.ts'
import { parseDocument } from '../../formats/decoders/protobuf/parse-document.ts'
import type { DocumentField, DocumentMessage, OptionValue, ProtoOption } from '../../formats/decoders/protobuf/proto-document.ts'

/** A record or a field of a schema, named as Confluent's registry names it. */
interface SchemaEntity {
  readonly entityPath: string
  readonly entityType: 'sr_record' | 'sr_field'
}

/**
 * Called for each taggable part of a schema. `names` are the ways to address the part, the canonical one first. Returns its new tags, or
 * the same array to leave it unchanged.
 */
type Retag = (names: readonly [SchemaEntity, ...SchemaEntity[]], tags: readonly string[]) => readonly string[]

export const recordEntity = (entityPath: string): SchemaEntity => ({ entityPath, entityType: 'sr_record' })
export const fieldEntity = (entityPath: string): SchemaEntity => ({ entityPath, entityType: 'sr_field' })

/** Paths leave out the package: `Order.Line.price`. Tags are in the options `confluent.message_meta` and `confluent.field_meta`. */
function retagProto(text: string, retag: Retag): string {
  const retagMessage = (message: DocumentMessage, scope: string): DocumentMessage => {
    const path = `${scope}${message.name}`
    // A field of a oneof can be addressed with or without the name of the oneof.
    const retagField = (field: DocumentField, parentPath = path): DocumentField => {
      const names = [fieldEntity(`${path}.${field.name}`), fieldEntity(`${parentPath}.${field.name}`)] as const
      return { ...field, options: retagOptions(field.options, 'field_meta', tags => retag(names, tags)) }
    }
    return {
      ...message,
      options: retagOptions(message.options, 'message_meta', tags => retag([recordEntity(path)], tags)),
      oneofs: message.oneofs.map(it => ({ ...it, fields: it.fields.map(field => retagField(field, `${path}.${it.name}`)) })),
      fields: message.fields.map(field => retagField(field)),
      messages: message.messages.map(nested => retagMessage(nested, `${path}.`)),
    }
  }
  const document = parseDocument(text)
  return formatDocument({ ...document, messages: document.messages.map(message => retagMessage(message, '')) })
}

const toItems = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value])

/**
 * An option may be written as one literal, `(confluent.field_meta) = {tags: "PII", doc: "…"}`, or member by member, as in
 * `(confluent.field_meta).tags = "PII"`. If its tags change, it is rewritten as one literal.
 */
function retagOptions(
  options: readonly ProtoOption[],
  optionName: string,
  retag: (tags: readonly string[]) => readonly string[],
): readonly ProtoOption[] {
  // Matches the option's name, and captures the member that may follow it.
  const pattern = new RegExp(`^\\(\\.?confluent\\.${optionName}\\)(?:\\.(\\w+))?$`)
  const members = collectMembers(options, pattern)
  const oldTags = toItems(members.get('tags') ?? { kind: 'list', items: [] }).flatMap(it => ('text' in it ? [it.text] : []))
  const newTags = retag(oldTags)
  if (newTags === oldTags) return options
  if (newTags.length === 0) members.delete('tags')
  else members.set('tags', { kind: 'list', items: newTags.map(text => ({ kind: 'text', text })) })
  const otherOptions = options.filter(it => !pattern.test(it.name))
  return members.size === 0
    ? otherOptions
    : [...otherOptions, { name: `(confluent.${optionName})`, value: { kind: 'members', members } }]
}

/** Merges the members of all options whose name matches. The values of a repeated member are collected into a list. */
function collectMembers(options: readonly ProtoOption[], pattern: RegExp): Map<string, OptionValue> {
  const members = new Map<string, OptionValue>()
  for (const { name, value } of options.filter(it => pattern.test(it.name))) {
    const memberName = pattern.exec(name)?.[1]
    const literalMembers = value.kind === 'members' ? [...value.members] : []
    const optionMembers = memberName === undefined ? literalMembers : [[memberName, value] as const]
    for (const [key, next] of optionMembers) {
      const earlier = members.get(key)
      members.set(key, earlier === undefined ? next : { kind: 'list', items: [...toItems(earlier), ...toItems(next)] })
    }
  }
  return members
}

/** A JSON object in an Avro schema or a JSON Schema. */
type JsonObject = Record<string, unknown>

const tagsAttribute = 'confluent:tags'

const isJsonObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null && !Array.isArray(value)
const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])
const listEntries = (value: unknown): readonly [string, unknown][] => Object.entries(isJsonObject(value) ? value : {})

function retagNode(node: JsonObject, names: Parameters<Retag>[0], retag: Retag): void {
  const oldTags = asArray(node[tagsAttribute]).map(String)
  const newTags = retag(names, oldTags)
  if (newTags !== oldTags) node[tagsAttribute] = newTags.length === 0 ? undefined : newTags
}

/** `text` is in the stored form, in which a record without a namespace inherits that of its enclosing record. */
function retagAvro(text: string, retag: Retag): string {
  const visit = (type: unknown, outerNamespace: string): void => {
    // A union is an array of types. An object without `fields` may be an array or map type, whose items can be records.
    if (!isJsonObject(type)) return asArray(type).forEach(branch => visit(branch, outerNamespace))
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

/**
 * Paths name the kind of each schema on the way: `object.lines.array.object.price`. `isField` marks the schema of a property, whose tags
 * were already handled with the object that has the property.
 */
function retagJsonSchema(text: string, retag: Retag): string {
  const visitObject = (node: JsonObject, path: string, isField: boolean): void => {
    if (!isField) retagNode(node, [recordEntity(path)], retag)
    for (const [name, property] of listEntries(node['properties'])) {
      if (!isJsonObject(property)) continue
      retagNode(property, [fieldEntity(`${path}.${name}`), recordEntity(`${path}.${name}.object`)], retag)
      visit(property, `${path}.${name}.`, true)
    }
    for (const keyword of ['definitions', '$defs'])
      for (const [name, definition] of listEntries(node[keyword])) visit(definition, `${path}.${keyword}.${name}.`, false)
  }
  const visit = (node: unknown, scope: string, isField: boolean): void => {
    if (!isJsonObject(node)) return
    const types = asArray(node['type']).map(String).toSorted()
    // A list of types, such as `["null", "object"]`, is addressed like an `anyOf` with its types in alphabetical order.
    const buildPath = (type: string): string => `${scope}${types.length > 1 ? `anyof.${types.indexOf(type)}.` : ''}${type}`
    if (types.includes('object') || findSchemaKind(node) === 'object') visitObject(node, buildPath('object'), isField)
    visit(node['items'], `${buildPath('array')}.`, false)
    visit(node['not'], `${scope}not.`, false)
    for (const keyword of ['allOf', 'anyOf', 'oneOf'])
      sortBranches(node[keyword]).forEach((branch, index) => visit(branch, `${scope}${keyword.toLowerCase()}.${index}.`, false))
  }
  // Numbers stay exactly as they are written.
  const schema = parseJson(text, token => token)
  visit(schema, '', false)
  return writeJson(schema)
}

function findSchemaKind(node: JsonObject): string {
  if (node['$ref'] !== undefined) return 'reference'
  if (typeof node['type'] === 'string') return node['type'] === 'integer' ? 'number' : node['type']
  if (node['properties'] !== undefined) return 'object'
  return ['const', 'enum', 'not'].find(keyword => keyword in node) ?? 'combined'
}

/** Branches are numbered by kind, title and description, so that their order in the text does not affect paths. */
function sortBranches(branches: unknown): readonly unknown[] {
  const toSortKey = (it: unknown): string =>
    isJsonObject(it) ? [findSchemaKind(it), it['title'] ?? '', it['description'] ?? ''].join('\0') : String(it)
  return asArray(branches).toSorted((a, b) => Number(toSortKey(a) > toSortKey(b)) - Number(toSortKey(a) < toSortKey(b)))
}

/** The tags of one record or field. */
export interface SchemaTags {
  readonly schemaEntity: SchemaEntity
  readonly tags: readonly string[]
}

type SchemaText = Pick<SchemaContent, 'type' | 'schema'>

const retagFunctions = { AVRO: retagAvro, JSON: retagJsonSchema, PROTOBUF: retagProto }

/** The parts of a valid schema that have tags. */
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
  const text = retagFunctions[type](schema, (names, tags) => {
    // Each change is applied only once, so a short name that matches several parts refers to the first one.
    const takeTags = (changes: readonly SchemaTags[]): readonly string[] =>
      changes
        .filter(it => names.some(name => isSameEntity(name, it.schemaEntity)) && unappliedChanges.delete(it))
        .flatMap(it => it.tags)
    const tagsToAdd = takeTags(added)
    const tagsToRemove = takeTags(removed)
    return tagsToAdd.length + tagsToRemove.length === 0
      ? tags
      : [...new Set([...tags, ...tagsToAdd])].filter(tag => !tagsToRemove.includes(tag))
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
