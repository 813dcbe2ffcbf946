// A query on Protobuf records refers to their decoded JSON, but decoding every record is slow. So the *walk* (`protobuf-walk.ts`) searches
// the raw bytes instead. This file compiles the schema and the query into the *plans* that tell the walk what to do with each field.
// The examples are for `message Order { int64 id = 1; string note = 2; }`. A plan says:
// - Whether a *path* of the query, such as `id`, needs the field's value. A path that the walk cannot follow is left to the full decoder.
// - Which search words (*needles*) the JSON may contain although the bytes don't. The needle "note" is in the name of field 2, so it is
//   one of that field's `needlesAlwaysShown`. The needle "42" depends on the varint in field 1, so it is one of its `needlesToCheck`.
// - How long the field's JSON can be (`textCharsMax`), because the walk must give up on a message that is too long for the full decoder.
import { everyElement } from '../../shared/fields/field-path.ts'
import { scalarWireType } from '../decoders/protobuf/proto-source.ts'
import type { FieldType, MessageType } from '../decoders/protobuf/proto-types.ts'
import { defaultText, enumText } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { namesOnlyMembers, type PathTree, selectsEveryElement } from '../json/json-path.ts'
import { CompiledTypes, memberCharsMax } from './field-scan.ts'
import type { NeedleMask, Needles } from './needles.ts'
import { FieldPlan, MessagePlan } from './protobuf-plan.ts'

/** A set of needles is a bit mask, so `|` is the union of two sets. */
const noNeedles: NeedleMask = 0
/** The walk marks the fields that it has seen in another bit mask, to detect duplicate and absent ones. That mask has this many bits. */
const seenBitsMax = 30
/** How many numbers a varint of one byte can hold. */
const oneByteNumbers = 0x80
const cachedTypeUrlsMax = 1_000
/** JSON shows bytes in Base64. Needles are in lower case. */
const base64Pattern = /^[a-z\d+/]*=*$/

/** Plans are plain data rather than generated functions, because a schema from a registry must never become code. */
export class ProtobufCompiler {
  readonly #needles: Needles
  /** The needles that may start inside a JSON escape. A line break followed by "ote" is shown as `\note`, which contains "note". */
  readonly #escapeNeedles: NeedleMask
  readonly #plans = new CompiledTypes<MessageType, MessagePlan>()

  constructor(needles: Needles) {
    this.#needles = needles
    this.#escapeNeedles = needles.selectPossibleInEscapes()
  }

  /**
   * `path` is a tree of the paths that lead to this message or into it, and is undefined if there are none. The plan stays empty until the
   * walk first uses it, because types may be recursive.
   */
  compile(type: MessageType, path: PathTree | undefined): MessagePlan {
    const cachedPlan = this.#plans.get(type, path)
    if (cachedPlan !== undefined) return cachedPlan
    const plan = new MessagePlan(type, emptyPlan => this.#fillMessagePlan(emptyPlan, type, path))
    this.#plans.set(type, path, plan)
    return plan
  }

  #fillMessagePlan(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const pathIntoFields = path !== undefined && canFollowPath(type, path) ? path : undefined
    this.#addFieldPlans(plan, type, pathIntoFields)
    plan.isSupported = areUnique(type.fields.map(it => it.number))
    // A path that cannot be followed into the fields is resolved on the whole decoded message.
    plan.wholeMessagePath = pathIntoFields === undefined ? path : undefined
    // The JSON shows an unknown field as numbers or hex digits, possibly with one of these labels.
    plan.unknownFieldNeedles = this.#needles.selectPossibleInHex() | this.#needles.findIn('$fixed32 $fixed64')
    const hasNeedleInDefault = plan.defaults.some(it => it.needlesAlwaysShown !== noNeedles)
    if (isWellKnown(type)) this.#adjustForWellKnownType(plan, type)
    else plan.isSkippable = plan.isSupported && path === undefined && !hasNeedleInDefault
  }

