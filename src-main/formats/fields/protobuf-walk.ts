// Searches Protobuf bytes without decoding them, for the values at a query's field paths and for its search words (needles).
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, it reads field 1 and skips field 2.
// The walk reports only those needles that the decoded JSON may contain although the bytes don't, as in field names or numbers.
// It gives up on a damaged or unusual message, and on one whose JSON might be too long. The caller then uses the plain decoder,
// which builds the whole JSON text.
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
  giveUpPosition,
  walkDepthMax,
} from './field-scan.ts'
import type { Needles } from './needles.ts'
import {
  type FieldPlan,
  type MessagePlan,
  cannotSkip,
  ProtobufCompiler,
  skipsFixed32,
  skipsFixed64,
  skipsUnescapedString,
  skipsVarint,
} from './protobuf-plan.ts'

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
  plan.ensureCompiled()
  if (depth > walkDepthMax || !plan.isSupported) return false
  const { fieldsBySmallNumber } = plan
  let seenFieldBits = 0
  let highestNumber = 0
  // An upper bound for the JSON that doesn't come from the bytes, such as names and default values.
  let charsMax = plan.charsMax
  // The range of the fields that the plain decoder must read.
  let decodedFrom = to
  let decodedTo = to
  for (let at = from; at < to; ) {
    at = skipFields(scan, plan, at, to, depth)
    if (at === to) break
    const tag = scan.readShortVarint(at)
    if (tag < tagMin || tag === giveUpPosition) return false
    const number = tag >> wireTypeBits
    const wireType = tag & wireTypeMask
    const valueAt = scan.at
    const end = skipValue(scan, wireType, valueAt)
    if (end > to) return false
    const field = number < fieldsBySmallNumber.length ? fieldsBySmallNumber[number] : plan.fieldsByLargeNumber.get(number)
    if (field !== undefined && acceptsWireType(field, wireType)) {
      // A field that occurs twice is merged or replaced, which only the plain decoder does.
      const mayBeDuplicate = (seenFieldBits & field.seenBit) !== 0 || (field.requiresAscendingNumbers && number <= highestNumber)
      if (mayBeDuplicate) return false
      if (!field.isSkipped && !walkField(scan, field, wireType, valueAt, end, depth)) return false
      seenFieldBits |= field.seenBit
      if (number > highestNumber) highestNumber = number
      if (field.needsPlainDecoder) {
        decodedFrom = Math.min(decodedFrom, at)
        decodedTo = end
      }
    } else {
      // A field with the wrong wire type is shown like an unknown one, except in a map entry or if its type is not defined.
      if (field !== undefined && (plan.isMapEntry || field.hasUndefinedType)) return false
      scan.foundNeedles |= plan.unknownFieldNeedles
    }
    charsMax += (field?.charsMax ?? memberChars) + depth * indentChars
    at = end
  }
  if (charsMax > scan.charsLeft) return false
  scan.charsLeft -= charsMax
  if (plan.isAny && !walkAny(scan, plan, from, to, depth)) return false
  if (plan.decodedPath !== undefined) scan.emit(plan.decodedPath, decodeMessage(scan, plan, decodedFrom, decodedTo))
  scan.foundNeedles |= plan.certainNeedles
  if (plan.defaults.length > 0) reportAbsentFields(scan, plan, seenFieldBits)
  if (plan.wholePath !== undefined || plan.possibleNeedles !== 0) visitWholeMessage(scan, plan, from, to)
  return true
}

const acceptsWireType = (field: FieldPlan, wireType: number): boolean =>
  wireType === field.wireType || (wireType === lengthDelimitedWire && field.isPackable)

