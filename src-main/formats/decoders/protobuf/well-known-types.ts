// Protobuf's JSON mapping gives the well-known types a special form: a Timestamp is `"2026-01-31T08:00:00Z"` instead of `{"seconds": …}`.
// Each formatter gets the message's fields by number, already decoded to JSON text, and returns the JSON text of the whole message.
import { formatAvroDecimal } from '../avro/avro-decimal.ts'
import { DecodeError } from '../decoder.ts'
import { formatFraction, formatInstant } from '../value-text.ts'
import { parseProtobufBytes, defaultText } from './protobuf-scalars.ts'
import type { MessageType } from './parsing/proto-types.ts'

/** The JSON of the field with this number; undefined if it is missing. */
type FieldJson = (number: number) => string | undefined
/** Decodes a nested message, such as the content of an Any, to JSON text. */
type DecodeMessage = (type: MessageType, bytes: Uint8Array) => string

/** Undefined when the value has no special form. It is then shown like any other message. */
type Formatter = (fieldJson: FieldJson, type: MessageType, decodeMessage: DecodeMessage) => string | undefined

/** The highest field number in any well-known type. */
const fieldNumberMax = 6

/** Returns the special JSON form of a well-known type, such as Timestamp, a wrapper or Struct. `fieldCount` counts the fields present. */
export function formatWellKnown(
  type: MessageType,
  fieldCount: number,
  fieldJson: FieldJson,
  decodeMessage: DecodeMessage,
): string | undefined {
  const format = formatters.get(type.fullName)
  if (format === undefined) return undefined
  // A message with unknown fields keeps its ordinary form, because the special form would drop them.
  let unknownFieldCount = fieldCount
  for (let number = 1; number <= fieldNumberMax; number += 1) if (fieldJson(number) !== undefined) unknownFieldCount -= 1
  return unknownFieldCount === 0 ? format(fieldJson, type, decodeMessage) : undefined
}

export const isWellKnown = ({ fullName }: MessageType): boolean => formatters.has(fullName)

/** Whether Protobuf's JSON mapping defines a special form for the type. Confluent's Decimal is formatted here too, but stays an object. */
export const hasSpecialJsonForm = ({ fullName }: MessageType): boolean => formatters.has(fullName) && fullName !== decimalName

const decimalName = 'confluent.type.Decimal'
const toGoogleName = (name: string) => `google.protobuf.${name}`
/** A wrapper such as Int32Value is shown as its only field, or as that field's default value. */
const formatWrapper: Formatter = (fieldJson, type) => fieldJson(1) ?? defaultText(type.fields[0]?.type ?? 'bytes')

const formatters: ReadonlyMap<string, Formatter> = new Map<string, Formatter>([
  ...['Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32', 'Bool', 'String', 'Bytes'].map(
    name => [toGoogleName(`${name}Value`), formatWrapper] as const,
  ),
  [toGoogleName('Timestamp'), formatTimestamp],
  [toGoogleName('Duration'), formatDuration],
  [toGoogleName('FieldMask'), formatFieldMask],
  [toGoogleName('Struct'), fieldJson => fieldJson(1) ?? '{}'],
  [toGoogleName('ListValue'), fieldJson => fieldJson(1) ?? '[]'],
  // A Value is a oneof with six alternatives.
  [toGoogleName('Value'), fieldJson => [1, 2, 3, 4, 5, 6].map(fieldJson).findLast(it => it !== undefined) ?? 'null'],
  [toGoogleName('Any'), formatAny],
  [decimalName, formatDecimal],
])

/** The years 1 to 9999. */
const firstSecond = -62_135_596_800
const lastSecond = 253_402_300_799

function formatTimestamp(fieldJson: FieldJson): string | undefined {
  const seconds = Number(fieldJson(1) ?? 0)
  if (seconds < firstSecond || seconds > lastSecond) return undefined
  const nanos = Number(fieldJson(2) ?? 0)
  const fractionDigitsMin = 0
  const shown = formatInstant(seconds, nanos, fractionDigitsMin)
  return shown === undefined ? undefined : `"${shown}"`
}

/** Ten thousand years. */
export const durationSecondsMax = 315_576_000_000

function formatDuration(fieldJson: FieldJson): string | undefined {
  const seconds = Number(fieldJson(1) ?? 0)
  const nanos = Number(fieldJson(2) ?? 0)
  const hasMixedSigns = (seconds < 0 && nanos > 0) || (seconds > 0 && nanos < 0)
  if (hasMixedSigns || Math.abs(seconds) > durationSecondsMax || Math.abs(nanos) > 999_999_999) return undefined
  return `"${seconds < 0 || nanos < 0 ? '-' : ''}${Math.abs(seconds)}${formatFraction(Math.abs(nanos))}s"`
}

/** Formats paths like `user.displayName,photo`; undefined if they would not round-trip. */
function formatFieldMask(fieldJson: FieldJson): string | undefined {
  const paths = JSON.parse(fieldJson(1) ?? '[]') as string[]
  // Conversion to camel case is reversible only if a path has no capitals or commas, and a lower-case letter follows each underscore.
  const isReversible = paths.every(path => /^[^A-Z,]+$/.test(path) && !/_(?![a-z])/.test(path))
  return isReversible ? JSON.stringify(paths.map(toCamelCase).join(',')) : undefined
}

const toCamelCase = (path: string): string => path.replace(/_([a-z])/g, (_all, letter: string) => letter.toUpperCase())

/** An Any has a type URL (field 1) and the bytes of a message (field 2). It is shown as `@type`, followed by that message's content. */
function formatAny(fieldJson: FieldJson, { types }: MessageType, decodeMessage: DecodeMessage): string | undefined {
  const url = fieldJson(1)
  if (url === undefined) return fieldJson(2) === undefined ? '{}' : undefined
  const contentType = types.message((JSON.parse(url) as string).split('/').at(-1) ?? '')
  if (contentType === undefined) return undefined
  const bytes = parseBytesField(fieldJson(2))
  try {
    const value = decodeMessage(contentType, bytes)
    if (hasSpecialJsonForm(contentType)) return `{"@type":${url},"value":${value}}`
    // `slice(1)` drops the opening brace, so that the message's fields follow `@type` in the same object.
    return value === '{}' ? `{"@type":${url}}` : `{"@type":${url},${value.slice(1)}`
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/** Decodes the JSON of a bytes field. */
const parseBytesField = (json = '""'): Buffer => parseProtobufBytes(json.slice(1, -1)) ?? Buffer.alloc(0)

/** Field numbers start at 1. */
const noSuchField = 0

/**
 * Shows Confluent's Decimal with a number instead of the bytes in field 1. The other fields are looked up by name, because older versions
 * of the type have no precision, and another field number for the scale.
 */
function formatDecimal(fieldJson: FieldJson, type: MessageType): string | undefined {
  const precisionJson = fieldJson(type.named('precision')?.number ?? noSuchField)
  const scaleJson = fieldJson(type.named('scale')?.number ?? noSuchField)
  const scale = Number(scaleJson ?? 0)
  const bytes = parseBytesField(fieldJson(1))
  const number = scale >= 0 && scale <= 1_000 ? formatAvroDecimal(bytes, scale, Number.POSITIVE_INFINITY) : undefined
  if (number === undefined) return undefined
  const precisionMember = precisionJson === undefined ? '' : `,"precision":${precisionJson}`
  const scaleMember = scaleJson === undefined ? '' : `,"scale":${scaleJson}`
  return `{"value":${number}${precisionMember}${scaleMember}}`
}
