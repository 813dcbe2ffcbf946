import { rescale, encodeDecimal, parseDecimalDigits } from '../avro/avro-decimal.ts'
import { LongNumber, abbreviateJson, type ExactJson } from '../../json/exact-json.ts'
import { parseAvroTimestamp } from '../avro/avro-times.ts'
import { durationSecondsMax, hasSpecialJsonForm } from './well-known-types.ts'
import type { MessageType } from './proto-types.ts'

type Fields = ReadonlyMap<string, ExactJson>
/** Encodes another message. */
type WriteInner = (type: MessageType, json: ExactJson) => Uint8Array
/** Undefined when the value already has the ordinary form. */
type Parse = (json: ExactJson, type: MessageType, write: WriteInner) => Fields | undefined

/** Converts the special JSON form of a well-known type to its message's fields. Error messages are phrased to follow the field's name. */
export const expandWellKnown = (type: MessageType, json: ExactJson, write: WriteInner): ExactJson =>
  parsers.get(type.fullName)?.(json, type, write) ?? json

const google = (name: string) => `google.protobuf.${name}`
const fields = (...entries: readonly (readonly [string, ExactJson])[]): Fields => new Map(entries)
const wrapper: Parse = json => (json instanceof Map ? undefined : fields(['value', json]))

const parsers: ReadonlyMap<string, Parse> = new Map<string, Parse>([
  ...['Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32', 'Bool', 'String', 'Bytes'].map(
    name => [google(`${name}Value`), wrapper] as const,
  ),
  [google('Timestamp'), json => (typeof json === 'string' ? timestamp(json) : undefined)],
  [google('Duration'), json => (typeof json === 'string' ? duration(json) : undefined)],
  [google('FieldMask'), json => (typeof json === 'string' ? fieldMask(json) : undefined)],
  [google('Struct'), json => (json instanceof Map ? fields(['fields', json]) : undefined)],
  [google('ListValue'), json => (Array.isArray(json) ? fields(['values', json as readonly ExactJson[]]) : undefined)],
  [google('Value'), value],
  [google('Any'), any],
  ['confluent.type.Decimal', decimal],
])

function timestamp(text: string): Fields {
  const nanos = parseAvroTimestamp(text, 1_000_000_000, { isLocal: false })
  const fraction = ((nanos % 1_000_000_000n) + 1_000_000_000n) % 1_000_000_000n
  return fields(['seconds', Number((nanos - fraction) / 1_000_000_000n)], ['nanos', Number(fraction)])
}

function duration(text: string): Fields {
  const match = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text)
  const [, sign = '', seconds = '', fraction = ''] = match ?? []
  if (match === null || Number(seconds) > durationSecondsMax)
    throw new Error(`${JSON.stringify(text)} is not a duration such as "1.5s"`)
  const of = (size: number) => (sign === '-' && size > 0 ? -size : size)
  return fields(['seconds', of(Number(seconds))], ['nanos', of(Number(fraction.padEnd(9, '0')))])
}

const fieldMask = (text: string): Fields =>
  fields(['paths', text === '' ? [] : text.split(',').map(path => path.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`))])

function value(json: ExactJson): Fields {
  if (json === null) return fields(['null_value', 0])
  if (typeof json === 'string') return fields(['string_value', json])
  if (typeof json === 'boolean') return fields(['bool_value', json])
  if (typeof json === 'number' || json instanceof LongNumber) return fields(['number_value', json])
  return fields([json instanceof Map ? 'struct_value' : 'list_value', json])
}

function any(json: ExactJson, { types }: MessageType, write: WriteInner): Fields | undefined {
  const url = json instanceof Map ? (json as Fields).get('@type') : undefined
  if (url === undefined) return undefined
  const type = typeof url === 'string' ? types.message(url.split('/').at(-1) ?? '') : undefined
  if (type === undefined) throw new Error(`no file defines its type ${abbreviateJson(url)}`)
  const others = new Map([...(json as Fields)].filter(([name]) => name !== '@type'))
  const inner = hasSpecialJsonForm(type) && others.has('value') ? (others.get('value') as ExactJson) : others
  return fields(['type_url', url], ['value', `0x${Buffer.from(write(type, inner)).toString('hex')}`])
}

/** Reads a decimal number, which replaces the bytes in the message's JSON. */
function decimal(json: ExactJson): Fields | undefined {
  const ordinary = json instanceof Map ? (json as Fields) : fields(['value', json])
  const written = parseDecimalDigits(ordinary.get('value') ?? null)
  if (written === undefined) return undefined
  const scale = ordinary.get('scale') ?? Math.max(0, written.scale)
  if (typeof scale !== 'number' || !(scale >= 0 && scale <= 1_000)) throw new Error('its scale must be a number from 0 to 1000')
  const bytes = encodeDecimal(rescale(written, scale, Number.POSITIVE_INFINITY))
  return new Map([...ordinary, ['value', `0x${bytes.toString('hex')}`], ...(scale === 0 ? [] : [['scale', scale] as const])])
}
