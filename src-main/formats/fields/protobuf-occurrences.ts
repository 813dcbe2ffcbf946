// A search *walks* over the bytes of a Protobuf message without decoding it, and follows a *plan* for each field. For some fields, the
// walk must notice how often they occur:
// - Twice. A second occurrence replaces a scalar or a oneof's value, and is merged into a message. The walk can do neither, so it gives up.
// - Never. The decoded JSON shows an absent proto3 field with its default, such as 0. The query may need that value, or the default may
//   contain one of its search words (*needles*).
// For this, the walk keeps a bit mask of the fields that it has seen. This file decides which fields get a bit in that mask.
import type { PathTree } from '../json/json-path.ts'
import type { NeedleMask, Needles } from './needles.ts'
import type { FieldPlan, MessagePlan } from './protobuf-plan.ts'

/** The size of the mask of seen fields. */
export const seenBitsMax = 30
/** A set of needles is a bit mask too, so `|` is the union of two sets. */
const noNeedles: NeedleMask = 0

/** Hands out the bits for the fields of one message. */
export class FieldOccurrences {
  readonly #messagePlan: MessagePlan
  readonly #needles: Needles
  /** By the name of a oneof or the number of a field. The fields of a oneof share one bit, because only one of them may occur. */
  readonly #bits = new Map<string | number, number>()

  constructor(messagePlan: MessagePlan, needles: Needles) {
    this.#messagePlan = messagePlan
    this.#needles = needles
  }

  /** Gives the field a bit if it needs one, and adds its default to the message's plan. `path` is set if the walk collects its value. */
  track(fieldPlan: FieldPlan, path: PathTree | undefined): void {
    const { oneof, number, implied: defaultJson } = fieldPlan.field
    const defaultNeedles = defaultJson === undefined ? noNeedles : this.#needles.findIn(defaultJson)
    if (!needsBit(fieldPlan, path, defaultNeedles)) return
    const seenBit = this.#assignBit(oneof ?? number)
    if (seenBit === undefined) return this.#trackWithoutBit(fieldPlan, defaultNeedles)
    fieldPlan.seenBit = seenBit
    if (defaultJson !== undefined)
      this.#messagePlan.defaults.push({ seenBit, text: defaultJson, path, needlesAlwaysShown: defaultNeedles })
  }

  /** Returns the bit of a oneof or a field, which is the next free one on first use. Undefined if the mask is full. */
  #assignBit(oneofOrNumber: string | number): number | undefined {
    const bits = this.#bits
    if (!bits.has(oneofOrNumber) && bits.size < seenBitsMax) bits.set(oneofOrNumber, 1 << bits.size)
    return bits.get(oneofOrNumber)
  }

  #trackWithoutBit(fieldPlan: FieldPlan, defaultNeedles: NeedleMask): void {
    // The walk can still rule out a duplicate, as long as the field numbers in the bytes ascend.
    fieldPlan.requiresAscendingNumbers = true
    // The walk cannot tell whether the field is absent, so it assumes that the default is shown.
    this.#messagePlan.needlesAlwaysShown |= defaultNeedles
  }
}

function needsBit(
  { field, message, needsFullDecoder }: FieldPlan,
  path: PathTree | undefined,
  defaultNeedles: NeedleMask,
): boolean {
  const isListOrMap = field.isRepeated || field.keyType !== undefined
  if (isListOrMap) return false
  // If the walk cannot follow a path into the field, it passes the field to the full decoder.
  const isValueNeeded = path !== undefined || needsFullDecoder
  const mustBeUnique = isValueNeeded || message !== undefined || field.oneof !== undefined
  return mustBeUnique || defaultNeedles !== noNeedles
}
