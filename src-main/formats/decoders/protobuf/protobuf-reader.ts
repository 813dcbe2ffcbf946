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
  /** The parts of a single message. They are read once all are known, so that nested parts are not read repeatedly. */
  parts?: { readonly from: number; readonly to: number }[]
}

/** Keyed by field number, which is negated for unknown fields. */
class FieldStates extends Map<number, FieldState> {
  #chosen: Map<string, number> | undefined

  /** Selects a oneof's field and discards its previous one, since the last one wins. */
  choose(oneof: string, number: number): void {
    this.#chosen ??= new Map()
    const before = this.#chosen.get(oneof)
    if (before !== undefined) this.delete(before)
    this.#chosen.set(oneof, number)
  }
}

/** Returns Infinity for a group, and for a varint or a length that is unusually long. */
function skipShortValue(bytes: Uint8Array, from: number, wireType: number): number {
  if (wireType === 1 || wireType === 5) return from + (wireType === 1 ? 8 : 4)
  if (wireType === 3) return Number.POSITIVE_INFINITY
  let length = 0
  for (let at = from; at < bytes.length && at < from + (wireType === 0 ? 10 : 4); at += 1) {
    const byte = bytes[at] as number
    length |= (byte & 0x7f) << (7 * (at - from))
    if (byte < 0x80) return at + 1 + (wireType === 0 ? 0 : length)
  }
  return Number.POSITIVE_INFINITY
}

/** Reads messages with a schema, as compact JSON. Throws DecodeError. */
export class ProtobufReader extends ProtobufBytes {
  /** Limits the text that comes from the schema, since one byte may stand for a long name. */
  readonly #names: TextBudget

  /** All readers of the same value share `names`. */
  constructor(bytes: Uint8Array, names = new TextBudget()) {
    super(bytes)
    this.#names = names
    names.allow(bytes.length)
  }

  /** Starts at the reader's position. */
  message(type: MessageType, to: number, depth: number): string {
    if (depth > depthMax) throw new DecodeError('nested too deeply')
    const inOrder = this.#readInOrder(type, to, depth)
    if (inOrder !== undefined) return inOrder
    const found = new FieldStates()
    this.forEachField(to, tag => {
      const field = type.numbered(tag.number)
      if (field === undefined) return this.#readUnknownField(found, tag)
      try {
        const fits = this.#readField(found, field, tag, depth)
        if (!fits) this.#readUnknownField(found, tag)
      } catch (error) {
        throw prependStep(error, field.name, fieldTypeName(field))
      }
    })
    for (const [number, state] of found)
      if (number > 0) this.#finishField(state, type.numbered(number) as FieldType, depth)
      else if (state.count > 1) state.text = `[${state.text}]`
    return this.#formatMessage(type, found, depth)
  }

  /**
   * Serializers write each field once and in the order in which it is shown, so most messages need no state for each field. Returns
   * undefined, without having moved, for all others.
   */
  #readInOrder(type: MessageType, to: number, depth: number): string | undefined {
    if (isWellKnown(type) || !this.#isInOrder(type, to)) return undefined
    let text = ''
    let next = this.at < to ? this.tag() : undefined
    for (const field of type.byNumber) {
      let value: string | undefined
      for (; next?.number === field.number; next = this.at < to ? this.tag() : undefined) {
        if (value === undefined) this.#names.claim(field.key.length)
        const element = this.#readElement(field, next, depth)
        value = value === undefined ? element : `${value},${element}`
      }
      if (value !== undefined && field.isRepeated) value = `[${value}]`
      const { key, implied } = field
      if (value === undefined && implied !== undefined && this.#names.spare(key.length + implied.length)) value = implied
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
    let last = 0
    let at = this.at
    while (at < to) {
      const tag = bytes[at] as number
      const number = tag >> 3
      while (index < fields.length && (fields[index] as FieldType).number < number) index += 1
      const field = fields[index]
      if (tag >= 0x80 || number === 0 || field?.number !== number || field.wireType !== (tag & 7)) return false
      if ((number === last && !field.isRepeated) || field.oneof !== undefined || field.keyType !== undefined) return false
      if (fields[index + 1]?.number === number) return false
      last = number
      at = skipShortValue(bytes, at + 1, field.wireType)
    }
    return at === to
  }

  #formatMessage(type: MessageType, found: ReadonlyMap<number, FieldState>, depth: number): string {
    const known = formatWellKnown(
      type,
      found.size,
      number => found.get(number)?.text,
      (inner, bytes) => new ProtobufReader(bytes, this.#names).message(inner, bytes.length, depth + 1),
    )
    if (known !== undefined) return known
    let text = ''
    const put = (key: string, value: string) => {
      text += `${text === '' ? '{' : ','}${key}:${value}`
    }
    for (const { key, number, implied } of type.byNumber) {
      const value = found.get(number)?.text
      if (value !== undefined) put(key, value)
      else if (implied !== undefined && this.#names.spare(key.length + implied.length)) put(key, implied)
    }
    for (const [number, { key, text: value }] of found) if (number < 0) put(key, value)
    return text === '' ? '{}' : `${text}}`
  }

  /** Returns false when the bytes do not fit the field, which may have had another type in the past. */
  #readField(found: FieldStates, field: FieldType, tag: ProtobufTag, depth: number): boolean {
    const encoding = classifyEncoding(field, tag.wireType)
    const isMissing = typeof field.type === 'object' && field.type.kind === 'missing'
    if (!isMissing && encoding === 'mismatch') return false
    if (field.oneof !== undefined && !found.has(field.number)) found.choose(field.oneof, field.number)
    const into = this.#countField(found, field.number, field.key)
    if (field.keyType !== undefined) this.#readMapEntry(into, field, field.keyType, depth)
    else if (encoding === 'packed' && !isMissing) {
      const to = this.end()
      while (this.at < to) this.#add(into, this.#readValue(field, tag, depth))
    } else if (field.isRepeated) this.#add(into, this.#readValue(field, tag, depth))
    else if (typeof field.type === 'object' && field.type.kind === 'message') {
      into.parts ??= []
      into.parts.push(this.pass(tag))
    } else into.text = this.#readValue(field, tag, depth)
    return true
  }

  #countField(found: Map<number, FieldState>, number: number, key: string): FieldState {
    const known = found.get(number)
    if (known !== undefined) {
      known.count += 1
      return known
    }
    this.#names.claim(key.length)
    const created: FieldState = { key, text: '', count: 1 }
    found.set(number, created)
    return created
  }

  #add(into: FieldState, value: string): void {
    into.text += into.text === '' ? value : `,${value}`
  }

