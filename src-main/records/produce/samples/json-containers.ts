// Builds a sample array or object for JSON schemas. This file decides which items and properties there are, and a `NestedSampler` creates
// their values. Example: { items: { type: 'integer' }, minItems: 2, uniqueItems: true } → [1, 2].
// All of the given schemas apply to the value. `listKeywordValues(schemas, 'minItems')` lists that keyword from each schema that has it.
import type { Schema } from '@cfworker/json-schema'
import type { JsonSchemaNode } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import { isObject } from '../../../shared/json/is-object.ts'
import { countPrefixItems, findItemSchemas, findPropertySchemas } from './json-keywords.ts'
import { listKeywordValues } from './json-scalars.ts'
import type { SampleValues } from './sample-values.ts'

/** The position of a value within the sample. Its name guides the value, so that `email` gets an address. */
export interface SampleField {
  readonly name: string
  readonly path: readonly (string | number)[]
  /** Whether the value may be left out or be null. */
  readonly isOptional: boolean
  /** Makes the choices for this value, such as a length. They are fixed for an example (`isExample`), and otherwise random. */
  readonly values: SampleValues
}

export interface NestedSampler {
  /** Creates a value that matches all schemas. Undefined if none was found. */
  create(nodes: readonly JsonSchemaNode[], field: SampleField): unknown
  isValid(value: unknown, nodes: readonly JsonSchemaNode[]): boolean
}

/** Returns undefined if too few valid items were found, or if an example should leave the array out. */
export function createArraySample(
  sampler: NestedSampler,
  schemas: readonly Schema[],
  { name, path, isOptional, values }: SampleField,
): unknown[] | undefined {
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
    const item = isUnique && index > 0 ? createDistinctItem(sampler, nodes, field, items) : sampler.create(nodes, field)
    if (item === undefined) break
    items.push(item)
  }
  if (items.length < minItems) return undefined
  // An example leaves out an optional array that has no items, unless the schema expressly allows that with `minItems: 0`.
  const isEmptyInExample = values.isExample && items.length === 0
  const isLeftOut = isEmptyInExample && isOptional && listKeywordValues(schemas, 'minItems').length === 0
  return isLeftOut ? undefined : items
}

/** Bounds the memory that a huge `minContains` takes. The sampler gives up before it has created more values than this. */
const containsItemsMax = 50_000

/** Returns one schema for each item that `contains` and `minContains` require. */
const listContainsSchemas = (schemas: readonly Schema[]): JsonSchemaNode[] =>
  schemas.flatMap(({ contains, minContains = 1 }) =>
    contains === undefined ? [] : Array.from({ length: Math.min(minContains, containsItemsMax) }, () => contains),
  )

/** A list gets a few items. Any other array, such as a tuple, gets only those that it has schemas for. */
function chooseItemCount(
  schemas: readonly Schema[],
  { minItems, containsCount }: { readonly minItems: number; readonly containsCount: number },
  values: SampleValues,
): number {
  const prefixCount = countPrefixItems(schemas)
  const isList = prefixCount === 0 && listKeywordValues(schemas, 'items').length > 0
  // The chosen length is 1 in an example, which then has exactly `minItems` items, or one item if none is required.
  const requiredAfterFirst = Math.max(0, minItems - 1)
  const preferredCount = isList ? values.chooseLength() + requiredAfterFirst : prefixCount + containsCount
  const countWithRequiredItems = Math.max(minItems, preferredCount)
  return Math.min(countWithRequiredItems, findUpperLimit(schemas, 'maxItems'))
}

/** Returns the strictest limit among the schemas, or Infinity if none has one. */
const findUpperLimit = (schemas: readonly Schema[], keyword: 'maxItems' | 'maxProperties'): number =>
  Math.min(Infinity, ...listKeywordValues(schemas, keyword))

function createDistinctItem(
  sampler: NestedSampler,
  nodes: readonly JsonSchemaNode[],
  field: SampleField,
  earlierItems: readonly unknown[],
): unknown {
  const distinctSchemas = [...nodes, { not: { enum: [...earlierItems] } }]
  const numberedItem = field.values.isExample ? countUp(earlierItems) : undefined
  const isUsable = numberedItem !== undefined && sampler.isValid(numberedItem, distinctSchemas)
  return isUsable ? numberedItem : sampler.create(distinctSchemas, field)
}