  #addFieldPlans(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const pathsForFullDecoder: PathTree['children'] = new Map()
    const assignedBits: AssignedBits = new Map()
    const isOnPath = (field: FieldType) => path?.children.has(field.name) === true
    // The fields on a path come first, so that they get a bit in the mask of seen fields before it is full.
    for (const field of [...type.fields.filter(isOnPath), ...type.fields.filter(it => !isOnPath(it))]) {
      const fieldPath = path?.children.get(field.name)
      const fieldPlan = this.#compileField(field, fieldPath)
      if (fieldPath !== undefined && fieldPlan.needsFullDecoder) pathsForFullDecoder.set(field.name, fieldPath)
      const pathForWalk = fieldPlan.needsFullDecoder ? undefined : fieldPath
      this.#trackOccurrence(plan, fieldPlan, pathForWalk, assignedBits)
      // The JSON shows a plain proto3 field even if it is absent from the bytes, with a default such as 0.
      const { implied: defaultJson } = field
      if (defaultJson !== undefined) {
        plan.needlesAlwaysShown |= fieldPlan.needlesAlwaysShown
        plan.textCharsMax += fieldPlan.textCharsMax
      }
      plan.add(fieldPlan)
    }
    if (pathsForFullDecoder.size > 0) plan.fullDecoderPath = { ends: [], children: pathsForFullDecoder }
  }

  /**
   * Gives a field its bit in the mask of seen fields, if it matters whether the field is absent or occurs twice. Also adds its default to
   * the message's `plan`, so that the walk can use that value if the field is absent.
   */
  #trackOccurrence(plan: MessagePlan, fieldPlan: FieldPlan, path: PathTree | undefined, assignedBits: AssignedBits): void {
    const { oneof, number, implied: defaultJson } = fieldPlan.field
    const defaultNeedles = defaultJson === undefined ? noNeedles : this.#needles.findIn(defaultJson)
    if (!needsTracking(fieldPlan, path, defaultNeedles)) return
    // The fields of a oneof share one bit, because only one of them may occur.
    const seenBit = assignBit(assignedBits, oneof ?? number)
    if (seenBit === undefined) {
      // No bit is left. The walk can still rule out a duplicate, as long as the field numbers in the bytes ascend.
      fieldPlan.requiresAscendingNumbers = true
      // It cannot tell whether the field is absent, so it assumes that the default is shown.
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
    if (isMap) plan.message = this.#compileMapEntry(field, keyType)
    else if (typeof type === 'object' && type.kind === 'message') plan.message = this.compile(type, valuePath)
    else this.#fillScalarPlan(plan, valuePath)
    return plan
  }

  /** An enum counts as a scalar too. */
  #fillScalarPlan(plan: FieldPlan, path: PathTree | undefined): void {
    const { type } = plan.field
    plan.path = path
    plan.needlesToCheck = this.#selectPossibleInScalars(type)
    const needsValue = path !== undefined || plan.needlesToCheck !== noNeedles
    const hasNeedleInName = plan.needlesAlwaysShown !== noNeedles
    // Whatever the query, the walk must validate packed values one by one, and must give up at a type that the schema does not define.
    const isAlwaysRead = plan.hasUndefinedType || plan.isPackable
    plan.isSkipped = !(needsValue || hasNeedleInName || isAlwaysRead)
    if (needsValue && typeof type === 'object' && type.kind === 'enum') {
      // The JSON of the most common enum values is computed ahead, with the needles in it.
      const texts = Array.from({ length: oneByteNumbers }, (_, number) => enumText(type, number))
      plan.symbols = texts.map(text => ({ text, needlesAlwaysShown: this.#needles.findIn(text) }))
    }
  }

  /** On the wire, a map entry is a message with the key as field 1 and the value as field 2. */
  #compileMapEntry(field: FieldType, keyType: NonNullable<FieldType['keyType']>): MessagePlan {
    const noDeclaredType = undefined
    const noPath = undefined
    const plan = new MessagePlan(noDeclaredType)
    const valueField = { ...field, number: 2, keyType: undefined, isRepeated: false }
    const keyField = { ...valueField, number: 1, type: keyType, wireType: scalarWireType(keyType) }
    plan.add(this.#compileField(keyField, noPath))
    plan.add(this.#compileField(valueField, noPath))
    // An entry may omit its key or value, which is then shown with its default.
    plan.needlesAlwaysShown = this.#needles.findIn(`${defaultText(keyType)} ${defaultText(field.type)}`)
    return plan
  }

  /** Returns the needles that could occur in the text of a value of this type, although they are not in its bytes. */
  #selectPossibleInScalars(type: FieldType['type']): NeedleMask {
    const needles = this.#needles
    if (typeof type === 'object') {
      // An enum value is shown as its name, or as its number if the schema has no name for it.
      const texts = type.kind === 'enum' ? [...type.names.keys()].map(number => enumText(type, number)) : []
      return needles.selectPossibleInIntegers() | needles.findIn(texts.join(' '))
    }
    if (type === 'string') return this.#escapeNeedles
    if (type === 'bytes') return needles.select(base64Pattern)
    if (type === 'bool') return needles.findIn('true false')
    return type === 'double' || type === 'float' ? needles.selectPossibleInFloats() : needles.selectPossibleInIntegers()
  }

  /** Updates the plan of a type that has a JSON form of its own, such as Timestamp, which is shown as an ISO time. */
  #adjustForWellKnownType(plan: MessagePlan, type: MessageType): void {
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

  /** An `Any` contains another message, whose type it names by a URL. The returned function finds the plan for that message. */
  #createTypeUrlLookup({ types }: MessageType): MessagePlan['findPlanOfTypeUrl'] {
    const plansByUrl = new Map<string, MessagePlan | undefined>()
    return url => {
      if (plansByUrl.has(url)) return plansByUrl.get(url)
      // The URL is a JSON string like "type.googleapis.com/shop.Order".
      const typeName = (JSON.parse(url) as string).split('/').at(-1) ?? ''
      const type = types.message(typeName)
      // Paths are not followed into well-known types, so the contained message is only searched for needles.
      const noPath = undefined
      const plan = type && this.compile(type, noPath)
      if (plansByUrl.size < cachedTypeUrlsMax) plansByUrl.set(url, plan)
      return plan
    }
  }
}

