// Compiles a Protobuf schema into the tables that `protobuf-walk.ts` follows. `field-scan.ts` explains the idea and the terms.
import { everyElement } from '../../shared/fields/field-path.ts'
import { scalarWireType } from '../decoders/protobuf/proto-source.ts'
import type { FieldType, MessageType } from '../decoders/protobuf/proto-types.ts'
import { defaultText, enumText } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { namesOnlyMembers, type PathTree, selectsEveryElement } from '../json/json-path.ts'
import { CompiledTypes, memberChars } from './field-scan.ts'
import type { Needles } from './needles.ts'

/** What to do with one field of a message. All have the same shape, which keeps the walk fast. */
export class FieldPlan {
  readonly field: FieldType
  /** The wire type of one value or map entry. */
  readonly wireType: number
  readonly isPackable: boolean
  readonly isString: boolean
  /** An integer without zigzag encoding. */
  readonly isPlainInteger: boolean
  readonly isMissing: boolean
  /** The message that the field contains, or that each entry of its map is. */
  message: MessagePlan | undefined = undefined
  /** Set if the paths need each scalar of this field. */
  path: PathTree | undefined = undefined
  /** Whether the plain decoder reads the field for the paths. */
  isDecoded = false
  /** Marks the field, or its oneof, as seen. 0 if it may repeat, or if the message has run out of bits. */
  bit = 0
  /** Without a bit, a field is known to be new only if its number is the highest so far. */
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
    this.wireType = field.keyType === undefined ? field.wireType : 2
    this.isPackable = field.isRepeated && field.wireType !== 2 && field.wireType !== 3
    this.isString = field.type === 'string' && field.keyType === undefined
    this.isPlainInteger = typeof field.type === 'string' && /^u?int/.test(field.type)
    this.isMissing = typeof field.type === 'object' && field.type.kind === 'missing'
  }
}

/** What a field without presence shows if it is not in the bytes. */
interface Implied {
  readonly bit: number
  readonly text: string
  readonly path: PathTree | undefined
  readonly fixedNeedles: number
}

/** A field is quiet if no path or needle concerns it, so that it is only skipped. These constants say how. */
export const notQuiet = 0
export const quietVarint = 1
const quietSized = 2
/** A string that is quiet unless it has escapes. */
export const quietText = 3
/** These two are also the size of the value in bytes. */
const quietFixed32 = 4
const quietFixed64 = 8
const quietKindsByWireType: Readonly<Record<number, number>> = { 0: quietVarint, 1: quietFixed64, 2: quietSized, 5: quietFixed32 }

const bitsMax = 30
const denseNumbersMax = 4_096

/** What to do with a message of one type at one node of the paths. It is filled in on first use, because types may be recursive. */
export class MessagePlan {
  /** Undefined for the entry of a map. */
  readonly type: MessageType | undefined
  /** Fills in the plan. Undefined once it has been called. */
  complete: (() => void) | undefined = undefined
  /** The fields by number: an array for small numbers, and a map for the others. */
  readonly dense: (FieldPlan | undefined)[] = []
  readonly sparse = new Map<number, FieldPlan>()
  readonly implied: Implied[] = []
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
  chars = 0
  isSupported = true
  /** For an `Any`, finds the plan for a type URL that is given as a JSON string. */
  findInner: ((url: string) => MessagePlan | undefined) | undefined = undefined

  constructor(type: MessageType | undefined) {
    this.type = type
  }

