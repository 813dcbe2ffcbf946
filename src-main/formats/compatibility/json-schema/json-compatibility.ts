import { isDeepStrictEqual } from 'node:util'
import type { Problem } from '../problem.ts'
import type { JsonMembers, JsonNode, JsonSchema } from './json-schema.ts'
import { type Compare, ObjectComparison } from './object-compatibility.ts'

type Plain = Extract<Shape, { readonly kind: 'plain' }>

/** Bounds the comparison, which could otherwise take very long for schemas with many references. */
const stepsMax = 100_000

/**
 * Lists what `reader` rejects although `writer` allows it. As in Confluent's registry, there are two exceptions: a property with a
 * default may become required, and formats are ignored. `isLenient` also allows adding and removing properties where additional ones are
 * allowed.
 */
export const findJsonProblems = (reader: JsonSchema, writer: JsonSchema, isLenient = false): readonly Problem[] =>
  new Comparison(reader, writer, isLenient).of(reader.root, writer.root, '#')

class Comparison {
  readonly #readerShapes: Shapes
  readonly #writerShapes: Shapes
  /** Caches results, including pairs that are still being compared, because a schema may be recursive. */
  readonly #known = new Map<JsonNode, Map<JsonNode, readonly Problem[]>>()
  readonly #isLenient: boolean
  #steps = 0

  constructor(reader: JsonSchema, writer: JsonSchema, isLenient: boolean) {
    this.#isLenient = isLenient
    this.#readerShapes = new Shapes(reader)
    this.#writerShapes = new Shapes(writer)
  }

  of(reader: JsonNode, writer: JsonNode, path: string): readonly Problem[] {
    const ofReader = this.#known.get(reader) ?? new Map<JsonNode, readonly Problem[]>()
    this.#known.set(reader, ofReader)
    const known = ofReader.get(writer)
    if (known !== undefined) return known
    ofReader.set(writer, [])
    this.#steps += 1
    if (this.#steps > stepsMax) throw new Error('the two schemas are too complex to be compared')
    const problems = this.#compare(this.#readerShapes.of(reader), this.#writerShapes.of(writer), [reader, writer], path)
    ofReader.set(writer, problems)
    return problems
  }

  #compare(reader: Shape, writer: Shape, nodes: readonly [JsonNode, JsonNode], path: string): readonly Problem[] {
    const [readerNode, writerNode] = nodes
    if (reader.kind === 'everything' || writer.kind === 'nothing') return []
    if (reader.kind === 'nothing') return [{ rule: 'TYPE_NARROWED', path, text: 'nothing is allowed here any more' }]
    if (reader.kind === 'all') return reader.parts.flatMap(part => this.of(part, writerNode, path))
    if (writer.kind === 'any') return this.#fromChoices(readerNode, writer.parts, path)
    const isRead =
      (writer.kind === 'all' && writer.parts.some(part => this.of(readerNode, part, path).length === 0)) ||
      (reader.kind === 'any' && reader.parts.some(part => this.of(part, writerNode, path).length === 0))
    if (isRead) return []
    if (reader.kind === 'any')
      return [{ rule: 'COMBINED_TYPE_SUBSCHEMAS_CHANGED', path, text: 'none of the choices allows all that was allowed before' }]
    if (writer.kind === 'everything') return [{ rule: 'TYPE_NARROWED', path, text: 'everything was allowed here before' }]
    return writer.kind === 'plain' ? this.#plain(reader, writer, path) : this.of(readerNode, writer.parts[0] ?? true, path)
  }