  #finishField(found: FieldState, field: FieldType, depth: number): void {
    try {
      this.#finish(found, field, depth)
    } catch (error) {
      throw prependStep(error, field.name, fieldTypeName(field))
    }
  }

  #finish(found: FieldState, field: FieldType, depth: number): void {
    if (field.isRepeated) found.text = `[${found.text}]`
    else if (found.entries !== undefined)
      found.text = `{${Array.from(found.entries, ([key, value]) => `${key}:${value}`).join(',')}}`
    else if (found.parts !== undefined) found.text = this.#readParts(found.parts, field.type as MessageType, depth)
  }

  /** Joins the parts of a message that occurs several times, as Protobuf requires. */
  #readParts(parts: NonNullable<FieldState['parts']>, type: MessageType, depth: number): string {
    const [first] = parts
    if (first !== undefined && parts.length === 1) {
      const after = this.at
      this.at = first.from
      const text = this.message(type, first.to, depth + 1)
      this.at = after
      return text
    }
    const whole = Buffer.concat(parts.map(({ from, to }) => this.bytes.subarray(from, to)))
    return new ProtobufReader(whole, this.#names).message(type, whole.length, depth + 1)
  }

  #readValue(field: FieldType, tag: ProtobufTag, depth: number): string {
    const { type } = field
    if (typeof type === 'string') return readScalarJson(type, this)
    if (type.kind === 'missing') return `{"$missing":${JSON.stringify(type.name)},"value":${this.#readRaw(tag)}}`
    if (type.kind === 'message') return this.#readParts([this.pass(tag)], type, depth)
    const wide = this.unsigned()
    const number = typeof wide === 'number' ? wide | 0 : Number(BigInt.asIntN(32, wide))
    const text = enumText(type, number)
    this.#names.claim(text.length)
    return text
  }

  #readMapEntry(into: FieldState, field: FieldType, keyType: ScalarType, depth: number): void {
    let key = defaultText(keyType)
    let value = defaultText(field.type)
    this.forEachField(this.end(), tag => {
      if (tag.number === 1) key = readScalarJson(keyType, this)
      else if (tag.number === 2) value = this.#readValue(field, tag, depth)
    })
    into.entries ??= new Map()
    into.entries.set(memberNameJson(key), value)
  }

  /** Shows an unknown field by its number; one that occurs once is not shown as a list. */
  #readUnknownField(found: Map<number, FieldState>, tag: ProtobufTag): void {
    this.#add(this.#countField(found, -tag.number, `"${tag.number}"`), this.#readRaw(tag))
  }

  /** A value of unknown type. Varints and bytes are shown as they are; other wire types are named, so that they can be written back. */
  #readRaw(tag: ProtobufTag): string {
    if (tag.wireType === 0) return String(this.unsigned())
    if (tag.wireType === 1) return `{"$fixed64":${this.view.getBigUint64(this.take(8), true)}}`
    if (tag.wireType === 5) return `{"$fixed32":${this.view.getUint32(this.take(4), true)}}`
    const { from, to } = this.pass(tag)
    const text = bytesJson(this.bytes.subarray(from, to))
    return tag.wireType === 3 ? `{"$group":${text}}` : text
  }
}
