// Protobuf's well-known types have special JSON forms. This file converts such a form into the ordinary fields of its message, so that it
// can be encoded like any other. For example, the Duration "1.5s" becomes `{ seconds: 1, nanos: 500000000 }`.
// In `ExactJson`, objects are Maps, and numbers that a double would round are `LongNumber`s.
import { rescale, encodeDecimal, parseDecimalDigits } from '../avro/avro-decimal.ts'
import { LongNumber, abbreviateJson, type ExactJson } from '../../json/exact-json.ts'
import { parseAvroTimestamp } from '../avro/avro-times.ts'
import { durationSecondsMax, hasSpecialJsonForm } from './well-known-types.ts'
import type { MessageType } from './parsing/proto-types.ts'

type Fields = ReadonlyMap<string, ExactJson>
/** Encodes the message that an `Any` contains. */
type EncodeMessage = (type: MessageType, json: ExactJson) => Uint8Array
/** Returns undefined if the JSON does not have the type's special form. */
type Parse = (json: ExactJson, type: MessageType, encodeMessage: EncodeMessage) => Fields | undefined

/** Converts the special JSON form of a well-known type to its message's fields. Error messages are phrased to follow the field's name. */
export const expandWellKnown = (type: MessageType, json: ExactJson, encodeMessage: EncodeMessage): ExactJson =>
  parsers.get(type.fullName)?.(json, type, encodeMessage) ?? json

const toGoogleName = (name: string) => `google.protobuf.${name}`
const toFields = (...entries: readonly (readonly [string, ExactJson])[]): Fields => new Map(entries)
/** A wrapper type, such as `Int32Value`, is written as its bare value. */
const parseWrapper: Parse = json => (json instanceof Map ? undefined : toFields(['value', json]))

const parsers: ReadonlyMap<string, Parse> = new Map<string, Parse>([
  ...['Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32', 'Bool', 'String', 'Bytes'].map(
    name => [toGoogleName(`${name}Value`), parseWrapper] as const,
  ),
  [toGoogleName('Timestamp'), json => (typeof json === 'string' ? parseTimestamp(json) : undefined)],
  [toGoogleName('Duration'), json => (typeof json === 'string' ? parseDuration(json) : undefined)],
  [toGoogleName('FieldMask'), json => (typeof json === 'string' ? parseFieldMask(json) : undefined)],
  [toGoogleName('Struct'), json => (json instanceof Map ? toFields(['fields', json]) : undefined)],
  [toGoogleName('ListValue'), json => (Array.isArray(json) ? toFields(['values', json as readonly ExactJson[]]) : undefined)],
  [toGoogleName('Value'), parseValue],
  [toGoogleName('Any'), parseAny],
  ['confluent.type.Decimal', parseDecimal],
])

function parseTimestamp(text: string): Fields {
  const nanos = parseAvroTimestamp(text, 1_000_000_000, { isLocal: false })
  // The fraction of a second must not be negative, even for a time before 1970.
  const fraction = ((nanos % 1_000_000_000n) + 1_000_000_000n) % 1_000_000_000n
  return toFields(['seconds', Number((nanos - fraction) / 1_000_000_000n)], ['nanos', Number(fraction)])
}

function parseDuration(text: string): Fields {
  // Captures the sign, the whole seconds and up to nine decimals.
  const match = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text)
  const [, sign = '', seconds = '', fraction = ''] = match ?? []
  if (match === null || Number(seconds) > durationSecondsMax)
    throw new Error(`${JSON.stringify(text)} is not a duration such as "1.5s"`)
  const applySign = (magnitude: number) => (sign === '-' && magnitude > 0 ? -magnitude : magnitude)
  return toFields(['seconds', applySign(Number(seconds))], ['nanos', applySign(Number(fraction.padEnd(9, '0')))])
}

/** Converts `userId,name` into the paths `user_id` and `name`. */
const parseFieldMask = (text: string): Fields =>
  toFields([
    'paths',
    text === '' ? [] : text.split(',').map(path => path.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`)),
  ])

function parseValue(json: ExactJson): Fields {
  if (json === null) return toFields(['null_value', 0])
  if (typeof json === 'string') return toFields(['string_value', json])
  if (typeof json === 'boolean') return toFields(['bool_value', json])
  if (typeof json === 'number' || json instanceof LongNumber) return toFields(['number_value', json])
  return toFields([json instanceof Map ? 'struct_value' : 'list_value', json])
}

/** In JSON, an `Any` is an object with `@type` and the fields of the packed message. The result has that message's bytes in hex. */
function parseAny(json: ExactJson, { types }: MessageType, encodeMessage: EncodeMessage): Fields | undefined {
  const url = json instanceof Map ? (json as Fields).get('@type') : undefined
  if (url === undefined) return undefined
  const type = typeof url === 'string' ? types.message(url.split('/').at(-1) ?? '') : undefined
  if (type === undefined) throw new Error(`no file defines its type ${abbreviateJson(url)}`)
  const otherFields = new Map([...(json as Fields)].filter(([name]) => name !== '@type'))
  // A packed message that has a special JSON form itself is given in the member `value`.
  const packedJson = hasSpecialJsonForm(type) && otherFields.has('value') ? (otherFields.get('value') as ExactJson) : otherFields
  return toFields(['type_url', url], ['value', `0x${Buffer.from(encodeMessage(type, packedJson)).toString('hex')}`])
}

/** Accepts `12.5` or `{ "value": 12.5, "scale": 2 }`, and replaces the number with the bytes of its unscaled integer in hex. */
function parseDecimal(json: ExactJson): Fields | undefined {
  const givenFields = json instanceof Map ? (json as Fields) : toFields(['value', json])
  const digits = parseDecimalDigits(givenFields.get('value') ?? null)
  if (digits === undefined) return undefined
  const scale = givenFields.get('scale') ?? Math.max(0, digits.scale)
  if (typeof scale !== 'number' || !(scale >= 0 && scale <= 1_000)) throw new Error('its scale must be a number from 0 to 1000')
  const bytes = encodeDecimal(rescale(digits, scale, Number.POSITIVE_INFINITY))
  return new Map([...givenFields, ['value', `0x${bytes.toString('hex')}`], ...(scale === 0 ? [] : [['scale', scale] as const])])
}
