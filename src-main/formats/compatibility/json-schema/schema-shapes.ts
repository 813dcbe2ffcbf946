// Reduces each node of a JSON schema to one of five shapes, so that the compatibility check need not handle every mix of keywords.
// Example: { type: 'string', anyOf: [a, b] } becomes `all` of { type: 'string' } and { anyOf: [a, b] }.
import type { JsonMembers, JsonNode, JsonSchema } from './json-schema.ts'

/** What a schema requires of a value: all of several schemas, any one of several, or only its own keywords (`simple`). */
export type SchemaShape =
  | { readonly kind: 'everything' }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'all'; readonly parts: readonly JsonNode[] }
  | { readonly kind: 'any'; readonly parts: readonly JsonNode[] }
  | { readonly kind: 'simple'; readonly type: string | undefined; readonly keywords: JsonMembers }

const combiningKeywords = new Set(['allOf', 'anyOf', 'oneOf', '$ref', '$dynamicRef', '$recursiveRef'])

/** Infers the type from keywords that only apply to one type. Confluent's registry does the same for schemas without a type. */
const keywordsByType: readonly (readonly [type: string, keywords: readonly string[]])[] = [
  [
    'object',
    [
      'properties',
      'required',
      'additionalProperties',
      'patternProperties',
      'minProperties',
      'maxProperties',
      'dependencies',
      'dependentRequired',
      'dependentSchemas',
      'propertyNames',
    ],
  ],
  [
    'array',
    ['items', 'prefixItems', 'additionalItems', 'minItems', 'maxItems', 'uniqueItems', 'contains', 'minContains', 'maxContains'],
  ],
  ['string', ['minLength', 'maxLength', 'pattern']],
  ['number', ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf']],
]
const genericKeywords = ['type', 'enum', 'const', 'not']
const constrainingKeywords = new Set([...genericKeywords, ...keywordsByType.flatMap(([, keywords]) => keywords)])

/**
 * Computes and caches the shapes of one schema's nodes. Thanks to the cache, a shape's parts are the same objects each time. The
 * compatibility check relies on that to recognize pairs of nodes that it has already compared.
 */
export class Shapes {
  readonly schema: JsonSchema
  readonly #known = new WeakMap<object, SchemaShape>()

  constructor(schema: JsonSchema) {
    this.schema = schema
  }

  get(node: JsonNode): SchemaShape {
    if (typeof node === 'boolean') return { kind: node ? 'everything' : 'nothing' }
    const known = this.#known.get(node)
    if (known !== undefined) return known
    // This placeholder ends the recursion if the node only refers to itself. Such a schema allows everything.
    this.#known.set(node, { kind: 'everything' })
    const shape = this.#reduce(node)
    this.#known.set(node, shape)
    return shape
  }

  #reduce(node: JsonMembers): SchemaShape {
    const names = Object.keys(node).filter(name => constrainingKeywords.has(name) || combiningKeywords.has(name))
    const [firstName] = names
    if (firstName === undefined) return { kind: 'everything' }
    if (names.length === 1 && isChoice(firstName)) return { kind: 'any', parts: listSubschemas(node, firstName) }
    const constraints = names.filter(name => constrainingKeywords.has(name))
    if (constraints.length === names.length) return toShapeOfOwnKeywords(node)
    // A value must satisfy the node's own constraints, its reference, each of its choices, and every part of `allOf`.
    const ownConstraints = Object.fromEntries(constraints.map(name => [name, node[name]]))
    const parts = [
      ...(constraints.length === 0 ? [] : [ownConstraints]),
      ...(names.some(isReference) ? [this.schema.resolve(node)] : []),
      ...names.filter(isChoice).map(name => ({ [name]: node[name] })),
      ...listSubschemas(node, 'allOf'),
    ]
    return parts.length === 1 ? this.get(parts[0] as JsonNode) : { kind: 'all', parts }
  }
}

const isChoice = (name: string): boolean => name === 'anyOf' || name === 'oneOf'
const isReference = (name: string): boolean => name.startsWith('$')
const listSubschemas = (node: JsonMembers, name: string): readonly JsonNode[] => (node[name] ?? []) as readonly JsonNode[]

/** Returns the shape of a node that combines no others. A list of types is a choice between copies of it with one type each. */
function toShapeOfOwnKeywords(keywords: JsonMembers): SchemaShape {
  const { type } = keywords
  if (Array.isArray(type)) {
    if (type.length === 1) return toShapeOfOwnKeywords({ ...keywords, type: type[0] as unknown })
    return { kind: 'any', parts: type.map(one => ({ ...keywords, type: one as unknown })) }
  }
  const [inferredType] = keywordsByType.find(([, typeKeywords]) => typeKeywords.some(name => keywords[name] !== undefined)) ?? []
  return { kind: 'simple', type: typeof type === 'string' ? type : inferredType, keywords }
}
