// Compiles a Protobuf schema and a query into the plans with which `protobuf-walk.ts` searches a message without decoding it.
// A query has field paths, whose values it needs, and search words ("needles"), which it looks for in the decoded JSON. For each field,
// the compiler works out whether a path leads to it, and which needles its name, its values or its default could contain.
// A set of needles is a bit mask, in which 0 means none. Paths that the walk cannot follow are left to the slower full decoder.
// Example: for `message Order { int64 id = 1; string note = 2; }` and the path `id`, field 1 gets a `path` and field 2 is skipped.
import { everyElement } from '../../shared/fields/field-path.ts'
import { scalarWireType } from '../decoders/protobuf/proto-source.ts'
import type { FieldType, MessageType } from '../decoders/protobuf/proto-types.ts'
import { defaultText, enumText } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { namesOnlyMembers, type PathTree, selectsEveryElement } from '../json/json-path.ts'
import { CompiledTypes, memberCharsMax } from './field-scan.ts'
import type { Needles } from './needles.ts'
import { FieldPlan, MessagePlan } from './protobuf-plan.ts'

/** The walk marks the fields that it has seen in a bit mask, to detect duplicate and absent ones. The mask has this many bits. */
const seenBitsMax = 30
/** How many numbers a varint of one byte can hold. */
const oneByteNumbers = 0x80
const typeUrlsMax = 1_000
/** JSON shows bytes in Base64. Needles are in lower case. */
const base64Pattern = /^[a-z\d+/]*=*$/

/** Plans are plain data rather than generated functions, because a schema from a registry must never become code. */
export class ProtobufCompiler {
  readonly #needles: Needles
  /** The needles that may start inside a JSON escape. A line break followed by "ote" is shown as `\note`, which contains "note". */
  readonly #escapeNeedles: number
  readonly #plans = new CompiledTypes<MessageType, MessagePlan>()

  constructor(needles: Needles) {
    this.#needles = needles
    this.#escapeNeedles = needles.selectPossibleInEscapes()
  }

