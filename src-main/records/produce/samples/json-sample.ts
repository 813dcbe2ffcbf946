// Creates a sample value for a JSON Schema by trial: it builds a candidate, validates it, and tries again if it is invalid.
// The "parts" of a value are all schemas that apply to it, and `collect(parts, 'minItems')` returns their values for one keyword.
// `values` makes all choices, either for one fixed example (`isExample`) or for random records. `Nesting` ends recursion and limits the size.
// Example: for { if: { required: ['card'] }, then: { required: ['cvv'] } }, the candidate { card } is invalid. The `then` schema is added
// to the parts, and the next candidate is { card, cvv }.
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
import { collect, createNumber, createString } from './json-scalars.ts'
import { endlessReason, Nesting } from './nesting.ts'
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
export function findViolation(value: unknown, node: Node, { draft, parts }: ResolvedJsonSchema): string | undefined {
  try {
    const { valid, errors } = validate(value, node, draft, parts)
    return valid ? undefined : (errors.at(-1)?.error ?? 'It does not match.')
  } catch (error) {
    return `The schema cannot be checked: ${(error as Error).message}`
  }
}

/** The position of a value within the sample. Its name guides the value, so that `email` gets an address. */
interface Field {
  readonly name: string
  readonly path: readonly (string | number)[]
  readonly isOptional: boolean
  readonly values: SampleValues
}

/** The schemas of one value, while its alternatives and conditions are being decided. Not related to the drafts of JSON Schema. */
interface Draft {
  readonly parts: readonly Schema[]
  /** The lists of alternatives that have been chosen from, and the schemas whose conditions have been applied. */
  readonly decided: readonly unknown[]
  /** The candidate that met a condition. Its properties are kept where possible, so that the condition still holds. */
  readonly previous?: unknown
}

class JsonSampler {
  /** Why the most recent value could not be created. */
  failure = endlessReason
  readonly #schema: ResolvedJsonSchema
  readonly #nesting: Nesting
  /** For further attempts, which must differ from the first even in an example. */
  readonly #randomValues: SampleValues
  #candidateCount = 0

  constructor(schema: ResolvedJsonSchema, values: SampleValues) {
    const { nowMs, content = seededRandom(0) } = values.options
    this.#schema = schema
    this.#nesting = new Nesting(values)
    this.#randomValues = new SampleValues({ nowMs, content, shape: content })
  }

  /** Creates a value that matches all schemas. Undefined if none was found. */
  create(nodes: readonly Node[], field: Field): unknown {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      let isWorthRetrying = false
      const attemptField = attempt === 0 ? field : { ...field, values: this.#randomValues }
      const isLastAttempt = attempt === attemptsMax - 1
      for (const candidate of this.#generateWithSchemas({ parts: [], decided: [] }, nodes, attemptField, isLastAttempt)) {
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

  /** Adds schemas to the draft, and yields its candidates. An example and the last attempt start with the schemas' defaults and examples. */
  *#generateWithSchemas(draft: Draft, nodes: readonly Node[], field: Field, isLastAttempt = false): Generator<unknown, void> {
    const flattened = flattenSchemas(nodes, this.#schema.parts)
    if (flattened === undefined) {
      this.failure = this.#describeFailure(field, 'The schema allows none.')
      return
    }
    const hasEntered = this.#nesting.enter(flattened.references)
    if (!hasEntered) {
      this.failure = endlessReason
      return
    }
    try {
      if (field.values.isExample || isLastAttempt) yield* listSuppliedValues(flattened.parts)
      yield* this.#generateCandidates({ ...draft, parts: [...draft.parts, ...flattened.parts] }, field, isLastAttempt)
    } finally {
      this.#nesting.leave(flattened.references)
    }
  }

  /** Yields the draft's candidates. Each `oneOf` and `anyOf` is decided first, one at a time, unless an `enum` lists the values. */
  *#generateCandidates(draft: Draft, field: Field, isLastAttempt: boolean): Generator<unknown, void> {
    const { parts, decided } = draft
    const alternatives = [...collect(parts, 'oneOf'), ...collect(parts, 'anyOf')].find(list => !decided.includes(list))
    if (alternatives !== undefined && collect(parts, 'enum').length === 0) {
      const isNull = (node: Node) => typeof node === 'object' && node.type === 'null'
      const alternativeField = { ...field, isOptional: field.isOptional || alternatives.some(isNull) }
      for (const node of orderAlternatives(alternatives, isNull, field.values))
        yield* this.#generateWithSchemas(
          { ...draft, decided: [...decided, alternatives] },
          [node],
          alternativeField,
          isLastAttempt,
        )
      return
    }
    for (const value of this.#generateValues(draft, field)) {
      yield value
      yield* this.#repairConditions(value, draft, field)
    }
  }

  /** If a value breaks an `if` or a dependency, yields candidates that also have the schemas that those conditions require. */
  *#repairConditions(value: unknown, { parts, decided }: Draft, field: Field): Generator<unknown, void> {
    const matches = (node: Node) => this.#findViolation(value, [node]) === undefined
    const brokenParts = parts.filter(
      part => !decided.includes(part) && !findConditionalSchemas(part, value, matches).every(matches),
    )
    const requiredSchemas = brokenParts.flatMap(part => findConditionalSchemas(part, value, matches))
    if (requiredSchemas.length === 0) return
    yield* this.#generateWithSchemas({ parts, decided: [...decided, ...brokenParts], previous: value }, requiredSchemas, field)
  }

