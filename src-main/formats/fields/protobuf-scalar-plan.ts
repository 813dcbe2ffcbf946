// A search *walks* over the bytes of a Protobuf message without decoding it to JSON, and follows a *plan* for each field. This file fills
// in the plan of a scalar or enum field, which says whether the walk must read the value or can skip it. The value is needed in two cases:
// - A field path of the query selects it.
// - Its JSON may contain a search word (*needle*) that its bytes don't. For example, the digits of "42" are not in the varint of an int32.
// A `NeedleMask` is a set of needles with one bit for each, so `|` is the union of two sets.
import type { FieldType } from '../decoders/protobuf/parsing/proto-types.ts'
import { enumText } from '../decoders/protobuf/protobuf-scalars.ts'
import type { PathTree } from '../json/json-path.ts'
import type { NeedleMask, Needles } from './needles.ts'
import type { FieldPlan } from './protobuf-plan.ts'

const noNeedles: NeedleMask = 0
/** How many numbers a varint of one byte can hold. */
const oneByteNumbers = 0x80
/** JSON shows bytes in Base64. Needles are in lower case. */
const base64Pattern = /^[a-z\d+/]*=*$/

/**
 * `plan.needlesAlwaysShown` must already have the needles in the field's name. `path` is set if the query selects the field.
 * `escapeNeedles` may start inside a JSON escape: a line break followed by "ote" is shown as `\note`, which contains the needle "note".
 */
export function fillProtobufScalarPlan(
  plan: FieldPlan,
  path: PathTree | undefined,
  needles: Needles,
  escapeNeedles: NeedleMask,
): void {
  const { type } = plan.field
  plan.path = path
  plan.needlesToCheck = selectPossibleNeedles(type, needles, escapeNeedles)
  const needsValue = path !== undefined || plan.needlesToCheck !== noNeedles
  const hasNeedleInName = plan.needlesAlwaysShown !== noNeedles
  // Whatever the query, the walk must validate packed values one by one, and must give up at a type that the schema does not define.
  const isAlwaysRead = plan.hasUndefinedType || plan.isPackable
  plan.isSkipped = !(needsValue || hasNeedleInName || isAlwaysRead)
  if (needsValue && typeof type === 'object' && type.kind === 'enum') {
    // The JSON of the most common enum values is computed ahead, with the needles in it.
    const texts = Array.from({ length: oneByteNumbers }, (_, number) => enumText(type, number))
    plan.symbols = texts.map(text => ({ text, needlesAlwaysShown: needles.findIn(text) }))
  }
}

/** Returns the needles that could occur in the text of a value of this type, although they are not in its bytes. */
function selectPossibleNeedles(type: FieldType['type'], needles: Needles, escapeNeedles: NeedleMask): NeedleMask {
  // A built-in type is just its name, such as `int32`. Here, an object is an enum or a type that the schema does not define.
  if (typeof type === 'object') {
    // An enum value is shown as its name, or as its number if the schema has no name for it.
    const texts = type.kind === 'enum' ? [...type.names.keys()].map(number => enumText(type, number)) : []
    return needles.selectPossibleInIntegers() | needles.findIn(texts.join(' '))
  }
  if (type === 'string') return escapeNeedles
  if (type === 'bytes') return needles.select(base64Pattern)
  if (type === 'bool') return needles.findIn('true false')
  return type === 'double' || type === 'float' ? needles.selectPossibleInFloats() : needles.selectPossibleInIntegers()
}
