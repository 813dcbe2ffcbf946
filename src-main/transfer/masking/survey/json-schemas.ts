import { validate, type Schema } from '@cfworker/json-schema'
import RandExp from 'randexp'
import type { JsonSchemaNode, ResolvedJsonSchema } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import type { Constraint } from './field-node.ts'
import { connectTimeUnits, type TimeUnit } from '../pseudonyms/dates.ts'

/** What a JSON Schema or the schema in Kafka Connect's envelope says about one position in a JSON value. */
export interface JsonType {
  /** The type of a declared field. Undefined for any other name. */
  field(name: string): JsonType | undefined
  /** Set for a map. */
  readonly entries?: JsonType | undefined
  item(index: number): JsonType | undefined
  readonly unit?: TimeUnit | undefined
  /** Set for text that holds bytes in Base64. A decimal has a scale. */
  readonly bytes?: { readonly scale: number | undefined } | undefined
  /** The symbols of an enum, as JSON. */
  readonly symbols?: readonly string[] | undefined
  /** Returns what the schema demands of a pseudonym for this value, if anything. */
  constraintFor?(text: string, isText: boolean): Constraint | undefined
}

interface ConnectSchema {
  readonly type?: unknown
  readonly name?: unknown
  readonly field?: unknown
  readonly parameters?: { readonly scale?: unknown; readonly allowed?: unknown } | null
  readonly fields?: unknown
  readonly items?: unknown
  readonly keys?: unknown
  readonly values?: unknown
}

const connectKeywords = new Set('type optional name version doc parameters default field fields items keys values'.split(' '))
const connectTypes = /^(?:int(?:8|16|32|64)|float(?:32|64)?|double|boolean|string|bytes|array|map|struct)$/
/** Pseudonyms fit every integer type that the original fits, so this only keeps short keys from being widened. */
export const smallInteger: Constraint = { accepts: () => true, generate: () => undefined }
const connectDepthMax = 100

/** Returns undefined unless this is a schema as `JsonConverter` writes it. Anything else is data, and must be masked. */
export function parseConnectSchema(json: unknown, depth = 0): JsonType | undefined {
  if (typeof json !== 'object' || json === null || depth > connectDepthMax) return undefined
  const { type, name, parameters, fields = [], items, keys, values } = json as ConnectSchema
  if (typeof type !== 'string' || !connectTypes.test(type) || !Array.isArray(fields)) return undefined
  const inner = [...(fields as unknown[]), items, keys, values].filter(it => it !== undefined)
  const parsed = new Map<unknown, JsonType | undefined>(inner.map(it => [it, parseConnectSchema(it, depth + 1)]))
  if (Object.keys(json).some(it => !connectKeywords.has(it)) || [...parsed.values()].includes(undefined)) return undefined
  const byName = new Map((fields as ConnectSchema[]).map(it => [it.field, parsed.get(it)]))
  // A map whose keys are not strings is an array of pairs.
  const pair: JsonType = { field: () => undefined, item: index => parsed.get(index === 0 ? keys : values) }
  const allowed = name === 'io.debezium.data.Enum' ? parameters?.allowed : undefined
  const scale = name === 'org.apache.kafka.connect.data.Decimal' ? Number(parameters?.scale) || 0 : undefined
  return {
    field: fieldName => byName.get(fieldName),
    entries: parsed.get(values),
    item: () => (type === 'map' ? pair : parsed.get(items)),
    unit: connectTimeUnits.get(name),
    bytes: type === 'bytes' ? { scale } : undefined,
    symbols: typeof allowed === 'string' ? allowed.split(',').map(it => JSON.stringify(it)) : undefined,
    constraintFor: () => (type === 'int8' || type === 'int16' ? smallInteger : undefined),
  }
}

const jsonTypes = new WeakMap<ResolvedJsonSchema, JsonType>()

export function jsonSchemaType(schema: ResolvedJsonSchema): JsonType {
  if (!jsonTypes.has(schema)) jsonTypes.set(schema, createType(schema, [schema.root]))
  return jsonTypes.get(schema) as JsonType
}

const limitKeywords = 'minimum maximum exclusiveMinimum exclusiveMaximum multipleOf pattern format minLength maxLength'.split(' ')

