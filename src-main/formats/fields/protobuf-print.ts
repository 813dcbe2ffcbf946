// A fast path that prints a Protobuf message as compact JSON, writing UTF-8 straight into the output. It expects the fields
// in ascending order of their numbers, which is how serializers write them. A message in another order, or with unusual fields, goes to the
// full decoder (`ProtobufReader.message`), which gives the same text more slowly.
// Example: for `message Order { int32 id = 1; string note = 2; }`, the bytes 08 2a are printed as {"id":42,"note":""}.
import type { FieldType, MessageType } from '../decoders/protobuf/parsing/proto-types.ts'
import { ProtobufReader } from '../decoders/protobuf/protobuf-reader.ts'
import { enumText, readScalarJson } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { closeBrace, closeBracket, comma, openBrace, openBracket } from '../json/json-bytes.ts'
import { readDouble, walkDepthMax } from './field-scan.ts'
import type { JsonOutput } from './json-output.ts'

interface PrintedField {
  readonly field: FieldType
  /** The tag that precedes the field in the bytes. Infinity, which matches no tag, if only the full decoder can read the field. */
  readonly tag: number
  /** The JSON before the value, such as `"id":`. */
  readonly prefixJson: Uint8Array
  /** The JSON for when the field is absent, such as `"id":0`. Undefined if an absent field is left out. */
  readonly absentJson: Uint8Array | undefined
  /** For an enum field, caches the JSON of each number that has occurred. */
  readonly enumTexts: (Uint8Array | undefined)[]
}

/** The JSON of enum numbers below this is cached. */
const cachedEnumsMax = 128
/** A tag is the field number times this factor, plus the wire type. */
const fieldNumberFactor = 8
/** What `readTag` returns at the end of the message. */
const endOfMessage = -1
/** The wire type of proto2's deprecated groups. */
const groupWireType = 3
const fieldNumberMax = 2 ** 29 - 1
/** Caches the results of `prepareFields`. */
const fieldsByType = new WeakMap<MessageType, readonly PrintedField[] | null>()

/**
 * Returns a function that prints the message at position `from` to `output`, and throws for a damaged value. It always returns true,
 * which means "printed", because it falls back to the full decoder by itself.
 */
export function compileProtobufPrinter(type: MessageType): (output: JsonOutput, bytes: Uint8Array, from: number) => boolean {
  return (output, bytes, from) => {
    const reader = new ProtobufReader(bytes)
    reader.at = from
    const depth = 0
    printMessage(output, reader, type, bytes.length, depth)
    return true
  }
}

/** Returns null if only the full decoder can print the type. Well-known types such as `Timestamp` have a special JSON form. */
function prepareFields(type: MessageType): readonly PrintedField[] | null {
  const hasDuplicateNumbers = new Set(type.fields.map(({ number }) => number)).size < type.fields.length
  if (isWellKnown(type) || hasDuplicateNumbers) return null
  return type.byNumber.map(field => {
    const hasUndefinedType = typeof field.type === 'object' && field.type.kind === 'missing'
    const hasValidNumber = field.number >= 1 && field.number <= fieldNumberMax
    const isMap = field.keyType !== undefined
    const isSupported = hasValidNumber && !hasUndefinedType && !isMap && field.wireType !== groupWireType
    const { key: quotedName, implied: defaultJson } = field
    return {
      field,
      tag: isSupported ? field.number * fieldNumberFactor + field.wireType : Number.POSITIVE_INFINITY,
      prefixJson: Buffer.from(`${quotedName}:`),
      absentJson: defaultJson === undefined ? undefined : Buffer.from(`${quotedName}:${defaultJson}`),
      enumTexts: [],
    }
  })
}

function printMessage(output: JsonOutput, reader: ProtobufReader, type: MessageType, to: number, depth: number): void {
  let fields = fieldsByType.get(type)
  if (fields === undefined) {
    fields = prepareFields(type)
    fieldsByType.set(type, fields)
  }
  const messageStart = reader.at
  const outputStart = output.length
  const isPrinted = fields !== null && depth < walkDepthMax && printInOrder(output, reader, fields, to, depth)
  if (isPrinted) return
  // Discards the partial output, and lets the full decoder read the message again.
  reader.at = messageStart
  output.length = outputStart
  output.addJson(reader.message(type, to, depth))
}

