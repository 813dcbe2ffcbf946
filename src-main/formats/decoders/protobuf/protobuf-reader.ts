// Decodes a Protobuf message with its schema into compact JSON. With `int32 id = 1`, the bytes 08 07 become `{"id":7}`.
// Most messages have their fields in the order of their numbers, and the fast path formats those in a single pass. All other messages take
// the general path, which has three steps: collect the values by field, complete each field's JSON, and format the message.
import { TextBudget } from '../avro/avro-cursor.ts'
import { DecodeError, prependStep } from '../decoder.ts'
import { appendFieldValue, type CollectedField, CollectedFields } from './collected-fields.ts'
import { hasFieldsInOrder, readShortTagNumber } from './field-order.ts'
import { ProtobufBytes, classifyEncoding, type ProtobufTag } from './protobuf-bytes.ts'
import { formatWellKnown, isWellKnown } from './well-known-types.ts'
import { defaultText, enumText, readScalarJson } from './protobuf-scalars.ts'
import type { ScalarType } from './parsing/proto-source.ts'
import { type EnumType, fieldTypeName, type FieldType, type MessageType } from './parsing/proto-types.ts'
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
 * Reads messages with a schema, as compact JSON. Throws DecodeError. These inherited methods advance the read position, `this.at`:
 * - `tag()` reads a field's number and wire type, and `unsigned()` reads a varint.
 * - `end()` reads a length prefix, and returns the position at which its value ends.
 * - `pass(tag)` skips a value and returns its byte range. `take(n)` skips n bytes and returns where they begin.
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
    for (const [number, collected] of fields.known)
      collected.text = this.#completeField(collected, type.numbered(number) as FieldType, depth)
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

  /** The first step of the general path: reads all fields, in whatever order they come. */
  #collectFields(type: MessageType, to: number, depth: number): CollectedFields {
    const fields = new CollectedFields(this.#textBudget)
    this.forEachField(to, tag => {
      const field = type.numbered(tag.number)
      if (field === undefined) return this.#collectUnknownField(fields, tag)
      try {
        if (acceptsWireType(field, tag.wireType)) this.#collectOccurrence(fields.addKnown(field), field, tag, depth)
        else this.#collectUnknownField(fields, tag)
      } catch (error) {
        throw prependStep(error, field.name, fieldTypeName(field))
      }
    })
    return fields
  }

  #collectUnknownField(fields: CollectedFields, tag: ProtobufTag): void {
    appendFieldValue(fields.addUnknown(tag.number), this.#readUntyped(tag))
  }

  #collectOccurrence(collected: CollectedField, field: FieldType, tag: ProtobufTag, depth: number): void {
    // Only a map has a key type.
    if (field.keyType !== undefined) this.#collectMapEntry(collected, field, field.keyType, depth)
    else if (field.isRepeated) this.#collectListElements(collected, field, tag, depth)
    else if (hasMessageType(field)) {
      // The message is skipped for now, because a later occurrence may add to it.
      collected.messageRanges ??= []
      collected.messageRanges.push(this.pass(tag))
    } else collected.text = this.#readValue(field, tag, depth)
  }

  /** A map entry is encoded as a message with two fields, the key and the value. Either is absent if it has its default. */
  #collectMapEntry(collected: CollectedField, field: FieldType, keyType: ScalarType, depth: number): void {
    let key = defaultText(keyType)
    let value = defaultText(field.type)
    const entryEnd = this.end()
    this.forEachField(entryEnd, tag => {
      if (tag.number === mapKeyFieldNumber) key = readScalarJson(keyType, this)
      else if (tag.number === mapValueFieldNumber) value = this.#readValue(field, tag, depth)
    })
    collected.entries ??= new Map()
    collected.entries.set(memberNameJson(key), value)
  }

  /** Reads one element, or all elements of a packed list. A list cannot be unpacked if the definition of its type is missing. */
  #collectListElements(collected: CollectedField, field: FieldType, tag: ProtobufTag, depth: number): void {
    const isPacked = classifyEncoding(field, tag.wireType) === 'packed' && !hasMissingType(field)
    if (!isPacked) return appendFieldValue(collected, this.#readValue(field, tag, depth))
    const listEnd = this.end()
    while (this.at < listEnd) appendFieldValue(collected, this.#readValue(field, tag, depth))
  }

  /** The second step: returns the final JSON of a field, once all its occurrences have been collected. */
  #completeField({ text, entries, messageRanges }: CollectedField, field: FieldType, depth: number): string {
    try {
      if (field.isRepeated) return `[${text}]`
      if (entries !== undefined) return `{${Array.from(entries, ([key, value]) => `${key}:${value}`).join(',')}}`
      if (messageRanges !== undefined) return this.#readNestedMessage(messageRanges, field.type as MessageType, depth)
      return text
    } catch (error) {
      throw prependStep(error, field.name, fieldTypeName(field))
    }
  }

  /** The last step for a well-known type, such as Timestamp, which has its own JSON form. Returns undefined for other messages. */
  #formatWellKnown(type: MessageType, fields: CollectedFields, depth: number): string | undefined {
    const getFieldJson = (number: number) => fields.known.get(number)?.text
    // An `Any` contains another message as bytes.
    const readEmbeddedMessage = (embeddedType: MessageType, bytes: Uint8Array) =>
      new ProtobufReader(bytes, this.#textBudget).message(embeddedType, bytes.length, depth + 1)
    return formatWellKnown(type, fields.size, getFieldJson, readEmbeddedMessage)
  }

  /** The last step otherwise: lists the known fields, then the unknown ones. An unknown field with several values is shown as a list. */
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

  /** Reads one value of the field, whose tag has just been read. */
  #readValue(field: FieldType, tag: ProtobufTag, depth: number): string {
    const { type } = field
    if (typeof type === 'string') return readScalarJson(type, this)
    if (type.kind === 'missing') return `{"$missing":${JSON.stringify(type.name)},"value":${this.#readUntyped(tag)}}`
    if (type.kind === 'message') return this.#readNestedMessage([this.pass(tag)], type, depth)
    return this.#readEnum(type)
  }

  /** Decodes a nested message from its byte ranges. If it occurs several times, they are concatenated, which merges the occurrences. */
  #readNestedMessage(ranges: NonNullable<CollectedField['messageRanges']>, type: MessageType, depth: number): string {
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

  #readEnum(type: EnumType): string {
    // The number is the low 32 bits of a varint, read as a signed integer.
    const varint = this.unsigned()
    const number = typeof varint === 'number' ? varint | 0 : Number(BigInt.asIntN(32, varint))
    const text = enumText(type, number)
    this.#textBudget.claim(text.length)
    return text
  }

  /** Reads a value of unknown type. Varints and bytes are shown as they are. Other wire types are named, so they can be written back. */
  #readUntyped(tag: ProtobufTag): string {
    if (tag.wireType === varintWire) return String(this.unsigned())
    if (tag.wireType === fixed64Wire) return `{"$fixed64":${this.view.getBigUint64(this.take(8), littleEndian)}}`
    if (tag.wireType === fixed32Wire) return `{"$fixed32":${this.view.getUint32(this.take(4), littleEndian)}}`
    const { from, to } = this.pass(tag)
    const text = bytesJson(this.bytes.subarray(from, to))
    return tag.wireType === groupWire ? `{"$group":${text}}` : text
  }
}
