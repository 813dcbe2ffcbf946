// Decodes what Kafka Connect's JsonConverter writes, which Debezium uses too: `{"schema":…,"payload":…}`. It walks the payload together
// with its schema, and shows decimals as numbers, and dates and times as text. For example, a field of Connect's type Decimal with scale 2
// and the payload "BNI=" (1234 in Base64) is shown as 12.34.
import { formatAvroDecimal, isScaleWithinLimit } from './avro/avro-decimal.ts'
import { type NumberLogical, numberLogical, timeOfDay } from './avro/avro-logical.ts'
import { LongNumber, parseExactJson, type ExactJson } from '../json/exact-json.ts'
import { DecodeError } from './decoder.ts'
import { structuredDecoder } from './structured.ts'
import { readText } from './text.ts'

export const connectDecoder = structuredDecoder({
  name: 'connect',
  // Never detected automatically, because dropping the wrapper changes the paths of fields: `payload.id` becomes `id`.
  recognise: () => undefined,
  read(bytes) {
    // The bytes are the complete value, not only its beginning.
    const isWhole = true
    const envelope = parseExactJson(readText(bytes, isWhole) ?? '')
    const schema = getMember(envelope, 'schema')
    const payload = getMember(envelope, 'payload')
    if (schema === undefined || payload === undefined)
      throw new DecodeError('not from Kafka Connect, whose JSON has a "schema" and a "payload"')
    return formatValue(payload, schema, topLevelDepth)
  },
})

/** `ExactJson` is parsed JSON in which an object is a Map, and a number that JavaScript would alter is a `LongNumber` with its text. */
type Members = ReadonlyMap<string, ExactJson>

const getMember = (json: ExactJson | undefined, name: string): ExactJson | undefined =>
  json instanceof Map ? (json as Members).get(name) : undefined

const topLevelDepth = 0
const depthMax = 500

/** Returns compact JSON. A value that has no schema, or does not match it, is left unchanged. */
function formatValue(value: ExactJson, schema: ExactJson | undefined, depth: number): string {
  if (depth > depthMax) throw new DecodeError('nested too deeply')
  const logicalJson = formatLogicalValue(value, schema)
  if (logicalJson !== undefined) return logicalJson
  if (value instanceof LongNumber) return value.text
  if (value instanceof Map) return formatObject(value as Members, schema, depth)
  if (Array.isArray(value)) return formatArray(value as readonly ExactJson[], schema, depth)
  return JSON.stringify(value)
}

/** A JSON array is an array, or a map whose keys are not strings, which Connect writes as `[[key, value], …]`. */
function formatArray(items: readonly ExactJson[], schema: ExactJson | undefined, depth: number): string {
  const isMap = getMember(schema, 'keys') !== undefined
  const texts = items.map(item =>
    isMap && Array.isArray(item)
      ? formatMapEntry(item as readonly ExactJson[], schema, depth + 1)
      : formatValue(item, getMember(schema, 'items'), depth + 1),
  )
  return `[${texts.join(',')}]`
}

function formatMapEntry(keyAndValue: readonly ExactJson[], mapSchema: ExactJson | undefined, depth: number): string {
  const texts = keyAndValue.map((part, index) => {
    const isKey = index === 0
    return formatValue(part, getMember(mapSchema, isKey ? 'keys' : 'values'), depth + 1)
  })
  return `[${texts.join(',')}]`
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
const avroTimeTypes: ReadonlyMap<unknown, { readonly kind: 'int' | 'long'; readonly logicalType: string }> = new Map([
  ['org.apache.kafka.connect.data.Date', { kind: 'int', logicalType: 'date' }],
  ['org.apache.kafka.connect.data.Time', { kind: 'int', logicalType: 'time-millis' }],
  ['org.apache.kafka.connect.data.Timestamp', { kind: 'long', logicalType: 'timestamp-millis' }],
  ['io.debezium.time.Date', { kind: 'int', logicalType: 'date' }],
  ['io.debezium.time.Time', { kind: 'int', logicalType: 'time-millis' }],
  ['io.debezium.time.MicroTime', { kind: 'long', logicalType: 'time-micros' }],
  // These come from columns without a time zone.
  ['io.debezium.time.Timestamp', { kind: 'long', logicalType: 'local-timestamp-millis' }],
  ['io.debezium.time.MicroTimestamp', { kind: 'long', logicalType: 'local-timestamp-micros' }],
  ['io.debezium.time.NanoTimestamp', { kind: 'long', logicalType: 'local-timestamp-nanos' }],
])

export const decimalName = 'org.apache.kafka.connect.data.Decimal'
/** Debezium's record of `scale` and `value`, for columns without a fixed scale. */
export const variableDecimalName = 'io.debezium.data.VariableScaleDecimal'

/** A time of day in nanoseconds, for which Avro has no logical type. */
const nanoTime = timeOfDay(1_000_000_000)

/** Returns how to show numbers whose schema has this name. Undefined if the name is not that of a date or time type. */
export function findTimeType(name: unknown): NumberLogical | undefined {
  if (name === 'io.debezium.time.NanoTime') return nanoTime
  const avroType = avroTimeTypes.get(name)
  return avroType && numberLogical(avroType.kind, { logicalType: avroType.logicalType })
}

/** Returns the JSON of a value with a logical type; undefined for other values. */
function formatLogicalValue(value: ExactJson, schema: ExactJson | undefined): string | undefined {
  const name = getMember(schema, 'name')
  if (name === decimalName) {
    const parameters = getMember(schema, 'parameters')
    return formatBase64Decimal(value, Number(getMember(parameters, 'scale')))
  }
  if (name === variableDecimalName) return formatBase64Decimal(getMember(value, 'value'), Number(getMember(value, 'scale')))
  const timeType = findTimeType(name)
  return timeType && formatTime(value, timeType)
}

/** Undefined unless the value is an integer in the range of the type. */
function formatTime(value: ExactJson, timeType: NumberLogical): string | undefined {
  if (!(value instanceof LongNumber || typeof value === 'number')) return undefined
  const digits = value instanceof LongNumber ? value.text : String(value)
  const isInteger = /^-?\d{1,19}$/.test(digits)
  return isInteger ? timeType.show(BigInt(digits)) : undefined
}

const formatBase64Decimal = (value: ExactJson | undefined, scale: number): string | undefined =>
  typeof value === 'string' ? formatDecimal(Buffer.from(value, 'base64'), scale) : undefined

const unlimitedPrecision = Number.POSITIVE_INFINITY

/**
 * Formats an unscaled integer whose last `scale` digits follow the decimal point. A negative scale, as in Oracle, appends zeros.
 * Returns undefined if the scale is too large to show.
 */
export const formatDecimal = (unscaled: Buffer, scale: number): string | undefined =>
  isScaleWithinLimit(scale) ? formatAvroDecimal(unscaled, scale, unlimitedPrecision) : undefined
