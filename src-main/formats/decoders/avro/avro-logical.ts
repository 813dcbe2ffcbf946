// Avro's logical types, which give a meaning to an underlying number or bytes. Each has `show`, which converts the underlying value to
// JSON text, and `parse`, which converts it back. For example, the logical type `date` shows the int 1 as `"1970-01-02"`.
import { dashedUuid } from '../../../base/hex.ts'
import { DecodeError } from '../decoder.ts'
import { AvroCursor } from './avro-cursor.ts'
import { rescale, encodeDecimal, parseDecimalDigits, formatAvroDecimal, isScaleWithinLimit } from './avro-decimal.ts'
import { AvroOutput } from './avro-output.ts'
import type { ExactJson } from '../../json/exact-json.ts'
import * as times from './avro-times.ts'

/** A logical type on top of a number. */
export interface NumberLogical {
  /** Returns JSON text. Returns undefined if the number is out of range, and the caller then shows the plain number. */
  show(value: number | bigint): string | undefined
  /**
   * Returns undefined for JSON of the wrong type, and throws for an invalid value. The caller puts the value in front of the error message,
   * so a message has no subject: "is out of range".
   */
  parse(json: ExactJson): number | bigint | undefined
}

/** A logical type on top of bytes. */
export interface BytesLogical {
  show(bytes: Buffer): string | undefined
  parse(json: ExactJson): Buffer | undefined
}

/** The properties of a type in the schema, such as `logicalType` and `scale`. */
type Attributes = Readonly<Record<string, unknown>>

/** Creates a logical type whose numbers are shown as JSON strings. `show` and `parse` deal with the text without its quotes. */
const textLogical = (
  show: (value: number | bigint) => string | undefined,
  parse: (text: string) => number | bigint,
): NumberLogical => ({
  show(value) {
    const text = show(value)
    return text === undefined ? undefined : `"${text}"`
  },
  parse: json => (typeof json === 'string' ? parse(json) : undefined),
})

const millisPerSecond = 1_000
const microsPerSecond = 1_000_000
const nanosPerSecond = 1_000_000_000

const uuidBytes = 16
/** A duration is three unsigned 32-bit little-endian integers: months, days and milliseconds. */
const durationBytes = 12

export const timeOfDay = (ticksPerSecond: times.TicksPerSecond): NumberLogical =>
  textLogical(
    value => times.timeText(value, ticksPerSecond),
    text => times.parseTimeOfDay(text, ticksPerSecond),
  )
const utcTimestamp = (ticksPerSecond: times.TicksPerSecond): NumberLogical =>
  textLogical(
    value => {
      const text = times.timestampText(value, ticksPerSecond)
      return text === undefined ? undefined : `${text}Z`
    },
    text => times.parseAvroTimestamp(text, ticksPerSecond, { isLocal: false }),
  )
const localTimestamp = (ticksPerSecond: times.TicksPerSecond): NumberLogical =>
  textLogical(
    value => times.timestampText(value, ticksPerSecond),
    text => times.parseAvroTimestamp(text, ticksPerSecond, { isLocal: true }),
  )

const intTypes: ReadonlyMap<unknown, NumberLogical> = new Map([
  ['date', textLogical(days => times.dateText(Number(days)), times.parseDate)],
  ['time-millis', timeOfDay(millisPerSecond)],
])
const longTypes: ReadonlyMap<unknown, NumberLogical> = new Map([
  ['time-micros', timeOfDay(microsPerSecond)],
  ['timestamp-millis', utcTimestamp(millisPerSecond)],
  ['timestamp-micros', utcTimestamp(microsPerSecond)],
  ['timestamp-nanos', utcTimestamp(nanosPerSecond)],
  ['local-timestamp-millis', localTimestamp(millisPerSecond)],
  ['local-timestamp-micros', localTimestamp(microsPerSecond)],
  ['local-timestamp-nanos', localTimestamp(nanosPerSecond)],
])

/** Undefined when the schema has no logical type, an unknown one, or one that does not fit the type. */
export const numberLogical = (kind: 'int' | 'long', { logicalType }: Attributes): NumberLogical | undefined =>
  (kind === 'int' ? intTypes : longTypes).get(logicalType)