  #fromChoices(reader: JsonNode, choices: readonly JsonNode[], path: string): readonly Problem[] {
    const lost = choices.filter(choice => this.of(reader, choice, path).length > 0).length
    if (lost === 0) return []
    return [{ rule: 'SUM_TYPE_NARROWED', path, text: `${lost} of ${choices.length} choices are no longer allowed as they were` }]
  }

  #plain(reader: Plain, writer: Plain, path: string): readonly Problem[] {
    const now = reader.keywords
    const before = writer.keywords
    const values = valuesIn(before)
    const problems = [...valueProblems(valuesIn(now), values, path), ...this.#not(now, before, path)]
    const type = reader.type
    if (type === undefined) return problems
    // A list of values implies their types.
    const types = writer.type === undefined && values !== undefined ? [...new Set(values.map(typeOfValue))] : [writer.type]
    const other = types.find(it => it !== type && !(type === 'number' && it === 'integer'))
    if (other !== undefined || types.includes(undefined))
      return [...problems, { rule: other === 'number' ? 'TYPE_NARROWED' : 'TYPE_CHANGED', path, text: typeText(type, other) }]
    return [...problems, ...limitProblems(now, before, path), ...this.#parts(type, now, before, path)]
  }

  #not(now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
    const [excluded, excludedBefore] = [now['not'], before['not']] as (JsonNode | undefined)[]
    if (excluded === undefined) return []
    // Compares in the other direction: everything that is excluded now must have been excluded before.
    const reversed = new Comparison(this.#writerShapes.schema, this.#readerShapes.schema, this.#isLenient)
    if (excludedBefore !== undefined && reversed.of(excludedBefore, excluded, path).length === 0) return []
    return [{ rule: 'NOT_TYPE_EXTENDED', path: `${path}/not`, text: 'more is excluded than before' }]
  }

  #parts(type: string, now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
    const compare = (reader: JsonNode, writer: JsonNode, at: string) => this.of(reader, writer, at)
    if (type === 'object') return new ObjectComparison(now, before, path, compare).problems(this.#isLenient)
    return type === 'array' ? itemProblems(now, before, path, compare) : []
  }
}

const typeText = (type: string, before: string | undefined): string =>
  before === undefined ? `only ${type} is allowed now` : `${type} is required, but was ${before}`

const typeOfValue = (value: unknown): string => {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return Number.isInteger(value) ? 'integer' : typeof value
}

const valuesIn = (keywords: JsonMembers): readonly unknown[] | undefined =>
  Array.isArray(keywords['enum']) ? keywords['enum'] : 'const' in keywords ? [keywords['const']] : undefined

function valueProblems(
  now: readonly unknown[] | undefined,
  before: readonly unknown[] | undefined,
  path: string,
): readonly Problem[] {
  if (now === undefined) return []
  if (before === undefined)
    return [{ rule: 'ENUM_ARRAY_CHANGED', path: `${path}/enum`, text: 'only listed values are allowed now' }]
  const lost = before.filter(value => !now.some(it => isDeepStrictEqual(it, value)))
  if (lost.length === 0) return []
  const shown = lost.slice(0, 5).map(value => JSON.stringify(value))
  return [{ rule: 'ENUM_ARRAY_NARROWED', path: `${path}/enum`, text: `no longer allowed: ${shown.join(', ')}` }]
}

/** Compares tuple items by position first, then the remaining items. */
function itemProblems(now: JsonMembers, before: JsonMembers, path: string, compare: Compare): readonly Problem[] {
  const reader = itemsOf(now)
  const writer = itemsOf(before)
  const count = Math.max(reader.first.length, writer.first.length)
  const positional = Array.from({ length: count }, (_, index) =>
    compare(reader.first[index] ?? reader.others, writer.first[index] ?? writer.others, `${path}/items/${index}`),
  )
  // Validators ignore this keyword unless `items` is a list, but Confluent's registry compares it anyway.
  const [added, addedBefore] = [now, before].map(keywords =>
    Array.isArray(keywords['items']) ? true : (keywords['additionalItems'] ?? true),
  )
  return [
    ...positional.flat(),
    ...compare(reader.others, writer.others, `${path}/items`),
    ...compare(added as JsonNode, addedBefore as JsonNode, `${path}/additionalItems`),
  ]
}

interface Items {
  readonly first: readonly JsonNode[]
  readonly others: JsonNode
}

function itemsOf(keywords: JsonMembers): Items {
  const { items, prefixItems, additionalItems } = keywords as Readonly<Record<string, JsonNode | undefined>>
  if (Array.isArray(prefixItems)) return { first: prefixItems, others: items ?? true }
  return Array.isArray(items) ? { first: items, others: additionalItems ?? true } : { first: [], others: items ?? true }
}

/** Lowering one of these limits excludes values. */
const upper = ['maxLength', 'maxItems', 'maxContains', 'maxProperties', 'maximum', 'exclusiveMaximum']
/** Raising one of these limits excludes values. For counts, zero means no limit. */
const lower = ['minLength', 'minItems', 'minContains', 'minProperties', 'minimum', 'exclusiveMinimum']