/** `nodes` are the subschemas for one position, one from each alternative of its parents. */
function createType(schema: ResolvedJsonSchema, nodes: readonly JsonSchemaNode[]): JsonType {
  const parts = flatten(schema, nodes)
  const child = (pick: (part: Schema) => JsonSchemaNode | undefined) => {
    const found = parts.flatMap(part => pick(part) ?? [])
    return found.length === 0 ? undefined : createType(schema, found)
  }
  const fields = new Map<string, JsonType | undefined>()
  const items = new Map<number, JsonType | undefined>()
  const declared = new Set(parts.flatMap(part => Object.keys(part.properties ?? {})))
  const tupleOf = (part: Schema) => part.prefixItems ?? (Array.isArray(part.items) ? part.items : [])
  const tupleLength = Math.max(0, ...parts.map(part => tupleOf(part).length))
  const symbols = parts.flatMap(part => part.enum ?? []).filter(it => it !== null)
  const hasLimits = parts.some(part => part.const !== undefined || limitKeywords.some(keyword => keyword in part))
  let entries: { readonly type: JsonType | undefined } | undefined
  return {
    field(name) {
      if (declared.has(name) && !fields.has(name))
        fields.set(
          name,
          child(part => part.properties?.[name]),
        )
      return fields.get(name)
    },
    // Computed on first use, because a schema may contain itself.
    get entries() {
      const valuesOf = ({ additionalProperties: other, patternProperties = {} }: Schema) =>
        typeof other === 'object' ? other : Object.values(patternProperties)[0]
      return (entries ??= { type: child(valuesOf) }).type
    },
    item(index) {
      const at = Math.min(index, tupleLength)
      if (!items.has(at))
        items.set(
          at,
          child(part => tupleOf(part)[at] ?? (Array.isArray(part.items) ? undefined : part.items)),
        )
      return items.get(at)
    },
    symbols: symbols.length === 0 ? undefined : symbols.map(it => JSON.stringify(it)),
    constraintFor(text, isText) {
      if (!hasLimits) return undefined
      const fits = (node: JsonSchemaNode, it: string) =>
        validate(isText ? it : Number(it), node, schema.draft, schema.parts).valid
      const applicable = nodes.filter(node => fits(node, text))
      return {
        accepts: candidate => applicable.every(node => fits(node, candidate)),
        generate: random => generateValue(flatten(schema, applicable), isText ? text.length : undefined, random),
      }
    },
  }
}

/** Follows references and combinations. */
function flatten({ parts }: ResolvedJsonSchema, nodes: readonly JsonSchemaNode[]): Schema[] {
  const all = new Set(nodes)
  for (const node of all) {
    if (typeof node !== 'object') continue
    const target = node.$ref === undefined ? [] : (parts[node.__absolute_ref__ ?? node.$ref] ?? [])
    for (const other of [target, node.allOf ?? [], node.anyOf ?? [], node.oneOf ?? []].flat()) all.add(other)
  }
  return [...all].filter(node => typeof node === 'object')
}

/** Generates text if `length` is given, and otherwise a number. */
function generateValue(parts: readonly Schema[], length: number | undefined, random: Buffer): string | undefined {
  const constants = parts.flatMap(part => (part.const === undefined ? [] : [String(part.const)]))
  if (constants.length > 0) return constants[random.readUInt32LE() % constants.length]
  const merged = Object.assign({}, ...parts) as Schema
  let at = 0
  const between = (low: number, high: number) => low + (random.readUInt32LE((at += 4) % (random.length - 3)) % (high - low + 1))
  if (length !== undefined) {
    const { pattern = `[a-z]{${Math.min(length, 1_000)}}` } = merged
    return Object.assign(new RandExp(pattern), { max: Math.max(1, Math.min(length, 100)), randInt: between }).gen()
  }
  const bound = (...limits: unknown[]) => limits.find(it => typeof it === 'number')
  const low = bound(merged.minimum, merged.exclusiveMinimum)
  const high = bound(merged.maximum, merged.exclusiveMaximum) ?? (low ?? 0) + 1_000
  const step = merged.multipleOf ?? (high - (low ?? 0) > 2 || [merged.type].flat().includes('integer') ? 1 : 0.001)
  const steps = between(Math.ceil((low ?? high - 1_000) / step), Math.floor(high / step))
  return String(Number((steps * step).toPrecision(15)))
}