/** Skips the fields that no path or needle concerns, which most are. Stops before the first other one, and before anything unusual. */
function skipFields(
  scan: FieldScan,
  { skipModesByTag, skippedFieldCharsMax }: MessagePlan,
  from: number,
  to: number,
  depth: number,
): number {
  const { bytes } = scan
  let at = from
  let count = 0
  for (; at + 1 < to; count += 1) {
    const mode = skipModesByTag[bytes[at] as number] as number
    if (mode === cannotSkip) break
    // Only tags of one byte have a skip mode.
    const valueAt = at + 1
    let end: number
    if (mode === skipsVarint) end = afterVarint(bytes, valueAt, to)
    else if (mode === skipsFixed64) end = valueAt + 8
    else if (mode === skipsFixed32) end = valueAt + 4
    else {
      const length = bytes[valueAt] as number
      const isOneByteLength = length < 0x80
      if (!isOneByteLength) break
      end = valueAt + 1 + length
    }
    if (end > to || (mode === skipsUnescapedString && hasControls(bytes, valueAt + 1, end))) break
    at = end
  }
  scan.charsLeft -= count * (skippedFieldCharsMax + depth * indentChars)
  return at
}

/** Returns true if all fields could be skipped. Leaves `scan.at` unchanged, so that the caller can fall back to `walkMessage`. */
function trySkipMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  if (!plan.isSkippable || depth > walkDepthMax || skipFields(scan, plan, from, to, depth) !== to) return false
  scan.foundNeedles |= plan.certainNeedles
  scan.charsLeft -= plan.charsMax
  return scan.charsLeft >= 0
}

/** The JSON shows an absent field with its default value. */
function reportAbsentFields(scan: FieldScan, { defaults }: MessagePlan, seenFieldBits: number): void {
  for (let index = 0; index < defaults.length; index += 1) {
    const { seenBit, text, path, certainNeedles } = defaults[index]!
    if ((seenFieldBits & seenBit) !== 0) continue
    scan.foundNeedles |= certainNeedles
    if (path !== undefined) scan.emit(path, text)
  }
}

/** Decodes the message for a path that needs all of it, and for the needles that the JSON of a well-known type may contain. */
function visitWholeMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number): void {
  if (plan.wholePath !== undefined) scan.emit(plan.wholePath, decodeMessage(scan, plan, from, to))
  const needles = plan.possibleNeedles & ~scan.foundNeedles
  if (needles !== 0) scan.search(decodeMessage(scan, plan, from, to), needles)
}

/** Returns the position after the value, or `giveUpPosition`, which is beyond the end of any message. */
function skipValue(scan: FieldScan, wireType: number, from: number): number {
  if (wireType === lengthDelimitedWire) {
    const length = scan.readShortVarint(from)
    return length === giveUpPosition ? giveUpPosition : scan.at + length
  }
  if (wireType === varintWire) return scan.skipVarint(from)
  if (wireType === fixed64Wire) return from + 8
  return wireType === fixed32Wire ? from + 4 : giveUpPosition
}

/** Must be called directly after `skipValue`, which leaves `scan.at` at the start of a length-delimited value's content. */
function walkField(scan: FieldScan, field: FieldPlan, wireType: number, from: number, to: number, depth: number): boolean {
  scan.foundNeedles |= field.certainNeedles
  const { message } = field
  if (message !== undefined)
    return trySkipMessage(scan, message, scan.at, to, depth + 1) || walkMessage(scan, message, scan.at, to, depth + 1)
  if (field.hasUndefinedType) return false
  if (wireType !== field.wireType) return walkPacked(scan, field, scan.at, to, depth)
  if (field.path !== undefined || field.possibleNeedles !== 0) visitScalar(scan, field, from, to)
  return true
}

function walkPacked(scan: FieldScan, field: FieldPlan, from: number, to: number, depth: number): boolean {
  const charsMax = field.charsMax + depth * indentChars
  for (let at = from; at < to; ) {
    const end = skipValue(scan, field.wireType, at)
    if (end > to || charsMax > scan.charsLeft) return false
    scan.charsLeft -= charsMax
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
    scan.foundNeedles |= symbol.certainNeedles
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
    if (tag === typeUrlTag) inner = plan.findPlanOfTypeUrl?.(scan.readString(scan.at, at))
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
