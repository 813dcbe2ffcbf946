// Checks whether one JSON schema, the reader, accepts every value that another one, the writer, allows. The messages for the user speak
// of the reader as "now", and of the writer as "before".
import { isDeepStrictEqual } from 'node:util'
import type { Problem } from '../problem.ts'
import { findLimitProblems } from './limit-compatibility.ts'
import type { JsonMembers, JsonNode, JsonSchema } from './json-schema.ts'
import { type Compare, ObjectComparison } from './object-compatibility.ts'
import { type SchemaShape, Shapes } from './schema-shapes.ts'

type SimpleShape = Extract<SchemaShape, { readonly kind: 'simple' }>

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
  /** The problems of each pair of nodes, by reader and then by writer. */
  readonly #known = new Map<JsonNode, Map<JsonNode, readonly Problem[]>>()
  readonly #isLenient: boolean
  #reversed: Comparison | undefined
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
    // A recursive schema leads back to this pair. It counts as compatible there, which ends the recursion.
    problemsByWriter.set(writer, [])
    this.#steps += 1
    if (this.#steps > stepsMax) throw new Error('the two schemas are too complex to be compared')
    const problems = this.#compareShapes(reader, writer, path)
    problemsByWriter.set(writer, problems)
    return problems
  }

  /**
   * Reduces both nodes to a shape, and compares those. A shape allows `everything` or `nothing`, demands `all` of its parts (allOf) or
   * `any` of them (anyOf, oneOf), or is `simple`: it has only keywords of its own. Combinations are taken apart until both are simple.
   */
  #compareShapes(readerNode: JsonNode, writerNode: JsonNode, path: string): readonly Problem[] {
    const reader = this.#readerShapes.get(readerNode)
    const writer = this.#writerShapes.get(writerNode)
    if (reader.kind === 'everything' || writer.kind === 'nothing') return []
    if (reader.kind === 'nothing') return [{ rule: 'TYPE_NARROWED', path, text: 'nothing is allowed here any more' }]

    // First come the two combinations in which every part must be compatible.
    if (reader.kind === 'all') return reader.parts.flatMap(part => this.findProblems(part, writerNode, path))
    if (writer.kind === 'any') return this.#compareWriterChoices(readerNode, writer.parts, path)

    // In the other two, one compatible part is enough. For example, a value of the writer's `all` satisfies each of its parts.
    if (writer.kind === 'all' && writer.parts.some(part => this.#accepts(readerNode, part, path))) return []
    if (reader.kind === 'any') return this.#compareReaderChoices(reader.parts, writerNode, path)

    // From here on, the reader is simple.
    switch (writer.kind) {
      case 'everything':
        return [{ rule: 'TYPE_NARROWED', path, text: 'everything was allowed here before' }]
      case 'simple':
        return this.#compareSimple(reader, writer, path)
      case 'all':
        // The reader accepts none of the parts, so the problems of the first one are reported.
        return this.findProblems(readerNode, writer.parts[0] ?? true, path)
    }
  }

  #accepts(reader: JsonNode, writer: JsonNode, path: string): boolean {
    return this.findProblems(reader, writer, path).length === 0
  }

  /** One of the reader's choices must accept everything that the writer allows. */
  #compareReaderChoices(choices: readonly JsonNode[], writer: JsonNode, path: string): readonly Problem[] {
    if (choices.some(choice => this.#accepts(choice, writer, path))) return []
    return [{ rule: 'COMBINED_TYPE_SUBSCHEMAS_CHANGED', path, text: 'none of the choices allows all that was allowed before' }]
  }

  /** The reader must accept each of the writer's choices. */
  #compareWriterChoices(reader: JsonNode, choices: readonly JsonNode[], path: string): readonly Problem[] {
    const lostCount = choices.filter(choice => !this.#accepts(reader, choice, path)).length
    if (lostCount === 0) return []
    return [
      { rule: 'SUM_TYPE_NARROWED', path, text: `${lostCount} of ${choices.length} choices are no longer allowed as they were` },
    ]
  }

  #compareSimple(reader: SimpleShape, writer: SimpleShape, path: string): readonly Problem[] {
    const readerKeywords = reader.keywords
    const writerKeywords = writer.keywords
    const problems = [
      ...findEnumProblems(listAllowedValues(readerKeywords), listAllowedValues(writerKeywords), path),
      ...this.#compareNot(readerKeywords, writerKeywords, path),
    ]
    if (reader.type === undefined) return problems
    const typeProblem = findTypeProblem(reader.type, writer, path)
    if (typeProblem !== undefined) return [...problems, typeProblem]
    return [
      ...problems,
      ...findLimitProblems(readerKeywords, writerKeywords, path),
      ...this.#compareChildren(reader.type, readerKeywords, writerKeywords, path),
    ]
  }

  #compareNot(readerKeywords: JsonMembers, writerKeywords: JsonMembers, path: string): readonly Problem[] {
    const excludedByReader = readerKeywords['not'] as JsonNode | undefined
    const excludedByWriter = writerKeywords['not'] as JsonNode | undefined
    if (excludedByReader === undefined) return []
    // Compares in the other direction: everything that the reader excludes, the writer must exclude too.
    if (excludedByWriter !== undefined && this.#getReversed().#accepts(excludedByWriter, excludedByReader, path)) return []
    return [{ rule: 'NOT_TYPE_EXTENDED', path: `${path}/not`, text: 'more is excluded than before' }]
  }

  /** Returns the comparison with reader and writer swapped. The two refer to each other, so that a recursion through `not` ends too. */
  #getReversed(): Comparison {
    if (this.#reversed === undefined) {
      this.#reversed = new Comparison(this.#writerShapes.schema, this.#readerShapes.schema, this.#isLenient)
      this.#reversed.#reversed = this
    }
    return this.#reversed
  }

  #compareChildren(type: string, readerKeywords: JsonMembers, writerKeywords: JsonMembers, path: string): readonly Problem[] {
    const compare = (reader: JsonNode, writer: JsonNode, at: string) => this.findProblems(reader, writer, at)
    if (type === 'object') return new ObjectComparison(readerKeywords, writerKeywords, path, compare).problems(this.#isLenient)
    return type === 'array' ? findItemProblems(readerKeywords, writerKeywords, path, compare) : []
  }
}

