// A query on Protobuf records refers to their decoded JSON, but decoding every record is slow. So the *walk* (`protobuf-walk.ts`) searches
// the raw bytes instead. This file compiles the schema and the query into the *plans* that tell the walk what to do with each field.
// The examples are for `message Order { int64 id = 1; string note = 2; }`. A plan says:
// - Whether a *path* of the query, such as `id`, needs the field's value. A path that the walk cannot follow is left to the full decoder.
// - Which search words (*needles*) the JSON may contain although the bytes don't. The needle "note" is in the name of field 2, so it is
//   one of that field's `needlesAlwaysShown`. The needle "42" depends on the varint in field 1, so it is one of its `needlesToCheck`.
// - How long the field's JSON can be (`textCharsMax`), because the walk must give up on a message that is too long for the full decoder.
import { everyElement } from '../../shared/fields/field-path.ts'
import { scalarWireType } from '../decoders/protobuf/parsing/proto-source.ts'
import type { FieldType, MessageType } from '../decoders/protobuf/parsing/proto-types.ts'
import { defaultText } from '../decoders/protobuf/protobuf-scalars.ts'
import { isWellKnown } from '../decoders/protobuf/well-known-types.ts'
import { namesOnlyMembers, type PathTree, selectsEveryElement } from '../json/json-path.ts'
import { CompiledTypes, memberCharsMax } from './field-scan.ts'
import type { NeedleMask, Needles } from './needles.ts'
import { FieldOccurrences, seenBitsMax } from './protobuf-occurrences.ts'
import { FieldPlan, MessagePlan } from './protobuf-plan.ts'
import { fillProtobufScalarPlan } from './protobuf-scalar-plan.ts'
import { adjustWellKnownPlan } from './protobuf-well-known-plan.ts'

/** A set of needles is a bit mask, so `|` is the union of two sets. */
const noNeedles: NeedleMask = 0
/** Stands for the paths at a position that no path leads to. */
const noPath = undefined

/** Plans are plain data rather than generated functions, because a schema from a registry must never become code. */
export class ProtobufCompiler {
  readonly #needles: Needles
  /** The needles that may start inside a JSON escape, like "note" in `\note`. */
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
    // Google's well-known types, such as Timestamp, have JSON forms of their own. No path is followed into the payload of an `Any`.
    if (isWellKnown(type)) return adjustWellKnownPlan(plan, type, this.#needles, payloadType => this.compile(payloadType, noPath))
    const hasNeedleInDefault = plan.defaults.some(it => it.needlesAlwaysShown !== noNeedles)
    plan.isSkippable = plan.isSupported && path === undefined && !hasNeedleInDefault
  }

  #addFieldPlans(plan: MessagePlan, type: MessageType, path: PathTree | undefined): void {
    const pathsForFullDecoder: PathTree['children'] = new Map()
    // The walk can notice for a limited number of fields whether they are absent or occur twice. The fields on a path get priority.
    const occurrences = new FieldOccurrences(plan, this.#needles)
    const isOnPath = (field: FieldType) => path?.children.has(field.name) === true
    for (const field of [...type.fields.filter(isOnPath), ...type.fields.filter(it => !isOnPath(it))]) {
      const fieldPath = path?.children.get(field.name)
      const fieldPlan = this.#compileField(field, fieldPath)
      if (fieldPath !== undefined && fieldPlan.needsFullDecoder) pathsForFullDecoder.set(field.name, fieldPath)
      occurrences.track(fieldPlan, fieldPlan.needsFullDecoder ? noPath : fieldPath)
      // The JSON shows a plain proto3 field even if it is absent from the bytes, with an implied default such as 0.
      const isAlwaysShown = field.implied !== undefined
      if (isAlwaysShown) {
        plan.needlesAlwaysShown |= fieldPlan.needlesAlwaysShown
        plan.textCharsMax += fieldPlan.textCharsMax
      }
      plan.add(fieldPlan)
    }
    // This node of the path tree has only children: no path ends at the message itself.
    if (pathsForFullDecoder.size > 0) plan.fullDecoderPath = { ends: [], children: pathsForFullDecoder }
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
    else fillProtobufScalarPlan(plan, valuePath, this.#needles, this.#escapeNeedles)
    return plan
  }

  /** On the wire, a map entry is a message with the key as field 1 and the value as field 2. */
  #compileMapEntry(field: FieldType, keyType: NonNullable<FieldType['keyType']>): MessagePlan {
    const noDeclaredType = undefined
    const plan = new MessagePlan(noDeclaredType)
    const valueField = { ...field, number: 2, keyType: undefined, isRepeated: false }
    const keyField = { ...valueField, number: 1, type: keyType, wireType: scalarWireType(keyType) }
    plan.add(this.#compileField(keyField, noPath))
    plan.add(this.#compileField(valueField, noPath))
    // An entry may omit its key or value, which is then shown with its default.
    plan.needlesAlwaysShown = this.#needles.findIn(`${defaultText(keyType)} ${defaultText(field.type)}`)
    return plan
  }
}

/** Returns an upper bound for the JSON of a field. It allows for the name, and for a number or the longest enum symbol. */
function estimateTextChars({ key: nameJson, type }: FieldType): number {
  const symbols = typeof type === 'object' && type.kind === 'enum' ? [...type.names.values()] : []
  return memberCharsMax + nameJson.length + symbols.reduce((max, { length }) => Math.max(max, length), 0)
}

/**
 * Whether the walk can match the path to the fields by name. It cannot for well-known types, which have JSON forms of their own,
 * or for a numeric name, which is how an unknown field is shown.
 */
function canFollowPath(type: MessageType, path: PathTree): boolean {
  if (isWellKnown(type)) return false
  // The paths must all continue with field names, not end here or have a wildcard.
  if (!namesOnlyMembers(path)) return false
  // The walk must notice if a field on a path is absent or occurs twice, and it can do so for only this many fields.
  if (path.children.size > seenBitsMax) return false
  const hasNumericName = [...path.children.keys()].some(name => typeof name === 'string' && /^\d+$/.test(name))
  return !hasNumericName && areUnique(type.fields.map(it => it.name))
}

const areUnique = (values: readonly (string | number)[]): boolean => new Set(values).size === values.length
