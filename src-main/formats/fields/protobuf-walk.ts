// Finds field values and search words in Protobuf bytes without decoding them, by following the plans of `protobuf-plan.ts`.
// - A path is a field that the query needs. A needle is a search word; sets of needles are bit masks.
// - The walk reports needles that the decoded JSON may contain although the bytes don't, as in field names or numbers.
// - A plan's `fixedNeedles` are in its JSON whatever the value is. Its `possibleNeedles` may be, so they have to be searched for.
// - A plan's `chars` is an upper bound for the JSON that doesn't come from the bytes, such as names and default values.
// - A field is quiet if no path or needle concerns it, so that it is only skipped.
// - For a damaged or unusual message, the walk gives up by returning false, or the position `unsure`, which is beyond every
//   value. The caller then uses the plain decoder, which builds the whole text. It also gives up if that text would exceed `scan.charsLeft`.
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, it reads field 1 and skips field 2.
import type { MessageType } from '../decoders/protobuf/proto-types.ts'
import { ProtobufBytes } from '../decoders/protobuf/protobuf-bytes.ts'
import { ProtobufReader } from '../decoders/protobuf/protobuf-reader.ts'
import { enumText, readScalarJson } from '../decoders/protobuf/protobuf-scalars.ts'
import { TextBudget } from '../decoders/avro/avro-cursor.ts'
import { toNumberToken } from '../decoders/value-text.ts'
import type { JsonToken, PathTree } from '../json/json-path.ts'
import {
  afterVarint,
  type FieldScan,
  type FieldWalk,
  hasControls,
  indentChars,
  memberChars,
  readDouble,
  unsure,
  walkDepthMax,
} from './field-scan.ts'
import type { Needles } from './needles.ts'
import { type FieldPlan, type MessagePlan, notQuiet, ProtobufCompiler, quietText, quietVarint } from './protobuf-plan.ts'

const varintWire = 0
const fixed64Wire = 1
const lengthDelimitedWire = 2
const fixed32Wire = 5
/** A tag has the field number above three bits for the wire type. Field numbers start at 1. */
const wireTypeBits = 3
const wireTypeMask = 0b111
const tagMin = 1 << wireTypeBits
/** The tags of the two fields of an `Any`. */
const typeUrlTag = (1 << wireTypeBits) | lengthDelimitedWire
const anyValueTag = (2 << wireTypeBits) | lengthDelimitedWire

/** Groups, missing types and messages that arrive in several parts are left to the plain decoder. */
export function compileProtobufWalk(type: MessageType, paths: PathTree, needles: Needles): FieldWalk {
  const root = new ProtobufCompiler(needles).compile(type, paths)
  return (scan, from) => walkMessage(scan, root, from, scan.to, 0)
}

