// A fast path that prints a Protobuf message as compact JSON, writing UTF-8 straight into the output. It goes through the
// schema's fields by ascending number, the order in which serializers write them. Any other message goes to the plain decoder
// (`ProtobufReader.message`), which gives the same text more slowly.
// Example: for `message Order { int32 id = 1; string note = 2; }`, the bytes 08 2a are printed as {"id":42,"note":""}.
import type { FieldType, MessageType } from '../decoders/protobuf/proto-types.ts'
import { ProtobufReader } from '../decoders/protobuf/protobuf-reader.ts'
import { enumText, readScalarJson } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { closeBrace, closeBracket, comma, openBrace, openBracket } from '../json/json-bytes.ts'
import { readDouble, walkDepthMax } from './field-scan.ts'
import type { JsonOutput } from './json-output.ts'

interface PrintedField {
  readonly field: FieldType
  /** The tag that precedes the field in the bytes. Infinity, which matches no tag, if only the plain decoder can read the field. */
  readonly tag: number
  /** The JSON before the value, such as `"id":`. */
  readonly name: Uint8Array
  /** The JSON for when the field is absent, such as `"id":0`. Undefined if an absent field is left out. */
  readonly implied: Uint8Array | undefined
  /** The JSON of the enum numbers that have occurred. */
  readonly enumTexts: (Uint8Array | undefined)[]
}

/** The JSON of enum numbers below this is cached. */
const cachedEnumsMax = 128
/** A tag has the field number above three bits for the wire type. */
const wireTypeCount = 8
const noTag = -1
const groupWireType = 3
const fieldNumberMax = 2 ** 29 - 1
/** Null for a type that only the plain decoder can print. */
const fieldsByType = new WeakMap<MessageType, readonly PrintedField[] | null>()

/** Prints messages whose fields are known, unpacked and in order, and leaves the others to the plain decoder. Throws for a damaged value. */
export function compileProtobufPrinter(type: MessageType): (output: JsonOutput, bytes: Uint8Array, from: number) => boolean {
  return (output, bytes, from) => {
    const reader = new ProtobufReader(bytes)
    reader.at = from
    printMessage(output, reader, type, bytes.length, 0)
    return true
  }
}

function listFields(type: MessageType): readonly PrintedField[] | null {
  const hasDuplicateNumbers = new Set(type.fields.map(({ number }) => number)).size < type.fields.length
  if (isWellKnown(type) || hasDuplicateNumbers) return null
  return type.byNumber.map(field => {
    const hasUndefinedType = typeof field.type === 'object' && field.type.kind === 'missing'
    const hasValidNumber = field.number >= 1 && field.number <= fieldNumberMax
    const isMap = field.keyType !== undefined
    const isSupported = hasValidNumber && !hasUndefinedType && !isMap && field.wireType !== groupWireType
    return {
      field,
      tag: isSupported ? field.number * wireTypeCount + field.wireType : Number.POSITIVE_INFINITY,
      name: Buffer.from(`${field.key}:`),
      implied: field.implied === undefined ? undefined : Buffer.from(`${field.key}:${field.implied}`),
      enumTexts: [],
    }
  })
}

function printMessage(output: JsonOutput, reader: ProtobufReader, type: MessageType, to: number, depth: number): void {
  let fields = fieldsByType.get(type)
  if (fields === undefined) {
    fields = listFields(type)
    fieldsByType.set(type, fields)
  }
  const messageStart = reader.at
  const outputStart = output.length
  const isPrinted = fields !== null && depth < walkDepthMax && printInOrder(output, reader, fields, to, depth)
  if (isPrinted) return
  // Discards the partial output, and lets the plain decoder read the message again.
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
    const text = isPresent ? printedField.name : printedField.implied
    if (text === undefined) continue
    if (output.length > start) output.addByte(comma)
    output.addBytes(text)
    if (!isPresent) continue
    const { oneof, isRepeated } = printedField.field
    if (oneof !== undefined) {
      seenOneofs ??= []
      if (seenOneofs.includes(oneof)) return false
      seenOneofs.push(oneof)
    }
    // In a repeated field, a bracket comes before the first value, and a comma before each further one.
    let separator = openBracket
    do {
      if (isRepeated) output.addByte(separator)
      separator = comma
      printValue(output, reader, printedField, depth)
      tag = readTag(reader, to)
    } while (printedField.field.isRepeated && tag === printedField.tag)
    if (isRepeated) output.addByte(closeBracket)
  }
  output.addByte(closeBrace)
  return tag === noTag && reader.at === to
}

const readTag = (reader: ProtobufReader, to: number): number | bigint => (reader.at < to ? reader.unsigned() : noTag)

function printValue(
  output: JsonOutput,
  reader: ProtobufReader,
  { field: { type }, enumTexts }: PrintedField,
  depth: number,
): void {
  if (type === 'string') {
    // `end` reads the length prefix, and returns the position after the value.
    const to = reader.end()
    output.addString(reader.bytes, reader.at, to)
    reader.at = to
  } else if (type === 'double') output.addNumber(readDouble(reader.bytes, reader.take(8)))
  else if (typeof type === 'string') printScalar(output, reader, type)
  else if (type.kind === 'message') printMessage(output, reader, type, reader.end(), depth + 1)
  else if (type.kind === 'enum') {
    const number = reader.unsigned()
    if (typeof number === 'number' && number < cachedEnumsMax) {
      enumTexts[number] ??= Buffer.from(enumText(type, number))
      output.addBytes(enumTexts[number])
    } else output.addJson(enumText(type, Number(BigInt.asIntN(32, BigInt(number)))))
  }
}

/** Prints integers that are not negative directly. All other scalars are read again by the plain decoder. */
function printScalar(output: JsonOutput, reader: ProtobufReader, type: Extract<FieldType['type'], string>): void {
  const { at } = reader
  const isLong = type === 'int64' || type === 'uint64'
  const value = isLong || type === 'int32' || type === 'uint32' ? reader.unsigned() : undefined
  if (typeof value === 'number' && (isLong || value < 2 ** 31)) return output.addNumber(value)
  reader.at = at
  output.addJson(readScalarJson(type, reader))
}
