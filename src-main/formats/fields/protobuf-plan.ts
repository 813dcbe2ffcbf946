// Compiles a Protobuf schema into plans: tables that let `protobuf-walk.ts` search a message's bytes, without decoding them, for
// the values at a query's field paths and for its search words (needles). What a plan cannot handle is left to the slower plain
// decoder, which builds the whole JSON text.
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, field 1 gets a `path` and field 2 is skipped.
import { everyElement } from '../../shared/fields/field-path.ts'
import { scalarWireType } from '../decoders/protobuf/proto-source.ts'
import type { FieldType, MessageType } from '../decoders/protobuf/proto-types.ts'
import { defaultText, enumText } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { namesOnlyMembers, type PathTree, selectsEveryElement } from '../json/json-path.ts'
import { CompiledTypes, memberChars } from './field-scan.ts'
import type { Needles } from './needles.ts'

const varintWire = 0
const fixed64Wire = 1
const lengthDelimitedWire = 2
const groupWire = 3
const fixed32Wire = 5

/** What to do with one field of a message. All have the same shape, which keeps the walk fast. */
export class FieldPlan {
  readonly field: FieldType
  /** The wire type of one value or map entry. */
  readonly wireType: number
  readonly isPackable: boolean
  readonly isString: boolean
  /** An integer without zigzag encoding. */
  readonly isPlainInteger: boolean
  readonly hasUndefinedType: boolean
  /** The message that the field contains, or that each entry of its map is. */
  message: MessagePlan | undefined = undefined
  /** Set if the paths need each scalar of this field. */
  path: PathTree | undefined = undefined
  /** Set if a path leads into the field, but the walk cannot follow it there. */
  needsPlainDecoder = false
  /** The bit by which the walk marks the field, or its oneof, as seen. 0 if none is needed, or if the message has run out of bits. */
  seenBit = 0
  /** Set if no bit was left for the field. The walk then rules out a duplicate by requiring ascending field numbers. */
  requiresAscendingNumbers = false
  /** The needles in the field's name. Like all sets of needles, this is a bit mask. */
  certainNeedles = 0
  /** The needles for which the field's values must be checked. */
  possibleNeedles = 0
  /** For an enum, the JSON and the needles of each number that takes one byte. */
  symbols: readonly { readonly text: string; readonly certainNeedles: number }[] = []
  /** Whether no path or needle concerns the field's values. */
  isSkipped = false
  /** An upper bound for the text of one value that doesn't come from its bytes. */
  charsMax = 0

  constructor(field: FieldType) {
    this.field = field
    // Only a map has a `keyType`.
    this.wireType = field.keyType === undefined ? field.wireType : lengthDelimitedWire
    this.isPackable = field.isRepeated && field.wireType !== lengthDelimitedWire && field.wireType !== groupWire
    this.isString = field.type === 'string' && field.keyType === undefined
    this.isPlainInteger = typeof field.type === 'string' && /^u?int/.test(field.type)
    this.hasUndefinedType = typeof field.type === 'object' && field.type.kind === 'missing'
  }
}

/** The default value that the JSON shows for a field without presence (as in proto3) if the field is not in the bytes. */
interface FieldDefault {
  readonly seenBit: number
  readonly text: string
  readonly path: PathTree | undefined
  readonly certainNeedles: number
}

/** Skip modes, which tell the walk how to pass over a field that no path or needle concerns. */
export const cannotSkip = 0
export const skipsVarint = 1
const skipsLengthDelimited = 2
/** A string with escapes cannot be skipped, because they may complete a needle. */
export const skipsUnescapedString = 3
export const skipsFixed32 = 4
export const skipsFixed64 = 5
const skipModesByWireType: Readonly<Record<number, number>> = {
  [varintWire]: skipsVarint,
  [fixed64Wire]: skipsFixed64,
  [lengthDelimitedWire]: skipsLengthDelimited,
  [fixed32Wire]: skipsFixed32,
}

/** How many fields and oneofs of one message can have a bit. */
const bitsMax = 30
const smallNumbersMax = 4_096
/** Fields with a lower number have a tag of one byte. */
const firstTwoByteTagNumber = 16
/** How many numbers a varint of one byte can hold. */
const oneByteNumbers = 0x80

