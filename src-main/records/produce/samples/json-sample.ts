// Creates a sample value for a JSON Schema by trial: it builds a candidate, validates it, and tries again if it is invalid.
// For instance, with { if: { required: ['card'] }, then: { required: ['cvv'] } }, the candidate { card } is invalid. The `then` schema is
// added to the value's constraints, and the next candidate is { card, cvv }.
//
// All choices, such as a number or an array's length, are made by `SampleValues` (`values`), which has two modes. For an "example"
// (`isExample`), it always makes the same choices. Otherwise it chooses at random, to produce varied records.
import { validate, type Schema } from '@cfworker/json-schema'
import { seededRandom } from '../../../base/random.ts'
import { isObject } from '../../../shared/json/is-object.ts'
import { formatErrorPath } from '../../../formats/decoders/decoder.ts'
import type { JsonSchemaNode as Node, ResolvedJsonSchema } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import {
  countPrefixItems,
  findConditionalSchemas,
  findItemSchemas,
  findPropertySchemas,
  flattenSchemas,
  listSuppliedValues,
  listTypes,
} from './json-keywords.ts'
import { listKeywordValues, createNumber, createString } from './json-scalars.ts'
import { infiniteRecursionReason, Nesting } from './nesting.ts'
import { SampleValues } from './sample-values.ts'

/** Keywords such as `not` and `oneOf` can be checked but not constructed, so each value gets this many attempts. */
const attemptsMax = 60
/** Bounds the work for one sample, since attempts multiply with nesting. */
const candidatesMax = 50_000

/** Creates a value that the schema accepts. Throws an Error that names the field and the constraint if it finds none. */
export function createJsonSample(schema: ResolvedJsonSchema, values: SampleValues): unknown {
  const sampler = new JsonSampler(schema, values)
  const sample = sampler.create([schema.root], { name: '', path: [], isOptional: false, values })
  if (sample === undefined) throw new Error(sampler.failure)
  return sample
}

/** Returns the reason why a value does not match, or undefined if it does. */
export function findViolation(
  value: unknown,
  node: Node,
  { draft, parts: schemasByUri }: ResolvedJsonSchema,
): string | undefined {
  try {
    const { valid, errors } = validate(value, node, draft, schemasByUri)
    return valid ? undefined : (errors.at(-1)?.error ?? 'It does not match.')
  } catch (error) {
    return `The schema cannot be checked: ${(error as Error).message}`
  }
}

/** The position of a value within the sample. Its name guides the value, so that `email` gets an address. */
interface Field {
  readonly name: string
  readonly path: readonly (string | number)[]
  /** Whether the value may be left out or be null. */
  readonly isOptional: boolean
  /** Makes the choices for this value. */
  readonly values: SampleValues
}

/** What one value must satisfy. It grows as alternatives are chosen and conditions are applied. */
interface Constraints {
  /** All of these apply to the value. */
  readonly schemas: readonly Schema[]
  /** The `oneOf` and `anyOf` lists from which an alternative has been added to `schemas`. */
  readonly decidedAlternatives: readonly (readonly Node[])[]
  /** The schemas whose conditional requirements have been added to `schemas`. */
  readonly appliedConditions: readonly Schema[]
  /** The invalid candidate that triggered a condition, such as { card }. The next candidate keeps its properties where possible. */
  readonly previousCandidate?: unknown
}

const noConstraints: Constraints = { schemas: [], decidedAlternatives: [], appliedConditions: [] }

class JsonSampler {
  /** Why the most recent value could not be created. */
  failure = infiniteRecursionReason
  readonly #schema: ResolvedJsonSchema
  /** Ends recursion, and leaves out optional values once the sample is large. */
  readonly #nesting: Nesting
  /** Makes the choices from the second attempt on. They are random even for an example, or each attempt would repeat the first. */
  readonly #randomValues: SampleValues
  #candidateCount = 0

