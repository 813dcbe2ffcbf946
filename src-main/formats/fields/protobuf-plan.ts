// Compiles a Protobuf schema into plans: tables that let `protobuf-walk.ts` search a message's bytes without decoding them.
// - A path is a field that the query needs. A needle is a search word; sets of needles are bit masks.
// - Fixed needles occur in text that comes from the schema, such as a field name. Possible needles depend on the field's value.
// - A field is quiet if no path or needle concerns it, so that the walk only skips it.
// - The plain decoder builds the whole JSON text. It is slower, and takes over what a plan cannot handle.
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, field 1 gets a `path` and field 2 is quiet.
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
const sizedWire = 2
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
  /** The schema doesn't define the field's type. */
  readonly isMissing: boolean
  /** The message that the field contains, or that each entry of its map is. */
  message: MessagePlan | undefined = undefined
  /** Set if the paths need each scalar of this field. */
  path: PathTree | undefined = undefined
  /** Whether the plain decoder reads the field for the paths. */
  isDecoded = false
  /** The bit by which the walk marks the field, or its oneof, as seen. 0 if none is needed, or if the message has run out of bits. */
  bit = 0
  /** Set if no bit was left for the field. The walk then rules out a duplicate by requiring ascending field numbers. */
  needsOrder = false
  /** The needles in the field's name. */
  fixedNeedles = 0
  /** The needles for which the field's values must be checked. */
  possibleNeedles = 0
  /** For an enum, the JSON and the needles of each number that takes one byte. */
  symbols: readonly { readonly text: string; readonly fixedNeedles: number }[] = []
  /** Whether it is enough to skip a value. */
  isSkipped = false
  /** An upper bound for the text of one value that doesn't come from its bytes. */
  chars = 0

  constructor(field: FieldType) {
    this.field = field
    // Only a map has a `keyType`.
    this.wireType = field.keyType === undefined ? field.wireType : sizedWire
    this.isPackable = field.isRepeated && field.wireType !== sizedWire && field.wireType !== groupWire
    this.isString = field.type === 'string' && field.keyType === undefined
    this.isPlainInteger = typeof field.type === 'string' && /^u?int/.test(field.type)
    this.isMissing = typeof field.type === 'object' && field.type.kind === 'missing'
  }
}

/** The default value that the JSON shows for a field without presence (as in proto3) if the field is not in the bytes. */
interface ImpliedDefault {
  readonly bit: number
  readonly text: string
  readonly path: PathTree | undefined
  readonly fixedNeedles: number
}

/** The kinds of quiet fields, which tell the walk how to skip them. */
export const notQuiet = 0
export const quietVarint = 1
const quietSized = 2
/** A string that is quiet unless it has escapes. */
export const quietText = 3
/** These two are also the size of the value in bytes. */
const quietFixed32 = 4
const quietFixed64 = 8
const quietKindsByWireType: Readonly<Record<number, number>> = {
  [varintWire]: quietVarint,
  [fixed64Wire]: quietFixed64,
  [sizedWire]: quietSized,
  [fixed32Wire]: quietFixed32,
}

/** How many fields and oneofs of one message can have a bit. */
const bitsMax = 30
const denseNumbersMax = 4_096
/** Fields with a lower number have a tag of one byte. */
const firstTwoByteTagNumber = 16
/** How many numbers a varint of one byte can hold. */
const oneByteNumbers = 0x80