/** What to do with a message of one type at one node of the paths. It is filled in on first use, because types may be recursive. */
export class MessagePlan {
  /** Undefined for the entry of a map. */
  readonly type: MessageType | undefined
  readonly isMapEntry: boolean
  readonly fieldsBySmallNumber: (FieldPlan | undefined)[] = []
  readonly fieldsByLargeNumber = new Map<number, FieldPlan>()
  readonly defaults: FieldDefault[] = []
  /** Has an entry for every byte, but only one-byte tags can have another mode than `cannotSkip`. */
  readonly skipModesByTag = new Uint8Array(256)
  /** The highest `charsMax` of the fields that have a skip mode. */
  skippedFieldCharsMax = 0
  /** Whether the message needs no other work if all of its fields can be skipped. */
  isSkippable = false
  /** Set if the paths need the whole message from the plain decoder. */
  wholePath: PathTree | undefined = undefined
  /** The paths into the fields with `needsPlainDecoder`, if there are any. */
  decodedPath: PathTree | undefined = undefined
  /** The needles that the message always shows. */
  certainNeedles = 0
  /** The needles that the special JSON form of a well-known type may show. */
  possibleNeedles = 0
  /** The needles that an unknown field may show. */
  unknownFieldNeedles = 0
  /** An upper bound for the text of the default values. */
  charsMax = 0
  /** False if only the plain decoder can read the message, as when two fields have the same number. */
  isSupported = true
  isAny = false
  /** For an `Any`, finds the plan for a type URL that is given as a JSON string. */
  findPlanOfTypeUrl: ((url: string) => MessagePlan | undefined) | undefined = undefined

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

  add(field: FieldPlan): void {
    const { number } = field.field
    const hasOneByteTag = number > 0 && number < firstTwoByteTagNumber
    const skipMode = hasOneByteTag ? chooseSkipMode(field) : cannotSkip
    if (skipMode !== cannotSkip) {
      const tag = number * 8 + field.wireType
      this.skipModesByTag[tag] = skipMode
      this.skippedFieldCharsMax = Math.max(this.skippedFieldCharsMax, field.charsMax)
    }
    if (number >= smallNumbersMax || !(number > 0)) {
      this.fieldsByLargeNumber.set(number, field)
      return
    }
    while (this.fieldsBySmallNumber.length <= number) this.fieldsBySmallNumber.push(undefined)
    this.fieldsBySmallNumber[number] = field
  }
}

/** A field whose occurrence must be tracked is never skipped. */
function chooseSkipMode(plan: FieldPlan): number {
  if (plan.seenBit !== 0 || plan.requiresAscendingNumbers || plan.needsPlainDecoder) return cannotSkip
  if (plan.isSkipped) return skipModesByWireType[plan.wireType] ?? cannotSkip
  return plan.isString && plan.path === undefined && plan.certainNeedles === 0 ? skipsUnescapedString : cannotSkip
}

const typeUrlsMax = 1_000
/** JSON shows bytes in Base64. Needles are in lower case. */
const base64Pattern = /^[a-z\d+/]*=*$/

/** Compiles paths and needles against a schema. The result is a table, because a schema must never become code. */
export class ProtobufCompiler {
  readonly #needles: Needles
  readonly #escapeNeedles: number
  readonly #plans = new CompiledTypes<MessageType, MessagePlan>()

  constructor(needles: Needles) {
    this.#needles = needles
    this.#escapeNeedles = needles.selectInEscapes()
  }

  compile(type: MessageType, path: PathTree | undefined): MessagePlan {
    const cachedPlan = this.#plans.get(type, path)
    if (cachedPlan !== undefined) return cachedPlan
    const plan = new MessagePlan(type, emptyPlan => this.#compileMessage(emptyPlan, type, path))
    this.#plans.set(type, path, plan)
    return plan
  }

  #compileMessage(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const pathIntoFields = path !== undefined && canFollow(type, path) ? path : undefined
    const decodedPath: PathTree = { ends: [], children: new Map() }
    const assignedBits: AssignedBits = new Map()
    const isOnPath = (field: FieldType) => pathIntoFields?.children.has(field.name) === true
    // The fields on a path are compiled first, so that they get their bits before the bits run out.
    for (const field of type.fields.toSorted((a, b) => Number(isOnPath(b)) - Number(isOnPath(a)))) {
      const fieldPath = pathIntoFields?.children.get(field.name)
      const fieldPlan = this.#compileField(field, fieldPath)
      if (fieldPath !== undefined && fieldPlan.needsPlainDecoder) decodedPath.children.set(field.name, fieldPath)
      this.#trackOccurrence(plan, fieldPlan, fieldPlan.needsPlainDecoder ? undefined : fieldPath, assignedBits)
      // A field with a default appears in the JSON even if it is not in the bytes.
      if (field.implied !== undefined) {
        plan.certainNeedles |= fieldPlan.certainNeedles
        plan.charsMax += fieldPlan.charsMax
      }
      plan.add(fieldPlan)
    }
    plan.isSupported = new Set(type.fields.map(({ number }) => number)).size === type.fields.length
    plan.wholePath = pathIntoFields === undefined ? path : undefined
    plan.decodedPath = decodedPath.children.size === 0 ? undefined : decodedPath
    plan.unknownFieldNeedles = this.#needles.selectInHex() | this.#needles.findIn('$fixed32 $fixed64')
    if (isWellKnown(type)) this.#compileWellKnown(plan, type)
    else
      plan.isSkippable =
        plan.isSupported && path === undefined && plan.defaults.every(({ certainNeedles }) => certainNeedles === 0)
  }

