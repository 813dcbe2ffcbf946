// Decodes a Protobuf message with its schema into compact JSON. With `int32 id = 1`, the bytes 08 07 become `{"id":7}`.
// Most messages have their fields in order, and are written out in a single pass (`#readInOrder`). For all others, the values are first
// collected by field number (`FieldStates`). A field that is absent is shown with its default, `implied`, if it has one.
// `this.at` is the read position, and `to` is the position at which the current message ends.
import { TextBudget } from '../avro/avro-cursor.ts'
import { DecodeError, prependStep } from '../decoder.ts'
import { ProtobufBytes, classifyEncoding, type ProtobufTag } from './protobuf-bytes.ts'
import { formatWellKnown, isWellKnown } from './well-known-types.ts'
import { defaultText, enumText, readScalarJson } from './protobuf-scalars.ts'
import type { ScalarType } from './proto-source.ts'
import { fieldTypeName, type FieldType, type MessageType } from './proto-types.ts'
import { bytesJson, memberNameJson } from '../value-text.ts'

/** The same limit as in Google's readers. */
const depthMax = 100

const varintWire = 0
const fixed64Wire = 1
const groupWire = 3
const fixed32Wire = 5

/** A tag is a varint: the field number, followed by three bits for the wire type. */
const wireTypeBits = 3
const wireTypeMask = 0b111
/** Set in each byte of a varint except the last. The other seven bits hold the value. */
const continuationBit = 0x80
const varintBytesMax = 10
/** Four bytes hold lengths below 256 MiB, which cannot overflow 32-bit arithmetic. */
const shortLengthBytesMax = 4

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
  parts?: { readonly from: number; readonly to: number }[]
}

/** Keyed by field number, which is negated for unknown fields. */
class FieldStates extends Map<number, FieldState> {
  #selectedByOneof: Map<string, number> | undefined

  /** Selects a oneof's field and discards its previous one, since the last one wins. */
  choose(oneof: string, number: number): void {
    this.#selectedByOneof ??= new Map()
    const previousNumber = this.#selectedByOneof.get(oneof)
    if (previousNumber !== undefined) this.delete(previousNumber)
    this.#selectedByOneof.set(oneof, number)
  }
}

/** Returns the position after the value that starts at `from`. Infinity for a group, and for a varint or length that is unusually long. */
function skipShortValue(bytes: Uint8Array, from: number, wireType: number): number {
  if (wireType === fixed64Wire || wireType === fixed32Wire) return from + (wireType === fixed64Wire ? 8 : 4)
  if (wireType === groupWire) return Number.POSITIVE_INFINITY
  // What remains is a varint, or a length-delimited value, which starts with its length as a varint.
  const bytesMax = wireType === varintWire ? varintBytesMax : shortLengthBytesMax
  let length = 0
  for (let at = from; at < bytes.length && at < from + bytesMax; at += 1) {
    const byte = bytes[at] as number
    length |= (byte & 0x7f) << (7 * (at - from))
    if (byte < continuationBit) return at + 1 + (wireType === varintWire ? 0 : length)
  }
  return Number.POSITIVE_INFINITY
}

/** Reads messages with a schema, as compact JSON. Throws DecodeError. */
export class ProtobufReader extends ProtobufBytes {
  /** Limits the text that comes from the schema, since one byte may stand for a long name. */
  readonly #textBudget: TextBudget

  /** All readers of the same value share one budget. */
  constructor(bytes: Uint8Array, textBudget = new TextBudget()) {
    super(bytes)
    this.#textBudget = textBudget
    textBudget.allow(bytes.length)
  }

