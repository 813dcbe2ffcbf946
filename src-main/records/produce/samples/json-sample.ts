// Creates a sample value for a JSON Schema by trial: it builds a candidate, validates it, and tries again if it is invalid.
// For instance, with { if: { required: ['card'] }, then: { required: ['cvv'] } }, the candidate { card } is invalid. The `then` schema is
// added to the value's constraints, and the next candidate is { card, cvv }.
//
// All choices, such as a number or an array's length, are made by `SampleValues` (`values`), which has two modes. For an "example"
// (`isExample`), it always makes the same choices. Otherwise it chooses at random, to produce varied records.
import { validate, type Schema } from '@cfworker/json-schema'
import { seededRandom } from '../../../base/random.ts'
import { formatErrorPath } from '../../../formats/decoders/decoder.ts'
import type { JsonSchemaNode, ResolvedJsonSchema } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import { createArraySample, createObjectSample, type NestedSampler, type SampleField } from './json-containers.ts'
import { findConditionalSchemas, flattenSchemas, listSuppliedValues, listTypes } from './json-keywords.ts'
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
  node: JsonSchemaNode,
  { draft, parts: schemasByUri }: ResolvedJsonSchema,
): string | undefined {
  try {
    const { valid, errors } = validate(value, node, draft, schemasByUri)
    return valid ? undefined : (errors.at(-1)?.error ?? 'It does not match.')
  } catch (error) {
    return `The schema cannot be checked: ${(error as Error).message}`
  }
}

/** What one value must satisfy. It grows as alternatives are chosen and conditions are applied. */
interface Constraints {
  /** All of these apply to the value. */
  readonly schemas: readonly Schema[]
  /** The `oneOf` and `anyOf` lists from which an alternative has been added to `schemas`. */
  readonly decidedAlternatives: readonly (readonly JsonSchemaNode[])[]
  /** The schemas whose conditional requirements have been added to `schemas`. */
  readonly appliedConditions: readonly Schema[]
  /** The invalid candidate that triggered a condition, such as { card }. The next candidate keeps its properties where possible. */
  readonly previousCandidate?: unknown
}

const noConstraints: Constraints = { schemas: [], decidedAlternatives: [], appliedConditions: [] }

/**
 * Searches for a valid value. The candidates come from four generators:
 * 1. `#addSchemasAndGenerate` expands `$ref` and `allOf`, and adds the resulting schemas to the constraints.
 * 2. `#chooseAlternativesAndGenerate` chooses an alternative of a `oneOf` or `anyOf`, and returns to step 1 with it.
 * 3. `#generateForEachType` builds the values, once every alternative has been chosen.
 * 4. `#repairConditions` finds the schemas that an `if` or a dependency requires of such a value, and returns to step 1 with them.
 */
class JsonSampler implements NestedSampler {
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
  create(nodes: readonly JsonSchemaNode[], field: SampleField): unknown {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const attemptField = attempt === 0 ? field : { ...field, values: this.#randomValues }
      const isLastAttempt = attempt === attemptsMax - 1
      let hadCandidate = false
      for (const candidate of this.#addSchemasAndGenerate(noConstraints, nodes, attemptField, isLastAttempt)) {
        hadCandidate = true
        this.#countCandidate(field)
        const violation = this.#findViolation(candidate, nodes)
        if (violation === undefined) return candidate
        this.failure = this.#describeFailure(field, violation)
      }
      // If there was no candidate at all, a nested value has failed after its own attempts, and repeating them would not help.
      if (!hadCandidate) break
    }
    return undefined
  }

  isValid(value: unknown, nodes: readonly JsonSchemaNode[]): boolean {
    return this.#findViolation(value, nodes) === undefined
  }

  #countCandidate(field: SampleField): void {
    this.#candidateCount += 1
    if (this.#candidateCount > candidatesMax) throw new Error(this.#describeFailure(field, 'Its constraints are too complex.'))
  }