  constructor(schema: ResolvedJsonSchema, values: SampleValues) {
    const { nowMs, contentRandom = seededRandom(0) } = values.options
    this.#schema = schema
    this.#nesting = new Nesting(values)
    this.#randomValues = new SampleValues({ nowMs, contentRandom, shapeRandom: contentRandom })
  }

  /** Creates a value that matches all schemas. Undefined if none was found. */
  create(nodes: readonly Node[], field: Field): unknown {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      let isWorthRetrying = false
      const attemptField = attempt === 0 ? field : { ...field, values: this.#randomValues }
      const isLastAttempt = attempt === attemptsMax - 1
      for (const candidate of this.#addSchemasAndGenerate(noConstraints, nodes, attemptField, isLastAttempt)) {
        this.#candidateCount += 1
        if (this.#candidateCount > candidatesMax)
          throw new Error(this.#describeFailure(field, 'Its constraints are too complex.'))
        const violation = this.#findViolation(candidate, nodes)
        if (violation === undefined) return candidate
        this.failure = this.#describeFailure(field, violation)
        isWorthRetrying = true
      }
      // If there was no candidate at all, a nested value has failed after its own attempts, and repeating them would not help.
      if (!isWorthRetrying) break
    }
    return undefined
  }

  #describeFailure({ path }: Field, reason: string): string {
    return `no valid value was found${path.length === 0 ? '' : ` for field ${formatErrorPath(path)}`}. ${reason}`
  }

  #findViolation(value: unknown, nodes: readonly Node[]): string | undefined {
    return nodes.map(node => findViolation(value, node, this.#schema)).find(violation => violation !== undefined)
  }

  /**
   * Adds schemas to the constraints, and yields candidates. For an example, the values that the schemas supply themselves, such as a
   * `default`, come first. Random records should vary, so they fall back on those values only in the last attempt.
   */
  *#addSchemasAndGenerate(
    constraints: Constraints,
    nodes: readonly Node[],
    field: Field,
    isLastAttempt = false,
  ): Generator<unknown, void> {
    const flattened = flattenSchemas(nodes, this.#schema.parts)
    if (flattened === undefined) {
      this.failure = this.#describeFailure(field, 'The schema allows none.')
      return
    }
    // Entering fails if the enclosing values have already followed one of these `$ref`s too often.
    const hasEntered = this.#nesting.tryEnter(flattened.references)
    if (!hasEntered) {
      this.failure = infiniteRecursionReason
      return
    }
    try {
      if (field.values.isExample || isLastAttempt) yield* listSuppliedValues(flattened.schemas)
      yield* this.#chooseAlternativesAndGenerate(
        { ...constraints, schemas: [...constraints.schemas, ...flattened.schemas] },
        field,
        isLastAttempt,
      )
    } finally {
      this.#nesting.leave(flattened.references)
    }
  }

  /** Yields the candidates. Each `oneOf` and `anyOf` is decided first, one at a time, unless an `enum` lists the values. */
  *#chooseAlternativesAndGenerate(constraints: Constraints, field: Field, isLastAttempt: boolean): Generator<unknown, void> {
    const { schemas, decidedAlternatives } = constraints
    const alternativeLists = [...listKeywordValues(schemas, 'oneOf'), ...listKeywordValues(schemas, 'anyOf')]
    const alternatives = alternativeLists.find(list => !decidedAlternatives.includes(list))
    if (alternatives !== undefined && listKeywordValues(schemas, 'enum').length === 0) {
      const isNull = (node: Node) => typeof node === 'object' && node.type === 'null'
      const alternativeField = { ...field, isOptional: field.isOptional || alternatives.some(isNull) }
      for (const node of orderAlternatives(alternatives, isNull, field.values))
        yield* this.#addSchemasAndGenerate(
          { ...constraints, decidedAlternatives: [...decidedAlternatives, alternatives] },
          [node],
          alternativeField,
          isLastAttempt,
        )
      return
    }
    for (const value of this.#generateForEachType(constraints, field)) {
      yield value
      yield* this.#repairConditions(value, constraints, field)
    }
  }

  /** If a value breaks an `if` or a dependency, yields candidates that also have the schemas that those conditions require. */
  *#repairConditions(value: unknown, constraints: Constraints, field: Field): Generator<unknown, void> {
    const { schemas, appliedConditions } = constraints
    const matches = (node: Node) => this.#findViolation(value, [node]) === undefined
    const meetsConditions = (schema: Schema) => findConditionalSchemas(schema, value, matches).every(matches)
    const violatedSchemas = schemas
      .filter(schema => !appliedConditions.includes(schema))
      .filter(schema => !meetsConditions(schema))
    const requiredSchemas = violatedSchemas.flatMap(schema => findConditionalSchemas(schema, value, matches))
    if (requiredSchemas.length === 0) return
    yield* this.#addSchemasAndGenerate(
      { ...constraints, appliedConditions: [...appliedConditions, ...violatedSchemas], previousCandidate: value },
      requiredSchemas,
      field,
    )
  }

  /** Yields the constants that the constraints allow, or else one value of each allowed type. */
  *#generateForEachType(constraints: Constraints, field: Field): Generator<unknown, void> {
    const { schemas } = constraints
    const constants = listConstants(schemas)
    if (constants !== undefined) return yield* this.#orderConstants(constants, schemas, field.values)
    const { types, isDeclared } = listTypes(schemas)
    if (types.length === 0) this.failure = this.#describeFailure(field, 'No type matches all of its schemas.')
    const isOptional = field.isOptional || (isDeclared && types.includes('null'))
    const orderedTypes = isDeclared ? orderAlternatives(types, it => it === 'null', field.values) : types
    for (const type of orderedTypes) {
      const value = this.#createOfType(type, constraints, { ...field, isOptional })
      if (value !== undefined) yield value
      // Without a declared type, the most likely type comes first. If no such value can be created, as for an object that contains
      // itself, give up. A value of another type would be valid, but consumers would not expect it.
      else if (!isDeclared) return
    }
  }

  /**
   * Returns the constants to try. If some of them match all `schemas`, which include the chosen `oneOf` or `anyOf` alternative, only those
   * are tried. The others might pass the final validation by accident, through an alternative whose `format` the validator ignores.
   */
  #orderConstants(constants: readonly unknown[], schemas: readonly Schema[], values: SampleValues): readonly unknown[] {
    const validConstants = constants.filter(value => this.#findViolation(value, schemas) === undefined)
    return orderAlternatives(validConstants.length > 0 ? validConstants : constants, value => value === null, values)
  }

  #createOfType(type: string, constraints: Constraints, field: Field): unknown {
    const { name, values } = field
    switch (type) {
      case 'null':
        return null
      case 'boolean':
        return values.boolean()
      case 'integer':
      case 'number':
        return createNumber(constraints.schemas, type === 'integer', name, values)
      case 'array': {
        // The size of a sample is limited by counting its objects and arrays. The arrays of an example are not counted.
        const isWithinSizeLimit = values.isExample || this.#nesting.tryAddContainer(field.isOptional)
        return isWithinSizeLimit ? this.#createArray(constraints.schemas, field) : undefined
      }
      case 'object':
        return this.#nesting.tryAddContainer(field.isOptional) ? this.#createObject(constraints, field) : undefined
      default:
        return createString(constraints.schemas, name, values)
    }
  }

  #createArray(schemas: readonly Schema[], { name, path, isOptional, values }: Field): unknown[] | undefined {
    const containsSchemas = listContainsSchemas(schemas)
    const prefixCount = countPrefixItems(schemas)
    const minItems = Math.max(0, ...listKeywordValues(schemas, 'minItems'), containsSchemas.length)
    const count = chooseItemCount(schemas, { minItems, containsCount: containsSchemas.length }, values)
    const isUnique = listKeywordValues(schemas, 'uniqueItems').includes(true)
    const items: unknown[] = []
    for (let index = 0; index < count; index += 1) {
      // Each of the last items satisfies one of the `contains` schemas.
      const distanceFromEnd = count - 1 - index
      const containsSchema = containsSchemas[distanceFromEnd]
      const nodes = [...findItemSchemas(schemas, index), ...(containsSchema === undefined ? [] : [containsSchema])]
      // An item of a list such as `emails` is named `email`. The items of a tuple keep the array's name.
      const isTupleItem = index < prefixCount
      const itemName = isTupleItem ? name : name.replace(/s$/, '')
      const field = { name: itemName, path: [...path, index], isOptional: index >= minItems, values }
      const item = isUnique && index > 0 ? this.#createDistinctItem(nodes, field, items) : this.create(nodes, field)
      if (item === undefined) break
      items.push(item)
    }
    if (items.length < minItems) return undefined
    // An example leaves out an optional array that has no items, unless the schema expressly allows that with `minItems: 0`.
    const isEmptyInExample = values.isExample && items.length === 0
    const isLeftOut = isEmptyInExample && isOptional && listKeywordValues(schemas, 'minItems').length === 0
    return isLeftOut ? undefined : items
  }

  #createDistinctItem(nodes: readonly Node[], field: Field, earlierItems: readonly unknown[]): unknown {
    const distinctSchemas = [...nodes, { not: { enum: [...earlierItems] } }]
    const numberedItem = field.values.isExample ? countUp(earlierItems) : undefined
    const isUsable = numberedItem !== undefined && this.#findViolation(numberedItem, distinctSchemas) === undefined
    return isUsable ? numberedItem : this.create(distinctSchemas, field)
  }

  #createObject(constraints: Constraints, field: Field): unknown {
    const { schemas, previousCandidate } = constraints
    const requiredNames = listRequiredNames(schemas)
    const declaredNames = new Set([...listKeywordValues(schemas, 'properties').flatMap(Object.keys), ...requiredNames])
    const minProperties = Math.max(0, ...listKeywordValues(schemas, 'minProperties'))
    const isOmitted = (name: string) =>
      isObject(previousCandidate) ? !Object.hasOwn(previousCandidate, name) : field.values.shouldOmit()
    let optionalSlotsLeft = Math.min(Infinity, ...listKeywordValues(schemas, 'maxProperties')) - requiredNames.size
    const members = new Map<string, unknown>()
    for (const name of declaredNames) {
      const isOptional = !requiredNames.has(name)
      if (isOptional && (optionalSlotsLeft <= 0 || isOmitted(name))) continue
      const value = this.#createProperty(constraints, { ...field, name, path: [...field.path, name], isOptional })
      if (value === undefined && !isOptional) return undefined
      if (value === undefined) continue
      members.set(name, value)
      if (isOptional) optionalSlotsLeft -= 1
    }
    // An object without named properties that has a schema for arbitrary ones is a map, and gets a few entries.
    const isMap = members.size === 0 && describesArbitraryProperties(schemas)
    const mapSize = isMap ? Math.min(optionalSlotsLeft, field.values.chooseLength()) : 0
    this.#addEntries(members, Math.max(minProperties, mapSize), schemas, field)
    return Object.fromEntries(members)
  }

  /** Reuses the previous candidate's value for the property if that is still valid. */
  #createProperty({ schemas, previousCandidate }: Constraints, property: Field): unknown {
    const { name } = property
    const nodes = findPropertySchemas(schemas, name)
    const hasPreviousValue = isObject(previousCandidate) && Object.hasOwn(previousCandidate, name)
    if (hasPreviousValue && this.#findViolation(previousCandidate[name], nodes) === undefined) return previousCandidate[name]
    return this.create(nodes, property)
  }

  /** Adds properties that the schemas do not name, until the object has `size` of them or no more can be found. */
  #addEntries(members: Map<string, unknown>, size: number, schemas: readonly Schema[], { path, values }: Field): void {
    const patterns = listKeywordValues(schemas, 'patternProperties').flatMap(Object.keys)
    while (members.size < size) {
      const pattern = values.pick(patterns)
      const keySchemas: Node[] = [
        { type: 'string', not: { enum: [...members.keys()] } },
        ...listKeywordValues(schemas, 'propertyNames'),
      ]
      if (pattern !== undefined) keySchemas.push({ pattern })
      const plainKey = values.key()
      const isUsable = this.#findViolation(plainKey, keySchemas) === undefined
      const key = isUsable ? plainKey : this.create(keySchemas, { name: 'key', path, isOptional: true, values })
      if (typeof key !== 'string') return
      const value = this.create(findPropertySchemas(schemas, key), {
        name: 'value',
        path: [...path, key],
        isOptional: true,
        values,
      })
      if (value === undefined) return
      members.set(key, value)
    }
  }
}