/** Like `numberLogical`, for the types `fixed` and `bytes`. `sizeBytes` is the size of a `fixed`, and undefined for `bytes`. */
export function bytesLogical(sizeBytes: number | undefined, attributes: Attributes): BytesLogical | undefined {
  switch (attributes['logicalType']) {
    case 'decimal':
      return decimal(sizeBytes, attributes)
    case 'big-decimal':
      return sizeBytes === undefined ? bigDecimal : undefined
    case 'uuid':
      return sizeBytes === uuidBytes ? uuid : undefined
    case 'duration':
      return sizeBytes === durationBytes ? duration : undefined
    default:
      return undefined
  }
}

/**
 * A decimal is shown as a JSON number with all of its digits. Returns undefined for an invalid precision or scale, because the Avro
 * specification requires readers to ignore an invalid logical type.
 */
function decimal(sizeBytes: number | undefined, { precision, scale = 0 }: Attributes): BytesLogical | undefined {
  if (!Number.isInteger(precision) || !Number.isInteger(scale)) return undefined
  const totalDigits = precision as number
  const fractionDigits = scale as number
  if (fractionDigits < 0 || fractionDigits > totalDigits) return undefined
  return {
    show: bytes => formatAvroDecimal(bytes, fractionDigits, totalDigits),
    parse(json) {
      const parsedDecimal = parseDecimalDigits(json)
      return parsedDecimal === undefined
        ? undefined
        : encodeDecimal(rescale(parsedDecimal, fractionDigits, totalDigits), sizeBytes)
    },
  }
}

/** Each value has its own scale: the bytes hold the unscaled number as Avro `bytes`, and then the scale as an Avro `int`. */
const bigDecimal: BytesLogical = {
  show(bytes) {
    try {
      const cursor = new AvroCursor(bytes)
      const unscaledLength = Number(cursor.long())
      const unscaledStart = cursor.skip(unscaledLength)
      const unscaled = bytes.subarray(unscaledStart, unscaledStart + unscaledLength)
      const scale = Number(cursor.long())
      const hasTrailingBytes = cursor.at < bytes.length
      if (hasTrailingBytes || !isScaleWithinLimit(scale)) return undefined
      const anyPrecision = Number.POSITIVE_INFINITY
      const text = formatAvroDecimal(unscaled, Math.max(0, scale), anyPrecision)
      // A negative scale is shown as an exponent: 12 at scale -2 is `12E+2`. Plain `1200` would be encoded back as different bytes.
      return text === undefined || scale >= 0 ? text : `${text}E+${-scale}`
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      throw error
    }
  },
  parse(json) {
    const parsedDecimal = parseDecimalDigits(json)
    if (parsedDecimal === undefined) return undefined
    const unscaled = encodeDecimal(parsedDecimal.digits)
    const out = new AvroOutput()
    out.long(unscaled.length)
    out.bytes(unscaled)
    out.long(parsedDecimal.scale)
    return Buffer.from(out.written())
  },
}

export const uuidPattern = /^[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}$/i

const uuid: BytesLogical = {
  show: bytes => `"${dashedUuid(bytes)}"`,
  parse: json => (typeof json === 'string' && uuidPattern.test(json) ? Buffer.from(json.replaceAll('-', ''), 'hex') : undefined),
}

const duration: BytesLogical = {
  show(bytes) {
    const months = bytes.readUInt32LE(0)
    const days = bytes.readUInt32LE(4)
    const milliseconds = bytes.readUInt32LE(8)
    return `"${times.avroDurationText({ months, days, milliseconds })}"`
  },
  parse(json) {
    if (typeof json !== 'string') return undefined
    const { months, days, milliseconds } = times.parseDuration(json)
    const bytes = Buffer.alloc(durationBytes)
    bytes.writeUInt32LE(months, 0)
    bytes.writeUInt32LE(days, 4)
    bytes.writeUInt32LE(milliseconds, 8)
    return bytes
  },
}