/** What to do with a message of one type at one node of the paths. It is filled in on first use, because types may be recursive. */
export class MessagePlan {
  /** Undefined for the entry of a map. */
  readonly type: MessageType | undefined
  /** Fills in the plan. Undefined once it has been called. */
  complete: (() => void) | undefined = undefined
  /** The fields by number: an array for small numbers, and a map for the others. */
  readonly dense: (FieldPlan | undefined)[] = []
  readonly sparse = new Map<number, FieldPlan>()
  readonly implied: ImpliedDefault[] = []
  /** For each one-byte tag, how to skip its field, or `notQuiet`. */
  readonly quiet = new Uint8Array(256)
  /** The highest `chars` of a quiet field. */
  quietChars = 0
  /** Whether a message that has only quiet fields needs no other work. */
  isQuiet = false
  /** Set if the paths need the whole message from the plain decoder. */
  wholePath: PathTree | undefined = undefined
  /** The paths into the fields with `isDecoded`, if there are any. */
  decodedPath: PathTree | undefined = undefined
  /** The needles that the message always shows. */
  fixedNeedles = 0
  /** The needles that the special JSON form of a well-known type may show. */
  possibleNeedles = 0
  /** The needles that an unknown field may show. */
  unknownFieldNeedles = 0
  /** An upper bound for the text of the default values. */
  chars = 0
  /** False if only the plain decoder can read the message, as when two fields have the same number. */
  isSupported = true
  /** For an `Any`, finds the plan for a type URL that is given as a JSON string. */
  findInner: ((url: string) => MessagePlan | undefined) | undefined = undefined

  constructor(type: MessageType | undefined) {
    this.type = type
  }

  add(field: FieldPlan): void {
    const { number } = field.field
    const hasOneByteTag = number > 0 && number < firstTwoByteTagNumber
    const quietKind = hasOneByteTag ? findQuietKind(field) : notQuiet
    if (quietKind !== notQuiet) {
      const tag = number * 8 + field.wireType
      this.quiet[tag] = quietKind
      this.quietChars = Math.max(this.quietChars, field.chars)
    }
    if (number >= denseNumbersMax || !(number > 0)) {
      this.sparse.set(number, field)
      return
    }
    while (this.dense.length <= number) this.dense.push(undefined)
    this.dense[number] = field
  }
}

