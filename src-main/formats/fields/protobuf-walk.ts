// Searches a Protobuf message without decoding it. It follows the plan that was compiled from the schema and the query, and:
// 1. skips the fields that the query does not need,
// 2. adds the values at the query's field paths to the scan, including the defaults of absent fields,
// 3. notes the search words ("needles") that the JSON would contain although the bytes don't, as in a field name or a number.
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, it reads field 1 and skips field 2.
// The `scan` holds the record's bytes and collects the results. Sets of needles are bit masks. `scan.textCharsLeft` is the remaining
// budget for the length of the JSON, and `scan.varintEnd` is the position after the varint that was read last.
// The walk gives up on a damaged or unusual message, and on one whose JSON might be too long. The caller then uses the full decoder.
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
  hasControlCharacters,
  indentCharsMax,
  memberCharsMax,
  readDouble,
  giveUpPosition,
  walkDepthMax,
} from './field-scan.ts'
import type { Needles } from './needles.ts'
import { ProtobufCompiler } from './protobuf-compile.ts'
import {
  type FieldPlan,
  type MessagePlan,
  cannotSkip,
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

/** Groups, missing types and messages that arrive in several parts are left to the full decoder. */
export function compileProtobufWalk(type: MessageType, paths: PathTree, needles: Needles): FieldWalk {
  const root = new ProtobufCompiler(needles).compile(type, paths)
  return (scan, from) => walkMessage(scan, root, from, scan.to, 0)
}

/** Returns false if the message is damaged or unusual. */
function walkMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  plan.ensureCompiled()
  if (depth > walkDepthMax || !plan.isSupported) return false
  // Has the `seenBit` of each field that has occurred so far.
  let seenFieldBits = 0
  let highestNumber = 0
  // An upper bound for the length of the JSON's names, numbers and default values.
  let textCharsMax = plan.textCharsMax
  // The bytes that contain all fields with `needsFullDecoder`. The range is empty until the first one is found.
  let fullDecoderFrom = to
  let fullDecoderTo = to
  for (let at = from; at < to; ) {
    at = skipFields(scan, plan, at, to, depth)
    if (at === to) break
    const tag = scan.readShortVarint(at)
    if (!isValidTag(tag)) return false
    const number = tag >> wireTypeBits
    const wireType = tag & wireTypeMask
    const valueAt = scan.varintEnd
    const end = skipValue(scan, wireType, valueAt)
    if (end > to) return false
    const field = findField(plan, number)
    if (field !== undefined && acceptsWireType(field, wireType)) {
      if (mayBeDuplicate(field, seenFieldBits, highestNumber)) return false
      if (!field.isSkipped && !walkField(scan, field, wireType, valueAt, end, depth)) return false
      seenFieldBits |= field.seenBit
      if (number > highestNumber) highestNumber = number
      if (field.needsFullDecoder) {
        fullDecoderFrom = Math.min(fullDecoderFrom, at)
        fullDecoderTo = end
      }
    } else if (isShownAsUnknownField(plan, field)) scan.foundNeedles |= plan.unknownFieldNeedles
    else return false
    textCharsMax += (field?.textCharsMax ?? memberCharsMax) + depth * indentCharsMax
    at = end
  }
  if (textCharsMax > scan.textCharsLeft) return false
  scan.textCharsLeft -= textCharsMax
  if (plan.isAny && !walkAny(scan, plan, from, to, depth)) return false
  if (plan.fullDecoderPath !== undefined)
    scan.addValue(plan.fullDecoderPath, decodeMessage(scan, plan, fullDecoderFrom, fullDecoderTo))
  finishMessage(scan, plan, from, to, seenFieldBits)
  return true
}

const isValidTag = (tag: number): boolean => tag >= tagMin && tag !== giveUpPosition

const findField = ({ fieldsBySmallNumber, fieldsByLargeNumber }: MessagePlan, number: number): FieldPlan | undefined =>
  number < fieldsBySmallNumber.length ? fieldsBySmallNumber[number] : fieldsByLargeNumber.get(number)

/** A second occurrence of a field replaces the first or is merged into it, which only the full decoder does. */
function mayBeDuplicate(plan: FieldPlan, seenFieldBits: number, highestSeenNumber: number): boolean {
  if ((seenFieldBits & plan.seenBit) !== 0) return true
  // The mask has too few bits for a large message. Its other fields cannot be duplicates as long as the numbers ascend.
  return plan.requiresAscendingNumbers && plan.field.number <= highestSeenNumber
}

/**
 * The JSON shows a field as unknown if it is not in the schema, or has the wrong wire type. A wrong wire type in a map entry, or in a
 * field whose type is undefined, is left to the full decoder instead.
 */
const isShownAsUnknownField = (message: MessagePlan, field: FieldPlan | undefined): boolean =>
  field === undefined || !(message.isMapEntry || field.hasUndefinedType)

/** Adds what concerns the message as a whole, once all its fields have been walked. */
function finishMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, seenFieldBits: number): void {
  scan.foundNeedles |= plan.needlesAlwaysShown
  if (plan.defaults.length > 0) reportAbsentFields(scan, plan, seenFieldBits)
  if (plan.wholeMessagePath !== undefined || plan.needlesToCheck !== 0) visitWholeMessage(scan, plan, from, to)
}

const acceptsWireType = (field: FieldPlan, wireType: number): boolean =>
  wireType === field.wireType || (wireType === lengthDelimitedWire && field.isPackable)

/**
 * The fast path: skips consecutive fields that the query does not need, using a table that says for each tag how to skip its value.
 * Returns the position of the first field that needs a closer look.
 */
