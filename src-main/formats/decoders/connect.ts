import { formatAvroDecimal } from './avro/avro-decimal.ts'
import { connectDecimalName, connectDigitsMax, connectTimes, variableDecimalName } from './avro/avro-logical.ts'
import { LongNumber, parseExactJson, type ExactJson } from '../json/exact-json.ts'
import { DecodeError } from './decoder.ts'
import { structuredDecoder } from './structured.ts'
import { readText } from './text.ts'

/**
 * Decodes the envelope of Kafka Connect's JsonConverter, which Debezium uses too: `{"schema":…,"payload":…}`. Shows the payload, with
 * decimals as numbers, and dates and times as text. It is never detected automatically, because that would change the field paths of
 * these values.
 */
export const connectDecoder = structuredDecoder({
  name: 'connect',
  recognise: () => undefined,
  read(bytes) {
    const envelope = parseExactJson(readText(bytes, true) ?? '')
    const [schema, payload] = ['schema', 'payload'].map(name => memberOf(envelope, name))
    if (schema === undefined || payload === undefined)
      throw new DecodeError('not from Kafka Connect, whose JSON has a "schema" and a "payload"')
    return formatValue(payload, schema, 0)
  },
})

type Members = ReadonlyMap<string, ExactJson>

const memberOf = (json: ExactJson | undefined, name: string): ExactJson | undefined =>
  json instanceof Map ? (json as Members).get(name) : undefined

const depthMax = 500

/** Returns compact JSON. A value that has no schema, or does not match it, is left unchanged. */
function formatValue(value: ExactJson, schema: ExactJson | undefined, depth: number): string {
  if (depth > depthMax) throw new DecodeError('nested too deeply')
  const logical = logicalText(value, schema)
  if (logical !== undefined) return logical
  if (value instanceof LongNumber) return value.text
  if (value instanceof Map) return objectText(value as Members, schema, depth)
  if (!Array.isArray(value)) return JSON.stringify(value)
  // A map whose keys are not text is a list of pairs.
  const keys = memberOf(schema, 'keys')
  const values = memberOf(schema, 'values')
  const itemText = (item: ExactJson): string =>
    keys !== undefined && Array.isArray(item)
      ? `[${item.map((part: ExactJson, index) => formatValue(part, index === 0 ? keys : values, depth + 2)).join(',')}]`
      : formatValue(item, memberOf(schema, 'items'), depth + 1)
  return `[${(value as readonly ExactJson[]).map(itemText).join(',')}]`
}

function objectText(members: Members, schema: ExactJson | undefined, depth: number): string {
  const fields = memberOf(schema, 'fields')
  const byName = new Map(
    Array.isArray(fields) ? fields.map((field: ExactJson) => [memberOf(field, 'field'), field] as const) : [],
  )
  const texts = Array.from(members, ([name, value]) => {
    const text = formatValue(value, byName.get(name) ?? memberOf(schema, 'values'), depth + 1)
    return `${JSON.stringify(name)}:${text}`
  })
  return `{${texts.join(',')}}`
}

/** Returns the JSON of a value with a logical type; undefined for other values. */
function logicalText(value: ExactJson, schema: ExactJson | undefined): string | undefined {
  const name = memberOf(schema, 'name')
  if (name === connectDecimalName) return decimal(value, Number(memberOf(memberOf(schema, 'parameters'), 'scale')))
  if (name === variableDecimalName) return decimal(memberOf(value, 'value') ?? null, Number(memberOf(value, 'scale')))
  const time = connectTimes.get(name)
  if (time === undefined || !(value instanceof LongNumber || typeof value === 'number')) return undefined
  const digits = value instanceof LongNumber ? value.text : String(value)
  return /^-?\d{1,19}$/.test(digits) ? time.show(BigInt(digits)) : undefined
}

/** Decodes a Base64 unscaled integer whose last `scale` digits follow the decimal point. */
const decimal = (value: ExactJson, scale: number): string | undefined =>
  typeof value === 'string' && scale >= 0 && scale <= connectDigitsMax
    ? formatAvroDecimal(Buffer.from(value, 'base64'), scale, Number.POSITIVE_INFINITY)
    : undefined