/** Returns false if the message is damaged or unusual. */
function walkMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  // A plan is filled in on first use.
  plan.complete?.()
  if (depth > walkDepthMax || !plan.isSupported) return false
  // The fields with small numbers are in the array `dense`, and the others in the map `sparse`.
  const { dense } = plan
  let seenFieldBits = 0
  let highestNumber = 0
  let chars = plan.chars
  // The range of the fields that the plain decoder must read.
  let decodedFrom = to
  let decodedTo = to
  for (let at = from; at < to; ) {
    at = skipQuietFields(scan, plan, at, to, depth)
    if (at === to) break
    const tag = scan.readShortVarint(at)
    if (tag < tagMin || tag === unsure) return false
    const number = tag >> wireTypeBits
    const wireType = tag & wireTypeMask
    const valueAt = scan.at
    const end = skipValue(scan, wireType, valueAt)
    if (end > to) return false
    const field = number < dense.length ? dense[number] : plan.sparse.get(number)
    const matchesSchema =
      field !== undefined && (wireType === field.wireType || (wireType === lengthDelimitedWire && field.isPackable))
    if (matchesSchema) {
      // A field that occurs twice is merged or replaced, which only the plain decoder does.
      const mayBeDuplicate = (seenFieldBits & field.bit) !== 0 || (field.needsOrder && number <= highestNumber)
      if (mayBeDuplicate) return false
      if (!field.isSkipped && !walkField(scan, field, wireType, valueAt, end, depth)) return false
      seenFieldBits |= field.bit
      if (number > highestNumber) highestNumber = number
      if (field.isDecoded) {
        decodedFrom = Math.min(decodedFrom, at)
        decodedTo = end
      }
    } else {
      // A field with the wrong wire type is shown like an unknown one, except in a map entry or if its type is not defined.
      const isMapEntry = plan.type === undefined
      if (field !== undefined && (isMapEntry || field.isMissing)) return false
      scan.foundNeedles |= plan.unknownFieldNeedles
    }
    chars += (field?.chars ?? memberChars) + depth * indentChars
    at = end
  }
  if (chars > scan.charsLeft) return false
  scan.charsLeft -= chars
  const isAny = plan.findInner !== undefined
  if (isAny && !walkAny(scan, plan, from, to, depth)) return false
  if (plan.decodedPath !== undefined) scan.emit(plan.decodedPath, decodeMessage(scan, plan, decodedFrom, decodedTo))
  scan.foundNeedles |= plan.fixedNeedles
  if (plan.implied.length > 0 || plan.wholePath !== undefined || plan.possibleNeedles !== 0)
    finishMessage(scan, plan, seenFieldBits, from, to)
  return true
}

/** Skips the fields that need no other work, which most are. Stops before the first other one, and before anything unusual. */
function skipQuietFields(scan: FieldScan, { quiet, quietChars }: MessagePlan, from: number, to: number, depth: number): number {
  const { bytes } = scan
  let at = from
  let count = 0
  for (; at + 1 < to; count += 1) {
    const kind = quiet[bytes[at] as number] as number
    if (kind === notQuiet) break
    // The tag takes one byte. For fixed32 and fixed64, the kind equals the size of the value.
    let end = at + 1 + kind
    if (kind === quietVarint) end = afterVarint(bytes, at + 1, to)
    else if (kind <= quietText) {
      // The remaining kinds up to `quietText` start with their length. Only a length of one byte is handled here.
      const length = bytes[at + 1] as number
      end = length < 0x80 ? at + 2 + length : unsure
    }
    if (end > to || (kind === quietText && hasControls(bytes, at + 2, end))) break
    at = end
  }
  scan.charsLeft -= count * (quietChars + depth * indentChars)
  return at
}

/** Returns true if the message has only quiet fields. Leaves `scan.at` unchanged, so that the caller can fall back to `walkMessage`. */
function skipQuietMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  if (!plan.isQuiet || depth > walkDepthMax || skipQuietFields(scan, plan, from, to, depth) !== to) return false
  scan.foundNeedles |= plan.fixedNeedles
  scan.charsLeft -= plan.chars
  return scan.charsLeft >= 0
}

/** Reports the default values of absent fields, and decodes the whole message if a path or a needle requires that. */
function finishMessage(scan: FieldScan, plan: MessagePlan, seenFieldBits: number, from: number, to: number): void {
  // `implied` has the default values that the JSON shows for absent fields.
  for (let index = 0; index < plan.implied.length; index += 1) {
    const { bit, text, path, fixedNeedles } = plan.implied[index]!
    if ((seenFieldBits & bit) !== 0) continue
    scan.foundNeedles |= fixedNeedles
    if (path !== undefined) scan.emit(path, text)
  }
  if (plan.wholePath !== undefined) scan.emit(plan.wholePath, decodeMessage(scan, plan, from, to))
  const needles = plan.possibleNeedles & ~scan.foundNeedles
  if (needles !== 0) scan.search(decodeMessage(scan, plan, from, to), needles)
}

function skipValue(scan: FieldScan, wireType: number, from: number): number {
  if (wireType === lengthDelimitedWire) {
    const length = scan.readShortVarint(from)
    return length === unsure ? unsure : scan.at + length
  }
  if (wireType === varintWire) return scan.skipVarint(from)
  if (wireType === fixed64Wire) return from + 8
  return wireType === fixed32Wire ? from + 4 : unsure
}

