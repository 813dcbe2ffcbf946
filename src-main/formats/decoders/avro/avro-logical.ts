import { dashedUuid } from '../../../base/hex.ts'
import { DecodeError } from '../decoder.ts'
import { AvroCursor } from './avro-cursor.ts'
import { rescale, encodeDecimal, parseDecimalDigits, formatAvroDecimal, isShownScale } from './avro-decimal.ts'
import { AvroOutput } from './avro-output.ts'
import type { ExactJson } from '../../json/exact-json.ts'
import * as times from './avro-times.ts'

/** A logical type on top of a number. */
export interface NumberLogical {
  /** Returns JSON text, or undefined for a number that is out of range and is shown unconverted. */
  show(value: number | bigint): string | undefined
  /** Parses what `show` returns and what users may type; undefined for other forms. Error messages are phrased to follow the value. */
  parse(json: ExactJson): number | bigint | undefined
}

/** A logical type on top of bytes. */
export interface BytesLogical {
  show(bytes: Buffer): string | undefined
  parse(json: ExactJson): Buffer | undefined
}

type Attributes = Readonly<Record<string, unknown>>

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

export const timeOfDay = (perSecond: times.PerSecond): NumberLogical =>
  textLogical(
    value => times.timeText(value, perSecond),
    text => times.parseTimeOfDay(text, perSecond),
  )
const instant = (perSecond: times.PerSecond): NumberLogical =>
  textLogical(
    value => {
      const text = times.timestampText(value, perSecond)
      return text === undefined ? undefined : `${text}Z`
    },
    text => times.parseTimestamp(text, perSecond, false),
  )
const localTime = (perSecond: times.PerSecond): NumberLogical =>
  textLogical(
    value => times.timestampText(value, perSecond),
    text => times.parseTimestamp(text, perSecond, true),
  )

const intTypes: ReadonlyMap<unknown, NumberLogical> = new Map([
  ['date', textLogical(days => times.dateText(Number(days)), times.parseDate)],
  ['time-millis', timeOfDay(1_000)],
])
const longTypes: ReadonlyMap<unknown, NumberLogical> = new Map([
  ['time-micros', timeOfDay(1_000_000)],
  ['timestamp-millis', instant(1_000)],
  ['timestamp-micros', instant(1_000_000)],
  ['timestamp-nanos', instant(1_000_000_000)],
  ['local-timestamp-millis', localTime(1_000)],
  ['local-timestamp-micros', localTime(1_000_000)],
  ['local-timestamp-nanos', localTime(1_000_000_000)],
])

/** Undefined when the schema has no logical type, an unknown one, or one that does not fit the type. */
export const numberLogical = (kind: 'int' | 'long', { logicalType }: Attributes): NumberLogical | undefined =>
  (kind === 'int' ? intTypes : longTypes).get(logicalType)

/** `sizeBytes` is the size of a fixed type. */
export function bytesLogical(sizeBytes: number | undefined, attributes: Attributes): BytesLogical | undefined {
  switch (attributes['logicalType']) {
    case 'decimal':
      return decimal(sizeBytes, attributes)
    case 'big-decimal':
      return sizeBytes === undefined ? bigDecimal : undefined
    case 'uuid':
      return sizeBytes === 16 ? uuid : undefined
    case 'duration':
      return sizeBytes === 12 ? duration : undefined
    default:
      return undefined
  }
}

/** Decimals are JSON numbers, which can have any number of digits. If the definition is invalid, bytes are shown, as the specification requires. */
function decimal(sizeBytes: number | undefined, { precision, scale = 0 }: Attributes): BytesLogical | undefined {
  if (!Number.isInteger(precision) || !Number.isInteger(scale)) return undefined
  const digits = precision as number
  const fractionDigits = scale as number
  if (fractionDigits < 0 || fractionDigits > digits) return undefined
  return {
    show: bytes => formatAvroDecimal(bytes, fractionDigits, digits),
    parse(json) {
      const written = parseDecimalDigits(json)
      return written === undefined ? undefined : encodeDecimal(rescale(written, fractionDigits, digits), sizeBytes)
    },
  }
}

/** Each value has its own scale: the bytes hold the unscaled number as Avro `bytes`, and then the scale as an Avro `int`. */
const bigDecimal: BytesLogical = {
  show(bytes) {
    try {
      const cursor = new AvroCursor(bytes)
      const from = cursor.sized()
      const unscaled = bytes.subarray(from, cursor.at)
      const scale = Number(cursor.long())
      if (cursor.at < bytes.length || !isShownScale(scale)) return undefined
      const text = formatAvroDecimal(unscaled, Math.max(0, scale), Number.POSITIVE_INFINITY)
      // An exponent keeps a negative scale, so that the value is written back unchanged.
      return text === undefined || scale >= 0 ? text : `${text}E+${-scale}`
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      throw error
    }
  },
  parse(json) {
    const written = parseDecimalDigits(json)
    if (written === undefined) return undefined
    const unscaled = encodeDecimal(written.digits)
    const out = new AvroOutput()
    out.long(unscaled.length)
    out.bytes(unscaled)
    out.long(written.scale)
    return Buffer.from(out.written())
  },
}

export const uuidPattern = /^[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}$/i

const uuid: BytesLogical = {
  show: bytes => `"${dashedUuid(bytes)}"`,
  parse: json => (typeof json === 'string' && uuidPattern.test(json) ? Buffer.from(json.replaceAll('-', ''), 'hex') : undefined),
}

const duration: BytesLogical = {
  show: bytes => `"${times.avroDurationText([bytes.readUInt32LE(0), bytes.readUInt32LE(4), bytes.readUInt32LE(8)])}"`,
  parse(json) {
    if (typeof json !== 'string') return undefined
    const bytes = Buffer.alloc(12)
    for (const [index, part] of times.parseDuration(json).entries()) bytes.writeUInt32LE(part, index * 4)
    return bytes
  },
}