  /** `path` holds the field paths that lead to this message or into it, and is undefined if there are none. */
  compile(type: MessageType, path: PathTree | undefined): MessagePlan {
    const cachedPlan = this.#plans.get(type, path)
    if (cachedPlan !== undefined) return cachedPlan
    const plan = new MessagePlan(type, emptyPlan => this.#compileMessage(emptyPlan, type, path))
    this.#plans.set(type, path, plan)
    return plan
  }

  /** Fills in the empty `plan`. */
  #compileMessage(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const pathIntoFields = path !== undefined && canFollowPath(type, path) ? path : undefined
    const fullDecoderPath: PathTree = { ends: [], children: new Map() }
    const assignedBits: AssignedBits = new Map()
    const isOnPath = (field: FieldType) => pathIntoFields?.children.has(field.name) === true
    // The fields on a path come first, so that they get a bit in the mask of seen fields before it is full.
    for (const field of [...type.fields.filter(isOnPath), ...type.fields.filter(it => !isOnPath(it))]) {
      const fieldPath = pathIntoFields?.children.get(field.name)
      const fieldPlan = this.#compileField(field, fieldPath)
      if (fieldPath !== undefined && fieldPlan.needsFullDecoder) fullDecoderPath.children.set(field.name, fieldPath)
      this.#trackOccurrence(plan, fieldPlan, fieldPlan.needsFullDecoder ? undefined : fieldPath, assignedBits)
      // `implied` is the default that the JSON shows for an absent field, as in proto3.
      const isShownEvenIfAbsent = field.implied !== undefined
      if (isShownEvenIfAbsent) {
        plan.needlesAlwaysShown |= fieldPlan.needlesAlwaysShown
        plan.textCharsMax += fieldPlan.textCharsMax
      }
      plan.add(fieldPlan)
    }
    plan.isSupported = areUnique(type.fields.map(it => it.number))
    // A path that cannot be followed into the fields is resolved on the whole decoded message.
    plan.wholeMessagePath = pathIntoFields === undefined ? path : undefined
    plan.fullDecoderPath = fullDecoderPath.children.size === 0 ? undefined : fullDecoderPath
    // The JSON shows an unknown field as numbers or hex digits, possibly with one of these labels.
    plan.unknownFieldNeedles = this.#needles.selectPossibleInHex() | this.#needles.findIn('$fixed32 $fixed64')
    const hasNeedleInDefault = plan.defaults.some(it => it.needlesAlwaysShown !== 0)
    if (isWellKnown(type)) this.#compileWellKnown(plan, type)
    else plan.isSkippable = plan.isSupported && path === undefined && !hasNeedleInDefault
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
      plan.needlesAlwaysShown |= defaultNeedles
      return
    }
    fieldPlan.seenBit = seenBit
    if (defaultJson !== undefined) plan.defaults.push({ seenBit, text: defaultJson, path, needlesAlwaysShown: defaultNeedles })
  }

  #compileField(field: FieldType, path: PathTree | undefined): FieldPlan {
    const { type, keyType } = field
    const plan = new FieldPlan(field)
    // The walk follows paths neither into maps nor to single elements of a repeated field.
    const isMap = keyType !== undefined
    const selectsSomeElements = path !== undefined && field.isRepeated && !selectsEveryElement(path)
    plan.needsFullDecoder = (path !== undefined && isMap) || selectsSomeElements
    const elementPath = field.isRepeated ? path?.children.get(everyElement) : path
    const valuePath = plan.needsFullDecoder ? undefined : elementPath
    plan.needlesAlwaysShown = this.#needles.findInName(field.name)
    plan.textCharsMax = estimateTextChars(field)
    if (isMap) plan.message = this.#compileEntry(field, keyType)
    else if (typeof type === 'object' && type.kind === 'message') plan.message = this.compile(type, valuePath)
    else this.#compileScalar(plan, valuePath)
    return plan
  }

  /** Completes the `plan` of a scalar or enum field. */
  #compileScalar(plan: FieldPlan, path: PathTree | undefined): void {
    const { type } = plan.field
    plan.path = path
    plan.needlesToCheck = this.#selectPossibleInScalars(type)
    const needsValue = path !== undefined || plan.needlesToCheck !== 0
    // Packed values must still be validated one by one.
    plan.isSkipped = !needsValue && plan.needlesAlwaysShown === 0 && !plan.hasUndefinedType && !plan.isPackable
    if (needsValue && typeof type === 'object' && type.kind === 'enum') {
      const texts = Array.from({ length: oneByteNumbers }, (_, number) => enumText(type, number))
      plan.symbols = texts.map(text => ({ text, needlesAlwaysShown: this.#needles.findIn(text) }))
    }
  }

  /** On the wire, a map entry is a message with the key as field 1 and the value as field 2. */
  #compileEntry(field: FieldType, keyType: NonNullable<FieldType['keyType']>): MessagePlan {
    const plan = new MessagePlan(undefined)
    const valueField = { ...field, number: 2, keyType: undefined, isRepeated: false }
    const keyField = { ...valueField, number: 1, type: keyType, wireType: scalarWireType(keyType) }
    plan.add(this.#compileField(keyField, undefined))
    plan.add(this.#compileField(valueField, undefined))
    // An entry may omit its key or value, which is then shown with its default.
    plan.needlesAlwaysShown = this.#needles.findIn(`${defaultText(keyType)} ${defaultText(field.type)}`)
    return plan
  }

  /** Returns the needles that could occur in the text of a value of this type, although they are not in its bytes. */
  #selectPossibleInScalars(type: FieldType['type']): number {
    const needles = this.#needles
    if (typeof type === 'object') {
      const texts = type.kind === 'enum' ? [...type.names.keys()].map(number => enumText(type, number)) : []
      return needles.selectPossibleInIntegers() | needles.findIn(texts.join(' '))
    }
    if (type === 'string') return this.#escapeNeedles
    if (type === 'bytes') return needles.select(base64Pattern)
    if (type === 'bool') return needles.findIn('true false')
    return type === 'double' || type === 'float' ? needles.selectPossibleInFloats() : needles.selectPossibleInIntegers()
  }

  /** Updates the plan of a type that has a JSON form of its own, such as Timestamp, which is shown as an ISO time. */
  #compileWellKnown(plan: MessagePlan, type: MessageType): void {
    const needles = this.#needles
    const firstField = type.numbered(1)
    const name = type.fullName.slice(type.fullName.lastIndexOf('.') + 1)
    if (name === 'Timestamp' || name === 'Duration' || name === 'Decimal') {
      plan.needlesToCheck = needles.selectPossibleInTimes()
      // A decimal may be shown with up to 1,000 digits after the point.
      plan.textCharsMax += name === 'Decimal' ? 1_000 : 0
    } else if (name === 'FieldMask') {
      plan.needlesToCheck = needles.all
      plan.isSupported &&= firstField?.type === 'string' && firstField.isRepeated
    } else if (name === 'Any') {
      plan.needlesAlwaysShown |= needles.findIn('@type value')
      plan.isAny = true
      plan.findPlanOfTypeUrl = this.#createTypeUrlLookup(type)
      plan.isSupported &&= isSingularOfType(firstField, 'string') && isSingularOfType(type.numbered(2), 'bytes')
    } else {
      // The remaining types, such as Int32Value and Struct, may show null or the default of their first field.
      plan.needlesToCheck = needles.findIn(`null ${defaultText(type.fields[0]?.type ?? 'bytes')}`)
    }
  }

  #createTypeUrlLookup({ types }: MessageType): MessagePlan['findPlanOfTypeUrl'] {
    const plansByUrl = new Map<string, MessagePlan | undefined>()
    return url => {
      if (plansByUrl.has(url)) return plansByUrl.get(url)
      // The URL is a JSON string like "type.googleapis.com/shop.Order".
      const typeName = (JSON.parse(url) as string).split('/').at(-1) ?? ''
      const type = types.message(typeName)
      const plan = type && this.compile(type, undefined)
      if (plansByUrl.size < typeUrlsMax) plansByUrl.set(url, plan)
      return plan
    }
  }
}

