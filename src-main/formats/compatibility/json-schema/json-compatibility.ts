// Checks whether one JSON schema, the reader, accepts every value that another one, the writer, allows. In the messages, the reader is
// "now" and the writer is "before". Each node of a schema is first reduced to a `Shape`, and then the shapes are compared.
import { isDeepStrictEqual } from 'node:util'
import type { Problem } from '../problem.ts'
import type { JsonMembers, JsonNode, JsonSchema } from './json-schema.ts'
import { type Compare, ObjectComparison } from './object-compatibility.ts'

/** What a schema requires of a value: all of several schemas, any one of several, or only its own keywords (`plain`). */
type Shape =
  | { readonly kind: 'everything' }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'all'; readonly parts: readonly JsonNode[] }
  | { readonly kind: 'any'; readonly parts: readonly JsonNode[] }
  | { readonly kind: 'plain'; readonly type: string | undefined; readonly keywords: JsonMembers }

type Plain = Extract<Shape, { readonly kind: 'plain' }>

/** Bounds the comparison, which could otherwise take very long for schemas with many references. */
const stepsMax = 100_000

/**
 * Lists what `reader` rejects although `writer` allows it. As in Confluent's registry, there are two exceptions: a property with a
 * default may become required, and formats are ignored. `isLenient` also allows adding and removing properties where additional ones are
 * allowed.
 */
export const findJsonProblems = (reader: JsonSchema, writer: JsonSchema, isLenient = false): readonly Problem[] =>
  new Comparison(reader, writer, isLenient).findProblems(reader.root, writer.root, '#')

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

  findProblems(reader: JsonNode, writer: JsonNode, path: string): readonly Problem[] {
    const problemsByWriter = this.#known.get(reader) ?? new Map<JsonNode, readonly Problem[]>()
    this.#known.set(reader, problemsByWriter)
    const known = problemsByWriter.get(writer)
    if (known !== undefined) return known
    problemsByWriter.set(writer, [])
    this.#steps += 1
    if (this.#steps > stepsMax) throw new Error('the two schemas are too complex to be compared')
    const problems = this.#compareShapes(this.#readerShapes.of(reader), this.#writerShapes.of(writer), [reader, writer], path)
    problemsByWriter.set(writer, problems)
    return problems
  }

  #compareShapes(reader: Shape, writer: Shape, nodes: readonly [JsonNode, JsonNode], path: string): readonly Problem[] {
    const [readerNode, writerNode] = nodes
    if (reader.kind === 'everything' || writer.kind === 'nothing') return []
    if (reader.kind === 'nothing') return [{ rule: 'TYPE_NARROWED', path, text: 'nothing is allowed here any more' }]
    if (reader.kind === 'all') return reader.parts.flatMap(part => this.findProblems(part, writerNode, path))
    if (writer.kind === 'any') return this.#compareChoices(readerNode, writer.parts, path)
    const isAcceptedByPart =
      (writer.kind === 'all' && writer.parts.some(part => this.findProblems(readerNode, part, path).length === 0)) ||
      (reader.kind === 'any' && reader.parts.some(part => this.findProblems(part, writerNode, path).length === 0))
    if (isAcceptedByPart) return []
    if (reader.kind === 'any')
      return [{ rule: 'COMBINED_TYPE_SUBSCHEMAS_CHANGED', path, text: 'none of the choices allows all that was allowed before' }]
    if (writer.kind === 'everything') return [{ rule: 'TYPE_NARROWED', path, text: 'everything was allowed here before' }]
    if (writer.kind === 'plain') return this.#comparePlain(reader, writer, path)
    // The reader accepts none of the writer's parts, so the problems of the first one are reported.
    return this.findProblems(readerNode, writer.parts[0] ?? true, path)
  }

  #compareChoices(reader: JsonNode, choices: readonly JsonNode[], path: string): readonly Problem[] {
    const lostCount = choices.filter(choice => this.findProblems(reader, choice, path).length > 0).length
    if (lostCount === 0) return []
    return [
      { rule: 'SUM_TYPE_NARROWED', path, text: `${lostCount} of ${choices.length} choices are no longer allowed as they were` },
    ]
  }

  #comparePlain(reader: Plain, writer: Plain, path: string): readonly Problem[] {
    const now = reader.keywords
    const before = writer.keywords
    const values = listAllowedValues(before)
    const problems = [...valueProblems(listAllowedValues(now), values, path), ...this.#compareNot(now, before, path)]
    const readerType = reader.type
    if (readerType === undefined) return problems
    // A list of values implies their types.
    const writerTypes = writer.type === undefined && values !== undefined ? [...new Set(values.map(typeOfValue))] : [writer.type]
    const isAccepted = (type: string | undefined) => type === readerType || (readerType === 'number' && type === 'integer')
    const rejectedType = writerTypes.find(it => !isAccepted(it))
    const allowedAnyType = writerTypes.includes(undefined)
    if (rejectedType !== undefined || allowedAnyType) {
      const rule = rejectedType === 'number' ? 'TYPE_NARROWED' : 'TYPE_CHANGED'
      return [...problems, { rule, path, text: typeText(readerType, rejectedType) }]
    }
    return [...problems, ...limitProblems(now, before, path), ...this.#compareChildren(readerType, now, before, path)]
  }

  #compareNot(now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
    const [excluded, excludedBefore] = [now['not'], before['not']] as (JsonNode | undefined)[]
    if (excluded === undefined) return []
    // Compares in the other direction: everything that is excluded now must have been excluded before.
    const reversed = new Comparison(this.#writerShapes.schema, this.#readerShapes.schema, this.#isLenient)
    if (excludedBefore !== undefined && reversed.findProblems(excludedBefore, excluded, path).length === 0) return []
    return [{ rule: 'NOT_TYPE_EXTENDED', path: `${path}/not`, text: 'more is excluded than before' }]
  }

  #compareChildren(type: string, now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
    const compare = (reader: JsonNode, writer: JsonNode, at: string) => this.findProblems(reader, writer, at)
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

/** Returns undefined unless the schema lists its values. */
function listAllowedValues(keywords: JsonMembers): readonly unknown[] | undefined {
  if (Array.isArray(keywords['enum'])) return keywords['enum']
  return 'const' in keywords ? [keywords['const']] : undefined
}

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
  const count = Math.max(reader.tuple.length, writer.tuple.length)
  const positional = Array.from({ length: count }, (_, index) =>
    compare(reader.tuple[index] ?? reader.others, writer.tuple[index] ?? writer.others, `${path}/items/${index}`),
  )
  // Validators ignore `additionalItems` unless `items` is a list, but Confluent's registry compares it anyway.
  const [additionalNow, additionalBefore] = [now, before].map(keywords =>
    Array.isArray(keywords['items']) ? true : (keywords['additionalItems'] ?? true),
  )
  return [
    ...positional.flat(),
    ...compare(reader.others, writer.others, `${path}/items`),
    ...compare(additionalNow as JsonNode, additionalBefore as JsonNode, `${path}/additionalItems`),
  ]
}