  /** Yields the constants that the draft allows, or else one value of each allowed type. */
  *#generateValues(draft: Draft, field: Field): Generator<unknown, void> {
    const { parts } = draft
    const constant = parts.find(part => part.const !== undefined)
    const allowedValues: unknown[] | undefined = constant === undefined ? collect(parts, 'enum').at(-1) : [constant.const]
    if (allowedValues !== undefined) {
      // Prefer the constants that match the chosen alternative. Another constant might pass the final validation through a different
      // alternative, only because that one's `format` is not validated here.
      const validValues = allowedValues.filter(value => this.#findViolation(value, parts) === undefined)
      return yield* orderAlternatives(validValues.length > 0 ? validValues : allowedValues, value => value === null, field.values)
    }
    const { types, isDeclared } = listTypes(parts)
    if (types.length === 0) this.failure = this.#describeFailure(field, 'No type matches all of its schemas.')
    const isOptional = field.isOptional || (isDeclared && types.includes('null'))
    const orderedTypes = isDeclared ? orderAlternatives(types, it => it === 'null', field.values) : types
    for (const type of orderedTypes) {
      const value = this.#createOfType(type, draft, { ...field, isOptional })
      if (value !== undefined) yield value
      // Without a declared type, any type is valid. But if the likely type has no value, as when an object contains itself, a string
      // in its place would only surprise the consumers.
      else if (!isDeclared) return
    }
  }

