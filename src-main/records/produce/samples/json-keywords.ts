// Reads what several JSON schemas together require of one value.
// Example: { allOf: [{ type: 'number' }, { type: 'integer', minimum: 1 }] } is three schemas, which allow only the type `integer`.
import type { Schema } from '@cfworker/json-schema'
import { isObject } from '../../../shared/json/is-object.ts'
import type { JsonSchemaNode, ResolvedJsonSchema } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import { listKeywordValues } from './json-scalars.ts'

export interface FlatSchemas {
  /** The schemas that all apply, including those that `$ref` and `allOf` name. */
  readonly schemas: readonly Schema[]
  /** Identifies each `$ref` that was followed. If the same one appears again for a nested value, the schema is recursive. */
  readonly references: readonly JsonSchemaNode[]
}

/**
 * Expands `$ref` and `allOf` into a flat list. Returns undefined if one of the schemas is `false`, which allows no value. Throws
 * an Error for a reference that cannot be followed.
 */
export function flattenSchemas(
  nodes: readonly JsonSchemaNode[],
  schemasByUri: ResolvedJsonSchema['parts'],
): FlatSchemas | undefined {
  const schemas = new Set<Schema>()
  const references = new Set<JsonSchemaNode>()
  // Adds a schema and all that it includes. Returns false if they allow no value. `isInherited` is true within an `allOf`.
  const add = (node: JsonSchemaNode, { isInherited }: { readonly isInherited: boolean }): boolean => {
    if (typeof node === 'boolean') return node
    if (schemas.has(node)) return true
    if (node['$dynamicRef'] !== undefined) throw new Error('the schema contains $dynamicRef, which is not supported')
    schemas.add(node)
    // The validator library stores the resolved form of a reference in these two fields.
    const uri = node.__absolute_ref__ ?? node.__absolute_recursive_ref__ ?? node.$ref
    if (uri !== undefined) {
      const target = schemasByUri[uri]
      if (target === undefined) throw new Error(`the schema refers to ${JSON.stringify(node.$ref)}, which is not defined`)
      // A reference is usually identified by its target. But an order and its customer may both inherit from `Entity` with
      // `allOf: [{ $ref: 'Entity' }]`, and that is no recursion. So within an `allOf`, the referring schema identifies it instead.
      references.add(isInherited ? node : target)
      if (!add(target, { isInherited })) return false
    }
    return (node.allOf ?? []).every(schema => add(schema, { isInherited: true }))
  }
  const allowsValue = nodes.every(node => add(node, { isInherited: false }))
  return allowsValue ? { schemas: [...schemas], references: [...references] } : undefined
}

/**
 * Returns the values of the keywords `const`, `default` and `examples`. Keywords next to a `$ref` are ignored, as in draft 7.
 * `listKeywordValues` skips null, which suits `default: null`: that only means that the value is optional.
 */
export function listSuppliedValues(schemas: readonly Schema[]): unknown[] {
  const schemasWithoutRef = schemas.filter(schema => schema.$ref === undefined)
  const examples = listKeywordValues(schemasWithoutRef, 'examples').flatMap((list: unknown) =>
    Array.isArray(list) ? (list as unknown[]) : [],
  )
  return [
    ...(listKeywordValues(schemasWithoutRef, 'const') as unknown[]),
    ...(listKeywordValues(schemasWithoutRef, 'default') as unknown[]),
    ...examples,
  ]
}

const allTypes = ['string', 'integer', 'number', 'boolean', 'object', 'array', 'null']

/**
 * Returns the types that all schemas allow. If no schema has a `type`, then `isDeclared` is false and every type is allowed. The most
 * likely one then comes first, such as `object` for a schema with `properties`.
 */
export function listTypes(schemas: readonly Schema[]): { readonly types: readonly string[]; readonly isDeclared: boolean } {
  const typeLists = listKeywordValues(schemas, 'type').map((type): string[] => [type].flat())
  if (typeLists.length === 0) return { types: [...new Set([suggestType(schemas), ...allTypes])], isDeclared: false }
  const isAllowed = (type: string) =>
    typeLists.every(list => list.includes(type) || (type === 'integer' && list.includes('number')))
  return { types: [...new Set(typeLists.flat())].filter(isAllowed), isDeclared: true }
}

function suggestType(schemas: readonly Schema[]): string {
  const hasKeyword = (...keywords: readonly string[]) => keywords.some(keyword => listKeywordValues(schemas, keyword).length > 0)
  if (hasKeyword('properties', 'required', 'patternProperties')) return 'object'
  if (listKeywordValues(schemas, 'additionalProperties').some(isObject)) return 'object'
  if (hasKeyword('items', 'prefixItems', 'contains')) return 'array'
  return hasKeyword('minimum', 'maximum') ? 'number' : 'string'
}

/** Returns the schemas that apply to the property with this name. */
export const findPropertySchemas = (schemas: readonly Schema[], name: string): JsonSchemaNode[] =>
  schemas.flatMap(({ properties = {}, patternProperties = {}, additionalProperties = true }) => {
    const namedSchemas = Object.hasOwn(properties, name) ? [properties[name] as JsonSchemaNode] : []
    const matchingPatterns = Object.keys(patternProperties).filter(pattern => new RegExp(pattern, 'u').test(name))
    return namedSchemas.length + matchingPatterns.length > 0
      ? [...namedSchemas, ...matchingPatterns.map(pattern => patternProperties[pattern] as JsonSchemaNode)]
      : [additionalProperties]
  })

/** Returns the schemas of a tuple's leading items. Older drafts write them as an array in `items`. */
const listPrefixItems = ({ prefixItems, items }: Schema): readonly JsonSchemaNode[] =>
  prefixItems ?? (Array.isArray(items) ? items : [])

export const countPrefixItems = (schemas: readonly Schema[]): number =>
  Math.max(0, ...schemas.map(schema => listPrefixItems(schema).length))

/** Returns the schemas that apply to the array item at this index. */
export const findItemSchemas = (schemas: readonly Schema[], index: number): JsonSchemaNode[] =>
  schemas.flatMap(schema => {
    // The schema for the items after the prefix is `items`, or `additionalItems` in older drafts.
    const remainingItems = Array.isArray(schema.items) ? schema.additionalItems : schema.items
    return listPrefixItems(schema)[index] ?? remainingItems ?? []
  })

/**
 * Returns the further schemas that apply to this value: the `then` or `else` of an `if`, and what the value's properties depend on.
 * For example, `dependentRequired: { card: ['cvv'] }` gives `{ required: ['cvv'] }` if the value has a `card`.
 * `matches` tests the value against a schema.
 */
export function findConditionalSchemas(
  schema: Schema,
  value: unknown,
  matches: (node: JsonSchemaNode) => boolean,
): JsonSchemaNode[] {
  let branch: JsonSchemaNode | undefined
  if (schema.if !== undefined) branch = matches(schema.if) ? schema.then : schema.else
  const dependents = [schema.dependencies, schema.dependentRequired, schema.dependentSchemas]
    .flatMap(byName => Object.entries<JsonSchemaNode | string[]>(byName ?? {}))
    .filter(([name]) => isObject(value) && Object.hasOwn(value, name))
    .map(([_name, dependent]) => (Array.isArray(dependent) ? { required: dependent } : dependent))
  return branch === undefined ? dependents : [branch, ...dependents]
}
