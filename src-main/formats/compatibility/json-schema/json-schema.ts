import { isObject } from '../../../shared/json/is-object.ts'

/** A schema or a part of one. `true` allows everything, `false` nothing. */
export type JsonNode = boolean | JsonMembers
export type JsonMembers = Readonly<Record<string, unknown>>

/** A schema together with the schemas it references. */
export interface JsonSchema {
  readonly root: JsonNode
  /** Returns the target of a reference. Throws an Error if it is not defined. */
  resolve(from: JsonMembers): JsonNode
}

interface Scope {
  readonly root: JsonNode
  /** The base URI; absolute if the schema has an id. */
  readonly base: string
}

const depthMax = 200
/** The meta-schemas, which every validator has built in. */
const metaSchemaUri = /^https?:\/\/json-schema\.org\//

/** Throws an Error that explains what is wrong with the schema. */
export function readJsonSchema(
  json: unknown,
  references: readonly { readonly name: string; readonly json: unknown }[] = [],
  isNew = false,
): JsonSchema {
  const scopes = new WeakMap<object, Scope>()
  const named = new Map<string, JsonNode>()
  const index = (value: unknown, scope: Scope, depth: number): void => {
    if (typeof value !== 'object' || value === null) return
    if (depth > depthMax) throw new Error(`it is nested more than ${depthMax} levels deep`)
    const own = Array.isArray(value) ? scope : ownScope(value as JsonMembers, scope, named)
    scopes.set(value, own)
    for (const part of Object.values(value)) index(part, own, depth + 1)
  }
  const root = asNode(json, 'a schema')
  for (const reference of references) {
    const other = asNode(reference.json, `reference ${reference.name}`)
    named.set(stripEmptyFragment(reference.name), other)
    index(other, { root: other, base: reference.name }, 0)
  }
  index(root, { root, base: '' }, 0)
  const schema: JsonSchema = {
    root,
    resolve(from) {
      const ref = String(from['$ref'] ?? from['$dynamicRef'] ?? from['$recursiveRef'])
      const found = find(ref, scopes.get(from) ?? { root, base: '' }, named)
      if (found !== undefined) return found
      if (metaSchemaUri.test(ref)) return true
      throw new Error(`it refers to ${JSON.stringify(ref)}, which neither it nor its references define`)
    },
  }
  new SchemaValidator(schema, isNew).check(root)
  return schema
}

function asNode(value: unknown, what: string): JsonNode {
  if (typeof value === 'boolean' || isObject(value)) return value
  throw new Error(`${what} must be an object or a boolean`)
}

function ownScope(node: JsonMembers, { root, base }: Scope, named: Map<string, JsonNode>): Scope {
  const id = typeof node['$id'] === 'string' ? node['$id'] : typeof node['id'] === 'string' ? node['id'] : undefined
  const own = id === undefined ? base : resolveUri(id, base)
  if (id !== undefined) named.set(stripEmptyFragment(own), node)
  const anchor = node['$anchor'] ?? node['$dynamicAnchor']
  if (typeof anchor === 'string') named.set(`${own.split('#', 1)[0]}#${anchor}`, node)
  return { root: id === undefined || id.startsWith('#') ? root : node, base: own.split('#', 1)[0] as string }
}