/** Returns false if the message has a field that is unknown, packed or out of order, or two fields of one oneof. */
function printInOrder(
  output: JsonOutput,
  reader: ProtobufReader,
  fields: readonly PrintedField[],
  to: number,
  depth: number,
): boolean {
  output.addByte(openBrace)
  const start = output.length
  let seenOneofs: string[] | undefined
  let tag = readTag(reader, to)
  for (let index = 0; index < fields.length; index += 1) {
    const printedField = fields[index] as PrintedField
    const isPresent = tag === printedField.tag
    const json = isPresent ? printedField.prefixJson : printedField.absentJson
    if (json === undefined) continue
    const isFirstMember = output.length === start
    if (!isFirstMember) output.addByte(comma)
    output.addBytes(json)
    if (!isPresent) continue
    const { oneof, isRepeated } = printedField.field
    if (oneof !== undefined) {
      seenOneofs ??= []
      if (seenOneofs.includes(oneof)) return false
      seenOneofs.push(oneof)
    }
    if (isRepeated) tag = printRepeated(output, reader, printedField, to, depth)
    else {
      printValue(output, reader, printedField, depth)
      tag = readTag(reader, to)
    }
  }
  output.addByte(closeBrace)
  // A tag that is left over belongs to a field that is unknown, packed or out of order.
  return tag === endOfMessage && reader.at === to
}

/** Prints the consecutive values of a repeated field as an array, and returns the tag after them. */
function printRepeated(
  output: JsonOutput,
  reader: ProtobufReader,
  field: PrintedField,
  to: number,
  depth: number,
): number | bigint {
  output.addByte(openBracket)
  for (;;) {
    printValue(output, reader, field, depth)
    const nextTag = readTag(reader, to)
    const hasMoreValues = nextTag === field.tag
    output.addByte(hasMoreValues ? comma : closeBracket)
    if (!hasMoreValues) return nextTag
  }
}

const readTag = (reader: ProtobufReader, to: number): number | bigint => (reader.at < to ? reader.unsigned() : endOfMessage)

function printValue(
  output: JsonOutput,
  reader: ProtobufReader,
  { field: { type }, enumTexts }: PrintedField,
  depth: number,
): void {
  if (type === 'string') printString(output, reader)
  else if (type === 'double') printDouble(output, reader)
  else if (typeof type === 'string') printScalar(output, reader, type)
  else if (type.kind === 'message') printMessage(output, reader, type, readLengthPrefix(reader), depth + 1)
  else if (type.kind === 'enum') printEnum(output, reader.unsigned(), type, enumTexts)
}

/** Moves the reader to the content of a length-delimited value, and returns the position after that content. */
const readLengthPrefix = (reader: ProtobufReader): number => reader.end()

function printDouble(output: JsonOutput, reader: ProtobufReader): void {
  // `take` moves the reader past these bytes, and returns the position of the first.
  const start = reader.take(Float64Array.BYTES_PER_ELEMENT)
  output.addNumber(readDouble(reader.bytes, start))
}

function printString(output: JsonOutput, reader: ProtobufReader): void {
  const to = readLengthPrefix(reader)
  output.addString(reader.bytes, reader.at, to)
  reader.at = to
}

type EnumType = Extract<FieldType['type'], { readonly kind: 'enum' }>

function printEnum(output: JsonOutput, varint: number | bigint, type: EnumType, cache: PrintedField['enumTexts']): void {
  if (typeof varint === 'number' && varint < cachedEnumsMax) {
    cache[varint] ??= Buffer.from(enumText(type, varint))
    output.addBytes(cache[varint])
    return
  }
  // An enum is an int32, and a negative one is written as a 64-bit varint.
  output.addJson(enumText(type, Number(BigInt.asIntN(32, BigInt(varint)))))
}

/** Prints a non-negative int32, int64, uint32 or uint64 itself. All other scalars are left to the full decoder. */
function printScalar(output: JsonOutput, reader: ProtobufReader, type: Extract<FieldType['type'], string>): void {
  const start = reader.at
  const is64Bit = type === 'int64' || type === 'uint64'
  if (is64Bit || type === 'int32' || type === 'uint32') {
    // `unsigned` returns a bigint for a varint that is too large for a number, as that of a negative integer is.
    const value = reader.unsigned()
    if (typeof value === 'number' && (is64Bit || value < 2 ** 31)) return output.addNumber(value)
    reader.at = start
  }
  output.addJson(readScalarJson(type, reader))
}
