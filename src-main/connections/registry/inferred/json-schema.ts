// Derives a JSON schema from the shape of sample values: the counts of the types that occur at each position.
import { isMap, mergeFieldShapes, type InferredShape } from './shape.ts'

/** A JSON schema, or one of its subschemas. */
type JsonSchema = Readonly<Record<string, unknown>>

/** Creates a JSON schema that all values match. Properties that every object had are required. Others are allowed. */
export const toJsonSchema = (shape: InferredShape, title: string): JsonSchema => ({
  $schema: 'http://json-schema.org/draft-07/schema#',
  title,
  ...toSubschema(shape),
})

function toSubschema(shape: InferredShape): JsonSchema {
  const alternatives = [
    ...listScalarSchemas(shape),
    ...(shape.arrayCount > 0 ? [toArraySchema(shape)] : []),
    ...(shape.objectCount > 0 ? [toObjectSchema(shape)] : []),
  ]
  return alternatives.length > 1 ? toUnion(alternatives) : (alternatives[0] ?? {})
}

/**
 * Prefers the short form with a list of types, such as `{ "type": ["null", "string"], "format": "uuid" }`. That is only used if at most one
 * alternative has keywords besides `type`.
 */
function toUnion(alternatives: readonly JsonSchema[]): JsonSchema {
  const withKeywords = alternatives.filter(it => Object.keys(it).length > 1)
  if (withKeywords.length > 1) return { anyOf: alternatives }
  return { ...withKeywords[0], type: alternatives.map(it => it['type']) }
}

function listScalarSchemas(shape: InferredShape): JsonSchema[] {
  const schemas: JsonSchema[] = []
  if (shape.nullCount > 0) schemas.push({ type: 'null' })
  if (shape.booleanCount > 0) schemas.push({ type: 'boolean' })
  // `number` includes the integers.
  if (shape.doubleCount > 0) schemas.push({ type: 'number' })
  else if (shape.integerCount > 0) schemas.push({ type: 'integer' })
  if (shape.stringCount > 0) schemas.push(toStringSchema(shape))
  return schemas
}

function toStringSchema({ stringFormat }: InferredShape): JsonSchema {
  if (stringFormat === 'date' || stringFormat === 'uuid') return { type: 'string', format: stringFormat }
  if (stringFormat === 'timestamp-millis' || stringFormat === 'timestamp-micros') return { type: 'string', format: 'date-time' }
  return { type: 'string' }
}

const toArraySchema = ({ items }: InferredShape): JsonSchema => ({
  type: 'array',
  ...(items === undefined ? {} : { items: toSubschema(items) }),
})

function toObjectSchema(shape: InferredShape): JsonSchema {
  // In a map, the property names are data, such as ids, so all properties get one schema.
  if (isMap(shape)) return { type: 'object', additionalProperties: toSubschema(mergeFieldShapes(shape)) }
  const fields = [...shape.fields]
  const required = fields.filter(([, field]) => field.count === shape.objectCount).map(([name]) => name)
  return {
    type: 'object',
    ...(fields.length === 0 ? {} : { properties: Object.fromEntries(fields.map(([name, field]) => [name, toSubschema(field)])) }),
    ...(required.length === 0 ? {} : { required }),
  }
}