function skipFields(
  scan: FieldScan,
  { skipModesByTag, skippedFieldTextCharsMax }: MessagePlan,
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
    if (end > to || (mode === skipsUnescapedString && hasControlCharacters(bytes, valueAt + 1, end))) break
    at = end
  }
  scan.textCharsLeft -= count * (skippedFieldTextCharsMax + depth * indentCharsMax)
  return at
}

/** Returns true if all fields could be skipped. Otherwise the caller falls back to `walkMessage`. */
function trySkipMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  if (!plan.isSkippable || depth > walkDepthMax || skipFields(scan, plan, from, to, depth) !== to) return false
  scan.foundNeedles |= plan.needlesAlwaysShown
  scan.textCharsLeft -= plan.textCharsMax
  return scan.textCharsLeft >= 0
}

/** The JSON shows an absent field with its default value. */
function reportAbsentFields(scan: FieldScan, { defaults }: MessagePlan, seenFieldBits: number): void {
  for (let index = 0; index < defaults.length; index += 1) {
    const { seenBit, text, path, needlesAlwaysShown } = defaults[index]!
    if ((seenFieldBits & seenBit) !== 0) continue
    scan.foundNeedles |= needlesAlwaysShown
    if (path !== undefined) scan.addValue(path, text)
  }
}

/** Decodes the message for a path that needs all of it, and for the needles that the JSON of a well-known type may contain. */
function visitWholeMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number): void {
  if (plan.wholeMessagePath !== undefined) scan.addValue(plan.wholeMessagePath, decodeMessage(scan, plan, from, to))
  const needles = plan.needlesToCheck & ~scan.foundNeedles
  if (needles !== 0) scan.searchText(decodeMessage(scan, plan, from, to), needles)
}

/** Returns the position after the value, or `giveUpPosition`, which is beyond the end of any message. */
function skipValue(scan: FieldScan, wireType: number, from: number): number {
  if (wireType === lengthDelimitedWire) {
    const length = scan.readShortVarint(from)
    return length === giveUpPosition ? giveUpPosition : scan.varintEnd + length
  }
  if (wireType === varintWire) return scan.skipVarint(from)
  if (wireType === fixed64Wire) return from + 8
  return wireType === fixed32Wire ? from + 4 : giveUpPosition
}

function walkField(scan: FieldScan, field: FieldPlan, wireType: number, from: number, to: number, depth: number): boolean {
  scan.foundNeedles |= field.needlesAlwaysShown
  // For a length-delimited value: the caller has just read the length with `skipValue`, so the content starts after that varint.
  const contentFrom = scan.varintEnd
  const { message } = field
  if (message !== undefined)
    return trySkipMessage(scan, message, contentFrom, to, depth + 1) || walkMessage(scan, message, contentFrom, to, depth + 1)
  if (field.hasUndefinedType) return false
  const isPacked = wireType !== field.wireType
  if (isPacked) return walkPacked(scan, field, contentFrom, to, depth)
  if (field.path !== undefined || field.needlesToCheck !== 0) visitScalar(scan, field, from, to)
  return true
}

function walkPacked(scan: FieldScan, field: FieldPlan, from: number, to: number, depth: number): boolean {
  const textCharsMax = field.textCharsMax + depth * indentCharsMax
  for (let at = from; at < to; ) {
    const end = skipValue(scan, field.wireType, at)
    if (end > to || textCharsMax > scan.textCharsLeft) return false
    scan.textCharsLeft -= textCharsMax
    if (field.path !== undefined || field.needlesToCheck !== 0) visitScalar(scan, field, at, end)
    at = end
  }
  return true
}

/** Reports a scalar to the scan if a path needs it, and checks its text for needles. */
function visitScalar(scan: FieldScan, field: FieldPlan, from: number, to: number): void {
  // The text and the needles of enum numbers that take one byte are precomputed.
  const symbol = field.symbols.length > 0 && to - from === 1 ? field.symbols[scan.bytes[from] as number] : undefined
  if (field.path !== undefined) scan.addValue(field.path, symbol?.text ?? readToken(scan, field, from, to))
  if (symbol !== undefined) {
    scan.foundNeedles |= symbol.needlesAlwaysShown
    return
  }
  const needles = field.needlesToCheck & ~scan.foundNeedles
  if (needles === 0) return
  // The bytes of a string differ from its JSON only where characters are escaped, as in `\n`.
  if (field.isString) scan.searchEscapes(scan.skipVarint(from), to, needles)
  else scan.searchText(readToken(scan, field, from, to), needles)
}

/** Reads the most common scalars itself, and leaves the others to the full decoder. */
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

/** Searches the message inside a `google.protobuf.Any` for needles. The caller has already validated the fields of the `Any` itself. */
function walkAny(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  let payloadPlan: MessagePlan | undefined
  let payloadFrom = to
  let payloadTo = to
  for (let at = from; at < to; ) {
    const tag = scan.readShortVarint(at)
    at = skipValue(scan, tag & wireTypeMask, scan.varintEnd)
    // Both fields are length-delimited, so their content starts after the length that `skipValue` has read.
    const contentFrom = scan.varintEnd
    if (tag === typeUrlTag) payloadPlan = plan.findPlanOfTypeUrl?.(scan.readString(contentFrom, at))
    else if (tag === anyValueTag) {
      payloadFrom = contentFrom
      payloadTo = at
    }
  }
  return payloadPlan === undefined || walkMessage(scan, payloadPlan, payloadFrom, payloadTo, depth + 1)
}

function decodeMessage(scan: FieldScan, { type }: MessagePlan, from: number, to: number): string {
  const budget = new TextBudget()
  budget.allow(scan.to - scan.from)
  return new ProtobufReader(scan.bytes.subarray(from, to), budget).message(type as MessageType, to - from, 0)
}