  /** Lets the walk notice that a field is absent or occurs twice, if that would affect a path or a needle. */
  #trackOccurrence(plan: MessagePlan, fieldPlan: FieldPlan, path: PathTree | undefined, assignedBits: AssignedBits): void {
    const { oneof, number, implied: defaultJson } = fieldPlan.field
    const defaultNeedles = defaultJson === undefined ? 0 : this.#needles.findIn(defaultJson)
    if (!needsTracking(fieldPlan, path, defaultNeedles)) return
    const seenBit = assignBit(assignedBits, oneof ?? number)
    if (seenBit === undefined) {
      fieldPlan.requiresAscendingNumbers = true
      // Without a bit, the walk cannot tell whether the field is absent, so it assumes that the default is shown.
      plan.certainNeedles |= defaultNeedles
      return
    }
    fieldPlan.seenBit = seenBit
    if (defaultJson !== undefined) plan.defaults.push({ seenBit, text: defaultJson, path, certainNeedles: defaultNeedles })
  }

  #compileField(field: FieldType, path: PathTree | undefined): FieldPlan {
    const { type, keyType } = field
    const plan = new FieldPlan(field)
    // The walk follows paths neither into maps nor to single elements of a repeated field.
    plan.needsPlainDecoder = path !== undefined && (keyType !== undefined || (field.isRepeated && !selectsEveryElement(path)))
    const elementPath = field.isRepeated ? path?.children.get(everyElement) : path
    const valuePath = plan.needsPlainDecoder ? undefined : elementPath
    plan.certainNeedles = this.#needles.findInName(field.name)
    plan.charsMax = estimateChars(field)
    if (keyType !== undefined) plan.message = this.#compileEntry(field, keyType)
    else if (typeof type === 'object' && type.kind === 'message') plan.message = this.compile(type, valuePath)
    else this.#compileScalar(plan, valuePath)
    return plan
  }

  #compileScalar(plan: FieldPlan, path: PathTree | undefined): void {
    const { type } = plan.field
    plan.path = path
    plan.possibleNeedles = this.#selectInScalars(type)
    const needsValue = path !== undefined || plan.possibleNeedles !== 0
    // Packed values must still be validated one by one.
    plan.isSkipped = !needsValue && plan.certainNeedles === 0 && !plan.hasUndefinedType && !plan.isPackable
    if (needsValue && typeof type === 'object' && type.kind === 'enum') {
      const texts = Array.from({ length: oneByteNumbers }, (_, number) => enumText(type, number))
      plan.symbols = texts.map(text => ({ text, certainNeedles: this.#needles.findIn(text) }))
    }
  }

  /** On the wire, a map entry is a message with the key as field 1 and the value as field 2. */
  #compileEntry(field: FieldType, keyType: NonNullable<FieldType['keyType']>): MessagePlan {
    const plan = new MessagePlan(undefined)
    const valueField = { ...field, number: 2, keyType: undefined, isRepeated: false }
    plan.add(this.#compileField({ ...valueField, number: 1, type: keyType, wireType: scalarWireType(keyType) }, undefined))
    plan.add(this.#compileField(valueField, undefined))
    plan.certainNeedles = this.#needles.findIn(`${defaultText(keyType)} ${defaultText(field.type)}`)
    return plan
  }

  /** Returns the needles that could occur in the text of a value of this type, although they are not in its bytes. */
  #selectInScalars(type: FieldType['type']): number {
    const needles = this.#needles
    if (typeof type === 'object') {
      const texts = type.kind === 'enum' ? [...type.names.keys()].map(number => enumText(type, number)) : []
      return needles.selectInIntegers() | needles.findIn(texts.join(' '))
    }
    if (type === 'string') return this.#escapeNeedles
    if (type === 'bytes') return needles.select(base64Pattern)
    if (type === 'bool') return needles.findIn('true false')
    return type === 'double' || type === 'float' ? needles.selectInFloats() : needles.selectInIntegers()
  }

  /** Updates the plan of a type that has a JSON form of its own, such as Timestamp, which is shown as an ISO time. */
  #compileWellKnown(plan: MessagePlan, type: MessageType): void {
    const needles = this.#needles
    const firstField = type.numbered(1)
    const name = type.fullName.slice(type.fullName.lastIndexOf('.') + 1)
    if (name === 'Timestamp' || name === 'Duration' || name === 'Decimal') {
      plan.possibleNeedles = needles.selectInTimes()
      // A decimal may have a scale of 1,000.
      plan.charsMax += name === 'Decimal' ? 1_000 : 0
    } else if (name === 'FieldMask') {
      plan.possibleNeedles = needles.all
      plan.isSupported &&= firstField?.type === 'string' && firstField.isRepeated
    } else if (name === 'Any') {
      plan.certainNeedles |= needles.findIn('@type value')
      plan.isAny = true
      plan.findPlanOfTypeUrl = this.#createTypeUrlLookup(type)
      plan.isSupported &&= isSingle(firstField, 'string') && isSingle(type.numbered(2), 'bytes')
    } else {
      // The remaining types, such as Int32Value and Struct, may show null or the default of their first field.
      plan.possibleNeedles = needles.findIn(`null ${defaultText(type.fields[0]?.type ?? 'bytes')}`)
    }
  }

  #createTypeUrlLookup({ types }: MessageType): MessagePlan['findPlanOfTypeUrl'] {
    const plansByUrl = new Map<string, MessagePlan | undefined>()
    return url => {
      if (plansByUrl.has(url)) return plansByUrl.get(url)
      const type = types.message((JSON.parse(url) as string).split('/').at(-1) ?? '')
      const plan = type && this.compile(type, undefined)
      if (plansByUrl.size < typeUrlsMax) plansByUrl.set(url, plan)
      return plan
    }
  }
}

