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
  const { logicalType, 'connect.name': connectName, 'connect.parameters': given } = type.attributes
  const parameters = isObject(given) ? given : {}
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

function formatTime(logicalType: string, instant: string): string {
  if (logicalType === 'date') return instant.slice(0, 10)
  if (logicalType.startsWith('time-')) return instant.slice(11, -1)
  return logicalType.startsWith('local-') ? instant.slice(0, -1) : instant
}

type CreateString = (values: SampleValues, parameters: AvroAttributes) => string | undefined

/** Debezium lists the values of an enum with commas between them, and escapes the commas within them. */
const pickAllowed: CreateString = (values, { allowed }) =>
  typeof allowed === 'string' ? values.pick(allowed.split(/(?<!\\),/))?.replaceAll('\\,', ',') : undefined

const connectStrings: ReadonlyMap<unknown, CreateString> = new Map<unknown, CreateString>([
  ['io.debezium.data.Uuid', values => values.uuid()],
  ['io.debezium.data.Json', values => JSON.stringify({ [values.key()]: values.integer('') })],
  ['io.debezium.data.Xml', values => `<value>${values.key()}</value>`],
  ['io.debezium.data.Ltree', values => `top.${values.key()}`],
  ['io.debezium.data.Enum', pickAllowed],
  ['io.debezium.data.EnumSet', pickAllowed],
  ['io.debezium.time.ZonedTimestamp', values => values.instant()],
  ['io.debezium.time.ZonedTime', values => values.instant().slice(11)],
  ['io.debezium.time.IsoTimestamp', values => values.instant()],
  ['io.debezium.time.IsoTime', values => values.instant().slice(11)],
  ['io.debezium.time.IsoDate', values => `${values.instant().slice(0, 10)}Z`],
  ['io.debezium.time.Interval', values => `P0Y0M0DT${values.between(1, 0, 23)}H30M0S`],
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
    if (values.isExample) return undefined
    return logicalType === 'uuid' ? values.uuid().replaceAll('-', '') : createDuration(values)
  }
  if (sizeBytes !== undefined) return undefined
  if (connectName === 'io.debezium.data.Bits') return Number(parameters['length']) > 1 ? `0${values.between(1, 0, 3)}` : '01'
  if (connectName !== decimalName) return undefined
  const precision = Number(parameters['connect.decimal.precision'])
  return createUnscaled(values, bytesLogical(undefined, { logicalType: 'decimal', precision }))
}

/** Returns the largest of three unscaled values that the decimal's precision allows, such as 1299 for 12.99. */
function createUnscaled(values: SampleValues, decimal?: BytesLogical, sizeBytes?: number): string {
  const candidates = [values.between(1_299, 100, 9_999), values.between(99, 10, 99), values.between(5, 1, 9)]
  const forms = candidates.map(number => fitHex(encodeDecimal(BigInt(number)).toString('hex'), sizeBytes))
  return forms.find(hex => decimal?.show(Buffer.from(hex, 'hex')) !== undefined) ?? (forms[0] as string)
}

/** An Avro duration has months, days and milliseconds, as little-endian integers. */
function createDuration(values: SampleValues): string {
  const bytes = Buffer.alloc(12)
  bytes.writeUInt32LE(values.between(1, 0, 11), 0)
  bytes.writeUInt32LE(values.between(1, 0, 27), 4)
  bytes.writeUInt32LE(values.between(1, 0, dayMs - 1), 8)
  return bytes.toString('hex')
}

/** The unscaled value as Avro bytes, followed by the scale as an Avro int. */
function createBigDecimal(values: SampleValues): string {
  const unscaled = Buffer.from(createUnscaled(values), 'hex')
  const out = new AvroOutput()
  out.long(unscaled.length)
  out.bytes(unscaled)
  out.long(2)
  return Buffer.from(out.written()).toString('hex')
}

function createDebeziumRecord({ name, fields }: AvroRecord, values: SampleValues): unknown {
  if (!name.startsWith('io.debezium.data.')) return undefined
  const known: Readonly<Record<string, unknown>> =
    name === variableDecimalName ? { scale: 2, value: `0x${createUnscaled(values)}` } : createPoint(values)
  if (!fields.every(field => Object.hasOwn(known, field.name))) return undefined
  return Object.fromEntries(fields.map(field => [field.name, known[field.name]]))
}

/** The fields of Debezium's Point, Geometry and Geography. */
function createPoint(values: SampleValues): Record<string, unknown> {
  const x = values.float('x')
  const y = values.float('y')
  // Well-known binary: the byte order, the type 1 for a point, and the coordinates.
  const wkb = Buffer.alloc(21)
  wkb.writeUInt8(1, 0)
  wkb.writeUInt32LE(1, 1)
  wkb.writeDoubleLE(x, 5)
  wkb.writeDoubleLE(y, 13)
  return { x, y, wkb: `0x${wkb.toString('hex')}`, srid: 4326 }
}
