// Searches a Protobuf message by walking over its bytes. That is much faster than the *full decoder*, which turns it into JSON.
// A query has field paths, whose values it needs, and search words (*needles*), which it looks for in that JSON. From the schema and the
// query, a *plan* is compiled for each message and field. Following the plans, the walk:
// 1. skips the fields that the query does not need,
// 2. collects the values at the query's paths, including the defaults of absent fields,
// 3. finds the needles that the JSON would contain although the bytes don't. The caller searches the raw bytes itself.
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, it reads field 1 and skips field 2.
//
// The `scan` holds the record's bytes and collects the results. Sets of needles are bit masks. In a plan, `needlesAlwaysShown` are known in
// advance to be in the JSON, like "note" in a field name. `needlesToCheck` depend on the value, like "42" in a number.
//
// The walk gives up, by returning false, on a damaged or unusual message. The caller then uses the full decoder. The walk also gives up if
// the JSON might be too long for that decoder. So it subtracts each field's longest possible JSON from the budget `scan.textCharsLeft`.
import type { MessageType } from '../decoders/protobuf/parsing/proto-types.ts'
import { ProtobufReader } from '../decoders/protobuf/protobuf-reader.ts'
import { TextBudget } from '../decoders/avro/avro-cursor.ts'
import type { PathTree } from '../json/json-path.ts'
import { type FieldScan, type FieldWalk, indentCharsMax, numberCharsMax, giveUpPosition, walkDepthMax } from './field-scan.ts'
import type { Needles } from './needles.ts'
import { ProtobufCompiler } from './protobuf-compile.ts'
import type { FieldPlan, MessagePlan } from './protobuf-plan.ts'
import { skipFields, skipWireValue, trySkipMessage } from './protobuf-skip.ts'
import { visitProtobufScalar } from './protobuf-visit-scalar.ts'

const lengthDelimitedWire = 2
/** A tag has the field number above three bits for the wire type. Field numbers start at 1. */
const wireTypeBits = 3
const wireTypeMask = 0b111
const tagMin = 1 << wireTypeBits
/** The nesting depth of a message that is not inside another one. */
const rootDepth = 0

/** Returns the walk for one type and query. It gives up on proto2 groups, undefined types, and duplicate fields that must be merged. */
export function compileProtobufWalk(type: MessageType, paths: PathTree, needles: Needles): FieldWalk {
  const root = new ProtobufCompiler(needles).compile(type, paths)
  return (scan, from) => walkMessage(scan, root, from, scan.to, rootDepth)
}

/**
 * Walks the message in the bytes `from` to `to`. Returns false to give up. Each pass of the loop skips as many fields as it can, and then
 * handles one field. The loop keeps its state in local variables, because it runs for every record and must not allocate.
 */
function walkMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  plan.ensureCompiled()
  if (depth > walkDepthMax || !plan.isSupported) return false
  // A field whose absence or repetition matters has a `seenBit`. This mask has the bits of those that have occurred so far.
  let seenFieldBits = 0
  let highestSeenNumber = 0
  // An upper bound for the length of the JSON's names, numbers and default values.
  let textCharsMax = plan.textCharsMax
  // The walk cannot follow a path into some fields, such as maps. This byte range starts out empty, and grows to cover those fields.
  // After the loop, the full decoder turns it into JSON, in which the path is then looked up.
  let fullDecoderFrom = to
  let fullDecoderTo = to
  for (let at = from; at < to; ) {
    at = skipFields(scan, plan, at, to, depth)
    if (at === to) break
    const tag = scan.readShortVarint(at)
    if (!isValidTag(tag)) return false
    const number = tag >> wireTypeBits
    const wireType = tag & wireTypeMask
    // `scan.varintEnd` is always the position after the varint that was read last, which here is the tag.
    const valueAt = scan.varintEnd
    const end = skipWireValue(scan, wireType, valueAt)
    if (end > to) return false
    const field = findField(plan, number)
    // The first branch is for a field that the schema has with this wire type, and the second for an unknown field.
    if (field !== undefined && acceptsWireType(field, wireType)) {
      if (mayBeDuplicate(field, seenFieldBits, highestSeenNumber)) return false
      if (!field.isSkipped && !walkField(scan, field, wireType, valueAt, end, depth)) return false
      seenFieldBits |= field.seenBit
      if (number > highestSeenNumber) highestSeenNumber = number
      if (field.needsFullDecoder) {
        fullDecoderFrom = Math.min(fullDecoderFrom, at)
        fullDecoderTo = end
      }
    } else {
      if (!isShownAsUnknownField(plan, field)) return false
      scan.foundNeedles |= plan.unknownFieldNeedles
    }
    textCharsMax += (field?.textCharsMax ?? numberCharsMax) + depth * indentCharsMax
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

/** The scan returns `giveUpPosition` instead of a varint that is truncated or too long. */
const isValidTag = (tag: number): boolean => tag >= tagMin && tag !== giveUpPosition

const findField = ({ fieldsBySmallNumber, fieldsByLargeNumber }: MessagePlan, number: number): FieldPlan | undefined =>
  number < fieldsBySmallNumber.length ? fieldsBySmallNumber[number] : fieldsByLargeNumber.get(number)

const acceptsWireType = (field: FieldPlan, wireType: number): boolean =>
  wireType === field.wireType || (wireType === lengthDelimitedWire && field.isPackable)

/** A second occurrence of a field replaces the first or is merged into it, which only the full decoder does. */
function mayBeDuplicate(plan: FieldPlan, seenFieldBits: number, highestSeenNumber: number): boolean {
  if ((seenFieldBits & plan.seenBit) !== 0) return true
  // In a large message, some fields get no `seenBit`. Such a field is certainly new only if its number is the highest so far.
  return plan.requiresAscendingNumbers && plan.field.number <= highestSeenNumber
}

/**
 * The JSON shows a field as unknown if it is not in the schema, or has the wrong wire type. A wrong wire type in a map entry, or in a
 * field whose type is undefined, is left to the full decoder instead.
 */
const isShownAsUnknownField = (message: MessagePlan, field: FieldPlan | undefined): boolean =>
  field === undefined || !(message.isMapEntry || field.hasUndefinedType)

/** Walks one occurrence of a field, whose value is in the bytes `from` to `to`. */
function walkField(scan: FieldScan, field: FieldPlan, wireType: number, from: number, to: number, depth: number): boolean {
  scan.foundNeedles |= field.needlesAlwaysShown
  // For a length-delimited value: the caller has just read the length with `skipWireValue`, so the content starts after that varint.
  const contentFrom = scan.varintEnd
  const { message } = field
  if (message !== undefined)
    return trySkipMessage(scan, message, contentFrom, to, depth + 1) || walkMessage(scan, message, contentFrom, to, depth + 1)
  if (field.hasUndefinedType) return false
  const isPacked = wireType !== field.wireType
  if (isPacked) return walkPacked(scan, field, contentFrom, to, depth)
  if (field.path !== undefined || field.needlesToCheck !== 0) visitProtobufScalar(scan, field, from, to)
  return true
}

/** A packed field has several scalars in one length-delimited value, without tags between them. */
function walkPacked(scan: FieldScan, field: FieldPlan, from: number, to: number, depth: number): boolean {
  const textCharsMax = field.textCharsMax + depth * indentCharsMax
  for (let at = from; at < to; ) {
    const end = skipWireValue(scan, field.wireType, at)
    if (end > to || textCharsMax > scan.textCharsLeft) return false
    scan.textCharsLeft -= textCharsMax
    if (field.path !== undefined || field.needlesToCheck !== 0) visitProtobufScalar(scan, field, at, end)
    at = end
  }
  return true
}

/** The tags of the two fields of `google.protobuf.Any`, which wraps a message of any type. */
const typeUrlTag = (1 << wireTypeBits) | lengthDelimitedWire
const anyValueTag = (2 << wireTypeBits) | lengthDelimitedWire

/** Searches the message inside a `google.protobuf.Any` for needles. The caller has already validated the fields of the `Any` itself. */
function walkAny(scan: FieldScan, plan: MessagePlan, from: number, to: number, depth: number): boolean {
  let payloadPlan: MessagePlan | undefined
  let payloadFrom = to
  let payloadTo = to
  for (let at = from; at < to; ) {
    const tag = scan.readShortVarint(at)
    at = skipWireValue(scan, tag & wireTypeMask, scan.varintEnd)
    // Both fields are length-delimited, so their content starts after the length that `skipWireValue` has read.
    const contentFrom = scan.varintEnd
    if (tag === typeUrlTag) payloadPlan = plan.findPlanOfTypeUrl?.(scan.readString(contentFrom, at))
    else if (tag === anyValueTag) {
      payloadFrom = contentFrom
      payloadTo = at
    }
  }
  // If the payload's type is unknown, there is no plan by which to walk it.
  return payloadPlan === undefined || walkMessage(scan, payloadPlan, payloadFrom, payloadTo, depth + 1)
}

/** Adds what concerns the message as a whole, once all its fields have been walked. */
function finishMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number, seenFieldBits: number): void {
  scan.foundNeedles |= plan.needlesAlwaysShown
  if (plan.defaults.length > 0) reportAbsentFields(scan, plan, seenFieldBits)
  if (plan.wholeMessagePath !== undefined || plan.needlesToCheck !== 0) visitWholeMessage(scan, plan, from, to)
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

/**
 * Runs the full decoder on this message in two cases: if a path needs all of it, and if its JSON has a special form that may contain a
 * needle, such as the ISO time of a `google.protobuf.Timestamp`.
 */
function visitWholeMessage(scan: FieldScan, plan: MessagePlan, from: number, to: number): void {
  if (plan.wholeMessagePath !== undefined) scan.addValue(plan.wholeMessagePath, decodeMessage(scan, plan, from, to))
  const unfoundNeedles = plan.needlesToCheck & ~scan.foundNeedles
  if (unfoundNeedles !== 0) scan.searchText(decodeMessage(scan, plan, from, to), unfoundNeedles)
}

/** Returns the JSON of the bytes `from` to `to`, from the full decoder. Its limit for the text depends on the size of the whole value. */
function decodeMessage(scan: FieldScan, { type }: MessagePlan, from: number, to: number): string {
  const budget = new TextBudget()
  budget.allow(scan.to - scan.from)
  return new ProtobufReader(scan.bytes.subarray(from, to), budget).message(type as MessageType, to - from, rootDepth)
}
