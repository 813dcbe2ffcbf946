// Decodes a Protobuf message with its schema into compact JSON. With `int32 id = 1`, the bytes 08 07 become `{"id":7}`.
// There are two paths. Most messages have their fields in the order of their numbers, and `#readInOrder` formats those in a single pass.
// For all others, the values are first collected by field, then completed (lists closed, split messages merged), and then formatted.
import { TextBudget } from '../avro/avro-cursor.ts'
import { DecodeError, prependStep } from '../decoder.ts'
import { hasFieldsInOrder, readShortTagNumber } from './field-order.ts'
import { ProtobufBytes, classifyEncoding, type ProtobufTag } from './protobuf-bytes.ts'
import { formatWellKnown, isWellKnown } from './well-known-types.ts'
import { defaultText, enumText, readScalarJson } from './protobuf-scalars.ts'
import type { ScalarType } from './proto-source.ts'
import { type EnumType, fieldTypeName, type FieldType, type MessageType } from './proto-types.ts'
import { bytesJson, memberNameJson } from '../value-text.ts'

/** The same limit as in Google's readers. */
const depthMax = 100

const varintWire = 0
const fixed64Wire = 1
const groupWire = 3
const fixed32Wire = 5

const mapKeyFieldNumber = 1
const mapValueFieldNumber = 2
const littleEndian = true

/** What was read for one field number. The field may occur several times, with other fields in between. */
interface FieldState {
  /** The field's name as a JSON key. */
  readonly key: string
  /** The JSON of the last value, or of all values of a list, separated by commas. */
  text: string
  /** How often the field occurred. */
  count: number
  /** The entries of a map, by the JSON of their keys. */
  entries?: Map<string, string>
  /** The byte ranges of a non-repeated message field. Protobuf merges its occurrences, so they are decoded together at the end. */
  messageRanges?: { readonly from: number; readonly to: number }[]
}

/** The fields of one message that have been read so far. */
class CollectedFields {
  readonly known = new Map<number, FieldState>()
  /** Fields that the schema lacks, or declares with another wire type. Created on first use. */
  unknown: Map<number, FieldState> | undefined
  #selectedByOneof: Map<string, number> | undefined

  get size(): number {
    return this.known.size + (this.unknown?.size ?? 0)
  }

  /** Only one field of a oneof can be set, and the last one in the message wins. So this discards the one that was read before. */
  selectOneofField(oneof: string, number: number): void {
    this.#selectedByOneof ??= new Map()
    const previousNumber = this.#selectedByOneof.get(oneof)
    if (previousNumber !== undefined) this.known.delete(previousNumber)
    this.#selectedByOneof.set(oneof, number)
  }
}

/** Whether the schema names the field's type, but no file defines it. */
const hasMissingType = ({ type }: FieldType): boolean => typeof type === 'object' && type.kind === 'missing'

const hasMessageType = ({ type }: FieldType): boolean => typeof type === 'object' && type.kind === 'message'

/** A field whose type has changed may have another wire type. If its type is missing, any wire type is accepted. */
const acceptsWireType = (field: FieldType, wireType: number): boolean =>
  hasMissingType(field) || classifyEncoding(field, wireType) !== 'mismatch'

/** Appends a member to a JSON object that has no closing brace yet, or starts one if `text` is empty. */
const appendMember = (text: string, key: string, value: string): string => `${text}${text === '' ? '{' : ','}${key}:${value}`

const closeObject = (text: string): string => (text === '' ? '{}' : `${text}}`)

/**
 * Reads messages with a schema, as compact JSON. Throws DecodeError. The base class reads the wire format at the position `this.at`, and
 * advances it: `tag()` reads a field's number and wire type, `unsigned()` a varint, and `take(n)` skips n bytes and returns their position.
 */
export class ProtobufReader extends ProtobufBytes {
  /**
   * Limits how much of the output consists of names and defaults from the schema, since one input byte may expand to a long name.
   * `claim` counts characters against the limit, and throws once it is exceeded. `claimOptional` returns false instead.
   */
  readonly #textBudget: TextBudget

  /** All readers of the same value share one budget. */
  constructor(bytes: Uint8Array, textBudget = new TextBudget()) {
    super(bytes)
    this.#textBudget = textBudget
    // The limit grows with the size of the input.
    textBudget.allow(bytes.length)
  }

  /** Reads a message from the read position, `this.at`, up to the position `to`, and returns its JSON. */
  message(type: MessageType, to: number, depth: number): string {
    if (depth > depthMax) throw new DecodeError('nested too deeply')
    if (!isWellKnown(type) && hasFieldsInOrder(type, this.bytes, this.at, to)) return this.#readInOrder(type, to, depth)
    const fields = this.#collectFields(type, to, depth)
    for (const [number, state] of fields.known) this.#finishField(state, type.numbered(number) as FieldType, depth)
    return this.#formatWellKnown(type, fields, depth) ?? this.#formatFields(type, fields)
  }