function needsTracking(
  { field, message, needsFullDecoder }: FieldPlan,
  path: PathTree | undefined,
  defaultNeedles: number,
): boolean {
  const mayRepeat = field.isRepeated || field.keyType !== undefined
  if (mayRepeat) return false
  // In Protobuf, a second occurrence replaces a scalar or a oneof's value, and is merged into a message. The walk does neither.
  const mustBeUnique = path !== undefined || needsFullDecoder || message !== undefined || field.oneof !== undefined
  return mustBeUnique || defaultNeedles !== 0
}

/** The bits of one message, by the name of a oneof or the number of a field. */
type AssignedBits = Map<string | number, number>

/** Returns undefined if no bit is left. */
function assignBit(assignedBits: AssignedBits, oneofOrNumber: string | number): number | undefined {
  if (!assignedBits.has(oneofOrNumber) && assignedBits.size < seenBitsMax) assignedBits.set(oneofOrNumber, 1 << assignedBits.size)
  return assignedBits.get(oneofOrNumber)
}

/** Allows for the field's name, and for a number or the longest enum symbol. */
function estimateTextChars({ key: nameJson, type }: FieldType): number {
  const symbols = typeof type === 'object' && type.kind === 'enum' ? [...type.names.values()] : []
  return memberCharsMax + nameJson.length + symbols.reduce((max, { length }) => Math.max(max, length), 0)
}

const isSingularOfType = (field: FieldType | undefined, type: 'string' | 'bytes'): boolean =>
  field?.type === type && !field.isRepeated && field.keyType === undefined

/**
 * Whether the walk can match the path to the fields by name. It cannot for well-known types, which have JSON forms of their own,
 * or for a numeric name, which is how an unknown field is shown.
 */
function canFollowPath(type: MessageType, path: PathTree): boolean {
  if (isWellKnown(type) || !namesOnlyMembers(path) || path.children.size > seenBitsMax) return false
  const hasNumericName = [...path.children.keys()].some(name => typeof name === 'string' && /^\d+$/.test(name))
  return !hasNumericName && areUnique(type.fields.map(it => it.name))
}

const areUnique = (values: readonly (string | number)[]): boolean => new Set(values).size === values.length