function findQuietKind(plan: FieldPlan): number {
  if (plan.bit !== 0 || plan.needsOrder || plan.isDecoded) return notQuiet
  if (plan.isSkipped) return quietKindsByWireType[plan.wireType] ?? notQuiet
  return plan.isString && plan.path === undefined && plan.fixedNeedles === 0 ? quietText : notQuiet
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
    const plan = new MessagePlan(type)
    this.#plans.set(type, path, plan)
    plan.complete = () => {
      plan.complete = undefined
      this.#compileMessage(plan, type, path)
    }
    return plan
  }

  #compileMessage(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const pathIntoFields = path !== undefined && canFollow(type, path) ? path : undefined
    const decodedPath: PathTree = { ends: [], children: new Map() }
    const assignedBits = new Map<string | number, number>()
    const isOnPath = (field: FieldType) => pathIntoFields?.children.has(field.name) === true
    // The fields on a path are compiled first, so that they get their bits before the bits run out.
    for (const field of type.fields.toSorted((a, b) => Number(isOnPath(b)) - Number(isOnPath(a)))) {
      const fieldPath = pathIntoFields?.children.get(field.name)
      const fieldPlan = this.#compileField(field, fieldPath)
      if (fieldPath !== undefined && fieldPlan.isDecoded) decodedPath.children.set(field.name, fieldPath)
      this.#assignBit(plan, fieldPlan, fieldPlan.isDecoded ? undefined : fieldPath, assignedBits)
      plan.chars += field.implied === undefined ? 0 : fieldPlan.chars
      plan.add(fieldPlan)
    }
    plan.isSupported = new Set(type.fields.map(({ number }) => number)).size === type.fields.length
    plan.wholePath = pathIntoFields === undefined ? path : undefined
    plan.decodedPath = decodedPath.children.size === 0 ? undefined : decodedPath
    plan.unknownFieldNeedles = this.#needles.selectInHex() | this.#needles.findIn('$fixed32 $fixed64')
    if (isWellKnown(type)) this.#compileWellKnown(plan, type)
    else plan.isQuiet = plan.isSupported && path === undefined && plan.implied.every(({ fixedNeedles }) => fixedNeedles === 0)
  }

  /**
   * Gives a field a bit if the walk must notice that it is absent (and shows its default) or occurs twice (and is merged or
   * replaced). Also registers its default value. Updates `plan`, `fieldPlan` and `assignedBits`.
   */
  #assignBit(
    plan: MessagePlan,
    fieldPlan: FieldPlan,
    path: PathTree | undefined,
    assignedBits: Map<string | number, number>,
  ): void {
    const { field } = fieldPlan
    const mayRepeat = field.isRepeated || field.keyType !== undefined
    const defaultNeedles = field.implied === undefined ? 0 : this.#needles.findIn(field.implied)
    if (field.implied !== undefined) plan.fixedNeedles |= fieldPlan.fixedNeedles
    const mustBeUnique = path !== undefined || fieldPlan.isDecoded || fieldPlan.message !== undefined || field.oneof !== undefined
    if (mayRepeat || (!mustBeUnique && defaultNeedles === 0)) return
    const bitOwner = field.oneof ?? field.number
    if (!assignedBits.has(bitOwner) && assignedBits.size < bitsMax) assignedBits.set(bitOwner, 1 << assignedBits.size)
    fieldPlan.bit = assignedBits.get(bitOwner) ?? 0
    fieldPlan.needsOrder = fieldPlan.bit === 0
    if (fieldPlan.needsOrder) plan.fixedNeedles |= defaultNeedles
    else if (field.implied !== undefined)
      plan.implied.push({ bit: fieldPlan.bit, text: field.implied, path, fixedNeedles: defaultNeedles })
  }

  #compileField(field: FieldType, path: PathTree | undefined): FieldPlan {
    const { type, keyType } = field
    const plan = new FieldPlan(field)
    // The walk follows paths neither into maps nor to single elements of a repeated field.
    plan.isDecoded = path !== undefined && (keyType !== undefined || (field.isRepeated && !selectsEveryElement(path)))
    const elementPath = field.isRepeated ? path?.children.get(everyElement) : path
    const valuePath = plan.isDecoded ? undefined : elementPath
    plan.fixedNeedles = this.#needles.findInName(field.name)
    const symbols = typeof type === 'object' && type.kind === 'enum' ? [...type.names.values()] : []
    plan.chars = memberChars + field.key.length + symbols.reduce((max, { length }) => Math.max(max, length), 0)
    if (keyType !== undefined) plan.message = this.#compileEntry(field, keyType)
    else if (typeof type === 'object' && type.kind === 'message') plan.message = this.compile(type, valuePath)
    else {
      plan.path = valuePath
      plan.possibleNeedles = this.#selectInScalars(type)
      const needsValue = valuePath !== undefined || plan.possibleNeedles !== 0
      plan.isSkipped = !needsValue && plan.fixedNeedles === 0 && !plan.isMissing && !plan.isPackable
      if (needsValue && typeof type === 'object' && type.kind === 'enum') {
        const texts = Array.from({ length: oneByteNumbers }, (_, number) => enumText(type, number))
        plan.symbols = texts.map(text => ({ text, fixedNeedles: this.#needles.findIn(text) }))
      }
    }
    return plan
  }

  /** On the wire, a map entry is a message with the key as field 1 and the value as field 2. */
  #compileEntry(field: FieldType, keyType: NonNullable<FieldType['keyType']>): MessagePlan {
    const plan = new MessagePlan(undefined)
    const valueField = { ...field, number: 2, keyType: undefined, isRepeated: false }
    plan.add(this.#compileField({ ...valueField, number: 1, type: keyType, wireType: scalarWireType(keyType) }, undefined))
    plan.add(this.#compileField(valueField, undefined))
    plan.fixedNeedles = this.#needles.findIn(`${defaultText(keyType)} ${defaultText(field.type)}`)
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
      plan.chars += name === 'Decimal' ? 1_000 : 0
    } else if (name === 'FieldMask') {
      plan.possibleNeedles = needles.all
      plan.isSupported &&= firstField?.type === 'string' && firstField.isRepeated
    } else if (name === 'Any') {
      plan.fixedNeedles |= needles.findIn('@type value')
      plan.findInner = this.#createInnerLookup(type)
      plan.isSupported &&= isSingle(firstField, 'string') && isSingle(type.numbered(2), 'bytes')
    } else plan.possibleNeedles = needles.findIn(`null ${defaultText(type.fields[0]?.type ?? 'bytes')}`)
  }

  #createInnerLookup({ types }: MessageType): MessagePlan['findInner'] {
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
