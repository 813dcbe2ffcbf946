// A search *walks* over the bytes of a Protobuf message without decoding it to JSON. This file handles a scalar or enum value that the
// query needs. The field's plan says what for:
// - `path` is set if a field path of the query selects the value, which is then stored in the `scan`.
// - `needlesToCheck` is a bit mask of the search words (*needles*) that the value's JSON may contain, like "42" in the number 1420.
import { ProtobufBytes } from '../decoders/protobuf/protobuf-bytes.ts'
import { enumText, readScalarJson } from '../decoders/protobuf/protobuf-scalars.ts'
import { toNumberToken } from '../decoders/value-text.ts'
import type { JsonToken } from '../json/json-path.ts'
import { type FieldScan, readDouble } from './field-scan.ts'
import type { FieldPlan } from './protobuf-plan.ts'

/** A varint of up to this many bytes always fits into an int32. */
const int32VarintBytesMax = 4
/** A varint of up to this many bytes always fits into a double. */
const doubleVarintBytesMax = 7

/** The value is in the bytes `from` to `to`, without its tag. For a string, that range includes the length prefix. */
export function visitProtobufScalar(scan: FieldScan, field: FieldPlan, from: number, to: number): void {
  // For an enum, `symbols` has the precomputed JSON and needles of each number that takes one byte.
  const isOneByteEnum = field.symbols.length > 0 && to - from === 1
  const symbol = isOneByteEnum ? field.symbols[scan.bytes[from] as number] : undefined
  if (field.path !== undefined) scan.addValue(field.path, symbol?.text ?? readScalar(scan, field, from, to))
  if (symbol !== undefined) {
    scan.foundNeedles |= symbol.needlesAlwaysShown
    return
  }
  const needles = field.needlesToCheck & ~scan.foundNeedles
  if (needles === 0) return
  // The bytes of a string differ from its JSON only where characters are escaped, as in `\n`.
  if (field.isString) scan.searchEscapes(scan.skipVarint(from), to, needles)
  else scan.searchText(readScalar(scan, field, from, to), needles)
}

/** Returns a scalar as JSON text or as a number. Reads the most common types itself, and leaves the others to `readScalarJson`. */
function readScalar(scan: FieldScan, { field, isString, isPlainInteger }: FieldPlan, from: number, to: number): JsonToken {
  const { type } = field
  // A string's content starts after its length, which is a varint.
  if (isString) return scan.readString(scan.skipVarint(from), to)
  if (type === 'double') return toNumberToken(readDouble(scan.bytes, from))
  const exactBytesMax = type === 'int64' || type === 'uint64' ? doubleVarintBytesMax : int32VarintBytesMax
  // A plain integer is a varint without zigzag encoding.
  if (isPlainInteger && to - from <= exactBytesMax) return scan.readVarint(from, to)
  // A built-in type is just its name, such as `sint32`. The others are objects, of which only enums are scalars.
  if (typeof type === 'string') return readScalarJson(type, new ProtobufBytes(scan.bytes.subarray(from, to)))
  return type.kind === 'enum' ? enumText(type, readEnumNumber(scan, from, to)) : 'null'
}

/** An enum is an int32. A negative one is written as a 64-bit varint, so a long varint is cut to its lowest 32 bits. */
function readEnumNumber(scan: FieldScan, from: number, to: number): number {
  if (to - from <= int32VarintBytesMax) return scan.readVarint(from, to)
  const varint = new ProtobufBytes(scan.bytes.subarray(from, to)).unsigned()
  return Number(BigInt.asIntN(32, BigInt(varint)))
}