function needsTracking(
  { field, message, needsPlainDecoder }: FieldPlan,
  path: PathTree | undefined,
  defaultNeedles: number,
): boolean {
  const mayRepeat = field.isRepeated || field.keyType !== undefined
  if (mayRepeat) return false
  // In Protobuf, a second occurrence replaces a scalar or a oneof's value, and is merged into a message. The walk does neither.
  const mustBeUnique = path !== undefined || needsPlainDecoder || message !== undefined || field.oneof !== undefined
  return mustBeUnique || defaultNeedles !== 0
}

/** The bits of one message, by the name of a oneof or the number of a field. */
type AssignedBits = Map<string | number, number>

/** Returns undefined if no bit is left. */
function assignBit(assignedBits: AssignedBits, oneofOrNumber: string | number): number | undefined {
  if (!assignedBits.has(oneofOrNumber) && assignedBits.size < bitsMax) assignedBits.set(oneofOrNumber, 1 << assignedBits.size)
  return assignedBits.get(oneofOrNumber)
}

/** Allows for the field's name, and for a number or the longest enum symbol. */
function estimateChars({ key: nameJson, type }: FieldType): number {
  const symbols = typeof type === 'object' && type.kind === 'enum' ? [...type.names.values()] : []
  return memberChars + nameJson.length + symbols.reduce((max, { length }) => Math.max(max, length), 0)
}

const isSingle = (field: FieldType | undefined, type: 'string' | 'bytes'): boolean =>
  field?.type === type && !field.isRepeated && field.keyType === undefined

/**
 * Whether the walk can match the path to the fields by name. It cannot for well-known types, which have JSON forms of their own,
 * or for a numeric name, which is how an unknown field is shown.
 */
function canFollow(type: MessageType, path: PathTree): boolean {
  if (isWellKnown(type) || !namesOnlyMembers(path) || path.children.size > bitsMax) return false
  const hasUniqueNames = new Set(type.fields.map(({ name }) => name)).size === type.fields.length
  return hasUniqueNames && ![...path.children.keys()].some(name => typeof name === 'string' && /^\d+$/.test(name))
}