/** Continues the items of an example from the first one: 1, 2, 3 or tag, tag2, tag3. Undefined for items of other types. */
function countUp(earlierItems: readonly unknown[]): number | string | undefined {
  const [firstItem] = earlierItems
  if (typeof firstItem === 'number') return firstItem + earlierItems.length
  return typeof firstItem === 'string' ? `${firstItem}${earlierItems.length + 1}` : undefined
}

interface ObjectConstraints {
  readonly schemas: readonly Schema[]
  /** An earlier, invalid attempt at this object. The new one has the same optional properties, and keeps the values that are valid. */
  readonly previousCandidate?: unknown
}

/** Returns undefined if no value was found for a required property. */
export function createObjectSample(sampler: NestedSampler, constraints: ObjectConstraints, field: SampleField): unknown {
  const { schemas, previousCandidate } = constraints
  const requiredNames = listRequiredNames(schemas)
  const declaredNames = new Set([...listKeywordValues(schemas, 'properties').flatMap(Object.keys), ...requiredNames])
  const minProperties = Math.max(0, ...listKeywordValues(schemas, 'minProperties'))
  const isOmitted = (name: string): boolean =>
    isObject(previousCandidate) ? !Object.hasOwn(previousCandidate, name) : field.values.shouldOmit()
  let optionalSlotsLeft = findUpperLimit(schemas, 'maxProperties') - requiredNames.size
  const members = new Map<string, unknown>()
  for (const name of declaredNames) {
    const isOptional = !requiredNames.has(name)
    if (isOptional && (optionalSlotsLeft <= 0 || isOmitted(name))) continue
    const value = createProperty(sampler, constraints, { ...field, name, path: [...field.path, name], isOptional })
    if (value === undefined && !isOptional) return undefined
    if (value === undefined) continue
    members.set(name, value)
    if (isOptional) optionalSlotsLeft -= 1
  }
  // An object without named properties that has a schema for arbitrary ones is a map, and gets a few entries.
  const isMap = members.size === 0 && describesArbitraryProperties(schemas)
  const mapSize = isMap ? Math.min(optionalSlotsLeft, field.values.chooseLength()) : 0
  addEntries(sampler, members, Math.max(minProperties, mapSize), schemas, field)
  return Object.fromEntries(members)
}

/** Ignores the `required` of the first versions of JSON Schema, which was a boolean in each property. */
const listRequiredNames = (schemas: readonly Schema[]): Set<string> =>
  new Set(listKeywordValues(schemas, 'required').filter(Array.isArray).flat() as string[])

const describesArbitraryProperties = (schemas: readonly Schema[]): boolean =>
  listKeywordValues(schemas, 'additionalProperties').some(isObject) || listKeywordValues(schemas, 'patternProperties').length > 0

function createProperty(
  sampler: NestedSampler,
  { schemas, previousCandidate }: ObjectConstraints,
  property: SampleField,
): unknown {
  const { name } = property
  const nodes = findPropertySchemas(schemas, name)
  const hasPreviousValue = isObject(previousCandidate) && Object.hasOwn(previousCandidate, name)
  if (hasPreviousValue && sampler.isValid(previousCandidate[name], nodes)) return previousCandidate[name]
  return sampler.create(nodes, property)
}

/** Adds properties that the schemas do not name, until the object has `size` properties or no more can be found. */
function addEntries(
  sampler: NestedSampler,
  members: Map<string, unknown>,
  size: number,
  schemas: readonly Schema[],
  { path, values }: SampleField,
): void {
  const patterns = listKeywordValues(schemas, 'patternProperties').flatMap(Object.keys)
  while (members.size < size) {
    const pattern = values.pick(patterns)
    const keySchemas: JsonSchemaNode[] = [
      { type: 'string', not: { enum: [...members.keys()] } },
      ...listKeywordValues(schemas, 'propertyNames'),
    ]
    if (pattern !== undefined) keySchemas.push({ pattern })
    const plainKey = values.key()
    const isUsable = sampler.isValid(plainKey, keySchemas)
    const key = isUsable ? plainKey : sampler.create(keySchemas, { name: 'key', path, isOptional: true, values })
    if (typeof key !== 'string') return
    const value = sampler.create(findPropertySchemas(schemas, key), {
      name: 'value',
      path: [...path, key],
      isOptional: true,
      values,
    })
    if (value === undefined) return
    members.set(key, value)
  }
}