  /** Reads a message from the reader's position up to `to`, and returns its JSON. */
  message(type: MessageType, to: number, depth: number): string {
    if (depth > depthMax) throw new DecodeError('nested too deeply')
    const inOrderJson = this.#readInOrder(type, to, depth)
    if (inOrderJson !== undefined) return inOrderJson
    const states = new FieldStates()
    this.forEachField(to, tag => {
      const field = type.numbered(tag.number)
      if (field === undefined) return this.#readUnknownField(states, tag)
      try {
        const fits = this.#readField(states, field, tag, depth)
        if (!fits) this.#readUnknownField(states, tag)
      } catch (error) {
        throw prependStep(error, field.name, fieldTypeName(field))
      }
    })
    for (const [number, state] of states) {
      const isKnownField = number > 0
      if (isKnownField) this.#finishField(state, type.numbered(number) as FieldType, depth)
      else if (state.count > 1) state.text = `[${state.text}]`
    }
    return this.#formatMessage(type, states, depth)
  }

  /**
   * Serializers write each field once and in the order in which it is shown, so most messages need no state for each field. Returns
   * undefined for all other messages, and leaves the read position unchanged.
   */
  #readInOrder(type: MessageType, to: number, depth: number): string | undefined {
    if (isWellKnown(type) || !this.#isInOrder(type, to)) return undefined
    let text = ''
    let nextTag = this.at < to ? this.tag() : undefined
    for (const field of type.byNumber) {
      let value: string | undefined
      for (; nextTag?.number === field.number; nextTag = this.at < to ? this.tag() : undefined) {
        if (value === undefined) this.#textBudget.claim(field.key.length)
        const element = this.#readElement(field, nextTag, depth)
        value = value === undefined ? element : `${value},${element}`
      }
      if (value !== undefined && field.isRepeated) value = `[${value}]`
      const { key, implied } = field
      // Defaults are optional, and are left out once the budget has no room to spare.
      if (value === undefined && implied !== undefined && this.#textBudget.spare(key.length + implied.length)) value = implied
      if (value !== undefined) text += `${text === '' ? '{' : ','}${key}:${value}`
    }
    return text === '' ? '{}' : `${text}}`
  }

  #readElement(field: FieldType, tag: ProtobufTag, depth: number): string {
    try {
      return this.#readValue(field, tag, depth)
    } catch (error) {
      throw prependStep(error, field.name, fieldTypeName(field))
    }
  }

