// Reads what several JSON schemas together require of one value. These schemas are its "parts".
// Example: { allOf: [{ type: 'number' }, { type: 'integer', minimum: 1 }] } has three parts, and they allow only the type `integer`.
// `collect(parts, 'minimum')` returns the values that the parts have for a keyword, here [1].
import type { Schema } from '@cfworker/json-schema'
import { isObject } from '../../../shared/json/is-object.ts'
import type { JsonSchemaNode as Node, ResolvedJsonSchema } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import { collect } from './json-scalars.ts'

export interface FlatSchemas {
  /** The schemas that all apply, including those that `$ref` and `allOf` name. */
  readonly parts: readonly Schema[]
  /** The references that were followed, to detect recursion. */
  readonly references: readonly Node[]
}

/**
 * Expands `$ref` and `allOf` into a flat list of parts. Returns undefined if one of the schemas is `false`, which allows no value. Throws
 * an Error for a reference that cannot be followed.
 */
export function flattenSchemas(nodes: readonly Node[], schemasByUri: ResolvedJsonSchema['parts']): FlatSchemas | undefined {
  const parts = new Set<Schema>()
  const references = new Set<Node>()
  // Returns false if the schema allows no value. `isInherited` is true within an `allOf`.
  const add = (node: Node, { isInherited }: { readonly isInherited: boolean }): boolean => {
    if (typeof node === 'boolean') return node
    if (parts.has(node)) return true
    if (node['$dynamicRef'] !== undefined) throw new Error('the schema contains $dynamicRef, which is not supported')
    parts.add(node)
    // The validator library stores the resolved form of a reference in these two fields.
    const uri = node.__absolute_ref__ ?? node.__absolute_recursive_ref__ ?? node.$ref
    if (uri !== undefined) {
      const target = schemasByUri[uri]
      if (target === undefined) throw new Error(`the schema refers to ${JSON.stringify(node.$ref)}, which is not defined`)
      // An object and its property may both inherit from one base schema without being recursive. So an inherited reference is
      // identified by the schema that contains it, not by its target.
      references.add(isInherited ? node : target)
      if (!add(target, { isInherited })) return false
    }
    return (node.allOf ?? []).every(part => add(part, { isInherited: true }))
  }
  const allowsValue = nodes.every(node => add(node, { isInherited: false }))
  return allowsValue ? { parts: [...parts], references: [...references] } : undefined
}

/** Returns the constants, defaults and examples of the schemas. A null default only means that the value is optional. */
export function listSuppliedValues(parts: readonly Schema[]): unknown[] {
  const partsWithoutRef = parts.filter(part => part.$ref === undefined)
  const examples = collect(partsWithoutRef, 'examples').flatMap((list: unknown) =>
    Array.isArray(list) ? (list as unknown[]) : [],
  )
  return [...(collect(partsWithoutRef, 'const') as unknown[]), ...(collect(partsWithoutRef, 'default') as unknown[]), ...examples]
}

const allTypes = ['string', 'integer', 'number', 'boolean', 'object', 'array', 'null']

/** Returns the types that all schemas allow. If they name none, the type that their keywords suggest comes first. */
export function listTypes(parts: readonly Schema[]): { readonly types: readonly string[]; readonly isDeclared: boolean } {
  const typeLists = collect(parts, 'type').map((type): string[] => [type].flat())
  if (typeLists.length === 0) return { types: [...new Set([suggestType(parts), ...allTypes])], isDeclared: false }
  const isAllowed = (type: string) =>
    typeLists.every(list => list.includes(type) || (type === 'integer' && list.includes('number')))
  return { types: [...new Set(typeLists.flat())].filter(isAllowed), isDeclared: true }
}

function suggestType(parts: readonly Schema[]): string {
  const hasKeyword = (...keywords: readonly string[]) => keywords.some(keyword => collect(parts, keyword).length > 0)
  if (hasKeyword('properties', 'required', 'patternProperties') || collect(parts, 'additionalProperties').some(isObject))
    return 'object'
  if (hasKeyword('items', 'prefixItems', 'contains')) return 'array'
  return hasKeyword('minimum', 'maximum') ? 'number' : 'string'
}

/** Returns the schemas that apply to the property with this name. */
export const findPropertySchemas = (parts: readonly Schema[], name: string): Node[] =>
  parts.flatMap(({ properties = {}, patternProperties = {}, additionalProperties = true }) => {
    const namedSchemas = Object.hasOwn(properties, name) ? [properties[name] as Node] : []
    const matchingPatterns = Object.keys(patternProperties).filter(pattern => new RegExp(pattern, 'u').test(name))
    return namedSchemas.length + matchingPatterns.length > 0
      ? [...namedSchemas, ...matchingPatterns.map(pattern => patternProperties[pattern] as Node)]
      : [additionalProperties]
  })

/** Returns the schemas of a tuple's leading items. Older drafts write them as an array in `items`. */
const listPrefixItems = ({ prefixItems, items }: Schema): readonly Node[] => prefixItems ?? (Array.isArray(items) ? items : [])

export const countPrefixItems = (parts: readonly Schema[]): number =>
  Math.max(0, ...parts.map(part => listPrefixItems(part).length))

/** Returns the schemas that apply to the array item at this index. */
export const findItemSchemas = (parts: readonly Schema[], index: number): Node[] =>
  parts.flatMap(part => {
    const remainingItems = Array.isArray(part.items) ? part.additionalItems : part.items
    return listPrefixItems(part)[index] ?? remainingItems ?? []
  })

/** Returns the further schemas that apply to this value because of `if` or a dependency. */
export function findConditionalSchemas(part: Schema, value: unknown, matches: (node: Node) => boolean): Node[] {
  let branch: Node | undefined
  if (part.if !== undefined) branch = matches(part.if) ? part.then : part.else
  const dependents = [part.dependencies, part.dependentRequired, part.dependentSchemas]
    .flatMap(byName => Object.entries<Node | string[]>(byName ?? {}))
    .filter(([name]) => isObject(value) && Object.hasOwn(value, name))
    .map(([_name, dependent]) => (Array.isArray(dependent) ? { required: dependent } : dependent))
  return branch === undefined ? dependents : [branch, ...dependents]
}