  #describeFailure({ path }: SampleField, reason: string): string {
    return `no valid value was found${path.length === 0 ? '' : ` for field ${formatErrorPath(path)}`}. ${reason}`
  }

  #findViolation(value: unknown, nodes: readonly JsonSchemaNode[]): string | undefined {
    return nodes.map(node => findViolation(value, node, this.#schema)).find(violation => violation !== undefined)
  }

  /**
   * Adds schemas to the constraints, and yields candidates. For an example, the values that the schemas supply themselves, such as a
   * `default`, come first. Random records should vary, so they fall back on those values only in the last attempt.
   */
  *#addSchemasAndGenerate(
    constraints: Constraints,
    nodes: readonly JsonSchemaNode[],
    field: SampleField,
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
  *#chooseAlternativesAndGenerate(
    constraints: Constraints,
    field: SampleField,
    isLastAttempt: boolean,
  ): Generator<unknown, void> {
    const { schemas, decidedAlternatives } = constraints
    const alternativeLists = [...listKeywordValues(schemas, 'oneOf'), ...listKeywordValues(schemas, 'anyOf')]
    const alternatives = alternativeLists.find(list => !decidedAlternatives.includes(list))
    if (alternatives !== undefined && listKeywordValues(schemas, 'enum').length === 0) {
      const isNull = (node: JsonSchemaNode) => typeof node === 'object' && node.type === 'null'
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

  /** Yields the constants that the constraints allow, or else one value of each allowed type. */
  *#generateForEachType(constraints: Constraints, field: SampleField): Generator<unknown, void> {
    const { schemas } = constraints
    const constants = listConstants(schemas)
    if (constants !== undefined) return yield* this.#orderConstants(constants, schemas, field.values)
    // If no schema has a `type`, then `isDeclared` is false, and `types` lists all types, starting with the most likely one.
    const { types, isDeclared } = listTypes(schemas)
    if (types.length === 0) this.failure = this.#describeFailure(field, 'No type matches all of its schemas.')
    const isOptional = field.isOptional || (isDeclared && types.includes('null'))
    const orderedTypes = isDeclared ? orderAlternatives(types, it => it === 'null', field.values) : types
    for (const type of orderedTypes) {
      const value = this.#createOfType(type, constraints, { ...field, isOptional })
      if (value !== undefined) yield value
      // Give up if a guessed type has no value, as with an object that contains itself. Consumers would not expect the next type.
      else if (!isDeclared) return
    }
  }

  /** If a value breaks an `if` or a dependency, yields candidates that also have the schemas that those conditions require. */
  *#repairConditions(value: unknown, constraints: Constraints, field: SampleField): Generator<unknown, void> {
    const { schemas, appliedConditions } = constraints
    const matches = (node: JsonSchemaNode) => this.isValid(value, [node])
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

  /**
   * Returns the constants that fit the chosen `oneOf` or `anyOf` alternative and the other `schemas`, or all constants if none fits.
   * The filter is needed because the validator ignores some formats, and could accept a wrong constant through another alternative.
   */
  #orderConstants(constants: readonly unknown[], schemas: readonly Schema[], values: SampleValues): readonly unknown[] {
    const validConstants = constants.filter(value => this.isValid(value, schemas))
    return orderAlternatives(validConstants.length > 0 ? validConstants : constants, value => value === null, values)
  }

  /** Undefined if no such value was found, or if an optional one is left out because the sample is large enough. */
  #createOfType(type: string, constraints: Constraints, field: SampleField): unknown {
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
        return isWithinSizeLimit ? createArraySample(this, constraints.schemas, field) : undefined
      }
      case 'object': {
        const isWithinSizeLimit = this.#nesting.tryAddContainer(field.isOptional)
        return isWithinSizeLimit ? createObjectSample(this, constraints, field) : undefined
      }
      default:
        return createString(constraints.schemas, name, values)
    }
  }
}

/** Returns the only values that `const` or `enum` allow. Undefined if no schema has these keywords. */
function listConstants(schemas: readonly Schema[]): unknown[] | undefined {
  const schemaWithConst = schemas.find(schema => schema.const !== undefined)
  return schemaWithConst === undefined ? listKeywordValues(schemas, 'enum').at(-1) : [schemaWithConst.const]
}

/**
 * Returns the alternatives in the order in which to try them. Null usually comes last, because any other value shows more of the schema.
 * Random records sometimes omit an optional value (`shouldOmit`), and then null comes first.
 */
function orderAlternatives<T>(items: readonly T[], isNull: (item: T) => boolean, values: SampleValues): readonly T[] {
  const nulls = items.filter(isNull)
  const nonNulls = values.chooseOrder(items.filter(item => !isNull(item)))
  return nulls.length > 0 && values.shouldOmit() ? [...nulls, ...nonNulls] : [...nonNulls, ...nulls]
}