  /** The fast path. The fields are in the order of their numbers, which is also their order in the JSON, so each is appended at once. */
  #readInOrder(type: MessageType, to: number, depth: number): string {
    let text = ''
    for (const field of type.byNumber) {
      const value = this.#readOccurrences(field, to, depth) ?? this.#formatDefault(field)
      if (value !== undefined) text = appendMember(text, field.key, value)
    }
    return closeObject(text)
  }

  /** Reads the consecutive occurrences of a field in a message that is in order. Undefined if the field is absent. */
  #readOccurrences(field: FieldType, to: number, depth: number): string | undefined {
    let values: string | undefined
    // `hasFieldsInOrder` has checked that each tag is a single byte.
    while (this.at < to && readShortTagNumber(this.bytes[this.at] as number) === field.number) {
      const tag = this.tag()
      const isFirstOccurrence = values === undefined
      if (isFirstOccurrence) this.#textBudget.claim(field.key.length)
      const element = this.#readValueWithPath(field, tag, depth)
      values = values === undefined ? element : `${values},${element}`
    }
    return values !== undefined && field.isRepeated ? `[${values}]` : values
  }

  /** Returns the JSON to show for an absent field. Undefined if it has no default, or if the text budget has no room for it. */
  #formatDefault({ key, implied: defaultJson }: FieldType): string | undefined {
    return defaultJson !== undefined && this.#textBudget.claimOptional(key.length + defaultJson.length) ? defaultJson : undefined
  }

  /** Like `#readValue`, but adds the field's name to the path of any error. */
  #readValueWithPath(field: FieldType, tag: ProtobufTag, depth: number): string {
    try {
      return this.#readValue(field, tag, depth)
    } catch (error) {
      throw prependStep(error, field.name, fieldTypeName(field))
    }
  }

  #collectFields(type: MessageType, to: number, depth: number): CollectedFields {
    const fields = new CollectedFields()
    this.forEachField(to, tag => {
      const field = type.numbered(tag.number)
      if (field === undefined) return this.#readUnknownField(fields, tag)
      try {
        if (acceptsWireType(field, tag.wireType)) this.#readKnownField(fields, field, tag, depth)
        else this.#readUnknownField(fields, tag)
      } catch (error) {
        throw prependStep(error, field.name, fieldTypeName(field))
      }
    })
    return fields
  }

  /** Well-known types, such as Timestamp, have their own JSON form. Undefined for other messages. */
  #formatWellKnown(type: MessageType, fields: CollectedFields, depth: number): string | undefined {
    const getFieldJson = (number: number) => fields.known.get(number)?.text
    // An `Any` contains another message as bytes.
    const readEmbeddedMessage = (embeddedType: MessageType, bytes: Uint8Array) =>
      new ProtobufReader(bytes, this.#textBudget).message(embeddedType, bytes.length, depth + 1)
    return formatWellKnown(type, fields.size, getFieldJson, readEmbeddedMessage)
  }

  /** Lists the known fields, then the unknown ones. An unknown field that occurred several times is shown as a list. */
  #formatFields(type: MessageType, { known, unknown }: CollectedFields): string {
    let text = ''
    for (const field of type.byNumber) {
      const value = known.get(field.number)?.text ?? this.#formatDefault(field)
      if (value !== undefined) text = appendMember(text, field.key, value)
    }
    if (unknown !== undefined)
      for (const { key, text: values, count } of unknown.values())
        text = appendMember(text, key, count > 1 ? `[${values}]` : values)
    return closeObject(text)
  }

  /** Reads one occurrence of the field into its state. */
  #readKnownField(fields: CollectedFields, field: FieldType, tag: ProtobufTag, depth: number): void {
    if (field.oneof !== undefined && !fields.known.has(field.number)) fields.selectOneofField(field.oneof, field.number)
    const state = this.#recordOccurrence(fields.known, field.number, field.key)
    // Only a map has a key type.
    if (field.keyType !== undefined) this.#readMapEntry(state, field, field.keyType, depth)
    else if (field.isRepeated) this.#readListElements(state, field, tag, depth)
    else if (hasMessageType(field)) {
      state.messageRanges ??= []
      // `pass` skips the value and returns its byte range. It is not decoded yet, because a later occurrence may add to it.
      state.messageRanges.push(this.pass(tag))
    } else state.text = this.#readValue(field, tag, depth)
  }

  /** Reads one element, or all elements of a packed list. Without the definition of its type, a list cannot be unpacked. */
  #readListElements(state: FieldState, field: FieldType, tag: ProtobufTag, depth: number): void {
    const isPacked = classifyEncoding(field, tag.wireType) === 'packed' && !hasMissingType(field)
    if (!isPacked) return this.#appendValue(state, this.#readValue(field, tag, depth))
    // `end` reads the length prefix, and returns the position at which the value ends.
    const listEnd = this.end()
    while (this.at < listEnd) this.#appendValue(state, this.#readValue(field, tag, depth))
  }

  /** Counts an occurrence of the field, and returns its state, which is created on the first one. */
  #recordOccurrence(states: Map<number, FieldState>, number: number, key: string): FieldState {
    const existingState = states.get(number)
    if (existingState !== undefined) {
      existingState.count += 1
      return existingState
    }
    this.#textBudget.claim(key.length)
    const newState: FieldState = { key, text: '', count: 1 }
    states.set(number, newState)
    return newState
  }

  #appendValue(state: FieldState, value: string): void {
    state.text += state.text === '' ? value : `,${value}`
  }

  #finishField(state: FieldState, field: FieldType, depth: number): void {
    try {
      this.#completeText(state, field, depth)
    } catch (error) {
      throw prependStep(error, field.name, fieldTypeName(field))
    }
  }

  /** Sets `state.text` to the field's final JSON, once all its occurrences have been read. */
  #completeText(state: FieldState, field: FieldType, depth: number): void {
    if (field.isRepeated) state.text = `[${state.text}]`
    else if (state.entries !== undefined)
      state.text = `{${Array.from(state.entries, ([key, value]) => `${key}:${value}`).join(',')}}`
    else if (state.messageRanges !== undefined)
      state.text = this.#readNestedMessage(state.messageRanges, field.type as MessageType, depth)
  }

  /** Decodes a nested message from its byte ranges. If it occurs several times, they are concatenated, which merges the occurrences. */
  #readNestedMessage(ranges: NonNullable<FieldState['messageRanges']>, type: MessageType, depth: number): string {
    const [first] = ranges
    if (first !== undefined && ranges.length === 1) {
      const resumeAt = this.at
      this.at = first.from
      const text = this.message(type, first.to, depth + 1)
      this.at = resumeAt
      return text
    }
    const joinedBytes = Buffer.concat(ranges.map(({ from, to }) => this.bytes.subarray(from, to)))
    return new ProtobufReader(joinedBytes, this.#textBudget).message(type, joinedBytes.length, depth + 1)
  }

  #readValue(field: FieldType, tag: ProtobufTag, depth: number): string {
    const { type } = field
    if (typeof type === 'string') return readScalarJson(type, this)
    if (type.kind === 'missing') return `{"$missing":${JSON.stringify(type.name)},"value":${this.#readUntyped(tag)}}`
    if (type.kind === 'message') return this.#readNestedMessage([this.pass(tag)], type, depth)
    return this.#readEnum(type)
  }

  #readEnum(type: EnumType): string {
    // The number is the low 32 bits of a varint, read as a signed integer.
    const varint = this.unsigned()
    const number = typeof varint === 'number' ? varint | 0 : Number(BigInt.asIntN(32, varint))
    const text = enumText(type, number)
    this.#textBudget.claim(text.length)
    return text
  }

  #readMapEntry(state: FieldState, field: FieldType, keyType: ScalarType, depth: number): void {
    let key = defaultText(keyType)
    let value = defaultText(field.type)
    const entryEnd = this.end()
    this.forEachField(entryEnd, tag => {
      if (tag.number === mapKeyFieldNumber) key = readScalarJson(keyType, this)
      else if (tag.number === mapValueFieldNumber) value = this.#readValue(field, tag, depth)
    })
    state.entries ??= new Map()
    state.entries.set(memberNameJson(key), value)
  }

  /** Collects a value of an unknown field, whose JSON key is its number. */
  #readUnknownField(fields: CollectedFields, tag: ProtobufTag): void {
    fields.unknown ??= new Map()
    this.#appendValue(this.#recordOccurrence(fields.unknown, tag.number, `"${tag.number}"`), this.#readUntyped(tag))
  }

  /** A value of unknown type. Varints and bytes are shown as they are; other wire types are named, so that they can be written back. */
  #readUntyped(tag: ProtobufTag): string {
    if (tag.wireType === varintWire) return String(this.unsigned())
    if (tag.wireType === fixed64Wire) return `{"$fixed64":${this.view.getBigUint64(this.take(8), littleEndian)}}`
    if (tag.wireType === fixed32Wire) return `{"$fixed32":${this.view.getUint32(this.take(4), littleEndian)}}`
    const { from, to } = this.pass(tag)
    const text = bytesJson(this.bytes.subarray(from, to))
    return tag.wireType === groupWire ? `{"$group":${text}}` : text
  }
}
