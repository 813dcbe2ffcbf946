// Creates sample values for Avro fields whose type has a special meaning: Avro's logical types, and the types that Kafka Connect and
// Debezium name in `connect.name`. Examples: `date` → "2026-01-31"; `io.debezium.time.Date` → days since 1970; bytes → "0x0513".
// `SampleValues` supplies the raw values, in one of two modes: fixed ones for a single example, or random ones for many records. For
// instance, `values.exampleOrRandom(1, 0, 23)` returns 1 for an example, and otherwise a number from 0 to 23. Some of its methods take the
// field's name as a hint, so that `values.integer('quantity')` is a plausible quantity.
// A parsed type has `logical`, a converter for its values, only if its attribute `logicalType` names a valid logical type.
import { isObject } from '../../../shared/json/is-object.ts'
import { dayMs } from '../../../shared/time/time-units.ts'
import { encodeDecimal } from '../../../formats/decoders/avro/avro-decimal.ts'
import { bytesLogical, type BytesLogical } from '../../../formats/decoders/avro/avro-logical.ts'
import { AvroOutput } from '../../../formats/decoders/avro/avro-output.ts'
import type { AvroAttributes, AvroRecord, AvroType } from '../../../formats/decoders/avro/avro-type.ts'
import { decimalName, variableDecimalName } from '../../../formats/decoders/connect.ts'
import { fitHex, type SampleValues } from './sample-values.ts'

/** Creates a value for a logical type of Avro, Kafka Connect or Debezium. Undefined for other types. */
export function createLogicalSample(type: AvroType, name: string, values: SampleValues): unknown {
  if (type.kind === 'union') return undefined
  const { logicalType, 'connect.name': connectName, 'connect.parameters': connectParameters } = type.attributes
  const parameters = isObject(connectParameters) ? connectParameters : {}
  switch (type.kind) {
    case 'string':
      return logicalType === 'uuid' ? values.uuid() : connectStrings.get(connectName)?.(values, parameters)
    case 'int':
    case 'long':
      if (type.logical !== undefined) return formatTime(String(logicalType), values.instant())
      return createConnectNumber(type.kind, type.attributes, name, values)
    case 'bytes':
    case 'fixed': {
      const hex = createBytes(type, parameters, values)
      return hex === undefined ? undefined : `0x${hex}`
    }
    case 'record':
      return createDebeziumRecord(type, values)
    default:
      return undefined
  }
}

// An instant is an ISO timestamp in UTC, such as `2026-01-31T09:30:00.000Z`.
const toDatePart = (instant: string): string => instant.slice(0, 'YYYY-MM-DD'.length)
const toTimePart = (instant: string): string => instant.slice('YYYY-MM-DDT'.length)
const removeZone = (time: string): string => time.slice(0, -'Z'.length)

function formatTime(logicalType: string, instant: string): string {
  if (logicalType === 'date') return toDatePart(instant)
  if (logicalType.startsWith('time-')) return removeZone(toTimePart(instant))
  return logicalType.startsWith('local-') ? removeZone(instant) : instant
}

type CreateString = (values: SampleValues, parameters: AvroAttributes) => string | undefined

/** Debezium lists the values of an enum with commas between them, and escapes the commas within them. */
const pickAllowed: CreateString = (values, { allowed }) => {
  if (typeof allowed !== 'string') return undefined
  const unescapedComma = /(?<!\\),/
  return values.pick(allowed.split(unescapedComma))?.replaceAll('\\,', ',')
}

const noFieldName = ''

const connectStrings: ReadonlyMap<unknown, CreateString> = new Map<unknown, CreateString>([
  ['io.debezium.data.Uuid', values => values.uuid()],
  ['io.debezium.data.Json', values => JSON.stringify({ [values.key()]: values.integer(noFieldName) })],
  ['io.debezium.data.Xml', values => `<value>${values.key()}</value>`],
  ['io.debezium.data.Ltree', values => `top.${values.key()}`],
  ['io.debezium.data.Enum', pickAllowed],
  ['io.debezium.data.EnumSet', pickAllowed],
  ['io.debezium.time.ZonedTimestamp', values => values.instant()],
  ['io.debezium.time.ZonedTime', values => toTimePart(values.instant())],
  ['io.debezium.time.IsoTimestamp', values => values.instant()],
  ['io.debezium.time.IsoTime', values => toTimePart(values.instant())],
  ['io.debezium.time.IsoDate', values => `${toDatePart(values.instant())}Z`],
  ['io.debezium.time.Interval', values => `P0Y0M0DT${values.exampleOrRandom(1, 0, 23)}H30M0S`],
])

const toDays = (ms: number): number => Math.floor(ms / dayMs)

/** Each converts a time in milliseconds. Nanoseconds exceed 2^53, but JSON prints them exactly, since they end in six zeros. */
const connectTimes: ReadonlyMap<unknown, (ms: number) => number> = new Map<unknown, (ms: number) => number>([
  ['org.apache.kafka.connect.data.Date', toDays],
  ['org.apache.kafka.connect.data.Time', ms => ms % dayMs],
  ['org.apache.kafka.connect.data.Timestamp', ms => ms],
  ['io.debezium.time.Date', toDays],
  ['io.debezium.time.Year', ms => new Date(ms).getUTCFullYear()],
  ['io.debezium.time.Time', ms => ms % dayMs],
  ['io.debezium.time.MicroTime', ms => (ms % dayMs) * 1_000],
  ['io.debezium.time.NanoTime', ms => (ms % dayMs) * 1_000_000],
  ['io.debezium.time.Timestamp', ms => ms],
  ['io.debezium.time.MicroTimestamp', ms => ms * 1_000],
  ['io.debezium.time.NanoTimestamp', ms => ms * 1_000_000],
])

