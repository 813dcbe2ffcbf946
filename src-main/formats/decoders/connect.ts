import { formatAvroDecimal, isShownScale } from './avro/avro-decimal.ts'
import { type NumberLogical, numberLogical, timeOfDay } from './avro/avro-logical.ts'
import { LongNumber, parseExactJson, type ExactJson } from '../json/exact-json.ts'
import { DecodeError } from './decoder.ts'
import { structuredDecoder } from './structured.ts'
import { readText } from './text.ts'

/**
 * Decodes the envelope of Kafka Connect's JsonConverter, which Debezium uses too: `{"schema":…,"payload":…}`. Shows the payload, with
 * decimals as numbers, and dates and times as text. It is never detected automatically, because that would change the field paths of
 * these values. For example, a field of Connect's type Decimal with scale 2 and the payload "BNI=" (1234 in Base64) is shown as 12.34.
 */
export const connectDecoder = structuredDecoder({
  name: 'connect',
  recognise: () => undefined,
  read(bytes) {
    const isWhole = true
    const envelope = parseExactJson(readText(bytes, isWhole) ?? '')
    const [schema, payload] = ['schema', 'payload'].map(name => getMember(envelope, name))
    if (schema === undefined || payload === undefined)
      throw new DecodeError('not from Kafka Connect, whose JSON has a "schema" and a "payload"')
    return formatValue(payload, schema, 0)
  },
})

type Members = ReadonlyMap<string, ExactJson>

const getMember = (json: ExactJson | undefined, name: string): ExactJson | undefined =>
  json instanceof Map ? (json as Members).get(name) : undefined

const depthMax = 500

/** Returns compact JSON. A value that has no schema, or does not match it, is left unchanged. */
function formatValue(value: ExactJson, schema: ExactJson | undefined, depth: number): string {
  if (depth > depthMax) throw new DecodeError('nested too deeply')
  const logicalJson = formatLogicalValue(value, schema)
  if (logicalJson !== undefined) return logicalJson
  if (value instanceof LongNumber) return value.text
  if (value instanceof Map) return formatObject(value as Members, schema, depth)
  if (!Array.isArray(value)) return JSON.stringify(value)
  // The value is an array, or a map whose keys are not strings, which Connect writes as [[key, value], …]. Only a map's schema has `keys`.
  const keySchema = getMember(schema, 'keys')
  const valueSchema = getMember(schema, 'values')
  const formatItem = (item: ExactJson): string =>
    keySchema !== undefined && Array.isArray(item)
      ? `[${item.map((part: ExactJson, index) => formatValue(part, index === 0 ? keySchema : valueSchema, depth + 2)).join(',')}]`
      : formatValue(item, getMember(schema, 'items'), depth + 1)
  return `[${(value as readonly ExactJson[]).map(formatItem).join(',')}]`
}

/** An object is a struct, whose schema lists its `fields`, or a map with string keys, whose schema has one type for all `values`. */
function formatObject(members: Members, schema: ExactJson | undefined, depth: number): string {
  const fields = getMember(schema, 'fields')
  const fieldSchemas = new Map(
    Array.isArray(fields) ? fields.map((field: ExactJson) => [getMember(field, 'field'), field] as const) : [],
  )
  const texts = Array.from(members, ([name, value]) => {
    const text = formatValue(value, fieldSchemas.get(name) ?? getMember(schema, 'values'), depth + 1)
    return `${JSON.stringify(name)}:${text}`
  })
  return `{${texts.join(',')}}`
}

/** Maps the names of Connect's and Debezium's time types to the equivalent Avro logical types. */
const avroTimeTypes: ReadonlyMap<unknown, readonly [kind: 'int' | 'long', logicalType: string]> = new Map([
  ['org.apache.kafka.connect.data.Date', ['int', 'date']],
  ['org.apache.kafka.connect.data.Time', ['int', 'time-millis']],
  ['org.apache.kafka.connect.data.Timestamp', ['long', 'timestamp-millis']],
  ['io.debezium.time.Date', ['int', 'date']],
  ['io.debezium.time.Time', ['int', 'time-millis']],
  ['io.debezium.time.MicroTime', ['long', 'time-micros']],
  // These come from columns without a time zone.
  ['io.debezium.time.Timestamp', ['long', 'local-timestamp-millis']],
  ['io.debezium.time.MicroTimestamp', ['long', 'local-timestamp-micros']],
  ['io.debezium.time.NanoTimestamp', ['long', 'local-timestamp-nanos']],
])

export const decimalName = 'org.apache.kafka.connect.data.Decimal'
/** Debezium's record of `scale` and `value`, for columns without a fixed scale. */
export const variableDecimalName = 'io.debezium.data.VariableScaleDecimal'

/** A time of day in nanoseconds, for which Avro has no logical type. */
const nanoTime = timeOfDay(1_000_000_000)

/** Returns how to show numbers whose schema has this name. Undefined if the name is not that of a date or time type. */
export function findTimeType(name: unknown): NumberLogical | undefined {
  if (name === 'io.debezium.time.NanoTime') return nanoTime
  const [kind, logicalType] = avroTimeTypes.get(name) ?? []
  return kind === undefined ? undefined : numberLogical(kind, { logicalType })
}

/** Returns the JSON of a value with a logical type; undefined for other values. */
function formatLogicalValue(value: ExactJson, schema: ExactJson | undefined): string | undefined {
  const name = getMember(schema, 'name')
  if (name === decimalName) return formatBase64Decimal(value, Number(getMember(getMember(schema, 'parameters'), 'scale')))
  if (name === variableDecimalName)
    return formatBase64Decimal(getMember(value, 'value') ?? null, Number(getMember(value, 'scale')))
  const time = findTimeType(name)
  if (time === undefined || !(value instanceof LongNumber || typeof value === 'number')) return undefined
  const digits = value instanceof LongNumber ? value.text : String(value)
  const isInteger = /^-?\d{1,19}$/.test(digits)
  return isInteger ? time.show(BigInt(digits)) : undefined
}

const formatBase64Decimal = (value: ExactJson, scale: number): string | undefined =>
  typeof value === 'string' ? formatDecimal(Buffer.from(value, 'base64'), scale) : undefined

/** Formats an unscaled integer whose last `scale` digits follow the decimal point. Oracle has negative scales too. */
export const formatDecimal = (unscaled: Buffer, scale: number): string | undefined =>
  isShownScale(scale) ? formatAvroDecimal(unscaled, scale, Number.POSITIVE_INFINITY) : undefined