/** Whether the walk must notice that a field occurs twice, or that it is absent and its default is shown. */
function needsTracking(
  { field, message, needsFullDecoder }: FieldPlan,
  path: PathTree | undefined,
  defaultNeedles: NeedleMask,
): boolean {
  const mayRepeat = field.isRepeated || field.keyType !== undefined
  if (mayRepeat) return false
  // In Protobuf, a second occurrence replaces a scalar or a oneof's value, and is merged into a message. The walk does neither, so it
  // has to detect the duplicate and give up.
  const mustBeUnique = path !== undefined || needsFullDecoder || message !== undefined || field.oneof !== undefined
  return mustBeUnique || defaultNeedles !== noNeedles
}

/** The bits of one message, by the name of a oneof or the number of a field. */
type AssignedBits = Map<string | number, number>

/** Returns the bit of a oneof or a field. If it has none yet, adds the next free one to `assignedBits`. Undefined if none is left. */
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
  if (isWellKnown(type)) return false
  // The paths must all continue with field names, not end here or have a wildcard. Each of those fields may need a bit of its own.
  if (!namesOnlyMembers(path) || path.children.size > seenBitsMax) return false
  const hasNumericName = [...path.children.keys()].some(name => typeof name === 'string' && /^\d+$/.test(name))
  return !hasNumericName && areUnique(type.fields.map(it => it.name))
}

const areUnique = (values: readonly (string | number)[]): boolean => new Set(values).size === values.length