const stripEmptyFragment = (uri: string): string => uri.replace(/#$/, '')

/** Names need not be URLs: `customer.json` is valid. */
function resolveUri(ref: string, base: string): string {
  try {
    return new URL(ref, base).href
  } catch {
    return ref.startsWith('#') ? `${base}${ref}` : ref
  }
}

function find(ref: string, scope: Scope, named: ReadonlyMap<string, JsonNode>): JsonNode | undefined {
  const exact = named.get(stripEmptyFragment(ref)) ?? named.get(stripEmptyFragment(resolveUri(ref, scope.base)))
  if (exact !== undefined) return exact
  const [document = '', fragment = ''] = ref.split('#', 2)
  const root = document === '' ? scope.root : (named.get(document) ?? named.get(resolveUri(document, scope.base)))
  if (root === undefined || (fragment !== '' && !fragment.startsWith('/'))) return undefined
  return follow(root, fragment)
}

function follow(root: JsonNode, pointer: string): JsonNode | undefined {
  let at: unknown = root
  for (const part of pointer.split('/').slice(1)) {
    const name = decodeURIComponent(part).replaceAll('~1', '/').replaceAll('~0', '~')
    at = typeof at === 'object' && at !== null && Object.hasOwn(at, name) ? (at as JsonMembers)[name] : undefined
  }
  return typeof at === 'boolean' || isObject(at) ? at : undefined
}

const subschemaKeywords = ['not', 'additionalProperties', 'additionalItems', 'contains', 'propertyNames', 'if', 'then', 'else']
const listKeywords = ['allOf', 'anyOf', 'oneOf', 'prefixItems']
/** Definitions are only checked when they are referenced. */
const mapKeywords = ['properties', 'patternProperties', 'dependentSchemas']
const typeNames = new Set(['null', 'boolean', 'object', 'array', 'number', 'integer', 'string'])
const countKeywords = ['minLength', 'maxLength', 'minItems', 'maxItems', 'minProperties', 'maxProperties']

/** Rejects what every validator rejects: a misspelled type, an invalid subschema, or a dangling reference. */
class SchemaValidator {
  readonly #schema: JsonSchema
  readonly #isNew: boolean
  readonly #checked = new Set<JsonNode>()

  constructor(schema: JsonSchema, isNew: boolean) {
    this.#schema = schema
    this.#isNew = isNew
  }

  check(node: JsonNode): void {
    if (typeof node === 'boolean' || this.#checked.has(node)) return
    this.#checked.add(node)
    const part = (value: unknown, name: string) => this.check(asNode(value, JSON.stringify(name)))
    if (typeof node['$ref'] === 'string') this.check(this.#schema.resolve(node))
    checkKeywords(node)
    if (this.#isNew) checkNewKeywords(node)
    for (const name of subschemaKeywords) if (node[name] !== undefined) part(node[name], name)
    for (const name of listKeywords) if (node[name] !== undefined) listOf(node[name], name).forEach(it => part(it, name))
    if (node['items'] !== undefined) [node['items']].flat().forEach(it => part(it, 'items'))
    for (const name of mapKeywords) {
      const parts = node[name]
      if (parts === undefined) continue
      if (!isObject(parts)) throw new Error(`"${name}" must be an object`)
      for (const [key, value] of Object.entries(parts)) part(value, `${name}/${key}`)
    }
  }
}

function checkKeywords(node: JsonMembers): void {
  for (const type of node['type'] === undefined ? [] : [node['type']].flat())
    if (!typeNames.has(type as string)) throw new Error(`${JSON.stringify(type)} is not a type of JSON Schema`)
  for (const name of countKeywords)
    if (node[name] !== undefined && !Number.isInteger(node[name])) throw new Error(`"${name}" must be a whole number`)
  if (node['required'] !== undefined && typeof node['required'] !== 'boolean') listOf(node['required'], 'required')
  if (node['enum'] !== undefined) listOf(node['enum'], 'enum')
}

const stringKeywords = ['title', 'description', '$id', 'pattern', 'format']

/** Checks keywords that older releases did not check. */
function checkNewKeywords(node: JsonMembers): void {
  for (const name of stringKeywords)
    if (node[name] !== undefined && typeof node[name] !== 'string') throw new Error(`"${name}" must be a text`)
  if (typeof node['required'] === 'boolean') throw new Error('"required" must be a list')
  if (node['uniqueItems'] !== undefined && typeof node['uniqueItems'] !== 'boolean')
    throw new Error('"uniqueItems" must be true or false')
  if (node['multipleOf'] === 0) throw new Error('"multipleOf" must not be 0')
  if (typeof node['pattern'] === 'string' && !isPattern(node['pattern']))
    throw new Error(`"pattern" is not a regular expression: ${node['pattern'].slice(0, 100)}`)
}

/** Also accepts possessive quantifiers and inline flags, which Java has and JavaScript lacks. */
function isPattern(pattern: string): boolean {
  const common = pattern.replace(/([*+?}])\+/g, '$1').replace(/\(\?[a-zA-Z-]+(?=[:)])/g, '(?:')
  try {
    return new RegExp(common) instanceof RegExp
  } catch {
    return false
  }
}

function listOf(value: unknown, name: string): readonly unknown[] {
  if (Array.isArray(value)) return value
  throw new Error(`"${name}" must be a list`)
}
