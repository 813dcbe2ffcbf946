// Converts the schema in the envelope of Kafka Connect's `JsonConverter` to the `JsonType` that guides the masking of its payload.
import { connectTimeUnits } from '../pseudonyms/dates.ts'
import type { Constraint } from './field-node.ts'
import type { JsonType } from './json-schemas.ts'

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
/**
 * The constraint for 8-bit and 16-bit integers. It accepts everything, because a pseudonym fits every integer type that its
 * original fits. Having a constraint at all keeps masking from making short keys longer.
 */
export const smallInteger: Constraint = { accepts: () => true, generate: () => undefined }
const connectDepthMax = 100

/** Returns undefined unless this is a schema as `JsonConverter` writes it. Anything else is data, and must be masked. */
export function parseConnectSchema(json: unknown, depth = 0): JsonType | undefined {
  if (typeof json !== 'object' || json === null || depth > connectDepthMax) return undefined
  const { type, name, parameters, fields = [], items, keys, values } = json as ConnectSchema
  if (typeof type !== 'string' || !connectTypes.test(type) || !Array.isArray(fields)) return undefined
  if (Object.keys(json).some(keyword => !connectKeywords.has(keyword))) return undefined
  const innerTypes = new Map<unknown, JsonType>()
  for (const innerSchema of [...(fields as unknown[]), items, keys, values]) {
    if (innerSchema === undefined) continue
    const innerType = parseConnectSchema(innerSchema, depth + 1)
    if (innerType === undefined) return undefined
    innerTypes.set(innerSchema, innerType)
  }
  const fieldTypes = new Map((fields as ConnectSchema[]).map(schema => [schema.field, innerTypes.get(schema)]))
  // A map whose keys are not strings is an array of pairs.
  const pairType: JsonType = { field: () => undefined, item: index => innerTypes.get(index === 0 ? keys : values) }
  const enumSymbols = name === 'io.debezium.data.Enum' ? parameters?.allowed : undefined
  const scale = name === 'org.apache.kafka.connect.data.Decimal' ? Number(parameters?.scale) || 0 : undefined
  return {
    field: fieldName => fieldTypes.get(fieldName),
    entries: innerTypes.get(values),
    item: () => (type === 'map' ? pairType : innerTypes.get(items)),
    unit: connectTimeUnits.get(name),
    bytes: type === 'bytes' ? { scale } : undefined,
    symbols: typeof enumSymbols === 'string' ? enumSymbols.split(',').map(symbol => JSON.stringify(symbol)) : undefined,
    findConstraint: () => (type === 'int8' || type === 'int16' ? smallInteger : undefined),
  }
}
