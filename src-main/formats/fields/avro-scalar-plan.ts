// A search reads Avro records without decoding them to JSON, by following a *plan* for each value. This file fills in the plan of a scalar:
// how the value is encoded, and which search words (*needles*) its JSON may contain although its bytes don't.
// Example: a long is a varint, whose bytes have no digits. For the needles "42" and "note", its `needlesToCheck` is just "42", so the
// search must format each long to look for that. A `NeedleMask` is a set of needles with one bit for each, and `|` is the union of two.
import type { BytesLogical } from '../decoders/avro/avro-logical.ts'
import type { ValuePlan } from './avro-plan.ts'
import { giveUpPosition } from './field-scan.ts'
import type { NeedleMask, Needles } from './needles.ts'

/** Matches the needles that could occur in the text of a decimal, a UUID or a duration. */
const decimalUuidOrDuration = /^[\da-fpymths.+-]+$/

/**
 * A new plan has the encoding `fixed-size` with 0 bytes, and no needles. `escapeNeedles` are the needles that may start inside a JSON
 * escape: a line break followed by "ote" is shown as `\note`, which contains "note".
 */
export function fillAvroScalarPlan(plan: ValuePlan, needles: Needles, escapeNeedles: NeedleMask): void {
  const { type } = plan
  switch (type.kind) {
    case 'null':
      plan.needlesAlwaysShown = needles.findIn('null')
      return
    case 'boolean':
      plan.sizeBytes = 1
      plan.needlesToCheck = needles.findIn('true false')
      return
    case 'float':
    case 'double':
      plan.isDouble = type.kind === 'double'
      plan.sizeBytes = plan.isDouble ? 8 : 4
      plan.needlesToCheck = needles.selectPossibleInFloats()
      return
    case 'int':
    case 'long':
      plan.encoding = 'varint'
      // The logical type of an int or long is a date, a time or a timestamp.
      plan.logical = type.logical
      plan.needlesToCheck = type.logical === undefined ? needles.selectPossibleInIntegers() : needles.selectPossibleInTimes()
      return
    case 'string':
      plan.encoding = 'length-prefixed'
      plan.isString = true
      plan.needlesToCheck = escapeNeedles
      return
    case 'bytes':
      plan.encoding = 'length-prefixed'
      plan.needlesToCheck = selectPossibleInBytes(needles, type.logical)
      return
    case 'fixed':
      // A schema may declare any size. No value is as long as `giveUpPosition`, and that cap keeps the search in fast 31-bit integers.
      plan.sizeBytes = Math.min(type.sizeBytes, giveUpPosition)
      plan.needlesToCheck = selectPossibleInBytes(needles, type.logical)
      return
    case 'enum':
      plan.encoding = 'enum'
      plan.symbols = type.symbols.map(symbol => JSON.stringify(symbol))
      plan.needlesShownByIndex = type.symbols.map(symbol => needles.findInName(symbol))
      return
    default:
  }
}

/** Bytes are shown in hex. With a logical type, they may also be shown as a decimal, a UUID or a duration. */
const selectPossibleInBytes = (needles: Needles, logical: BytesLogical | undefined): NeedleMask =>
  needles.selectPossibleInHex() | (logical === undefined ? 0 : needles.select(decimalUuidOrDuration))
