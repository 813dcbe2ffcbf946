// A search query refers to the JSON of a Protobuf record, but running the full decoder on every record is slow. So `protobuf-walk.ts`
// walks over the raw bytes instead. The plans in this file tell that walk what to do with each message and each field. They are mostly
// data, which `protobuf-compile.ts` fills in once for each schema and query.
//
// With `message Order { int64 id = 1; string note = 2; }`, the plans answer three questions:
// 1. Which values does the query need? For `id:42`, it needs the value at the path `id`, so field 1 is read and field 2 is skipped.
// 2. Could a search word, called a needle, be in the JSON although it is not in the bytes? The needle "note" is the name of field 2, and
//    the needle "42" may be the varint in field 1. A `NeedleMask` is a set of needles with one bit for each, so 0 is the empty set.
// 3. How long can the JSON be? The full decoder rejects a text that is too long, so the walk must leave such a message to it.
import type { FieldType, MessageType } from '../decoders/protobuf/parsing/proto-types.ts'
import type { PathTree } from '../json/json-path.ts'
import type { NeedleMask } from './needles.ts'

const varintWire = 0
const fixed64Wire = 1
const lengthDelimitedWire = 2
const groupWire = 3
const fixed32Wire = 5
/** A tag has the field number above three bits for the wire type. */
const wireTypeBits = 3

/** What to do with one field of a message. Every instance has all properties, which keeps the walk fast in V8. */
export class FieldPlan {
  readonly field: FieldType
  /** The wire type of one value or map entry. */
  readonly wireType: number
  readonly isPackable: boolean
  readonly isString: boolean
  /** True for int32, int64, uint32 and uint64, which are varints without zigzag encoding. */
  readonly isPlainInteger: boolean
  /** The field refers to a type that the schema does not define. */
  readonly hasUndefinedType: boolean
  /** For a message field, the plan of that message. For a map, the plan of its entries. */
  message: MessagePlan | undefined = undefined
  /** Whether the walk can ignore the field's values, because no path or needle concerns them. */
  isSkipped = false

  // Which values the query needs.

  /** Set if a path selects this scalar field. The walk stores the field's values under this node of the query's tree of paths. */
  path: PathTree | undefined = undefined
  /** Set if a path leads into the field, but the walk cannot follow it there, as with a map. */
  needsFullDecoder = false

  // Which needles the JSON contains.

  /** The needles in the field's name, which the JSON contains whenever the field is present. */
  needlesAlwaysShown: NeedleMask = 0
  /** The needles that depend on the value, such as "42" for an int32. The walk must look at each value to find them. */
  needlesToCheck: NeedleMask = 0
  /** For an enum: the JSON of each value and the needles in it, indexed by the value's number from 0 to 127. */
  symbols: readonly { readonly text: string; readonly needlesAlwaysShown: NeedleMask }[] = []

  // How long the JSON can be.

  /** An upper bound for the JSON of the name and one value, not counting the content of strings and bytes. */
  textCharsMax = 0

  // How often the field occurs. In the JSON, an absent field may have its default, and a second occurrence replaces the first or is merged
  // into it. Where that matters to the query, the walk tracks the field in a bit mask of the fields that it has seen.

  /** The field's bit in that mask, or 0 if it has none. All fields of a oneof share one bit. */
  seenBit = 0
  /** Set if the field needs a `seenBit`, but none was left. The walk then rules out a duplicate by requiring ascending field numbers. */
  requiresAscendingNumbers = false

  constructor(field: FieldType) {
    this.field = field
    const isMap = field.keyType !== undefined
    this.wireType = isMap ? lengthDelimitedWire : field.wireType
    this.isPackable = field.isRepeated && field.wireType !== lengthDelimitedWire && field.wireType !== groupWire
    this.isString = field.type === 'string' && !isMap
    this.isPlainInteger = typeof field.type === 'string' && /^u?int/.test(field.type)
    this.hasUndefinedType = typeof field.type === 'object' && field.type.kind === 'missing'
  }
}

/** For a proto3 field that is not in the bytes, the JSON shows its default, such as 0. A path or a needle can match that too. */
interface FieldDefault {
  /** The default applies if the walk has not marked this bit by the end of the message. */
  readonly seenBit: number
  /** The default as JSON. */
  readonly text: string
  /** Set if a path selects the field. */
  readonly path: PathTree | undefined
  readonly needlesAlwaysShown: NeedleMask
}

// A skip mode tells the walk how to pass over a field quickly, from its tag alone and without looking up its `FieldPlan`. For example, if
// the query does not need the varint in field 1, then that field's tag `08` has the mode `skipsVarint`.
export const cannotSkip = 0
export const skipsVarint = 1
const skipsLengthDelimited = 2
/**
 * Skips a string unless it has control characters, whose escapes could form a needle. For example, a line break followed by "ote" becomes
 * `\note` in the JSON, which contains "note".
 */