/** Returns the only values that `const` or `enum` allow. Undefined if no schema has these keywords. */
function listConstants(schemas: readonly Schema[]): unknown[] | undefined {
  const schemaWithConst = schemas.find(schema => schema.const !== undefined)
  return schemaWithConst === undefined ? listKeywordValues(schemas, 'enum').at(-1) : [schemaWithConst.const]
}

/** Continues the items of an example from the first one: 1, 2, 3 or tag, tag2, tag3. Undefined for items of other types. */
function countUp(earlierItems: readonly unknown[]): number | string | undefined {
  const [firstItem] = earlierItems
  if (typeof firstItem === 'number') return firstItem + earlierItems.length
  return typeof firstItem === 'string' ? `${firstItem}${earlierItems.length + 1}` : undefined
}

/** Returns one schema for each item that `contains` and `minContains` require. */
const listContainsSchemas = (schemas: readonly Schema[]): Node[] =>
  schemas.flatMap(({ contains, minContains = 1 }) =>
    contains === undefined ? [] : Array.from({ length: Math.min(minContains, candidatesMax) }, () => contains),
  )

/** A list gets a few items. Any other array, such as a tuple, gets only those that it has schemas for. */
function chooseItemCount(
  schemas: readonly Schema[],
  { minItems, containsCount }: { readonly minItems: number; readonly containsCount: number },
  values: SampleValues,
): number {
  const prefixCount = countPrefixItems(schemas)
  const isList = prefixCount === 0 && listKeywordValues(schemas, 'items').length > 0
  const preferredCount = isList ? values.chooseLength() + Math.max(0, minItems - 1) : prefixCount + containsCount
  return Math.min(...listKeywordValues(schemas, 'maxItems'), Math.max(minItems, preferredCount))
}

/** Ignores the `required` of the first versions of JSON Schema, which was a boolean in each property. */
const listRequiredNames = (schemas: readonly Schema[]): Set<string> =>
  new Set(listKeywordValues(schemas, 'required').filter(Array.isArray).flat() as string[])

const describesArbitraryProperties = (schemas: readonly Schema[]): boolean =>
  listKeywordValues(schemas, 'additionalProperties').some(isObject) || listKeywordValues(schemas, 'patternProperties').length > 0

/**
 * Returns the alternatives in the order in which to try them. Null usually comes last, because any other value shows more of the schema.
 * Random records sometimes omit an optional value (`shouldOmit`), and then null comes first.
 */
function orderAlternatives<T>(items: readonly T[], isNull: (item: T) => boolean, values: SampleValues): readonly T[] {
  const nulls = items.filter(isNull)
  const nonNulls = values.chooseOrder(items.filter(item => !isNull(item)))
  return nulls.length > 0 && values.shouldOmit() ? [...nulls, ...nonNulls] : [...nonNulls, ...nulls]
}