  #createOfType(type: string, draft: Draft, field: Field): unknown {
    const { name, values } = field
    switch (type) {
      case 'null':
        return null
      case 'boolean':
        return values.boolean()
      case 'integer':
      case 'number':
        return createNumber(draft.parts, type === 'integer', name, values)
      case 'array':
        return values.isExample || this.#nesting.admit(field.isOptional) ? this.#createArray(draft.parts, field) : undefined
      case 'object':
        return this.#nesting.admit(field.isOptional) ? this.#createObject(draft, field) : undefined
      default:
        return createString(draft.parts, name, values)
    }
  }

  #createArray(parts: readonly Schema[], { name, path, isOptional, values }: Field): unknown[] | undefined {
    // One schema for each item that `contains` and `minContains` require.
    const containsSchemas = parts.flatMap(({ contains, minContains = 1 }) =>
      contains === undefined ? [] : Array.from({ length: Math.min(minContains, candidatesMax) }, () => contains),
    )
    const prefixCount = countPrefixItems(parts)
    const minItems = Math.max(0, ...collect(parts, 'minItems'), containsSchemas.length)
    const isPlainList = prefixCount === 0 && collect(parts, 'items').length > 0
    const usualCount = isPlainList ? values.count() + Math.max(0, minItems - 1) : prefixCount + containsSchemas.length
    const count = Math.min(...collect(parts, 'maxItems'), Math.max(minItems, usualCount))
    const isUnique = collect(parts, 'uniqueItems').includes(true)
    const items: unknown[] = []
    for (let index = 0; index < count; index += 1) {
      // The last items satisfy `contains`.
      const nodes = [...findItemSchemas(parts, index), ...containsSchemas.slice(count - 1 - index, count - index)]
      const itemName = index < prefixCount ? name : name.replace(/s$/, '')
      const field = { name: itemName, path: [...path, index], isOptional: index >= minItems, values }
      const item = isUnique && index > 0 ? this.#createDistinctItem(nodes, field, items) : this.create(nodes, field)
      if (item === undefined) break
      items.push(item)
    }
    if (items.length < minItems) return undefined
    // An example leaves out an array without items, unless the schema says that it may be empty.
    const isLeftOutIfOptional = values.isExample && items.length === 0 && collect(parts, 'minItems').length === 0
    return isLeftOutIfOptional && isOptional ? undefined : items
  }

  #createDistinctItem(nodes: readonly Node[], field: Field, earlierItems: readonly unknown[]): unknown {
    const distinctSchemas = [...nodes, { not: { enum: [...earlierItems] } }]
    const [firstItem] = earlierItems
    // An example counts up from its first item: 1, 2, 3 or tag, tag2, tag3.
    const prefix = typeof firstItem === 'string' ? firstItem : ''
    const numberedItem = typeof firstItem === 'number' ? firstItem + earlierItems.length : `${prefix}${earlierItems.length + 1}`
    const isUsable =
      field.values.isExample &&
      typeof firstItem === typeof numberedItem &&
      this.#findViolation(numberedItem, distinctSchemas) === undefined
    return isUsable ? numberedItem : this.create(distinctSchemas, field)
  }

  #createObject({ parts, previous }: Draft, field: Field): unknown {
    // In the first versions of JSON Schema, `required` was a boolean in each property.
    const requiredNames = new Set(collect(parts, 'required').filter(Array.isArray).flat() as string[])
    const declaredNames = new Set([...collect(parts, 'properties').flatMap(Object.keys), ...requiredNames])
    const minProperties = Math.max(0, ...collect(parts, 'minProperties'))
    // Without `maxProperties`, this is Infinity.
    let optionalSlotsLeft = Math.min(...collect(parts, 'maxProperties')) - requiredNames.size
    const members = new Map<string, unknown>()
    for (const name of declaredNames) {
      const isOptional = !requiredNames.has(name)
      const isOmitted = () => (isObject(previous) ? !Object.hasOwn(previous, name) : field.values.omits())
      if (isOptional && (optionalSlotsLeft <= 0 || isOmitted())) continue
      const nodes = findPropertySchemas(parts, name)
      const keepsPrevious =
        isObject(previous) && Object.hasOwn(previous, name) && this.#findViolation(previous[name], nodes) === undefined
      const value = keepsPrevious
        ? previous[name]
        : this.create(nodes, { ...field, name, path: [...field.path, name], isOptional })
      if (value === undefined && !isOptional) return undefined
      if (value === undefined) continue
      members.set(name, value)
      if (isOptional) optionalSlotsLeft -= 1
    }
    // An object without named properties that has a schema for arbitrary ones is a map, and gets a few entries.
    const isMap = collect(parts, 'additionalProperties').some(isObject) || collect(parts, 'patternProperties').length > 0
    const mapSize = isMap && members.size === 0 ? Math.min(optionalSlotsLeft, field.values.count()) : 0
    this.#addEntries(members, Math.max(minProperties, mapSize), parts, field)
    return Object.fromEntries(members)
  }

  /** Adds properties that the schemas do not name, until the object has `size` of them or no more can be found. */
  #addEntries(members: Map<string, unknown>, size: number, parts: readonly Schema[], { path, values }: Field): void {
    const patterns = collect(parts, 'patternProperties').flatMap(Object.keys)
    while (members.size < size) {
      const pattern = values.pick(patterns)
      const keySchemas: Node[] = [{ type: 'string', not: { enum: [...members.keys()] } }, ...collect(parts, 'propertyNames')]
      if (pattern !== undefined) keySchemas.push({ pattern })
      const plainKey = values.key()
      const isUsable = this.#findViolation(plainKey, keySchemas) === undefined
      const key = isUsable ? plainKey : this.create(keySchemas, { name: 'key', path, isOptional: true, values })
      if (typeof key !== 'string') return
      const value = this.create(findPropertySchemas(parts, key), {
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

/** Null comes last, because a value shows more of the schema, unless this value is one of those that are left out. */
function orderAlternatives<T>(items: readonly T[], isNull: (item: T) => boolean, values: SampleValues): readonly T[] {
  const nulls = items.filter(isNull)
  const nonNulls = values.order(items.filter(item => !isNull(item)))
  return nulls.length > 0 && values.omits() ? [...nulls, ...nonNulls] : [...nonNulls, ...nulls]
}