export const skipsUnescapedString = 3
export const skipsFixed32 = 4
export const skipsFixed64 = 5
const skipModesByWireType: Readonly<Record<number, number>> = {
  [varintWire]: skipsVarint,
  [fixed64Wire]: skipsFixed64,
  [lengthDelimitedWire]: skipsLengthDelimited,
  [fixed32Wire]: skipsFixed32,
}

/** Fields with a lower number are looked up in an array, and the others in a map. */
const smallNumbersMax = 4_096
/** Fields with a lower number have a tag of one byte. */
const firstTwoByteTagNumber = 16

/**
 * What to do with a message. One type can have several plans: with the path `billing.city`, the `Address` in `billing` is read, but the
 * one in `shipping` is skipped. A plan is filled in on first use, because types may be recursive.
 */
export class MessagePlan {
  /** Undefined for the entry of a map. */
  readonly type: MessageType | undefined
  readonly isMapEntry: boolean
  /** False if only the full decoder can read the message, as when two fields have the same number. */
  isSupported = true
  /** True for `google.protobuf.Any`. */
  isAny = false
  /** For an `Any`, finds the plan for a type URL that is given as a JSON string. */
  findPlanOfTypeUrl: ((url: string) => MessagePlan | undefined) | undefined = undefined

  // The fields, and how to skip them.

  readonly fieldsBySmallNumber: (FieldPlan | undefined)[] = []
  readonly fieldsByLargeNumber = new Map<number, FieldPlan>()
  readonly defaults: FieldDefault[] = []
  /** Indexed by the first byte of a tag. Longer tags keep the initial `cannotSkip`. */
  readonly skipModesByTag = new Uint8Array(256)
  /** Whether the message needs no other work if all of its fields can be skipped. */
  isSkippable = false

  // Which values the query needs from the full decoder.

  /** Set if the paths need the JSON of the whole message. */
  wholeMessagePath: PathTree | undefined = undefined
  /** Set if the paths need the JSON of only some fields, namely those with `needsFullDecoder`. */
  fullDecoderPath: PathTree | undefined = undefined

  // Which needles the JSON contains.

  /** The needles that the message's JSON always contains. */
  needlesAlwaysShown: NeedleMask = 0
  /** For a well-known type: the needles that its special JSON form may contain, such as the ISO time of a `Timestamp`. */
  needlesToCheck: NeedleMask = 0
  /** The needles that the JSON may contain for a field that is not in the schema. */
  unknownFieldNeedles: NeedleMask = 0

  // How long the JSON can be.

  /** An upper bound for the JSON of the default values. */
  textCharsMax = 0
  /** An upper bound for the JSON of any one field that has a skip mode. */
  skippedFieldTextCharsMax = 0

  /** Fills in this plan. Undefined once it has run. */
  #pendingCompilation: ((plan: MessagePlan) => void) | undefined

  constructor(type: MessageType | undefined, compile?: (plan: MessagePlan) => void) {
    this.type = type
    this.isMapEntry = type === undefined
    this.#pendingCompilation = compile
  }

  ensureCompiled(): void {
    const compile = this.#pendingCompilation
    if (compile === undefined) return
    this.#pendingCompilation = undefined
    compile(this)
  }

  add(plan: FieldPlan): void {
    this.#registerSkipMode(plan)
    this.#indexByNumber(plan)
  }

  #registerSkipMode(plan: FieldPlan): void {
    const { number } = plan.field
    const hasOneByteTag = number > 0 && number < firstTwoByteTagNumber
    const skipMode = hasOneByteTag ? chooseSkipMode(plan) : cannotSkip
    if (skipMode === cannotSkip) return
    const tag = (number << wireTypeBits) | plan.wireType
    this.skipModesByTag[tag] = skipMode
    this.skippedFieldTextCharsMax = Math.max(this.skippedFieldTextCharsMax, plan.textCharsMax)
  }

  #indexByNumber(plan: FieldPlan): void {
    const { number } = plan.field
    const isSmallNumber = number > 0 && number < smallNumbersMax
    if (!isSmallNumber) {
      this.fieldsByLargeNumber.set(number, plan)
      return
    }
    // An array without holes is faster to read.
    while (this.fieldsBySmallNumber.length <= number) this.fieldsBySmallNumber.push(undefined)
    this.fieldsBySmallNumber[number] = plan
  }
}

function chooseSkipMode(plan: FieldPlan): number {
  const isOccurrenceTracked = plan.seenBit !== 0 || plan.requiresAscendingNumbers
  if (isOccurrenceTracked || plan.needsFullDecoder) return cannotSkip
  if (plan.isSkipped) return skipModesByWireType[plan.wireType] ?? cannotSkip
  // Needles in a string's own characters are found by a separate search of the raw bytes. Only its escapes differ in the JSON.
  const needsOnlyEscapeCheck = plan.isString && plan.path === undefined && plan.needlesAlwaysShown === 0
  return needsOnlyEscapeCheck ? skipsUnescapedString : cannotSkip
}