  add(field: FieldPlan): void {
    const { number } = field.field
    const quiet = number > 0 && number < 16 ? findQuietKind(field) : notQuiet
    if (quiet !== notQuiet) {
      this.quiet[number * 8 + field.wireType] = quiet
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

/** Compiles paths and needles against a schema. The result is a table, because a schema must never become code. */
export class ProtobufCompiler {
  readonly #needles: Needles
  readonly #inEscapes: number
  readonly #plans = new CompiledTypes<MessageType, MessagePlan>()

  constructor(needles: Needles) {
    this.#needles = needles
    this.#inEscapes = needles.selectInEscapes()
  }

  compile(type: MessageType, path: PathTree | undefined): MessagePlan {
    const known = this.#plans.get(type, path)
    if (known !== undefined) return known
    const plan = new MessagePlan(type)
    this.#plans.set(type, path, plan)
    plan.complete = () => {
      plan.complete = undefined
      this.#compileMessage(plan, type, path)
    }
    return plan
  }

  #compileMessage(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const followed = path !== undefined && canFollow(type, path) ? path : undefined
    const decoded: PathTree = { ends: [], children: new Map() }
    const bits = new Map<string | number, number>()
    const isOnPath = (field: FieldType) => followed?.children.has(field.name) === true
    // The fields on a path come first, because they cannot do without a bit.
    for (const field of type.fields.toSorted((a, b) => Number(isOnPath(b)) - Number(isOnPath(a)))) {
      const child = followed?.children.get(field.name)
      const compiled = this.#compileField(field, child)
      if (child !== undefined && compiled.isDecoded) decoded.children.set(field.name, child)
      this.#assignBit(plan, compiled, compiled.isDecoded ? undefined : child, bits)
      plan.chars += field.implied === undefined ? 0 : compiled.chars
      plan.add(compiled)
    }
    plan.isSupported = new Set(type.fields.map(({ number }) => number)).size === type.fields.length
    plan.wholePath = followed === undefined ? path : undefined
    plan.decodedPath = decoded.children.size === 0 ? undefined : decoded
    plan.unknownFieldNeedles = this.#needles.selectInHex() | this.#needles.findIn('$fixed32 $fixed64')
    if (isWellKnown(type)) this.#compileWellKnown(plan, type)
    else plan.isQuiet = plan.isSupported && path === undefined && plan.implied.every(({ fixedNeedles }) => fixedNeedles === 0)
  }

  /** Gives a field a bit, by which the walk notices that it is absent (and shows its default) or occurs twice (and is merged or replaced). */
  #assignBit(plan: MessagePlan, compiled: FieldPlan, path: PathTree | undefined, bits: Map<string | number, number>): void {
    const { field } = compiled
    const mayRepeat = field.isRepeated || field.keyType !== undefined
    const fixedNeedles = field.implied === undefined ? 0 : this.#needles.findIn(field.implied)
    if (field.implied !== undefined) plan.fixedNeedles |= compiled.fixedNeedles
    const matters = path !== undefined || compiled.isDecoded || compiled.message !== undefined || field.oneof !== undefined
    if (mayRepeat || (!matters && fixedNeedles === 0)) return
    const name = field.oneof ?? field.number
    if (!bits.has(name) && bits.size < bitsMax) bits.set(name, 1 << bits.size)
    compiled.bit = bits.get(name) ?? 0
    compiled.needsOrder = compiled.bit === 0
    if (compiled.needsOrder) plan.fixedNeedles |= fixedNeedles
    else if (field.implied !== undefined) plan.implied.push({ bit: compiled.bit, text: field.implied, path, fixedNeedles })
  }

  #compileField(field: FieldType, path: PathTree | undefined): FieldPlan {
    const { type, keyType } = field
    const plan = new FieldPlan(field)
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
        const texts = Array.from({ length: 0x80 }, (_, number) => enumText(type, number))
        plan.symbols = texts.map(text => ({ text, fixedNeedles: this.#needles.findIn(text) }))
      }
    }
    return plan
  }

  #compileEntry(field: FieldType, keyType: NonNullable<FieldType['keyType']>): MessagePlan {
    const plan = new MessagePlan(undefined)
    const value = { ...field, number: 2, keyType: undefined, isRepeated: false }
    plan.add(this.#compileField({ ...value, number: 1, type: keyType, wireType: scalarWireType(keyType) }, undefined))
    plan.add(this.#compileField(value, undefined))
    plan.fixedNeedles = this.#needles.findIn(`${defaultText(keyType)} ${defaultText(field.type)}`)
    return plan
  }

  #selectInScalars(type: FieldType['type']): number {
    const needles = this.#needles
    if (typeof type === 'object') {
      const texts = type.kind === 'enum' ? [...type.names.keys()].map(number => enumText(type, number)) : []
      return needles.selectInIntegers() | needles.findIn(texts.join(' '))
    }
    if (type === 'string') return this.#inEscapes
    if (type === 'bytes') return needles.select(/^[a-z\d+/]*=*$/)
    if (type === 'bool') return needles.findIn('true false')
    return type === 'double' || type === 'float' ? needles.selectInFloats() : needles.selectInIntegers()
  }

  #compileWellKnown(plan: MessagePlan, type: MessageType): void {
    const needles = this.#needles
    const first = type.numbered(1)
    const name = type.fullName.slice(type.fullName.lastIndexOf('.') + 1)
    if (name === 'Timestamp' || name === 'Duration' || name === 'Decimal') {
      plan.possibleNeedles = needles.selectInTimes()
      // A decimal may have a scale of 1,000.
      plan.chars += name === 'Decimal' ? 1_000 : 0
    } else if (name === 'FieldMask') {
      plan.possibleNeedles = needles.all
      plan.isSupported &&= first?.type === 'string' && first.isRepeated
    } else if (name === 'Any') {
      plan.fixedNeedles |= needles.findIn('@type value')
      plan.findInner = this.#createInnerLookup(type)
      plan.isSupported &&= isSingle(first, 'string') && isSingle(type.numbered(2), 'bytes')
    } else plan.possibleNeedles = needles.findIn(`null ${defaultText(type.fields[0]?.type ?? 'bytes')}`)
  }

  #createInnerLookup({ types }: MessageType): MessagePlan['findInner'] {
    const known = new Map<string, MessagePlan | undefined>()
    return url => {
      if (known.has(url)) return known.get(url)
      const type = types.message((JSON.parse(url) as string).split('/').at(-1) ?? '')
      const plan = type && this.compile(type, undefined)
      if (known.size < typeUrlsMax) known.set(url, plan)
      return plan
    }
  }
}

const isSingle = (field: FieldType | undefined, type: 'string' | 'bytes'): boolean =>
  field?.type === type && !field.isRepeated && field.keyType === undefined

/** Unknown fields are shown by their numbers, and well-known types in forms of their own. */
function canFollow(type: MessageType, path: PathTree): boolean {
  if (isWellKnown(type) || !namesOnlyMembers(path) || path.children.size > bitsMax) return false
  const hasUniqueNames = new Set(type.fields.map(({ name }) => name)).size === type.fields.length
  return hasUniqueNames && ![...path.children.keys()].some(name => typeof name === 'string' && /^\d+$/.test(name))
}
