// Lists the parts of a JSON Schema that can have tags, with the paths by which Confluent's schema registry addresses them. A path names
// the kind of each schema on the way, and each property. For an order whose `lines` are an array of objects with a `price`, the parts are:
//
//   object                            the order
//   object.lines                      its property `lines`
//   object.lines.array.object         each line
//   object.lines.array.object.price   the property `price` of a line

type JsonObject = Record<string, unknown>

export interface JsonSchemaPart {
  readonly kind: 'object' | 'property'
  readonly path: string
  /** The part's subschema. It is not a copy, so changing it changes the schema. */
  readonly node: JsonObject
}

export const listJsonSchemaParts = (schema: unknown): JsonSchemaPart[] => listParts(schema, '')

/** Lists the parts of any subschema. `prefix` is the path that leads to it, including the final dot. */
function listParts(node: unknown, prefix: string): JsonSchemaPart[] {
  if (!isJsonObject(node)) return []
  const objectPart: JsonSchemaPart = { kind: 'object', path: appendType(prefix, node, 'object'), node }
  return [...(describesObject(node) ? [objectPart] : []), ...listNestedParts(node, prefix)]
}

/** Lists the parts inside a subschema, without the subschema itself. */
function listNestedParts(node: JsonObject, prefix: string): JsonSchemaPart[] {
  return [
    ...(describesObject(node) ? listObjectMembers(node, appendType(prefix, node, 'object')) : []),
    ...listParts(node['items'], `${appendType(prefix, node, 'array')}.`),
    ...listParts(node['not'], `${prefix}not.`),
    ...['allOf', 'anyOf', 'oneOf'].flatMap(keyword =>
      sortBranches(node[keyword]).flatMap((branch, index) => listParts(branch, `${prefix}${keyword.toLowerCase()}.${index}.`)),
    ),
  ]
}

/** Lists the properties and the definitions of an object, with the parts inside them. */
function listObjectMembers(node: JsonObject, objectPath: string): JsonSchemaPart[] {
  const properties = listEntries(node['properties']).flatMap(([name, property]): JsonSchemaPart[] => {
    if (!isJsonObject(property)) return []
    const path = `${objectPath}.${name}`
    // A property whose value is an object is listed only once, as a property.
    return [{ kind: 'property', path, node: property }, ...listNestedParts(property, `${path}.`)]
  })
  const definitions = ['definitions', '$defs'].flatMap(keyword =>
    listEntries(node[keyword]).flatMap(([name, definition]) => listParts(definition, `${objectPath}.${keyword}.${name}.`)),
  )
  return [...properties, ...definitions]
}

/** A list of types, such as `["null", "object"]`, is addressed like an `anyOf` with its types in alphabetical order: `anyof.1.object`. */
function appendType(prefix: string, node: JsonObject, type: 'object' | 'array'): string {
  const types = readTypeList(node)
  return types.length > 1 ? `${prefix}anyof.${types.indexOf(type)}.${type}` : `${prefix}${type}`
}

/** Returns the sorted types if `type` is a list, and no types otherwise. */
const readTypeList = (node: JsonObject): readonly string[] => asArray(node['type']).map(String).toSorted()

const describesObject = (node: JsonObject): boolean => readTypeList(node).includes('object') || findSchemaKind(node) === 'object'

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

const isJsonObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null && !Array.isArray(value)
const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])
const listEntries = (value: unknown): readonly [string, unknown][] => Object.entries(isJsonObject(value) ? value : {})