/** Returns a time or a small integer of Kafka Connect, reduced to the range of its type. Undefined for a plain number. */
function createConnectNumber(
  kind: 'int' | 'long',
  attributes: AvroAttributes,
  name: string,
  values: SampleValues,
): number | undefined {
  const time = connectTimes.get(attributes['connect.name'])?.(values.timeMs())
  if (time !== undefined) return kind === 'int' ? time % 2 ** 31 : time
  if (attributes['connect.type'] === 'int8') return values.integer(name) % 2 ** 7
  return attributes['connect.type'] === 'int16' ? values.integer(name) % 2 ** 15 : undefined
}

/** Returns the hex digits of a value, or undefined if the type has no special meaning. */
function createBytes(
  type: Extract<AvroType, { kind: 'bytes' | 'fixed' }>,
  parameters: AvroAttributes,
  values: SampleValues,
): string | undefined {
  const { logicalType, 'connect.name': connectName } = type.attributes
  const sizeBytes = type.kind === 'fixed' ? type.sizeBytes : undefined
  if (type.logical !== undefined) {
    if (logicalType === 'big-decimal') return createBigDecimal(values)
    if (logicalType === 'decimal') return createUnscaled(values, type.logical, sizeBytes)
    // That leaves `uuid` and `duration`. For an example, the caller's default bytes are good enough.
    if (values.isExample) return undefined
    return logicalType === 'uuid' ? values.uuid().replaceAll('-', '') : createDuration(values)
  }
  return sizeBytes === undefined ? createConnectBytes(connectName, parameters, values) : undefined
}

/** Returns the hex digits of Debezium's bit string or Kafka Connect's decimal. Undefined for other types. */
function createConnectBytes(connectName: unknown, parameters: AvroAttributes, values: SampleValues): string | undefined {
  if (connectName === 'io.debezium.data.Bits') {
    // One byte, in which only the lowest one or two bits are used.
    const hasSeveralBits = Number(parameters['length']) > 1
    return hasSeveralBits ? `0${values.exampleOrRandom(1, 0, 3)}` : '01'
  }
  if (connectName !== decimalName) return undefined
  const precision = Number(parameters['connect.decimal.precision'])
  const noFixedSize = undefined
  return createUnscaled(values, bytesLogical(noFixedSize, { logicalType: 'decimal', precision }))
}

/**
 * Returns a decimal's unscaled value, such as 1299 for 12.99, in hex. It tries a number with 4 digits, then 2, then 1, and takes the first
 * that fits the precision of `decimal`. Without `decimal`, it takes the one with 4 digits. `sizeBytes` is the size of a `fixed` type.
 */
function createUnscaled(values: SampleValues, decimal?: BytesLogical, sizeBytes?: number): string {
  const candidates = [
    values.exampleOrRandom(1_299, 100, 9_999),
    values.exampleOrRandom(99, 10, 99),
    values.exampleOrRandom(5, 1, 9),
  ]
  const hexCandidates = candidates.map(number => fitHex(encodeDecimal(BigInt(number)).toString('hex'), sizeBytes))
  // `show` formats a decimal, and returns undefined if it has more digits than the precision allows.
  const fitsPrecision = (hex: string) => decimal?.show(Buffer.from(hex, 'hex')) !== undefined
  return hexCandidates.find(fitsPrecision) ?? (hexCandidates[0] as string)
}

/** An Avro duration has months, days and milliseconds, as little-endian integers. */
function createDuration(values: SampleValues): string {
  const bytes = Buffer.alloc(12)
  bytes.writeUInt32LE(values.exampleOrRandom(1, 0, 11), 0)
  bytes.writeUInt32LE(values.exampleOrRandom(1, 0, 27), 4)
  bytes.writeUInt32LE(values.exampleOrRandom(1, 0, dayMs - 1), 8)
  return bytes.toString('hex')
}

/** The number of digits after the point, for the types that store the scale in each value instead of in the schema. */
const decimalScale = 2

/** The unscaled value as Avro bytes, followed by the scale as an Avro int. */
function createBigDecimal(values: SampleValues): string {
  const unscaled = Buffer.from(createUnscaled(values), 'hex')
  const out = new AvroOutput()
  out.long(unscaled.length)
  out.bytes(unscaled)
  out.long(decimalScale)
  return Buffer.from(out.written()).toString('hex')
}

/** Creates a VariableScaleDecimal or a geometry. Undefined for other records, and for those with unexpected fields. */
function createDebeziumRecord({ name, fields }: AvroRecord, values: SampleValues): unknown {
  if (!name.startsWith('io.debezium.data.')) return undefined
  const valuesByField: Readonly<Record<string, unknown>> =
    name === variableDecimalName ? { scale: decimalScale, value: `0x${createUnscaled(values)}` } : createPoint(values)
  if (!fields.every(field => Object.hasOwn(valuesByField, field.name))) return undefined
  return Object.fromEntries(fields.map(field => [field.name, valuesByField[field.name]]))
}

/** The spatial reference id of GPS coordinates. */
const wgs84Srid = 4326

/** The fields of Debezium's Point, Geometry and Geography. */
function createPoint(values: SampleValues): Record<string, unknown> {
  const x = values.float('x')
  const y = values.float('y')
  // Well-known binary: one byte for the byte order (1 is little-endian), four for the type (1 is a point), and eight for each coordinate.
  const wkb = Buffer.alloc(21)
  wkb.writeUInt8(1, 0)
  wkb.writeUInt32LE(1, 1)
  wkb.writeDoubleLE(x, 5)
  wkb.writeDoubleLE(y, 13)
  return { x, y, wkb: `0x${wkb.toString('hex')}`, srid: wgs84Srid }
}