function findTypeProblem(readerType: string, writer: SimpleShape, path: string): Problem | undefined {
  const writerTypes = listAllowedTypes(writer)
  if (writerTypes === 'any') return { rule: 'TYPE_CHANGED', path, text: `only ${readerType} is allowed now` }
  const isAccepted = (type: string) => type === readerType || (readerType === 'number' && type === 'integer')
  const rejectedType = writerTypes.find(type => !isAccepted(type))
  if (rejectedType === undefined) return undefined
  const rule = rejectedType === 'number' ? 'TYPE_NARROWED' : 'TYPE_CHANGED'
  return { rule, path, text: `${readerType} is required, but was ${rejectedType}` }
}

/** A schema without a type allows any, unless it lists its values. */
function listAllowedTypes({ type, keywords }: SimpleShape): readonly string[] | 'any' {
  if (type !== undefined) return [type]
  return listAllowedValues(keywords)?.map(typeOfValue) ?? 'any'
}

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

function findEnumProblems(
  readerValues: readonly unknown[] | undefined,
  writerValues: readonly unknown[] | undefined,
  path: string,
): readonly Problem[] {
  if (readerValues === undefined) return []
  if (writerValues === undefined)
    return [{ rule: 'ENUM_ARRAY_CHANGED', path: `${path}/enum`, text: 'only listed values are allowed now' }]
  const lost = writerValues.filter(value => !readerValues.some(it => isDeepStrictEqual(it, value)))
  if (lost.length === 0) return []
  const shown = lost.slice(0, 5).map(value => JSON.stringify(value))
  return [{ rule: 'ENUM_ARRAY_NARROWED', path: `${path}/enum`, text: `no longer allowed: ${shown.join(', ')}` }]
}

/** Compares tuple items by position first, then the remaining items. */
function findItemProblems(
  readerKeywords: JsonMembers,
  writerKeywords: JsonMembers,
  path: string,
  compare: Compare,
): readonly Problem[] {
  const reader = readItems(readerKeywords)
  const writer = readItems(writerKeywords)
  const count = Math.max(reader.tuple.length, writer.tuple.length)
  const positional = Array.from({ length: count }, (_, index) =>
    compare(reader.tuple[index] ?? reader.others, writer.tuple[index] ?? writer.others, `${path}/items/${index}`),
  )
  return [
    ...positional.flat(),
    ...compare(reader.others, writer.others, `${path}/items`),
    ...compare(readStrayAdditionalItems(readerKeywords), readStrayAdditionalItems(writerKeywords), `${path}/additionalItems`),
  ]
}

/** Validators ignore `additionalItems` unless `items` is a list, but Confluent's registry compares it even then. */
const readStrayAdditionalItems = (keywords: JsonMembers): JsonNode =>
  Array.isArray(keywords['items']) ? true : ((keywords['additionalItems'] ?? true) as JsonNode)

/** The schemas of an array's items. As everywhere in JSON Schema, `true` allows everything. */
interface Items {
  readonly tuple: readonly JsonNode[]
  readonly others: JsonNode
}

/** Since draft 2020-12, a tuple is written as `prefixItems` and `items`. Earlier drafts use `items` and `additionalItems`. */
function readItems(keywords: JsonMembers): Items {
  const { items, prefixItems, additionalItems } = keywords as Readonly<Record<string, JsonNode | undefined>>
  if (Array.isArray(prefixItems)) return { tuple: prefixItems, others: items ?? true }
  return Array.isArray(items) ? { tuple: items, others: additionalItems ?? true } : { tuple: [], others: items ?? true }
}
