// Infers an Avro schema and a JSON schema from sample values. The values are merged into one `Shape`, from which both schemas are derived.
import type { InferredSchemas } from '../../../contract/views/registry.ts'
import { parseExactJson, type ExactJson } from '../../../formats/json/exact-json.ts'
import { toAvroSchema, toRecordName, toSingular } from './avro-schema.ts'
import { toJsonSchema } from './json-schema.ts'
import { addValue, createShape } from './shape.ts'

/** Creates schemas that match all of the JSON texts. Undefined if none of them is JSON. */
export function inferSchemas(texts: Iterable<string>, topic: string): InferredSchemas | undefined {
  const parseResults = [...texts].map(tryParseJson)
  const values = parseResults.filter(value => value !== undefined)
  if (values.length === 0) return undefined
  const shape = createShape()
  const isConnect = values.every(isConnectEnvelope)
  for (const value of values) addValue(shape, isConnect ? getPayload(value) : value)
  // For example, the topic `shop.orders-v2` gives the name `Order`.
  const topicWithoutVersion = topic.replace(/[._-]v?\d+$/i, '')
  const lastSegment = topicWithoutVersion.replace(/^.*\./, '')
  const name = toSingular(toRecordName(lastSegment))
  const formatSchema = (schema: unknown) => `${JSON.stringify(schema, null, 2)}\n`
  return {
    avro: formatSchema(toAvroSchema(shape, name)),
    json: formatSchema(toJsonSchema(shape, name)),
    values: values.length,
    others: parseResults.length - values.length,
  }
}

function tryParseJson(text: string): ExactJson | undefined {
  try {
    return parseExactJson(text)
  } catch {
    return undefined
  }
}

/** Kafka Connect can store the schema with each value. With a registry, only the payload remains. */
const isConnectEnvelope = (value: ExactJson): boolean =>
  value instanceof Map && value.size === 2 && value.has('schema') && value.has('payload')

const getPayload = (value: ExactJson): ExactJson => (value as ReadonlyMap<string, ExactJson>).get('payload') ?? null