/** Must be called directly after `skipValue`, which leaves `scan.at` at the start of a length-delimited value's content. */
function walkField(scan: FieldScan, field: FieldPlan, wireType: number, from: number, to: number, depth: number): boolean {
  scan.foundNeedles |= field.fixedNeedles
  const { message } = field
  if (message !== undefined)
    return skipQuietMessage(scan, message, scan.at, to, depth + 1) || walkMessage(scan, message, scan.at, to, depth + 1)
  if (field.isMissing) return false
  if (wireType !== field.wireType) return walkPacked(scan, field, scan.at, to, depth)
  if (field.path !== undefined || field.possibleNeedles !== 0) visitScalar(scan, field, from, to)
  return true
}

function walkPacked(scan: FieldScan, field: FieldPlan, from: number, to: number, depth: number): boolean {
  const chars = field.chars + depth * indentChars
  for (let at = from; at < to; ) {
    const end = skipValue(scan, field.wireType, at)
    if (end > to || chars > scan.charsLeft) return false
    scan.charsLeft -= chars
    if (field.path !== undefined || field.possibleNeedles !== 0) visitScalar(scan, field, at, end)
    at = end
  }
  return true
}

/** Reports a scalar to the scan if a path needs it, and checks its text for needles. */
function visitScalar(scan: FieldScan, field: FieldPlan, from: number, to: number): void {
  // The text and the needles of enum numbers that take one byte are precomputed.
  const symbol = field.symbols.length > 0 && to - from === 1 ? field.symbols[scan.bytes[from] as number] : undefined
  if (field.path !== undefined) scan.emit(field.path, symbol?.text ?? readToken(scan, field, from, to))
  if (symbol !== undefined) {
    scan.foundNeedles |= symbol.fixedNeedles
    return
  }
  const needles = field.possibleNeedles & ~scan.foundNeedles
  if (needles === 0) return
  if (field.isString) scan.searchEscapes(scan.skipVarint(from), to, needles)
  else scan.search(readToken(scan, field, from, to), needles)
}

/** Reads the most common scalars itself, and leaves the others to the plain decoder. */
function readToken(scan: FieldScan, { field, isString, isPlainInteger }: FieldPlan, from: number, to: number): JsonToken {
  const { type } = field
  if (isString) return scan.readString(scan.skipVarint(from), to)
  if (type === 'double') return toNumberToken(readDouble(scan.bytes, from))
  // Seven bytes of a varint always fit into a double, and four into an int32.
  const exactBytesMax = type === 'int64' || type === 'uint64' ? 7 : 4
  if (isPlainInteger && to - from <= exactBytesMax) return scan.readVarint(from, to)
  if (typeof type === 'object' && type.kind === 'enum' && to - from <= 4) return enumText(type, scan.readVarint(from, to))
  const reader = new ProtobufBytes(scan.bytes.subarray(from, to))
  if (typeof type === 'string') return readScalarJson(type, reader)
  return type.kind === 'enum' ? enumText(type, Number(BigInt.asIntN(32, BigInt(reader.unsigned())))) : 'null'
}

/** Walks the message inside an `Any`, whose own fields are known to be valid. Needles may be in it, even if no path leads there. */
function walkAny(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  let inner: MessagePlan | undefined
  let innerFrom = to
  let innerTo = to
  for (let at = from; at < to; ) {
    const tag = scan.readShortVarint(at)
    at = skipValue(scan, tag & wireTypeMask, scan.at)
    if (tag === typeUrlTag) inner = plan.findInner?.(scan.readString(scan.at, at))
    else if (tag === anyValueTag) {
      innerFrom = scan.at
      innerTo = at
    }
  }
  return inner === undefined || walkMessage(scan, inner, innerFrom, innerTo, depth + 1)
}

function decodeMessage(scan: FieldScan, { type }: MessagePlan, from: number, to: number): string {
  const budget = new TextBudget()
  budget.allow(scan.to - scan.from)
  return new ProtobufReader(scan.bytes.subarray(from, to), budget).message(type as MessageType, to - from, 0)
}
