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

interface Field {
  readonly name: string
  readonly path: readonly (string | number)[]
  readonly isOptional: boolean
  readonly values: SampleValues
}

/** The schemas of one value, while its alternatives and conditions are being decided. */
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
  readonly #varied: SampleValues
  #candidateCount = 0

  constructor(schema: ResolvedJsonSchema, values: SampleValues) {
    const { nowMs, content = seededRandom(0) } = values.options
    this.#schema = schema
    this.#nesting = new Nesting(values)
    this.#varied = new SampleValues({ nowMs, content, shape: content })
  }

  /** Creates a value that matches all schemas. Undefined if none was found. */
  create(nodes: readonly Node[], field: Field): unknown {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      let isWorthRetrying = false
      const tried = attempt === 0 ? field : { ...field, values: this.#varied }
      for (const candidate of this.#extend({ parts: [], decided: [] }, nodes, tried, attempt === attemptsMax - 1)) {
        this.#candidateCount += 1
        if (this.#candidateCount > candidatesMax) throw new Error(this.#explain(field, 'Its constraints are too complex.'))
        const violation = this.#findViolation(candidate, nodes)
        if (violation === undefined) return candidate
        this.failure = this.#explain(field, violation)
        isWorthRetrying = true
      }
      // Without a candidate, a nested value has already used up its own attempts.
      if (!isWorthRetrying) break
    }
    return undefined
  }

  #explain({ path }: Field, reason: string): string {
    return `no valid value was found${path.length === 0 ? '' : ` for field ${formatErrorPath(path)}`}. ${reason}`
  }

  #findViolation(value: unknown, nodes: readonly Node[]): string | undefined {
    return nodes.map(node => findViolation(value, node, this.#schema)).find(violation => violation !== undefined)
  }

  /** Yields candidates for the draft with further schemas. The last attempt also uses the values that the schemas supply. */
  *#extend(draft: Draft, nodes: readonly Node[], field: Field, isLast = false): Generator<unknown, void> {
    const flat = flattenSchemas(nodes, this.#schema.parts)
    if (flat === undefined) {
      this.failure = this.#explain(field, 'The schema allows none.')
      return
    }
    const hasEntered = this.#nesting.enter(flat.references)
    if (!hasEntered) {
      this.failure = endlessReason
      return
    }
    try {
      if (field.values.isExample || isLast) yield* listSuppliedValues(flat.parts)
      yield* this.#candidates({ ...draft, parts: [...draft.parts, ...flat.parts] }, field, isLast)
    } finally {
      this.#nesting.leave(flat.references)
    }
  }

  /** Decides one open `oneOf` or `anyOf` at a time. Then yields values, each followed by repairs for the conditions that it breaks. */
  *#candidates(draft: Draft, field: Field, isLast: boolean): Generator<unknown, void> {
    const { parts, decided } = draft
    const choice = [...collect(parts, 'oneOf'), ...collect(parts, 'anyOf')].find(list => !decided.includes(list))
    if (choice !== undefined && collect(parts, 'enum').length === 0) {
      const isNull = (node: Node) => typeof node === 'object' && node.type === 'null'
      const inner = { ...field, isOptional: field.isOptional || choice.some(isNull) }
      for (const node of orderAlternatives(choice, isNull, field.values))
        yield* this.#extend({ ...draft, decided: [...decided, choice] }, [node], inner, isLast)
      return
    }
    for (const value of this.#values(draft, field)) {
      yield value
      const matches = (node: Node) => this.#findViolation(value, [node]) === undefined
      const unmet = parts.filter(part => !decided.includes(part) && !findConditionalSchemas(part, value, matches).every(matches))
      const further = unmet.flatMap(part => findConditionalSchemas(part, value, matches))
      if (further.length > 0) yield* this.#extend({ parts, decided: [...decided, ...unmet], previous: value }, further, field)
    }
  }

  /** Yields the constants that the draft allows, or else one value of each allowed type. */
  *#values(draft: Draft, field: Field): Generator<unknown, void> {
    const { parts } = draft
    const constant = parts.find(part => part.const !== undefined)
    const allowed: unknown[] | undefined = constant === undefined ? collect(parts, 'enum').at(-1) : [constant.const]
    if (allowed !== undefined) {
      // A constant that breaks its own alternative could pass for another one, whose `format` is not validated here.
      const valid = allowed.filter(value => this.#findViolation(value, parts) === undefined)
      return yield* orderAlternatives(valid.length > 0 ? valid : allowed, value => value === null, field.values)
    }
    const { types, isDeclared } = listTypes(parts)
    if (types.length === 0) this.failure = this.#explain(field, 'No type matches all of its schemas.')
    const isOptional = field.isOptional || (isDeclared && types.includes('null'))
    const orderedTypes = isDeclared ? orderAlternatives(types, it => it === 'null', field.values) : types
    for (const type of orderedTypes) {
      const value = this.#createOfType(type, draft, { ...field, isOptional })
      if (value !== undefined) yield value
      // A string would be valid where an object without a declared type recurs, but no consumer expects one.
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
    const contained = parts.flatMap(({ contains, minContains = 1 }) =>
      contains === undefined ? [] : Array.from({ length: Math.min(minContains, candidatesMax) }, () => contains),
    )
    const prefixCount = countPrefixItems(parts)
    const minItems = Math.max(0, ...collect(parts, 'minItems'), contained.length)
    const isOpen = prefixCount === 0 && collect(parts, 'items').length > 0
    const usualCount = isOpen ? values.count() + Math.max(0, minItems - 1) : prefixCount + contained.length
    const count = Math.min(...collect(parts, 'maxItems'), Math.max(minItems, usualCount))
    const isUnique = collect(parts, 'uniqueItems').includes(true)
    const items: unknown[] = []
    for (let index = 0; index < count; index += 1) {
      // The last items satisfy `contains`.
      const nodes = [...findItemSchemas(parts, index), ...contained.slice(count - 1 - index, count - index)]
      const itemName = index < prefixCount ? name : name.replace(/s$/, '')
      const field = { name: itemName, path: [...path, index], isOptional: index >= minItems, values }
      const item = isUnique && index > 0 ? this.#createDistinctItem(nodes, field, items) : this.create(nodes, field)
      if (item === undefined) break
      items.push(item)
    }
    // An example leaves out an array without items, unless the schema says that it may be empty.
    const isDropped = values.isExample && items.length === 0 && collect(parts, 'minItems').length === 0
    return items.length < minItems || (isDropped && isOptional) ? undefined : items
  }

  #createDistinctItem(nodes: readonly Node[], field: Field, others: readonly unknown[]): unknown {
    const distinct = [...nodes, { not: { enum: [...others] } }]
    const [first] = others
    // An example counts up from its first item: 1, 2, 3 or tag, tag2, tag3.
    const prefix = typeof first === 'string' ? first : ''
    const numbered = typeof first === 'number' ? first + others.length : `${prefix}${others.length + 1}`
    const isUsable =
      field.values.isExample && typeof first === typeof numbered && this.#findViolation(numbered, distinct) === undefined
    return isUsable ? numbered : this.create(distinct, field)
  }

  #createObject({ parts, previous }: Draft, field: Field): unknown {
    // In the first drafts, `required` was a boolean in each property.
    const required = new Set(collect(parts, 'required').filter(Array.isArray).flat() as string[])
    const declared = new Set([...collect(parts, 'properties').flatMap(Object.keys), ...required])
    const minProperties = Math.max(0, ...collect(parts, 'minProperties'))
    let optionalLeft = Math.min(...collect(parts, 'maxProperties')) - required.size
    const members = new Map<string, unknown>()
    for (const name of declared) {
      const isOptional = !required.has(name)
      const isOmitted = () => (isObject(previous) ? !Object.hasOwn(previous, name) : field.values.omits())
      if (isOptional && (optionalLeft <= 0 || isOmitted())) continue
      const nodes = findPropertySchemas(parts, name)
      const isKept =
        isObject(previous) && Object.hasOwn(previous, name) && this.#findViolation(previous[name], nodes) === undefined
      const value = isKept ? previous[name] : this.create(nodes, { ...field, name, path: [...field.path, name], isOptional })
      if (value === undefined && !isOptional) return undefined
      if (value === undefined) continue
      members.set(name, value)
      if (isOptional) optionalLeft -= 1
    }
    const isMap = collect(parts, 'additionalProperties').some(isObject) || collect(parts, 'patternProperties').length > 0
    const mapSize = isMap && members.size === 0 ? Math.min(optionalLeft, field.values.count()) : 0
    this.#addEntries(members, Math.max(minProperties, mapSize), parts, field)
    return Object.fromEntries(members)
  }

  /** Adds properties that the schemas do not name, until the object has `size` of them or no more can be found. */
  #addEntries(members: Map<string, unknown>, size: number, parts: readonly Schema[], { path, values }: Field): void {
    const patterns = collect(parts, 'patternProperties').flatMap(Object.keys)
    while (members.size < size) {
      const pattern = values.pick(patterns)
      const rules: Node[] = [{ type: 'string', not: { enum: [...members.keys()] } }, ...collect(parts, 'propertyNames')]
      if (pattern !== undefined) rules.push({ pattern })
      const usual = values.key()
      const isUsable = this.#findViolation(usual, rules) === undefined
      const key = isUsable ? usual : this.create(rules, { name: 'key', path, isOptional: true, values })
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
  const others = values.order(items.filter(item => !isNull(item)))
  return nulls.length > 0 && values.omits() ? [...nulls, ...others] : [...others, ...nulls]
}
