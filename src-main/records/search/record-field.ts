import { createHash } from 'node:crypto'
import { badInput } from '../../base/failures.ts'
import { parsePath, type PathStep } from '../../contract/text/field-path.ts'
import { isJson, minifyJson } from '../../contract/text/json-scanner.ts'
import type { FieldValue, ValueType } from '../../contract/views/stats.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { createFieldPicker } from '../../formats/json/json-bytes.ts'
import { buildPathTree, findExactValues } from '../../formats/json/json-path.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import { decimalOf, decimalOrder, formatDecimal } from './exact-compare.ts'
import { keyAndValue, type PayloadPart } from '../reading/missing-schemas.ts'

/**
 * A value in canonical form, so that equal values are equal with `===`: a number if a double holds all its digits, otherwise JSON
 * text. `1.50` and `1.5` are the same value, and `"1.5"` is another.
 */
export type CanonicalValue = number | string

/** Returns the values of one field in a record, or none if the field is missing. Throws DecodeError. */
export type FieldReader = (partition: number, record: LogRecord) => readonly CanonicalValue[]

const none: readonly CanonicalValue[] = []
/** Kafka writes -1 for a missing number. */
const ifKnown = (number = -1) => (number < 0 ? none : [number])

const metadataReaders = new Map<PathStep, FieldReader>([
  ['partition', partition => [partition]],
  ['offset', (_, { offset }) => [offset]],
  ['timestamp', (_, { timestampMs }) => ifKnown(timestampMs)],
  ['size', (_, record) => [sizeOf(record)]],
  ['leaderEpoch', (_, { batch }) => ifKnown(batch?.leaderEpoch)],
  ['producerId', (_, { batch }) => ifKnown(batch?.producerId)],
  ['compression', (_, { batch }) => (batch === undefined ? none : [fromString(batch.compression)])],
])

/** Throws BAD_INPUT unless the field is one that `records.stats` describes. */
export function createFieldReader(field: string, decoding: Decoding): FieldReader {
  const [root = '', ...steps] = parsePath(field)
  if (root === 'key' || root === 'value')
    return steps.length === 0 ? createPartReader(root, decoding) : createPathReader(root, steps, decoding)
  if (root === 'headers' && steps.every(step => typeof step === 'string')) return createHeaderReader(steps.join('.'), decoding)
  const reader = steps.length === 0 ? metadataReaders.get(root) : undefined
  if (reader !== undefined) return reader
  const others = [...metadataReaders.keys()].join(', ')
  throw badInput(`unknown field ${field}: use value.PATH, key.PATH, headers.NAME, value, key, headers, ${others}`)
}

/** Returns the part that a field is decoded from, if any. */
export const listFieldParts = (field: string): readonly PayloadPart[] => keyAndValue.filter(part => part === parsePath(field)[0])

const createPartReader =
  (part: 'key' | 'value', decoding: Decoding): FieldReader =>
  (_, record) =>
    record[part] === null ? none : [fromString(decoding.compact(part, record[part], record))]

/** Without a name, the values are the names of the headers. */
function createHeaderReader(name: string, decoding: Decoding): FieldReader {
  if (name === '') return (_, { headers }) => headers.map(header => fromString(header.name))
  return (_, record) =>
    record.headers
      .filter(header => header.name === name)
      .map(({ value }) => (value === null ? 'null' : fromString(decoding.compact('header', value, record))))
}

function createPathReader(part: 'key' | 'value', steps: readonly PathStep[], decoding: Decoding): FieldReader {
  const [first, ...rest] = steps
  const pick = typeof first === 'string' ? createFieldPicker([first]) : undefined
  const wholePath = buildPathTree([steps])
  const restOfPath = buildPathTree([rest])
  return (_, record) => {
    const bytes = record[part]
    if (bytes === null) return none
    const picked = pick === undefined || decoding.isBinary(part, bytes, record) ? undefined : pick(bytes)
    if (picked !== undefined) {
      const [member] = picked
      if (member === undefined) return none
      if (rest.length === 0) return [typeof member === 'number' ? member : fromJson(member)]
      return typeof member === 'number' ? none : (findExactValues(member, restOfPath, 1)[0] ?? []).map(fromJson)
    }
    const text = decoding.compact(part, bytes, record).replace(/^\uFEFF/, '')
    if (!isJson(text)) throw new DecodeError(`the ${part} is not JSON`)
    return (findExactValues(text, wholePath, 1)[0] ?? []).map(fromJson)
  }
}

const charsMax = 200

/** Bounds the memory for a value. The hash keeps long values apart that differ only at the end. */
function shorten(text: string): string {
  if (text.length <= charsMax) return text
  const start = text.slice(0, charsMax).replace(/[\uD800-\uDBFF]$/, '')
  return `${start}… #${createHash('sha256').update(text).digest('hex').slice(0, 16)}`
}

const fromString = (text: string): string => JSON.stringify(shorten(text))

function fromJson(token: string): CanonicalValue {
  switch (typeOf(token)) {
    case 'string':
      return token.length <= charsMax && !token.includes('\\') ? token : fromString(JSON.parse(token) as string)
    case 'number':
      return parseNumber(token)
    default:
      return shorten(minifyJson(token))
  }
}

/** Takes a number in JSON's notation. */
export function parseNumber(token: string): CanonicalValue {
  const number = Number(token)
  if (String(number) === token) return number
  const decimal = token.length <= charsMax ? decimalOf(token) : undefined
  if (decimal === undefined) return shorten(token)
  if (decimalOrder(String(number), token) === 0) return number
  const digits = formatDecimal(decimal)
  return digits.length <= charsMax ? digits : token
}

export function typeOf(value: CanonicalValue): ValueType {
  if (typeof value === 'number') return 'number'
  switch (value[0]) {
    case '"':
      return 'string'
    case '{':
      return 'object'
    case '[':
      return 'array'
    case 'n':
      return 'null'
    case 't':
    case 'f':
      return 'boolean'
    default:
      return 'number'
  }
}

export function toFieldValue(value: CanonicalValue): FieldValue {
  const type = typeOf(value)
  return { type, value: type === 'string' ? (JSON.parse(value as string) as string) : String(value) }
}

/** The inverse of `toFieldValue`. */
export const fromFieldValue = ({ type, value }: FieldValue): CanonicalValue =>
  type === 'string' ? JSON.stringify(value) : type === 'number' && !value.includes('…') ? parseNumber(value) : value