/** Finds limits, patterns and flags that exclude more than before. */
function limitProblems(now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
  const names = [...upper, ...lower, 'multipleOf', 'pattern', 'uniqueItems'].filter(name => now[name] !== undefined)
  return names.flatMap(name => {
    const change = changeOf(name, now[name], before[name])
    if (change === undefined) return []
    const rule = `${name.replace(/[A-Z]/g, letter => `_${letter}`).toUpperCase()}_${change}`
    const was = before[name] === undefined ? 'there was none before' : `it was ${JSON.stringify(before[name])}`
    return [{ rule, path: `${path}/${name}`, text: `${name} is ${JSON.stringify(now[name])}; ${was}` }]
  })
}

function changeOf(name: string, now: unknown, before: unknown): string | undefined {
  // Old drafts also have boolean limits.
  if (typeof now === 'boolean') return now && before !== true ? 'ADDED' : undefined
  if (name === 'pattern') return before === undefined ? 'ADDED' : before === now ? undefined : 'CHANGED'
  if (typeof now !== 'number') return undefined
  if (typeof before !== 'number') return now === 0 && /^min[A-Z]/.test(name) ? undefined : 'ADDED'
  if (name === 'multipleOf') return isMultiple(before, now) ? undefined : 'CHANGED'
  if (upper.includes(name)) return now < before ? 'DECREASED' : undefined
  return now > before ? 'INCREASED' : undefined
}

/** Tolerates rounding errors: 0.3 is a multiple of 0.1. */
function isMultiple(of: number, step: number): boolean {
  const times = of / step
  return Math.abs(times - Math.round(times)) < 1e-9
}

/** What a schema requires of a value: all of several schemas, one of several, or its own keywords. */
type Shape =
  | { readonly kind: 'everything' }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'all'; readonly parts: readonly JsonNode[] }
  | { readonly kind: 'any'; readonly parts: readonly JsonNode[] }
  | { readonly kind: 'plain'; readonly type: string | undefined; readonly keywords: JsonMembers }

const combining = new Set(['allOf', 'anyOf', 'oneOf', '$ref', '$dynamicRef', '$recursiveRef'])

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
const constraining = new Set([...genericKeywords, ...keywordsByType.flatMap(([, keywords]) => keywords)])

/** Caches the parts of a schema, so that repeated comparisons are recognized. */
class Shapes {
  readonly schema: JsonSchema
  readonly #known = new WeakMap<object, Shape>()

  constructor(schema: JsonSchema) {
    this.schema = schema
  }

  of(node: JsonNode): Shape {
    if (typeof node === 'boolean') return { kind: node ? 'everything' : 'nothing' }
    const known = this.#known.get(node)
    if (known !== undefined) return known
    // A schema that only refers to itself allows everything.
    this.#known.set(node, { kind: 'everything' })
    const shape = this.#shapeOf(node)
    this.#known.set(node, shape)
    return shape
  }

  #shapeOf(node: JsonMembers): Shape {
    const names = Object.keys(node).filter(name => constraining.has(name) || combining.has(name))
    const [first = ''] = names
    if (names.length === 0) return { kind: 'everything' }
    if (names.length === 1 && isChoice(first)) return { kind: 'any', parts: nodesIn(node, first) }
    const own = names.filter(name => constraining.has(name))
    if (own.length === names.length) return plainShape(node)
    const parts = [
      ...(own.length === 0 ? [] : [Object.fromEntries(own.map(name => [name, node[name]]))]),
      ...(names.some(isReference) ? [this.schema.resolve(node)] : []),
      ...names.filter(isChoice).map(name => ({ [name]: node[name] })),
      ...nodesIn(node, 'allOf'),
    ]
    return parts.length === 1 ? this.of(parts[0] as JsonNode) : { kind: 'all', parts }
  }
}

const isChoice = (name: string): boolean => name === 'anyOf' || name === 'oneOf'
const isReference = (name: string): boolean => name.startsWith('$')
const nodesIn = (node: JsonMembers, name: string): readonly JsonNode[] => (node[name] ?? []) as readonly JsonNode[]

function plainShape(keywords: JsonMembers): Shape {
  const { type } = keywords
  if (Array.isArray(type)) {
    if (type.length === 1) return plainShape({ ...keywords, type: type[0] as unknown })
    return { kind: 'any', parts: type.map(one => ({ ...keywords, type: one as unknown })) }
  }
  const inferred = keywordsByType.find(([, own]) => own.some(name => keywords[name] !== undefined))?.[0]
  return { kind: 'plain', type: typeof type === 'string' ? type : inferred, keywords }
}