  /** Whether the message is complete, and has only known, unpacked fields in order. Oneofs and maps never count as in order. */
  #isInOrder(type: MessageType, to: number): boolean {
    const { bytes } = this
    const fields = type.byNumber
    let index = 0
    let previousNumber = 0
    let at = this.at
    while (at < to) {
      const tag = bytes[at] as number
      const number = tag >> wireTypeBits
      while (index < fields.length && (fields[index] as FieldType).number < number) index += 1
      const field = fields[index]
      // Only one-byte tags are handled here, which cover the field numbers 1 to 15.
      if (tag >= continuationBit || number === 0) return false
      // `index` only moves forward, so a field that is out of order is not found, just like an unknown one.
      if (field?.number !== number || field.wireType !== (tag & wireTypeMask)) return false
      const isDuplicate = number === previousNumber && !field.isRepeated
      const isOneofOrMap = field.oneof !== undefined || field.keyType !== undefined
      const isNumberDeclaredTwice = fields[index + 1]?.number === number
      if (isDuplicate || isOneofOrMap || isNumberDeclaredTwice) return false
      previousNumber = number
      at = skipShortValue(bytes, at + 1, field.wireType)
    }
    return at === to
  }

  /** Well-known types, such as Timestamp, have their own JSON form. Other messages list their known fields, then the unknown ones. */
  #formatMessage(type: MessageType, states: ReadonlyMap<number, FieldState>, depth: number): string {
    const wellKnownJson = formatWellKnown(
      type,
      states.size,
      number => states.get(number)?.text,
      (inner, bytes) => new ProtobufReader(bytes, this.#textBudget).message(inner, bytes.length, depth + 1),
    )
    if (wellKnownJson !== undefined) return wellKnownJson
    let text = ''
    const appendMember = (key: string, value: string) => {
      text += `${text === '' ? '{' : ','}${key}:${value}`
    }
    for (const { key, number, implied } of type.byNumber) {
      const value = states.get(number)?.text
      if (value !== undefined) appendMember(key, value)
      else if (implied !== undefined && this.#textBudget.spare(key.length + implied.length)) appendMember(key, implied)
    }
    for (const [number, { key, text: value }] of states) if (number < 0) appendMember(key, value)
    return text === '' ? '{}' : `${text}}`
  }

  /** Reads one occurrence into `states`. Returns false if the wire type doesn't fit the field, whose type may have changed. */
  #readField(states: FieldStates, field: FieldType, tag: ProtobufTag, depth: number): boolean {
    const encoding = classifyEncoding(field, tag.wireType)
    // The schema names the field's type, but doesn't define it. Any wire type is accepted then.
    const isTypeMissing = typeof field.type === 'object' && field.type.kind === 'missing'
    if (!isTypeMissing && encoding === 'mismatch') return false
    if (field.oneof !== undefined && !states.has(field.number)) states.choose(field.oneof, field.number)
    const state = this.#recordOccurrence(states, field.number, field.key)
    if (field.keyType !== undefined) this.#readMapEntry(state, field, field.keyType, depth)
    else if (encoding === 'packed' && !isTypeMissing) {
      const to = this.end()
      while (this.at < to) this.#appendValue(state, this.#readValue(field, tag, depth))
    } else if (field.isRepeated) this.#appendValue(state, this.#readValue(field, tag, depth))
    else if (typeof field.type === 'object' && field.type.kind === 'message') {
      state.parts ??= []
      state.parts.push(this.pass(tag))
    } else state.text = this.#readValue(field, tag, depth)
    return true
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
    else if (state.parts !== undefined) state.text = this.#readParts(state.parts, field.type as MessageType, depth)
  }

  /** Joins the parts of a message that occurs several times, as Protobuf requires. */
  #readParts(parts: NonNullable<FieldState['parts']>, type: MessageType, depth: number): string {
    const [first] = parts
    if (first !== undefined && parts.length === 1) {
      const resumeAt = this.at
      this.at = first.from
      const text = this.message(type, first.to, depth + 1)
      this.at = resumeAt
      return text
    }
    const joinedBytes = Buffer.concat(parts.map(({ from, to }) => this.bytes.subarray(from, to)))
    return new ProtobufReader(joinedBytes, this.#textBudget).message(type, joinedBytes.length, depth + 1)
  }

  #readValue(field: FieldType, tag: ProtobufTag, depth: number): string {
    const { type } = field
    if (typeof type === 'string') return readScalarJson(type, this)
    if (type.kind === 'missing') return `{"$missing":${JSON.stringify(type.name)},"value":${this.#readUntyped(tag)}}`
    if (type.kind === 'message') return this.#readParts([this.pass(tag)], type, depth)
    // The field is an enum, whose number is the low 32 bits of a varint, signed.
    const varint = this.unsigned()
    const number = typeof varint === 'number' ? varint | 0 : Number(BigInt.asIntN(32, varint))
    const text = enumText(type, number)
    this.#textBudget.claim(text.length)
    return text
  }

  #readMapEntry(state: FieldState, field: FieldType, keyType: ScalarType, depth: number): void {
    let key = defaultText(keyType)
    let value = defaultText(field.type)
    this.forEachField(this.end(), tag => {
      if (tag.number === mapKeyFieldNumber) key = readScalarJson(keyType, this)
      else if (tag.number === mapValueFieldNumber) value = this.#readValue(field, tag, depth)
    })
    state.entries ??= new Map()
    state.entries.set(memberNameJson(key), value)
  }

  /** Collects a value of an unknown field, whose JSON key is its number. */
  #readUnknownField(states: Map<number, FieldState>, tag: ProtobufTag): void {
    this.#appendValue(this.#recordOccurrence(states, -tag.number, `"${tag.number}"`), this.#readUntyped(tag))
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