interface Items {
  readonly tuple: readonly JsonNode[]
  readonly others: JsonNode
}

function itemsOf(keywords: JsonMembers): Items {
  const { items, prefixItems, additionalItems } = keywords as Readonly<Record<string, JsonNode | undefined>>
  if (Array.isArray(prefixItems)) return { tuple: prefixItems, others: items ?? true }
  return Array.isArray(items) ? { tuple: items, others: additionalItems ?? true } : { tuple: [], others: items ?? true }
}

/** Lowering one of these limits excludes values. */
const upperLimits = ['maxLength', 'maxItems', 'maxContains', 'maxProperties', 'maximum', 'exclusiveMaximum']
/** Raising one of these limits excludes values. For counts, zero means no limit. */
const lowerLimits = ['minLength', 'minItems', 'minContains', 'minProperties', 'minimum', 'exclusiveMinimum']

/** Finds limits, patterns and flags that exclude more than before. */
function limitProblems(now: JsonMembers, before: JsonMembers, path: string): readonly Problem[] {
  const names = [...upperLimits, ...lowerLimits, 'multipleOf', 'pattern', 'uniqueItems'].filter(name => now[name] !== undefined)
  return names.flatMap(name => {
    const change = classifyChange(name, now[name], before[name])
    if (change === undefined) return []
    const rule = `${name.replace(/[A-Z]/g, letter => `_${letter}`).toUpperCase()}_${change}`
    const was = before[name] === undefined ? 'there was none before' : `it was ${JSON.stringify(before[name])}`
    return [{ rule, path: `${path}/${name}`, text: `${name} is ${JSON.stringify(now[name])}; ${was}` }]
  })
}

/** Returns the end of the rule's name if the keyword excludes more values than before, and otherwise undefined. */
function classifyChange(name: string, now: unknown, before: unknown): string | undefined {
  // Old drafts also have boolean limits.
  if (typeof now === 'boolean') return now && before !== true ? 'ADDED' : undefined
  if (name === 'pattern' && before === undefined) return 'ADDED'
  if (name === 'pattern') return before === now ? undefined : 'CHANGED'
  if (typeof now !== 'number') return undefined
  const isMinimumCountOfZero = now === 0 && /^min[A-Z]/.test(name)
  if (typeof before !== 'number') return isMinimumCountOfZero ? undefined : 'ADDED'
  if (name === 'multipleOf') return isMultiple(before, now) ? undefined : 'CHANGED'
  if (upperLimits.includes(name)) return now < before ? 'DECREASED' : undefined
  return now > before ? 'INCREASED' : undefined
}

/** Tolerates rounding errors: 0.3 is a multiple of 0.1. */
function isMultiple(value: number, step: number): boolean {
  const times = value / step
  return Math.abs(times - Math.round(times)) < 1e-9
}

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

/** Caches the shapes of a schema's nodes, so that repeated comparisons are recognized. */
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
    const names = Object.keys(node).filter(name => constrainingKeywords.has(name) || combiningKeywords.has(name))
    const [first = ''] = names
    if (names.length === 0) return { kind: 'everything' }
    if (names.length === 1 && isChoice(first)) return { kind: 'any', parts: nodesIn(node, first) }
    const constraints = names.filter(name => constrainingKeywords.has(name))
    if (constraints.length === names.length) return plainShape(node)
    const parts = [
      ...(constraints.length === 0 ? [] : [Object.fromEntries(constraints.map(name => [name, node[name]]))]),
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
  const inferred = keywordsByType.find(([, typeKeywords]) => typeKeywords.some(name => keywords[name] !== undefined))?.[0]
  return { kind: 'plain', type: typeof type === 'string' ? type : inferred, keywords }
}
